//! The gate's permission, and whom it is for.

use super::{Basis, require};
use crate::{
    plan::Shortfall,
    stored::{
        configured::ClientId,
        records::{Evaluation, Strength},
    },
    values::{
        ids::UserId,
        outcome::{Reason, Verdict},
    },
};

/// The gate's permission to grant access once, now. It cannot be copied: the code that grants the access consumes it.
#[derive(Debug, PartialEq, Eq)]
pub struct Admission {
    pub(super) grantee: Grantee,
    pub(super) authenticated_ms: Option<u64>,
    pub(super) until_ms: u64,
    pub(super) strength: Strength,
    pub(super) shortfall: Option<Shortfall>,
    pub(super) stepped_up: Option<Strength>,
}

/// Who gets access, and where.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Grantee {
    /// The default ID if the remembered login belongs to no client.
    pub client: ClientId,
    /// None for equipment, a service account, a user of another realm, or the client itself.
    pub user: Option<UserId>,
}

impl Admission {
    /// For what was proven in this very request.
    pub(super) const fn now(grantee: Grantee) -> Self {
        Admission {
            grantee,
            authenticated_ms: None,
            until_ms: u64::MAX,
            strength: Strength::SingleFactor,
            shortfall: None,
            stepped_up: None,
        }
    }

    /// Uses it up, for access by this user at this client.
    ///
    /// # Errors
    /// It was given for another user or client.
    pub fn spend(self, client: ClientId, user: Option<UserId>) -> Result<(), Reason> {
        require(self.grantee == Grantee { client, user }, Reason::Voided)
    }

    /// Uses it up for the reply to a login. Only the client can be compared, because a listener does not resolve names.
    ///
    /// # Errors
    /// It was given for another client.
    pub fn spend_on_reply(self, client: ClientId) -> Result<(), Reason> {
        require(self.grantee.client == client, Reason::Voided)
    }

    /// Whom the gate has admitted.
    pub fn grantee(&self) -> Grantee {
        self.grantee
    }

    /// When the oldest factor that the client needs was proven, in ms since 1970. `now_ms` if that was just now.
    pub fn authenticated_ms(&self, now_ms: u64) -> u64 {
        self.authenticated_ms.map_or(now_ms, |at_ms| at_ms.min(now_ms))
    }

    /// The [strength](super::strength) of a remembered login, by the factors that were proven since
    /// [`Self::authenticated_ms`]. The client is never told more.
    pub fn strength(&self) -> Strength {
        self.strength
    }

    /// Why the user was not asked for the strength that an [`super::Answer`] requests.
    pub fn shortfall(&self) -> Option<Shortfall> {
        self.shortfall
    }

    /// The requested strength, if the plan has required a code for it.
    pub fn stepped_up(&self) -> Option<Strength> {
        self.stepped_up
    }

    /// Nothing that is issued for it may last beyond this time, in ms since 1970.
    pub fn until_ms(&self) -> u64 {
        self.until_ms
    }
}

impl Verdict {
    /// What the gate has answered when this verdict on the grantee's login was decided in the log.
    ///
    /// # Errors
    /// The reason of a reject.
    pub const fn admission(self, grantee: Grantee) -> Result<Admission, Reason> {
        match self {
            Verdict::Accept => Ok(Admission::now(grantee)),
            Verdict::Reject(reason) => Err(reason),
        }
    }
}

impl Evaluation {
    pub(crate) fn grantee(&self) -> Grantee {
        Grantee {
            client: self.client,
            user: self.user.map(|(id, _)| id),
        }
    }
}

impl Basis<'_> {
    pub(super) fn grantee(self) -> Grantee {
        let (client, user) = match self {
            Basis::Login(login, _) | Basis::Approved(login, _) => (login.client.id, Some(login.user.id)),
            Basis::Remembered(remembered, _) => (remembered.client().unwrap_or_default(), Some(remembered.user())),
            Basis::Answer(answer) => (answer.session.client, Some(answer.session.user)),
            Basis::Audience(grant, api) => (api.id, Some(grant.user)),
            Basis::ExemptBind(context) | Basis::Proxied(context) => (context.client.id, context.user.map(|it| it.id)),
            Basis::Computer(context) | Basis::MacBypass(context) => (context.client.id, None),
            Basis::ClientCredentials(client, _) => (client.id, None),
            Basis::Isolated(access) => (access.client, Some(access.user)),
        };
        Grantee { client, user }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_admission_serves_only_its_user_at_its_client() {
        let (client, user) = (ClientId(1), Some(UserId(2)));
        let admission = || Admission::now(Grantee { client, user });
        assert_eq!(admission().spend(client, user), Ok(()));
        assert_eq!(admission().spend_on_reply(client), Ok(()));
        assert_eq!(admission().spend_on_reply(ClientId(3)), Err(Reason::Voided));
        for (client, user) in [(ClientId(3), user), (client, Some(UserId(3))), (client, None)] {
            assert_eq!(admission().spend(client, user), Err(Reason::Voided));
        }
    }
}
