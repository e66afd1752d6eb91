//! The appearance of pages and emails, which has no endpoint of its own.

use data_encoding::{BASE64, HEXLOWER_PERMISSIVE};
use quorate_api::FieldProblem;
use quorate_core::{Appearance, Permission};
use quorate_message::msg;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::sections::{Job, Written};
use super::singles::Single;
use super::{tree, wait};
use crate::failure::Failure;

pub(super) const APPEARANCE: Single = Single {
    key: "appearance",
    permission: Permission::ManagePolicy,
    whole: &[""],
    show: |site| Ok(show(Appearance::clone(site.replica.state().appearance()))),
    write,
};

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Settings {
    name: Option<Box<str>>,
    helpdesk: Option<Box<str>>,
    /// In Base64.
    logo: Option<String>,
    /// `#rrggbb`.
    accent: Option<String>,
    languages: Option<Box<[Box<str>]>>,
    default_language: Option<Box<str>>,
}

fn show(stored: Appearance) -> Value {
    json!(Settings {
        name: stored.name,
        helpdesk: stored.helpdesk,
        logo: stored.logo.map(|bytes| BASE64.encode(&bytes)),
        accent: stored
            .accent
            .map(|rgb| format!("#{}", HEXLOWER_PERMISSIVE.encode(&rgb))),
        languages: stored.languages,
        default_language: stored.default_language,
    })
}

fn write(job: &Job<'_>, entry: Value) -> Written {
    let asked: Settings = tree::parse(&entry)?;
    let accent = asked.accent.as_deref().map(colour);
    let appearance = Appearance {
        name: asked.name,
        helpdesk: asked.helpdesk,
        // What is not Base64 is reported as an unsupported image.
        logo: asked
            .logo
            .map(|text| BASE64.decode(text.as_bytes()).unwrap_or_default().into()),
        accent: accent.flatten(),
        languages: asked.languages,
        default_language: asked.default_language,
        revision: job.site.replica.state().appearance().revision,
    };
    let set = wait(job.site.administrator.settings.set_appearance(job.actor, appearance)).map_err(Failure::from);
    if accent == Some(None) {
        let mut errors = set.err().map(|it| it.problem.errors).unwrap_or_default();
        errors.push(FieldProblem::new(
            "accent",
            msg::has_invalid_format(),
            msg::expected_in_body("#rrggbb"),
        ));
        return Err(Failure::invalid(errors));
    }
    set.map(|()| None)
}

fn colour(text: &str) -> Option<[u8; 3]> {
    HEXLOWER_PERMISSIVE
        .decode(text.strip_prefix('#')?.as_bytes())
        .ok()?
        .try_into()
        .ok()
}
