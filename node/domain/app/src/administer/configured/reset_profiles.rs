//! Profiles for password resets.

use quorate_core::{
    ApplicationId, ApplicationSettings, Change, Channel, ClientId, ClientSettings, CodeKinds, Configured, DirectoryId,
    Factor, OwnRules, ResetProfileId, ResetProfileSettings, State, limits,
};
use quorate_message::msg;

use super::portals::free_name;
use super::{ConfiguredObjects, Edit};
use crate::clients::fields::Draft;
use crate::ports::WrittenText;

/// The client and the application that prove the factors of resets.
const NAME: &str = "password-reset";

impl ConfiguredObjects {
    /// Checks a reset profile against its directories and message gateways. The first profile also creates the client and
    /// the application of resets. `allowed` are the directories in which the same edit turns resets on.
    pub fn complete_reset_profile(&self, edit: &mut Edit<ResetProfileId>, allowed: &[DirectoryId]) {
        self.check_reset_profile(&mut edit.draft, allowed);
        if edit.is_new() {
            edit.before.extend(missing_client(&self.submitter.state()));
        }
    }

    /// Adds to the errors of a draft what only the adapters of directories and gateways can tell.
    fn check_reset_profile(
        &self,
        Draft { settings, errors }: &mut Draft<ResetProfileSettings>,
        allowed: &[DirectoryId],
    ) {
        let state = self.submitter.state();
        for directory in settings.directories.iter().filter_map(|id| state.directory(*id)) {
            if !self.directories.allowed(directory).reset_passwords && !allowed.contains(&directory.id) {
                let hint = msg::allow_resets_in_directory(&directory.name);
                errors.add("directories", msg::has_directory_without_resets(), hint);
            }
        }
        let own_or = |own: &str, valid: &str| if own.is_empty() { valid } else { own }.to_owned();
        let written = WrittenText {
            purpose: quorate_core::TextPurpose::ResetCode,
            channel: settings.channel,
            language: "en".to_owned(),
            subject: match settings.channel {
                Channel::Email => own_or(&settings.subject, NAME),
                Channel::Sms | Channel::Voice => String::new(),
            },
            text: own_or(&settings.message, "{code}"),
        };
        for error in self.notifier.check_text(&written).err().unwrap_or_default() {
            errors.add(error.field.replace("text", "message"), error.problem, error.hint);
        }
    }
}

fn missing_client(state: &State) -> Vec<Change> {
    if state.client(ClientId::RESET).is_some() {
        return Vec::new();
    }
    let is_free = |name: &str| state.client_by_name(name).is_none() && state.application_by_name(name).is_none();
    let name = free_name(NAME, is_free);
    let application = ApplicationId::RESET.create(ApplicationSettings {
        name: name.as_str().into(),
        factors: [Factor::Code(CodeKinds::CARRIED_OR_PASSKEY)].into(),
        own: OwnRules {
            challenge_ms: Some(limits::CHALLENGE_MS_MAX),
            ..OwnRules::default()
        },
        ..ApplicationSettings::default()
    });
    let client = ClientId::RESET.create(ClientSettings::of_pages(&name, "portal", ApplicationId::RESET));
    match state.application(ApplicationId::RESET) {
        Some(_) => vec![client],
        None => vec![application, client],
    }
}
