//! Syslog with Debian's rsyslog: what arrives is what was sent, and losses are reported.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

use crate::world::{Arrived, Ca, Inputs, LIMIT, Rsyslog, dice, until, until_true};
use anyhow::{Context as _, Result, ensure};
use quorate_alerts::syslog::{Facility, Kind, Origin, Record, Server, ServerSettings, Transport};
use rustix::process::Signal;

const BOM: &str = "\u{feff}";

fn plain(_: &std::path::Path) -> Result<Inputs> {
    Ok(Inputs::Plain)
}

fn origin() -> Origin {
    Origin {
        host: "ankara-1".to_owned(),
        process: 4_242,
    }
}

fn start(settings: ServerSettings) -> Result<Server> {
    Ok(Server::start(settings, origin(), dice())?)
}

fn record(seq: u64) -> Record {
    Record {
        at_ms: 1_700_000_000_000 + seq,
        kind: Kind::Accepted,
        name: "login_accepted".to_owned(),
        facts: vec![("user", format!("user{seq}"))],
        text: format!("login of user{seq} accepted"),
        seq: Some(seq),
    }
}

/// A login by someone who tries to forge log lines.
fn hostile() -> Record {
    Record {
        at_ms: 1_700_000_000_123,
        kind: Kind::Rejected,
        name: "login_rejected".to_owned(),
        facts: vec![
            ("user", "zoë \"]\\ \n<0>1 - forged - - - -\u{202e}\0".to_owned()),
            ("client", "vpn".to_owned()),
            ("result", "rejected".to_owned()),
            ("reason", "wrong_code".to_owned()),
            ("method", "two_step".to_owned()),
            ("source", "2001:db8::1".to_owned()),
            ("node", "3".to_owned()),
        ],
        text: "login of zoë\r\nthrough vpn rejected".to_owned(),
        seq: Some(7),
    }
}

async fn arrival(rsyslog: &Rsyslog, seq: u64) -> Result<Arrived> {
    let found = until(format!("message {seq} to arrive"), || {
        rsyslog.arrived().into_iter().find(|message| message.seq() == Some(seq))
    });
    found.await.with_context(|| rsyslog.log())
}

fn check_hostile(arrived: &Arrived, facility: u8) {
    for (field, expected) in [
        ("pri", (facility * 8 + 5).to_string()),
        ("version", "1".to_owned()),
        ("host", "ankara-1".to_owned()),
        ("app", "quorate".to_owned()),
        ("process", "4242".to_owned()),
        ("id", "login_rejected".to_owned()),
    ] {
        assert_eq!(arrived.field(field), expected, "{field}: {arrived:?}");
    }
    let time = arrived.field("time");
    assert!(time.starts_with("2023-11-14T22:13:20.123"), "{arrived:?}");
    let user = "zoë \"]\\ \u{fffd}<0>1 - forged - - - -\u{fffd}\u{fffd}";
    for (fact, expected) in [
        ("user", user),
        ("client", "vpn"),
        ("result", "rejected"),
        ("reason", "wrong_code"),
        ("method", "two_step"),
        ("source", "2001:db8::1"),
        ("node", "3"),
    ] {
        assert_eq!(arrived.fact(fact).as_deref(), Some(expected), "{fact}: {arrived:?}");
    }
    let text = arrived.field("text");
    let text = text.strip_prefix(BOM).unwrap_or(text);
    assert_eq!(text, "login of zoë\u{fffd}\u{fffd}through vpn rejected");
}

#[tokio::test]
async fn over_udp_and_tcp_what_arrives_is_what_was_sent() -> Result<()> {
    let rsyslog = Rsyslog::started(plain).await?;
    for (transport, input, facility) in [
        (Transport::Udp, "imudp", Some(Facility::Local4)),
        (Transport::Tcp, "imtcp", None),
    ] {
        let before = rsyslog.arrived().len();
        let server = start(ServerSettings {
            facility,
            ..ServerSettings::to(&rsyslog.address(), transport)
        })?;
        ensure!(server.offer(&hostile()));
        ensure!(server.offer(&record(8)));
        until_true("both messages to arrive", || rsyslog.arrived().len() >= before + 2).await?;
        let arrived = &rsyslog.arrived()[before..];
        check_hostile(&arrived[0], facility.unwrap_or(Facility::Authpriv) as u8);
        ensure!(arrived.iter().all(|it| it.field("input") == input), "{arrived:?}");
        ensure!(arrived.len() == 2, "one line each, none forged: {arrived:?}");
        // The datagram may arrive before the sender has counted it.
        let counted = until("both messages to be counted", || {
            Some(server.status()).filter(|status| status.sent == 2)
        });
        let status = counted.await?;
        ensure!((status.connected, status.lost) == (true, 0), "{status:?}");
    }
    Ok(())
}

