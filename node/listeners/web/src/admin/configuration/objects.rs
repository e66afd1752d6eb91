//! The section of a kind of configured object.

use std::marker::PhantomData;

use quorate_api::configuration::stored_secret;
use quorate_app::{Edit, Stored};
use quorate_core::{Actor, Configured, HttpProxy, Permission, Record, State};
use quorate_message::msg;
use serde_json::{Value, json};

use super::defaults::Omitted;
use super::fields::fields_of;
use super::sections::{Job, Section, Written};
use super::{tree, wait};
use crate::admin::configured::{Order, Served, StoredSettings};
use crate::failure::Failure;
use crate::secret;
use crate::site::Site;

pub(super) type RecordOf<K> = Record<<K as Served>::Id, StoredSettings<K>>;

/// How the entries of a kind differ from its requests and responses. A plain kind needs none of this.
pub(super) trait Declared: Served {
    /// Fields of a request that are one-time actions. A document must mean the same each time that it is applied.
    const ACTIONS: &'static [&'static str] = &[];
    /// See [`Section::kept_secret`].
    const KEPT_SECRET: Option<&'static str> = None;
    /// A path and its value; see [`Section::stand_in`].
    const STAND_IN: Option<(&'static str, &'static str)> = None;

    /// Replaces IDs with names, and adds placeholders for secrets.
    fn adjust(_site: &Site, _record: &RecordOf<Self>, _entry: &mut Value) -> Result<(), Failure> {
        Ok(())
    }

    /// A setting that an export leaves out, because another section has it or because it has no effect.
    fn not_exported(_entry: &Value) -> Option<&'static str> {
        None
    }

    /// Gives the initial settings those parts of an object without which its defaults cannot be shown.
    fn resemble(_initial: &mut StoredSettings<Self>, _record: &RecordOf<Self>, _state: &State) {}

    /// See [`Section::complete`].
    fn complete(_entry: &mut Value) {}

    fn omitted(_entry: &Value) -> Omitted {
        Omitted::kept(&[])
    }

    fn write(job: &Job<'_>, entry: Value) -> Written {
        save::<Self>(job, &entry)
    }

    /// Whether the cluster creates this object by itself. It is then never pruned.
    fn is_implied(_site: &Site, _record: &RecordOf<Self>) -> bool {
        false
    }
}

pub(super) struct Objects<K>(PhantomData<fn() -> K>);

impl<K: Declared> Objects<K> {
    pub(super) const ALL: Self = Self(PhantomData);

    fn entry(site: &Site, record: &RecordOf<K>) -> Result<Value, Failure> {
        let mut entry = tree::settings_of(json!(K::shape(site, record)?), fields_of::<K::Settings>());
        entry["enabled"] = record.enabled.into();
        mark_proxy_password(&mut entry, "", quorate_core::Settings::proxy(&record.settings));
        K::adjust(site, record, &mut entry)?;
        tree::remove_nulls(&mut entry);
        Ok(entry)
    }
}

