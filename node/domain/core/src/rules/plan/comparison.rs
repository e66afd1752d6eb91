//! Compares every plan with that of release 0.5, and records which cells of the table were asked.

use std::sync::atomic::{AtomicU8, AtomicU64, Ordering::Relaxed};

use super::{Plan, Source, Waiver, previous};
use crate::{stored::configured::Factor, values::level::Level};

static CELLS: [AtomicU8; 10] = [const { AtomicU8::new(0) }; 10];
static COMPARED: AtomicU64 = AtomicU64::new(0);

/// Whether the planner has asked about this cell.
pub fn was_reached(waiver: Waiver, source: Source) -> bool {
    CELLS[waiver as usize].load(Relaxed) & (1 << source as u8) != 0
}

/// How many plans were compared.
pub fn compared() -> u64 {
    COMPARED.load(Relaxed)
}

pub(super) fn note(waiver: Waiver, sources: u8) {
    if CELLS[waiver as usize].load(Relaxed) & sources != sources {
        CELLS[waiver as usize].fetch_or(sources, Relaxed);
    }
}

pub(super) fn check(plan: &Plan, expected: Option<previous::Plan>, level: Level) {
    let expected = expected.expect("both planners find the application");
    check_fields(plan, &expected, level);
    if plan.takes_passkey {
        check_fields(&plan.clone().by_passkey(), &expected.by_passkey(), level);
    }
    COMPARED.fetch_add(1, Relaxed);
}

fn check_fields(plan: &Plan, expected: &previous::Plan, level: Level) {
    // Release 0.5 lists the codes that single sign-on covers in the order of the proof. Nothing reads that order.
    let in_order = |waived: &[(Factor, Waiver)]| {
        let mut waived = waived.to_vec();
        let inherited = waived.iter().take_while(|it| it.1 == Waiver::SingleSignOn).count();
        waived[..inherited].sort();
        waived
    };
    macro_rules! compare {
        ($($field:ident),*) => {{
            let previous::Plan { factors, waived, device, $($field),* } = expected;
            let derived = (plan.factors(), in_order(plan.waived()), plan.device());
            assert!(derived == (&factors[..], in_order(waived), *device), "level {level}\n{plan:?}\n{expected:?}");
            $(assert!(plan.$field == *$field, "{} at level {level}\n{plan:?}\n{expected:?}", stringify!($field));)*
        }};
    }
    compare!(
        kind,
        rule,
        passed,
        application,
        base,
        own,
        typed_before,
        deadline,
        enrols,
        takes_passkey,
        passkeys,
        mails_links,
        accepts_trust,
        is_open_to_guesses,
        may_ask_nothing,
        machine,
        sso,
        has_prompts,
        upstream,
        has_certificate,
        is_resumed,
        risk,
        step_up,
        required_code,
        shortfall,
        refused
    );
}
