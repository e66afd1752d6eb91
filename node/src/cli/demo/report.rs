//! What the demo prints once all three nodes are ready.

use std::path::Path;

use quorate_api::ClusterStatus;
use quorate_cli::{otpauth, output::Table, terminal};
use quorate_message::counted;
use serde::Serialize;

use super::{
    children::Children,
    console::{ADMINISTRATOR, GUEST},
    content::{BOTH_STEPS_FROM, PASSCODE_FROM, SECOND_USER},
    leader_index,
    newcomer::{Invitation, NEWCOMER},
    outage::ROUTER_FROM,
    plan::{Home, Plan},
    quoted,
    wifi::{self, Wifi},
};

/// What the tour uses, as far as it could be prepared.
pub struct Links {
    pub console: Option<String>,
    pub portal: Option<String>,
    /// Only for the tour.
    pub invitation: Option<Invitation>,
    /// The sample applications for OpenID Connect and SAML.
    pub apps: Option<[String; 2]>,
    pub wifi: Option<Wifi>,
}

/// The output of `--json`. Scripts rely on these names.
#[derive(Serialize)]
struct Line<'a> {
    nodes: Vec<Node>,
    /// A one-time sign-in link.
    console: Option<&'a str>,
    portal: Option<&'a str>,
    /// Where a sign-in to each sample application starts.
    oidc_app: Option<&'a str>,
    saml_app: Option<&'a str>,
    /// A user who has `password` and no factor.
    newcomer: &'static str,
    secret: &'a str,
    user: &'a str,
    password: &'a str,
    otpauth_uri: String,
    seed_base32: &'a str,
    ca_file: String,
    dir: String,
    /// Source addresses of the two RADIUS clients; both use `secret`.
    source_both_steps: &'static str,
    source_passcode_only: &'static str,
    /// Source address of the client that isolated nodes serve. It uses `secret` too.
    source_router: &'static str,
    wifi: Option<&'a Wifi>,
    users: u32,
    users_file: Option<String>,
}

#[derive(Serialize)]
struct Node {
    id: u64,
    name: String,
    pid: u32,
    radius: String,
    https: String,
    cluster: String,
    leader: bool,
    socket: String,
    config: String,
}

pub fn json_line(home: &Home, plan: &Plan, children: &Children, status: &ClusterStatus, links: &Links) -> String {
    let line = Line {
        nodes: nodes(home, plan, children, status),
        console: links.console.as_deref(),
        portal: links.portal.as_deref(),
        oidc_app: links.apps.as_ref().map(|[oidc, _]| oidc.as_str()),
        saml_app: links.apps.as_ref().map(|[_, saml]| saml.as_str()),
        newcomer: NEWCOMER,
        secret: &plan.secret,
        user: &plan.user,
        password: &plan.password,
        otpauth_uri: otpauth::uri(&plan.user, &plan.seed_base32),
        seed_base32: &plan.seed_base32,
        ca_file: home.ca_file().display().to_string(),
        dir: home.path().display().to_string(),
        source_both_steps: BOTH_STEPS_FROM,
        source_passcode_only: PASSCODE_FROM,
        source_router: ROUTER_FROM,
        wifi: links.wifi.as_ref(),
        users: plan.crowd,
        users_file: (plan.crowd > 0).then(|| home.users_file().display().to_string()),
    };
    serde_json::to_string(&line).expect("invariant: the line serialises")
}

fn nodes(home: &Home, plan: &Plan, children: &Children, status: &ClusterStatus) -> Vec<Node> {
    let leader = leader_index(plan, status);
    let node = |(index, node): (usize, &super::plan::NodePlan)| {
        let cluster = node.cluster.to_string();
        let member = status.nodes.iter().find(|member| member.cluster == cluster);
        Node {
            id: member.map_or(0, |member| member.id),
            name: node.name.clone(),
            pid: children.pid(index).unwrap_or_default(),
            radius: node.radius.to_string(),
            https: node.https.to_string(),
            cluster,
            leader: leader == Some(index),
            socket: home.socket(index).display().to_string(),
            config: home.settings_file(index).display().to_string(),
        }
    };
    plan.nodes.iter().enumerate().map(node).collect()
}

