//! A ceremony between its beginning and its end. Nothing is stored: it travels sealed with the browser, to any node.

use minicbor::{Decode, Encode};
use quorate_address::url::UrlParts;
use quorate_core::{ClientId, ClientKind, ConversationId, State, Token, UserId, limits as core_limits, plan};
use quorate_seal::{Aad, Field, KeyRing};
use quorate_webauthn::Expected;

use crate::ports::{Deps, aad};
use crate::{Session, limits};

const AAD: Aad = aad(Field::PasskeyCeremony, 0);

/// What a browser needs to make or use a passkey.
#[derive(Debug, Clone)]
pub struct PasskeyChallenge {
    /// For a cookie, so that no other browser can end the ceremony.
    pub sealed: Vec<u8>,
    pub challenge: [u8; 16],
    pub relying_party: String,
    /// The user's passkeys, if the user is known: those to choose from, or not to make again.
    pub credential_ids: Vec<Vec<u8>>,
    /// Whether the device has to ask for a PIN or a fingerprint.
    pub verifies_user: bool,
    /// Whether a new passkey is asked to prove its model.
    pub wants_attestation: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Purpose {
    #[n(0)]
    Register(#[n(0)] UserId),
    /// By this user, or by anyone who has a passkey.
    #[n(1)]
    LogIn(#[n(0)] Option<UserId>),
    /// Registers a passkey, or a security key that has no PIN.
    #[n(2)]
    RegisterAny(#[n(0)] UserId),
    /// Answers a challenge of this conversation, after the password.
    #[n(3)]
    Answer(#[n(0)] UserId, #[n(1)] ConversationId),
}

impl Purpose {
    /// An administrator may have no password, so every passkey of the console has to work alone.
    pub fn adding(session: &Session) -> Self {
        let user = &session.user;
        match session.client != ClientId::CONSOLE && (user.password.is_some() || user.origin.is_some()) {
            true => Self::RegisterAny(user.id),
            false => Self::Register(user.id),
        }
    }

    pub fn user(self) -> Option<UserId> {
        match self {
            Self::Register(user) | Self::RegisterAny(user) | Self::Answer(user, _) => Some(user),
            Self::LogIn(user) => user,
        }
    }

    pub fn verifies_user(self) -> bool {
        matches!(self, Self::Register(_) | Self::LogIn(_))
    }
}

#[derive(Debug, Clone, Encode, Decode)]
pub struct Ceremony {
    /// Random. Also the name under which the log remembers that the ceremony has ended.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub challenge: [u8; 16],
    #[n(1)]
    pub origin: String,
    #[n(2)]
    pub relying_party: String,
    #[n(3)]
    pub purpose: Purpose,
    #[n(4)]
    pub expires_ms: u64,
    /// [`State::challenge_scope`]. A restored cluster or an isolated node does not know which ceremonies have ended.
    #[cbor(n(5), with = "minicbor::bytes")]
    pub cluster: [u8; 16],
}

impl Ceremony {
    /// None if passkeys cannot be used at this origin.
    pub fn begin(
        state: &State,
        deps: &Deps,
        client: ClientId,
        origin: &str,
        purpose: Purpose,
        now_ms: u64,
    ) -> Option<PasskeyChallenge> {
        let ceremony = Self {
            challenge: deps.random(),
            origin: origin.to_owned(),
            relying_party: relying_party_of(state, client, origin)?.to_owned(),
            purpose,
            expires_ms: now_ms.saturating_add(limits::CEREMONY_MS),
            cluster: state.challenge_scope()?,
        };
        let wants_attestation = match purpose {
            Purpose::Register(user) | Purpose::RegisterAny(user) => {
                wants_attestation(state, user, &ceremony.relying_party, now_ms)
            }
            Purpose::LogIn(_) | Purpose::Answer(..) => false,
        };
        let tokens = purpose.user().into_iter().flat_map(|user| state.tokens_of(user));
        let tokens = tokens.filter(|token| !(wants_attestation && Self::may_add_again(state, token)));
        Some(PasskeyChallenge {
            sealed: deps.seal(AAD, &minicbor::to_vec(&ceremony).ok()?),
            challenge: ceremony.challenge,
            verifies_user: purpose.verifies_user(),
            wants_attestation,
            relying_party: ceremony.relying_party,
            credential_ids: tokens
                .filter_map(|token| Some(super::credential_of(&deps.keys, token)?.id))
                .collect(),
        })
    }

    /// A key whose model is unknown can prove it only by being registered again. A synced passkey has none to prove.
    pub(crate) fn may_add_again(state: &State, token: &Token) -> bool {
        let facts = token.passkey.as_deref();
        token.kind == quorate_core::TokenKind::Passkey
            && facts.is_none_or(|it| !it.is_synced && state.proven_model(it).is_none())
    }

    /// None unless this cluster began it, for this purpose, at an origin of this client.
    pub fn open(state: &State, keys: &KeyRing, client: ClientId, sealed: &[u8], purpose: Purpose) -> Option<Self> {
        let ceremony: Self = minicbor::decode(&keys.open(AAD, sealed).ok()?).ok()?;
        let is_here = relying_party_of(state, client, &ceremony.origin) == Some(&*ceremony.relying_party);
        (is_here && ceremony.purpose == purpose && ceremony.cluster == state.challenge_scope()?).then_some(ceremony)
    }

    /// What the browser's answer has to match.
    pub(crate) fn expected(&self) -> Expected<'_> {
        Expected {
            challenge: &self.challenge,
            origin: &self.origin,
            relying_party: &self.relying_party,
            verifies_user: self.purpose.verifies_user(),
            knows_user: self.purpose.user().is_some(),
        }
    }

    /// One that a clock far ahead began would outlive the log's memory of its end.
    pub fn is_open_at(&self, now_ms: u64) -> bool {
        (now_ms..=now_ms.saturating_add(core_limits::CHALLENGE_MS_MAX)).contains(&self.expires_ms)
    }
}

/// Whether a policy lists models for this user's passkeys at this host name. Browsers ask users before they reveal a
/// model, so it is not requested otherwise.
pub(crate) fn wants_attestation(state: &State, user: UserId, host: &str, now_ms: u64) -> bool {
    let required = (state.user(user)).map(|user| plan::passkey_requirements(state, user, host, now_ms));
    required
        .into_iter()
        .flatten()
        .any(|(_, policy)| policy.models.is_some())
}

/// The RP ID for logins to a client at this origin, if passkeys can be used there. Outside the console it is the host
/// name of a portal. An application that shows its own pages may be on a name below that.
#[must_use]
pub fn relying_party_of<'a>(state: &'a State, client: ClientId, origin: &str) -> Option<&'a str> {
    if client == ClientId::CONSOLE {
        return relying_party(&state.console().urls, origin);
    }
    let own = host_name(origin)?;
    let is_our_page = state.client_kind(client).is_some_and(ClientKind::has_pages);
    let portals = state
        .portals()
        .filter(|portal| portal.enabled && (!is_our_page || *portal.url == *origin));
    let covers = |name: &&str| {
        own.strip_suffix(*name)
            .is_some_and(|front| front.is_empty() || front.ends_with('.'))
    };
    portals
        .filter_map(|portal| host_name(&portal.url))
        .filter(covers)
        .max_by_key(|name| name.len())
}

/// The RP ID at one of the console's origins: the shortest of the console's host names that is its own or above it.
/// With `mfa.example.org` and `a.mfa.example.org`, one passkey works at both. None for an IP address.
pub(super) fn relying_party<'a>(urls: &'a [impl AsRef<str>], origin: &str) -> Option<&'a str> {
    let urls = || urls.iter().map(|url| url.as_ref());
    let own = host_name(urls().find(|url| *url == origin)?)?;
    let covers = |name: &&str| {
        own.strip_suffix(*name)
            .is_some_and(|front| front.is_empty() || front.ends_with('.') && name.contains('.'))
    };
    urls()
        .filter_map(host_name)
        .filter(covers)
        .min_by_key(|name| name.len())
}

/// The host of an HTTPS origin, as it is written there. None for an IP address.
fn host_name(origin: &str) -> Option<&str> {
    let url = UrlParts::parse(origin).ok()?;
    url.domain().filter(|_| url.scheme == "https" && url.rest.is_empty())
}
