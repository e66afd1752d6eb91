//! A user's history counts each login and each wrong code exactly once, however often its packet is repeated.

use anyhow::{Result, ensure};
use quorate_core::{ApplicationRisk, ClientId, Factor, RiskPolicyId, RiskPolicySettings, State};

use super::setup::{Account, SOURCE, draft_client, save_radius_client};
use super::{Caller, Case, Sent, sent};
use crate::clients::ROOT;
use crate::host::Parts;

/// The accepted logins and the wrong codes of a journey.
const EXPECTED: (u16, u16) = (2, 1);

pub async fn create_client(parts: &Parts) -> Result<ClientId> {
    let policy = RiskPolicySettings {
        name: "risk".into(),
        enforces: true,
        ..RiskPolicySettings::default()
    };
    let risk = ApplicationRisk {
        policy: parts.admin.configured.create::<RiskPolicyId>(ROOT, policy).await?.id,
        password: false,
        codes: [0].into(),
        extra_codes: Box::default(),
    };
    let settings = draft_client(parts, "rated", Factor::ANY_CODE, Some(risk)).await?;
    save_radius_client(parts, settings, "10.3.0.0/16").await
}

pub async fn run(caller: &Caller, account: Account) -> Result<()> {
    let mut answers = Vec::new();
    // The last code is far beyond the token's window.
    for code in [0, 1, 1_000] {
        answers.push(caller.ask(move |parts| log_in(parts, account, code)).await.so_far());
        caller.pause().await;
    }
    let found = counted(&*caller.state().await, account);
    if caller.has_true_time() {
        ensure!(found == EXPECTED, "the history counts {found:?} after {answers:?}");
        caller.cover(
            Case::RiskLoginRepeated,
            answers.iter().map(|copies| copies.len() - 1).sum(),
        );
    }

    let found = counted(&caller.rest().await.state, account);
    let may_have_expired = !caller.has_true_time() && found.0 <= EXPECTED.0;
    ensure!(
        found == EXPECTED || may_have_expired,
        "in the end, the history counts {found:?}"
    );
    Ok(())
}

async fn log_in(parts: Parts, account: Account, earlier_codes: u64) -> Option<Sent> {
    let code = account.code(earlier_codes);
    let mut access = account.request(&parts, account.clients.risk, &code, &code)?;
    access.calling_station_id = Some(SOURCE.to_string().into_bytes());
    sent(parts.logins.authenticate(access).await.decision)
}

fn counted(state: &State, account: Account) -> (u16, u16) {
    state.risk().history(account.user).map_or((0, 0), |history| {
        let logins = history.addresses.iter().map(|it| it.logins).sum();
        (logins, history.failures(state.stamp().ms))
    })
}
