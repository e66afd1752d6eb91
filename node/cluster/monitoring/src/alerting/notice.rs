//! Turns what a node observes into facts for the alert rules.

use std::path::{Path, PathBuf};

use quorate_alerts::Fact;
use quorate_app::limits::NODE_CERTIFICATE_OVERDUE_MS;
use quorate_app::{ArchiveStatus, AuditGrowth, CertificateOwner, RiskClass};
use quorate_app::{Blocked, ClusterStatus, Member, MemberKind};
use quorate_core::audit::{AuditRecord, ChangeKind, Entry, LoginEntry};
use quorate_core::{State, Verdict, risk::RiskLevel};
use quorate_member::identity::OWN_PURPOSE;
use quorate_message::msg;
use quorate_raft::RaftStatus;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject;

use crate::report::Process;

/// How often certificate files are read again, in ms. Once an hour is enough: warnings come days ahead.
const REREAD_INTERVAL_MS: u64 = 3_600_000;

/// Whether this node reaches a quorum well enough to commit.
pub fn quorum(status: &ClusterStatus) -> Fact {
    Fact::Quorum {
        held: status.can_commit(),
    }
}

/// The other members that cannot commit. Only a voter that can commit itself tells, as for [`members`].
pub fn blocked_members(status: &ClusterStatus) -> Option<Fact> {
    let is_replica = |it: &Member| it.id == status.node && it.kind == MemberKind::Replica;
    // A conflict has a rule of its own.
    let reason = |it: &Member| {
        status
            .network
            .blocked
            .get(&it.id)
            .filter(|why| **why != Blocked::InConflict)
    };
    let blocked = status
        .members
        .iter()
        .filter_map(|it| Some((it.name.clone(), reason(it)?.message())));
    let tells = status.can_commit() && !status.members.iter().any(is_replica);
    tells.then(|| Fact::BlockedMembers {
        blocked: blocked.collect(),
    })
}

/// The members and the replicas that do not answer this node.
///
/// A replica reports none: it cannot tell their failure from that of its own link, and twenty replicas would repeat
/// each alert. For the first reason, a voter without a quorum says nothing new about replicas.
pub fn members(status: &RaftStatus, state: &State) -> Vec<Fact> {
    let is_replica = |id: u64| crate::is_replica(status, state, id);
    let named = |(id, since_ms): (&u64, &u64)| Some((status.nodes.get(id)?.name.clone(), *since_ms));
    let down = |replicas: bool| {
        let seen = status.down_since_ms.iter().filter(|_| !is_replica(status.id));
        seen.filter(|(id, _)| is_replica(**id) == replicas)
            .filter_map(named)
            .collect()
    };
    let mut facts = vec![Fact::Members { down: down(false) }];
    facts.extend(status.has_quorum.then(|| Fact::Replicas { down: down(true) }));
    facts
}

/// The members that were cloned, or that contradict the leader.
pub fn conflicts(status: &RaftStatus) -> Fact {
    let names = |ids: &[u64]| {
        ids.iter()
            .filter_map(|id| Some(status.nodes.get(id)?.name.clone()))
            .collect()
    };
    Fact::NodeConflicts {
        cloned: names(&status.cloned),
        contradicted: names(&status.in_conflict),
    }
}

/// Whether a jump of the cluster's time has paused deletion by age.
pub fn clock_jump(state: &State) -> Fact {
    let times_ms = state.time_jumps().first().map(|it| [it.from_ms, it.to_ms]);
    Fact::ClockJump { times_ms }
}

/// Whether this node has stepped aside because of its clock.
pub fn clock(status: &RaftStatus) -> Fact {
    let ahead_ms = status.clock.ahead_ms.unwrap_or_default();
    Fact::Clock {
        fenced_ahead_ms: (!status.clock.in_time).then_some(ahead_ms),
    }
}

/// Whether this node's disk is full, and when the audit will fill it.
pub fn disk(status: &RaftStatus, state: &State, now_ms: u64) -> Fact {
    let growth = AuditGrowth::of(state, now_ms);
    Fact::Disk {
        full: status.disk.short,
        fills_in_ms: status.disk.free_bytes.and_then(|free| growth.fills_in_ms(free)),
    }
}

/// Whether this node has the whole audit. Missing or damaged segments are fetched from other nodes within minutes, as
/// long as one of them has them.
pub fn audit(standing: ArchiveStatus) -> Fact {
    let damaged = match standing.missing {
        0 => None,
        1 => Some(msg::audit_segment_missing()),
        count => Some(msg::audit_segments_missing(count)),
    };
    Fact::Audit { damaged }
}

