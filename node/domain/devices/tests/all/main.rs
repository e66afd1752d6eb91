//! Checks the presets' instructions, and that the guide agrees with them.

mod guide;
mod instructions;

use quorate_devices::{Preset, Step, Values};

/// The instructions for nodes at 192.0.2.11 and the following addresses.
fn steps(preset: &Preset, nodes: u8, secret: &str) -> Vec<Step> {
    preset.instructions(&Values {
        servers: &Vec::from_iter((1..=nodes).map(|n| (format!("192.0.2.1{n}"), 1812))),
        secret,
        retry_timeout_ms: preset.retry_timeout_ms,
        retry_tries: preset.retry_tries,
    })
}
