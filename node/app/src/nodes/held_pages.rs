//! Sealed pages of the console that are too large for a cookie, held for Back and reload.
//!
//! A page stays in the memory of the node that wrote it, and any other node fetches it from there. If that node stops,
//! the page is gone, as if it had expired.

use std::collections::VecDeque;

use parking_lot::Mutex;
use quorate_core::SessionId;

use super::{NodeRequest, Nodes};
use crate::limits;

/// This node's pages, the newest first, each with its session and ID.
#[derive(Default)]
pub struct HeldPages(Mutex<VecDeque<(SessionId, u32, String)>>);

impl HeldPages {
    /// Adds a page. The oldest pages make room for it.
    pub fn hold(&self, session: SessionId, id: u32, sealed: String) {
        let (mut pages, mut bytes) = (self.0.lock(), 0);
        pages.push_front((session, id, sealed));
        pages.retain(|(.., sealed)| {
            bytes += sealed.len();
            bytes <= limits::HELD_PAGES_BYTES
        });
    }

    pub(super) fn find(&self, session: SessionId, id: u32) -> Option<String> {
        let pages = self.0.lock();
        let found = pages.iter().find(|page| (page.0, page.1) == (session, id));
        found.map(|(.., sealed)| sealed.clone())
    }
}

impl Nodes {
    /// A page of this session, from whichever node holds it.
    pub async fn held_page(&self, session: SessionId, id: u32) -> Option<String> {
        if let Some(sealed) = self.pages.find(session, id) {
            return Some(sealed);
        }
        let answers = self
            .ask_all::<Option<String>>(|| NodeRequest::HeldPage(session, id))
            .await;
        answers.into_iter().find_map(Option::flatten)
    }
}
