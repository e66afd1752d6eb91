//! What auditors and helpdesks ask, each with files in memory and with files that were dropped from it.

use std::fs::{self, File};
use std::time::{Duration, Instant};
use std::{path::Path, sync::Arc};

use anyhow::Result;
use async_trait::async_trait;
use quorate_app::{
    AuditFilter, AuditQuery, AuditReader, ClockStatus, ClusterStatus, DeadlineExceeded, DiskStatus, HeadSigner,
    LoginResult, Order, ProposalCounts, ProposeError, Proposed, Replica, Role,
};
use quorate_core::audit::{Head, HeadSignature};
use quorate_core::{ClientId, Command, NodeId, State, UserId, UserName};
use quorate_replica::{Archive, Published};
use rustix::fs::{Advice, fadvise};
use tokio::sync::watch;
use zeroize::Zeroizing;

use super::history::{CLIENTS, History, name_of};
use crate::table::Table;

/// Each question is asked so often, about somebody else or another time each time.
const ASKED: u64 = 20;

/// Records on a page of the console and of `quorate audit list`.
const PAGE: usize = 50;

/// Sets the fields of a filter for one round.
type Ask = fn(&mut AuditFilter, Round);

pub fn ask_all(archive: &Arc<Archive>, published: &Arc<Published>, history: &History, dir: &Path) -> Result<()> {
    let reader = reader(archive, published);
    let runtime = super::runtime()?;
    let mut table = Table::new(&[
        "question",
        "found",
        "warm p50 ms",
        "warm max ms",
        "cold p50 ms",
        "cold max ms",
    ]);
    for (what, ask) in QUESTIONS {
        let mut found = 0;
        let mut times = |drop_first: bool| -> Result<Vec<Duration>> {
            let mut times = Vec::new();
            for round in 0..ASKED {
                if drop_first {
                    drop_from_memory(dir)?;
                }
                let mut filter = AuditFilter::default();
                ask(&mut filter, Round::of(history, round));
                let begun = Instant::now();
                let page = runtime.block_on(reader.list(newest(filter)))?;
                times.push(begun.elapsed());
                found = found.max(page.records.len());
            }
            times.sort();
            Ok(times)
        };
        times(false)?;
        let (warm, cold) = (times(false)?, times(true)?);
        let show = |times: &[Duration], at: usize| format!("{:.1}", times[at].as_secs_f64() * 1e3);
        let (middle, last) = (warm.len() / 2, warm.len() - 1);
        table.row(vec![
            what.to_owned(),
            found.to_string(),
            show(&warm, middle),
            show(&warm, last),
            show(&cold, middle),
            show(&cold, last),
        ]);
    }
    println!("The newest {PAGE} records; cold: no file of the audit is in the kernel's memory:");
    table.print();
    Ok(())
}

fn newest(filter: AuditFilter) -> AuditQuery {
    AuditQuery {
        filter,
        range: 0..u64::MAX,
        order: Order::NewestFirst,
        limit: PAGE,
        deadline: tokio::time::Instant::now() + Duration::from_secs(600),
    }
}

/// Whom and when one round asks about.
struct Round {
    number: u64,
    rare_user: u64,
    busy_user: UserId,
    client: ClientId,
    since_ms: u64,
}

impl Round {
    fn of(history: &History, number: u64) -> Self {
        Self {
            number,
            rare_user: history.users / 2 + number * 37,
            busy_user: UserId(1 + number),
            client: ClientId(1 + number),
            since_ms: history.first_ms + (history.last_ms - history.first_ms) / 40 * (number + 10),
        }
    }

    fn limit_to_hour(&self, filter: &mut AuditFilter) {
        (filter.since_ms, filter.until_ms) = (Some(self.since_ms), Some(self.since_ms + 3_600_000));
    }
}

