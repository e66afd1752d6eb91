//! `quorate upgrade`: the releases of the nodes, and the cluster level.

use clap::{Args, Subcommand};
use quorate_api::{FinalizeQuery, StricterRule, UpgradeStatus, endpoints};

use crate::{
    Context,
    api::Connection,
    exit::Done,
    output::{Table, facts, or_dash, shown_or},
};

/// Show the progress of a cluster upgrade, and finalize it
#[derive(Debug, Args)]
#[command(after_help = "\
Upgrade one node at a time:
  quorate drain && systemctl stop quorate
  install -m 755 quorate /usr/local/bin/quorate
  systemctl start quorate && quorate upgrade status

Until the upgrade is finalized, you can downgrade any node to the previous
version. The upgrade is finalized automatically after a day
(cluster.finalize_after_hours). To finalize it now:
  quorate upgrade finalize")]
pub struct UpgradeCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Show the version of every node, the cluster level, and which logins the next level changes
    Status,
    /// Finalize the upgrade now by raising the cluster level. After this, nodes cannot be downgraded
    Finalize {
        /// Continue without replicas that do not answer. One that returns stops until you upgrade it
        #[arg(long)]
        force: bool,
    },
}

impl UpgradeCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let status = match self.action {
            Action::Status => api.ask(endpoints::SHOW_UPGRADE, &[]).await?,
            Action::Finalize { force } => {
                let query = FinalizeQuery {
                    force: force.then_some(true),
                };
                api.ask_with(endpoints::FINALIZE_UPGRADE, &[], &query).await?
            }
        };
        context.format.show(&status, text);
        Ok(())
    }
}

fn text(status: &UpgradeStatus) -> String {
    let next = match (status.next, &status.held_back) {
        (Some(next), _) => format!("level {next} is ready: quorate upgrade finalize"),
        (None, Some(why)) => why.clone(),
        (None, None) => "nothing to do: the cluster is at the highest level that its nodes support".to_owned(),
    };
    let table = Table::of(&status.nodes)
        .column("ID", |node| node.id)
        .column("NODE", |node| &node.name)
        .column("VERSION", |node| or_dash(node.version.as_deref().unwrap_or_default()))
        .column("KNOWS LEVEL", |node| shown_or(node.level, "no answer"));
    let facts = facts(&[("cluster level", status.level.to_string()), ("next", next)]);
    let stricter = String::from_iter(status.stricter.iter().map(stricter));
    format!("{facts}\n\n{}{stricter}", table.render("no nodes"))
}

fn stricter(rule: &StricterRule) -> String {
    let lists = [("clients", &rule.clients), ("users", &rule.users)].into_iter();
    let lists = lists.filter(|(_, names)| !names.is_empty());
    let lines = lists.map(|(label, names)| format!("\n  {label}: {}", names.join(", ")));
    format!("\n\nAfter you finalize: {}{}", rule.text, String::from_iter(lines))
}

#[cfg(test)]
mod tests {
    use quorate_api::NodeRelease;

    use super::*;

    #[test]
    fn the_status_says_who_holds_the_cluster_back() {
        let node = |id, version: Option<&str>, level| NodeRelease {
            id,
            name: format!("n{id}"),
            version: version.map(str::to_owned),
            level,
        };
        let status = UpgradeStatus {
            level: 1,
            next: None,
            held_back: Some("n2 still runs version 0.1.0: upgrade it".to_owned()),
            nodes: vec![
                node(1, Some("0.2.0"), Some(2)),
                node(2, Some("0.1.0"), Some(1)),
                node(3, None, None),
            ],
            stricter: vec![StricterRule {
                code: "upstream_code".to_owned(),
                text: "An upstream counts as one code.".to_owned(),
                clients: vec!["vpn".to_owned(), "wifi".to_owned()],
                users: Vec::new(),
            }],
        };
        let wanted = "\
cluster level  1
next           n2 still runs version 0.1.0: upgrade it

ID  NODE  VERSION  KNOWS LEVEL
1   n1    0.2.0    2
2   n2    0.1.0    1
3   n3    -        no answer

After you finalize: An upstream counts as one code.
  clients: vpn, wifi";
        assert_eq!(text(&status), wanted);
    }
}
