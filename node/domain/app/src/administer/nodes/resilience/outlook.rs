//! What displays say about the failures that the cluster survives.
//!
//! A guard assumes the worst of a voter without a report. A display must not, or it says that logins have stopped while
//! they work. No action may be based on an [`Outlook`].

use quorate_message::{Message, msg};

use super::{Condition, Contact, Resilience, Shortfall};

/// How many more nodes may fail, as far as this node can tell.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outlook {
    Survives(usize),
    /// Logins are not known to have stopped, and the number may be higher.
    Unknown {
        at_least: usize,
        why: Message,
    },
    Stopped(Shortfall),
}

impl Outlook {
    /// The failures that the cluster is known to survive; none if logins have stopped.
    #[must_use]
    pub fn failures(&self) -> Option<usize> {
        match *self {
            Self::Survives(failures) | Self::Unknown { at_least: failures, .. } => Some(failures),
            Self::Stopped(_) => None,
        }
    }
}

impl Resilience {
    #[must_use]
    pub fn outlook(&self) -> Outlook {
        let at_best = self.without_loss().with(|voter| {
            if voter.condition.contact == Contact::Late {
                voter.condition = Condition::HEALTHY;
            }
        });
        let in_doubt = |at_least| Outlook::Unknown {
            at_least,
            why: self.doubt(),
        };
        match (self.tolerated_failures(), at_best.tolerated_failures()) {
            (Ok(1..), _) if self.clocks_block_restart => Outlook::Unknown {
                at_least: 0,
                why: Shortfall::Clocks.message(),
            },
            (Ok(least), Ok(most)) if least < most => in_doubt(least),
            (Ok(failures), _) => Outlook::Survives(failures),
            (Err(shortfall), _) if !self.has_quorum => Outlook::Stopped(shortfall),
            (Err(_), Ok(_)) => in_doubt(0),
            (Err(_), Err(shortfall)) => at_best.despite(shortfall),
        }
    }

    /// Why the cluster may survive more than it is known to.
    fn doubt(&self) -> Message {
        let late = self.names(|voter| voter.condition.contact == Contact::Late);
        if !late.is_empty() {
            return msg::reports_are_late(late);
        }
        msg::links_lose_many_packets(self.lossy_voters())
    }

    /// The outlook of a node that has a quorum, although the conditions say that logins have stopped.
    fn despite(&self, shortfall: Shortfall) -> Outlook {
        let unknown = |why| Outlook::Unknown { at_least: 0, why };
        if self.is_changing() {
            // The leader does not start a change until the new voters have a majority.
            let mut in_force = self.clone();
            in_force.configurations.pop();
            if in_force.tolerated_failures().is_ok() {
                return unknown(match self.names(|voter| !voter.condition.votes) {
                    names if names.is_empty() => msg::membership_change_in_progress(),
                    names => msg::membership_change_waits_for(names),
                });
            }
        }
        let answering = self.with(|voter| voter.condition.votes = voter.condition.contact != Contact::Silent);
        let silent = self.names(|voter| voter.condition.contact == Contact::Silent);
        if answering.spare_votes().is_err() && !silent.is_empty() {
            // The quorum includes voters whose probes do not reach this node.
            unknown(msg::reports_are_late(silent))
        } else if self.is_served_by_replica && self.spare_votes().is_ok() {
            Outlook::Survives(0)
        } else {
            Outlook::Stopped(shortfall)
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::NodeId;

    use super::super::tests::cluster;
    use super::*;

    fn unknown(at_least: usize, why: Message) -> Outlook {
        Outlook::Unknown { at_least, why }
    }

    #[test]
    fn a_late_report_is_unknown_unless_it_makes_no_difference() {
        for (letters, expected) in [
            ("???", unknown(0, msg::reports_are_late("n1, n2, n3"))),
            ("oo?", unknown(0, msg::reports_are_late("n3"))),
            ("oooo?", unknown(1, msg::reports_are_late("n5"))),
            ("o--", unknown(0, msg::reports_are_late("n2, n3"))),
            ("oo-", Outlook::Survives(0)),
            ("ooo", Outlook::Survives(1)),
            ("osss?", unknown(0, msg::reports_are_late("n5"))),
            ("ooo?-", unknown(0, msg::reports_are_late("n4"))),
            ("o?", unknown(0, msg::reports_are_late("n2"))),
            ("ooff?-", Outlook::Stopped(Shortfall::Unavailable("n3, n4, n6".into()))),
        ] {
            assert_eq!(cluster(letters).outlook(), expected, "{letters}");
        }
    }

    #[test]
    fn logins_have_stopped_without_a_quorum_or_for_a_reported_cause() {
        for letters in ["off", "of-", "sss"] {
            assert_eq!(cluster(letters).outlook().failures(), None, "{letters}");
        }
        for letters in ["o--", "o??"] {
            let mut cut_off = cluster(letters);
            cut_off.has_quorum = false;
            assert_eq!(cut_off.outlook().failures(), None, "{letters}");
        }
        let with_replica = |letters| Resilience {
            is_served_by_replica: true,
            ..cluster(letters)
        };
        assert_eq!(with_replica("sss").outlook(), Outlook::Survives(0));
        assert_eq!(with_replica("off").outlook().failures(), None);
    }

    #[test]
    fn no_failure_is_claimed_while_the_clocks_block_a_restart() {
        let mut five = cluster("ooss-");
        assert_eq!(five.outlook(), Outlook::Survives(1));
        five.clocks_block_restart = true;
        assert_eq!(five.outlook(), unknown(0, msg::too_few_clocks_agree()));
    }

    #[test]
    fn an_unreliable_link_is_not_counted_on_but_stops_no_logins() {
        let [first, second, third] = [1, 2, 3].map(NodeId);
        let mut three = cluster("ooo");
        three.unreliable_links.push([first, third]);
        assert_eq!(three.outlook(), unknown(0, msg::links_lose_many_packets("n1, n3")));
        assert!(three.allows_restart(second).is_err() && three.allows_restart(third).is_ok());
        three.unreliable_links.extend([[first, second], [second, third]]);
        assert_eq!(three.outlook(), unknown(0, msg::links_lose_many_packets("n1, n2, n3")));
    }

    #[test]
    fn a_change_that_waits_is_named() {
        let mut waiting = cluster("oo-");
        waiting.configurations.push([NodeId(2), NodeId(3)].into());
        assert!(waiting.tolerated_failures().is_err());
        assert_eq!(waiting.outlook(), unknown(0, msg::membership_change_waits_for("n3")));
    }
}
