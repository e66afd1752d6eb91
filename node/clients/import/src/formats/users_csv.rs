//! CSV of users: a header, and one user per row, optionally with a token.
//!
//! A user with several tokens has several rows. The later ones contain only the user's name and a token.
//!
//! Exports of Active Directory are such tables, too (`Get-ADUser | Export-Csv`, `csvde`). They also contain objects
//! that are not people, which are skipped.

use quorate_message::{FieldError, Message, msg};

use crate::formats::{
    active_directory,
    columns::{Column, Header},
    csv::{Record, Records},
    error::ImportError,
    fields::{self, OathParts},
    intake::{Content, Intake, RowRefusal},
    model::{ImportedPassword, ImportedToken, ImportedUser, UserName},
    password,
    secret::SecretAlphabet,
    spreadsheet::unguarded,
};
use crate::limits;

/// The columns that can hold a token secret, and its encoding there.
pub(crate) const SECRETS: [(Column, SecretAlphabet); 4] = [
    (Column::Secret, SecretAlphabet::Guessed),
    (Column::SecretHex, SecretAlphabet::Hex),
    (Column::SecretBase32, SecretAlphabet::Base32),
    (Column::SecretBase64, SecretAlphabet::Base64),
];

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let mut records = Records::of(input);
    let header = match Header::find(&mut records, Column::ranked, is_header)? {
        Some(header) if header.has(Column::Name) => header,
        _ => {
            return Err(match Records::of(input).next() {
                Some(Ok(first)) => Header::missing(&first, msg::login_name_column()),
                Some(Err((place, wrong))) => ImportError::document(place.line, msg::header_has_problem(wrong.problem)),
                None => ImportError::Unreadable(msg::file_is_empty()),
            });
        }
    };
    intake.notes(header.unused.clone());
    for record in records {
        match record {
            Ok(record) => {
                let subject = header.subject(&record, &[Column::Name]);
                let taken = row(&header, &record, intake);
                intake.row(record.place, &subject, taken)?;
            }
            Err((place, wrong)) => intake.refuse(place, "", wrong)?,
        }
    }
    Ok(())
}

/// Whether a record names a column for users, and not only by chance.
pub(crate) fn is_header(record: &Record) -> bool {
    let names_users = record
        .fields
        .iter()
        .any(|cell| Column::named(cell) == Some(Column::Name));
    names_users && (record.filled() > 1 || record.fields.len() == 1)
}

fn row(header: &Header, record: &Record, intake: &Intake) -> Result<Content, RowRefusal> {
    header.check_width(record)?;
    let mut notes = Vec::new();
    let is_enabled = is_enabled(header, record, &mut notes)?;
    let name = name(header, record)?;
    let token = match token(header, record, intake) {
        Ok(Some((mut token, note))) => {
            token.owner = Some(name.clone());
            notes.extend(note);
            Some(token)
        }
        Ok(None) => None,
        // The user comes all the same.
        Err(RowRefusal::Skipped(reason)) if intake.line_of(&name).is_none() => {
            notes.push(msg::token_not_imported(reason));
            None
        }
        Err(refusal) => return Err(refusal),
    };
    let mut user = user(header, record, name, is_enabled)?;
    user.ends_s = header.end_s(record, &mut notes)?;
    // A later row of a known user adds only a token.
    let again =
        token.is_some() && intake.line_of(&user.name).is_some() && user == ImportedUser::named(user.name.clone());
    Ok(Content {
        user: (!again).then_some(user),
        token,
        notes,
    })
}

/// The user's name, with its domain from the same cell or from a column of its own.
pub(crate) fn name(header: &Header, record: &Record) -> Result<UserName, FieldError> {
    let field = Column::Name.name();
    let name = &header
        .text(record, Column::Name)?
        .map(unguarded)
        .ok_or_else(|| FieldError::new(field, msg::is_empty(), None))?;
    match header.text(record, Column::Domain)?.map(unguarded).as_deref() {
        Some(domain) => fields::name_in(field, Some(domain), name),
        None => fields::user_name(field, name),
    }
}

/// Whether the account is enabled. Refuses what is no person's account at all.
fn is_enabled(header: &Header, record: &Record, notes: &mut Vec<Message>) -> Result<bool, RowRefusal> {
    if let Some(classes) = header.text(record, Column::ObjectClass)? {
        let is_person =
            active_directory::is_person(classes.split([';', '|', ',']).map(|class| class.trim().as_bytes()));
        if !is_person {
            return Err(RowRefusal::Skipped(msg::row_is_not_a_user()));
        }
    }
    let mut is_enabled = header.is_enabled(record, notes)?;
    if let Some(text) = header.text(record, Column::AccountControl)? {
        let account = active_directory::account_control(text)?;
        if account.is_machine {
            return Err(RowRefusal::Skipped(msg::row_is_machine()));
        }
        is_enabled &= !account.is_disabled;
        notes.extend(account.note());
    }
    Ok(is_enabled)
}

