//! A whole cluster on one thread, with one clock and one seed.
//!
//! Real: consensus (openraft with our stores, proposer, standing, membership), the replicated core, the login code,
//! the identity provider, and the use cases that the [`journeys`] call.
//!
//! Simulated: the network ([`network`]), the disk below the log ([`disk`]), clocks and entropy ([`clock`]), and the
//! faults ([`faults`]). Each node has its own runtime with a paused clock; the world ([`world`]) advances the nodes in
//! turn, one millisecond at a time. All randomness comes from the seed, including what libraries ask of the system (see
//! `process/`), so a seed can be rerun exactly.
//!
//! Not simulated: QUIC and TLS, the files of log, snapshots and segments, RADIUS and EAP packets, and HTTP. They have
//! their own tests.
#![forbid(unsafe_code)]

pub mod clients;
pub mod clock;
pub mod dice;
pub mod disk;
pub mod faults;
pub mod founding;
pub mod history;
pub mod host;
pub mod invariants;
pub mod isolation;
pub mod journeys;
pub mod keys;
pub mod liveness;
pub mod network;
pub mod oidc;
pub mod operator;
mod recovery;
pub mod run;
pub mod sickness;
pub mod trace;
mod upgrade;
pub mod world;
