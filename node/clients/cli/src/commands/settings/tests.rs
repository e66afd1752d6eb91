//! Options that are merged with the current settings must not overwrite a change that someone has made meanwhile.

use std::io::{BufRead, BufReader, Read, Write};
use std::os::unix::net::UnixListener;

use clap::Args;
use serde_json::{Value, json};

use super::{backup::BackupOptions, https::HttpsOptions};
use crate::api::Api;

#[tokio::test]
async fn merged_settings_are_sent_with_the_revision_that_was_read() {
    let directory = tempfile::tempdir().unwrap();
    let socket = directory.path().join("admin.sock");
    let listener = UnixListener::bind(&socket).unwrap();
    let backup = json!({"enabled": true, "every_hours": 1, "keep": 1, "storage": {"directory": {}}, "revision": 7});
    let https = json!({"names": [], "certificate": "cluster_ca", "revision": 8});
    let node = std::thread::spawn(move || [&backup, &backup, &https, &https].map(|body| answer(&listener, body)));
    let api = Api::at_socket(socket);
    assert!(parse::<BackupOptions>("--s3-region=west").apply(&api).await.is_ok());
    assert!(
        parse::<HttpsOptions>("--contact=a@example.org")
            .apply(&api)
            .await
            .is_ok()
    );
    assert_eq!(node.join().unwrap(), ["", "\"7\"", "", "\"8\""]);
}

fn parse<T: Args>(option: &str) -> T {
    let matches = T::augment_args(clap::Command::new("settings")).try_get_matches_from(["settings", option]);
    T::from_arg_matches(&matches.unwrap()).unwrap()
}

/// Answers one request, and returns its `If-Match`.
fn answer(listener: &UnixListener, body: &Value) -> String {
    let mut stream = BufReader::new(listener.accept().unwrap().0);
    let lines = (&mut stream).lines().map(|line| line.unwrap().to_lowercase());
    let head = Vec::from_iter(lines.take_while(|line| !line.is_empty()));
    let header = |name: &str| {
        head.iter()
            .find_map(|line| line.strip_prefix(name))
            .unwrap_or_default()
            .to_owned()
    };
    let mut sent = vec![0; header("content-length: ").parse().unwrap_or(0)];
    stream.read_exact(&mut sent).unwrap();
    let length = body.to_string().len();
    let response = format!("HTTP/1.1 200 OK\r\ncontent-length: {length}\r\n\r\n{body}");
    stream.get_mut().write_all(response.as_bytes()).unwrap();
    header("if-match: ")
}
