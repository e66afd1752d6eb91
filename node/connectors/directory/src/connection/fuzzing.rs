//! The entry point for the fuzz target `ber`: real connections, with the screen and ldap3, to a controller that sends
//! the input. A new parser of answers belongs in `read_entry` or `read_result`.

use std::{io::Cursor, time::Duration};

use tokio::{io, runtime, time::Instant};

use super::{Answer, Connection, Entry, Query};
use crate::{Attributes, Diagnostic, Failure, Kind, Person, active_directory, person};

/// The input always ends, so an operation only takes this long if ldap3 is stuck.
const STUCK_AFTER: Duration = Duration::from_secs(20);

/// What an operation returned.
pub enum Content {
    /// The entries of a search, each read as a user of each kind of directory.
    Users(Vec<Person>),
    /// The result of another operation.
    Result(Diagnostic),
}

/// Runs one operation of each kind. Each is the first on its connection, so its message ID is 1.
pub fn operations(responses: &[u8], now_s: i64) -> Vec<Result<Content, Failure>> {
    let runtime = runtime::Builder::new_current_thread().enable_all().build();
    runtime.expect("invariant: a runtime can be built").block_on(async {
        let until = Instant::now() + STUCK_AFTER;
        let query = Query::subtree("dc=example", "(uid=a)", &["uid"], 2);
        let found = connect(responses).await.search(query, until).await;
        let users = found.map(|found| Vec::from_iter(found.entries.iter().flat_map(|entry| read_entry(entry, now_s))));
        let answers = [
            connect(responses).await.bind("uid=a", "password", until).await,
            connect(responses).await.modify("uid=a", Vec::new(), until).await,
            connect(responses)
                .await
                .modify_password("uid=a", None, "new", until)
                .await,
        ];
        let results = answers.map(|answer| Ok(Content::Result(read_result(&answer?))));
        Vec::from_iter(results.into_iter().chain([users.map(Content::Users)]))
    })
}

async fn connect(responses: &[u8]) -> Connection {
    let controller = io::join(Cursor::new(responses.to_vec()), io::sink());
    let connection = Connection::over(Box::new(controller)).await;
    connection.expect("invariant: a socket pair can be opened")
}

fn read_entry(entry: &Entry, now_s: i64) -> Vec<Person> {
    let _ = active_directory::primary_group(entry);
    let read = |kind| person::person(entry, &Attributes::usual(kind), kind, now_s);
    Vec::from_iter([Kind::Ldap, Kind::ActiveDirectory].into_iter().filter_map(read))
}

/// Also reads the controls, and the error codes in the text.
fn read_result(answer: &Answer) -> Diagnostic {
    let _ = answer.policy();
    let _ = active_directory::denied(&answer.text);
    let _ = active_directory::password_refused(&answer.text);
    answer.diagnostic()
}
