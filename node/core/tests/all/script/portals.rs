//! Portals and their profiles in scripts.

use quorate_core::{change::*, *};

use super::words::{Words, id};

/// `create-portal staff client=web url=… methods=totp own-addresses=sms geo=home syslog=soc`,
/// `create-geo-profile home allow=CH deny=CH-ZH`, `create-syslog-profile soc address=…`, and `change-…`, `disable-…`, …
pub fn change(words: &Words, expected: Option<Revision>) -> Change {
    let name = &words.plain[1];
    let (verb, kind) = words.plain[0].split_once('-').unwrap();
    match kind {
        "portal" => {
            let (id, settings) = (PortalId(id(name)), portal(words, name));
            match verb {
                "create" => Change::CreatePortal(Create { id, settings }),
                "change" => Change::ChangePortal(Configure { id, expected, settings }),
                "disable" => Change::DisablePortal(Disable { id, expected }),
                "enable" => Change::EnablePortal(Enable { id, expected }),
                "delete" => Change::DeletePortal(Delete { id, expected }),
                other => panic!("no such verb: {other}"),
            }
        }
        "geo-profile" => {
            let (id, settings) = (GeoProfileId(id(name)), geo_profile(words, name));
            match verb {
                "create" => Change::CreateGeoProfile(Create { id, settings }),
                "change" => Change::ChangeGeoProfile(Configure { id, expected, settings }),
                "disable" => Change::DisableGeoProfile(Disable { id, expected }),
                "enable" => Change::EnableGeoProfile(Enable { id, expected }),
                "delete" => Change::DeleteGeoProfile(Delete { id, expected }),
                other => panic!("no such verb: {other}"),
            }
        }
        "syslog-profile" => {
            let (id, settings) = (SyslogProfileId(id(name)), syslog_profile(words, name));
            match verb {
                "create" => Change::CreateSyslogProfile(Create { id, settings }),
                "change" => Change::ChangeSyslogProfile(Configure { id, expected, settings }),
                "disable" => Change::DisableSyslogProfile(Disable { id, expected }),
                "enable" => Change::EnableSyslogProfile(Enable { id, expected }),
                "delete" => Change::DeleteSyslogProfile(Delete { id, expected }),
                other => panic!("no such verb: {other}"),
            }
        }
        other => panic!("no such object: {other}"),
    }
}

fn portal(words: &Words, name: &str) -> PortalSettings {
    let kinds = |key| {
        Some(
            words
                .key(key)?
                .split(',')
                .filter_map(CodeKind::of_label)
                .collect::<CodeKinds>(),
        )
    };
    let usual = PortalSettings::default();
    PortalSettings {
        name: name.into(),
        url: words.or("url", &format!("https://{name}.example.org")).into(),
        client: ClientId(id(&words.or("client", name))),
        methods: kinds("methods").unwrap_or(usual.methods),
        own_addresses: kinds("own-addresses").unwrap_or_default(),
        geo_profile: words.key("geo").map(|name| GeoProfileId(id(name))),
        syslog_profile: words.key("syslog").map(|name| SyslogProfileId(id(name))),
        ..usual
    }
}

fn geo_profile(words: &Words, name: &str) -> GeoProfileSettings {
    let areas = |key| {
        words
            .or(key, "")
            .split_terminator(',')
            .map(|area| area.parse().unwrap())
            .collect()
    };
    GeoProfileSettings {
        name: name.into(),
        allow: areas("allow"),
        deny: areas("deny"),
        allow_others: words.key("allow").is_none(),
    }
}

fn syslog_profile(words: &Words, name: &str) -> SyslogProfileSettings {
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
    objects
        .into_iter()
        .flat_map(lines)
        .map(|line| change(&Words::parse(&line), Some(Revision(300))))
        .collect()
}
