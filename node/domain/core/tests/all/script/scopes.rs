//! Scopes in scripts.

use quorate_core::{Change, DirectoryId, ScopeId, ScopeSettings, UserId};

use super::words::{Words, id};

/// `create-scope NAME [directories=a,b] [groups=a,b] [domains=a,b] [stock=yes]`
pub fn settings(words: &Words, name: Box<str>) -> ScopeSettings {
    ScopeSettings {
        name,
        directories: words.list("directories", |name| DirectoryId(id(name))),
        groups: words.list("groups", |name| name.into()),
        domains: words.list("domains", |name| name.into()),
        stock: words.key("stock") == Some("yes"),
    }
}

/// `scopes=a,b`, or `scopes=none` for no one. Without the word, or with `scopes=all`, there is no limit.
pub fn held(words: &Words) -> Option<Box<[ScopeId]>> {
    let names = words.key("scopes").filter(|names| *names != "all")?.split(',');
    let mut scopes = Vec::from_iter(names.filter(|name| *name != "none").map(|name| ScopeId(id(name))));
    scopes.sort();
    Some(scopes.into())
}

pub fn samples() -> [Change; 5] {
    let words = Words::parse("directories=hq groups=nurses,doctors domains=guest.example stock=yes");
    crate::samples::federation::changes_of(ScopeId(9), settings(&words, "clinic".into()))
}

/// The four things that a change of access can say about scopes.
pub fn assignments() -> [(&'static str, Change); 4] {
    ["role=admin", "scopes=all", "scopes=none", "scopes=clinic,labs"]
        .map(|line| (line, super::roles::access(&Words::parse(line), UserId(1), None)))
}
