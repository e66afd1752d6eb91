//! The record of a person.

use quorate_message::{FieldError, msg};

use super::entry::Entry;
use crate::formats::{
    active_directory::{self, AccountControl},
    fields,
    intake::{Content, RowRefusal},
    model::{ImportedPassword, ImportedUser, UserName},
    password::{self, PasswordScheme},
    restrictions,
    text::utf8,
};

/// Whether a record describes a person: by its class, or by a uid if it has no class.
pub(crate) fn is_person(entry: &Entry) -> bool {
    match entry.values("objectclass").next() {
        Some(_) => active_directory::is_person(entry.values("objectclass")),
        None => entry.values("uid").next().is_some(),
    }
}

pub(crate) fn read(entry: &Entry) -> Result<Content, RowRefusal> {
    let control = entry.text("useraccountcontrol")?;
    let account = control.map(active_directory::account_control).transpose()?;
    if account.as_ref().is_some_and(|account| account.is_machine) {
        return Err(RowRefusal::Skipped(msg::row_is_machine()));
    }
    let name = name(entry)?;
    let mut user = ImportedUser::named(name);
    user.display_name = display_name(entry, &user.name)?;
    user.mail = fields::description("mail", entry.text("mail")?)?;
    let mobile = entry.text("mobile")?.or(entry.text("telephonenumber")?);
    user.mobile = fields::phone_number("mobile", mobile)?;
    user.language = fields::description("preferredLanguage", entry.text("preferredlanguage")?)?;
    for group in entry.values("memberof") {
        active_directory::add_group(&mut user.groups, utf8("memberOf", group)?)?;
    }
    user.password = password(entry)?;
    let value_of = |name| entry.values(name).find(|value| !value.is_empty());
    user.ends_s = restrictions::end_s(&value_of)?;
    let mut notes = restrictions::not_kept(&value_of);
    notes.extend(account.as_ref().and_then(AccountControl::note));
    if entry.values("uid").count() > 1 {
        notes.push(msg::first_uid_used());
    }
    user.enabled = is_enabled(entry)? && account.is_none_or(|account| !account.is_disabled);
    Ok(Content {
        user: Some(user),
        token: None,
        notes,
    })
}

fn name(entry: &Entry) -> Result<UserName, FieldError> {
    // Users of Active Directory log in with sAMAccountName, whatever their uid for Unix is.
    for attribute in ["samaccountname", "uid", "userprincipalname"] {
        if let Some(text) = entry.text(attribute)? {
            return fields::user_name(attribute, text);
        }
    }
    Err(FieldError::new("uid", msg::is_missing_like_other_names(), None))
}

/// displayName, or the cn if it differs from the name.
fn display_name(entry: &Entry, name: &UserName) -> Result<Option<String>, FieldError> {
    if let Some(text) = entry.text("displayname")? {
        return fields::description("displayName", Some(text));
    }
    let other = entry
        .text("cn")?
        .filter(|cn| *cn != name.name && *cn != name.to_string());
    fields::description("cn", other)
}

/// The first verifiable password, or else the first one; the NT hash if there is no other.
fn password(entry: &Entry) -> Result<Option<ImportedPassword>, FieldError> {
    let mut best: Option<ImportedPassword> = None;
    for value in entry.values("userpassword") {
        let text = utf8("userPassword", value)?;
        let password = password::clear_or_hashed("userPassword", text)?;
        let better = match (&best, &password) {
            (None, _) => true,
            (Some(ImportedPassword::Hash(best)), ImportedPassword::Hash(hash)) => {
                hash.is_verifiable() && !best.is_verifiable()
            }
            (Some(ImportedPassword::Hash(_)), ImportedPassword::Clear(_)) => true,
            (Some(ImportedPassword::Clear(_)), _) => false,
        };
        if better {
            best = Some(password);
        }
    }
    if let (None, Some(digits)) = (&best, entry.text("sambantpassword")?) {
        return password::checked("sambaNTPassword", PasswordScheme::NtHash, &format!("{{NT}}{digits}")).map(Some);
    }
    Ok(best)
}

/// `[UD         ]`: disabled (D) or locked (L), among letters for the type of account.
fn is_disabled_in_samba(flags: &str) -> Result<bool, FieldError> {
    let letters = flags.trim().strip_prefix('[').and_then(|flags| flags.strip_suffix(']'));
    let letters = letters.filter(|letters| {
        letters
            .bytes()
            .all(|letter| letter == b' ' || letter.is_ascii_uppercase())
    });
    letters
        .map(|letters| letters.contains(['D', 'L']))
        .ok_or_else(|| FieldError::new("sambaAcctFlags", msg::is_not_samba_flags(), None))
}

fn is_enabled(entry: &Entry) -> Result<bool, FieldError> {
    if let Some(lock) = entry.text("nsaccountlock")?
        && fields::boolean("nsAccountLock", lock)?
    {
        return Ok(false);
    }
    if let Some(flags) = entry.text("sambaacctflags")?
        && is_disabled_in_samba(flags)?
    {
        return Ok(false);
    }
    Ok(entry.text("pwdaccountlockedtime")? != Some(restrictions::PERMANENT_LOCK))
}
