//! Upstreams and TLS profiles in scripts.

use quorate_core::{
    Change, Command, Configured, CrlHeader, CrlUrl, OwnCa, Revision, SerialBlock, SerialDigest, TlsProfileId,
    TlsProfileSettings, UpstreamId, UpstreamSettings,
};

use quorate_core::command::{NoteCrlDownload, StoreSerials};
use quorate_message::Message;

use super::World;
use super::words::{Words, id, sealed};

/// `[domain=NAME] [uploaded=yes] [peers=PEM] [crl=BYTES] [crl-url=URL edition=N] [rsa-pss=no] [field=FIELD]
/// [tls13=yes]`.
pub fn tls_profile(words: &Words, name: &str) -> TlsProfileSettings {
    TlsProfileSettings {
        name: name.into(),
        server_name: words.or("domain", "radius.test").into(),
        chain_pem: "chain".into(),
        key: sealed("key"),
        own_ca: (!words.has("uploaded")).then(|| OwnCa {
            certificate_pem: "ca".into(),
            key: sealed("key of the ca"),
        }),
        peer_ca_pem: words.key("peers").map(Into::into),
        crl_pem: words.parsed("crl").map(|bytes| "x".repeat(bytes).into()),
        user_field: words.or("field", "upn").parse().unwrap(),
        allows_tls13: words.has("tls13"),
        requires_sid: words.has("require-sid"),
        crl_urls: Vec::from_iter(words.key("crl-url").map(|url| CrlUrl {
            url: url.into(),
            lists: vec![list(words.number("edition", 1))],
            problem: None,
        })),
        omits_rsa_pss: words.key("rsa-pss") == Some("no"),
        ..TlsProfileSettings::default()
    }
}

/// Each edition revokes one serial number of its own.
pub fn block(edition: u64) -> SerialBlock {
    SerialBlock::all_of(vec![SerialDigest::of(&edition.to_be_bytes())]).remove(0)
}

/// Editions 0 and 1 have expired. The first has another signer, and the second another scope.
pub fn list(edition: u64) -> CrlHeader {
    CrlHeader {
        signer: [u8::from(edition > 0); 32],
        scope: Box::from_iter((edition == 1).then_some(1)),
        issued_s: edition,
        expires_s: if edition > 1 { u64::MAX } else { 0 },
        blocks: vec![block(edition).id()],
        ..CrlHeader::default()
    }
}

impl World {
    /// `store edition=N`, `note PROFILE url=URL [edition=N] [problem=TEXT]`, `show PROFILE`.
    pub fn crl(&mut self, words: &Words) {
        let profile = || TlsProfileId(id(&words.plain[1]));
        match &*words.plain[0] {
            "store" => {
                let block = block(words.number("edition", 1));
                self.apply_and_say(&Command::StoreSerials(StoreSerials { block }));
            }
            "note" => self.apply_and_say(&Command::NoteCrlDownload(NoteCrlDownload {
                profile: profile(),
                url: words.or("url", "").into(),
                lists: Vec::from_iter(words.parsed("edition").map(list)),
                problem: words.key("problem").map(Message::verbatim),
            })),
            _ => {
                // As after a snapshot.
                self.state = quorate_core::State::from_rows(self.state.rows()).unwrap();
                let profile = self.state.tls_profile(profile()).unwrap().clone();
                let editions = Vec::from_iter(profile.crl_headers().map(|list| list.issued_s));
                let problems = Vec::from_iter(profile.crl_urls.iter().flat_map(|it| it.problem.as_deref()));
                let blocks = Vec::from_iter((1..10).filter(|it| self.state.serial_block(block(*it).id()).is_some()));
                self.say(format!(
                    "editions {editions:?}, problems {problems:?}, blocks {blocks:?}"
                ));
            }
        }
    }
}

/// `[servers=HOST:PORT…] [secret=SECRET] [radsec=PROFILE] [peer=NAME] [timeout=MS] [realms=REALM…] [allow=NAME…]`.
pub fn upstream(words: &Words, name: &str) -> UpstreamSettings {
    let secret = words.key("secret").or((!words.has("radsec")).then_some("secret"));
    UpstreamSettings {
        name: name.into(),
        servers: words
            .or("servers", "nps.test:1812")
            .split(',')
            .map(Into::into)
            .collect(),
        secret: secret.map(sealed).unwrap_or_default(),
        radsec_profile: words.key("radsec").map(|name| TlsProfileId(id(name))),
        radsec_name: words.key("peer").map(Into::into),
        timeout_ms: words.number("timeout", 3_000) as u32,
        realms: words.list("realms", |realm| realm.into()),
        allowed_attributes: words.list("allow", |name| name.into()),
        checks_super_admins: words.has("super-admins"),
        ..UpstreamSettings::default()
    }
}

pub fn samples() -> impl Iterator<Item = Change> {
    let profiles = ["create peers=pem crl=3 field=email tls13=yes", "change uploaded=yes"];
    let upstreams = ["create realms=a.test,* allow=Class", "change radsec=wifi peer=b.test"];
    let profiles = changes(
        TlsProfileId(9),
        profiles.map(|line| tls_profile(&Words::parse(line), "wifi")),
    );
    profiles.into_iter().chain(changes(
        UpstreamId(9),
        upstreams.map(|line| upstream(&Words::parse(line), "nps")),
    ))
}

pub fn changes<Id: Configured>(id: Id, [created, changed]: [Id::Settings; 2]) -> [Change; 5] {
    let expected = Some(Revision(300));
    [
        id.create(created),
        id.configure(expected, changed),
        id.disable(expected),
        id.enable(expected),
        id.delete(expected),
    ]
}
