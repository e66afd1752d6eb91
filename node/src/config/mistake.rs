//! Mistakes in a configuration file, explained so that the reader can fix them without the manual.

use std::{ops::Range, path::PathBuf};

use quorate_cli::mistake::{Mistake, report};

/// Why a configuration could not be loaded.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    #[error("cannot read the configuration file {}: {source}", file.display())]
    Unreadable {
        file: PathBuf,
        #[source]
        source: std::io::Error,
    },
    #[error("{}", report(file, mistakes))]
    Mistakes { file: PathBuf, mistakes: Vec<Mistake> },
}

/// The mistakes found so far, and the text that they are in.
pub(super) struct Mistakes<'t> {
    text: &'t str,
    found: Vec<Mistake>,
}

impl<'t> Mistakes<'t> {
    pub(super) fn in_text(text: &'t str) -> Self {
        Mistakes {
            text,
            found: Vec::new(),
        }
    }

    /// The line of a byte position, from 1.
    pub(super) fn line_at(&self, position: usize) -> usize {
        let before = self.text.bytes().take(position);
        1 + before.filter(|byte| *byte == b'\n').count()
    }

    pub(super) fn at(
        &mut self,
        span: Range<usize>,
        setting: impl Into<String>,
        problem: impl Into<String>,
        right: impl Into<String>,
    ) {
        let line = self.line_at(span.start);
        self.on_line(line, setting, problem, right);
    }

    pub(super) fn on_line(
        &mut self,
        line: usize,
        setting: impl Into<String>,
        problem: impl Into<String>,
        right: impl Into<String>,
    ) {
        self.found.push(Mistake {
            line,
            setting: setting.into(),
            problem: problem.into(),
            right: right.into(),
        });
    }

    /// The lines with a mistake so far.
    pub(super) fn lines(&self) -> Vec<usize> {
        self.found.iter().map(|mistake| mistake.line).collect()
    }

    pub(super) fn forget(&mut self, unwanted: impl Fn(&Mistake) -> bool) {
        self.found.retain(|mistake| !unwanted(mistake));
    }

    /// Sorted by line; missing settings come last.
    pub(super) fn into_sorted(mut self) -> Vec<Mistake> {
        self.found.sort_by_key(|m| (m.line == 0, m.line, m.setting.clone()));
        self.found.dedup();
        self.found
    }
}
