//! How a new secret reaches an app: by QR code, link or text. A phone cannot scan its own screen, so it gets the link
//! first.

use zeroize::Zeroizing;

use crate::parts::QrCode;
use crate::prelude::*;

/// The lead of a page with [`of_key`].
pub const INSTRUCTIONS: Text = t("Add your account to the app, then enter the code that it shows.");

#[derive(Template)]
#[template(path = "handover/handover.html")]
struct Handover {
    link: Zeroizing<String>,
    as_text: Shown,
}

/// For any app that shows codes.
pub fn of_key(uri: &str, base32: &str) -> Html {
    let fours = Vec::from_iter(base32.as_bytes().chunks(4).map(String::from_utf8_lossy));
    let as_text = Shown::new(t("Or enter this key in the app"), &Zeroizing::new(fours.join(" ")));
    let apps = t("No app yet? Install Google Authenticator, Microsoft Authenticator, 2FAS or FreeOTP.");
    apps.within("muted small").and(of_link(uri, as_text))
}

pub fn of_link(link: &str, as_text: Shown) -> Html {
    let link = link.to_owned().into();
    Html::of(Handover { link, as_text })
}
