//! What the demo prints once all three nodes are ready.

use std::path::Path;

use quorate_api::ClusterStatus;
use quorate_app::counted;
use serde::Serialize;

use super::{
    children::Children,
    console::{ADMINISTRATOR, NEWCOMER},
    content::{BOTH_STEPS_FROM, PASSCODE_FROM},
    leader_index,
    plan::{Home, Plan},
    quoted,
};
use crate::cli::{otpauth, output::Table, terminal};

/// What to open in a browser, as far as it could be prepared.
pub struct Links {
    pub console: Option<String>,
    pub portal: Option<String>,
}

/// The output of `--json`. Scripts rely on these names.
#[derive(Serialize)]
struct Line<'a> {
    nodes: Vec<Node>,
    /// A one-time sign-in link.
    console: Option<&'a str>,
    portal: Option<&'a str>,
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

pub fn text(home: &Home, plan: &Plan, children: &Children, status: &ClusterStatus, links: &Links) -> String {
    let nodes = nodes(home, plan, children, status);
    let quorate = program(children.exe());
    let uri = otpauth::uri(&plan.user, &plan.seed_base32);
    let mut out = format!(
        "Three nodes are running in {}\n\n{}\n",
        home.path().display(),
        table(&nodes).render("")
    );
    if let Some(qr) = terminal::qr(&uri) {
        out += &format!("\nScan this with an authenticator app:\n\n{qr}\n");
    }
    out += &format!(
        "\n{uri}\n\nuser           {}\npassword       {}\nshared secret  {}\n",
        plan.user, plan.password, plan.secret
    );
    out += &logins(&nodes, home, plan, &quorate);
    out += &messages(&nodes, plan, &quorate);
    out += &faults(&nodes, home, &quorate);
    if plan.crowd > 0 {
        out += &format!(
            "\n{} (u000001, …), with the same password and its precomputed hash:\n  {}\n",
            counted(plan.crowd, "user"),
            home.users_file().display()
        );
    }
    if let Some(portal) = &links.portal {
        out += &format!(
            "
See what users see. Sign in as {}, or as {NEWCOMER} to enrol a first factor:
  {portal}
",
            plan.user
        );
    }
    if let Some(link) = &links.console {
        out += &format!(
            "
Open the console. Your browser will warn about the demo's own certificate:
  {link}
The link works once. Later, sign in as {ADMINISTRATOR}, with the password and the
codes from above.
"
        );
    }
    out += "\nPress Ctrl-C to stop all three nodes. Run the same command to start them again,\n\
            or add --fresh to start over.";
    out
}

fn table(nodes: &[Node]) -> Table {
    let mut table = Table::new(&["NODE", "PID", "RADIUS (UDP)", "HTTPS", "ROLE"]);
    for node in nodes {
        table.row(vec![
            node.name.clone(),
            node.pid.to_string(),
            node.radius.clone(),
            format!("https://{}", node.https),
            if node.leader { "leader" } else { "voter" }.to_owned(),
        ]);
    }
    table
}

fn logins(nodes: &[Node], home: &Home, plan: &Plan, quorate: &str) -> String {
    let (user, password, secret, seed) = (&plan.user, &plan.password, &plan.secret, &plan.seed_base32);
    let file = |which| quoted(&home.secret_file(which));
    let (secret_file, password_file, seed_file) = (file("secret"), file("password"), file("seed"));
    let (first, second) = (&nodes[0].radius, &nodes[1].radius);
    format!(
        "
Get the current code without a phone (valid once; changes every 30 s):
  {quorate} code {seed}
  oathtool --totp -b {seed}

Log in, with the password first and then the code:
  {quorate} radius test --user {user} \\
      --server {first} --server {second} \\
      --password-file {password_file} \\
      --secret-file {secret_file}
The same, with the code computed:
  {quorate} radius test --user {user} \\
      --server {first} --server {second} \\
      --password-file {password_file} \\
      --secret-file {secret_file} \\
      --seed-file {seed_file}
In one step, with password and code in one field, using FreeRADIUS's radtest:
  radtest {user} \"{password}$({quorate} code {seed})\" {second} 0 {secret}
With the code alone. Requests from {PASSCODE_FROM} belong to a second RADIUS client,
which has the same secret and is passcode-only; those from {BOTH_STEPS_FROM} are
two-step or one-step:
  {quorate} radius test --user {user} --mode passcode-only \\
      --server {first} --source {PASSCODE_FROM} \\
      --secret-file {secret_file} \\
      --seed-file {seed_file}
  echo \"User-Name={user},User-Password=$({quorate} code {seed}),\
Message-Authenticator=0x00,Packet-Src-IP-Address={PASSCODE_FROM}\" | radclient {first} auth {secret}
"
    )
}

fn messages(nodes: &[Node], plan: &Plan, quorate: &str) -> String {
    let (user, socket) = (&plan.user, quoted(Path::new(&nodes[0].socket)));
    format!(
        "
Try codes by text message without a provider. They appear in this terminal:
  {quorate} gateway create screen --console --socket {socket}
  {quorate} token create {user} --kind sms --address +491712345667 --socket {socket}
  {quorate} token send TOKEN --socket {socket}
"
    )
}

fn faults(nodes: &[Node], home: &Home, quorate: &str) -> String {
    let leader = nodes.iter().find(|node| node.leader).unwrap_or(&nodes[0]);
    let other = nodes.iter().find(|node| node.name != leader.name).unwrap_or(leader);
    format!(
        "
{} is the leader. Kill it, then log in through another node:
  kill -9 {}
Inspect the cluster:
  {quorate} status --socket {}
  {quorate} audit follow --socket {}
The cluster's CA certificate, for HTTPS: {}
",
        leader.name,
        leader.pid,
        quoted(Path::new(&other.socket)),
        quoted(Path::new(&other.socket)),
        home.ca_file().display()
    )
}

/// The message when a node ends, with the command that starts it again.
pub fn ended(plan: &Plan, home: &Home, index: usize, how: &str, running: usize) -> String {
    let exe = std::env::current_exe().unwrap_or_else(|_| "quorate".into());
    let rest = match running {
        0 => "no node is left",
        1 => "the remaining one has no quorum, so it answers no logins",
        _ => "the other two continue",
    };
    format!(
        "{} {how}; {rest}. To start it again, run in another terminal:\n  {} run --config {}",
        plan.nodes[index].name,
        program(&exe),
        quoted(&home.settings_file(index))
    )
}

/// How to call this program from the user's shell.
fn program(exe: &Path) -> String {
    let in_path = std::env::var_os("PATH").is_some_and(|path| {
        std::env::split_paths(&path).any(|dir| dir.join("quorate").canonicalize().is_ok_and(|found| found == exe))
    });
    if in_path {
        return "quorate".to_owned();
    }
    let here = std::env::current_dir().ok();
    match here.and_then(|here| exe.strip_prefix(here).ok().map(Path::to_owned)) {
        Some(relative) => quoted(&relative),
        None => quoted(exe),
    }
}
