//! Table columns, recognised by all the names that people and products give them.

use std::{collections::BTreeMap, sync::LazyLock};

use quorate_message::{FieldError, Message, msg};

use crate::formats::{
    csv::{Record, Records},
    date,
    error::ImportError,
    fields,
    quote::quoted,
    restrictions,
};
use crate::limits;

/// What a column holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Column {
    Name,
    Domain,
    DisplayName,
    GivenName,
    Surname,
    Mail,
    Mobile,
    Language,
    Groups,
    MemberOf,
    Enabled,
    Disabled,
    Status,
    AccountEnds,
    MfaRequired,
    MailSelfEnrolled,
    MobileSelfEnrolled,
    AccountControl,
    ObjectClass,
    Password,
    PasswordHash,
    Secret,
    SecretHex,
    SecretBase32,
    SecretBase64,
    TokenType,
    TokenSerial,
    TokenName,
    Issuer,
    Manufacturer,
    Digits,
    Period,
    Counter,
    Algorithm,
    SelfEnrolled,
    /// One of the [`restrictions`], by its name.
    Restriction(&'static str),
    ClientName,
    Address,
    Mask,
    VirtualServer,
    SharedSecret,
    Application,
    Preset,
    Labels,
    RequiredGroups,
    NasIdentifier,
    MessageAuthenticator,
    Note,
}

const DISABLED: &str = "isdisabled accountdisabled inactive deactivated suspended blocked locked nsaccountlock \
                        deaktiviert gesperrt désactivé deshabilitado disabilitato";

/// The names of each column. The first is used in written files and in reports. The others are in lower case, without
/// spaces and punctuation; the better ones come first. For people they are in several languages, because spreadsheets
/// are. `name` itself comes last: in many tables it is the full name.
const NAMES: [(Column, &str, &str); 35] = [
    (
        Column::Name,
        "name",
        "samaccountname username login loginname user account logon uid userid benutzername anmeldename benutzer \
         benutzerkennung kennung nomdutilisateur utilisateur identifiant nombredeusuario usuario nomeutente utente \
         gebruikersnaam gebruiker nomedeusuário usuário utilizador nazwaużytkownika użytkownik kullanıcıadı \
         userprincipalname upn owner",
    ),
    (
        Column::Domain,
        "domain",
        "realm domäne domaine dominio domein domínio domena",
    ),
    (
        Column::DisplayName,
        "display_name",
        "fullname anzeigename vollständigername nomcomplet nombrecompleto nomecompleto weergavenaam volledigenaam \
         commonname cn",
    ),
    (
        Column::GivenName,
        "given_name",
        "firstname forename vorname prénom nombre nome voornaam imię",
    ),
    (
        Column::Surname,
        "surname",
        "sn lastname familyname nachname familienname nomdefamille apellidos apellido cognome achternaam sobrenome \
         nazwisko",
    ),
    (
        Column::Mail,
        "mail",
        "email emailaddress mailaddress mailadresse emailadresse courriel adressemail correo correoelectrónico \
         emailadres eposta",
    ),
    (
        Column::Mobile,
        "mobile",
        "mobilephone mobilenumber cell cellphone handy handynummer mobil mobiltelefon mobilnummer portable móvil \
         celular cellulare mobiel telemóvel phone phonenumber telefon telefonnummer téléphone teléfono telefono \
         telefoon telefone telephonenumber",
    ),
    (
        Column::Language,
        "language",
        "lang locale preferredlanguage sprache langue idioma lingua taal język",
    ),
    (
        Column::Groups,
        "groups",
        "group gruppen gruppe groupes groupe grupos grupo gruppi gruppo groepen groep grupy grupa",
    ),
    (Column::MemberOf, "memberOf", ""),
    (
        Column::Enabled,
        "enabled",
        "active isactive accountenabled aktiv aktiviert actif activé activo habilitado attivo abilitato actief ativo \
         aktywny",
    ),
    (Column::Disabled, "disabled", DISABLED),
    (Column::Status, "status", "accountstatus userstatus tokenstatus"),
    (
        Column::AccountEnds,
        "account_ends",
        "accountexpirationdate accountexpiration expirationdate expirydate expiration expiry expires expiresat enddate \
         ends validuntil validto ablaufdatum gültigbis datedexpiration fechadecaducidad scadenza vervaldatum",
    ),
    (Column::MfaRequired, "mfa_required", ""),
    (Column::MailSelfEnrolled, "mail_self_enrolled", ""),
    (Column::MobileSelfEnrolled, "mobile_self_enrolled", ""),
    (Column::AccountControl, "userAccountControl", ""),
    (Column::ObjectClass, "objectClass", ""),
    (
        Column::Password,
        "password",
        "clearpassword cleartextpassword plainpassword passwort kennwort motdepasse contraseña wachtwoord senha hasło \
         parola",
    ),
    (Column::PasswordHash, "password_hash", "hashedpassword userpassword"),
    (
        Column::Secret,
        "token_secret",
        "secret secretkey seed otpkey otpsecret totpsecret hotpsecret key",
    ),
    (Column::SecretHex, "token_secret_hex", "secrethex seedhex keyhex"),
    (
        Column::SecretBase32,
        "token_secret_base32",
        "secretbase32 seedbase32 keybase32",
    ),
    (
        Column::SecretBase64,
        "token_secret_base64",
        "secretbase64 seedbase64 keybase64",
    ),
    (Column::TokenType, "token_type", "type otptype"),
    (
        Column::TokenSerial,
        "token_serial",
        "serial serialnumber serialno seriennummer numérodesérie númerodeserie numerodiserie serienummer",
    ),
    (Column::TokenName, "token_name", "tokendescription description"),
    (Column::Issuer, "issuer", ""),
    (Column::Manufacturer, "manufacturer", "vendor"),
    (Column::Digits, "digits", "otplen otplength codelength length"),
    (Column::Period, "period", "timestep timeinterval interval step"),
    (Column::Counter, "counter", "count movingfactor"),
    (Column::Algorithm, "algorithm", "hashlib hashalgorithm otpalgorithm"),
    (Column::SelfEnrolled, "self_enrolled", ""),
];

