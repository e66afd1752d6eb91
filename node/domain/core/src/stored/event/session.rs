//! Events of sessions and trusted devices.

use std::sync::Arc;

use crate::{
    accounting::{AccountingReport, RadiusSessionId},
    gate::{RememberedKind, Trigger},
    stored::{
        configured::ClientId,
        records::{Device, NetworkSession, Proof, SessionOffer, SessionRecord, SsoSession, User},
        state::State,
    },
    values::ids::{DeviceId, Fingerprint, SessionId, UserId},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionEvent {
    /// The login with this fingerprint, or the sign-in link with this digest, can start one session.
    SessionOffered(Fingerprint, SessionOffer),
    /// A session was begun or changed; its offer is used up.
    SessionSaved(SessionRecord),
    /// A session was ended.
    SessionEnded(UserId, SessionId),
    /// A single sign-on session was started, or its proof has changed.
    SsoSessionSaved(SsoSession),
    /// A single sign-on session was ended, with its sessions at clients.
    SsoSessionEnded(UserId, SessionId),
    /// A network session was started, completed or resumed.
    NetworkSessionSaved((UserId, SessionId), Box<NetworkSession>),
    /// A network session was ended.
    NetworkSessionEnded((UserId, SessionId)),
    /// A grant was revoked, with all its tokens.
    GrantEnded(UserId, SessionId),
    /// Another entry in the list of a user's remembered logins was ended.
    ListedEnded(UserId, RememberedKind, SessionId),
    /// A user was signed out everywhere, because someone else may have one of the remembered logins.
    SignedOut(UserId, Trigger),
    /// Every session has ended, and every sign-in link is void.
    AllSessionsEnded,
    /// A browser that has just logged in with a code may be trusted, once, within the next minutes.
    TrustOffered {
        login: Fingerprint,
        user: UserId,
        /// The client of the login.
        client: ClientId,
        /// What the login has proven; none below the level that stores it.
        proof: Option<Proof>,
    },
    /// A browser was trusted as a device; this uses up the offer.
    DeviceTrusted {
        /// The login that the offer came from.
        login: Fingerprint,
        device: Device,
    },
    /// A trusted device replaced the codes of a login.
    DeviceUsed(DeviceId),
    /// A device was removed to make room for another one.
    DeviceForgotten(DeviceId),
    /// An administrator revoked a device; this also voids every remembered accept of its user.
    DeviceRevoked { device: DeviceId, user: UserId },
    /// No browser is trusted any more.
    AllTrustEnded,
    /// RADIUS devices have reported on their sessions.
    AccountingReported(Vec<AccountingReport>),
    /// A RADIUS device is to be asked to end a session.
    DisconnectRequested(RadiusSessionId),
}

impl SessionEvent {
    /// The end of a session, if it exists. If it is part of a single sign-on session, all of that ends, because the
    /// browser would otherwise be signed in again at once.
    pub(crate) fn end_of(state: &State, user: UserId, id: SessionId) -> Option<Self> {
        match state.session(user, id).map(|session| session.sso_id()) {
            Some(None) => Some(Self::SessionEnded(user, id)),
            Some(Some(sso)) => Some(Self::SsoSessionEnded(user, sso)),
            None if state.grant(user, id).is_some() => Some(Self::GrantEnded(user, id)),
            None if state.sso_session(user, id, 0).is_some() => Some(Self::SsoSessionEnded(user, id)),
            None => state
                .listed_kind(user, id)
                .map(|kind| Self::ListedEnded(user, kind, id)),
        }
    }

    pub(super) fn apply(&self, state: &mut State) {
        match self {
            Self::SessionOffered(key, offer) => state.offer_session(*key, offer.clone()),
            Self::SessionSaved(session) => state.put_session(session.clone()),
            Self::SessionEnded(user, session) => state.end_session(*user, *session),
            Self::NetworkSessionSaved(key, session) => {
                state.memory_mut().network_sessions.put(*key, (**session).clone())
            }
            Self::NetworkSessionEnded(key) => state.memory_mut().network_sessions.remove(*key),
            Self::GrantEnded(user, grant) => state.memory_mut().grants.remove(&(*user, *grant)),
            Self::SsoSessionSaved(session) => state.put_sso_session(session.clone()),
            Self::SsoSessionEnded(user, session) => state.end_sso_session(*user, *session),
            Self::ListedEnded(user, kind, id) => state.end_listed(*user, *kind, *id),
            Self::SignedOut(user, trigger) => state.revoke(*user, *trigger),
            Self::AllSessionsEnded => state.end_all_sessions(),
            Self::TrustOffered {
                login,
                user,
                client,
                proof,
            } => state.offer_trust(*login, *user, *client, proof.clone()),
            Self::DeviceTrusted { login, device } => {
                state.memory_mut().offers.remove(login);
                state.devices_mut().put(Arc::new(device.clone()));
            }
            Self::DeviceUsed(device) => state.note_use(*device),
            Self::DeviceForgotten(device) => state.devices_mut().remove(*device),
            Self::DeviceRevoked { device, user } => {
                state.devices_mut().remove(*device);
                state.with_user(*user, User::void_accepts);
            }
            Self::AllTrustEnded => state.forget_devices(),
            Self::AccountingReported(reports) => reports.iter().for_each(|report| state.account(report)),
            Self::DisconnectRequested(session) => state.request_disconnect(*session),
        }
    }
}
