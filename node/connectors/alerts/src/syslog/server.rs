//! One syslog server: offering records, its status, and the task that keeps it connected.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use quorate_message::{FieldError, Message};
use quorate_outbound::with_next_attempt;
use quorate_pacing::{Fault, Health, jittered};
use tokio::sync::{Notify, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use super::link::{Connection, ConnectionError, Reader, Writer, connect};
use super::message::{encode, frame, visible};
use super::queue::{Entry, Gap, Queue, Source};
use super::{Kind, Origin, Record, ServerSettings};
use crate::problem::described;
use crate::timestamp::rfc3339;
use crate::{Dice, limits};

/// The settings of a server are invalid.
#[derive(Debug, thiserror::Error)]
#[error("syslog server {address}: {}", problems.iter().map(described).collect::<Vec<_>>().join("; "))]
pub struct StartError {
    address: String,
    problems: Vec<FieldError>,
}

/// The status of a server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerStatus {
    /// Whether there is a connection; over UDP, whether no refusal was received.
    pub connected: bool,
    /// Messages in the queue.
    pub queued: u64,
    /// Messages handed to the kernel since the start.
    pub sent: u64,
    /// Messages written again because a connection broke.
    pub repeated: u64,
    /// Messages dropped because the queue was full.
    pub lost: u64,
    /// The last error, which may be long resolved.
    pub last_error: Option<Message>,
    /// The same with the next attempt, while there is no connection.
    pub problem: Option<Message>,
    /// How long connecting or writing has recently taken, if it works but is slow.
    pub slowness: Option<Duration>,
}

/// One syslog server.
pub struct Server {
    shared: Arc<Shared>,
    close: watch::Sender<bool>,
    task: Mutex<Option<JoinHandle<()>>>,
}

struct Shared {
    settings: ServerSettings,
    origin: Origin,
    queue: Mutex<Queue>,
    /// Signals that there is something to write.
    wake: Notify,
    /// Signals that there is room in the queue.
    room: Notify,
    connected: AtomicBool,
    /// A connection is recorded only when it ends.
    health: Mutex<Health<Message>>,
    /// The times of each are kept apart, because a write is fast until the buffers are full.
    connects: Mutex<Health<()>>,
    writes: Mutex<Health<()>>,
    pause_ended: Notify,
}

impl Server {
    /// Connects in the background, and reconnects when needed. Must be called within a tokio runtime.
    ///
    /// # Errors
    /// [`StartError`].
    pub fn start(settings: ServerSettings, origin: Origin, dice: Dice) -> Result<Server, StartError> {
        if let Err(problems) = settings.check() {
            let address = settings.address;
            return Err(StartError { address, problems });
        }
        let repeat_age = match settings.transport.is_stream() {
            true => limits::REPEAT_AGE,
            false => limits::REPEAT_AGE_UDP,
        };
        let shared = Arc::new(Shared {
            queue: Mutex::new(Queue::new(settings.queue, repeat_age)),
            settings,
            origin,
            wake: Notify::new(),
            room: Notify::new(),
            connected: AtomicBool::new(false),
            health: Mutex::default(),
            connects: Mutex::default(),
            writes: Mutex::default(),
            pause_ended: Notify::new(),
        });
        let (close, closing) = watch::channel(false);
        let task = tokio::spawn(crate::vital(keep_connected(shared.clone(), dice, closing)));
        Ok(Server {
            shared,
            close,
            task: Mutex::new(Some(task)),
        })
    }

    /// Sends one record over a connection of its own.
    ///
    /// # Errors
    /// Why the connection failed, or that the server ended it at once, as it does if it rejects a client certificate.
    pub async fn send_once(settings: &ServerSettings, origin: &Origin, record: &Record) -> Result<(), Message> {
        let (mut reader, mut writer) = connect(settings).await.map_err(|error| error.message())?;
        let frames = [frame(&encode(record, origin, settings.facility), settings)];
        writer.write(&frames).await.map_err(|error| error.message())?;
        match timeout(limits::TEST_REFUSAL, reader.ended()).await {
            Ok(error) => Err(error.message()),
            Err(_) => writer.close().await.map_err(Message::verbatim),
        }
    }

