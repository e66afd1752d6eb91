//! What each release has stored opens whole, works, and restores from its backup.
//!
//! `released/COMMIT.tar.gz` holds the files of a node of that release, a backup, and `expected.json`, which says what
//! its commands have shown and how its users log in. docs/develop/releasing.md says how to add a specimen.

use std::{
    fs,
    net::{IpAddr, Ipv4Addr},
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Node,
    crowd::{Crowd, Login},
    limits, otp, ports, process,
    released::{self, Release},
    wait,
    wire::{Reply, Request},
};
use serde_json::Value;
use tempfile::TempDir;

/// The files of a specimen, and what a reader has to find in them.
pub struct Specimen {
    pub folder: TempDir,
    pub expected: Value,
}

impl Specimen {
    pub fn unpack(release: Release) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("quorate-").tempdir()?;
        let mut tar = Command::new("tar");
        tar.arg("-xzf").arg(release.specimen()).arg("-C").arg(folder.path());
        process::succeed(tar)?;
        let expected = fs::read_to_string(folder.path().join("expected.json"))?;
        Ok(Self {
            expected: serde_json::from_str(&expected)?,
            folder,
        })
    }

    /// A node with the specimen's configuration, whose files are in `files` and whose socket is in a folder of its own.
    pub fn node(&self, name: &str, files: &Path) -> Result<Node> {
        let home = self.folder.path().join(name);
        let node = Node::prepare(&home, name, Ipv4Addr::LOCALHOST.into(), None)?;
        let mut config = fs::read_to_string(self.folder.path().join("quorate.toml"))?;
        let nobody = ports::free().port().to_string();
        for (placeholder, value) in [
            ("@FOLDER@", files.display().to_string()),
            ("@HOME@/admin.sock", home.join("quorate.sock").display().to_string()),
            ("@HOME@", home.display().to_string()),
            ("@RADIUS@", node.radius.port().to_string()),
            ("@HTTPS@", node.https.port().to_string()),
            ("@CLUSTER@", node.cluster.port().to_string()),
            ("@SYSLOG@", nobody.clone()),
            ("@STAND_IN@", nobody.clone()),
            ("@WEBHOOK@", nobody),
        ] {
            config = config.replace(placeholder, &value);
        }
        fs::write(node.config_file(), config)?;
        Ok(node)
    }

    /// Every command shows what it has shown then. Returns how many there are.
    fn is_shown_by(&self, node: &Node) -> Result<usize> {
        let shown = self.expected["shown"].as_array().context("nothing was shown")?;
        for one in shown {
            let words = one["command"].as_array().context("no command")?;
            let mut command: Vec<&str> = words.iter().filter_map(Value::as_str).collect();
            command.push("--json");
            let answer = node.json(&command)?;
            ensure!(
                holds(&one["answer"], &answer),
                "{command:?} shows {answer}, not {}",
                one["answer"]
            );
        }
        Ok(shown.len())
    }

    /// Tries the logins that need nothing but a password and codes of this half minute.
    pub fn logins(&self, node: &Node) -> Result<usize> {
        let mut tried = 0;
        for login in self.expected["logins"].as_array().context("no logins")? {
            let client = &self.expected["clients"][login["client"].as_str().unwrap_or_default()];
            let is_plain = client["source"].is_string()
                && ["nas_identifier", "station", "signed"]
                    .iter()
                    .all(|name| client[name].is_null());
            let (Some(steps), true) = (typed(&login["steps"]), is_plain && login["until_ms"].is_null()) else {
                continue;
            };
            let source: IpAddr = client["source"].as_str().context("no source")?.parse()?;
            let which = login["secret"].as_u64().unwrap_or(0) as usize;
            let secret = client["secrets"][which].as_str().context("no secret")?;
            let user = login["user"].as_str().context("no user")?;
            let reply = log_in(node, Crowd::new(secret, source), user, &steps)?;
            let result = if reply.is_accept() { "accepted" } else { "rejected" };
            ensure!(login["result"] == result, "{}: {reply:?}", login["what"]);
            tried += 1;
        }
        Ok(tried)
    }
}

fn log_in(node: &Node, mut client: Crowd<()>, user: &str, steps: &[String]) -> Result<Reply> {
    let mut reply: Option<Reply> = None;
    for step in steps {
        let state = reply.as_ref().and_then(Reply::state).map(<[u8]>::to_vec);
        if reply.is_some() && state.is_none() {
            break;
        }
        let request = Request::access(client.secret(), user, step.as_bytes(), state.as_deref());
        reply = client.ask(Login::with_retries(request, vec![node.radius]))?;
        ensure!(reply.is_some(), "no answer for {user}");
    }
    reply.context("nothing was typed")
}

