//! Prints results side by side.

use std::collections::BTreeSet;

use cluster_tests::figures::percentile;

use super::evaluation::{ESTABLISHED_LOGINS, FIRST_LOGINS, OTHER_LOWS, Results};
use crate::table::{Table, whole};

/// Prints one column for each named result, and the effect of other thresholds on the last one.
pub fn print(columns: &[(String, Results)]) {
    summary(columns).print();
    if let Some((name, results)) = columns.last() {
        println!("  Asked for an extra factor or refused at other thresholds ({name}):");
        trade_off(results).print();
    }
}

fn summary(columns: &[(String, Results)]) -> Table {
    let names = columns.iter().map(|(name, _)| name.as_str());
    let mut table = Table::new(&Vec::from_iter([""].into_iter().chain(names)));
    let mut row = |label: &str, cell: &dyn Fn(&Results) -> String| {
        let cells = columns.iter().map(|(_, results)| cell(results));
        table.row([label.to_owned()].into_iter().chain(cells).collect());
    };
    row(&format!("users with {ESTABLISHED_LOGINS} or more logins"), &|it| {
        whole(it.users.len() as f64)
    });
    for kind in BTreeSet::from_iter(columns.iter().flat_map(|(_, it)| it.intruders.keys())) {
        row(
            &format!("{kind} asked for an extra factor or refused"),
            &|it| match it.intruders.get(kind) {
                Some(tally) => format!("{} of {}", percent(tally.share(None)), whole(tally.logins as f64)),
                None => percent(None),
            },
        );
    }
    for (user, rank) in [("median", 50), ("90th percentile", 90)] {
        let label = format!("first {FIRST_LOGINS} logins asked for an extra factor, {user} user");
        row(&label, &|it| percent(it.share_of_user(rank, None)));
    }
    row("all honest logins asked for an extra factor", &|it| {
        percent(it.honest.share(None))
    });
    row("honest logins rated High", &|it| {
        format!("{} of {}", it.honest.high, whole(it.honest.logins as f64))
    });
    row("µs to rate and learn, median / p99", &|it| {
        let mut times = it.times.clone();
        times.sort_unstable();
        let [median, p99] = [0.5, 0.99].map(|part| percentile(&times, part).as_secs_f64() * 1e6);
        format!("{median:.1} / {p99:.1}")
    });
    row("largest history, bytes", &|it| it.largest_history_bytes.to_string());
    table
}

fn trade_off(results: &Results) -> Table {
    let kinds = Vec::from_iter(results.intruders.keys().copied());
    let mut table = Table::new(&[&["Low from"], &kinds[..], &["median user", "90th percentile user"]].concat());
    for (index, low) in OTHER_LOWS.into_iter().enumerate() {
        let intruders = results.intruders.values().map(|tally| tally.share(Some(index)));
        let shares = intruders.chain([50, 90].map(|rank| results.share_of_user(rank, Some(index))));
        table.row([low.to_string()].into_iter().chain(shares.map(percent)).collect());
    }
    table
}

fn percent(share: Option<f64>) -> String {
    share.map_or("-".to_owned(), |share| format!("{:.2} %", share * 100.0))
}
