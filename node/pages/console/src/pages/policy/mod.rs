//! The policy for all logins.

use quorate_api::{Endpoint, Policy, Previewed};
use serde::{Serialize, de::DeserializeOwned};

use crate::objects::change;
use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page("/policy", Permission::ReadConfiguration, policy)
        .dangerous("/policy", Permission::ManagePolicy, policy)
        .ask("/policy/try", Permission::ManagePolicy, policy)
}

async fn policy(visit: Visit) -> Outcome {
    let mut policy = visit.api(SHOW_POLICY).call().await?;
    // Saving the form must not turn the organisation's name into a setting of the policy.
    policy.issuer = visit.state().policy().issuer.as_deref().unwrap_or_default().to_owned();
    let lead = t("These settings apply to all logins, unless an application overrides them.");
    let page = Page::new(t("Policy")).lead(lead);
    edit(&visit, page, fields(&policy), &policy, CHANGE_POLICY).await
}

/// Shows, previews or saves a part of the policy, as the request says.
pub(crate) async fn edit<Req, Res: Serialize + DeserializeOwned>(
    visit: &Visit,
    page: Page,
    mut fields: Vec<Field>,
    current: &Res,
    endpoint: Endpoint<Req, Previewed<Res>>,
) -> Outcome {
    let (may, previewed) = (visit.may(Permission::ManagePolicy), visit.path().strip_suffix("/try"));
    let address = previewed.unwrap_or(visit.path());
    fields.extend(may.then(|| change::undo_field(None)));
    let form = Form::new(visit, address, t("Save"), fields).showing(current);
    let form = form.button(t("Preview impact"), format!("{address}/try")).editable(may);
    if !visit.is_post {
        return visit.show(page.part(form));
    }

    let effect = match form.read() {
        Ok(request) if previewed.is_some() => change::preview(visit, endpoint, request).await.map(Some),
        Ok(request) => change::send(visit, endpoint, request).await.map(|_| None),
        Err(refused) => Err(refused),
    };
    match effect {
        Ok(None) => change::saved(visit, address),
        Ok(Some(whom)) => visit.show(page.part(form.part(whom))),
        Err(refused) => visit.show(page.part(form.refused_beside(&refused, current))),
    }
}

/// What an application can set for itself.
pub(crate) fn code_fields() -> Vec<Field> {
    vec![
        Field::number("max_code_failures", t("Wrong codes before lockout")),
        Field::duration("lock_ms", t("Lockout duration")),
        Field::number("totp_window", t("TOTP window")).hint(t("Timesteps accepted before and after the current one.")),
        Field::number("hotp_look_ahead", t("HOTP look-ahead")).hint(t("The number of codes that a token can skip.")),
        Field::duration("challenge_ms", t("Challenge timeout")),
    ]
}

/// The choice of whether a password alone may enrol a first factor. Once it is made, it cannot be left open again.
pub(crate) fn password_enrolment_field(may_stay_open: bool) -> Field {
    let open = may_stay_open.then(|| ("", t("Not set (each application decides)")));
    let choices = [
        ("false", t("No, require an invitation")),
        ("true", t("Yes, where the application allows it")),
    ];
    let label = t("Allow enrolling a first factor with only a password");
    let hint = t("Without an invitation, anyone who steals a new user’s password can enrol their own phone.");
    Field::choice("password_enrolment", label, open.into_iter().chain(choices))
        .hint(hint)
        .by_default(if may_stay_open { "" } else { "false" })
}

/// The warning for a portal or an application that enrols by password, while the policy has not decided that.
pub(crate) fn password_enrolment_warning(visit: &Visit) -> Option<Notice> {
    let state = visit.state();
    (state.policy().password_enrolment.is_none() && state.lets_password_enrol()).then(|| {
        let advice = t("To require an invitation or explicitly allow this, set “{setting}” in the policy.");
        let risk = t("Users who have never had a factor can enrol one with only their password.");
        Notice::warning(risk)
            .part(advice.with("setting", t("Allow enrolling a first factor with only a password")))
            .part(Link::new(t("Policy"), "/policy"))
    })
}

/// Once the choice is made, it cannot be left open again.
fn protection_field(policy: &Policy) -> Field {
    let open = policy.protect_admins.is_none().then(|| ("", t("Not set")));
    let choices = open.into_iter().chain([("true", t("Yes")), ("false", t("No"))]);
    let hint = t("Covers passwords, tokens and the admin role. Admins can still disable each other and end sessions.");
    Field::choice(
        "protect_admins",
        t("Only super admins can change other admins"),
        choices,
    )
    .hint(hint)
    .by_default(if policy.protect_admins.is_none() { "" } else { "false" })
}

