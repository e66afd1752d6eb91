//! The secrets of alert receivers and syslog servers, and the administrators who get alerts by default.

use std::sync::Arc;

use quorate_address::MailAddress;
use quorate_core::{AlertReceiverId, Level, Role, Sealed, SealedUrl, State, SyslogServerId, User, WithSecrets};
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
    #[must_use]
    pub fn alerted_administrators(&self) -> Vec<(Arc<User>, Option<MailAddress>)> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let users = state
            .administrators()
            .filter(|user| matches!(user.role, Role::Admin | Role::SuperAdmin));
        let mut found = Vec::from_iter(users.map(|user| (user.clone(), self.mailbox(&state, user, now_ms))));
        found.sort_by(|a, b| a.0.name.cmp(&b.0.name));
        found
    }

    fn mailbox(&self, state: &State, user: &User, now_ms: u64) -> Option<MailAddress> {
        let token = mailbox::tokens(state, user, now_ms).next();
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
