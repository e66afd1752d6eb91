//! A part of a journal with every kind of effect.

use quorate_core::{
    Guesses, NodeId, Revision, SessionId, TokenId, UserId, UserName,
    audit::{Entry, IsolationAct},
    isolation::{Effect, GuessedAt, IsolationId, JournalEntry, RecordIsolation},
};

pub fn record() -> RecordIsolation {
    let (node, isolation, user, token) = (NodeId(3), IsolationId(5), UserId(1), TokenId(2));
    let count = Guesses {
        failures: 2,
        locked_until_ms: Some(9_000),
    };
    let effects = vec![
        Effect::Newcomer(UserName::new("example.org", "carol")),
        Effect::Audit(Box::new(Entry::Founded { node })),
        Effect::Act(IsolationAct::Began { heard: Revision(7) }),
        Effect::Act(IsolationAct::Barred { user, uid: 0 }),
        Effect::Act(IsolationAct::Unbarred { user, uid: 0 }),
        Effect::Act(IsolationAct::Ended { uid: 0 }),
        Effect::Timestep(token, 58_667_040),
        Effect::Counter(token, 12),
        Effect::WrongCodes(user, GuessedAt::Ldap, count),
        Effect::SignedOut(user, SessionId(4)),
        Effect::Accounting(Vec::new()),
        Effect::WrongCodesByMachine(user, Vec::new()),
    ];
    let entry = JournalEntry {
        isolation,
        seq: 6,
        at_ms: 8_000,
        effects,
    };
    RecordIsolation {
        node,
        isolation,
        entries: vec![entry],
        is_complete: true,
    }
}
