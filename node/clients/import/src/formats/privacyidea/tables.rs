//! privacyIDEA's tables: `token`, and with it `tokenowner`, `tokeninfo` and `realm`, which may be missing.
//!
//! Either one dump with all of them, or CSV with their columns as header. Several CSV files can be concatenated: a
//! record with the column names of a table starts that table.
//!
//! An owner is the resolver's ID of a user: a name for some resolvers, a number or UUID for others. Only an ID that can
//! be a name is used as one; `--format pi` exports names.

use std::collections::BTreeMap;

use quorate_message::{FieldError, Message, msg};
use zeroize::Zeroizing;

use super::{
    Facts, PERIOD,
    encfile::EncFile,
    period,
    state::{COUNTERS, TokenState},
};
use crate::formats::{
    csv::{Record, Records},
    encoding,
    error::ImportError,
    fields,
    intake::{Content, Intake, RowRefusal},
    model::{ImportedToken, UserName},
    quote::quoted,
    report::Place,
    sql,
};
use crate::limits;

/// The columns in privacyIDEA's order, for dumps that do not name them.
const TABLES: [(&str, &[&str]); 4] = [
    (
        "token",
        &[
            "id",
            "description",
            "serial",
            "tokentype",
            "user_pin",
            "user_pin_iv",
            "so_pin",
            "so_pin_iv",
            "pin_seed",
            "otplen",
            "pin_hash",
            "key_enc",
            "key_iv",
            "maxfail",
            "active",
            "revoked",
            "locked",
            "failcount",
            "count",
            "count_window",
            "sync_window",
            "rollout_state",
        ],
    ),
    ("tokenowner", &["id", "token_id", "resolver", "user_id", "realm_id"]),
    ("tokeninfo", &["id", "key", "value", "type", "description", "token_id"]),
    ("realm", &["id", "name", "default", "option"]),
];

/// Reads a column of one row, whatever the format of the row.
type Get<'r> = dyn Fn(&'static str) -> Result<Option<&'r str>, FieldError> + 'r;

/// The content of the tables.
#[derive(Default)]
struct Tables {
    tokens: Vec<TokenRow>,
    owners: BTreeMap<u64, Owner>,
    info: BTreeMap<u64, BTreeMap<String, String>>,
    realms: BTreeMap<u64, String>,
}

struct TokenRow {
    place: Place,
    id: Option<u64>,
    serial: String,
    facts: Facts,
    description: Option<String>,
    key_enc: String,
    key_iv: String,
    state: TokenState,
    /// From a join, if the operator exported one.
    owner: Option<Owner>,
}

struct Owner {
    user_id: String,
    realm: Option<String>,
    realm_id: Option<u64>,
}

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let Some(key) = &intake.options.key_file else {
        let hint = " with privacyIDEA's encryption key file (PI_ENCFILE)".to_owned();
        return Err(ImportError::KeyMissing { hint });
    };
    let key = EncFile::parse(key)?;
    let mut tables = Tables::default();
    if sql::mentions(input, &["token"]) {
        tables.read_dump(input, intake)?;
    } else {
        tables.read_csv(input, intake)?;
    }
    tables.import_into(&key, intake)
}

impl Tables {
    fn read_dump(&mut self, input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
        for row in sql::Rows::new(input, &TABLES) {
            match row {
                Ok(row) => {
                    let taken = self.take(&row.table.name, row.place, &|column| row.text(column));
                    taken.or_else(|wrong| intake.refuse(row.place, &row.table.name, wrong))?;
                }
                Err((place, wrong)) => intake.refuse(place, "", wrong)?,
            }
        }
        Ok(())
    }

    fn read_csv(&mut self, input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
        let mut section: Option<Section> = None;
        for record in Records::of(input) {
            match record {
                Ok(record) => {
                    if let Some(next) = Section::header(&record) {
                        section = Some(next);
                        continue;
                    }
                    let Some(section) = &section else {
                        if record.is_title() {
                            continue;
                        }
                        let missing = msg::table_columns("serial, key_enc; token_id, user_id; token_id, Key, Value");
                        return Err(crate::formats::columns::Header::missing(&record, missing));
                    };
                    let get = |column: &'static str| section.text(&record, column);
                    let taken = self.take(section.table, record.place, &get);
                    taken.or_else(|wrong| intake.refuse(record.place, section.table, wrong))?;
                }
                Err((place, wrong)) => intake.refuse(place, "", wrong)?,
            }
        }
        Ok(())
    }

