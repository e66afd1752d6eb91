//! Reply rules: what is wrong with them is named when they are typed, and no reply outgrows its packet.

use std::{collections::BTreeSet, sync::Arc};

use proptest::{collection::vec, prelude::*};
use quorate_core::{
    ClientId, Level, ReplyAttribute, ReplyRule, ReplyRuleId, ReplyRuleSettings, Revision, Settings, State, UserId,
    limits,
    reply::{
        Login, ReplyKind,
        dictionary::{self, Definition, Kind},
        reply_by,
    },
};

use crate::script::{World, replies::attribute, words::id};

fn state() -> State {
    let mut world = World::founded(Level::SECOND);
    world.run_lines(&[
        "admin create-application app",
        "admin create-client vpn",
        "admin create-user alice password=pw ; set-local alice groups=staff,vpn",
    ]);
    world.state
}

fn rule(attributes: &[&str]) -> ReplyRuleSettings {
    ReplyRuleSettings {
        name: "rule".into(),
        attributes: attributes.iter().map(|text| attribute(text)).collect(),
        ..ReplyRuleSettings::default()
    }
}

/// What is wrong with a rule that sets this attribute.
fn mistake(text: &str) -> String {
    let found = rule(&[text]).check(&state()).into_iter();
    let said = found.map(|one| {
        let hint = one.hint.as_deref().unwrap_or_default();
        format!("{} {}: {hint}", one.field, one.problem)
    });
    said.collect::<Vec<_>>().join("\n")
}

/// A value that fits every type of attribute.
fn sample(one: &Definition) -> &'static str {
    match one.kind {
        Kind::Text | Kind::Octets => "staff",
        Kind::Number => "3",
        Kind::Ipv4 => "192.0.2.1",
        Kind::Ipv6 => "2001:db8::1",
        Kind::Ipv6Prefix => "2001:db8:1::/48",
        Kind::InterfaceId => "0:0:0:1",
    }
}

#[test]
fn every_attribute_is_found_by_its_name_and_numbers_and_shows_what_was_typed() {
    let mut names = BTreeSet::new();
    for one in dictionary::all() {
        let name = one.name();
        assert!(names.insert(name.to_ascii_lowercase()), "{name} is there twice");
        assert_eq!(dictionary::named(&name.to_uppercase()), Some(one));
        assert_eq!(dictionary::numbered(one.vendor, one.number), one);
        for (label, number) in one.values {
            let typed = one.encode(None, &label.to_lowercase()).unwrap();
            assert_eq!(typed, one.encode(None, &number.to_string()).unwrap(), "{name}");
            assert_eq!(one.decode(&typed), (None, (*label).to_owned()), "{name}");
        }
        let tag = one.is_tagged.then_some(7);
        let value = one.encode(tag, sample(&one)).unwrap();
        let (shown_tag, shown) = one.decode(&value);
        assert_eq!(shown_tag, tag, "{name}");
        assert_eq!(one.encode(tag, &shown).unwrap(), value, "{name}");
    }
    let other = dictionary::named("Attr-26.2011.29").unwrap();
    assert_eq!(
        (other.vendor, other.number, &*other.name()),
        (2011, 29, "Attr-26.2011.29")
    );
    assert_eq!(other.encode(None, "0x00ff").unwrap()[..], [0, 255]);
    assert_eq!(dictionary::named("attr-26.311.16").unwrap().name(), "MS-MPPE-Send-Key");
}

