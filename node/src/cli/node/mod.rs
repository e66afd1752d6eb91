//! Commands that create or run a node. The work itself is done in `boot`.

pub mod certificate;
pub mod init;
mod isolated;
pub mod join;
mod log;
pub mod owner;
pub mod recover;
mod reload;
mod restart;
pub mod restore;
pub mod run;
mod systemd;

use quorate_cli::{
    Context,
    exit::{Done, Exit, Failure},
};

use super::{key, load_config};
use crate::{boot::BootError, config::Config};

/// Prepares a command that creates a node. Returns the configuration, and the address that the node will advertise.
fn prepare_new_node(context: &Context) -> Done<(Config, String)> {
    let config = key::with_new_passphrase(load_config(context)?)?;
    owner::act_as_owner(&config)?;
    let address = config.advertised();
    Ok((config, address.map_err(|why| Failure::new(Exit::Configuration, why))?))
}

/// Reports the error and ends the process, from any thread and without a clean stop.
pub fn exit_at_once(error: BootError) -> ! {
    let failure = Failure::from(error);
    crate::boot::log_queue::drain();
    failure.report();
    std::process::exit(failure.exit as i32)
}
