//! The histogram of scores.
//!
//! Its scale is logarithmic, because nearly all logins score close to zero and the rare ones decide the thresholds.
//! Within a bar, each outcome has its share of the height.

use quorate_api::RiskScoreCount;
use quorate_core::limits::RISK_SCORE_MAX;

use super::impact;
use crate::prelude::*;

/// A single login has the height of this many powers of ten, so that it is visible.
const BASE: f64 = 0.3;

/// Positions and sizes are percentages of the drawing.
pub(super) struct Histogram {
    pub(super) bars: Vec<Bar>,
    /// Each power of ten, with its distance from the top.
    pub(super) grid: Vec<(Text, String)>,
    /// Scores on the axis, with their distance from the left.
    pub(super) ticks: Vec<(u8, String)>,
}

pub(super) struct Bar {
    pub(super) x: String,
    pub(super) title: Text,
    /// Class, distance from the top, and height.
    pub(super) parts: Vec<(&'static str, String, String)>,
}

impl Histogram {
    pub(super) fn of(scores: &[RiskScoreCount]) -> Self {
        let most = scores.iter().map(|it| it.outcomes.logins()).fold(10, u64::max);
        let height = |logins: u64| ((logins as f64).log10() + BASE) / ((most as f64).log10() + BASE);
        let powers = (0..=most.ilog10()).map(|power| 10_u64.pow(power));
        Self {
            bars: scores.iter().map(|it| bar(it, height(it.outcomes.logins()))).collect(),
            grid: powers.map(|it| (it.text(), percent(1.0 - height(it)))).collect(),
            ticks: (0..=RISK_SCORE_MAX).step_by(20).map(|it| (it, Self::x(it))).collect(),
        }
    }

    /// The left edge of a score's bar, which is also where a threshold of that score stands.
    pub(super) fn x(score: u8) -> String {
        percent(f64::from(score) / f64::from(RISK_SCORE_MAX))
    }
}

fn bar(count: &RiskScoreCount, height: f64) -> Bar {
    let (mut top, mut parts) = (1.0, Vec::new());
    let mut lines = vec![t("Score {score}").with("score", count.score)];
    for (class, label, logins) in impact::series(count.outcomes).into_iter().filter(|it| it.2 > 0) {
        let share = height * logins as f64 / count.outcomes.logins() as f64;
        top -= share;
        parts.push((class, percent(top), percent(share)));
        lines.push(Text::Joined(vec![label, logins.text()], ": "));
    }
    Bar {
        x: Histogram::x(count.score),
        title: Text::Joined(lines, " · "),
        parts,
    }
}

fn percent(share: f64) -> String {
    format!("{:.1}%", share * 100.0)
}
