//! The XML in which SafeNet (before, Aladdin) delivers eToken PASS tokens:
//!
//! ```text
//! Tokens ── Token serial="…" … ─┬─ ProductName
//!                               └─ Applications ── Application ─┬─ Seed           in hexadecimal
//!                                                               └─ MovingFactor   the next counter
//! ```
//!
//! The tokens are event-based. A seed of 32 bytes belongs to one with SHA-256; no element says so.

use quorate_message::{FieldError, msg};

use crate::formats::{
    error::ImportError,
    fields::{self, OathParts},
    intake::{Content, Intake, RowRefusal},
    model::{Algorithm, ImportedToken},
    report::Place,
    secret::SecretAlphabet,
    text::whole,
    xml::{Document, Element},
};

/// Whether the outermost element is that of such a file.
pub(crate) fn is_safenet(head: &[u8]) -> bool {
    let text = String::from_utf8_lossy(head);
    let root = text
        .split('<')
        .find(|part| part.starts_with(|first: char| first.is_ascii_alphabetic()));
    root.is_some_and(|root| root.starts_with("Tokens"))
}

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let mut document = Document::new(whole(input)?);
    if document.enter()?.name != "tokens" {
        return Err(document.error(msg::xml_element_missing("Tokens")));
    }
    let mut row = 0;
    while let Some(part) = document.part()? {
        if part.name == "token" {
            row += 1;
            let place = Place { line: part.line, row };
            let serial = part.attribute("serial").unwrap_or_default();
            intake.row(place, serial, token(&part, intake))?;
        }
    }
    match row {
        0 => Err(ImportError::Unreadable(msg::xml_element_missing("Token"))),
        _ => Ok(()),
    }
}

fn token(element: &Element, intake: &Intake) -> Result<Content, RowRefusal> {
    let applications = element.child("applications");
    let mut applications = applications.into_iter().flat_map(|all| &all.children);
    let application = applications.find(|one| one.child("seed").is_some());
    let application = application.ok_or_else(|| FieldError::new("Seed", msg::is_missing(), None))?;
    let text = |name: &str| application.text_at(&[name]);
    let seed = text("seed").ok_or_else(|| FieldError::new("Seed", msg::is_empty(), None))?;
    let secret = fields::token_secret("Seed", SecretAlphabet::Hex, seed, &intake.options.secret_bytes)?;
    let is_sha256 = secret.len() == 32;
    let parts = OathParts {
        algorithm: is_sha256.then_some(Algorithm::Sha256),
        counter: fields::optional("MovingFactor", text("movingfactor"), fields::number)?,
        ..OathParts::default()
    };
    let mut token = ImportedToken::new(parts.hotp(), secret);
    token.serial = fields::serial("serial", element.attribute("serial"))?;
    token.name = fields::description("ProductName", element.text_at(&["productname"]))?;
    if token.serial.is_none() {
        return Err(FieldError::new("serial", msg::is_missing(), None).into());
    }
    Ok(Content::token(token, is_sha256.then(msg::sha256_assumed)))
}
