//! The versioned API between agents on other machines and the cluster.
//!
//! Every request is a POST of JSON with `Authorization: Bearer`: a machine token to enrol, and the machine's own
//! credential after that. Success is status 200, and anything else carries a [`Problem`].
//!
//! Agents lag behind the server, so both sides ignore unknown fields and read unknown values as `Other`. A new field
//! must be optional.

mod check_in;
mod confidential;
mod enrol;
pub mod limits;
mod login;
mod problem;

pub use check_in::{CheckIn, CheckedIn, OfflineUser, ReportKind, ReportedLogon};
pub use confidential::Confidential;
pub use enrol::{Enrol, Enrolled, ca_fingerprint, parse_fingerprint};
pub use login::{Challenge, Choice, Login, LoginResult, LogonKind, Method, OfflineAllowance, Verdict};
pub use problem::{Problem, ProblemKind};

/// Takes [`Enrol`] and returns [`Enrolled`].
pub const ENROL_PATH: &str = "/agent/v1/enrol";
/// Takes [`Login`] and returns [`LoginResult`].
pub const LOGINS_PATH: &str = "/agent/v1/logins";
/// Takes [`CheckIn`] and returns [`CheckedIn`].
pub const CHECK_IN_PATH: &str = "/agent/v1/check-in";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn responses_of_a_later_server_can_be_read() -> serde_json::Result<()> {
        let login: LoginResult = serde_json::from_str(
            r#"{"result": "new", "new": 1, "challenge": {"choices": [{"answer": "1", "method": "new", "hint": ""}]}}"#,
        )?;
        assert_eq!(login.result, Verdict::Other);
        assert_eq!(login.challenge.unwrap_or_default().choices[0].method, Method::Other);
        assert_eq!(
            serde_json::from_str::<Problem>(r#"{"type": "new"}"#)?.kind,
            ProblemKind::Other
        );
        Ok(())
    }
}
