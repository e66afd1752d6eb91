//! Taking this node out of service, and back. A drain takes longer than a request may, so callers poll it.

use quorate_api::{DrainStage, DrainStatus, Nothing};

use super::mirror::Mirror;
use crate::call::{Answer, Call, Reply};

pub(crate) async fn begin(call: Call<Nothing>) -> Answer<DrainStatus> {
    call.site.nodes.drain_here(call.actor, true).await;
    show(call).await
}

pub(crate) async fn undo(call: Call<Nothing>) -> Answer<DrainStatus> {
    call.site.nodes.drain_here(call.actor, false).await;
    show(call).await
}

pub(crate) async fn show(call: Call<Nothing>) -> Answer<DrainStatus> {
    let stage = DrainStage::from_internal(call.site.nodes.drain.stage());
    let node = call.site.node.0;
    Ok(Reply::plain(DrainStatus { node, stage }))
}
