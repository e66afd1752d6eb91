//! What a person would have to prove at a client now, and why. It starts with the circumstances of the last login.

use quorate_api::{AskedRule, Explanation, PlannedFactor, Shortfall, Strength};
use quorate_app::{RecentLogins, received_text};
use quorate_core::{ClientId, User, plan::Waiver};
use quorate_ui::words;
use serde_json::json;

use crate::limits;
use crate::pages::{applications, login};
use crate::prelude::*;
use crate::users;

pub(crate) fn routes(routes: Routes) -> Routes {
    let (path, permission) = ("/people/{id}/explain", Permission::ReadLogins);
    routes.page(path, permission, show).ask(path, permission, show)
}

async fn show(visit: Visit) -> Outcome {
    let user = users::of_path(&visit)?;
    let recent = login::recent(&visit, user.id, None, limits::LOGINS_PER_PAGE).await?;
    let form = form(&visit, &user, &recent);
    let lead = t("See what would happen to a login now. No one is logged in, and no code is used up.");
    let page = users::page_under(&user, t("Explain a login")).lead(lead);
    let explained = visit.api(EXPLAIN).form(&form).await;
    visit.show(match explained {
        Ok(explanation) => page.part(form).part(answer(&explanation)),
        Err(refused) if form.was_sent() => page.part(form.refused(&refused)),
        Err(_) => page.part(form),
    })
}

fn form(visit: &Visit, user: &User, recent: &RecentLogins) -> Form {
    let state = visit.state();
    // The helpdesk cannot read the clients' settings, so only their names may appear here.
    let clients = state.clients().filter(|it| it.id != ClientId::RESET);
    let mut names = Vec::from_iter(clients.map(|it| &*it.name));
    names.sort_unstable();
    let client = Field::choice("client", t("Client"), names.into_iter().map(|name| (name, name.text())));
    let strengths = ["mfa", "phr"].map(|name| (name, name.text()));
    let more = vec![
        Field::choice("requested", t("Strength that the client requests"), strengths).or_none(t("No step-up")),
        Field::line("nas_identifier", "NAS-Identifier".text()),
        Field::pairs("attributes", t("RADIUS attributes")).example("NAS-Port-Type = 5"),
    ];
    let fields = vec![
        Field::hidden("user", user.id),
        client.required(),
        Field::line("calling_station_id", t("User’s IP address")),
        Field::folded(t("More request details"), more),
    ];
    let last = recent.stories.first().map(|story| {
        let login = &story.login;
        json!({
            "client": state.client(login.client).map(|client| &client.name),
            "calling_station_id": login.facts.calling_station_id.as_deref().map(received_text),
            "nas_identifier": login.facts.nas_identifier.as_deref().map(received_text),
        })
    });
    Form::new(visit, format!("/people/{}/explain", user.id), t("Explain"), fields).showing(&last)
}

fn answer(explanation: &Explanation) -> Html {
    let rejections = explanation.refusals.iter().filter_map(|label| rejection(label));
    let verdict = match explanation.refusals.is_empty() {
        true if explanation.approval.is_some() => {
            Notice::good(t("This login would need approval after its factors are verified.")).html()
        }
        true if explanation.enrols => Notice::good(t("The user would enrol a first token during this login.")).html(),
        true => Notice::good(t("This login would be accepted with the factors below.")).html(),
        false => Html::all(rejections),
    };
    let rules = Table::new([t("Rule"), t("Result")], explanation.rules.iter().map(rule));
    let places = (!explanation.places.is_empty())
        .then(|| Facts::default().with(t("Locations"), Text::list(&explanation.places)));
    let rules = Card::new(t("Rules"))
        .part(Html::all(places))
        .part(rules.or(t("There are no rules, so the client’s own application applies.")));
    let factors = Table::new([t("Factor"), t("Status")], explanation.factors.iter().map(factor));
    let factors = Card::new(t("Application: {name}").with("name", &explanation.application))
        .part(factors)
        .part(Html::all(explanation.strength.map(strength)));
    let attributes = &explanation.reply.attributes;
    let rows = attributes.iter().map(|it| cells![&it.name, &it.value, &it.rule]);
    let reply = Card::new(t("Reply contents")).part(Table::new([t("Attribute"), t("Value"), t("Reply rule")], rows));
    verdict
        .and(Html::all(explanation.shortfall.map(shortfall)))
        .and(Html::all([rules, factors]).within("columns"))
        .and(reply.only_if(!attributes.is_empty()))
}

fn strength(strength: Strength) -> Facts {
    let name = match strength {
        Strength::SingleFactor => t("One factor"),
        Strength::MultiFactor => t("More than one factor"),
        Strength::PhishingResistant => t("MFA with a passkey"),
    };
    Facts::default().with(t("Counts as"), name)
}

fn shortfall(shortfall: Shortfall) -> Notice {
    Notice::warning(match shortfall {
        Shortfall::NotOffered => t("The application adds no factor for this request."),
        Shortfall::NoToken => t("The user has no token for the requested strength."),
        Shortfall::SelfEnrolled => t("The user’s tokens for this strength were enrolled after a weaker login."),
    })
}

fn rejection(label: &str) -> Option<Notice> {
    let (reason, remedy) = match label {
        "no_gateway" => (
            t("No message gateway for the user’s codes"),
            t("Add or enable a message gateway that accepts the user’s address."),
        ),
        "directory_disabled" => (
            t("The user’s directory is disabled"),
            t("Enable the directory to let its users log in."),
        ),
        _ => words::reason_of(label)
            .map(words::reason)
            .map(|why| (why.name, why.remedy))?,
    };
    Some(Notice::bad(t("This login would be rejected: {reason}").with("reason", reason)).part(remedy))
}

fn rule(rule: &AskedRule) -> [Html; 2] {
    let passed = rule.mismatch.as_deref().map(|mismatch| match mismatch {
        "disabled" => t("Disabled"),
        "client" => t("For another client"),
        "user" => t("For other names"),
        "network" => t("For other networks"),
        "no_address" => t("Requires the user’s IP address"),
        "place" => t("For other locations"),
        "group" => t("For other groups"),
        attribute => t("For another value of {attribute}").with("attribute", attribute),
    });
    let result = passed.map_or(Badge(Tone::Good, t("Applies")), |why| Badge(Tone::Neutral, why));
    [rule.name.text().html(), result.html()]
}

fn factor(planned: &PlannedFactor) -> [Html; 2] {
    let ways = planned.factor.iter().map(|way| applications::way(*way));
    let mut waivers = [
        Waiver::CheckedByClient,
        Waiver::TrustedNetwork,
        Waiver::Migration,
        Waiver::Upstream,
        Waiver::Station,
        Waiver::Certificate,
    ]
    .into_iter();
    let state = match waivers.find(|waiver| planned.waiver.as_deref() == Some(waiver.into_str())) {
        Some(waiver) => Badge(Tone::Neutral, words::waiver(waiver)),
        None if planned.provable => Badge(Tone::Good, t("The user has this factor")),
        None => Badge(Tone::Bad, t("The user does not have this factor")),
    };
    [Text::list(ways).html(), state.html()]
}
