//! What a node should trust, and when it needs a new certificate.
//!
//! The state may be behind the node's files: after a start, after a join, and after a certificate was installed by
//! hand. Trust thus only moves forward. A state that does not know the node's authorities changes nothing, and no state
//! brings back an authority that the node has dropped.

use quorate_core::{AuthorityStage, Cluster, Level};
use quorate_raft::pki::NodeKey;
use quorate_raft::signing::is_issued_by;
use quorate_raft::trust::{Dates, has_name};
use quorate_raft::{Identity, limits::CERTIFICATE_LIFETIME_MS};

use super::limits;

/// What a node knows when it looks at its certificate.
pub struct Situation<'a> {
    pub cluster: Option<&'a Cluster>,
    pub level: Level,
    /// The names at which the membership says that it is reached.
    pub names: Vec<String>,
    pub now_ms: u64,
    /// Whether a majority agrees on that time.
    pub is_agreed: bool,
}

impl Situation<'_> {
    /// The same identity, trusting what the cluster trusts.
    pub fn trusting(&self, mut who: Identity) -> Identity {
        let Some(cluster) = self
            .cluster
            .filter(|_| who.authorities().all(|ca| self.stage(ca).is_some()))
        else {
            return who;
        };
        let other = match self.stage(&who.ca_der) {
            Some(AuthorityStage::Previous | AuthorityStage::Retired(_)) => Some(&*cluster.ca_cert),
            Some(AuthorityStage::Signing) => cluster.other_authority().filter(|other| {
                cluster.next_authority().is_some() || who.trust.other_ca_der.as_deref() == Some(*other)
            }),
            Some(AuthorityStage::Next) | None => return who,
        };
        who.trust.other_ca_der = other.map(<[u8]>::to_vec);
        who
    }

    /// Why the certificate is to be replaced, if it is.
    pub fn reason_to_renew(&self, who: &Identity) -> Option<&'static str> {
        let dates = Dates::of(&who.certificate_der).unwrap_or_default();
        if dates.last_centuries() {
            // Until then, this node can go back to a release that cannot renew.
            return (self.level >= Level::SECOND).then_some("the previous certificate had no practical expiry date");
        }
        let is_superseded = matches!(
            self.stage(&who.ca_der),
            Some(AuthorityStage::Previous | AuthorityStage::Retired(_))
        );
        let lacks_name = !self.names.iter().all(|name| has_name(&who.certificate_der, name));
        let reasons = [
            (is_superseded, "the CA was rotated"),
            (
                self.now_ms >= dates.from_ms + limits::RENEW_AFTER_MS,
                "the certificate was due for renewal",
            ),
            (
                self.is_agreed && self.now_ms < dates.from_ms,
                "the certificate was issued by a node whose clock was ahead",
            ),
            (lacks_name, "the node's address has changed"),
        ];
        reasons.into_iter().find_map(|(holds, why)| holds.then_some(why))
    }

    /// The identity with another certificate, if that is for its key, from an authority it trusts, and not due itself.
    pub fn renewed(&self, who: &Identity, certificate_der: Vec<u8>) -> Option<Identity> {
        let mut new = who.clone();
        if !is_issued_by(&certificate_der, &who.ca_der) {
            let other = new
                .trust
                .other_ca_der
                .as_mut()
                .filter(|other| is_issued_by(&certificate_der, other))?;
            std::mem::swap(&mut new.ca_der, other);
        }
        if Dates::of(&who.certificate_der)?.last_centuries() {
            // The others get as long to replace theirs as they will get from now on.
            new.trust.centuries_until_ms = self.now_ms + CERTIFICATE_LIFETIME_MS;
        }
        let fits = NodeKey::load(&who.private_key_der).ok()?.fits(&certificate_der);
        new.certificate_der = certificate_der;
        (fits && self.reason_to_renew(&new).is_none()).then(|| self.trusting(new))
    }

    fn stage(&self, ca_der: &[u8]) -> Option<AuthorityStage> {
        self.cluster?
            .all_authorities()
            .find_map(|(known, stage)| (known == ca_der).then_some(stage))
    }
}
