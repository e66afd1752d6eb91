//! The `quorate` program: a cluster node, and the command line that runs and administers it.
//!
//! `cli` parses the command line, `config` reads a node's configuration file, `boot` wires the parts of a node
//! together. Everything else is in the crates beside this one.

mod boot;
mod cli;
mod config;

pub use cli::main;
use quorate_features as _;
