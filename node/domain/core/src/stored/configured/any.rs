//! A configured object whose kind is only known at run time, as in events, snapshots and audit records.

use strum::IntoEnumIterator;

use crate::{
    audit::{Object, values::Values},
    change::Change,
    stored::{
        configured::{Behavior, ConfiguredKind, Record, Settings},
        proxy::HttpProxy,
        state::{SealedPlace, State},
    },
    values::{codec, ids::Sealed},
};

/// The record of a configured object of any kind.
pub(crate) trait AnyRecord: Send + Sync {
    fn object(&self) -> Object;
    /// The ID as a number.
    fn number(&self) -> u64;
    fn object_name(&self) -> &str;
    fn is_enabled(&self) -> bool;
    fn to_bytes(&self) -> Vec<u8>;
    fn audit_values(&self, state: &State, values: &mut Values);
    fn sealed_values(&self) -> Vec<(SealedPlace, &Sealed)>;
    fn refers_to(&self, object: Object) -> bool;
    /// The change that disables the object, whatever its revision.
    fn disabling(&self) -> Change;
}

impl<Id: Behavior<Settings = S>, S: Settings> AnyRecord for Record<Id, S> {
    fn object(&self) -> Object {
        self.id.object()
    }

    fn number(&self) -> u64 {
        self.id.into()
    }

    fn is_enabled(&self) -> bool {
        self.enabled
    }

    fn object_name(&self) -> &str {
        self.settings.name()
    }

    fn to_bytes(&self) -> Vec<u8> {
        codec::to_bytes(self)
    }

    fn audit_values(&self, state: &State, values: &mut Values) {
        Id::audit_values(self, state, values);
    }

    fn sealed_values(&self) -> Vec<(SealedPlace, &Sealed)> {
        let mut all = Vec::new();
        if let (Some(place), Some(secrets)) = (Id::PLACE, Id::SECRETS) {
            let values = (secrets.read)(&self.settings);
            all.extend(values.into_iter().map(|sealed| (place(self.id), sealed)));
        }
        let password = self.settings.proxy().and_then(HttpProxy::password);
        all.extend(password.map(|sealed| (SealedPlace::ProxyPassword, sealed)));
        all
    }

    fn refers_to(&self, object: Object) -> bool {
        let Some((target, id)) = object.kind_and_number() else {
            return false;
        };
        (Id::REFERENCES.iter()).any(|(kind, refers)| *kind == target && refers(&self.settings, id))
    }

    fn disabling(&self) -> Change {
        self.id.disable(None)
    }
}

impl State {
    /// All configured objects with their names, kind by kind.
    pub fn configured_objects(&self) -> impl Iterator<Item = (Object, &str)> {
        let records = ConfiguredKind::iter().flat_map(|kind| self.records(kind));
        records.map(|record| (record.object(), record.object_name()))
    }
}

impl Object {
    /// The kind, if this is a configured object.
    pub fn configured(self) -> Option<ConfiguredKind> {
        self.kind_and_number().map(|(kind, _)| kind)
    }

    /// The current name, if this is a configured object that exists.
    pub fn configured_name(self, state: &State) -> Option<&str> {
        state.record(self).map(|record| record.object_name())
    }
}
