//! Trusted devices.

use quorate_api::{Device, Nothing, Page, PageQuery};
use quorate_app::AdminError;
use quorate_core::{DeviceId, State, User};

use super::paging;
use crate::call::{Answer, Call, Reply};

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<Device>> {
    let query: PageQuery = call.query()?;
    let user = call.user()?;
    let state = call.site.replica.state();
    let now_ms = call.site.clock.now_ms();
    let held: Vec<Device> = state
        .devices_of(user.id)
        .map(|device| shape(&state, &user, device))
        .filter(|device| now_ms < device.expires_ms)
        .collect();
    Ok(Reply::plain(paging::cut_after(held, &query, |device| &device.id)?))
}

pub(crate) async fn revoke(call: Call<Nothing>) -> Answer<Nothing> {
    let unknown = |_| AdminError::NotFound { what: "device" };
    let device: DeviceId = call.name().parse().map_err(unknown)?;
    call.site.administrator.users.revoke_device(call.actor, device).await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn revoke_all(call: Call<Nothing>) -> Answer<Nothing> {
    let user = call.user()?.id;
    let users = &call.site.administrator.users;
    users.revoke_devices(call.actor, user, call.expected).await?;
    Ok(Reply::plain(Nothing))
}

fn shape(state: &State, user: &User, device: &quorate_core::Device) -> Device {
    let policy = state.policy();
    Device {
        id: device.id.to_string(),
        name: device.name.to_string(),
        trusted_ms: device.trusted_ms,
        expires_ms: device.ends_ms(policy.role(user.role)),
        used_ms: device.used_ms,
        suspended: !user.may_trust(policy),
    }
}
