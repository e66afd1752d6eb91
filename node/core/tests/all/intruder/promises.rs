//! What must hold on every site, stated without the planner.

use quorate_core::{
    CodeKind,
    weakest::{Capabilities, Capability},
};

use super::{actions::Intruder, site::Site};

pub fn check(site: &Site) -> Result<(), String> {
    trust_replaces_only_what_was_proven(site)?;
    a_password_enrols_only_where_allowed(site)?;
    general_rules_only_tighten(site)?;
    a_mailbox_replaces_no_token(site)
}

fn with(site: &Site, things: &[Capability]) -> Intruder {
    Intruder::new(site, Capabilities::from_iter(things.iter().copied()))
}

fn enters(intruder: &Intruder, client: &str) -> bool {
    !intruder.entries(client).is_empty()
}

fn account_clients(site: &Site) -> impl Iterator<Item = &'static str> {
    let clients = site.clients.iter().copied();
    clients.filter(|client| !matches!(*client, "vpn" | "shop"))
}

fn ensure(holds: bool, otherwise: impl FnOnce() -> String) -> Result<(), String> {
    holds.then_some(()).ok_or_else(otherwise)
}

fn trust_replaces_only_what_was_proven(site: &Site) -> Result<(), String> {
    for (browser, proven) in &site.browsers {
        let mut by_browser = with(site, &[Capability::Password, Capability::Network]);
        let mut by_tokens = by_browser.clone();
        by_browser.browsers.push(browser.clone());
        let tokens = site.tokens.iter().filter(|token| proven.contains(&token.id()));
        by_tokens.tokens.extend(tokens.cloned());
        for client in &site.clients {
            ensure(!enters(&by_browser, client) || enters(&by_tokens, client), || {
                format!("{browser} opens {client}, which the tokens that were proven in it do not")
            })?;
        }
    }
    Ok(())
}

fn a_password_enrols_only_where_allowed(site: &Site) -> Result<(), String> {
    let is_forbidden = site.has_lost_number || site.world.state.policy().password_enrolment == Some(false);
    ensure(
        !is_forbidden
            || !with(site, &[Capability::Password, Capability::Network])
                .search()
                .has_own_token,
        || "a password alone enrols a factor, against the policy or for a user who has had one".into(),
    )
}

fn general_rules_only_tighten(site: &Site) -> Result<(), String> {
    for more in [Capability::Network, Capability::Mailbox, Capability::PhoneNumber] {
        let with_rules = with(site, &[Capability::Password, Capability::Network, more]);
        let mut without = with_rules.clone();
        for rule in &site.general_rules {
            without.world.answer(&format!("admin delete-rule {rule}"));
        }
        for client in account_clients(site) {
            ensure(!enters(&with_rules, client) || enters(&without, client), || {
                format!("a rule that names no client opens {client}")
            })?;
        }
    }
    Ok(())
}

fn a_mailbox_replaces_no_token(site: &Site) -> Result<(), String> {
    let mut tokens = site.tokens.iter();
    let holds_token = tokens.any(|it| matches!(it.kind, CodeKind::Totp | CodeKind::Yubikey | CodeKind::Passkey));
    let intruder = with(site, &[Capability::Password, Capability::Mailbox, Capability::Network]);
    for client in account_clients(site).filter(|_| holds_token) {
        ensure(!enters(&intruder, client), || {
            format!("an emailed code stands in for a token at {client}")
        })?;
    }
    Ok(())
}
