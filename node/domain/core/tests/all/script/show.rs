//! How scripts show the state.

use quorate_core::{
    ClientId, DefaultLanguage, Outcome, TokenId, Used, UserId, Verdict,
    audit::{AuditRecord, Entry},
};

use super::{World, last_entry, words::id};

pub fn outcome(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Verdict { verdict, replayed } => {
            let replayed = if *replayed { " (again)" } else { "" };
            match verdict {
                Verdict::Accept => format!("accept{replayed}"),
                Verdict::Reject(reason) => format!("reject {}{replayed}", reason.into_str()),
            }
        }
        Outcome::Done { revision } => format!("done, revision {revision}"),
        Outcome::Refused(refusal) => format!("refused: {refusal}"),
        Outcome::ChangeRefused { index, refusal } => format!("refused at change {index}: {refusal}"),
        Outcome::Node(node) => format!("node {node}"),
        Outcome::Queued { .. } => "queued".into(),
    }
}

/// The parts as one text, unless there are none.
pub fn joined(parts: impl Iterator<Item = String>, separator: &str) -> Option<String> {
    parts.reduce(|text, part| text + separator + &part)
}

impl World {
    pub fn show(&mut self, what: &str) {
        let (kind, name) = what.split_once(' ').unwrap_or((what, ""));
        let user = self.state.user(UserId(id(name)));
        let shown = match kind {
            "user" => user.map(|user| {
                let locked = user.locked_until_ms.map(|until| until.saturating_sub(self.now_ms));
                let (enabled, tokens, failures) = (user.enabled, user.tokens.len(), user.code_failures);
                let origin = user.origin.as_ref().map_or_else(String::new, |origin| {
                    let (uid, active) = (&origin.unique_id, origin.active);
                    let groups = Vec::from_iter(origin.groups.iter().map(ToString::to_string));
                    format!(" from directory: uid={uid} groups={groups:?} active={active}")
                });
                format!(
                    "{} {:?} enabled={enabled} tokens={tokens} failures={failures} \
                     locked_for_ms={locked:?} revision={}{origin}",
                    user.name, user.display_name, user.revision,
                )
            }),
            "directory-passwords" => user.map(|user| {
                let recent = self.state.recent_password(user.id, self.now_ms);
                let recent = recent.map(|recent| String::from_utf8_lossy(recent.verifier.as_bytes()));
                let (remembered, revision) = (user.remembered.is_some(), user.password_revision);
                format!("recent={recent:?} remembered={remembered} password_revision={revision}")
            }),
            "views" => user.map(|user| format!("{:?}", user.views)),
            "token" => self.token(name).map(|token| {
                let used = match token.used {
                    Used::Time {
                        last, drift, lean, off, ..
                    } => {
                        let last = last.map(|last| last as i64 - self.timestep("now") as i64);
                        let off = off.map_or_else(String::new, |steps| format!(" clock_off={steps}"));
                        format!("last_from_now={last:?} drift={drift} lean={lean}{off}")
                    }
                    other => format!("{other:?}"),
                };
                let owned = if token.user == UserId(0) { " nobody's" } else { "" };
                let (name, standing, revision) = (&token.name, token.standing.into_str(), token.revision);
                format!("{name} {standing}{owned} {used} revision={revision}")
            }),
            "level" => Some(self.state.level().to_string()),
            "time" => Some(self.show_time()),
            "client" => self.state.client(ClientId(id(name))).map(|client| {
                format!(
                    "{} enabled={} {:?} revision={}",
                    client.name, client.enabled, client.modes, client.revision
                )
            }),
            "candidates" => {
                let clients = self.state.client_candidates(name.parse().unwrap());
                joined(clients.map(|client| client.name.to_string()), " ")
            }
            "gateways" => {
                let gateways = self.state.gateways().map(|gateway| {
                    format!(
                        "{} {:?} enabled={} priority={} revision={}",
                        gateway.name, gateway.channels, gateway.enabled, gateway.priority, gateway.revision
                    )
                });
                Some(format!("{:?}", Vec::from_iter(gateways)))
            }
            "texts" => {
                let texts = Vec::from_iter(self.state.texts().map(|text| {
                    let (channel, language, subject) = (text.channel.into_str(), &text.language, &text.subject);
                    format!(
                        "{channel} {language}: {subject} / {} revision={}",
                        text.text, text.revision
                    )
                }));
                let DefaultLanguage { language, revision } = self.state.default_language();
                Some(format!("{texts:?} else {language} (revision {revision})"))
            }
            "language" => user.map(|user| user.language().to_owned()),
            "sent" => self.state.sent_code(TokenId(id(name))).map(|sent| {
                let left_ms = sent.expires_ms as i64 - self.now_ms as i64;
                let report = self.state.dispatch(sent.request).and_then(|dispatch| dispatch.report);
                let node = sent.node;
                format!("one code of {name}, by node {node}, {left_ms} ms left, {report:?}")
            }),
            "access" => user.map(|user| {
                let policy = self.state.policy();
                let (role, mfa, trust) = (user.role.into_str(), user.mfa.into_str(), user.trust.into_str());
                let needed = if user.needs_mfa(policy) { "needed" } else { "not needed" };
                let may = if user.may_trust(policy) { "may" } else { "may not" };
                let scopes = user
                    .scopes
                    .as_ref()
                    .map(|it| format!(" scopes={:?}", self.state.scope_names(it)));
                let scopes = scopes.unwrap_or_default();
                let from = user.mapped_role.as_ref().map(|_| self.state.role_sources(user));
                let from = from.map(|names| format!(" from={names:?}")).unwrap_or_default();
                format!("{role} mfa={mfa} ({needed}) trust={trust} ({may}){scopes}{from}")
            }),
            "devices" => self.show_devices(name),
            "history" => self.show_history(name),
            "risk" => self.show_risk(),
            "grants" => self.show_grants(name),
            "logouts" => self.show_logouts(),
            "device-request" => self.show_device_request(name),
            "active-key" => self.show_active_key(name),
            "password" => self.show_password(name),
            "pending" => self.show_pending(),
            "rules" => self.show_rules(),
            "reply-rules" => self.show_reply_rules(),
            "policy" => Some(format!("{:?}", self.state.policy())),
            "nodes" => {
                let nodes = Vec::from_iter(self.state.nodes().map(|node| format!("{} {}", node.id, node.name)));
                let removed = self.state.cluster().map(|cluster| &cluster.removed);
                Some(format!("{nodes:?} removed {removed:?}"))
            }
            "remembered" => Some(format!("{} requests", self.state.fingerprint_count())),
            "audit" => return self.show_audit(name),
            "values" => self.last_values(),
            "owner" => self.last_owner(),
            "chain" => Some(self.show_chain()),
            "retention" => Some(format!("{:?}", self.state.retention())),
            other => panic!("nothing to show: {other}"),
        };
        self.say(shown.unwrap_or("nothing".into()));
    }

