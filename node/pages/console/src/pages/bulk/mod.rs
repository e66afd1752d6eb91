//! Bulk actions and invitations: preview, progress, and a result for each row.
//!
//! The [`BulkJob`] travels sealed in the form. A step may be sent any number of times and to any node, so it does not
//! use up its form token. With scripts, each step sends the next; without, the visitor does.

mod view;

use quorate_app::{BulkAction, BulkJob, UserAction, limits::BULK_JOB_BYTES};
use quorate_ui::{sign_in, trouble};
use strum::IntoEnumIterator;

use crate::isolation;
use crate::pages::lists::{self, Extent, List, offers};
use crate::prelude::*;

const INVITE: BulkAction = BulkAction::People(UserAction::Invite);

pub(super) fn routes(routes: Routes) -> Routes {
    let invite_all = |visit: Visit| {
        let factor = if visit.query.get("factor") == "passkey" {
            "passkey"
        } else {
            "none"
        };
        invite(visit, UserAction::Invite, factor)
    };
    let remind_all = |visit| invite(visit, UserAction::Remind, "awaited");
    let routes = routes.page("/people/invite", Permission::ManageUsers, invite_all);
    let routes = routes.page("/people/remind", Permission::ManageUsers, remind_all);
    List::iter().fold(routes, |routes, list| {
        let (choose, step) = (move |visit| choose(visit, list), move |visit| step(visit, list));
        let routes = routes.ask(&list.below("bulk"), list.permission(), choose);
        routes.ask_large(&list.below("job"), list.permission(), BULK_JOB_BYTES, step)
    })
}

/// All users who match this value of the filter `factor`, within the other filters of the query.
async fn invite(visit: Visit, action: UserAction, factor: &str) -> Outcome {
    let query = visit.query.with("factor", factor);
    let sheet = List::People.sheet(&visit, &query, Extent::Whole).await?;
    preview(&visit, BulkAction::People(action), sheet.ids().await?).await
}

async fn choose(visit: Visit, list: List) -> Outcome {
    let Some(action) = offers::offered(list).find(|action| offers::name(*action).0 == visit.form.get("do")) else {
        return lists::show_with(&visit, list, Some(Notice::bad(t("Choose a bulk action first.")))).await;
    };
    // Already here, because the form of a large job does not fit into that of the sign-in.
    if action.withdraws() && !visit.session.is_fresh {
        return sign_in::step_up(&visit);
    }
    let ids = match visit.form.has("all") {
        true => list.sheet(&visit, &visit.query, Extent::Whole).await?.ids().await?,
        false => lists::selected(&visit),
    };
    preview(&visit, action, ids).await
}

pub(super) async fn preview(visit: &Visit, action: BulkAction, ids: Vec<u64>) -> Outcome {
    let (bulk, user) = (&visit.services.administrator.bulk, visit.session.user.id);
    let job = bulk.preview_bulk(visit.actor(), user, action, ids).await?;
    visit.show(view::page(visit, &job, None))
}

/// Continues a job, or only shows other rows of it.
async fn step(visit: Visit, list: List) -> Outcome {
    let bulk = &visit.services.administrator.bulk;
    let Some(mut job) = bulk.open_bulk(visit.session.user.id, visit.form.get("job")) else {
        let why = t("This bulk action has expired. Start it again for the remaining rows.");
        return lists::show_with(&visit, list, Some(Notice::warning(why))).await;
    };
    let refused = match visit.form.get("do") {
        "download" => return download(&visit, job).await,
        "apply" if job.finished == 0 && job.action.withdraws() && !visit.session.is_fresh => {
            return sign_in::step_up(&visit);
        }
        "apply" => bulk.continue_bulk(visit.actor(), &mut job).await.err(),
        _ => None,
    };
    let notice = refused.map(|error| Notice::bad(trouble::sentence(&error.into())));
    visit.show(view::page(&visit, &job, notice.or(unheard(&visit, &job).await)))
}

/// A warning if isolated nodes do not know that a finished job has withdrawn access.
async fn unheard(visit: &Visit, job: &BulkJob) -> Option<Notice> {
    if !job.is_finished() || !job.action.withdraws() {
        return None;
    }
    let nodes = visit.console.nodes.unheard(visit.reader.now_ms).await;
    let sentence = isolation::unheard(nodes.iter().map(|node| (&*node.name, node.until_ms())));
    (!nodes.is_empty()).then(|| isolation::unheard_notice(sentence))
}

async fn download(visit: &Visit, job: BulkJob) -> Outcome {
    let (state, columns) = (visit.state(), view::columns(&job));
    let width = columns.len();
    let rows = (0..job.rows.len()).map(move |place| {
        let line = view::Line::of(&state, &job, place);
        let code = line.code.as_deref().map_or("", String::as_str).text();
        let mut cells = vec![line.name, line.fate.1, code];
        cells.truncate(width);
        (cells, line.person)
    });
    lists::download(visit, "bulk-action", columns, rows).await
}
