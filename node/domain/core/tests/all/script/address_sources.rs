//! Address sources in scripts.

use quorate_core::{
    AddressEntry, AddressSourceId, AddressSourceKind, AddressSourceSettings, Change, Configured, Revision, SealedUrl,
};

use super::words::{Words, sealed};

/// `[kind=KIND] [file=PATH] [url=SECRET] [entries=NETWORK,ASN…] [hours=N] [proxy=HOST:PORT] [ca=PEM]`.
pub fn settings(words: &Words, name: &str) -> AddressSourceSettings {
    let kind = AddressSourceKind::all().find(|kind| kind.into_str() == words.or("kind", "tor"));
    AddressSourceSettings {
        name: name.into(),
        kind: kind.unwrap(),
        file: words.key("file").map(Into::into),
        url: words.key("url").map(|url| SealedUrl {
            host: "data.test".into(),
            sealed: sealed(url),
        }),
        refresh_hours: words.number("hours", 24) as u32,
        entries: words.list("entries", |entry| match entry.parse() {
            Ok(asn) => AddressEntry::Asn(asn),
            Err(_) => AddressEntry::Network(entry.parse().unwrap()),
        }),
        proxy: words.key("proxy").map(Into::into),
        ca_pem: words.key("ca").map(Into::into),
    }
}

pub fn samples() -> [Change; 5] {
    let (id, expected) = (AddressSourceId(9), Some(Revision(300)));
    let sample = |line| settings(&Words::parse(line), "data");
    [
        id.create(sample("create url=key entries=192.0.2.0/24,64500 proxy=a:1 ca=pem")),
        id.configure(expected, sample("change kind=asn file=/data")),
        id.disable(expected),
        id.enable(expected),
        id.delete(expected),
    ]
}