/// The addresses that are spraying passwords.
pub fn spraying(state: &State, now_ms: u64) -> Fact {
    Fact::Spraying {
        addresses: state.risk().spraying(now_ms).map(|it| it.site.to_string()).collect(),
    }
}

/// Ends the outage that `previous` reported, if its gateway or directory was disabled, renamed or deleted since.
pub fn if_gone(previous: Fact, current: &[Fact]) -> Option<Fact> {
    let working = |fact| match fact {
        Fact::Gateway { name, .. } => Fact::Gateway { name, down: None },
        Fact::Directory { name, .. } => Fact::Directory { name, down: None },
        Fact::Services { .. } => Fact::Services { down: Vec::new() },
        other => other,
    };
    Some(working(previous)).filter(|ended| current.iter().all(|fact| working(fact.clone()) != *ended))
}

/// The facts in an audit record.
pub fn of_record(state: &State, record: &AuditRecord) -> Vec<Fact> {
    let login = match &record.entry {
        Entry::Login(login) => login,
        Entry::Changed(change) if change.kind == ChangeKind::DisownLogin => {
            let user = change.name.to_string();
            return vec![Fact::Disowned { user }];
        }
        _ => return Vec::new(),
    };
    let mut facts = vec![Fact::Login {
        accepted: login.verdict == Verdict::Accept,
    }];
    if locks(state, record, login) {
        let user = quorate_app::received_text(&login.facts.user_name).into_owned();
        facts.push(Fact::Locked { user });
    }
    if RiskClass::of(&record.entry).any(|class| class == RiskClass::Rated(RiskLevel::High)) {
        // The stored name, so that other spellings of it do not raise further alerts.
        let user = login.user.and_then(|id| state.user(id));
        facts.extend(user.map(|it| Fact::HighRisk {
            user: it.name.to_string(),
        }));
    }
    facts
}

/// Whether this wrong code locked its user: if so, the lock ends exactly one lock time of the policy after the record.
fn locks(state: &State, record: &AuditRecord, login: &LoginEntry) -> bool {
    let wrong = matches!(login.verdict, Verdict::Reject(reason) if reason.is_wrong_code());
    let user = login.user.and_then(|user| state.user(user));
    let mut ends = user.iter().flat_map(|user| {
        [
            user.locked_until_ms,
            user.passwordless_lock_at(record.at_ms),
            user.machine_lock_at(record.at_ms),
        ]
    });
    wrong && ends.any(|until_ms| until_ms == Some(record.at_ms.saturating_add(state.policy().lock_ms)))
}

