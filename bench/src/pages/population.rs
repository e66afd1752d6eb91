//! The users, tokens, clients, rules and logins that the pages show.

use std::fmt;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, Person, api::Api, cluster::SECRET, crowd::Login, limits, otp, users, wait};
use quorate_directories::{SERVICE, SUFFIX};
use serde_json::json;

use crate::directory::{DOMAIN, Office, synchronise};
use crate::table::whole;

pub const ADMINISTRATOR: &str = "u000000";
/// Admins with one scope, and with all of them. Each scope has one team, and the first also has the directory.
pub const SCOPED: [(&str, usize); 2] = [("u000001", 1), ("u000002", SCOPES)];
const SCOPES: usize = 100;
pub const OF_DIRECTORY: &str = "p0@example.org";
pub const CLIENT: &str = "client-0";
/// The application that rules choose.
pub const RULE_APPLICATION: &str = "chosen";
/// Small groups of the directory, for role mappings.
pub const CREWS: usize = 100;
const CREW_MEMBERS: usize = 3;

/// How long logins may go on, so that a slow machine ends in time too.
const LOGGING_IN: Duration = Duration::from_secs(5);

/// Logins that are under way at once.
const WAVE: usize = 200;

/// Groups in all, and those that each user is in.
const TEAMS: usize = 200;
const TEAMS_PER_USER: usize = 5;

pub struct Size {
    /// A tenth of them are from a directory.
    pub users: usize,
    pub tokens: usize,
    clients: usize,
    rules: usize,
}

impl Size {
    pub fn new(users: usize, tokens: usize) -> Self {
        Self {
            users,
            tokens,
            clients: users.div_ceil(100),
            rules: users.div_ceil(500),
        }
    }
}

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counts = [self.users, self.tokens, self.clients, self.rules];
        let [users, tokens, clients, rules] = counts.map(|count| whole(count as f64));
        write!(f, "{users} users, {tokens} tokens, {clients} clients, {rules} rules")
    }
}

/// Returns the holders of the tokens that further logins can use.
pub fn create(cluster: &Cluster, office: &mut Office, size: &Size) -> Result<Vec<Person>> {
    let (api, listed) = (cluster.api()?, size.users / 10);
    // The configuration comes first, while there are no users to check for lockouts.
    create_clients_and_rules(&api, size)?;
    office.slapd.load(&entries(listed))?;
    office.make_known_with_groups(&api)?;
    create_scopes(&api)?;
    let mapping = json!({"name": "first", "directory": "office", "group": group_dn("crew-1"), "role": "helpdesk"});
    api.post("/api/v1/role-mappings?allow_lockout=1", &mapping)?;
    synchronise(&api)?;
    let mut holders = import(&api, size, listed)?;
    holders.retain(|holder| !holder.name.ends_with(DOMAIN));
    log_in(cluster, &mut holders)?;
    api.force_role(ADMINISTRATOR, "super_admin")?;
    for (user, count) in SCOPED {
        let access = json!({"role": "admin", "scopes": Vec::from_iter((0..count).map(team))});
        api.patch(&format!("/api/v1/users/{user}/access?allow_lockout=1"), &access)?;
    }
    cluster.converged()?;
    for node in &cluster.nodes {
        let is_counted = || (node.metric("quorate_statistics_behind_records").ok()? == 0.0).then_some(());
        wait::until("the statistics", limits::READY, is_counted)?;
    }
    holders.retain(|holder| holder.name != ADMINISTRATOR && SCOPED.iter().all(|(name, _)| holder.name != *name));
    Ok(holders)
}

pub fn group_dn(name: &str) -> String {
    format!("cn={name},ou=groups,{SUFFIX}")
}

fn team(number: usize) -> String {
    format!("team-{number}")
}

/// One team from each fifth of them. Hardly any two users have the same ones, as in a real organisation.
fn teams_of(user: usize) -> [usize; TEAMS_PER_USER] {
    let (mut random, share) = (
        (user as u64 + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15),
        TEAMS / TEAMS_PER_USER,
    );
    std::array::from_fn(|place| {
        random /= share as u64;
        place * share + (random % share as u64) as usize
    })
}

