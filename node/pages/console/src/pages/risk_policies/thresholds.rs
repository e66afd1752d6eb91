//! The card on which thresholds are tried and saved.
//!
//! The sliders are a form that loads the same page with a draft in its query. The buttons that save are part of the
//! result, so they always save the thresholds whose impact is shown.

use quorate_api::{RiskMode, RiskPolicy, RiskPolicySettings, RiskWhatIf};
use quorate_core::limits::RISK_SCORE_MAX;
use quorate_core::risk::RiskLevel;
use quorate_ui::geography;
use serde_json::{Value, json};

use super::chart::Histogram;
use super::{RISK_POLICIES, impact};
use crate::pages::ratings;
use crate::prelude::*;

/// The levels that have a threshold. Their labels are also the names of the settings.
pub(super) const LEVELS: [RiskLevel; 3] = [RiskLevel::Low, RiskLevel::Moderate, RiskLevel::High];

const PERIODS_DAYS: [u64; 3] = [1, 7, 30];
const DEFAULT_DAYS: u64 = 7;
const DAY_MS: u64 = 86_400_000;

#[derive(Template)]
#[template(path = "pages/risk_policies/thresholds.html")]
struct Picker {
    address: String,
    days: u64,
    periods: [(u64, Text); 3],
    histogram: Histogram,
    sliders: [Slider; 3],
    result: Html,
}

struct Slider {
    name: &'static str,
    label: Text,
    score: u8,
    x: String,
}

pub(super) fn routes(routes: Routes) -> Routes {
    routes.dangerous("/risk-policies/{id}/thresholds", RISK_POLICIES.permission(), save)
}

pub(super) async fn card(visit: &Visit, policy: &RiskPolicy) -> Result<Card, Refused> {
    let draft = read_draft(&visit.query, saved(policy));
    let days = visit.query.get("days").parse().ok();
    let days = days.filter(|days| PERIODS_DAYS.contains(days)).unwrap_or(DEFAULT_DAYS);
    let question = RiskWhatIf {
        draft: request(draft),
        since_ms: Some(visit.reader.now_ms.saturating_sub(days * DAY_MS)),
        ..RiskWhatIf::default()
    };
    let answer = visit.api_here(RISK_WHAT_IF).send(&question).await?;
    let buttons = buttons(policy, draft).only_if(visit.may(RISK_POLICIES.permission()));
    let picker = Picker {
        address: address(policy),
        days,
        periods: PERIODS_DAYS.map(|days| (days, t("{n} day|{n} days").with("n", days))),
        histogram: Histogram::of(&answer.scores),
        sliders: std::array::from_fn(|at| Slider {
            name: LEVELS[at].into_str(),
            label: ratings::level(LEVELS[at]).1,
            score: draft[at],
            x: Histogram::x(draft[at]),
        }),
        result: impact::of(&answer, buttons),
    };
    let lead = t("Move the sliders to see what enforcing this policy would have done to past logins.");
    Ok(Card::new(t("Thresholds"))
        .lead(lead)
        .part(Html::of(picker))
        .part(geography::credit(&visit.services)))
}

/// The impact of the settings form, which also has the outcomes of impossible step-ups.
pub(super) async fn preview(visit: &Visit, draft: Value) -> Result<Html, Refused> {
    let question = json!({"draft": draft, "since_ms": visit.reader.now_ms.saturating_sub(DEFAULT_DAYS * DAY_MS)});
    let answer = visit.api_here(RISK_WHAT_IF).json(&question).await?;
    let card = Card::new(t("Impact on last week’s logins, if enforced"));
    Ok(card.part(impact::of(&answer, Html::default())).html())
}

fn buttons(policy: &RiskPolicy, draft: [u8; 3]) -> Html {
    let button = |label| {
        let action = Action::new(label, RISK_POLICIES.action(policy, "thresholds")).with("revision", policy.revision);
        LEVELS
            .iter()
            .zip(draft)
            .fold(action, |action, (level, score)| action.with(level.into_str(), score))
    };
    let is_changed = draft != saved(policy);
    let enforce = button(t("Enforce these thresholds")).with("enforce", 1).confirmed(t(
        "Enforce this policy? Low and Moderate logins will need an extra factor, and High logins will be rejected.",
    ));
    let reset = Link::new(
        t("Reset to {thresholds}").with("thresholds", in_one_line(policy)),
        address(policy),
    );
    button(t("Save thresholds"))
        .class("primary")
        .only_if(is_changed)
        .and(enforce.only_if(policy.enabled && policy.mode == RiskMode::Observe))
        .and(reset.class("button quiet").only_if(is_changed))
        .within("row")
}

async fn save(visit: Visit) -> Outcome {
    let policy = RISK_POLICIES.find(&visit).await?;
    let request = RiskPolicySettings {
        mode: visit.form.has("enforce").then_some(RiskMode::Enforce),
        ..request(read_draft(&visit.form, saved(&policy)))
    };
    visit
        .api_here(RiskPolicy::CHANGE)
        .on_form_terms()
        .send(&request)
        .await?;
    visit.done(&address(&policy), t("Saved."))
}

/// Without scripts, sliders can cross. A threshold is then raised to the one before it.
fn read_draft(values: &Values, saved: [u8; 3]) -> [u8; 3] {
    let mut previous = 1;
    std::array::from_fn(|at| {
        let score = values.get(LEVELS[at].into_str()).parse().unwrap_or(saved[at]);
        previous = score.clamp(previous, RISK_SCORE_MAX);
        previous
    })
}

fn request(thresholds: [u8; 3]) -> RiskPolicySettings {
    let [low, moderate, high] = thresholds.map(Some);
    RiskPolicySettings {
        low,
        moderate,
        high,
        ..RiskPolicySettings::default()
    }
}

fn saved(policy: &RiskPolicy) -> [u8; 3] {
    [policy.low, policy.moderate, policy.high]
}

pub(super) fn in_one_line(policy: &RiskPolicy) -> Text {
    Text::Joined(saved(policy).map(|score| score.text()).into(), " / ")
}

fn address(policy: &RiskPolicy) -> String {
    format!("{}/{}", RiskPolicy::LIST.path, policy.id)
}