fn user(header: &Header, record: &Record, name: UserName, enabled: bool) -> Result<ImportedUser, FieldError> {
    let text = |column| header.text(record, column).map(|text| text.map(unguarded));
    let description = |column: Column| fields::description(column.name(), text(column)?.as_deref());
    let mut user = ImportedUser::named(name);
    user.enabled = enabled;
    let is_set = |column| {
        header
            .parsed(record, column, fields::boolean)
            .map(|it| it == Some(true))
    };
    user.mfa_required = is_set(Column::MfaRequired)?;
    user.mail_self_enrolled = is_set(Column::MailSelfEnrolled)?;
    user.mobile_self_enrolled = is_set(Column::MobileSelfEnrolled)?;
    user.display_name = description(Column::DisplayName)?;
    if user.display_name.is_none() {
        let parts = [description(Column::GivenName)?, description(Column::Surname)?];
        let parts: Vec<String> = parts.into_iter().flatten().collect();
        user.display_name = fields::description(Column::DisplayName.name(), Some(&parts.join(" ")))?;
    }
    user.mail = description(Column::Mail)?;
    user.mobile = fields::phone_number(Column::Mobile.name(), text(Column::Mobile)?.as_deref())?;
    user.language = description(Column::Language)?;
    if let Some(groups) = text(Column::Groups)? {
        add_groups(&mut user, &groups)?;
    }
    if let Some(groups) = header.text(record, Column::MemberOf)? {
        active_directory::refuse_type_name(Column::MemberOf.name(), groups)?;
        match groups.contains('=') {
            true => active_directory::add_groups(&mut user.groups, groups)?,
            false => add_groups(&mut user, groups)?,
        }
    }
    user.password = password(header, record)?;
    Ok(user)
}

/// Group names between `;` or `|`, or between commas if neither occurs.
fn add_groups(user: &mut ImportedUser, text: &str) -> Result<(), FieldError> {
    let field = Column::Groups.name();
    let between: &[char] = if text.contains([';', '|']) { &[';', '|'] } else { &[','] };
    for group in text.split(between).map(str::trim).filter(|group| !group.is_empty()) {
        if user.groups.len() >= limits::GROUPS_PER_USER {
            return Err(FieldError::new(
                field,
                msg::has_more_entries_than(limits::GROUPS_PER_USER),
                None,
            ));
        }
        user.groups.insert(fields::group_name(field, group)?);
    }
    Ok(())
}

fn password(header: &Header, record: &Record) -> Result<Option<ImportedPassword>, FieldError> {
    let clear = header.verbatim(record, Column::Password)?;
    let hash = header.text(record, Column::PasswordHash)?;
    match (clear, hash) {
        (Some(_), Some(_)) => Err(FieldError::new(
            Column::Password.name(),
            msg::conflicts_with_password_hash(),
            None,
        )),
        (Some(clear), None) => password::clear_or_hashed(Column::Password.name(), clear).map(Some),
        (None, Some(hash)) => password::hashed(Column::PasswordHash.name(), hash).map(Some),
        (None, None) => Ok(None),
    }
}

/// The token of a row that has a secret, with a note about it.
pub(crate) fn token(
    header: &Header,
    record: &Record,
    intake: &Intake,
) -> Result<Option<(ImportedToken, Option<Message>)>, RowRefusal> {
    let mut found = None;
    for (column, alphabet) in SECRETS {
        let Some(text) = header.text(record, column)? else {
            continue;
        };
        if found.is_some() {
            return Err(FieldError::new(column.name(), msg::is_second_secret(), None).into());
        }
        let lengths = &intake.options.secret_bytes;
        found = Some(fields::token_secret(column.name(), alphabet, text, lengths)?);
    }
    let Some(secret) = found else {
        no_secret(header, record)?;
        return Ok(None);
    };
    let parts = oath_parts(header, record)?;
    let kind = match header.text(record, Column::TokenType)? {
        Some(name) => parts.of_type(Column::TokenType.name(), name)?,
        None if parts.counter.is_some() && parts.period_s.is_none() => parts.hotp(),
        None => parts.totp(),
    };
    let note = fields::hash_note(parts.algorithm.is_some(), &secret);
    let mut token = ImportedToken::new(kind, secret);
    let description = |column: Column| fields::description(column.name(), header.text(record, column)?);
    token.serial = fields::serial(Column::TokenSerial.name(), header.text(record, Column::TokenSerial)?)?;
    token.name = description(Column::TokenName)?;
    token.issuer = description(Column::Issuer)?;
    token.manufacturer = description(Column::Manufacturer)?;
    token.self_enrolled = header.parsed(record, Column::SelfEnrolled, fields::boolean)? == Some(true);
    Ok(Some((token, note)))
}

/// A serial without a secret is an error, because the token would be lost.
fn no_secret(header: &Header, record: &Record) -> Result<(), FieldError> {
    match header.text(record, Column::TokenSerial)? {
        Some(_) => Err(FieldError::new(
            Column::Secret.name(),
            msg::is_empty_with_serial(),
            None,
        )),
        None => Ok(()),
    }
}

/// The parameters of the token, from the other columns.
pub(crate) fn oath_parts(header: &Header, record: &Record) -> Result<OathParts, FieldError> {
    Ok(OathParts {
        algorithm: header.parsed(record, Column::Algorithm, fields::algorithm)?,
        digits: header.parsed(record, Column::Digits, fields::digits)?,
        period_s: header.parsed(record, Column::Period, fields::period)?,
        counter: header.parsed(record, Column::Counter, fields::number)?,
    })
}