fn create_clients_and_rules(api: &Api, size: &Size) -> Result<()> {
    api.add_application(RULE_APPLICATION, &["code", "password"])?;
    let waves = [0, 1].map(|number| json!({"group": team(number), "until_ms": 4_000_000_000_000_u64}));
    let rollout = json!({"waves": waves, "others_wait": true});
    api.patch(&format!("/api/v1/applications/{RULE_APPLICATION}"), &rollout)?;
    for number in 0..size.clients {
        let address = Ipv4Addr::new(127, 99, (number / 256) as u8, number as u8);
        users::create_client(api, &format!("client-{number}"), address.into(), SECRET, false)?;
    }
    for number in 0..size.rules {
        let when = json!({"client": format!("client-{number}"), "groups": [team(number % TEAMS)]});
        let rule = json!({"name": format!("rule-{number}"), "when": when, "application": RULE_APPLICATION});
        api.post("/api/v1/rules?allow_lockout=1", &rule)?;
    }
    Ok(())
}

/// The directory's users and groups, as LDIF.
fn entries(listed: usize) -> String {
    let people = (0..listed).map(|number| quorate_directories::person(&format!("p{number}"), ""));
    let teams = (0..TEAMS).map(|it| group(&team(it), (0..listed).filter(|user| teams_of(*user).contains(&it))));
    let crews = (0..CREWS).map(|it| group(&format!("crew-{it}"), (it * CREW_MEMBERS..listed).take(CREW_MEMBERS)));
    people.chain(teams).chain(crews).collect()
}

/// The service account is a member too, because a group cannot be empty.
fn group(name: &str, members: impl Iterator<Item = usize>) -> String {
    let members = Vec::from_iter(members.map(|number| format!("member: uid=p{number},ou=people,{SUFFIX}\n")));
    let (dn, members) = (group_dn(name), members.concat());
    format!("dn: {dn}\nobjectClass: groupOfNames\ncn: {name}\nmember: {SERVICE}\n{members}\n")
}

fn create_scopes(api: &Api) -> Result<()> {
    for number in 0..SCOPES {
        let directories = Vec::from_iter((number == 0).then_some("office"));
        let scope = json!({"name": team(number), "groups": [team(number)], "directories": directories});
        api.post("/api/v1/scopes?allow_lockout=1", &scope)?;
    }
    Ok(())
}

/// Imports the local users, with a password that is already hashed, and all tokens. Returns the tokens' holders.
fn import(api: &Api, size: &Size, listed: usize) -> Result<Vec<Person>> {
    let local = (0..size.users - listed).map(|number| format!("u{number:06}"));
    let owners = local
        .clone()
        .chain((0..listed).map(|number| format!("p{number}@{DOMAIN}")));
    let mut holders = Vec::from_iter(owners.cycle().take(size.tokens).map(Person::new));
    let assigned = size.tokens - size.tokens.saturating_sub(size.users) / 50;
    let hash = users::password_hash();
    let users = local.enumerate().map(|(number, name)| {
        let given = ["Anna", "Jürgen", "Mehmet", "Claire"][number % 4];
        let (shown, groups) = (format!("{given} Example {number}"), teams_of(listed + number).map(team));
        json!({"user": {"name": name, "display_name": shown, "groups": groups, "password_hash": hash}})
    });
    let tokens = holders.iter().enumerate().map(|(number, holder)| {
        let token = json!({"name": format!("FOB{number:08}"), "secret_base32": otp::seed_to_base32(&holder.seed)});
        json!({"token": {"owner": (number < assigned).then_some(&holder.name), "token": token}})
    });
    users::import_rows(api, users.chain(tokens))?;
    holders.truncate(assigned);
    Ok(holders)
}

/// One login with each token, so that the audit and the last uses are as large as in real life.
fn log_in(cluster: &Cluster, holders: &mut [Person]) -> Result<()> {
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
    Ok(())
}
