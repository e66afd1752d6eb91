//! The leader is killed under load, repeatedly: how long no login is accepted, and that none is lost.

use anyhow::ensure;
use cluster_tests::figures::{milliseconds, percentile};
use cluster_tests::{failover, load::Load, with_cluster};

/// `ops/dev/soak` asks for more with `QUORATE_KILLS`.
const KILLS: usize = 6;
const PER_SECOND: u32 = 200;

#[test]
fn leaders_killed_under_load_lose_no_login() {
    with_cluster(3, |cluster| {
        // One code per person and 30 s, and a few more for the time around the change of a timestep.
        let people = cluster.add_users("u", PER_SECOND as usize * 36)?;
        let load = Load::start(cluster.servers(), cluster.sources.passcode, people, PER_SECOND);
        load.wait_for_accepts(PER_SECOND + 1)?;
        let mut gaps = Vec::new();
        let kills = std::env::var("QUORATE_KILLS").map_or(Ok(KILLS), |kills| kills.parse())?;
        for _ in 0..kills {
            gaps.push(failover::kill_the_leader(cluster, &load, PER_SECOND)?.gap);
        }
        let account = load.stop()?;
        gaps.sort_unstable();
        println!(
            "{kills} leaders killed under {PER_SECOND} logins/s: gap median {} ms, maximum {} ms; {} logins, {} lost",
            milliseconds(percentile(&gaps, 0.5)),
            milliseconds(percentile(&gaps, 1.0)),
            account.sent,
            account.lost.len()
        );
        ensure!(account.lost.is_empty(), "lost: {:?}", account.lost);
        ensure!(
            account.sent == account.accepts.len() as u64,
            "only {} of {} logins were accepted",
            account.accepts.len(),
            account.sent
        );
        Ok(())
    });
}
