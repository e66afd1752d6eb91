//! Renews this node's certificate, updates the CAs that it trusts, and signs for members that have no application key.
//!
//! A node that can decrypt the CA's key signs its own certificate and needs no quorum, so a whole cluster can return
//! after months of downtime. Any other node asks its peers, which it can reach only until its certificate expires.
//! After that, an administrator must renew it ([`by_hand`]). A certificate is issued only for the key with which the
//! member was admitted.
//!
//! Caveat: expiry does not stop an attacker who has both a data directory and the application key. Rotating the CA and
//! the key does.

pub mod by_hand;
mod heads;
mod limits;
mod peers;
mod plan;
#[cfg(test)]
mod plan_tests;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_app::Clock;
use quorate_app::jobs::{self, Background, Job};
use quorate_core::{Level, NodeId, State};
use quorate_message::Message;
use quorate_raft::pki::{self, NodeKey, Validity};
use quorate_raft::trust::Dates;
use quorate_raft::{Identity, Raft};
use quorate_replica::{PeerAnswers, Published, Topic};
use tokio::sync::Mutex as Turn;
use tokio::task::spawn_blocking;

pub use self::heads::sign_head;
use self::plan::Situation;
use crate::admission::{Admissions, certificate_names};
use crate::{MemberError, SystemClock, identity};

/// Keeps this node's certificate up to date.
pub struct Certificates {
    raft: Raft,
    published: Arc<Published>,
    admissions: Arc<Admissions>,
    data_dir: PathBuf,
    in_use: Mutex<Identity>,
    kept: Turn<Kept>,
}

#[derive(Default)]
struct Kept {
    /// Whether the identity in use is on disk. A full disk does not keep a node from renewing.
    is_saved: bool,
    /// What was logged last.
    problem: Option<String>,
}

/// How long a certificate for a new node lasts: a cluster at the first level may have members that cannot renew.
pub fn validity(level: Level, now_ms: u64) -> Validity {
    match level >= Level::SECOND {
        true => Validity::IssuedAt(now_ms),
        false => Validity::Centuries,
    }
}

impl Certificates {
    /// For the node in `data_dir`, whose consensus was started as `who`.
    pub fn new(
        who: Identity,
        data_dir: &Path,
        raft: Raft,
        published: Arc<Published>,
        admissions: Arc<Admissions>,
    ) -> Arc<Self> {
        Arc::new(Certificates {
            raft,
            published,
            admissions,
            data_dir: data_dir.to_owned(),
            in_use: Mutex::new(who),
            kept: Turn::default(),
        })
    }

    /// Renews the certificate now if it is due, and continues in `background`.
    pub async fn keep(self: &Arc<Self>, answers: &PeerAnswers, background: &mut Background) {
        answers.serve(Topic::NodeCertificate, self.clone());
        self.update().await;
        let keeper = self.clone();
        background.spawn(Job::NodeCertificate, async move {
            loop {
                jobs::pause(limits::CHECK).await;
                keeper.update().await;
            }
        });
    }

    /// What this node shows and trusts now.
    pub fn identity(&self) -> Identity {
        self.in_use.lock().clone()
    }

    /// Does what is due. Returns the identity, if it is on disk.
    async fn update(&self) -> Option<Identity> {
        let mut kept = self.kept.lock().await;
        let (state, before) = (self.published.state(), self.identity());
        let situation = self.situation(&state, before.node_id);
        let mut who = situation.trusting(before.clone());
        if let Some(why) = situation.reason_to_renew(&who)
            && let Some(new) = self.renew(&situation, &who).await
        {
            match left_ms(&who, situation.now_ms) {
                0 => tracing::warn!("this node's certificate had expired; it was renewed"),
                _ => tracing::info!(why, "renewed this node's certificate"),
            }
            who = new;
        }
        kept.is_saved &= who.certificate_der == before.certificate_der && who.trust == before.trust;
        let mut problem = overdue(left_ms(&who, situation.now_ms)).map(str::to_owned);
        if !kept.is_saved {
            match self.adopt(who.clone()).await {
                Ok(()) => kept.is_saved = true,
                Err(error) => problem = Some(format!("cannot save this node's certificate: {error}")),
            }
        }
        if let Some(problem) = problem.as_ref().filter(|_| problem != kept.problem) {
            tracing::error!("{problem}");
        }
        kept.problem = problem.inspect(|why| jobs::fail(Message::verbatim(why)));
        kept.is_saved.then_some(who)
    }

