//! The URLs of address sources, which are sealed because they often contain a licence key.

use quorate_address::trim_pasted;
use quorate_core::{AddressSourceId, AddressSourceSettings, SealedUrl};
use quorate_message::msg;
use url::Url;

use super::{ConfiguredObjects, Edit};
use crate::ports::{Destination, RedirectedSecret};

impl ConfiguredObjects {
    /// Seals the URL of a source. An empty URL removes the stored one, and None keeps it.
    pub fn set_address_source_url(&self, edit: &mut Edit<AddressSourceId>, url: Option<&str>) {
        match url.map(trim_pasted) {
            None => self.check_redirected(edit, redirected(edit)),
            Some("") => edit.draft.settings.url = None,
            Some(text) => match Url::parse(text) {
                // Anyone on the path of plain HTTP could decide which addresses are trusted.
                Ok(url) if url.scheme() == "https" => {
                    let previous = edit.draft.settings.url.take().map(|it| it.sealed).unwrap_or_default();
                    edit.draft.settings.url = Some(SealedUrl {
                        host: url.host_str().unwrap_or_default().into(),
                        sealed: self.reseal(edit, &previous, url.as_str().as_bytes()),
                    });
                }
                _ => edit.draft.errors.add("url", msg::is_invalid(), msg::use_web_url()),
            },
        }
    }
}

/// The proxy is not part of the destination: it only tunnels a TLS connection that is verified with these CAs.
fn redirected(edit: &Edit<AddressSourceId>) -> Option<RedirectedSecret> {
    let destination =
        |source: &AddressSourceSettings| Destination::new([("ca_pem", source.ca_pem.as_deref().unwrap_or_default())]);
    let previous = edit.previous().filter(|_| edit.draft.settings.url.is_some())?;
    RedirectedSecret::find("url", &destination(previous), &destination(&edit.draft.settings))
}
