//! Lists of tokens: what vendors deliver, and what privacyIDEA, LinOTP and multiOTP import.
//!
//! With a header, the columns are recognised by their names, in any order. Without one, their order tells the product:
//!
//! ```text
//! OATH         serial, secret, type, digits, period or counter, hash     only the first two are required
//! privacyIDEA  user, resolver, realm, and then as above                  "# version: 2"
//! multiOTP     serial; manufacturer; type; secret; digits; period or counter
//! plain list   serial secret
//! ```

use quorate_message::{FieldError, msg};

use crate::formats::{
    columns::{Column, Header},
    csv::{Record, Records},
    error::ImportError,
    fields::{self, OathParts},
    intake::{Content, Intake, RowRefusal},
    model::{ImportedToken, UserName},
    secret::{SecretAlphabet, is_secret_like},
    text::Bytes,
    users_csv,
};
use crate::limits;

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let mut records = Records::of(input);
    if records.clone().next().is_none() {
        return Err(ImportError::Unreadable(msg::file_is_empty()));
    }
    let header = Header::find(&mut records, Column::ranked, is_header)?;
    intake.notes(header.iter().flat_map(|header| header.unused.clone()));
    let order = match &header {
        Some(_) => Order::Oath,
        None => {
            intake.notes(records.skip_titles());
            Order::of(records.clone()).unwrap_or(Order::Oath)
        }
    };
    if let Order::MultiOtp = order {
        intake.note(msg::columns_in_multiotp_order());
    }
    for record in records {
        match record {
            Ok(record) => row(header.as_ref(), order, record, intake)?,
            Err((place, wrong)) => intake.refuse(intake.next_place(place.line), "", wrong)?,
        }
    }
    Ok(())
}

/// Whether a record names columns for a serial and a secret. A comment does so for people only: rows below it may be
/// shorter.
pub(crate) fn is_header(record: &Record) -> bool {
    let names = |wanted: &[Column]| {
        let mut columns = record.fields.iter().filter_map(|cell| Column::named(cell));
        columns.any(|column| wanted.contains(&column))
    };
    !record.is_comment() && names(&[Column::TokenSerial]) && names(&users_csv::SECRETS.map(|(column, _)| column))
}

fn row(header: Option<&Header>, order: Order, record: Record, intake: &mut Intake) -> Result<(), ImportError> {
    let place = intake.next_place(record.place.line);
    let (subject, taken) = match header {
        Some(header) => (
            header.subject(&record, &[Column::TokenSerial]),
            named(header, &record, intake),
        ),
        None if record.is_comment() => return Ok(()),
        None => {
            let beside = order.beside(&record);
            let record = order.sorted(record);
            (record.subject(0), positional(&record, beside, intake))
        }
    };
    intake.row(place, &subject, taken)
}

fn named(header: &Header, record: &Record, intake: &Intake) -> Result<Content, RowRefusal> {
    header.check_width(record)?;
    let Some((mut token, note)) = users_csv::token(header, record, intake)? else {
        return Err(FieldError::new(Column::Secret.name(), msg::is_empty(), None).into());
    };
    if header.text(record, Column::Name)?.is_some() {
        token.owner = Some(users_csv::name(header, record)?);
    }
    let mut notes = Vec::from_iter(note);
    token.enabled = header.is_enabled(record, &mut notes)?;
    token.valid_until_s = header.end_s(record, &mut notes)?;
    Ok(Content::token(token, notes))
}

/// A row in the order of OATH, with the owner and the manufacturer from beside it.
fn positional(record: &Record, beside: Result<Beside, FieldError>, intake: &Intake) -> Result<Content, RowRefusal> {
    let serial = fields::serial("serial", record.text(0, "serial")?)?;
    let serial = serial.ok_or_else(|| FieldError::new("serial", msg::is_empty(), None))?;
    let kind = record.text(2, "type")?.unwrap_or("hotp");
    OathParts::default().of_type("type", kind)?;
    let text = record
        .text(1, "secret")?
        .ok_or_else(|| FieldError::new("secret", msg::is_empty(), None))?;
    let secret = fields::token_secret("secret", SecretAlphabet::Guessed, text, &intake.options.secret_bytes);
    let secret = secret.map_err(|wrong| misplaced(record).unwrap_or(wrong))?;
    let parts = positional_parts(record, kind)?;
    let note = fields::hash_note(parts.algorithm.is_some(), &secret);
    let mut token = ImportedToken::new(parts.of_type("type", kind)?, secret);
    token.serial = Some(serial);
    (token.owner, token.manufacturer) = beside?;
    Ok(Content::token(token, note))
}

