//! The Unix socket. Root on this machine needs no token; no one else can connect.
//!
//! It is protected twice. The file has mode 0600, and the kernel reports the user ID of each client (SO_PEERCRED),
//! which must be root or the user that the server runs as. The file is created under another name and then renamed, so
//! it never exists with other permissions. A file left behind by a crash is replaced, but never the socket of a process
//! that still responds.

use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use tokio::net::{UnixListener, UnixStream};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use super::{Entrance, ListenError, Stop, connection, stopped};
use crate::Web;
use crate::limits;
use crate::peer::Peer;

/// A bound socket. Dropping it removes the file.
pub struct UnixSocket {
    listener: UnixListener,
    path: PathBuf,
}

impl UnixSocket {
    /// Creates the socket. Its directory must exist.
    ///
    /// # Errors
    /// [`ListenError`], with the remedy.
    pub fn bind(path: &Path) -> Result<Self, ListenError> {
        if std::os::unix::net::UnixStream::connect(path).is_ok() {
            return Err(ListenError::InUse {
                place: path.display().to_string(),
            });
        }
        Self::make(path).map_err(|error| ListenError::new(path.display(), error))
    }

    fn make(path: &Path) -> io::Result<Self> {
        let mut fresh = path.as_os_str().to_owned();
        fresh.push(".new");
        let fresh = PathBuf::from(fresh);
        match std::fs::remove_file(&fresh) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
        let listener = UnixListener::bind(&fresh)?;
        std::fs::set_permissions(&fresh, Permissions::from_mode(0o600))?;
        std::fs::rename(&fresh, path)?;
        Ok(Self {
            listener,
            path: path.to_owned(),
        })
    }
}

impl Drop for UnixSocket {
    fn drop(&mut self) {
        // It does not matter if the file is already gone.
        let _ = std::fs::remove_file(&self.path);
    }
}

pub(crate) async fn serve(web: &Web, socket: UnixSocket, mut stop: Stop) {
    let own = rustix::process::geteuid().as_raw();
    let places = Arc::new(Semaphore::new(limits::UNIX_CONNECTIONS));
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            accepted = socket.listener.accept() => match accepted {
                Ok((stream, _)) => match (allowed_uid(&stream, own), places.clone().try_acquire_owned()) {
                    (Some(uid), Ok(place)) => {
                        let (entrance, stop) = (Entrance::new(web.router()), stop.clone());
                        connections.spawn(async move {
                            connection::serve(stream, Peer::Unix { uid }, None, None, &entrance, stop).await;
                            drop(place);
                        });
                    }
                    (None, _) => refused(web, "not_root"),
                    (_, Err(_)) => refused(web, "listener_full"),
                },
                Err(error) => {
                    tracing::warn!(%error, "cannot accept connections on the Unix socket");
                    tokio::time::sleep(limits::ACCEPT_PAUSE).await;
                }
            },
            Some(_) = connections.join_next() => {}
            () = stopped(&mut stop) => break,
        }
    }
    drop(socket);
    // Not `join_all`, which would end all connections if one has panicked.
    let finished = async { while connections.join_next().await.is_some() {} };
    let _ = tokio::time::timeout(limits::DRAIN, finished).await;
}

/// The user ID of the peer, if it is allowed to connect.
fn allowed_uid(stream: &UnixStream, own: u32) -> Option<u32> {
    let uid = stream.peer_cred().ok()?.uid();
    is_allowed(uid, own).then_some(uid)
}

fn is_allowed(uid: u32, own: u32) -> bool {
    uid == 0 || uid == own
}

fn refused(web: &Web, reason: &str) {
    let refused = &web.site.counts.refused_connections;
    refused.with_label_values(&["unix", reason]).inc();
}

#[cfg(test)]
mod tests {
    use super::is_allowed;

    #[test]
    fn root_and_the_servers_own_user_enter_and_nobody_else() {
        assert!(is_allowed(0, 993));
        assert!(is_allowed(993, 993));
        assert!(!is_allowed(1000, 993));
        assert!(!is_allowed(1000, 0), "a server that runs as root lets in root only");
    }
}
