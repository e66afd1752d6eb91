//! Settings of an SMPP gateway.

use std::time::Duration;

use quorate_address::limits::PHONE_DIGITS;
use quorate_message::msg;
use serde::{Deserialize, Serialize};

use super::{Trust, check_host, check_secret, yes};
use crate::{
    connect::tls,
    limits::{
        SERVERS, SMPP_PASSWORD_BYTES, SMPP_SENDER_CHARS, SMPP_SESSIONS_MAX, SMPP_SYSTEM_ID_BYTES,
        SMPP_SYSTEM_TYPE_BYTES,
    },
    problem::Checker,
    secret::{Secret, omit},
    smpp::SmppEngine,
};

/// An SMPP 3.4 message centre: servers that share one account, and the format of messages.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Smpp {
    /// Servers, in the order in which they are tried.
    pub servers: Vec<SmppServer>,
    /// The account's `system_id`.
    pub system_id: String,
    /// The account's password; at most eight characters (SMPP 3.4 section 5.2.2).
    #[serde(default, serialize_with = "omit")]
    pub password: Secret,
    /// The `system_type` that some servers require; empty for most.
    #[serde(default)]
    pub system_type: String,
    /// Whether the password may be sent without TLS.
    #[serde(default)]
    pub allow_clear_authentication: bool,
    /// The sender.
    #[serde(default)]
    pub sender: SmppSender,
    /// The type of the recipients' numbers.
    #[serde(default)]
    pub destination: SmppDestination,
    /// The text encoding.
    #[serde(default)]
    pub coding: SmppCoding,
    /// How texts that do not fit into one message are submitted.
    #[serde(default)]
    pub long_messages: LongMessages,
    /// Number of concurrent sessions that this node opens. Further messages wait.
    #[serde(default = "sessions")]
    pub sessions: u8,
    /// The CAs trusted for the servers.
    #[serde(default)]
    pub trust: Trust,
}

/// One server of a message centre.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SmppServer {
    /// Name or address. With TLS, the certificate must match it.
    pub host: String,
    /// Port; 2775 unless the provider says otherwise.
    #[serde(default = "port")]
    pub port: u16,
    /// Whether to use TLS from the first byte.
    #[serde(default = "yes")]
    pub tls: bool,
}

/// The sender (SMPP 3.4 sections 5.2.5, 5.2.6, 5.2.8). Without an address, the server uses its own default.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct SmppSender {
    /// Digits without a plus sign, or a name of at most eleven characters.
    pub address: String,
    /// The type of the address.
    pub ton: TypeOfNumber,
    /// The numbering plan of the address.
    pub npi: NumberingPlan,
}

/// How the recipient's number is declared. It is always sent in international form, without a plus sign.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct SmppDestination {
    /// The type of number.
    pub ton: TypeOfNumber,
    /// The numbering plan.
    pub npi: NumberingPlan,
}

/// Type of number (SMPP 3.4 section 5.2.5).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum TypeOfNumber {
    /// Not specified; the server decides.
    #[default]
    Unknown = 0,
    /// With country code.
    International = 1,
    /// Without country code.
    National = 2,
    /// A short code of the network.
    NetworkSpecific = 3,
    /// Without area code.
    SubscriberNumber = 4,
    /// A name.
    Alphanumeric = 5,
    /// A short code.
    Abbreviated = 6,
}

/// Numbering plan indicator (SMPP 3.4 section 5.2.6).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum NumberingPlan {
    /// Not specified; the server decides.
    #[default]
    Unknown = 0,
    /// E.164, E.163.
    Isdn = 1,
    /// X.121.
    Data = 3,
    /// F.69.
    Telex = 4,
    /// E.212.
    LandMobile = 6,
    /// National.
    National = 8,
    /// Private.
    Private = 9,
}

/// The text encoding.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SmppCoding {
    /// The GSM alphabet, one character per octet, as the server's default (`data_coding` 0); UCS-2 (8) for texts with
    /// other characters.
    #[default]
    Automatic,
    /// Always UCS-2, for servers with another default alphabet.
    Ucs2,
}

/// How texts that do not fit into one message are submitted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LongMessages {
    /// In parts that the telephone reassembles (3GPP TS 23.040 section 9.2.3.24.1).
    #[default]
    Udh,
    /// As a whole, in the `message_payload` parameter (SMPP 3.4 section 5.3.2.32); the server splits it.
    MessagePayload,
}

pub(super) const fn port() -> u16 {
    2_775
}

/// Most accounts allow one or two binds.
pub(super) const fn sessions() -> u8 {
    2
}

