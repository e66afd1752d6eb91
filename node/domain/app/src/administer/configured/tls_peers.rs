//! The CAs that a TLS profile trusts, and their revocation lists.
//!
//! A new URL is downloaded before the profile is saved. Otherwise a wrong URL would reject every certificate.

use quorate_core::{Configured, CrlHeader, CrlUrl, Level, TlsProfileId, TlsProfileSettings, limits as core_limits};
use quorate_message::{FieldError, Message, msg};
use quorate_tls_profile::{Certificate, RevocationList, read_authorities, read_revocation_lists, signer_of};
use tokio::time::Instant;

use super::tls_profiles::invalid;
use super::{ConfiguredObjects, Edit, TlsFiles};
use crate::clients::tls_profiles::{Download, block_commands, deltas, newest_lists};
use crate::limits;

/// Is shown instead of lists that are too large to be stored as PEM. A request that sends it back keeps them.
pub const LARGE_LISTS: &str = "(too large to show; leave this line to keep the stored lists)";

impl ConfiguredObjects {
    pub(super) async fn set_peers(
        &self,
        edit: &mut Edit<TlsProfileId>,
        files: TlsFiles<'_>,
    ) -> Result<(), Vec<FieldError>> {
        let (before, level) = (newest_lists(&edit.draft.settings), self.submitter.state().level());
        if let Some(text) = files.peer_ca_pem {
            let cas = (!text.is_empty()).then(|| read_authorities(text));
            edit.draft.settings.peer_ca_pem = cas.transpose().map_err(invalid("peer_ca_pem"))?.map(Into::into);
            if text.is_empty() {
                edit.draft.settings.crl_urls.clear();
            }
        }
        let is_kept = |text: &str| text.trim() == LARGE_LISTS && !edit.draft.settings.large_crls.is_empty();
        let upload = files.crl_pem.filter(|text| !is_kept(text));
        set_uploads(edit, upload, level, self.now_s()).await?;
        self.set_urls(edit, files).await?;
        let is_upload = upload.is_some_and(|text| !text.is_empty()) || files.crl_urls.is_none();
        let field = if is_upload { "crl_pem" } else { "crl_urls" };
        let checked = deltas::check_change(&before, &newest_lists(&edit.draft.settings));
        checked.map_err(|problem| vec![FieldError::new(field, problem, None)])
    }

    async fn set_urls(&self, edit: &mut Edit<TlsProfileId>, files: TlsFiles<'_>) -> Result<(), Vec<FieldError>> {
        let stored = std::mem::take(&mut edit.draft.settings.crl_urls);
        let urls = match files.crl_urls {
            Some(urls) => Vec::from_iter(urls.iter().map(|url| url.trim())),
            None => Vec::from_iter(stored.iter().map(|it| &*it.url)),
        };
        let refuse = |problem, hint| vec![FieldError::new("crl_urls", problem, hint)];
        if urls.len() > core_limits::CRLS {
            return Err(refuse(msg::has_more_entries_than(core_limits::CRLS), None));
        }
        if !urls.iter().all(|url| CrlUrl::is_valid(url)) {
            return Err(refuse(msg::is_invalid(), Some(msg::use_revocation_list_url())));
        }
        let (signers, deadline) = (
            signers(&edit.draft.settings),
            Instant::now() + limits::CRL_FIRST_DOWNLOADS,
        );
        let mut added = Vec::new();
        for url in urls {
            if edit.draft.settings.crl_urls.iter().any(|it| *it.url == *url) {
                continue;
            }
            let mut entry = stored.iter().find(|it| *it.url == *url).cloned().unwrap_or_default();
            entry.url = url.into();
            entry.lists.retain(|list| signers.contains(&list.signer));
            if entry.lists.is_empty() {
                let unusable = |problem| refuse(msg::has_unusable_list_url(url, problem), None);
                let download = self.download(edit, files, deadline).map_err(unusable)?;
                let lists = download.lists(url).await.map_err(unusable)?;
                entry.lists = store_blocks(edit, lists.clone());
                added.push((edit.draft.settings.crl_urls.len(), lists));
            }
            edit.draft.settings.crl_urls.push(entry);
        }
        // Delta lists come last, so that they do not use up the time. If one fails, the leader's download reports why.
        for (place, lists) in added {
            let download = self.download(edit, files, deadline).map_err(|why| refuse(why, None))?;
            let (named, _) = download.deltas(&lists).await;
            let headers = store_blocks(edit, named);
            edit.draft.settings.crl_urls[place].lists.extend(headers);
        }
        Ok(())
    }