    /// Adds a record to the queue. Never waits; returns false, and counts the record as lost, if the queue is full.
    pub fn offer(&self, record: &Record) -> bool {
        let entry = self.shared.entry(record, Source::Offered);
        let report = |gap: &Gap| self.shared.loss(gap);
        let taken = self.shared.queue.lock().offer(entry, record.at_ms, report);
        self.shared.wake.notify_one();
        taken
    }

    /// Waits until there is room for a record, for callers that have the records elsewhere and prefer delay to loss.
    pub async fn room(&self) {
        loop {
            let freed = self.shared.room.notified();
            if !self.shared.queue.lock().is_full() {
                return;
            }
            freed.await;
        }
    }

    /// The lowest [`Record::seq`] that was offered, not lost, and may not have arrived yet; `None` if everything has
    /// arrived.
    #[must_use]
    pub fn oldest_unsettled(&self) -> Option<u64> {
        self.shared.queue.lock().oldest_unsettled(Instant::now())
    }

    /// Reconnects at once, because the server has passed a test.
    pub fn end_pause(&self) {
        self.shared.pause_ended.notify_waiters();
    }

    /// The current status.
    #[must_use]
    pub fn status(&self) -> ServerStatus {
        let (queued, counts) = {
            let queue = self.shared.queue.lock();
            (queue.len() as u64, queue.counts())
        };
        let connected = self.shared.connected.load(Ordering::Relaxed);
        let last_error = self.shared.health.lock().outage().map(|it| it.reason.clone());
        let problem = last_error.clone().filter(|_| !connected);
        let slowness = |it: &Mutex<Health<()>>| it.lock().recent_slowness(Instant::now().into_std());
        let slowness = slowness(&self.shared.connects).max(slowness(&self.shared.writes));
        ServerStatus {
            slowness: slowness.filter(|_| connected),
            connected,
            queued,
            sent: counts.sent,
            repeated: counts.repeated,
            lost: counts.lost,
            last_error,
            problem: problem.map(|it| with_next_attempt(it, self.shared.pause_left())),
        }
    }

    /// Sends what is still queued, for at most `patience`, and stops. [`Server::oldest_unsettled`] then shows what did
    /// not arrive.
    pub async fn stop(&self, patience: Duration) {
        self.close.send_replace(true);
        let task = self.task.lock().take();
        if let Some(mut task) = task
            && timeout(patience, &mut task).await.is_err()
        {
            task.abort();
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        if let Some(task) = self.task.lock().take() {
            task.abort();
        }
    }
}

impl Shared {
    fn entry(&self, record: &Record, origin: Source) -> Entry {
        let message = encode(record, &self.origin, self.settings.facility);
        Entry {
            frame: frame(&message, &self.settings),
            seq: record.seq,
            origin,
        }
    }

    fn loss(&self, gap: &Gap) -> Entry {
        let when = |at_ms| rfc3339(at_ms).unwrap_or_else(|| "-".to_owned());
        let (from, to) = (when(gap.from_ms), when(gap.to_ms));
        let mut facts = vec![
            ("lost", gap.count.to_string()),
            ("from", from.clone()),
            ("to", to.clone()),
        ];
        if let Some((first, last)) = gap.seqs {
            facts.extend([("first_seq", first.to_string()), ("last_seq", last.to_string())]);
        }
        let record = Record {
            at_ms: gap.to_ms,
            kind: Kind::Lost,
            name: "messages_lost".to_owned(),
            facts,
            text: format!("messages lost between {from} and {to}: {}", gap.count),
            seq: None,
        };
        self.entry(&record, Source::Loss)
    }

