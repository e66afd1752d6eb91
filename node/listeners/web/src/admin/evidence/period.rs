//! The lists that describe the period. They come from the audit.

use std::collections::BTreeMap;

use quorate_app::{CONFIGURATION, HIDDEN_ACTOR, INVITATION, actor_of, audited_user, class_of};
use quorate_core::audit::{AuditRecord, ChangeKind, Entry, FederationAct, Object};
use quorate_core::{Actor, ClientId, Role, State, UserId};
use quorate_message::utc;

use super::archive::{Archive, Section, Sheet};
use super::logins::{Accepted, Class, Tally};
use super::today::{groups, yes_no};
use crate::admin::{audit::shape, name_of};

const LOGIN_COLUMNS: &[&str] = &[
    "Record",
    "Time (UTC)",
    "User",
    "User ID",
    "Client",
    "Address",
    "Class",
    "Reason",
    "Logins",
    "Estimated",
];
const ACTION_COLUMNS: &[&str] = &[
    "Record",
    "Time (UTC)",
    "Actor",
    "Address",
    "Action",
    "Target",
    "Details",
];

/// The counts so far. They grow with the clients, users and staff, and not with the records.
pub(super) struct Period<'a> {
    archive: &'a Archive,
    state: &'a State,
    by_client: BTreeMap<ClientId, Tally>,
    by_user: BTreeMap<UserId, Tally>,
    by_reason: BTreeMap<Class, u64>,
    /// By actor and action.
    by_actor: BTreeMap<(String, String), u64>,
    logins: Sheet<'a>,
    actions: Sheet<'a>,
    changes: Sheet<'a>,
}

impl<'a> Period<'a> {
    pub(super) fn new(archive: &'a Archive, state: &'a State) -> Self {
        Self {
            archive,
            state,
            by_client: BTreeMap::new(),
            by_user: BTreeMap::new(),
            by_reason: BTreeMap::new(),
            by_actor: BTreeMap::new(),
            logins: archive.sheet("period-logins-without-mfa", LOGIN_COLUMNS),
            actions: archive.sheet("period-staff-actions", ACTION_COLUMNS),
            changes: archive.sheet("period-configuration-changes", ACTION_COLUMNS),
        }
    }

    pub(super) fn add(&mut self, record: &AuditRecord) {
        if let Some(accepted) = Accepted::of(self.state, &record.entry) {
            self.add_login(record, &accepted);
        } else if is_configuration(&record.entry) {
            self.changes.push(action(self.state, record));
        } else if is_by_staff(self.state, &record.entry) {
            let row = action(self.state, record);
            let [_, _, actor, _, kind, ..] = &row;
            *self.by_actor.entry((actor.clone(), kind.clone())).or_default() += 1;
            self.actions.push(row);
        }
    }

    fn add_login(&mut self, record: &AuditRecord, accepted: &Accepted) {
        let (id, name) = audited_user(self.state, &record.entry).unzip();
        let tally = Tally::of(accepted);
        self.by_client.entry(accepted.client).or_default().include(tally);
        if let Some(id) = id.filter(|id| self.state.user(*id).is_some()) {
            self.by_user.entry(id).or_default().include(tally);
        }
        if accepted.class == Class::Mfa {
            return;
        }
        *self.by_reason.entry(accepted.class).or_default() += accepted.count;
        let (shown, [class, reason]) = (shape::record(self.state, record), accepted.class.words());
        self.logins.push([
            record.seq.to_string(),
            utc(record.at_ms),
            name.or(shown.user).unwrap_or_default(),
            id.map(|id| id.to_string()).unwrap_or_default(),
            shown.client.unwrap_or_default(),
            shown.source.unwrap_or_default(),
            class.to_owned(),
            reason.to_owned(),
            accepted.count.to_string(),
            yes_no(accepted.is_estimated).to_owned(),
        ]);
    }

    pub(super) fn sections(self) -> Vec<Section> {
        let (clients, groups) = (self.clients(), self.groups());
        let mut reasons = self.archive.sheet("period-reasons", &["Class", "Reason", "Logins"]);
        for (class, count) in self.by_reason {
            let [class, reason] = class.words();
            reasons.push([class, reason, count.to_string().as_str()]);
        }
        let mut staff = self.archive.sheet("period-staff", &["Actor", "Action", "Times"]);
        for ((actor, action), count) in self.by_actor {
            staff.push([actor, action, count.to_string()]);
        }
        let about_staff =
            "Excludes configuration changes and self-service. \"uid 0\" is root on a node, or the node itself.";
        vec![
            clients,
            groups,
            reasons.finish("Logins without a second factor, by reason", ""),
            self.logins
                .finish("All logins without a second factor", "")
                .only_in_files(),
            staff.finish("Staff actions, by actor", about_staff),
            self.actions.finish("All staff actions", "").only_in_files(),
            self.changes
                .finish("Configuration changes", "The CSV file has the old and new values.")
                .without_last_column(),
        ]
    }

