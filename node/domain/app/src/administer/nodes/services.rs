//! An outside service as one node sees it, and the rule for when it is down.

use minicbor::{Decode, Encode};
use quorate_message::{Message, msg};
pub use quorate_pacing::ServiceKind;

use super::{Connection, Health};
use crate::detours::{Detour, Trouble};

/// A directory, a message gateway, a client's logout URL, or anything else that a node connects to.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Service {
    /// The label of a [`ServiceKind`], which may be one of a later release.
    #[n(0)]
    pub kind: String,
    #[n(1)]
    pub name: String,
    #[n(2)]
    pub servers: Vec<Connection>,
    /// Why it is down: a server fails, and no other can stand in for it.
    #[n(3)]
    pub outage: Option<Message>,
    /// Whether it is down, and its users have no other way to log in.
    #[n(4)]
    pub stops_logins: bool,
    /// The name of the peer that uses the service for this node. Releases up to 0.5 send none.
    #[n(5)]
    pub through: Option<String>,
}

impl Service {
    #[must_use]
    pub fn new(kind: ServiceKind, name: &str) -> Self {
        Self {
            kind: kind.into_str().to_owned(),
            name: name.to_owned(),
            servers: Vec::new(),
            outage: None,
            stops_logins: false,
            through: None,
        }
    }

    /// Adds servers that stand in for each other. They `are_vital` if logins fail without them.
    #[must_use]
    pub fn with(mut self, servers: Vec<Connection>, are_vital: bool) -> Self {
        let reason = |it: &Connection| match it.name == self.name {
            true => it.failure(),
            false => msg::with_detail(Message::verbatim(&it.name), it.failure()),
        };
        if servers.iter().all(|it| it.health == Health::Down) {
            let outage = servers.iter().map(reason).reduce(msg::several_failures);
            self.stops_logins |= are_vital && outage.is_some();
            self.outage = self.outage.or(outage);
        }
        self.servers.extend(servers);
        self
    }

    /// Adds that a peer does the work. No request takes the own route then, so the last probe shows what is wrong.
    pub fn note_detour(&mut self, detour: &Detour) {
        self.through = Some(detour.through.clone());
        self.stops_logins &= !detour.is_proven;
        if self
            .servers
            .iter()
            .any(|it| it.health == Health::Down || it.slow_ms.is_some())
        {
            return;
        }
        for server in &mut self.servers {
            match detour.trouble {
                Some(Trouble::Slow(time)) => server.slow_ms = Some(time.as_millis() as u64),
                Some(Trouble::Unreachable) => {
                    *server = Connection::new(
                        server.name.clone(),
                        true,
                        Some(msg::server_silent(detour.patience.as_secs())),
                    );
                }
                None => {}
            }
        }
    }

    /// None for a kind of a later release.
    #[must_use]
    pub fn kind(&self) -> Option<ServiceKind> {
        self.kind.parse().ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logins_stop_only_if_all_of_some_vital_servers_have_failed() {
        let untried = || Connection::new("a".into(), false, None);
        let down = || Connection::new("b".into(), true, Some(msg::server_silent(1)));
        for (servers, are_vital, expected) in [
            (vec![], true, (false, false)),
            (vec![down(), untried()], true, (false, false)),
            (vec![down(), down()], false, (true, false)),
            (vec![down(), down()], true, (true, true)),
        ] {
            let service = Service::new(ServiceKind::Directory, "staff").with(servers, are_vital);
            let service = service.with(vec![untried()], true);
            assert_eq!((service.outage.is_some(), service.stops_logins), expected);
        }
    }
}
