//! `quorate certificate`: a certificate by hand, for a node that cannot renew its own.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use quorate_api::{CertifyNode, endpoints};

use super::{failure, owner::act_as_owner};
use crate::{
    boot,
    cli::{Context, admin::done, api::Connection, exit::Done, limits::CERTIFICATES_BYTES, terminal},
};

/// Bring back a node whose certificate the others no longer accept
#[derive(Debug, Args)]
#[command(after_help = "\
Certificates renew themselves. After more than 29 days off, a node with the
application key only has to be started, or unsealed. A witness needs these
steps, and so does any node that has missed a rotation of the CA:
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
    /// Print a certificate for the member that made a request
    Issue {
        #[command(flatten)]
        at: Connection,
        /// The output of `quorate certificate request`
        file: PathBuf,
    },
    /// Give the stopped node on this machine its new certificate
    Install {
        /// The output of `quorate certificate issue`
        file: PathBuf,
    },
}

impl CertificateCommand {
    pub async fn perform(self, context: &Context) -> Done {
        match self.action {
            Action::Request => {
                let request = boot::request_certificate(&context.config()?).map_err(|e| failure(&e))?;
                context
                    .format
                    .show(&CertifyNode { request }, |it| it.request.trim_end().to_owned());
            }
            Action::Issue { at, file } => {
                let request = String::from_utf8_lossy(&terminal::bytes_from(&file, CERTIFICATES_BYTES)?).into_owned();
                let issued = at
                    .api(context)?
                    .tell(endpoints::CERTIFY_NODE, &[], &CertifyNode { request })
                    .await?;
                context.format.show(&issued, |it| it.certificates.trim_end().to_owned());
            }
            Action::Install { file } => {
                let issued = terminal::bytes_from(&file, CERTIFICATES_BYTES)?;
                let config = context.config()?;
                act_as_owner(&config)?;
                let trusted = boot::install_certificate(&config, &issued).map_err(|e| failure(&e))?;
                let sentence = format!(
                    "The certificate is installed. This node now trusts:\n  {}\n\
                     Compare that with `quorate authority show` on another node, then start this one.",
                    trusted.join("\n  ")
                );
                done(context.format, sentence);
            }
        }
        Ok(())
    }
}