    fn download<'a>(
        &self,
        edit: &'a Edit<TlsProfileId>,
        files: TlsFiles<'a>,
        deadline: Instant,
    ) -> Result<Download<'a>, Message> {
        // The log checks this too, but only after the node has connected to an address of the caller's choice.
        let permitted = edit.actor.permit(&self.submitter.state(), TlsProfileId::PERMISSION);
        permitted.map_err(msg::cannot_be_downloaded)?;
        let port = files
            .downloads
            .ok_or_else(|| msg::cannot_be_downloaded("this node downloads nothing"))?;
        Ok(Download {
            port,
            profile: &edit.draft.settings,
            level: self.submitter.state().level(),
            deadline,
        })
    }
}

/// Stored lists are checked too, because their CA may have been removed.
async fn set_uploads(
    edit: &mut Edit<TlsProfileId>,
    upload: Option<&str>,
    level: Level,
    now_s: u64,
) -> Result<(), Vec<FieldError>> {
    let settings = &mut edit.draft.settings;
    let ca_pem = settings.peer_ca_pem.clone().unwrap_or_default();
    let stored = settings.crl_pem.take().unwrap_or_default();
    let mut known = match upload {
        Some(_) => std::mem::take(&mut settings.large_crls),
        None => Vec::new(),
    };
    let signers = signers(settings);
    if let Some(list) = settings.large_crls.iter().find(|it| !signers.contains(&it.signer)) {
        return Err(invalid("crl_pem")(
            msg::has_foreign_revocation_list(&list.issuer).into(),
        ));
    }
    let text = upload.unwrap_or(&stored).to_owned();
    if text.is_empty() {
        return Ok(());
    }
    known.extend(RevocationList::all_in(&stored, &ca_pem).into_iter().map(|it| it.header));
    let read = crate::run_blocking(move || read_revocation_lists(&text, &ca_pem)).await;
    let read = read.unwrap_or_else(|error| Err(msg::cannot_be_read(error).into()));
    let (mut lists, pem) = read.map_err(invalid("crl_pem"))?;
    let is_known = |list: &CrlHeader| {
        known
            .iter()
            .any(|it| it.is_same_list(list) && it.edition() == list.edition())
    };
    let mut headers = lists.iter().map(|list| &list.header).filter(|list| !list.is_delta());
    if let Some(list) = headers.find(|list| list.expires_s <= now_s && !is_known(list)) {
        return Err(invalid("crl_pem")(
            msg::has_expired_revocation_list(&list.issuer).into(),
        ));
    }
    deltas::fit_to_level(&mut lists, level).map_err(|problem| invalid("crl_pem")(problem.into()))?;
    if pem.len() <= core_limits::CRL_PEM_BYTES {
        settings.crl_pem = Some(pem.into());
    } else {
        edit.draft.settings.large_crls = store_blocks(edit, lists);
    }
    Ok(())
}

/// Has the serial numbers stored when the edit is saved, and returns the rest.
fn store_blocks(edit: &mut Edit<TlsProfileId>, lists: Vec<RevocationList>) -> Vec<CrlHeader> {
    edit.preparations.extend(lists.iter().flat_map(block_commands));
    lists.into_iter().map(|list| list.header).collect()
}

fn signers(settings: &TlsProfileSettings) -> Vec<[u8; 32]> {
    let cas = Certificate::all_in(settings.peer_ca_pem.as_deref().unwrap_or_default());
    cas.iter().filter_map(|ca| signer_of(&ca.der)).collect()
}
