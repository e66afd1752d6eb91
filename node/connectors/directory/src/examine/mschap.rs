//! The steps that test MS-CHAPv2.

use std::sync::Arc;

use quorate_chap::{MsChapV2, NtHash};
use quorate_message::{Message, msg};
use tokio::time::{Instant, timeout_at};

use super::{Outcome, Step, Walk};
use crate::{
    attempt::Attempt,
    controller::Endpoint,
    directory::{Denied, Verifier},
    failure::Failure,
    nt_hash,
};

impl Walk<'_> {
    /// Tests the computer account and, with a name and a password that a bind has accepted, a response. Every
    /// controller is tested, because each has its own NTLM settings.
    pub(super) async fn mschap(&mut self, endpoint: &Arc<Endpoint>, login: Option<(&str, &str)>) -> Option<()> {
        let verifier = self.directory.mschap.as_ref()?;
        let attempt = self.directory.endpoints.test_attempt(endpoint, self.deadline);
        if let Verifier::Netlogon(netlogon) = verifier {
            let begun = Instant::now();
            let opened = self.in_time(netlogon.reconnect(&attempt)).await;
            let name = format!(r"{}\{}$", netlogon.account.domain, netlogon.account.computer);
            self.noted(Step::Netlogon, begun, opened, |()| {
                (Outcome::Passed, msg::logged_in_as(name))
            })?;
        }
        let Some((name, password)) = login else {
            self.skip(Step::MsChap, msg::step_needs_password());
            return None;
        };
        let begun = Instant::now();
        let result = self
            .in_time(self.logon(verifier, attempt, name, &response(password)))
            .await;
        self.noted(Step::MsChap, begun, result, Clone::clone).map(drop)
    }

    async fn logon(
        &self,
        verifier: &Verifier,
        attempt: Attempt,
        name: &str,
        response: &MsChapV2,
    ) -> Result<(Outcome, Message), Failure> {
        let mut service = attempt.service().await?;
        let hit = match self.directory.seek_for_mschap(&mut service, &attempt, name).await? {
            Ok(hit) => hit,
            Err(denied) => return Ok((Outcome::Failed, denied.message())),
        };
        let (verdict, why_wrong) = match verifier {
            Verifier::Netlogon(netlogon) => {
                let verdict = match hit.netlogon_user() {
                    Ok(user) => netlogon.check_at(attempt, &user, response).await?,
                    Err(denied) => Err(denied),
                };
                (verdict, msg::netlogon_refuses_mschap())
            }
            Verifier::NtHash { attribute } => (
                nt_hash::verify(&hit.entry, attribute, &hit.person, response),
                match nt_hash::read(&hit.entry, attribute) {
                    Some(_) => msg::nt_hash_is_outdated(attribute),
                    None => msg::attributes_missing(&hit.person.dn, attribute),
                },
            ),
        };
        let problem = match verdict {
            Ok(_) => return Ok((Outcome::Passed, msg::password_correct(&hit.person.dn))),
            Err(Denied::WrongPassword) => why_wrong,
            Err(Denied::NotFound) => msg::with_advice(msg::account_not_found(), msg::check_netbios_domain()),
            Err(denied) => denied.message(),
        };
        Ok((Outcome::Failed, problem))
    }

    async fn in_time<T>(&self, step: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
        let begun = Instant::now();
        let done = timeout_at(self.deadline, step).await;
        done.unwrap_or_else(|_| Err(Failure::TimedOut(begun.elapsed())))
    }
}

/// What a device would send. The challenges need not be random, because only the controller sees the response.
fn response(password: &str) -> MsChapV2 {
    let mut response = MsChapV2 {
        authenticator_challenge: [0; 16],
        peer_challenge: [0; 16],
        nt_response: [0; 24],
        user_name: Default::default(),
    };
    response.nt_response = NtHash::of(password).respond(response.challenge());
    response
}
