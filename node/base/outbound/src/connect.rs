//! From a host's addresses to a TCP connection.

use std::{fmt, io, net::SocketAddr, time::Duration};

use tokio::{
    net::TcpStream,
    time::{Instant, timeout},
};

/// How long to wait for a host with several addresses.
#[derive(Debug, Clone, Copy)]
pub enum ConnectTimeout {
    /// So long for each address.
    Each(Duration),
    /// Until then for all of them.
    Until(Instant),
}

/// Why none of a host's addresses accepted the connection.
#[derive(Debug)]
pub struct ConnectError {
    /// Every address that was tried, with its error. One that did not answer has [`io::ErrorKind::TimedOut`].
    pub failures: Vec<(SocketAddr, io::Error)>,
}

impl ConnectError {
    /// The error of the last address.
    #[must_use]
    pub fn into_last(mut self) -> io::Error {
        let last = self.failures.pop();
        last.map_or_else(|| io::ErrorKind::AddrNotAvailable.into(), |(_, error)| error)
    }
}

impl std::error::Error for ConnectError {}

impl fmt::Display for ConnectError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, (address, error)) in self.failures.iter().enumerate() {
            let between = if at == 0 { "" } else { "; " };
            write!(f, "{between}{address}: {}", plain(error))?;
        }
        Ok(())
    }
}

/// Connects to the first address that accepts. One that does not answer delays the next only briefly.
///
/// # Errors
/// [`ConnectError`], with what happened at each address.
pub async fn connect(addresses: &[SocketAddr], patience: ConnectTimeout) -> Result<TcpStream, ConnectError> {
    let attempt = |address| connect_to(address, patience.left());
    let connected = quorate_sockets::race(addresses, patience.left(), attempt).await;
    connected.map_err(|failures| ConnectError { failures })
}

async fn connect_to(address: SocketAddr, most: Duration) -> io::Result<TcpStream> {
    let silent = |_| {
        io::Error::new(
            io::ErrorKind::TimedOut,
            format!("no answer within {} ms", most.as_millis()),
        )
    };
    let stream = timeout(most, TcpStream::connect(address)).await.map_err(silent)??;
    // Requests are small, and each is waited for. Without this option the connection still works.
    let _ = stream.set_nodelay(true);
    Ok(stream)
}

impl ConnectTimeout {
    /// For an attempt that starts now.
    fn left(self) -> Duration {
        match self {
            Self::Each(most) => most,
            Self::Until(deadline) => deadline.saturating_duration_since(Instant::now()),
        }
    }
}

/// The text of an error without `(os error 111)`.
#[must_use]
pub fn plain(error: &io::Error) -> String {
    let text = error.to_string();
    text.split(" (os error").next().unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn the_next_address_is_tried_and_every_failure_is_told() {
        let closed = TcpListener::bind("127.0.0.1:0").await.unwrap().local_addr().unwrap();
        let open = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let patience = ConnectTimeout::Until(Instant::now() + Duration::from_secs(10));
        let stream = connect(&[closed, open.local_addr().unwrap()], patience).await.unwrap();
        assert_eq!(stream.peer_addr().unwrap(), open.local_addr().unwrap());
        let error = connect(&[closed, closed], patience).await.unwrap_err();
        assert_eq!(
            error.to_string(),
            format!("{closed}: Connection refused; {closed}: Connection refused")
        );
        assert_eq!(error.into_last().kind(), io::ErrorKind::ConnectionRefused);
    }
}
