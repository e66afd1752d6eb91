//! `quorate policy exceptions`: every way in which a code can be skipped.

use quorate_api::{Exception, ExceptionKind, Exceptions, endpoints};
use quorate_message::utc;

use crate::{
    api::Api,
    exit::Done,
    output::{Table, quoted, shown_or},
};

pub async fn list(api: &Api) -> Done {
    api.format.show(&api.ask(endpoints::LIST_EXCEPTIONS, &[]).await?, text);
    Ok(())
}

fn text(found: &Exceptions) -> String {
    let table = Table::of(&found.items)
        .column("EXCEPTION", |it| &it.title)
        .column("WHERE", |it| {
            format!("{} {}", format!("{:?}", it.owner).to_lowercase(), it.owner_name)
        })
        .column("FOR", |it| shown_or(it.subject.as_ref(), "-"))
        .column("UNTIL", |it| shown_or(it.until_ms.map(utc), "-"))
        .column("USES", |it| shown_or(it.uses, "?"))
        .column("TO END IT", how_to_end)
        .render("Every login needs its code.");
    match found.counted_since_ms {
        _ if found.items.is_empty() => table,
        Some(since_ms) => format!("{table}\n\nUses are accepted logins since {} UTC.", utc(since_ms)),
        None => format!("{table}\n\nUses were not counted, because the audit log could not be read completely."),
    }
}

/// The command, or else what to change.
fn how_to_end(exception: &Exception) -> String {
    if let Some(command) = exception.end.as_ref().and_then(|end| end.command.clone()) {
        return command;
    }
    let set = format!("quorate client set {}", quoted(&exception.owner_name));
    let list = match exception.kind {
        ExceptionKind::OneFactor => return format!("choose two factors with `{set} --application`"),
        ExceptionKind::TrustedNetwork => "--trusted-network",
        ExceptionKind::ServiceAccount => "--exempt-dn",
        ExceptionKind::Upstream => "--proxy-to",
        ExceptionKind::ListedDevice => "--mac-bypass",
        _ => return "change its settings".to_owned(),
    };
    format!("list only the others in `{set} {list}`")
}