    async fn renew(&self, situation: &Situation<'_>, who: &Identity) -> Option<Identity> {
        let request = NodeKey::load(&who.private_key_der).ok()?.csr_der().ok()?;
        let own = self.sign(&request).ok();
        if let Some(new) = own.and_then(|(_, certificate)| situation.renewed(who, certificate)) {
            return Some(new);
        }
        let offers = self.ask_to_sign(request).await;
        offers
            .into_iter()
            .find_map(|certificate| situation.renewed(who, certificate))
    }

    async fn adopt(&self, who: Identity) -> Result<(), MemberError> {
        self.raft.certify(&who)?;
        *self.in_use.lock() = who.clone();
        let data_dir = self.data_dir.clone();
        let saved = spawn_blocking(move || identity::save_certificates(&data_dir, &who)).await;
        saved.map_err(|error| MemberError::State(error.to_string()))?
    }

    /// A certificate for the member whose key has signed this request (PKCS #10, DER).
    fn sign(&self, request: &[u8]) -> Result<(NodeId, Vec<u8>), String> {
        let key_digest = pki::key_digest_of(request).map_err(|_| by_hand::NO_REQUEST)?;
        let state = self.published.state();
        let member = state
            .nodes()
            .find(|node| node.key_digest == key_digest)
            .map(|node| node.id);
        let member =
            member.ok_or("the request is not from a member of this cluster; a removed node must join again")?;
        let situation = self.situation(&state, member.0);
        let now_ms = match situation.is_agreed {
            true => situation.now_ms,
            // A clock that is behind must not replace a good certificate by an expired one.
            false => situation.now_ms.max(state.stamp().ms),
        };
        let authority = self
            .admissions
            .authority()
            .map_err(|_| "this node cannot sign certificates; run the command on an unsealed node")?;
        let issued = authority.issue(member.0, request, &situation.names, Validity::IssuedAt(now_ms));
        Ok((member, issued.map_err(|error| error.to_string())?))
    }

    fn situation<'a>(&self, state: &'a State, node: u64) -> Situation<'a> {
        let status = self.raft.status();
        let ahead_ms = status.clock.ahead_ms.filter(|_| status.clock.agreed);
        let mut names = status.nodes.get(&node).map(certificate_names).unwrap_or_default();
        // A name that no certificate may contain must not cost the node its renewal.
        names.retain(|name| name.is_ascii() && !pki::impersonates(name));
        Situation {
            cluster: state.cluster().map(|cluster| &**cluster),
            level: state.level(),
            names,
            now_ms: SystemClock
                .now_ms()
                .saturating_add_signed(ahead_ms.unwrap_or(0).saturating_neg()),
            is_agreed: ahead_ms.is_some(),
        }
    }
}

fn left_ms(who: &Identity, now_ms: u64) -> u64 {
    Dates::of(&who.certificate_der).map_or(0, |dates| dates.until_ms.saturating_sub(now_ms))
}

fn overdue(left_ms: u64) -> Option<&'static str> {
    match left_ms {
        0 => Some(
            "this node's certificate has expired, and no other node accepts it; \
             check the clock, then see `quorate certificate --help`",
        ),
        1..quorate_app::limits::NODE_CERTIFICATE_OVERDUE_MS => Some(
            "this node's certificate expires soon; to renew it, this node must be able to reach an \
                 unsealed node",
        ),
        _ => None,
    }
}
