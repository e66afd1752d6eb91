//! Tests under load that need only `quorate`. They run one at a time.

mod crash;
mod damaged;
mod distance;
pub mod fault_network;
mod fault_process;
mod key_rotation;
mod leader_killed;
mod membership;
