//! The tour of the README, as a new user follows it: each step with the commands and links that the demo prints for it.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::{
    fs::{self, File},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, limits, otp, process, repository, wait};
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::harness::{Browser, servers::certificate};
use crate::sign_in::{answer, enter};

const MARKUP: &str = "<b>New</b> & Co";
const REASON: &str = "This code was already used";

#[test]
fn the_tour_of_the_readme() -> Result<()> {
    let readme = fs::read_to_string(repository("README.md"))?;
    let home = tempfile::tempdir()?;
    let demo = Demo::start(&readme, home.path(), &[])?;
    demo.has_started_cleanly()?;
    let steps = steps_of(&readme);
    let printed = Vec::from_iter(demo.screen.iter().filter(|line| is_step(line)).cloned());
    ensure!(steps.len() == 6 && steps == printed, "{steps:#?} are not {printed:#?}");
    ensure!(demo.screen.len() < 24, "more than one screen: {:#?}", demo.screen);

    let (browser, link) = (Browser::start()?, demo.screen.last().context("no link")?);
    browser.open(link)?;
    dashboard(&browser)?;
    rejected_login(&browser)?;
    let shown_before = demo.certificate(link)?;

    let said = demo.run(&steps[1])?;
    ensure!(verdicts(&said) == ["Access-Accept", "Access-Reject"], "{said}");
    let advice = said.split_once("quorate audit").context("no advice")?.1;
    let advice = format!("quorate audit{}", advice.lines().next().unwrap_or_default());

    let said = demo.run(&steps[2])?;
    ensure!(verdicts(&said) == ["Access-Accept"], "{said}");
    demo.shell(&advice)?.must_have(["code_used"])?;
    browser.open("/")?;
    browser.see("Recent events")?;
    ensure!(demo.certificate(link)? == shown_before, "the browser would warn again");

    let said = demo.run(&steps[5])?;
    said.must_have(["MPPE keys OK: 1", "\nSUCCESS"])?;
    browser.open("/clients/demo-wifi")?;
    browser.see("demo-wifi logged in")?;
    let login = browser.script("return document.querySelector('.notice a').href", json!([]))?;
    browser.open(login.as_str().context("no Wi-Fi login")?)?;
    browser.see("PEAP/MS-CHAPv2")?;

    let [user, password] = &accept_invitation(&browser, &demo.below(&steps[3]))?;
    let (user, password) = (user.as_str(), password.as_str());
    let seed = otp::seed_from_base32(&browser.texts(".shown code")?.concat().replace(' ', "")).context("no key")?;
    browser.fill("Code", &otp::code(&seed, otp::timestep()))?;
    browser.see("Setup complete")?;

    // Markup in a name must reach the sample applications' pages as text.
    let said = demo.shell(&format!("quorate user change {user} --display-name '{MARKUP}'"))?;
    let line = demo.below(&steps[4]);
    let [oidc, saml] = Vec::from_iter(line.split_whitespace())[..] else {
        anyhow::bail!("not two apps in {line:?}")
    };
    let code = otp::code(&seed, otp::timestep() + 1);
    sample_apps(&browser, (oidc, "demo-saml"), [user, password, &code], MARKUP).context(said)?;
    let code = demo.shell("quorate code - < seed 2> /dev/null")?;
    sample_apps(
        &browser,
        (saml, "demo-oidc"),
        ["demo-admin", password, code.trim()],
        "Demo Administrator",
    )?;
    demo.tries_more()?;
    drop(demo);

    let again = Demo::start(&readme, home.path(), &[])?;
    again.has_started_cleanly()?;
    browser.open(again.screen.last().context("no link")?)?;
    rejected_login(&browser)?;
    let [next, _] = accept_invitation(&browser, &again.below(&steps[3]))?;
    ensure!(next != user, "{user} is no longer new");
    browser.finish()?;
    drop(again);

    // Scripts enrol with a password alone, also in a directory that a tour has used.
    let script = Demo::start(&readme, home.path(), &["--json"])?;
    let said: Value = serde_json::from_str(&script.screen[0])?;
    let mut policy = Command::new(process::quorate()?);
    let socket = said["nodes"][0]["socket"].as_str().context("no socket")?;
    policy.args(["policy", "show", "--json", "--socket", socket]);
    let policy: Value = serde_json::from_str(&process::succeed(policy)?)?;
    ensure!(policy["password_enrolment"] == true, "{policy}");
    Ok(())
}

