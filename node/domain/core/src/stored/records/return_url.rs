//! Where the login page may send a browser with its answer. Addresses are compared as whole texts, never by a prefix
//! or a pattern (RFC 9700, section 4.1.3).

use quorate_message::msg;

use crate::{
    limits,
    stored::{
        configured::{ClientSettings, PortalId},
        records::host_of,
        state::State,
        violation::Violations,
    },
    values::outcome::Field,
};

impl ClientSettings {
    /// Whether it is a web application whose users sign in at the login page.
    pub fn has_login_page(&self) -> bool {
        self.return_urls.is_some() || self.federation.is_some()
    }

    /// The portal whose single sign-on sessions it uses, if it uses any.
    pub fn sso_portal(&self) -> Option<PortalId> {
        self.portal
            .filter(|_| self.single_sign_on && self.has_login_page() && !self.checks_password())
    }

    /// Its return addresses.
    pub fn returns(&self) -> impl Iterator<Item = &str> {
        self.return_urls.iter().flatten().map(|url| &**url)
    }

    pub(crate) fn check_return_urls(&self, state: &State, found: &mut Violations) {
        if state.login_portal(self).is_none() && self.has_login_page() {
            let field = Field::Urls.named("portal");
            found.add(field, msg::does_not_exist(), msg::create_portal_first());
        }
        let Some(urls) = &self.return_urls else { return };
        let (field, most) = (Field::Urls.named("return_urls"), limits::RETURN_URLS);
        if !self.is_of_api() {
            let problem = match self.ldap {
                Some(_) => msg::is_not_for_ldap(),
                None => msg::is_not_for_radius(),
            };
            found.add(field.clone(), problem, msg::create_another_client());
        }
        if !(1..=most).contains(&urls.len()) {
            found.add(field, msg::has_too_many_entries(), msg::use_at_most(most));
        }
        for (place, url) in urls.iter().take(most).enumerate() {
            if !is_return_url(url) {
                let field = Field::Urls.named(format!("return_urls[{place}]"));
                found.add(field, msg::is_invalid(), msg::use_return_url());
            }
        }
    }
}

fn is_return_url(url: &str) -> bool {
    let Some((start, _)) = url.match_indices('/').nth(2) else {
        return false;
    };
    let (origin, path) = url.split_at(start);
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"/-._~%".contains(&byte);
    // Browsers leave out the usual port, so no proxy would ever name such an address.
    let is_origin = host_of(origin).is_some() && !origin.ends_with(":443");
    url.len() <= limits::RETURN_URL_BYTES && is_origin && path.bytes().all(is_plain)
}
