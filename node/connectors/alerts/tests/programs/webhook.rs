//! Webhooks with a receiver in a separate process, which has its own implementation of the signature check.

use std::sync::Arc;

use crate::world::{Ca, Receiver, dice, until};
use anyhow::{Context as _, Result, ensure};
use quorate_alerts::{Alert, Fact, Machine, Outbox, OutboxStatus, Rule, RuleKind, Webhook, WebhookSettings};
use quorate_message::Message;
use serde_json::Value;

const SECRET: &str = "a secret that only two know";

fn settings(receiver: &Receiver, scheme: &str) -> WebhookSettings {
    WebhookSettings {
        url: format!("{scheme}://localhost:{}/quorate?site=ankara", receiver.port),
        secret_file: receiver.folder.path().join("secret"),
        ca: None,
        proxy: None,
    }
}

fn outbox(settings: &WebhookSettings) -> Result<Outbox> {
    Ok(Outbox::start(Box::new(Webhook::new(settings)?), dice()))
}

/// A gateway that alternates between down and up, which produces "begun" and "over" alerts in turn.
struct FlappingGateway {
    machine: Machine,
    now_ms: u64,
    down: bool,
}

impl FlappingGateway {
    fn new() -> Self {
        let rule = Rule {
            after_s: Some(0),
            interval_s: 1,
            ..Rule::of(RuleKind::GatewayDown)
        };
        FlappingGateway {
            machine: Machine::new(vec![rule], "ankara-1", 0),
            now_ms: 1_700_000_000_000,
            down: false,
        }
    }

    fn next(&mut self) -> Result<Arc<Alert>> {
        self.now_ms += 10_000;
        self.down = !self.down;
        let gateway = Fact::Gateway {
            name: "sms-ş".to_owned(),
            down: self.down.then(|| Message::verbatim("no \"answer\"\n")),
        };
        self.machine.observe(self.now_ms, &gateway);
        // A condition is reported as over only after a while.
        self.now_ms += 10_000;
        let mut due = self.machine.due(self.now_ms);
        ensure!(due.len() == 1, "{due:?}");
        Ok(Arc::new(due.remove(0)))
    }
}

async fn reached(outbox: &Outbox, what: &str, condition: impl Fn(&OutboxStatus) -> bool) -> Result<OutboxStatus> {
    let found = until(what, || Some(outbox.status()).filter(|status| condition(status)));
    found.await.with_context(|| format!("{:?}", outbox.status()))
}

#[track_caller]
fn assert_last_error(status: &OutboxStatus, words: &str) {
    assert!(status.last_error.as_ref().and_then(Message::code).is_some());
    let error = status.last_error.as_deref().unwrap_or_default();
    assert!(error.contains(words), "{status:?}");
}

#[tokio::test]
async fn through_errors_silence_and_death_each_alert_arrives_under_one_id() -> Result<()> {
    let mut receiver = Receiver::prepare(SECRET)?;
    receiver.start().await?;
    let outbox = outbox(&settings(&receiver, "http"))?;
    let mut trouble = FlappingGateway::new();
    let mut sent = Vec::new();

    let mut offer = |outbox: &Outbox| -> Result<()> {
        let alert = trouble.next()?;
        sent.push(alert.clone());
        ensure!(outbox.offer(alert));
        Ok(())
    };
    offer(&outbox)?;
    reached(&outbox, "the first", |status| status.delivered == 1).await?;

    receiver.behave("500")?;
    offer(&outbox)?;
    let status = reached(&outbox, "two failures", |status| status.failures >= 2).await?;
    assert_last_error(&status, "500");
    receiver.behave("fine")?;
    reached(&outbox, "the second", |status| status.delivered == 2).await?;

    receiver.behave("slow")?;
    offer(&outbox)?;
    let before = outbox.status().failures;
    let status = reached(&outbox, "an attempt to time out", |status| status.failures > before).await?;
    assert_last_error(&status, "no response");
    receiver.behave("fine")?;
    reached(&outbox, "the third", |status| status.delivered == 3).await?;

    receiver.end()?;
    offer(&outbox)?;
    offer(&outbox)?;
    let before = outbox.status().failures;
    reached(&outbox, "a failure without a receiver", |it| it.failures > before).await?;
    receiver.start().await?;
    let status = reached(&outbox, "all five", |status| status.delivered == 5).await?;
    ensure!((status.queued, status.lost, status.given_up) == (0, 0, 0), "{status:?}");

    let received = receiver.received()?;
    println!("{} attempts for {} alerts: {status:?}", received.len(), sent.len());
    let mut ids: Vec<&str> = received.iter().filter_map(|request| request["key"].as_str()).collect();
    ids.dedup();
    let expected: Vec<&str> = sent.iter().map(|alert| alert.id.as_str()).collect();
    ensure!(ids == expected, "in order, with duplicates next to each other: {ids:?}");
    for alert in &sent {
        same_whenever_it_came(&received, alert)?;
    }
    // The slow request was received, and then sent again: the key makes the duplicate recognisable.
    let third = received.iter().filter(|request| request["key"] == sent[2].id.as_str());
    ensure!(third.count() == 2);
    Ok(())
}

fn same_whenever_it_came(received: &[Value], alert: &Alert) -> Result<()> {
    for request in received.iter().filter(|request| request["key"] == alert.id.as_str()) {
        ensure!(request["body"] == serde_json::to_value(alert)?, "{request}");
        ensure!(request["body"]["id"] == request["key"], "{request}");
        assert_eq!(request["type"], "application/json");
        assert_eq!(request["path"], "/quorate?site=ankara");
    }
    Ok(())
}

#[tokio::test]
async fn refused_alerts_are_given_up_after_a_few_attempts() -> Result<()> {
    let mut receiver = Receiver::prepare(SECRET)?;
    receiver.behave("404")?;
    receiver.start().await?;
    let outbox = outbox(&settings(&receiver, "http"))?;
    outbox.offer(FlappingGateway::new().next()?);
    reached(&outbox, "giving up", |status| status.given_up == 1).await?;
    ensure!(receiver.received()?.len() == 3);
    Ok(())
}

#[tokio::test]
async fn over_https_a_wrong_ca_is_named() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let (right, wrong) = (Ca::new(folder.path(), "right")?, Ca::new(folder.path(), "wrong")?);
    let mut receiver = Receiver::prepare(SECRET)?.with_certificate(right.issue("localhost")?);
    receiver.start().await?;
    let with = |ca: &Ca| WebhookSettings {
        ca: Some(ca.file()),
        ..settings(&receiver, "https")
    };
    let refused = outbox(&with(&wrong))?;
    refused.offer(FlappingGateway::new().next()?);
    let status = reached(&refused, "a failure", |status| status.failures > 0).await?;
    assert_last_error(&status, "its issuer is not a trusted CA");
    let fine = outbox(&with(&right))?;
    let alert = FlappingGateway::new().next()?;
    fine.offer(alert.clone());
    reached(&fine, "the alert", |status| status.delivered == 1).await?;
    let received = receiver.received()?;
    assert_eq!(received.len(), 1);
    assert_eq!(received[0]["key"], alert.id.as_str());
    Ok(())
}
