//! Reset profiles: who can reset a forgotten password at a portal, and how.

use quorate_api::ResetProfile;
use quorate_core::{Channel, ConfiguredKind, ResetProfileSettings};
use quorate_ui::words;
use serde_json::json;

use crate::objects::{Hooks, Kind, Titles};
use crate::prelude::*;

pub(super) static RESET_PROFILES: Kind<ResetProfile> = Kind {
    stored: ConfiguredKind::ResetProfile,
    titles: Titles {
        list: t("Password reset"),
        lead: t("Users request a PIN at a portal, choose a new password, and confirm it with another factor."),
        add: t("Add a reset profile"),
        created: t("Reset profile created"),
        changed: t("Reset profile changed"),
        disabled: t("Reset profile disabled"),
        enabled: t("Reset profile enabled"),
        deleted: t("Reset profile deleted"),
    },
    columns: &[(t("Users"), people), (t("Channel"), channel)],
    fields,
    hooks: Hooks {
        overview: |visit, profile| Box::pin(async { Ok(addresses(visit, profile)) }),
        ..Hooks::NONE
    },
};

fn people(_: &Visit, profile: &ResetProfile) -> Text {
    let local = profile.local_users.then_some(t("Local users"));
    let directories = profile.directories.iter().map(ToText::text);
    Text::list(local.into_iter().chain(directories))
}

fn channel(_: &Visit, profile: &ResetProfile) -> Text {
    Text::list(
        profile
            .channel
            .parse::<Channel>()
            .ok()
            .map(|it| words::kind(it.code_kind())),
    )
}

fn addresses(visit: &Visit, profile: &ResetProfile) -> Html {
    let (state, id) = (visit.state(), profile.id.as_str());
    let offering = state
        .portals()
        .filter(|portal| state.reset_profiles_at(portal.id).any(|it| it.id.to_string() == id));
    let shown =
        Vec::from_iter(offering.map(|it| Shown::new(it.name.text(), &format!("{}/reset?profile={id}", it.url))));
    match shown.is_empty() {
        true => Notice::warning(t("No portal offers this profile.")).html(),
        false => Card::new(t("Public addresses")).part(Html::all(shown)).html(),
    }
}

fn fields(visit: &Visit, _: Option<&ResetProfile>) -> Vec<Field> {
    let (state, usual) = (visit.state(), ResetProfileSettings::default());
    let named = |name: &str| (name.to_owned(), name.text());
    let channels = [Channel::Email, Channel::Sms].map(|it| (it.into_str(), words::kind(it.code_kind())));
    let gateways = state.gateways().map(|it| named(&it.name));
    let gateway = Field::choice("gateway", t("Message gateway"), gateways).or_none(t("All"));
    let people = vec![
        Field::switch("local_users", t("Local users")).initially(usual.local_users),
        Field::picks(
            "directories",
            t("Directories"),
            state.directories().map(|it| named(&it.name)),
        )
        .hint(t(
            "Searched in this order. Each directory must use TLS and allow resets.",
        )),
        Field::switch("require_factor", t("Only users who have a factor")).hint(t(
            "Otherwise, users without a factor need only their mailbox or mobile number.",
        )),
        Field::choices("portals", t("Portals"), state.portals().map(|it| named(&it.name)))
            .if_empty(json!([]))
            .hint(t("If you select none, all portals offer this profile.")),
        super::captchas::field(visit),
    ];
    let message = vec![
        Field::choice("channel", t("Channel"), channels),
        gateway.if_empty(""),
        Field::line("subject", t("Subject")).if_empty(""),
        Field::area("message", t("Text")).if_empty("").hint(t(
            "<%TOKEN%> is replaced by the code. Leave empty to use a message in each user’s language.",
        )),
    ];
    let limits = vec![
        Field::duration("expiry_s", t("PIN lifetime")).initially(usual.expiry_s),
        Field::duration("code_expiry_s", t("Time limit for the second code")).initially(usual.code_expiry_s),
        Field::number("per_user", t("Daily resets per user")).initially(usual.per_user),
        Field::number("per_address", t("Daily resets per IP address")).initially(usual.per_address),
    ];
    vec![
        Field::line("name", t("Name")).required(),
        Field::group(t("Users"), people),
        Field::group(t("PIN"), message),
        Field::folded(t("Limits"), limits),
    ]
}
