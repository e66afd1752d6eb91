//! Tests under load that need outside programs. They run one at a time.

mod certificates;
mod fault_clock;
