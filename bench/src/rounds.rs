//! Compares servers in alternating rounds, so that a change in the machine's speed affects all alike.

use anyhow::{Result, ensure};
use cluster_tests::figures::{milliseconds, percentile};

use crate::compare::sample::median;
use crate::generator::Outcome;
use crate::table::Table;
use crate::usage::Watch;

/// The figures of one server in one round, each with its label and its number of decimals.
pub type Figures = Vec<(&'static str, usize, f64)>;

/// A loss counts if it is at least this large in all rounds but one. The median of seven rounds varies by less.
const NOISE: f64 = 0.03;

pub struct Comparison {
    pub table: Table,
    /// The rates and costs in which the last side is worse than another, beyond the noise.
    pub losses: Vec<&'static str>,
}

/// Calls `measure` with each side and the number of each round, and returns the medians. Round 0 is a warm-up.
pub fn compare(
    names: &[&str],
    rounds: u8,
    mut measure: impl FnMut(usize, u8) -> Result<Figures>,
) -> Result<Comparison> {
    let mut results = vec![Vec::<Figures>::new(); names.len()];
    for round in 0..=rounds {
        for turn in 0..names.len() {
            let side = (turn + usize::from(round)) % names.len();
            let figures = measure(side, round)?;
            results[side].extend((round > 0).then_some(figures));
        }
    }
    let (table, losses) = (table(names, &results), losses(&results));
    Ok(Comparison { table, losses })
}

/// A label with "/s" names a rate, and one with "/login" a cost. Other figures and missing ones are never losses.
fn losses(results: &[Vec<Figures>]) -> Vec<&'static str> {
    let Some((own, others)) = results.split_last() else {
        return Vec::new();
    };
    let is_lost = |row: usize, label: &str, other: &Vec<Figures>| {
        let ratios = own.iter().zip(other).map(|(own, other)| own[row].2 / other[row].2);
        let is_worse = |ratio: &f64| match label.contains("/s") {
            true => *ratio < 1.0 - NOISE,
            false => label.contains("/login") && *ratio > 1.0 + NOISE,
        };
        ratios.filter(is_worse).count() >= (own.len() - 1).max(1)
    };
    let rows = own.iter().take(1).flatten().enumerate();
    let lost = rows.filter(|(row, (label, ..))| others.iter().any(|other| is_lost(*row, label, other)));
    Vec::from_iter(lost.map(|(_, (label, ..))| *label))
}

/// The medians of each side's rounds, and the ratios of the last side to each of the others. NaN is shown as `?`.
fn table(names: &[&str], results: &[Vec<Figures>]) -> Table {
    let (last, title) = (names.len() - 1, format!("medians of {} rounds", results[0].len()));
    let mut heads = vec![title.as_str()];
    heads.extend_from_slice(names);
    for _ in 0..last {
        heads.extend(["ratio", "range of ratios"]);
    }
    let mut table = Table::new(&heads);
    for (row, &(label, decimals, _)) in results[0].iter().take(1).flatten().enumerate() {
        let values = |side: usize| Vec::from_iter(results[side].iter().map(|figures| figures[row].2));
        let mut cells = vec![label.to_owned()];
        cells.extend((0..=last).map(|side| cell(median(values(side)), decimals)));
        for side in 0..last {
            let pairs = values(last).into_iter().zip(values(side));
            let mut ratios: Vec<f64> = pairs.map(|(own, other)| own / other).collect();
            ratios.sort_by(f64::total_cmp);
            let range = format!(
                "{} to {}",
                cell(ratios.first().copied(), 3),
                cell(ratios.last().copied(), 3)
            );
            cells.extend([cell(median(ratios), 3), range]);
        }
        table.row(cells);
    }
    table
}

fn cell(value: Option<f64>, decimals: usize) -> String {
    let known = value.filter(|it| !it.is_nan());
    known.map_or("?".to_owned(), |it| format!("{it:.decimals$}"))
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
    fn the_last_side_is_compared_with_each_other_side_that_has_the_figure() {
        let results = [f64::NAN, 40.0, 10.0].map(|value| vec![vec![("calls", 0, value)]]);
        let text = table(&["a", "b", "c"], &results).markdown();
        assert!(
            text.ends_with("| calls | ? | 40 | 10 | ? | ? to ? | 0.250 | 0.250 to 0.250 |\n"),
            "{text}"
        );
    }

    #[test]
    fn a_loss_counts_if_it_shows_in_all_rounds_but_one() {
        let side =
            |values: [f64; 5]| values.map(|it| vec![("logins/s", 0, it), ("calls/login", 0, it), ("p99", 0, it)]);
        let lost = |values| losses(&[side([100.0; 5]).to_vec(), side(values).to_vec()]);
        assert_eq!(lost([90.0, 90.0, 120.0, 90.0, 90.0]), ["logins/s"]);
        assert_eq!(lost([110.0; 5]), ["calls/login"]);
        for values in [[98.0; 5], [80.0, 80.0, 80.0, 100.0, 100.0], [f64::NAN; 5]] {
            assert!(lost(values).is_empty());
        }
    }

    #[test]
    fn the_sides_take_turns_to_start_and_the_warm_up_does_not_count() {
        let mut values = [99.0, 1.0, 30.0, 10.0, 20.0, 40.0].into_iter();
        let table = compare(&["a", "b"], 2, |_, _| Ok(vec![("rate", 0, values.next().unwrap())]));
        assert!(
            table
                .unwrap()
                .table
                .markdown()
                .ends_with("| rate | 15 | 35 | 2.500 | 2.000 to 3.000 |\n")
        );
    }
}
