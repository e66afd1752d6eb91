//! The result of one check, and how results are printed.

use std::collections::BTreeSet;

use quorate_cli::output::{Table, facts};
use serde::Serialize;

use super::checks::Check;

#[derive(Debug, Serialize)]
pub struct Finding {
    check: &'static str,
    pub ok: bool,
    /// The check has passed, but something should be improved.
    pub warning: bool,
    found: String,
    /// What to do about a failure or a warning; steps are separated by `; `.
    advice: String,
    /// The section of the manual: a URL if the node serves it, and otherwise a path.
    pub manual: String,
}

pub fn good(check: Check, found: impl Into<String>) -> Finding {
    Finding {
        ok: true,
        ..bad(check, found, "")
    }
}

pub fn warning(check: Check, found: impl Into<String>, advice: impl Into<String>) -> Finding {
    Finding {
        ok: true,
        warning: true,
        ..bad(check, found, advice)
    }
}

pub fn bad(check: Check, found: impl Into<String>, advice: impl Into<String>) -> Finding {
    Finding {
        check: check.0,
        manual: check.1.path(),
        ok: false,
        warning: false,
        found: found.into(),
        advice: advice.into(),
    }
}

pub fn text(findings: &[Finding]) -> String {
    let table = Table::of(findings)
        .column("", |finding| match (finding.ok, finding.warning) {
            (false, _) => "FAIL",
            (true, true) => "warn",
            (true, false) => "ok",
        })
        .column("CHECK", |finding| finding.check)
        .column("FOUND", |finding| &finding.found);
    let mut seen = BTreeSet::new();
    let mut advising = Vec::from_iter(findings);
    advising.retain(|&it| !it.advice.is_empty() && seen.insert((&it.advice, &it.manual)));
    let mut advice = Vec::new();
    for alike in advising.chunk_by(|one, next| (one.check, &one.manual) == (next.check, &next.manual)) {
        for finding in alike {
            let names = std::iter::once(finding.check).chain(std::iter::repeat(""));
            advice.extend(names.zip(finding.advice.split_terminator("; ").map(str::to_owned)));
        }
        advice.push(("", format!("manual: {}", alike[0].manual)));
    }
    match advice.is_empty() {
        true => table.render(""),
        false => format!("{}\n\n{}", table.render(""), facts(&advice)),
    }
}
