//! `quorate policy weakest`, and the warnings about changes that make it easier to log in as someone else.

use clap::Args;
use quorate_api::{Role, WayCause, WayFix, WayIn, WayStep, WaysIn, WaysInQuery, endpoints};
use quorate_message::{counted, utc};

use crate::{
    Context,
    api::Api,
    commands::role::RoleArg,
    exit::Done,
    limits,
    output::{Table, shown_or},
};

#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate policy weakest
  quorate policy weakest --client vpn --role admin
  quorate policy weakest --user alice
  quorate policy weakest --json | jq '.ways[] | select(.single_factor)'")]
pub struct WeakestArgs {
    /// Only ways to log in to this client
    #[arg(long)]
    client: Option<String>,
    /// Only ways to log in as a user with this role
    #[arg(long, value_enum)]
    role: Option<RoleArg>,
    /// Only ways to log in as this user
    #[arg(long)]
    user: Option<String>,
    /// Also list what the admin role and stolen sessions open
    #[arg(long)]
    extended: bool,
    /// List this many single ways instead of their causes, up to 1000
    #[arg(long, value_name = "N")]
    limit: Option<u32>,
    /// List single ways, and skip this many
    #[arg(long, value_name = "N")]
    offset: Option<u32>,
}

impl WeakestArgs {
    pub async fn perform(self, api: &Api, context: &Context) -> Done {
        let query = WaysInQuery {
            client: self.client,
            role: self.role.map(Role::from),
            user: self.user,
            extended: self.extended.then_some(true),
            limit: self.limit,
            offset: self.offset,
        };
        let api = api.clone().with_timeout(limits::WEAKEST_TIMEOUT);
        let found = api.ask_with(endpoints::LIST_WEAKEST_WAYS, &[], &query).await?;
        let offset = query.offset.unwrap_or(0).into();
        // Nodes before 0.6 name no causes.
        match query.limit.is_some() || query.offset.is_some() || found.causes.is_empty() {
            true => context.format.show(&found, |found| report(found, offset)),
            false => context.format.show(&found, report_of_causes),
        }
        Ok(())
    }
}

fn report_of_causes(found: &WaysIn) -> String {
    let mut parts = Vec::from_iter(found.causes.iter().map(cause_text));
    if found.single_factor > 0 {
        parts.push("! marks a way in for which a single factor is enough.".to_owned());
    }
    parts.extend(unexamined(found));
    parts.join("\n\n")
}

fn cause_text(cause: &WayCause) -> String {
    let way = &cause.widest;
    let mark = if way.single_factor { "!" } else { " " };
    let mut lines = vec![format!("{mark} {}", summary(cause))];
    if cause.clients > 1 {
        let mut names = Vec::<&str>::new();
        for instance in &cause.instances {
            if names.len() < limits::CLIENTS_OF_CAUSE && !names.contains(&instance.client.as_str()) {
                names.push(&instance.client);
            }
        }
        let rest = match cause.clients - names.len() as u64 {
            0 => String::new(),
            more => format!(", and {more} more, which `quorate policy weakest --limit 1000` lists"),
        };
        lines.push(format!("    at {}{rest}", names.join(", ")));
    }
    let is_invited = way.steps.iter().any(WayStep::chooses_password);
    match &way.fix {
        Some(fix) => lines.push(format!("    Fix: {}\n      {}", fix.advice, fix.command)),
        None if is_invited => lines.push("    This ends when the invited user has chosen a password.".to_owned()),
        None if way.single_factor => lines.push("    No fix was found. Review the settings of each step.".to_owned()),
        None => {}
    }
    lines.join("\n")
}

/// One line, such as `14 users (alice, …), 2 clients: password → vpn`.
pub fn summary(cause: &WayCause) -> String {
    let users = match (cause.users, &cause.widest.example) {
        (0, _) => "a new user".to_owned(),
        (users, None) => counted(users, "user"),
        (1, Some(example)) => format!("1 user ({example})"),
        (users, Some(example)) => format!("{users} users ({example}, …)"),
    };
    format!("{users}, {}: {}", counted(cause.clients, "client"), cause.widest.chain)
}