impl Default for SmppDestination {
    fn default() -> Self {
        Self {
            ton: TypeOfNumber::International,
            npi: NumberingPlan::Isdn,
        }
    }
}

impl Smpp {
    /// An account on these servers, with defaults for everything else.
    #[must_use]
    pub fn new(servers: impl Into<Vec<SmppServer>>, system_id: impl Into<String>, password: Secret) -> Self {
        Self {
            servers: servers.into(),
            system_id: system_id.into(),
            password,
            system_type: String::new(),
            allow_clear_authentication: false,
            sender: SmppSender::default(),
            destination: SmppDestination::default(),
            coding: SmppCoding::default(),
            long_messages: LongMessages::default(),
            sessions: sessions(),
            trust: Trust::default(),
        }
    }

    pub(super) fn secrets(&mut self, visit: &mut dyn FnMut(&str, &mut Secret)) {
        visit("password", &mut self.password);
    }

    pub(super) fn compile(&self, connect: Duration, checker: &mut Checker) -> Option<SmppEngine> {
        self.check_servers(checker);
        self.check_account(checker);
        checker.within("sender", |checker| self.sender.check(checker));
        if self.destination.ton == TypeOfNumber::Alphanumeric {
            checker.wrong("destination.ton", msg::is_alphanumeric_destination());
        }
        if !(1..=SMPP_SESSIONS_MAX).contains(&self.sessions) {
            checker.wrong("sessions", msg::must_be_in_range(1, SMPP_SESSIONS_MAX));
        }
        let tls = match self.servers.iter().any(|server| server.tls) {
            true => Some(checker.within("trust", |checker| tls(&self.trust, checker))?),
            false => None,
        };
        (!checker.has_problems()).then(|| SmppEngine::new(self.clone(), tls, connect))
    }

    fn check_servers(&self, checker: &mut Checker) {
        checker.require(!self.servers.is_empty(), "servers", msg::is_empty());
        checker.entries("servers", self.servers.len(), SERVERS);
        for (index, server) in self.servers.iter().enumerate().take(SERVERS) {
            checker.within(&format!("servers[{index}]"), |checker| {
                server.check(self.allow_clear_authentication, checker);
            });
        }
    }

    fn check_account(&self, checker: &mut Checker) {
        check_octets("system_id", &self.system_id, SMPP_SYSTEM_ID_BYTES, checker);
        checker.require(!self.system_id.is_empty(), "system_id", msg::is_empty());
        check_secret("password", &self.password, false, checker);
        check_octets("password", self.password.expose(), SMPP_PASSWORD_BYTES, checker);
        check_octets("system_type", &self.system_type, SMPP_SYSTEM_TYPE_BYTES, checker);
    }
}

impl SmppServer {
    fn check(&self, clear_is_allowed: bool, checker: &mut Checker) {
        check_host(&self.host, checker);
        checker.require(self.port != 0, "port", msg::is_zero());
        match self.tls {
            true => {}
            false if clear_is_allowed => checker.warn("tls", msg::smpp_tls_off()),
            false => checker.wrong("tls", msg::smpp_password_unencrypted()),
        }
    }
}

impl SmppSender {
    fn check(&self, checker: &mut Checker) {
        let address = self.address.as_str();
        let problem = match self.ton {
            _ if address.is_empty() => (self.ton != TypeOfNumber::Unknown).then(msg::is_empty),
            TypeOfNumber::Alphanumeric => {
                let printable = |byte: u8| byte == b' ' || byte.is_ascii_graphic();
                let fits = address.len() <= SMPP_SENDER_CHARS && address.bytes().all(printable);
                (!fits).then(|| msg::must_be_short_ascii(SMPP_SENDER_CHARS))
            }
            _ if address.starts_with('+') => Some(msg::must_not_start_with_plus()),
            _ => {
                let number = address.len() <= PHONE_DIGITS && address.bytes().all(|byte| byte.is_ascii_digit());
                (!number).then(|| msg::must_be_short_number(PHONE_DIGITS))
            }
        };
        if let Some(problem) = problem {
            checker.wrong("address", problem);
        }
    }
}

/// Checks that `text` fits into a C-octet string (SMPP 3.4 section 3.1).
fn check_octets(field: &str, text: &str, bytes_max: usize, checker: &mut Checker) {
    checker.require(text.len() <= bytes_max, field, msg::exceeds_smpp_limit(bytes_max));
    let plain = text.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic());
    checker.require(plain, field, msg::has_non_ascii_or_control());
}
