//! A machine token with one use enrols one machine, which gets the same credential from every node. Every node knows
//! the machine at once, and rejects it once it is revoked. Each reported logon is audited exactly once.

use anyhow::{Result, ensure};
use quorate_app::agents::{AgentError, MachineLogin};
use quorate_core::audit::{Entry, MachineAct, ReportKind, ReportedLogon};
use quorate_core::machine::{MachineId, MachineOptions};
use quorate_core::{ClientId, Factor};
use zeroize::Zeroizing;

use super::setup::{Account, SOURCE, draft_client};
use super::{Caller, Case, Rest, Sent, sent};
use crate::clients::ROOT;
use crate::host::Parts;

const VERSION: &str = "1.0";
const IDEMPOTENCY_KEY: &str = "the same in every repetition";
const TOKEN_LIFETIME_S: u64 = 86_400;

/// The answer to a token or a credential that is not valid.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Unknown;

pub async fn create_client(parts: &Parts) -> Result<ClientId> {
    let mut settings = draft_client(parts, "laptops", Factor::ANY_CODE, None).await?;
    settings.machines = Some(MachineOptions {
        offline_days: 7,
        offline_logons: 10,
        allows_without_code: false,
    });
    Ok(parts.admin.configured.create::<ClientId>(ROOT, settings).await?.id)
}

pub async fn run(caller: &Caller, account: Account) -> Result<()> {
    let Some((machine, credential)) = race(caller, account).await? else {
        return Ok(());
    };
    let report = |logons| {
        let credential = credential.clone();
        caller.ask_all(move |parts| async move { answered(check_in(&parts, &credential, account, logons).await) })
    };
    for logons in [2, 3] {
        let answers = report(logons).await.so_far();
        ensure!(
            answers.iter().all(|it| *it == Ok(logons)),
            "{logons} logons were acknowledged with {answers:?}"
        );
        caller.pause().await;
    }

    let presented = credential.clone();
    let verdicts = caller
        .ask(move |parts| log_in(parts, presented, account))
        .await
        .so_far();
    // A repetition is recognised by a digest under the application key, so a rotation can make it a new request.
    if caller.keeps_sessions() {
        ensure!(
            verdicts.iter().all(|it| it.0.is_accept() && it.1),
            "a fresh code got {verdicts:?}"
        );
        caller.cover(Case::MachineLogin, 1);
    }

    caller
        .ask(move |parts| async move { parts.admin.machines.revoke(ROOT, machine).await.ok() })
        .await;
    // A check-in without news is not proposed, so only the node's own check can reject it.
    let late = report(0).await;
    let audited = audited_logons(caller.rest().await, machine);
    ensure!(audited == [1, 2, 3], "the audit has the logons {audited:?}");
    ensure!(
        late.so_far().iter().all(Result::is_err),
        "a revoked machine has checked in"
    );
    caller.cover(Case::MachineRevoked, late.so_far().len());
    Ok(())
}

/// Gives the same token to two machines, and returns the one that is enrolled, with its credential.
async fn race(caller: &Caller, account: Account) -> Result<Option<(MachineId, String)>> {
    let issue = move |parts: Parts| async move {
        let issued = parts
            .admin
            .machines
            .create_token(ROOT, account.clients.machines, 1, TOKEN_LIFETIME_S)
            .await;
        Some(issued.ok()?.text)
    };
    let token = caller.ask(issue).await.first();
    let start = |name: &'static str| {
        let token = token.clone();
        caller.ask(move |parts| async move { answered(enrol(&parts, &token, name).await) })
    };
    let (first, second) = tokio::join!(start("first"), start("second"));
    let answers = [first.so_far(), second.so_far()];
    let mut enrolled = Vec::from_iter(answers.concat().into_iter().flatten());
    caller.cover(Case::MachineEnrolmentRepeated, enrolled.len().saturating_sub(1));
    enrolled.dedup();
    ensure!(enrolled.len() <= 1, "one use of a token has enrolled {enrolled:?}");
    let has_winner = answers.iter().any(|copies| copies.iter().all(Result::is_ok));
    ensure!(has_winner || !caller.has_true_time(), "a valid token got {answers:?}");
    Ok(enrolled.pop())
}

async fn enrol(parts: &Parts, token: &str, name: &str) -> Result<(MachineId, String), AgentError> {
    let holder = parts.agents.recognise_token(token, SOURCE).await?;
    let machine = parts.agents.enrol(holder, name, VERSION, IDEMPOTENCY_KEY).await?;
    Ok((machine.id, machine.credential.to_string()))
}

/// Reports the machine's first logons, including those that it has reported before.
async fn check_in(parts: &Parts, credential: &str, account: Account, logons: u64) -> Result<u64, AgentError> {
    let machine = parts.agents.recognise(credential, SOURCE).await?;
    let logons = Vec::from_iter((1..=logons).map(|number| ReportedLogon {
        number,
        time_ms: 0,
        user_name: account.name().into(),
        user: None,
        how: ReportKind::Offline,
        kind: "unlock".into(),
    }));
    parts.agents.check_in(&machine, VERSION, None, logons).await
}

/// Returns the verdict, and whether it comes with an offline allowance.
async fn log_in(parts: Parts, credential: String, account: Account) -> Option<(Sent, bool)> {
    let machine = parts.agents.recognise(&credential, SOURCE).await.ok()?;
    let login = MachineLogin {
        user_name: account.name(),
        typed: Zeroizing::new(account.code(0)),
        state: None,
        address: None,
        kind: "unlock",
        idempotency_key: IDEMPOTENCY_KEY.into(),
    };
    let result = parts.agents.log_in(machine, login).await.ok()?;
    Some((sent(result.answer.decision)?, result.offline.is_some()))
}

fn answered<T>(result: Result<T, AgentError>) -> Option<Result<T, Unknown>> {
    match result {
        Err(AgentError::Unknown) => Some(Err(Unknown)),
        other => other.ok().map(Ok),
    }
}

fn audited_logons(rest: &Rest, machine: MachineId) -> Vec<u64> {
    let mut numbers = Vec::new();
    for record in &rest.audit {
        if let Entry::Machine(entry) = &record.entry
            && entry.machine == machine
            && let MachineAct::Reported(logon) = &entry.act
        {
            numbers.push(logon.number);
        }
    }
    numbers
}
