//! CSV of clients: a header, and one client per row.

use quorate_api::{ClientSettings, Confidential, RadiusSettings};
use quorate_message::{FieldError, Message, msg};

use super::{ClientFile, address};
use crate::formats::{
    ImportError,
    columns::{Column, Header},
    csv::{Record, Records},
    fields, spreadsheet,
};

pub(super) fn read(input: &[u8], file: &mut ClientFile) -> Result<(), ImportError> {
    let mut records = Records::of(input);
    let header = Header::find(&mut records, Column::of_clients, is_header)?;
    let header = header.ok_or_else(|| ImportError::Unreadable(msg::file_has_no_clients()))?;
    file.notes.clone_from(&header.unused);
    for record in records {
        match record {
            Ok(record) => {
                let (line, name) = (record.place.line, header.subject(&record, &[Column::ClientName]));
                let mut notes = Vec::new();
                let read = row(&header, &record, file, &mut notes);
                file.note_all(notes);
                match read.transpose() {
                    Some(client) => file.add(line, &name, client)?,
                    None => file.note(msg::at_line(line, msg::disabled_client_skipped())),
                }
            }
            Err((place, wrong)) => file.add(place.line, "", Err(wrong))?,
        }
    }
    Ok(())
}

fn is_header(record: &Record) -> bool {
    let columns = Vec::from_iter(
        record
            .fields
            .iter()
            .filter_map(|cell| Some(Column::of_clients(cell)?.0)),
    );
    let is_nas = record.names().iter().any(|name| name == "nasname");
    is_nas || (columns.contains(&Column::ClientName) && columns.contains(&Column::Address))
}

/// `None` for a disabled client.
fn row(
    header: &Header,
    record: &Record,
    file: &ClientFile,
    notes: &mut Vec<Message>,
) -> Result<Option<ClientSettings>, FieldError> {
    header.check_width(record)?;
    if !header.is_enabled(record, notes)? {
        return Ok(None);
    }
    let is_nas = header.is_of_nas_table();
    // That is how databases write a missing value.
    let is_value = |text: &str| !is_nas || !matches!(text, "NULL" | "\\N");
    let text = |column: Column| Ok::<_, FieldError>(header.parsed(record, column, cell)?.filter(|it| is_value(it)));
    let required = |column: Column| text(column)?.ok_or_else(|| FieldError::new(column.name(), msg::is_empty(), None));
    let network = match text(Column::Mask)? {
        Some(mask) => address::with_mask(&required(Column::Address)?, &mask, notes)?,
        None if is_nas => address::network(&required(Column::Address)?, notes),
        None => required(Column::Address)?,
    };
    let name = match is_nas {
        true => file.distinct_name(text(Column::ClientName)?.as_deref(), &network),
        false => required(Column::ClientName)?,
    };
    if text(Column::VirtualServer)?.is_some() {
        notes.push(msg::setting_not_imported("server"));
    }
    // The name of a group may contain a comma.
    let groups = |all: String| Vec::from_iter(all.split_terminator([';', '\n']).map(|it| it.trim().to_owned()));
    let shared = header.verbatim(record, Column::SharedSecret)?.filter(|it| is_value(it));
    Ok(Some(ClientSettings {
        name: Some(name),
        networks: Some(vec![network]),
        secret: shared.map(secret).transpose()?,
        application: text(Column::Application)?,
        radius: text(Column::Preset)?.map(|id| RadiusSettings {
            preset: Some(id.to_lowercase()),
            ..RadiusSettings::default()
        }),
        labels: text(Column::Labels)?.map(|all| vec![all]),
        required_groups: text(Column::RequiredGroups)?.map(groups),
        nas_identifier: text(Column::NasIdentifier)?,
        require_message_authenticator: header.parsed(record, Column::MessageAuthenticator, fields::boolean)?,
        note: text(Column::Note)?.as_deref().map(super::in_one_line),
        ..ClientSettings::default()
    }))
}

fn cell(field: &'static str, text: &str) -> Result<String, FieldError> {
    intact(field, text).map(spreadsheet::unguarded)
}

/// A space at the end of a secret may or may not belong to it.
fn secret(text: &str) -> Result<Confidential, FieldError> {
    let field = Column::SharedSecret.name();
    match text.trim() == text {
        true => intact(field, text).map(Confidential::new),
        false => Err(FieldError::new(field, msg::has_control_character_or_space(), None)),
    }
}

/// The text of a cell, unless a spreadsheet has destroyed it.
fn intact<'a>(field: &'static str, text: &'a str) -> Result<&'a str, FieldError> {
    if spreadsheet::is_error(text) {
        Err(FieldError::new(field, msg::is_spreadsheet_error(), None))
    } else if spreadsheet::is_rounded(text) {
        Err(FieldError::new(field, msg::was_rounded(), None))
    } else {
        Ok(spreadsheet::unforced(text))
    }
}
