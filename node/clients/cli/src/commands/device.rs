//! The trusted browsers of users, listed and revoked by `quorate user`.

use quorate_api::{Device, endpoints};
use quorate_message::utc;

use crate::{
    Context,
    api::Api,
    exit::Done,
    listing::Listing,
    output::{Table, or_dash, shown_or},
};

/// Lists a user's trusted browsers, oldest first.
pub(super) async fn list(api: &Api, user: &str, listing: &Listing) -> Done {
    listing.show(api, endpoints::LIST_DEVICES, &[user], table).await
}

/// Revokes a trusted browser.
pub(super) async fn revoke(api: &Api, context: &Context, device: &str) -> Done {
    api.order(endpoints::REVOKE_DEVICE, &[device]).await?;
    context.done(format!("Revoked trusted browser {device}."));
    Ok(())
}

/// Revokes all trusted browsers of a user.
pub(super) async fn revoke_all(api: &Api, context: &Context, user: &str) -> Done {
    api.order(endpoints::REVOKE_DEVICES, &[user]).await?;
    context.done(format!("Revoked all trusted browsers of {user}."));
    Ok(())
}

fn table(devices: &[Device]) -> String {
    Table::of(devices)
        .column("DEVICE", |device| &device.id)
        .column("NAME", |device| or_dash(&device.name))
        .column("TRUSTED SINCE", |device| utc(device.trusted_ms))
        .column("UNTIL", |device| match device.suspended {
            true => "suspended by policy".to_owned(),
            false => utc(device.expires_ms),
        })
        .column("LAST USED", |device| shown_or(device.used_ms.map(utc), "never"))
        .render("No trusted browsers.")
}
