//! Runs one operation on one controller after another until one succeeds, all within one deadline.
//!
//! Each remaining controller gets an equal share of the remaining time, so that the first cannot use up all of it. A
//! failure that no other controller would avoid ends the operation. A kept connection that turns out to be dead is not
//! the controller's fault: the operation is repeated once over a new one.

use std::{
    future::Future,
    net::SocketAddr,
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
};

use quorate_outbound::{Account, BoxStream, LoginResult, Tls};
use quorate_queue::{Bounds, Gate};
use tokio::{
    net::TcpStream,
    time::{Instant, timeout_at},
};
use zeroize::Zeroizing;

use crate::{
    connection::{Answer, Connection},
    controller::{ControllerStatus, Endpoint, Lease, Purpose},
    directory::Unavailable,
    failure::{Failure, Operation},
    limits::{PART_MARGIN, PING, SHARE_MIN, WAITING_PER_WIDTH, WIDTH_UNDER_OVERLOAD},
    referred::ReferredServers,
    settings::{Controller, Kind, Security, ServiceAccount, Timeouts},
    transport,
};

/// An operation on one controller.
pub(crate) type Work<'a, T> = Pin<Box<dyn Future<Output = Result<T, Failure>> + Send + 'a>>;

/// The controllers of a directory, and everything needed to ask them.
pub(crate) struct Endpoints {
    name: String,
    all: Vec<Arc<Endpoint>>,
    shared: Arc<Shared>,
    referred: Arc<ReferredServers>,
    bulkhead: Gate,
    width: usize,
    /// Index of the controller that answered last; out of range if none did.
    active: AtomicUsize,
}

struct Shared {
    tls: Tls,
    account: ServiceAccount,
    timeouts: Timeouts,
}

/// One attempt on one controller, with its deadline.
#[derive(Clone)]
pub(crate) struct Attempt {
    endpoint: Arc<Endpoint>,
    shared: Arc<Shared>,
    referred: Arc<ReferredServers>,
    until: Instant,
    /// Whether a kept connection was used.
    reused: Arc<AtomicBool>,
    /// Whether the request has spent most of its time in our own queue.
    is_short_of_time: bool,
}

impl Endpoints {
    pub(crate) fn new(
        name: String,
        controllers: impl Iterator<Item = Endpoint>,
        tls: Tls,
        account: ServiceAccount,
        timeouts: Timeouts,
        width: usize,
    ) -> Self {
        let all = Vec::from_iter(controllers.map(Arc::new));
        let logins = all.first().map(|it| Arc::clone(&it.account)).unwrap_or_default();
        Self {
            name,
            all,
            shared: Arc::new(Shared { tls, account, timeouts }),
            referred: Arc::new(ReferredServers::new(logins)),
            bulkhead: bulkhead(width),
            width,
            active: AtomicUsize::new(usize::MAX),
        }
    }

    /// The same controllers for another protocol, with separate health and a separate bulkhead.
    pub(crate) fn for_protocol(&self, protocol: &str) -> Self {
        Self {
            name: format!("{} ({protocol})", self.name),
            all: self
                .all
                .iter()
                .map(|one| Endpoint::new(one.at.clone(), Arc::clone(&one.account)).into())
                .collect(),
            shared: Arc::clone(&self.shared),
            referred: Arc::default(),
            bulkhead: bulkhead(self.width),
            width: self.width,
            active: AtomicUsize::new(usize::MAX),
        }
    }