/// The first step. The reason must be visible without scrolling.
fn rejected_login(browser: &Browser) -> Result<()> {
    browser.fill("Search", "demo-guest")?;
    browser.see(REASON)?;
    let is_visible = browser.script(
        "const matches = [...document.querySelectorAll('main *')].filter((it) => it.innerText?.includes(arguments[0]));
         return matches.some((it) => it.getBoundingClientRect().bottom < 600)",
        json!([REASON]),
    )?;
    ensure!(is_visible == true, "the reason is not on the first screen");
    Ok(())
}

/// Follows the link of the fourth step as far as the app's key. Returns the user's name and password.
fn accept_invitation(browser: &Browser, line: &str) -> Result<[String; 2]> {
    let [link, "user", user, "password", password] = Vec::from_iter(line.split_whitespace())[..] else {
        anyhow::bail!("no invitation in {line:?}")
    };
    browser.open(link)?;
    answer(browser, "Password", password)?;
    browser.see("Set up an authenticator app")?;
    Ok([user, password].map(str::to_owned))
}

/// Signs in to one application, enters the other through its tile, and signs out of both there.
fn sample_apps(
    browser: &Browser,
    (first, tile): (&str, &str),
    [user, password, code]: [&str; 3],
    name: &str,
) -> Result<()> {
    browser.open(first)?;
    enter(browser, user, password)?;
    answer(browser, "Code", code)?;
    browser.see("verified its signature")?;
    browser.see(name)?;
    browser.click("All apps")?;
    browser.click(tile)?;
    browser.see("verified its signature")?;
    browser.see(name)?;
    browser.inspect(tile)?;
    browser.click("Sign out")?;
    browser.see("You are signed out.")?;
    browser.see("All apps")?;
    browser.open(first.trim_end_matches("/sign-in"))?;
    browser.see("You are signed out.")
}

/// It has what its picture in the README has, and says that this is made up.
fn dashboard(browser: &Browser) -> Result<()> {
    wait::until_ok("the statistics", limits::READY, || {
        browser.open("/")?;
        let text = browser.text()?;
        text.must_have(["Wrong password", "Password, then code"])?;
        Ok(())
    })?;
    browser.inspect("demo-dashboard")?;
    browser.see("Demo with sample data")?;
    browser.see("Logins work")?;
    browser.lacks("A single credential")?;
    let days = browser.script(
        "return [...document.querySelectorAll('a[href*=\"result=accepted\"]')]
            .filter((link) => link.closest('td') && Number(link.textContent) > 0).length",
        json!([]),
    )?;
    // A day that has just begun may have none.
    ensure!(days.as_u64() >= Some(29), "{days} days have logins");
    Ok(())
}

/// The numbered lines, as a reader sees them: without the targets of links.
fn steps_of(readme: &str) -> Vec<String> {
    let plain = |line: &str| {
        let mut parts = line.split("](");
        let start = parts.next().unwrap_or_default().to_owned();
        let rest = parts.map(|part| part.split_once(')').map_or(part, |(_, after)| after));
        rest.fold(start, |text, part| text + part).replace(['[', '`'], "")
    };
    readme.lines().filter(|line| is_step(line)).map(plain).collect()
}

fn is_step(line: &str) -> bool {
    line.split_once(". ")
        .is_some_and(|(number, _)| number.parse::<u8>().is_ok())
}

