//! `quorate init`: creates the first node of a cluster.

use clap::Args;
use quorate_cli::{
    Context,
    exit::{Done, Failure},
    output::facts,
};
use quorate_member::identity;
use serde::Serialize;

use crate::boot;

/// Create a new cluster, with this machine as its first node
///
/// Creates the data directory, the cluster's own certificate authority, and the application key, which encrypts all
/// secrets. Does not start the node. If a data directory already exists, nothing is changed.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate init && systemctl start quorate
  quorate init --config ./node1.toml --json

Keep copies of two files in a safe place. Without the application key, neither
the data directory nor a backup can be read. Other machines need ca.pem to
verify that they are connecting to your cluster.")]
pub struct Init {
    /// Also write the CA certificate to this file
    #[arg(long, value_name = "FILE")]
    ca_out: Option<std::path::PathBuf>,
}

/// What `--json` prints.
#[derive(Serialize)]
struct Made {
    cluster_id: String,
    node_id: u64,
    data_dir: String,
    ca_file: String,
    ca_fingerprint: String,
    address: String,
}

impl Init {
    pub async fn perform(self, context: &Context) -> Done {
        let (config, address) = super::prepare_new_node(context)?;
        let made = boot::init(&config).await?;
        let ca_file = identity::ca_file(&config.node.data_dir);
        if let Some(copy) = &self.ca_out {
            std::fs::write(copy, &made.ca_pem).map_err(|e| {
                let what = format!("the cluster was created, but {} cannot be written", copy.display());
                Failure::system(what, e).advise(format!("the same certificate is in {}", ca_file.display()))
            })?;
        }
        let made = Made {
            cluster_id: made.cluster_id,
            node_id: made.node_id,
            data_dir: config.node.data_dir.display().to_string(),
            ca_file: ca_file.display().to_string(),
            ca_fingerprint: made.ca_fingerprint,
            address,
        };
        context.format.show(&made, text);
        Ok(())
    }
}

fn text(made: &Made) -> String {
    let pairs = [
        ("cluster", made.cluster_id.clone()),
        ("node", made.node_id.to_string()),
        ("data directory", made.data_dir.clone()),
        ("CA certificate", made.ca_file.clone()),
        ("CA fingerprint", made.ca_fingerprint.clone()),
        ("address", made.address.clone()),
    ];
    format!(
        "The cluster was created.\n\n{}\n\nNext:\n  systemctl start quorate      (or: quorate run)\n  \
         quorate join-token create    prints the command for the next machine",
        facts(&pairs)
    )
}
