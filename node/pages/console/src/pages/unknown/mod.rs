//! The page for an address that the console does not have.

use quorate_message::manual::Help;
use quorate_ui::trouble::page;

use crate::prelude::*;

const HELP: Help = Help::at("docs/guide/operate/console.md#the-menu");

/// Offers a search for the last part of the address, which may be the name of something.
pub(super) async fn show(visit: Visit) -> Outcome {
    let last = visit.path().rsplit('/').find(|part| !part.is_empty());
    let query = Values::parse(format!("q={}", last.unwrap_or_default()).as_bytes());
    let label = t("Search for “{text}”").with("text", query.get("q"));
    let search = Link::new(label, query.at("/search"));
    visit.show(page(&ProblemKind::NotFound.into(), &visit).part(search).help(HELP))
}
