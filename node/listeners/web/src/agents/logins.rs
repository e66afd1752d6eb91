//! Logins of agents, with challenges that they can show in their own language.

use axum::extract::Request;
use data_encoding::BASE64URL_NOPAD;
use quorate_agent_api::{Challenge, Choice, Login, LoginResult, LogonKind, Method, OfflineAllowance, Verdict};
use quorate_api::ProblemKind;
use quorate_app::agents::{MachineLogin, MachineLoginResult};
use quorate_app::{Decision, Silence};
use quorate_core::Channel;
use quorate_core::login::ChallengeKind;
use quorate_core::machine::{ADFS_LOGON, MachineOptions, OfflineGrant};

use crate::admin::logins::state;
use crate::failure::Failure;
use crate::secret::clear;
use crate::site::Site;

const DAY_S: u64 = 86_400;

pub(super) async fn log_in(site: Site, request: Request) -> Result<LoginResult, Failure> {
    let (caller, body) = super::authenticated::<Login>(&site, request).await?;
    let login = MachineLogin {
        user_name: body.user,
        typed: clear(&body.typed),
        state: state(body.state)?,
        address: body.address,
        kind: label(body.kind),
        idempotency_key: body.idempotency_key,
    };
    let _in_progress = site.nodes.drain.note_login();
    let MachineLoginResult {
        answer,
        client,
        offline,
    } = site.agents.log_in(caller, login).await?;
    // A poll is not a login without a verdict, which would raise alerts.
    if answer.decision != Decision::Silent(Silence::Phone) {
        site.counts.judged(&answer.decision);
    }
    let (result, challenge) = match answer.decision {
        Decision::Accept(admission) => {
            let spent = admission.spend_on_reply(client);
            spent.map_err(|_| Failure::internal("a login was accepted for another client"))?;
            (Verdict::Accepted, None)
        }
        Decision::Reject(_) => (Verdict::Rejected, None),
        Decision::Challenge {
            state, prompt, asks, ..
        } => (Verdict::Challenge, Some(challenge(&state, &prompt, asks)?)),
        Decision::Silent(Silence::Phone) => (Verdict::Waiting, None),
        Decision::Silent(Silence::NoQuorum) => return Err(Failure::new(ProblemKind::NoQuorum)),
        Decision::Silent(why) => return Err(Failure::new(ProblemKind::NoVerdict).because(why.into_str())),
    };
    Ok(LoginResult {
        result,
        challenge,
        offline: offline.map(|(options, grant, until_ms)| allowance(options, grant, until_ms, site.clock.now_ms())),
        message: answer.reply.message.map(String::from),
    })
}

fn allowance(options: MachineOptions, grant: OfflineGrant, until_ms: u64, now_ms: u64) -> OfflineAllowance {
    let left_s = until_ms.saturating_sub(now_ms) / 1_000;
    let lifetime_s = left_s.min(u64::from(options.offline_days) * DAY_S);
    let proof = grant.to_string();
    // Agents delete a credential if its grant changes, so the grant must not depend on the token that was used.
    let grant = OfflineGrant {
        tokens: Vec::new(),
        ..grant
    };
    OfflineAllowance {
        days: u32::try_from(lifetime_s / DAY_S).unwrap_or(options.offline_days),
        lifetime_s: Some(lifetime_s),
        logons: options.offline_logons,
        grant: grant.to_string(),
        proof: Some(proof),
    }
}

fn challenge(state: &[u8], prompt: &str, asks: ChallengeKind) -> Result<Challenge, Failure> {
    let plain = Challenge {
        state: BASE64URL_NOPAD.encode(state),
        prompt: prompt.into(),
        ..Challenge::default()
    };
    match asks {
        ChallengeKind::Code(code) => Ok(Challenge {
            takes_code: !code.lacks_code || (code.sent_to.is_some() && code.link.is_none()),
            has_pin: code.has_pin,
            waits: code.number.is_some(),
            number: code.number.map(String::from),
            sent_to: if code.is_undeliverable {
                None
            } else {
                code.sent_to.map(String::from)
            },
            choices: code
                .choices
                .iter()
                .zip(1..)
                .map(|((channel, hint), number)| choice(number, *channel, hint))
                .collect(),
            ..plain
        }),
        ChallengeKind::Approval(_) => Ok(Challenge { waits: true, ..plain }),
        // No plan for a machine leads here. Some of these prompts contain a link or a key.
        ChallengeKind::Password
        | ChallengeKind::RegistrationCode
        | ChallengeKind::Portal(_)
        | ChallengeKind::NewPassword(..)
        | ChallengeKind::NewPasswordAgain
        | ChallengeKind::FirstCode { .. } => Err(Failure::internal("a machine must not get this kind of challenge")),
    }
}

fn choice(number: usize, channel: Option<Channel>, hint: &str) -> Choice {
    Choice {
        answer: number.to_string(),
        method: match channel {
            None => Method::Push,
            Some(Channel::Sms) => Method::Sms,
            Some(Channel::Email) => Method::Email,
            Some(Channel::Voice) => Method::Voice,
        },
        hint: hint.into(),
    }
}

/// What rules and the audit call a kind of logon.
pub(super) fn label(kind: LogonKind) -> &'static str {
    match kind {
        LogonKind::Logon => "logon",
        LogonKind::Unlock => "unlock",
        LogonKind::Remote => "remote",
        LogonKind::Elevation => "elevation",
        LogonKind::Adfs => ADFS_LOGON,
        LogonKind::Other => "other",
    }
}
