//! Settings of a syslog server, as plain data.

use std::path::PathBuf;

use quorate_message::{FieldError, Message, msg};

use super::Facility;
use crate::problem::none_of;
use crate::{Pem, limits};

/// One syslog server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerSettings {
    /// `HOST:PORT`. A name is resolved for every connection.
    pub address: String,
    /// The transport protocol.
    pub transport: Transport,
    /// One facility for all records; by default it depends on the kind of record.
    pub facility: Option<Facility>,
    /// TLS: the CA that must have signed the server's certificate, PEM.
    pub ca: Option<PathBuf>,
    /// TLS: the name in the server's certificate, if it differs from the host in `address`.
    pub server_name: Option<String>,
    /// TLS: this node's certificate chain, PEM, for servers that require client certificates.
    pub certificate: Option<PathBuf>,
    /// TLS: the key of that certificate, PEM.
    pub key: Option<PathBuf>,
    /// TLS: replaces the three files.
    pub pem: Option<Pem>,
    /// Capacity of the queue, in messages.
    pub queue: usize,
}

/// How messages are transported.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumIter)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Transport {
    /// One datagram per message (RFC 5426); losses go unnoticed.
    Udp,
    /// An unencrypted stream with octet counting (RFC 6587 §3.4.1).
    Tcp,
    /// The same over TLS (RFC 5425).
    Tls,
}

impl Transport {
    pub(super) fn is_stream(self) -> bool {
        self != Transport::Udp
    }
}

impl ServerSettings {
    /// A server at `HOST:PORT`, with defaults for the rest.
    #[must_use]
    pub fn to(address: &str, transport: Transport) -> Self {
        ServerSettings {
            address: address.to_owned(),
            transport,
            facility: None,
            ca: None,
            server_name: None,
            certificate: None,
            key: None,
            pem: None,
            queue: limits::QUEUE,
        }
    }

    /// Checks the values, individually and in combination. Files are only read when they are used.
    ///
    /// # Errors
    /// All invalid fields.
    pub fn check(&self) -> Result<(), Vec<FieldError>> {
        let mut problems = Vec::new();
        let mut complain = |field: &str, problem, hint: Message| problems.push(FieldError::new(field, problem, hint));
        if self.host_and_port().is_none() {
            complain(
                "address",
                msg::syslog_address_malformed(&self.address),
                msg::write_syslog_address(),
            );
        }
        let (least, most, default) = (limits::QUEUE_MIN, limits::QUEUE_MAX, limits::QUEUE);
        if !(least..=most).contains(&self.queue) {
            let hint = msg::write_syslog_queue(least, most, default);
            complain("queue", msg::number_out_of_range(self.queue), hint);
        }
        self.check_tls(complain);
        none_of(problems)
    }

    fn check_tls(&self, mut complain: impl FnMut(&str, Message, Message)) {
        if self.transport != Transport::Tls {
            let used = [
                ("ca", self.ca.is_some()),
                ("server_name", self.server_name.is_some()),
                ("certificate", self.certificate.is_some()),
                ("key", self.key.is_some()),
            ];
            for (field, _) in used.into_iter().filter(|(_, used)| *used) {
                let problem = msg::has_no_effect_with("transport", self.transport.into_str());
                complain(field, problem, msg::write_tls_or_remove_line());
            }
        } else if self.ca.is_none() && self.pem.is_none() {
            complain("ca", msg::syslog_ca_missing(), msg::write_syslog_ca());
        }
        match (&self.certificate, &self.key) {
            (Some(_), None) => complain(
                "certificate",
                msg::needs_key(),
                msg::add_or_remove("key", "certificate"),
            ),
            (None, Some(_)) => complain(
                "key",
                msg::needs_certificate(),
                msg::add_or_remove("certificate", "key"),
            ),
            _ => {}
        }
        if let Some(name) = &self.server_name
            && !quorate_outbound::is_server_name(name)
        {
            complain(
                "server_name",
                msg::syslog_server_name_invalid(name),
                msg::write_name_or_address(),
            );
        }
    }

    pub(super) fn host_and_port(&self) -> Option<(&str, u16)> {
        let (host, port) = quorate_outbound::host_and_port(&self.address)?;
        Some((host, port?))
    }

    /// The name expected in the server's certificate.
    pub(super) fn certified_name(&self) -> &str {
        let host = self.host_and_port().map_or(self.address.as_str(), |(host, _)| host);
        self.server_name.as_deref().unwrap_or(host)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fields(settings: &ServerSettings) -> Vec<String> {
        let problems = settings.check().err().unwrap_or_default();
        problems.into_iter().map(|problem| problem.field).collect()
    }

    #[test]
    fn every_wrong_field_is_named() {
        let right = ServerSettings::to("logs.example.org:514", Transport::Tcp);
        assert_eq!(right.check(), Ok(()));
        let tls = ServerSettings::to("logs.example.org:6514", Transport::Tls);
        assert_eq!(fields(&tls), ["ca"]);
        let wrong = ServerSettings {
            address: "logs".to_owned(),
            transport: Transport::Udp,
            ca: Some("/ca.pem".into()),
            server_name: Some("not a name".to_owned()),
            certificate: Some("/c.pem".into()),
            queue: 0,
            ..right
        };
        let wanted = "address queue ca server_name certificate certificate server_name";
        assert_eq!(fields(&wrong).join(" "), wanted);
    }
}
