//! The cluster's CA.

use anyhow::{Result, ensure};

use crate::harness::Stage;

pub fn is_rotated(stage: &mut Stage) -> Result<()> {
    stage.open_as("super_admin", "/cluster/certificates")?;
    stage.lacks("Expires soon")?;
    let file = stage.href("Download the CA certificate")?;
    let old = stage.get(&file)?.body;
    stage.click_and_confirm("Rotate the CA")?;
    stage.see("A rotation is in progress")?;
    stage.inspect("rotation")?;
    let both = stage.get(&file)?.body;
    stage.click_and_confirm("Finish the rotation")?;
    stage.see("Old CA retired")?;
    ensure!(both == old + &stage.get(&file)?.body, "{both}");

    stage.click("Issue a node certificate")?;
    stage.fill("Output of quorate certificate request on that node", "hello")?;
    stage.click("Issue a node certificate")?;
    stage.see("this is not the output of")
}
