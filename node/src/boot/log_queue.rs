//! The lines of the node's log, on their way to standard error.
//!
//! Its reader may stall, and all nodes may have the same one. So only one thread writes there. Lines that do not fit
//! into its queue are dropped and counted. The audit log does not pass through here.

use std::io::{self, Write};
use std::sync::LazyLock;
use std::time::Duration;

use parking_lot::{Condvar, Mutex};
use prometheus::{IntCounter, Registry};

/// The most bytes that wait: some 20,000 lines, which outlast the restart of a collector.
const QUEUE_BYTES: usize = 4 * 1024 * 1024;

/// How long a process that ends waits for its last lines to be read.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

static DROPPED: LazyLock<IntCounter> = LazyLock::new(|| {
    let help = "Lines of this node's log that were dropped, because standard error was not read in time.";
    IntCounter::new("quorate_log_lines_dropped_total", help).expect("invariant: the name is valid")
});

static QUEUE: LazyLock<Queue> = LazyLock::new(|| {
    let writer = std::thread::Builder::new().name("log-writer".into());
    (writer.spawn(|| QUEUE.write_to(io::stderr()))).expect("a process that has just started can start a thread");
    Queue::default()
});

#[derive(Default)]
struct Queue {
    waiting: Mutex<Waiting>,
    changed: Condvar,
}

#[derive(Default)]
struct Waiting {
    lines: Vec<u8>,
    /// The lines after those, which were dropped.
    dropped: u64,
    is_writing: bool,
}

impl Queue {
    fn push(&self, line: &[u8]) {
        let mut waiting = self.waiting.lock();
        if waiting.dropped > 0 || waiting.lines.len() + line.len() > QUEUE_BYTES {
            waiting.dropped += 1;
            DROPPED.inc();
        } else {
            waiting.lines.extend_from_slice(line);
        }
        self.changed.notify_all();
    }

    /// Never returns.
    fn write_to(&self, mut output: impl Write) {
        loop {
            let mut waiting = self.waiting.lock();
            waiting.is_writing = false;
            self.changed.notify_all();
            (self.changed).wait_while(&mut waiting, |it| it.lines.is_empty() && it.dropped == 0);
            let Waiting { lines, dropped, .. } = std::mem::take(&mut *waiting);
            waiting.is_writing = true;
            drop(waiting);
            // A closed pipe is no reason to stop.
            let _ = output.write_all(&lines);
            if dropped > 0 {
                tracing::error!(
                    dropped,
                    "lines of this log were dropped, because it was not read in time"
                );
            }
        }
    }
}

/// Queues what is written to it, and never waits. Each write must be whole lines.
pub struct Writer;

impl Write for Writer {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        QUEUE.push(line);
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Waits briefly until all lines are written. Call it before the process ends.
pub fn drain() {
    let is_busy = |it: &mut Waiting| it.is_writing || !it.lines.is_empty();
    (QUEUE.changed).wait_while_for(&mut QUEUE.waiting.lock(), is_busy, FLUSH_TIMEOUT);
}

/// Registers the counter of dropped lines.
pub(super) fn register(registry: &Registry) -> prometheus::Result<()> {
    registry.register(Box::new(DROPPED.clone()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_queue_drops_and_counts_all_further_lines() {
        let queue = Queue::default();
        for bytes in [QUEUE_BYTES - 10, 11, 1] {
            queue.push(&vec![b'x'; bytes]);
        }
        let waiting = queue.waiting.lock();
        assert_eq!((waiting.lines.len(), waiting.dropped), (QUEUE_BYTES - 10, 2));
        assert_eq!(DROPPED.get(), 2);
    }
}
