//! A sample of every outcome, reason and refusal.

use quorate_core::*;
use strum::IntoEnumIterator;

pub fn outcomes() -> Vec<Outcome> {
    let verdict = |verdict| Outcome::Verdict {
        verdict,
        replayed: false,
    };
    let refusals = [
        Refusal::Stale,
        Refusal::TooOld,
        Refusal::ClockAhead,
        Refusal::Conflict,
        Refusal::NotFound,
        Refusal::NotAllowed,
        Refusal::Invalid(Field::Fact),
        Refusal::NameTaken,
        Refusal::IdTaken,
        Refusal::LimitReached,
        Refusal::InUse,
        Refusal::NotFounded,
        Refusal::AlreadyFounded,
        Refusal::Expired,
        Refusal::Spent,
        Refusal::NotYet,
        Refusal::OfDirectory,
        Refusal::SendLimit,
        Refusal::Missing(Permission::ManagePolicy),
        Refusal::AboveRole,
        Refusal::LastSuperAdmin,
        Refusal::PasswordDelayed,
        Refusal::Waits(PendingId(20)),
        Refusal::NotOverdue,
        Refusal::LevelTooLow,
        Refusal::NoTriesLeft,
        Refusal::ChangeLimit,
        Refusal::RoleIsMapped,
        Refusal::ProtectedAdmin,
        Refusal::OutlastsActor,
        Refusal::BeyondScope(quorate_core::ScopeLimit::Group),
    ];
    let mut outcomes = vec![
        verdict(Verdict::Accept),
        Outcome::Verdict {
            verdict: Verdict::Accept,
            replayed: true,
        },
        Outcome::Done {
            revision: Revision(1_000_000),
        },
        Outcome::ChangeRefused {
            index: 7,
            refusal: Refusal::NameTaken,
        },
        Outcome::Node(NodeId(4)),
        Outcome::Queued { code: CodeId(14) },
    ];
    outcomes.extend(Reason::iter().map(|reason| verdict(Verdict::Reject(reason))));
    outcomes.extend(refusals.map(Outcome::Refused));
    outcomes
}
