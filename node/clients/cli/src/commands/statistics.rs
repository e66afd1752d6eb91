//! `quorate statistics`: how many logins there were, and when tokens and clients were last used.

use std::{cmp::Reverse, path::PathBuf};

use clap::{Args, Subcommand};
use quorate_api::{
    ClientUse, LoginCount, LoginResult, Statistics, StatisticsQuery, TokenUse, TokenUseQuery, endpoints,
};
use quorate_message::{counted, utc};
use serde::Serialize;

use crate::{
    Context,
    api::{Api, Connection},
    exit::Done,
    limits::DAY_MS,
    listing::Listing,
    output::{Table, now_ms, remark, shown_or},
    times::time_ms,
};

/// Characters of the longest bar: a line then has 80.
const BAR: u64 = 46;

/// Periods up to this length are shown by hour, in ms.
const BY_HOUR_MAX_MS: u64 = 2 * DAY_MS;

/// Count logins, and show when clients and tokens were last used
#[derive(Debug, Args)]
#[command(
    args_conflicts_with_subcommands = true,
    after_help = "\
Examples:
  quorate statistics                       # the last 30 days
  quorate statistics --since 24h --client vpn
  quorate statistics --since 2026-10-01 --until 2026-11-01 --json
  quorate statistics clients               # which clients are still in use?
  quorate statistics tokens --user alice
  quorate statistics tokens --unused 90d"
)]
pub struct StatisticsCommand {
    #[command(flatten)]
    at: Connection,
    #[command(flatten)]
    period: Period,
    #[command(subcommand)]
    action: Option<Action>,
}

/// Which logins to count.
#[derive(Debug, Args)]
struct Period {
    /// Only logins since this time, in whole hours: a time ago (24h, 7d), or a date in UTC (2026-11-22) [default: 30d]
    #[arg(long, value_name = "TIME")]
    since: Option<String>,
    /// Only logins before this time
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
    /// Only logins through this client, by name. For a deleted client, use its ID
    #[arg(long)]
    client: Option<String>,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Show when clients were last used
    Clients {
        #[command(flatten)]
        listing: Listing,
    },
    /// Show when tokens were last used
    Tokens {
        /// Only tokens of this user, by name or ID
        #[arg(long)]
        user: Option<String>,
        /// Only tokens that were not used for this long, such as 90d, or since a date
        #[arg(long, value_name = "TIME")]
        unused: Option<String>,
        #[command(flatten)]
        listing: Listing,
    },
    /// Check the statistics store of a stopped node. Nodes do this automatically when they start
    #[command(hide = true)]
    Examine { dir: PathBuf },
}

impl StatisticsCommand {
    pub async fn perform(self, context: &Context) -> Done {
        match self.action {
            None => self.period.show(&self.at.api(context)?, context).await,
            Some(Action::Clients { listing }) => {
                let api = self.at.api(context)?;
                listing.show(&api, endpoints::LIST_CLIENT_USE, &[], clients).await
            }
            Some(Action::Tokens { user, unused, listing }) => {
                let unused_since_ms = unused.map(|text| time_ms(&text, now_ms())).transpose()?;
                let query = |page: quorate_api::PageQuery| TokenUseQuery {
                    user: user.clone(),
                    unused_since_ms,
                    limit: page.limit,
                    after: page.after,
                };
                let (api, list) = (self.at.api(context)?, endpoints::LIST_TOKEN_USE);
                listing.show_by(&api, list, &[], query, tokens).await
            }
            Some(Action::Examine { dir }) => context.local.examine_statistics(&dir),
        }
    }
}

/// The answers to several questions about the same logins.
#[derive(Serialize)]
struct Overview {
    from_ms: u64,
    until_ms: u64,
    by_time: Vec<LoginCount>,
    by_client: Vec<LoginCount>,
    by_method: Vec<LoginCount>,
    by_reason: Vec<LoginCount>,
}

impl Period {
    async fn show(self, api: &Api, context: &Context) -> Done {
        let now_ms = now_ms();
        let time = |text: Option<String>| text.map(|text| time_ms(&text, now_ms)).transpose();
        let query = StatisticsQuery {
            from_ms: time(self.since)?,
            // The same period for all questions, whatever happens between them.
            until_ms: Some(time(self.until)?.unwrap_or(now_ms)),
            client: self.client,
            by: None,
        };
        let ask = async |by: &str| {
            let by = Some(by.to_owned());
            let query = StatisticsQuery { by, ..query.clone() };
            api.ask_with(endpoints::COUNT_LOGINS, &[], &query).await
        };
        let clients: Statistics = ask("client,result").await?;
        let by_time = match clients.until_ms - clients.from_ms <= BY_HOUR_MAX_MS {
            true => "hour,result",
            false => "day,result",
        };
        say_what_is_missing(&clients);
        let overview = Overview {
            from_ms: clients.from_ms,
            until_ms: clients.until_ms,
            by_time: ask(by_time).await?.items,
            by_client: clients.items,
            by_method: ask("method,result").await?.items,
            by_reason: ask("result,reason").await?.items,
        };
        context.format.show(&overview, text);
        Ok(())
    }
}

