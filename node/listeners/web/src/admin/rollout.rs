//! The progress of roll-outs. Their dates are settings of applications and users.

use quorate_api::{EmailQueue, Nothing, Page, PageQuery, RolloutGroup, RolloutProgress, RolloutQuery, RolloutUser};
use quorate_app::{MissingFilter, RowOutcome};
use quorate_core::UserId;

use super::{invitations, name_of, paging};
use crate::call::{Answer, Call, Reply};

pub(crate) async fn show(call: Call<Nothing>) -> Answer<RolloutProgress> {
    let administrator = &call.site.administrator;
    let progress = administrator.bulk.rollout(call.actor).await?;
    let state = administrator.state();
    let groups = Vec::from_iter(progress.cohorts.iter().map(|cohort| RolloutGroup {
        application: name_of(&state, cohort.application),
        group: cohort.group.as_ref().map(ToString::to_string),
        deadline_ms: cohort.deadline.at_ms(),
        enrolled: cohort.enrolled as u64,
        missing: cohort.missing as u64,
    }));
    let emails = administrator
        .bulk
        .email_queue(call.actor)
        .await?
        .map(|queue| EmailQueue {
            waiting: queue.waiting as u64,
            ends_ms: queue.ends_ms,
            too_late: queue.too_late as u64,
        });
    Ok(Reply::plain(RolloutProgress { groups, emails }))
}

pub(crate) async fn list_users(call: Call<Nothing>) -> Answer<Page<RolloutUser>> {
    let query: RolloutQuery = call.query()?;
    let filter = MissingFilter {
        until_ms: query.until_ms,
        unreachable: query.unreachable == Some(true),
    };
    let after = paging::after_id::<UserId>(query.after.as_deref())?;
    let administrator = &call.site.administrator;
    // One more than the page has shows whether another follows.
    let count = paging::limit(query.limit, "limit")? + 1;
    let missing = administrator
        .bulk
        .missing_users(call.actor, filter, after, count)
        .await?;
    let state = administrator.state();
    let users = missing.iter().filter_map(|it| {
        let user = state.user(it.user)?;
        let warning = user.deadline_notes().warning.filter(|warning| warning.is_confirmed);
        Some(RolloutUser {
            user: user.name.to_string(),
            user_id: user.id.to_string(),
            deadline_ms: it.deadline.at_ms(),
            application: name_of(&state, it.application),
            unreachable: (it.reach != RowOutcome::Mailed).then(|| invitations::label(it.reach).to_owned()),
            warned_ms: warning.map(|warning| warning.sent_ms),
        })
    });
    let page = PageQuery {
        limit: query.limit,
        after: query.after,
    };
    Ok(Reply::plain(paging::cut(users, &page, |it| it.user_id.clone())?))
}
