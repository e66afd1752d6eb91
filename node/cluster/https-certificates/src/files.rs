//! The operator's certificate, read again while the node runs. Contents are compared, not times of modification:
//! tools replace files, links and whole directories.

use std::sync::Arc;

use quorate_app::jobs;
use quorate_message::Message;
use tokio::task::spawn_blocking;

use crate::pair::Pair;
use crate::settings::OwnCertificate;
use crate::store::CertificateStore;
use crate::{limits, now_s};

/// Serves what the files hold, whenever that is usable.
pub async fn follow(files: OwnCertificate, store: Arc<CertificateStore>) {
    let mut told = None;
    loop {
        jobs::pause(limits::CHECK).await;
        let (files, store) = (files.clone(), store.clone());
        let Ok(reloaded) = spawn_blocking(move || reload(&files, &store)).await else {
            return;
        };
        let problem = reloaded.err();
        if let Some(why) = problem.as_ref().filter(|_| problem != told) {
            tracing::warn!(
                why,
                "cannot load the new HTTPS certificate; the previous one stays in use"
            );
        }
        told = problem.inspect(|why| jobs::fail(Message::verbatim(why)));
    }
}

fn reload(files: &OwnCertificate, store: &CertificateStore) -> Result<(), String> {
    let pair = Pair::read(&files.chain_file, &files.key_file).map_err(|error| error.to_string())?;
    if !pair.is_valid(now_s()) && store.usual.read().is_valid(now_s()) {
        return Err(format!(
            "{} has expired or is not valid yet",
            files.chain_file.display()
        ));
    }
    store.put(pair);
    Ok(())
}