    /// Runs `work` on the first controller that can do it, within the bulkhead.
    pub(crate) async fn run<'a, T>(
        &self,
        deadline: Instant,
        work: impl Fn(Attempt) -> Work<'a, T>,
    ) -> Result<T, Unavailable> {
        let mut turn = self.bulkhead.enter(deadline).await?;
        let is_short_of_time = turn.waited() > deadline.saturating_duration_since(Instant::now());
        let mut failures = Vec::new();
        let mut order = Vec::from_iter(self.all.iter().enumerate());
        if self.all.iter().any(|endpoint| endpoint.slowness().is_some()) {
            order.sort_by_cached_key(|(_, endpoint)| (!endpoint.is_well(), endpoint.slowness()));
        }
        for (place, &(index, endpoint)) in order.iter().enumerate() {
            let now = Instant::now();
            let others = order[place + 1..].iter().filter(|(_, other)| other.is_well());
            let share = deadline.saturating_duration_since(now) / u32::try_from(1 + others.count()).unwrap_or(u32::MAX);
            if let Err(reason) = endpoint.start(now + share, self.is_alone()) {
                failures.push((endpoint.at.to_string(), reason));
                continue;
            }
            if share < SHARE_MIN {
                endpoint.inconclusive();
                break;
            }
            let attempt = Attempt {
                is_short_of_time,
                ..self.attempt(endpoint, now + share)
            };
            let failure = match attempt.run(&work).await {
                Ok(done) => {
                    self.answered(index, endpoint, now);
                    return Ok(done);
                }
                // To blame it would close its connections, and new ones are the most expensive work that it has.
                Err(failure @ Failure::TimedOut(_)) if self.is_swamped(endpoint, now) => {
                    turn.note_swamped_server();
                    failure.hurried()
                }
                Err(failure) => failure,
            };
            self.note(index, endpoint, &failure, now);
            if !failure.next_may_help() {
                return Err(Unavailable::Refused(endpoint.at.to_string(), failure));
            }
            failures.push((endpoint.at.to_string(), failure));
        }
        match Instant::now() < deadline {
            true => Err(Unavailable::Controllers(failures)),
            false => Err(Unavailable::TimedOut(failures)),
        }
    }

    /// Like [`Self::run`], but a failure does not count against a controller. For searches that can be slow on a
    /// controller that serves logins well.
    pub(crate) async fn run_unrated<'a, T>(
        &self,
        deadline: Instant,
        work: impl Fn(Attempt) -> Work<'a, T>,
    ) -> Result<T, Unavailable> {
        let _slot = self.bulkhead.enter(deadline).await?;
        let (active, mut failures) = (self.active.load(Ordering::Relaxed), Vec::new());
        let (before, from_active) = self.all.split_at(active.min(self.all.len()));
        for endpoint in from_active.iter().chain(before) {
            if Instant::now() >= deadline {
                return Err(Unavailable::TimedOut(failures));
            }
            match self.attempt(endpoint, deadline).run(&work).await {
                Ok(done) => return Ok(done),
                Err(failure) => failures.push((endpoint.at.to_string(), failure)),
            }
        }
        Err(Unavailable::Controllers(failures))
    }

    /// Runs `log_in` on the slow controllers, and on the failed ones whose pause has ended.
    pub(crate) async fn recheck<'a>(&self, kind: Kind, log_in: impl Fn(Attempt) -> Work<'a, ()>) {
        // Active Directory forgets failed logins after a while. OpenLDAP by default counts them until one succeeds, so
        // a refused password is retried there only when the directory is needed.
        let is_due = |it: &Endpoint| {
            it.needs_recheck() && (kind == Kind::ActiveDirectory || it.account.doubt(&it.account_key).is_none())
        };
        for (index, endpoint) in self.all.iter().enumerate() {
            if !is_due(endpoint) {
                continue;
            }
            let now = Instant::now();
            match self
                .attempt(endpoint, now + self.shared.timeouts.operation)
                .run(&log_in)
                .await
            {
                Ok(()) => self.recovered(endpoint, now),
                Err(failure) if failure.is_rejected_account() => self.note(index, endpoint, &failure, now),
                Err(_) => {}
            }
        }
        for endpoint in self.referred.all() {
            if is_due(&endpoint) {
                let attempt = self.attempt(&endpoint, Instant::now() + self.shared.timeouts.operation);
                let _ = attempt.run_as_referred(&log_in).await;
            }
        }
    }

    /// An attempt on each healthy controller, or on all if none is.
    pub(crate) fn attempts_at_best(&self, until: Instant) -> Vec<Attempt> {
        let is_alone = self.is_alone();
        let best = self.all.iter().filter(|it| is_alone || it.is_well());
        best.map(|it| self.attempt(it, until)).collect()
    }

    /// Reads the controllers' certificates from time to time, because logins do not connect to a standby.
    pub(crate) async fn read_certificates(&self) {
        let until = Instant::now() + self.shared.timeouts.connect;
        let encrypted = self.all.iter().filter(|it| it.at.security != Security::Plain);
        let due = encrypted.filter(|it| it.claim_certificate_read());
        let attempts = Vec::from_iter(due.map(|it| self.attempt(it, until)));
        futures_util::future::join_all(attempts.iter().map(Attempt::stream)).await;
    }

    /// Lets the next operation or recheck try every controller, because the account has been found to work.
    pub(crate) fn end_pauses(&self) {
        self.all.iter().for_each(|it| it.end_pause());
        self.referred.all().iter().for_each(|it| it.end_pause());
    }

    /// An attempt on this controller, whatever its health.
    pub(crate) fn attempt(&self, endpoint: &Arc<Endpoint>, until: Instant) -> Attempt {
        Attempt {
            endpoint: Arc::clone(endpoint),
            shared: Arc::clone(&self.shared),
            referred: Arc::clone(&self.referred),
            until,
            reused: Arc::default(),
            is_short_of_time: false,
        }
    }

    /// An attempt that neither heeds nor changes the health of servers named in referrals.
    pub(crate) fn test_attempt(&self, endpoint: &Arc<Endpoint>, until: Instant) -> Attempt {
        Attempt {
            referred: Arc::default(),
            ..self.attempt(endpoint, until)
        }
    }

    pub(crate) fn all(&self) -> &[Arc<Endpoint>] {
        &self.all
    }

    pub(crate) fn tls(&self) -> &Tls {
        &self.shared.tls
    }

    pub(crate) fn account(&self) -> &ServiceAccount {
        &self.shared.account
    }

    pub(crate) fn bulkhead(&self) -> &Gate {
        &self.bulkhead
    }

    pub(crate) fn status(&self) -> Vec<ControllerStatus> {
        let (active, alone, now) = (self.active.load(Ordering::Relaxed), self.is_alone(), Instant::now());
        let all = self.all.iter().enumerate();
        all.map(|(index, endpoint)| endpoint.status(index == active, alone, now))
            .collect()
    }

    /// The status of the servers that referrals have named.
    pub(crate) fn referred_status(&self) -> Vec<ControllerStatus> {
        let (all, now) = (self.referred.all(), Instant::now());
        all.iter().map(|endpoint| endpoint.status(true, true, now)).collect()
    }

    /// Whether operations are queueing, and the controller has answered one in the second half of this attempt.
    fn is_swamped(&self, endpoint: &Endpoint, began: Instant) -> bool {
        self.bulkhead.load().waiting > 0 && endpoint.has_answered_since(began + began.elapsed() / 2)
    }

    /// Whether no controller is known to be healthy.
    fn is_alone(&self) -> bool {
        !self.all.iter().any(|endpoint| endpoint.is_well())
    }

    fn recovered(&self, endpoint: &Endpoint, began: Instant) {
        if endpoint.succeeded(began) {
            tracing::info!(directory = self.name, controller = %endpoint.at, "the controller has recovered");
        }
    }

    fn answered(&self, index: usize, endpoint: &Endpoint, began: Instant) {
        self.recovered(endpoint, began);
        let before = self.active.swap(index, Ordering::Relaxed);
        if before != index {
            tracing::info!(directory = self.name, controller = %endpoint.at, "this controller is now in use");
        }
    }

    fn note(&self, index: usize, endpoint: &Endpoint, failure: &Failure, began: Instant) {
        if !failure.blames_controller() {
            return endpoint.inconclusive();
        }
        // `status` must no longer show this one as active.
        let _ = self
            .active
            .compare_exchange(index, usize::MAX, Ordering::Relaxed, Ordering::Relaxed);
        if endpoint.failed(failure.clone(), began) {
            tracing::warn!(directory = self.name, controller = %endpoint.at, %failure, "the controller is down");
        }
    }
}

