//! A process of chromedriver with one session (W3C WebDriver).

use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request};
use cluster_tests::{limits, ports, process::Background, wait};
use serde_json::{Value, json};
use tempfile::TempDir;

const SWITCHES: &[&str] = &[
    "--headless",
    "--disable-gpu",
    "--hide-scrollbars",
    "--accept-lang=en",
    "--force-prefers-reduced-motion",
    // With a pipe, the browser ends with its driver.
    "--remote-debugging-pipe",
    // Unlike `acceptInsecureCerts`, this also allows passkeys.
    "--ignore-certificate-errors",
    // Nothing leaves this machine.
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-extensions",
    "--no-proxy-server",
    "--host-resolver-rules=MAP localhost 127.0.0.1, MAP *.localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    // Processes and frames that are made ahead of time only compete with the nodes.
    "--disable-features=SpareRendererForSitePerProcess,RenderDocument,BackForwardCache,MediaRouter,\
     PreloadTopChromeWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,InitialWebUI,WebUIReloadButton",
    // All tabs and sites share one renderer, so fonts, styles and compiled scripts last from one page to the next.
    "--renderer-process-limit=1",
    "--disable-site-isolation-trials",
    "--in-process-gpu",
    "--enable-features=NetworkServiceInProcess2",
    // No page lives long enough to repay the optimising compilers.
    "--js-flags=--no-turbofan --no-maglev --single-threaded --no-flush-bytecode --min-semi-space-size=32",
];

pub struct Driver {
    _process: Background,
    client: Client,
    session: String,
    _home: TempDir,
}

impl Driver {
    pub fn start(preferences: Value) -> Result<Self> {
        let address = ports::free();
        let home = tempfile::Builder::new().prefix("browser-").tempdir()?;
        let mut command = Command::new("chromedriver");
        command.arg(format!("--port={}", address.port()));
        command.envs([("HOME", home.path()), ("TMPDIR", home.path())]);
        command.stdout(Stdio::null()).stderr(Stdio::null());
        let mut driver = Self {
            _process: Background::start(&mut command).context("install the package chromium-driver")?,
            client: Client::plain(address).with_timeout(limits::SCRIPT),
            session: String::new(),
            _home: home,
        };
        wait::until_ok("chromedriver", limits::READY, || driver.get("/status"))?;

        let mut switches = SWITCHES.to_vec();
        if rustix::process::geteuid().is_root() {
            // Chromium's sandbox does not run as root. Without it, no zygotes are needed, which take time to start.
            switches.extend(["--no-sandbox", "--no-zygote"]);
        }
        // The same engine without a window's own pages takes far less time, but has no preferences.
        let (name, binary) = match preferences == json!({}) {
            true => ("chrome-headless-shell", "/usr/lib/chromium/chromium-headless-shell"),
            false => ("chrome", "/usr/bin/chromium"),
        };
        let wanted = json!({
            "browserName": name,
            "goog:chromeOptions": {"binary": binary, "args": switches, "prefs": preferences},
            "goog:loggingPrefs": {"browser": "SEVERE"},
            "timeouts": {"script": limits::SCRIPT.as_millis()},
        });
        let made = driver.post("/session", json!({"capabilities": {"alwaysMatch": wanted}}))?;
        driver.session = format!("/session/{}", string(&made["sessionId"])?);
        Ok(driver)
    }

    pub fn get(&self, path: &str) -> Result<Value> {
        self.ask("GET", path, "")
    }

    pub fn post(&self, path: &str, body: Value) -> Result<Value> {
        self.ask("POST", path, &body.to_string())
    }

    pub fn delete(&self, path: &str) -> Result<()> {
        self.ask("DELETE", path, "").map(drop)
    }

    fn ask(&self, method: &str, path: &str, body: &str) -> Result<Value> {
        let request = Request::new(method, &format!("{}{path}", self.session));
        let response = self.client.send(&request.content("application/json", body))?;
        let mut answer: Value = serde_json::from_str(&response.body)?;
        ensure!(response.status == 200, "{}", answer["value"]["message"]);
        Ok(answer["value"].take())
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        let _ = self.delete("");
    }
}

pub fn string(value: &Value) -> Result<String> {
    let text = value.as_str().with_context(|| format!("{value} is not a string"))?;
    Ok(text.to_owned())
}
