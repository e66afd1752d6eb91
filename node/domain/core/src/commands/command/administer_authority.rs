//! Rotates the cluster's certificate authority step by step, or records a certificate that is issued by hand. Issued
//! for an administrator.
//!
//! Caveat: the log keeps the steps in order. Whether the nodes are ready for one, the proposing node finds out.

use minicbor::{Decode, Encode};
use sha2::{Digest, Sha256};

use crate::{
    command::{Actor, answer_once},
    commands::decide::Decided,
    limits,
    stored::{
        event::{ClusterEvent, Event},
        permissions::Permission,
        records::{AuthorityAct, Cluster, Endorsement, NextAuthority, PreviousAuthority},
        state::State,
    },
    values::{
        ids::{Fingerprint, NodeId, Sealed},
        level::Level,
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// One step.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AdministerAuthority {
    /// Random: a repeated proposal is one step.
    #[n(0)]
    pub request: Fingerprint,
    /// On whose behalf.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    /// How many authorities that node knew of: a late step must not take effect in a later rotation.
    #[n(3)]
    pub known: u64,
    /// What to do.
    #[n(4)]
    pub step: AuthorityStep,
}

/// What can be done with the authority.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum AuthorityStep {
    /// Trusts a new authority too; with the keys of both.
    #[n(0)]
    Prepare(#[n(0)] NextAuthority, #[n(1)] Sealed),
    /// Lets the new one sign; with its key alone, and with [`Endorsement::successor`].
    #[n(1)]
    Switch(
        #[n(0)] Sealed,
        #[cbor(n(1), with = "minicbor::bytes")] Option<Box<[u8]>>,
    ),
    /// Ends the trust in the old one.
    #[n(2)]
    Retire,
    /// Records that this member is given a certificate.
    #[n(3)]
    Certify(#[n(0)] NodeId),
}

impl AdministerAuthority {
    /// See [`crate::Command::required_level`].
    pub(super) fn required_level(&self) -> Level {
        match self.step {
            AuthorityStep::Switch(_, Some(_)) => Level::FOURTH,
            _ => Level::SECOND,
        }
    }

    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        answer_once(state, self.request, &self.actor, |_| self.events(state))
    }

    fn events(&self, state: &State) -> Result<Vec<Event>, Refusal> {
        self.actor.permit(state, Permission::ManageCluster)?;
        let mut cluster = Cluster::clone(state.cluster().ok_or(Refusal::NotFounded)?);
        Refusal::Conflict.unless(cluster.all_authorities().count() as u64 == self.known)?;
        let mut events = Vec::new();
        let act = match &self.step {
            AuthorityStep::Prepare(next, keys) => prepare(&mut cluster, next, keys)?,
            AuthorityStep::Switch(key, endorsed) => {
                if let Some(successor) = endorsed.clone() {
                    require(successor.len() <= limits::CERTIFICATE_BYTES, Field::Certificate)?;
                    let issuer = cluster.ca_cert.clone();
                    cluster.endorse(Endorsement { issuer, successor });
                }
                // They pin the old authority.
                let unused = state.join_tokens().filter(|token| token.spent_by.is_none());
                events.extend(unused.map(|token| Event::Cluster(ClusterEvent::JoinTokenForgotten(token.id))));
                switch(&mut cluster, key)?
            }
            AuthorityStep::Retire => retire(&mut cluster, state.audit().next_seq())?,
            AuthorityStep::Certify(node) => AuthorityAct::Certified(state.node(*node).ok_or(Refusal::NotFound)?.id),
        };
        events.push(Event::Cluster(ClusterEvent::AuthorityAdministered {
            actor: self.actor,
            node: self.node,
            act,
            cluster,
        }));
        Ok(events)
    }
}

fn prepare(cluster: &mut Cluster, next: &NextAuthority, keys: &Sealed) -> Result<AuthorityAct, Refusal> {
    Refusal::Conflict.unless(cluster.other_authority().is_none())?;
    Refusal::LimitReached.unless(cluster.all_authorities().count() < limits::AUTHORITIES)?;
    if !(1..=limits::CERTIFICATE_BYTES).contains(&next.certificate.len()) {
        return Err(Refusal::Invalid(Field::Certificate));
    }
    cluster.ca_key = checked(keys)?;
    cluster.authorities.get_or_insert_default().next = Some(next.clone());
    Ok(AuthorityAct::Prepared(Sha256::digest(&next.certificate).into()))
}

fn switch(cluster: &mut Cluster, key: &Sealed) -> Result<AuthorityAct, Refusal> {
    let authorities = cluster.authorities.get_or_insert_default();
    let next = authorities.next.take().ok_or(Refusal::Conflict)?;
    authorities.former.push(PreviousAuthority {
        certificate: std::mem::replace(&mut cluster.ca_cert, next.certificate),
        retired_at: None,
    });
    cluster.ca_key = checked(key)?;
    Ok(AuthorityAct::Switched(Sha256::digest(&cluster.ca_cert).into()))
}

fn retire(cluster: &mut Cluster, records: u64) -> Result<AuthorityAct, Refusal> {
    let last = cluster.authorities.as_mut().and_then(|all| all.former.last_mut());
    let previous = last.filter(|last| last.retired_at.is_none()).ok_or(Refusal::Conflict)?;
    previous.retired_at = Some(records);
    Ok(AuthorityAct::Retired(Sha256::digest(&previous.certificate).into()))
}

fn checked(key: &Sealed) -> Result<Sealed, Refusal> {
    require(is_sealed(key), Field::CaKey).map(|()| key.clone())
}
