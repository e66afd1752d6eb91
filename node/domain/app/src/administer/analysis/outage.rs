//! Who could not log in if a directory, a gateway, a site or the link to a site failed now.
//!
//! Caveat: this assumes that devices know nodes at several sites, and that no directory or gateway fails with a site.

use std::sync::Arc;

use quorate_analysis::lockout::{Evidence, Lockouts, stranded, stranded_in_isolation};
use quorate_core::{Actor, DirectoryId, Domain, GatewayId, Permission, State, Token};
use quorate_seal::Field;

use super::Analysis;
use crate::administer::AdminError;
use crate::ports::{ClusterStatus, Member, Reach};

/// What fails.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outage {
    /// With all its controllers.
    Directory(DirectoryId),
    Gateway(GatewayId),
    /// All nodes at this site, besides those that are down already.
    Site(String),
    /// The links between this site and all others. Only the clients that its nodes may serve in isolation count.
    Link(String),
}

impl Outage {
    /// The names of the running full nodes that would have no quorum: those that remain after a site has failed, or
    /// those behind a link. None if they would keep it.
    #[must_use]
    pub fn isolates<'a>(&self, status: &'a ClusterStatus) -> Option<Vec<&'a str>> {
        let is_lost = |member: &Member| match self {
            Outage::Site(site) => member.site == *site,
            Outage::Link(site) => member.site != *site,
            Outage::Directory(_) | Outage::Gateway(_) => false,
        };
        let is_of_nodes = matches!(self, Outage::Site(_) | Outage::Link(_));
        let running = status.members.iter().filter(|it| it.release.is_some() && !it.witness);
        (is_of_nodes && !status.survives(is_lost))
            .then(|| running.filter(|it| !is_lost(it)).map(|it| it.name.as_str()).collect())
    }
}

impl Analysis {
    /// All users who would lose an application that they can log in to now.
    ///
    /// # Errors
    /// The actor may not see users, configuration or cluster.
    pub async fn stranded_by(&self, actor: Actor, outage: Outage) -> Result<Lockouts, AdminError> {
        let (this, state) = (self.clone(), self.submitter.state());
        for permission in [
            Permission::ReadUsers,
            Permission::ReadConfiguration,
            Permission::ReadCluster,
        ] {
            actor.permit(&state, permission)?;
        }
        let found = crate::run_blocking(move || match outage {
            Outage::Directory(directory) => this.without_directory(&state, directory),
            Outage::Gateway(gateway) => this.without_gateway(&state, gateway),
            Outage::Site(_) | Outage::Link(_) => this.without_quorum(&state, &outage),
        });
        found.await.map_err(|_| AdminError::Overloaded)
    }

    fn without_quorum(&self, state: &State, outage: &Outage) -> Lockouts {
        let status = self.submitter.replica.status();
        let Some(nodes) = outage.isolates(&status) else {
            return Lockouts::default();
        };
        stranded_in_isolation(state, &nodes, &|client| {
            matches!(outage, Outage::Site(_)) || client.isolation.as_ref().is_some_and(|it| it.names_any(&nodes))
        })
    }

    fn without_directory(&self, state: &State, id: DirectoryId) -> Lockouts {
        let (directory, now_ms) = (state.directory(id), self.submitter.clock.now_ms());
        stranded(state, &|_| true, &|evidence| match evidence {
            Evidence::Password(user) if user.origin.as_ref().is_some_and(|origin| origin.directory == id) => {
                directory.is_some_and(|directory| directory.recalled(user, now_ms).is_some())
            }
            Evidence::Password(_) | Evidence::Token(_) => true,
        })
    }

    fn without_gateway(&self, state: &State, id: GatewayId) -> Lockouts {
        let mut gateways: Vec<_> = state.gateways().map(Arc::clone).collect();
        let now = self.notifier.reach(&gateways);
        gateways.retain(|gateway| gateway.id != id);
        let then = self.notifier.reach(&gateways);
        let works = |reach: &Reach, evidence: Evidence<'_>| match evidence {
            Evidence::Password(_) => true,
            Evidence::Token(token) => self.gets_codes(state, reach, token),
        };
        stranded(state, &|evidence| works(&now, evidence), &|evidence| {
            works(&then, evidence)
        })
    }

    fn gets_codes(&self, state: &State, reach: &Reach, token: &Token) -> bool {
        token.kind.channel().is_none_or(|channel| {
            let domain = state.user(token.user).map_or(Domain::Local, |user| Domain::of(user));
            let address = self.submitter.open(Field::TokenSecret, token.id.0, &token.secret);
            address.is_ok_and(|address| str::from_utf8(&address).is_ok_and(|address| reach(domain, channel, address)))
        })
    }
}
