//! FreeRADIUS's table `nas`, in a dump of its database.

use quorate_api::{ClientSettings, Confidential};
use quorate_message::{FieldError, msg};

use super::{ClientFile, address};
use crate::formats::{ImportError, sql};

/// The columns in the order of FreeRADIUS's own schema, for dumps that do not name them.
const COLUMNS: [&str; 9] = [
    "id",
    "nasname",
    "shortname",
    "type",
    "ports",
    "secret",
    "server",
    "community",
    "description",
];

pub(super) fn is_recognised(input: &[u8]) -> bool {
    sql::mentions(input, &["nas"])
}

pub(super) fn read(input: &[u8], file: &mut ClientFile) -> Result<(), ImportError> {
    for row in sql::Rows::new(input, &[("nas", &COLUMNS)]) {
        match row {
            Ok(row) => {
                let client = client(&row, file);
                file.add(
                    row.place.line,
                    row.text("nasname").ok().flatten().unwrap_or_default(),
                    client,
                )?;
            }
            Err((place, wrong)) => file.add(place.line, "", Err(wrong))?,
        }
    }
    Ok(())
}

fn client(row: &sql::Row<'_>, file: &mut ClientFile) -> Result<ClientSettings, FieldError> {
    let required = |column| {
        row.text(column)?
            .ok_or_else(|| FieldError::new(column, msg::is_empty(), None))
    };
    let mut notes = Vec::from_iter(row.text("server")?.map(|_| msg::setting_not_imported("server")));
    let network = address::network(required("nasname")?.trim(), &mut notes);
    file.note_all(notes);
    Ok(ClientSettings {
        name: Some(file.distinct_name(row.text("shortname")?, &network)),
        networks: Some(vec![network]),
        secret: Some(Confidential::new(required("secret")?)),
        note: row.text("description")?.map(super::in_one_line),
        ..ClientSettings::default()
    })
}
