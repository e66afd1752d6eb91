//! `quorate demo`: three nodes on this machine, a user, a token and two RADIUS clients, with one command. The demo has
//! no shortcuts: the nodes are child processes of this same binary, joined with `join-token create` and `join`,
//! and filled through the API. Only the founding differs from `quorate init`: it includes a month of sample history.
//!
//! - [`plan`] is what the demo keeps in its directory: ports, secrets, progress. With it, a demo that was stopped or
//!   killed at any moment can be started again.
//! - [`children`] starts the nodes and watches them. Killing a node, for example with `kill -9`, is what the demo is
//!   for: it reports that and continues. The nodes end with the demo, however it ends.
//! - [`content`] creates what a login needs; [`crowd`] creates thousands of users; [`console`] opens the console.
//! - [`newcomer`] invites the user who enrols in the tour.
//! - [`apps`] starts a sample application for OpenID Connect and one for SAML.
//! - [`front`] gives console and portal an address that outlives any node.
//! - [`links`] carries the traffic between the nodes; [`outage`] cuts a node off, and reconnects it.
//! - [`report`] prints the result, as text or as one line of JSON.
//!
//! For testing only: everything listens on loopback, and the secrets are printed.

mod apps;
mod children;
mod console;
mod content;
mod crowd;
mod front;
mod links;
mod newcomer;
mod outage;
mod plan;
mod report;
mod wifi;

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use clap::Args;
use quorate_api::{ClusterStatus, NodeRole, endpoints};
use quorate_cli::{
    Context,
    api::Api,
    durations::{DurationArg, Span, Unit::Milliseconds},
    exit::{Done, Exit, Failure, OrFail},
    output::{Format, say, say_aside},
};
use quorate_member::identity;
use tokio::signal::unix::{SignalKind, signal};

use self::{
    children::Children,
    outage::Outages,
    plan::{Home, Plan},
};

/// Long enough for a debug build on a slow disk that loads a million users from its log.
const READY_TIMEOUT: Duration = Duration::from_secs(300);

/// Pause between two checks of a node that is starting.
const POLL: Duration = Duration::from_millis(50);

/// Start a three-node demo cluster on this machine
///
/// Runs three real nodes on loopback addresses, each with its own data directory. Creates users with a password and a
/// TOTP token, RADIUS clients, and a month of sample logins. Then prints a short tour with commands to try and a link
/// to the console. Press Ctrl-C to stop all three nodes. Run the command again to resume with the same data.
///
/// In the tour, a new user enrols with an invitation. With --json, the password alone is enough to enrol, and a node
/// can be cut off only if you also pass --round-trip.
#[derive(Debug, Args)]
#[command(
    args_conflicts_with_subcommands = true,
    after_help = "\
Examples:
  quorate demo
  quorate demo --fresh --dir /tmp/try
  quorate demo --round-trip 150ms
  quorate demo cut-off node3
  quorate demo --users 1000 --json | head -1 | jq .nodes

Try killing the leader while you log in; the demo prints its process ID. The
other two nodes continue. Unless you pass --dir, the demo keeps its files in
$XDG_STATE_HOME/quorate/demo, by default ~/.local/state/quorate/demo."
)]
pub struct Demo {
    #[command(subcommand)]
    outage: Option<outage::OutageCommand>,
    /// Directory for the nodes' data, logs and settings
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// Delete the data of an earlier demo and start over
    #[arg(long)]
    fresh: bool,
    /// Also create users u000001, u000002, … with one token each, and list them in users.csv
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u32).range(0..=1_000_000))]
    users: u32,
    /// Delay the traffic between the nodes, as if they were at sites this far apart, such as 150ms
    #[arg(long, duration = Span::<u64>::of(Milliseconds).within(0..=links::MAX_ROUND_TRIP_MS))]
    round_trip: Option<u64>,
}

impl Demo {
    pub async fn perform(self, context: &Context) -> Done {
        if let Some(command) = self.outage {
            return command.perform(context.format);
        }
        let home = Home::open(self.dir, self.fresh)?;
        let mut plan = home.plan()?;
        let mut children = Children::of(&home)?;
        // Signals are handled before the first child starts, so that no Ctrl-C can leave one behind.
        let mut stop = Stop::listen()?;
        let is_tour = context.format == Format::Text;
        // Scripts may measure the nodes, so their traffic takes the detour through this process only on request.
        let round_trip = self.round_trip.or(is_tour.then_some(0)).map(Duration::from_millis);
        let raised = tokio::select! {
            raised = bring_up(&home, &mut plan, &mut children, self.users, round_trip, is_tour) => raised,
            () = stop.told() => {
                let text = "stopped before all nodes were ready; run it again to continue";
                Err(Failure::failed(text))
            }
        };
        let serve = async {
            let (status, links) = raised?;
            present(context.format, &home, &plan, &children, &status, &links)?;
            supervise(&plan, &home, &mut children, &mut stop).await
        };
        let result = serve.await;
        children.stop_all().await;
        result
    }
}

