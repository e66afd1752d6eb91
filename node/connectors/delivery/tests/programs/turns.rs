//! Gateways that take only so many messages at a time: somebody else counts them, here the test.

use std::{sync::Arc, time::Duration};

use quorate_delivery::{
    Channel, Entering, Entry, Gateway, Kind, Message, Recipient, Routes, SmtpAuthentication, SmtpTls, Turn, Turnstile,
};
use quorate_gateways::mail_server;
use tokio::{sync::Notify, time::Instant};
use zeroize::Zeroizing;

use crate::fixtures::{AMPLE, NUMBER, console, mail, mail_gateway, outcomes, sms};

/// Lets messages through unless the name of the gateway says otherwise.
struct Doorkeeper(Arc<Notify>);

/// Tells the test that a turn has ended.
struct Held(Arc<Notify>);

impl Drop for Held {
    fn drop(&mut self) {
        self.0.notify_one();
    }
}

impl Turnstile for Doorkeeper {
    fn enter<'a>(&'a self, gateway: &'a str, lasts: Duration, _: Instant) -> Entering<'a> {
        let entry = match gateway {
            "busy" => Entry::Taken,
            "cut off" => Entry::Unanswered,
            _ => Entry::Granted(Turn {
                until: Some(Instant::now() + lasts),
                held: Some(Box::new(Held(self.0.clone()))),
            }),
        };
        Box::pin(async { entry })
    }
}

fn routes(gateways: &[Gateway]) -> (Routes, Arc<Notify>) {
    let ended = Arc::new(Notify::new());
    let turnstile = Arc::new(Doorkeeper(ended.clone()));
    (Routes::new(gateways, console(), Some(turnstile)).unwrap(), ended)
}

#[tokio::test]
async fn a_gateway_without_a_free_turn_is_passed_over() {
    let gateways = ["busy", "cut off", "free"].map(|name| Gateway::new(name, [Channel::Sms], Kind::Console));
    let (routes, _) = routes(&gateways);
    let sent = routes.send(&sms(), Instant::now() + AMPLE).await;
    let wanted = [
        ("busy", "rate limited"),
        ("cut off", "rate limited"),
        ("free", "accepted"),
    ];
    assert_eq!(outcomes(&sent), wanted, "{sent:?}");

    // Without a quorum there are no codes to be sent, but alerts that say so.
    let to = Recipient::Phone(quorate_delivery::Phone::parse(NUMBER, "").unwrap());
    let alert = Message::new(Channel::Sms, to, "alert", Zeroizing::new("no quorum".to_owned())).unwrap();
    let sent = routes.send(&alert, Instant::now() + AMPLE).await;
    assert_eq!(
        outcomes(&sent),
        [("busy", "rate limited"), ("cut off", "accepted")],
        "{sent:?}"
    );
}

#[tokio::test]
async fn a_turn_lasts_until_the_session_is_closed() {
    let server = mail_server(&[], None);
    let gateway = mail_gateway(&[(server.port("port"), SmtpTls::None)], SmtpAuthentication::None, "");
    let (routes, ended) = routes(&[gateway]);
    let sent = routes.send(&mail(), Instant::now() + AMPLE).await;
    assert_eq!(outcomes(&sent), [("mail", "accepted")], "{sent:?}");
    // The session is closed by another task, which cannot have run yet in this single thread.
    let mut over = std::pin::pin!(ended.notified());
    assert!(!over.as_mut().enable(), "the provider still counts the session");
    over.await;
}