impl Attempt {
    async fn run<'a, T>(&self, work: &impl Fn(Attempt) -> Work<'a, T>) -> Result<T, Failure> {
        let begun = Instant::now();
        let with_repeat = async {
            let failure = match work(self.clone()).await {
                Ok(done) => return Ok(done),
                Err(failure) => failure,
            };
            if !self.reused.swap(false, Ordering::Relaxed) || !self.was_connection_dead(&failure).await {
                return Err(failure);
            }
            self.endpoint.forget_idle();
            work(self.clone()).await
        };
        let done = timeout_at(self.until, with_repeat).await;
        match done.unwrap_or_else(|_| Err(Failure::TimedOut(begun.elapsed()))) {
            // Our own queue must not pass for an outage, or a flood could bring remembered passwords into use.
            Err(failure) if self.is_short_of_time => Err(failure.hurried()),
            done => done,
        }
    }

    /// Whether a kept connection explains the failure. After a timeout, it does if a new one is answered at once.
    async fn was_connection_dead(&self, failure: &Failure) -> bool {
        if !matches!(failure, Failure::TimedOut(_)) {
            return failure.may_be_stale_connection();
        }
        match self.ending_at(Instant::now() + PING).fresh().await {
            Ok(mut connection) => connection.ping().await,
            Err(_) => false,
        }
    }

    /// Runs `work` on a server that this one has referred to. Any failure is [`Failure::Elsewhere`].
    pub(crate) async fn run_at<'a, T>(
        &self,
        server: &Controller,
        work: impl Fn(Attempt) -> Work<'a, T>,
    ) -> Result<T, Failure> {
        let done = self.part().referred_to(server).run_as_referred(&work).await;
        done.map_err(|failure| failure.elsewhere(server))
    }

    /// This attempt at a server that a referral has named.
    pub(crate) fn referred_to(&self, server: &Controller) -> Self {
        Self {
            endpoint: self.referred.named(server),
            reused: Arc::default(),
            ..self.clone()
        }
    }

    async fn run_as_referred<'a, T>(&self, work: &impl Fn(Attempt) -> Work<'a, T>) -> Result<T, Failure> {
        let (endpoint, server) = (&self.endpoint, &self.endpoint.at);
        // No other server can stand in for it, so it is soon tried again.
        let began = Instant::now();
        endpoint.start(self.until, true)?;
        let done = self.run(work).await;
        match &done {
            Ok(_) if endpoint.succeeded(began) => tracing::info!(%server, "a server named in a referral has recovered"),
            Err(failure) if failure.blames_controller() && endpoint.failed(failure.clone(), began) => {
                tracing::warn!(%server, %failure, "a server named in a referral is down");
            }
            Ok(_) | Err(_) => endpoint.inconclusive(),
        }
        done
    }

    /// This attempt with another deadline.
    pub(crate) fn ending_at(&self, until: Instant) -> Self {
        Self { until, ..self.clone() }
    }

    /// This attempt for a part of the operation, whose timeout comes first.
    pub(crate) fn part(&self) -> Self {
        self.ending_at(self.until - PART_MARGIN)
    }

    /// This attempt with half of its remaining time.
    pub(crate) fn half(&self) -> Self {
        self.ending_at(self.until - self.until.saturating_duration_since(Instant::now()) / 2)
    }

    /// The controller that is asked.
    pub(crate) fn controller(&self) -> &Controller {
        &self.endpoint.at
    }

    /// Deadline for the whole attempt.
    pub(crate) fn deadline(&self) -> Instant {
        self.until
    }

    /// Deadline for one request.
    pub(crate) fn soon(&self) -> Instant {
        self.until.min(Instant::now() + self.shared.timeouts.operation)
    }

    /// Deadline for one new connection.
    pub(crate) fn connect_deadline(&self) -> Instant {
        self.until.min(Instant::now() + self.shared.timeouts.connect)
    }

    /// A TCP connection to another port of the controller.
    pub(crate) async fn connect_to_port(&self, port: u16) -> Result<TcpStream, Failure> {
        let until = self.connect_deadline();
        let addresses = transport::resolve(&self.endpoint.at, until).await?;
        let addresses = Vec::from_iter(addresses.iter().map(|address| SocketAddr::new(address.ip(), port)));
        transport::connect(&addresses, until).await
    }

    /// A connection on which the service account is logged in; a kept one if there is any.
    pub(crate) async fn service(&self) -> Result<Lease, Failure> {
        match self.kept(Purpose::Service).await {
            Some(kept) => Ok(kept),
            None => self.fresh_service().await,
        }
    }

    /// A connection that is used only to bind as users; a kept one if there is any.
    pub(crate) async fn for_user_bind(&self) -> Result<Lease, Failure> {
        match self.kept(Purpose::UserBind).await {
            Some(kept) => Ok(kept),
            None => {
                let connection = self.fresh().await?;
                Ok(self.endpoint.lease(connection, Purpose::UserBind))
            }
        }
    }

    async fn kept(&self, wanted: Purpose) -> Option<Lease> {
        let mut kept = self.endpoint.idle(wanted, Instant::now())?;
        if kept.needs_ping() && !kept.ping().await {
            self.endpoint.forget_idle();
            return None;
        }
        self.reused.store(true, Ordering::Relaxed);
        Some(kept)
    }

    /// A new connection on which the service account is logged in.
    pub(crate) async fn fresh_service(&self) -> Result<Lease, Failure> {
        self.check_pause(&self.endpoint.account)?;
        let mut connection = self.fresh().await?;
        self.log_in_on(&mut connection).await?;
        Ok(self.endpoint.lease(connection, Purpose::Service))
    }

    /// Logs the service account in, when it is its turn.
    pub(crate) async fn log_in_on(&self, connection: &mut Connection) -> Result<(), Failure> {
        let login = async { log_in(connection, &self.shared.account, self.soon()).await };
        self.in_turn(&self.endpoint.account, login).await.map(drop)
    }

    /// Whether a refusal of the service account's password applies to this server.
    pub(crate) fn doubts_account(&self) -> bool {
        self.endpoint.account.doubt(&self.endpoint.account_key).is_some()
    }

    /// A new connection on which nobody is logged in.
    pub(crate) async fn fresh(&self) -> Result<Connection, Failure> {
        Connection::over(self.stream().await?).await
    }

    /// A new connection on which the caller speaks LDAP by itself.
    pub(crate) async fn stream(&self) -> Result<BoxStream, Failure> {
        let opened = transport::open(&self.endpoint.at, &self.shared.tls, self.connect_deadline()).await?;
        self.endpoint.presented(opened.leaf.as_ref());
        Ok(opened.stream)
    }

    /// Fails while the account's password may not be sent to this controller.
    pub(crate) fn check_pause(&self, account: &Account) -> Result<(), Failure> {
        account
            .check_pause(&self.endpoint.account_key)
            .map_err(Failure::PasswordWithheld)
    }

    /// Runs a login of the account, if and when its password may be sent.
    pub(crate) async fn in_turn<T>(
        &self,
        account: &Arc<Account>,
        login: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        let begun = Instant::now();
        let turn = timeout_at(self.soon(), account.turn(&self.endpoint.account_key)).await;
        let turn = turn
            .map_err(|_| Failure::TimedOut(begun.elapsed()))?
            .map_err(Failure::PasswordWithheld)?;
        let done = login.await;
        match &done {
            Ok(_) => turn.end(LoginResult::Accepted),
            Err(failure) if failure.is_wrong_password() => turn.end(LoginResult::Refused(failure.message())),
            Err(_) => {}
        }
        done
    }
}

/// Limits running and queued operations. A controller that accepts connections and never answers fills only this one.
fn bulkhead(width: usize) -> Gate {
    Gate::new(
        width.min(WIDTH_UNDER_OVERLOAD)..=width,
        Bounds::total(width * WAITING_PER_WIDTH),
    )
}

/// Logs the service account in.
pub(crate) async fn log_in(
    connection: &mut Connection,
    account: &ServiceAccount,
    until: Instant,
) -> Result<Answer, Failure> {
    let password: &Zeroizing<String> = &account.password;
    let answer = connection.bind(&account.name, password, until).await?;
    match answer.code {
        0 => Ok(answer),
        8 | 10 | 13 | 51 | 52 => Err(answer.refusal(Operation::Bind)),
        _ => Err(Failure::ServiceAccount {
            account: account.name.clone(),
            answer: answer.diagnostic(),
        }),
    }
}