/// Creates, starts and fills the cluster, from wherever an earlier demo stopped. Returns the links too.
async fn bring_up(
    home: &Home,
    plan: &mut Plan,
    children: &mut Children,
    users: u32,
    round_trip: Option<Duration>,
    is_tour: bool,
) -> Done<(ClusterStatus, report::Links)> {
    plan.ports_are_free().await?;
    let outages = Outages::none(home, plan)?;
    front::open(plan, &outages).await?;
    let peer_addresses = links::open(plan, round_trip, &outages).await?;
    for index in 0..plan.nodes.len() {
        home.write_settings(plan, index, &peer_addresses)?;
    }
    if !plan.nodes[0].made {
        create_cluster(home, plan).await?;
    }
    // Existing members start together, because none of them has a quorum alone.
    for index in (0..plan.nodes.len()).filter(|index| plan.nodes[*index].made) {
        front::share_certificate(home, index)?;
        children.start(plan, index)?;
    }
    for index in (0..plan.nodes.len()).filter(|index| plan.nodes[*index].made) {
        ready(&home.api(index), children, index).await?;
    }
    for index in 1..plan.nodes.len() {
        if !plan.nodes[index].made {
            add_node(home, plan, children, index).await?;
        }
    }
    let status = all_vote(home, plan, children).await?;
    let api = home.api(0);
    content::create(&api, home, plan).await?;
    crowd::create(&api, home, plan, users).await?;
    // The nodes are useful without the links, and the demo's administrator may have been deleted.
    let wifi = reported(wifi::create(&api, home, plan).await);
    reported(outage::create_router(&api, plan).await);
    reported(newcomer::require_invitations(&api, home, plan, is_tour).await);
    let portal = reported(console::portal(&api, plan).await);
    let apps = match &portal {
        Some(portal) => reported(apps::start(&api, home, plan, portal).await),
        None => None,
    };
    let invitation = match is_tour && portal.is_some() {
        true => reported(newcomer::invite(&api, home, plan).await),
        false => None,
    };
    reported(console::use_a_code_twice(&api, plan).await);
    let links = report::Links {
        portal,
        invitation,
        apps,
        wifi,
        console: reported(console::link(&api, plan).await),
    };
    Ok((status, links))
}

fn reported<T>(result: Done<T>) -> Option<T> {
    result.map_err(|failure| failure.report()).ok()
}

async fn create_cluster(home: &Home, plan: &mut Plan) -> Done {
    say_aside("creating the cluster, with a month of sample logins");
    home.discard_data(0)?;
    let config = crate::config::Config::load(Some(&home.settings_file(0))).or_fail("cannot read a node's settings")?;
    crate::boot::init_with_sample_history(&config).await?;
    quorate_setup::discard(&home.data_dir(0)).or_fail("cannot skip the setup")?;
    std::fs::copy(identity::ca_file(&home.data_dir(0)), home.ca_file()).or_fail("cannot copy the cluster's ca.pem")?;
    plan.nodes[0].made = true;
    home.remember(plan)
}

async fn add_node(home: &Home, plan: &mut Plan, children: &mut Children, index: usize) -> Done {
    let number = index + 1;
    let progress = format!("adding node {number}: quorate join-token create, quorate join");
    say_aside(&progress);
    home.discard_data(index)?;
    let (api, create) = (home.api(0), quorate_api::CreateJoinToken::default());
    let token = api.tell(endpoints::CREATE_JOIN_TOKEN, &[], &create).await?.token;
    let contact = plan.nodes[0].cluster.to_string();
    let environment = [("QUORATE_JOIN_TOKEN", token.expose())];
    children.command(index, &["join", &contact], &environment).await?;
    plan.nodes[index].made = true;
    home.remember(plan)?;
    front::certificate_is_issued(home).await;
    front::share_certificate(home, index)?;
    children.start(plan, index)?;
    ready(&home.api(index), children, index).await
}

/// Waits until the node can answer logins.
async fn ready(api: &Api, children: &mut Children, index: usize) -> Done {
    let deadline = tokio::time::Instant::now() + READY_TIMEOUT;
    loop {
        if let Ok((200, _)) = api.get("/readyz").await {
            return Ok(());
        }
        children.must_live(index)?;
        if tokio::time::Instant::now() > deadline {
            let message = format!("node {} is not ready after {} s", index + 1, READY_TIMEOUT.as_secs());
            let advice = format!("see its log: {}", children.log_of(index).display());
            return Err(Failure::new(Exit::Unavailable, message).advise(advice));
        }
        tokio::time::sleep(POLL).await;
    }
}

