//! Backups and audit exports from the files of a stopped node, marked as unconfirmed.
//!
//! As in a recovery, the whole log counts. A node stores that an entry is committed only with the next entry, so the
//! last acknowledged change would otherwise be missing.

use std::{io::Write, panic::resume_unwind, thread};

use quorate_app::CurrentHead;
use quorate_cli::{
    Context,
    api::Connection,
    audit_files::StoredAudit,
    exit::{Done, Exit, Failure, OrFail},
    output::remark,
};
use quorate_core::NodeId;
use quorate_member::{certificates::sign_head, random};
use quorate_message::utc;

use super::{key, load_config, node::owner::act_as_owner};
use crate::boot::stopped::{StoppedNode, load_keys};

/// Reads this machine's node after a request has failed.
///
/// # Errors
/// `failure` itself, unless `at` selects that node and the node is stopped.
pub fn read(context: &Context, at: &Connection, failure: Failure) -> Done<StoppedNode> {
    let may_be_stopped = failure.exit == Exit::Unavailable && at.server.is_none();
    let config = match load_config(context) {
        Ok(config) if may_be_stopped && at.socket.as_ref().is_none_or(|it| *it == config.api.socket) => config,
        _ => return Err(failure),
    };
    // On a thread of its own, so that the output belongs to the caller, and not to the node's user.
    let read = || act_as_owner(&config).and_then(|()| Ok(StoppedNode::read(&config)?));
    let node = thread::scope(|scope| scope.spawn(read).join()).unwrap_or_else(|panic| resume_unwind(panic));
    let node = node?.ok_or(failure)?;
    let time = utc(node.data.state.stamp().ms);
    remark(format!(
        "warning: this node is stopped, so its data from {time} UTC is possibly behind"
    ));
    if let Some(index) = node.data.lost.as_ref().map(|lost| lost.first) {
        remark(format!(
            "warning: log entry {index} cannot be applied, so it and all later ones are left out"
        ));
    }
    Ok(node)
}

/// Asks for the passphrase if the node needs one to unseal.
pub fn write_backup(context: &Context, node: &StoppedNode, to: impl Write) -> Done {
    let state = &node.data.state;
    let keys = load_keys(&key::with_passphrase(load_config(context)?)?, state)?;
    quorate_app::keys::follow(&keys, state);
    quorate_backup::format::write(state, node.data.applied_index(), true, &keys, random(), to)
        .or_fail("cannot write the backup")
}

pub fn audit(node: StoppedNode) -> Done<StoredAudit> {
    let state = &node.data.state;
    let (records, head) = (state.audit().next_seq(), state.audit().head());
    let now = CurrentHead {
        records,
        head,
        node: NodeId(node.identity.node_id),
        signature: sign_head(&node.identity, records, &head),
    };
    let heads = quorate_web::audit_heads(state, now, true);
    Ok(StoredAudit {
        heads: heads.ok_or_else(|| Failure::failed("this node has no signing key"))?,
        segment: Box::new(move |number| segment(&node, number)),
    })
}

fn segment(node: &StoppedNode, number: u64) -> Done<Vec<u8>> {
    let chain = node.data.state.audit();
    if number == chain.open_segment() {
        return Ok(chain.open_as_segment().to_bytes());
    }
    if let Some(closed) = chain.closed_segments().iter().find(|it| it.number() == number) {
        return Ok(closed.to_bytes());
    }
    let stored = node.segments.read(number).or_fail("cannot export the audit log")?;
    stored.ok_or_else(|| Failure::failed(format!("this node lacks audit segment {number}; use another node")))
}
