//! Golden scripts: text files of `> command` lines, each followed by its result.
//!
//! Names stand for IDs (hashed, so that they never change). Passwords and seeds are in clear text where real ones are
//! sealed. In an input field, `{phone}` is the current code of token `phone`, and `{phone-1}` the one before.
//! `QUORATE_GOLDEN=write cargo test -p quorate-core` writes the results into the files; review the difference.

pub mod accounting;
pub mod address_sources;
mod admin;
pub mod alerts;
mod approvals;
mod audit;
mod captchas;
mod configured;
mod deadlines;
pub mod devices;
pub mod enrolling;
mod federation;
mod grants;
mod groups;
mod isolation;
mod keys;
pub mod level;
mod login;
pub mod machines;
mod maintain;
mod network;
mod notices;
mod own;
pub mod passkeys;
mod passwords;
mod pending;
mod phones;
pub mod portals;
pub mod references;
pub mod replies;
mod resets;
mod restore;
mod risk;
pub mod role_mappings;
mod roles;
mod rules;
pub mod scopes;
mod sending;
mod sessions;
mod show;
pub mod time;
mod tokens;
pub mod upstreams;
mod verdict;
pub mod words;

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write,
    fs,
    path::Path,
    sync::Arc,
};

use quorate_core::{
    Command, Fingerprint, Level, Outcome, Revision, Stamp, State, Token, TokenId, apply,
    audit::{AuditRecord, Entry, LoginEntry},
    login::{OpenedState, QrOffer},
};

use self::words::Words;
use crate::golden::is_rewriting;

/// 2025-10-09T12:00:00Z: the first millisecond of a timestep, so that it is easy to count from `now`.
pub const START_MS: u64 = 1_760_011_200_000;

/// The state that a script has reached, and what it needed on the way.
#[derive(Clone)]
pub struct World {
    pub state: State,
    pub now_ms: u64,
    pub used: BTreeSet<&'static str>,
    pub conversations: BTreeMap<String, OpenedState>,
    /// Every code that was sent, by token, the newest last.
    pub sent: BTreeMap<TokenId, Vec<String>>,
    /// How many codes were generated, sent or not.
    pub codes_made: u64,
    /// The QR code that was shown last.
    pub qr: Option<QrOffer>,
    /// The state at the time of the last backup.
    pub backup: Option<State>,
    /// The grant of the offline credential that a machine keeps.
    pub offline: Option<quorate_core::machine::OfflineGrant>,
    isolated: Option<isolation::IsolatedNode>,
    requests: u64,
    out: String,
}

impl World {
    pub fn new() -> Self {
        World::at(Level::FIRST)
    }

    /// Before the first command, in a cluster of this level.
    pub fn at(level: Level) -> Self {
        World {
            state: level::nothing_at(level),
            now_ms: START_MS,
            used: BTreeSet::new(),
            conversations: Default::default(),
            sent: Default::default(),
            codes_made: 0,
            qr: None,
            backup: None,
            offline: None,
            isolated: None,
            requests: 0,
            out: String::new(),
        }
    }

    /// A cluster of this level that has just been founded.
    pub fn founded(level: Level) -> Self {
        let mut world = World::at(level);
        world.run_line("genesis");
        world
    }

    /// The fingerprint of `request=NAME`, or a unique one.
    pub fn fingerprint(&mut self, words: &Words) -> Fingerprint {
        words::fingerprint(&words.or("request", &self.next_request()))
    }

    /// A unique name for a request.
    pub fn next_request(&mut self) -> String {
        self.requests += 1;
        format!("request {}", self.requests)
    }

    pub fn say(&mut self, line: impl std::fmt::Display) {
        writeln!(self.out, "{line}").unwrap();
    }

    /// Encodes, decodes and applies a command, as a node does.
    pub fn apply(&mut self, command: &Command) -> Outcome {
        self.used.insert(command.into());
        if let Command::Administer(administer) = command {
            self.used.extend(administer.changes.iter().map(<&str>::from));
        }
        if let Some(outcome) = self.apply_in_isolation(command) {
            return outcome;
        }
        self.keep_log_time_current();
        apply(&mut self.state, Stamp { ms: self.now_ms }, &command.to_bytes()).unwrap()
    }

    /// Runs a line, and returns the last line of its output.
    pub fn answer(&mut self, line: &str) -> String {
        self.out.clear();
        self.run_line(line);
        self.last_words().into()
    }

    /// Runs lines that must all succeed.
    #[track_caller]
    pub fn must(&mut self, lines: &[&str]) {
        for line in lines {
            let said = self.answer(line);
            assert!(said.starts_with("done"), "{line}: {said}");
        }
    }

    /// All output of the last [`World::answer`].
    pub fn output(&self) -> &str {
        &self.out
    }

    /// The last line of output.
    pub fn last_words(&self) -> &str {
        self.out.lines().last().unwrap_or_default()
    }

    pub fn token(&self, name: &str) -> Option<&Arc<Token>> {
        self.state.token(TokenId(words::id(name)))
    }

    fn token_revision(&self, token: TokenId) -> Revision {
        self.state.token(token).map_or(Revision(0), |token| token.revision)
    }

