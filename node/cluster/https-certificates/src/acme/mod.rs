//! Certificates from ACME (RFC 8555), validated on the HTTPS listener itself (TLS-ALPN-01, RFC 8737).
//!
//! A node that needs a certificate first asks the other nodes for theirs. It places an order only if no node has one or
//! is ordering one, so a cluster counts against the authority's rate limits like a single server. Behind a load
//! balancer the validation can reach any node, so every node receives the proof before the validation is requested.
//!
//! Caveat: nodes that cannot reach each other may order at the same time and make each other's validation fail. They
//! retry later. None of this needs a quorum.

mod account;
mod client;
mod failures;
mod order;
mod peers;
mod renewal_info;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use data_encoding::HEXLOWER;
use quorate_app::Administrator;
use quorate_app::jobs::{self, Background, Job};
use quorate_member::identity;
use quorate_message::Message;
use quorate_outbound::{ServiceKind, read_pem};
use quorate_replica::Topic;
use ring::digest::{SHA256, digest};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, timeout};
use zeroize::Zeroizing;

use self::account::SharedAccount;
use self::client::Client;
use self::order::{Order, OrderError};
pub use self::peers::Peers;
use crate::pair::Pair;
use crate::save::save;
use crate::settings::{Acme, Settings};
use crate::store::CertificateStore;
use crate::{Deps, limits, now_s};

pub const CERTIFICATE: &str = "pem";
const ACCOUNT: &str = "account.json";

/// A certificate chain followed by its key, in PEM; or an account, in JSON.
type Bundle = Zeroizing<Vec<u8>>;

/// Each authority has its own files, so that nothing from a staging server is used in production.
pub fn file(settings: &Settings, acme: &Acme, ending: &str) -> PathBuf {
    let authority = HEXLOWER.encode(&digest(&SHA256, acme.directory.as_bytes()).as_ref()[..8]);
    identity::folder(&settings.data_dir).join(format!("acme-{authority}.{ending}"))
}

/// The files with the certificates that are ordered for portals.
pub fn portal_files(settings: &Settings, administrator: &Administrator) -> Vec<(String, PathBuf)> {
    let Some(acme) = &settings.acme else { return Vec::new() };
    let hosts = portal_hosts(administrator, &acme.names);
    Vec::from_iter(
        hosts
            .iter()
            .map(|host| (host.clone(), file(settings, acme, &portal_ending(host)))),
    )
}

fn portal_ending(host: &str) -> String {
    format!("{host}.{CERTIFICATE}")
}

/// The hosts of portals that the certificate for the configured names lacks.
fn portal_hosts(administrator: &Administrator, configured: &[String]) -> Vec<String> {
    let state = administrator.state();
    let hosts = state.portals().map(|portal| portal.host().to_owned());
    hosts.filter(|host| !configured.contains(host)).collect()
}

/// Shows the proofs of other nodes' orders, even if this node does not use ACME.
pub fn answer_peers(deps: &Deps<'_>, store: &Arc<CertificateStore>) -> Arc<Peers> {
    let peers = Arc::new(Peers::new(deps.raft.clone(), store.clone()));
    deps.answers.serve(Topic::Certificate, peers.clone());
    peers
}

/// Keeps certificates in the store if ACME is configured.
pub fn start(
    settings: &Settings,
    administrator: &Arc<Administrator>,
    peers: Arc<Peers>,
    store: &Arc<CertificateStore>,
    background: &mut Background,
) {
    peers.forget_all_failures();
    let Some(acme) = &settings.acme else { return };
    let account_file = file(settings, acme, ACCOUNT);
    let account = Arc::new(SharedAccount::new(account_file, &acme.directory, peers.clone()));
    background.spawn(Job::HttpsCertificates, account.clone().share());
    let configured = acme.names.clone();
    let (settings, acme, store) = (settings.clone(), acme.clone(), store.clone());
    let renewal = move |portal: Option<String>| {
        let ending = portal.as_deref().map_or(CERTIFICATE.to_owned(), portal_ending);
        let renewal = Renewal {
            order: Order {
                acme: acme.clone(),
                names: portal.clone().map_or(acme.names.clone(), |host| vec![host]),
                account: account.clone(),
            },
            file: file(&settings, &acme, &ending),
            portal,
            store: store.clone(),
            peers: peers.clone(),
            advice: None,
        };
        if let Ok(bundle) = read_pem(&renewal.file)
            && let Ok(pair) = Pair::from_pem(&bundle, &bundle)
        {
            renewal.serve(pair, bundle);
        }
        renewal
    };
    background.spawn(Job::HttpsCertificates, renewal(None).run());
    background.spawn(
        Job::HttpsCertificates,
        follow_portals(administrator.clone(), configured, renewal),
    );
}

/// Each portal has a certificate of its own, so that a name that cannot be validated holds up no other.
async fn follow_portals(
    administrator: Arc<Administrator>,
    configured: Vec<String>,
    renewal: impl Fn(Option<String>) -> Renewal,
) {
    let (mut tasks, mut running) = (JoinSet::new(), BTreeMap::<String, AbortHandle>::new());
    loop {
        let hosts = portal_hosts(&administrator, &configured);
        running
            .extract_if(.., |host, _| !hosts.contains(host))
            .for_each(|(_, task)| task.abort());
        while tasks.try_join_next().is_some() {}
        for host in hosts {
            running
                .entry(host.clone())
                .or_insert_with(|| tasks.spawn(Job::HttpsCertificates.watch(renewal(Some(host)).run())));
        }
        jobs::pause(limits::CHECK).await;
    }
}

