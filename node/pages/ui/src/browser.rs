//! A request as a page sees it, whether or not anyone is signed in.

use std::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;

use axum::body::Body;
use axum::extract::{FromRequestParts, RawPathParams};
use axum::http::{HeaderMap, header, request::Parts};
use quorate_api::ProblemKind;
use quorate_core::{Appearance, Portal};
use quorate_web::{Caller, Peer};
use tokio::time::timeout;
use url::{Position, Url};
use zeroize::Zeroizing;

use crate::limits::{self, UPLOAD_EXCESS_BYTES};
use crate::parts::HiddenFields;
use crate::text::{Language, Reader};
use crate::{Bundle, Frame, Refused, kept, multipart, protect};

/// What a browser asks for.
pub struct Browser {
    pub reader: Reader,
    pub appearance: Arc<Appearance>,
    /// The portal that it asks; none at the console.
    pub portal: Option<Arc<Portal>>,
    /// The user's own address.
    pub source: IpAddr,
    /// Its connection to the TLS listener.
    pub caller: Option<Arc<Caller>>,
    /// Path and query.
    pub address: String,
    pub is_post: bool,
    pub query: Values,
    pub form: Values,
    uploads: Vec<(String, Upload)>,
    segments: Vec<String>,
    referrer: Option<Url>,
    headers: HeaderMap,
    pub(crate) frame: Arc<dyn Frame>,
}

/// A file that came with a form.
pub struct Upload {
    pub name: String,
    /// `None` if it is larger than its route allows.
    pub content: Option<Zeroizing<Vec<u8>>>,
}

impl Browser {
    /// The request without its form.
    pub async fn of(parts: &mut Parts, bundle: &'static Bundle, frame: Arc<dyn Frame>, now_ms: u64) -> Self {
        let segments = RawPathParams::from_request_parts(parts, &()).await;
        let (address, _) = kept::split(parts.uri.path_and_query().map_or("/", |all| all.as_str()));
        Self {
            reader: Reader::of(bundle, &parts.headers, now_ms),
            appearance: Arc::default(),
            portal: parts.extensions.get().cloned(),
            source: source_of(parts),
            caller: parts.extensions.get().cloned(),
            address: protect::local(address).to_owned(),
            is_post: !parts.method.is_safe(),
            query: Values::parse(parts.uri.query().unwrap_or_default().as_bytes()),
            form: Values::default(),
            uploads: Vec::new(),
            segments: segments.iter().flatten().map(|(_, value)| value.to_owned()).collect(),
            referrer: referrer(&parts.headers).filter(|_| !parts.method.is_safe()),
            headers: std::mem::take(&mut parts.headers),
            frame,
        }
    }

    /// Has pages shown as the cluster's settings say.
    pub fn apply(&mut self, appearance: &Arc<Appearance>) {
        self.reader.language = Language::among(&self.headers, appearance);
        self.appearance = appearance.clone();
    }

    /// Reads the form, which may have `upload_bytes` more than usual.
    pub async fn read(&mut self, body: Body, upload_bytes: usize) -> Result<(), Refused> {
        let patience = match upload_bytes {
            0 => quorate_web::limits::BODY,
            _ => limits::UPLOAD,
        };
        let reading = async {
            match multer::parse_boundary(self.header(header::CONTENT_TYPE.as_str())) {
                Ok(boundary) => self.read_parts(body, boundary, upload_bytes).await,
                Err(_) => {
                    let bytes = axum::body::to_bytes(body, limits::FORM_BYTES + upload_bytes).await;
                    self.form = Values::parse(&bytes.map_err(|_| ProblemKind::TooLarge)?);
                    Ok(())
                }
            }
        };
        let read = timeout(patience, reading).await;
        Ok(read.map_err(|_| ProblemKind::RequestTimeout)??)
    }

    async fn read_parts(&mut self, body: Body, boundary: String, upload_bytes: usize) -> Result<(), ProblemKind> {
        let unreadable = |error| match error {
            multer::Error::StreamSizeExceeded { .. } => ProblemKind::TooLarge,
            _ => ProblemKind::Malformed,
        };
        let mut room = limits::FORM_BYTES + upload_bytes;
        let excess = if upload_bytes > 0 { UPLOAD_EXCESS_BYTES } else { 0 };
        let mut parts = multipart::parts(body, boundary, room + excess);
        for _ in 0..limits::FIELDS {
            let Some(mut part) = parts.next_field().await.map_err(unreadable)? else {
                return Ok(());
            };
            let most = part.file_name().map_or(room, |_| upload_bytes.min(room));
            let mut content = Some(Zeroizing::new(Vec::new()));
            while let Some(chunk) = part.chunk().await.map_err(unreadable)? {
                match &mut content {
                    Some(bytes) if bytes.len() + chunk.len() <= most => bytes.extend_from_slice(&chunk),
                    _ => content = None,
                }
            }
            room -= content.as_ref().map_or(0, |bytes| bytes.len());
            let field = part.name().unwrap_or_default();
            match part.file_name().map(str::to_owned) {
                Some(name) if name.is_empty() => {}
                Some(name) => self.uploads.push((field.to_owned(), Upload { name, content })),
                None => self
                    .form
                    .add(field, String::from_utf8_lossy(&content.ok_or(ProblemKind::TooLarge)?)),
            }
        }
        Err(ProblemKind::TooLarge)
    }

