//! Imports: rows are collected page by page, then created with a commit.

use data_encoding::HEXLOWER_PERMISSIVE;
use quorate_api::{
    Argon2idHash, CommitImport, Confidential, FieldProblem, ForeignHash, GatherRows, GatheredRows, Import, ImportRow,
    ImportedUser, LeftOut, Nothing, WrongRow, limits,
};
use quorate_app::{Argon2idParts, ImportStatus, ImportedPassword, PasswordVerifier, RowVerdict};
use quorate_core::Channel;
use quorate_message::{FieldError, Message, msg};
use zeroize::Zeroizing;

use super::mirror::Mirror;
use super::{field_problem, token_spec};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::secret;

pub(crate) async fn begin(call: Call<Nothing>) -> Answer<Import> {
    let id = call.site.administrator.imports.begin_import(call.actor)?;
    Ok(Reply::plain(shape(&id, ImportStatus::default())))
}

pub(crate) async fn show(call: Call<Nothing>) -> Answer<Import> {
    let imports = &call.site.administrator.imports;
    let standing = imports.import_standing(call.actor, call.name())?;
    Ok(Reply::plain(shape(call.name(), standing)))
}

pub(crate) async fn delete(call: Call<Nothing>) -> Answer<Nothing> {
    call.site.administrator.imports.drop_import(call.actor, call.name())?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn commit(call: Call<CommitImport>) -> Answer<Import> {
    let (imports, skip_wrong) = (&call.site.administrator.imports, call.body.skip_wrong);
    let standing = imports.commit_import(call.actor, call.name(), skip_wrong).await?;
    Ok(Reply::plain(shape(call.name(), standing)))
}

/// Rows that cannot be parsed are reported like other invalid rows; the rest is still validated.
pub(crate) async fn gather(call: Call<GatherRows>) -> Answer<GatheredRows> {
    let (import, body) = (call.name().to_owned(), call.body);
    if !(1..=limits::IMPORT_MAX).contains(&body.rows.len()) {
        let hint = msg::send_rows_per_request(limits::IMPORT_MAX);
        return Err(Failure::field("rows", msg::has_wrong_number_of_entries(), hint));
    }
    let mut answer = GatheredRows::default();
    let (mut places, mut rows) = (Vec::new(), Vec::new());
    for (place, row) in (0u32..).zip(body.rows) {
        match read(row) {
            Ok(row) => {
                places.push(place);
                rows.push(row);
            }
            Err(failure) => answer.wrong.push(WrongRow {
                row: place,
                errors: failure.problem.errors,
            }),
        }
    }
    let unreadable = answer.wrong.len() as u64;
    let imports = &call.site.administrator.imports;
    let verdicts = imports
        .gather_rows(call.actor, &import, (rows, unreadable), body.only_look, call.deadline)
        .await?;
    for (row, verdict) in places.into_iter().zip(verdicts) {
        match verdict {
            RowVerdict::New => (),
            RowVerdict::There => answer.there.push(row),
            RowVerdict::NewBut(note) => answer.notes.extend(row_note(row, &note)),
            RowVerdict::ThereBut(notes) => {
                answer.there.push(row);
                answer.notes.extend(notes.iter().filter_map(|note| row_note(row, note)));
            }
            RowVerdict::Wrong(errors) => {
                let errors: Vec<FieldProblem> = errors.into_iter().map(named).collect();
                answer.wrong.push(WrongRow { row, errors });
            }
        }
    }
    answer.wrong.sort_by_key(|wrong| wrong.row);
    Ok(Reply::plain(answer))
}

fn row_note(row: u32, note: &Message) -> Option<quorate_api::RowNote> {
    quorate_api::CodedMessage::of(note).map(|note| quorate_api::RowNote { row, note })
}

/// The use case names the field for a seed in bytes; this API has it in Base32.
fn named(error: FieldError) -> FieldProblem {
    let mut problem = field_problem(error);
    if problem.field == "seed" {
        problem.field = "secret_base32".to_owned();
    }
    problem
}

fn read(row: ImportRow) -> Result<quorate_app::ImportRow, Failure> {
    match row {
        ImportRow::User(user) => Ok(quorate_app::ImportRow::User(read_user(user)?)),
        ImportRow::Token(row) => Ok(quorate_app::ImportRow::Token(quorate_app::ImportedToken {
            owner: row.owner,
            spec: token_spec::read(row.token)?,
            disabled: row.disabled,
            self_enrolled: row.self_enrolled,
            owner_password: row.owner_password_hash.as_ref().map(verifier).transpose()?,
        })),
    }
}

fn read_user(user: ImportedUser) -> Result<quorate_app::ImportedUser, Failure> {
    let password = match (&user.password, &user.password_hash, &user.foreign_hash) {
        (None, None, None) => None,
        (Some(clear), None, None) => Some(ImportedPassword::Clear(secret::clear(clear))),
        (None, Some(hash), None) => Some(ImportedPassword::Verifier(verifier(hash)?)),
        (None, None, Some(hash)) => Some(ImportedPassword::Foreign(foreign(hash)?)),
        (_, _, _) => {
            let problem = msg::cannot_be_combined_with_hash();
            return Err(Failure::field("password", problem, msg::set_only_one()));
        }
    };
    let said = [
        (Channel::Sms, &user.sms),
        (Channel::Voice, &user.voice),
        (Channel::Email, &user.email),
    ];
    let addresses = said
        .into_iter()
        .filter_map(|(channel, address)| Some((channel, secret::clear(address.as_ref()?))));
    Ok(quorate_app::ImportedUser {
        password,
        addresses: addresses.collect(),
        invitation_email: user.invitation_email.as_ref().map(secret::clear),
        name: user.name,
        display_name: user.display_name,
        groups: user.groups,
        language: user.language,
        disabled: user.disabled,
        ends_ms: user.ends_ms,
        mfa_required: user.mfa_required,
        mail_self_enrolled: user.mail_self_enrolled,
        mobile_self_enrolled: user.mobile_self_enrolled,
    })
}

fn verifier(hash: &Argon2idHash) -> Result<PasswordVerifier, Failure> {
    let wrong = || {
        let hint = msg::use_supported_argon2();
        Failure::field("password_hash", msg::has_unsupported_format(), hint)
    };
    let (salt, tag) = (hex(&hash.salt).ok_or_else(wrong)?, hex(&hash.hash).ok_or_else(wrong)?);
    let parts = Argon2idParts {
        memory_kib: hash.memory_kib,
        passes: hash.passes,
        lanes: hash.lanes,
        salt: salt[..].try_into().map_err(|_| wrong())?,
        hash: Zeroizing::new(tag[..].try_into().map_err(|_| wrong())?),
    };
    PasswordVerifier::from_parts(parts).map_err(|_| wrong())
}

fn foreign(hash: &ForeignHash) -> Result<quorate_app::ForeignHash, Failure> {
    let wrong = || {
        let hint = msg::use_supported_foreign_hash();
        Failure::field("foreign_hash", msg::has_unsupported_format(), hint)
    };
    let salt = match &hash.salt {
        Some(salt) => hex(salt).ok_or_else(wrong)?,
        None => Zeroizing::default(),
    };
    let digest = hex(&hash.hash).ok_or_else(wrong)?;
    quorate_app::ForeignHash::new(hash.scheme.internal(), hash.cost, &salt, digest).map_err(|_| wrong())
}

fn hex(text: &Confidential) -> Option<Zeroizing<Vec<u8>>> {
    let bytes = HEXLOWER_PERMISSIVE.decode(text.expose().as_bytes());
    bytes.ok().map(Zeroizing::new)
}

fn shape(id: &str, standing: ImportStatus) -> Import {
    let left_out = standing.first_left_out.into_iter();
    Import {
        id: id.to_owned(),
        takes_invitation_email: true,
        waiting: standing.waiting,
        wrong: standing.wrong,
        users_created: standing.users_created,
        users_there: standing.users_there,
        tokens_created: standing.tokens_created,
        tokens_there: standing.tokens_there,
        left_out: standing.left_out,
        first_left_out: left_out.map(|(subject, why)| LeftOut { subject, why }).collect(),
    }
}
