//! The change to the settings that all nodes share.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms, expect},
    cluster_settings::{BackupSchedule, ClusterSettings, Https, Sites, WebPush},
    stored::{event::AdminEvent, permissions::Permission, state::State, violation::Violations},
    values::{
        ids::Revision,
        level::{Level, LevelRule},
        outcome::Refusal,
    },
};

/// Replaces one of the [`ClusterSettings`]. The new value has the revision of the one that it replaces.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum SetClusterSetting {
    #[n(0)]
    Backup(#[n(0)] BackupSchedule),
    #[n(1)]
    Https(#[n(0)] Https),
    #[n(2)]
    WebPush(#[n(0)] WebPush),
    #[n(3)]
    Sites(#[n(0)] Sites),
}

impl SetClusterSetting {
    /// Every bound that the new value exceeds.
    pub fn check(&self) -> Violations {
        let mut settings = ClusterSettings::default();
        self.put_into(&mut settings);
        settings.check()
    }

    fn put_into(&self, settings: &mut ClusterSettings) {
        match self.clone() {
            Self::Backup(backup) => settings.backup = backup,
            Self::Https(https) => settings.https = https,
            Self::WebPush(web_push) => settings.web_push = web_push,
            Self::Sites(sites) => settings.sites = sites,
        }
    }

    fn revision_in<'a>(&self, settings: &'a mut ClusterSettings) -> &'a mut Revision {
        match self {
            Self::Backup(_) => &mut settings.backup.revision,
            Self::Https(_) => &mut settings.https.revision,
            Self::WebPush(_) => &mut settings.web_push.revision,
            Self::Sites(_) => &mut settings.sites.revision,
        }
    }
}

impl Decide for SetClusterSetting {
    /// These settings decide who receives all data, and who can pose as the console.
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetClusterSetting, Permission::ManageCluster)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut settings = state.cluster_settings().clone();
        let current = *self.revision_in(&mut settings);
        self.put_into(&mut settings);
        let expected = std::mem::replace(self.revision_in(&mut settings), revision);
        expect(current, Some(expected))?;
        self.check().refuse()?;
        let event = AdminEvent::ClusterSettingsSet(settings.into());
        Ok(Effect::admin(Object::ClusterSettings, <&str>::from(self), event))
    }

    fn required_level(&self) -> Level {
        let mut settings = ClusterSettings::default();
        self.put_into(&mut settings);
        match self {
            _ if settings.proxy_passwords().next().is_some() => LevelRule::ProxyAccounts.level(),
            Self::Sites(sites) if sites.local_reads.is_some() => Level::FOURTH,
            _ => Level::THIRD,
        }
    }
}
