//! OAuth 2.0: tokens are fetched, cached, renewed, and never quoted.

use std::collections::BTreeMap;

use quorate_delivery::{
    ClientCredentials, CredentialsLocation, Gateway, Grant, HttpAuthentication, OAuth2, Secret, SmtpAuthentication,
    SmtpTls, Token, Trust,
};
use quorate_gateways::{ClosedPort, Server, http_server, mail_server};
use tokio::time::Instant;

use crate::fixtures::{AMPLE, gateway, http_at, last, mail, mail_gateway, outcomes, routes, send, sms};

fn oauth2(port: u16, path: &str, secret: &str, sent_in: CredentialsLocation) -> Box<OAuth2> {
    Box::new(OAuth2 {
        token_url: format!("http://127.0.0.1:{port}{path}"),
        client: ClientCredentials {
            id: "client".to_owned(),
            secret: Secret::new(secret),
            sent_in,
        },
        grant: Grant::ClientCredentials,
        scope: "sms".to_owned(),
        parameters: BTreeMap::from([("audience".to_owned(), "a&b".to_owned())]),
        proxy: None,
        trust: Trust::default(),
    })
}

fn guarded(server: &Server, oauth2: Box<OAuth2>) -> Gateway {
    let mut http = http_at(server.port("port"), "/guarded");
    http.authentication = HttpAuthentication::OAuth2(oauth2);
    gateway("sms", http)
}

fn tokens_fetched(server: &Server) -> usize {
    server
        .recorded()
        .iter()
        .filter(|request| request["path"].as_str().unwrap().ends_with("token"))
        .count()
}

const SECRET: &str = "s3cret & more";
const REFRESH_TOKEN: &str = "r3fresh & token";

#[tokio::test]
async fn a_token_is_fetched_once_and_kept() {
    for sent_in in [CredentialsLocation::Header, CredentialsLocation::Body] {
        let server = http_server(&[], None);
        let routes = routes(&[guarded(&server, oauth2(server.port("port"), "/token", SECRET, sent_in))]);
        for _ in 0..3 {
            let sent = routes.send(&sms(), Instant::now() + AMPLE).await;
            assert_eq!(outcomes(&sent), [("sms", "accepted")], "{sent:?}");
        }
        assert_eq!(tokens_fetched(&server), 1);
        let asked = &server.recorded()[0]["body"];
        assert_eq!(asked[0], serde_json::json!(["grant_type", "client_credentials"]));
        assert_eq!(asked[1], serde_json::json!(["scope", "sms"]));
        assert_eq!(
            asked.as_array().unwrap().last().unwrap(),
            &serde_json::json!(["audience", "a&b"])
        );
    }
}

#[tokio::test]
async fn a_token_that_expires_is_renewed() {
    for grant in [
        Grant::ClientCredentials,
        Grant::RefreshToken(Secret::new(REFRESH_TOKEN)),
    ] {
        let server = http_server(&[], None);
        // Valid for 31 seconds, less a margin of 30: renewed after one.
        let mut token = oauth2(server.port("port"), "/short-token", SECRET, CredentialsLocation::Header);
        token.grant = grant;
        let routes = routes(&[guarded(&server, token)]);
        let deadline = Instant::now() + AMPLE;
        while tokens_fetched(&server) < 2 {
            assert!(Instant::now() < deadline, "the token was not renewed");
            let sent = routes.send(&sms(), deadline).await;
            assert_eq!(outcomes(&sent), [("sms", "accepted")], "{sent:?}");
        }
    }
}

#[tokio::test]
async fn a_token_that_was_revoked_is_replaced_within_the_attempt() {
    let server = http_server(&[], None);
    let port = server.port("port");
    let routes = routes(&[guarded(
        &server,
        oauth2(port, "/token", SECRET, CredentialsLocation::Header),
    )]);
    let message = sms();
    let send = || routes.send(&message, Instant::now() + AMPLE);
    assert_eq!(outcomes(&send().await), [("sms", "accepted")]);
    let revoke = crate::fixtures::routes(&[gateway("revoke", http_at(port, "/revoke"))]);
    revoke.send(&sms(), Instant::now() + AMPLE).await;
    let sent = send().await;
    assert_eq!(outcomes(&sent), [("sms", "accepted")], "{sent:?}");
    assert_eq!(tokens_fetched(&server), 2);
    let accepted = server
        .recorded()
        .iter()
        .filter(|request| request["path"] == "/guarded")
        .count();
    assert_eq!(accepted, 3, "one accepted, then one rejected with 401 and its retry");
}

