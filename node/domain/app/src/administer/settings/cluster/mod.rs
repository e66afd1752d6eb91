//! The settings that all nodes share. Each new value has the revision of the one that it replaces. Its sealed field is
//! filled in here, from the secret that was typed or else from the stored one.

mod https;
pub mod syntax;

use quorate_address::{MailAddress, url};
use quorate_core::change::SetClusterSetting;
use quorate_core::cluster_settings::{BackupSchedule, Route, S3, Sites, Storage, WebPush};
use quorate_core::{Actor, Change, Sealed};
use quorate_message::msg;
use quorate_seal::Field;
use quorate_tls_profile::read_authorities;

use super::GlobalSettings;
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;
use crate::limits;

impl GlobalSettings {
    /// Replaces the backup schedule.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_backup_schedule(
        &self,
        actor: Actor,
        mut schedule: BackupSchedule,
        secret: Option<&str>,
    ) -> Result<(), AdminError> {
        let mut errors = FieldErrors::default();
        match &mut schedule.storage {
            Storage::Directory(None) => {}
            Storage::Directory(Some(path)) => {
                let absolute = |path: &str| path.starts_with('/').then(|| path.to_owned());
                errors.normalise("storage.directory.path", path, "/mnt/backups/quorate", absolute);
            }
            Storage::S3(s3) => self.prepare_s3(s3, secret, &mut errors),
        }
        self.set_shared(actor, SetClusterSetting::Backup(schedule), errors)
            .await
    }

    /// Replaces the Web Push settings.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_web_push(&self, actor: Actor, mut push: WebPush) -> Result<(), AdminError> {
        let mut errors = FieldErrors::default();
        errors.normalise_list(
            "services",
            &mut push.services,
            "*.push.example.org",
            syntax::push_service,
        );
        errors.normalise_contact("contact", &mut push.contact);
        errors.normalise_route("", &mut push.route);
        self.set_shared(actor, SetClusterSetting::WebPush(push), errors).await
    }

    /// Replaces the settings for sites. A preferred site need not have a node yet.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_sites(&self, actor: Actor, mut sites: Sites) -> Result<(), AdminError> {
        let mut errors = FieldErrors::default();
        let site = |site: &str| url::is_host_name(site).then(|| site.to_owned());
        errors.normalise_list("preferred", &mut sites.preferred, "ankara", site);
        self.set_shared(actor, SetClusterSetting::Sites(sites), errors).await
    }

    async fn set_shared(
        &self,
        actor: Actor,
        new: SetClusterSetting,
        mut errors: FieldErrors,
    ) -> Result<(), AdminError> {
        errors.add_violations(new.check());
        errors.finish()?;
        self.submitter
            .administer(actor, vec![Change::SetClusterSetting(new)])
            .await
    }

    fn prepare_s3(&self, s3: &mut S3, secret: Option<&str>, errors: &mut FieldErrors) {
        errors.normalise("storage.s3.bucket", &mut s3.bucket, "s3://backups/quorate", |typed| {
            let url = format!("s3://{}", typed.strip_prefix("s3://").unwrap_or(typed));
            syntax::s3_folder(&url).map(|_| url)
        });
        errors.normalise(
            "storage.s3.endpoint",
            &mut s3.endpoint,
            "https://s3.example.org",
            |typed| syntax::s3_endpoint(typed).map(|_| url::web(typed)),
        );
        if let Some(region) = &mut s3.region {
            let word = |typed: &str| syntax::is_s3_word(typed).then(|| typed.to_owned());
            errors.normalise("storage.s3.region", region, "us-east-1", word);
        }
        errors.normalise("storage.s3.key_id", &mut s3.key_id, "quorate", key_id);
        errors.normalise_route("storage.s3.", &mut s3.route);
        let state = self.submitter.state();
        let stored = match &state.cluster_settings().backup.storage {
            Storage::S3(it)
                if it.endpoint == s3.endpoint && it.key_id == s3.key_id && it.route.has_same_servers(&s3.route) =>
            {
                Some(&it.secret)
            }
            _ => None,
        };
        match self.seal_or_keep(Field::S3Secret, secret.map(str::as_bytes), stored) {
            Some(sealed) => s3.secret = sealed,
            None => errors.add("storage.s3.secret", msg::is_missing(), None),
        }
    }

    /// The secret that was typed, or else the stored one.
    fn seal_or_keep(&self, field: Field, typed: Option<&[u8]>, stored: Option<&Sealed>) -> Option<Sealed> {
        let sealed = typed.map(|typed| self.submitter.reseal(field, 0, stored, typed));
        sealed.or_else(|| stored.cloned())
    }
}

fn key_id(typed: &str) -> Option<String> {
    typed
        .bytes()
        .all(|byte| byte.is_ascii_graphic())
        .then(|| typed.to_owned())
}

/// Returns the normal form of a text, or `None` if it is invalid.
type Parser = fn(&str) -> Option<String>;

impl FieldErrors {
    /// The error does not repeat the text, which may be a URL with a password.
    fn normalise(&mut self, field: &str, text: &mut String, example: &str, parse: Parser) {
        let problem = match parse(text.trim()) {
            _ if text.trim().is_empty() => msg::is_missing(),
            _ if text.len() > limits::SETTING_BYTES => msg::is_too_long(),
            Some(normal) if !normal.contains(char::is_control) => return *text = normal,
            _ => msg::has_invalid_format(),
        };
        self.add(field, problem, msg::use_format_of(example));
    }

    fn normalise_list(&mut self, field: &str, list: &mut Vec<String>, example: &str, parse: Parser) {
        for (place, text) in list.iter_mut().enumerate() {
            self.normalise(&format!("{field}[{place}]"), text, example, parse);
        }
        let mut seen = std::collections::BTreeSet::new();
        list.retain(|text| seen.insert(text.clone()));
    }

    fn normalise_contact(&mut self, field: &str, contact: &mut Option<String>) {
        if let Some(contact) = contact {
            let address = |typed: &str| Some(MailAddress::parse(typed).ok()?.as_str().to_owned());
            self.normalise(field, contact, "it@example.org", address);
        }
    }

    fn normalise_route(&mut self, prefix: &str, route: &mut Route) {
        match route.ca_pem.as_deref().map(read_authorities).transpose() {
            Ok(pem) => route.ca_pem = pem,
            Err(error) => self.add(format!("{prefix}ca_pem"), error.problem, error.hint),
        }
    }
}
