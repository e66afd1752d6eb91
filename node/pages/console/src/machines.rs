//! What the pages of the audit log and of logins say about machines.

use quorate_core::audit::{LoginEntry, MachineAct, MachineEntry};
use quorate_core::machine::MachineId;
use quorate_core::{AttributeKind, State};

use crate::prelude::*;

pub(crate) const PATH: &str = "/machines";

/// The address of the list with only this machine.
pub(crate) fn address(id: impl ToString) -> String {
    Values::default().with("contains", id).at(PATH)
}

/// A machine's name, as a link if the machine still exists and the visitor may see it.
pub(crate) fn link(visit: &Visit, name: &str, id: MachineId) -> Html {
    match visit.may(Permission::ReadConfiguration) && visit.state().machine(id).is_some() {
        true => Link::new(name, address(id)).html(),
        false => name.html(),
    }
}

/// The details of a record in a few words.
pub(crate) fn note(entry: &MachineEntry) -> Option<Text> {
    let parts = match &entry.act {
        MachineAct::Enforces(_) => return None,
        MachineAct::Enrolled(token) => vec![t("Machine token"), token.to_string().text()],
        MachineAct::Reported(logon) => {
            let time = t("{time} by the machine’s clock").with("time", Text::Time(logon.time_ms));
            vec![entry.name.text(), logon_kind(&logon.kind), time]
        }
    };
    Some(Text::Joined(parts, " · "))
}

/// The kind of logon, if a machine sent this login.
pub(crate) fn kind_of_login(state: &State, login: &LoginEntry) -> Option<Text> {
    let port = login
        .facts
        .attributes
        .iter()
        .find(|it| it.kind == AttributeKind::NasPortId)?;
    state
        .is_machine_client(login.client)
        .then(|| logon_kind(&String::from_utf8_lossy(&port.value)))
}

fn logon_kind(label: &str) -> Text {
    match label {
        "logon" => t("Local logon"),
        "unlock" => t("Session unlock"),
        "remote" => t("Remote Desktop"),
        "elevation" => t("User Account Control"),
        "adfs" => "AD FS".text(),
        other => other.text(),
    }
}