    /// Adds one row of one table. A valid row is reported later, with its token.
    fn take(&mut self, table: &str, place: Place, get: &Get) -> Result<(), FieldError> {
        let number = |column: &'static str| number(column, get);
        match table {
            "token" => self.tokens.push(token_row(place, get)?),
            "tokenowner" => {
                if let (Some(token), Some(owner)) = (number("token_id")?, owner(get)?) {
                    // Only the first owner is asked for codes.
                    self.owners.entry(token).or_insert(owner);
                }
            }
            "tokeninfo" => {
                if let (Some(token), Some(key), Some(value)) = (number("token_id")?, get("key")?, get("value")?) {
                    let kept = ["hashlib", "timeStep", "timeShift", "yubikey.prefix", "yubikey.tokenid"].contains(&key)
                        || PERIOD.contains(&key)
                        || COUNTERS.as_flattened().contains(&key);
                    if kept && value.len() <= limits::TEXT_BYTES {
                        let info = self.info.entry(token).or_default();
                        info.insert(key.to_owned(), value.to_owned());
                    }
                }
            }
            _ => {
                if let (Some(id), Some(name)) = (number("id")?, get("name")?) {
                    self.realms.insert(id, fields::checked_name("name", name)?.to_owned());
                }
            }
        }
        Ok(())
    }

    /// Decrypts the secrets and reports every token.
    fn import_into(self, key: &EncFile, intake: &mut Intake) -> Result<(), ImportError> {
        let opened: Vec<_> = self.tokens.iter().map(|token| open(key, token)).collect();
        let tried = || self.tokens.iter().zip(&opened).filter(|(token, _)| has_secret(token));
        if tried().next().is_some() && tried().all(|(_, opened)| opened.is_err()) {
            return Err(ImportError::WrongKey);
        }
        if self.tokens.is_empty() {
            return Err(ImportError::Unreadable(msg::file_lacks_tables("token")));
        }
        for (token, secret) in self.tokens.iter().zip(opened) {
            let taken = self.token(token, secret, intake);
            intake.row(token.place, &token.serial, taken)?;
        }
        Ok(())
    }

    fn token(
        &self,
        stored: &TokenRow,
        secret: Result<Zeroizing<Vec<u8>>, FieldError>,
        intake: &Intake,
    ) -> Result<Content, RowRefusal> {
        let info = stored.id.and_then(|id| self.info.get(&id));
        let fact = |key: &str| info.and_then(|info| info.get(key)).cloned();
        let known = &stored.facts;
        let facts = Facts {
            kind: known.kind.clone(),
            digits: known.digits,
            counter: known.counter,
            algorithm: fact("hashlib").or(known.algorithm.clone()),
            period_s: fields::optional("timeStep", fact("timeStep").as_deref(), fields::number)?.or(known.period_s),
            time_shift: fact("timeShift"),
            yubikey_prefix: fact("yubikey.prefix"),
            yubikey_id: fact("yubikey.tokenid"),
        };
        let kind = facts.kind()?;
        let secret = fields::checked_secret("key_enc", secret?, &intake.options.secret_bytes)?;
        let mut notes = Vec::new();
        if facts.algorithm.is_none() && facts.yubikey_prefix.is_none() {
            notes.extend(fields::hash_note(false, &secret));
        }
        let mut token = ImportedToken::new(kind, secret);
        token.serial = fields::description("serial", Some(&stored.serial))?;
        token.name = stored.description.clone();
        token.last_timestep = facts.last_timestep();
        token.drift = facts.drift(&mut notes)?;
        token.valid_from_s = period(PERIOD[0], fact(PERIOD[0]).as_deref())?;
        token.valid_until_s = period(PERIOD[1], fact(PERIOD[1]).as_deref())?;
        let (owner, note) = self.owner_of(stored)?;
        token.owner = owner;
        notes.extend(note);
        stored
            .state
            .apply(&mut token, |key| Some(info?.get(key)?.as_str()), &mut notes)?;
        Ok(Content::token(token, notes))
    }

    fn owner_of(&self, stored: &TokenRow) -> Result<(Option<UserName>, Option<Message>), FieldError> {
        let owner = stored.owner.as_ref().or_else(|| self.owners.get(&stored.id?));
        let Some(owner) = owner else {
            return Ok((None, Some(msg::token_has_no_owner())));
        };
        if !can_be_a_name(&owner.user_id) {
            let id = quoted(&owner.user_id);
            let note = msg::owner_is_not_a_name(id);
            return Ok((None, Some(note)));
        }
        let realm = owner.realm.as_ref().or_else(|| self.realms.get(&owner.realm_id?));
        let name = match realm {
            Some(realm) => fields::name_in("owner", Some(realm), &owner.user_id)?,
            None => fields::user_name("owner", &owner.user_id)?,
        };
        Ok((Some(name), None))
    }
}

