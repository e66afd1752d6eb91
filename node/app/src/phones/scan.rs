//! QR codes of logins: the link in them, and the phone that scans one.

use data_encoding::BASE64URL_NOPAD;
use quorate_core::command::QueueCode;
use quorate_core::login::QrOffer;
use quorate_core::phone::Shown;
use quorate_core::{Asker, Command, State, Token};
use quorate_seal::{Aad, Field, KeyRing};

use super::{PhoneRefused, Phones};
use crate::ports::{Entropy, random};

const OFFER: Aad = Aad {
    field: Field::QrOffer,
    record: 0,
};

/// The link that a login's QR code stands for. A camera opens the app with it; no server's log sees the fragment.
pub(crate) fn qr_link(state: &State, keys: &KeyRing, entropy: &dyn Entropy, offer: &QrOffer) -> String {
    let plain = minicbor::to_vec(offer).expect("invariant: writing to memory does not fail");
    let code = BASE64URL_NOPAD.encode(&keys.seal(random(entropy), OFFER, &plain));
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
        let offer = self.open_offer(code).ok_or(PhoneRefused::Over)?;
        if !self.replica.state().user(phone.user).is_some_and(|it| offer.is_for(it)) {
            return Err(PhoneRefused::OfAnother);
        }
        let (request, new) = (QrOffer::request(offer.conversation), self.courier.question());
        let command = Command::QueueCode(QueueCode {
            request,
            asker: Asker::Scan(offer),
            token: phone.id,
            token_revision: phone.revision,
            code: new.id,
            verifier: new.verifier,
            prefix: None,
            chosen: false,
            node: self.node,
        });
        self.submit(&command).await?;
        let first = *self.replica.state().dispatch(request).ok_or(PhoneRefused::Over)?;
        if first.token != phone.id {
            return Err(PhoneRefused::OfAnother);
        }
        let shown = self.open_question(phone).filter(|shown| shown.question == first.code);
        shown.ok_or(PhoneRefused::Over)
    }

    fn open_offer(&self, code: &str) -> Option<QrOffer> {
        let sealed = BASE64URL_NOPAD.decode(code.as_bytes()).ok()?;
        minicbor::decode(&self.keys.open(OFFER, &sealed).ok()?).ok()
    }
}
