//! The entry point for the fuzz target `ber`: the steps in which a connection reads a controller's answers, without
//! sockets. A new parser of answers belongs in `read_entry` or `read_result`.

use super::{Answer, Entry, answer};
use crate::{
    Attributes, Diagnostic, Kind, Person, active_directory, dn, person,
    wire::response::{Pending, Response},
};

/// What a message contained.
pub enum Content {
    /// An entry, read as a user of each kind of directory.
    Users(Vec<Person>),
    /// The addresses of other servers.
    References,
    /// The result of the operation.
    Result(Diagnostic),
}

/// Reads a response to the request with this message ID and BER identifier. Returns `None` if it is not one.
pub fn read(message: &[u8], id: u32, request: u8, now_s: i64) -> Option<Content> {
    Some(match Pending::new(id, request).parse(message).ok()?? {
        Response::Entry(entry) => Content::Users(read_entry(&entry, now_s)),
        Response::References(_) => Content::References,
        Response::Done(answer) => Content::Result(read_result(&answer)),
    })
}

fn read_entry(entry: &Entry, now_s: i64) -> Vec<Person> {
    let _ = (dn::is_valid(&entry.dn), dn::first_value(&entry.dn));
    let _ = active_directory::primary_group(entry);
    let read = |kind| person::person(entry, &Attributes::usual(kind), kind, now_s);
    Vec::from_iter([Kind::Ldap, Kind::ActiveDirectory].into_iter().filter_map(read))
}

/// Also reads the controls, and the error codes in the text.
fn read_result(answer: &Answer) -> Diagnostic {
    let _ = (answer.policy(), answer::cookie(answer));
    let _ = active_directory::denied(&answer.text);
    let _ = active_directory::password_refused(&answer.text);
    answer.diagnostic()
}
