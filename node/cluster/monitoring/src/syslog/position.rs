//! How much of the audit one server has received, as a small file in the data directory.
//!
//! The position never exceeds what has arrived. If the file is damaged, all retained records are sent again: better
//! twice than never.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use quorate_alerts::syslog::ServerSettings;

/// The number of the first record that may not have arrived.
pub struct Position {
    file: PathBuf,
    /// The server that the file belongs to, which is also how the file begins.
    server: String,
    kept: Option<u64>,
    /// The same number, for metrics.
    pub reached: Arc<AtomicU64>,
}

impl Position {
    /// The position of this server, stored in the data directory `folder`.
    pub fn of(folder: &Path, settings: &ServerSettings) -> Position {
        let server = format!("{} {}", settings.transport.into_str(), settings.address);
        Self::named(folder, server)
    }

    /// The position that is stored under this name.
    pub fn named(folder: &Path, server: String) -> Position {
        // An address consists of letters, digits, and the punctuation of IPv6 and ports.
        let name = server.replace(|c: char| !c.is_ascii_alphanumeric() && c != '.', "_");
        Position {
            file: folder.join(format!("syslog-{name}.position")),
            server,
            kept: None,
            reached: Arc::default(),
        }
    }

    /// Reads the stored position; `None` if the server is new and has received nothing.
    pub fn read(&mut self) -> Option<u64> {
        let text = match std::fs::read_to_string(&self.file) {
            Ok(text) => text,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
            Err(error) => error.to_string(),
        };
        let Some(next) = self.parse(&text) else {
            let file = self.file.display();
            tracing::warn!(%file, "cannot read the syslog position; sending all retained audit records again");
            return Some(0);
        };
        self.kept = Some(next);
        self.reached.store(next, Ordering::Relaxed);
        Some(next)
    }

    fn parse(&self, text: &str) -> Option<u64> {
        let rest = text.strip_prefix(&self.server)?.strip_prefix(' ')?;
        rest.strip_suffix('\n')?.parse().ok()
    }

    /// Saves the position if it has changed. A failing disk does not stop the sending.
    pub async fn keep(&mut self, next: u64) {
        self.reached.store(next, Ordering::Relaxed);
        if self.kept == Some(next) {
            return;
        }
        let (file, text) = (self.file.clone(), format!("{} {next}\n", self.server));
        let write = move || quorate_storage::write_whole(&file, &[text.as_bytes()]);
        match tokio::task::spawn_blocking(write).await {
            Ok(Ok(())) => self.kept = Some(next),
            Ok(Err(error)) => tracing::warn!(%error, "cannot save the syslog position; retrying"),
            Err(error) => tracing::warn!(%error, "cannot save the syslog position"),
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_alerts::syslog::Transport;

    use super::*;

    #[tokio::test]
    async fn it_reads_back_what_was_kept_and_takes_damage_for_nothing() {
        let folder = tempfile::tempdir().expect("a folder");
        let of = |address: &str| Position::of(folder.path(), &ServerSettings::to(address, Transport::Tcp));
        let mut position = of("[2001:db8::1]:514");
        assert_eq!(position.read(), None);
        position.keep(u64::MAX).await;
        position.keep(77).await;
        let mut again = of("[2001:db8::1]:514");
        assert!(matches!(again.read(), Some(77)));
        assert_eq!(again.reached.load(Ordering::Relaxed), 77);
        assert_eq!(of("[2001:db8::1]:515").read(), None);
        for damaged in ["", "77", "tcp [2001:db8::1]:514 77", "tcp [2001:db8::1]:514 7x\n"] {
            std::fs::write(&again.file, damaged).expect("writable");
            assert!(matches!(of("[2001:db8::1]:514").read(), Some(0)), "{damaged:?}");
        }
    }
}
