//! FreeRADIUS's radclient as the NAS: an independent implementation of the RFCs agrees with ours.
//!
//! radclient verifies the Response Authenticator and, if present, the Message-Authenticator, and prints nothing for
//! replies that fail. It is part of Debian's `freeradius-utils`, which `ops/test` installs.

use std::process::Stdio;

use crate::house::{ACCEPT, Harness, SECRET, accept_if, challenge, vpn};
use quorate_app::Decision;
use quorate_core::Reason;
use tokio::io::AsyncWriteExt;
use tokio::process::Command;

/// Runs radclient with these attributes and returns its output.
pub async fn radclient(harness: &Harness, command: &str, secret: &[u8], attributes: &str) -> String {
    let server = harness.address().to_string();
    let secret = std::str::from_utf8(secret).unwrap();
    let mut radclient = Command::new("radclient")
        .args(["-x", "-r", "1", "-t", "2", &server, command, secret])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("radclient is missing: install freeradius-utils, or run ops/test");
    // Waiting for the output closes the input.
    let input = radclient.stdin.as_mut().unwrap();
    input.write_all(attributes.as_bytes()).await.unwrap();
    let output = radclient.wait_with_output().await.unwrap();
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
}

#[tokio::test]
#[ignore = "needs radclient: run ops/test programs"]
async fn radclient_is_carried_through_a_challenge() {
    let harness = Harness::open(vpn(), |login| match login.state.as_deref() {
        None => challenge(b"opaque", "Code?"),
        Some(b"opaque") if login.credential.typed()[..] == *b"123456" => ACCEPT,
        Some(_) => Decision::Reject(Reason::WrongCode),
    })
    .await;
    let ada = "User-Name = ada, Message-Authenticator = 0x00";
    let first = format!("{ada}, User-Password = \"correct horse\"");
    let first = radclient(&harness, "auth", SECRET, &first).await;
    assert!(first.contains("Received Access-Challenge"), "{first}");
    assert!(first.contains("State = 0x6f7061717565"), "{first}");
    assert!(first.contains("Reply-Message = \"Code?\""), "{first}");
    assert!(first.contains("Prompt = Echo"), "{first}");
    let second = format!("{ada}, User-Password = 123456, State = 0x6f7061717565, Proxy-State = 0x01ff");
    let second = radclient(&harness, "auth", SECRET, &second).await;
    assert!(second.contains("Received Access-Accept"), "{second}");
    assert!(second.contains("Proxy-State = 0x01ff"), "{second}");
    let wrong = format!("{ada}, User-Password = 000000, State = 0x6f7061717565");
    let wrong = radclient(&harness, "auth", SECRET, &wrong).await;
    assert!(wrong.contains("Received Access-Reject"), "{wrong}");
}

#[tokio::test]
#[ignore = "needs radclient: run ops/test programs"]
async fn radclient_reads_the_longest_password_to_the_last_octet() {
    let password = "0123456789abcdef".repeat(8);
    let expected = password.clone();
    let harness = Harness::open(vpn(), move |login| {
        accept_if(login.credential.typed() == expected.as_bytes())
    })
    .await;
    let request = format!("User-Name = ada, User-Password = {password}, Message-Authenticator = 0x00");
    let said = radclient(&harness, "auth", SECRET, &request).await;
    assert!(said.contains("Received Access-Accept"), "{said}");
}

#[tokio::test]
#[ignore = "needs radclient: run ops/test programs"]
async fn radclient_gets_an_answer_to_status_server_and_silence_with_a_wrong_secret() {
    let harness = Harness::open(vpn(), |_| ACCEPT).await;
    let status = radclient(&harness, "status", SECRET, "Message-Authenticator = 0x00").await;
    assert!(status.contains("Received Access-Accept"), "{status}");
    let wrong = radclient(&harness, "status", b"guessed", "Message-Authenticator = 0x00").await;
    assert!(wrong.contains("No reply from server"), "{wrong}");
    assert_eq!(harness.drops("wrong_message_authenticator"), 1);
}

#[tokio::test]
#[ignore = "needs radclient: run ops/test programs"]
async fn radclient_reveals_the_session_keys_of_an_accept_and_a_reject_has_none() {
    let harness = Harness::open(vpn(), |login| accept_if(login.user_name == b"ada")).await;
    let ask = async |user: &str| {
        *harness.stub.mschap.lock().unwrap() = Some(quorate_chap::Success {
            authenticator_response: [0; 20],
            send_key: [0x5e; 16],
            receive_key: [0xc1; 16],
        });
        let (challenge, response) = ("07".repeat(16), "07".repeat(50));
        let mschap = format!("MS-CHAP-Challenge = 0x{challenge}, MS-CHAP2-Response = 0x{response}");
        let request = format!("User-Name = {user}, {mschap}, Message-Authenticator = 0x00");
        radclient(&harness, "auth", SECRET, &request).await
    };
    let said = ask("ada").await;
    let send = format!("MS-MPPE-Send-Key = 0x{}\n", "5e".repeat(16));
    let receive = format!("MS-MPPE-Recv-Key = 0x{}\n", "c1".repeat(16));
    assert!(said.contains(&send) && said.contains(&receive), "{said}");
    assert!(said.contains("MS-CHAP2-Success = 0x07533d30"), "{said}");
    let said = ask("eve").await;
    assert!(said.contains("E=691"), "{said}");
    assert!(
        said.contains("Received Access-Reject") && !said.contains("MPPE"),
        "{said}"
    );
}
