//! Risk policies. The page of a policy shows its past logins on a chart, where the operator chooses the thresholds.

mod chart;
mod impact;
mod thresholds;

use quorate_api::{RiskMode, RiskPolicy};
use quorate_core::{ConfiguredKind, RiskPolicySettings};
use quorate_ui::trouble;

use crate::objects::{Hooks, Kind, Titles};
use crate::pages::{applications, ratings};
use crate::prelude::*;

pub(super) static RISK_POLICIES: Kind<RiskPolicy> = Kind {
    stored: ConfiguredKind::RiskPolicy,
    titles: Titles {
        list: t("Risk policies"),
        lead: t(
            "A risk policy rates each login, requires more factors for unusual logins, and rejects dangerous ones.",
        ),
        add: t("Add a risk policy"),
        created: t("Risk policy created"),
        changed: t("Risk policy changed"),
        disabled: t("Risk policy disabled"),
        enabled: t("Risk policy enabled"),
        deleted: t("Risk policy deleted"),
    },
    columns: &[
        (t("Mode"), |_, policy| mode(policy.mode)),
        (t("Thresholds"), |_, policy| thresholds::in_one_line(policy)),
    ],
    fields,
    hooks: Hooks {
        routes: thresholds::routes,
        overview: |visit, policy| Box::pin(overview(visit, policy)),
        impact: Some(|visit, request| Box::pin(thresholds::preview(visit, request))),
        ..Hooks::NONE
    },
};

fn mode(mode: RiskMode) -> Text {
    match mode {
        RiskMode::Observe => t("Observe only"),
        RiskMode::Enforce => t("Enforce"),
    }
}

fn fields(_: &Visit, _: Option<&RiskPolicy>) -> Vec<Field> {
    let default = RiskPolicySettings::default();
    let modes = [
        ("observe", mode(RiskMode::Observe)),
        ("enforce", mode(RiskMode::Enforce)),
    ];
    let [low, moderate, high] =
        thresholds::LEVELS.map(|level| t("Lowest score for {level}").with("level", ratings::level(level).1));
    let thresholds = vec![
        Field::number("low", low).initially(default.thresholds.low),
        Field::number("moderate", moderate).initially(default.thresholds.moderate),
        Field::number("high", high).initially(default.thresholds.high),
    ];
    let choices = || {
        [
            ("refuse", t("Reject the login")),
            ("allow", t("Allow without the extra factor")),
        ]
    };
    let fallbacks = vec![
        Field::choice(
            "without_token",
            t("The user has no token for the extra factor"),
            choices(),
        ),
        Field::choice(
            "without_prompt",
            t("The client cannot ask for the extra factor"),
            choices(),
        ),
    ];
    vec![
        Field::line("name", t("Name")).example("standard").required(),
        Field::choice("mode", t("Mode"), modes),
        Field::switch("notify", t("Notify users of logins from a new place"))
            .initially(default.notifies)
            .hint(t("Only while the policy is enforced.")),
        Field::group(t("If the extra factor is not possible"), fallbacks),
        Field::folded(t("Thresholds"), thresholds),
    ]
}

async fn overview(visit: &Visit, policy: &RiskPolicy) -> Result<Html, Refused> {
    let status = status(visit, policy).html();
    if !visit.may(Permission::ReadAudit) {
        return Ok(status);
    }
    match thresholds::card(visit, policy).await {
        Ok(card) => Ok(status.and(card)),
        Err(refused) if visit.is_live() => Err(refused),
        // An unreadable audit log must not keep anyone from turning enforcement off.
        Err(refused) => Ok(status.and(Notice::warning(trouble::sentence(&refused)))),
    }
}

/// What the policy does now, and to which applications.
fn status(visit: &Visit, policy: &RiskPolicy) -> Notice {
    let state = visit.state();
    let mut using = Vec::from_iter(state.applications());
    using.retain(|it| it.risk.iter().any(|risk| risk.policy.to_string() == policy.id));
    if using.is_empty() {
        let sentence = t("No application uses this policy. Select it in an application to start rating logins.");
        return Notice::warning(sentence).part(Link::new(t("Applications"), "/applications"));
    }
    let notice = match policy.mode {
        _ if !policy.enabled => Notice::warning(t(
            "This policy is disabled. Logins to these applications are not rated:",
        )),
        RiskMode::Observe => Notice::new(
            Tone::Neutral,
            t("This policy only observes. Logins to these applications are rated and continue as usual:"),
        ),
        RiskMode::Enforce => Notice::good(t("This policy is enforced for these applications:")),
    };
    notice.part(applications::links(
        "/applications",
        using.iter().map(|it| (&*it.name, it.id)),
    ))
}
