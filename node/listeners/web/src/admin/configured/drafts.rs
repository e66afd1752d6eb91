//! Tests of settings that are not saved. Each takes the request that would create or change the object.

use quorate_api::{Directory, DirectorySettings, Examination, Gateway, GatewaySettings};
use quorate_app::Edit;

use super::Served;
use crate::admin::examination;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

pub(crate) async fn test_directory(call: Call<DirectorySettings>) -> Answer<Examination> {
    let objects = call.site.administrator.configured.clone();
    let steps = objects.test_directory_draft(edit::<Directory>(call)?).await?;
    Ok(Reply::plain(examination(steps)))
}

pub(crate) async fn test_gateway(call: Call<GatewaySettings>) -> Answer<Examination> {
    let objects = call.site.administrator.configured.clone();
    let steps = objects.test_gateway_draft(edit::<Gateway>(call)?).await?;
    Ok(Reply::plain(examination(steps)))
}

/// Changes the object that the path names, if it names one.
fn edit<K: Served>(call: Call<K::Settings>) -> Result<Edit<K::Id>, Failure> {
    let (objects, state) = (&call.site.administrator.configured, call.site.replica.state());
    let edit = match call.name() {
        "" => objects.begin::<K::Id>(call.actor, K::initial(&state, &call.body)),
        _ => Edit::of(call.actor, call.object::<K::Id>()?, None),
    };
    let mut edit = edit.for_test();
    K::read(&call.site, call.body, &mut edit)?;
    Ok(edit)
}
