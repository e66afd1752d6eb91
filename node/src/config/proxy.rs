//! The HTTP proxy of any section.

use quorate_address::ProxyAddress;
use quorate_outbound::{Content, Proxy};

use super::section::Section;

impl Section<'_, '_> {
    pub(super) fn proxy(&mut self, key: &'static str, password_key: &'static str) -> Option<Proxy> {
        let typed = self.text(key, "proxy.example.org:3128");
        let file = self.path(password_key, "/etc/quorate/proxy.password");
        let proxy = typed.as_deref().and_then(ProxyAddress::parse);
        if typed.is_some() && proxy.is_none() {
            let right = format!("write {key} = \"proxy.example.org:3128\"; a password belongs in {password_key}");
            self.complain(key, "is not [USER@]HOST:PORT", right);
        } else if proxy.as_ref().is_some_and(|it| it.user.is_some()) != self.has(password_key) {
            let right = format!("write both {key} = \"USER@HOST:PORT\" and {password_key}");
            self.complain(key, "needs both a user and a password, or neither", right);
        }
        let ProxyAddress { server, user } = proxy?;
        let account = user.zip(file.map(Content::File));
        Some(Proxy { server, account })
    }
}
