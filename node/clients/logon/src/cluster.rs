//! Enrolment, and requests with the credential that it yields.

use std::{collections::BTreeSet, fs};

use quorate_agent_api::{
    CheckedIn, Confidential, ENROL_PATH, Enrol, Enrolled, LOGINS_PATH, Login, LoginResult, Problem, ProblemKind,
    ca_fingerprint, parse_fingerprint,
};
use quorate_agent_client::{Authorities, Client, Pace, Trust, idempotency_key};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::offline::Profile;
use crate::store::Flag;
use crate::{Agent, Error, Event};

pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");
const FILE: &str = "enrolment";

#[derive(Serialize, Deserialize)]
struct Enrolment {
    credential: Confidential,
    /// The fingerprints of the cluster's CAs: first from the machine token, then from each check-in.
    pins: Vec<[u8; 32]>,
    /// The removed nodes that any check-in has named. A restored cluster no longer knows all of them.
    #[serde(default)]
    removed: BTreeSet<String>,
}

impl Agent {
    /// Exchanges a machine token for this machine's credential. Offline credentials of an earlier enrolment end.
    pub fn enrol(&self, token: &str) -> Result<(), Error> {
        // This fails early if the files cannot be written, before the token is used up.
        self.journal(|_| ())?;
        let (token, name) = (token.trim(), self.settings.computer.clone());
        let pins = Vec::from_iter(ca_fingerprint(token));
        // A new enrolment also repairs a machine that a stolen node has told to distrust the others.
        let removed = BTreeSet::new();
        let request = Enrol {
            name,
            version: VERSION.to_owned(),
            idempotency_key: idempotency_key()?,
        };
        let Enrolled {
            machine,
            client,
            credential,
        } = match post(
            &mut self.client(pins.clone(), removed.clone())?,
            ENROL_PATH,
            token,
            &request,
        ) {
            Err(Error::Revoked) => return Err(Error::InvalidToken),
            other => other?,
        };
        let store = self.store();
        for sid in store.list(Profile::PREFIX)? {
            store.update_or_reset(&Profile::file(&sid), |profile: &mut Profile| profile.credential = None)?;
        }
        store.update_or_reset(FILE, |stored| {
            *stored = Some(Enrolment {
                credential,
                pins,
                removed,
            })
        })?;
        self.platform.log(
            Event::Enrolled,
            &format!("Enrolled as machine {machine} of the client {client}."),
        );
        store.set(Flag::Revoked, false)
    }

    /// Whether the machine has a credential that is readable and not known to be revoked.
    pub fn is_enrolled(&self) -> bool {
        self.enrolment().is_ok() && !self.store().has(Flag::Revoked)
    }

    fn enrolment(&self) -> Result<Enrolment, Error> {
        self.store().read::<Option<_>>(FILE)?.ok_or(Error::NotEnrolled)
    }

    /// Follows a change of the cluster's CA, and stops trusting removed nodes.
    pub(crate) fn update_trust(&self, response: &CheckedIn) -> Result<(), Error> {
        let pins = Vec::from_iter(response.ca_fingerprints.iter().filter_map(|hex| parse_fingerprint(hex)));
        let (known, removed) = (self.enrolment()?, &response.removed_nodes);
        if pins.is_empty() || (pins == known.pins && removed.iter().all(|node| known.removed.contains(node))) {
            return Ok(());
        }
        self.store().update(FILE, |stored: &mut Option<Enrolment>| {
            if let Some(enrolment) = stored {
                enrolment.pins = pins;
                enrolment.removed.extend(removed.iter().cloned());
            }
        })
    }

    fn client(&self, pins: Vec<[u8; 32]>, removed: BTreeSet<String>) -> Result<Client, Error> {
        if self.settings.nodes.is_empty() {
            return Err(Error::Setting("Nodes", "it names no node".to_owned()));
        }
        let others = match &self.settings.ca_file {
            Some(path) => Some(read_authorities(path).map_err(|why| Error::Setting("CaFile", why))?),
            // Windows' store often holds the CA of a proxy, which could then approve logons.
            None => None,
        };
        let trust = Trust::PinnedAuthorities { pins, others, removed };
        Ok(Client::new(self.settings.nodes.clone(), trust, Pace::Staggered)?)
    }
}

fn read_authorities(path: &str) -> Result<Authorities, String> {
    let pem = fs::read(path).map_err(|error| format!("cannot read {path}: {error}"))?;
    Authorities::from_pem(&pem).map_err(|why| format!("{path} {why}"))
}

/// What decides on second factors: a [`Connection`], except in the tests of the state machine.
pub(crate) trait Verifier: Send {
    fn login(&mut self, agent: &Agent, login: &Login) -> Result<LoginResult, Error>;
}

/// A series of requests, each of which starts at the node that responded last.
#[derive(Default)]
pub(crate) struct Connection(Option<Client>);

impl Connection {
    pub fn post<T: DeserializeOwned>(&mut self, agent: &Agent, path: &str, body: &impl Serialize) -> Result<T, Error> {
        let enrolment = agent.enrolment()?;
        let client = match &mut self.0 {
            Some(client) => client,
            none => none.insert(agent.client(enrolment.pins, enrolment.removed)?),
        };
        let result = post(client, path, enrolment.credential.expose(), body);
        if matches!(result, Ok(_) | Err(Error::Revoked)) {
            agent.or_log(agent.store().set(Flag::Revoked, result.is_err()));
        }
        result
    }
}

impl Verifier for Connection {
    fn login(&mut self, agent: &Agent, login: &Login) -> Result<LoginResult, Error> {
        self.post(agent, LOGINS_PATH, login)
    }
}

fn post<T: DeserializeOwned>(client: &mut Client, path: &str, bearer: &str, body: &impl Serialize) -> Result<T, Error> {
    let response = client.post(path, Some(bearer), body).map_err(Error::Connection)?;
    let unreadable = |_| Error::Response(response.status, "the response cannot be read".to_owned());
    if response.status == 200 {
        return response.json().map_err(unreadable);
    }
    let problem: Problem = response.json().map_err(unreadable)?;
    Err(match problem.kind {
        ProblemKind::Unauthorized => Error::Revoked,
        ProblemKind::NoQuorum => Error::NoQuorum,
        _ => Error::Response(response.status, problem.title),
    })
}
