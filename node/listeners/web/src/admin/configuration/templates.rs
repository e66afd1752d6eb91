//! The message templates that replace built-in ones.

use quorate_api::{Nothing, SetText};
use quorate_core::{Actor, MessageText, Permission};
use quorate_message::msg;
use serde_json::{Value, json};

use super::sections::{Job, Section, Written};
use super::{tree, wait};
use crate::admin::texts;
use crate::call::Call;
use crate::failure::Failure;
use crate::site::Site;

/// A template is named as in its URL: `email.invitation/de`.
pub(super) struct Templates;

impl Section for Templates {
    fn key(&self) -> &'static str {
        "template"
    }

    fn permission(&self) -> Permission {
        Permission::ManageGateways
    }

    fn naming_fields(&self) -> &'static [&'static str] {
        &["name", "language"]
    }

    fn names(&self, site: &Site) -> Vec<String> {
        site.replica.state().texts().map(|text| name_of(text)).collect()
    }

    fn show(&self, site: &Site, name: &str) -> Result<Option<Value>, Failure> {
        Ok(site
            .replica
            .state()
            .texts()
            .find(|text| name_of(text) == name)
            .map(|text| {
                let mut entry = json!(SetText {
                    subject: text.subject.to_string(),
                    text: text.text.to_string()
                });
                entry["name"] = text.purpose.name_on(text.channel).into();
                entry["language"] = json!(text.language);
                entry
            }))
    }

    fn defaults(&self, _: &Site, _: &str) -> Result<Option<Value>, Failure> {
        Ok(Some(json!({})))
    }

    fn complete(&self, entry: &mut Value) {
        if let Some(Value::String(language)) = entry.get_mut("language") {
            *language = language.trim().to_ascii_lowercase().replace('_', "-");
        }
    }

    fn write(&self, job: &Job<'_>, mut entry: Value) -> Written {
        let name: String = tree::take(&mut entry, "name")?.unwrap_or_default();
        let language: String = tree::take(&mut entry, "language")?.unwrap_or_default();
        let call = Call::internal(job.site, job.actor, tree::parse(&entry)?, &[&name, &language], "");
        let stored = wait(texts::set(call))
            .map_err(|failure| failure.renaming("channel", "name"))?
            .into_body();
        // Under another spelling, it would count as unlisted.
        match self.show(job.site, job.name)? {
            Some(_) => Ok(None),
            None => Err(Failure::field(
                "name",
                msg::is_invalid(),
                msg::use_one_of(stored.name()),
            )),
        }
    }

    fn is_prunable(&self, _: &Site, _: &str) -> bool {
        true
    }

    fn delete(&self, site: &Site, actor: Actor, name: &str) -> Result<(), Failure> {
        let segments = Vec::from_iter(name.split('/'));
        wait(texts::remove(Call::internal(site, actor, Nothing, &segments, ""))).map(drop)
    }
}

fn name_of(text: &MessageText) -> String {
    format!("{}/{}", text.purpose.name_on(text.channel), text.language)
}
