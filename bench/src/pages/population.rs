//! The users, tokens and logins that the pages show.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, Person, api::Api, crowd::Login, limits, otp, users, wait};
use serde_json::json;

use super::Options;
use crate::directory::{DOMAIN, Office, synchronise};

pub const ADMINISTRATOR: &str = "u000000";
/// Admins with one scope, and with all of them. Each scope has one team, and the first also has the directory.
pub const SCOPED: [(&str, usize); 2] = [("u000001", 1), ("u000002", SCOPES)];
pub const SCOPES: usize = 100;
pub const OF_DIRECTORY: &str = "p0@example.org";

/// How long logins may go on, so that a slow machine ends in time too.
const LOGGING_IN: Duration = Duration::from_secs(40);

/// Logins that are under way at once.
const WAVE: usize = 200;

/// Groups in all, and those that each local user is in besides `staff`.
const TEAMS: usize = 2_000;
const TEAMS_PER_USER: usize = 9;

/// Returns the number of logins.
pub fn create(cluster: &Cluster, office: &mut Office, options: &Options) -> Result<usize> {
    let (api, listed) = (cluster.api()?, options.users / 10);
    let entries = (0..listed).map(|number| quorate_directories::person(&format!("p{number}"), ""));
    office.slapd.load(&entries.collect::<String>())?;
    office.make_known(&api)?;
    synchronise(&api)?;

    let local = (0..options.users - listed).map(|number| format!("u{number:06}"));
    let owners = local
        .clone()
        .chain((0..listed / 2).map(|number| format!("p{number}@{DOMAIN}")));
    let mut holders = Vec::from_iter(owners.cycle().take(options.tokens).map(Person::new));
    let assigned = options.tokens - options.tokens / 50;
    let users = local.enumerate().map(|(number, name)| {
        let given = ["Anna", "Jürgen", "Mehmet", "Claire"][number % 4];
        let teams = (0..TEAMS_PER_USER).map(|team| format!("team-{}", (number * 7 + team * 131) % TEAMS));
        let groups = Vec::from_iter(teams.chain(["staff".to_owned()]));
        json!({"user": {"name": name, "display_name": format!("{given} Example {number}"), "groups": groups}})
    });
    let tokens = holders.iter().enumerate().map(|(number, holder)| {
        let token = json!({"name": format!("FOB{number:08}"), "secret_base32": otp::seed_to_base32(&holder.seed)});
        json!({"token": {"owner": (number < assigned).then_some(&holder.name), "token": token}})
    });
    users::import_rows(&api, users.chain(tokens))?;
    holders.truncate(assigned);
    holders.retain(|holder| !holder.name.ends_with(DOMAIN));
    let logins = log_in(cluster, &mut holders)?;
    api.set_role(ADMINISTRATOR, "super_admin")?;
    create_scopes(&api)?;
    cluster.converged()?;
    for node in &cluster.nodes {
        let is_counted = || (node.metric("quorate_statistics_behind_records").ok()? == 0.0).then_some(());
        wait::until("the statistics", limits::READY, is_counted)?;
    }
    Ok(logins)
}

fn create_scopes(api: &Api) -> Result<()> {
    let names = Vec::from_iter((0..SCOPES).map(|number| format!("team-{number}")));
    for (number, name) in names.iter().enumerate() {
        let directories = Vec::from_iter((number == 0).then_some("office"));
        let scope = json!({"name": name, "groups": [name], "directories": directories});
        api.post("/api/v1/scopes", &scope)?;
    }
    for (user, count) in SCOPED {
        let access = json!({"role": "admin", "scopes": names[..count]});
        api.patch(&format!("/api/v1/users/{user}/access?allow_lockout=1"), &access)?;
    }
    Ok(())
}

/// One login with each token, so that the audit and the last uses are as large as in real life.
fn log_in(cluster: &Cluster, holders: &mut [Person]) -> Result<usize> {
    let (mut client, begun, mut accepted) = (cluster.passcode_client(), Instant::now(), 0);
    for wave in holders.chunks_mut(WAVE).take_while(|_| begun.elapsed() < LOGGING_IN) {
        for holder in wave {
            let request = holder.login(client.secret());
            client.send((), Login::with_retries(request, cluster.servers()))?;
        }
        let replies = client.all_ended()?.into_iter().filter_map(|ended| ended.reply);
        accepted += replies.filter(|reply| reply.is_accept()).count();
    }
    ensure!(accepted > 0, "no login was accepted");
    Ok(accepted)
}
