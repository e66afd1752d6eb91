//! Downloads the revocation lists of TLS profiles on a schedule. Only the leader does, and the log carries the result.
//!
//! A list is trusted for its signature alone, so the transport may be plain HTTP. Anyone on the path could return an
//! earlier list, which is why an older edition never replaces a stored one.
//!
//! Caveat: the schedule is not replicated. A new leader, and any change to a profile, start with a download.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use quorate_core::command::{NoteCrlDownload, StoreSerials};
use quorate_core::{Command, CrlUrl, Outcome, Revision, SerialBlock, TlsProfile, TlsProfileId, TlsProfileSettings};
use quorate_message::{Message, msg};
use quorate_tls_profile::{RevocationList, now_s, overdue_s, read_downloaded_lists};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, timeout_at};

use crate::cluster::jobs;
use crate::cluster::nodes::ServiceKind;
use crate::{Replica, Role, limits, propose_until_known, run_blocking};

/// Port for the URLs of revocation lists.
#[async_trait]
pub trait ListDownloads: Send + Sync + 'static {
    /// Stops after the first bytes beyond [`limits::CRL_FILE_BYTES`].
    async fn download(&self, url: &str, profile: &TlsProfileSettings) -> Result<Vec<u8>, String>;
}

/// The latest download from a URL.
struct Attempt {
    revision: Revision,
    started: Instant,
    task: AbortHandle,
}

/// While this node leads, keeps the lists of all enabled profiles current. Never returns.
pub async fn refresh_revocation_lists(replica: Arc<dyn Replica>, downloads: Arc<dyn ListDownloads>) {
    let mut attempts: HashMap<(TlsProfileId, Box<str>), Attempt> = HashMap::new();
    let mut tasks = JoinSet::new();
    loop {
        jobs::pause(limits::CRL_CHECK_INTERVAL).await;
        while tasks.try_join_next().is_some() {}
        let (state, mut previous) = (replica.state(), std::mem::take(&mut attempts));
        let profiles = state.tls_profiles().filter(|it| it.enabled);
        let mut urls = Vec::from_iter(profiles.flat_map(|it| it.crl_urls.iter().map(move |url| (it, url))));
        if urls.is_empty() || replica.status().role != Role::Leader {
            continue;
        }
        // The longest wait first, so that no URL is starved by the limit.
        urls.sort_by_cached_key(|(profile, url)| previous.get(&(profile.id, url.url.clone())).map(|it| it.started));
        for (profile, url) in urls {
            if let Some(problem) = url.problem.clone() {
                jobs::fail(msg::alert_revocation_list_not_refreshed(
                    &profile.name,
                    &url.url,
                    problem,
                ));
            }
            let key = (profile.id, url.url.clone());
            let mut attempt = previous.remove(&key);
            if tasks.len() < limits::CRL_DOWNLOADS && attempt.as_ref().is_none_or(|it| it.is_over(profile, url)) {
                let refresh = refresh(replica.clone(), downloads.clone(), profile.clone(), url.clone());
                attempt = Some(Attempt {
                    revision: profile.revision,
                    started: Instant::now(),
                    task: tasks.spawn(refresh),
                });
            }
            if let Some(attempt) = attempt {
                jobs::plan(ServiceKind::RevocationList, &url.url, attempt.next_at(profile, url));
                attempts.insert(key, attempt);
            }
        }
    }
}

impl Attempt {
    /// Whether it is time for the next one.
    fn is_over(&self, profile: &TlsProfile, url: &CrlUrl) -> bool {
        self.task.is_finished() && (self.revision != profile.revision || Instant::now() >= self.next_at(profile, url))
    }

    fn next_at(&self, profile: &TlsProfile, url: &CrlUrl) -> Instant {
        let mut pause = Duration::from_secs(profile.crl_interval_s().into());
        if url.problem.is_some() || url.lists.iter().any(|list| overdue_s(list) <= now_s()) {
            pause = pause.min(limits::CRL_RETRY);
        }
        self.started + pause
    }
}

