//! How long logins with an upstream take, and how often they ask it.

use std::sync::atomic::{AtomicBool, Ordering};

use quorate_core::{RadiusOptions, Upstream, UpstreamId, UpstreamSettings};
use tokio::time::{sleep, timeout_at};

use super::*;
use crate::ports::{UpstreamPassword, UpstreamReply, UpstreamRequest};

/// Accepts the password "push" after half a minute, and rejects any other after a second.
struct Slow;

#[async_trait::async_trait]
impl Upstreams for Slow {
    async fn check(&self, _: &Upstream, request: UpstreamRequest<'_>, deadline: Instant) -> Option<UpstreamReply> {
        let (seconds, reply) = match request.password {
            UpstreamPassword::Pap(b"push") => (30, UpstreamReply::Accept(None)),
            _ => (1, UpstreamReply::Reject),
        };
        timeout_at(deadline, sleep(Duration::from_secs(seconds)))
            .await
            .ok()
            .map(|()| reply)
    }
}

struct Nas;

impl WaitingNas for Nas {
    fn longest_gap(&self) -> Duration {
        Duration::ZERO
    }

    fn hold_until(&self, _: Instant) {}
}

async fn add_upstream(world: &World) -> UpstreamId {
    let mut edit = world.admin.configured.begin::<UpstreamId>(
        ROOT,
        UpstreamSettings {
            name: "old".into(),
            servers: ["127.0.0.1:1812".into()].into(),
            ..UpstreamSettings::default()
        },
    );
    world.admin.configured.set_upstream_secret(&mut edit, "secret");
    world.admin.configured.save(edit).await.unwrap().id
}

#[tokio::test(start_paused = true)]
async fn an_upstream_has_as_long_as_the_device_waits_and_all_rejects_take_its_time() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let world = &gateway.world;
    let mut settings = client("migrating", "198.51.100.0/24", gateway.client.application);
    (settings.modes, settings.retry_timeout_ms) = (INTERACTIVE, 20_000);
    settings.set_radius(RadiusOptions {
        migration_upstream: Some(add_upstream(world).await),
        ..RadiusOptions::default()
    });
    let client = world.add_client(settings).await;
    world.add_user(new_user("bob")).await;
    let node = world.authenticator().with_upstreams(Arc::new(Slow));
    let timed = async |name, typed| {
        let (mut access, started) = (world.packet(&client, name, typed, None), Instant::now());
        access.nas = Some(Arc::new(Nas));
        (node.authenticate(access).await.decision, started.elapsed().as_secs())
    };
    assert_eq!(timed("bob", "push").await, (Decision::ACCEPT, 30));
    assert_eq!(timed("bob", "wrong").await, (rejected(Reason::WrongPassword), 1));
    assert_eq!(timed("unknown", "wrong").await, (rejected(Reason::UnknownUser), 1));
    let mut access = world.packet(&client, "alice", "", None);
    access.credential = Credential::Refused(Failure::ChapUsed);
    let started = Instant::now();
    node.authenticate(access).await;
    assert_eq!(
        started.elapsed().as_secs(),
        1,
        "the upstream is not asked about an enrolled user"
    );

    let overloaded = world.overloaded_authenticator().with_upstreams(Arc::new(Slow));
    for name in ["alice", "bob", "unknown"] {
        let answer = overloaded
            .authenticate(world.packet(&client, name, "wrong", None))
            .await;
        assert_eq!(answer.decision, Decision::Silent(Silence::Overloaded), "{name}");
    }
}

/// Accepts a password once, as a server does that checks a code in it.
#[derive(Default)]
struct Once(AtomicBool);

#[async_trait::async_trait]
impl Upstreams for Once {
    async fn check(&self, _: &Upstream, _: UpstreamRequest<'_>, _: Instant) -> Option<UpstreamReply> {
        Some(match self.0.swap(true, Ordering::Relaxed) {
            true => UpstreamReply::Reject,
            false => UpstreamReply::Accept(None),
        })
    }
}

#[tokio::test]
async fn a_login_that_is_forwarded_for_a_wrong_clock_asks_the_upstream_once() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let world = &gateway.world;
    let mut settings = client("in-front", "198.51.100.0/24", gateway.client.application);
    settings.modes = crate::testing::ONE_STEP;
    settings.set_radius(RadiusOptions {
        password_upstream: Some(add_upstream(world).await),
        ..RadiusOptions::default()
    });
    let client = world.add_client(settings).await;
    let node = Arc::new(world.authenticator().with_upstreams(Arc::<Once>::default()));
    world.replica.get_neighbour(node.clone());
    world.replica.lose_time();
    let access = world.packet(&client, "alice", &format!("once{}", gateway.code(0)), None);
    assert_eq!(node.authenticate(access).await.decision, Decision::ACCEPT);
}
