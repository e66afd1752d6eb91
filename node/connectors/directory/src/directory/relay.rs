//! What the LDAP front end needs: the person with a distinguished name, and connections with someone else's rights.

use quorate_address::dn;
use quorate_outbound::BoxStream;
use tokio::{io::AsyncWriteExt, time::Instant};
use zeroize::Zeroizing;

use super::{Directory, FindError, Unavailable};
use crate::{
    attempt::Attempt,
    clock,
    connection::{Connection, Query},
    failure::Failure,
    limits::MESSAGE_BYTES_MAX,
    person::Person,
    wire::{
        ber::{self, Malformed, Reader},
        frame,
    },
};

impl Directory {
    /// The distinguished name below which users are searched.
    pub fn base(&self) -> &str {
        &self.settings.base
    }

    /// Finds the person with this distinguished name, without groups.
    ///
    /// # Errors
    /// [`FindError::NotFound`] also if the entry's login name leads to another entry, or to none.
    pub async fn find_by_dn(&self, name: &str, deadline: Instant) -> Result<Person, FindError> {
        if !dn::is_valid(name) {
            return Err(FindError::NotFound);
        }
        let found = self
            .endpoints
            .run(deadline, |attempt| Box::pin(self.find_by_dn_at(attempt, name)));
        found.await?.ok_or(FindError::NotFound)
    }

    /// Reads the entries with these distinguished names, without groups, whatever the base and the filters. An entry
    /// that cannot be read or has no login name is `None`.
    ///
    /// # Errors
    /// [`Unavailable`].
    pub async fn read_all(&self, names: &[Box<str>], deadline: Instant) -> Result<Vec<Option<Person>>, Unavailable> {
        self.endpoints
            .run(deadline, |attempt| Box::pin(self.read_all_at(attempt, names)))
            .await
    }

    async fn read_all_at(&self, attempt: Attempt, names: &[Box<str>]) -> Result<Vec<Option<Person>>, Failure> {
        let (mut connection, mut all) = (attempt.service().await?, Vec::new());
        for name in names {
            all.push(self.read(&mut connection, &attempt, name).await?);
        }
        Ok(all)
    }

    async fn read(
        &self,
        connection: &mut Connection,
        attempt: &Attempt,
        name: &str,
    ) -> Result<Option<Person>, Failure> {
        let entries = match connection
            .search(Query::entry(name, &self.settings.wanted()), attempt.soon())
            .await
        {
            Ok(found) => found.entries,
            // An outsider has chosen the name, so its rejection says nothing about the controller.
            Err(Failure::NoBase { .. } | Failure::Referred(_) | Failure::Refused { .. }) => return Ok(None),
            Err(failure) => return Err(failure),
        };
        Ok(entries
            .first()
            .and_then(|entry| self.settings.person(entry, clock::now_s())))
    }

    async fn find_by_dn_at(&self, attempt: Attempt, name: &str) -> Result<Option<Person>, Failure> {
        let mut connection = attempt.service().await?;
        let Some(claimant) = self.read(&mut connection, &attempt, name).await? else {
            return Ok(None);
        };
        // A controller may return the base of a search as it was spelled in the request.
        let is_same = |person: &Person| dn::is_same(&person.dn, &claimant.dn) && person.unique_id == claimant.unique_id;
        match self.seek(&mut connection, &attempt, &claimant.name).await {
            Ok(found) => Ok(found.ok().map(|hit| hit.person).filter(is_same)),
            // The entry is on this controller, so no other server's answer could make it a user.
            Err(Failure::NotFoundSoFar(_)) => Ok(None),
            Err(failure) => Err(failure),
        }
    }

    /// Opens a connection for the caller alone, and binds as `name`. Returns `None` if the bind is rejected.
    ///
    /// # Errors
    /// [`Unavailable`].
    pub async fn connect_as(
        &self,
        name: &str,
        password: &[u8],
        deadline: Instant,
    ) -> Result<Option<BoxStream>, Unavailable> {
        if name.is_empty() || password.is_empty() {
            return Ok(None);
        }
        let request = bind_request(name, password);
        self.endpoints
            .run(deadline, |attempt| Box::pin(bind(attempt, &request)))
            .await
    }
}

async fn bind(attempt: Attempt, request: &[u8]) -> Result<Option<BoxStream>, Failure> {
    let mut stream = attempt.stream().await?;
    let closed = || Failure::Closed("there was no answer to a bind".to_owned());
    stream.write_all(request).await.map_err(|_| closed())?;
    stream.flush().await.map_err(|_| closed())?;
    let response = frame::read(&mut stream, MESSAGE_BYTES_MAX)
        .await
        .map_err(|_| closed())?;
    match result_code(&response).map_err(|malformed| Failure::Malformed(malformed.0))? {
        0 => Ok(Some(stream)),
        51 | 52 => Err(Failure::Closed("the controller is busy or unavailable".to_owned())),
        _ => Ok(None),
    }
}

/// A simple bind with message ID 1 (RFC 4511 §4.2).
fn bind_request(name: &str, password: &[u8]) -> Zeroizing<Vec<u8>> {
    let name = ber::encode(ber::OCTET_STRING, &[name.as_bytes()]);
    let password = Zeroizing::new(ber::encode(0x80, &[password]));
    let bind = Zeroizing::new(ber::encode(0x60, &[&[ber::INTEGER, 1, 3], &name, &password]));
    Zeroizing::new(ber::encode(ber::SEQUENCE, &[&[ber::INTEGER, 1, 1], &bind]))
}

fn result_code(response: &[u8]) -> Result<u32, Malformed> {
    const OTHER: &str = "the answer to a bind is something else";
    let mut message = Reader::new(response).expect(ber::SEQUENCE, OTHER)?.elements();
    message.expect(ber::INTEGER, OTHER)?;
    message
        .expect(0x61, OTHER)?
        .elements()
        .expect(ber::ENUMERATED, OTHER)?
        .number()
}
