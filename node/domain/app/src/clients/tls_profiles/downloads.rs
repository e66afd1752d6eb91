//! Downloads the revocation lists of TLS profiles on a schedule. Only the leader does, and the log carries the result.
//!
//! A list is trusted for its signature alone, so the transport may be plain HTTP. Anyone on the path could return an
//! earlier list, which is why an older edition never replaces a stored one. A delta list that a complete list
//! names is downloaded after it, and stored under the URL of the complete list.
//!
//! Caveat: the schedule is not replicated. A new leader, and any change to a profile, start with a download.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use quorate_core::command::{NoteCrlDownload, StoreSerials};
use quorate_core::{
    Command, CrlHeader, CrlUrl, Level, Outcome, Revision, SerialBlock, TlsProfile, TlsProfileId, TlsProfileSettings,
};
use quorate_message::{Message, msg};
use quorate_pacing::ServiceKind;
use quorate_tls_profile::{RevocationList, now_s, overdue_s, read_downloaded_lists};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, timeout_at};

use super::{deltas, newest_lists};
use crate::cluster::jobs;
use crate::{Replica, Role, limits, propose_until_known, run_blocking};

/// Port for the URLs of revocation lists.
#[async_trait]
pub trait ListDownloads: Send + Sync + 'static {
    /// Stops after the first bytes beyond [`limits::CRL_FILE_BYTES`].
    async fn download(&self, url: &str, profile: &TlsProfileSettings) -> Result<Vec<u8>, String>;
}

/// The latest download from a URL.
struct Attempt {
    /// A change to either is followed by a download.
    basis: (Revision, Level),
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
            let basis = (profile.revision, state.level());
            let mut attempt = previous.remove(&key);
            if tasks.len() < limits::CRL_DOWNLOADS && attempt.as_ref().is_none_or(|it| it.is_over(basis, profile, url))
            {
                let refresh = refresh(replica.clone(), downloads.clone(), profile.clone(), url.clone());
                attempt = Some(Attempt {
                    basis,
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
    fn is_over(&self, basis: (Revision, Level), profile: &TlsProfile, url: &CrlUrl) -> bool {
        self.task.is_finished() && (self.basis != basis || Instant::now() >= self.next_at(profile, url))
    }

    fn next_at(&self, profile: &TlsProfile, url: &CrlUrl) -> Instant {
        let mut pause = Duration::from_secs(profile.crl_interval_s().into());
        if url.problem.is_some() || url.lists.iter().any(|list| overdue_s(list, true) <= now_s()) {
            pause = pause.min(limits::CRL_RETRY);
        }
        self.started + pause
    }
}

/// Downloads and verifies lists for a profile. Each error continues a sentence that starts with the URL.
pub(crate) struct Download<'a> {
    pub(crate) port: &'a dyn ListDownloads,
    pub(crate) profile: &'a TlsProfileSettings,
    pub(crate) level: Level,
    pub(crate) deadline: Instant,
}

impl Download<'_> {
    pub(crate) async fn lists(&self, url: &str) -> Result<Vec<RevocationList>, Message> {
        let file = timeout_at(self.deadline, self.port.download(url, self.profile)).await;
        let file = file.unwrap_or_else(|_| Err("timed out".to_owned()));
        let file = file.map_err(msg::cannot_be_downloaded)?;
        if file.len() > limits::CRL_FILE_BYTES {
            return Err(msg::is_larger_than(limits::CRL_FILE_BYTES));
        }
        let ca_pem = self.profile.peer_ca_pem.clone().unwrap_or_default();
        let lists = run_blocking(move || read_downloaded_lists(&file, &ca_pem)).await;
        let lists = lists.map_err(msg::cannot_be_read)?;
        let mut lists = lists.map_err(|why| why.hint.into_iter().fold(why.problem, msg::with_hint))?;
        deltas::fit_to_level(&mut lists, self.level)?;
        for RevocationList { header, .. } in &lists {
            // It would count as newer than all lists until that date.
            if header.issued_s > now_s() + limits::CRL_CLOCK_SKEW_S {
                return Err(msg::has_future_revocation_list(&header.issuer));
            }
            // An expired delta list still revokes.
            if header.expires_s <= now_s() && !header.is_delta() {
                return Err(msg::has_expired_revocation_list(&header.issuer));
            }
        }
        Ok(lists)
    }

    /// The delta lists that these lists name, and why one is missing. The complete lists are usable without them.
    pub(crate) async fn deltas(&self, lists: &[RevocationList]) -> (Vec<RevocationList>, Option<Message>) {
        let (mut found, mut problem) = (Vec::new(), None);
        for list in lists {
            if self.has_delta_url(&list.header) || lists.iter().any(|it| it.header.continues(&list.header)) {
                continue;
            }
            let mut failure = None;
            for url in &list.delta_urls {
                match self.delta(url, &list.header).await {
                    Ok(delta) => {
                        found.push(delta);
                        failure = None;
                        break;
                    }
                    Err(why) => failure = Some(msg::names_unusable_delta_list(url, why)),
                }
            }
            problem = problem.or(failure);
        }
        (found, problem)
    }

    async fn delta(&self, url: &str, complete: &CrlHeader) -> Result<RevocationList, Message> {
        let mut lists = self.lists(url).await?.into_iter();
        let delta = lists.find(|it| it.header.continues(complete));
        delta.ok_or_else(msg::has_no_matching_delta_list)
    }

    /// Whether an administrator has given the delta list a URL, which then replaces those in the complete list.
    fn has_delta_url(&self, complete: &CrlHeader) -> bool {
        let urls = self.profile.crl_urls.iter();
        let of_deltas = urls.filter(|url| url.lists.iter().all(CrlHeader::is_delta));
        of_deltas
            .flat_map(|url| &url.lists)
            .any(|it| it.has_same_scope(complete))
    }
}

/// The commands that must precede one that refers to this list.
pub(crate) fn block_commands(list: &RevocationList) -> impl Iterator<Item = Command> + '_ {
    let blocks = list.blocks.iter().map(|block| SerialBlock::clone(block));
    blocks.map(|block| Command::StoreSerials(StoreSerials { block }))
}

