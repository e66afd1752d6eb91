//! `quorate join`: adds this machine to a cluster.

use clap::Args;
use quorate_cli::{
    Context,
    exit::{Done, OrFail},
    output::{facts, say_aside},
    terminal,
};
use quorate_member::identity;
use quorate_member::witness::is_witness;
use serde::Serialize;
use zeroize::Zeroizing;

use super::run;
use crate::{boot, cli::block_on};

/// Join a cluster with a join token
///
/// The join token authenticates this machine and the cluster to each other. This machine then receives its certificate
/// and the application key, and creates its data directory. When you start the node, it copies all data as a learner,
/// and then automatically becomes a voter, unless it joins as a replica.
///
/// Before the join token is used, the cluster checks that it reaches this machine at its advertised address, over
/// UDP or TCP. If the command fails, fix the cause and run it again with the same join token.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples (`quorate join-token create` prints the complete command):
  quorate join 10.0.0.1:7443 --token qj1-… && systemctl start quorate
  quorate join 10.0.0.1:7443 --token qj1-… --run
  quorate join 10.0.0.1:7443 --token qj1-… --replica")]
pub struct Join {
    /// Cluster address of any node
    #[arg(value_name = "HOST:PORT")]
    node: String,
    /// The join token; - reads it from standard input, where other users of this machine cannot see it
    #[arg(long, env = "QUORATE_JOIN_TOKEN", hide_env_values = true)]
    token: String,
    /// Join as a witness: vote and keep the log, but get no application key and answer no logins
    #[arg(long)]
    witness: bool,
    /// Join as a replica: answer logins and hold all secrets, but never vote or lead
    #[arg(long, conflicts_with = "witness")]
    replica: bool,
    /// Join even if the cluster cannot reach this machine's advertised address yet
    #[arg(long)]
    skip_address_check: bool,
    /// Also write the cluster's CA certificate to this file
    #[arg(long, value_name = "FILE")]
    ca_out: Option<std::path::PathBuf>,
    /// Run the node after joining, like `quorate run`
    #[arg(long)]
    run: bool,
}

/// What `--json` prints.
#[derive(Serialize)]
struct Joined {
    cluster_id: String,
    node_id: u64,
    witness: bool,
    replica: bool,
    data_dir: String,
    ca_file: String,
    peers: Vec<String>,
}

impl Join {
    pub fn perform(self, context: &Context) -> Done {
        block_on(self.join(context))?;
        match self.run {
            true => run::Run::default().perform(context),
            false => Ok(()),
        }
    }

    async fn join(&self, context: &Context) -> Done {
        let (config, _) = super::prepare_new_node(context)?;
        let token = match self.token.as_str() {
            "-" => terminal::secret_from_stdin("join token")?,
            given => Zeroizing::new(given.to_owned()),
        };
        let mut progress = |sentence: &str| say_aside(sentence);
        let options = boot::JoinOptions {
            as_witness: self.witness,
            as_replica: self.replica,
            skip_address_check: self.skip_address_check,
        };
        let joined = boot::join(&config, &self.node, &token, options, &mut progress).await?;
        if let Some(copy) = &self.ca_out {
            std::fs::write(copy, &joined.ca_pem).or_fail(format!("joined, but cannot write {}", copy.display()))?;
        }
        let joined = Joined {
            cluster_id: joined.cluster_id,
            node_id: joined.node_id,
            witness: is_witness(&config.node.data_dir),
            replica: self.replica,
            data_dir: config.node.data_dir.display().to_string(),
            ca_file: identity::ca_file(&config.node.data_dir).display().to_string(),
            peers: joined.peers,
        };
        context.format.show(&joined, text);
        Ok(())
    }
}

fn text(joined: &Joined) -> String {
    let (kind, role) = match (joined.witness, joined.replica) {
        (true, _) => (" as a witness", "voter"),
        (_, true) => (" as a replica", "replica"),
        _ => ("", "voter"),
    };
    format!(
        "This machine has joined the cluster{kind}.\n\n{}\n\nNext:\n  systemctl start quorate    (or: quorate run)\n  \
         quorate status             wait until it is a {role} and 0 entries behind",
        facts(&[
            ("cluster", joined.cluster_id.clone()),
            ("node", joined.node_id.to_string()),
            ("data directory", joined.data_dir.clone()),
            ("CA certificate", joined.ca_file.clone()),
            ("peers", joined.peers.join(", ")),
        ])
    )
}
