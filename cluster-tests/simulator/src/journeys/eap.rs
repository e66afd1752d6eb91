//! A code in an MS-CHAPv2 response is accepted in one conversation only, with the same keys from every node. Once the
//! conversation is complete, every node can resume its TLS session. Once the user is disabled, no node does either.

use anyhow::{Result, ensure};
use quorate_app::{AccessRequest, Clock, Decision, Replica, TlsSession};
use quorate_chap::{MsChapV2, NtHash, Response};
use quorate_core::gate::Grantee;
use quorate_core::login::Credential;
use quorate_core::{ClientId, Factor, NetworkLogin, RadiusMethod, RadiusOptions, Reason};
use zeroize::Zeroizing;

use super::setup::{Account, draft_client, save_radius_client};
use super::{Caller, Case, Sent, sent};
use crate::founding::deadline;
use crate::history::ACCEPT;
use crate::host::Parts;

const METHOD: RadiusMethod = RadiusMethod::PeapMschapv2;

pub async fn create_client(parts: &Parts) -> Result<ClientId> {
    let mut settings = draft_client(parts, "wifi", Factor::ANY_CODE, None).await?;
    settings.set_radius(RadiusOptions {
        methods: [METHOD].into(),
        ..RadiusOptions::default()
    });
    save_radius_client(parts, settings, "10.2.0.0/16").await
}

pub async fn run(caller: &Caller, account: Account) -> Result<()> {
    let Some(conversation) = race(caller, account).await? else {
        return Ok(());
    };
    let completion = move |parts| complete(parts, account, conversation);
    let completed = caller.ask(completion).await.first();
    ensure!(
        completed.is_accept() || !caller.keeps_sessions(),
        "an accept ended in {completed:?}"
    );
    caller.pause().await;

    let caught_up = move |parts: Parts| async move {
        parts.replica.barrier(deadline()).await.ok()?;
        resume(parts, account, "roam").await
    };
    let resumed = caller.ask(caught_up).await.first();
    ensure!(
        resumed.is_accept() || !caller.keeps_sessions(),
        "a resumption ended in {resumed:?}"
    );
    caller.cover(Case::EapResumed, (resumed.is_accept()).into());

    caller.disable(account.user).await;
    let late = tokio::join!(
        caller.ask_all(completion),
        caller.ask_all(move |parts| resume(parts, account, "return"))
    );
    caller.rest().await;
    for (step, answers) in [("completed", late.0.so_far()), ("resumed", late.1.so_far())] {
        ensure!(
            !answers.iter().any(|it| it.is_accept()),
            "a disabled user's login was {step}"
        );
        caller.cover(Case::EapAfterDisable, answers.len());
    }
    Ok(())
}

/// Sends the same code in two conversations, and returns the one that is accepted.
async fn race(caller: &Caller, account: Account) -> Result<Option<u8>> {
    let start = |conversation| caller.ask(move |parts| respond(parts, account, conversation));
    let (first, second) = tokio::join!(start(0), start(1));
    let (verdicts, mut accepted) = ([first.so_far(), second.so_far()], None);
    for (conversation, answers) in (0..).zip(&verdicts) {
        let success = exchange(account, conversation).verify(&NtHash::of(&account.code(0)));
        let accept = (Sent::new(ACCEPT), success.map(|it| it.send_key));
        if answers.iter().any(|it| it.0.is_accept()) {
            ensure!(
                accepted.replace(conversation).is_none(),
                "a code was accepted in two conversations"
            );
            ensure!(
                answers.iter().all(|it| *it == accept) || !caller.has_true_time(),
                "{answers:?} instead of {accept:?}"
            );
            caller.cover(Case::EapVerdictRepeated, answers.len() - 1);
        }
    }
    ensure!(
        accepted.is_some() || !caller.has_true_time(),
        "a fresh code got {verdicts:?}"
    );
    Ok(accepted)
}

fn exchange(account: Account, conversation: u8) -> MsChapV2 {
    let mut exchange = MsChapV2 {
        authenticator_challenge: [conversation; 16],
        peer_challenge: [2; 16],
        nt_response: [0; 24],
        user_name: Zeroizing::new(account.name().into_bytes()),
    };
    exchange.nt_response = NtHash::of(&account.code(0)).respond(exchange.challenge());
    exchange
}

/// Returns the verdict and one of the session keys.
async fn respond(parts: Parts, account: Account, conversation: u8) -> Option<(Sent, Option<[u8; 16]>)> {
    let access = AccessRequest {
        credential: Credential::Response(Box::new(Response::MsChapV2(exchange(account, conversation)))),
        network: Some(NetworkLogin::new(METHOD)),
        ..account.request(&parts, account.clients.eap, &conversation.to_string(), "")?
    };
    let answer = parts.logins.authenticate(access).await;
    Some((sent(answer.decision)?, answer.mschap.map(|it| it.send_key)))
}

async fn complete(parts: Parts, account: Account, conversation: u8) -> Option<Sent> {
    let verdict = account.packet(account.clients.eap, &conversation.to_string());
    let tls = TlsSession {
        id: account.name().into_bytes(),
        secret: Zeroizing::new(vec![1; 48]),
    };
    let grantee = Grantee {
        client: account.clients.eap,
        user: Some(account.user),
    };
    sent(parts.logins.complete(verdict, grantee, Some(tls), deadline()).await)
}

async fn resume(parts: Parts, account: Account, occasion: &str) -> Option<Sent> {
    // Each try is a new handshake.
    let label = format!("{occasion} {}", parts.clock.now_ms());
    let mut access = account.request(&parts, account.clients.eap, &label, "")?;
    let Some(session) = parts.logins.resumable(&access, account.name().as_bytes()) else {
        return sent(Decision::Reject(Reason::EapLost));
    };
    access.credential = Credential::Absent;
    access.network = Some(NetworkLogin {
        session: Some(session.id),
        ..NetworkLogin::new(METHOD)
    });
    sent(parts.logins.authenticate(access).await.decision)
}
