//! The parser for every option that takes a duration.
//!
//! Declare such an option with `#[arg(long, duration = Span::<u32>::of(Seconds))]`, with [`DurationArg`] in scope.

use std::{marker::PhantomData, ops::RangeInclusive};

use clap::Arg;
pub use quorate_message::times::Unit;
use quorate_message::times::duration_ms;

/// How an option reads a duration into a number of the type `T`.
#[derive(Debug, Clone)]
pub struct Span<T> {
    /// What the number counts.
    unit: Unit,
    /// The unit of a number that is typed without one. With `None`, only 0 needs no unit.
    default_unit: Option<Unit>,
    range_ms: RangeInclusive<u64>,
    number: PhantomData<T>,
}

impl<T: TryFrom<u64>> Span<T> {
    /// A whole number of `unit`, which is also the default unit.
    pub fn of(unit: Unit) -> Self {
        Self {
            unit,
            default_unit: Some(unit),
            range_ms: 0..=u64::MAX,
            number: PhantomData,
        }
    }

    /// A number of milliseconds, with another default unit or none.
    pub fn ms(default_unit: Option<Unit>) -> Self {
        Self {
            default_unit,
            ..Self::of(Unit::Milliseconds)
        }
    }

    /// Rejects durations outside this range.
    #[must_use]
    pub fn within(self, range_ms: RangeInclusive<u64>) -> Self {
        Self { range_ms, ..self }
    }

    fn parse(&self, typed: &str) -> Result<T, String> {
        let bare = typed.parse::<u64>().ok().and_then(|number| match self.default_unit {
            Some(unit) => number.checked_mul(unit.ms()),
            None => (number == 0).then_some(0),
        });
        let Some(ms) = bare.or_else(|| duration_ms(typed)) else {
            return Err("expected a whole number with the unit ms, s, m, h, d or w, such as 90s, 10m or 7d".to_owned());
        };
        let (min_ms, max_ms) = (*self.range_ms.start(), *self.range_ms.end());
        if ms < min_ms {
            return Err(format!("use at least {}", written(min_ms)));
        }
        if ms > max_ms {
            return Err(format!("use at most {}", written(max_ms)));
        }
        let (unit, count) = (self.unit, ms / self.unit.ms());
        if !ms.is_multiple_of(unit.ms()) {
            let next = format!("{}{}", count + 1, unit.suffix());
            return Err(format!(
                "this setting counts whole {}; the next such value is {next}",
                unit.plural()
            ));
        }
        T::try_from(count).map_err(|_| "this duration is too long for this setting".to_owned())
    }
}

/// Adds `duration = …` to the attributes of an option.
pub trait DurationArg {
    /// Makes this an option that takes a duration, and states its default unit in the help.
    #[must_use]
    fn duration<T: TryFrom<u64> + Clone + Send + Sync + 'static>(self, span: Span<T>) -> Self;
}

impl DurationArg for Arg {
    fn duration<T: TryFrom<u64> + Clone + Send + Sync + 'static>(self, span: Span<T>) -> Self {
        let mut help = self.get_help().map(ToString::to_string).unwrap_or_default();
        if let Some(unit) = span.default_unit {
            help += &format!(" [default unit: {}]", unit.plural());
        }
        self.help(help)
            .value_name("DURATION")
            .value_parser(move |typed: &str| span.parse(typed))
    }
}

/// A duration as it is typed, in the largest unit that holds it.
fn written(ms: u64) -> String {
    let unit = Unit::ALL.into_iter().rfind(|unit| ms.is_multiple_of(unit.ms()));
    let unit = unit.unwrap_or(Unit::Milliseconds);
    format!("{}{}", ms / unit.ms(), unit.suffix())
}

#[cfg(test)]
mod tests {
    use super::{Unit::*, *};

    #[test]
    fn a_duration_is_converted_to_the_unit_of_its_setting() {
        for (typed, seconds) in [("90s", 90), ("10m", 600), ("7d", 604_800), ("2000ms", 2), ("45", 45)] {
            assert_eq!(Span::<u32>::of(Seconds).parse(typed), Ok(seconds), "{typed}");
        }
        assert_eq!(Span::<u8>::of(Days).parse("48h"), Ok(2));
        assert_eq!(Span::<u64>::ms(Some(Hours)).parse("2"), Ok(7_200_000));
        assert_eq!(Span::<u64>::ms(None).parse("0"), Ok(0));
    }

    #[test]
    fn a_duration_is_never_rounded_or_cut() {
        let whole = "this setting counts whole hours; the next such value is 2h";
        assert_eq!(Span::<u16>::of(Hours).parse("90m").unwrap_err(), whole);
        assert!(Span::<u8>::of(Days).parse("256d").unwrap_err().contains("too long"));
        let limited = Span::<u64>::ms(None).within(1_000..=3_600_000);
        assert_eq!(limited.parse("0").unwrap_err(), "use at least 1s");
        assert_eq!(limited.parse("7d").unwrap_err(), "use at most 1h");
        for wrong in ["", "10", "m", "1.5h", "1mo"] {
            assert!(limited.parse(wrong).unwrap_err().starts_with("expected"), "{wrong}");
        }
    }
}
