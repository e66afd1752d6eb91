//! Converts the content of a file into rows for a node, and adds the node's findings to the report.

use data_encoding::{BASE32_NOPAD, HEXLOWER};
use quorate_address::MailAddress;
use quorate_api::{
    Argon2idHash, Confidential, CreateToken, FieldProblem, ForeignHash, ForeignScheme, ImportRow, ImportedToken,
    ImportedUser, TokenKind,
};
use quorate_core::Channel;
use quorate_message::{Message, msg};

use crate::formats::{Algorithm, Import, ImportedPassword, Outcome, Report, RowReport};

/// A row to send, and the row of the file that it comes from.
pub struct OutgoingRow {
    pub row: ImportRow,
    pub from: u64,
}

/// The rows of an import, users first, and what is left out of them.
pub fn rows_of(import: Import, channels: &[Channel], now_ms: u64) -> (Vec<OutgoingRow>, Report, Omitted) {
    let mut report = import.report;
    let mut left_out = Omitted::default();
    let users = import.users.into_iter().zip(import.user_rows);
    let mut rows: Vec<OutgoingRow> = users
        .map(|(user, from)| OutgoingRow {
            row: ImportRow::User(user_row(user, channels, &mut left_out)),
            from,
        })
        .collect();
    for (token, from) in import.tokens.into_iter().zip(import.token_rows) {
        match token_row(token, now_ms) {
            Ok(row) => rows.push(OutgoingRow { row, from }),
            Err(InvalidRow::Expired) => {
                let reason = msg::token_expired();
                set(&mut report, from, Outcome::Skipped { reason });
            }
            Err(InvalidRow::Wrong(field, sentence)) => make_wrong(&mut report, from, field, sentence),
        }
    }
    (rows, report, left_out)
}

/// How many items of a file are not imported.
#[derive(Default)]
pub struct Omitted {
    /// Passwords whose hash cannot be verified.
    pub passwords: u64,
    /// Users with a phone number for no chosen channel, or with an email address that is not valid.
    pub addresses: u64,
}

fn user_row(user: crate::formats::ImportedUser, channels: &[Channel], left: &mut Omitted) -> ImportedUser {
    let (mut password, mut password_hash, mut foreign_hash) = (None, None, None);
    match &user.password {
        None => (),
        Some(ImportedPassword::Clear(clear)) => password = Some(Confidential::new(clear.as_str())),
        Some(ImportedPassword::Hash(hash)) => match hash.argon2id() {
            Some(parts) => password_hash = Some(argon2id(&parts)),
            None => match hash.foreign() {
                Some(hash) => foreign_hash = Some(foreign(&hash)),
                None => left.passwords += 1,
            },
        },
    }
    let address = |channel: Channel, address: &Option<String>| {
        let address = address.as_deref().filter(|_| channels.contains(&channel));
        address.map(Confidential::from)
    };
    // An address that no one has asked for must not make its row invalid.
    let for_invitations = match &user.mail {
        Some(mail) if !channels.contains(&Channel::Email) && MailAddress::parse(mail).is_ok() => Some(mail.as_str()),
        _ => None,
    };
    let row = ImportedUser {
        invitation_email: for_invitations.map(Confidential::from),
        name: user.name.to_string(),
        password,
        password_hash,
        groups: user.groups.into_iter().collect(),
        language: first_language(user.language.as_deref().unwrap_or_default()).to_owned(),
        sms: address(Channel::Sms, &user.mobile),
        voice: address(Channel::Voice, &user.mobile),
        email: address(Channel::Email, &user.mail),
        display_name: user.display_name.unwrap_or_default(),
        disabled: !user.enabled,
        ends_ms: user
            .ends_s
            .map(|ends_s| u64::try_from(ends_s).unwrap_or(0).saturating_mul(1_000)),
        mfa_required: user.mfa_required,
        mail_self_enrolled: user.mail_self_enrolled,
        mobile_self_enrolled: user.mobile_self_enrolled,
        foreign_hash,
    };
    let mobile_is_taken = row.sms.is_some() || row.voice.is_some();
    let mail_is_taken = row.email.is_some() || row.invitation_email.is_some();
    let lost = (user.mobile.is_some() && !mobile_is_taken) || (user.mail.is_some() && !mail_is_taken);
    left.addresses += u64::from(lost);
    row
}