/// What is wrong and what to do, while there are admins and the policy has not decided whether to protect them.
pub(crate) fn unprotected_admins(visit: &Visit) -> Option<(Text, Text)> {
    (visit.may(Permission::ReadConfiguration) && visit.state().has_unprotected_admins()).then(|| {
        let advice = t("To prevent or explicitly allow this, set “{setting}” in the policy.");
        let advice = advice.with("setting", t("Only super admins can change other admins"));
        (t("Admins can change other admins’ passwords and tokens"), advice)
    })
}

pub(crate) fn unprotected_admins_warning(visit: &Visit) -> Option<Notice> {
    let (risk, advice) = unprotected_admins(visit)?;
    Some(
        Notice::warning(risk)
            .part(advice)
            .part(Link::new(t("Policy"), "/policy")),
    )
}

pub(super) fn fields(policy: &Policy) -> Vec<Field> {
    let pins = [
        ("off", t("No one")),
        ("if_set", t("Users who have a PIN")),
        ("required", t("Everyone")),
    ];
    let mut codes = code_fields();
    codes.push(Field::choice("pins", t("Who must enter a PIN before every code"), pins));
    let sent = vec![
        Field::number("sends_per_user", t("Daily messages per user")),
        Field::number("sends_per_prefix", t("Daily messages per number prefix")),
        Field::duration("sent_code_ms", t("Lifetime of sent codes")),
        Field::duration("advance_code_ms", t("Lifetime of codes sent in advance")).if_empty(0).hint(t(
            "For users with poor reception: after each login with an SMS or email code, the next code is sent at once. Leave empty to turn this off.",
        )),
        Field::switch("notify_users", t("Email users about password resets and changed factors")),
    ];
    let passwords = vec![
        Field::number("min_chars", t("Minimum length")),
        Field::number("passphrase_chars", t("Passphrase length")).hint(t(
            "From this length, no particular kinds of character are required. 0 turns this off.",
        )),
        Field::number("history", t("Recent passwords that cannot be reused")),
        Field::number("max_age_days", t("Password expiry in days")).hint(t("0 means never.")),
        Field::switch("upper", t("Require an upper-case letter")),
        Field::switch("lower", t("Require a lower-case letter")),
        Field::switch("digit", t("Require a digit")),
        Field::switch("special", t("Require a special character")),
        Field::switch("not_the_name", t("Must not contain the user’s name")),
        Field::switch("not_common", t("Must not be a common password")),
    ];
    let mut passwords = Field::all_under("passwords", passwords);
    passwords.push(
        Field::switch("keep_nt_hashes", t("Store NT hashes for MS-CHAPv2")).hint(t(
            "Applies to passwords that are set from now on. An NT hash is as sensitive as the password.",
        )),
    );
    let names =
        vec![
        Field::line("issuer", t("Issuer")).without_default().if_empty("").hint(t(
            "The name that authenticator apps show above the codes. Leave empty to use the name under Appearance.",
        )),
        Field::entries("local_domain.aliases", t("Domains that local users can enter")).hint(t("One per line.")),
    ];
    let factors = vec![
        password_enrolment_field(policy.password_enrolment.is_none()),
        Field::switch(
            "invite_at_sign_in",
            t("Email an invitation to users who sign in without one"),
        )
        .hint(t(
            "Leave this off if the password also opens the mailbox, or lets users change their email address.",
        )),
        Field::number("reminders", t("Reminders per invitation")).hint(t("0 means never.")),
        Field::number("reminder_days", t("Days between reminders")),
        Field::duration("address_wait_ms", t("Waiting period for changed addresses"))
            .if_empty(0)
            .hint(t(
                "After a phone number or email address changes in a directory, it receives no codes for this long.",
            )),
        Field::line("default_country", t("Default country code"))
            .example("49")
            .if_empty(""),
    ];
    let idle_limit = Field::duration("idle_limit_ms", t("Idle limit")).if_empty(0).hint(t(
        "Users who have not logged in for this long are warned, and then disabled.",
    ));
    let sections = vec![
        Field::group(t("New factors"), factors),
        Field::group(t("Codes"), codes),
        Field::group(t("Unused accounts"), vec![idle_limit]),
        Field::group(t("Administrators"), vec![protection_field(policy)]),
        Field::folded(t("Sent codes"), sent),
        Field::folded(t("Local passwords"), passwords),
        Field::folded(t("Names"), names),
    ];
    let defaults = quorate_web::shown_policy(&quorate_core::Policy::default());
    Field::stating_initial_values(sections, &serde_json::json!(defaults))
}
