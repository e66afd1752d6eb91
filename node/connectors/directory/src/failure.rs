//! Why a controller could not do what it was asked, in messages that name what to check.
//!
//! Two questions decide what happens next: whether another controller may succeed, and whether this one is skipped for
//! a while.

use std::{io, sync::Arc, time::Duration};

use quorate_message::{Message, msg};
use quorate_netlogon::Error as NetlogonError;
use quorate_outbound::CertificateRefused;
use quorate_pacing::Fault;

use crate::limits::{BLAMED_AFTER, DIAGNOSTIC_CHARS_MAX, REFERRALS_MAX};
use crate::settings::Controller;
use crate::{Denied, active_directory};

/// Why one controller could not do what it was asked.
#[derive(Debug, Clone, thiserror::Error)]
#[error("{}", self.message())]
pub enum Failure {
    /// Its host name has no address.
    Resolve {
        /// The host name.
        host: String,
        /// The resolver's error.
        #[source]
        source: Arc<io::Error>,
    },
    /// There is no TCP connection to any of its addresses.
    Connect {
        /// The error of the last address.
        #[source]
        source: Arc<io::Error>,
    },
    /// It refuses StartTLS.
    StartTls {
        /// Its answer.
        answer: Diagnostic,
    },
    /// Its certificate is not trusted.
    Certificate(#[source] Box<CertificateRefused>),
    /// TLS failed for another reason: no TLS on that port, no common version.
    Tls {
        /// The underlying error.
        #[source]
        source: Arc<io::Error>,
    },
    /// It rejects the service account.
    ServiceAccount {
        /// The account's name.
        account: String,
        /// The controller's answer.
        answer: Diagnostic,
    },
    /// The password was not sent, because of this earlier refusal.
    PasswordWithheld(Message),
    /// It did not answer in time.
    TimedOut(Duration),
    /// It closed the connection.
    Closed(String),
    /// It sent something that is not LDAP, or more than was requested.
    Malformed(&'static str),
    /// It is busy or shutting down.
    Busy {
        /// Its answer.
        answer: Diagnostic,
    },
    /// It refers to other servers.
    Referred(Vec<String>),
    /// A server that it has referred to failed.
    Elsewhere {
        /// That server.
        server: String,
        /// Its failure.
        #[source]
        cause: Box<Failure>,
    },
    /// No server that answered has the entry, but a referral failed like this.
    NotFoundSoFar(#[source] Box<Failure>),
    /// There are more referrals than are followed.
    TooManyReferrals,
    /// It found the user, but the search for groups failed.
    Groups(#[source] Box<Failure>),
    /// What looks like an outage, but is overload: the request had little time left after waiting for its turn, or the
    /// controller was busy with others.
    Hurried(#[source] Box<Failure>),
    /// The search base does not exist.
    NoBase {
        /// The configured base.
        base: String,
        /// The nearest parent that exists, or an empty string.
        matched: String,
    },
    /// The service account may not read everything that was found.
    SizeLimit(usize),
    /// It refused the operation.
    Refused {
        /// The operation.
        operation: Operation,
        /// Its answer.
        answer: Diagnostic,
    },
    /// Netlogon gave no verdict.
    Netlogon(#[source] Arc<NetlogonError>),
    /// A change was sent, and it is unknown whether it was made.
    Unknown(#[source] Box<Failure>),
}

impl Failure {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Resolve { host, source } => msg::host_not_resolved(host, source),
            Self::Connect { source } => msg::connection_failed(source),
            Self::Certificate(refused) => msg::certificate_not_trusted(refused.message()),
            Self::ServiceAccount { account, answer } => msg::service_account_rejected(account, answer),
            Self::PasswordWithheld(refusal) => refusal.clone(),
            Self::TimedOut(waited) => msg::no_answer_in_time(waited.as_millis()),
            Self::StartTls { answer } => msg::operation_refused("StartTLS", answer),
            Self::Tls { source } => msg::tls_failed(source),
            Self::Closed(cause) => msg::connection_closed(cause),
            Self::Malformed(cause) => msg::ldap_message_invalid(cause),
            Self::Busy { answer } => msg::controller_unavailable(answer),
            Self::Referred(servers) => msg::controller_refers_to(servers.join(", ")),
            Self::Elsewhere { server, cause } => msg::referred_server_failed(server, cause.message()),
            Self::NotFoundSoFar(cause) => cause.message(),
            Self::TooManyReferrals => msg::too_many_referrals(REFERRALS_MAX),
            Self::Hurried(cause) => cause.message(),
            Self::Groups(cause) => msg::group_search_failed(cause.message()),
            Self::NoBase { base, matched } if matched.is_empty() => msg::base_missing(base),
            Self::NoBase { base, matched } => msg::base_missing_below(base, matched),
            Self::SizeLimit(count) => msg::controller_size_limit(count),
            Self::Refused { operation, answer } => msg::operation_refused(operation, answer),
            Self::Netlogon(cause) => msg::netlogon_failed(cause),
            Self::Unknown(cause) => msg::change_outcome_unknown(cause.message()),
        }
    }
}

impl From<NetlogonError> for Failure {
    fn from(error: NetlogonError) -> Self {
        Self::Netlogon(Arc::new(error))
    }
}

/// An LDAP operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum Operation {
    /// Bind (RFC 4511 §4.2).
    Bind,
    /// Search (§4.5).
    Search,
    /// Modify (§4.6).
    Modify,
    /// Password Modify (RFC 3062).
    #[strum(serialize = "password modify")]
    PasswordModify,
}

/// Result code and diagnostic message of an answer (RFC 4511 §4.1.9).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Diagnostic {
    /// The result code.
    pub code: u32,
    /// The message, truncated and without control characters. Often empty.
    pub text: String,
}

impl Failure {
    /// Whether another controller may succeed.
    pub(crate) fn next_may_help(&self) -> bool {
        match self {
            Self::NoBase { .. } | Self::SizeLimit(_) | Self::Refused { .. } | Self::Unknown(_) => false,
            // Every controller refers to the same servers.
            Self::Elsewhere { .. } | Self::NotFoundSoFar(_) | Self::TooManyReferrals => false,
            Self::Groups(why) | Self::Hurried(why) => why.next_may_help(),
            _ => true,
        }
    }

    /// Whether a kept connection fails like this if it has died in the meantime.
    pub(crate) fn may_be_stale_connection(&self) -> bool {
        match self {
            Self::Groups(why) => why.may_be_stale_connection(),
            other => matches!(other, Self::Closed(_) | Self::Busy { .. }),
        }
    }

    /// This failure, as that of a server named in a referral.
    pub(crate) fn elsewhere(self, server: &Controller) -> Self {
        Self::Elsewhere {
            server: server.to_string(),
            cause: Box::new(self),
        }
    }

    /// This failure, as one that proves no outage. A referred server's own attempt has decided that for its failures.
    pub(crate) fn hurried(self) -> Self {
        match self {
            Self::Unknown(why) => Self::Unknown(Box::new(why.hurried())),
            Self::Elsewhere { .. } | Self::NotFoundSoFar(_) => self,
            _ if self.is_outage() => Self::Hurried(Box::new(self)),
            _ => self,
        }
    }

    /// This failure, as that of a search for groups.
    pub(crate) fn of_groups(self) -> Self {
        Self::Groups(Box::new(self))
    }

    /// Whether the controller could not be reached or is shutting down, so that nobody knows what it would answer. One
    /// that presents a wrong certificate, or refuses, has another problem: it is not down.
    #[must_use]
    pub fn is_outage(&self) -> bool {
        match self {
            Self::Resolve { .. }
            | Self::Connect { .. }
            | Self::Tls { .. }
            | Self::TimedOut(_)
            | Self::Closed(_)
            | Self::Busy { .. } => true,
            Self::StartTls { .. }
            | Self::Certificate(_)
            | Self::ServiceAccount { .. }
            | Self::PasswordWithheld(_)
            | Self::Malformed(_)
            | Self::Referred(_)
            | Self::TooManyReferrals
            | Self::NoBase { .. }
            | Self::SizeLimit(_)
            | Self::Hurried(_)
            | Self::Refused { .. } => false,
            Self::Netlogon(why) => matches!(**why, NetlogonError::Io(_)),
            Self::Unknown(why) | Self::Groups(why) | Self::NotFoundSoFar(why) | Self::Elsewhere { cause: why, .. } => {
                why.is_outage()
            }
        }
    }

    /// Whether the service account or the computer account was rejected.
    #[must_use]
    pub fn is_rejected_account(&self) -> bool {
        match self {
            Self::Netlogon(why) => matches!(**why, NetlogonError::Account(_)),
            other => matches!(other, Self::ServiceAccount { .. } | Self::PasswordWithheld(_)),
        }
    }

    /// Whether this attempt has counted towards a lockout of the service account or the computer account.
    pub(crate) fn is_wrong_password(&self) -> bool {
        use Denied::{NotFound, WrongPassword};
        const INVALID_CREDENTIALS: u32 = 49;
        const STATUS_ACCESS_DENIED: u32 = 0xc000_0022;
        match self {
            Self::ServiceAccount { answer, .. } => {
                answer.code == INVALID_CREDENTIALS
                    && matches!(
                        active_directory::denied(&answer.text),
                        None | Some(NotFound | WrongPassword)
                    )
            }
            Self::Netlogon(why) => matches!(**why, NetlogonError::Account(STATUS_ACCESS_DENIED)),
            _ => false,
        }
    }

    /// What decides how long the controller is skipped. The long pause after a wrong password is the account's.
    pub(crate) fn fault(&self) -> Fault {
        match self {
            Self::ServiceAccount { .. } if !self.is_wrong_password() => Fault::Account,
            _ => Fault::Server,
        }
    }

    /// Whether to skip the controller for a while. One that had hardly any time to answer is not to blame.
    pub(crate) fn blames_controller(&self) -> bool {
        match self {
            Self::Referred(_) | Self::NoBase { .. } | Self::SizeLimit(_) | Self::Refused { .. } => false,
            Self::Elsewhere { .. } | Self::NotFoundSoFar(_) | Self::TooManyReferrals | Self::Hurried(_) => false,
            // One user's groups can take long on a controller that serves everyone else.
            Self::Groups(why) => !matches!(**why, Self::TimedOut(_) | Self::Busy { .. }) && why.blames_controller(),
            Self::TimedOut(waited) => *waited >= BLAMED_AFTER,
            // These can depend on the user, and one user must not take a controller out of service.
            Self::Netlogon(why) => !matches!(**why, NetlogonError::Logon(_) | NetlogonError::NtlmBlocked),
            Self::Unknown(why) => why.blames_controller(),
            _ => true,
        }
    }
}

impl Diagnostic {
    pub(crate) fn new(code: u32, text: &str) -> Self {
        let text = text.trim_matches(['\0', ' ', '\n']).chars();
        let text = text.map(|shown| if shown.is_control() { ' ' } else { shown });
        Self {
            code,
            text: text.take(DIAGNOSTIC_CHARS_MAX).collect(),
        }
    }
}

impl std::fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} ({})", name(self.code), self.code)?;
        match &self.text[..] {
            "" => Ok(()),
            text => write!(f, ", \u{201c}{text}\u{201d}"),
        }
    }
}

/// The result codes that occur in practice (RFC 4511 §A.1).
fn name(code: u32) -> &'static str {
    match code {
        0 => "success",
        1 => "operationsError",
        2 => "protocolError",
        3 => "timeLimitExceeded",
        4 => "sizeLimitExceeded",
        8 => "strongerAuthRequired",
        10 => "referral",
        11 => "adminLimitExceeded",
        12 => "unavailableCriticalExtension",
        13 => "confidentialityRequired",
        16 => "noSuchAttribute",
        17 => "undefinedAttributeType",
        18 => "inappropriateMatching",
        19 => "constraintViolation",
        21 => "invalidAttributeSyntax",
        32 => "noSuchObject",
        34 => "invalidDNSyntax",
        48 => "inappropriateAuthentication",
        49 => "invalidCredentials",
        50 => "insufficientAccessRights",
        51 => "busy",
        52 => "unavailable",
        53 => "unwillingToPerform",
        65 => "objectClassViolation",
        80 => "other",
        _ => "result code",
    }
}
