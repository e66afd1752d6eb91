//! Forwarding logins: a node whose clock is wrong passes them to one whose clock is right.
//!
//! The packet is forwarded as it was received, with its age instead of a timestamp, and the answer is sent back. The
//! other node evaluates it as its own login with the same fingerprint, so a NAS that asks another node in the meantime
//! gets the same verdict. A forwarded login is not forwarded again.
//!
//! What directories and upstreams have said about its passwords goes with it, so that they see each password once.

use std::net::IpAddr;
use std::time::Duration;

use minicbor::{Decode, Encode};
use quorate_core::gate::Grantee;
use quorate_core::login::{ChallengeKind, Credential};
use quorate_core::risk::SeenBrowser;
use quorate_core::{Attribute, ClientId, Fingerprint, Method, Reason, SsoClaim, UserId};
use tokio::time::Instant;
use zeroize::{Zeroize, Zeroizing};

use crate::authenticate::factors::devices;
use crate::authenticate::passwords::directory::EarlierVerdict;
use crate::authenticate::passwords::upstream::EarlierReply;
use crate::authenticate::reply::{Asked, has_reply_rules};
use crate::authenticate::{AccessRequest, Answer, Authenticator, Decision, PresentedBrowser, RequestedStrength};
use crate::detours::Wiped;
use crate::limits;

/// A login that is forwarded to another node.
#[derive(Encode, Decode)]
pub(in crate::authenticate) struct ForwardedLogin {
    #[n(0)]
    client: ClientId,
    #[cbor(n(1), with = "minicbor::bytes")]
    user_name: Vec<u8>,
    #[cbor(n(2), with = "minicbor::bytes")]
    password: Vec<u8>,
    #[cbor(n(3), with = "minicbor::bytes")]
    state: Option<Vec<u8>>,
    #[n(4)]
    source: IpAddr,
    #[cbor(n(5), with = "minicbor::bytes")]
    calling_station_id: Option<Vec<u8>>,
    #[cbor(n(6), with = "minicbor::bytes")]
    nas_identifier: Option<Vec<u8>>,
    #[n(7)]
    fingerprint: Fingerprint,
    /// How long ago it was received, in ms.
    #[n(8)]
    age_ms: u64,
    #[n(9)]
    attributes: Vec<Attribute>,
    /// Present if the login comes from a browser.
    #[n(10)]
    browser: Option<ForwardedBrowser>,
    #[cbor(n(11), with = "minicbor::bytes")]
    session: Option<Vec<u8>>,
    /// Set if the device sent a name alone. Earlier releases do not say.
    #[n(12)]
    is_absent: Option<bool>,
    #[n(13)]
    seen_browser: Option<SeenBrowser>,
    /// Releases up to 0.5 neither send nor read it.
    #[n(14)]
    checked: Option<OutsideChecks>,
}

/// The passwords of a login that were checked outside the cluster.
#[derive(Default, Encode, Decode)]
pub(in crate::authenticate) struct OutsideChecks {
    #[n(0)]
    pub directories: Vec<EarlierVerdict>,
    #[n(1)]
    pub upstreams: Vec<EarlierReply>,
}

#[derive(Encode, Decode)]
struct ForwardedBrowser {
    #[n(0)]
    device: Option<String>,
    #[n(1)]
    sso: Option<SsoClaim>,
    #[n(2)]
    for_device: Option<IpAddr>,
    #[n(3)]
    requested: Option<RequestedStrength>,
}

impl Drop for ForwardedLogin {
    fn drop(&mut self) {
        self.password.zeroize();
        if let Some(ForwardedBrowser { device, .. }) = &mut self.browser {
            device.zeroize();
        }
    }
}

/// The answer of the other node. Silence is not sent back.
#[derive(Encode, Decode)]
struct ForwardedAnswer {
    #[n(0)]
    decision: ForwardedDecision,
    #[n(1)]
    method: Option<Method>,
    #[n(2)]
    replayed: bool,
    /// Who was accepted. Releases up to 0.4 do not say.
    #[n(3)]
    user: Option<UserId>,
}

