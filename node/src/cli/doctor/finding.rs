//! The result of one check, and how results are printed.

use quorate_cli::output::{Table, facts};
use serde::Serialize;

#[derive(Debug, Serialize)]
pub struct Finding {
    check: &'static str,
    pub ok: bool,
    /// The check has passed, but something should be improved.
    pub warning: bool,
    found: String,
    /// What to do about a failure or a warning; steps are separated by `; `.
    advice: String,
}

pub fn good(check: &'static str, found: impl Into<String>) -> Finding {
    Finding {
        ok: true,
        ..bad(check, found, "")
    }
}

pub fn warning(check: &'static str, found: impl Into<String>, advice: impl Into<String>) -> Finding {
    Finding {
        ok: true,
        warning: true,
        ..bad(check, found, advice)
    }
}

pub fn bad(check: &'static str, found: impl Into<String>, advice: impl Into<String>) -> Finding {
    Finding {
        check,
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
    let mut advice = Vec::new();
    for (at, finding) in findings.iter().enumerate() {
        if findings[..at].iter().all(|earlier| earlier.advice != finding.advice) {
            let names = std::iter::once(finding.check).chain(std::iter::repeat(""));
            advice.extend(names.zip(finding.advice.split_terminator("; ").map(str::to_owned)));
        }
    }
    match advice.is_empty() {
        true => table.render(""),
        false => format!("{}\n\n{}", table.render(""), facts(&advice)),
    }
}
