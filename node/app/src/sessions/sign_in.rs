//! Signing in: a login like any other, through the console's own client.

use std::net::IpAddr;
use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_core::login::{Asks, Conversation, Protocol};
use quorate_core::{Client, ClientId, Command, Fingerprint, Level, Reason, limits as core_limits, otp};
use quorate_seal::{Aad, Field, StateBinding};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{Session, SessionRefused, Sessions};
use crate::ports::random;
use crate::{AccessRequest, Decision, Silence, limits};

const CHALLENGE: Aad = Aad {
    field: Field::SignIn,
    record: 0,
};

/// What someone has entered to sign in.
pub struct SignIn<'a> {
    pub user_name: &'a str,
    pub typed: &'a str,
    /// The challenge that this answers.
    pub challenge: Option<&'a Challenge>,
    pub source: IpAddr,
    /// The browser, for the list of sessions.
    pub browser: &'a str,
    /// The session that the browser has; see [`Sessions::begin`].
    pub current: Option<&'a Session>,
}

/// How a sign-in goes on.
pub enum SignInStep {
    Done(Session),
    Asks(Challenge),
    /// The reason is for the audit. Strangers must not learn from it who exists, or what was right.
    Rejected(Reason),
    /// There is no verdict. The same can be entered again, at any node.
    Unanswered(Silence),
}

/// A question of a login. It travels with the browser, sealed.
#[derive(Encode, Decode)]
pub struct Challenge {
    #[n(0)]
    pub asks: Asks,
    /// Whether the answer must not be shown while it is typed.
    #[n(1)]
    pub is_secret: bool,
    #[cbor(n(2), with = "minicbor::bytes")]
    state: Vec<u8>,
}

/// The key of a first token, as authenticator apps take it.
pub struct FirstKey {
    pub base32: Zeroizing<String>,
    pub uri: Zeroizing<String>,
}

impl Sessions {
    /// Has one entry judged, and begins the session if the login is accepted.
    pub async fn sign_in(&self, entry: SignIn<'_>) -> SignInStep {
        if !(1..=core_limits::FACT_BYTES).contains(&entry.user_name.len()) || entry.typed.len() > limits::TYPED_BYTES {
            return SignInStep::Rejected(Reason::WrongPassword);
        }
        self.judge(entry).await.unwrap_or_else(|refused| match refused {
            SessionRefused::Ended => SignInStep::Rejected(Reason::Voided),
            SessionRefused::NoQuorum => SignInStep::Unanswered(Silence::NoQuorum),
        })
    }

    async fn judge(&self, entry: SignIn<'_>) -> Result<SignInStep, SessionRefused> {
        let fingerprint = Fingerprint(random(&*self.deps.entropy));
        let access = AccessRequest {
            client: self.client().await?,
            user_name: entry.user_name.into(),
            protocol: Protocol::Pap,
            password: Zeroizing::new(entry.typed.into()),
            state: entry.challenge.map(|challenge| challenge.state.clone()),
            source: entry.source,
            calling_station_id: Some(entry.source.to_canonical().to_string().into()),
            nas_identifier: None,
            attributes: Vec::new(),
            fingerprint,
            session: None,
            nas: None,
            received: Instant::now(),
            received_ms: self.now_ms(),
            // No trusted device stands in for a factor of an administrator.
            browser: None,
        };
        Ok(match self.authenticator.authenticate(access).await.decision {
            Decision::Accept => SignInStep::Done(
                self.begin(fingerprint, entry.source, entry.browser, entry.current)
                    .await?,
            ),
            Decision::Challenge {
                state, is_secret, asks, ..
            } => SignInStep::Asks(Challenge { asks, is_secret, state }),
            Decision::Reject(reason) => SignInStep::Rejected(reason),
            Decision::Silent(silence) => SignInStep::Unanswered(silence),
        })
    }

    /// A challenge as text for a form.
    #[must_use]
    pub fn seal_challenge(&self, challenge: &Challenge) -> String {
        self.seal(CHALLENGE, challenge)
    }

    /// The challenge in a form. Whether it can still be answered is judged with the answer.
    #[must_use]
    pub fn open_challenge(&self, text: &str) -> Option<Challenge> {
        self.open(CHALLENGE, text)
    }

    /// The key to show with [`Asks::FirstCode`].
    #[must_use]
    pub fn first_key(&self, challenge: &Challenge, user_name: &str) -> Option<FirstKey> {
        let state = self.deps.replica.state();
        let binding = StateBinding {
            cluster: state.cluster()?.id,
            client: ClientId::CONSOLE.0,
            user_name: b"",
        };
        let plain = self.deps.keys.open_state(&binding, &challenge.state).ok()?;
        let conversation = Conversation::from_bytes(&plain).ok()?;
        let (kind, key) = conversation.first_token()?;
        Some(FirstKey {
            base32: otp::base32(key),
            uri: otp::otpauth_uri(state.policy().issuer.as_deref(), user_name, kind, 0, key)?,
        })
    }

    /// The console's client. It is created when it is first needed.
    ///
    /// # Errors
    /// [`SessionRefused::Ended`] if the cluster's level is too low for the console.
    pub async fn client(&self) -> Result<Arc<Client>, SessionRefused> {
        let mut state = self.confirmed_state().await?;
        if state.client(ClientId::CONSOLE).is_none() && state.level() >= Level::SECOND {
            state = self.commit(&Command::OpenConsole).await?;
        }
        state.client(ClientId::CONSOLE).cloned().ok_or(SessionRefused::Ended)
    }
}