impl<K: Declared> Section for Objects<K> {
    fn key(&self) -> &'static str {
        K::Id::KIND.into_str()
    }

    fn permission(&self) -> Permission {
        K::Id::PERMISSION
    }

    /// A default position would depend on which rules the cluster already has.
    fn required_field(&self) -> Option<&'static str> {
        matches!(K::ORDER, Order::Position).then_some("position")
    }

    fn stand_in(&self, path: &str) -> Option<&'static str> {
        K::STAND_IN.and_then(|(at, value)| (at == path).then_some(value))
    }

    fn names(&self, site: &Site) -> Vec<String> {
        let state = site.replica.state();
        K::Id::all(&state)
            .map(|it| quorate_core::Settings::name(&it.settings).to_owned())
            .collect()
    }

    fn show(&self, site: &Site, name: &str) -> Result<Option<Value>, Failure> {
        named::<K::Id>(site, name).map(|it| Self::entry(site, &it)).transpose()
    }

    fn exported(&self, mut entry: Value) -> Value {
        if let Some(path) = K::not_exported(&entry) {
            tree::remove(&mut entry, path);
        }
        entry
    }

    fn defaults(&self, site: &Site, name: &str) -> Result<Option<Value>, Failure> {
        let Some(record) = named::<K::Id>(site, name) else {
            return Ok(None);
        };
        let state = site.replica.state();
        let mut settings = K::initial(&state, &Default::default());
        K::resemble(&mut settings, &record, &state);
        Self::entry(
            site,
            &Record {
                settings,
                enabled: true,
                ..*record
            },
        )
        .map(Some)
    }

    fn complete(&self, entry: &mut Value) {
        tree::set_if_absent(entry, "enabled", true);
        K::complete(entry);
    }

    fn omitted(&self, entry: &Value) -> Omitted {
        K::omitted(entry)
    }

    fn kept_secret(&self) -> Option<&'static str> {
        K::KEPT_SECRET
    }

    fn write(&self, job: &Job<'_>, mut entry: Value) -> Written {
        if let Some(action) = K::ACTIONS
            .iter()
            .find(|path| entry.pointer(&tree::pointer(path)).is_some())
        {
            return Err(Failure::field(*action, msg::cannot_be_set_here(), msg::omit_field()));
        }
        let enabled = tree::take(&mut entry, "enabled")?.unwrap_or(true);
        let generated = match job.differing == ["enabled"] {
            true => None,
            false => K::write(job, entry)?,
        };
        if let Some(record) = named::<K::Id>(job.site, job.name).filter(|it| it.enabled != enabled) {
            wait(
                job.site
                    .administrator
                    .configured
                    .set_enabled(job.actor, record.id, None, enabled),
            )?;
        }
        Ok(generated)
    }

    fn is_prunable(&self, site: &Site, name: &str) -> bool {
        named::<K::Id>(site, name).is_some_and(|record| !K::is_implied(site, &record))
    }

    fn delete(&self, site: &Site, actor: Actor, name: &str) -> Result<(), Failure> {
        let objects = &site.administrator.configured;
        Ok(wait(objects.delete_alone(actor, objects.find::<K::Id>(name)?.id))?)
    }
}

/// Adds the placeholder for a proxy's password, if there is one.
pub(super) fn mark_proxy_password(entry: &mut Value, prefix: &str, proxy: Option<&HttpProxy>) {
    if proxy.and_then(HttpProxy::password).is_some() {
        tree::set(entry, &format!("{prefix}proxy_password"), stored_secret());
    }
}

pub(super) fn named<Id: Configured>(site: &Site, name: &str) -> Option<Stored<Id>> {
    let state = site.replica.state();
    Id::named(name, &state)?.find(&state).cloned()
}

/// Creates or changes an object in the same steps as the endpoints of its kind.
pub(super) fn save<K: Served>(job: &Job<'_>, request: &Value) -> Written {
    let (site, mut asked) = (job.site, tree::parse::<K::Settings>(request)?);
    let mut edit = match named::<K::Id>(site, job.name) {
        Some(record) => Edit::of(job.actor, record, None),
        None => Edit::new(
            job.actor,
            K::Id::from(job.id),
            K::initial(&site.replica.state(), &asked).into(),
        ),
    };
    edit.is_preview = !job.may_compare_secrets();
    wait(K::prepare(site, &mut asked, &mut edit))?;
    K::read(site, asked, &mut edit)?;
    let generated = edit.take_generated_secret().as_ref().map(secret::shown);
    wait(site.administrator.configured.save(edit))?;
    Ok(generated)
}

/// Replaces the ID, or the list of IDs, at this path with names.
pub(super) fn use_names<Id: Configured>(site: &Site, entry: &mut Value, path: &str) {
    let values = match entry.pointer_mut(&tree::pointer(path)) {
        Some(Value::Array(values)) => values.as_mut_slice(),
        Some(value) => std::slice::from_mut(value),
        None => return,
    };
    for value in values {
        if let Some(id) = value.as_str().and_then(|text| text.parse::<Id>().ok()) {
            *value = crate::admin::name_of(&site.replica.state(), id).into();
        }
    }
}
