//! Tests under load that need root. They run one at a time.

pub mod balancers;
mod fault_disk;
mod fault_network;
mod sick_machine;
mod sites;