/// The certificates that this node presents.
pub struct Certificates {
    /// What each is for, and its file (PEM or DER).
    files: Vec<(&'static str, PathBuf)>,
    /// Lists the files of portals, which come and go.
    of_portals: Option<Box<dyn Fn() -> Vec<PathBuf> + Send + Sync>>,
    https: Option<Box<dyn Fn() -> HttpsFile + Send + Sync>>,
    /// The expiry that was last reported for HTTPS.
    https_ms: Option<u64>,
    read_ms: Option<u64>,
}

/// The file of the HTTPS certificate, and whether ACME renews it.
type HttpsFile = Option<(PathBuf, bool)>;

impl Certificates {
    pub fn new(files: Vec<(&'static str, PathBuf)>) -> Self {
        Certificates {
            files,
            of_portals: None,
            https: None,
            https_ms: None,
            read_ms: None,
        }
    }

    /// Also watches the HTTPS certificate; one from ACME only while its renewal is overdue.
    pub fn with_https(self, file: impl Fn() -> HttpsFile + Send + Sync + 'static) -> Self {
        Certificates {
            https: Some(Box::new(file)),
            ..self
        }
    }

    /// Also watches whichever of these files from ACME is overdue and expires first.
    pub fn with_portals(self, files: impl Fn() -> Vec<PathBuf> + Send + Sync + 'static) -> Self {
        Certificates {
            of_portals: Some(Box::new(files)),
            ..self
        }
    }

    /// Makes the next call of [`Self::facts`] report all certificates.
    pub(super) fn forget(&mut self) {
        self.read_ms = None;
    }

    /// When each of them expires; empty if they were read less than an hour ago and HTTPS is unchanged.
    pub fn facts(&mut self, now_ms: u64) -> Vec<Fact> {
        let is_recent = |read_ms: u64| now_ms.abs_diff(read_ms) < REREAD_INTERVAL_MS;
        let https_ms = self.https.as_ref().map(|file| https_expiry_ms(file(), now_ms));
        if self.read_ms.is_some_and(is_recent) && https_ms == self.https_ms {
            return Vec::new();
        }
        (self.read_ms, self.https_ms) = (Some(now_ms), https_ms);
        let https = https_ms.map(|expires_ms| Fact::Certificate {
            name: "HTTPS".to_owned(),
            expires_ms,
        });
        let fact = |(name, file): &(&str, PathBuf)| match expiry_ms(file) {
            Some(expires_ms) => Some(Fact::Certificate {
                name: (*name).to_owned(),
                expires_ms: match is_renewed_in_time(name, expires_ms, now_ms) {
                    true => u64::MAX,
                    false => expires_ms,
                },
            }),
            None => {
                tracing::warn!(
                    file = %file.display(),
                    "cannot read a certificate from this file; its expiry is not monitored"
                );
                None
            }
        };
        let of_portals = self.of_portals.as_ref().map(|files| Fact::Certificate {
            name: "a portal".to_owned(),
            expires_ms: files()
                .iter()
                .filter(|file| is_overdue(file, now_ms))
                .filter_map(|file| expiry_ms(file))
                .min()
                .unwrap_or(u64::MAX),
        });
        self.files
            .iter()
            .filter_map(fact)
            .chain(https)
            .chain(of_portals)
            .collect()
    }
}

/// A certificate that renews itself may always be close to its end. That is no news as long as it is renewed.
fn is_renewed_in_time(name: &str, expires_ms: u64, now_ms: u64) -> bool {
    name == OWN_PURPOSE && expires_ms >= now_ms + NODE_CERTIFICATE_OVERDUE_MS
}

fn https_expiry_ms(file: HttpsFile, now_ms: u64) -> u64 {
    let watched = file.filter(|(file, is_from_acme)| !is_from_acme || is_overdue(file, now_ms));
    watched.and_then(|(file, _)| expiry_ms(&file)).unwrap_or(u64::MAX)
}

/// The certificates of configured objects.
#[derive(Default)]
pub(super) struct StoredCertificates {
    /// At the last look: the revision of the state, whether the node had its application key, and the hour.
    seen: (quorate_core::Revision, bool, u64),
    names: Vec<String>,
}

impl StoredCertificates {
    pub(super) fn forget(&mut self) {
        self.seen = Default::default();
    }

