//! What a sample application remembers about browsers.

use std::collections::VecDeque;

use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Redirect, Response};
use data_encoding::HEXLOWER;
use parking_lot::Mutex;

use crate::limits;

/// Values under random keys. When it is full, the oldest one is forgotten.
pub struct Store<T>(Mutex<VecDeque<(String, T)>>);

impl<T: Clone> Store<T> {
    pub fn new() -> Self {
        Self(Mutex::default())
    }

    pub fn add(&self, value: T) -> String {
        let (key, mut all) = (random_text(), self.0.lock());
        all.push_front((key.clone(), value));
        all.truncate(limits::SAMPLE_SESSIONS);
        key
    }

    pub fn find(&self, key: &str) -> Option<T> {
        self.0
            .lock()
            .iter()
            .find(|(other, _)| other == key)
            .map(|(_, value)| value.clone())
    }

    pub fn take(&self, key: &str) -> Option<T> {
        let mut all = self.0.lock();
        let place = all.iter().position(|(other, _)| other == key)?;
        all.remove(place).map(|(_, value)| value)
    }

    pub fn remove_if(&self, has_ended: impl Fn(&T) -> bool) {
        self.0.lock().retain(|(_, value)| !has_ended(value));
    }
}

/// Valid as a PKCE verifier and as an XML ID.
pub fn random_text() -> String {
    format!("_{}", HEXLOWER.encode(&quorate_member::random::<24>()))
}

/// The key in the browser's cookie; empty if it has none.
pub fn cookie(headers: &HeaderMap) -> &str {
    let all = headers
        .get(header::COOKIE)
        .and_then(|all| all.to_str().ok())
        .unwrap_or_default();
    all.split("; ")
        .find_map(|pair| pair.strip_prefix("quorate-sample="))
        .unwrap_or_default()
}

/// Sets the cookie of the application at `home`, and redirects.
pub fn redirect_with_cookie(to: &str, home: &str, key: &str) -> Response {
    let cookie = format!("quorate-sample={key}; Path={home}; HttpOnly; SameSite=Lax");
    ([(header::SET_COOKIE, cookie)], Redirect::to(to)).into_response()
}
