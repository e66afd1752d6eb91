//! The application key.

use quorate_api::{KeyPhase, KeyStatus, NodeKey, NodeKeyState, Nothing, RotateKey, Unseal};
use quorate_app::keys::Holder;
use quorate_core::{KeysInUse, Node};

use crate::call::{Answer, Call, Reply};
use crate::site::Site;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<KeyStatus> {
    Ok(Reply::plain(status(&call.site).await))
}

pub(crate) async fn rotate(call: Call<RotateKey>) -> Answer<KeyStatus> {
    call.site
        .keys
        .rotate(call.actor, call.body.grace_ms, call.body.force)
        .await?;
    Ok(Reply::plain(status(&call.site).await))
}

pub(crate) async fn unseal(call: Call<Unseal>) -> Answer<KeyStatus> {
    let node = match &call.body.node {
        Some(name) => call.site.administrator.cluster.find_node(name)?.id,
        None => call.site.node,
    };
    let passphrase = call.body.passphrase.expose();
    call.site.keys.unseal(call.actor, node, passphrase).await?;
    Ok(Reply::plain(status(&call.site).await))
}

async fn status(site: &Site) -> KeyStatus {
    let holders = site.keys.holders().await;
    let key = site.keys.current();
    let state = site.replica.state();
    let nodes = Vec::from_iter(state.nodes().map(|it| node(it, &holders, state.keys())));
    let rotating = state.keys().filter(|keys| keys.is_rotating());
    let remaining = rotating.map(|keys| state.not_sealed_by(keys.current).count() as u64);
    let phase = match remaining {
        Some(0) => KeyPhase::Grace,
        Some(_) => KeyPhase::Resealing,
        None if nodes.iter().all(|node| node.clean) => KeyPhase::Settled,
        None => KeyPhase::Cleaning,
    };
    KeyStatus {
        key,
        phase,
        remaining: remaining.unwrap_or(0),
        nodes,
    }
}

fn node(node: &Node, holders: &[Holder], keys: Option<&KeysInUse>) -> NodeKey {
    let holding = holders.iter().find(|it| it.id == node.id).and_then(|it| it.holding);
    NodeKey {
        id: node.id.0,
        replica: node.replica,
        state: match holding {
            None if node.witness => NodeKeyState::Witness,
            None => NodeKeyState::NoAnswer,
            Some(holding) if holding.is_sealed && holding.newest > 0 && node.replica => NodeKeyState::Outdated,
            Some(holding) if holding.is_sealed => NodeKeyState::Sealed,
            Some(holding) if holding.is_writable => NodeKeyState::Unsealed,
            Some(_) => NodeKeyState::ReadOnly,
        },
        newest: holding.map_or(0, |holding| holding.newest),
        clean: keys.is_none_or(|keys| keys.clean.contains(&node.id)),
        name: node.name.to_string(),
    }
}
