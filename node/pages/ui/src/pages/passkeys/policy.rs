//! Tells users which passkeys are accepted: before they add one, and when one is rejected.

use std::collections::BTreeSet;

use quorate_core::{ClientId, PasskeyPolicy, Reason, State, TokenId, plan};

use crate::prelude::*;
use crate::{limits, words};

/// What the user's apps require of a passkey for this host name, with one notice for each policy.
pub(super) fn requirements(visit: &Visit, host: &str) -> Html {
    let state = visit.state();
    let mut policies: Vec<(PasskeyPolicy, Vec<Text>)> = Vec::new();
    for (client, policy) in plan::passkey_requirements(&state, &visit.session.user, host, visit.reader.now_ms) {
        let name = client_name(&state, client);
        match policies.iter_mut().find(|(known, _)| *known == policy) {
            Some((_, apps)) => apps.push(name),
            None => policies.push((policy, vec![name])),
        }
    }
    Html::all(policies.into_iter().map(|(policy, apps)| {
        let lead = t("Only some passkeys work for: {apps}.").with("apps", words::shortened(apps, limits::APPS_NAMED));
        Notice::new(Tone::Neutral, lead).part(advice(&state, &policy))
    }))
}

/// Why the passkey in this form was rejected. Its signature was right, so its owner may learn what would do.
pub(crate) fn rejected(services: &Services, browser: &Browser, client: ClientId, reason: Reason) -> Notice {
    let (state, now_ms) = (services.administrator.state(), services.sessions.now_ms());
    let token = super::proof(browser).and_then(|proof| state.token(proof.token()));
    let login = state.client(client).zip(token.and_then(|it| state.user(it.user)));
    let policies = login.map(|(client, user)| plan::passkey_policies(&state, client, user, now_ms));
    let advice = policies.iter().flatten().map(|policy| advice(&state, policy));
    advice.fold(Notice::bad(cause(reason)), |notice, advice| notice.part(advice))
}

/// Why a passkey that was just stored cannot sign in here. A key that is added again is stored even then.
pub(super) fn useless_here(visit: &Visit, token: TokenId) -> Option<Text> {
    let state = visit.state();
    let (client, token) = state.client(visit.client()).zip(state.token(token))?;
    let policies = plan::passkey_policies(&state, client, &visit.session.user, visit.reader.now_ms);
    let reasons: Option<Vec<Reason>> = policies.iter().map(|it| it.check_token(&state, token).err()).collect();
    reasons?.first().copied().map(cause)
}

fn cause(reason: Reason) -> Text {
    match reason {
        Reason::PasskeySynced => t("This passkey can be synced between devices, so it is not accepted here."),
        Reason::PasskeyModelUnknown => t(
            "This passkey has not proven its model, so it is not accepted here. If it is an approved key, add it to your account again.",
        ),
        Reason::PasskeyModelCompromised => {
            t("This key’s model has a known security flaw, so it is no longer accepted.")
        }
        _ => t("This key’s model is not accepted here."),
    }
}

fn advice(state: &State, policy: &PasskeyPolicy) -> Text {
    let bound = t("Use a security key or another passkey that stays on one device, not a password manager.");
    let models = policy.models.as_ref().map(|models| {
        let known = models.iter().filter_map(|aaguid| state.passkey_model(*aaguid));
        // The variants of a key often share their name.
        let names = BTreeSet::from_iter(known.filter(|it| !state.is_compromised(it.aaguid)).map(|it| &it.name));
        match names.is_empty() {
            true => t("Ask your helpdesk which key to use."),
            false => t("Use one of these keys: {models}. If your browser asks, allow it to share the key’s model.")
                .with("models", Text::list(names)),
        }
    });
    let sentences = Vec::from_iter(policy.device_bound.then_some(bound).into_iter().chain(models));
    Text::Joined(sentences, " ")
}

fn client_name(state: &State, client: ClientId) -> Text {
    match client {
        ClientId::CONSOLE => t("Quorate console"),
        ClientId::RESET => t("Password reset"),
        _ => state.client(client).map(|it| it.name.text()).text(),
    }
}
