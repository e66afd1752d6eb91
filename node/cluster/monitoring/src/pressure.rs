//! Linux's pressure stall information, which tells a lack of processor time from a lack of memory.
//!
//! Caveat: without version 2 of control groups, the figures are those of the whole machine.

use std::fs;

use quorate_app::nodes::Pressure;

/// None if the kernel does not measure pressure.
pub fn current() -> Option<Pressure> {
    let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    let group = groups.lines().find_map(|line| line.strip_prefix("0::")).unwrap_or("/");
    // A limit of the service or container shows most clearly in its own group.
    let read = |resource: &str| {
        let of_group = fs::read_to_string(format!("/sys/fs/cgroup{group}/{resource}.pressure"));
        let text = of_group.or_else(|_| fs::read_to_string(format!("/proc/pressure/{resource}")));
        recent_percent(&text.ok()?)
    };
    Some(Pressure {
        processor_percent: read("cpu")?,
        memory_percent: read("memory")?,
    })
}

/// The whole percents of the last ten seconds in which at least one task waited.
fn recent_percent(text: &str) -> Option<u8> {
    let (percent, _) = text.strip_prefix("some avg10=")?.split_once('.')?;
    percent.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_ten_seconds_count() {
        let text = "some avg10=53.72 avg60=6.51 avg300=3.75 total=171062798\nfull avg10=1.00 avg60=0.00\n";
        assert_eq!(recent_percent(text), Some(53));
        assert_eq!(recent_percent(""), None);
    }
}
