//! Reads and downloads the files of address sources, and keeps a node's copies in its data directory.

mod unpack;

use std::collections::BTreeSet;
use std::fs::{self, DirBuilder, File};
use std::io::{self, Read, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_app::{AddressFiles, limits};
use quorate_core::{AddressSourceId, AddressSourceSettings};
use quorate_message::{Message, msg};
use quorate_outbound::{Server, ServiceKind, plain};
use quorate_seal::KeyRing;
use rustix::fs::statvfs;

use crate::{
    download::{Unanswered, download},
    peers::https_client,
    proxy::open_proxy,
};

/// A folder with one file for each source, named after its ID.
pub struct AddressFolder {
    pub path: PathBuf,
    pub keys: Arc<KeyRing>,
    /// Bytes that saving a copy must leave free. A node whose disk is full stops answering logins.
    pub reserve_bytes: u64,
    /// The names of the sources whose server has not answered the last download.
    pub unanswered: Mutex<BTreeSet<Box<str>>>,
}

#[async_trait]
impl AddressFiles for AddressFolder {
    async fn download(&self, url: &str, source: &AddressSourceSettings) -> Result<Vec<u8>, Message> {
        self.unanswered.lock().remove(&source.name);
        let client = https_client(
            source.ca_pem.as_deref(),
            open_proxy(&self.keys, source.proxy.as_ref()),
            limits::ADDRESS_SERVER_SILENCE,
        );
        let client = client.map_err(msg::address_data_not_downloaded)?;
        let server = Server::new(
            ServiceKind::AddressSource,
            source.url.as_ref().map_or("", |it| &it.host),
        );
        let content = download(&client, &server, url, limits::ADDRESS_FILE_BYTES).await;
        if content.as_ref().is_err_and(|error| error.is::<Unanswered>()) {
            self.unanswered.lock().insert(source.name.clone());
        }
        within_limit(content.map_err(msg::address_data_not_downloaded)?)
    }

    fn was_unanswered(&self, source: &AddressSourceSettings) -> bool {
        source.url.is_some() && self.unanswered.lock().contains(&source.name)
    }

    fn read(&self, file: &str) -> Result<Vec<u8>, Message> {
        within_limit(read(file).map_err(|error| msg::address_data_unreadable(plain(&error)))?)
    }

    fn modified_ms(&self, file: &str) -> Option<u64> {
        let modified = fs::metadata(file).ok()?.modified().ok()?;
        modified.duration_since(UNIX_EPOCH).ok()?.as_millis().try_into().ok()
    }

    fn unpack(&self, content: Vec<u8>) -> Result<Vec<u8>, Message> {
        unpack::unpack(content, limits::ADDRESS_FILE_BYTES)
    }

    fn saved(&self) -> Vec<AddressSourceId> {
        let files = fs::read_dir(&self.path).into_iter().flatten().flatten();
        files.filter_map(|it| it.file_name().to_str()?.parse().ok()).collect()
    }

    fn load(&self, id: AddressSourceId) -> Option<Vec<u8>> {
        fs::read(self.file(id)).ok()
    }

    fn save(&self, id: AddressSourceId, parts: &[&[u8]]) -> Result<(), Message> {
        self.write(id, parts).map_err(|error| {
            let _ = fs::remove_file(self.unfinished(id));
            msg::address_data_not_saved(plain(&error))
        })
    }

    fn remove(&self, id: AddressSourceId) {
        // A file that stays is loaded at the next start, and removed then.
        let _ = fs::remove_file(self.file(id));
        let _ = fs::remove_file(self.unfinished(id));
    }
}

impl AddressFolder {
    fn file(&self, id: AddressSourceId) -> PathBuf {
        self.path.join(id.to_string())
    }

    fn unfinished(&self, id: AddressSourceId) -> PathBuf {
        self.file(id).with_extension("tmp")
    }

    fn write(&self, id: AddressSourceId, parts: &[&[u8]]) -> io::Result<()> {
        DirBuilder::new().recursive(true).mode(0o700).create(&self.path)?;
        let bytes: u64 = parts.iter().map(|part| part.len() as u64).sum();
        let disk = statvfs(&self.path)?;
        if disk.f_bavail.saturating_mul(disk.f_frsize) < self.reserve_bytes + bytes {
            return Err(io::ErrorKind::StorageFull.into());
        }
        let mut file = File::create(self.unfinished(id))?;
        parts.iter().try_for_each(|part| file.write_all(part))?;
        file.sync_all()?;
        fs::rename(self.unfinished(id), self.file(id))?;
        File::open(&self.path)?.sync_all()
    }
}

/// Stops after the first byte beyond the limit.
fn read(file: &str) -> io::Result<Vec<u8>> {
    // Opening a pipe could block forever.
    if !fs::metadata(file)?.is_file() {
        return Err(io::Error::other("not a regular file"));
    }
    let mut content = Vec::new();
    (File::open(file)?.take(limits::ADDRESS_FILE_BYTES as u64 + 1)).read_to_end(&mut content)?;
    Ok(content)
}

fn within_limit(content: Vec<u8>) -> Result<Vec<u8>, Message> {
    match content.len() <= limits::ADDRESS_FILE_BYTES {
        true => Ok(content),
        false => Err(msg::address_data_too_large(limits::ADDRESS_FILE_BYTES >> 20)),
    }
}
