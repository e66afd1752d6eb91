//! Converts an audit record to text for people and scripts.
//!
//! Names and attributes sent by a device are shown as a login reads them. Control characters are replaced, because
//! terminals will print them.

use data_encoding::HEXLOWER;
use quorate_api::{AuditRecord, Isolated};
use quorate_core::audit::{
    ApprovalAct, ApprovalEntry, AuditRecord as Stored, ChangeEntry, Difference, Entry, FederationEntry, IsolationAct,
    IsolationEntry, LoginEntry, MachineAct, MachineEntry, Object, RejectsEntry, RelayedEntry, RelayedKind, ReportEntry,
    RestoreEntry, SendEntry,
};
use quorate_core::command::{AuthorityAct, Maintenance};
use quorate_core::{Actor, ClientId, KeyAct, NodeId, Report, State, UserId, Verdict};

use crate::admin::{machines, name_of, ratings, strings, user_name};

/// Converts a record to the API's format; objects get their current names in `state`.
pub fn record(state: &State, stored: &Stored) -> AuditRecord {
    let record = AuditRecord {
        seq: stored.seq,
        at_ms: stored.at_ms,
        kind: stored.entry.label().to_owned(),
        isolated: stored.isolated.map(|mark| Isolated {
            node: mark.node.0,
            isolation: mark.isolation.to_string(),
            at_ms: mark.at_ms,
        }),
        ..AuditRecord::default()
    };
    let mut builder = Builder { state, record };
    builder.entry(&stored.entry);
    builder.record
}

/// Fills in the fields of a record.
struct Builder<'a> {
    state: &'a State,
    record: AuditRecord,
}

