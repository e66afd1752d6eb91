//! Enrolled machines.

use quorate_api::{Machine, MachineQuery, Nothing, Page, PageQuery};
use quorate_core::audit::LoginEntry;
use quorate_core::machine::{self, MachineId};
use quorate_core::{ClientId, State};
use quorate_message::msg;

use super::{name_of, paging};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<Machine>> {
    let query: MachineQuery = call.query()?;
    let (state, configured) = (call.site.replica.state(), &call.site.administrator.configured);
    let client = query
        .client
        .map(|name| configured.find::<ClientId>(&name))
        .transpose()?;
    let text = query.contains.unwrap_or_default().trim().to_lowercase();
    let after = query.after.as_deref().map(read_cursor).transpose()?;
    let matching = state
        .machines()
        .filter(|it| client.as_ref().is_none_or(|client| client.id == it.client))
        .filter(|it| query.enforced.is_none_or(|wanted| !it.revoked && it.enforced == wanted))
        .filter(|it| matches(it, &text))
        .map(|it| ((it.name.to_lowercase(), it.id), it));
    let mut found = Vec::from_iter(matching.filter(|(key, _)| Some(key) > after.as_ref()));
    // Sorting a whole fleet for each page would be slow. One more machine shows that a page follows.
    let limit = paging::limit(query.limit, "limit")?;
    if found.len() > limit {
        found.select_nth_unstable_by(limit, |a, b| a.0.cmp(&b.0));
        found.truncate(limit + 1);
    }
    found.sort_unstable_by(|a, b| a.0.cmp(&b.0));
    let page = PageQuery {
        limit: query.limit,
        after: None,
    };
    let page = paging::cut(found.into_iter(), &page, |((name, id), _)| format!("{id}.{name}"))?;
    Ok(Reply::plain(page.map(|(_, machine)| shape(&state, machine))))
}

pub(crate) async fn show(call: Call<Nothing>) -> Answer<Machine> {
    let machine = call.site.administrator.machines.find(call.name())?;
    Ok(Reply::plain(shape(&call.site.replica.state(), &machine)))
}

pub(crate) async fn revoke(call: Call<Nothing>) -> Answer<Nothing> {
    let machines = &call.site.administrator.machines;
    machines.revoke(call.actor, machines.find(call.name())?.id).await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn delete(call: Call<Nothing>) -> Answer<Nothing> {
    let machines = &call.site.administrator.machines;
    machines.delete(call.actor, machines.find(call.name())?.id).await?;
    Ok(Reply::plain(Nothing))
}

/// The name and ID of the machine that sent a login, from its [NAS-Identifier](machine::Machine::nas_identifier). Other
/// clients choose their own NAS-Identifier, so theirs never names a machine.
pub fn machine_of_login<'a>(state: &State, login: &'a LoginEntry) -> Option<(&'a str, MachineId)> {
    let identifier = login
        .facts
        .nas_identifier
        .as_deref()
        .filter(|_| state.is_machine_client(login.client))?;
    let (name, id) = str::from_utf8(identifier).ok()?.rsplit_once(' ')?;
    Some((name, id.parse().ok()?))
}

/// An ID finds only its own machine, even if another one has taken that ID as its name.
fn matches(machine: &machine::Machine, text: &str) -> bool {
    match text.parse::<MachineId>() {
        Ok(id) => machine.id == id,
        Err(_) => [&machine.name, &machine.version]
            .iter()
            .any(|it| it.to_lowercase().contains(text)),
    }
}

fn read_cursor(text: &str) -> Result<(String, MachineId), Failure> {
    let cursor = text
        .split_once('.')
        .and_then(|(id, name)| Some((name.to_owned(), id.parse().ok()?)));
    cursor.ok_or_else(|| paging::bad_cursor(msg::is_not_a_cursor()))
}

fn shape(state: &State, machine: &machine::Machine) -> Machine {
    Machine {
        id: machine.id.to_string(),
        name: machine.name.to_string(),
        client: name_of(state, machine.client),
        version: machine.version.to_string(),
        enforced: machine.enforced,
        revoked: machine.revoked,
        enrolled_ms: machine.enrolled_ms,
        last_contact_ms: machine.last_contact_ms,
    }
}
