//! What becomes of a connection whose operation does not complete.

use std::time::Duration;

use futures_util::FutureExt;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, duplex};

use super::*;
use crate::wire::frame;

async fn connect() -> (Connection, DuplexStream) {
    let (ours, controller) = duplex(4_096);
    (Connection::over(Box::new(ours)).await.unwrap(), controller)
}

fn soon() -> Instant {
    Instant::now() + Duration::from_secs(60)
}

fn success(id: u8, operation: u8) -> Vec<u8> {
    vec![0x30, 12, 2, 1, id, operation, 7, 10, 1, 0, 4, 0, 4, 0]
}

fn entry(id: u8, name: u8) -> Vec<u8> {
    vec![0x30, 10, 2, 1, id, 0x64, 5, 4, 1, name, 0x30, 0]
}

#[tokio::test]
async fn a_cancelled_bind_ends_the_use_of_its_connection() {
    let (mut connection, mut controller) = connect().await;
    tokio::select! {
        _ = connection.bind("uid=alice", "right", soon()) => panic!("the controller has not answered"),
        request = frame::read(&mut controller, 4_096) => assert!(request.is_ok()),
    }
    assert!(!connection.is_fit());

    let late = [success(1, 0x61), success(2, 0x61)].concat();
    controller.write_all(&late).await.unwrap();
    assert!(connection.bind("uid=bob", "wrong", soon()).await.is_err());
    assert!(!connection.is_fit());

    // Nothing more was sent, and no task has to run to close the connection.
    drop(connection);
    assert!(matches!(controller.read(&mut [0]).now_or_never(), Some(Ok(0))));
}

#[tokio::test]
async fn a_timeout_is_also_the_failure_of_later_operations() {
    let (mut connection, _controller) = connect().await;
    for until in [Instant::now(), soon()] {
        let answer = connection.bind("uid=alice", "right", until).await;
        assert!(matches!(answer, Err(Failure::TimedOut(took)) if took < Duration::from_secs(59)));
        assert!(!connection.is_fit());
    }
}

#[tokio::test]
async fn entries_beyond_the_limit_do_not_reach_the_next_search() {
    let (mut connection, mut controller) = connect().await;
    let first = [entry(1, b'a'), entry(1, b'b'), entry(1, b'c'), success(1, 0x65)];
    let second = [entry(2, b'd'), success(2, 0x65)];
    controller
        .write_all(&[first.concat(), second.concat()].concat())
        .await
        .unwrap();
    for (name, is_cut) in [("a", true), ("d", false)] {
        let found = connection.search(Query::entry("", &[]), soon()).await.unwrap();
        assert_eq!(Vec::from_iter(found.entries.iter().map(|entry| &entry.dn)), [name]);
        assert_eq!(found.is_cut, is_cut);
        assert!(!connection.is_fit());
    }
}

#[tokio::test]
async fn a_connection_that_is_closed_while_idle_is_not_quiet() {
    let (mut connection, mut controller) = connect().await;
    controller.write_all(&success(1, 0x61)).await.unwrap();
    assert!(
        connection
            .bind("uid=alice", "right", soon())
            .await
            .unwrap()
            .is_success()
    );
    assert!(connection.is_fit() && connection.is_quiet());
    drop(controller);
    assert!(!connection.is_quiet());
}