/// Downloads and verifies the lists at a URL. The error continues a sentence that starts with the URL.
pub(crate) async fn download_lists(
    downloads: &dyn ListDownloads,
    url: &str,
    profile: &TlsProfileSettings,
    deadline: Instant,
) -> Result<Vec<RevocationList>, Message> {
    let file = timeout_at(deadline, downloads.download(url, profile)).await;
    let file = file.unwrap_or_else(|_| Err("timed out".to_owned()));
    let file = file.map_err(msg::cannot_be_downloaded)?;
    if file.len() > limits::CRL_FILE_BYTES {
        return Err(msg::is_larger_than(limits::CRL_FILE_BYTES));
    }
    let ca_pem = profile.peer_ca_pem.clone().unwrap_or_default();
    let lists = run_blocking(move || read_downloaded_lists(&file, &ca_pem)).await;
    let lists = lists.map_err(msg::cannot_be_read)?.map_err(|error| error.problem)?;
    // It would count as newer than all lists until that date.
    let is_early = |list: &&RevocationList| list.header.issued_s > now_s() + limits::CRL_CLOCK_SKEW_S;
    if let Some(list) = lists.iter().find(is_early) {
        return Err(msg::has_future_revocation_list(&list.header.issuer));
    }
    match lists.iter().find(|list| list.header.expires_s <= now_s()) {
        Some(list) => Err(msg::has_expired_revocation_list(&list.header.issuer)),
        None => Ok(lists),
    }
}

/// The commands that must precede one that refers to this list.
pub(crate) fn block_commands(list: &RevocationList) -> impl Iterator<Item = Command> + '_ {
    let blocks = list.blocks.iter().map(|block| SerialBlock::clone(block));
    blocks.map(|block| Command::StoreSerials(StoreSerials { block }))
}

async fn refresh(replica: Arc<dyn Replica>, downloads: Arc<dyn ListDownloads>, profile: Arc<TlsProfile>, url: CrlUrl) {
    let Err(problem) = update(&*replica, &*downloads, &profile, &url).await else {
        return;
    };
    let problem = problem.truncated(limits::CRL_PROBLEM_TEXT_BYTES);
    tracing::warn!(profile = &*profile.name, url = &*url.url, %problem, "cannot refresh a revocation list");
    if url.problem.as_ref() != Some(&problem) {
        // After a failure, the next attempt finds the same difference.
        let _ = propose(&*replica, note(&profile, &url, &[], Some(problem))).await;
    }
}

async fn update(
    replica: &dyn Replica,
    downloads: &dyn ListDownloads,
    profile: &TlsProfile,
    url: &CrlUrl,
) -> Result<(), Message> {
    let deadline = Instant::now() + limits::CRL_DOWNLOAD_DEADLINE;
    let mut lists = download_lists(downloads, &url.url, profile, deadline).await?;
    let is_older = |list: &&RevocationList| url.lists.iter().any(|stored| stored.replaces(&list.header));
    if let Some(list) = lists.iter().find(is_older) {
        return Err(msg::has_older_revocation_list(&list.header.issuer));
    }
    lists.retain(|list| url.lacks(&list.header));
    let mut after = url.clone();
    after.store(lists.iter().map(|list| &list.header), now_s());
    if after.lists == url.lists && url.problem.is_none() {
        return Ok(());
    }
    let mut commands = Vec::from_iter(lists.iter().flat_map(block_commands));
    commands.push(note(profile, url, &lists, None));
    for command in commands {
        propose(replica, command).await?;
    }
    tracing::info!(profile = &*profile.name, url = &*url.url, "refreshed a revocation list");
    Ok(())
}

fn note(profile: &TlsProfile, url: &CrlUrl, lists: &[RevocationList], problem: Option<Message>) -> Command {
    Command::NoteCrlDownload(NoteCrlDownload {
        profile: profile.id,
        url: url.url.clone(),
        lists: lists.iter().map(|list| list.header.clone()).collect(),
        problem,
    })
}

/// Waits until the command is applied here, so that the next attempt starts from its result.
async fn propose(replica: &dyn Replica, command: Command) -> Result<(), Message> {
    let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
    let proposed = propose_until_known(replica, &command, deadline).await;
    let proposed = proposed.map_err(msg::has_list_that_cannot_be_stored)?;
    let _ = replica.wait_applied(proposed.index, deadline).await;
    match proposed.outcome {
        Outcome::Refused(refusal) => Err(msg::has_list_that_cannot_be_stored(refusal)),
        _ => Ok(()),
    }
}
