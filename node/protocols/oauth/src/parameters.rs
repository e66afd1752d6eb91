//! The parameters of a query or a form.

use zeroize::Zeroizing;

use crate::{Error, ErrorCode::InvalidRequest, limits};

/// A parameter without a value counts as absent (RFC 6749, section 3.1).
#[derive(Default)]
pub struct Parameters(Vec<(String, Zeroizing<String>)>);

impl Parameters {
    pub fn parse(encoded: &[u8]) -> Result<Self, Error> {
        let mut all = Self::default();
        for (name, value) in form_urlencoded::parse(encoded).filter(|(_, value)| !value.is_empty()) {
            if all.0.len() == limits::PARAMETERS {
                return Err(InvalidRequest.because("there are too many parameters"));
            }
            // RFC 8707 allows several resources.
            if name != "resource" && all.get(&name).is_some_and(|first| first != value) {
                return Err(InvalidRequest.because("a parameter is repeated with a different value"));
            }
            all.0.push((name.into_owned(), value.into_owned().into()));
        }
        Ok(all)
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.0
            .iter()
            .find(|(other, _)| other == name)
            .map(|(_, value)| value.as_str())
    }

    pub fn require(&self, name: &str) -> Result<&str, Error> {
        self.get(name)
            .ok_or_else(|| InvalidRequest.because(format_args!("{name} is missing")))
    }

    /// An optional parameter of limited length.
    pub fn at_most(&self, name: &str, bytes: usize) -> Result<Option<String>, Error> {
        match self.get(name) {
            Some(value) if value.len() > bytes => {
                Err(InvalidRequest.because(format_args!("{name} is longer than {bytes} bytes")))
            }
            value => Ok(value.map(str::to_owned)),
        }
    }

    /// The items of a list that is separated by spaces.
    pub fn words(&self, name: &str) -> impl Iterator<Item = &str> {
        self.get(name).unwrap_or_default().split_ascii_whitespace()
    }
}