async fn refresh(replica: Arc<dyn Replica>, downloads: Arc<dyn ListDownloads>, profile: Arc<TlsProfile>, url: CrlUrl) {
    let download = Download {
        port: &*downloads,
        profile: &profile.settings,
        level: replica.state().level(),
        deadline: Instant::now() + limits::CRL_DOWNLOAD_DEADLINE,
    };
    let downloaded = new_lists(&download, &url).await;
    let (lists, problem) = downloaded.unwrap_or_else(|problem| (Vec::new(), Some(problem)));
    if let Err(problem) = store(&*replica, &profile, &url, &lists, problem).await {
        // After a failure, the next attempt finds the same difference.
        let _ = store(&*replica, &profile, &url, &[], Some(problem)).await;
    }
}

/// The lists that the URL lacks, and the problem with a delta list.
async fn new_lists(download: &Download<'_>, url: &CrlUrl) -> Result<(Vec<RevocationList>, Option<Message>), Message> {
    let mut lists = download.lists(&url.url).await?;
    check_not_older(url, &lists)?;
    if lists.iter().any(|list| list.header.is_delta()) {
        let before = newest_lists(download.profile);
        let after = before.iter().chain(lists.iter().map(|list| &list.header));
        deltas::check_change(&before, &Vec::from_iter(after.cloned()))?;
    }
    let (named, problem) = download.deltas(&lists).await;
    let problem = problem.or(check_not_older(url, &named).err());
    lists.extend(named);
    lists.retain(|list| url.lacks(&list.header));
    Ok((lists, problem))
}

fn check_not_older(url: &CrlUrl, lists: &[RevocationList]) -> Result<(), Message> {
    let is_older = |list: &&RevocationList| url.lists.iter().any(|stored| stored.replaces(&list.header));
    match lists.iter().find(is_older) {
        Some(list) => Err(msg::has_older_revocation_list(&list.header.issuer)),
        None => Ok(()),
    }
}

/// Proposes the result of a download, unless that would change nothing.
async fn store(
    replica: &dyn Replica,
    profile: &TlsProfile,
    url: &CrlUrl,
    lists: &[RevocationList],
    problem: Option<Message>,
) -> Result<(), Message> {
    let mut after = url.clone();
    after.store(lists.iter().map(|list| &list.header), now_s());
    after.problem = problem.map(|it| it.truncated(limits::CRL_PROBLEM_TEXT_BYTES));
    if let Some(problem) = &after.problem {
        tracing::warn!(profile = &*profile.name, url = &*url.url, %problem, "cannot refresh a revocation list");
    }
    if after == *url {
        return Ok(());
    }
    let is_refreshed = !lists.is_empty() || after.problem.is_none();
    let mut commands = Vec::from_iter(lists.iter().flat_map(block_commands));
    commands.push(note(profile, url, lists, after.problem));
    for command in commands {
        propose(replica, command).await?;
    }
    if is_refreshed {
        tracing::info!(profile = &*profile.name, url = &*url.url, "refreshed a revocation list");
    }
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
