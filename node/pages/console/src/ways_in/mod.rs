//! How a way into a client is shown: on the page of the weakest ways, in previews, and in the warning after a change.

pub(crate) mod words;

use quorate_api::{WayCause, WayIn, WaysIn};

use crate::prelude::*;

pub(crate) const PATH: &str = "/weakest";

/// The things that an intruder needs, and the steps that follow.
#[derive(Template)]
#[template(path = "ways_in/chain.html")]
struct Chain {
    things: Vec<Badge>,
    steps: Vec<Text>,
}

/// The clients and roles of a cause, folded.
#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<details class="weakest-instances"><summary>{{ summary }}</summary>{{ table }}{{ rest }}</details>"#
)]
struct Instances {
    summary: Text,
    table: Table,
    rest: Html,
}

/// What a preview says about the ways in that the change would weaken.
pub(crate) fn preview(found: &WaysIn) -> Html {
    let sentence =
        t("This would open {n} weaker way in.|This would open {n} weaker ways in.").with("n", found.total_causes);
    let rows = found
        .causes
        .iter()
        .map(|cause| cells![with_instances(cause), users(cause.users)]);
    let notice = Notice::warning(sentence).part(Table::new([t("Way in"), t("Users")], rows));
    let removed = found.removed_deadlines.iter().map(|it| {
        let group = it.group.as_deref().map_or(t("Everyone else"), ToText::text);
        cells![group, &it.application, Text::Time(it.until_ms)]
    });
    let removed = Notice::warning(t(
        "This would remove these deadlines, so their users can log in with only a password for longer.",
    ))
    .part(Table::new(
        [t("Group"), t("Application"), t("Enrolment deadline")],
        removed,
    ));
    let removed = removed.only_if(!found.removed_deadlines.is_empty());
    removed.and(notice.only_if(found.total > 0)).and(unexamined(found))
}

/// The chain of a cause, with its clients and roles underneath.
pub(crate) fn with_instances(cause: &WayCause) -> Html {
    let shown = Vec::from_iter(cause.instances.iter().take(crate::limits::INSTANCES_OF_CAUSE));
    let rest = rest(cause.total - shown.len() as u64);
    let role = |role| quorate_ui::words::role(crate::api::core_role(role));
    let rows = shown
        .iter()
        .map(|it| cells![words::name(&it.client), role(it.role), users(it.users)]);
    let instances = Instances {
        summary: t("{n} client|{n} clients").with("n", cause.clients),
        table: Table::new([t("Client"), t("Role"), t("Users")], rows),
        rest,
    };
    chain(&cause.widest).and(Html::of(instances).only_if(cause.total > 1))
}

/// What to say after a change that has weakened these ways in.
pub(crate) fn weakened(found: &WaysIn) -> Text {
    match found.causes.first().map(|cause| &cause.widest) {
        Some(way) => t("This change opened a weaker way into {client}. An attacker needs only: {things}.")
            .with("client", &way.client)
            .with("things", Text::list(words::things(way))),
        None if found.unexamined_users == 0 => t("This change removed an enrolment deadline."),
        None => t("The change was saved, but the check for weaker ways to log in did not finish."),
    }
}

/// The notice with that sentence.
pub(crate) fn warning(sentence: String) -> Html {
    let link = Link::new(t("Show the weakest ways in"), PATH);
    Notice::warning(sentence).part(link).html()
}

/// The sentence for the cause with a single factor that exposes the most users.
pub(crate) fn single_factor(users: u64, client: &str) -> Text {
    let sentence = match users {
        0 => t("A single credential can be enough at {client}."),
        _ => t("A single credential is enough for {n} user at {client}.|A single credential is enough for {n} users at {client}.").with("n", users),
    };
    sentence.with("client", client)
}

pub(crate) fn unexamined(found: &WaysIn) -> Html {
    Html::all((found.unexamined_users > 0).then(|| Notice::warning(left_out(found.unexamined_users))))
}

/// The sentence for this many unexamined users.
pub(crate) fn left_out(users: u64) -> Text {
    t("Users who could not be checked for weak ways in: {count}.").with("count", users)
}

pub(crate) fn chain(way: &WayIn) -> Html {
    let tone = match way.single_factor {
        true => Tone::Warning,
        false => Tone::Neutral,
    };
    Html::of(Chain {
        things: words::things(way).into_iter().map(|thing| Badge(tone, thing)).collect(),
        steps: way.steps.iter().map(words::step).chain(words::result(way)).collect(),
    })
}

fn users(count: u64) -> Html {
    match count {
        0 => t("A new user").html(),
        _ => count.html(),
    }
}

/// The same with a link to the example of this way.
pub(crate) fn users_of(visit: &Visit, count: u64, way: &WayIn) -> Html {
    let find = |name: &String| visit.services.administrator.users.find_user(name).ok();
    let example = way.example.as_ref().and_then(find);
    let link = example.map(|user| Link::new(&user.name, format!("/people/{}", user.id)));
    match (count, link) {
        (1, Some(link)) => link.html(),
        (2.., Some(link)) => t("{count}, for example").with("count", count).html().and(" ").and(link),
        _ => users(count),
    }
}

fn rest(count: u64) -> Html {
    let sentence = t("Additional ways in, not shown here: {count}.").with("count", count);
    Html::all((count > 0).then(|| sentence.within("muted")))
}