/// What is typed in each step; none if a step needs more than a text and a usual time-based code.
fn typed(steps: &Value) -> Option<Vec<String>> {
    let part = |part: &Value| -> Option<String> {
        let totp = &part["totp"];
        let is_usual = totp["digits"] == 6
            && totp["algorithm"] == "sha1"
            && totp["period_s"] == otp::PERIOD_S
            && totp["ahead"].is_null();
        match part["text"].as_str() {
            Some(text) => Some(text.to_owned()),
            None if is_usual => {
                otp::seed_from_base32(totp["seed"].as_str()?).map(|seed| otp::code(&seed, otp::timestep()))
            }
            None => None,
        }
    };
    let step = |step: &Value| step.as_array()?.iter().map(part).collect::<Option<String>>();
    steps.as_array()?.iter().map(step).collect()
}

/// `{"$until_ms": T, "is": A, "then": B}` stands for A until the time T, and for B from then on.
fn in_time(expected: &Value) -> &Value {
    match expected["$until_ms"].as_u64() {
        Some(until_ms) if otp::now_s() * 1_000 < until_ms => &expected["is"],
        Some(_) => &expected["then"],
        None => expected,
    }
}

/// Whether `found` has everything that was expected. New fields are welcome, `"*"` stands for anything, and null in a
/// list for what is no longer there.
fn holds(expected: &Value, found: &Value) -> bool {
    let expected = in_time(expected);
    if expected == "*" {
        return true;
    }
    match (expected, found) {
        (Value::Object(fields), Value::Object(_)) => fields.iter().all(|(name, value)| holds(value, &found[name])),
        (Value::Array(all), Value::Array(there)) => {
            let mut still_expected = all.iter().filter(|one| !in_time(one).is_null());
            still_expected.all(|one| there.iter().any(|other| holds(one, other)))
        }
        _ => expected == found,
    }
}

#[test]
fn what_release_0_1_has_stored_opens_works_and_restores() -> Result<()> {
    opens_works_and_restores(released::V0_1, None)
}

#[test]
fn what_release_0_2_has_stored_opens_works_and_restores() -> Result<()> {
    opens_works_and_restores(released::V0_2, None)
}

#[test]
fn what_release_0_3_has_stored_opens_works_and_restores() -> Result<()> {
    opens_works_and_restores(released::V0_3, None)
}

#[test]
fn what_release_0_4_has_stored_opens_works_and_restores() -> Result<()> {
    opens_works_and_restores(released::V0_4, None)
}

#[test]
fn what_release_0_5_has_stored_opens_works_and_restores() -> Result<()> {
    opens_works_and_restores(released::V0_5, None)
}

/// With `program` in place of this build, if one is given.
pub fn opens_works_and_restores(release: Release, program: Option<PathBuf>) -> Result<()> {
    let specimen = Specimen::unpack(release)?;
    let mut node = specimen.node("old", specimen.folder.path())?;
    node.program.clone_from(&program);
    node.start_and_wait()?;
    wait::for_command("unconfirmed changes to be reverted", limits::READY, || {
        let pending = node.json(&["pending", "list", "--json"])?;
        let is_over = |change: &Value| change["until_ms"].as_u64().is_some_and(|ms| ms < otp::now_s() * 1_000);
        ensure!(
            !pending.as_array().context("not a list")?.iter().any(is_over),
            "{pending}"
        );
        Ok(())
    })?;
    let shown = specimen.is_shown_by(&node)?;
    ensure!(shown > 80, "only {shown} commands were compared");
    let tried = specimen.logins(&node)?;
    ensure!(tried > 20, "only {tried} logins were tried");
    node.quorate(&["audit", "verify"])?;
    let before = node.json(&["upgrade", "status", "--json"])?;
    ensure!(before["level"] == release.level, "{before}");
    let after = node.json(&["upgrade", "finalize", "--json"])?;
    ensure!(after["level"] == released::CURRENT_LEVEL, "{after}");
    // The upgrade replaces a long-lived certificate of release 0.1, and a rotation replaces the CA.
    let shown = node.json(&["authority", "show", "--json"])?;
    let expires_s = shown["nodes"][0]["expires_ms"].as_u64().context("no certificate")? / 1_000;
    ensure!(expires_s < otp::now_s() + 30 * 86_400, "{shown}");
    for command in [["authority", "rotate"], ["authority", "finish"], ["audit", "verify"]] {
        node.quorate(&command)?;
    }
    node.stop()?;

    let files = specimen.folder.path().join("restored");
    fs::create_dir(&files)?;
    for name in ["application.key", "webhook.secret", "stand-in-ca.pem"] {
        let file = specimen.folder.path().join(name);
        if file.exists() {
            fs::copy(file, files.join(name))?;
        }
    }
    let mut node = specimen.node("new", &files)?;
    node.program = program;
    let backup = specimen.folder.path().join("quorate.backup");
    node.quorate(&["restore", &backup.display().to_string()])?;
    node.start_and_wait()?;
    let users = node.json(&["user", "list", "--json"])?;
    ensure!(users.as_array().is_some_and(|users| users.len() > 60), "{users}");
    let door = Crowd::new("secret 1 of door", "127.0.1.6".parse()?);
    let reply = log_in(&node, door, "restored", &["135790".to_owned()])?;
    ensure!(reply.is_accept(), "a static code was answered with {reply:?}");
    node.stop()
}
