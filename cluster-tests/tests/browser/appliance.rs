//! An upgrade file reaches its appliance through another node. What the installer does with it, `ops/image` tests.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::{cluster::audit_of, limits, wait};

use crate::harness::{Stage, play_on_three_nodes};

#[test]
fn an_upgrade_file_and_the_turn_to_restart() {
    play_on_three_nodes(upgrade);
}

fn upgrade(stage: &mut Stage) -> Result<()> {
    let node = &stage.cluster.nodes[1];
    let (spool, file) = (node.home.join("upgrades"), node.home.join("new.upgrade"));
    let content: Vec<u8> = (0..200_000_u32).flat_map(u32::to_be_bytes).collect();
    fs::write(&file, &content)?;
    stage.sign_in("super_admin")?;
    stage.open_at(0, &format!("/cluster/nodes/{}/upgrade", node.id()?))?;
    stage.see("is not an appliance")?;
    fs::create_dir_all(spool.join("inbox"))?;
    stage.reload()?;
    for answer in ["The file was uploaded", "another upgrade file is still waiting"] {
        stage.upload("File", &file)?;
        stage.click("Install and restart")?;
        stage.see(answer)?;
    }
    stage.inspect("appliance-upgrade")?;
    ensure!(
        fs::read(spool.join("inbox/upgrade"))? == content,
        "the file has changed"
    );
    ensure!(audit_of(&stage.api()?, "kind=upgrade_sent")?.len() == 2);
    fs::remove_dir_all(spool)?;

    wait::until_ok("the turn", limits::READY, || node.quorate(&["restart-turn", "take"]))?;
    stage.open_at(1, "/cluster?paused=1")?;
    stage.see("holds the restart lock")?;
    stage.click_and_confirm("Release the lock")?;
    stage.see("Restart lock released")?;
    ensure!(node.quorate(&["restart-turn", "show"])?.starts_with("No node"));
    Ok(())
}
