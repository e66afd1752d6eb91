//! What it costs a node to make its statistics again, and to answer a dashboard from them.

use std::fs;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Result;
use quorate_app::{Dimension, LoginQuery, LoginStatistics, count_logins};
use quorate_replica::{Archive, Published};
use quorate_statistics::{Follower, Statistics};

use super::questions::{Still, reader};
use super::{Memory, runtime};
use crate::table::whole;

pub fn count(archive: &Arc<Archive>, published: &Arc<Published>, dir: &Path) -> Result<()> {
    let dir = dir.join("statistics");
    if dir.exists() {
        fs::remove_dir_all(&dir)?;
    }
    let replica = Arc::new(Still(published.clone()));
    let statistics = Statistics::new(replica.clone());
    let follower = Follower {
        statistics: statistics.clone(),
        replica,
        reader: reader(archive, published),
        dir,
        examiner: Box::new(|_| unreachable!("a new store is not examined")),
    };
    let mut memory = Memory::default();
    memory.look();
    let begun = Instant::now();
    let runtime = runtime()?;
    let counting = runtime.spawn(follower.run());
    while statistics.standing().behind > 0 {
        std::thread::sleep(Duration::from_millis(20));
    }
    let took = begun.elapsed();
    memory.look();
    counting.abort();
    let records = published.state().audit().next_seq();
    println!(
        "statistics: {} records counted in {:.1} s ({}/s) with at most half of one processor",
        whole(records as f64),
        took.as_secs_f64(),
        whole(records as f64 / took.as_secs_f64())
    );
    let question = LoginQuery {
        hours: 0..u64::MAX,
        client: None,
        by: vec![Dimension::Day, Dimension::Client, Dimension::Result],
    };
    let begun = Instant::now();
    let groups = count_logins(&*statistics, &question)?;
    println!(
        "all of them by day, client and result: {} groups in {:.1} ms",
        groups.len(),
        begun.elapsed().as_secs_f64() * 1e3
    );
    memory.look();
    memory.print("MB resident before, after counting, and after the question");
    Ok(())
}
