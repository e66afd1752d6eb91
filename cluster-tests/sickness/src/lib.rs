#![forbid(unsafe_code)]
//! What a node depends on, and the range of each fault from harmless to dead.
//!
//! The sizes between the two ends are the dangerous ones, so tests draw from the whole range, on a logarithmic scale.
//! The simulator and the tests of real clusters share this table, and each applies a size in its own way.

use std::fmt;
use std::time::Duration;

/// Something that a node needs to serve logins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Dependency {
    Disk,
    LineDelay,
    LineLoss,
    ClockAhead,
    ClockBehind,
    Processor,
    Memory,
    Directory,
    Upstream,
    MessageGateway,
}

/// The sizes that a fault can have.
#[derive(Clone, Copy, Debug)]
pub struct Sizes {
    /// No one notices this size.
    pub harmless: u64,
    /// At this size, the dependency is of no use.
    pub dead: u64,
    /// What a size counts.
    pub unit: &'static str,
}

impl Dependency {
    pub const ALL: [Self; 10] = [
        Self::Disk,
        Self::LineDelay,
        Self::LineLoss,
        Self::ClockAhead,
        Self::ClockBehind,
        Self::Processor,
        Self::Memory,
        Self::Directory,
        Self::Upstream,
        Self::MessageGateway,
    ];

    /// The table.
    #[must_use]
    pub fn sizes(self) -> Sizes {
        let (harmless, dead, unit) = match self {
            Self::Disk => (1, 30_000, "ms for each flush"),
            Self::LineDelay => (1, 10_000, "ms more for each round trip"),
            Self::LineLoss => (1, 1_000, "of 1,000 packets lost"),
            Self::ClockAhead | Self::ClockBehind => (100, 86_400_000, "ms"),
            Self::Processor => (1, 10_000, "ms of waiting after every 10 ms of running"),
            Self::Memory => (10, 1_000, "of 1,000 parts of its memory withheld"),
            Self::Directory | Self::Upstream | Self::MessageGateway => (1, 60_000, "ms more for each answer"),
        };
        Sizes { harmless, dead, unit }
    }
}

impl Sizes {
    /// The size at `share` of the way from harmless (0) to dead (1), on a logarithmic scale.
    #[must_use]
    pub fn at(self, share: f64) -> u64 {
        let ratio = self.dead as f64 / self.harmless as f64;
        (self.harmless as f64 * ratio.powf(share)).round() as u64
    }
}

/// How a sickness reaches its size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Onset {
    Sudden,
    /// It grows evenly during this time.
    Creeping(Duration),
    /// It lasts for this time, is gone for as long, and returns.
    Recurring(Duration),
}

/// One fault of one dependency.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sickness {
    pub of: Dependency,
    /// In the unit of [`Dependency::sizes`].
    pub size: u64,
    pub onset: Onset,
}

impl Sickness {
    /// Draws a size and an onset. `random` returns 64 random bits.
    pub fn draw(of: Dependency, mut random: impl FnMut() -> u64) -> Self {
        let mut share = || (random() % 1_001) as f64 / 1_000.0;
        let size = of.sizes().at(share());
        // From one to twenty seconds.
        let time = Duration::from_millis((1_000.0 * 20_f64.powf(share())) as u64);
        let onset = match random() % 3 {
            0 => Onset::Sudden,
            1 => Onset::Creeping(time),
            _ => Onset::Recurring(time),
        };
        Self { of, size, onset }
    }

    /// The size this long after the start; 0 while the sickness is gone.
    #[must_use]
    pub fn size_after(&self, time: Duration) -> u64 {
        match self.onset {
            Onset::Creeping(growth) if time < growth => (self.size as f64 * time.div_duration_f64(growth)) as u64,
            Onset::Recurring(spell) if time.as_millis() / spell.as_millis() % 2 == 1 => 0,
            Onset::Sudden | Onset::Creeping(_) | Onset::Recurring(_) => self.size,
        }
    }
}

impl fmt::Display for Sickness {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { of, size, onset } = self;
        write!(f, "{of:?}: {size} {}, {onset:?}", of.sizes().unit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_span_the_whole_range_on_a_logarithmic_scale() {
        let sizes = Dependency::LineDelay.sizes();
        assert_eq!([0.0, 0.25, 0.5, 1.0].map(|share| sizes.at(share)), [1, 10, 100, 10_000]);
    }

    #[test]
    fn a_sickness_creeps_in_or_comes_and_goes() {
        let sizes = |onset| {
            let (of, size) = (Dependency::Disk, 200);
            [0, 5, 10, 25].map(|seconds| Sickness { of, size, onset }.size_after(Duration::from_secs(seconds)))
        };
        let time = Duration::from_secs(10);
        assert_eq!(sizes(Onset::Sudden), [200; 4]);
        assert_eq!(sizes(Onset::Creeping(time)), [0, 100, 200, 200]);
        assert_eq!(sizes(Onset::Recurring(time)), [200, 200, 0, 200]);
    }
}
