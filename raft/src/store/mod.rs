//! openraft's two stores, on top of `quorate-storage` and the [`Machine`](crate::Machine).

mod driver;
mod log;
mod state;
mod unflushed;

pub use driver::{Driver, StateHook};
pub use log::{LogGauges, LogStore};
pub use state::{StateStore, found_on, leave_snapshot, meta_of};
pub use unflushed::Unflushed;

#[cfg(test)]
mod suite;
