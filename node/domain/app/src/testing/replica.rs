//! A cluster that is one `State` in memory, with faults on demand.

use std::collections::VecDeque;
use std::sync::Arc;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_core::audit::{AuditRecord, Entry, Segment};
use quorate_core::command::Administer;
use quorate_core::{Change, Command, Fingerprint, Level, NodeId, Outcome, Release, Stamp, State, apply};
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};
use zeroize::Zeroizing;

use super::{ROOT, TestClock};
use crate::authenticate::Authenticator;
use crate::ports::{
    Clock, ClockStatus, ClusterStatus, DeadlineExceeded, DiskStatus, Member, MemberKind, ProposalCounts, ProposeError,
    Proposed, Replica, Role,
};

/// What happens to a proposal instead of a normal commit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fault {
    NoLeader,
    /// The proposal was lost: the outcome is unknown, and it was not committed.
    LostBefore,
    /// The answer was lost: the outcome is unknown, but it was committed.
    LostAfter,
}

/// A call to the replica, without details that differ between any two logins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Call {
    Propose(&'static str),
    WaitApplied,
}

pub(crate) struct TestReplica {
    inner: Mutex<Inner>,
    applied: watch::Sender<u64>,
    clock: Arc<TestClock>,
    neighbour: Mutex<Option<Arc<Authenticator>>>,
    members: Mutex<Vec<Member>>,
}

#[derive(Default)]
struct Inner {
    /// The leader's state.
    leader: State,
    /// This node's state.
    local: Arc<State>,
    index: u64,
    /// This node applies nothing until a caller waits for it.
    lagging: bool,
    is_clock_wrong: bool,
    /// Most clocks disagree.
    is_disputed: bool,
    has_no_quorum: bool,
    faults: VecDeque<Fault>,
    calls: Vec<Call>,
    commands: Vec<Command>,
}

impl TestReplica {
    pub(crate) fn new(clock: Arc<TestClock>) -> Self {
        Self {
            inner: Mutex::default(),
            applied: watch::Sender::new(0),
            clock,
            neighbour: Mutex::new(None),
            members: Mutex::default(),
        }
    }

    /// The members know these levels; none for one that does not answer.
    pub(crate) fn run_releases(&self, levels: &[Option<Level>]) {
        let member = |(at, level): (usize, &Option<Level>)| Member {
            id: NodeId(at as u64 + 1),
            name: format!("n{}", at + 1),
            site: String::new(),
            witness: false,
            kind: MemberKind::Voter,
            cluster: String::new(),
            radius: String::new(),
            https: String::new(),
            down_since_ms: level.is_none().then_some(0),
            datagram_bytes: None,
            lag: None,
            release: level.map(|level| Release {
                level,
                version: format!("0.{level}.0").into(),
            }),
        };
        *self.members.lock() = levels.iter().enumerate().map(member).collect();
    }

    /// Makes one of the members of [`Self::run_releases`] a replica.
    pub(crate) fn make_replica(&self, at: usize) {
        self.members.lock()[at].kind = MemberKind::Replica;
    }

    pub(crate) fn fail_next(&self, faults: impl IntoIterator<Item = Fault>) {
        self.inner.lock().faults.extend(faults);
    }

    /// Cancels the remaining faults.
    pub(crate) fn take_faults(&self) {
        self.inner.lock().faults.clear();
    }

    /// This node stays behind until it is asked to catch up.
    pub(crate) fn fall_behind(&self) {
        self.inner.lock().lagging = true;
    }

    /// The same, starting from an earlier state.
    pub(crate) fn fall_back_to(&self, earlier: State) {
        self.fall_behind();
        self.inner.lock().local = Arc::new(earlier);
    }

    /// The cluster considers this node's clock wrong.
    pub(crate) fn lose_time(&self) {
        self.inner.lock().is_clock_wrong = true;
    }

    /// Whether most clocks agree from now on.
    pub(crate) fn agree(&self, do_they: bool) {
        self.inner.lock().is_disputed = !do_they;
    }

    /// Whether this node reaches a quorum from now on.
    pub(crate) fn reach_quorum(&self, does_it: bool) {
        self.inner.lock().has_no_quorum = !does_it;
    }

    /// Forwards logins to this node, whose clock is correct.
    pub(crate) fn get_neighbour(&self, neighbour: Arc<Authenticator>) {
        *self.neighbour.lock() = Some(neighbour);
    }

    pub(crate) fn take_calls(&self) -> Vec<Call> {
        std::mem::take(&mut self.inner.lock().calls)
    }

    pub(crate) fn take_commands(&self) -> Vec<Command> {
        std::mem::take(&mut self.inner.lock().commands)
    }

    pub(crate) fn take_closed_segments(&self) -> Vec<Arc<Segment>> {
        let mut inner = self.inner.lock();
        let closed = inner.leader.take_closed_segments();
        inner.catch_up();
        closed
    }

    /// The leader's state, which a node that is behind does not see.
    pub(crate) fn leader(&self) -> State {
        self.inner.lock().leader.clone()
    }

