//! Compares two servers in alternating rounds, so that a change in the machine's speed affects both alike.

use anyhow::{Result, ensure};
use cluster_tests::figures::{milliseconds, percentile};

use crate::compare::sample::median;
use crate::generator::Outcome;
use crate::table::Table;
use crate::usage::Watch;

/// The figures of one server in one round, each with its label and its number of decimals.
pub type Figures = Vec<(&'static str, usize, f64)>;

/// Calls `measure` with each side and the number of each round, and returns the medians. Round 0 is a warm-up.
pub fn compare(names: [&str; 2], rounds: u8, mut measure: impl FnMut(usize, u8) -> Result<Figures>) -> Result<Table> {
    let mut results = [Vec::new(), Vec::new()];
    for round in 0..=rounds {
        for side in if round % 2 == 0 { [0, 1] } else { [1, 0] } {
            let figures = measure(side, round)?;
            results[side].extend((round > 0).then_some(figures));
        }
    }
    let title = format!("medians of {rounds} rounds");
    let mut table = Table::new(&[&title, names[0], names[1], "ratio", "range of ratios"]);
    for (row, &(label, decimals, _)) in results[0].iter().take(1).flatten().enumerate() {
        let [first, second] = [0, 1].map(|side| Vec::from_iter(results[side].iter().map(|figures| figures[row].2)));
        let mut ratios = Vec::from_iter(first.iter().zip(&second).map(|(first, second)| second / first));
        ratios.sort_by(f64::total_cmp);
        let range = format!("{:.3} to {:.3}", ratios[0], ratios[ratios.len() - 1]);
        let cell = |values, decimals: usize| format!("{:.decimals$}", median(values).unwrap_or_default());
        table.row(vec![
            label.into(),
            cell(first, decimals),
            cell(second, decimals),
            cell(ratios, 3),
            range,
        ]);
    }
    Ok(table)
}

/// Runs `logins` against the servers with these process IDs.
pub fn measure(pids: Vec<u32>, logins: impl FnOnce() -> Result<Outcome>) -> Result<(Figures, Outcome)> {
    let watch = Watch::start(pids)?;
    let (outcome, used) = (logins()?, watch.stop()?);
    let Outcome {
        sent, refused, lost, ..
    } = outcome;
    ensure!(
        refused == 0 && lost <= sent.div_ceil(10_000),
        "{refused} of {sent} logins were refused, and {lost} were lost"
    );
    ensure!(outcome.accepted > 0, "there were too few logins to measure a rate");
    let [servers_us, own_us] = [used.nodes_total, used.own_total].map(|it| it.as_secs_f64() * 1e6 / sent as f64);
    let figures = vec![
        ("logins/s", 1, outcome.per_second()),
        ("µs CPU/login, servers", 1, servers_us),
        ("µs CPU/login, generator", 1, own_us),
        ("p50 ms", 2, milliseconds(percentile(&outcome.latencies, 0.5))),
        ("p99 ms", 2, milliseconds(percentile(&outcome.latencies, 0.99))),
    ];
    Ok((figures, outcome))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sides_take_turns_to_start_and_the_warm_up_does_not_count() {
        let mut values = [99.0, 1.0, 30.0, 10.0, 20.0, 40.0].into_iter();
        let table = compare(["a", "b"], 2, |_, _| Ok(vec![("rate", 0, values.next().unwrap())]));
        assert!(
            table
                .unwrap()
                .markdown()
                .ends_with("| rate | 15 | 35 | 2.500 | 2.000 to 3.000 |\n")
        );
    }
}
