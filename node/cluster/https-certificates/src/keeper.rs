//! Runs the tasks of the configured sources, and replaces them when the settings change.

use std::path::PathBuf;
use std::sync::Arc;

use quorate_app::Administrator;
use quorate_app::jobs::{self, Background, Job};
use quorate_member::certificates::Certificates;
use quorate_member::identity;
use quorate_member::witness::is_witness;
use tokio::task::JoinSet;

use crate::pair::Pair;
use crate::save::save;
use crate::settings::Settings;
use crate::store::{CertificateStore, Source};
use crate::{CurrentSettings, Deps, acme, files, limits, named, now_s};

pub struct Keeper {
    settings: Settings,
    store: Arc<CertificateStore>,
    certificates: Arc<Certificates>,
    administrator: Arc<Administrator>,
    /// A witness takes no part in ACME: it must not hold a key for the name under which users log in.
    peers: Option<Arc<acme::Peers>>,
    tasks: JoinSet<()>,
}

/// A copy of the uploaded chain, without its key, from which its expiry is monitored.
pub fn uploaded_file(settings: &Settings) -> PathBuf {
    identity::folder(&settings.data_dir).join("https-uploaded.pem")
}

impl Keeper {
    /// Every certificate that the node already has is in the store when this returns.
    pub fn start(settings: Settings, deps: &Deps<'_>, store: Arc<CertificateStore>) -> Keeper {
        let mut keeper = Keeper {
            peers: (!is_witness(&settings.data_dir)).then(|| acme::answer_peers(deps, &store)),
            settings,
            store,
            certificates: deps.certificates.clone(),
            administrator: deps.administrator.clone(),
            tasks: JoinSet::new(),
        };
        keeper.start_sources();
        keeper
    }

    pub async fn follow(mut self, current: CurrentSettings) {
        save_uploaded(&self.settings).await;
        loop {
            jobs::pause(limits::CHECK).await;
            // A node must not continue without renewals, so it has to see their panics.
            if let Some(Err(error)) = self.tasks.try_join_next()
                && let Ok(panic) = error.try_into_panic()
            {
                std::panic::resume_unwind(panic);
            }
            let settings = current();
            if settings != self.settings {
                self.tasks.shutdown().await;
                save_uploaded(&settings).await;
                self.settings = settings;
                self.start_sources();
            }
        }
    }

    fn start_sources(&mut self) {
        let (settings, store) = (&self.settings, &self.store);
        let fixed = match settings.acme {
            Some(_) => self.served_by_name(),
            None => Vec::from_iter(self.uploaded()),
        };
        *store.fixed.write() = fixed;
        store.ordered.write().clear();
        store.failures.write().clear();
        let mut background = Background::default();
        if let Some(own) = &settings.certificate {
            *store.source.write() = Source::Files;
            background.spawn(Job::HttpsCertificates, files::follow(own.clone(), store.clone()));
        } else {
            *store.source.write() = Source::ClusterCa;
            let (certificates, administrator) = (self.certificates.clone(), self.administrator.clone());
            background.spawn(
                Job::HttpsCertificates,
                named::keep(settings, certificates, administrator, store.clone()),
            );
        }
        if let Some(peers) = self.peers.clone() {
            acme::start(settings, &self.administrator, peers, store, &mut background);
        }
        self.tasks = background.into_tasks();
    }

    /// These stay in use until ACME delivers, so that a mistake in its settings does not lock browsers out.
    fn served_by_name(&self) -> Vec<Pair> {
        let mut pairs = Vec::from_iter(self.store.ordered.read().values().cloned());
        for earlier in self.store.fixed.read().iter().filter(|pair| pair.is_valid(now_s())) {
            if pairs.iter().all(|pair| pair.leaf.names != earlier.leaf.names) {
                pairs.push(earlier.clone());
            }
        }
        pairs
    }

    fn uploaded(&self) -> Option<Pair> {
        Pair::of_upload(self.settings.uploaded.as_ref()?)
            .inspect(|pair| tracing::info!(certificate = %pair.leaf.message(), "HTTPS uses the uploaded certificate"))
            .inspect_err(|error| tracing::error!(%error, "cannot use the uploaded HTTPS certificate"))
            .ok()
    }
}

async fn save_uploaded(settings: &Settings) {
    if let (Some(uploaded), None) = (&settings.uploaded, &settings.acme)
        && let Err(error) = save(&uploaded_file(settings), uploaded.chain_pem.as_bytes()).await
    {
        tracing::warn!(%error, "cannot save the uploaded certificate; its expiry is not monitored");
    }
}
