//! Finds the sections that contain all words of a query. Words in a title or heading count most.
//!
//! A word also matches those that start with it or with its stem: `backups` finds `backup`, and `restoring` `restore`.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::{Bound, Range};
use std::sync::LazyLock;

use crate::book::{PAGES, Page, Section};
use crate::limits;

/// Built at the first search, so a node that no one searches has no index in memory.
pub(crate) static INDEX: LazyLock<Index> = LazyLock::new(|| Index::of(PAGES));

const IN_HEADING: u32 = 12;
const IN_TITLE: u32 = 18;
/// Each occurrence in the text counts 1, up to this number.
const IN_TEXT: u32 = 4;
/// For a section that has several words exactly as they were typed, such as the name of a setting.
const AS_TYPED: u32 = 100;

/// Words of a question that say nothing about its subject.
const FILLERS: [&str; 14] = [
    "a", "an", "can", "do", "does", "how", "i", "is", "my", "of", "the", "to", "what", "why",
];

const ENDINGS: [&str; 6] = ["ing", "ies", "ed", "es", "s", "e"];

pub(crate) struct Query {
    /// In lower case, like the words.
    phrase: String,
    words: Vec<String>,
}

pub(crate) struct Index {
    /// Each with its heading and text in lower case.
    sections: Vec<(&'static Page, &'static Section, String)>,
    /// For each word, the places in `sections` that have it, and how much it counts there.
    words: BTreeMap<String, Vec<(usize, u32)>>,
}

