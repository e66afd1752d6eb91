//! How a user logs in at the clients that do not ask for a code, such as Wi-Fi. Pages and emails put it into words.
//!
//! Caveats: the user's location is unknown, so rules that depend on it do not match. Clients that share a label get the
//! instruction of the first. Applications with several codes get none.

use std::{collections::BTreeMap, sync::Arc};

use minicbor::{Decode, Encode};

use crate::{
    limits,
    plan::{LoginContext, plan},
    stored::{
        configured::{Client, PasscodeSplit},
        records::{CodeKind, CodeKinds, RadiusMethod, User},
        state::State,
    },
};

/// What to do at one client, or at all that share its label.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Instruction {
    #[n(0)]
    pub client: ClientLabel,
    #[n(1)]
    pub entry: CodeEntry,
    /// What to enter in place of the code to have one sent; none if the user's token shows codes.
    #[n(2)]
    pub keyword: Option<String>,
}

/// What users call a client.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum ClientLabel {
    #[n(0)]
    Named(#[n(0)] Box<str>),
    #[n(1)]
    Wifi,
    #[n(2)]
    NetworkDevices,
}

/// Where the second factor goes.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum CodeEntry {
    /// Nowhere: the phone is asked.
    #[n(0)]
    Push,
    /// After the user name, as in this example.
    #[n(1)]
    AfterName(#[n(0)] String),
    /// Into the password field, as in this example.
    #[n(2)]
    WithPassword(#[n(0)] String),
}

/// The instructions for a user who has, or is about to get, tokens of these kinds.
pub fn instructions(state: &State, user: &User, kinds: CodeKinds, now_ms: u64) -> Vec<Instruction> {
    let mut found = Vec::<Instruction>::new();
    for (client, label) in labelled_clients(state) {
        // Wi-Fi must not be crowded out.
        let has_room = found.len() < limits::INSTRUCTIONS || label == ClientLabel::Wifi;
        if has_room
            && found.iter().all(|it| it.client != label)
            && let Some((entry, keyword)) = entry(state, client, user, kinds, now_ms)
        {
            found.push(Instruction {
                client: label,
                entry,
                keyword: keyword.map(str::to_owned),
            });
        }
    }
    found
}

/// The enabled clients. Switches, routers and fleets of other devices are never named.
pub fn labelled_clients(state: &State) -> Vec<(&Arc<Client>, ClientLabel)> {
    let clients = || state.clients().filter(|client| client.enabled);
    let mut counts = BTreeMap::<&str, usize>::new();
    for client in clients().filter(|client| client.is_radius()) {
        *counts.entry(&*client.device_type).or_default() += 1;
    }
    let label = |client: &Client| match &*client.device_type {
        _ if !client.is_radius() => ClientLabel::Named(client.name.clone()),
        "wireless" if client.radius().methods.iter().any(|it| it.is_eap()) => ClientLabel::Wifi,
        "other" if client.radius().methods.iter().any(|it| it.is_tunnelled()) => ClientLabel::Wifi,
        "wireless" | "switch" | "router" => ClientLabel::NetworkDevices,
        other if counts[other] <= limits::DEVICES_NAMED => ClientLabel::Named(client.name.clone()),
        "vpn" => ClientLabel::Named("VPN".into()),
        _ => ClientLabel::NetworkDevices,
    };
    clients().map(|client| (client, label(client))).collect()
}

/// None if the client asks for the code itself, is not for this user, or accepts none of these kinds.
fn entry(
    state: &State,
    client: &Client,
    user: &User,
    kinds: CodeKinds,
    now_ms: u64,
) -> Option<(CodeEntry, Option<&'static str>)> {
    let options = client.radius();
    // Few supplicants show a prompt, even where their method has one.
    let is_pap = *options.methods == [RadiusMethod::Pap];
    if !(client.is_radius() || client.ldap.is_some()) || client.checks_password() || (is_pap && client.can_prompt()) {
        return None;
    }
    let plan = plan(state, &LoginContext::of_user(client, user, now_ms))?;
    plan.check_without_factors(Ok(())).ok()?;
    let accepted = match plan.application().codes()[..] {
        [only] if plan.asks_for_password() => only,
        _ => return None,
    };
    let works = |kind: &CodeKind| kinds.contains(*kind) && accepted.contains(*kind);
    let has_pin = user.pin_by(state.policy()).is_some();
    let is_by_certificate = *options.methods == [RadiusMethod::EapTls];
    if works(&CodeKind::Push) && !is_pap && !has_pin {
        return (!(is_by_certificate && options.certificate_alone)).then_some((CodeEntry::Push, None));
    }
    let typed = [
        CodeKind::Totp,
        CodeKind::Hotp,
        CodeKind::Yubikey,
        CodeKind::Sms,
        CodeKind::Voice,
        CodeKind::Email,
    ];
    let kind = typed.into_iter().find(works).filter(|_| !is_by_certificate)?;
    let (password, code) = ("********", if has_pin { "[PIN]123456" } else { "123456" });
    let gap = match client.cut {
        PasscodeSplit::At(character) => char::from(character).to_string(),
        PasscodeSplit::ByToken | PasscodeSplit::Length(_) => String::new(),
    };
    let entry = match (is_pap, plan.typed_before()) {
        (false, _) => CodeEntry::AfterName(format!("{},{code}", user.name)),
        (true, 0) => CodeEntry::WithPassword(format!("{password}{gap}{code}")),
        (true, _) => CodeEntry::WithPassword(format!("{code}{gap}{password}")),
    };
    Some((entry, kind.keyword()))
}
