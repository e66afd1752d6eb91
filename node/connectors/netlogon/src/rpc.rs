//! A DCE/RPC connection to one interface, with one call at a time.

use std::io;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use zeroize::Zeroizing;

use crate::Error;
use crate::limits::{FRAGMENT_BYTES_MAX, REPLY_FRAGMENTS_MAX};
use crate::pdu::{self, HEADER_BYTES, Header, Syntax};
use crate::sealing::Sealing;
use crate::session_key::SessionKey;

pub(crate) struct Connection {
    stream: TcpStream,
    /// The ID of the latest call.
    call: u32,
    sealing: Option<Sealing>,
}

impl Connection {
    /// With `security`, which is a session key and the token that names its account, all calls are sealed.
    pub(crate) async fn bind(
        stream: TcpStream,
        interface: Syntax,
        security: Option<(SessionKey, &[u8])>,
    ) -> Result<Self, Error> {
        let (key, token) = security.unzip();
        let mut connection = Self {
            stream,
            call: 1,
            sealing: None,
        };
        let bind = pdu::bind(connection.call, interface, token.unwrap_or_default());
        connection.send(&bind).await?;
        let (header, fragment) = connection.receive().await?;
        header.check_bound(&fragment)?;
        connection.sealing = key.map(|key| Sealing::new(key, header.signs_headers()));
        Ok(connection)
    }

    /// Sends the arguments of an operation, and returns its results.
    pub(crate) async fn call(&mut self, operation: u16, arguments: &[u8]) -> Result<Zeroizing<Vec<u8>>, Error> {
        self.call = self.call.wrapping_add(1);
        let request = pdu::request(self.call, operation, arguments, self.sealing.as_mut())?;
        self.send(&request).await?;
        let mut results = Zeroizing::new(Vec::new());
        for _ in 0..REPLY_FRAGMENTS_MAX {
            let (header, mut fragment) = self.receive().await?;
            // Growing the vector in place could leave a copy of a key behind.
            results = Zeroizing::new([&results[..], header.stub(&mut fragment, self.sealing.as_mut())?].concat());
            if header.is_last() {
                return Ok(results);
            }
        }
        Err(Error::Malformed)
    }

    async fn send(&mut self, packet: &[u8]) -> io::Result<()> {
        if packet.len() > FRAGMENT_BYTES_MAX.into() {
            return Err(io::Error::other("the request is too large"));
        }
        self.stream.write_all(packet).await
    }

    async fn receive(&mut self) -> Result<(Header, Zeroizing<Vec<u8>>), Error> {
        let mut fragment = Zeroizing::new(vec![0; HEADER_BYTES]);
        self.stream.read_exact(&mut fragment).await?;
        let header = Header::read(&fragment)?;
        if header.call != self.call {
            return Err(Error::Malformed);
        }
        fragment.resize(header.length, 0);
        self.stream.read_exact(&mut fragment[HEADER_BYTES..]).await?;
        Ok((header, fragment))
    }
}