/// Reports what the counts lack on standard error, so that standard output has only the counts.
fn say_what_is_missing(statistics: &Statistics) {
    if statistics.behind > 0 {
        remark(format!(
            "note: the statistics on this node do not yet include the newest {}",
            counted(statistics.behind, "audit record")
        ));
    }
    if let Some(complete_from_ms) = statistics.complete_from_ms {
        remark(format!(
            "note: counts before {} are incomplete on this node",
            utc(complete_from_ms)
        ));
    }
}

fn text(overview: &Overview) -> String {
    let mut rejected = Vec::from_iter(overview.by_reason.iter().filter(|count| count.reason.is_some()));
    rejected.sort_by_key(|count| Reverse(count.logins));
    let name = |name: &Option<String>| shown_or(name.as_ref(), "-");
    let (from, until) = (utc(overview.from_ms), utc(overview.until_ms));
    let mut parts = vec![
        format!("Logins from {from} to {until} (UTC)"),
        chart(&overview.by_time),
        sums("CLIENT", &overview.by_client, |count| name(&count.client)),
        sums("METHOD", &overview.by_method, |count| name(&count.method)),
        Table::of(rejected)
            .column("REJECTED BECAUSE", |count| name(&count.reason))
            .column("LOGINS", |count| count.logins)
            .render(""),
    ];
    parts.retain(|part| !part.is_empty());
    parts.join("\n\n")
}

/// The logins of one client, method or time.
struct Sum {
    key: String,
    accepted: u64,
    rejected: u64,
}

/// Adds up the counts for each key. Counts with the same key must follow each other.
fn add_up(counts: &[LoginCount], key: impl Fn(&LoginCount) -> String) -> Vec<Sum> {
    let sum = |counts: &[LoginCount]| {
        let accepted = counts.iter().filter(|it| it.result == Some(LoginResult::Accepted));
        let accepted: u64 = accepted.map(|count| count.logins).sum();
        let rejected = counts.iter().map(|count| count.logins).sum::<u64>() - accepted;
        Sum {
            key: key(&counts[0]),
            accepted,
            rejected,
        }
    };
    counts.chunk_by(|a, b| key(a) == key(b)).map(sum).collect()
}

fn table<'a>(heading: &'static str, sums: &'a [Sum]) -> Table<&'a Sum> {
    Table::of(sums)
        .column(heading, |sum| &sum.key)
        .column("ACCEPTED", |sum| sum.accepted)
        .column("REJECTED", |sum| sum.rejected)
}

fn sums(heading: &'static str, counts: &[LoginCount], key: impl Fn(&LoginCount) -> String) -> String {
    let mut sums = add_up(counts, key);
    sums.sort_by_key(|sum| Reverse(sum.accepted + sum.rejected));
    table(heading, &sums).render("")
}

/// One line for each hour or day with logins; the longest bar has [`BAR`] characters.
fn chart(counts: &[LoginCount]) -> String {
    let is_by_hour = counts.iter().any(|count| count.at_ms.unwrap_or(0) % DAY_MS > 0);
    // 11-22 14:00, or 2026-11-22.
    let shown = if is_by_hour { 5..16 } else { 0..10 };
    let sums = add_up(counts, |count| utc(count.at_ms.unwrap_or(0))[shown.clone()].to_owned());
    let most = sums.iter().map(|sum| sum.accepted + sum.rejected).max().unwrap_or(1);
    // Rounded up, so that even a single login is visible.
    let bar = |logins: u64, sign: &str| sign.repeat((logins * BAR).div_ceil(most) as usize);
    let bars = |sum: &Sum| bar(sum.accepted, "█") + &bar(sum.rejected, "░");
    table("TIME", &sums)
        .column("█ accepted  ░ rejected", bars)
        .render("No logins.")
}

fn clients(uses: &[ClientUse]) -> String {
    Table::of(uses)
        .column("CLIENT", |it| &it.client)
        .column("LAST USED (UTC)", |it| shown_or(it.last_used_ms.map(utc), "-"))
        .render("There are no clients.")
}

fn tokens(uses: &[TokenUse]) -> String {
    Table::of(uses)
        .column("TOKEN", |it| &it.token)
        .column("USER", |it| &it.user)
        .column("LAST USED (UTC)", |it| shown_or(it.last_used_ms.map(utc), "-"))
        .render("No matching tokens.")
}
