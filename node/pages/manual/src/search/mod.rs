//! Finds the pages that match a query best, each with its best section. Not every word has to match.
//!
//! A section's score is a sum over the query's words. Each word counts alone or as part of a known phrase, whichever
//! scores higher, and a little more if it is close to the previous word. Two files connect a reader's words to the
//! manual's: `terms.txt` has synonyms, and `questions.txt` has questions that each page answers. Questions are scored
//! like sections, and a section also gets the score of its best question.
//!
//! If a search misses its page, first use the reader's words on that page, and otherwise extend those files. Small
//! changes to the weights make little difference. Typing errors are not corrected.

mod excerpt;
mod index;
mod query;
mod questions;
mod terms;
#[cfg(test)]
mod tests;
mod words;

use std::collections::BTreeSet;
use std::sync::LazyLock;

use quorate_message::manual::ROOT;

use self::excerpt::{Marks, Piece};
use self::index::{Entry, Index, Matches, NEAR_WORDS};
pub(crate) use self::query::Query;
use self::terms::Terms;
use self::words::Phrase;
use crate::book::{PAGES, Page, Section};
use crate::limits;

/// Built at the first search, so a node that no one searches has no index in memory.
pub(crate) static MANUAL: LazyLock<Search> = LazyLock::new(|| Search {
    index: Index::new(PAGES, &questions::parse(include_str!("questions.txt"))),
    terms: Terms::parse(include_str!("terms.txt")),
});

/// How much a synonym counts, compared with the word that was typed.
const SYNONYM: f32 = 0.7;
/// How much two words that are close together count, in addition to the words themselves.
const PAIR: f32 = 0.3;
/// Multiplies the score of a section that has a setting, a path or a message exactly as it was typed.
const AS_TYPED: f32 = 10.0;

/// Pages that count less, by the start of their address. Long lists mention every subject, and the pages about single
/// products repeat the words of the general guide.
const SECONDARY: [(&str, f32); 21] = [
    ("/reference/administration", 0.7),
    ("/reference/clients", 0.7),
    ("/reference/directories", 0.7),
    ("/reference/enrolment", 0.7),
    ("/reference/imports", 0.7),
    ("/reference/tokens-and-messages", 0.7),
    ("/changelog", 0.55),
    ("/files/", 0.55),
    ("/how-do-i", 0.55),
    ("/reference/api/", 0.55),
    ("/connect/device-recipes", 0.85),
    ("/connect/devices/", 0.85),
    ("/connect/recipes", 0.85),
    ("/connect/saml/", 0.85),
    ("/reference/glossary", 0.85),
    ("/reference/guarantees", 0.85),
    ("/reference/limitations", 0.85),
    ("/reference/measurements", 0.85),
    ("/reference/reasons", 0.85),
    ("/reference/tested", 0.85),
    ("/security", 0.85),
];
/// How much the table of contents counts.
const CONTENTS: f32 = 0.55;

pub(crate) struct Search {
    index: Index,
    terms: Terms,
}

pub(crate) struct Found {
    /// The best first, and at most one for each page.
    pub(crate) hits: Vec<Hit>,
    /// Including those that are not in `hits`.
    pub(crate) total: usize,
}

pub(crate) struct Hit {
    pub(crate) page: &'static Page,
    pub(crate) section: &'static Section,
    pub(crate) heading: Vec<Piece>,
    pub(crate) excerpt: Vec<Piece>,
}

impl Search {
    pub(crate) fn find(&self, query: &Query) -> Found {
        let mut marks = Marks::default();
        let scores = self.scores(query, &mut marks);
        let mut ranked = Vec::from_iter(self.index.entries.iter().zip(scores));
        ranked.retain(|(_, score)| *score > 0.0);
        ranked.sort_by(|one, other| other.1.total_cmp(&one.1));
        let mut shown = BTreeSet::new();
        ranked.retain(|(entry, _)| shown.insert(entry.page.address));
        let hits = ranked.iter().take(limits::RESULTS).map(|(entry, _)| Hit {
            page: entry.page,
            section: entry.section,
            heading: marks.whole(entry.heading),
            excerpt: marks.excerpt(entry.body, query.as_typed_in(entry.body.text)),
        });
        Found {
            hits: hits.collect(),
            total: ranked.len(),
        }
    }

    /// One score for each entry of the index.
    fn scores(&self, query: &Query, marks: &mut Marks) -> Vec<f32> {
        let mut scores = self.index.with_best_questions(&self.word_scores(query, marks));
        for number in self.index.entries_with(&query.stems) {
            let Entry { heading, body, .. } = &self.index.entries[number];
            if query.as_typed_in(heading.text).is_some() || query.as_typed_in(body.text).is_some() {
                scores[number] *= AS_TYPED;
            }
        }
        for (score, entry) in scores.iter_mut().zip(&self.index.entries) {
            *score *= importance(entry.page);
        }
        scores
    }

    /// One score for each document of the index.
    fn word_scores(&self, query: &Query, marks: &mut Marks) -> Vec<f32> {
        let phrases = self.terms.phrases_in(&query.stems).into_iter();
        let phrases = Vec::from_iter(phrases.map(|it| (it, self.index.scores(&self.matches(it, marks)))));
        let mut scores = vec![0.0_f32; self.index.documents()];
        let mut previous = Matches::new();
        for word in &query.keywords {
            let matches = self.matches(std::slice::from_ref(word), marks);
            let alone = self.index.scores(&matches);
            let paired = self.index.scores(&near(previous, &matches));
            let containing = Vec::from_iter(phrases.iter().filter(|(phrase, _)| phrase.contains(word)));
            for (document, score) in scores.iter_mut().enumerate() {
                let in_phrases = containing.iter().map(|it| it.1[document]);
                *score += in_phrases.fold(alone[document], f32::max) + PAIR * paired[document];
            }
            previous = matches;
        }
        scores
    }

    /// Finds a word or phrase and its synonyms. An unknown word is taken as the start of longer words.
    fn matches(&self, phrase: &Phrase, marks: &mut Marks) -> Matches {
        let mut matches = Matches::new();
        let synonyms = self.terms.synonyms(phrase).iter().map(|it| (it.as_slice(), SYNONYM));
        for (wanted, weight) in synonyms.chain([(phrase, 1.0)]) {
            let places = self.index.places_of(wanted);
            marks.add(&places, wanted.len());
            matches.extend(places.into_iter().map(|place| (place, weight)));
        }
        if let [word] = phrase
            && matches.is_empty()
            && word.len() >= limits::PREFIX_BYTES
        {
            let places = self.index.places_starting_with(word);
            marks.add(&places, 1);
            matches.extend(places.into_iter().map(|place| (place, SYNONYM)));
        }
        matches
    }
}

/// The matches of `one` that have a match of `other` close before or after them.
fn near(mut one: Matches, other: &Matches) -> Matches {
    one.retain(|&place, _| {
        let mut around = other.range(place.saturating_sub(NEAR_WORDS)..=place + NEAR_WORDS);
        around.any(|(&neighbour, _)| neighbour != place)
    });
    one
}

fn importance(page: &Page) -> f32 {
    let path = page.address.trim_start_matches(ROOT);
    if path.is_empty() {
        return CONTENTS;
    }
    let secondary = SECONDARY.iter().find(|(start, _)| path.starts_with(*start));
    secondary.map_or(1.0, |(_, factor)| *factor)
}

/// The lines of a data file, without comments and empty lines.
fn data_lines(file: &str) -> impl Iterator<Item = &str> {
    file.lines().filter(|line| !line.is_empty() && !line.starts_with('#'))
}
