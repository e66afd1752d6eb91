//! The possible ways to read one input field as the factors that are due.

use std::ops::Range;

use smallvec::SmallVec;

use crate::{
    login::{attempt::Attempt, factor},
    method::typed,
    plan::Waiver,
    stored::configured::{Factor, Modes, PasscodeSplit},
};

/// A part of the field, and the factor that it is read as.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Part {
    pub factor: Factor,
    pub range: Range<usize>,
}

/// One way to read the field. Factors that are due but not in it have to follow in another packet.
pub(super) type Reading = SmallVec<Part, 2>;

/// Most fields have at most two readings: with a code, and without.
pub(super) type Readings = SmallVec<Reading, 2>;

/// All ways to read the field, the most likely first. There is at least one if any factor is due.
pub(super) fn readings(attempt: &Attempt, due: &[Factor]) -> Readings {
    let Some((first, rest)) = due.split_first() else {
        return Readings::new();
    };
    let (one_step, two_step) = match attempt.client.modes {
        _ if attempt.upstream_state().is_some() => (false, true),
        // The field has the password and the code, or a push follows the password.
        _ if attempt.has_method_without_prompts() => (true, true),
        Modes { one_step, two_step, .. } => (one_step, two_step),
    };
    // Only a first field can contain codes before the password; later ones arrive on their own.
    let side = match attempt.plan.typed_before() > 0 && attempt.conversation.is_none() {
        true => Side::Front,
        false => Side::End,
    };
    let whole = 0..attempt.typed().len();
    let mut readings = match one_step && !rest.is_empty() {
        true => joined(attempt, side, *first, rest, whole.clone()),
        false => Readings::new(),
    };
    // The user cannot know about a step-up, and has probably entered only the usual factors.
    let usual = attempt.plan.step_up().map_or(0, |it| it.usual_factors);
    if one_step && attempt.conversation.is_none() && (2..due.len()).contains(&usual) {
        readings.splice(..0, joined(attempt, side, *first, &due[1..usual], whole.clone()));
    }
    // A device that re-authenticates sends the saved field again, including the code that is no longer needed.
    let waived = attempt.plan.waived().iter();
    let saved = Vec::from_iter(waived.filter_map(|(code, why)| (*why == Waiver::Station).then_some(*code)));
    if one_step && !saved.is_empty() {
        readings = joined(attempt, side, *first, &saved, whole.clone());
        readings.iter_mut().for_each(|reading| reading.truncate(1));
    }
    if readings.is_empty() || !saved.is_empty() || usual == 1 || (two_step && side == Side::End) {
        readings.push(SmallVec::from([Part {
            factor: *first,
            range: whole,
        }]));
    }
    readings
}

/// Where the codes are in a field that also contains another factor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Side {
    Front,
    End,
}

/// Reads all factors from one field. Each code is cut off as configured for the client, and the first factor takes the
/// rest.
fn joined(attempt: &Attempt, side: Side, first: Factor, codes: &[Factor], range: Range<usize>) -> Readings {
    let outermost = match side {
        Side::Front => codes.split_first(),
        Side::End => codes.split_last(),
    };
    let Some((code, others)) = outermost else {
        let rests = rests(attempt, side, first, range).into_iter();
        return rests
            .map(|range| SmallVec::from([Part { factor: first, range }]))
            .collect();
    };
    cuts(attempt, side, *code, range)
        .into_iter()
        .filter(|(_, rest)| !rest.is_empty())
        .flat_map(|(typed, rest)| {
            let part = Part {
                factor: *code,
                range: typed,
            };
            joined(attempt, side, first, others, rest)
                .into_iter()
                .map(move |mut reading| {
                    let place = match side {
                        Side::Front => 1,
                        Side::End => reading.len(),
                    };
                    reading.insert(place, part.clone());
                    reading
                })
        })
        .collect()
}

/// What is left for the first factor. Users put a blank between password and code more often than a password has one
/// there, so the password is tried without it first, and as it is typed after that. Each try costs an Argon2id, so no
/// other character is taken for a gap.
fn rests(attempt: &Attempt, side: Side, first: Factor, range: Range<usize>) -> Vec<Range<usize>> {
    let text = std::str::from_utf8(&attempt.typed()[range.clone()]).unwrap_or_default();
    let bare = match side {
        Side::Front => range.end - text.trim_start_matches(typed::is_blank).len()..range.end,
        Side::End => range.start..range.start + text.trim_end_matches(typed::is_blank).len(),
    };
    let has_own_gap = matches!(attempt.client.cut, PasscodeSplit::At(_));
    match first != Factor::Password || has_own_gap || bare.is_empty() || bare == range {
        true => vec![range],
        false => vec![bare, range],
    }
}

/// The possible positions of the outermost code, each with what is left beside it. The most likely comes first.
fn cuts(attempt: &Attempt, side: Side, code: Factor, range: Range<usize>) -> Vec<(Range<usize>, Range<usize>)> {
    let (account, field) = (attempt.account.as_ref(), attempt.typed());
    let Range { start, end } = range;
    let Ok(text) = std::str::from_utf8(&field[range]) else {
        return Vec::new();
    };
    // Between these places there is a character that belongs to neither part, or none.
    let apart = |before: usize, behind: usize| match side {
        Side::Front => (start..start + before, start + behind..end),
        Side::End => (start + behind..end, start..start + before),
    };
    let counted = |letters: usize| match side {
        Side::Front => typed::end_of_first(text, letters),
        Side::End => typed::start_of_last(text, letters),
    };
    let is_code =
        |(typed, _): &(Range<usize>, Range<usize>)| factor::may_be_joined(code, account, &field[typed.clone()]);
    match attempt.client.cut {
        PasscodeSplit::ByToken => {
            let places = factor::lengths(code, account).into_iter().filter_map(counted);
            let stands_out = |(typed, _): &(Range<usize>, Range<usize>)| {
                factor::stands_out(code, account, &text[typed.start - start..typed.end - start])
            };
            places.map(|place| apart(place, place)).filter(stands_out).collect()
        }
        PasscodeSplit::Length(length) => {
            let length = usize::from(length);
            // The number may also include the dashes of a recovery code.
            let exact = match side {
                Side::Front => Some(length),
                Side::End => text.len().checked_sub(length),
            };
            let exact = exact.filter(|place| text.is_char_boundary(*place));
            let places = [counted(length), exact].into_iter().flatten();
            Vec::from_iter(places.map(|place| apart(place, place)).find(is_code))
        }
        PasscodeSplit::At(character) => {
            let mut places = Vec::from_iter(text.match_indices(char::from(character)).map(|(place, _)| place));
            if side == Side::End {
                places.reverse();
            }
            // The character may also be a gap in the code: then the next one is meant.
            let mut places = places.into_iter().map(|place| apart(place, place + 1));
            places.find(is_code).into_iter().collect()
        }
    }
}
