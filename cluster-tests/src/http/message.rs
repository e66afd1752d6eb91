//! Requests and responses as bytes (RFC 9112), for the client and for the small servers that tests start.
//!
//! Caveat: the reader does not know the request's method, so it cannot read the response to `HEAD`.

use std::io::{BufRead, BufReader, ErrorKind, Read, Write};

use anyhow::{Context, Result, ensure};
use data_encoding::BASE64;
use serde_json::Value;

/// The parameters of a query or form, or the headers of a request.
pub type Pairs<'a> = &'a [(&'a str, &'a str)];

#[derive(Clone, Debug)]
pub struct Request {
    pub method: String,
    /// A path with its query, or a URL for [`fetch`](super::fetch).
    pub target: String,
    pub headers: Vec<(String, String)>,
    pub body: String,
}

impl Request {
    pub fn new(method: &str, target: &str) -> Self {
        Self {
            method: method.to_owned(),
            target: target.to_owned(),
            headers: Vec::new(),
            body: String::new(),
        }
    }

    pub fn get(target: &str) -> Self {
        Self::new("GET", target)
    }

    pub fn post(target: &str) -> Self {
        Self::new("POST", target)
    }

    /// Adds a header, even if there already is one of this name.
    pub fn header(mut self, name: &str, value: &str) -> Self {
        self.headers.push((name.to_owned(), value.to_owned()));
        self
    }

    pub fn headers(self, headers: Pairs<'_>) -> Self {
        headers
            .iter()
            .fold(self, |request, (name, value)| request.header(name, value))
    }

    pub fn bearer(self, token: &str) -> Self {
        self.header("authorization", &format!("Bearer {token}"))
    }

    pub fn basic(self, user: &str, password: &str) -> Self {
        let credentials = BASE64.encode(format!("{user}:{password}").as_bytes());
        self.header("authorization", &format!("Basic {credentials}"))
    }

    pub fn json(self, body: &Value) -> Self {
        self.content("application/json", &body.to_string())
    }

    /// The body is a form that is already encoded, for example by [`encode`].
    pub fn form(self, body: &str) -> Self {
        self.content("application/x-www-form-urlencoded", body)
    }

    pub fn content(mut self, media_type: &str, body: &str) -> Self {
        self.body = body.to_owned();
        self.header("content-type", media_type)
    }

    pub fn to_bytes(&self, host: &str) -> Vec<u8> {
        let mut text = format!("{} {} HTTP/1.1\r\nhost: {host}\r\n", self.method, self.target);
        for (name, value) in &self.headers {
            text += &format!("{name}: {value}\r\n");
        }
        if self.method != "GET" || !self.body.is_empty() {
            text += &format!("content-length: {}\r\n", self.body.len());
        }
        (text + "\r\n" + &self.body).into_bytes()
    }

    /// Reads one request, as a server. Bytes that arrive behind it may be lost.
    pub fn read(stream: impl Read) -> Result<Self> {
        let mut stream = BufReader::new(stream);
        let head = read_head(&mut stream)?;
        let (method, rest) = head.split_once(' ').context("no method")?;
        let (target, _) = rest.split_once(' ').context("no target")?;
        let mut request = Self::new(method, target).headers(&Vec::from_iter(headers_in(&head)));
        request.body = text(read_delimited(&mut stream, &head)?.unwrap_or_default());
        Ok(request)
    }
}

#[derive(Clone, Debug)]
pub struct Response {
    pub status: u16,
    /// The status line and the headers.
    pub head: String,
    /// Bytes that are not UTF-8 are replaced.
    pub body: String,
}

impl Response {
    pub(super) fn read(stream: &mut impl BufRead) -> Result<Self> {
        let (mut response, bytes) = Self::read_bytes(stream)?;
        response.body = text(bytes);
        Ok(response)
    }

    /// The response without its body, and the body.
    pub(super) fn read_bytes(stream: &mut impl BufRead) -> Result<(Self, Vec<u8>)> {
        let head = read_head(stream)?;
        let status = head
            .strip_prefix("HTTP/1.")
            .and_then(|rest| rest.get(2..5)?.parse().ok());
        let status: u16 = status.with_context(|| format!("not an HTTP response: {head}"))?;
        let bytes = match status {
            204 | 304 => Vec::new(),
            101 => read_until_closed(stream)?,
            _ => read_delimited(stream, &head)?.map_or_else(|| read_until_closed(stream), Ok)?,
        };
        let body = String::new();
        Ok((Self { status, head, body }, bytes))
    }

    /// The first header of this name.
    pub fn header(&self, name: &str) -> Option<&str> {
        header_in(&self.head, name)
    }

    pub fn headers(&self) -> impl Iterator<Item = (&str, &str)> {
        headers_in(&self.head)
    }

    /// The body, if the status is 200.
    pub fn text(self) -> Result<String> {
        ensure!(self.status == 200, "expected 200: {self}");
        Ok(self.body)
    }