fn number(column: &'static str, get: &Get) -> Result<Option<u64>, FieldError> {
    get(column)?.map(|text| fields::number(column, text)).transpose()
}

fn token_row(place: Place, get: &Get) -> Result<TokenRow, FieldError> {
    let boolean = |column: &'static str| get(column)?.map(|text| fields::boolean(column, text)).transpose();
    let text = |column: &'static str| Ok::<_, FieldError>(get(column)?.unwrap_or_default().to_owned());
    // SQL Server writes a space for an empty text.
    let filled = |column| {
        let text = get(column)?.map(str::trim).filter(|text| !matches!(*text, "" | "NULL"));
        Ok::<_, FieldError>(text.map(str::to_owned))
    };
    let joined = match get("username")?.or(get("login")?) {
        None => get("user_id")?,
        name => name,
    };
    Ok(TokenRow {
        place,
        id: number("id", get)?,
        serial: text("serial")?,
        facts: Facts {
            kind: text("tokentype")?,
            digits: number("otplen", get)?,
            counter: number("count", get)?,
            algorithm: get("hashlib")?.map(str::to_owned),
            period_s: number("timestep", get)?,
            ..Facts::default()
        },
        description: fields::description("description", get("description")?)?,
        key_enc: text("key_enc")?,
        key_iv: text("key_iv")?,
        state: TokenState {
            is_active: boolean("active")?.unwrap_or(true)
                && !boolean("revoked")?.unwrap_or(false)
                && !boolean("locked")?.unwrap_or(false),
            failures: number("failcount", get)?,
            max_failures: number("maxfail", get)?,
            rollout: filled("rollout_state")?,
            pin_hash: filled("pin_hash")?.map(Zeroizing::new),
        },
        owner: match joined {
            Some(user_id) => Some(Owner {
                user_id: user_id.to_owned(),
                realm: get("realm")?.map(str::to_owned),
                realm_id: None,
            }),
            None => None,
        },
    })
}

fn owner(get: &Get) -> Result<Option<Owner>, FieldError> {
    let Some(user_id) = get("user_id")? else {
        return Ok(None);
    };
    Ok(Some(Owner {
        user_id: user_id.to_owned(),
        realm: None,
        realm_id: number("realm_id", get)?,
    }))
}

fn has_secret(stored: &TokenRow) -> bool {
    let kind = stored.facts.kind.to_ascii_lowercase();
    ["totp", "hotp", "yubikey"].contains(&kind.as_str()) && !stored.key_enc.is_empty()
}

/// Decrypts the secret, which was encrypted as hexadecimal text.
fn open(key: &EncFile, stored: &TokenRow) -> Result<Zeroizing<Vec<u8>>, FieldError> {
    let text = key.open(&stored.key_enc, &stored.key_iv)?;
    std::str::from_utf8(&text)
        .ok()
        .and_then(encoding::hex)
        .ok_or_else(|| FieldError::new("key_enc", msg::cannot_be_decrypted(), None))
}

/// Whether it is neither a number nor a UUID nor a distinguished name.
fn can_be_a_name(user_id: &str) -> bool {
    let hexadecimal = user_id
        .bytes()
        .all(|byte| byte.is_ascii_hexdigit() || matches!(byte, b'-' | b'{' | b'}'));
    let number = user_id.bytes().all(|byte| byte.is_ascii_digit());
    !(number || hexadecimal && user_id.len() >= 32 || user_id.contains('='))
}

/// A table in CSV, with its column names in lower case.
struct Section {
    table: &'static str,
    columns: Vec<String>,
}

impl Section {
    /// The table that starts with this record, if the record consists of column names.
    fn header(record: &Record) -> Option<Section> {
        let columns = record.names();
        let has = |name: &str| columns.iter().any(|column| column == name);
        let table = if has("serial") && has("key_enc") {
            "token"
        } else if has("token_id") && has("key") && has("value") {
            "tokeninfo"
        } else if has("token_id") && has("user_id") {
            "tokenowner"
        } else if has("id") && has("name") && has("default") {
            "realm"
        } else {
            return None;
        };
        Some(Section { table, columns })
    }

    fn text<'r>(&self, record: &'r Record, column: &'static str) -> Result<Option<&'r str>, FieldError> {
        if record.fields.len() != self.columns.len() {
            return Err(crate::formats::columns::wrong_width(
                record.fields.len(),
                self.columns.len(),
            ));
        }
        let Some(index) = self.columns.iter().position(|name| name == column) else {
            return Ok(None);
        };
        Ok(record
            .text(index, column)?
            .filter(|text| !matches!(*text, "NULL" | "\\N")))
    }
}
