//! openraft's two stores, on top of `quorate-storage` and the [`Machine`](crate::Machine).

mod driver;
mod log;
mod state;

pub use driver::{Driver, StateHook};
pub use log::{LogGauges, LogStore};
pub use state::{StateStore, as_snapshot, found_on, leave_snapshot};

#[cfg(test)]
mod suite;
