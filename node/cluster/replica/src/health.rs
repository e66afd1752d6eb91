//! What consensus has measured about a member, in the types of the use cases.

use quorate_app::{Ailment, MemberHealth};

#[must_use]
pub fn health_of(health: &quorate_raft::Health) -> MemberHealth {
    MemberHealth {
        flush: health.flush,
        pause: health.pause,
        commit: health.commit,
        clock_ahead_ms: health.clock_ahead_ms,
        ailments: health.ailments.iter().copied().map(ailment_of).collect(),
    }
}

fn ailment_of(ailment: quorate_raft::Ailment) -> Ailment {
    match ailment {
        quorate_raft::Ailment::SlowDisk => Ailment::SlowDisk,
        quorate_raft::Ailment::StalledDisk => Ailment::StalledDisk,
        quorate_raft::Ailment::FullDisk => Ailment::FullDisk,
        quorate_raft::Ailment::SlowLine => Ailment::SlowLine,
        quorate_raft::Ailment::LossyLine => Ailment::LossyLine,
        quorate_raft::Ailment::WrongClock => Ailment::WrongClock,
        quorate_raft::Ailment::Starved => Ailment::Starved,
    }
}
