//! Repairs settings that were typed or pasted, before they are checked and stored.

use quorate_address::{MailAddress, ProxyAddress, list, trim_pasted, url, without_plus};
use quorate_outbound::host_and_port;

use super::{Gateway, HttpAuthentication, Kind, OAuth2, Proxy, Smtp, SmtpAuthentication, Token, Trust, smpp};

/// The port of mail submission (RFC 6409), which forms send if their port field is empty.
const SUBMISSION_PORT: u16 = 587;

impl Gateway {
    /// Repairs what is unambiguous: a URL without a scheme, `host:port` as a host, `Name <address>` as the sender, and
    /// `+49` as a country code. Everything else is left for [`Gateway::check`] to report.
    pub fn repair(&mut self) {
        self.country_codes = list::flattened(&self.country_codes, list::entries);
        self.mail_domains = list::flattened(&self.mail_domains, list::entries);
        for code in &mut self.country_codes {
            *code = without_plus(code).to_owned();
        }
        for domain in &mut self.mail_domains {
            *domain = trim_pasted(domain).trim_start_matches('@').to_owned();
        }
        match &mut self.kind {
            Kind::Smtp(smtp) => repair_smtp(smtp),
            Kind::Smpp(centre) => {
                repair_trust(&mut centre.trust);
                for server in &mut centre.servers {
                    repair_host(&mut server.host, &mut server.port, "smpp", smpp::port());
                }
            }
            Kind::Http(http) => {
                repair_trust(&mut http.trust);
                repair_endpoint(&mut http.url, http.proxy.as_mut());
                if let HttpAuthentication::OAuth2(oauth2) = &mut http.authentication {
                    repair_oauth2(oauth2);
                }
            }
            Kind::Console => {}
        }
    }
}

fn repair_smtp(smtp: &mut Smtp) {
    smtp.pins = list::flattened(&smtp.pins, list::entries);
    repair_trust(&mut smtp.trust);
    for server in &mut smtp.servers {
        repair_host(&mut server.host, &mut server.port, "smtp", SUBMISSION_PORT);
    }
    if let Ok((name, address)) = MailAddress::parse_with_name(&smtp.from) {
        if !name.is_empty() {
            smtp.from_name = name.to_owned();
        }
        smtp.from = address.as_str().to_owned();
    }
    if let Ok(address) = MailAddress::parse(&smtp.reply_to) {
        smtp.reply_to = address.as_str().to_owned();
    }
    if let SmtpAuthentication::Xoauth2 {
        token: Token::OAuth2(oauth2),
        ..
    } = &mut smtp.authentication
    {
        repair_oauth2(oauth2);
    }
}

fn repair_oauth2(oauth2: &mut OAuth2) {
    repair_trust(&mut oauth2.trust);
    repair_endpoint(&mut oauth2.token_url, oauth2.proxy.as_mut());
}

fn repair_trust(trust: &mut Trust) {
    if let Ok(pem) = quorate_pem::storable_certificates(&trust.ca_pem) {
        trust.ca_pem = pem;
    }
}

fn repair_endpoint(address: &mut String, proxy: Option<&mut Proxy>) {
    *address = url::web(address);
    if let Some(proxy) = proxy {
        if let Some(typed) = ProxyAddress::parse(&proxy.host)
            && let Some(user) = typed.user
            && (proxy.user.is_empty() || proxy.user == user)
        {
            (proxy.host, proxy.user) = (typed.server, user);
        }
        repair_host(&mut proxy.host, &mut proxy.port, "http", 0);
    }
}

/// Moves a port that was typed with the host into its own field, unless that field asks for a different one.
fn repair_host(host: &mut String, port: &mut u16, scheme: &str, default_port: u16) {
    let typed = url::server(host, scheme);
    let Some((name, typed_port)) = host_and_port(&typed) else {
        return;
    };
    let typed_port = typed_port.unwrap_or(*port);
    if [0, default_port, typed_port].contains(port) {
        (*host, *port) = (name.to_owned(), typed_port);
    }
}
