//! Passes searches and compares to the directory, with the rights of the account that has bound.

use quorate_core::DirectoryId;
use quorate_directory::frame;
use quorate_outbound::BoxStream;
use tokio::time::{Instant, timeout};
use zeroize::Zeroizing;

use crate::metrics::Dropped;
use crate::wire::relayed::Relayed;
use crate::wire::request::Request;
use crate::wire::response::LdapResult;
use crate::wire::send;
use crate::{FrontEnd, limits};

/// One account's way to the directory. Most users never search, so it connects only when it is needed.
pub(crate) struct Relay {
    directory: DirectoryId,
    dn: String,
    password: Zeroizing<Vec<u8>>,
    /// Kept between requests, because the cookie of a paged search is valid only on its own connection.
    stream: Option<BoxStream>,
}

impl Relay {
    pub fn new(directory: DirectoryId, dn: &str, password: Zeroizing<Vec<u8>>) -> Self {
        Self {
            directory,
            dn: dn.to_owned(),
            password,
            stream: None,
        }
    }

    /// Opens a new connection and binds.
    pub async fn connect(&mut self, front: &FrontEnd) -> Result<(), LdapResult> {
        let (_, directory) = front.directory(self.directory)?;
        let bound = directory
            .connect_as(&self.dn, &self.password, Instant::now() + limits::DIRECTORY)
            .await;
        self.stream = Some(
            bound
                .map_err(|_| LdapResult::NO_DIRECTORY)?
                .ok_or(LdapResult::INVALID_CREDENTIALS)?,
        );
        Ok(())
    }

    /// Sends the entries to `application`, and returns the final response with its result code. A persistent search
    /// never ends, so `check_bind` is called for each response.
    pub async fn forward(
        &mut self,
        front: &FrontEnd,
        request: &Request<'_>,
        application: &mut BoxStream,
        check_bind: impl Fn() -> Result<(), Dropped>,
    ) -> Result<(u8, Vec<u8>), Dropped> {
        let mut next = match self.begin(front, request).await {
            // The password has changed. Trying it again for each search could lock the account.
            Err(LdapResult::INVALID_CREDENTIALS) => return Err(Dropped::Revoked),
            first => first.ok(),
        };
        while let Some(relayed) = next {
            check_bind()?;
            match relayed {
                Relayed::Entry(entry) => send(application, &entry).await?,
                Relayed::Withheld => {}
                Relayed::Done { code, response } => return Ok((code, response)),
            }
            next = self.receive(request).await;
        }
        self.stream = None;
        Ok((LdapResult::NO_DIRECTORY.code, LdapResult::NO_DIRECTORY.encode(request)))
    }

    /// Returns the first response. The directory may have closed a connection that was kept.
    async fn begin(&mut self, front: &FrontEnd, request: &Request<'_>) -> Result<Relayed, LdapResult> {
        front.directory(self.directory)?;
        if let Some(first) = self.ask(request).await {
            return Ok(first);
        }
        self.connect(front).await?;
        self.ask(request).await.ok_or(LdapResult::NO_DIRECTORY)
    }

    async fn ask(&mut self, request: &Request<'_>) -> Option<Relayed> {
        send(self.stream.as_mut()?, request.bytes).await.ok()?;
        self.receive(request).await
    }

    async fn receive(&mut self, request: &Request<'_>) -> Option<Relayed> {
        let message = timeout(
            limits::SEARCH_SILENCE,
            frame::read(self.stream.as_mut()?, limits::ENTRY_BYTES),
        )
        .await;
        Relayed::parse(&message.ok()?.ok()?, request).ok()
    }
}
