//! An enrolled machine, and what a user does at its logon screen.

use std::{cell::Cell, fs, sync::Arc};

use anyhow::{Context as _, Result, ensure};
use cluster_tests::{Cluster, cluster::audit_of, otp};
use quorate_gateways::ClosedPort;
use quorate_logon::testing::{CONSOLE, FakeWindows, account, password_of};
use quorate_logon::{Agent, Buffer, Context, Field, Language, Logon, Platform, Session, Text, buffer};
use serde_json::{Value, json};

pub const REMOTE: Context = Context {
    remote: true,
    session: 2,
    ..CONSOLE
};

pub struct Machine {
    pub windows: Arc<FakeWindows>,
    /// A user with a counter-based token, whose codes never run out.
    pub user: String,
    pub token: String,
    pub machine_token: String,
    counter: Cell<u64>,
    nodes: String,
    closed: ClosedPort,
}

impl Machine {
    pub fn enrol(cluster: &Cluster, machine_token: &str, user: &str) -> Result<Self> {
        let (api, dir) = (cluster.api()?, cluster.folder().join(user));
        fs::create_dir(&dir)?;
        api.post("/api/v1/users", &json!({"name": user}))?;
        let created = api.add_token(
            user,
            &json!({"kind": "hotp", "secret_base32": otp::seed_to_base32(&seed_of(user))}),
        )?;
        let machine = Self {
            windows: FakeWindows::new(&dir, otp::now_s()),
            user: user.to_owned(),
            token: created["token"]["id"].as_str().context("no ID")?.to_owned(),
            machine_token: machine_token.to_owned(),
            counter: Cell::new(0),
            nodes: Vec::from_iter(cluster.nodes.iter().map(|node| format!("https://{}", node.https))).join(","),
            closed: ClosedPort::new(),
        };
        machine.windows.set("EmergencyAccount", r".\rescue");
        machine.connect();
        machine.agent().enrol(machine_token)?;
        Ok(machine)
    }

    /// The machine's path in the API, with the ID from the event log.
    pub fn path(&self) -> Result<String> {
        let (_, enrolled) = &self.windows.state().events[0];
        Ok(format!(
            "/api/v1/machines/{}",
            enrolled.split(' ').nth(3).context("no ID")?
        ))
    }

    pub fn agent(&self) -> Agent {
        Agent::new(self.windows.clone())
    }

    pub fn connect(&self) {
        self.windows.set("Nodes", &self.nodes);
    }

    pub fn disconnect(&self) {
        self.windows
            .set("Nodes", &format!("https://127.0.0.1:{}", self.closed.number()));
    }

    pub fn code(&self) -> String {
        otp::code(&seed_of(&self.user), self.counter.replace(self.counter.get() + 1))
    }

    /// Lets one timestep pass, and returns its code.
    pub fn offline_code(&self, seed: &[u8]) -> String {
        self.windows.state().now += otp::PERIOD_S;
        otp::code(seed, self.windows.now() / otp::PERIOD_S)
    }

    pub fn tile(&self, context: Context) -> Tile {
        Tile {
            logon: Logon::new(self.agent(), context),
            buffer: None,
        }
    }

    /// Enters the user's name and password at the console.
    pub fn start(&self) -> Tile {
        self.start_as(&self.user)
    }

    pub fn start_as(&self, name: &str) -> Tile {
        self.tile(CONSOLE).password(name)
    }

    /// A complete online logon.
    pub fn log_on(&self) -> Result<()> {
        self.start().code(&self.code()).logs_on(&self.user)?.report(0);
        Ok(())
    }

    pub fn enforce(&self) -> Result<()> {
        self.windows.set("Enforce", "1");
        self.log_on()
    }

    /// Sets up an offline credential, disconnects, and returns the credential's seed.
    pub fn go_offline(&self) -> Result<Vec<u8>> {
        let tile = self.start().code(&self.code());
        let seed = tile.offered_seed()?;
        tile.code(&self.offline_code(&seed)).logs_on(&self.user)?;
        self.disconnect();
        Ok(seed)
    }

    pub fn open_session(
        &self,
        Context {
            session: id, remote, ..
        }: Context,
    ) {
        self.windows.state().sessions.push(Session {
            id,
            account: account(&self.user),
            remote,
        });
    }

