//! The command line, and the commands that create, run or repair a node, one file each.
//!
//! The commands that only call a node's API are in the crate `quorate-cli`, together with the output, prompts and exit
//! codes that all commands share. `demo` starts nodes as child processes and then uses the API like any other client.

mod audit_export;
mod backup;
mod config;
#[cfg(test)]
mod convention_tests;
mod demo;
mod doctor;
mod gateway_presets;
mod help;
mod key;
mod limits;
mod local;
mod node;
mod stopped;
mod support;
#[cfg(test)]
mod tests;

use std::{ffi::OsString, path::PathBuf, process::ExitCode};

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use quorate_cli::{
    Context, block_on, booleans,
    exit::{self, Done, Exit, Failure},
    fields, lists,
    output::{self, Format},
};

pub use self::node::exit_at_once;
use crate::config::{Config, ConfigError};

/// A multi-factor authentication server that stays up.
#[derive(Debug, Parser)]
#[command(
    name = "quorate",
    version,
    propagate_version = true,
    arg_required_else_help = true,
    max_term_width = help::headings::WIDTH,
    after_help = "\
Try it on this machine, with nothing else to install:
  quorate demo

Create a cluster, then add a second node:
  quorate init && systemctl start quorate
  quorate join-token create            # prints the command for the new machine
  quorate join HOST:PORT --token …     # on the new machine
  quorate status

Set up logins for a VPN gateway:
  quorate client create gate-1 --network 192.0.2.1
  quorate user create alice
  quorate token create alice
  quorate token verify TOKEN           # with the first code from the app
  quorate radius test --server 127.0.0.1 --user alice

Help for one command:   quorate help COMMAND
Exit codes for scripts: quorate help exit-codes"
)]
struct Cli {
    /// Configuration file of the node on this machine
    #[arg(long, global = true, value_name = "FILE", env = "QUORATE_CONFIG")]
    config: Option<PathBuf>,
    /// Print JSON instead of text
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    Init(node::init::Init),
    Run(node::run::Run),
    Join(node::join::Join),
    #[command(flatten)]
    Remote(Box<quorate_cli::Command>),
    Certificate(node::certificate::CertificateCommand),
    Key(key::KeyCommand),
    Unseal(key::Unseal),
    Backup(backup::BackupCommand),
    Restore(node::restore::Restore),
    Recover(node::recover::Recover),
    Config(config::ConfigCommand),
    Doctor(doctor::Doctor),
    SupportBundle(support::SupportBundle),
    Demo(demo::Demo),
    Completions(Completions),
    /// Explain the exit codes
    #[command(after_help = exit::TABLE, after_long_help = exit::TABLE)]
    ExitCodes,
}

/// Generate shell completions
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  quorate completions bash > /etc/bash_completion.d/quorate
  quorate completions zsh  > \"${fpath[1]}/_quorate\"
  quorate completions fish > ~/.config/fish/completions/quorate.fish")]
struct Completions {
    shell: clap_complete::Shell,
}

/// Parses the command line and runs the command.
pub fn main() -> ExitCode {
    let words = Vec::from_iter(std::env::args_os());
    let cli = parse(&words).unwrap_or_else(|error| error.exit());
    let context = Context {
        config_file: cli.config,
        format: if cli.json { Format::Json } else { Format::Text },
        local: &local::ThisMachine,
    };
    match perform(cli.command, &context) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => fields::as_options(failure, &words).report(),
    }
}

/// All commands and options.
fn command() -> clap::Command {
    booleans::with_optional_values(Cli::command())
}

fn parse(words: &[OsString]) -> Result<Cli, clap::Error> {
    let root = command();
    let words = lists::with_commas(&root, words);
    let mut matches = booleans::parse(root, &words).map_err(|error| help::instead_of(error, command(), &words))?;
    Cli::from_arg_matches_mut(&mut matches).map_err(|error| error.format(&mut command()))
}

fn perform(command: Command, context: &Context) -> Done {
    match command {
        Command::Init(it) => block_on(it.perform(context)),
        Command::Run(it) => it.perform(context),
        Command::Join(it) => it.perform(context),
        Command::Remote(it) => it.perform(context),
        Command::Certificate(it) => block_on(it.perform(context)),
        Command::Backup(it) => it.perform(context),
        Command::Key(it) => block_on(it.perform(context)),
        Command::Unseal(it) => block_on(it.perform(context)),
        Command::Restore(it) => it.perform(context),
        Command::Recover(it) => it.perform(context),
        Command::Config(it) => it.perform(context),
        Command::Doctor(it) => block_on(it.perform(context)),
        Command::SupportBundle(it) => block_on(it.perform(context)),
        Command::Demo(it) => block_on(it.perform(context)),
        Command::Completions(it) => {
            clap_complete::generate(it.shell, &mut self::command(), "quorate", &mut std::io::stdout());
            Ok(())
        }
        Command::ExitCodes => {
            output::say(exit::TABLE);
            Ok(())
        }
    }
}

/// The configuration of the node on this machine.
fn load_config(context: &Context) -> Done<Config> {
    Config::load(context.config_file.as_deref()).map_err(|e| match e {
        ConfigError::Unreadable { .. } => Failure::failed(e.to_string()),
        ConfigError::Mistakes { .. } => Failure::new(Exit::Configuration, e.to_string()),
    })
}
