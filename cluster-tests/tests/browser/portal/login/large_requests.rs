//! What an application takes without Quorate also reaches it with Quorate.

use anyhow::{Result, ensure};
use cluster_tests::http::Request;

use super::wanted_pages::noise;
use super::wiki::{FRAME, Wiki};
use crate::portal::Portal;

pub fn pass(portal: &Portal, wiki: &Wiki, user: &str) -> Result<()> {
    let passes = |what: &str, request: Request| {
        let page = portal.http(request)?;
        let is_served = page.status == 200 && page.body.contains(&format!("[remote-user: {user}]"));
        ensure!(is_served, "{what}: {} {:.200}", page.status, page.body);
        Ok(())
    };

    // By default, nginx has four buffers of 8 KiB for the lines of a head.
    let long = noise(7_700);
    let starts = [
        ("Cookie", "a="),
        ("Referer", "https://example.org/"),
        ("Authorization", "Bearer "),
    ];
    let mut largest = Request::get(&wiki.at(&format!("/?q={long}")));
    for (name, start) in starts {
        largest = largest.header(name, &format!("{start}{long}"));
    }
    passes("the largest head", largest)?;
    let many = (0..900).fold(Request::get(&wiki.url), |request, n| {
        request.header(&format!("X-{n}"), "y")
    });
    passes("many headers", many)?;
    passes("an upload", Request::post(&wiki.url).form(&"x".repeat(2 << 20)))?;

    // The key is the example of RFC 6455. The application hangs up after its first frame.
    let handshake = [
        ("Connection", "Upgrade"),
        ("Upgrade", "websocket"),
        ("Sec-WebSocket-Version", "13"),
        ("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="),
        ("Remote-User", "boss"),
    ];
    let socket = portal.http(Request::get(&wiki.url).headers(&handshake))?;
    ensure!(
        socket.status == 101 && socket.header("remote-user") == Some(user) && socket.body == FRAME,
        "{socket:?}"
    );
    Ok(())
}
