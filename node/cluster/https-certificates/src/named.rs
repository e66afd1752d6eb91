//! An HTTPS certificate from the cluster's CA that contains all configured names. It is issued when the node's own
//! certificate lacks a name, or after that one was renewed: browsers should not see a new certificate every day.
//!
//! It is not an identity in the cluster: it has its own key, names its node only in the subject, and cannot
//! authenticate a client.
//! It is saved in a file, so that the exceptions that users have added in their browsers survive a restart.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use quorate_app::{AdminError, Administrator, jobs};
use quorate_member::certificates::Certificates;
use quorate_member::identity;
use quorate_message::Message;
use quorate_raft::pki::{ClusterCa, NodeKey, PkiError, node_name};
use quorate_signing::pem;
use zeroize::Zeroizing;

use crate::pair::{Pair, PairError};
use crate::save::save;
use crate::settings::{Settings, certificate_name};
use crate::store::CertificateStore;
use crate::{limits, now_s};

struct Named {
    configured: Vec<String>,
    of_node: Pair,
    issued: Option<Pair>,
    file: PathBuf,
    certificates: Arc<Certificates>,
    administrator: Arc<Administrator>,
}

#[derive(Debug, thiserror::Error)]
enum IssueError {
    #[error(transparent)]
    Key(#[from] AdminError),
    #[error(transparent)]
    Signing(#[from] PkiError),
    #[error(transparent)]
    Unusable(#[from] PairError),
}

/// Where a node keeps this certificate, with its key.
pub fn issued_file(data_dir: &Path) -> PathBuf {
    identity::folder(data_dir).join("https.pem")
}

/// What was issued earlier is in the store when this returns; the future follows the names and renews.
pub fn keep(
    settings: &Settings,
    certificates: Arc<Certificates>,
    administrator: Arc<Administrator>,
    store: Arc<CertificateStore>,
) -> impl Future<Output = ()> + use<> {
    let file = issued_file(&settings.data_dir);
    let mut named = Named {
        configured: settings.names.clone(),
        of_node: store.usual.read().clone(),
        issued: Pair::read(&file, &file).ok(),
        file,
        certificates,
        administrator,
    };
    named.issued.iter().cloned().for_each(|issued| store.put(issued));
    async move {
        let mut told = None;
        loop {
            let problem = named.update(&store).await.err().map(|error| error.to_string());
            if let Some(why) = problem.as_ref().filter(|_| problem != told) {
                tracing::warn!(
                    why,
                    "cannot issue a certificate for HTTPS; the previous one stays in use"
                );
            }
            told = problem.inspect(|why| jobs::fail(Message::verbatim(why)));
            jobs::pause(limits::CHECK).await;
        }
    }
}

impl Named {
    async fn update(&mut self, store: &CertificateStore) -> Result<(), IssueError> {
        let Some(bundle) = self.issue_if_needed(store)? else {
            return Ok(());
        };
        let pair = Pair::from_pem(&bundle, &bundle)?;
        if let Err(error) = save(&self.file, &bundle).await {
            tracing::warn!(%error, "cannot save the certificate for HTTPS; a new one will be issued at the next start");
        }
        store.put(self.issued.insert(pair).clone());
        Ok(())
    }

    /// Puts the current certificate into the store, and returns a new one with its key if that is not sufficient.
    ///
    /// A name that is no longer set stays until the next issue: after a start, the state may just not have it yet.
    fn issue_if_needed(&mut self, store: &CertificateStore) -> Result<Option<Zeroizing<Vec<u8>>>, IssueError> {
        let state = self.administrator.state();
        let Some(cluster) = state.cluster() else {
            return Ok(None);
        };
        let (who, now_s) = (self.certificates.identity(), now_s());
        let endorsements = cluster.endorsements().iter().flat_map(|it| [&it.successor, &it.issuer]);
        *store.endorsements.write() = endorsements.map(|der| der.to_vec().into()).collect();
        let leaf = self.of_node.signer.cert.first();
        let was_renewed = leaf.is_none_or(|leaf| **leaf != *who.certificate_der);
        if was_renewed {
            self.of_node = Pair::of_node(&who)?;
        }
        self.issued
            .take_if(|issued| !issued.is_valid(now_s) || !issued.is_issued_by(&who.ca_der));
        let current = self.issued.as_ref().unwrap_or(&self.of_node);
        store.put(current.clone());
        let names = self.of_node.leaf.names.iter().chain(&self.configured);
        let names = names
            .map(String::as_str)
            .chain(state.console().hosts())
            .chain(state.portals().map(|portal| portal.host()));
        let names: BTreeSet<String> = names.filter_map(certificate_name).collect();
        // Earlier releases did not name the node. The nodes of a demo share the first one's certificate.
        let members = state.nodes().map(|node| node.id.0).chain([who.node_id]);
        let owners = Vec::from_iter(members.map(|node| node_name(&who.cluster_id, node)));
        let will_do = names.iter().all(|name| current.has_name(name))
            && current
                .leaf
                .subject_values()
                .any(|value| owners.iter().any(|owner| value == *owner))
            && current.is_valid(now_s)
            && !current.is_due(now_s);
        // A node without the application key goes on with its own certificate.
        let should_last = was_renewed && self.issued.is_none() && self.administrator.cluster.ca_key().is_ok();
        let is_witness = state.nodes().any(|node| node.id.0 == who.node_id && node.witness);
        if (will_do && !should_last) || *cluster.ca_cert != *who.ca_der || is_witness {
            return Ok(None);
        }
        let authority = ClusterCa::load(cluster.id, &cluster.ca_cert, &self.administrator.cluster.ca_key()?)?;
        self.issue(&authority, names.into_iter().collect(), now_s).map(Some)
    }

    fn issue(&self, authority: &ClusterCa, names: Vec<String>, now_s: i64) -> Result<Zeroizing<Vec<u8>>, IssueError> {
        let now = Duration::from_secs(now_s.unsigned_abs());
        let key = NodeKey::generate()?;
        let valid = now.saturating_sub(limits::BACKDATING)..now + limits::LIFETIME;
        let node = self.certificates.identity().node_id;
        let chain = pem("CERTIFICATE", &authority.issue_for_https(node, &key, names, valid)?)
            + &pem("CERTIFICATE", authority.certificate_der());
        let key = Zeroizing::new(pem("PRIVATE KEY", &key.private_key_der()));
        Ok(Zeroizing::new([chain.as_bytes(), key.as_bytes()].concat()))
    }
}