struct Renewal {
    /// The host of the portal that it is for; none for the configured names.
    portal: Option<String>,
    order: Order,
    file: PathBuf,
    store: Arc<CertificateStore>,
    peers: Arc<Peers>,
    /// A certificate, and when the authority wants it renewed, in seconds since 1970.
    advice: Option<(Pair, i64)>,
}

impl Renewal {
    async fn run(mut self) {
        let mut next_advice = Instant::now();
        loop {
            // At random, so that two nodes that gave way to each other do not meet again.
            let share = f64::from(getrandom::u32().unwrap_or_default()) / f64::from(u32::MAX);
            jobs::pause(limits::CHECK.mul_f64(0.5 + share)).await;
            let current = self.store.ordered.read().get(&self.portal).cloned();
            if let Some(pair) = current.filter(|pair| self.suffices(pair)) {
                self.peers.forget_failures(&self.offered_as());
                if Instant::now() >= next_advice {
                    self.ask_for_advice(pair).await;
                    next_advice = Instant::now() + limits::RENEWAL_INFO;
                }
                jobs::plan(ServiceKind::Acme, &self.order.acme.directory, next_advice);
                continue;
            }
            if let Some(why) = self.store.failures.read().get(&self.portal) {
                jobs::fail(Message::verbatim(why));
            }
            let next_order = self.peers.next_order(&self.offered_as()).unwrap_or_else(Instant::now);
            jobs::plan(ServiceKind::Acme, &self.order.acme.directory, next_order);
            // The turn is taken first: whoever had it before has their certificate on offer by then, or has reported
            // their failure.
            let may_order = || self.peers.may_order(&self.offered_as());
            let turn = match may_order() {
                true => self.peers.take_turn().await,
                false => None,
            };
            if self.adopt().await || turn.is_none() || !may_order() {
                continue;
            }
            match self.renew().await {
                // It counts as a failure until it is found to suffice, or an unsuitable one would be ordered endlessly.
                Ok(()) => _ = self.peers.back_off(&self.offered_as(), Duration::ZERO),
                Err((error, client)) => self.back_off(&error, client).await,
            }
        }
    }

    async fn ask_for_advice(&mut self, pair: Pair) {
        let directory = &self.order.acme.directory;
        let asking = async { renewal_info::window_start_s(&self.order.client()?, directory, &pair).await };
        let answer = timeout(limits::RENEWAL_INFO_ANSWER, asking).await;
        match answer.unwrap_or_else(|late| Err(late.into())) {
            Ok(start_s) => self.advice = start_s.map(|start_s| (pair, start_s)),
            Err(error) => tracing::info!(directory, %error, "cannot get renewal information from the ACME authority"),
        }
    }

    async fn back_off(&self, error: &OrderError, client: Option<Client>) {
        let retry_after = client.as_ref().and_then(Client::retry_after);
        let (certificate, asked) = (self.offered_as(), retry_after.unwrap_or_default());
        let pause = match retry_after.is_none() && client.is_some_and(|it| !it.was_answered()) {
            true => self.peers.postpone(&certificate),
            false => self.peers.back_off(&certificate, asked),
        };
        let retry_s = pause.as_secs();
        if error.is_refusal() || retry_after.is_some() {
            self.peers.report_refusal(&certificate, asked).await;
        }
        let (directory, portal) = (&self.order.acme.directory, self.portal.as_deref());
        tracing::warn!(directory, portal, %error, retry_s, "cannot get a certificate by ACME");
        self.store
            .failures
            .write()
            .insert(self.portal.clone(), error.to_string());
    }

    fn offered_as(&self) -> String {
        let directory = &self.order.acme.directory;
        self.portal
            .as_ref()
            .map_or(directory.clone(), |host| format!("{directory}#{host}"))
    }

    fn suffices(&self, pair: &Pair) -> bool {
        let is_recalled =
            |(advised, start_s): &(Pair, i64)| advised.signer.cert == pair.signer.cert && *start_s <= now_s();
        let is_due = pair.is_due(now_s()) || self.advice.as_ref().is_some_and(is_recalled);
        !is_due && self.order.names.iter().all(|name| pair.has_name(name))
    }

    /// Takes another node's certificate, if one will do.
    async fn adopt(&self) -> bool {
        for bundle in self.peers.offers(&self.offered_as()).await {
            if let Some(pair) = Pair::from_pem(&bundle, &bundle).ok().filter(|pair| self.suffices(pair)) {
                self.keep(pair, bundle).await;
                return true;
            }
        }
        false
    }

    /// An error comes with the client, which knows what the authority has answered.
    #[expect(clippy::result_large_err, reason = "renewals are rare")]
    async fn renew(&self) -> Result<(), (OrderError, Option<Client>)> {
        let client = self.order.client().map_err(|error| (error, None))?;
        let ordering = async {
            let bundle = timeout(limits::ORDER, self.order.place(&client, &self.peers)).await??;
            let pair = Pair::from_pem(&bundle, &bundle)?;
            self.keep(pair, bundle).await;
            Ok::<_, OrderError>(())
        };
        ordering.await.map_err(|error| (error, Some(client)))
    }

    async fn keep(&self, pair: Pair, bundle: Bundle) {
        if let Err(error) = save(&self.file, &bundle).await {
            tracing::warn!(%error, "cannot save the certificate from ACME; it will be lost when the node restarts");
        }
        self.serve(pair, bundle);
    }

    fn serve(&self, pair: Pair, bundle: Bundle) {
        tracing::info!(certificate = %pair.leaf.message(), "HTTPS uses a certificate from ACME");
        self.store.ordered.write().insert(self.portal.clone(), pair);
        self.store.failures.write().remove(&self.portal);
        self.peers.offer(&self.offered_as(), bundle);
    }
}