/// The first of several languages, in the format of directories (RFC 2798 section 2.7): `de-AT, en;q=0.8`.
fn first_language(several: &str) -> &str {
    several.split([',', ';']).next().unwrap_or_default().trim()
}

fn argon2id(parts: &crate::formats::Argon2id) -> Argon2idHash {
    Argon2idHash {
        memory_kib: parts.memory_kib,
        passes: parts.passes,
        lanes: parts.lanes,
        salt: Confidential::new(HEXLOWER.encode(&parts.salt)),
        hash: Confidential::new(HEXLOWER.encode(&parts.hash[..])),
    }
}

fn foreign(hash: &crate::formats::ForeignHash) -> ForeignHash {
    use crate::formats::ForeignScheme as Read;
    ForeignHash {
        scheme: match hash.scheme {
            Read::Md5 => ForeignScheme::Md5,
            Read::Sha1 => ForeignScheme::Sha1,
            Read::Sha256 => ForeignScheme::Sha256,
            Read::Sha384 => ForeignScheme::Sha384,
            Read::Sha512 => ForeignScheme::Sha512,
            Read::Nt => ForeignScheme::Nt,
            Read::Pbkdf2Sha1 => ForeignScheme::Pbkdf2Sha1,
            Read::Pbkdf2Sha256 => ForeignScheme::Pbkdf2Sha256,
            Read::Pbkdf2Sha512 => ForeignScheme::Pbkdf2Sha512,
            Read::Sha256Crypt => ForeignScheme::Sha256Crypt,
            Read::Sha512Crypt => ForeignScheme::Sha512Crypt,
            Read::Bcrypt => ForeignScheme::Bcrypt,
            Read::Yescrypt => ForeignScheme::Yescrypt,
            Read::Md5Crypt => ForeignScheme::Md5Crypt,
            Read::Apr1Crypt => ForeignScheme::Apr1Crypt,
        },
        cost: hash.cost,
        salt: (!hash.salt.is_empty()).then(|| Confidential::new(HEXLOWER.encode(&hash.salt))),
        hash: Confidential::new(HEXLOWER.encode(&hash.digest)),
    }
}

