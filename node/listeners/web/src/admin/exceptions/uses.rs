//! Counts the accepted logins that have used each exception. Groups are those that the users have today.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::slice;

use quorate_api::ExceptionKind as Kind;
use quorate_app::AuditGap;
use quorate_core::audit::{Entry, LoginEntry, RelayedKind};
use quorate_core::plan::{Waiver, is_in_any};
use quorate_core::{ApplicationId, Cidr, ClientId, Group, RuleId, State, Station, TokenId, UserId, Verdict, Wave};
use tokio::time::Instant;

use super::Row;
use crate::limits;
use crate::site::Site;

/// What the record of a login names if it has used an exception.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Place {
    Application(ApplicationId),
    Rule(RuleId),
    Client(ClientId),
    User(UserId),
    Token(TokenId),
}

/// A place, and what tells several exceptions of one kind at that place apart.
#[derive(Clone)]
pub(super) struct Trace {
    place: Place,
    application: Option<ApplicationId>,
    network: Option<Cidr>,
    group: Option<Group>,
    other_groups: Vec<Group>,
}

impl Trace {
    pub(super) fn at(place: Place) -> Self {
        Self {
            place,
            application: None,
            network: None,
            group: None,
            other_groups: Vec::new(),
        }
    }

    /// A client or rule may have had another application before, and a portal keeps its own whatever a general rule says.
    pub(super) fn through(self, application: ApplicationId) -> Self {
        let application = Some(application);
        Self { application, ..self }
    }

    pub(super) fn within(self, network: Cidr) -> Self {
        let network = Some(network);
        Self { network, ..self }
    }

    pub(super) fn in_group(self, group: &Group) -> Self {
        let group = Some(group.clone());
        Self { group, ..self }
    }

    pub(super) fn outside(self, waves: &[Wave]) -> Self {
        let other_groups = waves.iter().map(|wave| wave.group.clone()).collect();
        Self { other_groups, ..self }
    }

    fn matches(&self, state: &State, entry: &Entry) -> bool {
        let Entry::Login(login) = entry else { return true };
        let is_in = |groups: &[Group]| {
            login
                .user
                .and_then(|id| state.user(id))
                .is_some_and(|it| is_in_any(it, groups))
        };
        // The address may have come in an attribute that the record does not have.
        let is_within = |network: Cidr| match login.facts.calling_station_id.as_deref().map(Station::read) {
            Some(Station::Address(address)) => network.contains(address),
            _ => true,
        };
        self.application.is_none_or(|id| id == login.application)
            && self.network.is_none_or(is_within)
            && self.group.as_ref().is_none_or(|group| is_in(slice::from_ref(group)))
            && !is_in(&self.other_groups)
    }
}

/// Gives the rows their counts, and returns since when they are counted: the audit log may start later than the period.
/// Gives none if any other part of the period is missing, or could not be read in time.
pub(super) fn count(site: &Site, state: &State, rows: &mut [Row], period_ms: &Range<u64>) -> Option<u64> {
    let mut traced = BTreeMap::<(Kind, Place), Vec<(usize, &Trace)>>::new();
    for (index, row) in rows.iter().enumerate() {
        if let Some(trace) = &row.trace {
            traced
                .entry((row.exception.kind, trace.place))
                .or_default()
                .push((index, trace));
        }
    }
    let mut counts = vec![0; rows.len()];
    let deadline = Instant::now() + limits::EXCEPTION_USES_WAIT;
    let gaps = site.audit.read_period(period_ms, deadline, &mut |record| {
        let (used, logins) = used_by(&record.entry);
        for (index, trace) in used.iter().filter_map(|key| traced.get(key)).flatten() {
            if trace.matches(state, &record.entry) {
                counts[*index] += logins;
            }
        }
        ControlFlow::Continue(())
    });
    let since_ms = match gaps.ok()?[..] {
        [] => period_ms.start,
        [AuditGap::Created(at_ms) | AuditGap::DeletedBefore(at_ms)] => at_ms,
        _ => return None,
    };
    for (row, count) in rows.iter_mut().zip(counts) {
        row.exception.uses = row.trace.is_some().then_some(count);
    }
    Some(since_ms)
}

/// The exceptions that a record has used if they exist, and the logins that it stands for.
fn used_by(entry: &Entry) -> (Vec<(Kind, Place)>, u64) {
    match entry {
        Entry::Login(login) if login.verdict == Verdict::Accept => (of_login(login), 1),
        Entry::Relayed(relayed) if relayed.verdict == Verdict::Accept => {
            let kind = match relayed.kind {
                RelayedKind::ExemptBind => Kind::ServiceAccount,
                RelayedKind::Proxied(_) => Kind::Upstream,
                RelayedKind::Computer => Kind::ComputerCertificate,
                RelayedKind::MacBypass => Kind::ListedDevice,
            };
            (vec![(kind, Place::Client(relayed.client))], relayed.logins.unwrap_or(1))
        }
        _ => (Vec::new(), 0),
    }
}

fn of_login(login: &LoginEntry) -> Vec<(Kind, Place)> {
    let (client, application) = (Place::Client(login.client), Place::Application(login.application));
    let mut used = Vec::new();
    // Otherwise the application had a second factor at that time.
    if login.tokens.len() < 2 && login.strength <= Some(quorate_core::Strength::SingleFactor) {
        used.push((Kind::OneFactor, login.rule.map_or(client, Place::Rule)));
    }
    for token in login.tokens.iter() {
        used.extend([Kind::TemporaryCode, Kind::StaticCode].map(|kind| (kind, Place::Token(*token))));
    }
    // No wildcard: a new waiver that skips a code needs a kind of exception.
    match login.waiver {
        Some(Waiver::Migration) => {
            used.push((Kind::GracePeriod, application));
            used.extend(login.user.map(|user| (Kind::OwnDeadline, Place::User(user))));
        }
        Some(Waiver::TrustedNetwork) => used.push((Kind::TrustedNetwork, client)),
        Some(Waiver::Upstream) => used.push((Kind::Upstream, client)),
        Some(Waiver::Device) => used.push((Kind::TrustedBrowser, application)),
        Some(Waiver::Resumed) => used.push((Kind::ResumedSession, client)),
        Some(Waiver::Station) => used.push((Kind::RememberedStation, client)),
        Some(Waiver::Certificate) if login.tokens.is_empty() => used.push((Kind::CertificateAlone, client)),
        Some(Waiver::SingleSignOn) if login.tokens.is_empty() => used.push((Kind::SingleSignOn, client)),
        // These have replaced only the password.
        Some(Waiver::Certificate | Waiver::SingleSignOn | Waiver::Passkey | Waiver::CheckedByClient) | None => {}
    }
    used
}
