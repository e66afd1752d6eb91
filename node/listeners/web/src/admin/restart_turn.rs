//! The turn to restart.

use quorate_api::Nothing;
use quorate_api::upgrade::{EndRestartTurn, RestartTurn};
use quorate_app::nodes::TurnError;
use quorate_message::msg;

use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::site::Site;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<RestartTurn> {
    turn(&call.site).await
}

pub(crate) async fn take(call: Call<Nothing>) -> Answer<RestartTurn> {
    call.site.nodes.take_restart_turn(call.actor).await?;
    turn(&call.site).await
}

pub(crate) async fn end(call: Call<EndRestartTurn>) -> Answer<RestartTurn> {
    call.site.nodes.end_restart_turn(call.actor, call.body.force).await?;
    turn(&call.site).await
}

async fn turn(site: &Site) -> Answer<RestartTurn> {
    let holder = site.nodes.restart_turn().await?.holder;
    let state = site.replica.state();
    Ok(Reply::plain(RestartTurn {
        node: holder.map(|id| id.0),
        name: holder.and_then(|id| state.node(id)).map(|node| node.name.to_string()),
    }))
}

impl From<TurnError> for Failure {
    fn from(error: TurnError) -> Self {
        match error {
            TurnError::Admin(error) => error.into(),
            other => Failure::conflict(msg::request_not_possible_now(&other)),
        }
    }
}