/// The same for a table of clients, including the names in FreeRADIUS's table `nas`.
const CLIENT_NAMES: [(Column, &str, &str); 15] = [
    (
        Column::ClientName,
        "name",
        "shortname clientname friendlyname hostname devicename client device switch gerät nom nombre nome",
    ),
    (
        Column::Address,
        "address",
        "addresses networks network ip ipaddr ipaddress managementip nasname adresse ipadresse adresseip",
    ),
    (
        Column::SharedSecret,
        "secret",
        "sharedsecret radiussecret radiuskey sharedkey",
    ),
    (Column::Application, "application", ""),
    (Column::Preset, "preset", ""),
    (Column::Labels, "labels", "label tags tag"),
    (Column::RequiredGroups, "required_groups", "requiredgroup"),
    (Column::NasIdentifier, "nas_identifier", "nasid"),
    (Column::MessageAuthenticator, "require_message_authenticator", ""),
    (
        Column::Note,
        "note",
        "notes description comment location beschreibung standort",
    ),
    (Column::Enabled, "enabled", "active"),
    (Column::Disabled, "disabled", DISABLED),
    (Column::Status, "status", ""),
    (
        Column::Mask,
        "mask",
        "subnetmask netmask networkmask prefixlength prefix cidr subnetzmaske netzmaske masque máscara maschera",
    ),
    (Column::VirtualServer, "virtual_server", "server"),
];

/// Finds the column that a header cell stands for, and the rank of that name.
type Vocabulary = fn(&[u8]) -> Option<(Column, usize)>;

impl Column {
    /// The name used in written files and in reports.
    pub(crate) fn name(self) -> &'static str {
        if let Column::Restriction(name) = self {
            return name;
        }
        NAMES
            .iter()
            .chain(&CLIENT_NAMES)
            .find(|(column, ..)| *column == self)
            .map_or("column", |(_, name, _)| name)
    }

    /// The column that a header cell stands for.
    pub(crate) fn named(cell: &[u8]) -> Option<Column> {
        Column::ranked(cell).map(|(column, _)| column)
    }

    /// The same with the rank of this name: the best is 0.
    pub(crate) fn ranked(cell: &[u8]) -> Option<(Column, usize)> {
        static RANKS: LazyLock<BTreeMap<String, (Column, usize)>> = LazyLock::new(|| {
            let mut ranks = BTreeMap::new();
            for (column, name, others) in NAMES {
                let own_rank = if column == Column::Name { usize::MAX } else { 0 };
                ranks.insert(plain(name), (column, own_rank));
                for (other, rank) in others.split_whitespace().zip(1..) {
                    ranks.insert(other.to_owned(), (column, rank));
                }
            }
            ranks.extend(restrictions::names().map(|name| (name.to_owned(), (Column::Restriction(name), 0))));
            ranks
        });
        RANKS.get(&plain(&String::from_utf8_lossy(cell))).copied()
    }

    /// The same in a table of clients.
    pub(crate) fn of_clients(cell: &[u8]) -> Option<(Column, usize)> {
        let cell = plain(&String::from_utf8_lossy(cell));
        CLIENT_NAMES.into_iter().find_map(|(column, name, others)| {
            let mut names = [name].into_iter().chain(others.split_whitespace());
            Some((column, names.position(|name| plain(name) == cell)?))
        })
    }

    /// Whether it describes a person or a device. Exports have several such names, of which the best is enough.
    fn may_repeat(self) -> bool {
        self < Column::Password || matches!(self, Column::ClientName | Column::Note | Column::Mask)
    }
}

