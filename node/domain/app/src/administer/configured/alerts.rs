//! The secrets of alert receivers and syslog servers, and the administrators who get alerts by default.

use std::sync::Arc;

use quorate_address::MailAddress;
use quorate_core::{
    AlertReceiverId, Level, LevelRule, Purpose, Role, Sealed, SealedUrl, State, SyslogServerId, User, WithSecrets,
};
use quorate_seal::Field;
use url::Url;
use zeroize::Zeroizing;

use super::{ConfiguredObjects, Edit};
use crate::users::mailbox;

/// Whether the cluster emails important alerts to its administrators.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AdministratorAlerts {
    On,
    TurnedOff,
    /// They could not be turned off yet.
    UpgradeUnfinished,
    NoMailServer,
}

impl AdministratorAlerts {
    #[must_use]
    pub fn of(state: &State) -> Self {
        match state.has_email_gateway() {
            _ if state.level() < Level::THIRD => Self::UpgradeUnfinished,
            _ if state.policy().mutes_alerts => Self::TurnedOff,
            true => Self::On,
            false => Self::NoMailServer,
        }
    }
}

impl ConfiguredObjects {
    /// The active admins and super admins with their addresses. It needs no quorum.
    ///
    /// Alerts name users and settings of the whole cluster, which admins with scopes may not see.
    #[must_use]
    pub fn alerted_administrators(&self) -> Vec<(Arc<User>, Option<MailAddress>)> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let users = state
            .administrators()
            .filter(|user| matches!(user.role, Role::Admin | Role::SuperAdmin))
            .filter(|user| user.scopes.is_none() || !state.level().has(LevelRule::ScopedIdentities));
        let mut found = Vec::from_iter(users.map(|user| (user.clone(), self.mailbox(&state, user, now_ms))));
        found.sort_by(|a, b| a.0.name.cmp(&b.0.name));
        found
    }

    fn mailbox(&self, state: &State, user: &User, now_ms: u64) -> Option<MailAddress> {
        let token = mailbox::tokens(state, user, now_ms).find(|it| it.counts_for(Purpose::Role(user, state.policy())));
        let opened = token.and_then(|it| self.submitter.open(Field::TokenSecret, it.id.0, &it.secret).ok());
        let of_token = opened.as_ref().and_then(|bytes| str::from_utf8(bytes).ok());
        let addresses = [
            of_token,
            user.local_attribute("email"),
            mailbox::listed(state, user, now_ms),
        ];
        addresses
            .into_iter()
            .flatten()
            .find_map(|it| MailAddress::parse(it).ok())
    }

    /// Seals the URL of a webhook. An empty one removes it.
    pub fn set_webhook_url(&self, edit: &mut Edit<AlertReceiverId>, url: &str) {
        let previous = edit.draft.settings.url.take().map(|it| it.sealed).unwrap_or_default();
        let host = Url::parse(url).ok().and_then(|url| url.host_str().map(Box::from));
        edit.draft.settings.url = (!url.is_empty()).then(|| SealedUrl {
            host: host.unwrap_or_default(),
            sealed: self.reseal(edit, &previous, url.as_bytes()),
        });
    }

    /// Seals the signing secret of a webhook. An empty one removes it.
    pub fn set_webhook_secret(&self, edit: &mut Edit<AlertReceiverId>, secret: &str) {
        edit.draft.settings.secret = self.reseal_or_remove(edit, &edit.draft.settings.secret, secret);
    }

    /// Seals the key of the client certificate, and returns the key that applies. `None` keeps the stored one.
    pub fn set_syslog_key(&self, edit: &mut Edit<SyslogServerId>, key: Option<&str>) -> Option<Zeroizing<Vec<u8>>> {
        if let Some(key) = key {
            edit.draft.settings.key_pem = self.reseal_or_remove(edit, &edit.draft.settings.key_pem, key);
        }
        self.open(edit.id, &edit.draft.settings.key_pem).ok()
    }

    fn reseal_or_remove<Id: WithSecrets>(&self, edit: &Edit<Id>, previous: &Sealed, text: &str) -> Sealed {
        match text {
            "" => Sealed::default(),
            _ => self.reseal(edit, previous, text.as_bytes()),
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::change::AssignedScopes;
    use quorate_core::{Actor, Channel, Level, Role, ScopeId, ScopeSettings, TokenKind, User};

    use crate::administer::fixtures::create_office;
    use crate::administer::{Material, TokenSpec};
    use crate::ports::Clock;
    use crate::testing::{HOME, ROOT, World, new_user, secret};

    #[tokio::test]
    async fn admins_with_scopes_get_alerts_only_below_level_5() {
        let world = World::founded();
        world.raise_level_to(Level::FOURTH);
        let objects = &world.admin.configured;
        let settings = ScopeSettings {
            name: "office".into(),
            directories: [create_office(&world, "password").await.id].into(),
            ..ScopeSettings::default()
        };
        let scope = objects.create::<ScopeId>(ROOT, settings).await.unwrap().id;
        let mut sam = new_user("sam");
        sam.access.role = Some(Role::Admin);
        sam.access.scopes = Some(AssignedScopes(Some([scope].into())));
        world.add_user(sam).await;
        assert_eq!(objects.alerted_administrators().len(), 1);
        world.raise_level();
        assert!(objects.alerted_administrators().is_empty());
    }

    #[tokio::test]
    async fn an_email_token_from_a_lower_role_gets_no_alerts() {
        let world = World::current();
        let admin = &world.admin;
        let issued = admin
            .access
            .create_api_token(ROOT, "ops".into(), Role::Admin, None, None);
        let token = issued.await.unwrap().token;
        let actor = Actor::ApiToken {
            id: token.id,
            revision: token.revision,
            source: HOME,
        };
        let spec = TokenSpec {
            kind: TokenKind::Sent {
                channel: Channel::Email,
            },
            material: Material::Address(secret("ops@example.org")),
            verified: Some(true),
            ..TokenSpec::default()
        };
        let mut ada = User::clone(&*world.add_user(new_user("ada")).await);
        admin.tokens.create_token(actor, Some(ada.id), spec).await.unwrap();
        for (role, is_used) in [(Role::Admin, true), (Role::SuperAdmin, false)] {
            ada.role = role;
            let address = admin.configured.mailbox(&admin.state(), &ada, world.clock.now_ms());
            assert_eq!(address.is_some(), is_used, "{role:?}");
        }
    }
}
