//! Tests with clusters of real processes, in folders that say what they need. They share one binary, because each one
//! would link everything.

mod emulated;
mod product;
mod programs;
mod quiet;
mod releases;
mod root;
mod support;