    /// Who made the last change of the audit, and its old and new values.
    fn last_values(&self) -> Option<String> {
        let Entry::Changed(change) = last_entry(&self.state)? else {
            return None;
        };
        let mut lines = vec![format!("{} by {:?}", change.kind.into_str(), change.actor_name)];
        let differences = change.differences.iter().flatten();
        lines.extend(differences.map(|one| format!("{}: {:?} to {:?}", one.setting, one.old, one.new)));
        Some(lines.join("\n"))
    }

    /// Whose token the last record of the audit is about.
    fn last_owner(&self) -> Option<String> {
        let Entry::Changed(change) = last_entry(&self.state)? else {
            return None;
        };
        let (_, name) = change.owner?;
        Some(format!("{} of {name}", change.kind.into_str()))
    }

    /// Shows the last records of the audit, as many as requested.
    fn show_audit(&mut self, count: &str) {
        let count = count.parse().unwrap_or(1);
        let records = Vec::from_iter(self.state.audit().open_records().map(|(_, bytes)| bytes.clone()));
        for bytes in &records[records.len().saturating_sub(count)..] {
            let record = AuditRecord::from_bytes(bytes).unwrap();
            let line = match &record.entry {
                Entry::Login(login) => {
                    let name = String::from_utf8_lossy(&login.facts.user_name).into_owned();
                    let user = if login.user.is_some() { "known" } else { "unknown" };
                    let verdict = match login.verdict {
                        Verdict::Accept => "accept".into(),
                        Verdict::Reject(reason) => format!("reject: {reason}"),
                    };
                    let rule = login.rule.and_then(|rule| self.state.rule(rule));
                    let rule = rule.map_or_else(String::new, |rule| format!(", rule {}", rule.name));
                    let waiver = login
                        .waiver
                        .map_or_else(String::new, |waiver| format!(", less asked: {}", waiver.into_str()));
                    let memory = if login.recalled { ", by memory" } else { "" };
                    let clock = login
                        .clock_s
                        .map_or_else(String::new, |seconds| format!(", its clock {seconds} s ahead"));
                    let device = login.device.and_then(|device| self.state.device(device));
                    let device = device.map_or_else(String::new, |device| format!(" ({})", device.name));
                    format!(
                        "login {name} ({user}) by {}: {verdict}{clock}{rule}{waiver}{device}{memory}",
                        login.facts.method.into_str()
                    )
                }
                Entry::Changed(change) => format!("{} {} by {:?}", change.kind.into_str(), change.name, change.actor),
                Entry::RejectsSummarized(entry) => format!("{} rejects from {}", entry.rejects, entry.source),
                Entry::Relayed(entry) => format!("{} of {}", record.entry.label(), entry.name),
                Entry::Founded { node } => format!("founded by node {node}"),
                Entry::JoinTokenIssued { .. } => "join token issued".into(),
                Entry::JoinTokenDeleted { .. } => "join token deleted".into(),
                Entry::NodeAdmitted { node, name, .. } => format!("node {node} {name} admitted"),
                Entry::NodeMoved { node, from, to, .. } => format!("node {node} moved from {from} to {to}"),
                Entry::NodeRemoved { removed, .. } => format!("node {removed} removed"),
                Entry::SuccessorAdmitted { node, damaged, .. } => format!("node {node} admitted for damaged {damaged}"),
                Entry::Authority { actor, .. } => format!("{} by {actor:?}", record.entry.label()),
                Entry::ReplacementCompleted { damaged, successor, .. } => {
                    format!("node {damaged} replaced by {successor}")
                }
                Entry::CodeQueued(entry) => {
                    let by = match (entry.actor, entry.client.is_some()) {
                        (Some(actor), _) => format!("{actor:?}"),
                        (None, client) => format!("a login (client {client})"),
                    };
                    let channel = entry.channel.map_or("phone", |channel| channel.into_str());
                    format!("code queued, by {channel}, at node {}, for {by}", entry.node)
                }
                Entry::MessageReported(entry) => {
                    format!("message {} after {} attempts", entry.report.into_str(), entry.attempts)
                }
                Entry::Approval(entry) => format!("{:?}: {}", entry.act, entry.approvers.join(", ")),
                Entry::PhoneAnswered(entry) => format!("phone says {} at node {}", entry.answer.into_str(), entry.node),
                Entry::Maintained(it) => format!("{:?} of node {}, by {:?}", it.step, it.node, it.actor),
                Entry::Key { node, act, .. } => format!("key {act:?} at node {node}"),
                Entry::BackupTaken { actor, node } => format!("backup taken at node {node}, by {actor:?}"),
                Entry::LevelRaised { actor, node, to } => format!("level {to} at node {node}, by {actor:?}"),
                Entry::TimeTurnedBack { node, from_ms, to_ms } => {
                    format!("time turned back by {} s, by node {node}", (from_ms - to_ms) / 1_000)
                }
                Entry::Federation(entry) => self.show_federation_entry(entry),
                Entry::Machine(entry) => format!("{} by {}", record.entry.label(), entry.name),
                Entry::Isolation(entry) => self.show_isolation_entry(entry, record.entry.label()),
                Entry::Restored(entry) => format!("restored by node {}", entry.node),
                Entry::AuditPruned { first_seq, .. } => format!("audit begins with record {first_seq}"),
            };
            let mark = if record.isolated.is_some() { " (isolated)" } else { "" };
            self.say(format_args!("[{}] {line}{mark}", record.seq));
        }
    }
}
