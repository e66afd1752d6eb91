//! Turns a stored proxy into one that connections can use.

use quorate_core::HttpProxy;
use quorate_outbound::{Content, Proxy};
use quorate_seal::{Aad, Field, KeyRing};

/// On a sealed node, the password is empty. Requests then fail, and do not bypass the proxy.
pub fn open_proxy(keys: &KeyRing, stored: Option<&HttpProxy>) -> Option<Proxy> {
    let (stored, field) = (stored?, Field::ProxyPassword);
    let account = stored.account.as_deref().map(|(user, sealed)| {
        let password = keys.open(Aad { field, record: 0 }, sealed.as_bytes());
        (user.clone(), Content::Text(password.unwrap_or_default()))
    });
    let server = stored.server.to_string();
    Some(Proxy { server, account })
}
