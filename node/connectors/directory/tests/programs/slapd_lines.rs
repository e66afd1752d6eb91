//! Against slapd behind a line that is slow, or whose firewall forgets its connections.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use quorate_directories::{PASSWORD, Slapd};
use quorate_directory::{Controller, Directory, Health, Security, limits};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    time,
};

use crate::support::{controller, secret, settings, slapd, soon, until};

#[derive(Default)]
struct Line {
    delay_ms: AtomicU64,
    /// Requests are dropped on the connections from before the last restart of the firewall.
    restarts: AtomicU64,
}

async fn line_to(slapd: &Slapd) -> (Arc<Line>, Controller) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (line, server) = (Arc::<Line>::default(), slapd.address());
    let ends = (
        line.clone(),
        controller(listener.local_addr().unwrap(), Security::Plain),
    );
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            let (mut requests, mut to_client) = client.into_split();
            let (mut responses, mut to_server) = TcpStream::connect(server).await.unwrap().into_split();
            tokio::spawn(async move { tokio::io::copy(&mut responses, &mut to_client).await });
            let (line, restarts, mut buffer) = (line.clone(), line.restarts.load(Relaxed), [0; 4_096]);
            tokio::spawn(async move {
                while let Ok(length @ 1..) = requests.read(&mut buffer).await {
                    time::sleep(Duration::from_millis(line.delay_ms.load(Relaxed))).await;
                    if line.restarts.load(Relaxed) == restarts {
                        let _ = to_server.write_all(&buffer[..length]).await;
                    }
                }
            });
        }
    });
    ends
}

async fn log_in(directory: &Directory) {
    directory.authenticate("p1", &secret(PASSWORD), soon()).await.unwrap();
}

#[tokio::test]
async fn a_slow_controller_loses_to_a_fast_one_until_it_is_fast_again() {
    let (authority, slapd) = slapd();
    slapd.add_people("p", 1).unwrap();
    let ((line, slow), mut settings) = (line_to(&slapd).await, settings(&authority, &[&slapd]));
    settings.controllers.insert(0, slow);
    let directory = Directory::new(settings).unwrap();
    line.delay_ms.store(500, Relaxed);
    for active in [0, 0, 1] {
        log_in(&directory).await;
        assert!(directory.status().controllers[active].is_active);
    }
    assert!(matches!(directory.status().controllers[0].health, Health::Slow(_)));
    line.delay_ms.store(0, Relaxed);
    until("the first to be used again", || async {
        directory.recheck().await;
        log_in(&directory).await;
        directory.status().controllers[0].is_active.then_some(())
    })
    .await;
}

#[tokio::test]
async fn a_firewall_that_forgets_connections_fails_no_login() {
    let (authority, slapd) = slapd();
    slapd.add_people("p", 1).unwrap();
    let (line, controller) = line_to(&slapd).await;
    // After an idle time, the login must not wait for the timeout, which here lasts until its deadline.
    for (idle, timeout) in [
        (limits::IDLE_UNTESTED_MAX, limits::TIMEOUT_MAX),
        (Duration::ZERO, Duration::from_secs(2)),
    ] {
        let mut settings = settings(&authority, &[]);
        (settings.controllers, settings.timeouts.operation) = (vec![controller.clone()], timeout);
        let directory = Directory::new(settings).unwrap();
        log_in(&directory).await;
        line.restarts.fetch_add(1, Relaxed);
        time::pause();
        time::advance(idle).await;
        time::resume();
        log_in(&directory).await;
    }
}
