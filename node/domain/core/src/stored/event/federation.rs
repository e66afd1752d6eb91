//! Events of the identity provider.

use crate::{
    audit::{Entry, FederationEntry},
    federation::{DeviceAnswer, DeviceRequest, Grant},
    limits,
    stored::state::State,
    values::ids::{Revision, SessionId, UserId},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FederationEvent {
    GrantSaved(Grant),
    /// A device shows this code to its user.
    DeviceStarted(u64, DeviceRequest),
    DeviceAnswered(u64, DeviceAnswer),
    /// The logout message for a session was delivered, or was given up.
    LogoutDone(UserId, SessionId),
    /// A node has saved a configured object by itself, with this revision.
    RevisionUsed(Revision),
    Recorded(FederationEntry),
}

impl FederationEvent {
    pub(super) fn apply(&self, state: &mut State) {
        let (now_ms, memory) = (state.stamp().ms, state.memory_mut());
        match self {
            Self::GrantSaved(grant) => memory
                .grants
                .insert((grant.user, grant.id), grant.clone(), grant.expires_ms),
            Self::DeviceStarted(code, request) => {
                memory
                    .device_requests
                    .insert(*code, request.clone(), now_ms.saturating_add(limits::DEVICE_REQUEST_MS))
            }
            Self::DeviceAnswered(code, answer) => {
                if let Some(request) = memory.device_requests.find_mut(code) {
                    request.answer = Some(*answer);
                }
            }
            Self::LogoutDone(user, session) => memory.logouts.remove(&(*user, *session)),
            Self::RevisionUsed(revision) => state.spend(*revision),
            Self::Recorded(entry) => state.append_audit(Entry::Federation(entry.clone())),
        }
    }
}
