//! Commands that create or run a node. The work itself is done in `boot`.

pub mod certificate;
pub mod init;
mod isolated;
pub mod join;
mod log;
mod lost_entries;
pub mod owner;
pub mod recover;
mod reload;
mod restart;
pub mod restore;
pub mod run;
mod systemd;

use std::io::Write;

use quorate_cli::{
    Context,
    exit::{Done, Exit, Failure},
};

use super::{key, load_config};
use crate::{boot::log_queue, config::Config};

/// Prepares a command that creates a node. Returns the configuration, and the address that the node will advertise.
fn prepare_new_node(context: &Context) -> Done<(Config, String)> {
    let config = key::with_new_passphrase(load_config(context)?)?;
    owner::act_as_owner(&config)?;
    let address = config.advertised();
    Ok((config, address.map_err(|why| Failure::new(Exit::Configuration, why))?))
}

/// Reports a running node's error and ends the process, from any thread, and even if no one reads its log.
pub fn exit_at_once(error: impl Into<Failure>) -> ! {
    let failure = error.into();
    let _ = log_queue::Writer.write_all(format!("error: {failure}\n").as_bytes());
    log_queue::drain();
    std::process::exit(failure.exit as i32)
}
