//! Who could not log in if a directory, a gateway, a site or the link to a site failed now.
//!
//! Caveat: this assumes that devices know nodes at several sites, and that no directory or gateway fails with a site.

use quorate_analysis::lockout::{Lockouts, stranded};
use quorate_analysis::readiness::Failed;
use quorate_core::{Actor, DirectoryId, GatewayId, Permission, State};

use super::Analysis;
use crate::administer::AdminError;
use crate::ports::{ClusterStatus, Member};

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
        let found = crate::run_blocking(move || this.simulate(&state, &outage));
        found.await.map_err(|_| AdminError::Overloaded)
    }

    fn simulate(&self, state: &State, outage: &Outage) -> Lockouts {
        let status = self.submitter.replica.status();
        let isolated = outage.isolates(&status);
        let usual = || self.submitter.assessor(state);
        let during = match (outage, &isolated) {
            (Outage::Directory(id), _) => usual().without(Failed::Directory(*id)),
            (Outage::Gateway(id), _) => usual().knowing_delivery(self.submitter.delivery_test(state, Some(*id))),
            (Outage::Site(_) | Outage::Link(_), Some(nodes)) => usual().without(Failed::Quorum(nodes)),
            (Outage::Site(_) | Outage::Link(_), None) => return Lockouts::default(),
        };
        stranded(&usual(), &during, &|client| match (outage, &isolated) {
            (Outage::Link(_), Some(nodes)) => client.isolation.as_ref().is_some_and(|it| it.names_any(nodes)),
            _ => true,
        })
    }
}
