//! QR codes of logins: the link in them, and the phone that scans one.

use quorate_core::command::QueueCode;
use quorate_core::login::QrOffer;
use quorate_core::phone::Shown;
use quorate_core::{CodeRequester, Command, State, Token};
use quorate_seal::{Aad, Field};

use super::{PhoneRefused, Phones};
use crate::ports::{Deps, aad};

const OFFER: Aad = aad(Field::QrOffer, 0);

/// The link that a login's QR code stands for. A camera opens the app with it; no server's log sees the fragment.
pub(crate) fn qr_link(state: &State, deps: &Deps, offer: &QrOffer) -> String {
    let code = deps.seal_text(OFFER, offer);
    let portal = state.portal_of(offer.client).or_else(|| state.first_portal());
    let app = portal.map(|portal| format!("{}/app#", portal.url));
    format!("{}quorate-login:{code}", app.unwrap_or_default())
}

impl Phones {
    /// Asks a phone about the login whose code it has scanned. The same phone can repeat that until it has answered.
    ///
    /// # Errors
    /// [`PhoneRefused`].
    pub async fn scan(&self, phone: &Token, code: &str) -> Result<Shown, PhoneRefused> {
        let offer: QrOffer = self.deps.open_text(OFFER, code).ok_or(PhoneRefused::Over)?;
        if !self.deps.state().user(phone.user).is_some_and(|it| offer.is_for(it)) {
            return Err(PhoneRefused::OfAnother);
        }
        let (request, new) = (QrOffer::request(offer.conversation), self.courier.question());
        let command = Command::QueueCode(QueueCode {
            request,
            asker: CodeRequester::Scan(offer),
            token: phone.id,
            token_revision: phone.revision,
            code: new.id,
            verifier: new.verifier,
            prefix: None,
            chosen: false,
            other_phones: None,
            node: self.deps.node,
        });
        self.submit(&command).await?;
        let first = *self.deps.state().dispatch(request).ok_or(PhoneRefused::Over)?;
        if first.token != phone.id {
            return Err(PhoneRefused::OfAnother);
        }
        let shown = self.open_question(phone).filter(|shown| shown.question == first.code);
        shown.ok_or(PhoneRefused::Over)
    }
}
