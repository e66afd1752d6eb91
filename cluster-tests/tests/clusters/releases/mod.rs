//! Tests that need the programs of earlier releases.

mod cluster_settings;
mod detours;
mod hand_over;
mod joining;
mod quiet;
mod recover;
mod recover_clients;
mod resilience;
pub mod upgrade;
