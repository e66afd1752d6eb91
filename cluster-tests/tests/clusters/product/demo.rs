//! `quorate demo`, used like in a script: its JSON output, its users, a login, and its end.

use std::{
    fs::{self, File},
    io::{BufRead, BufReader},
    net::SocketAddr,
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Expect, Person,
    api::Api,
    cluster::audit_of,
    crowd::{Crowd, Login},
    http, limits, otp, process, wait,
    wire::Request,
};
use rustix::process::Signal;
use serde_json::{Value, json};

#[test]
fn the_demo_serves_logins_survives_its_leader_and_restarts() -> Result<()> {
    let folder = tempfile::Builder::new().prefix("quorate-demo-").tempdir()?;
    let directory = folder.path().join("demo");

    let mut demo = Demo::start(&directory.to_string_lossy(), &["--users", "50"])?;
    let user = demo.said["user"].as_str().context("no user")?.to_owned();
    demo.two_step(&user, 0)?;
    demo.shows_codes(&user)?;
    demo.has_only_samples_in_its_past()?;
    demo.lets_the_newcomer_enrol_by_password()?;
    let mut users = users_of(&directory)?;
    users[..3].iter_mut().try_for_each(|person| demo.one_step(person))?;
    demo.kill_leader()?;
    users[3..6].iter_mut().try_for_each(|person| demo.one_step(person))?;
    demo.stop()?;
    let log = fs::read_to_string(directory.join("node1/node.log"))?;
    ensure!(!log.contains("clock_jumped"), "the sample history has raised an alert");

    // Restart: the users are the same, and used codes stay used.
    let mut again = Demo::start(&directory.to_string_lossy(), &[])?;
    ensure!(again.said["user"] == user, "the user has changed: {}", again.said);
    again.sample_apps_reject_forgeries()?;
    let mut seventh = users_of(&directory)?.remove(6);
    again.one_step(&mut seventh)?;
    again.stop()
}

mod extended {
    use super::*;

    #[test]
    fn a_site_of_the_demo_serves_its_router_while_it_is_cut_off() -> Result<()> {
        let folder = tempfile::Builder::new().prefix("quorate-demo-").tempdir()?;
        let directory = folder.path().join("demo").display().to_string();
        let outage = |words: [&str; 2]| {
            let mut command = Command::new(process::quorate()?);
            command.arg("demo").args(words).args(["--dir", &directory]);
            anyhow::Ok(process::words(&process::finish(command)?))
        };
        outage(["cut-off", "node3"])?.must_have(["no demo is running"])?;
        let mut demo = Demo::start(&directory, &["--round-trip", "10ms"])?;
        outage(["cut-off", "node4"])?.must_have(["no node named node4"])?;
        let text = |value: &Value| value.as_str().map(str::to_owned).context("not a text");
        let site = Api::at(text(&demo.said["nodes"][2]["socket"])?.as_ref());
        site.until_allowed("node3")?;

        outage(["cut-off", "node3"])?.must_have(["node3 is cut off"])?;
        site.until_isolated()?;
        let seed = otp::seed_from_base32(&text(&demo.said["seed_base32"])?).context("the seed is not base32")?;
        let typed = text(&demo.said["password"])? + &otp::code(&seed, otp::timestep() + 1);
        let mut router = Crowd::new(
            &text(&demo.said["secret"])?,
            text(&demo.said["source_router"])?.parse()?,
        );
        let request = Request::access(router.secret(), "demo", typed.as_bytes(), None);
        let reply = router.ask(Login::once(request, demo.servers()?[2]))?;
        ensure!(reply.as_ref().is_some_and(|it| it.is_accept()), "{reply:?}");

        outage(["reconnect", "node3"])?.must_have(["node3 is connected"])?;
        site.until_returned()?;
        let reports = site.get("/api/v1/cluster/isolation/reports")?;
        reports["items"][0].must_have(json!({"name": "node3", "accepted": 1}))?;
        demo.stop()
    }
}

struct Demo {
    process: Child,
    said: Value,
    /// A file with its standard error, where progress and messages are shown.
    told: PathBuf,
}

