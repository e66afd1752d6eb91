//! Reset profiles: who can reset a forgotten password at a portal, and how.

mod gaps;

use quorate_api::ResetProfile;
use quorate_core::{Channel, ConfiguredKind, ResetProfileSettings};
use quorate_ui::words;
use serde_json::json;

use crate::objects::{Hooks, Kind, Titles, review};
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
        overview: |visit, profile| {
            Box::pin(async { Ok(gaps::of_saved(visit, profile).and(addresses(visit, profile))) })
        },
        question: |visit, profile, request| {
            Box::pin(async move { Ok(review::question(gaps::of_request(visit, profile, request))) })
        },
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
    let is_offered = !shown.is_empty();
    Card::new(t("Public addresses"))
        .part(Html::all(shown))
        .only_if(is_offered)
}

fn fields(visit: &Visit, profile: Option<&ResetProfile>) -> Vec<Field> {
    let (state, usual) = (visit.state(), ResetProfileSettings::default());
    let named = |name: &str| (name.to_owned(), name.text());
    let channels = [Channel::Email, Channel::Sms].map(|it| (it.into_str(), words::kind(it.code_kind())));
    let gateways = state.gateways().map(|it| named(&it.name));
    let gateway = Field::choice("gateway", t("Message gateway"), gateways).or_none(t("All"));
    let enabled = Vec::from_iter(state.directories().filter(|it| it.enabled).map(|it| &*it.name));
    let mut people = vec![
        Field::switch("local_users", t("Local users")).initially(usual.local_users),
        Field::picks(
            "directories",
            t("Directories"),
            state.directories().map(|it| named(&it.name)),
        )
        .initially(enabled)
        .hint(t(
            "Searched in this order. Each directory must use TLS and allow resets.",
        )),
    ];
    people.extend(allow_resets(visit, profile.is_none()));
    people.extend([
        Field::switch("require_factor", t("Only users who have a factor"))
            .initially(true)
            .hint(t(
                "Otherwise, users without a factor need only their mailbox or mobile number.",
            )),
        Field::choices("portals", t("Portals"), state.portals().map(|it| named(&it.name)))
            .if_empty(json!([]))
            .hint(t("If you select none, all portals offer this profile.")),
        super::captchas::field(visit),
    ]);
    let only_sms = gaps::can_send(&state, Channel::Sms) && !gaps::can_send(&state, Channel::Email);
    let usual_channel = if only_sms { Channel::Sms } else { usual.channel };
    let message = vec![
        Field::choice("channel", t("Channel"), channels).initially(usual_channel.into_str()),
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
    // After the form was sent, the warnings about it say the same.
    let missing = gaps::of_cluster(visit).only_if(profile.is_none() && !visit.is_post);
    vec![
        Field::part(missing),
        Field::line("name", t("Name")).required(),
        Field::group(t("Users"), people),
        Field::group(t("PIN"), message),
        Field::folded(t("Limits"), limits),
    ]
}

/// The switch of the directories' own forms, if one of them has it off and the visitor may change that.
fn allow_resets(visit: &Visit, is_new: bool) -> Option<Field> {
    let (state, directories) = (visit.state(), &visit.services.administrator.directories);
    let lacking = state.directories().filter(|it| !directories.allows_resets(it));
    let lacking = Vec::from_iter(lacking.map(|it| &it.name));
    if lacking.is_empty() || !visit.may(Permission::ManageDirectories) {
        return None;
    }
    let hint = vec![
        t("Turns this setting on in those of the selected directories that lack it: {names}.")
            .with("names", Text::list(lacking)),
        t("The service account then sets passwords, for administrators and for users of a reset profile."),
    ];
    let switch = Field::switch("allow_resets", t("Allow password resets")).hint(Text::Joined(hint, " "));
    // Saving an existing profile must not undo a decision that was made in the directory.
    Some(if is_new {
        switch.initially(true)
    } else {
        switch.without_default()
    })
}
