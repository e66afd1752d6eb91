//! Directories: their settings, their health at each node, a test, and synchronisation.

mod fields;
mod first_sync;
mod invitations;
mod kept_restrictions;
mod references;
mod relink;
mod remedies;

use quorate_api::{Directory, DirectorySync, SyncDirectory};
use quorate_core::{ConfiguredKind, DirectoryId};
use quorate_message::Message;
use serde_json::Value;

pub(crate) use self::first_sync::unsynchronised;
use crate::objects::{Hooks, Kind, Titles, change::take, connections, review};
use crate::prelude::*;

pub(super) static DIRECTORIES: Kind<Directory> = Kind {
    stored: ConfiguredKind::Directory,
    titles: Titles {
        list: t("Directories"),
        lead: t("The Active Directory and LDAP servers that hold your users and their passwords."),
        add: t("Add a directory"),
        created: t("Directory created"),
        changed: t("Directory changed"),
        disabled: t("Directory disabled"),
        enabled: t("Directory enabled"),
        deleted: t("Directory deleted"),
    },
    columns: &[
        (t("Domain"), |_, directory| directory.domain.text()),
        (t("Servers"), |_, directory| Text::list(&directory.settings.controllers)),
    ],
    fields: fields::all,
    hooks: Hooks {
        routes,
        // An attribute that is left out has its default; one with an empty name does not exist.
        request: |_, request| {
            let lacking: Vec<String> = serde_json::from_value(take(request, "lacking")).unwrap_or_default();
            for name in lacking {
                request["settings"]["attributes"][name] = "".into();
            }
        },
        overview: |visit, directory| Box::pin(overview(visit, directory)),
        created: |visit, directory| Box::pin(first_sync::created(visit, directory)),
        connection: Some(remedies::TEST),
        question: |visit, directory, request| {
            Box::pin(async move { Ok(review::question(warnings(visit, directory, &request)?)) })
        },
        ..Hooks::NONE
    },
};

fn routes(routes: Routes) -> Routes {
    let manage = DIRECTORIES.permission();
    routes
        .ask("/directories/{id}/test", manage, test)
        .ask("/directories/{id}/compare", manage, compare)
        .dangerous("/directories/{id}/sync", manage, synchronise)
        .ask("/directories/{id}/relink-preview", manage, relink::preview)
        .dangerous("/directories/{id}/relink", manage, relink::confirm)
        .dangerous("/directories/{id}/confirm-reference", manage, references::confirm)
        .change("/directories/{id}/forget", manage, forget)
        .page(
            kept_restrictions::PATH,
            Permission::ReadConfiguration,
            kept_restrictions::list,
        )
        .dangerous(
            "/directories/kept-restrictions/lift",
            Permission::OverridePolicy,
            kept_restrictions::lift,
        )
}

/// Warns if the request turns off groups that are in use.
fn warnings(visit: &Visit, directory: Option<&Directory>, request: &Value) -> Result<Vec<Notice>, Refused> {
    let loses_groups = |it: &&Directory| it.settings.groups.is_some() && request["settings"]["groups"].is_null();
    let Some(directory) = directory.filter(loses_groups) else {
        return Ok(Vec::new());
    };
    let administrator = &visit.services.administrator;
    let stored = administrator.configured.find::<DirectoryId>(&directory.id)?;
    let warnings = administrator.directories.warnings_without_groups(&stored);
    Ok(warnings.into_iter().map(Notice::warning).collect())
}

async fn overview(visit: &Visit, directory: &Directory) -> Result<Html, Refused> {
    let warnings = Html::all(directory.warnings.iter().map(|it| Notice::warning(Message::from(it))));
    let all = visit.api(SHOW_DIRECTORY_REFERENCES).call().await?;
    let changed = references::card(visit, directory, &all.references);
    Ok(warnings.and(changed).and(cards(visit, directory).await?))
}