/// Letters and digits in lower case.
fn plain(name: &str) -> String {
    let symbols = name.chars().filter(|symbol| symbol.is_alphanumeric()).take(64);
    symbols.flat_map(char::to_lowercase).collect()
}

/// A header cell that is recognised.
#[derive(Clone, Copy)]
struct Cell {
    column: Column,
    rank: usize,
    index: usize,
}

/// The position of each column.
pub(crate) struct Header {
    cells: Vec<Cell>,
    width: usize,
    /// Whether a space follows every separator. It belongs to no value then.
    is_padded: bool,
    /// Notes on cells that are not used. Cells are numbered from 1.
    pub(crate) unused: Vec<Message>,
}

impl Header {
    /// Takes the header from the records, with what stands above it: a title, export details, `#TYPE …`. `None`, and
    /// nothing is taken, if there is none.
    pub(crate) fn find(
        records: &mut Records,
        vocabulary: Vocabulary,
        is_header: impl Fn(&Record) -> bool,
    ) -> Result<Option<Header>, ImportError> {
        let mut ahead = records.clone();
        for above in 0..limits::TITLE_ROWS {
            let Some(Ok(record)) = ahead.next() else { break };
            if is_header(&record) {
                let mut header = Header::parse(&record, vocabulary)?;
                match above {
                    0 => {}
                    1 => header.unused.insert(0, msg::row_above_header_ignored()),
                    _ => header.unused.insert(0, msg::rows_above_header_ignored(above)),
                }
                ahead.restart_rows();
                *records = ahead;
                return Ok(Some(header));
            }
            if !record.is_title() {
                break;
            }
        }
        Ok(None)
    }

    /// Reads the header from its record.
    fn parse(record: &Record, vocabulary: Vocabulary) -> Result<Self, ImportError> {
        let is_blank = |cell: &[u8]| cell.trim_ascii().is_empty();
        let last = record.fields.iter().rposition(|cell| !is_blank(cell));
        let mut header = Header {
            cells: Vec::new(),
            width: last.map_or(0, |last| last + 1),
            is_padded: record.fields.len() > 1 && record.fields.iter().skip(1).all(|cell| cell.starts_with(b" ")),
            unused: Vec::new(),
        };
        let mut spare = Vec::new();
        for (index, cell) in record.fields.iter().enumerate().filter(|(_, cell)| !is_blank(cell)) {
            match vocabulary(cell) {
                Some((column, rank)) => spare.extend(header.add(Cell { column, rank, index }, record.place.line)?),
                None => header
                    .unused
                    .push(msg::column_unknown(index + 1, quoted(&record.subject(index)))),
            }
        }
        header.settle_name(&mut spare);
        for cell in spare {
            let note = msg::column_duplicate(cell.index + 1, quoted(&record.subject(cell.index)), cell.column.name());
            header.unused.push(note);
        }
        Ok(header)
    }

    /// Adds a cell. Returns the one that it makes superfluous, or itself.
    fn add(&mut self, cell: Cell, line: u64) -> Result<Option<Cell>, ImportError> {
        let Some(other) = self.cells.iter_mut().find(|other| other.column == cell.column) else {
            self.cells.push(cell);
            return Ok(None);
        };
        if !cell.column.may_repeat() || cell.rank == other.rank {
            let twice = msg::header_has_duplicate_column(other.index + 1, cell.index + 1, cell.column.name());
            return Err(ImportError::document(line, twice));
        }
        Ok(Some(match cell.rank < other.rank {
            true => std::mem::replace(other, cell),
            false => cell,
        }))
    }