const QUESTIONS: [(&str, Ask); 14] = [
    ("a user by name", |filter, round| {
        filter.user_name = Some(UserName::new("", &name_of(round.rare_user)));
    }),
    ("a busy user by id", |filter, round| filter.user = Some(round.busy_user)),
    ("a name that nobody used", |filter, round| {
        filter.user_name = Some(UserName::new("", &format!("stranger{}", round.number)));
    }),
    ("a user's rejects", |filter, round| {
        filter.user = Some(UserId(round.rare_user));
        filter.result = Some(LoginResult::Rejected);
    }),
    ("a client", |filter, round| filter.client = Some(round.client)),
    ("a client hardly used", |filter, _| {
        filter.client = Some(ClientId(CLIENTS))
    }),
    ("rejected logins", |filter, _| {
        filter.result = Some(LoginResult::Rejected)
    }),
    ("a client's rejects", |filter, round| {
        filter.client = Some(round.client);
        filter.result = Some(LoginResult::Rejected);
    }),
    ("accepted and unknown user (never both)", |filter, _| {
        filter.result = Some(LoginResult::Accepted);
        filter.reason = Some("unknown_user".into());
    }),
    ("a client's accepts with a reason (never both)", |filter, round| {
        filter.client = Some(round.client);
        filter.kind = Some("login_accepted".into());
        filter.reason = Some("wrong_password".into());
    }),
    ("an hour", |filter, round| round.limit_to_hour(filter)),
    ("a client's rejects in an hour", |filter, round| {
        filter.client = Some(round.client);
        filter.result = Some(LoginResult::Rejected);
        round.limit_to_hour(filter);
    }),
    ("a user in an hour", |filter, round| {
        filter.user = Some(round.busy_user);
        round.limit_to_hour(filter);
    }),
    ("changes by an administrator", |filter, _| {
        filter.kind = Some("create_application".into())
    }),
];

/// Everything is on disk already, so the kernel may forget it.
fn drop_from_memory(dir: &Path) -> Result<()> {
    for folder in ["segments", "index"] {
        for entry in fs::read_dir(dir.join(folder))? {
            let file = File::open(entry?.path())?;
            file.sync_data()?;
            fadvise(&file, 0, None, Advice::DontNeed)?;
        }
    }
    Ok(())
}

pub fn reader(archive: &Arc<Archive>, published: &Arc<Published>) -> AuditReader {
    let still = Still(published.clone());
    AuditReader::new(Arc::new(still), archive.clone(), Arc::new(NoHand), NodeId(1))
}

/// A state that nobody changes.
pub struct Still(pub Arc<Published>);

#[async_trait]
impl Replica for Still {
    fn state(&self) -> Arc<State> {
        self.0.state()
    }

    async fn propose(&self, _: &Command, _: tokio::time::Instant) -> Result<Proposed, ProposeError> {
        Err(ProposeError::NoLeader)
    }

    async fn wait_applied(&self, _: u64, _: tokio::time::Instant) -> Result<(), DeadlineExceeded> {
        Err(DeadlineExceeded)
    }

    async fn wait_for_lease_holders(&self, _: Option<u64>, _: tokio::time::Instant) -> Result<(), DeadlineExceeded> {
        Ok(())
    }

    async fn barrier(&self, _: tokio::time::Instant) -> Result<u64, ProposeError> {
        Ok(0)
    }

    fn status(&self) -> ClusterStatus {
        ClusterStatus {
            cluster: [1; 16],
            node: NodeId(1),
            role: Role::Aside,
            term: 0,
            leader: None,
            last_log: 0,
            committed: 0,
            applied: 0,
            snapshot: None,
            members: Vec::new(),
            transition: Vec::new(),
            has_quorum: true,
            network: Default::default(),
            proposals: ProposalCounts::default(),
            clock: ClockStatus::UNQUESTIONED,
            disk: DiskStatus::default(),
        }
    }

    fn clock(&self) -> ClockStatus {
        ClockStatus::UNQUESTIONED
    }

    async fn pass_on(&self, _: Zeroizing<Vec<u8>>, _: tokio::time::Instant) -> Option<Vec<u8>> {
        None
    }

    fn applied(&self) -> watch::Receiver<u64> {
        self.0.applied()
    }

    async fn remove_member(&self, _: NodeId, _: tokio::time::Instant) -> Result<(), DeadlineExceeded> {
        Err(DeadlineExceeded)
    }

    async fn hand_over(&self, _: tokio::time::Instant) -> Result<(), DeadlineExceeded> {
        Err(DeadlineExceeded)
    }
}

struct NoHand;

impl HeadSigner for NoHand {
    fn sign(&self, _: u64, _: &Head) -> Option<HeadSignature> {
        None
    }

    fn signer(&self, _: u64, _: &Head, _: &HeadSignature) -> Option<NodeId> {
        None
    }
}