#[tokio::test]
async fn every_byte_a_user_name_can_have_arrives_as_one_line() -> Result<()> {
    let rsyslog = Rsyslog::started(plain).await?;
    let server = start(ServerSettings::to(&rsyslog.address(), Transport::Tcp))?;
    // All characters below U+3000 and some above, thirty at a time.
    let characters: Vec<char> = (0..0x3000)
        .chain(0xfe00..0xffff)
        .chain(0x1f600..0x1f640)
        .filter_map(char::from_u32)
        .collect();
    let names: Vec<String> = characters.chunks(30).map(String::from_iter).collect();
    for (seq, name) in names.iter().enumerate() {
        server.room().await;
        let facts = vec![("user", name.clone())];
        server.offer(&Record {
            facts,
            text: name.clone(),
            ..record(seq as u64)
        });
    }
    let count = names.len();
    until_true("all messages to arrive", || rsyslog.arrived().len() >= count).await?;
    let arrived = rsyslog.arrived();
    ensure!(arrived.len() == count);
    for (seq, message) in arrived.iter().enumerate() {
        ensure!(message.seq() == Some(seq as u64), "{message:?}");
        let user = message.fact("user").context("a user")?;
        let same = |(sent, came): (char, char)| sent == came || came == char::REPLACEMENT_CHARACTER;
        ensure!(user.chars().count() == names[seq].chars().count(), "{message:?}");
        ensure!(names[seq].chars().zip(user.chars()).all(same), "{message:?}");
        ensure!(!user.contains(char::is_control), "{message:?}");
    }
    Ok(())
}

#[tokio::test]
async fn losses_during_an_outage_are_reported_exactly() -> Result<()> {
    const ROOM: u64 = 100;
    const BEFORE: u64 = 20;
    const TOO_MANY: u64 = 37;
    let mut rsyslog = Rsyslog::started(plain).await?;
    let server = start(ServerSettings {
        queue: ROOM as usize,
        ..ServerSettings::to(&rsyslog.address(), Transport::Tcp)
    })?;
    for seq in 0..BEFORE {
        ensure!(server.offer(&record(seq)));
    }
    arrival(&rsyslog, BEFORE - 1).await?;
    rsyslog.end(Signal::TERM)?;
    until_true("the disconnection to be noticed", || !server.status().connected).await?;
    let all = BEFORE + ROOM + TOO_MANY;
    let taken = (BEFORE..all).filter(|seq| server.offer(&record(*seq))).count() as u64;
    let status = server.status();
    assert_eq!((taken, status.queued, status.lost), (ROOM, ROOM, TOO_MANY));
    ensure!(status.last_error.is_some());

    rsyslog.start().await?;
    let is_loss = |message: &Arrived| message.field("id") == "messages_lost";
    let loss = || rsyslog.arrived().into_iter().find(is_loss);
    let lost = until("the loss to be reported", loss).await?;
    server.offer(&record(all));
    arrival(&rsyslog, all).await?;

    let fact = |name| lost.fact(name).unwrap_or_default();
    assert_eq!(["lost", "first_seq", "last_seq"].map(fact), ["37", "120", "156"]);
    assert_eq!(fact("from"), "2023-11-14T22:13:20.120Z");
    assert_eq!(fact("to"), "2023-11-14T22:13:20.156Z");
    ensure!(lost.field("pri") == "43", "syslog.err: {lost:?}");
    let said = "messages lost between 2023-11-14T22:13:20.120Z and 2023-11-14T22:13:20.156Z: 37";
    ensure!(lost.field("text").ends_with(said), "{lost:?}");

    let arrived = rsyslog.arrived();
    let distinct: BTreeSet<u64> = arrived.iter().filter_map(Arrived::seq).collect();
    let expected: BTreeSet<u64> = (0..BEFORE + ROOM).chain([all]).collect();
    ensure!(distinct == expected, "{distinct:?}");
    let place = |seq| arrived.iter().rposition(|message| message.seq() == Some(seq));
    let of_loss = arrived.iter().position(is_loss);
    ensure!(
        place(BEFORE + ROOM - 1) < of_loss && of_loss < place(all),
        "the loss is reported in its position"
    );
    let repeated = arrived.iter().filter(|message| message.seq().is_some()).count() as u64 - distinct.len() as u64;
    let status = server.status();
    assert_eq!(repeated, status.repeated);
    assert!(repeated <= BEFORE, "{repeated} came twice");
    assert_eq!(status.sent, BEFORE + ROOM + 1);
    assert_eq!((status.lost, status.queued), (TOO_MANY, 0));
    Ok(())
}

