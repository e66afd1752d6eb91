//! An HTTPS connection that stays open, with one request in flight.
//!
//! This is the load generator's own reader of responses: the client of the tests needs a thread for each connection.

use std::net::SocketAddr;

use anyhow::{Context, Result, ensure};
use cluster_tests::{http::between, limits};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::{net::TcpStream, time};
use tokio_rustls::{TlsConnector, client::TlsStream};

use crate::site::Site;

pub struct Connection {
    stream: TlsStream<TcpStream>,
    buffer: Vec<u8>,
}

impl Connection {
    pub async fn open(site: &Site, node: SocketAddr) -> Result<Self> {
        let socket = TcpStream::connect(node).await?;
        socket.set_nodelay(true)?;
        let handshake = TlsConnector::from(site.tls.clone()).connect(node.ip().into(), socket);
        Ok(Self {
            stream: time::timeout(limits::PAGE, handshake).await??,
            buffer: Vec::with_capacity(8_192),
        })
    }

    /// The body of the response, whose status must be 200.
    pub async fn exchange(&mut self, request: &[u8]) -> Result<&str> {
        self.stream.write_all(request).await?;
        self.stream.flush().await?;
        self.buffer.clear();
        let start = loop {
            ensure!(
                self.stream.read_buf(&mut self.buffer).await? > 0,
                "the server closed the connection"
            );
            let text = str::from_utf8(&self.buffer)?;
            let Some(start) = text.find("\r\n\r\n").map(|end| end + 4) else {
                continue;
            };
            ensure!(text.starts_with("HTTP/1.1 200 "), "unexpected response: {text}");
            let head = text[..start].to_ascii_lowercase();
            let length: usize = between(&head, "\ncontent-length: ", "\r")
                .context("no length")?
                .parse()?;
            if text.len() >= start + length {
                break start;
            }
        };
        Ok(str::from_utf8(&self.buffer[start..])?)
    }
}
