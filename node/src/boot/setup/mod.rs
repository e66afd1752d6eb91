//! Connects the first-start setup to the configuration, the listeners, and `init`, `join` and `restore`.

mod orders;

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

use data_encoding::HEXLOWER;
use quorate_app::jobs::Background;
use quorate_console::setup::{Installation, Machine, UninitialisedNode};
use quorate_member::SystemClock;
use quorate_member::identity::ca_file;
use quorate_raft::pki::fingerprint;
use quorate_seal::KeyRing;
use quorate_setup::{
    FirstNode, HandOver, Notes, SetupQueue, Waiting, announce_certificate, discard, is_new_cluster, is_vacant, limits,
};
use quorate_storage::DataDir;
use quorate_web::{Entrance, bind_tls};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use self::orders::carry_out;
use crate::boot::BootError;
use crate::boot::init::Seed;
use crate::boot::listeners::{Tls, listen};
use crate::boot::stack::Stack;
use crate::config::{Config, DEFAULT_FILE};

/// Returns at once unless the data directory is empty; otherwise calls `serving`, and returns when there is a node.
/// `None` if `stop` completes first.
///
/// # Errors
/// See [`BootError`].
pub async fn wait_for_node(
    config: &Config,
    stop: impl Future<Output = ()> + Unpin,
    serving: impl FnOnce(),
) -> Result<Option<HandOver>, BootError> {
    let data_dir = &config.node.data_dir;
    if !is_vacant(data_dir) {
        return Ok(Some(HandOver::default()));
    }
    let seed = Seed::draw(config)?;
    let (waiting, desk) = Waiting::new();
    let listeners = Listeners::start(config, &seed, desk).await?;
    serving();
    let hand_over = waiting
        .until_node(data_dir, stop, async |order| carry_out(config, &seed, order).await)
        .await;
    if hand_over.is_some() {
        listeners.release(config).await;
    }
    Ok(hand_over)
}

/// Continues the setup in the running node, if one is in progress. If its files cannot be used, the node runs without
/// it, because logins come first.
pub(super) fn resume(
    config: &Config,
    stack: &Stack,
    keys: Arc<KeyRing>,
    background: &mut Background,
) -> Option<Arc<dyn Machine>> {
    let node = first_node(config, stack, keys)
        .inspect_err(|error| tracing::warn!(%error, "cannot continue the setup; the node runs without it"))
        .ok()??;
    Some(node.resume(background))
}

fn first_node(config: &Config, stack: &Stack, keys: Arc<KeyRing>) -> Result<Option<FirstNode>, BootError> {
    let root = stack.data_dir.root();
    if !is_new_cluster(root) {
        discard(root)?;
        return Ok(None);
    }
    let config_file = config.file.as_deref().unwrap_or(Path::new(DEFAULT_FILE));
    let installation = Installation {
        uid: rustix::process::geteuid().as_raw(),
        config_file: config_file.display().to_string(),
        uses_cluster_ca: config.https.certificate.is_none() && config.acme.is_none(),
        ca_pem: std::fs::read_to_string(ca_file(root))?,
    };
    Ok(Some(FirstNode {
        notes: open_notes(config)?,
        replica: stack.replica.clone(),
        keys,
        installation,
    }))
}

struct Listeners {
    tasks: JoinSet<()>,
    stop: watch::Sender<bool>,
}

impl Listeners {
    async fn start(config: &Config, seed: &Seed, desk: SetupQueue) -> Result<Listeners, BootError> {
        let notes = open_notes(config)?;
        let vacant = UninitialisedNode {
            bundle: &quorate_ui_bundle::BUNDLE,
            gate: notes.clone(),
            founder: Box::new(desk),
            pages: Default::default(),
            clock: Arc::new(SystemClock),
        };
        let entrance = Entrance::before_node(vacant.router().merge(quorate_manual::router()));
        let (stop, stopping) = watch::channel(false);
        let tls = Tls::new(quorate_https::load(&config.https_settings(), &seed.who)?)?;
        let tasks = listen(config, entrance.clone(), entrance, tls, &stopping).await?;
        tracing::warn!(
            data_dir = %config.node.data_dir.display(),
            "this node is not set up yet and answers no logins; waiting for the setup, `quorate init`, \
             `quorate join` or `quorate restore`"
        );
        notes.announce();
        if config.https.certificate.is_none() {
            announce_certificate(&HEXLOWER.encode(&fingerprint(&seed.who.certificate_der)));
        }
        Ok(Listeners { tasks, stop })
    }

    /// Frees the ports for the node. Open connections still get their answers.
    async fn release(mut self, config: &Config) {
        self.stop.send_replace(true);
        self.tasks.detach_all();
        let freed = async {
            for address in addresses(config) {
                while bind_tls(*address).await.is_err() {
                    sleep(limits::LOOK).await;
                }
            }
        };
        // A port that stays in use is reported by the node.
        let _ = timeout(limits::HAND_OVER, freed).await;
    }
}

/// All addresses of HTTPS.
fn addresses(config: &Config) -> impl Iterator<Item = &SocketAddr> {
    config.console.listen.iter().chain(&config.https.listen)
}

fn open_notes(config: &Config) -> Result<Arc<Notes>, BootError> {
    let url = crate::boot::own_console(config).unwrap_or_default() + "/";
    let data_dir = &config.node.data_dir;
    let folder = DataDir::setup_in(data_dir);
    let notes = Notes::open(data_dir, url, Arc::new(SystemClock));
    notes.map(Arc::new).map_err(BootError::file("use", &folder))
}
