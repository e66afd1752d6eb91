//! Reads the proxy of any request, and seals its password.

use quorate_address::ProxyAddress;
use quorate_core::{Configured, HttpProxy, Settings};
use quorate_message::{FieldError, msg};
use quorate_seal::Field;

use super::{ConfiguredObjects, Edit};

/// The fields `proxy` and `proxy_password` of a request.
#[derive(Clone, Copy)]
pub struct TypedProxy<'a> {
    /// `None` keeps the stored proxy, and a blank text removes it.
    pub address: Option<&'a str>,
    /// An empty one keeps the stored password, but only for the same server and user.
    pub password: &'a str,
}

impl ConfiguredObjects {
    /// The proxy that an object has after a request. If that is invalid, the edit gets an error.
    pub fn proxy_after<Id: Configured>(&self, edit: &mut Edit<Id>, typed: TypedProxy<'_>) -> Option<HttpProxy> {
        let stored = edit.previous().and_then(|it| it.settings.proxy()).cloned();
        let read = self.read_proxy(stored.as_ref(), typed, !edit.is_preview);
        read.unwrap_or_else(|errors| {
            edit.draft.errors.extend(errors);
            stored
        })
    }

    /// The proxy that replaces a stored one. With `may_compare`, an unchanged password keeps its bytes, which a preview
    /// must not reveal.
    ///
    /// # Errors
    /// The invalid fields. No error repeats the address, which may contain a password.
    pub fn read_proxy(
        &self,
        stored: Option<&HttpProxy>,
        typed: TypedProxy<'_>,
        may_compare: bool,
    ) -> Result<Option<HttpProxy>, Vec<FieldError>> {
        let invalid = || vec![FieldError::new("proxy", msg::is_invalid(), msg::use_proxy_address())];
        let shown = stored.map(HttpProxy::to_string).unwrap_or_default();
        let address = typed.address.unwrap_or(&shown).trim();
        if typed.password.is_empty() && (address.is_empty() || address == shown) {
            return Ok(stored.filter(|_| !address.is_empty()).cloned());
        }
        let ProxyAddress { server, user } = ProxyAddress::parse(address).ok_or_else(invalid)?;
        let mut proxy = HttpProxy::from(server.as_str());
        let Some(user) = user else {
            return match typed.password {
                "" => Ok(Some(proxy)),
                _ => Err(vec![FieldError::new(
                    "proxy",
                    msg::is_invalid(),
                    msg::use_format_of("USER@HOST:PORT"),
                )]),
            };
        };
        let previous = stored.and_then(HttpProxy::password);
        let password = match (typed.password, previous) {
            ("", Some(kept)) if shown == format!("{user}@{server}") => kept.clone(),
            ("", _) => {
                let hint = previous.map(|_| msg::enter_secret_again());
                return Err(vec![FieldError::new("proxy_password", msg::is_missing(), hint)]);
            }
            (new, _) => {
                let previous = previous.filter(|_| may_compare);
                self.submitter.reseal(Field::ProxyPassword, 0, previous, new.as_bytes())
            }
        };
        proxy.account = Some(Box::new((user, password)));
        Ok(Some(proxy))
    }
}