impl Demo {
    fn start(directory: &str, more: &[&str]) -> Result<Self> {
        let mut command = Command::new(process::quorate()?);
        command.args(["demo", "--json", "--dir", directory]).args(more);
        let told = PathBuf::from(format!("{directory}.told"));
        let mut process = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(File::create(&told)?)
            .spawn()
            .context("cannot run quorate demo")?;
        let mut line = String::new();
        BufReader::new(process.stdout.take().context("the process has no output")?).read_line(&mut line)?;
        let said: Value = serde_json::from_str(&line).with_context(|| format!("the demo printed {line:?}"))?;
        let nodes = said["nodes"].as_array().context("no nodes")?;
        for key in [
            "secret",
            "user",
            "password",
            "otpauth_uri",
            "ca_file",
            "console",
            "portal",
            "oidc_app",
            "saml_app",
        ] {
            ensure!(!said[key].is_null(), "no {key} in {said}");
        }
        let wifi = &said["wifi"];
        ensure!(
            wifi["source"].is_string() && wifi["secret"].is_string(),
            "no Wi-Fi client in {said}"
        );
        let leaders = nodes.iter().filter(|node| node["leader"] == true).count();
        ensure!(leaders == 1, "{leaders} leaders in {said}");
        Ok(Self { process, said, told })
    }

    fn servers(&self) -> Result<Vec<SocketAddr>> {
        let nodes = self.said["nodes"].as_array().context("no nodes")?;
        nodes
            .iter()
            .map(|node| Ok(node["radius"].as_str().context("no RADIUS address")?.parse()?))
            .collect()
    }

    fn client(&self) -> Result<Crowd<()>> {
        Ok(Crowd::from_loopback(self.said["secret"].as_str().context("no secret")?))
    }

    /// Logs in the demo's main user: the password, then the code from the `otpauth://` URI at the next node.
    fn two_step(&self, user: &str, first: usize) -> Result<()> {
        let password = self.said["password"].as_str().context("no password")?;
        let uri = self.said["otpauth_uri"].as_str().context("no URI")?;
        let seed = uri.split(['?', '&']).find_map(|part| part.strip_prefix("secret="));
        let seed = seed.context("no seed in the URI")?;
        let seed = otp::seed_from_base32(seed).context("the seed is not base32")?;
        let (mut client, servers) = (self.client()?, self.servers()?);
        let request = Request::access(client.secret(), user, password.as_bytes(), None);
        let challenge = client.ask(Login::once(request, servers[first]))?.context("no answer")?;
        let state = challenge.state().context("no challenge")?;
        let code = otp::code(&seed, otp::timestep());
        let request = Request::access(client.secret(), user, code.as_bytes(), Some(state));
        let answer = client
            .ask(Login::once(request, servers[(first + 1) % servers.len()]))?
            .context("no answer")?;
        ensure!(answer.is_accept(), "the demo's user was answered with {answer:?}");
        Ok(())
    }

    /// Creates a gateway of the kind console, and checks that a code which is sent through it can be read.
    fn shows_codes(&self, user: &str) -> Result<()> {
        let socket = self.said["nodes"][0]["socket"].as_str().context("no socket")?;
        let quorate = |words: &[&str]| -> Result<Value> {
            let mut command = Command::new(process::quorate()?);
            let output = command.args(words).args(["--json", "--socket", socket]).output()?;
            let told = String::from_utf8_lossy(&output.stderr);
            ensure!(output.status.success(), "quorate {words:?} failed: {told}");
            Ok(serde_json::from_slice(&output.stdout)?)
        };
        quorate(&["gateway", "create", "screen", "--console"])?;
        let address = ["--kind", "sms", "--address", "+491712345667"];
        let made = quorate(&[&["token", "create", user][..], &address].concat())?;
        quorate(&["token", "send", made["token"]["id"].as_str().context("no ID")?])?;
        let shown = wait::until("the code to be shown", limits::READY, || {
            let told = fs::read_to_string(&self.told).unwrap_or_default();
            let mut lines = told.lines().map(str::to_owned);
            lines.find(|line| line.contains(" | sms to +491712345667: Your login code is "))
        })?;
        let code = shown.rsplit("code is ").next().unwrap_or_default();
        ensure!(code.chars().take_while(char::is_ascii_digit).count() == 6, "{shown}");
        Ok(())
    }

