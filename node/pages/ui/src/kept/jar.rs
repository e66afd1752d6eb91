//! The cookies with a browser's kept pages. Every request carries them, so the oldest make room for a new one.

use zeroize::Zeroizing;

use super::Entry;
use crate::prelude::*;
use crate::{limits, protect};

const PREFIX: &str = "page-";

pub(super) struct Jar {
    /// The IDs of all cookies that came with the request.
    presented: Vec<u32>,
    /// Those that stay, the newest first.
    wanted: Vec<Cookie>,
}

struct Cookie {
    id: u32,
    age_ms: u64,
    sealed_bytes: usize,
    entry: Zeroizing<Vec<u8>>,
}

impl Jar {
    pub(super) fn of(services: &Services, browser: &Browser) -> Self {
        let with_id = |(name, sealed): (&str, _)| Some((name.strip_prefix(PREFIX)?.parse().ok()?, sealed));
        let cookies = Vec::from_iter(browser.cookies().filter_map(with_id).take(limits::KEPT_COOKIES));
        let open = |&(id, sealed): &(u32, &str)| {
            let (age_ms, entry) = services.sessions.open_page(browser.client(), sealed)?;
            Some(Cookie {
                id,
                age_ms,
                sealed_bytes: sealed.len(),
                entry,
            })
        };
        let mut wanted = Vec::from_iter(cookies.iter().filter_map(open));
        wanted.sort_by_key(|cookie| cookie.age_ms);
        let presented = cookies.iter().map(|(id, _)| *id).collect();
        Self { presented, wanted }
    }

    pub(super) fn has(&self, id: u32) -> bool {
        self.wanted.iter().any(|cookie| cookie.id == id)
    }

    pub(super) fn entry(&self, id: u32) -> Option<Entry> {
        Entry::unpack(&self.wanted.iter().find(|cookie| cookie.id == id)?.entry)
    }

    pub(super) fn remove(&mut self, id: u32) {
        self.wanted.retain(|cookie| cookie.id != id);
    }

    pub(super) fn clear(&mut self) {
        self.wanted.clear();
    }

    /// The cookie has no lifetime of its own, so that it ends with the browser.
    pub(super) fn insert(&mut self, id: u32, sealed: &str, response: &mut Response) {
        protect::set_cookie(response, &format!("{PREFIX}{id}"), sealed, None);
        self.wanted.truncate(limits::KEPT_COOKIES - 1);
        let mut bytes = sealed.len();
        self.wanted.retain(|cookie| {
            bytes += cookie.sealed_bytes;
            bytes <= limits::KEPT_PAGES_BYTES
        });
    }

    /// Has the browser delete what has expired or was removed, unless the response replaces it.
    pub(super) fn remove_unwanted(&self, response: &mut Response) {
        for id in self.presented.iter().filter(|id| !self.has(**id)) {
            protect::set_cookie(response, &format!("{PREFIX}{id}"), "", Some(0));
        }
    }
}
