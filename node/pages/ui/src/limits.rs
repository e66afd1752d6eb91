//! Limits of the page toolkit, and those that the console and the portals share.

use std::time::Duration;

/// Size of a form without files, in bytes: a directory with a chain of certificates takes some tens of kilobytes.
pub(crate) const FORM_BYTES: usize = 256 * 1024;

/// Fields in a form or a query. A page of a list has one for each row.
pub(crate) const FIELDS: usize = 2_000;

/// Time for the body of a form with files, which may come over a slow link.
pub(crate) const UPLOAD: Duration = Duration::from_secs(300);

/// How much of a file that is too large is read and dropped, in bytes. A browser shows no response before it has sent
/// everything.
pub(crate) const UPLOAD_EXCESS_BYTES: usize = 256 * 1024 * 1024;

/// Empty rows at the end of a list in a form. Each appears when the one before it is filled in.
pub(crate) const SPARE_ROWS: usize = 4;

/// Rows of a list in a form: more than any setting takes.
pub const ROWS: usize = 300;

/// How long a browser keeps the sentence for the page after a redirect, in seconds.
pub(crate) const NOTICE_S: u32 = 30;

/// With so few recovery codes left, their owner is warned: there are still some to sign in with.
pub const FEW_RECOVERY_CODES: u32 = 3;

/// How long a browser keeps the choice of a language, in seconds: a year.
pub const LANGUAGE_S: u32 = 365 * 86_400;

/// Bytes of the cookie with a sign-in that waits for a mail link: browsers keep 4,096, with its name.
pub(crate) const KEPT_SIGN_IN_BYTES: usize = 4_000;

/// How long that cookie is kept, in seconds: longer than any link works, so that a late one still leads back.
pub(crate) const KEPT_SIGN_IN_S: u32 = 3_600;

/// How long the device cookie is kept after a sign-in, in seconds: as long as the risk history knows the device.
pub const DEVICE_COOKIE_S: u32 = (quorate_core::limits::RISK_HISTORY_MS / 1_000) as u32;

/// Bytes of the cookies and the address in the redirect to a kept page. By default, nginx accepts 4,096 bytes of
/// response headers, and the other headers need the rest.
pub(crate) const KEPT_REDIRECT_BYTES: usize = 3_200;

/// Bytes of all kept pages of a browser. By default, nginx and Apache accept 8 KiB for all cookies together.
pub(crate) const KEPT_PAGES_BYTES: usize = 5_000;

/// Cookies with kept pages in one browser. Each is unsealed with every request for a page.
pub(crate) const KEPT_COOKIES: usize = 16;

/// Bytes of markup above which a page without a session is not kept, because compressing it takes time.
pub(crate) const KEPT_MARKUP_BYTES: usize = 256 * 1024;

/// Bytes of a word that still fits into a table cell on a phone. A longer one may wrap at its punctuation.
pub(crate) const UNBROKEN_BYTES: usize = 22;

/// Apps that a sentence names before it only counts the rest: about three lines on a phone.
pub const APPS_NAMED: usize = 5;

/// Rows in one piece of a download: some milliseconds of work.
pub const PIECE_ROWS: usize = 1_000;