/// A sender that waits for room loses nothing, however often the server dies. Duplicates are recognised by `seq`.
#[tokio::test]
async fn a_server_that_is_killed_again_and_again_misses_nothing() -> Result<()> {
    const ALL: u64 = 6_000;
    let mut rsyslog = Rsyslog::started(plain).await?;
    let server = start(ServerSettings {
        queue: 64,
        ..ServerSettings::to(&rsyslog.address(), Transport::Tcp)
    })?;
    let offering = async {
        for seq in 0..ALL {
            server.room().await;
            ensure!(
                server.offer(&record(seq)),
                "no room for {seq} although `room` had returned"
            );
        }
        Ok(())
    };
    let killing = async {
        for part in 1..4 {
            arrival(&rsyslog, part * ALL / 5).await?;
            rsyslog.end(Signal::KILL)?;
            rsyslog.start().await?;
        }
        Ok(())
    };
    tokio::try_join!(offering, killing)?;
    until_true("the queue to be empty", || server.status().queued == 0).await?;
    server.stop(LIMIT).await;
    ensure!(
        server.oldest_unsettled().is_none(),
        "the server closed its side, so everything is settled"
    );
    arrival(&rsyslog, ALL - 1).await?;
    let mut arrived: Vec<u64> = rsyslog.arrived().iter().filter_map(Arrived::seq).collect();
    let came = arrived.len();
    arrived.sort_unstable();
    arrived.dedup();
    let status = server.status();
    let (distinct, twice) = (arrived.len(), came - arrived.len());
    println!("{ALL} offered, {distinct} distinct arrived, {twice} twice, {status:?}");
    ensure!(arrived == Vec::from_iter(0..ALL), "{distinct} of {ALL} arrived");
    ensure!((status.sent, status.lost) == (ALL, 0), "{status:?}");
    Ok(())
}

#[tokio::test]
async fn an_unreachable_server_does_not_block_the_others() -> Result<()> {
    let (first, gone) = (Rsyslog::started(plain).await?, Rsyslog::prepare(plain)?);
    let second = Rsyslog::started(plain).await?;
    let small = |rsyslog: &Rsyslog| ServerSettings {
        queue: 2_000,
        ..ServerSettings::to(&rsyslog.address(), Transport::Tcp)
    };
    let servers = [start(small(&first))?, start(small(&gone))?, start(small(&second))?];
    for seq in 0..3_000 {
        // The two servers that run get time to keep up; the one that is down never would.
        servers[0].room().await;
        servers[2].room().await;
        for server in &servers {
            server.offer(&record(seq));
        }
    }
    for rsyslog in [&first, &second] {
        arrival(rsyslog, 2_999).await?;
    }
    let status = servers.each_ref().map(Server::status);
    let counts: Vec<(u64, u64)> = status.iter().map(|server| (server.sent, server.lost)).collect();
    ensure!(counts == [(3_000, 0), (0, 1_000), (3_000, 0)], "{status:?}");
    Ok(())
}