    /// Empty if nothing has changed within the hour. A certificate that is no longer in use never expires, which ends
    /// its alert.
    pub(super) fn facts(&mut self, process: &Process, now_ms: u64) -> Vec<Fact> {
        let administrator = &process.outside.administrator;
        let has_key = !process.sinks.keys.is_empty();
        let now = (administrator.state().revision(), has_key, now_ms / REREAD_INTERVAL_MS);
        if std::mem::replace(&mut self.seen, now) == now {
            return Vec::new();
        }
        let mut all = std::collections::BTreeMap::from_iter(self.names.drain(..).map(|name| (name, u64::MAX)));
        for certificate in administrator.configured.stored_certificates() {
            let owner = match certificate.owner {
                CertificateOwner::Directory => "directory",
                CertificateOwner::SyslogServer => "syslog server",
                CertificateOwner::SamlKey => "SAML key",
                CertificateOwner::TlsProfile => "TLS profile",
            };
            let name = format!("{owner} {}", certificate.name);
            all.insert(name.clone(), certificate.expires_ms);
            self.names.push(name);
        }
        all.into_iter()
            .map(|(name, expires_ms)| Fact::Certificate { name, expires_ms })
            .collect()
    }
}

fn is_overdue(file: &Path, now_ms: u64) -> bool {
    overdue_ms(file).is_some_and(|overdue_ms| overdue_ms <= now_ms)
}

/// When ACME should long have renewed the certificate: after two thirds of its lifetime, in ms since 1970.
pub fn overdue_ms(file: &Path) -> Option<u64> {
    validity_ms(file).map(|[from_ms, until_ms]| until_ms - until_ms.saturating_sub(from_ms) / 3)
}

/// When the certificate expires, in ms since 1970.
pub fn expiry_ms(file: &Path) -> Option<u64> {
    validity_ms(file).map(|[_, until_ms]| until_ms)
}

/// The start and end of the first certificate's validity (RFC 5280 §4.1.2.5).
fn validity_ms(file: &Path) -> Option<[u64; 2]> {
    let bytes = std::fs::read(file).ok()?;
    let der = match CertificateDer::from_pem_slice(&bytes) {
        Ok(certificate) => certificate.to_vec(),
        Err(_) => bytes,
    };
    let (_, certificate) = x509_parser::parse_x509_certificate(&der).ok()?;
    let ends = [certificate.validity().not_before, certificate.validity().not_after];
    Some(ends.map(|end| u64::try_from(end.timestamp()).unwrap_or(0).saturating_mul(1_000)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_missing_of_the_audit_is_damage_and_what_is_not_indexed_is_not() {
        let standing = ArchiveStatus {
            segments: 5,
            indexed: 3,
            ..ArchiveStatus::default()
        };
        assert_eq!(audit(standing), Fact::Audit { damaged: None });
        let Fact::Audit { damaged: Some(what) } = audit(ArchiveStatus { missing: 2, ..standing }) else {
            panic!("two segments are missing");
        };
        assert!(what.starts_with("2 segments are missing"), "{what}");
    }

    /// Created for this test with `openssl req -x509`; its expiry was read with `openssl x509 -enddate`.
    const CERTIFICATE: &str = "\
-----BEGIN CERTIFICATE-----
MIIBczCCARmgAwIBAgIUCzfx2TqqBHadxwaKT0F+7Asu0sgwCgYIKoZIzj0EAwIw
DzENMAsGA1UEAwwEdGVzdDAeFw0yNjExMjIxNjM0NTJaFw0yNzExMjIxNjM0NTJa
MA8xDTALBgNVBAMMBHRlc3QwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARXK0xg
BiWXR4i2SeLcTmPIrHt0pEgLO/Ea25QT2gEoKXLHjVWO3XJ/0GH+dlZaifpFWGlH
1Vx6t6d6o+ts6aACo1MwUTAdBgNVHQ4EFgQURyZdkbscPOkR0JZZ3blknGv5eBkw
HwYDVR0jBBgwFoAURyZdkbscPOkR0JZZ3blknGv5eBkwDwYDVR0TAQH/BAUwAwEB
/zAKBggqhkjOPQQDAgNIADBFAiBP/iYEstVD77QgKu5+KFMkVI+y8ONtxizUEk8o
vFXkKwIhAOlACRxpq6gwQ7fYf6GOKNgTXrvESF2O9wDWHWrPxDz2
-----END CERTIFICATE-----
";
    const EXPIRES_MS: u64 = 1_826_901_292_000;

    #[test]
    fn a_certificate_from_acme_is_reported_only_when_its_renewal_is_overdue() {
        const DAY_MS: u64 = 86_400_000;
        let mut params = rcgen::CertificateParams::default();
        params.not_before = rcgen::date_time_ymd(1970, 1, 1);
        params.not_after = rcgen::date_time_ymd(1970, 2, 15);
        let certificate = params.self_signed(&rcgen::KeyPair::generate().expect("a key"));
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("acme.pem");
        std::fs::write(&file, certificate.expect("a certificate").der()).expect("writable");
        let https = Some((file.clone(), true));
        let mut certificates = Certificates::new(Vec::new())
            .with_https(move || https.clone())
            .with_portals(move || vec![file.clone()]);
        for (day, expires_ms) in [(27, u64::MAX), (29, u64::MAX), (30, 45 * DAY_MS)] {
            let expected = ["HTTPS", "a portal"].map(|name| Fact::Certificate {
                name: name.to_owned(),
                expires_ms,
            });
            assert_eq!(certificates.facts(day * DAY_MS), expected);
        }
    }

    #[test]
    fn the_end_of_a_certificate_is_read_from_pem_and_from_der_and_once_an_hour() {
        let folder = tempfile::tempdir().expect("a folder");
        let file = |name: &str| folder.path().join(name);
        let der = CertificateDer::from_pem_slice(CERTIFICATE.as_bytes()).expect("PEM");
        std::fs::write(file("pem"), CERTIFICATE).expect("writable");
        std::fs::write(file("der"), &der).expect("writable");
        std::fs::write(file("neither"), "text").expect("writable");
        let files = ["pem", "der", "neither", "missing"].map(|name| (name, file(name)));
        let mut certificates = Certificates::new(files.to_vec());
        let expected = ["pem", "der"].map(|name| Fact::Certificate {
            name: name.to_owned(),
            expires_ms: EXPIRES_MS,
        });
        assert_eq!(certificates.facts(5), expected);
        assert_eq!(certificates.facts(REREAD_INTERVAL_MS), []);
        assert_eq!(certificates.facts(REREAD_INTERVAL_MS + 5), expected);
    }
}
