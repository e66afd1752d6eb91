//! Creates the console's client and its application, if they are missing. Issued by a node when someone wants to sign
//! in. It needs no actor and leaves no record, because it has no choices: these are the built-in defaults.

use crate::{
    commands::decide::Decided,
    stored::{
        configured::{ApplicationId, ApplicationSettings, ClientId, ClientSettings, Factor, Record, Registered},
        event::{AdminEvent, Event},
        records::CodeKinds,
        state::State,
    },
};

const NAME: &str = "console";

pub(crate) fn open_console(state: &State) -> Decided {
    if let Some(client) = state.client(ClientId::CONSOLE) {
        return Decided::done(client.revision, Vec::new());
    }
    let revision = state.next_revision();
    let mut events = vec![Event::Admin(AdminEvent::RevisionSpent(revision))];
    if state.application(ApplicationId::CONSOLE).is_none() {
        let settings = ApplicationSettings {
            name: free_name(|name| state.application_by_name(name).is_none()),
            factors: [Factor::Password, Factor::Code(CodeKinds::CARRIED_OR_PASSKEY)].into(),
            ..ApplicationSettings::default()
        };
        let application = Record::new(ApplicationId::CONSOLE, settings, revision);
        events.push(ApplicationId::saved(application));
    }
    let name = free_name(|name| state.client_by_name(name).is_none());
    let settings = ClientSettings::of_pages(&name, NAME, ApplicationId::CONSOLE);
    events.push(ClientId::saved(Record::new(ClientId::CONSOLE, settings, revision)));
    Decided::done(revision, events)
}

/// Administrators may have given the name to something else, such as a serial console.
fn free_name(is_free: impl Fn(&str) -> bool) -> Box<str> {
    let numbered = (2..u32::MAX).map(|number| format!("{NAME}-{number}"));
    let mut names = std::iter::once(NAME.to_owned()).chain(numbered);
    names.find(|name| is_free(name)).unwrap_or_default().into()
}
