//! Who may connect, and when a connection loses its rights.

use std::io::{self, Read, Write};
use std::net::TcpStream;

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, Expect, limits, users, wait};
use quorate_directories::{SUFFIX, Slapd, person};
use serde_json::json;

use super::{EXEMPT, Front, passcode_of_new};

const WHO_AM_I: &[u8] = b"\x77\x19\x80\x171.3.6.1.4.1.4203.1.11.3";
const START_TLS: &[u8] = b"\x77\x18\x80\x161.3.6.1.4.1.1466.20037";

/// A BER element with less than 128 bytes.
fn element(tag: u8, parts: &[&[u8]]) -> Vec<u8> {
    [vec![tag, parts.concat().len() as u8], parts.concat()].concat()
}

fn message(operation: &[u8]) -> Vec<u8> {
    element(0x30, &[&[2, 1, 1], operation])
}

fn bind(name: &str, password: &str) -> Vec<u8> {
    element(
        0x60,
        &[
            &[2, 1, 3],
            &element(4, &[name.as_bytes()]),
            &element(0x80, &[password.as_bytes()]),
        ],
    )
}

/// A search for all entries that have this attribute.
fn search(attribute: &str) -> Vec<u8> {
    let options = [0x0a, 1, 2, 0x0a, 1, 0, 2, 1, 0, 2, 1, 0, 1, 1, 0];
    let filter = element(0x87, &[attribute.as_bytes()]);
    element(
        0x63,
        &[&element(4, &[SUFFIX.as_bytes()]), &options, &filter, &[0x30, 0]],
    )
}

/// Returns false if the operation fails or the connection is closed.
fn succeeds(stream: &mut TcpStream, operation: &[u8]) -> Result<bool> {
    stream.write_all(&message(operation))?;
    let mut response = [0; 128];
    Ok(stream.read(&mut response)? > 0 && response[7..10] == [0x0a, 1, 0])
}

fn bound(front: &Front, name: &str, password: &str) -> Result<TcpStream> {
    let mut stream = TcpStream::connect(front.plain)?;
    stream.set_read_timeout(Some(limits::READY))?;
    ensure!(
        succeeds(&mut stream, &bind(name, password))? && succeeds(&mut stream, WHO_AM_I)?,
        "{name} is not bound"
    );
    Ok(stream)
}

pub(super) fn admission(cluster: &Cluster, front: &Front) -> Result<()> {
    let plain = Front {
        url: format!("ldap://{}", front.plain),
        ..front.clone()
    };
    plain.bind(13, EXEMPT.0, EXEMPT.1)?;
    plain.run(0, EXEMPT, "ldapwhoami -ZZ")?;
    front.reached_from("127.0.0.9").bind(255, EXEMPT.0, EXEMPT.1)?;

    let mut stream = TcpStream::connect(front.plain)?;
    stream.write_all(&[0x30, 0x84, 0x7f, 0xff, 0xff, 0xff])?;
    ensure!(stream.read(&mut [0])? == 0, "a request of 2 GB was answered");
    wait::until_ok("the connections to be counted", limits::READY, || {
        cluster.nodes[0].metrics()?.must_have([
            "quorate_ldap_connections_dropped_total{reason=\"malformed\"} 1",
            "quorate_ldap_connections_dropped_total{reason=\"unknown_client\"} 1",
            "quorate_ldap_connections 0",
        ])
    })?;

    let mut streams = Vec::new();
    for _ in 0..512 {
        let mut stream = TcpStream::connect(front.plain)?;
        ensure!(succeeds(&mut stream, WHO_AM_I)?);
        streams.push(stream);
    }
    front.bind(255, "", "")?;
    front.reached_from("127.0.0.2").bind(0, "", "")?;
    drop(streams);
    wait::until_ok("the connections to end", limits::READY, || {
        cluster.nodes[0].metrics()?.must_have(["quorate_ldap_connections 0"])
    })
}

/// Clear text behind StartTLS is not kept for later. It fails the handshake.
pub(super) fn start_tls(front: &Front) -> Result<()> {
    const TLS_ALERT: u8 = 21;
    let (mut stream, mut received) = (bound(front, "", "")?, Vec::new());
    stream.write_all(&[message(START_TLS), message(&bind(EXEMPT.0, EXEMPT.1))].concat())?;
    stream.read_to_end(&mut received)?;
    ensure!(
        received.get(2 + usize::from(received[1])) == Some(&TLS_ALERT),
        "{received:?}"
    );
    Ok(())
}

pub(super) fn end_of_rights(cluster: &Cluster, front: &Front, slapd: &Slapd) -> Result<()> {
    let node = &cluster.nodes[0];
    node.cli("client change wiki --allow-plaintext true")?;
    let mut stream = bound(front, EXEMPT.0, EXEMPT.1)?;
    ensure!(succeeds(&mut stream, &search("pager"))? && !succeeds(&mut stream, &bind(EXEMPT.0, "wrong"))?);
    ensure!(
        !succeeds(&mut stream, &search("pager"))?,
        "a failed bind has kept the previous one"
    );

    // More than the sockets can buffer, so that the search is still running at the disable.
    for number in 0..24 {
        slapd.add(&person(
            &format!("large{number}"),
            &format!("jpegPhoto: {}\n", "x".repeat(1 << 20)),
        ))?;
    }
    let typed = passcode_of_new(cluster, front, "many1")?;
    let (mut idle, mut busy) = (bound(front, "many1", &typed)?, bound(front, "many1", &typed)?);
    busy.write_all(&message(&search("jpegPhoto")))?;
    busy.read_exact(&mut [0; 1_000])?;
    node.cli("user disable many1@example.org")?;
    ensure!(!succeeds(&mut idle, WHO_AM_I)?, "a disabled user is still bound");
    ensure!(
        io::copy(&mut busy, &mut io::sink())? < 23 << 20,
        "a disabled user's search has continued"
    );

    node.cli(&format!(
        "client create plain --ldap --allow-plaintext true --network 127.0.0.1 --application {}",
        users::APPLICATION
    ))?;
    let typed = format!("{}{}", users::PASSWORD, users::create(&node.api(), "dora")?.code());
    let mut stream = bound(front, "dora", &typed)?;
    node.api()
        .put("/api/v1/users/dora/password", &json!({"password": "Another horse, 10"}))?;
    ensure!(!succeeds(&mut stream, WHO_AM_I)?, "a bind has outlived its password");
    front.bind(49, "dora", &typed)?;
    node.cli("client delete plain --yes").map(drop)
}
