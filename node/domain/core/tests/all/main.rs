//! All tests of the core as one program. They share the scripts, the samples and the random commands, which would
//! otherwise be compiled for each program.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

mod account_ends;
mod audit;
mod classes;
mod clock;
mod devices;
mod eviction;
mod first_password;
mod frozen;
mod golden;
mod intruder;
mod isolated_proofs;
mod kept_restrictions;
mod lifecycle;
mod limits;
mod lockout;
mod login;
mod matrix;
mod newcomers;
mod on_request;
mod origins;
mod own_passkeys;
mod pending;
mod permissions;
mod plans;
mod programs;
mod properties;
mod random;
mod readiness;
mod references;
mod renewal;
mod replies;
mod restore;
mod restore_access;
mod rollout;
mod samples;
mod scopes;
mod script;
mod second_factor;
mod spare_codes;
mod waivers;
mod weakest;

/// How many of a search's seeds or cases to try. The build of `cargo test` is slow, so only `ops/test` tries them all.
fn share_of(all: u32) -> u32 {
    match std::env::var_os("QUORATE_ALL_SEEDS") {
        Some(_) => all,
        None => all / 10,
    }
}
