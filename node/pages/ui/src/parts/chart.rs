//! Logins over time, as stacked columns. Widths are in percent and heights in pixels, so its text never shrinks.

use crate::prelude::*;

/// The height of the tallest possible column, in pixels; as in the template.
const HEIGHT: u64 = 160;

/// The logins of one stretch of time.
pub struct Column {
    pub label: Text,
    pub accepted: u64,
    pub rejected: u64,
}

#[derive(Template)]
#[template(path = "parts/chart.html")]
pub struct Chart {
    title: Text,
    /// From the top down.
    scale: [Text; 3],
    ends: [Text; 2],
    width: String,
    bars: Vec<Bar>,
    mark: Option<String>,
}

struct Bar {
    x: String,
    accepted: u64,
    rejected: u64,
    title: Text,
}

impl Chart {
    pub fn new(title: Text, columns: &[Column]) -> Self {
        let top = round_up(columns.iter().map(|it| it.accepted + it.rejected).max().unwrap_or(0));
        let bar = |(place, column): (usize, &Column)| Bar {
            x: percent(place as f64 + 0.16, columns.len()),
            accepted: (column.accepted * HEIGHT).div_ceil(top),
            rejected: (column.rejected * HEIGHT).div_ceil(top),
            title: t("{time}: {accepted} accepted, {rejected} rejected")
                .with("time", &column.label)
                .with("accepted", column.accepted)
                .with("rejected", column.rejected),
        };
        Self {
            title,
            scale: [top, top / 2, 0].map(Text::Number),
            ends: [columns.first(), columns.last()].map(|end| end.map(|column| &column.label).text()),
            width: percent(0.68, columns.len()),
            bars: columns.iter().enumerate().map(bar).collect(),
            mark: None,
        }
    }

    /// Draws a line before this column.
    pub fn marked(self, place: Option<usize>) -> Self {
        let mark = place.map(|place| percent(place as f64, self.bars.len()));
        Self { mark, ..self }
    }
}

fn percent(columns: f64, of: usize) -> String {
    format!("{:.2}%", columns * 100.0 / of as f64)
}

/// A round number that is no less, and has a whole half.
fn round_up(count: u64) -> u64 {
    let step = 10_u64.pow(count.max(1).ilog10()).max(2);
    count.max(1).next_multiple_of(step)
}
