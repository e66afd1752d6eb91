//! Questions about logins, answered with the real planner.

#![forbid(unsafe_code)]

mod approvers;
mod limits;
pub mod lockout;
pub mod readiness;
pub mod weakest;