    /// `name` is the login name only if nothing speaks against it. Beside a better column for that, or beside first and
    /// last names, it is the full name.
    fn settle_name(&mut self, spare: &mut Vec<Cell>) {
        let is_plain = |cell: &Cell| cell.column == Column::Name && cell.rank == usize::MAX;
        if [Column::GivenName, Column::Surname, Column::ObjectClass]
            .iter()
            .any(|column| self.has(*column))
        {
            spare.extend(self.cells.extract_if(.., |cell| is_plain(cell)));
        }
        if let Some(place) = spare.iter().position(is_plain) {
            let mut cell = spare.remove(place);
            cell.column = Column::DisplayName;
            match self.has(cell.column) {
                true => spare.push(cell),
                false => self.cells.push(cell),
            }
        }
    }

    /// The position of a column.
    pub(crate) fn index(&self, column: Column) -> Option<usize> {
        Some(self.cells.iter().find(|cell| cell.column == column)?.index)
    }

    /// Whether the table has this column.
    pub(crate) fn has(&self, column: Column) -> bool {
        self.index(column).is_some()
    }

    /// A field's text, trimmed; `None` when it is empty.
    pub(crate) fn text<'r>(&self, record: &'r Record, column: Column) -> Result<Option<&'r str>, FieldError> {
        match self.index(column) {
            Some(index) => record.text(index, column.name()),
            None => Ok(None),
        }
    }

    /// A field's value; `None` when it is empty.
    pub(crate) fn parsed<T>(
        &self,
        record: &Record,
        column: Column,
        read: fn(&'static str, &str) -> Result<T, FieldError>,
    ) -> Result<Option<T>, FieldError> {
        fields::optional(column.name(), self.text(record, column)?, read)
    }

    /// Whether the row is enabled, by every column that can say so. A status that is not understood gets a note.
    pub(crate) fn is_enabled(&self, record: &Record, notes: &mut Vec<Message>) -> Result<bool, FieldError> {
        const CLOSED: &str = "deactivated deprovisioned suspended blocked locked lockedout expired terminated deleted \
                              pendingdeletion revoked lost deaktiviert gesperrt inaktiv";
        let is_enabled = self.parsed(record, Column::Enabled, fields::boolean)? != Some(false)
            && self.parsed(record, Column::Disabled, fields::boolean)? != Some(true);
        let Some(status) = self.text(record, Column::Status)? else {
            return Ok(is_enabled);
        };
        if CLOSED.split_whitespace().any(|word| word == plain(status)) {
            return Ok(false);
        }
        // A number could mean either.
        match fields::boolean("status", status) {
            Ok(is_open) if status.parse::<u8>().is_err() => Ok(is_enabled && is_open),
            _ => {
                notes.push(msg::status_not_understood(quoted(status)));
                Ok(is_enabled)
            }
        }
    }

    /// When the row's account or token ends, in seconds since 1970. Adds a note for each restriction that is lost.
    pub(crate) fn end_s(&self, record: &Record, notes: &mut Vec<Message>) -> Result<Option<i64>, FieldError> {
        let value_of = |name| {
            let value = record.fields.get(self.index(Column::Restriction(name))?)?.trim_ascii();
            (!value.is_empty()).then_some(value)
        };
        notes.extend(restrictions::not_kept(&value_of));
        let of_directory_s = restrictions::end_s(&value_of)?;
        // `Get-ADUser` repeats accountExpires as a date, in the format and the zone of its computer.
        if value_of("accountexpires").is_some() && self.rank(Column::AccountEnds) == Some(1) {
            return Ok(of_directory_s);
        }
        let written = self.text(record, Column::AccountEnds)?;
        let written = written.filter(|text| !text.eq_ignore_ascii_case("never"));
        let written_s = fields::optional(Column::AccountEnds.name(), written, date::read)?;
        Ok(restrictions::earliest(of_directory_s, written_s))
    }

    fn rank(&self, column: Column) -> Option<usize> {
        Some(self.cells.iter().find(|cell| cell.column == column)?.rank)
    }

    /// Whether this is FreeRADIUS's table `nas`.
    pub(crate) fn is_of_nas_table(&self) -> bool {
        self.rank(Column::Address) == Column::of_clients(b"nasname").map(|(_, rank)| rank)
    }

    /// The text of a field, untrimmed; `None` if it is empty.
    pub(crate) fn verbatim<'r>(&self, record: &'r Record, column: Column) -> Result<Option<&'r str>, FieldError> {
        let Some(index) = self.index(column) else {
            return Ok(None);
        };
        let text = record.verbatim(index, column.name())?;
        let unpadded = |text: &'r str| {
            text.strip_prefix(' ')
                .filter(|_| self.is_padded && index > 0)
                .unwrap_or(text)
        };
        Ok(text.map(unpadded).filter(|text| !text.is_empty()))
    }

    /// For a report: the first of these columns that is not empty.
    pub(crate) fn subject(&self, record: &Record, columns: &[Column]) -> String {
        columns
            .iter()
            .filter_map(|column| self.index(*column))
            .map(|index| record.subject(index))
            .find(|text| !text.is_empty())
            .unwrap_or_default()
    }

    /// Checks that a record has as many fields as the header.
    pub(crate) fn check_width(&self, record: &Record) -> Result<(), FieldError> {
        let found = record.fields.len();
        let mut beyond = record.fields.iter().skip(self.width);
        if found < self.width || beyond.any(|field| !field.trim_ascii().is_empty()) {
            return Err(wrong_width(found, self.width));
        }
        Ok(())
    }

    /// The error for a required column that is missing.
    pub(crate) fn missing(record: &Record, missing: Message) -> ImportError {
        // A file without a header starts with somebody's data, which may include a password. So only recognised column
        // names are shown.
        let known = record.fields.iter().filter_map(|cell| Column::named(cell));
        let known: Vec<&str> = known.map(Column::name).collect();
        let found = match known.is_empty() {
            true => msg::no_columns(),
            false => Message::verbatim(known.join(", ")),
        };
        ImportError::document(record.place.line, msg::header_lacks_column(missing, found))
    }
}

