//! The old and new values in the record of a change.
//!
//! Caveat: they are hashed into the chain. After a release, any other result needs a new level.

use minicbor::{Decode, Encode};

use crate::{
    audit::{
        Object,
        values::{Held, UNIQUE_ID, Values},
    },
    limits,
    stored::{
        event::{Event, evolve},
        state::State,
    },
    values::level::Level,
};

/// A setting that a change has changed.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Difference {
    /// A stable label, such as `networks` or `admin.mfa_required`.
    #[n(0)]
    pub setting: Box<str>,
    /// None if it was not set.
    #[n(1)]
    pub old: Option<Value>,
    /// None if it is no longer set.
    #[n(2)]
    pub new: Option<Value>,
}

/// The value of a setting.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Value {
    /// What someone typed, or the names that objects had at that time. `…` stands for what was left out.
    #[n(0)]
    Text(#[n(0)] Box<str>),
    /// Stable labels, separated by spaces.
    #[n(1)]
    Labels(#[n(0)] Box<str>),
    /// On or off.
    #[n(2)]
    Flag(#[n(0)] bool),
    /// A count.
    #[n(3)]
    Number(#[n(0)] u64),
    /// In ms.
    #[n(4)]
    Duration(#[n(0)] u64),
    /// In ms since 1970.
    #[n(5)]
    Time(#[n(0)] u64),
    /// Something sealed. The record says only that it has changed.
    #[n(6)]
    Secret,
}

impl std::fmt::Display for Value {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Value::Text(text) | Value::Labels(text) => text.fmt(f),
            Value::Flag(flag) => flag.fmt(f),
            Value::Number(number) | Value::Duration(number) | Value::Time(number) => number.fmt(f),
            Value::Secret => f.write_str("(secret)"),
        }
    }
}

/// Applies the events of a change to a draft of the state, and says what they did to its object.
pub(crate) fn evolve_and_compare(draft: &mut State, object: Object, events: &[Event]) -> Option<Box<[Difference]>> {
    let old = (draft.level() >= Level::SECOND).then(|| Values::of(draft, object));
    events.iter().for_each(|event| evolve(draft, event));
    let mut differences = compare(&old?, &Values::of(draft, object));
    differences.truncate(limits::DIFFERENCES);
    let share_bytes = limits::DIFFERENCES_TEXT_BYTES.checked_div(2 * differences.len())?;
    differences.iter_mut().for_each(|it| it.shorten(share_bytes));
    Some(differences.into())
}

fn compare(old: &Values, new: &Values) -> Vec<Difference> {
    let removed = old
        .settings()
        .filter(|setting| !new.settings().any(|kept| kept == *setting));
    let differing = new.settings().chain(removed).filter_map(|setting| {
        let (old, new) = (old.find(setting), new.find(setting));
        // Of an object that comes or goes, what is switched off is not worth the space.
        let is_off = |held: Option<&Held>| matches!(held, None | Some(Held::Open(Value::Flag(false))));
        // Only a relink replaces one unique ID by another. All other records stay as the second level writes them.
        if setting == UNIQUE_ID && (old.is_none() || new.is_none()) {
            return None;
        }
        (old != new && !(is_off(old) && is_off(new))).then(|| Difference {
            setting: setting.into(),
            old: old.map(Held::recorded),
            new: new.map(Held::recorded),
        })
    });
    differing.collect()
}

impl Difference {
    /// Long texts lose their common beginning first, so that what is left still differs.
    fn shorten(&mut self, max_bytes: usize) {
        let common = match (&self.old, &self.new) {
            (Some(Value::Text(old)), Some(Value::Text(new))) if old.len().max(new.len()) > max_bytes => {
                old.bytes().zip(new.bytes()).take_while(|(old, new)| old == new).count()
            }
            _ => 0,
        };
        for value in [&mut self.old, &mut self.new] {
            if let Some(Value::Text(text)) = value {
                *text = excerpt(text, common.saturating_sub(max_bytes / 4), max_bytes).into();
            }
        }
    }
}

fn excerpt(text: &str, from: usize, max_bytes: usize) -> String {
    let kept = from..from + max_bytes;
    let mark = |is_cut: bool| is_cut.then_some('…');
    let inside = text.char_indices().filter(|(at, _)| kept.contains(at));
    let letters = mark(from > 0).into_iter().chain(inside.map(|(_, letter)| letter));
    letters.chain(mark(text.len() > kept.end)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_texts_keep_the_place_where_they_differ() {
        let text = |middle| Some(Value::Text(format!("{0}{middle}{0}", "ü".repeat(9_000)).into()));
        let mut difference = Difference {
            setting: "note".into(),
            old: text("old"),
            new: text("new"),
        };
        difference.shorten(13);
        assert_eq!(difference.old.unwrap().to_string(), "…üoldüüüü…");
        assert_eq!(difference.new.unwrap().to_string(), "…ünewüüüü…");
    }
}