    fn pause_left(&self) -> Duration {
        self.health.lock().pause_left(Instant::now().into_std(), false)
    }

    fn note(&self, error: &ConnectionError, was_stable: bool) {
        let mut message = error.message().truncated(limits::ERROR_BYTES);
        if message.chars().any(|c| visible(c) != c) {
            message = Message::verbatim(String::from_iter(message.chars().map(visible)));
        }
        let (mut health, now) = (self.health.lock(), Instant::now().into_std());
        if health.outage().is_none_or(|it| it.reason != message) {
            tracing::warn!(
                server = self.settings.address,
                error = &*message,
                "syslog delivery interrupted; retrying"
            );
        }
        if was_stable {
            health.succeeded(now, now);
        }
        health.failed(message, Fault::Server, now, now);
    }
}

/// The task of one server.
async fn keep_connected(shared: Arc<Shared>, dice: Dice, mut closing: watch::Receiver<bool>) {
    loop {
        let began = Instant::now().into_std();
        let opened = tokio::select! {
            opened = connect(&shared.settings) => opened,
            () = closed(&mut closing), if shared.queue.lock().is_drained() => return,
        };
        let (error, was_stable) = match opened {
            Err(error) => (error, false),
            Ok(link) => {
                tracing::info!(server = shared.settings.address, "connected to the syslog server");
                let since = Instant::now();
                shared.connects.lock().succeeded(began, since.into_std());
                shared.connected.store(true, Ordering::Relaxed);
                let ended = serve(&shared, link, &mut closing).await;
                shared.connected.store(false, Ordering::Relaxed);
                match ended {
                    Ok(()) => return,
                    Err(error) => (error, since.elapsed() >= limits::STABLE),
                }
            }
        };
        shared.queue.lock().broken(Instant::now());
        shared.note(&error, was_stable);
        tokio::select! {
            () = sleep(jittered(shared.pause_left(), dice())) => {}
            () = shared.pause_ended.notified() => {}
            () = closed(&mut closing), if shared.queue.lock().is_drained() => return,
        }
    }
}

/// Writes messages until the connection ends, or until the queue is empty and the node stops.
async fn serve(shared: &Shared, link: Connection, closing: &mut watch::Receiver<bool>) -> Result<(), ConnectionError> {
    let (mut reading, mut writing) = link;
    loop {
        let batch = shared.queue.lock().batch(limits::BATCH_BYTES, |gap| shared.loss(gap));
        if batch.is_empty() {
            tokio::select! {
                error = reading.ended() => return Err(error),
                () = shared.wake.notified() => {}
                () = closed(closing) => return close_gracefully(shared, reading, writing).await,
            }
            continue;
        }
        writing.check_address(&shared.settings).await?;
        let began = Instant::now().into_std();
        tokio::select! {
            error = reading.ended() => return Err(error),
            written = timeout(limits::WRITE, writing.write(&batch)) => written.unwrap_or(Err(ConnectionError::Stuck))?,
        }
        shared.writes.lock().succeeded(began, Instant::now().into_std());
        shared.queue.lock().wrote(batch.len(), Instant::now());
        shared.room.notify_waiters();
    }
}

/// Closes our side. If the server then closes its own, it has read everything.
async fn close_gracefully(shared: &Shared, mut reading: Reader, mut writing: Writer) -> Result<(), ConnectionError> {
    writing.close().await?;
    if writing.is_stream() {
        match timeout(limits::FAREWELL, reading.ended()).await {
            Ok(ConnectionError::Closed) => {}
            Ok(error) => return Err(error),
            Err(_) => return Err(ConnectionError::Stuck),
        }
    }
    shared.queue.lock().arrived();
    Ok(())
}

/// Waits until the node stops.
async fn closed(closing: &mut watch::Receiver<bool>) {
    // A dropped sender means the same.
    let _ = closing.wait_for(|closing| *closing).await;
}
