//! The settings that exist only once, and the roles. They are read and changed through the handlers of their endpoints.

use quorate_api::configuration::stored_secret;
use quorate_api::{self as api, Nothing};
use quorate_core::{Actor, Permission, Role};
use quorate_message::msg;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use strum::IntoEnumIterator;

use super::defaults::Omitted;
use super::fields::fields_of;
use super::objects::mark_proxy_password;
use super::sections::{Job, Section, Written};
use super::{tree, wait};
use crate::admin::{audit, cluster_settings, console, policy, roles, texts};
use crate::call::{Answer, Call};
use crate::failure::Failure;
use crate::site::Site;

/// A section that is one table.
pub(super) struct Single {
    pub key: &'static str,
    pub permission: Permission,
    /// See [`Omitted::whole`]. An empty path stands for the section itself.
    pub whole: &'static [&'static str],
    pub show: fn(&Site) -> Result<Value, Failure>,
    pub write: fn(&Job<'_>, Value) -> Written,
}

pub(super) const POLICY: Single = Single {
    key: "policy",
    permission: Permission::ManagePolicy,
    whole: &[],
    show: |site| {
        let mut entry = get(site, policy::show, fields_of::<api::ChangePolicy>())?;
        entry["issuer"] = site.replica.state().policy().issuer.as_deref().into();
        Ok(entry)
    },
    write: |job, entry| send(job, policy::change, &entry),
};

pub(super) const CONSOLE: Single = Single {
    key: "console",
    permission: Permission::ManagePolicy,
    whole: &[],
    show: |site| get(site, console::show, fields_of::<api::ChangeConsole>()),
    write: |job, entry| send(job, console::change, &entry),
};

pub(super) const RETENTION: Single = Single {
    key: "retention",
    permission: Permission::ManageAudit,
    whole: &[""],
    show: |site| {
        let quorate_core::Retention {
            max_age_ms,
            max_bytes,
            revision: _,
        } = *site.replica.state().retention();
        Ok(json!(api::SetRetention { max_age_ms, max_bytes }))
    },
    write: |job, entry| send(job, audit::set_retention, &entry),
};

pub(super) const MESSAGES: Single = Single {
    key: "messages",
    permission: Permission::ManageGateways,
    whole: &[],
    show: |site| {
        get(
            site,
            texts::show_default_language,
            fields_of::<api::SetDefaultLanguage>(),
        )
    },
    write: |job, entry| send(job, texts::set_default_language, &entry),
};

pub(super) const BACKUP: Single = Single {
    key: "backup",
    permission: Permission::ManageCluster,
    whole: &["storage"],
    show: |site| {
        let mut entry = get(
            site,
            cluster_settings::show_backup,
            fields_of::<api::ChangeBackupSchedule>(),
        )?;
        let state = site.replica.state();
        mark_proxy_password(&mut entry, "storage.s3.", state.cluster_settings().backup.proxy());
        tree::set(&mut entry, "storage.s3.secret", stored_secret());
        Ok(entry)
    },
    write: |job, entry| send(job, cluster_settings::change_backup, &entry),
};

pub(super) const HTTPS: Single = Single {
    key: "https",
    permission: Permission::ManageCluster,
    whole: &["certificate"],
    show: |site| {
        let mut entry = get(site, cluster_settings::show_https, fields_of::<api::ChangeHttps>())?;
        let state = site.replica.state();
        mark_proxy_password(&mut entry, "certificate.acme.", state.cluster_settings().https.proxy());
        tree::set(&mut entry, "certificate.uploaded.key_pem", stored_secret());
        if entry.pointer("/certificate/acme/eab_key_id").is_some() {
            tree::set(&mut entry, "certificate.acme.eab_key", stored_secret());
        }
        Ok(entry)
    },
    write: |job, entry| send(job, cluster_settings::change_https, &entry),
};

pub(super) const WEB_PUSH: Single = Single {
    key: "web_push",
    permission: Permission::ManageCluster,
    whole: &[],
    show: |site| {
        let mut entry = get(site, cluster_settings::show_web_push, fields_of::<api::ChangeWebPush>())?;
        let state = site.replica.state();
        mark_proxy_password(&mut entry, "", state.cluster_settings().web_push.route.proxy.as_ref());
        Ok(entry)
    },
    write: |job, entry| send(job, cluster_settings::change_web_push, &entry),
};

pub(super) const SITES: Single = Single {
    key: "sites",
    permission: Permission::ManageCluster,
    whole: &[],
    show: |site| get(site, cluster_settings::show_sites, fields_of::<api::ChangeSites>()),
    write: |job, entry| send(job, cluster_settings::change_sites, &entry),
};

impl Section for Single {
    fn key(&self) -> &'static str {
        self.key
    }

    fn permission(&self) -> Permission {
        self.permission
    }

    fn naming_fields(&self) -> &'static [&'static str] {
        &[]
    }

    fn names(&self, _: &Site) -> Vec<String> {
        vec![String::new()]
    }

    fn show(&self, site: &Site, _: &str) -> Result<Option<Value>, Failure> {
        let mut entry = (self.show)(site)?;
        tree::remove_nulls(&mut entry);
        Ok(Some(entry))
    }

    fn omitted(&self, _: &Value) -> Omitted {
        // A document from before the policy had this setting must not turn it off.
        Omitted::kept(&["protect_admins"]).whole(self.whole)
    }

    fn write(&self, job: &Job<'_>, entry: Value) -> Written {
        (self.write)(job, entry)
    }
}

pub(super) struct Roles;

impl Section for Roles {
    fn key(&self) -> &'static str {
        "role"
    }

    fn permission(&self) -> Permission {
        Permission::ManagePolicy
    }

    fn names(&self, _: &Site) -> Vec<String> {
        Role::iter().map(|role| role.into_str().to_owned()).collect()
    }

    fn show(&self, site: &Site, name: &str) -> Result<Option<Value>, Failure> {
        Ok(Role::iter().find(|role| role.into_str() == name).map(|role| {
            let shown = json!(roles::shape(site.replica.state().policy(), role));
            let mut entry = tree::settings_of(shown, fields_of::<api::ChangeRole>());
            entry["name"] = name.into();
            entry
        }))
    }

    fn write(&self, job: &Job<'_>, mut entry: Value) -> Written {
        if self.show(job.site, job.name)?.is_none() {
            return Err(Failure::field(
                "name",
                msg::does_not_exist(),
                msg::use_one_of(self.names(job.site).join(", ")),
            ));
        }
        tree::remove(&mut entry, "name");
        send(job, roles::change, &entry)
    }
}

/// The settings that a handler shows. These handlers answer all readers alike, so the actor does not matter.
pub(super) fn get<Res: Serialize>(
    site: &Site,
    handler: impl AsyncFnOnce(Call<Nothing>) -> Answer<Res>,
    request_fields: &[&str],
) -> Result<Value, Failure> {
    let reader = Actor::Visitor {
        source: std::net::Ipv6Addr::UNSPECIFIED.into(),
    };
    let reply = wait(handler(Call::internal(site, reader, Nothing, &[], "")))?;
    Ok(tree::settings_of(json!(reply.into_body()), request_fields))
}

/// Passes an entry to a handler. Lockouts are checked only once, after all changes.
pub(super) fn send<Req: DeserializeOwned, Res>(
    job: &Job<'_>,
    handler: impl AsyncFnOnce(Call<Req>) -> Answer<Res>,
    entry: &Value,
) -> Written {
    let call = Call::internal(job.site, job.actor, tree::parse(entry)?, &[job.name], "allow_lockout=1");
    wait(handler(call)).map(|_| None)
}
