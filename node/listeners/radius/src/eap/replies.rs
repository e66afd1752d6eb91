//! The RADIUS replies that carry EAP packets. None of them has a Reply-Message (RFC 3579 §2.6.5).

use quorate_core::gate::Grantee;
use quorate_core::{Fingerprint, reply};
use quorate_eap::Success;
use quorate_radius::{AttributeType, Reply};

use super::EapRequest;
use super::state::EapState;
use crate::carried::{self, LeftOutLog};
use crate::drops::DropReason;
use crate::judge::AccessAccept;

/// The Termination-Action that makes the NAS re-authenticate without disconnecting (RFC 3580 §3.17).
const RADIUS_REQUEST: u32 = 1;

/// What decides whether an accepted login still stands when its method ends.
#[derive(Clone, Copy)]
pub(super) enum Confirmation {
    /// The verdict that the cluster has under this fingerprint.
    Logged(Fingerprint, Grantee),
    /// A computer has no verdict in the log, and no TLS session is kept for it.
    Computer(AccessAccept),
}

/// An accepted login, kept until the supplicant has finished its method.
pub(super) struct Accepted {
    pub verdict: Confirmation,
    /// Without a code.
    pub user_name: Vec<u8>,
    /// The User-Name that the verdict has checked, without a code.
    pub outer_name: Vec<u8>,
    /// For Session-Timeout.
    pub timeout_s: Option<u32>,
    pub reply: reply::Reply,
}

impl Accepted {
    fn has_rule_for(&self, kind: AttributeType) -> bool {
        let mut definitions = self.reply.attributes.iter().map(|sent| &sent.definition);
        definitions.any(|definition| definition.vendor == 0 && definition.number == kind.0)
    }
}

pub(super) fn challenge(request: &EapRequest, state: EapState, message: &[u8]) -> Result<Vec<u8>, DropReason> {
    sign(&Reply::challenge(&state.to_bytes()).eap(message), request)
}

pub(super) fn reject(request: &EapRequest) -> Result<Vec<u8>, DropReason> {
    sign(
        &Reply::reject().eap(&quorate_eap::failure_for(&request.parsed.eap)),
        request,
    )
}

pub(super) fn accept(
    confirmed: AccessAccept,
    request: &EapRequest,
    success: &Success,
    accepted: &Accepted,
    log: &LeftOutLog,
) -> Result<Vec<u8>, DropReason> {
    let (to, secret) = (&request.parsed.reply_to, &request.secret);
    let mut reply = confirmed.reply().eap(&success.message);
    if let Some(keys) = &success.keys {
        reply = reply.session_keys(to, secret, &keys.send, &keys.receive);
    }
    // The NAS knows only the outer identity, and uses this name for accounting.
    if !accepted.has_rule_for(AttributeType::USER_NAME) {
        reply = reply.attribute(AttributeType::USER_NAME, &accepted.user_name);
    }
    if let Some(timeout_s) = accepted.timeout_s
        && !accepted.has_rule_for(AttributeType::SESSION_TIMEOUT)
    {
        reply = reply.attribute(AttributeType::SESSION_TIMEOUT, &timeout_s.to_be_bytes());
        if !accepted.has_rule_for(AttributeType::TERMINATION_ACTION) {
            reply = reply.attribute(AttributeType::TERMINATION_ACTION, &RADIUS_REQUEST.to_be_bytes());
        }
    }
    log.note(
        &carried::add(&mut reply, &accepted.reply, to, secret),
        &request.client.name,
    );
    sign(&reply, request)
}

fn sign(reply: &Reply, request: &EapRequest) -> Result<Vec<u8>, DropReason> {
    reply
        .encode_signed(&request.parsed.reply_to, &request.secret)
        .map_err(|_| DropReason::ReplyTooLong)
}
