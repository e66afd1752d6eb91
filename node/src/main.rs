//! The `quorate` binary: a cluster node, and the command line that runs and administers it.
//!
//! `cli` parses the command line, `config` reads a node's configuration file, `boot` wires the parts of a node
//! together. Everything else is in the crates beside this one.

mod boot;
mod cli;
mod config;

/// Much is allocated on one thread and freed on another. The system allocator would keep that memory in its arenas;
/// mimalloc returns it.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    cli::main()
}
