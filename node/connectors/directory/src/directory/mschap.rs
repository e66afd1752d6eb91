//! Checks MS-CHAPv2 responses. The service account finds the entry, and the response is then checked for exactly that
//! entry: against its NT hash, or by Netlogon under its account name and SID.

use quorate_chap::{MsChapV2, NtHash, Success};
use quorate_netlogon::User;
use tokio::time::Instant;

use super::{
    AuthenticateError, Denied, Directory, Unavailable,
    find::{Hit, is_name},
    referral::Location,
};
use crate::{
    attempt::{Attempt, Endpoints},
    connection::Connection,
    failure::Failure,
    netlogon::Netlogon,
    nt_hash,
    person::Person,
    settings::MsChap,
};

const ACCOUNT_NAME: &str = "sAMAccountName";
const SID: &str = "objectSid";

/// What checks the responses.
pub(crate) enum Verifier {
    Netlogon(Box<Netlogon>),
    NtHash { attribute: String },
}

impl Verifier {
    pub(super) fn new(settings: MsChap, ldap: &Endpoints) -> Self {
        match settings {
            MsChap::Netlogon { account, mapper_port } => {
                Self::Netlogon(Netlogon::new(ldap, account, mapper_port).into())
            }
            MsChap::NtHash { attribute } => Self::NtHash { attribute },
        }
    }
}

impl Directory {
    /// Checks an MS-CHAPv2 response. Returns the person, with groups. An empty password is never accepted.
    ///
    /// # Errors
    /// [`AuthenticateError`].
    pub async fn check_mschap(
        &self,
        name: &str,
        response: &MsChapV2,
        deadline: Instant,
    ) -> Result<(Person, Success), AuthenticateError> {
        let verifier = self.mschap.as_ref().ok_or(Unavailable::NoMsChap)?;
        if !is_name(name) {
            return Err(Denied::NotFound.into());
        }
        if response.verify(&NtHash::of("")).is_some() {
            return Err(Denied::WrongPassword.into());
        }
        match verifier {
            Verifier::NtHash { attribute } => {
                let verify = |hit: &Hit| nt_hash::verify(&hit.entry, attribute, &hit.person, response);
                self.find_checked(name, &verify, deadline).await
            }
            Verifier::Netlogon(netlogon) => {
                let (person, user) = self.find_checked(name, &Hit::netlogon_user, deadline).await?;
                let logon = netlogon
                    .endpoints
                    .run(deadline, |at| Box::pin(netlogon.check_at(at, &user, response)));
                Ok((person, logon.await??))
            }
        }
    }

    pub(crate) fn netlogon(&self) -> Option<&Netlogon> {
        match self.mschap.as_ref()? {
            Verifier::Netlogon(netlogon) => Some(netlogon),
            Verifier::NtHash { .. } => None,
        }
    }

    /// Finds a person, and reads the groups if the entry passes the check.
    async fn find_checked<T: Send>(
        &self,
        name: &str,
        check: &(impl Fn(&Hit) -> Result<T, Denied> + Sync),
        deadline: Instant,
    ) -> Result<(Person, T), AuthenticateError> {
        let find_at = |attempt: Attempt| async move {
            let mut service = attempt.service().await?;
            let hit = self.seek_for_mschap(&mut service, &attempt, name).await?;
            Ok(match hit.and_then(|hit| Ok((check(&hit)?, hit))) {
                Ok((checked, hit)) => Ok((self.with_groups(hit, &mut service, &attempt).await?, checked)),
                Err(denied) => Err(denied),
            })
        };
        Ok(self.endpoints.run(deadline, |at| Box::pin(find_at(at))).await??)
    }

    /// Finds an entry with the attributes that the verifier needs. No other search requests an NT hash.
    pub(crate) async fn seek_for_mschap(
        &self,
        service: &mut Connection,
        attempt: &Attempt,
        name: &str,
    ) -> Result<Result<Hit, Denied>, Failure> {
        let also = match &self.mschap {
            Some(Verifier::NtHash { attribute }) => vec![attribute.as_str()],
            Some(Verifier::Netlogon(_)) | None => vec![ACCOUNT_NAME, SID],
        };
        let found = self
            .seek_by(service, attempt, &self.settings.filter_for(name), &also)
            .await?;
        Ok(found.map_err(|error| error.denied()))
    }
}

impl Hit {
    /// An entry that a referral led to is in another domain. A logon under its name would count as a failure of the
    /// user with the same name in this one.
    pub(crate) fn netlogon_user(&self) -> Result<User, Denied> {
        match (&self.location, self.entry.text(ACCOUNT_NAME), self.entry.bytes(SID)) {
            (Location::Here, Some(name), Some(sid)) => Ok(User {
                name: name.to_owned(),
                sid: sid.to_vec(),
            }),
            _ => Err(Denied::NotFound),
        }
    }
}
