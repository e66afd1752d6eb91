//! A failed password reset in a sentence.

use quorate_analysis::diagnosis::ResetProblem;

use crate::prelude::*;

/// What happened; then what to do, and who can.
pub(super) fn words(visit: &Visit, problem: ResetProblem) -> (Text, (Text, Text)) {
    let again = (t("Start the password reset again."), t("The user"));
    let administrator = (
        t("Identify the caller, and ask an administrator to fix this or to set a new password."),
        t("An administrator"),
    );
    let pin = (
        t("Check the spam folder or the phone, and enter the newest PIN in the browser that requested it."),
        t("The user"),
    );
    let password = (t("Choose a different password."), t("The user"));
    let temporary = (
        t("Identify the caller and issue a temporary code. The user then starts the reset again."),
        t("The helpdesk"),
    );
    match problem {
        ResetProblem::NotServed(id) => (
            t("No PIN was sent for the password reset: the reset profile {name} does not include this user.")
                .with("name", visit.state().reset_profile(id).map(|it| &it.name)),
            administrator,
        ),
        ResetProblem::NotFound => (
            t(
                "No PIN was sent for the password reset: the name was not found, or several users share the email address.",
            ),
            again,
        ),
        ResetProblem::NoDirectory => (
            t("No PIN was sent for the password reset: a directory did not answer, or does not allow password resets."),
            administrator,
        ),
        ResetProblem::NoAddress => (
            t("No PIN was sent for the password reset: the user has no usable address for it."),
            administrator,
        ),
        ResetProblem::Replaced => (
            t("No PIN was sent for the password reset: the account was deleted and recreated in the directory."),
            administrator,
        ),
        ResetProblem::Barred => (
            t("No PIN was sent for the password reset: the account was locked, disabled or without a password."),
            administrator,
        ),
        ResetProblem::Limited => (
            t("No PIN was sent for the password reset: the daily limit was reached."),
            administrator,
        ),
        ResetProblem::CaptchaFailed => (t("No PIN was sent for the password reset: the CAPTCHA failed."), again),
        ResetProblem::NoGateway => (
            t("No message gateway could send the code for the password reset."),
            administrator,
        ),
        ResetProblem::WrongCodes(n) => (
            t("Wrong PINs or codes entered in the password reset: {count}.").with("count", n),
            pin,
        ),
        ResetProblem::Expired => (t("The password reset timed out."), again),
        ResetProblem::NoFactor => (
            t("The PIN was correct, but the user has no other factor to confirm the password reset."),
            temporary,
        ),
        ResetProblem::UnfitPassword => (
            t("The new password that the user chose violates a password rule."),
            password,
        ),
        ResetProblem::DirectoryRefused => (
            t(
                "The directory did not accept the user’s new password. Its rules or the service account’s permissions may prevent it.",
            ),
            administrator,
        ),
        ResetProblem::DirectorySilent => (
            t("The directory has not confirmed the user’s new password. It may or may not have changed."),
            again,
        ),
        ResetProblem::AwaitsPin => (
            t("A PIN was sent for a password reset, and the user has not entered it."),
            pin,
        ),
        ResetProblem::Unfinished => (
            t("The user entered the correct PIN and has not finished the password reset."),
            again,
        ),
    }
}
