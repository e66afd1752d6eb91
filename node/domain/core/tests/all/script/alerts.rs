//! Alert rules, alert receivers and syslog servers in scripts.

use quorate_core::{
    AlertReceiverId, AlertReceiverSettings, AlertRuleId, AlertRuleSettings, Change, SealedUrl, SyslogServerId,
    SyslogServerSettings,
};

use super::upstreams::changes;
use super::words::{Words, sealed};

/// `[count=N]`.
pub fn rule(words: &Words, name: &str) -> AlertRuleSettings {
    AlertRuleSettings {
        name: name.into(),
        rule: "lockouts".into(),
        thresholds: [("count".to_owned(), words.number("count", 10) as u32)].into(),
    }
}

/// `[email=ADDRESS] [url=HOST] [secret=SECRET]`.
pub fn receiver(words: &Words, name: &str) -> AlertReceiverSettings {
    AlertReceiverSettings {
        name: name.into(),
        email: words.key("email").map(Into::into),
        url: words.key("url").map(|host| SealedUrl {
            host: host.into(),
            sealed: sealed(host),
        }),
        secret: words.key("secret").map(sealed).unwrap_or_default(),
        ca_pem: None,
        proxy: None,
    }
}

/// `[transport=TRANSPORT] [facility=NAME] [ca=PEM] [peer=NAME] [key=KEY]`.
pub fn syslog_server(words: &Words, name: &str) -> SyslogServerSettings {
    SyslogServerSettings {
        name: name.into(),
        address: "logs.test:514".into(),
        transport: words.or("transport", "tcp").parse().unwrap(),
        facility: words.key("facility").map(Into::into),
        ca: words.or("ca", "").into(),
        server_name: words.key("peer").map(Into::into),
        certificate_pem: words.key("key").map(|_| "chain".into()),
        key_pem: words.key("key").map(sealed).unwrap_or_default(),
    }
}

pub fn samples() -> impl Iterator<Item = Change> {
    let lines = [
        "create email=a@b.test",
        "change count=3 url=a.test secret=s transport=tls facility=auth ca=c peer=p key=k",
    ];
    [
        changes(AlertRuleId(9), lines.map(|line| rule(&Words::parse(line), "locks"))),
        changes(
            AlertReceiverId(9),
            lines.map(|line| receiver(&Words::parse(line), "ops")),
        ),
        changes(
            SyslogServerId(9),
            lines.map(|line| syslog_server(&Words::parse(line), "siem")),
        ),
    ]
    .into_iter()
    .flatten()
}
