//! The exceptions at the time of the export.

use quorate_api::{Exception, ExceptionKind as Kind};
use quorate_core::{Actor, State};
use quorate_message::utc;

use super::archive::{Archive, Section};
use crate::admin::exceptions;

pub(super) fn section(archive: &Archive, state: &State, actor: Actor, now_ms: u64) -> Section {
    let mut sheet = archive.sheet("today-exemptions", &["Kind", "Name", "Exemption", "Details"]);
    for row in exceptions::all(state, actor, None, now_ms) {
        let exception = row.exception;
        let details = details(&exception);
        sheet.push([
            format!("{:?}", exception.owner),
            exception.owner_name,
            exception.title,
            details,
        ]);
    }
    sheet.finish(
        "Exemptions",
        "Settings that can allow a login without the usual second factor.",
    )
}

fn details(exception: &Exception) -> String {
    let until = exception
        .until_ms
        .map_or("no end date".to_owned(), |at_ms| format!("until {}", utc(at_ms)));
    match (exception.kind, &exception.subject) {
        (Kind::GracePeriod, Some(group)) => format!("group {group}, {until}"),
        (Kind::GracePeriod | Kind::OwnDeadline | Kind::TemporaryCode | Kind::StaticCode, _) => until,
        (Kind::TrustedNetwork, Some(trusted)) => trusted.replace('=', " needs no "),
        (_, subject) => subject.clone().unwrap_or_default(),
    }
}
