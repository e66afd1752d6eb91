//! Everything that stands in for a login, or for a part of one, after the request that proved it.

use std::{borrow::Cow, net::IpAddr, sync::Arc};

use crate::{
    federation::Grant,
    limits,
    machine::OfflineGrant,
    method,
    risk::Location,
    stored::{
        configured::{Client, ClientId},
        records::{
            ClientKind, CodeKind, CodeMethod, Device, NetworkSession, PhoneQuestion, Proof, ProvenCode, SentCode,
            SessionRecord, SsoSession, Token, WaitingLogin,
        },
        state::{RememberedVerdict, State},
    },
    values::{ids::UserId, level::Level},
};

/// The kinds of remembered login. Each has a row in the table of [`RememberedKind::effect`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr, strum::EnumIter)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum RememberedKind {
    /// A browser's session at one client.
    Session,
    /// What a web application or its proxy keeps for a session.
    Pass,
    SingleSignOn,
    /// OpenID Connect tokens that end with their session.
    Grant,
    /// OpenID Connect tokens with the scope `offline_access`.
    OfflineGrant,
    TrustedBrowser,
    /// A network device that is recognised by its Calling-Station-Id.
    Station,
    /// A TLS session that an EAP login can resume.
    TlsSession,
    /// The accept for a request that is sent again.
    RepeatedAccept,
    /// The second factor of an LDAP bind that is made again.
    RepeatedBind,
    /// What lets a user log on to a machine that reaches no node.
    OfflineCredential,
    AdvanceCode,
    RegistrationCode,
    /// A login that waits for a code, or for an answer on the user's phone.
    Challenge,
    /// A login that waits for approvers.
    Approval,
}