/// Waits until every node is a voter and one of them leads.
async fn all_vote(home: &Home, plan: &Plan, children: &mut Children) -> Done<ClusterStatus> {
    let deadline = tokio::time::Instant::now() + READY_TIMEOUT;
    loop {
        if let Ok(status) = home.api(0).ask(endpoints::SHOW_CLUSTER, &[]).await {
            let voters = status.nodes.iter().filter(|node| node.role != NodeRole::Learner);
            if voters.count() == plan.nodes.len() && status.leader.is_some() && status.quorum {
                return Ok(status);
            }
        }
        for index in 0..plan.nodes.len() {
            children.must_live(index)?;
        }
        if tokio::time::Instant::now() > deadline {
            let seconds = READY_TIMEOUT.as_secs();
            let message = format!("the three nodes did not become voters within {seconds} s");
            let advice = format!("see their logs in {}", home.path().display());
            return Err(Failure::new(Exit::Unavailable, message).advise(advice));
        }
        tokio::time::sleep(POLL).await;
    }
}

fn present(
    format: Format,
    home: &Home,
    plan: &Plan,
    children: &Children,
    status: &ClusterStatus,
    links: &report::Links,
) -> Done {
    let environment = report::environment(home, plan, children, status);
    home.prepare_tour(
        children.exe(),
        &environment,
        &report::more(home, plan, children, status),
    )?;
    match format {
        Format::Json => say(report::json_line(home, plan, children, status, links)),
        Format::Text => say(report::tour(home, plan, children, status, links)),
    }
    Ok(())
}

/// Reports what happens to the nodes until the demo is told to stop.
async fn supervise(plan: &Plan, home: &Home, children: &mut Children, stop: &mut Stop) -> Done {
    loop {
        tokio::select! {
            () = stop.told() => {
                say_aside("stopping all nodes");
                return Ok(());
            }
            (index, how) = children.next_end() => {
                say_aside(report::ended(plan, home, index, &how, children.running()));
                // One node alone cannot elect a leader.
                if children.running() >= 2
                    && let Some(leader) = leader_among(home, plan, children).await
                {
                    let (name, pid) = (&plan.nodes[leader].name, children.pid(leader).unwrap_or_default());
                    say_aside(format!("{name} (PID {pid}) is the leader now"));
                }
            }
        }
    }
}

/// The leader, as soon as the nodes that still run agree on one.
async fn leader_among(home: &Home, plan: &Plan, children: &Children) -> Option<usize> {
    /// An election takes well under a second; without a quorum there is none.
    const PATIENCE: Duration = Duration::from_secs(3);
    let deadline = tokio::time::Instant::now() + PATIENCE;
    while tokio::time::Instant::now() < deadline {
        for index in (0..plan.nodes.len()).filter(|index| children.pid(*index).is_some()) {
            let status = home.api(index).ask(endpoints::SHOW_CLUSTER, &[]).await;
            let leader = status.ok().filter(|s| s.quorum).and_then(|s| leader_index(plan, &s));
            if leader.is_some_and(|leader| children.pid(leader).is_some()) {
                return leader;
            }
        }
        tokio::time::sleep(POLL).await;
    }
    None
}

/// Which of our nodes leads. They are matched by address, because the cluster assigns the IDs.
fn leader_index(plan: &Plan, status: &ClusterStatus) -> Option<usize> {
    let leader = status.nodes.iter().find(|node| Some(node.id) == status.leader)?;
    plan.nodes
        .iter()
        .position(|node| node.cluster.to_string() == leader.cluster)
}

/// Waits for Ctrl-C or SIGTERM.
struct Stop {
    interrupt: tokio::signal::unix::Signal,
    terminate: tokio::signal::unix::Signal,
}

impl Stop {
    fn listen() -> Done<Stop> {
        let listen = |kind| signal(kind).or_fail("cannot listen for signals");
        Ok(Stop {
            interrupt: listen(SignalKind::interrupt())?,
            terminate: listen(SignalKind::terminate())?,
        })
    }

    async fn told(&mut self) {
        tokio::select! {
            _ = self.interrupt.recv() => {}
            _ = self.terminate.recv() => {}
        }
    }
}

/// `path` for use in a shell, quoted if necessary.
fn quoted(path: &Path) -> String {
    let text = path.to_string_lossy();
    let plain = |c: char| c.is_ascii_alphanumeric() || "/._-+:@=".contains(c);
    match text.chars().all(plain) {
        true => text.into_owned(),
        false => format!("'{}'", text.replace('\'', "'\\''")),
    }
}