    pub fn path(&self) -> &str {
        self.address.split('?').next().unwrap_or_default()
    }

    /// The value of a `{placeholder}` in the path, counted from 0.
    pub fn segment(&self, place: usize) -> &str {
        self.segments.get(place).map_or("", String::as_str)
    }

    pub fn upload(&self, field: &str) -> Option<&Upload> {
        let found = self.uploads.iter().find(|(name, _)| name == field);
        found.map(|(_, upload)| upload)
    }

    /// A header; empty if there is none.
    pub fn header(&self, name: &str) -> &str {
        protect::header_text(&self.headers, name)
    }

    pub fn cookie(&self, name: &str) -> Option<&str> {
        protect::cookie(&self.headers, name)
    }

    pub(crate) fn cookies(&self) -> impl Iterator<Item = (&str, &str)> {
        protect::cookies(&self.headers)
    }

    /// The languages that the visitor can choose.
    pub fn languages(&self) -> Vec<Language> {
        Language::offered(&self.appearance)
    }

    /// Whether htmx asks, to update a part of a page.
    pub fn is_live(&self) -> bool {
        self.headers.contains_key("hx-request")
    }

    /// The last address that the browser can open again: this one, or the page that the form was on.
    pub fn page_address(&self) -> &str {
        if !self.is_post {
            return &self.address;
        }
        let referrer = self.referrer.as_ref();
        protect::local(referrer.map_or("/", |url| &url[Position::BeforePath..Position::AfterQuery]))
    }
}

fn referrer(headers: &HeaderMap) -> Option<Url> {
    let url = Url::parse(kept::split(protect::header_text(headers, "referer")).0).ok()?;
    (url.scheme() == "https").then_some(url)
}

/// The fields of a form or a query, in order. A name may occur several times.
#[derive(Clone, Default)]
pub struct Values(Vec<(String, Zeroizing<String>)>);

impl Values {
    pub fn parse(encoded: &[u8]) -> Self {
        let pairs = form_urlencoded::parse(encoded).take(limits::FIELDS);
        let pairs = pairs.map(|(name, value)| (name.into(), value.into_owned().into()));
        Self(pairs.collect())
    }

    pub fn encoded(&self) -> String {
        form_urlencoded::Serializer::new(String::new())
            .extend_pairs(self.pairs())
            .finish()
    }

    /// The first value, as it was typed; empty if there is none.
    pub fn get(&self, name: &str) -> &str {
        self.all(name).next().unwrap_or_default()
    }

    pub fn has(&self, name: &str) -> bool {
        self.filled(name).is_some()
    }

    /// The first value without spaces at its ends, unless nothing else is left.
    pub fn filled(&self, name: &str) -> Option<&str> {
        Some(self.get(name).trim()).filter(|value| !value.is_empty())
    }

    pub fn all<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> {
        self.pairs()
            .filter(move |(other, _)| *other == name)
            .map(|(_, value)| value)
    }

    pub fn pairs(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }

    pub fn add(&mut self, name: &str, value: impl ToString) {
        self.0.push((name.to_owned(), value.to_string().into()));
    }

    /// The same with another value for this name; an empty one removes it.
    pub fn with(&self, name: &str, value: impl ToString) -> Self {
        let (mut changed, value) = (self.clone(), value.to_string());
        changed.0.retain(|(other, _)| other != name);
        if !value.is_empty() {
            changed.0.push((name.to_owned(), value.into()));
        }
        changed
    }

    /// The same as hidden fields of a form.
    pub fn hidden_fields(&self) -> HiddenFields<'_> {
        HiddenFields(self)
    }

    /// The address of a page with these as its query.
    pub fn at(&self, path: &str) -> String {
        match self.0.is_empty() {
            true => path.to_owned(),
            false => format!("{path}?{}", self.encoded()),
        }
    }
}

/// The address from which a request came.
pub fn source_of(parts: &Parts) -> IpAddr {
    match parts.extensions.get() {
        Some(Peer::Tls(address)) => address.ip(),
        _ => Ipv6Addr::UNSPECIFIED.into(),
    }
}
