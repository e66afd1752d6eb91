//! Changes that are in force, and are undone unless someone confirms them.

use quorate_api::PendingChange;

use crate::pages::audit;
use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    // Undoing asks for no factor: the change may be what keeps the administrator from proving one.
    routes
        .page("/pending", Permission::ReadConfiguration, list)
        .change("/pending/confirm", Permission::SettleChanges, confirm)
        .change("/pending/undo", Permission::SettleChanges, undo)
}

async fn list(visit: Visit) -> Outcome {
    let changes = visit.api(LIST_PENDING_CHANGES).call().await?.items;
    let columns = [t("Change"), t("Changed by"), t("Undo at"), t("Actions")];
    let table = Table::new(columns, changes.iter().filter_map(|change| row(&visit, change)));
    let lead = t("These changes are in effect now, and will be undone unless they are confirmed.");
    let page = Page::new(t("Pending changes")).lead(lead);
    visit.show(page.part(table.or(t(
        "No pending changes. To try a change safely, choose an automatic undo when you save it.",
    ))))
}

fn row(visit: &Visit, change: &PendingChange) -> Option<[Html; 4]> {
    let state = visit.state();
    let pending = state.pending_change(change.id.parse().ok()?)?;
    let kind = audit::change_words(visit.menu, pending.kind).within("muted");
    let left = Text::duration(change.until_ms.saturating_sub(visit.reader.now_ms));
    let left = t("Time left: {time}").with("time", left).within("muted");
    let button = |label, address, class| Action::new(label, address).with("id", &change.id).class(class);
    let confirm = button(t("Confirm"), "/pending/confirm", "primary small");
    let buttons = Html::all([confirm, button(t("Undo"), "/pending/undo", "small")]).within("row");
    Some([
        (&change.name).html().and(kind),
        audit::actor_words(&state, &pending.actor).html(),
        Text::Time(change.until_ms).html().and(left),
        buttons.only_if(visit.may(pending.former.permission())),
    ])
}

async fn confirm(visit: Visit) -> Outcome {
    let change = visit.api(CONFIRM_CHANGE).at(visit.form.get("id")).call().await?;
    let sentence = t("The change to {name} was confirmed.");
    visit.done("/pending", sentence.with("name", change.name))
}

async fn undo(visit: Visit) -> Outcome {
    let change = visit.api(TAKE_BACK_CHANGE).at(visit.form.get("id")).call().await?;
    let sentence = t("The change to {name} was undone.");
    visit.done("/pending", sentence.with("name", change.name))
}
