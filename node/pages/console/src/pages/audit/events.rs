//! Records in a few words each: what happened, to whom, and where it came from.

use askama::filters::HtmlSafe;
use quorate_core::audit::{AuditRecord, ChangeEntry, Difference, Entry, IsolationAct, MachineAct, Object, ReportKind};
use quorate_core::command::AuthorityAct;
use quorate_core::{Actor, ClientId, KeyAct, Method, NodeId, PhoneAnswer, Report, State, UserId, Verdict};
use quorate_ui::words;

use super::{kinds, settings};
use crate::limits;
use crate::pages::ratings;
use crate::prelude::*;

/// A table of records, in the given order. Each leads to its own page.
#[derive(Template)]
#[template(path = "pages/audit/events.html")]
pub(crate) struct Events(Vec<Event>);

impl HtmlSafe for Events {}

impl Events {
    pub(crate) fn new(visit: &Visit, records: &[AuditRecord]) -> Self {
        let state = visit.state();
        Self(records.iter().map(|record| Event::of(visit, &state, record)).collect())
    }

    /// The card with these records, and a link to the list that has more of them.
    pub(crate) fn card(self, list: impl Into<String>) -> Card {
        let all = Link::new(t("Show all"), list).class("button small");
        Card::new(t("Recent events")).action(all).part(Html::of(self))
    }
}

pub(super) struct Event {
    seq: u64,
    address: String,
    tone: Tone,
    symbol: &'static str,
    pub(super) time: String,
    pub(super) title: Text,
    pub(super) note: Option<Text>,
    pub(super) rating: Option<ratings::Summary>,
    pub(super) subject: Option<Text>,
    /// Who made a change, or the client of a login, or else the node.
    pub(super) origin: Text,
    pub(super) source: Option<String>,
    pub(super) client: Option<String>,
    /// As the filter by actor takes it.
    pub(super) actor: Option<String>,
    pub(super) node: Text,
}

impl Event {
    pub(super) fn of(visit: &Visit, state: &State, record: &AuditRecord) -> Self {
        let (entry, told) = (&record.entry, quorate_web::audit_record(state, record));
        let (section, rating) = match entry {
            Entry::Login(login) => ("logins", ratings::Summary::of(login)),
            _ => ("audit", None),
        };
        let day = Text::Date(record.at_ms).read_by(&visit.reader);
        let node = told.node.map(|id| node(state, NodeId(id))).text();
        let (tone, symbol) = look(entry);
        let isolated = (record.isolated).map(|mark| t("In isolation, {time}").with("time", Text::Time(mark.at_ms)));
        let notes = Vec::from_iter(note(visit, state, entry).into_iter().chain(isolated));
        Self {
            seq: record.seq,
            address: format!("/{section}/{}", record.seq),
            tone,
            symbol,
            time: format!("{day} {}", visit.reader.format(record.at_ms, "%T")),
            title: kinds::of(visit.menu, entry),
            note: (!notes.is_empty()).then_some(Text::Joined(notes, " · ")),
            rating,
            subject: subject(state, entry).or(told.user.map(Text::Plain)),
            client: told.client,
            actor: told.actor_name.clone().or(told.actor),
            origin: origin(state, entry, told.actor_name).unwrap_or_else(|| node.clone()),
            source: told.source,
            node,
        }
    }
}

fn look(entry: &Entry) -> (Tone, &'static str) {
    match entry {
        Entry::Login(login) if login.verdict == Verdict::Accept => (Tone::Good, "good"),
        Entry::Relayed(relayed) if relayed.verdict == Verdict::Accept => (Tone::Good, "good"),
        Entry::Login(_) | Entry::Relayed(_) | Entry::RejectsSummarized(_) => (Tone::Bad, "bad"),
        Entry::Changed(change) => match change.object {
            Object::User(_) | Object::Device(..) => (Tone::Neutral, "person"),
            Object::Token(_) | Object::ApiToken(_) | Object::MachineToken(_) => (Tone::Neutral, "key"),
            Object::Machine(_) => (Tone::Neutral, "machine"),
            _ => (Tone::Neutral, "sliders"),
        },
        Entry::MessageReported(sent) if sent.report == Report::Failed => (Tone::Warning, "warning"),
        Entry::CodeQueued(_) | Entry::MessageReported(_) => (Tone::Neutral, "message"),
        Entry::Federation(entry) => entry
            .problem
            .map_or((Tone::Neutral, "key"), |_| (Tone::Warning, "warning")),
        Entry::Machine(entry) => match &entry.act {
            MachineAct::Reported(logon) if logon.how != ReportKind::Offline => (Tone::Warning, "warning"),
            MachineAct::Enforces(false) => (Tone::Warning, "warning"),
            _ => (Tone::Neutral, "machine"),
        },
        Entry::Isolation(entry) => match entry.act {
            IsolationAct::CodeReused { .. } => (Tone::Bad, "bad"),
            IsolationAct::Began { .. }
            | IsolationAct::AccessWithdrawn { .. }
            | IsolationAct::NewcomerWithdrawn { .. } => (Tone::Warning, "warning"),
            _ => (Tone::Neutral, "cluster"),
        },
        Entry::Approval(_) => (Tone::Neutral, "people"),
        Entry::PhoneAnswered(link) if link.by_link => (Tone::Neutral, "mail"),
        Entry::PhoneAnswered(_) => (Tone::Neutral, "phone"),
        _ => (Tone::Neutral, "cluster"),
    }
}