    fn lets_the_newcomer_enrol_by_password(&self) -> Result<()> {
        let socket = self.said["nodes"][0]["socket"].as_str().context("no socket")?;
        let newcomer = self.said["newcomer"].as_str().context("no newcomer")?;
        let mut weakest = Command::new(process::quorate()?);
        weakest.args(["policy", "weakest", "--user", newcomer, "--socket", socket]);
        let ways = process::succeed(weakest)?;
        ensure!(
            ways.contains(": password → enrolment at demo-portal → ") && ways.contains("demo-gateway"),
            "{ways}"
        );
        Ok(())
    }

    /// Every login from before the last hour names a sample user, and the audit's chain holds.
    fn has_only_samples_in_its_past(&self) -> Result<()> {
        let socket = self.said["nodes"][2]["socket"].as_str().context("no socket")?;
        let mut verify = Command::new(process::quorate()?);
        verify.args(["audit", "verify", "--socket", socket]);
        process::succeed(verify)?;
        let query = format!("result=accepted&until_ms={}", (otp::now_s() - 3_600) * 1_000);
        let past = audit_of(&Api::at(socket.as_ref()), &query)?;
        ensure!(past.len() > 700, "{} logins", past.len());
        for record in past {
            ensure!(record.to_string().contains("\"sample."), "{record}");
        }
        Ok(())
    }

    /// Neither sample application accepts an answer that Quorate has not sent.
    fn sample_apps_reject_forgeries(&self) -> Result<()> {
        // The response is `<Response/>`.
        let unsigned = "SAMLResponse=PFJlc3BvbnNlLz4=";
        let url = |app: &str, path| anyhow::Ok(self.said[app].as_str().context("no URL")?.replace("sign-in", path));
        let callback = http::Request::get(&url("oidc_app", "callback?code=a&state=b")?);
        let assertion = http::Request::post(&url("saml_app", "acs")?).form(unsigned);
        for (request, reason) in [
            (callback, "did not start the sign-in"),
            (assertion, "the message is not signed"),
        ] {
            let page = http::fetch(request)?.body;
            ensure!(page.contains(reason), "{page}");
        }
        Ok(())
    }

    /// Logs in a user from users.csv, with password and code in one field.
    fn one_step(&mut self, (password, person): &mut (String, Person)) -> Result<()> {
        let mut client = self.client()?;
        let field = format!("{password}{}", person.code());
        let login = Login::with_retries(person.login_with(client.secret(), &field), self.servers()?);
        let answer = client.ask(login)?.context("no answer")?;
        ensure!(answer.is_accept(), "{} was answered with {answer:?}", person.name);
        Ok(())
    }

    fn kill_leader(&self) -> Result<()> {
        let nodes = self.said["nodes"].as_array().context("no nodes")?;
        let leader = nodes.iter().find(|node| node["leader"] == true).context("no leader")?;
        let pid = leader["pid"].as_u64().context("no process ID")?;
        process::signal(pid.try_into()?, Signal::KILL)
    }

    /// Sends Ctrl-C, and checks that none of the nodes is left running.
    fn stop(&mut self) -> Result<()> {
        process::signal(self.process.id(), Signal::INT)?;
        wait::until("the demo to exit", limits::STOP, || {
            self.process.try_wait().ok().flatten()
        })?;
        for node in self.said["nodes"].as_array().context("no nodes")? {
            let pid = node["pid"].as_u64().context("no process ID")?;
            wait::until("its nodes to exit", Duration::from_secs(5), || {
                (!fs::exists(format!("/proc/{pid}")).unwrap_or(false)).then_some(())
            })?;
        }
        Ok(())
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        let _ = process::signal(self.process.id(), Signal::INT);
        let _ = wait::until("the demo to exit", limits::STOP, || {
            self.process.try_wait().ok().flatten()
        });
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// The users in users.csv, with their passwords.
fn users_of(directory: &std::path::Path) -> Result<Vec<(String, Person)>> {
    let text = fs::read_to_string(directory.join("users.csv")).context("cannot read users.csv")?;
    let rows = text
        .lines()
        .filter(|line| !line.starts_with("username") && !line.starts_with('#'));
    rows.map(|row| {
        let cells: Vec<&str> = row.split(',').collect();
        let [name, password, seed] = cells[..] else {
            anyhow::bail!("not a row of three cells: {row}")
        };
        let seed = otp::seed_from_base32(seed).context("the seed is not base32")?;
        let seed = seed.try_into().ok().context("the seed does not have 20 bytes")?;
        Ok((password.to_owned(), Person::with_seed(name, seed)))
    })
    .collect()
}
