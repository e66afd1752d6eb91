//! Alert rules, with hold-down so that they do not alert too often. Pure: time is passed in.
//!
//! ```text
//! Fact ──observe──▶ Watch (one per rule) ──▶ Condition (one per subject: on or off) ──due──▶ Alert: begun,
//!                                                                                            continues, over
//! ```
//!
//! Events during hold-down are not lost: they are counted, and the next message includes the count. For each rule and
//! subject, there is at most one message per interval that a condition began or continues, and one that it is over.

mod alert;
mod condition;
mod fact;
mod help;
mod machine;
mod rule;
mod watch;

pub use alert::{Alert, AlertId, Phase, Urgency};
pub use fact::{Expiring, Fact};
pub use help::TEST_HELP;
pub use machine::Machine;
pub use rule::{Rule, RuleKind};
