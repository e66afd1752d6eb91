//! The cluster's certificate authorities before and after the one that signs.

use minicbor::{Decode, Encode};

use super::Cluster;
use crate::values::ids::NodeId;

/// What rotations of the authority have added to a cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Authorities {
    /// Those that no longer sign, the oldest first. They are kept for the signatures in the audit.
    #[n(0)]
    pub former: Vec<PreviousAuthority>,
    /// The one that is trusted already, and does not sign yet.
    #[n(1)]
    pub next: Option<NextAuthority>,
    /// What leads from the latest earlier authorities to the one that signs, the newest first. A restore keeps them.
    #[n(2)]
    pub endorsements: Option<Box<[Endorsement]>>,
}

/// An authority that no longer signs.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct PreviousAuthority {
    /// DER.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub certificate: Box<[u8]>,
    /// The number of audit records when it was retired; none while it is still trusted.
    #[n(1)]
    pub retired_at: Option<u64>,
}

/// An authority that will sign.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NextAuthority {
    /// DER.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub certificate: Box<[u8]>,
    /// Where its key begins in the unsealed [`Cluster::ca_key`], after the key that signs.
    #[n(1)]
    pub key_at: u16,
}

/// An authority's signature on its successor. A machine that knows only the earlier one can verify the nodes with it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Endorsement {
    /// The certificate of the earlier authority, DER. Machines know only its fingerprint.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub issuer: Box<[u8]>,
    /// The certificate that it has issued for the name and key of its successor, DER.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub successor: Box<[u8]>,
}

/// The life of an authority, in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AuthorityStage {
    /// Trusted, and does not sign yet.
    Next,
    /// Trusted, and signs.
    Signing,
    /// Trusted, and no longer signs.
    Previous,
    /// Vouches only for audit heads over at most this many records.
    Retired(u64),
}

impl Cluster {
    /// The certificates (DER) of all authorities that the cluster has had or prepared, the oldest first.
    pub fn all_authorities(&self) -> impl Iterator<Item = (&[u8], AuthorityStage)> {
        use AuthorityStage::{Next, Previous, Retired, Signing};
        let earlier = self.authorities.iter().flat_map(|all| &all.former);
        let earlier = earlier.map(|it| (&*it.certificate, it.retired_at.map_or(Previous, Retired)));
        let next = self.next_authority().map(|next| (&*next.certificate, Next));
        earlier.chain([(&*self.ca_cert, Signing)]).chain(next)
    }

    /// The authority that will sign, if one is prepared.
    pub fn next_authority(&self) -> Option<&NextAuthority> {
        self.authorities.as_ref()?.next.as_ref()
    }

    /// Splits the unsealed [`Cluster::ca_key`] into the key that signs, and that of the next authority, which is empty
    /// if there is none.
    pub fn split_ca_keys<'a>(&self, both: &'a [u8]) -> [&'a [u8]; 2] {
        let at = self.next_authority().map_or(usize::MAX, |next| next.key_at.into());
        both.split_at(at.min(both.len())).into()
    }

    /// The authority that is trusted besides the one that signs; there is one exactly during a rotation.
    pub fn other_authority(&self) -> Option<&[u8]> {
        self.all_authorities()
            .find(|(_, stage)| matches!(stage, AuthorityStage::Next | AuthorityStage::Previous))
            .map(|(certificate, _)| certificate)
    }

    /// See [`Authorities::endorsements`].
    pub fn endorsements(&self) -> &[Endorsement] {
        let all = self.authorities.as_ref().and_then(|all| all.endorsements.as_deref());
        all.unwrap_or_default()
    }

    /// Adds the newest endorsement, and forgets the oldest if there are too many.
    pub(crate) fn endorse(&mut self, newest: Endorsement) {
        let all = std::iter::once(newest).chain(self.endorsements().iter().cloned());
        let kept = all.take(crate::limits::ENDORSEMENTS).collect();
        self.authorities.get_or_insert_default().endorsements = Some(kept);
    }

    /// The authorities that vouch for an audit head over this many records.
    pub fn authorities_of_head(&self, records: u64) -> impl Iterator<Item = &[u8]> {
        self.all_authorities()
            .filter(move |(_, stage)| !matches!(stage, AuthorityStage::Retired(at) if *at < records))
            .map(|(certificate, _)| certificate)
    }
}

/// An `AuthorityStep` in the audit. An authority is named by the SHA-256 of its certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum AuthorityAct {
    /// This one is trusted from now on.
    #[n(0)]
    Prepared(#[cbor(n(0), with = "minicbor::bytes")] [u8; 32]),
    /// This one signs from now on.
    #[n(1)]
    Switched(#[cbor(n(0), with = "minicbor::bytes")] [u8; 32]),
    /// This one is no longer trusted.
    #[n(2)]
    Retired(#[cbor(n(0), with = "minicbor::bytes")] [u8; 32]),
    /// This member was given a certificate.
    #[n(3)]
    Certified(#[n(0)] NodeId),
}