impl Builder<'_> {
    fn entry(&mut self, entry: &Entry) -> &mut Self {
        match entry {
            Entry::Login(login) => self.login(login),
            Entry::RejectsSummarized(rejects) => self.rejects(rejects),
            Entry::Relayed(relayed) => self.relayed(relayed),
            Entry::Changed(change) => self.change(change),
            Entry::Founded { node } => self.at(*node),
            Entry::JoinTokenDeleted { actor, node, token } => self.at(*node).by(actor).with("join_token", token),
            Entry::JoinTokenIssued {
                actor,
                node,
                token,
                expires_ms,
            } => {
                self.at(*node).by(actor);
                self.with("join_token", token).with("expires_ms", expires_ms)
            }
            Entry::NodeAdmitted { node, name, token, by } => {
                self.at(*by).with("admitted", node);
                self.with("name", name).with("join_token", token)
            }
            Entry::NodeMoved { node, from, to, by } => {
                self.at(*by).with("moved", node);
                self.with("old.address", from).with("new.address", to)
            }
            Entry::Isolation(entry) => self.isolation(entry),
            Entry::NodeRemoved { actor, node, removed } => self.at(*node).by(actor).with("removed", removed),
            Entry::Authority { actor, node, act } => {
                self.at(*node).by(actor);
                match act {
                    AuthorityAct::Prepared(ca) | AuthorityAct::Switched(ca) | AuthorityAct::Retired(ca) => {
                        self.with("ca_sha256", HEXLOWER.encode(&ca[..]))
                    }
                    AuthorityAct::Certified(node) => self.with("certified", node),
                }
            }
            Entry::SuccessorAdmitted { node, damaged, by } => {
                self.at(*by).with("admitted", node).with("damaged", damaged)
            }
            Entry::ReplacementCompleted { damaged, successor, by } => {
                self.at(*by).with("removed", damaged).with("successor", successor)
            }
            Entry::Maintained(it) => {
                self.at(it.node).by(&it.actor);
                match it.step {
                    Maintenance::TakeTurn(turn) | Maintenance::EndTurn(turn) => self.with("turn", turn),
                    Maintenance::Upgrade(digest) => self.with("sha256", HEXLOWER.encode(&digest)),
                    Maintenance::Order(_) | Maintenance::Promote | Maintenance::Demote => self,
                }
            }
            Entry::BackupTaken { actor, node } => self.at(*node).by(actor),
            Entry::LevelRaised { actor, node, to } => self.at(*node).by(actor).with("level", to),
            Entry::Key { actor, node, act } => {
                self.at(*node).by(actor);
                match act {
                    KeyAct::Rotated(key) | KeyAct::Retired(key) => self.with("current_key", key),
                    KeyAct::Unsealed(node) => self.with("unsealed", node),
                }
            }
            Entry::TimeTurnedBack { node, from_ms, to_ms } => {
                self.at(*node).with("from_ms", from_ms).with("to_ms", to_ms)
            }
            Entry::Restored(restored) => self.restore(restored),
            Entry::CodeQueued(send) => self.send(send),
            Entry::MessageReported(reported) => self.report(reported),
            Entry::Federation(entry) => self.federation(entry),
            Entry::Machine(entry) => self.machine(entry),
            Entry::Approval(approval) => self.approval(approval),
            Entry::PhoneAnswered(phone) => {
                // A push request about a call to the helpdesk has no client.
                let client = Some(phone.client).filter(|client| client.0 != 0);
                self.at(phone.node).user(phone.user).client(client);
                self.with("question", phone.code).with("token", phone.token);
                self.with("answer", phone.answer.into_str())
            }
            Entry::AuditPruned { node, first_seq, head } => {
                self.at(*node).with("first_seq", first_seq);
                self.with("base", HEXLOWER.encode(head))
            }
        }
    }

    fn login(&mut self, login: &LoginEntry) -> &mut Self {
        let (state, facts) = (self.state, &login.facts);
        self.record.user = Some(printable(&facts.user_name));
        self.record.risk = ratings::of_login(state, login);
        if let Verdict::Reject(reason) = login.verdict {
            self.record.reason = Some(reason.into_str().to_owned());
            self.with_any("advice", reason.advice());
        }
        self.with("method", facts.method.into_str());
        if let Some(network) = &facts.network {
            self.with("radius_method", network.method.into_str());
            self.with_any(
                "certificate",
                network.certificate.as_deref().map(|it| printable(it.as_bytes())),
            );
            let rejected = network.rejected_certificate.as_deref();
            self.with_any("rejected_certificate", rejected.map(|it| printable(it.as_bytes())));
            let outer_name = network.outer_name.as_ref();
            self.with_any(
                "outer_name",
                outer_name.map(|it| quorate_app::readable_identity(&it.name)),
            );
        }
        if let Some((name, id)) = machines::machine_of_login(state, login) {
            self.with("machine", printable(name.as_bytes())).with("machine_id", id);
        }
        self.with("request", login.fingerprint);
        self.with("application", name_of(state, login.application));
        self.with_any("user_id", login.user);
        if !login.tokens.is_empty() {
            self.with("token", strings(login.tokens.iter()).join(" "));
        }
        self.with_any("calling_station_id", facts.calling_station_id.as_deref().map(printable));
        self.with_any("nas_identifier", facts.nas_identifier.as_deref().map(printable));
        self.with_any("rule", login.rule.map(|id| name_of(state, id)));
        self.with_any("waiver", login.waiver.map(|waiver| waiver.into_str()));
        self.with_any("strength", login.strength.map(|strength| strength.acr()));
        self.with_any("weakness", login.weakness.map(|weakness| weakness.into_str()));
        self.with_any("device", login.device);
        self.with_any("clock_ahead_s", login.clock_s);
        self.with_any("not_valid_yet", login.after_restore.then_some("after a restore"));
        if let Some(approvers) = &login.approvers {
            let names = Vec::from_iter(approvers.iter().map(|id| user_name(state, *id)));
            self.with("approvers", names.join(","));
        }
        self.with_any("password", login.recalled.then_some("remembered"));
        for attribute in &facts.attributes {
            let name = attribute.kind.into_str().to_ascii_lowercase().replace('-', "_");
            let text = attribute.kind.text(&attribute.value);
            self.with_any(&name, text.map(|text| printable(text.as_bytes())));
        }
        self.at(facts.node).client(login.client).source(facts.source)
    }

    fn relayed(&mut self, relayed: &RelayedEntry) -> &mut Self {
        self.record.user = (!relayed.name.is_empty()).then(|| printable(relayed.name.as_bytes()));
        if let Verdict::Reject(reason) = relayed.verdict {
            self.record.reason = Some(reason.into_str().to_owned());
        }
        if let RelayedKind::Proxied(upstream) = relayed.kind {
            self.with("upstream", name_of(self.state, upstream));
        }
        self.with_any("user_id", relayed.user);
        self.with_any("logins", relayed.logins);
        self.with_any(
            "calling_station_id",
            relayed.station.as_ref().map(|it| printable(it.as_bytes())),
        );
        self.at(relayed.node).client(relayed.client).source(relayed.source)
    }

    fn rejects(&mut self, rejects: &RejectsEntry) -> &mut Self {
        self.at(rejects.node).client(rejects.client).source(rejects.source);
        match rejects.refused_place.as_deref() {
            None => {
                self.with("rejects", rejects.rejects);
                self.with("from_ms", rejects.from_ms).with("to_ms", rejects.to_ms)
            }
            Some("") => self.with("place", "unknown"),
            Some(place) => self.with("place", place),
        }
    }

    fn change(&mut self, change: &ChangeEntry) -> &mut Self {
        self.at(change.node).by(&change.actor);
        if let Some(name) = change.actor_name.as_deref() {
            self.record.actor_name = Some(name.to_owned());
        }
        match change.object {
            Object::User(_) | Object::Device(..) => self.record.user = Some(change.name.to_string()),
            Object::Client(_) => self.record.client = Some(change.name.to_string()),
            Object::Token(_) => self.record.user = owner(self.state, change),
            _ => {}
        }
        self.differences(change.differences.as_deref());
        self.with("object", change.object).with("name", &change.name)
    }

    fn federation(&mut self, entry: &FederationEntry) -> &mut Self {
        self.record.user = entry.user.map(|id| user_name(self.state, id));
        self.record.source = entry.source.map(|source| source.to_string());
        self.record.reason = entry.problem.map(|problem| problem.into_str().to_owned());
        self.with_any("explanation", entry.problem.map(|problem| problem.message()));
        self.with_any(
            "detail",
            Some(printable(entry.detail.as_bytes())).filter(|detail| !detail.is_empty()),
        );
        self.with_any("request", entry.login);
        self.with_any("oauth_client", entry.oauth_client.map(|id| name_of(self.state, id)));
        self.differences(entry.differences.as_deref());
        self.at(entry.node).client(entry.client)
    }

    fn machine(&mut self, entry: &MachineEntry) -> &mut Self {
        self.at(entry.node).client(entry.client).source(entry.source);
        self.with("machine", printable(entry.name.as_bytes()))
            .with("machine_id", entry.machine);
        match &entry.act {
            MachineAct::Enrolled(token) => self.with("machine_token", token),
            MachineAct::Enforces(_) => self,
            MachineAct::Reported(logon) => {
                self.record.user = Some(printable(logon.user_name.as_bytes()));
                self.with_any("user_id", logon.user);
                self.with("logon", &logon.kind).with("logon_ms", logon.time_ms);
                self.with("logon_number", logon.number)
            }
        }
    }

    fn isolation(&mut self, entry: &IsolationEntry) -> &mut Self {
        self.record.user = match &entry.act {
            IsolationAct::NewcomerWithdrawn { name, .. } => Some(name.to_string()),
            _ => entry.user().map(|id| user_name(self.state, id)),
        };
        self.at(entry.node)
            .client(entry.client())
            .with("isolation", entry.isolation);
        match &entry.act {
            IsolationAct::Began { heard } => self.with("revision", heard.0),
            &(IsolationAct::Barred { uid, .. }
            | IsolationAct::Unbarred { uid, .. }
            | IsolationAct::Unlocked { uid, .. }
            | IsolationAct::Ended { uid }) => self.by(&Actor::Root { uid }),
            IsolationAct::CodeReused { token, .. } => self.with("token", token),
            IsolationAct::AccessWithdrawn { reason, .. } | IsolationAct::NewcomerWithdrawn { reason, .. } => {
                self.record.reason = Some(reason.into_str().to_owned());
                self
            }
            IsolationAct::Returned(report) => {
                self.with("started_ms", report.began_ms);
                self.with("accepted", report.accepted).with("rejected", report.rejected);
                self.with("reused_codes", report.reused_codes)
                    .with("withdrawn", report.withdrawn);
                self.with("lost_entries", report.lost_entries)
            }
        }
    }

    fn differences(&mut self, differences: Option<&[Difference]>) {
        for difference in differences.unwrap_or_default() {
            for (side, value) in [("old", &difference.old), ("new", &difference.new)] {
                let Some(value) = value else { continue };
                let text = printable(value.to_string().replace('\n', " ").as_bytes());
                self.with(&format!("{side}.{}", difference.setting), text);
            }
        }
    }

    fn restore(&mut self, restored: &RestoreEntry) -> &mut Self {
        self.with("former_cluster", HEXLOWER.encode(&restored.former));
        match &restored.gone {
            Some(gone) => self.with("state_ms", restored.backup_ms).with("gone", gone.join(",")),
            None => {
                self.with("backup_ms", restored.backup_ms);
                self.with("former_audit_records", restored.audit_records.unwrap_or_default())
            }
        };
        self.at(restored.node)
    }

    fn send(&mut self, send: &SendEntry) -> &mut Self {
        self.at(send.node).by(&send.actor).user(send.user).client(send.client);
        if let Some(facts) = &send.facts {
            self.source(facts.source);
        }
        if send.is_advance {
            self.with("in_advance", true);
        }
        self.with("code", send.code).with("token", send.token);
        self.with("channel", send.channel.map_or("phone", |channel| channel.into_str()))
    }

    fn report(&mut self, reported: &ReportEntry) -> &mut Self {
        self.with("code", reported.code).with("token", reported.token);
        self.with("report", reported.report.into_str());
        self.with("attempts", reported.attempts);
        if let Report::Sent { gateway: Some(id) } = reported.report {
            self.with("gateway", name_of(self.state, id));
        }
        self.at(reported.node).user(reported.user)
    }

    fn approval(&mut self, entry: &ApprovalEntry) -> &mut Self {
        self.with("question", entry.login);
        self.with("approvers", entry.approvers.join(","));
        if let ApprovalAct::Answered { phone, source, .. } = entry.act {
            self.source(source).with_any("token", phone);
        }
        self.at(entry.node).user(entry.user).client(entry.client)
    }

    fn by<'a>(&mut self, actor: impl Into<Option<&'a Actor>>) -> &mut Self {
        let actor = actor.into().filter(|actor| **actor != quorate_app::HIDDEN_ACTOR);
        let Some(actor) = actor else { return self };
        let source = match actor {
            Actor::Root { .. } | Actor::Directory { .. } | Actor::Owner { .. } => None,
            Actor::Nas { source, .. }
            | Actor::Visitor { source }
            | Actor::Session { source, .. }
            | Actor::Agent { source, .. }
            | Actor::ApiToken { source, .. } => Some(source),
        };
        self.record.actor = Some(quorate_app::actor_id(*actor));
        self.record.actor_name = actor.name(self.state);
        self.record.source = source.map(ToString::to_string);
        self
    }

    fn at(&mut self, node: NodeId) -> &mut Self {
        self.record.node = Some(node.0);
        self
    }

    fn user(&mut self, id: UserId) -> &mut Self {
        self.record.user = Some(user_name(self.state, id));
        self
    }

    fn client(&mut self, id: impl Into<Option<ClientId>>) -> &mut Self {
        self.record.client = id.into().map(|id| name_of(self.state, id));
        self
    }

    fn source(&mut self, address: impl ToString) -> &mut Self {
        self.record.source = Some(address.to_string());
        self
    }

    /// Adds a detail.
    fn with(&mut self, name: &str, value: impl ToString) -> &mut Self {
        self.record.details.insert(name.to_owned(), value.to_string());
        self
    }

    /// Adds a detail if it has a value.
    fn with_any(&mut self, name: &str, value: Option<impl ToString>) {
        if let Some(value) = value {
            self.with(name, value);
        }
    }
}

/// The user whose token was changed, by the name at that time. Records of the first level do not include it, unless the
/// user made the change.
fn owner(state: &State, change: &ChangeEntry) -> Option<String> {
    match (&change.owner, &change.actor) {
        (Some((_, name)), _) => Some(name.to_string()),
        (None, Actor::Owner { user }) => Some(user_name(state, *user)),
        (None, _) => None,
    }
}

fn printable(bytes: &[u8]) -> String {
    quorate_app::received_text(bytes)
        .chars()
        .map(|c| if c.is_control() { char::REPLACEMENT_CHARACTER } else { c })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::printable;

    #[test]
    fn a_hostile_user_name_cannot_drive_a_terminal() {
        assert_eq!(printable("zoë".as_bytes()), "zoë");
        assert_eq!(printable(b"zo\xeb"), "zoë");
        assert_eq!(printable(b"a\x1b[2Jb\x9b\x81\n"), "a\u{fffd}[2Jb›\u{fffd}\u{fffd}");
    }
}
