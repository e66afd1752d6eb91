//! Questions about logins, answered from a state with the real planner. No login and no command depends on this crate.
//!
//! [`readiness::Assessor`] is the one evaluation of "can this user log in here?". The reports ask it:
//! - [`readiness`]: who can log in at each client, who cannot, and why.
//! - [`lockout`]: who would lose access through a change or an outage.
//! - [`explain`]: what one login has to prove, and every reason why it would fail.
//! - [`diagnosis`]: the one thing to tell the helpdesk about a user's logins.
//!
//! [`weakest`] asks the same planner what an intruder would need. [`what_if`] and [`risk_replay`] ask it what draft
//! rules and risk policies would have done to past logins.
//!
//! [`rollout`] asks it for the enrolment deadline of every user.
//!
//! A report about all users evaluates one user of each class (`classes`), and a preview evaluates only what its change
//! can affect (`impact`). The crate is pure: the time and what only a node's key reveals are arguments.

#![forbid(unsafe_code)]

mod classes;
pub mod diagnosis;
pub mod explain;
mod impact;
pub mod limits;
pub mod lockout;
pub mod readiness;
pub mod risk_replay;
pub mod rollout;
mod strength;
pub mod weakest;
pub mod what_if;