/// One remembered login.
#[derive(Clone, Copy)]
pub enum Remembered<'a> {
    Session(&'a SessionRecord),
    Pass(&'a SessionRecord),
    SingleSignOn(&'a SsoSession),
    Grant(&'a Grant),
    TrustedBrowser(&'a Device),
    Station(UserId, &'a NetworkSession),
    TlsSession(UserId, &'a NetworkSession),
    /// Of a request or a bind. Its table knows when it expires.
    Accept(&'a RememberedVerdict),
    OfflineCredential(ClientId, &'a OfflineGrant),
    AdvanceCode(UserId, &'a SentCode),
    RegistrationCode(&'a Token),
    /// A question to the user's phone or mailbox. The code or the login that has it knows when it expires.
    Question(UserId, &'a PhoneQuestion),
    Approval(&'a WaitingLogin),
}

impl<'a> Remembered<'a> {
    /// Whether it has neither expired nor been revoked. That does not say whether it is enough for a login.
    pub fn is_valid(self, state: &State, now_ms: u64) -> bool {
        self.ends_ms(state).is_some_and(|ends_ms| now_ms < ends_ms)
    }

    /// When it expires, in ms since 1970; none if it was revoked. Later settings can shorten it but not extend it.
    pub fn ends_ms(self, state: &State) -> Option<u64> {
        let has_epochs = |client, epochs| state.epochs(client, self.user()) == Some(epochs);
        let has_device = |device: Option<_>| device.is_none_or(|id| state.has_device(id));
        match self {
            Self::Session(session) | Self::Pass(session) => {
                let is_current = |client: &Arc<Client>| client.enabled && client.epoch == session.epoch;
                let is_open = match state.client_kind(session.client)? {
                    // The console stays open whatever has become of its client, so that the client can be repaired.
                    ClientKind::Console => true,
                    kind => kind.has_sessions() && state.client(session.client).is_some_and(is_current),
                };
                let ends_ms = || state.session_ends_ms(session).min(state.invitation_ends_ms(session));
                (is_open && has_device(session.device)).then(ends_ms)
            }
            Self::SingleSignOn(session) => Some(state.sso_ends_ms(session)),
            Self::Grant(grant) => has_device(grant.device).then(|| state.grant_ends_ms(grant)),
            Self::TrustedBrowser(device) => {
                let user = state.user(device.user).filter(|it| it.may_trust(state.policy()))?;
                Some(device.ends_ms(state.policy().role(user.role)))
            }
            Self::Station(_, session) | Self::TlsSession(_, session) => {
                let lasts_ms = state.client(session.client)?.radius().reauthentication_ms;
                (session.is_complete && lasts_ms > 0 && has_epochs(session.client, session.epochs))
                    .then(|| session.expires_ms.min(session.proof.at_ms.saturating_add(lasts_ms)))
            }
            Self::Accept(accept) => {
                let has_password = accept.password == 0 || accept.password == state.password_stamp(accept.user);
                (has_password && has_epochs(accept.client, accept.epochs)).then_some(u64::MAX)
            }
            Self::OfflineCredential(client, grant) => {
                let allows = state.client(client)?.machines.is_some_and(|it| it.allows_offline());
                let expiries = grant.tokens.iter().filter_map(|id| state.token(*id)?.expires_ms);
                (allows && has_epochs(client, grant.epochs)).then(|| expiries.min().unwrap_or(u64::MAX))
            }
            Self::AdvanceCode(_, code) => Some(code.expires_ms),
            Self::RegistrationCode(token) => {
                let is_unused = !method::is_used_up(token) && token.standing == crate::Standing::Enabled;
                is_unused.then(|| token.expires_ms.unwrap_or(u64::MAX))
            }
            Self::Question(user, question) => match question.is_about_call() {
                true => state.user(user).is_some_and(|it| it.epoch == question.epochs),
                false => has_epochs(question.client, question.epochs),
            }
            .then_some(u64::MAX),
            Self::Approval(waiting) => (waiting.accepted.is_none() && waiting.terms(state).is_some())
                .then(|| waiting.expires_ms.saturating_add(limits::APPROVAL_GRACE_MS)),
        }
    }

    /// What it has proven, without the codes that no longer count for this kind. None if it stores no proof.
    pub(crate) fn proof(self, state: &State, now_ms: u64) -> Option<Cow<'a, Proof>> {
        let (is_strict, user) = (state.level() >= Level::FOURTH, self.user());
        let token_of = |code: &ProvenCode| state.token(code.token?);
        let is_expired = |code: &ProvenCode| token_of(code).is_some_and(|it| !it.active_at(now_ms));
        let is_suspended = |code: &ProvenCode| {
            is_strict && token_of(code).is_some_and(|it| method::is_suspended(it, state.tokens_of(user), now_ms))
        };
        let without = |proof: Cow<'a, Proof>, is_left_out: &dyn Fn(&ProvenCode) -> bool| {
            let is_left_out = |code: &ProvenCode| is_left_out(code) || is_suspended(code);
            Some(match proof.codes.iter().any(is_left_out) {
                true => Cow::Owned(proof.with_codes_where(|code| !is_left_out(code))),
                false => proof,
            })
        };
        match self {
            // A session outlasts the expiry of its token, so that its user can replace the token in it.
            Self::Session(session) | Self::Pass(session) => without(Cow::Borrowed(session.proof.as_ref()?), &|_| false),
            Self::SingleSignOn(session) => Some(Cow::Owned(session.usable_factors(state, now_ms))),
            // A temporary code must not give access for longer than it is valid.
            Self::Grant(grant) => without(Cow::Borrowed(&grant.proof), &|code| {
                grant.is_offline() && is_expired(code)
            }),
            Self::TrustedBrowser(device) => without(Cow::Owned(state.proof_of(device)), &|code| {
                is_strict && is_expired(code)
            }),
            // A station is recognised by an address that anyone can copy, so it is held to the rules for browsers.
            Self::Station(_, session) => without(Cow::Borrowed(&session.proof), &|code| {
                is_strict && (is_expired(code) || !code.kinds.iter().all(CodeKind::earns_trust))
            }),
            Self::TlsSession(_, session) => {
                without(Cow::Borrowed(&session.proof), &|code| is_strict && is_expired(code))
            }
            Self::OfflineCredential(_, grant) if !grant.tokens.is_empty() => {
                let mut proof = state.proof_of_codes(&grant.tokens, None);
                // A machine shows no QR code.
                for code in proof.codes.iter_mut().filter(|it| it.kinds.contains(CodeKind::Push)) {
                    code.method = Some(CodeMethod::Push);
                }
                without(Cow::Owned(proof), &is_expired)
            }
            Self::OfflineCredential(..)
            | Self::Accept(_)
            | Self::AdvanceCode(..)
            | Self::RegistrationCode(_)
            | Self::Question(..)
            | Self::Approval(_) => None,
        }
    }

    pub(super) fn user(self) -> UserId {
        match self {
            Self::Session(session) | Self::Pass(session) => session.user,
            Self::SingleSignOn(session) => session.user,
            Self::Grant(grant) => grant.user,
            Self::TrustedBrowser(device) => device.user,
            Self::Accept(accept) => accept.user,
            Self::OfflineCredential(_, grant) => grant.user,
            Self::RegistrationCode(token) => token.user,
            Self::Approval(waiting) => waiting.user,
            Self::Station(user, _)
            | Self::TlsSession(user, _)
            | Self::AdvanceCode(user, _)
            | Self::Question(user, _) => user,
        }
    }

    /// The only client at which it counts; none if it counts at several.
    pub(super) fn client(self) -> Option<ClientId> {
        match self {
            Self::Session(session) | Self::Pass(session) => Some(session.client),
            Self::Grant(grant) => Some(grant.client),
            Self::Station(_, session) | Self::TlsSession(_, session) => Some(session.client),
            Self::Accept(accept) => Some(accept.client),
            Self::OfflineCredential(client, _) => Some(client),
            Self::Question(_, question) => Some(question.client),
            Self::Approval(waiting) => Some(waiting.question.client),
            Self::SingleSignOn(_) | Self::TrustedBrowser(_) | Self::AdvanceCode(..) | Self::RegistrationCode(_) => None,
        }
    }

    /// When it started, in ms since 1970, if that is stored.
    pub(super) fn begun_ms(self) -> Option<u64> {
        match self {
            Self::Session(session) | Self::Pass(session) => Some(session.begun_ms),
            Self::SingleSignOn(session) => Some(session.begun_ms),
            Self::Grant(grant) => Some(grant.issued_ms),
            Self::TrustedBrowser(device) => Some(device.trusted_ms),
            Self::Station(_, session) | Self::TlsSession(_, session) => Some(session.proof.at_ms),
            Self::Question(_, question) => Some(question.asked_ms),
            Self::Approval(waiting) => Some(waiting.question.asked_ms),
            Self::Accept(_) | Self::OfflineCredential(..) | Self::AdvanceCode(..) | Self::RegistrationCode(_) => None,
        }
    }

    /// The address from which it started, if that is stored.
    pub(super) fn source(self) -> Option<IpAddr> {
        match self {
            Self::Session(session) | Self::Pass(session) => Some(session.source),
            Self::SingleSignOn(session) => Some(session.source),
            Self::Grant(grant) => Some(grant.source),
            Self::Question(_, question) => question.station.parse().ok(),
            Self::Approval(waiting) => waiting.question.station.parse().ok(),
            Self::TrustedBrowser(_)
            | Self::Station(..)
            | Self::TlsSession(..)
            | Self::Accept(_)
            | Self::OfflineCredential(..)
            | Self::AdvanceCode(..)
            | Self::RegistrationCode(_) => None,
        }
    }

    /// Where [`Self::source`] is.
    pub(super) fn location(self) -> Option<Location> {
        match self {
            Self::Session(session) | Self::Pass(session) => session.proof.as_ref()?.location,
            Self::Grant(grant) => grant.proof.location,
            _ => None,
        }
    }
}
