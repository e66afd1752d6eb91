//! Readiness in words.

use quorate_analysis::readiness::{ClientReadiness, Exclusion, Holdings, Obstacle};
use quorate_core::State;
use quorate_ui::words;

use crate::prelude::*;

/// The status of a client in its list. Users who have yet to enrol are no reason for a warning.
pub(crate) fn status(report: &ClientReadiness) -> Badge {
    let meant = report.can_log_in + report.blocked;
    let provisional: u64 = report.causes.iter().map(|cause| cause.provisional).sum();
    let tone = match report.causes.iter().all(|cause| cause.obstacle.is_routine()) {
        _ if report.defect.is_some() => return Badge(Tone::Bad, t("Cannot work")),
        _ if meant == 0 => return Badge(Tone::Neutral, t("No users")),
        true if report.can_log_in > 0 && provisional == 0 => Tone::Good,
        false if report.can_log_in == 0 => Tone::Bad,
        true | false => Tone::Warning,
    };
    let sentence = match provisional {
        0 => t("{n} of {total} can log in"),
        _ => t("{n} of {total} can log in, {count} only for now").with("count", provisional),
    };
    Badge(tone, sentence.with("n", report.can_log_in).with("total", meant))
}

/// The cause, and below it the tokens that would do.
pub(super) fn explained(state: &State, obstacle: Obstacle) -> Html {
    let accepted = Html::all(accepted(obstacle).map(|it| it.within("muted")));
    cause(state, obstacle).html().and(accepted)
}

/// The tokens that would do, for a user who has others.
pub(crate) fn accepted(obstacle: Obstacle) -> Option<Text> {
    match obstacle {
        Obstacle::Token(Holdings::OnlyPasskeys | Holdings::OtherTokens, kinds) if !kinds.is_empty() => {
            Some(t("Accepted here: {kinds}").with("kinds", Text::list(kinds.iter().map(words::kind))))
        }
        _ => None,
    }
}

/// A sentence that fits one user and many.
pub(crate) fn cause(state: &State, obstacle: Obstacle) -> Text {
    let application = |text: Text, id| text.with("name", state.application(id).map(|it| it.name.text()));
    let directory = |text: Text, id| text.with("name", state.directory(id).map(|it| it.name.text()));
    let upstream = |text: Text, id| text.with("name", state.upstream(id).map(|it| it.name.text()));
    let profile = |text: Text, id| text.with("name", state.tls_profile(id).map(|it| it.name.text()));
    match obstacle {
        Obstacle::Token(Holdings::NeverEnrolled, _) => t("No token is enrolled yet."),
        Obstacle::Token(Holdings::Nothing, _) => t("All tokens are lost, disabled or not verified."),
        Obstacle::Token(Holdings::OnlyPasskeys, _) => t("Only a passkey is enrolled, and it cannot be used here."),
        Obstacle::Token(Holdings::OtherTokens, _) => t("A token that is accepted here is missing."),
        Obstacle::Token(Holdings::RejectedPasskey, _) => t("No enrolled passkey meets the passkey policy."),
        Obstacle::NoGateway(channel) => {
            t("No message gateway can send: {kind}.").with("kind", words::kind(channel.code_kind()))
        }
        Obstacle::NoPassword => t("No password is set."),
        Obstacle::PasswordDue => t("The password must be changed, and this client cannot ask for a new one."),
        Obstacle::NoPin => t("The policy requires a PIN, and none is set."),
        Obstacle::SelfEnrolled => t("Tokens that were enrolled after a weaker login do not count here."),
        Obstacle::Unconfirmed => t("The credentials are not confirmed for the role."),
        Obstacle::SameChannel => t("Codes go only to the address that was used to reset the password."),
        Obstacle::NoApprover(id) => application(t("The application {name} has too few approvers."), id),
        Obstacle::MfaRequired(id) => application(
            t("Two factors are required, but the application {name} asks for one."),
            id,
        ),
        Obstacle::NoStepUpPrompt(id) => application(
            t("The application {name} needs an extra factor, and the client cannot ask for it."),
            id,
        ),
        Obstacle::ApplicationDisabled(id) => application(t("The application {name} is disabled."), id),
        Obstacle::TooManyGroups(id) => directory(t("The directory {name} reports more groups than are stored."), id),
        Obstacle::DirectoryDisabled(id) => directory(t("The directory {name} is disabled."), id),
        Obstacle::NoMschap(Some(id)) => directory(t("The directory {name} cannot check MS-CHAPv2."), id),
        Obstacle::NoMschap(None) => t("MS-CHAPv2 needs a local password that was set while NT hashes are stored."),
        Obstacle::NoChap => t("CHAP needs an upstream to check the password."),
        Obstacle::PasswordUnchecked => t("The device is set to check passwords, but cannot see them with this method."),
        Obstacle::NothingToProve => t("The device checks the password, and the application asks for nothing else."),
        Obstacle::UpstreamUntrusted(id) => upstream(t("The upstream {name} may not check super admins."), id),
        Obstacle::UpstreamDisabled(id) => upstream(t("The upstream {name} is disabled."), id),
        Obstacle::NoPeerCas(id) => profile(t("The TLS profile {name} has no CAs for client certificates."), id),
        Obstacle::TlsProfileDisabled(id) => profile(t("The TLS profile {name} is disabled."), id),
        Obstacle::NoTlsProfile => t("The client’s methods need a TLS profile."),
        Obstacle::PortalDisabled(id) => {
            t("The portal {name} is disabled.").with("name", state.portal(id).map(|it| it.name.text()))
        }
        Obstacle::ClientDisabled => t("This client is disabled."),
    }
}

/// None for the console and users without a role, which needs no mention.
pub(super) fn exclusion(state: &State, exclusion: Exclusion) -> Option<Text> {
    Some(match exclusion {
        Exclusion::Account => t("This account is disabled."),
        Exclusion::Rule(id) => t("The rule {name} denies it.").with("name", state.rule(id).map(|it| it.name.text())),
        Exclusion::Restriction => t("The client requires other groups or another domain."),
        Exclusion::Role => return None,
    })
}