    /// Whether a token of this name exists.
    pub fn holds(&self, token: &str) -> bool {
        self.token(token).is_some()
    }

    /// Whether a code was sent to the address of a token.
    pub fn has_sent(&self, token: &str) -> bool {
        self.sent.contains_key(&TokenId(words::id(token)))
    }

    pub fn apply_and_say(&mut self, command: &Command) {
        let outcome = self.apply(command);
        self.say(show::outcome(&outcome));
    }

    pub fn run_lines(&mut self, lines: &[&str]) {
        lines.iter().for_each(|line| self.run_line(line));
    }

    pub fn run_line(&mut self, line: &str) {
        let (verb, rest) = line.split_once(' ').unwrap_or((line, ""));
        let words = &Words::parse(rest);
        match verb {
            "wait" => self.now_ms += words::duration_ms(rest),
            "back" => self.now_ms -= words::duration_ms(rest),
            "fill" | "sign" | "prune" => self.audit(verb, words),
            "consume" | "accept" | "fail" => self.verdict(verb, words),
            "login" => self.login(rest),
            "own" => self.own_password(words),
            "reset" => self.reset(words),
            "password-changed" => self.password_changed(words),
            "remember" => self.remember(words),
            "key" => self.key(words),
            "rehash" => self.rehash(words),
            "send-code" | "ask-caller" | "queue" | "report" => self.sending(verb, words),
            "machine" => self.machine(words),
            "isolation" => self.isolation(words),
            "maintain" => self.maintain(words),
            "notice" => self.notice(words),
            "count-message" => self.count_message(words),
            "turn" => self.turn(words),
            "fold-groups" => self.fold_groups(words),
            "accounting" => self.accounting(words),
            "crl" => self.crl(words),
            "look-up" => self.look_up(words),
            "note-deadline" => self.note_deadline(words),
            "note-sync" => self.note_sync(words),
            "approver" => self.approver(words),
            "phone" => self.phone(words),
            "enrol-phone" => self.enrol_phone(words),
            "scan" => self.scan(words),
            "wake-up" => self.set_wake_up(words),
            "my" => self.change_own(words),
            "passkey" => self.passkey(words),
            "complete" => self.complete(words),
            "exempt-bind" => self.exempt_bind(words),
            "trust" => self.trust(words),
            "session" => self.session(words),
            "grant" => self.grant(words),
            "federate" => self.federate(words),
            "back-up" => self.back_up(words),
            "restore" => self.restore(words),
            "plan" => self.plan(words),
            "reply" => self.reply(words),
            "ticket" => self.ticket(words),
            "try" | "apply" | "confirm" | "take-back" | "overdue" => self.pending(verb, rest),
            "raise" => self.raise(words),
            "jump" => self.jump(words::duration_ms(rest)),
            "run" => self.run_for(words::duration_ms(rest)),
            "turn-back" => self.turn_back(words),
            "show" => self.show(rest),
            _ => self.administer(verb, rest),
        }
    }
}

/// The newest record of the audit log.
pub fn last_entry(state: &State) -> Option<Entry> {
    let (_, bytes) = state.audit().open_records().last()?;
    Some(AuditRecord::from_bytes(bytes).unwrap().entry)
}

/// The newest record of the audit log, if it is a login.
pub fn last_login(state: &State) -> Option<LoginEntry> {
    match last_entry(state)? {
        Entry::Login(login) => Some(login),
        _ => None,
    }
}

/// Runs a script at every level, or at those that its first line names: `# until level 1`, `# from level 3`,
/// `# at level 3`. Returns the variants that it used.
pub fn run_file(path: &Path) -> BTreeSet<&'static str> {
    let script = fs::read_to_string(path).unwrap();
    let named = |prefix| Some(script.lines().next()?.strip_prefix(prefix)?.parse().unwrap());
    let only = named("# at level ");
    let from = only.or(named("# from level ")).unwrap_or(Level::FIRST.0);
    let levels = from..=only.or(named("# until level ")).unwrap_or(Level::CURRENT.0);
    levels
        .flat_map(|level| run(path, &script, Level(level), level == from))
        .collect()
}

/// Compares the results with the file; those of its first level can be written to it instead.
fn run(path: &Path, script: &str, level: Level, is_first: bool) -> BTreeSet<&'static str> {
    let mut world = World::at(level);
    let mut result = String::new();
    for line in script
        .lines()
        .filter(|line| line.is_empty() || line.starts_with(['>', '#']))
    {
        result.push_str(line);
        result.push('\n');
        if let Some(command) = line.strip_prefix("> ") {
            world.out.clear();
            world.run_line(command);
            result.push_str(&world.out);
        }
    }
    if is_rewriting() && is_first {
        fs::write(path, &result).unwrap();
    }
    let differs = script.lines().zip(result.lines()).find(|(said, came)| said != came);
    let same_length = script.lines().count() == result.lines().count();
    if std::env::var("QUORATE_GOLDEN").is_err() {
        let place = format!("{} at level {level}", path.display());
        assert!(differs.is_none(), "{place}: expected and actual lines: {differs:#?}");
        assert!(same_length, "{place}: the number of lines differs:\n{result}");
    }
    world.used
}