#[tokio::test]
async fn without_a_token_nothing_is_sent() {
    let server = http_server(&[], None);
    let closed = ClosedPort::new();
    let port = server.port("port");
    for (token, wanted) in [
        (
            oauth2(port, "/token", "wr0ng-secret", CredentialsLocation::Header),
            "refused: the token server returned HTTP 401",
        ),
        (
            oauth2(port, "/token", "wr0ng-secret", CredentialsLocation::Body),
            "refused: the token server returned HTTP 401",
        ),
        (
            oauth2(port, "/ok", SECRET, CredentialsLocation::Body),
            "unreachable: the token server's response has no readable token",
        ),
        (
            oauth2(port, "/close", SECRET, CredentialsLocation::Body),
            "unreachable: no response",
        ),
        (
            oauth2(closed.number(), "/token", SECRET, CredentialsLocation::Body),
            "unreachable: 127.0.0.1:",
        ),
    ] {
        let sent = routes(&[guarded(&server, token)])
            .send(&sms(), Instant::now() + AMPLE)
            .await;
        assert!(last(&sent).starts_with(wanted), "{sent:?}");
        assert!(!sent.may_have_arrived());
        assert!(!format!("{sent:?}").contains("wr0ng"), "{sent:?}");
    }
    assert!(server.recorded().iter().all(|request| request["path"] != "/guarded"));
}

#[tokio::test]
async fn mail_servers_are_shown_fetched_tokens_too() {
    let tokens = http_server(&[], None);
    // The first token that the token server issues.
    let mails = mail_server(&["--user", "mfa@example.com", "--password", "token-0"], None);
    let authentication = SmtpAuthentication::Xoauth2 {
        user: "mfa@example.com".to_owned(),
        token: Token::OAuth2(oauth2(tokens.port("port"), "/token", SECRET, CredentialsLocation::Body)),
    };
    let routes = routes(&[mail_gateway(&[(mails.port("port"), SmtpTls::None)], authentication, "")]);
    for _ in 0..2 {
        let sent = routes.send(&mail(), Instant::now() + AMPLE).await;
        assert_eq!(outcomes(&sent), [("mail", "accepted")], "{sent:?}");
    }
    assert_eq!((tokens_fetched(&tokens), mails.wait_for(2).len()), (1, 2));
}

/// As Google requires it: the owner of the mailbox has agreed once, and from then on the refresh token is enough.
#[tokio::test]
async fn a_refresh_token_opens_a_mailbox() {
    let tokens = http_server(&[], None);
    let mails = mail_server(&["--user", "mfa@example.com", "--password", "token-0"], None);
    let with = |refresh_token: &str| {
        let mut oauth2 = oauth2(tokens.port("port"), "/token", SECRET, CredentialsLocation::Body);
        oauth2.grant = Grant::RefreshToken(Secret::new(refresh_token));
        let authentication = SmtpAuthentication::Xoauth2 {
            user: "mfa@example.com".to_owned(),
            token: Token::OAuth2(oauth2),
        };
        mail_gateway(&[(mails.port("port"), SmtpTls::None)], authentication, "")
    };
    let mut gateway = with(REFRESH_TOKEN);
    let sent = send(std::slice::from_ref(&gateway), &mail()).await;
    assert_eq!(outcomes(&sent), [("mail", "accepted")], "{sent:?}");
    let asked = &tokens.recorded()[0]["body"];
    assert_eq!(asked[0], serde_json::json!(["grant_type", "refresh_token"]));
    assert_eq!(asked[1], serde_json::json!(["refresh_token", REFRESH_TOKEN]));

    let sent = send(&[with("r3voked-token")], &mail()).await;
    assert!(
        last(&sent).starts_with("refused: the token server returned HTTP 401"),
        "{sent:?}"
    );
    assert!(!format!("{sent:?}").contains("r3voked"), "{sent:?}");

    assert!(!serde_json::to_string(&gateway).unwrap().contains("r3fresh"));
    let mut paths = Vec::new();
    gateway.secrets(&mut |path, _| paths.push(path.to_owned()));
    let of_token = "kind.smtp.authentication.token";
    assert_eq!(
        paths,
        [
            format!("{of_token}.client.secret"),
            format!("{of_token}.grant.refresh_token")
        ]
    );
}

/// Release 0.1 refuses fields that it does not know, so it must not see one unless it is needed.
#[test]
fn release_0_1_reads_what_it_can_read() {
    let with = |grant| {
        let mut oauth2 = oauth2(1, "/token", SECRET, CredentialsLocation::Body);
        oauth2.grant = grant;
        let mut http = http_at(1, "/ok");
        http.authentication = HttpAuthentication::OAuth2(oauth2);
        gateway("sms", http)
    };
    for (gateway, is_old) in [
        (with(Grant::ClientCredentials), true),
        (with(Grant::RefreshToken(Secret::new(REFRESH_TOKEN))), false),
    ] {
        assert_eq!(gateway.is_of_first_release(), is_old);
        let stored = serde_json::to_string(&gateway).unwrap();
        assert_eq!(stored.contains("grant"), !is_old, "{stored}");
    }
}
