//! Key URIs, as in QR codes: `otpauth://totp/Issuer:account?secret=…` and Google Authenticator's
//! `otpauth-migration://offline?data=…`, one per line. Empty lines and lines that start with `#` are skipped.

use quorate_address::url::percent_decode;
use quorate_message::{FieldError, Message, msg};

use crate::formats::{
    error::ImportError,
    fields::{self, OathParts},
    intake::{Content, Intake, RowRefusal},
    migration::{Batches, MIGRATION},
    model::ImportedToken,
    quote::quoted,
    secret::SecretAlphabet,
    text::lines,
};
use crate::limits;

const KEY_URI: &str = "otpauth://";

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let mut batches = Batches::default();
    for (line, bytes) in lines(input) {
        let bytes = bytes.trim_ascii();
        if bytes.is_empty() || bytes.starts_with(b"#") {
            continue;
        }
        let place = intake.next_place(line);
        match crate::formats::text::utf8("URI", bytes) {
            Ok(text) if starts_with(text, MIGRATION) => batches.read(text, line, intake)?,
            Ok(text) => {
                let (subject, taken) = key_uri(text, intake);
                intake.row(place, &subject, taken)?;
            }
            Err(wrong) => intake.refuse(place, "", wrong)?,
        }
    }
    batches.note_missing(intake);
    Ok(())
}

/// Whether a text starts with this scheme, in upper or lower case.
pub(crate) fn starts_with(text: &str, scheme: &str) -> bool {
    text.get(..scheme.len())
        .is_some_and(|head| head.eq_ignore_ascii_case(scheme))
}

/// Reads one URI. Also returns its label for the report, as far as it can be read.
fn key_uri(text: &str, intake: &Intake) -> (String, Result<Content, RowRefusal>) {
    if text.len() > limits::ROW_BYTES || !starts_with(text, KEY_URI) {
        let wrong = FieldError::new("URI", msg::does_not_start_with(KEY_URI), None);
        return (String::new(), Err(wrong.into()));
    }
    let rest = &text[KEY_URI.len()..];
    let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
    let (kind, label) = path.split_once('/').unwrap_or((path, ""));
    let label = percent_decode(label);
    let subject = label.clone().unwrap_or_default();
    (subject, token(kind, label, query, intake))
}

fn token(kind: &str, label: Option<String>, query: &str, intake: &Intake) -> Result<Content, RowRefusal> {
    let label = label.ok_or_else(|| FieldError::new("label", msg::has_invalid_percent_encoding(), None))?;
    // Apps have types of their own.
    if !["totp", "hotp"].iter().any(|known| kind.eq_ignore_ascii_case(known)) {
        return Err(fields::no_known_codes(kind));
    }
    let query = Query::parse(query)?;
    let secret = query
        .secret
        .ok_or_else(|| FieldError::new("secret", msg::is_missing(), None))?;
    let secret = fields::token_secret("secret", SecretAlphabet::Base32, &secret, &intake.options.secret_bytes)?;
    if kind.eq_ignore_ascii_case("hotp") && query.parts.counter.is_none() {
        return Err(FieldError::new("counter", msg::is_missing_in_hotp_uri(), None).into());
    }
    let mut token = ImportedToken::new(query.parts.of_type("type", kind)?, secret);
    token.self_enrolled = query.self_enrolled;
    let notes = query.notes;
    label_into(&mut token, &label, query.issuer.as_deref())?;
    Ok(Content::token(token, notes))
}

/// Reads `Issuer:account`. The issuer may be in the query, too.
pub(crate) fn label_into(token: &mut ImportedToken, label: &str, issuer: Option<&str>) -> Result<(), FieldError> {
    let (before, account) = match label.split_once(':') {
        Some((issuer, account)) => (Some(issuer.trim()), account.trim()),
        None => (None, label.trim()),
    };
    let issuer = issuer.filter(|issuer| !issuer.is_empty());
    token.issuer = fields::description("issuer", issuer.or(before))?;
    if !account.is_empty() {
        let (owner, name) = further(account).unwrap_or((account, account));
        token.name = fields::description("label", Some(name))?;
        token.owner = fields::user_name("label", owner).ok();
    }
    Ok(())
}

/// The owner and the name of a token that is not its owner's only one, as Quorate writes them: `alice (desk 3f2a)`.
fn further(account: &str) -> Option<(&str, &str)> {
    let (owner, rest) = account.strip_suffix(')')?.split_once(" (")?;
    let (name, id) = rest.rsplit_once(' ').unwrap_or((rest, rest));
    let is_id = id.len() == 4 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_id.then_some((owner, name))
}

#[derive(Default)]
struct Query {
    secret: Option<zeroize::Zeroizing<String>>,
    issuer: Option<String>,
    parts: OathParts,
    self_enrolled: bool,
    notes: Vec<Message>,
}

impl Query {
    fn parse(text: &str) -> Result<Self, RowRefusal> {
        let mut query = Query::default();
        let mut seen: Vec<String> = Vec::new();
        for pair in text.split('&').filter(|pair| !pair.is_empty()).take(limits::COLUMNS) {
            let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
            let name = name.to_ascii_lowercase();
            if seen.contains(&name) {
                return Err(FieldError::new("query", msg::has_parameter_twice(quoted(&name)), None).into());
            }
            let value = percent_decode(value).map(zeroize::Zeroizing::new);
            let value = value
                .ok_or_else(|| FieldError::new("query", msg::has_invalid_percent_encoding_in(quoted(&name)), None))?;
            query.take(&name, value)?;
            seen.push(name);
        }
        Ok(query)
    }

    fn take(&mut self, name: &str, value: zeroize::Zeroizing<String>) -> Result<(), RowRefusal> {
        match name {
            // Forms write a space as `+`.
            "secret" => self.secret = Some(zeroize::Zeroizing::new(value.replace('+', " "))),
            "issuer" => self.issuer = Some(value.to_string()),
            "algorithm" if value.eq_ignore_ascii_case("md5") => return Err(fields::no_known_codes("MD5")),
            "algorithm" => self.parts.algorithm = Some(fields::algorithm("algorithm", &value)?),
            "encoder" => return Err(fields::no_known_codes(&value)),
            "digits" => self.parts.digits = Some(fields::digits("digits", &value)?),
            "period" => self.parts.period_s = Some(fields::period("period", &value)?),
            "counter" => self.parts.counter = Some(fields::number("counter", &value)?),
            "self_enrolled" => self.self_enrolled = fields::boolean("self_enrolled", &value)?,
            "image" | "icon" | "color" | "lock" | "creator" => {}
            _ => self.notes.push(msg::parameter_unknown(quoted(name))),
        }
        Ok(())
    }
}
