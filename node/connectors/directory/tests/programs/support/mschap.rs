//! MS-CHAPv2 logins and tests of a directory.

use quorate_chap::{MsChapV2, NtHash};
use quorate_directories::PASSWORD;
use quorate_directory::{AuthenticateError, Denied, Directory, Outcome, Person, Step};

use super::{secret, soon};

/// The response of a user who has typed a code after the name.
pub fn response(name: &str, password: &str) -> MsChapV2 {
    let mut response = MsChapV2 {
        authenticator_challenge: [1; 16],
        peer_challenge: [2; 16],
        nt_response: [0; 24],
        user_name: format!("{name},123456").into_bytes().into(),
    };
    response.nt_response = NtHash::of(password).respond(response.challenge());
    response
}

/// Logs in, and checks that the device would derive the same proof and keys.
pub async fn log_in(directory: &Directory, name: &str, password: &str) -> Result<Person, Denied> {
    let response = response(name, password);
    match directory.check_mschap(name, &response, soon()).await {
        Ok((person, success)) => {
            let expected = response.verify(&NtHash::of(password)).unwrap();
            assert_eq!(success.message(), expected.message());
            assert_eq!(success.send_key, expected.send_key);
            Ok(person)
        }
        Err(AuthenticateError::Denied(denied)) => Err(denied),
        Err(AuthenticateError::Unavailable(why)) => panic!("{name}: {why}"),
    }
}

/// Tests the directory with a user's correct password, and checks the last step.
pub async fn test_ends_with(directory: &Directory, name: &str, step: Step, outcome: Outcome, text: &str) {
    let reports = directory.examine(Some(name), Some(&secret(PASSWORD)), soon()).await;
    let last = reports.last().unwrap();
    assert_eq!((last.step, last.outcome), (step, outcome), "{}", last.says);
    assert!(last.says.to_string().contains(text), "{}", last.says);
}