    fn clients(&self) -> Section {
        let columns = [&["Client"][..], &Tally::COLUMNS[..]].concat();
        let mut sheet = self.archive.sheet("period-coverage-by-client", &columns);
        let all = sum(self.by_client.values());
        sheet.push(all.row("(all clients)"));
        let mut rows = Vec::from_iter(self.by_client.iter().map(|(id, it)| it.row(&name_of(self.state, *id))));
        rows.sort();
        for row in rows {
            sheet.push(row);
        }
        let lead = "Accepted logins. MFA means two factors or a passkey; invitations and temporary codes count as \
                    factors. A remembered login relies on an earlier one. An upstream does not report its factors. \
                    A static code is no second factor. The class of an estimated login comes from today's settings \
                    and tokens, because it was recorded before cluster level 6.";
        sheet
            .finish("MFA coverage by client", lead)
            .with_figure("Logins with MFA", all.share_of_mfa())
    }

    fn groups(&self) -> Section {
        let columns = [&["Group"][..], &Tally::COLUMNS[..]].concat();
        let mut sheet = self.archive.sheet("period-coverage-by-group", &columns);
        for (name, members) in groups(self.state) {
            sheet.push(sum(members.iter().filter_map(|user| self.by_user.get(&user.id))).row(name));
        }
        let lead = "The same logins, by the groups that their users are in today. Deleted users are left out.";
        sheet.finish("MFA coverage by group", lead)
    }
}

fn sum<'a>(tallies: impl Iterator<Item = &'a Tally>) -> Tally {
    let mut sum = Tally::default();
    tallies.for_each(|tally| sum.include(*tally));
    sum
}

fn is_configuration(entry: &Entry) -> bool {
    use Object::{Appearance, ClusterSettings, Configuration, Retention};
    match entry {
        Entry::Changed(it) if matches!(it.object, Retention | Appearance | ClusterSettings | Configuration) => true,
        Entry::Federation(it) => it.act == FederationAct::MetadataChanged,
        _ => class_of(entry) == Some(CONFIGURATION),
    }
}

/// A record does not say which role a session had. A change to the actor's own account counts if only staff can make
/// it, or if the actor has a role today.
fn is_by_staff(state: &State, entry: &Entry) -> bool {
    use ChangeKind::{
        AnnounceEndDate, AnnounceIdleEnd, AssignToken, ChangeUser, InviteNewUser, QueueInvitation, SendReminder,
        SetEndDate, SetLocal, SetPassword, SetUserAccess, WarnOfDeadline,
    };
    let kind = match entry {
        Entry::Changed(change) => Some(change.kind),
        _ => None,
    };
    match actor_of(entry) {
        Some(Actor::Root { .. }) => !matches!(
            kind,
            Some(SendReminder | QueueInvitation | WarnOfDeadline | InviteNewUser | AnnounceEndDate | AnnounceIdleEnd)
        ),
        Some(Actor::ApiToken { .. } | Actor::Agent { .. }) => true,
        Some(Actor::Session { user, .. }) => {
            audited_user(state, entry).is_none_or(|(subject, _)| subject != user)
                || matches!(
                    kind,
                    Some(AssignToken | ChangeUser | SetEndDate | SetLocal | SetPassword | SetUserAccess)
                )
                || state.user(user).is_some_and(|user| user.role != Role::User)
        }
        _ => false,
    }
}

fn action(state: &State, record: &AuditRecord) -> [String; 7] {
    let shown = shape::record(state, record);
    let user = audited_user(state, &record.entry).map(|(_, name)| name);
    let target = user.or(shown.client).or_else(|| shown.details.get("name").cloned());
    let kind = match class_of(&record.entry) {
        Some(INVITATION) => shown.kind.replace("token", INVITATION),
        _ => shown.kind,
    };
    let hidden = (actor_of(&record.entry) == Some(HIDDEN_ACTOR)).then(|| "(outside your scopes)".to_owned());
    let actor = hidden.or(shown.actor_name).or(shown.actor);
    let details = Vec::from_iter(shown.details.iter().map(|(name, value)| format!("{name}: {value}")));
    [
        record.seq.to_string(),
        utc(record.at_ms),
        actor.unwrap_or_default(),
        shown.source.unwrap_or_default(),
        kind,
        target.unwrap_or_default(),
        details.join(" | "),
    ]
}
