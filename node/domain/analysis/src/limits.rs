//! Every bound of this crate, with its reason.

/// How many plans the search for the weakest ways in makes at most. This is a few seconds of one processor; users who
/// are left over are counted in its report. Trying the fixes may take as many again.
pub const WEAKEST_PLANS: u64 = 1_000_000;

/// Users who are named as examples of one cause in a readiness report: enough to recognise who is affected.
pub const READINESS_USERS_NAMED: usize = 3;

/// For how long a login or a failed message can be what a caller is calling about, in ms.
pub const DIAGNOSIS_RECENT_MS: u64 = 30 * 60_000;

/// Users that the replay of a risk policy names: a response of about one megabyte.
pub const RISK_REPLAY_USERS: usize = 1_000;
