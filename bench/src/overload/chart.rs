//! All curves in one SVG file. The offered load is on a logarithmic scale.

use super::servers::Kind;

const LEFT: f64 = 64.0;
const RIGHT: f64 = 500.0;
const TOP: f64 = 16.0;
const BOTTOM: f64 = 280.0;

/// The ends of the scales, as multiples of the capacity.
const OFFERED: (f64, f64) = (0.4, 12.0);
const ACCEPTED_MAX: f64 = 1.25;

pub struct Curve {
    kind: Kind,
    is_peer: bool,
    /// The offered and the accepted logins, as multiples of the capacity.
    pub points: Vec<(f64, f64)>,
}

impl Curve {
    pub fn new(kind: Kind, is_peer: bool) -> Self {
        let points = Vec::new();
        Self { kind, is_peer, points }
    }

    pub fn name(&self) -> String {
        let server = if self.is_peer { "FreeRADIUS" } else { "Quorate" };
        format!("{server}, {}", self.kind.name())
    }

    /// Colours that stay distinct with colour blindness (Okabe and Ito).
    fn draw(&self, legend_y: f64) -> String {
        let colour = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00"][self.kind as usize];
        let dashes = if self.is_peer { "6 4" } else { "none" };
        let points = self.points.iter().map(|it| format!("{:.0},{:.0}", x(it.0), y(it.1)));
        let (points, name) = (Vec::from_iter(points).join(" "), self.name());
        format!(
            "<path d='M{points} M520,{legend_y} h28' fill='none' stroke='{colour}' stroke-width='2' \
             stroke-dasharray='{dashes}'/>\n<text x='556' y='{legend_y}'>{name}</text>\n"
        )
    }
}

pub fn draw(curves: &[Curve]) -> String {
    let columns = [0.5, 1.0, 2.0, 5.0, 10.0].map(|times| {
        let x = x(times).round();
        format!(
            "<path d='M{x},{TOP} V{BOTTOM}' stroke='#ddd'/><text x='{x}' y='294' text-anchor='middle'>{times}</text>\n"
        )
    });
    let rows = [0, 20, 40, 60, 80, 100, 120].map(|percent| {
        let y = y(f64::from(percent) / 100.0).round();
        format!(
            "<path d='M{LEFT},{y} H{RIGHT}' stroke='#ddd'/><text x='58' y='{y}' text-anchor='end'>{percent}</text>\n"
        )
    });
    let lines = (1..)
        .zip(curves)
        .map(|(place, it)| it.draw(TOP + 22.0 * f64::from(place)));
    format!(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 760 330' font-family='sans-serif' font-size='13' \
         dominant-baseline='middle'>\n<title>Accepts in time against offered load</title>\n\
         <rect width='760' height='330' fill='#fff'/>\n{}{}{}\
         <text x='282' y='316' text-anchor='middle'>Offered logins, as a multiple of the capacity</text>\n\
         <text transform='translate(18 148) rotate(-90)' text-anchor='middle'>Accepts in time, % of the capacity</text>\n\
         </svg>\n",
        columns.concat(),
        rows.concat(),
        String::from_iter(lines),
    )
}

fn x(times: f64) -> f64 {
    LEFT + (RIGHT - LEFT) * (times / OFFERED.0).log(OFFERED.1 / OFFERED.0)
}

fn y(share: f64) -> f64 {
    BOTTOM - (BOTTOM - TOP) * share / ACCEPTED_MAX
}
