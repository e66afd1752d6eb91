//! The secure channels to the controllers of a domain: one for each, opened on first use.
//!
//! Netlogon has its own bulkhead and its own record of each controller's health, so that a blocked RPC port or a wrong
//! computer password does not affect logins that only need LDAP.
//!
//! Caveat: a channel carries one logon at a time.

use std::{collections::HashMap, net::SocketAddr, sync::Arc};

use quorate_chap::{MsChapV2, Success};
use quorate_netlogon::{Account, Channel, Error, Rejection, User};
use quorate_outbound::LoginResult;
use tokio::{
    sync::Mutex,
    time::{Instant, timeout_at},
};

use crate::{
    attempt::{Attempt, Endpoints},
    clock,
    connection::Query,
    controller::{ControllerStatus, Health},
    directory::Denied,
    failure::Failure,
    limits::IDLE_MAX,
    settings::Controller,
    transport,
};

/// The attribute of the root DSE with the controller's own name.
const HOST_NAME: &str = "dnsHostName";

pub(crate) struct Netlogon {
    pub(crate) endpoints: Endpoints,
    pub(crate) account: Account,
    /// Decides when that account may log in. Each node has its own.
    logins: Arc<quorate_outbound::Account>,
    mapper_port: u16,
    /// Each with the time of its last use. A channel is taken out during a call, so a cancelled call closes it.
    channels: HashMap<Controller, Mutex<Option<(Channel, Instant)>>>,
}

impl Netlogon {
    pub(crate) fn new(ldap: &Endpoints, account: Account, mapper_port: u16) -> Self {
        Self {
            endpoints: ldap.for_protocol("Netlogon"),
            account,
            logins: Arc::default(),
            mapper_port,
            channels: ldap
                .all()
                .iter()
                .map(|one| (one.at.clone(), Mutex::default()))
                .collect(),
        }
    }

    /// Has one controller check a response.
    pub(crate) async fn check_at(
        &self,
        attempt: Attempt,
        user: &User,
        response: &MsChapV2,
    ) -> Result<Result<Success, Denied>, Failure> {
        let mut slot = self.channels[attempt.controller()].lock().await;
        let mut kept = slot.take().filter(|(_, used)| used.elapsed() < IDLE_MAX);
        loop {
            let (mut channel, is_new) = match kept.take() {
                Some((channel, _)) => (channel, false),
                None => (self.open(&attempt).await?, true),
            };
            match in_time(&attempt, channel.check(user, response)).await? {
                // The controller has restarted or has ended the session.
                Err(Error::Io(_) | Error::Fault(_) | Error::Account(_)) if !is_new => {}
                Err(error) => return Err(error.into()),
                Ok(verdict) => {
                    *slot = Some((channel, Instant::now()));
                    return Ok(verdict.map_err(denied));
                }
            }
        }
    }

    /// Replaces the channel to one controller, which tests the computer account.
    pub(crate) async fn reconnect(&self, attempt: &Attempt) -> Result<(), Failure> {
        let mut slot = self.channels[attempt.controller()].lock().await;
        *slot = Some((self.open(attempt).await?, Instant::now()));
        Ok(())
    }

    /// Lets the next logon or recheck try every controller.
    pub(crate) fn end_pauses(&self) {
        self.endpoints.end_pauses();
        for controller in self.channels.keys() {
            self.logins.record(&controller.to_string(), LoginResult::PassedTest);
        }
    }

    pub(crate) fn status(&self) -> Vec<ControllerStatus> {
        let mut all = self.endpoints.status();
        for one in &mut all {
            if let Health::Down { again_in, .. } = &mut one.health {
                *again_in = self.logins.pause_left(&one.controller.to_string()).max(*again_in);
            }
        }
        all
    }

    async fn open(&self, attempt: &Attempt) -> Result<Channel, Failure> {
        attempt.check_pause(&self.logins)?;
        let host_name = host_name(attempt).await?;
        let mapper = attempt.connect_to_port(self.mapper_port).await?;
        // A name can have several addresses, but the port and the session are valid for only one machine.
        let machine = mapper.peer_addr().map_err(Error::Io)?.ip();
        let port = in_time(attempt, quorate_netlogon::find_port(mapper)).await??;
        let address = [SocketAddr::new(machine, port)];
        let stream = transport::connect(&address, attempt.connect_deadline()).await?;
        let login = quorate_netlogon::negotiate(stream, &host_name, &self.account);
        let session = attempt
            .in_turn(&self.logins, async { Ok(in_time(attempt, login).await??) })
            .await?;
        let stream = transport::connect(&address, attempt.connect_deadline()).await?;
        Ok(in_time(attempt, Channel::open(stream, session, clock::now_s() as u32)).await??)
    }
}

/// Calls name the controller, which may not recognise the address or alias in the settings.
async fn host_name(attempt: &Attempt) -> Result<String, Failure> {
    let mut service = attempt.service().await?;
    let root = service.search(Query::entry("", &[HOST_NAME]), attempt.soon()).await?;
    let name = root.entries.first().and_then(|entry| entry.text(HOST_NAME));
    Ok(name.unwrap_or(&attempt.controller().host).to_owned())
}

async fn in_time<T>(attempt: &Attempt, call: impl Future<Output = T>) -> Result<T, Failure> {
    let begun = Instant::now();
    let done = timeout_at(attempt.soon(), call).await;
    done.map_err(|_| Failure::TimedOut(begun.elapsed()))
}

fn denied(rejection: Rejection) -> Denied {
    match rejection {
        Rejection::NoSuchUser => Denied::NotFound,
        Rejection::WrongPassword => Denied::WrongPassword,
        Rejection::Disabled => Denied::Disabled,
        Rejection::Locked => Denied::Locked,
        Rejection::Expired => Denied::Expired,
        Rejection::PasswordExpired => Denied::PasswordExpired,
        Rejection::MustChangePassword => Denied::MustChangePassword,
        Rejection::OutsideLogonHours => Denied::NotPermittedNow,
        Rejection::Restricted => Denied::NotPermittedHere,
    }
}
