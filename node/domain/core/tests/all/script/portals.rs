//! Portals and their profiles in scripts.

use quorate_core::{
    Change, ClientId, CodeKind, CodeKinds, GeoProfileId, GeoProfileSettings, PortalSettings, SyslogProfileId,
    SyslogProfileSettings, SyslogTransport,
};

use super::{
    World, configured,
    words::{Words, duration_ms, id},
};

/// `client=web url=URL methods=totp own-addresses=sms geo=home syslog=soc`.
pub fn portal(words: &Words, name: &str) -> PortalSettings {
    let labelled =
        |labels: &str| CodeKinds::from_iter(labels.split(',').filter_map(|label| label.parse::<CodeKind>().ok()));
    let kinds = |key| words.key(key).map(labelled);
    let usual = PortalSettings::default();
    PortalSettings {
        name: name.into(),
        url: words.or("url", &format!("https://{name}.example.org")).into(),
        client: ClientId(id(&words.or("client", name))),
        methods: kinds("methods").unwrap_or(usual.methods),
        own_addresses: kinds("own-addresses").unwrap_or_default(),
        geo_profile: words.key("geo").map(|name| GeoProfileId(id(name))),
        syslog_profile: words.key("syslog").map(|name| SyslogProfileId(id(name))),
        sso_absolute_ms: words.key("sso-absolute").map(duration_ms),
        ..usual
    }
}

/// `allow=CH deny=CH-ZH`.
pub fn geo_profile(words: &Words, name: &str) -> GeoProfileSettings {
    let areas = |key| words.list(key, |area| area.parse().unwrap());
    GeoProfileSettings {
        name: name.into(),
        allow: areas("allow"),
        deny: areas("deny"),
        allow_others: words.key("allow").is_none(),
    }
}

pub fn syslog_profile(words: &Words, name: &str) -> SyslogProfileSettings {
    SyslogProfileSettings {
        name: name.into(),
        address: words.or("address", "logs.example.org:6514").into(),
        transport: SyslogTransport::Tls,
        ca: "PEM".into(),
    }
}

/// A sample of each change, for the frozen bytes.
pub fn samples() -> Vec<Change> {
    let objects = [
        "portal staff own-addresses=sms geo=home syslog=soc",
        "geo-profile home allow=CH,10.0.0.0/8 deny=CH-ZH",
        "syslog-profile soc",
    ];
    let lines = |object| ["create", "change", "disable", "enable", "delete"].map(|verb| format!("{verb}-{object}"));
    let change = |line| configured::change(&World::new(), &Words::parse(&format!("{line} expected=300")));
    objects.into_iter().flat_map(lines).map(change).collect()
}