    /// The audit entries of the open segment, oldest first.
    pub(crate) fn entries(&self) -> Vec<Entry> {
        let leader = self.leader();
        let records = leader.audit().open_records();
        records
            .map(|(_, bytes)| AuditRecord::from_bytes(bytes).unwrap().entry)
            .collect()
    }

    /// Makes an administrative change through another node.
    #[track_caller]
    pub(crate) fn commit_change(&self, change: Change) {
        let request = Fingerprint(u128::from(self.inner.lock().index).to_be_bytes());
        let proposed = self.commit(&Command::Administer(Administer {
            request,
            actor: ROOT,
            node: NodeId(2),
            changes: vec![change],
        }));
        assert!(matches!(proposed.outcome, Outcome::Done { .. }), "{proposed:?}");
    }

    /// Applies a command as if another node had proposed it.
    pub(crate) fn commit(&self, command: &Command) -> Proposed {
        let mut inner = self.inner.lock();
        let stamp = Stamp {
            ms: self.clock.now_ms(),
        };
        let outcome = apply(&mut inner.leader, stamp, &command.to_bytes()).unwrap();
        inner.index += 1;
        if !inner.lagging {
            inner.catch_up();
        }
        let index = inner.index;
        drop(inner);
        self.applied.send_replace(index);
        Proposed { index, outcome }
    }
}

impl Inner {
    fn catch_up(&mut self) {
        self.local = Arc::new(self.leader.clone());
    }
}

#[async_trait]
impl Replica for TestReplica {
    fn state(&self) -> Arc<State> {
        Arc::clone(&self.inner.lock().local)
    }

    async fn propose(&self, command: &Command, _deadline: Instant) -> Result<Proposed, ProposeError> {
        let fault = {
            let mut inner = self.inner.lock();
            inner.calls.push(Call::Propose(command.into()));
            inner.commands.push(command.clone());
            inner
                .has_no_quorum
                .then_some(Fault::NoLeader)
                .or_else(|| inner.faults.pop_front())
        };
        match fault {
            None => Ok(self.commit(command)),
            Some(Fault::NoLeader) => Err(ProposeError::NoLeader),
            Some(Fault::LostBefore) => Err(ProposeError::Unknown),
            Some(Fault::LostAfter) => {
                self.commit(command);
                Err(ProposeError::Unknown)
            }
        }
    }

    async fn wait_applied(&self, index: u64, deadline: Instant) -> Result<(), DeadlineExceeded> {
        {
            let mut inner = self.inner.lock();
            inner.calls.push(Call::WaitApplied);
            inner.catch_up();
        }
        let mut applied = self.applied.subscribe();
        let reached = timeout_at(deadline, applied.wait_for(|now| *now >= index)).await;
        reached.map(drop).map_err(|_| DeadlineExceeded)
    }

    async fn wait_for_lease_holders(&self, _: Option<u64>, _: Instant) -> Result<(), DeadlineExceeded> {
        Ok(())
    }

    async fn barrier(&self, _deadline: Instant) -> Result<u64, ProposeError> {
        let mut inner = self.inner.lock();
        if inner.has_no_quorum || inner.faults.pop_front().is_some() {
            return Err(ProposeError::NoLeader);
        }
        inner.catch_up();
        Ok(inner.index)
    }

    fn status(&self) -> ClusterStatus {
        let has_quorum = !self.inner.lock().has_no_quorum;
        let index = self.inner.lock().index;
        ClusterStatus {
            cluster: [7; 16],
            node: NodeId(1),
            role: Role::Leader,
            term: 1,
            leader: Some(NodeId(1)),
            last_log: index,
            committed: index,
            applied: index,
            snapshot: None,
            members: self.members.lock().clone(),
            transition: Vec::new(),
            has_quorum,
            network: Default::default(),
            proposals: ProposalCounts::default(),
            clock: self.clock(),
            disk: DiskStatus::default(),
        }
    }

    fn clock(&self) -> ClockStatus {
        let inner = self.inner.lock();
        ClockStatus {
            in_time: !inner.is_clock_wrong,
            agreed: !inner.is_disputed,
            ..ClockStatus::UNQUESTIONED
        }
    }

    /// In tests, the other node has the same state; only its clock differs.
    async fn pass_on(&self, login: Zeroizing<Vec<u8>>, _deadline: Instant) -> Option<Vec<u8>> {
        let neighbour = self.neighbour.lock().clone()?;
        self.inner.lock().is_clock_wrong = false;
        let back = neighbour.evaluate_forwarded(&login).await;
        self.inner.lock().is_clock_wrong = true;
        (!back.is_empty()).then_some(back)
    }

    fn applied(&self) -> watch::Receiver<u64> {
        self.applied.subscribe()
    }

    async fn remove_member(&self, _node: NodeId, _deadline: Instant) -> Result<(), DeadlineExceeded> {
        Ok(())
    }

    async fn hand_over(&self, _deadline: Instant) -> Result<(), DeadlineExceeded> {
        Ok(())
    }
}
