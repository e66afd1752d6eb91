//! The tour of the README, as a new user follows it: each step with the commands and links that the demo prints for it.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::{fs, path::Path};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, limits, otp, process, repository, wait};
use rustix::process::Signal;
use serde_json::json;

use crate::harness::{Browser, servers::certificate};
use crate::sign_in::{answer, enter};

const MARKUP: &str = "<b>New</b> & Co";

#[test]
fn the_tour_of_the_readme() -> Result<()> {
    let readme = fs::read_to_string(repository("README.md"))?;
    let home = tempfile::tempdir()?;
    let demo = Demo::start(&readme, home.path())?;
    let steps = steps_of(&readme);
    let printed = Vec::from_iter(demo.screen.iter().filter(|line| is_step(line)).cloned());
    ensure!(steps.len() == 6 && steps == printed, "{steps:#?} are not {printed:#?}");
    ensure!(demo.screen.len() < 24, "more than one screen: {:#?}", demo.screen);

    let (browser, link) = (Browser::start()?, demo.screen.last().context("no link")?);
    browser.open(link)?;
    dashboard(&browser)?;
    let rejected = browser.script("return document.querySelector('.events .event.bad a').href", json!([]))?;
    browser.open(rejected.as_str().context("no rejected login")?)?;
    browser.see("demo-guest")?;
    browser.see("Code already used")?;
    let shown_before = demo.certificate(link)?;

    let said = demo.run(&steps[1])?;
    ensure!(verdicts(&said) == ["Access-Accept", "Access-Reject"], "{said}");

    let said = demo.run(&steps[2])?;
    ensure!(verdicts(&said) == ["Access-Accept"], "{said}");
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

    let line = demo.below(&steps[3]);
    let [portal, "user", user, "password", password] = Vec::from_iter(line.split_whitespace())[..] else {
        anyhow::bail!("no portal in {line:?}")
    };
    browser.open(portal)?;
    enter(&browser, user, password)?;
    browser.click("Authenticator app")?;
    let seed = otp::seed_from_base32(&browser.texts(".shown code")?.concat().replace(' ', "")).context("no key")?;
    browser.fill("Code", &otp::code(&seed, otp::timestep()))?;
    browser.see("Setup complete")?;

    // Markup in a name must reach the sample applications' pages as text.
    let said = demo.shell(&format!(
        "eval $(grep QUORATE_SOCKET more.txt); ./quorate user change {user} --display-name '{MARKUP}'"
    ))?;
    let line = demo.below(&steps[4]);
    let [oidc, saml] = Vec::from_iter(line.split_whitespace())[..] else {
        anyhow::bail!("not two apps in {line:?}")
    };
    let code = otp::code(&seed, otp::timestep() + 1);
    sample_apps(&browser, (oidc, "demo-saml"), [user, password, &code], MARKUP).context(said)?;
    let code = demo.shell("./quorate code - < seed 2> /dev/null")?;
    sample_apps(
        &browser,
        (saml, "demo-oidc"),
        ["demo-admin", password, code.trim()],
        "Demo Administrator",
    )?;
    browser.finish()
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
        rest.fold(start, |text, part| text + part).replace('[', "")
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
}

impl Demo {
    /// Gives the built program the arguments that the README passes through `cargo run`.
    fn start(readme: &str, home: &Path) -> Result<Self> {
        let line = readme.lines().find(|line| line.starts_with("cargo run"));
        let (_, arguments) = line.and_then(|line| line.split_once(" -- ")).context("no command")?;
        let mut process = Command::new(process::quorate()?)
            .args(arguments.split_whitespace().take_while(|word| *word != "#"))
            .env("HOME", home)
            .env_remove("XDG_STATE_HOME")
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()?;
        let output = BufReader::new(process.stdout.take().context("no output")?);
        let mut demo = Self {
            process,
            screen: Vec::new(),
        };
        for line in output.lines() {
            demo.screen.push(line?);
            if demo.screen.last().is_some_and(|line| line.starts_with("https://")) {
                return Ok(demo);
            }
        }
        anyhow::bail!("the demo has ended: {:#?}", demo.screen)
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
        let folder = self.below(&self.screen[0]).replace("cd ", "");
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
