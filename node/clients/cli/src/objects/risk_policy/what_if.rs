//! `quorate risk-policy what-if`: what draft settings would have done with past logins.

use clap::Args;
use quorate_api::{RiskWhatIf, RiskWhatIfAnswer, endpoints};
use quorate_message::counted;

use super::{Draft, Session};
use crate::{
    exit::Done,
    output::{Table, now_ms},
    times,
};

const ACTIONS: [(&str, &str); 7] = [
    ("unchanged", "unchanged"),
    ("stepped_up", "with an extra factor"),
    ("refused", "refused: rated High"),
    ("refused_without_token", "refused: the user has no token"),
    ("refused_without_prompt", "refused: the client cannot ask"),
    ("allowed_without_token", "allowed: the user has no token"),
    ("allowed_without_prompt", "allowed: the client cannot ask"),
];

#[derive(Debug, Args)]
pub struct WhatIfArgs {
    /// Name or ID of the policy. Options that you omit have its current values
    policy: String,
    #[command(flatten)]
    draft: Draft,
    /// Only logins since this time: a time ago (90m, 24h, 7d), or a date in UTC
    #[arg(long, value_name = "WHEN", default_value = "7d")]
    since: String,
    /// Only logins before this time
    #[arg(long, value_name = "WHEN")]
    until: Option<String>,
    /// Examine only this many of the latest logins [default and maximum: 100000]
    #[arg(long, value_name = "N")]
    limit: Option<u64>,
}

impl WhatIfArgs {
    pub(super) async fn perform(self, session: &Session<'_>) -> Done {
        let time_ms = |text: &str| times::time_ms(text, now_ms());
        let asked = RiskWhatIf {
            draft: self.draft.request(),
            since_ms: Some(time_ms(&self.since)?),
            until_ms: self.until.as_deref().map(time_ms).transpose()?,
            limit: self.limit,
        };
        let api = session.api()?;
        let answer = api.tell(endpoints::RISK_WHAT_IF, &[&self.policy], &asked).await?;
        session
            .context
            .format
            .show(&answer, |it| [outcomes(it), users(it), coverage(it)].join("\n\n"));
        Ok(())
    }
}

fn outcomes(answer: &RiskWhatIfAnswer) -> String {
    let rows = ACTIONS
        .iter()
        .filter_map(|(action, text)| Some((*text, *answer.actions.get(*action)?)));
    let (rows, all) = (Vec::from_iter(rows), answer.total.logins() as f64);
    Table::of(&rows)
        .column("IF ENFORCED", |row| row.0)
        .column("LOGINS", |row| row.1)
        .column("SHARE", |row| format!("{:.1} %", 100.0 * row.1 as f64 / all))
        .render("This policy has no logins to replay in this period.")
}

fn users(answer: &RiskWhatIfAnswer) -> String {
    let table = Table::of(&answer.users)
        .column("USER", |user| &user.name)
        .column("LOGINS", |user| user.outcomes.logins())
        .column("EXTRA FACTOR", |user| user.outcomes.stepped_up)
        .column("REFUSED", |user| user.outcomes.refused)
        .column("EXAMPLE", |user| {
            let login = &user.example;
            let action = ACTIONS
                .iter()
                .find(|it| it.0 == login.action)
                .map_or(&*login.action, |it| it.1);
            let signal = login.signals.first().map_or("", |it| &it.message.text);
            format!("score {}, {action}. {signal}", login.score)
        })
        .render("No users would have been affected.");
    match answer.affected_users.saturating_sub(answer.users.len() as u64) {
        0 => table,
        more => format!("{table}\nand {}", counted(more, "more user")),
    }
}

fn coverage(answer: &RiskWhatIfAnswer) -> String {
    let mut text = format!("Replayed {}.", counted(answer.total.logins(), "login"));
    for (count, noun, why) in [
        (answer.failed, "login", "that failed for another reason"),
        (answer.unrated, "login", "that this policy did not rate"),
        (answer.gone, "login", "to which the policy no longer applies"),
        (answer.unavailable, "record", "currently missing on this node"),
    ] {
        if count > 0 {
            text += &format!("\nLeft out {} {why}.", counted(count, noun));
        }
    }
    if let Some(count) = answer.beyond_limit {
        let older = counted(count, "older login");
        text += &format!("\nLeft out at least {older} beyond the limit. To examine them, use --until.");
    }
    text
}