/// The steps of the README with their commands, in 24 lines of 80 columns. The link to the console comes last, next to
/// the cursor.
pub fn tour(home: &Home, plan: &Plan, children: &Children, status: &ClusterStatus, links: &Links) -> String {
    let nodes = nodes(home, plan, children, status);
    let leader = nodes.iter().find(|node| node.leader).unwrap_or(&nodes[0]);
    let (first, second, pid) = (&leader.radius, &survivor(&nodes).radius, leader.pid);
    let (dir, user, password) = (quoted(home.path()), &plan.user, &plan.password);
    let missing = "(not available; see the error above)";
    let console = links.console.as_deref().unwrap_or(missing);
    let invitation = links.invitation.as_ref().map_or(missing.to_owned(), |it| {
        format!("{}   user {}   password {password}", it.link, it.user)
    });
    let apps = links.apps.as_ref().map_or(missing.to_owned(), |urls| urls.join("   "));
    let wifi = links
        .wifi
        .as_ref()
        .map_or(missing.to_owned(), |_| wifi::command(second));
    format!(
        "Three nodes are running; Ctrl-C stops them. In a second terminal, start with:
     cd {dir} && . ./env.sh
1. Open the console link, and search for {GUEST} to see why a login failed.
2. Log in through one node, and send the same code to another: it is rejected.
     code=$(quorate code - < seed)
     quorate radius test --server {first} --user {user} --code $code \\
         --secret-file secret --password-file password
     quorate radius test --server {second} --user {user} --code $code \\
         --secret-file secret --password-file password
3. Kill the leader, and log in through another node.
     kill -9 {pid}
     quorate radius test --server {second} --user {SECOND_USER} \\
         --secret-file secret --password-file password --seed-file seed
4. Open a new user's invitation, and set up an authenticator app.
     {invitation}
5. Sign in as that user to the sample apps for OpenID Connect and SAML.
     {apps}
6. Log in to Wi-Fi with PEAP, using eapol_test (Debian package eapoltest).
     {wifi}

More, such as cutting off a site: cat more.txt   (\"sample\" is generated data.)
Console link (works once; accept the demo's certificate):
{console}"
    )
}

/// The content of `env.sh`. With it, the commands that `quorate` itself suggests work as they are printed.
pub fn environment(home: &Home, plan: &Plan, children: &Children, status: &ClusterStatus) -> String {
    let nodes = nodes(home, plan, children, status);
    let (dir, config) = (quoted(home.path()), quoted(Path::new(&survivor(&nodes).config)));
    format!(
        "# Makes the command quorate talk to the demo. Run it with: . ./env.sh
export PATH={dir}:\"$PATH\"
export QUORATE_CONFIG={config}
export QUORATE_DEMO_DIR={dir}
unset QUORATE_SOCKET QUORATE_SERVER
"
    )
}

/// A node that still runs after the tour has killed the leader.
fn survivor(nodes: &[Node]) -> &Node {
    nodes.iter().find(|node| !node.leader).unwrap_or(&nodes[0])
}

/// The content of `more.txt`.
pub fn more(home: &Home, plan: &Plan, children: &Children, status: &ClusterStatus) -> String {
    let nodes = nodes(home, plan, children, status);
    let uri = otpauth::uri(&plan.user, &plan.seed_base32);
    let mut out = format!("The nodes when the demo started:\n\n{}\n", table(&nodes).render(""));
    if let Some(qr) = terminal::qr(&uri) {
        out += &format!("\nScan this with an authenticator app:\n\n{qr}\n");
    }
    out += &format!(
        "\n{uri}\n\nuser           {}\npassword       {}\nshared secret  {}\n",
        plan.user, plan.password, plan.secret
    );
    out += &commands(&survivor(&nodes).radius, plan);
    out += &outage(&nodes);
    if plan.crowd > 0 {
        let users = counted(plan.crowd, "user");
        out += &format!("\nusers.csv lists {users} (u000001, …), with the same password.\n");
    }
    out + &format!(
        "
To return to the console, sign in as {ADMINISTRATOR} with the same password and codes:
  https://localhost:{}
The cluster's CA certificate, for HTTPS, is in ca.pem.
Run the demo again to continue after Ctrl-C, or add --fresh to start over.
",
        plan.front().port()
    )
}

fn table(nodes: &[Node]) -> Table<&Node> {
    Table::of(nodes)
        .column("NODE", |node| &node.name)
        .column("PID", |node| node.pid)
        .column("RADIUS (UDP)", |node| &node.radius)
        .column("HTTPS", |node| format!("https://{}", node.https))
        .column("ROLE", |node| if node.leader { "leader" } else { "voter" })
}

fn commands(server: &str, plan: &Plan) -> String {
    let (user, password, secret) = (&plan.user, &plan.password, &plan.secret);
    format!(
        "
The commands below need this first:
  . ./env.sh

Get the current code without a phone (valid once; changes every 30 s):
  quorate code - < seed

Log in with password and code in one field, using FreeRADIUS's radtest:
  radtest {user} \"{password}$(quorate code - < seed)\" {server} 0 {secret}
Log in with the code alone. Requests from {PASSCODE_FROM} belong to a second RADIUS
client, which has the same secret and is passcode-only:
  quorate radius test --server {server} --user {SECOND_USER} --seed-file seed \\
      --mode passcode-only --source {PASSCODE_FROM} --secret-file secret

Inspect the cluster:
  quorate status
  quorate audit list --last 10
  quorate policy weakest
Try codes by text message without a provider. The second command prints how to
send a code, which then appears in the demo's terminal:
  quorate gateway create screen --console
  quorate token create {user} --kind sms --address +491712345667
"
    )
}

fn outage(nodes: &[Node]) -> String {
    // Not the node that the other commands talk to.
    let site = nodes.iter().rfind(|node| !node.leader).unwrap_or(&nodes[0]);
    let (name, server) = (&site.name, &site.radius);
    format!(
        "
Cut off a site while all three nodes are running. After 30 s, {name} serves the
RADIUS client at {ROUTER_FROM} in isolation, and no other client. It accepts only
codes that appear after that, so wait for a minute before you log in:
  quorate demo cut-off {name}
  quorate isolation status --config {name}/quorate.toml
  quorate radius test --server {server} --source {ROUTER_FROM} --user {SECOND_USER} \\
      --secret-file secret --password-file password --seed-file seed
  quorate demo reconnect {name}
  quorate isolation report
"
    )
}

/// The message when a node ends, with the command that starts it again.
pub fn ended(plan: &Plan, home: &Home, index: usize, how: &str, running: usize) -> String {
    let rest = match running {
        0 => "no node is left",
        1 => "the remaining node has no quorum, so it answers no logins",
        _ => "the other two continue",
    };
    format!(
        "{} {how}; {rest}. To start it again, run in another terminal:\n  {} run --config {}",
        plan.nodes[index].name,
        quoted(&home.program()),
        quoted(&home.settings_file(index))
    )
}
