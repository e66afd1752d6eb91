//! Values that a file takes from an environment variable or from another file.

use std::path::{Path, PathBuf};

use data_encoding::BASE64;
use serde::Deserialize;
use serde_json::Value;
use toml::de::DeValue;

use crate::terminal;

/// The keys that make a table a reference.
pub(super) const SOURCES: [&str; 2] = ["env", "file"];
pub(super) const USAGE: &str = "write { env = \"VARIABLE\" } or { file = \"PATH\" }, optionally with keep = true";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Reference {
    env: Option<String>,
    file: Option<PathBuf>,
    /// Keep the stored secret if the variable or file does not exist.
    #[serde(default)]
    keep: bool,
}

impl Reference {
    /// Whether a value is meant as a reference. A key in quotes is not, because it can be data such as an HTTP header.
    pub(super) fn is_meant(value: &DeValue<'_>) -> bool {
        let mut keys = value.as_table().into_iter().flat_map(|table| table.keys());
        keys.any(|key| SOURCES.contains(&&**key.get_ref()) && key.span().len() == key.get_ref().len())
    }

    /// A relative path starts at `folder`.
    pub(super) fn parse(value: Value, folder: &Path) -> Option<Self> {
        let mut parsed: Self = serde_json::from_value(value).ok()?;
        parsed.file = parsed.file.map(|file| folder.join(file));
        (parsed.env.is_some() != parsed.file.is_some()).then_some(parsed)
    }

    /// The value of the setting with this path, or none to keep the stored secret.
    ///
    /// # Errors
    /// What is wrong, as the rest of a sentence about the setting.
    pub(super) fn resolve(&self, setting: &str) -> Result<Option<String>, String> {
        let value = match &self.file {
            Some(file) if matches!(file.try_exists(), Ok(false)) => None,
            Some(file) => Some(read(file, setting)?),
            None => {
                let value = self.env.as_ref().and_then(std::env::var_os).map(|it| it.into_string());
                value
                    .transpose()
                    .map_err(|_| format!("{} is not UTF-8", self.source()))?
            }
        };
        match value {
            None if !self.keep => Err(format!("{} does not exist", self.source())),
            // CI systems pass a secret that they do not have as an empty variable.
            Some(text) if text.is_empty() => Err(format!("{} is empty", self.source())),
            value => Ok(value),
        }
    }

    pub(super) fn remedy(&self) -> String {
        format!("put the value in {}", self.source())
    }

    fn source(&self) -> String {
        match &self.file {
            Some(file) => format!("the file {}", file.display()),
            None => format!("the environment variable {}", self.env.as_deref().unwrap_or_default()),
        }
    }
}

fn read(file: &Path, setting: &str) -> Result<String, String> {
    let bytes =
        terminal::bytes_from(file, quorate_api::limits::CONFIGURATION_MAX_BYTES).map_err(|failure| failure.message)?;
    if setting == "appearance.logo" {
        return Ok(BASE64.encode(&bytes));
    }
    let pem = quorate_pem::label_of_field(setting).map(|label| quorate_pem::text_of(&bytes, label));
    let bytes = pem.as_ref().map_or(bytes.as_slice(), |text| text.as_bytes());
    let text = std::str::from_utf8(bytes).ok().filter(|text| !text.contains('\0'));
    let text = text.ok_or_else(|| format!("the file {} is not UTF-8", file.display()))?;
    Ok(text
        .trim_start_matches('\u{feff}')
        .trim_end_matches(['\r', '\n'])
        .replace("\r\n", "\n"))
}