async fn cards(visit: &Visit, directory: &Directory) -> Result<Html, Refused> {
    let at = |path| Values::default().with("directory", &directory.name).at(path);
    let health = connections::card(visit, |report| {
        let own = report.directories.iter().filter(|it| directory.id == it.0.to_string());
        own.flat_map(|it| &it.1).collect()
    });
    let outage = Link::new(t("Simulate an outage"), at("/outages")).class("button small");
    let health = health.await?.action(outage);
    let people = Link::new(t("View users"), at("/people")).class("button").html();
    let kept = Link::new(t("Restrictions of deleted users"), kept_restrictions::PATH).class("button");
    let people = people.and(kept.only_if(visit.state().kept_restrictions_count() > 0));
    let uninvited = Html::all(invitations::card(visit, directory).await?);
    if !visit.may(DIRECTORIES.permission()) {
        return Ok(health.part(people.within("row")).html().and(uninvited));
    }
    let button = |label, verb| Action::new(label, DIRECTORIES.action(directory, verb));
    let buttons = people
        .and(button(t("Preview synchronisation"), "compare"))
        .and(button(t("Find recreated accounts"), "relink-preview"))
        .and(
            button(t("Clear cached passwords"), "forget")
                .confirmed(t(
                    "Clear all cached passwords? If the directory is down, its users can then no longer log in.",
                ))
                .only_if(directory.remember_passwords_h != 0),
        );
    let health = health.part(buttons.within("row"));
    let test = Card::new(t("Test")).lead(t("Enter a user name and password to test a complete login."));
    Ok(Html::all([health, test.part(test_form(visit, directory))])
        .within("columns")
        .and(uninvited))
}

fn test_form(visit: &Visit, directory: &Directory) -> Form {
    let password = Field::password("password", t("Test user’s password")).autocomplete("new-password");
    let fields = vec![Field::line("user", t("Test user")), password];
    Form::new(visit, DIRECTORIES.action(directory, "test"), t("Run the test"), fields)
}

async fn test(visit: Visit) -> Outcome {
    let directory = DIRECTORIES.find(&visit).await?;
    let form = test_form(&visit, &directory);
    let result = visit.api_here(EXAMINE_DIRECTORY).form(&form).await;
    let page = DIRECTORIES.subpage(&directory, t("Test"));
    visit.show(connections::tested(page, form, result))
}

async fn compare(visit: Visit) -> Outcome {
    let directory = DIRECTORIES.find(&visit).await?;
    let dry_run = SyncDirectory {
        dry_run: true,
        allow_leavers: None,
    };
    let found = visit.api_here(SYNC_DIRECTORY).send(&dry_run).await?;
    // Allow only as many users to lose access as the administrator has seen here.
    let apply = Action::new(t("Synchronise now"), DIRECTORIES.action(&directory, "sync")).class("primary");
    let apply = match found.gone > found.gone_allowed {
        true => apply
            .with("allow_leavers", found.gone)
            .confirmed(t("An unusually large number of users would lose access: {n}.").with("n", found.gone)),
        false => apply,
    };
    let page = DIRECTORIES.subpage(&directory, t("Synchronisation"));
    visit.show(page.part(report(t("What would change"), &found).part(apply)))
}

async fn synchronise(visit: Visit) -> Outcome {
    let directory = DIRECTORIES.find(&visit).await?;
    let order = SyncDirectory {
        dry_run: false,
        allow_leavers: visit.form.get("allow_leavers").parse().ok(),
    };
    let done = visit.api_here(SYNC_DIRECTORY).send(&order).await?;
    let page = DIRECTORIES.subpage(&directory, t("Synchronisation"));
    let changed = references::card(&visit, &directory, &done.references);
    visit.show(page.part(report(t("What was changed"), &done)).part(changed))
}

fn report(title: Text, sync: &DirectorySync) -> Card {
    let facts = Facts::default()
        .with(t("In the directory"), sync.seen)
        .with(t("New"), sync.created)
        .with(t("Updated"), sync.updated)
        .with(t("Losing access"), sync.gone);
    let rows = sync.refused.iter().map(|[name, why]| cells![name, why]);
    let unlisted = sync.refused_count.saturating_sub(sync.refused.len() as u64);
    let more = t("{count} more were excluded.").with("count", unlisted.to_string());
    let refused = Table::new([t("Excluded"), t("Reason")], rows).omitting((unlisted > 0).then_some(more));
    Card::new(title)
        .part(facts)
        .part(refused.only_if(!sync.refused.is_empty()))
}

async fn forget(visit: Visit) -> Outcome {
    let directory = visit.api_here(FORGET_PASSWORDS).call().await?;
    let address = format!("/directories/{}", directory.id);
    visit.done(&address, t("The cached passwords were deleted."))
}
