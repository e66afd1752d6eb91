//! Gives the dependencies of `quorate` and `bench` the same features. This crate has no code.
//!
//! Cargo resolves features only for the packages that it is asked to build, and compiles a dependency again for each
//! set of features. Both programs depend on this crate, and its manifest names what enables a feature for only one of
//! them. `cargo build --release -p bench` therefore reuses everything that `cargo build --release` has compiled.
//!
//! The test `dependencies::bench_and_quorate_build_their_dependencies_alike` fails when the manifest lacks an entry.
#![forbid(unsafe_code)]
