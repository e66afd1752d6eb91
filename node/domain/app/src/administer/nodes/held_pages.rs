//! Pages that are too large for a cookie, held for Back and reload.
//!
//! A page stays in the memory of the node that wrote it, and any other node fetches it from there. If that node stops,
//! the page is gone, as if it had expired.

use std::collections::VecDeque;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use quorate_core::{Level, NodeId};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{NodeRequest, Nodes};
use crate::limits;

/// Identifies a held page. It cannot be guessed.
pub type PageKey = [u8; 16];

/// Who a page is for. Each audience has its own room, so that outsiders cannot displace the pages of administrators.
#[derive(Clone, Copy)]
pub enum PageAudience {
    Staff,
    Public,
}

/// This node's pages for each audience, the oldest first.
#[derive(Default)]
pub struct HeldPages(Mutex<[VecDeque<HeldPage>; 2]>);

struct HeldPage {
    key: PageKey,
    since: Instant,
    content: Zeroizing<String>,
}

impl HeldPages {
    /// Adds a page, for which the oldest pages make room. Returns false if it does not fit.
    #[must_use]
    pub fn hold(&self, audience: PageAudience, key: PageKey, content: String) -> bool {
        let (content, since) = (Zeroizing::new(content), Instant::now());
        let most = match audience {
            PageAudience::Staff => limits::HELD_STAFF_PAGE_BYTES,
            PageAudience::Public => limits::HELD_PUBLIC_PAGE_BYTES,
        };
        if content.len() > most {
            return false;
        }
        let pages = &mut self.current()[audience as usize];
        let mut bytes = content.len() + pages.iter().map(|page| page.content.len()).sum::<usize>();
        while bytes > limits::HELD_PAGES_BYTES {
            let Some(oldest) = pages.front().filter(|it| it.since.elapsed() >= limits::HELD_PAGE_GRACE) else {
                return false;
            };
            bytes -= oldest.content.len();
            pages.pop_front();
        }
        pages.push_back(HeldPage { key, since, content });
        true
    }

    /// The content of a page, unless it has expired.
    pub fn find(&self, key: PageKey) -> Option<String> {
        let pages = self.current();
        let page = pages.iter().flatten().find(|page| page.key == key)?;
        Some(page.content.to_string())
    }

    /// Frees the pages that have expired, and returns the others.
    fn current(&self) -> MutexGuard<'_, [VecDeque<HeldPage>; 2]> {
        let mut all = self.0.lock();
        for pages in all.iter_mut() {
            pages.retain(|page| page.since.elapsed() < Duration::from_millis(limits::KEPT_PAGE_MS));
        }
        all
    }
}

impl Nodes {
    /// A page from the node that holds it.
    pub async fn held_page(&self, node: NodeId, key: PageKey) -> Option<String> {
        let deadline = Instant::now() + limits::HELD_PAGE_DEADLINE;
        self.ask::<Option<String>>(node, NodeRequest::HeldPage(key), deadline)
            .await?
    }

    /// Whether every running node can show a kept page. Release 0.2 and earlier cannot.
    #[must_use]
    pub fn all_show_kept_pages(&self) -> bool {
        let serving = || self.replica.status().members.into_iter().filter(|it| !it.witness);
        self.replica.state().level() >= Level::THIRD
            || serving().filter_map(|it| it.release).all(|it| it.level >= Level::THIRD)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_flood_displaces_neither_new_pages_nor_those_of_staff() {
        let pages = HeldPages::default();
        let hold = |audience, key| pages.hold(audience, [key; 16], "x".repeat(limits::HELD_PUBLIC_PAGE_BYTES));
        assert!(hold(PageAudience::Staff, 0) && hold(PageAudience::Public, 1));
        for _ in 1..limits::HELD_PAGES_BYTES / limits::HELD_PUBLIC_PAGE_BYTES {
            assert!(hold(PageAudience::Public, 2));
        }
        assert!(!hold(PageAudience::Public, 3) && pages.find([1; 16]).is_some());
        tokio::time::advance(limits::HELD_PAGE_GRACE).await;
        assert!(hold(PageAudience::Public, 3) && pages.find([1; 16]).is_none());
        assert!(pages.find([0; 16]).is_some());
        tokio::time::advance(Duration::from_millis(limits::KEPT_PAGE_MS)).await;
        assert!(pages.find([0; 16]).is_none() && pages.0.lock().iter().all(VecDeque::is_empty));
    }
}