fn subject(state: &State, entry: &Entry) -> Option<Text> {
    match entry {
        Entry::Changed(change) => changed(change),
        Entry::CodeQueued(send) => Some(person(state, send.user)),
        Entry::MessageReported(sent) => Some(person(state, sent.user)),
        Entry::Approval(approval) => Some(person(state, approval.user)),
        Entry::PhoneAnswered(phone) => Some(person(state, phone.user)),
        Entry::RejectsSummarized(rejects) => Some(rejects.source.text()),
        Entry::Machine(entry) if !matches!(entry.act, MachineAct::Reported(_)) => Some(entry.name.text()),
        Entry::NodeAdmitted { name, .. } => Some(name.text()),
        Entry::NodeRemoved { removed: id, .. }
        | Entry::NodeMoved { node: id, .. }
        | Entry::SuccessorAdmitted { node: id, .. }
        | Entry::Authority {
            act: AuthorityAct::Certified(id),
            ..
        }
        | Entry::ReplacementCompleted { successor: id, .. } => Some(node(state, *id)),
        _ => None,
    }
}

fn changed(change: &ChangeEntry) -> Option<Text> {
    if matches!(
        change.object,
        Object::Policy | Object::Retention | Object::Configuration | Object::Appearance
    ) {
        return None;
    }
    let mut names = Vec::from_iter(change.owner.iter().map(|(_, owner)| owner).chain([&change.name]));
    names.retain(|name| !name.is_empty());
    names.dedup();
    Some(Text::Joined(names.iter().map(ToText::text).collect(), " · "))
}

fn origin(state: &State, entry: &Entry, actor_name: Option<String>) -> Option<Text> {
    let by = |actor: Actor| named(actor, actor_name);
    let client = |id: ClientId| state.client(id).map_or(t("Deleted client"), |it| it.name.text());
    match entry {
        Entry::Login(login) => Some(client(login.client)),
        Entry::Relayed(relayed) => Some(client(relayed.client)),
        Entry::RejectsSummarized(rejects) => Some(client(rejects.client)),
        Entry::CodeQueued(send) => send.actor.map(by).or(send.client.map(client)),
        Entry::Approval(approval) => Some(client(approval.client)),
        Entry::Federation(entry) => entry
            .client
            .map(client)
            .or_else(|| Some(state.oauth_client(entry.oauth_client?)?.name.text())),
        Entry::Machine(entry) => Some(client(entry.client)),
        Entry::Isolation(entry) => entry.client().map(client),
        Entry::Key { actor, .. } => actor.map(by),
        Entry::PhoneAnswered(phone) => state.token(phone.token).map(|token| words::token(token)),
        Entry::Maintained(it) => Some(by(it.actor)),
        Entry::Changed(ChangeEntry { actor, .. })
        | Entry::JoinTokenDeleted { actor, .. }
        | Entry::JoinTokenIssued { actor, .. }
        | Entry::Authority { actor, .. }
        | Entry::NodeRemoved { actor, .. } => Some(by(*actor)),
        Entry::BackupTaken { actor, .. } | Entry::LevelRaised { actor, .. } => actor.map(by),
        _ => None,
    }
}