/// The error for a row that does not match its header.
pub(crate) fn wrong_width(found: usize, expected: usize) -> FieldError {
    FieldError::new("row", msg::has_wrong_number_of_fields(found, expected), None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_column_is_recognised_and_no_two_share_a_name() {
        let mut all = Vec::new();
        for (column, name, others) in NAMES {
            assert_eq!(Column::named(name.as_bytes()), Some(column));
            assert_eq!(column.name(), name);
            all.push(plain(name));
            all.extend(others.split_whitespace().map(str::to_owned));
        }
        let len = all.len();
        all.sort();
        all.dedup();
        assert_eq!(all.len(), len);
    }

    #[test]
    fn header_cells_in_many_spellings() {
        for (cell, column) in [
            ("User-Name", Column::Name),
            ("sAMAccountName", Column::Name),
            ("Nom d’utilisateur", Column::Name),
            (" E-Mail ", Column::Mail),
            ("DISPLAY NAME", Column::DisplayName),
            ("Secret Key", Column::Secret),
            ("serial number", Column::TokenSerial),
        ] {
            assert_eq!(Column::named(cell.as_bytes()), Some(column), "{cell}");
        }
        assert_eq!(Column::named(b"office"), None);
        assert_eq!(Column::named(b"\xff"), None);
    }

    /// The cells that hold the login name and the display name, from 1.
    fn names(header: &str) -> (Option<usize>, Option<usize>) {
        let record = Records::of(header.as_bytes()).next().unwrap().ok().unwrap();
        let header = Header::parse(&record, Column::ranked).unwrap();
        let place = |column| header.index(column).map(|index| index + 1);
        (place(Column::Name), place(Column::DisplayName))
    }

    #[test]
    fn the_login_name_is_told_from_the_full_name() {
        for (header, right) in [
            ("name,mail", (Some(1), None)),
            ("name,display_name", (Some(1), Some(2))),
            ("Name,SamAccountName,UserPrincipalName", (Some(2), Some(1))),
            ("cn,Name,DisplayName,sAMAccountName", (Some(4), Some(3))),
            ("UserPrincipalName,Name", (Some(1), Some(2))),
            ("Benutzername,Name,E-Mail", (Some(1), Some(2))),
            ("Name,GivenName,Surname,mail", (None, Some(1))),
        ] {
            assert_eq!(names(header), right, "{header}");
        }
    }

    #[test]
    fn two_columns_for_one_secret_are_refused() {
        let record = Records::of(b"name,seed,secret").next().unwrap().ok().unwrap();
        let twice = ImportError::document(1, msg::header_has_duplicate_column(2, 3, "token_secret"));
        assert_eq!(Header::parse(&record, Column::ranked).err(), Some(twice));
    }
}