    pub fn damage(&self, prefix: &str) -> Result<()> {
        for entry in fs::read_dir(&self.windows.dir)?.flatten() {
            if entry.file_name().to_string_lossy().starts_with(prefix) {
                fs::write(entry.path(), "damaged")?;
            }
        }
        Ok(())
    }

    pub fn self_check_says(&self, enforced: bool, words: &str) -> Result<()> {
        let report = self.agent().self_check();
        ensure!(
            report.enforced == enforced && report.to_string().contains(words),
            "{report}"
        );
        Ok(())
    }

    /// Connects and checks in, and returns the user's audit records of one kind.
    pub fn audit(&self, cluster: &Cluster, kind: &str) -> Result<Vec<Value>> {
        self.connect();
        self.agent().check_in()?;
        cluster.converged()?;
        audit_of(&cluster.api()?, &format!("kind={kind}&user={}", self.user))
    }
}

fn seed_of(user: &str) -> Vec<u8> {
    format!("{user:-<20}").into_bytes()
}

/// A tile, with the buffer that it has handed to Windows.
pub struct Tile {
    pub logon: Logon,
    pub buffer: Option<Buffer>,
}

impl Tile {
    pub fn enter(mut self, values: &[(Field, &str)]) -> Self {
        values.iter().for_each(|(field, text)| self.logon.set(*field, text));
        self.buffer = self.logon.submit();
        self
    }

    pub fn password(self, name: &str) -> Self {
        self.enter(&[(Field::User, name), (Field::Password, &password_of(name))])
    }

    pub fn code(self, code: &str) -> Self {
        self.enter(&[(Field::Code, code)])
    }

    /// Does something, and then submits if the screen asks for that, as LogonUI does.
    pub fn then(mut self, action: impl FnOnce(&mut Logon)) -> Self {
        action(&mut self.logon);
        self.buffer = None;
        if self.logon.screen().auto_submit {
            self.enter(&[])
        } else {
            self
        }
    }

    pub fn report(self, status: u32) -> Self {
        self.then(|logon| logon.report(status, 0))
    }

    pub fn click(self, link: Text) -> Result<Self> {
        let index = self
            .logon
            .screen()
            .links
            .iter()
            .position(|label| label.starts_with(english(link)));
        let index = index.with_context(|| format!("no link {link:?}: {}", self.describe()))?;
        Ok(self.then(|logon| logon.click(index)))
    }

    pub fn offered_seed(&self) -> Result<Vec<u8>> {
        let screen = self.logon.screen();
        ensure!(screen.qr.is_some(), "no QR code: {}", self.describe());
        screen
            .message
            .rsplit(' ')
            .next()
            .and_then(otp::seed_from_base32)
            .context("no key")
    }

    /// Skips any offer of an offline credential, and checks that Windows gets a logon for this account.
    pub fn logs_on(self, name: &str) -> Result<Self> {
        let tile = if self.logon.screen().qr.is_some() {
            self.click(Text::Skip)?
        } else {
            self
        };
        let strings = buffer::unpack_logon(tile.bytes()?).context("not a logon")?;
        let [domain, user, password] = strings.map(|units| String::from_utf16_lossy(&units));
        ensure!(account(&format!("{domain}\\{user}")) == account(name) && password.ends_with(&password_of(name)));
        Ok(tile)
    }

    pub fn bytes(&self) -> Result<&[u8]> {
        Ok(self
            .buffer
            .as_ref()
            .with_context(|| format!("no buffer: {}", self.describe()))?
            .bytes())
    }

    pub fn asks_for(self, fields: &[Field]) -> Result<Self> {
        ensure!(
            self.buffer.is_none() && self.logon.screen().fields == fields,
            "not {fields:?}: {}",
            self.describe()
        );
        Ok(self)
    }

    /// Checks that the screen shows this one sentence, and that Windows gets nothing.
    pub fn refuses(self, text: Text) -> Result<Self> {
        let (screen, sentence) = (self.logon.screen(), english(text));
        ensure!(
            screen.error.as_deref() == Some(sentence),
            "not {text:?}: {}",
            self.describe()
        );
        ensure!(sentence.matches('.').count() == 1 && self.buffer.is_none() && !screen.auto_submit);
        Ok(self)
    }

    fn describe(&self) -> String {
        let screen = self.logon.screen();
        format!("{:?}", (screen.error, &*screen.message, screen.fields, screen.links))
    }
}

fn english(text: Text) -> &'static str {
    text.get(Language::English)
}