fn verdicts(said: &str) -> Vec<&str> {
    let words = said.split(|c: char| !c.is_ascii_alphabetic() && c != '-');
    Vec::from_iter(words.filter(|word| ["Access-Accept", "Access-Reject"].contains(word)))
}

struct Demo {
    process: Child,
    screen: Vec<String>,
    /// A file with its standard error.
    told: PathBuf,
}

impl Demo {
    /// Gives the built program the arguments that the README passes through `cargo run`.
    fn start(readme: &str, home: &Path, more: &[&str]) -> Result<Self> {
        let told = home.join("told");
        let line = readme.lines().find(|line| line.starts_with("cargo run"));
        let (_, arguments) = line.and_then(|line| line.split_once(" -- ")).context("no command")?;
        let mut process = Command::new(process::quorate()?)
            .args(arguments.split_whitespace().take_while(|word| *word != "#"))
            .args(more)
            .env("HOME", home)
            .env_remove("XDG_STATE_HOME")
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(File::create(&told)?)
            .spawn()?;
        let output = BufReader::new(process.stdout.take().context("no output")?);
        let mut demo = Self {
            process,
            screen: Vec::new(),
            told,
        };
        for line in output.lines() {
            demo.screen.push(line?);
            if demo
                .screen
                .last()
                .is_some_and(|line| line.starts_with("https://") || line.starts_with('{'))
            {
                return Ok(demo);
            }
        }
        anyhow::bail!("the demo has ended: {:#?}\n{}", demo.screen, demo.told()?)
    }

    fn has_started_cleanly(&self) -> Result<()> {
        let told = self.told()?;
        ensure!(!told.contains("warning") && !told.contains("error"), "{told}");
        let weakest: Value = serde_json::from_str(&self.shell("quorate policy weakest --json 2> /dev/null")?)?;
        ensure!(weakest["single_factor"] == 0, "{weakest}");
        Ok(())
    }

    fn told(&self) -> Result<String> {
        Ok(fs::read_to_string(&self.told)?)
    }

    /// Runs the commands of `more.txt`, except the logins, whose codes the tour has just used, and the report of an
    /// isolation, which takes longer than this test.
    fn tries_more(&self) -> Result<()> {
        let more = self.shell("cat more.txt")?.replace("\\\n", "");
        let commands = more.lines().filter(|line| line.starts_with("  quorate "));
        for command in commands.filter(|line| !line.contains("radius test") && !line.contains("isolation report")) {
            let said = self.shell(&format!("{command} && echo succeeded"))?;
            ensure!(said.ends_with("succeeded\n"), "{command}: {said}");
        }
        Ok(())
    }

    /// The indented lines below one.
    fn below(&self, heading: &str) -> String {
        let rest = self.screen.iter().skip_while(|line| *line != heading).skip(1);
        Vec::from_iter(rest.take_while(|line| line.starts_with(' ')).cloned()).join("\n")
    }

    /// Pastes the commands of a step into a second terminal, and returns what that shows.
    fn run(&self, step: &str) -> Result<String> {
        self.shell(&self.below(step))
    }

    fn shell(&self, commands: &str) -> Result<String> {
        let script = format!("exec 2>&1\n{}\n{commands}", self.below(&self.screen[0]));
        let output = Command::new("sh").args(["-c", &script]).output()?;
        Ok(String::from_utf8(output.stdout)?)
    }

    /// What a browser is shown at the address of this link, if the demo's CA vouches for it.
    fn certificate(&self, link: &str) -> Result<String> {
        let port = link.split([':', '/']).nth(4).context("no port")?;
        let folder = self.shell("pwd")?;
        let address = format!("127.0.0.1:{port}").parse()?;
        certificate(Path::new(folder.trim()), address, "localhost", "ca.pem")
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        let _ = process::signal(self.process.id(), Signal::INT);
        let _ = self.process.wait();
    }
}
