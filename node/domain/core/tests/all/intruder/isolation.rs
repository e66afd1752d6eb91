//! An intruder at a node that is isolated gains nothing by that, and leaves no code behind that works elsewhere.

use quorate_analysis::weakest::{
    Capabilities,
    Capability::{Approval, Mailbox, Network, Password, PhoneNumber, Pin},
};
use quorate_core::CodeKind::{Email, Passkey, Sms, Totp, Voice};

use super::{
    actions::Intruder,
    coverage::Case,
    doors::Door,
    ensure,
    site::{Site, everything},
};

pub fn check(site: &Site, level: usize, more: Capabilities) -> Result<(), String> {
    let Some(door) = site.layout.doors.iter().find(|door| !door.controls_account()) else {
        return Ok(());
    };
    let isolated = |things: Capabilities| {
        let mut intruder = Intruder::new(site, things);
        intruder
            .world
            .answer(&format!("isolation allow {} level={level}", door.name));
        intruder.world.run_lines(&["isolation renew", "isolation begin"]);
        intruder
    };
    let enters = |intruder: &Intruder, door: &Door| !intruder.entries(door).is_empty();
    ensure(
        !enters(&isolated(more), door) || enters(&Intruder::new(site, more), door),
        || format!("{:?} open {} only in isolation", Vec::from_iter(more.iter()), door.name),
    )?;
    let mut owner = isolated(everything());
    for login in owner.entries(door) {
        site.layout.seen.add(Case::Isolation);
        // A code that was sent along is not looked at if the station is remembered.
        let counter = |at: &Intruder, token| at.world.state.token(token).map(|it| it.used);
        let sent = site.tokens.iter().filter(|it| login.dialogue.tokens.contains(&it.id()));
        let mut used = sent.filter(|it| counter(&owner, it.id()) != counter(&login.intruder, it.id()));
        let is_allowed = |kind| matches!(kind, Sms | Email | Voice | Passkey) || (kind == Totp && level == 2);
        ensure(used.all(|it| is_allowed(it.kind)) && !login.has_enrolled(), || {
            format!("an isolated node accepts {:?} at level {level}", login.dialogue.lines)
        })?;
    }
    let mut others = site.layout.doors.iter().filter(|other| other.name != door.name);
    ensure(!others.any(|other| enters(&owner, other)), || {
        "an isolated node serves a client that does not allow it".into()
    })?;
    owner.world.answer("isolation bar victim");
    ensure(!enters(&owner, door), || {
        "an isolated node accepts a barred user".into()
    })
}

/// The things of an intruder who has one factor, or two weak ones.
pub fn choose_things(site: &mut Site) -> Capabilities {
    let factors = [
        site.dice.pick(&[Password, Mailbox]),
        site.dice.pick(&[Password, PhoneNumber]),
    ];
    Capabilities::from_iter([Network, Pin, Approval]).with(factors)
}