pub(crate) struct Found {
    /// The best first.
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

/// Plain text, and whether it is a word that was searched for.
pub(crate) type Piece = (&'static str, bool);

impl Query {
    /// `None` if it has too many characters or words.
    pub(crate) fn parse(typed: &str) -> Option<Self> {
        if typed.chars().nth(limits::QUERY_CHARS).is_some() {
            return None;
        }
        let phrase = typed.trim().to_lowercase();
        let mut words = Vec::from_iter(spans(&phrase).map(|span| phrase[span].to_owned()));
        words.sort();
        words.dedup();
        if words.iter().any(|word| !FILLERS.contains(&word.as_str())) {
            words.retain(|word| !FILLERS.contains(&word.as_str()));
        }
        (words.len() <= limits::QUERY_WORDS).then_some(Self { phrase, words })
    }

    fn matches(&self, word: &str) -> bool {
        let word = word.to_lowercase();
        self.words.iter().any(|wanted| is_form_of(stem(wanted), &word))
    }

    fn marked(&self, text: &'static str) -> Vec<Piece> {
        let (mut pieces, mut done) = (Vec::new(), 0);
        for span in spans(text).filter(|span| self.matches(&text[span.clone()])) {
            pieces.extend([(&text[done..span.start], false), (&text[span.clone()], true)]);
            done = span.end;
        }
        pieces.push((&text[done..], false));
        pieces
    }

    /// The words around the phrase or else the first match, or the first words if only a heading matches.
    fn excerpt(&self, text: &'static str) -> Vec<Piece> {
        let words = Vec::from_iter(spans(text));
        let phrase_at = text.to_ascii_lowercase().find(&self.phrase);
        let first = words.iter().position(|word| Some(word.start) == phrase_at);
        let first = first.or_else(|| words.iter().position(|word| self.matches(&text[word.clone()])));
        let first = first.unwrap_or(0).saturating_sub(limits::EXCERPT_LEAD_WORDS);
        let start = if first == 0 { 0 } else { words[first].start };
        let end = words.get(first + limits::EXCERPT_WORDS).map(|word| word.start);
        let mut pieces = Vec::from_iter((start > 0).then_some(("… ", false)));
        pieces.extend(self.marked(&text[start..end.unwrap_or(text.len())]));
        pieces.extend(end.map(|_| ("…", false)));
        pieces
    }
}

impl Index {
    fn of(pages: &'static [Page]) -> Self {
        let (mut sections, mut words) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
        for page in pages {
            for section in page.sections {
                for (word, weight) in weights(page, section) {
                    words.entry(word).or_default().push((sections.len(), weight));
                }
                let lowered = format!("{} {}", section.heading, section.text).to_lowercase();
                sections.push((page, section, lowered));
            }
        }
        Self { sections, words }
    }

    pub(crate) fn find(&self, query: &Query) -> Found {
        let scores = query.words.iter().map(|word| self.scores(word));
        let in_both = |(one, other): (u32, u32)| if one.min(other) > 0 { one + other } else { 0 };
        let scores = scores.reduce(|all, next| all.into_iter().zip(next).map(in_both).collect());
        let mut ranked = Vec::from_iter(self.sections.iter().zip(scores.unwrap_or_default()));
        ranked.retain(|(_, score)| *score > 0);
        ranked.sort_by_cached_key(|((.., lowered), score)| {
            let is_as_typed = query.words.len() > 1 && lowered.contains(&query.phrase);
            Reverse(score + u32::from(is_as_typed) * AS_TYPED)
        });
        let hits = ranked
            .iter()
            .take(limits::RESULTS)
            .map(|&(&(page, section, _), _)| Hit {
                page,
                section,
                heading: query.marked(section.heading),
                excerpt: query.excerpt(section.text),
            });
        Found {
            hits: hits.collect(),
            total: ranked.len(),
        }
    }

    /// How much a word counts in each section. The word itself counts more than another form of it.
    fn scores(&self, wanted: &str) -> Vec<u32> {
        let (mut scores, stem) = (vec![0; self.sections.len()], stem(wanted));
        let later = self.words.range::<str, _>((Bound::Included(stem), Bound::Unbounded));
        for (word, places) in later.take_while(|(word, _)| is_form_of(stem, word)) {
            let factor = if word == wanted { 5 } else { 4 };
            for &(place, weight) in places {
                scores[place] = u32::max(scores[place], factor * weight);
            }
        }
        scores
    }
}

fn weights(page: &Page, section: &Section) -> BTreeMap<String, u32> {
    // The address has other spellings, such as `wifi` for Wi-Fi.
    let name = page.address.rsplit('/').next().unwrap_or_default();
    let title = format!("{} {name}", page.title);
    let mut weights = BTreeMap::<String, u32>::new();
    for (text, each, most) in [
        (section.text, 1, IN_TEXT),
        (title.as_str(), IN_TITLE, IN_TITLE),
        (section.heading, IN_HEADING, IN_HEADING),
    ] {
        let mut here = BTreeMap::<String, u32>::new();
        for span in spans(text) {
            *here.entry(text[span].to_lowercase()).or_default() += each;
        }
        for (word, weight) in here {
            *weights.entry(word).or_default() += weight.min(most);
        }
    }
    weights
}

/// Where the words of a text are.
fn spans(text: &str) -> impl Iterator<Item = Range<usize>> {
    let mut end = 0;
    std::iter::from_fn(move || {
        let start = end + text[end..].find(char::is_alphanumeric)?;
        let length = text[start..].find(|c: char| !c.is_alphanumeric());
        end = length.map_or(text.len(), |length| start + length);
        Some(start..end)
    })
}

fn stem(word: &str) -> &str {
    let mut stems = ENDINGS.iter().filter_map(|ending| word.strip_suffix(ending));
    stems.find(|stem| stem.len() > limits::PREFIX_BYTES).unwrap_or(word)
}

fn is_form_of(stem: &str, word: &str) -> bool {
    word == stem || (stem.len() >= limits::PREFIX_BYTES && word.starts_with(stem))
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn section(level: u8, heading: &'static str, text: &'static str) -> Section {
        Section {
            level,
            anchor: "",
            heading,
            text,
        }
    }

    static SAMPLE: &[Page] = &[
        Page {
            address: "/alerts",
            title: "Alerts",
            html: "",
            sections: &[
                section(
                    1,
                    "Alerts",
                    "A backup, a backup, a backup, a backup, a backup. It failed.",
                ),
                section(2, "Rules", "İ: the rule backup_failed is on."),
                section(2, "Old backups", "Delete them."),
            ],
        },
        Page {
            address: "/backups",
            title: "Backups",
            html: "",
            sections: &[
                section(1, "Backups", "Keep them."),
                section(2, "Restore", "Stop the node."),
            ],
        },
    ];

    fn find(pages: &'static [Page], typed: &str) -> Found {
        Index::of(pages).find(&Query::parse(typed).unwrap())
    }

    fn headings(typed: &str) -> Vec<&'static str> {
        find(SAMPLE, typed).hits.iter().map(|hit| hit.section.heading).collect()
    }

    fn written(pieces: &[Piece]) -> String {
        let write = |&(text, is_marked): &Piece| {
            if is_marked {
                format!("[{text}]")
            } else {
                text.to_owned()
            }
        };
        pieces.iter().map(write).collect()
    }

    #[test]
    fn titles_and_headings_come_before_the_text() {
        assert_eq!(
            headings("BACKUP"),
            ["Backups", "Restore", "Old backups", "Alerts", "Rules"]
        );
    }

    #[test]
    fn every_word_must_match_in_some_form() {
        assert_eq!(headings("How do I restore my backups?"), ["Restore"]);
        assert_eq!(headings("restoring"), ["Restore"]);
        for nothing in ["restore alerts", "ba", "", " .* "] {
            assert!(headings(nothing).is_empty(), "{nothing}");
        }
    }

    #[test]
    fn words_as_they_were_typed_come_first_and_are_marked() {
        let found = find(SAMPLE, "backup_failed");
        assert_eq!(written(&found.hits[0].excerpt), "İ: the rule [backup]_[failed] is on.");
    }

    #[test]
    fn the_name_of_a_page_finds_it() {
        assert_eq!(find(PAGES, "wifi").hits[0].page.address, "/manual/connect/wifi");
    }

    #[test]
    fn an_excerpt_is_the_text_around_the_match() {
        let text = format!("{0}needle {0}", "é ".repeat(100)).leak();
        let excerpt = written(&Query::parse("needle").unwrap().excerpt(text));
        assert_eq!(excerpt, format!("… {}[needle] {}…", "é ".repeat(8), "é ".repeat(23)));
    }

    #[test]
    fn queries_and_results_are_limited() {
        assert!(Query::parse(&"é".repeat(limits::QUERY_CHARS)).is_some());
        assert!(Query::parse(&"é".repeat(limits::QUERY_CHARS + 1)).is_none());
        assert!(Query::parse(&String::from_iter((0..=limits::QUERY_WORDS).map(|n| format!("{n} ")))).is_none());
        let found = find(PAGES, "node");
        assert!(found.hits.len() == limits::RESULTS && found.total > limits::RESULTS);
    }
}
