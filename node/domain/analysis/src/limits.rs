//! Every bound of this crate, with its reason.

/// How many plans the search for the weakest ways in makes at most. This is a few seconds of one processor; users who
/// are left over are counted in its report.
pub const WEAKEST_PLANS: u64 = 1_000_000;

/// Users who are named as examples of one cause in a readiness report: enough to recognise who is affected.
pub const READINESS_USERS_NAMED: usize = 3;