/// The digits, and then the moving factor: a period for TOTP, a counter for HOTP. The hash function stands anywhere
/// among them.
fn positional_parts(record: &Record, kind: &str) -> Result<OathParts, FieldError> {
    let mut parts = OathParts::default();
    let mut numbers = Vec::new();
    for index in 3..record.fields.len() {
        let text = record.text(index, "digits")?;
        let is_hash = |text: &&str| {
            ["sha", "hmac"]
                .iter()
                .any(|name| text.to_ascii_lowercase().starts_with(name))
        };
        match text.filter(is_hash) {
            Some(hash) => parts.algorithm = Some(fields::algorithm("hash", hash)?),
            None => numbers.push(text),
        }
    }
    if let Some(Some(digits)) = numbers.first() {
        parts.digits = Some(fields::digits("digits", digits)?);
    }
    if let Some(Some(moving)) = numbers.get(1) {
        if kind.eq_ignore_ascii_case("totp") {
            parts.period_s = Some(fields::period("period", moving)?);
        } else {
            parts.counter = Some(fields::number("counter", moving)?);
        }
    }
    Ok(parts)
}

/// The error for a row with its secret in another place.
fn misplaced(record: &Record) -> Option<FieldError> {
    let place = (0..record.fields.len()).find(|index| *index != 1 && is_secret_like(&record.subject(*index)))?;
    Some(FieldError::new("row", msg::has_misplaced_secret(place + 1), None))
}

/// What the columns of a table without a header are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Order {
    Oath,
    Owned,
    MultiOtp,
    List,
}

/// The owner and the manufacturer.
type Beside = (Option<UserName>, Option<String>);

impl Order {
    /// The order of the first row that shows one.
    fn of(records: Records) -> Option<Order> {
        let mut first = records.take(limits::TITLE_ROWS).filter_map(Result::ok);
        first.find_map(|record| Order::of_row(&record))
    }

    /// By the places of the secret and the type.
    pub(crate) fn of_row(record: &Record) -> Option<Order> {
        let is_secret = |index: usize| is_secret_like(&record.subject(index));
        let is_kind = |index: usize| is_kind(&record.subject(index));
        if is_kind(2) && is_secret(3) {
            Some(Order::MultiOtp)
        } else if is_kind(5) && is_secret(4) {
            Some(Order::Owned)
        } else if is_secret(1) && (is_kind(2) || record.filled() == 2) {
            Some(Order::Oath)
        } else {
            let [_, secret] = listed(record)?;
            is_secret_like(std::str::from_utf8(&secret).ok()?).then_some(Order::List)
        }
    }

    /// What other orders have besides the columns of OATH.
    fn beside(self, record: &Record) -> Result<Beside, FieldError> {
        Ok(match self {
            Order::Oath | Order::List => (None, None),
            Order::Owned => {
                let realm = record.text(2, "realm")?;
                let owner = record.text(0, "user")?.map(|user| fields::name_in("user", realm, user));
                (owner.transpose()?, None)
            }
            Order::MultiOtp => (
                None,
                fields::description("manufacturer", record.text(1, "manufacturer")?)?,
            ),
        })
    }

    /// The same row in the order of OATH.
    fn sorted(self, mut record: Record) -> Record {
        match self {
            Order::Owned => drop(record.fields.drain(..record.fields.len().min(3))),
            Order::MultiOtp if record.fields.len() > 3 => record.fields[1] = record.fields.remove(3),
            Order::List => {
                if let Some(both) = listed(&record) {
                    record.fields = both.into();
                }
            }
            Order::Oath | Order::MultiOtp => {}
        }
        record
    }
}

/// Whether this is a type of token in such lists.
pub(crate) fn is_kind(cell: &str) -> bool {
    ["totp", "hotp", "ocra"]
        .iter()
        .any(|kind| cell.eq_ignore_ascii_case(kind))
}

/// The serial and the secret of a row that has only blanks between them. The secret may have some as well.
fn listed<'a>(record: &Record<'a>) -> Option<[Bytes<'a>; 2]> {
    let [Bytes::Borrowed(line)] = &record.fields[..] else {
        return None;
    };
    let line = line.trim_ascii();
    let (serial, secret) = line.split_at(line.iter().position(u8::is_ascii_whitespace)?);
    Some([Bytes::Borrowed(serial), Bytes::Borrowed(secret.trim_ascii())])
}
