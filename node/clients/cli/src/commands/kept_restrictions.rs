//! The restrictions of deleted directory users, listed and lifted by `quorate user`.

use quorate_api::{KeptRestrictions, endpoints};
use quorate_message::utc;

use crate::{Context, api::Api, exit::Done, listing::Listing, output::Table};

pub(super) async fn list(api: &Api, listing: &Listing) -> Done {
    listing.show(api, endpoints::LIST_KEPT_RESTRICTIONS, &[], table).await
}

pub(super) async fn lift(api: &Api, context: &Context, id: &str) -> Done {
    api.order(endpoints::LIFT_RESTRICTIONS, &[id]).await?;
    context.done(format!("Lifted the restrictions of {id}."));
    Ok(())
}

fn table(rows: &[KeptRestrictions]) -> String {
    Table::of(rows)
        .column("ID", |kept| &kept.id)
        .column("USER", |kept| &kept.name)
        .column("SINCE", |kept| utc(kept.since_ms))
        .column("RESTRICTIONS", summary)
        .render("No restrictions of deleted users are kept.")
}

fn summary(kept: &KeptRestrictions) -> String {
    let flag = |is_set: bool, label: &str| is_set.then(|| label.to_owned());
    let time = |at_ms: Option<u64>, label: &str| at_ms.map(|at_ms| format!("{label} {}", utc(at_ms)));
    let parts = [
        flag(kept.disabled, "disabled"),
        flag(kept.mfa_required, "MFA required"),
        flag(kept.trust_denied, "no trusted browsers"),
        flag(kept.had_factor, "had a factor"),
        flag(kept.unconfirmed_password, "unconfirmed password"),
        flag(!kept.refused_names.is_empty(), "refused by name"),
        flag(kept.scoped, "scopes"),
        time(kept.enrol_by_ms, "enrol by"),
        time(kept.ends_ms, "ends"),
        time(kept.locked_until_ms, "locked until"),
        time(kept.address_wait_until_ms, "address usable from"),
        kept.password_reset_by
            .as_ref()
            .map(|by| format!("password reset by {by}")),
    ];
    let groups = kept.groups.iter().map(|group| format!("group {group}"));
    Vec::from_iter(parts.into_iter().flatten().chain(groups)).join(", ")
}
