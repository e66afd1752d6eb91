//! The output of the console gateway. Its reader may stall, which must not block a thread that serves logins.

use std::io::{self, Write};
use std::sync::mpsc::{SyncSender, sync_channel};

use zeroize::Zeroizing;

/// Messages that may wait: far more than all gateways send at once.
const QUEUE: usize = 1_024;

/// Passes each write to a thread of its own, and fails while that thread is behind.
pub(super) struct Printer(SyncSender<Zeroizing<Vec<u8>>>);

impl Printer {
    pub(super) fn start(mut output: impl Write + Send + 'static) -> Self {
        let (queue, lines) = sync_channel::<Zeroizing<Vec<u8>>>(QUEUE);
        let print = move || lines.iter().for_each(|line| _ = output.write_all(&line));
        // Without the thread, the queue is closed and every write fails.
        let _ = std::thread::Builder::new().name("printer".into()).spawn(print);
        Self(queue)
    }
}

impl Write for Printer {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let queued = self.0.try_send(Zeroizing::new(line.to_vec()));
        queued.map_err(|_| io::Error::other("standard output is not being read"))?;
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stalled_reader_fails_messages_instead_of_blocking() {
        let (_unread, pipe) = io::pipe().unwrap();
        let mut printer = Printer::start(pipe);
        assert!((0..2 * QUEUE).any(|_| printer.write(&[0; 4_096]).is_err()));
    }
}