#[derive(Encode, Decode)]
enum ForwardedDecision {
    #[n(0)]
    Accept,
    #[n(1)]
    Reject(#[n(0)] Reason),
    #[n(2)]
    Challenge {
        #[cbor(n(0), with = "minicbor::bytes")]
        state: Vec<u8>,
        #[n(1)]
        prompt: String,
        /// Release 0.1 does not say.
        #[n(2)]
        is_secret: Option<bool>,
        #[n(3)]
        asks: Option<ChallengeKind>,
    },
}

impl Authenticator {
    /// Has another node evaluate this login. `None` if no node answered.
    pub(in crate::authenticate) async fn pass_on(
        &self,
        asked: &Asked,
        mut login: ForwardedLogin,
        checked: OutsideChecks,
        received: Instant,
    ) -> Option<Answer> {
        let deadline = received + limits::LOGIN_DEADLINE;
        login.checked = Some(checked);
        login.age_ms = u64::try_from(received.elapsed().as_millis()).unwrap_or(u64::MAX);
        let back = self.deps.replica.pass_on(Wiped::encoded(&login).0, deadline).await?;
        let back: ForwardedAnswer = minicbor::decode(&back).ok()?;
        // The reply is made here, so this node has to know what the other one knew.
        if matches!(back.decision, ForwardedDecision::Accept) && has_reply_rules(&self.deps.state(), &asked.client) {
            self.deps.replica.barrier(deadline).await.ok()?;
        }
        let decision = match back.decision {
            ForwardedDecision::Accept => {
                let state = self.deps.state();
                let named = || Some(state.user_by_name(&state.meant(asked.user.as_ref()?))?.id);
                Decision::accepted_in_log(Grantee {
                    client: asked.client.id,
                    user: back.user.or_else(named),
                })
            }
            ForwardedDecision::Reject(reason) => Decision::Reject(reason),
            ForwardedDecision::Challenge {
                state,
                prompt,
                is_secret,
                asks,
            } => Decision::Challenge {
                state,
                prompt: prompt.into(),
                is_secret: is_secret.unwrap_or(true),
                asks: asks.unwrap_or_default(),
            },
        };
        Some(Answer {
            replayed: back.replayed,
            ..Answer::new(decision, back.method)
        })
    }

    /// Evaluates a login that another node has forwarded. Empty if there is no answer.
    pub async fn evaluate_forwarded(&self, login: &[u8]) -> Vec<u8> {
        let Some((access, mut checked)) = self.unpack(login) else {
            return Vec::new();
        };
        let answer = self.evaluate_until_settled(access, &mut None, &mut checked).await;
        let user = answer.decision.grantee().and_then(|grantee| grantee.user);
        let decision = match answer.decision {
            Decision::Accept(_) => ForwardedDecision::Accept,
            Decision::Reject(reason) => ForwardedDecision::Reject(reason),
            Decision::Challenge {
                state,
                prompt,
                is_secret,
                asks,
            } => ForwardedDecision::Challenge {
                state,
                prompt: prompt.into(),
                is_secret: Some(is_secret),
                asks: Some(asks),
            },
            Decision::Silent(_) => return Vec::new(),
        };
        let back = ForwardedAnswer {
            decision,
            method: answer.method,
            replayed: answer.replayed,
            user,
        };
        minicbor::to_vec(back).expect("invariant: writing to memory does not fail")
    }

    /// Treats the login as if it had been received here `age_ms` ago. The client is taken from this node's state.
    fn unpack(&self, login: &[u8]) -> Option<(AccessRequest, OutsideChecks)> {
        let mut passed: ForwardedLogin = minicbor::decode(login).ok()?;
        let age = Duration::from_millis(passed.age_ms.min(limits::LOGIN_DEADLINE.as_millis() as u64));
        let access = AccessRequest {
            client: self.deps.state().client(passed.client)?.clone(),
            user_name: std::mem::take(&mut passed.user_name),
            credential: match passed.is_absent {
                Some(true) => Credential::Absent,
                Some(false) | None => Credential::Typed(Zeroizing::new(std::mem::take(&mut passed.password))),
            },
            state: passed.state.take(),
            source: passed.source,
            calling_station_id: passed.calling_station_id.take(),
            nas_identifier: passed.nas_identifier.take(),
            attributes: std::mem::take(&mut passed.attributes),
            fingerprint: passed.fingerprint,
            session: passed.session.take(),
            nas: None,
            seen_browser: passed.seen_browser,
            received: Instant::now().checked_sub(age)?,
            received_ms: self.deps.now_ms().saturating_sub(age.as_millis() as u64),
            browser: passed.browser.as_mut().map(|browser| PresentedBrowser {
                device: browser.device.take().map(Zeroizing::new),
                sso: browser.sso,
                for_device: browser.for_device,
                requested: browser.requested,
            }),
            network: None,
        };
        Some((access, passed.checked.take().unwrap_or_default()))
    }
}

/// The login in the format in which it is forwarded. `None` if its credential is never checked against a clock, and for
/// RADIUS methods other than PAP, whose keys stay on this node.
pub(in crate::authenticate) fn pack(access: &AccessRequest) -> Option<ForwardedLogin> {
    let is_absent = match access.credential {
        _ if access.network.is_some() => return None,
        Credential::Typed(_) => None,
        Credential::Absent => Some(true),
        Credential::Passkey { .. } | Credential::Response(_) | Credential::Refused(_) => return None,
    };
    Some(ForwardedLogin {
        client: access.client.id,
        user_name: access.user_name.clone(),
        password: access.credential.typed().to_vec(),
        is_absent,
        seen_browser: access.seen_browser,
        state: access.state.clone(),
        source: access.source,
        calling_station_id: access.calling_station_id.clone(),
        nas_identifier: access.nas_identifier.clone(),
        attributes: access.attributes.clone(),
        fingerprint: access.fingerprint,
        session: access.session.clone(),
        browser: access.browser.as_ref().map(|browser| ForwardedBrowser {
            // Any other text could be arbitrarily long.
            device: browser
                .device
                .as_deref()
                .filter(|text| devices::is_device_text(text))
                .cloned(),
            sso: browser.sso,
            for_device: browser.for_device,
            requested: browser.requested,
        }),
        age_ms: 0,
        checked: None,
    })
}