#[test]
fn what_is_wrong_is_named_with_what_is_right() {
    let cases = [
        ("Tunnel-Typ=VLAN", "did you mean Tunnel-Type?"),
        ("User-Role=x", "did you mean Aruba-User-Role"),
        ("xyz=1", "run `quorate reply attributes` to list all attributes"),
        (
            "Tunnel-Type=VLAM",
            "of the wrong type: use a number, or one of these: PPTP,",
        ),
        ("Session-Timeout=1h", "use a number from 0 to 4294967295"),
        ("Framed-IP-Address=10.0.0", "use an IPv4 address such as 192.0.2.1"),
        ("Class=0x123", "pairs of hexadecimal digits"),
        ("Class:1=x", "cannot have a tag"),
        ("Tunnel-Preference=16777216", "use a number from 0 to 16777215"),
        ("Filter-Id={grup}", "has an unknown placeholder: use {user}, {name}"),
        ("Filter-Id={group", "has an unknown placeholder"),
        ("Tunnel-Password=x", "contains a secret"),
        ("MS-MPPE-Send-Key=x", "contains a secret"),
        ("Attr-26.311.17=x", "contains a secret"),
        ("Cisco-AVPair=tunnel:tunnel-password=x", "contains a secret"),
        ("State=x", "is set by Quorate itself"),
        ("Message-Authenticator=x", "is set by Quorate itself"),
        ("Proxy-State=x", "is set by Quorate itself"),
        ("Prompt=0", "is set by Quorate itself"),
        ("Reply-Message=x", "use messages.accept"),
        ("Vendor-Specific=x", "Attr-26.VENDOR.NUMBER"),
    ];
    for (typed, wanted) in cases {
        let said = mistake(typed);
        let (name, _) = typed.split_once(['=', ':']).unwrap();
        assert!(said.starts_with(&format!("attributes.{name} ")), "{typed}: {said}");
        assert!(said.contains(wanted), "{typed}: {said}");
    }
    for right in [
        "Tunnel-Type:1=13",
        "class=OU={group};",
        "Filter-Id={{a}}",
        "Egress-VLANID=0x31000014",
    ] {
        assert_eq!(mistake(right), "", "{right}");
    }
    let long = "x".repeat(248);
    assert!(mistake(&format!("Cisco-AVPair={long}")).contains("use at most 247 bytes"));
    assert_eq!(mistake(&format!("Filter-Id={long}")), "");
    assert!(mistake(&format!("Filter-Id={long}123456")).contains("use at most 253 bytes"));
    let large = format!("Filter-Id={long}");
    let found = rule(&[&*large; 17]).check(&state()).into_iter().next().unwrap();
    assert_eq!(
        (&*found.field, &*found.problem),
        ("attributes", "does not fit into a RADIUS packet")
    );
}

#[test]
fn messages_to_strangers_say_nothing_about_users() {
    let check = |accept: Option<&str>, reject: Option<&str>| {
        let mut settings = rule(&[]);
        settings.messages.accept = accept.map(Into::into);
        settings.messages.reject = reject.map(Into::into);
        let found = settings.check(&state()).into_iter();
        found.map(|one| one.field).collect::<Vec<_>>()
    };
    assert_eq!(
        check(Some("Hello {name} in {groups}"), Some("No entry by {client}")),
        [""; 0]
    );
    assert_eq!(
        check(Some("Hello {nam}"), Some("No entry, {name}")),
        ["messages.accept", "messages.reject"]
    );
}

fn stored(number: u64, settings: ReplyRuleSettings) -> Arc<ReplyRule> {
    Arc::new(ReplyRule {
        id: ReplyRuleId(number),
        settings,
        enabled: true,
        revision: Revision(1),
        epoch: 0,
    })
}

proptest! {
    /// Whatever is in the log, an accept has only attributes that a packet can hold, and nothing panics.
    #[test]
    fn no_reply_outgrows_its_packet(
        values in vec(("[{}a-z;: ]{1,40}|\\PC{1,90}|[a-z]{200,300}", 0..400_usize, any::<bool>()), 0..60),
        tag in prop::option::of(0..40_u8),
    ) {
        let state = state();
        let names: Vec<_> = dictionary::all().map(|one| one.name()).collect();
        let attributes = values.into_iter().map(|(value, name, adds)| ReplyAttribute {
            name: names[name % names.len()].as_ref().into(),
            tag,
            value: value.into(),
            adds,
            secret: None,
        });
        let mut settings = ReplyRuleSettings { attributes: attributes.collect(), ..rule(&[]) };
        settings.messages.accept = Some("{groups}".repeat(30).into());
        let _ = settings.check(&state);
        let client = state.client(ClientId(id("vpn"))).unwrap();
        let login = Login {
            client,
            application: state.application(client.application).unwrap(),
            user: state.user(UserId(id("alice"))).map(|user| &**user),
        };
        let rules = [stored(1, settings.clone()), stored(2, settings)];
        let reply = reply_by(&rules, &login, ReplyKind::Accept);
        let size = |one: &quorate_core::reply::SentAttribute| one.definition.size_of(&one.value);
        prop_assert!(reply.attributes.iter().map(size).sum::<usize>() <= limits::REPLY_BYTES);
        prop_assert!(reply.attributes.iter().all(|one| size(one) <= 255 && one.definition.refused.is_none()));
        prop_assert_eq!(reply.message.map(|text| text.len()), Some(limits::PROMPT_BYTES));
        prop_assert!(reply_by(&rules, &login, ReplyKind::Reject).attributes.is_empty());
    }
}
