//! What draft thresholds would have done: to how many logins, why, and to whose.

use quorate_api::{CodedMessage, RiskAffectedUser, RiskOutcomes, RiskWhatIfAnswer};
use quorate_core::risk::{RiskAction, RiskLevel};
use strum::IntoEnumIterator;

use crate::limits;
use crate::pages::ratings;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/risk_policies/impact.html")]
struct Impact {
    /// Class, label, number and share. They are also the legend of the chart.
    totals: [(&'static str, Text, Text, Text); 3],
    affected_users: Text,
    buttons: Html,
    reasons: Table,
    levels: Table,
    users: Html,
    scores: Table,
}

/// The result, with these buttons below its totals.
pub(super) fn of(answer: &RiskWhatIfAnswer, buttons: Html) -> Html {
    let all = answer.total.logins();
    if all == 0 {
        let sentence = t("This policy has not rated any completed logins in this period.");
        return Notice::new(Tone::Neutral, sentence)
            .html()
            .and(buttons)
            .and(left_out(answer));
    }
    let row = |label: Text, logins: u64| cells![label, logins, share(logins, all)];
    let reasons =
        RiskAction::iter().filter_map(|it| Some(row(ratings::action(it), *answer.actions.get(it.into_str())?)));
    let levels = RiskLevel::iter().map(|it| row(ratings::level(it).1, *answer.levels.get(it.into_str()).unwrap_or(&0)));
    let scores = answer.scores.iter().map(|it| {
        cells![
            it.score,
            it.outcomes.unchanged,
            it.outcomes.stepped_up,
            it.outcomes.refused
        ]
    });
    let impact = Impact {
        totals: series(answer.total).map(|(class, label, logins)| (class, label, logins.text(), share(logins, all))),
        affected_users: answer.affected_users.text(),
        buttons,
        reasons: Table::new([t("Effect"), t("Logins"), t("Share")], reasons),
        levels: Table::new([t("Risk level"), t("Logins"), t("Share")], levels),
        users: users(answer),
        scores: Table::new(
            [t("Score"), t("Unchanged"), t("With an extra factor"), t("Rejected")],
            scores,
        ),
    };
    Html::of(impact).and(left_out(answer))
}

/// Each outcome with its class and its label.
pub(super) fn series(outcomes: RiskOutcomes) -> [(&'static str, Text, u64); 3] {
    [
        ("picker-unchanged", t("Unchanged"), outcomes.unchanged),
        ("picker-stepped", t("With an extra factor"), outcomes.stepped_up),
        ("picker-refused", t("Rejected"), outcomes.refused),
    ]
}

/// Rounding never turns a few logins into none, or nearly all into all.
fn share(logins: u64, all: u64) -> Text {
    let percent = |percent: u64| t("{percent}%").with("percent", percent);
    match (logins * 100 + all / 2) / all {
        0 if logins > 0 => Text::Joined(vec!["<".text(), percent(1)], ""),
        100 if logins < all => Text::Joined(vec![">".text(), percent(99)], ""),
        rounded => percent(rounded),
    }
}

fn users(answer: &RiskWhatIfAnswer) -> Html {
    let rows = answer.users.iter().take(limits::RISK_USERS_SHOWN).map(user);
    let more = answer.affected_users.saturating_sub(rows.len() as u64);
    let note = t("Other affected users: {count}. To list them, run quorate risk-policy what-if.").with("count", more);
    let columns = [
        t("User"),
        t("Logins"),
        t("With an extra factor"),
        t("Rejected"),
        t("Example login"),
    ];
    Table::new(columns, rows)
        .or(t("No users would have been affected."))
        .omitting((more > 0).then_some(note))
        .html()
}

fn user(user: &RiskAffectedUser) -> [Html; 5] {
    let (outcomes, login) = (user.outcomes, &user.example);
    let action = RiskAction::iter()
        .find(|it| it.into_str() == login.action)
        .map(ratings::action);
    let example = Text::Joined(
        vec![t("Score {score}").with("score", login.score), action.text()],
        " · ",
    );
    let signals = login
        .signals
        .iter()
        .map(|it| CodedMessage::or_text(Some(&it.message), &it.message.text).text());
    let link = Link::new(example, format!("/logins/{}?person={}", login.seq, user.id));
    cells![
        Link::new(&user.name, format!("/people/{}", user.id)),
        outcomes.logins(),
        outcomes.stepped_up,
        outcomes.refused,
        link.html().and(Text::Joined(signals.collect(), " · ").within("muted")),
    ]
}

fn left_out(answer: &RiskWhatIfAnswer) -> Html {
    let counts = [
        (answer.failed, t("{count} that failed for another reason")),
        (answer.unrated, t("{count} that this policy did not rate")),
        (answer.gone, t("{count} to which the policy no longer applies")),
    ];
    let counts = counts.into_iter().filter(|(count, _)| *count > 0);
    let counts = Vec::from_iter(counts.map(|(count, text)| text.with("count", count)));
    let sentence = t("Logins not included: {counts}.").with("counts", Text::list(&counts));
    let limited = answer.beyond_limit.map(|count| {
        t("Only the latest logins were examined. Older logins not included: at least {count}.").with("count", count)
    });
    let missing = (answer.unavailable > 0)
        .then(|| t("Audit records currently missing on this node: {count}.").with("count", answer.unavailable));
    let warnings = Html::all(limited.into_iter().chain(missing).map(Notice::warning));
    warnings.and(sentence.within("muted small").only_if(!counts.is_empty()))
}