    /// The body as JSON, if the response has this status. Null if the body is not JSON.
    pub fn json(&self, status: u16) -> Result<Value> {
        ensure!(self.status == status, "expected {status}: {self}");
        Ok(serde_json::from_str(&self.body).unwrap_or_default())
    }
}

/// Writes a response, as a server that then closes the connection. `status` is a code with its reason: `200 OK`.
pub fn respond(mut stream: impl Write, status: &str, headers: Pairs<'_>, body: &[u8]) -> Result<()> {
    let headers = String::from_iter(headers.iter().map(|(name, value)| format!("{name}: {value}\r\n")));
    let length = body.len();
    let head = format!("HTTP/1.1 {status}\r\n{headers}connection: close\r\ncontent-length: {length}\r\n\r\n");
    Ok(stream.write_all(&[head.as_bytes(), body].concat())?)
}

pub fn encode(pairs: Pairs<'_>) -> String {
    form_urlencoded::Serializer::new(String::new())
        .extend_pairs(pairs)
        .finish()
}

pub fn decode(encoded: &str) -> Value {
    form_urlencoded::parse(encoded.as_bytes()).collect()
}

/// The usual parameters with some changes. An empty value removes a parameter.
pub fn changed<'a>(usual: Pairs<'a>, changes: Pairs<'a>) -> Vec<(&'a str, &'a str)> {
    let kept = usual
        .iter()
        .filter(|(name, _)| changes.iter().all(|(other, _)| other != name));
    kept.chain(changes)
        .filter(|(_, value)| !value.is_empty())
        .copied()
        .collect()
}

fn read_head(stream: &mut impl BufRead) -> Result<String> {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        ensure!(stream.read_until(b'\n', &mut head)? > 0, "the connection was closed");
    }
    Ok(text(head))
}

fn headers_in(head: &str) -> impl Iterator<Item = (&str, &str)> {
    let headers = head.lines().skip(1).filter_map(|line| line.split_once(':'));
    headers.map(|(name, value)| (name, value.trim()))
}

fn header_in<'a>(head: &'a str, name: &str) -> Option<&'a str> {
    headers_in(head).find_map(|(other, value)| other.eq_ignore_ascii_case(name).then_some(value))
}

/// The body, or `None` if the head does not say where it ends.
fn read_delimited(stream: &mut impl BufRead, head: &str) -> Result<Option<Vec<u8>>> {
    if header_in(head, "transfer-encoding").is_some() {
        return read_chunks(stream).map(Some);
    }
    let length = header_in(head, "content-length");
    length.map(|length| read_exactly(stream, length.parse()?)).transpose()
}

fn read_chunks(stream: &mut impl BufRead) -> Result<Vec<u8>> {
    let mut body = Vec::new();
    loop {
        let mut line = String::new();
        stream.read_line(&mut line)?;
        let length = usize::from_str_radix(line.trim(), 16).context("the body is incomplete")?;
        body.extend_from_slice(&read_exactly(stream, length + "\r\n".len())?[..length]);
        if length == 0 {
            return Ok(body);
        }
    }
}

fn read_exactly(stream: &mut impl Read, length: usize) -> Result<Vec<u8>> {
    let mut bytes = vec![0; length];
    stream.read_exact(&mut bytes).context("the body is incomplete")?;
    Ok(bytes)
}

fn read_until_closed(stream: &mut impl Read) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    match stream.read_to_end(&mut bytes) {
        // Many servers close a TLS connection without `close_notify`.
        Err(error) if error.kind() != ErrorKind::UnexpectedEof => Err(error.into()),
        _ => Ok(bytes),
    }
}

fn text(bytes: Vec<u8>) -> String {
    String::from_utf8(bytes).unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    const BY_LENGTH: &str = "HTTP/1.1 200 OK\r\nContent-Length:5\r\n\r\nhello";
    const IN_CHUNKS: &str = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n2\r\nhe\r\n3\r\nllo\r\n0\r\n\r\n";

    #[test]
    fn each_response_on_a_connection_ends_where_its_head_says() {
        let all = [
            BY_LENGTH,
            IN_CHUNKS,
            "HTTP/1.1 204 No Content\r\n\r\n",
            "HTTP/1.0 404 \r\n\r\nrest",
        ]
        .concat();
        let mut stream = all.as_bytes();
        for expected in [(200, "hello"), (200, "hello"), (204, ""), (404, "rest")] {
            let response = Response::read(&mut stream).unwrap();
            assert_eq!((response.status, &*response.body), expected);
        }
    }

    #[test]
    fn an_incomplete_response_is_an_error() {
        for whole in [BY_LENGTH, IN_CHUNKS] {
            for length in 0..whole.len() {
                assert!(Response::read(&mut &whole.as_bytes()[..length]).is_err(), "{length}");
            }
        }
    }
}
