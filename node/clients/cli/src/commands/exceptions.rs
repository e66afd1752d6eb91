//! `quorate policy exceptions`: every way in which a code can be skipped.

use quorate_api::{Exception, Exceptions, endpoints};
use quorate_message::utc;

use crate::{
    api::Api,
    exit::Done,
    output::{Table, shown_or},
};

pub async fn list(api: &Api) -> Done {
    api.format.show(&api.ask(endpoints::LIST_EXCEPTIONS, &[]).await?, text);
    Ok(())
}

fn text(found: &Exceptions) -> String {
    let command = |it: &Exception| it.end.as_ref().and_then(|end| end.command.clone());
    let table = Table::of(&found.items)
        .column("EXCEPTION", |it| &it.title)
        .column("WHERE", |it| {
            format!("{} {}", format!("{:?}", it.owner).to_lowercase(), it.owner_name)
        })
        .column("FOR", |it| shown_or(it.subject.as_ref(), "-"))
        .column("UNTIL", |it| shown_or(it.until_ms.map(utc), "-"))
        .column("USES", |it| shown_or(it.uses, "?"))
        .column("TO END IT", |it| shown_or(command(it), "change its settings"))
        .render("Every login needs its code.");
    match found.counted_since_ms {
        _ if found.items.is_empty() => table,
        Some(since_ms) => format!("{table}\n\nUses are accepted logins since {} UTC.", utc(since_ms)),
        None => format!("{table}\n\nUses were not counted, because the audit log could not be read completely."),
    }
}
