//! The readers and writers as a caller sees them.

mod accounts;
mod clients;
mod figures;
mod fixtures;
mod forms;
mod hashes;
mod keys;
mod large;
mod members;
mod mutations;
mod programs;
mod restrictions;
mod round_trip;
mod short_keys;
mod shown;
