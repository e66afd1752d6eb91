//! `quorate certificate`: a certificate by hand, for a node that cannot renew its own.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use quorate_api::{CertifyNode, endpoints};
use quorate_cli::{Context, api::Connection, exit::Done, terminal};
use quorate_member::certificates::by_hand;

use super::owner::act_as_owner;
use crate::{
    boot::BootError,
    cli::{limits::CERTIFICATES_BYTES, load_config},
};

/// Manually renew the certificate of a node that the other nodes no longer accept
#[derive(Debug, Args)]
#[command(after_help = "\
Certificates are renewed automatically. If a node with the application key was
off for more than 29 days, just start it, and unseal it if necessary. Use these
steps for a witness, or for any node that has missed a CA rotation:
  quorate certificate request > node.csr           # on that node, stopped
  quorate certificate issue node.csr > node.pem    # on a running full node
  quorate certificate install node.pem             # on that node; then start it")]
pub struct CertificateCommand {
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Print a signing request for the stopped node on this machine
    Request,
    /// Issue and print a certificate for a node's signing request
    Issue {
        #[command(flatten)]
        at: Connection,
        /// The output of `quorate certificate request`
        file: PathBuf,
    },
    /// Install the new certificate on the stopped node on this machine
    Install {
        /// The output of `quorate certificate issue`
        file: PathBuf,
    },
}

impl CertificateCommand {
    pub async fn perform(self, context: &Context) -> Done {
        match self.action {
            Action::Request => {
                let data_dir = load_config(context)?.node.data_dir;
                let request = by_hand::request_certificate(&data_dir).map_err(BootError::from)?;
                let order = CertifyNode { request };
                context.format.show(&order, |it| it.request.trim_end().to_owned());
            }
            Action::Issue { at, file } => {
                let request = String::from_utf8_lossy(&terminal::bytes_from(&file, CERTIFICATES_BYTES)?).into_owned();
                let api = at.api(context)?;
                let issued = api.tell(endpoints::CERTIFY_NODE, &[], &CertifyNode { request }).await?;
                context.format.show(&issued, |it| it.certificates.trim_end().to_owned());
            }
            Action::Install { file } => {
                let issued = terminal::bytes_from(&file, CERTIFICATES_BYTES)?;
                let config = load_config(context)?;
                act_as_owner(&config)?;
                let trusted = by_hand::install_certificate(&config.node.data_dir, &issued).map_err(BootError::from)?;
                let sentence = format!(
                    "The certificate is installed. This node now trusts:\n  {}\n\
                     Compare these fingerprints with `quorate authority show` on another node, then start this node.",
                    trusted.join("\n  ")
                );
                context.done(sentence);
            }
        }
        Ok(())
    }
}
