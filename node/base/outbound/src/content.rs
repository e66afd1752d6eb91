//! Certificates and secrets that are either in a file or in the cluster's settings.

use std::path::{Path, PathBuf};
use std::{fmt, io};

use zeroize::Zeroizing;

/// A CA certificate or a secret. It is displayed as where it comes from, never as what it contains.
#[derive(Clone, PartialEq, Eq)]
pub enum Content {
    /// Read on each use, so that the file can be replaced.
    File(PathBuf),
    /// From the cluster's settings.
    Text(Zeroizing<Vec<u8>>),
}

impl Content {
    /// Takes a text from the cluster's settings.
    #[must_use]
    pub fn text(text: &str) -> Self {
        Self::Text(Zeroizing::new(text.into()))
    }

    /// The current content.
    ///
    /// # Errors
    /// The file cannot be read, or is too large.
    pub fn read(&self) -> io::Result<Zeroizing<Vec<u8>>> {
        match self {
            Self::File(file) => crate::read_pem(file),
            Self::Text(text) => Ok(text.clone()),
        }
    }

    /// The file, if the content comes from one.
    #[must_use]
    pub fn file(&self) -> Option<&Path> {
        match self {
            Self::File(file) => Some(file),
            Self::Text(_) => None,
        }
    }
}

impl fmt::Display for Content {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(file) => write!(f, "{}", file.display()),
            Self::Text(_) => f.write_str("(stored in the cluster)"),
        }
    }
}

impl fmt::Debug for Content {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
