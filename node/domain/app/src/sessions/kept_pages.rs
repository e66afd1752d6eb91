//! Seals the pages that a browser keeps for Back and reload, and the changes that wait in a form.

use minicbor::bytes::{ByteSlice, ByteVec};
use quorate_core::{ClientId, UserId};
use quorate_seal::Field;
use zeroize::Zeroizing;

use super::Sessions;
use crate::limits;
use crate::ports::aad;

impl Sessions {
    /// A new ID for a page, and no secret.
    #[must_use]
    pub fn new_page_id(&self) -> u32 {
        u32::from_be_bytes(self.deps.random())
    }

    /// A page of this client's console or portal, as the value of a cookie.
    #[must_use]
    pub fn seal_page(&self, client: ClientId, page: &[u8]) -> String {
        let content = (self.now_ms(), <&ByteSlice>::from(page));
        self.deps.seal_text(aad(Field::KeptPage, client.0), &content)
    }

    /// The page's age in ms and its content, unless it has expired.
    #[must_use]
    pub fn open_page(&self, client: ClientId, text: &str) -> Option<(u64, Zeroizing<Vec<u8>>)> {
        let (sealed_ms, page): (u64, ByteVec) = self.deps.open_text(aad(Field::KeptPage, client.0), text)?;
        let (age_ms, page) = (self.now_ms().abs_diff(sealed_ms), Zeroizing::new(page.into()));
        (age_ms < limits::KEPT_PAGE_MS).then_some((age_ms, page))
    }

    /// A change that may contain secrets, as the value of a hidden field. It opens only for this user.
    #[must_use]
    pub fn seal_draft(&self, user: UserId, draft: &[u8]) -> String {
        let content = (self.now_ms(), <&ByteSlice>::from(draft));
        self.deps.seal_text(aad(Field::Draft, user.0), &content)
    }

    /// The change, unless its form has expired.
    #[must_use]
    pub fn open_draft(&self, user: UserId, text: &str) -> Option<Zeroizing<Vec<u8>>> {
        let (sealed_ms, draft): (u64, ByteVec) = self.deps.open_text(aad(Field::Draft, user.0), text)?;
        (self.now_ms().abs_diff(sealed_ms) < limits::FORM_MS).then_some(Zeroizing::new(draft.into()))
    }
}
