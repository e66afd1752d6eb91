//! The restrictions of directory users who were deleted, or lost in a restore.

use quorate_api::{KeptRestrictions, Nothing, Page, PageQuery};
use quorate_app::AdminError;
use quorate_core::UserId;

use super::paging;
use crate::call::{Answer, Call, Reply};

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<KeptRestrictions>> {
    let query: PageQuery = call.query()?;
    let state = call.site.replica.state();
    let rows = state.kept_restrictions_after(paging::after_id(query.after.as_deref())?);
    let page = paging::cut(rows.map(shape), &query, |kept| kept.id.clone())?;
    Ok(Reply::plain(page))
}

pub(crate) async fn lift(call: Call<Nothing>) -> Answer<Nothing> {
    let user: UserId = call.name().parse().map_err(|_| AdminError::NotFound { what: "user" })?;
    call.site
        .administrator
        .users
        .lift_restrictions(call.actor, user)
        .await?;
    Ok(Reply::plain(Nothing))
}

fn shape(kept: &quorate_core::KeptRestrictions) -> KeptRestrictions {
    let restrictions = &kept.restrictions;
    KeptRestrictions {
        id: kept.user.to_string(),
        name: kept.name.to_string(),
        since_ms: kept.since_ms,
        disabled: restrictions.is_disabled,
        mfa_required: restrictions.needs_mfa,
        trust_denied: restrictions.denies_trust,
        had_factor: restrictions.had_factor,
        unconfirmed_password: restrictions.unconfirmed_password,
        scoped: restrictions.scopes.is_some(),
        groups: restrictions.groups.iter().map(ToString::to_string).collect(),
        refused_names: restrictions.refused_names.iter().map(ToString::to_string).collect(),
        enrol_by_ms: restrictions.enrol_by_ms,
        ends_ms: restrictions.ends_ms,
        locked_until_ms: restrictions.locked_until_ms,
        address_wait_until_ms: restrictions.address_wait_until_ms,
        password_reset_by: restrictions.password_reset_by.map(|it| it.into_str().to_owned()),
    }
}