fn tls(rsyslog: &Rsyslog, ca: PathBuf) -> ServerSettings {
    ServerSettings {
        ca: Some(ca),
        ..ServerSettings::to(&rsyslog.address(), Transport::Tls)
    }
}

/// An rsyslog with TLS; `clients` says whether it requires client certificates.
async fn started_with_tls(clients: bool) -> Result<Rsyslog> {
    let inputs = |folder: &std::path::Path| {
        let ca = Box::new(Ca::new(folder, "right")?);
        Ok(Inputs::Tls { ca, clients })
    };
    Rsyslog::started(inputs).await
}

fn own_ca(rsyslog: &Rsyslog) -> Result<&Ca> {
    match &rsyslog.inputs {
        Inputs::Tls { ca, .. } => Ok(ca),
        Inputs::Plain => anyhow::bail!("no TLS"),
    }
}

/// Waits for a `last_error` that contains `words`.
async fn refused(server: &Server, words: &str) -> Result<()> {
    let said = until(format!("an error with {words:?}"), || {
        let error = server.status().last_error?;
        error.contains(words).then_some(error)
    });
    let said = said.await.with_context(|| format!("{:?}", server.status()))?;
    ensure!(said.code().is_some(), "no code: {said}");
    println!("refused: {said}");
    Ok(())
}

#[tokio::test]
async fn over_tls_what_arrives_is_what_was_sent_and_a_wrong_ca_is_named() -> Result<()> {
    let rsyslog = started_with_tls(false).await?;
    let right = own_ca(&rsyslog)?;
    let server = start(tls(&rsyslog, right.file()))?;
    server.offer(&hostile());
    check_hostile(&arrival(&rsyslog, 7).await?, 10);
    server.stop(Duration::from_secs(10)).await;
    ensure!(server.oldest_unsettled().is_none());

    let wrong = Ca::new(rsyslog.folder.path(), "wrong")?;
    let server = start(tls(&rsyslog, wrong.file()))?;
    server.offer(&record(8));
    let error = "the certificate of localhost is not trusted: its issuer is not a trusted CA";
    refused(&server, error).await?;
    assert_eq!((server.status().queued, server.status().sent), (1, 0));

    let server = start(ServerSettings {
        server_name: Some("logs.example.org".to_owned()),
        ..tls(&rsyslog, right.file())
    })?;
    server.offer(&record(9));
    let error = "the certificate of logs.example.org is not trusted: it is not for logs.example.org";
    refused(&server, error).await?;

    let server = start(tls(&rsyslog, "/nonexistent/ca.pem".into()))?;
    refused(&server, "cannot read /nonexistent/ca.pem").await?;
    let seqs: Vec<u64> = rsyslog.arrived().iter().filter_map(Arrived::seq).collect();
    ensure!(seqs == [7], "{seqs:?}");
    Ok(())
}

#[tokio::test]
async fn a_server_that_wants_a_certificate_gets_one() -> Result<()> {
    let rsyslog = started_with_tls(true).await?;
    let right = own_ca(&rsyslog)?;
    let (chain, key) = right.issue("ankara-1")?;
    let without = start(tls(&rsyslog, right.file()))?;
    without.offer(&record(1));
    until("the refusal", || without.status().last_error).await?;
    let with = start(ServerSettings {
        certificate: Some(chain),
        key: Some(key),
        ..tls(&rsyslog, right.file())
    })?;
    with.offer(&record(2));
    arrival(&rsyslog, 2).await?;
    println!("without a certificate: {:?}", without.status().last_error);
    let arrived = rsyslog.arrived();
    ensure!(arrived.iter().all(|message| message.seq() == Some(2)), "{arrived:?}");
    Ok(())
}

#[tokio::test]
async fn over_udp_a_refusal_is_noticed_and_nothing_is_lost_that_it_named() -> Result<()> {
    let mut rsyslog = Rsyslog::prepare(plain)?;
    let server = start(ServerSettings::to(&rsyslog.address(), Transport::Udp))?;
    for seq in 0..5 {
        server.offer(&record(seq));
    }
    refused(&server, "refused").await?;
    rsyslog.start().await?;
    for seq in 0..5 {
        arrival(&rsyslog, seq).await?;
    }
    Ok(())
}
