//! What happens between a login and the replay of what it has left behind, and what must not work afterwards.
//!
//! This is stated apart from the table in the gate, so that a wrong cell there is found.

use quorate_core::gate::{RememberedKind, Trigger};
use strum::IntoEnumIterator;

use super::{
    doors::{Door, Shape},
    logins::Held,
    site::{Site, victim},
};

/// Causes a random trigger, changes the configuration, or does nothing. Returns the trigger if there was one.
pub fn happen(site: &mut Site, door: &Door, proven: &[Held]) -> Option<Trigger> {
    match site.dice.roll(8) {
        0 => None,
        1 => {
            site.change();
            None
        }
        2 | 3 => {
            let change = stricter(site, door);
            site.tries(change);
            None
        }
        _ => {
            // Signing out is the event that has to end everything.
            let trigger = site.dice.choose(Trigger::iter().chain([Trigger::SignOut; 3]))?;
            cause(site, trigger, door, proven).then(|| {
                site.layout.seen.add(trigger);
                trigger
            })
        }
    }
}

/// A change that demands nearly the same as before.
fn stricter(site: &mut Site, door: &Door) -> String {
    let application = site.world.state.application_by_name(door.name).unwrap();
    let (is_approved, is_push) = (application.approval.is_some(), site.world.holds("push"));
    let other = site.choose_application();
    let settings = match site.dice.roll(3) {
        0 if door.shape == Shape::MigrationUpstream => return "admin disable-upstream old".into(),
        0 => {
            return format!(
                "admin create-rule away position=0 client={} places=FR then=refuse",
                door.name
            );
        }
        _ if is_approved => "factors=password approvers=duty needed=2",
        _ if is_push => "factors=password,qr",
        _ => other,
    };
    format!("admin change-application {} {settings}", door.name)
}

/// Returns whether it has happened. What can be undone is undone at once, because that must bring nothing back.
fn cause(site: &mut Site, trigger: Trigger, door: &Door, proven: &[Held]) -> bool {
    let (name, is_in_directory) = (door.name, site.layout.is_in_directory());
    match trigger {
        Trigger::SignOut => site.tries("admin end-sessions victim"),
        Trigger::Compromise => site.tries(
            "admin create-token gone user=victim ; lose-token gone ; replace-token new user=victim lost=gone verified=no",
        ),
        Trigger::UserDisabled => site.tries("admin disable-user victim") && site.tries("admin enable-user victim"),
        Trigger::UserDeleted => site.tries("admin delete-user victim"),
        Trigger::LeftDirectory => is_in_directory && site.tries("leave hq victim"),
        Trigger::PasswordChanged if is_in_directory => site.tries("password-changed victim to=pw at=1 voids=yes"),
        Trigger::PasswordChanged => site.tries("admin set-password victim password=pw"),
        Trigger::RoleChanged => site.tries("admin set-access victim role=auditor"),
        Trigger::DevicesRevoked => site.tries("admin revoke-devices victim"),
        Trigger::Lockout => {
            let before = site.clone();
            for _ in 0..5 {
                site.play(format!("fail {name} victim WrongCode"));
            }
            // Without a password, wrong codes have a lock of their own, which is no trigger.
            let is_locked = site.world.state.user(victim()).unwrap().locked_at(site.world.now_ms);
            if !is_locked {
                *site = before;
            }
            is_locked
        }
        Trigger::TokenWithdrawn => {
            let verb = site.dice.pick(&["disable", "lose", "delete"]);
            let token = site.dice.choose(proven);
            token.is_some_and(|token| site.tries(format!("admin {verb}-token {}", token.name)))
        }
        Trigger::TokenSuspended => site.tries("admin create-token instead user=victim kind=temporary suspends=yes lasts=3600s"),
        Trigger::GroupRemoved => site.tries("admin set-local victim manager=boss"),
        Trigger::RuleRefuses => site.tries(format!("admin create-rule no position=0 client={name} then=refuse")),
        Trigger::ApplicationStricter => site.tries(format!("admin change-application {name} factors=password,yubikey")),
        Trigger::ApplicationDisabled => site.tries(format!("admin disable-application {name}")),
        // The console stays open, so that its client can be repaired.
        Trigger::ClientDisabled => door.shape != Shape::Console && site.tries(format!("admin disable-client {name}")),
        Trigger::DirectoryDisabled => is_in_directory && site.tries("admin disable-directory hq"),
        Trigger::Restore => site.tries("back-up") && !site.play("restore").is_empty(),
    }
}

/// Whether a remembered login must not work after the trigger, even for someone who could still log in.
pub fn ends(trigger: Trigger, kind: RememberedKind) -> bool {
    use RememberedKind::{OfflineCredential, RegistrationCode, Station, TlsSession, TrustedBrowser};
    match trigger {
        Trigger::SignOut | Trigger::UserDeleted | Trigger::LeftDirectory | Trigger::TokenWithdrawn => true,
        // A restored cluster keeps its machines.
        Trigger::Restore => kind != OfflineCredential,
        // The code is not the result of a login.
        Trigger::Compromise | Trigger::UserDisabled => kind != RegistrationCode,
        // The machine checks the password itself.
        Trigger::PasswordChanged => !matches!(kind, RegistrationCode | OfflineCredential),
        Trigger::DevicesRevoked => matches!(kind, TrustedBrowser | Station | TlsSession | OfflineCredential),
        Trigger::Lockout => matches!(kind, Station | TlsSession | OfflineCredential),
        // These count for as long as a new login would fail.
        Trigger::RoleChanged
        | Trigger::TokenSuspended
        | Trigger::GroupRemoved
        | Trigger::RuleRefuses
        | Trigger::ApplicationStricter
        | Trigger::ApplicationDisabled
        | Trigger::ClientDisabled
        | Trigger::DirectoryDisabled => false,
    }
}
