//! A rendered message, in the form in which a peer can send it for this node.

use minicbor::{Decode, Encode};
use quorate_app::detours::Wiped;
use quorate_core::{Appearance, Channel, GatewayId};
use quorate_delivery::{Layout, Message, Secret};

use super::composed;
use crate::texts;

/// Nodes of different releases exchange it, so numbers are never used again and new fields are optional.
#[derive(Encode, Decode)]
pub(super) struct Letter {
    /// The gateways that may carry it.
    #[n(0)]
    pub gateways: Vec<GatewayId>,
    #[n(1)]
    pub channel: Channel,
    #[n(2)]
    pub address: Wiped,
    #[n(3)]
    pub reference: String,
    #[n(4)]
    pub subject: String,
    #[n(5)]
    pub text: Wiped,
    #[n(6)]
    pub code: Wiped,
    /// The names of the user and the application, and the user's language.
    #[n(7)]
    pub context: [String; 3],
    #[n(8)]
    pub layout: Option<LetterLayout>,
}

/// A [`Layout`] without the logo, which every node has.
#[derive(Encode, Decode)]
pub(super) struct LetterLayout {
    #[n(0)]
    language: String,
    #[n(1)]
    organisation: String,
    #[n(2)]
    accent: Option<[u8; 3]>,
    #[n(3)]
    contact: String,
    #[n(4)]
    highlight: Wiped,
    #[n(5)]
    button: Option<String>,
    #[n(6)]
    trusted: String,
}

impl Letter {
    pub fn compose(&self, appearance: &Appearance) -> Result<Message, String> {
        let layout = self.layout.as_ref().map(|it| Layout {
            language: it.language.clone(),
            organisation: it.organisation.clone(),
            logo: texts::logo(appearance),
            accent: it.accent,
            contact: it.contact.clone(),
            highlight: it.highlight.text(),
            button: it.button.clone(),
            trusted: it.trusted.clone(),
        });
        let [user, application, language] = &self.context;
        composed(
            self.channel,
            &self.address.text(),
            &self.reference,
            self.subject.clone(),
            self.text.text(),
        )?
        .with_layout(layout)
        .with_code(Secret::new(self.code.text().as_str()))
        .and_then(|made| made.with_context(user, application, language))
        .map_err(|error| error.to_string())
    }
}

impl From<Layout> for LetterLayout {
    fn from(layout: Layout) -> Self {
        Self {
            language: layout.language,
            organisation: layout.organisation,
            accent: layout.accent,
            contact: layout.contact,
            highlight: Wiped::new(layout.highlight.as_bytes()),
            button: layout.button,
            trusted: layout.trusted,
        }
    }
}
