//! Portable Symmetric Key Container (RFC 6030): the XML in which vendors deliver tokens, read and written.
//!
//! ```text
//! KeyContainer ─┬─ EncryptionKey   a key's name, or PBKDF2 and its parameters      key
//!               ├─ MACMethod       HMAC, its key encrypted under the above         key
//!               └─ KeyPackage …    device, key, algorithm, secret, counter         xml → package → read
//! ```
//!
//! Encrypted values must use AES-CBC with a pre-shared key or a password, and their ValueMAC is checked before anything
//! is decrypted. Keys that are encrypted for a certificate are refused row by row. Signatures are not verified, and the
//! report says so. Secrets are never written in clear text.
//!
//! Names of elements are compared without their namespaces and without case, because privacyIDEA's export is XML that
//! went through an HTML parser. Document types are refused, so there are no entities to expand.

mod key;
mod package;
mod policy;
mod read;
mod write;

pub use self::key::shared_key;
pub(crate) use self::read::read;
pub use self::write::{Protection, PskcDocument, PskcWriteError, PskcWriter, pskc};
