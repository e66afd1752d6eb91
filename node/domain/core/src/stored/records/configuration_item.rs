//! The parts of the configuration that are stored, and therefore restored, as a whole.

use minicbor::{Decode, Encode};

use crate::{
    audit::Object,
    cluster_settings::ClusterSettings,
    stored::{
        configured::{ConfiguredKind, ConfiguredRecord},
        event::{AdminEvent, Event},
        permissions::Permission,
        records::{Appearance, ConsoleSettings, DefaultLanguage, MessageText, Policy, Retention},
        state::{SealedPlace, State},
    },
    values::ids::{Revision, Sealed},
};

/// One part of the configuration, with its value.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Item {
    #[n(0)]
    Record(#[n(0)] ConfiguredRecord),
    /// A configured object that does not exist.
    #[n(1)]
    NoRecord(#[n(0)] Object),
    #[n(2)]
    Policy(#[n(0)] Box<Policy>),
    #[n(3)]
    Console(#[n(0)] ConsoleSettings),
    #[n(4)]
    Retention(#[n(0)] Retention),
    #[n(5)]
    Appearance(#[n(0)] Appearance),
    #[n(6)]
    DefaultLanguage(#[n(0)] DefaultLanguage),
    #[n(7)]
    Text(#[n(0)] MessageText),
    /// The built-in text applies in place of this one.
    #[n(8)]
    NoText(#[n(0)] MessageText),
    #[n(9)]
    ClusterSettings(#[n(0)] Box<ClusterSettings>),
}

impl Item {
    pub(crate) fn all(state: &State) -> impl Iterator<Item = Self> {
        let single = [
            Self::Policy(state.policy().clone().into()),
            Self::Console(state.console().clone()),
            Self::Retention(*state.retention()),
            Self::Appearance(Appearance::clone(state.appearance())),
            Self::DefaultLanguage(state.default_language().clone()),
            Self::ClusterSettings(state.cluster_settings().clone().into()),
        ];
        let texts = state.texts().map(|text| Self::Text(MessageText::clone(text)));
        let records = ConfiguredRecord::all(state).into_iter().map(Self::Record);
        single.into_iter().chain(texts).chain(records)
    }

    /// The item as an event leaves it; none if the event does not change the configuration.
    pub(crate) fn set_by(event: &Event) -> Option<Self> {
        Some(match event {
            Event::Saved(record) => Self::Record(record.clone()),
            Event::Deleted(object) => Self::NoRecord(*object),
            Event::Admin(event) => match event {
                AdminEvent::PolicySet(policy) => Self::Policy(policy.clone().into()),
                AdminEvent::ConsoleSet(settings) => Self::Console(settings.clone()),
                AdminEvent::RetentionSet(retention) => Self::Retention(*retention),
                AdminEvent::AppearanceSet(appearance) => Self::Appearance(Appearance::clone(appearance)),
                AdminEvent::DefaultLanguageSet(default) => Self::DefaultLanguage(default.clone()),
                AdminEvent::TextSaved(text) => Self::Text(MessageText::clone(text)),
                AdminEvent::TextRemoved(text) => Self::NoText(MessageText::clone(text)),
                AdminEvent::ClusterSettingsSet(all) => Self::ClusterSettings(ClusterSettings::clone(all).into()),
                _ => return None,
            },
            _ => return None,
        })
    }

    /// The same item with the value that it has in this state.
    #[must_use]
    pub fn in_state(&self, state: &State) -> Self {
        match self {
            Self::Record(_) | Self::NoRecord(_) => {
                ConfiguredRecord::find(self.object(), state).map_or(Self::NoRecord(self.object()), Self::Record)
            }
            Self::Policy(_) => Self::Policy(state.policy().clone().into()),
            Self::Console(_) => Self::Console(state.console().clone()),
            Self::ClusterSettings(_) => Self::ClusterSettings(state.cluster_settings().clone().into()),
            Self::Retention(_) => Self::Retention(*state.retention()),
            Self::Appearance(_) => Self::Appearance(Appearance::clone(state.appearance())),
            Self::DefaultLanguage(_) => Self::DefaultLanguage(state.default_language().clone()),
            Self::Text(it) | Self::NoText(it) => match state.text(it.purpose, it.channel, &it.language) {
                Some(text) => Self::Text(MessageText::clone(text)),
                None => Self::NoText(it.clone()),
            },
        }
    }

    /// The event that stores this value with a new revision.
    pub(crate) fn event(self, revision: Revision) -> Event {
        Event::Admin(match self {
            Self::Record(record) => return Event::Saved(record.revised(revision)),
            Self::NoRecord(object) => return Event::Deleted(object),
            Self::Policy(it) => AdminEvent::PolicySet(Policy { revision, ..*it }),
            Self::Console(it) => AdminEvent::ConsoleSet(ConsoleSettings { revision, ..it }),
            Self::ClusterSettings(mut all) => {
                // A revision of 0 says that a setting was never changed.
                revisions(&mut all)
                    .into_iter()
                    .filter(|it| it.0 > 0)
                    .for_each(|it| *it = revision);
                AdminEvent::ClusterSettingsSet(all.into())
            }
            Self::Retention(it) => AdminEvent::RetentionSet(Retention { revision, ..it }),
            Self::Appearance(it) => AdminEvent::AppearanceSet(Appearance { revision, ..it }.into()),
            Self::DefaultLanguage(it) => AdminEvent::DefaultLanguageSet(DefaultLanguage { revision, ..it }),
            Self::Text(it) => AdminEvent::TextSaved(MessageText { revision, ..it }.into()),
            Self::NoText(it) => AdminEvent::TextRemoved(it.into()),
        })
    }

    pub(crate) fn revision(&self) -> Option<Revision> {
        Some(match self {
            Self::Record(record) => record.revision(),
            Self::NoRecord(_) | Self::NoText(..) => return None,
            Self::Policy(it) => it.revision,
            Self::Console(it) => it.revision,
            Self::ClusterSettings(all) => *revisions(&mut all.clone()).into_iter().max()?,
            Self::Retention(it) => it.revision,
            Self::Appearance(it) => it.revision,
            Self::DefaultLanguage(it) => it.revision,
            Self::Text(it) => it.revision,
        })
    }

    /// What the audit files its changes under.
    pub(crate) fn object(&self) -> Object {
        match self {
            Self::Record(record) => record.as_any().object(),
            Self::NoRecord(object) => *object,
            Self::Policy(_) | Self::Console(_) => Object::Policy,
            Self::ClusterSettings(_) => Object::ClusterSettings,
            Self::Retention(_) => Object::Retention,
            Self::Appearance(_) => Object::Appearance,
            Self::DefaultLanguage(_) | Self::Text(_) | Self::NoText(..) => Object::Texts,
        }
    }

    /// The permission that a change to it needs.
    pub(crate) fn permission(&self) -> Permission {
        match self.object() {
            Object::Retention => Permission::ManageAudit,
            Object::ClusterSettings => Permission::ManageCluster,
            Object::Texts => Permission::ManageGateways,
            other => other
                .configured()
                .map_or(Permission::ManagePolicy, ConfiguredKind::permission),
        }
    }

    pub fn sealed_values(&self) -> Vec<(SealedPlace, &Sealed)> {
        match self {
            Self::Record(record) => record.as_any().sealed_values(),
            Self::ClusterSettings(all) => all.sealed_values().collect(),
            _ => Vec::new(),
        }
    }

    pub(crate) fn with_secrets(&mut self, change: impl Fn(&mut Sealed)) {
        match self {
            Self::Record(record) => record.with_secrets(change),
            Self::ClusterSettings(all) => all.with_secrets(change),
            _ => {}
        }
    }
}

fn revisions(
    ClusterSettings {
        backup,
        https,
        web_push,
        sites,
    }: &mut ClusterSettings,
) -> [&mut Revision; 4] {
    [
        &mut backup.revision,
        &mut https.revision,
        &mut web_push.revision,
        &mut sites.revision,
    ]
}