fn note(visit: &Visit, state: &State, entry: &Entry) -> Option<Text> {
    Some(match entry {
        Entry::NodeMoved { from, to, .. } => format!("{from} → {to}").text(),
        Entry::Login(login) => {
            let outcome = match login.verdict {
                Verdict::Accept => words::method(login.facts.method),
                Verdict::Reject(reason) => words::reason(reason).name,
            };
            let method = login.facts.network.as_ref().map(|it| it.method.title().text());
            let machine = quorate_web::machine_of_login(state, login).map(|(name, _)| name.text());
            let is_password_only = login.verdict == Verdict::Accept && login.facts.method == Method::PasswordOnly;
            let why = is_password_only.then(|| login.waiver.map_or(t("No code required here"), words::waiver));
            Text::Joined(
                [outcome].into_iter().chain(method).chain(machine).chain(why).collect(),
                " · ",
            )
        }
        Entry::Changed(change) => {
            let is_short = |all: &&[Difference]| all.len() <= limits::AUDIT_SETTINGS_NAMED;
            let differences = change.differences.as_deref().filter(is_short)?.iter();
            Text::list(differences.map(|it| settings::name(visit, change.object, &it.setting)))
        }
        Entry::Key { act, .. } => match *act {
            KeyAct::Rotated(key) | KeyAct::Retired(key) => t("Key {number} is in use").with("number", key),
            KeyAct::Unsealed(node) => Text::Plain(state.node(node)?.name.to_string()),
        },
        Entry::RejectsSummarized(rejects) if rejects.refused_place.is_some() => {
            rejects.refused_place.as_deref().unwrap_or_default().text()
        }
        Entry::RejectsSummarized(rejects) => t("{n} login|{n} logins").with("n", rejects.rejects),
        Entry::Relayed(relayed) => {
            let reason = match relayed.verdict {
                Verdict::Accept => None,
                Verdict::Reject(reason) => Some(words::reason(reason).name),
            };
            let logins = relayed.logins.map(|n| t("{n} login|{n} logins").with("n", n));
            reason.as_ref().or(logins.as_ref())?;
            Text::Joined(reason.into_iter().chain(logins).collect(), " · ")
        }
        Entry::Federation(entry) => crate::federation::note(entry)?,
        Entry::Machine(entry) => crate::machines::note(entry)?,
        Entry::Isolation(entry) => crate::isolation::note(entry)?,
        Entry::Approval(approval) => Text::list(&approval.approvers),
        Entry::CodeQueued(send) => words::token(state.token(send.token)?),
        Entry::MessageReported(sent) => match sent.report {
            Report::Sent { gateway } => match gateway.and_then(|id| state.gateway(id)) {
                Some(gateway) => t("Sent via {gateway}").with("gateway", &gateway.name),
                None => t("Sent"),
            },
            Report::Failed => t("No message gateway accepted the message"),
            Report::Unknown => t("The message may or may not have been sent"),
        },
        Entry::PhoneAnswered(phone) if phone.answer == PhoneAnswer::WrongNumber => t("The wrong number was chosen"),
        Entry::JoinTokenIssued { expires_ms, .. } => t("Valid until {time}").with("time", Text::Time(*expires_ms)),
        Entry::Maintained(it) => state.node(it.node)?.name.text(),
        Entry::AuditPruned { first_seq, .. } => t("The audit log now starts at record {n}").with("n", first_seq),
        Entry::LevelRaised { to, .. } => t("Level {level}").with("level", to.to_string()),
        Entry::TimeTurnedBack { from_ms, .. } => {
            t("The clocks previously showed {time}").with("time", Text::Time(*from_ms))
        }
        Entry::Restored(recovered) if recovered.gone.is_some() => {
            t("With data as of {time}").with("time", Text::Time(recovered.backup_ms))
        }
        Entry::Restored(restored) => t("From the backup of {time}").with("time", Text::Time(restored.backup_ms)),
        Entry::PhoneAnswered(_)
        | Entry::Founded { .. }
        | Entry::JoinTokenDeleted { .. }
        | Entry::NodeAdmitted { .. }
        | Entry::NodeRemoved { .. }
        | Entry::SuccessorAdmitted { .. }
        | Entry::Authority { .. }
        | Entry::ReplacementCompleted { .. }
        | Entry::BackupTaken { .. } => return None,
    })
}

fn person(state: &State, id: UserId) -> Text {
    state.user(id).map_or(t("Deleted account"), |user| user.name.text())
}

pub(super) fn node(state: &State, id: NodeId) -> Text {
    state
        .node(id)
        .map_or_else(|| t("Removed node {n}").with("n", id.0), |node| node.name.text())
}

/// An actor by its current name.
pub(crate) fn actor_words(state: &State, actor: &Actor) -> Text {
    named(*actor, actor.name(state))
}

fn named(actor: Actor, actor_name: Option<String>) -> Text {
    match (actor, actor_name) {
        (Actor::Root { .. }, _) => t("Local administrator"),
        (Actor::Visitor { source }, _) => t("Visitor from {address}").with("address", source.to_string()),
        (quorate_app::HIDDEN_ACTOR, _) => t("Someone outside your scopes"),
        (_, None) => t("Deleted account"),
        (Actor::ApiToken { .. }, Some(name)) => t("API token {name}").with("name", name),
        (Actor::Agent { .. }, Some(name)) => t("OAuth client {name}").with("name", name),
        (Actor::Directory { .. }, Some(name)) => t("Directory {name}").with("name", name),
        (Actor::Owner { .. } | Actor::Session { .. } | Actor::Nas { .. }, Some(name)) => name.text(),
    }
}
