//! The way of a login from the client to its result, drawn.

use quorate_app::{FactorOutcome, LoginStory};
use quorate_core::audit::LoginEntry;
use quorate_core::{Reason, UserId, Verdict};
use quorate_ui::words;

use crate::pages::token;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/login/steps.html")]
struct Steps {
    steps: [Step; 6],
}

struct Step {
    symbol: &'static str,
    label: Text,
    tone: Tone,
    value: Html,
    note: Html,
}

pub(super) fn of(visit: &Visit, story: &LoginStory) -> Html {
    let (state, login) = (visit.state(), &story.login);
    let recalled = login
        .recalled
        .then(|| t("Checked against the cached password because the directory was unreachable."));
    let tokens = login.tokens.iter().filter_map(|id| state.token(*id));
    let tokens = Html::all(tokens.map(|it| token::link(it)));
    Html::of(Steps {
        steps: [
            client(visit, login),
            node(visit, login),
            application(visit, login),
            factor("lock", t("Password"), story.password(&state), Html::all(recalled)),
            factor("phone", t("Second factor"), story.second_factor(), tokens),
            result(visit, login),
        ],
    })
}

fn client(visit: &Visit, login: &LoginEntry) -> Step {
    let name = visit.state().client(login.client).map(|client| client.name.text());
    let causes = [
        Reason::ClientDisabled,
        Reason::NetworkBlocked,
        Reason::NotInGroups,
        Reason::DomainNotAllowed,
    ];
    let is_cause = |reason: Reason| reason.advice().is_some() || causes.contains(&reason);
    Step {
        symbol: "server",
        label: t("Client"),
        tone: tone(login, is_cause),
        value: setting(visit, name, format!("/clients/{}", login.client)),
        note: login.facts.source.html(),
    }
}

fn node(visit: &Visit, login: &LoginEntry) -> Step {
    let state = visit.state();
    let node = state.node(login.facts.node);
    Step {
        symbol: "cluster",
        label: t("Node"),
        tone: Tone::Good,
        value: node.map_or(t("No longer exists"), |node| node.name.text()).html(),
        note: Html::all(node.map(|node| node.site.text())),
    }
}

fn application(visit: &Visit, login: &LoginEntry) -> Step {
    let state = visit.state();
    let name = state.application(login.application).map(|it| it.name.text());
    let is_cause = |reason| {
        matches!(
            reason,
            Reason::ApplicationDisabled
                | Reason::RefusedByRule
                | Reason::NothingToProve
                | Reason::MfaRequired
                | Reason::HighRisk
        )
    };
    Step {
        symbol: "branch",
        label: t("Application"),
        tone: tone(login, is_cause),
        value: setting(visit, name, format!("/applications/{}", login.application)),
        note: match login.rule.map(|rule| state.rule(rule)) {
            None => t("The client’s default, because no rule matched.").html(),
            Some(None) => t("Selected by a rule that no longer exists").html(),
            Some(Some(rule)) => {
                let by = t("Selected by the rule “{rule}”").with("rule", &rule.name);
                setting(visit, Some(by), format!("/rules/{}", rule.id))
            }
        },
    }
}

fn factor(symbol: &'static str, label: Text, outcome: FactorOutcome, note: Html) -> Step {
    let (tone, value) = match outcome {
        FactorOutcome::Right => (Tone::Good, t("Correct")),
        FactorOutcome::Failed(reason) => (Tone::Bad, words::reason(reason).name),
        FactorOutcome::Waived(waiver) => (Tone::Neutral, words::waiver(waiver)),
        FactorOutcome::NotAsked => (Tone::Neutral, t("Not requested by Quorate")),
        FactorOutcome::Undecided => (Tone::Neutral, t("Did not affect the result")),
    };
    Step {
        symbol,
        label,
        tone,
        value: value.html(),
        note,
    }
}

fn result(visit: &Visit, login: &LoginEntry) -> Step {
    let state = visit.state();
    let name = |id: &UserId| match state.user(*id) {
        Some(user) => user.name.text(),
        None if state.filter().is_some() => t("Someone outside your scopes"),
        None => t("Deleted account"),
    };
    let approvers = login.approvers.as_ref().map(|all| Text::list(all.iter().map(name)));
    let (tone, value) = match login.verdict {
        Verdict::Accept => (Tone::Good, t("Accepted")),
        Verdict::Reject(_) => (Tone::Bad, t("Rejected")),
    };
    Step {
        symbol: tone.name(),
        label: t("Result"),
        tone,
        value: value.html(),
        note: Html::all(approvers.map(|names| t("Approved by {names}").with("names", names))),
    }
}

fn tone(login: &LoginEntry, is_cause: impl Fn(Reason) -> bool) -> Tone {
    match login.verdict {
        Verdict::Reject(reason) if is_cause(reason) => Tone::Bad,
        Verdict::Accept | Verdict::Reject(_) => Tone::Good,
    }
}

/// A part of the configuration, as a link for those who may open it.
fn setting(visit: &Visit, name: Option<Text>, address: String) -> Html {
    match name {
        Some(name) if visit.may(Permission::ReadConfiguration) => Link::new(name, address).html(),
        name => name.unwrap_or(t("No longer exists")).html(),
    }
}
