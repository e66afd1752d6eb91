//! `quorate authority`: the cluster's certificate authority, and its rotation.

use clap::{Args, Subcommand};
use quorate_api::{AuthorityStatus, FinishAuthority, NodeCertificate, endpoints};
use quorate_message::utc;

use crate::{
    Context,
    api::Connection,
    exit::Done,
    output::{Table, facts, say, shown_or},
};

/// Show or rotate the cluster's certificate authority (CA)
#[derive(Debug, Args)]
#[command(after_help = "\
To rotate the CA without downtime:
  quorate authority rotate
  quorate authority show --pem > ca.pem    # install this on HTTPS clients
  quorate authority finish")]
pub struct AuthorityCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Show the trusted CAs and the certificate of every node
    Show {
        /// Print only the CA certificates, in PEM
        #[arg(long)]
        pem: bool,
    },
    /// Start a rotation: create a new CA. Nodes trust it, but the old CA keeps signing certificates
    Rotate,
    /// Finish a rotation: issue every node a certificate from the new CA, and retire the old CA
    Finish {
        /// Do not wait for nodes that are down. You must then give each of them a new certificate with `quorate
        /// certificate`
        #[arg(long)]
        force: bool,
    },
}

impl AuthorityCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let status = match self.action {
            Action::Show { .. } => api.ask(endpoints::SHOW_AUTHORITY, &[]).await?,
            Action::Rotate => api.ask(endpoints::ROTATE_AUTHORITY, &[]).await?,
            Action::Finish { force } => {
                api.tell(endpoints::FINISH_AUTHORITY, &[], &FinishAuthority { force })
                    .await?
            }
        };
        match self.action {
            Action::Show { pem: true } => say(status.ca_pem.trim_end()),
            Action::Finish { .. } => context.format.show(&status, |status| {
                format!("The old CA is retired. Take a new backup now.\n\n{}", text(status))
            }),
            _ => context.format.show(&status, text),
        }
        Ok(())
    }
}

fn text(status: &AuthorityStatus) -> String {
    let mut authorities = vec![("signing CA", status.signing.clone())];
    authorities.extend(status.also_trusted.clone().map(|other| ("also trusted", other)));
    let ca = |node: &NodeCertificate, at: usize| shown_or(node.trusts.get(at).and_then(|ca| ca.get(..8)), "-");
    let table = Table::of(&status.nodes)
        .column("ID", |node| node.id)
        .column("NODE", |node| &node.name)
        .column("SIGNED BY", |node| ca(node, 0))
        .column("ALSO TRUSTS", |node| ca(node, 1))
        .column("VALID UNTIL", |node| shown_or(node.expires_ms.map(utc), "no answer"));
    let next = match status.also_trusted {
        Some(_) => {
            "\n\nA rotation is in progress. Install both CAs on your HTTPS clients, then finish:\n  \
             quorate authority show --pem > ca.pem\n  quorate authority finish"
        }
        None => "",
    };
    format!("{}\n\n{}{next}", facts(&authorities), table.render("no nodes"))
}