/// Why a token cannot be imported.
enum InvalidRow {
    Expired,
    Wrong(&'static str, Message),
}

/// A token as the API creates it. It is active at once, because its secret is already in a device.
fn token_row(token: crate::formats::ImportedToken, now_ms: u64) -> Result<ImportRow, InvalidRow> {
    let expires_ms = token
        .valid_until_s
        .map(|until_s| u64::try_from(until_s).unwrap_or(0).saturating_mul(1_000));
    if expires_ms.is_some_and(|end_ms| end_ms <= now_ms) {
        return Err(InvalidRow::Expired);
    }
    let name = token.name.or(token.serial).unwrap_or_else(|| "imported".to_owned());
    let mut create = CreateToken {
        name,
        verified: Some(true),
        // The file's reader has passed a short key only if the administrator allows it.
        allow_short_key: token.secret.len() < *crate::limits::SECRET_BYTES.start(),
        // A time before 1970 means that it is valid at once.
        valid_from_ms: token
            .valid_from_s
            .and_then(|from_s| Some(u64::try_from(from_s).ok()?.saturating_mul(1_000))),
        expires_ms,
        ..CreateToken::default()
    };
    match token.kind {
        crate::formats::TokenKind::Totp {
            algorithm,
            digits,
            period_s,
        } => {
            create.algorithm = Some(hash(algorithm));
            create.digits = Some(digits);
            create.period_s = Some(period_s);
            create.counter = token.last_timestep.map(|last| last.saturating_add(1));
            create.drift = Some(token.drift).filter(|drift| *drift != 0);
            create.secret_base32 = Some(Confidential::new(BASE32_NOPAD.encode(&token.secret)));
        }
        crate::formats::TokenKind::Hotp {
            algorithm,
            digits,
            counter,
        } => {
            create.kind = TokenKind::Hotp;
            create.algorithm = Some(hash(algorithm));
            create.digits = Some(digits);
            create.counter = Some(counter);
            create.secret_base32 = Some(Confidential::new(BASE32_NOPAD.encode(&token.secret)));
        }
        crate::formats::TokenKind::YubikeyOtp {
            public_id,
            private_id,
            counters,
        } => {
            create.kind = TokenKind::Yubikey;
            create.public_id = Some(quorate_core::method::modhex(&public_id));
            let private_id =
                private_id.ok_or_else(|| InvalidRow::Wrong("private identity", msg::is_missing_for_yubikey()))?;
            create.private_id = Some(Confidential::new(HEXLOWER.encode(&private_id[..])));
            create.aes_key = Some(Confidential::new(HEXLOWER.encode(&token.secret)));
            let last = counters.number();
            create.counter = (last > 0).then(|| last.saturating_add(1));
        }
    }
    let pin = token.pin_hash.and_then(|text| crate::pins::parse(&text)?.argon2id());
    Ok(ImportRow::Token(ImportedToken {
        owner_password_hash: pin.as_ref().map(argon2id),
        owner: token.owner.as_ref().map(ToString::to_string),
        token: create,
        disabled: !token.enabled,
        self_enrolled: token.self_enrolled,
    }))
}

const fn hash(algorithm: Algorithm) -> quorate_api::Algorithm {
    match algorithm {
        Algorithm::Sha1 => quorate_api::Algorithm::Sha1,
        Algorithm::Sha256 => quorate_api::Algorithm::Sha256,
        Algorithm::Sha512 => quorate_api::Algorithm::Sha512,
    }
}

/// Adds what a node found wrong with a row.
pub fn refuse(report: &mut Report, row: u64, errors: &[FieldProblem]) {
    let Some((first, rest)) = errors.split_first() else {
        return;
    };
    let said = |error: &FieldProblem| match error.hint() {
        Some(hint) => msg::with_hint(error.problem(), hint),
        None => error.problem(),
    };
    let sentence = rest.iter().fold(said(first), |before, error| {
        msg::with_further_field(before, &error.field, said(error))
    });
    make_wrong(report, row, &first.field, sentence);
}

/// Marks a valid row as invalid. Rows that already have another outcome keep it.
pub fn make_wrong(report: &mut Report, row: u64, field: &str, sentence: Message) {
    let outcome = Outcome::Wrong {
        field: field.to_owned().into(),
        sentence,
    };
    set(report, row, outcome);
}

/// Adds a note to a row.
pub fn note(report: &mut Report, row: u64, note: Message) {
    if let Some(found) = find(report, row) {
        found.notes.push(note);
    }
}

pub fn remove_note(report: &mut Report, row: u64, note: &Message) {
    if let Some(found) = find(report, row) {
        found.notes.retain(|other| other != note);
    }
}

fn set(report: &mut Report, row: u64, outcome: Outcome) {
    if let Some(found) = find(report, row).filter(|found| found.outcome.is_ok()) {
        found.outcome = outcome;
    }
}

/// Finds a row; the report has them in the file's order.
fn find(report: &mut Report, row: u64) -> Option<&mut RowReport> {
    let place = report.rows.binary_search_by_key(&row, |found| found.row).ok()?;
    report.rows.get_mut(place)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sent(file: &[u8], channels: &[Channel]) -> (Vec<OutgoingRow>, Report, Omitted) {
        let import = crate::formats::read(file, &crate::formats::Options::default()).expect("a file of users");
        rows_of(import, channels, 1_800_000_000_000)
    }

    #[test]
    fn addresses_groups_and_hashes_go_along_as_far_as_they_are_asked_for_and_can_be_verified() {
        let argon2 = format!("$argon2id$v=19$m=19456,t=2,p=1${}Q${}", "A".repeat(21), "A".repeat(43));
        let file = format!(
            "name,mail,mobile,groups,language,password_hash\n\
             alice,a@example.org,+491712345667,vpn;staff,\"de-AT, en;q=0.8\",\"{argon2}\"\n\
             bob,,,,,{{SSHA}}MTIzNDU2Nzg5MDEyMzQ1Njc4OTBzYWx0\n\
             carol,,,,,{{CRYPT}}abcdefghijklm\n"
        );
        let (rows, report, without) = sent(file.as_bytes(), &[Channel::Sms]);
        assert_eq!((rows.len(), without.passwords, report.totals().wrong), (3, 1, 0));
        let ImportRow::User(alice) = &rows[0].row else {
            panic!("a user")
        };
        assert_eq!(alice.groups, ["staff", "vpn"]);
        assert_eq!(alice.language, "de-AT", "the first of several");
        assert_eq!(alice.sms.as_ref().map(Confidential::expose), Some("+491712345667"));
        assert!(alice.email.is_none() && alice.voice.is_none() && alice.password_hash.is_some());
        assert!(alice.invitation_email.is_some() && without.addresses == 0);
        let noted = |row: usize, note: &str| report.rows[row].notes.iter().any(|found| found.contains(note));
        assert!(noted(1, "{SSHA} hash is weak") && noted(2, "DES crypt hash cannot be verified"));
        let ImportRow::User(bob) = &rows[1].row else {
            panic!("a user")
        };
        let foreign = bob.foreign_hash.as_ref().expect("what is wrapped");
        assert_eq!((foreign.scheme, foreign.cost), (ForeignScheme::Sha1, 0));
        assert_eq!(foreign.salt.as_ref().map(Confidential::expose), Some("73616c74"));
    }

    #[test]
    fn the_time_in_which_a_token_is_valid_goes_along() {
        let kind = crate::formats::TokenKind::Hotp {
            algorithm: Algorithm::Sha1,
            digits: 6,
            counter: 0,
        };
        let token = |valid_from_s, valid_until_s| crate::formats::ImportedToken {
            valid_from_s,
            valid_until_s,
            ..crate::formats::ImportedToken::new(kind.clone(), vec![7; 20].into())
        };
        let sent = |token| match token_row(token, 1_800_000_000_000) {
            Ok(ImportRow::Token(row)) => Some((row.token.valid_from_ms, row.token.expires_ms)),
            _ => None,
        };
        let (from_s, until_s) = (1_900_000_000, 2_000_000_000);
        let right = (Some(1_900_000_000_000), Some(2_000_000_000_000));
        assert_eq!(sent(token(Some(from_s), Some(until_s))), Some(right));
        assert_eq!(
            sent(token(Some(-1), None)),
            Some((None, None)),
            "before 1970 is at once"
        );
        assert_eq!(sent(token(None, Some(1_700_000_000))), None, "it has expired");
    }

    #[test]
    fn what_a_node_says_of_a_row_stands_in_its_line() {
        let (_, mut report, _) = sent(b"name\nalice\nbob\ncarol\n", &[]);
        let problem = FieldProblem::new("name", msg::is_taken(), msg::choose_another_name());
        refuse(&mut report, 2, &[problem]);
        note(&mut report, 3, Message::verbatim("is there"));
        let wrong: Vec<u64> = report.wrong().map(|row| row.line).collect();
        assert_eq!(wrong, [3], "bob's line");
        assert_eq!(
            report.rows[1].outcome.sentence(),
            "name is already taken (choose a different name)"
        );
        assert_eq!(report.rows[2].notes, ["is there"]);
    }
}
