//! Tests under load that need earlier releases. They run one at a time.

mod upgrade;