fn report(found: &WaysIn, offset: u64) -> String {
    let mut fixes: Vec<&WayFix> = Vec::new();
    for fix in found.ways.iter().filter_map(|way| way.fix.as_ref()) {
        if !fixes.contains(&fix) {
            fixes.push(fix);
        }
    }
    let number = |way: &WayIn| fixes.iter().position(|fix| way.fix.as_ref() == Some(fix));
    let table = Table::of(&found.ways)
        .column("", |way| if way.single_factor { "!" } else { "" })
        .column("CLIENT", |way| &way.client)
        .column("ROLE", |way| way.role)
        .column("USERS", users)
        .column("FIX", |way| shown_or(number(way).map(|place| place + 1), "-"))
        .column("WAY IN", |way| &way.chain);
    let mut parts = vec![table.render(match found.unexamined_users {
        0 => "No ways to log in were found.",
        _ => "The search is incomplete.",
    })];
    let listed = offset + found.ways.len() as u64;
    if let rest @ 1.. = found.total.saturating_sub(listed) {
        parts.push(format!("… and {rest} more; to list them, add --offset {listed}"));
    }
    if found.single_factor > 0 {
        let count = counted(found.single_factor, "way");
        parts.push(format!("! A single factor is enough for {count} to log in."));
    }
    let advice = fixes.iter().zip(1..);
    parts.extend(advice.map(|(fix, number)| format!("Fix {number}: {}\n  {}", fix.advice, fix.command)));
    if found.ways.iter().any(|way| way.single_factor && way.fix.is_none()) {
        parts.push("No fix was found for some ways with a single factor. Review the settings of each step.".to_owned());
    }
    parts.extend(unexamined(found));
    parts.join("\n\n")
}

/// What a preview says about the ways in that the change would weaken.
pub fn preview(found: &WaysIn) -> String {
    let mut lines = Vec::new();
    if found.total > 0 {
        lines.push(format!("The change would open {} to log in:", weaker(found)));
        lines.extend(summaries(found).iter().map(|line| format!("  {line}")));
    }
    lines.extend(removed_deadlines(found).map(|list| format!("The change would remove these deadlines: {list}")));
    lines.extend(unexamined(found));
    lines.join("\n")
}

/// The warning after a change that has weakened these ways in.
pub fn warning(found: &WaysIn) -> String {
    let mut lines = Vec::new();
    lines.extend(removed_deadlines(found).map(|list| format!("warning: this change removed these deadlines: {list}")));
    match summaries(found).first() {
        Some(first) => {
            lines.push(format!(
                "warning: this change opened {} to log in. The weakest is: {first}",
                weaker(found)
            ));
            lines.extend(unexamined(found).map(|rest| format!("  {rest}")));
        }
        None if found.unexamined_users > 0 => lines.push(format!(
            "warning: {} could not be checked for weaker ways to log in after this change",
            counted(found.unexamined_users, "user")
        )),
        None => return lines.join("\n"),
    }
    lines.push("  for details, run: quorate policy weakest".to_owned());
    lines.join("\n")
}

/// One line for each cause, or for each listed way if the node is older than 0.6.
fn summaries(found: &WaysIn) -> Vec<String> {
    match found.causes.is_empty() {
        true => found.ways.iter().map(|way| way.chain.clone()).collect(),
        false => found.causes.iter().map(summary).collect(),
    }
}

fn weaker(found: &WaysIn) -> String {
    let count = if found.causes.is_empty() {
        found.total
    } else {
        found.total_causes
    };
    counted(count, "weaker way")
}

fn removed_deadlines(found: &WaysIn) -> Option<String> {
    let all = Vec::from_iter(found.removed_deadlines.iter().map(|it| {
        let group = it.group.as_deref().unwrap_or("everyone else");
        format!("{group} in {} ({})", it.application, utc(it.until_ms))
    }));
    (!all.is_empty()).then(|| all.join(", "))
}

fn unexamined(found: &WaysIn) -> Option<String> {
    let users = counted(found.unexamined_users, "user");
    (found.unexamined_users > 0)
        .then(|| format!("The search reached its limit and skipped {users}, who may have weaker ways to log in."))
}

fn users(way: &WayIn) -> String {
    match (way.users, &way.example) {
        (0, _) => "a new user".to_owned(),
        (users, None) => users.to_string(),
        (1, Some(example)) => format!("1 ({example})"),
        (users, Some(example)) => format!("{users} ({example}, …)"),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_incomplete_report_does_not_read_as_all_clear() {
        let found = WaysIn {
            unexamined_users: 4,
            ..WaysIn::default()
        };
        for text in [report(&found, 0), preview(&found), warning(&found)] {
            assert!(text.contains("4 users") && !text.contains("No ways"), "{text}");
        }
    }

    #[test]
    fn the_report_names_each_fix_once_and_says_what_is_left_out() {
        let way = |client: &str, users: u64| {
            json!({
                "client": client, "client_id": "c-1", "role": "user", "things": ["password"], "single_factor": true,
                "users": users, "example": "alice", "chain": format!("password → {client}"), "steps": [],
                "fix": {"setting": "rule", "advice": "Disable the rule.", "command": "quorate rule disable office"},
            })
        };
        let found =
            json!({"ways": [way("vpn", 2), way("wifi", 0)], "total": 7, "single_factor": 3, "unexamined_users": 4});
        let text = report(&serde_json::from_value(found).unwrap(), 1);
        for part in [
            "2 (alice, …)",
            "a new user",
            "password → wifi",
            "4 more",
            "--offset 3",
            "3 ways to log in",
            "4 users",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
        assert_eq!(text.matches("quorate rule disable office").count(), 1);
    }
}
