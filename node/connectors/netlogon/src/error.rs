//! Why a controller gave no verdict.

use std::io;

/// Why a controller gave no verdict. The connection must not be used again.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The connection failed or was closed.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The endpoint mapper knows no TCP port for Netlogon.
    #[error("the server does not offer Netlogon over TCP")]
    NotOffered,
    /// The controller refused a connection. A wrong domain name is one cause.
    #[error("the controller refused the RPC binding")]
    BindRefused,
    /// The computer account is unknown or disabled, or has another password. Contains the NT status.
    #[error("the controller rejected the computer account (status {0:#010x})")]
    Account(u32),
    /// The controller lacks AES or sealing, or someone has changed the negotiation.
    #[error("the controller did not agree to a channel that is sealed with AES")]
    Downgrade,
    /// A credential or a signature is wrong.
    #[error("the reply does not come from a controller that knows the computer account's password")]
    NotAuthentic,
    /// A reply violates the protocol.
    #[error("the reply is malformed")]
    Malformed,
    /// The RPC layer failed, with this code.
    #[error("RPC fault {0:#010x}")]
    Fault(u32),
    /// A policy of the domain forbids NTLM.
    #[error("NTLM is blocked in this domain")]
    NtlmBlocked,
    /// A logon failed with an NT status that says nothing about the user.
    #[error("the logon failed with status {0:#010x}")]
    Logon(u32),
}
