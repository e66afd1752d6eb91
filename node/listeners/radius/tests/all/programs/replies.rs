//! What reply rules add to an accept, as FreeRADIUS's radclient understands it, which has dictionaries of its own.

use quorate_core::reply::dictionary::{self, Definition, Kind};
use quorate_core::reply::{Login, Reply, ReplyKind, reply_by};
use quorate_core::{
    Application, ApplicationId, ApplicationSettings, ReplyAttribute, ReplyRule, ReplyRuleId, ReplyRuleSettings,
    Revision,
};
use quorate_nas::{Request, rfc2865};

use super::radclient::radclient;
use crate::house::{ACCEPT, Harness, Nas, SECRET, client, vpn};

const REQUEST: &str = "User-Name = ada, User-Password = x, Message-Authenticator = 0x00";

/// What an accept carries if one rule sets these attributes.
fn carrying(attributes: Vec<ReplyAttribute>) -> Reply {
    let rule = ReplyRule {
        id: ReplyRuleId(1),
        settings: ReplyRuleSettings {
            name: "rule".into(),
            attributes: attributes.into(),
            ..ReplyRuleSettings::default()
        },
        enabled: true,
        revision: Revision(1),
        epoch: 0,
    };
    let application = Application {
        id: ApplicationId(1),
        settings: ApplicationSettings::default(),
        enabled: true,
        revision: Revision(1),
        epoch: 0,
    };
    let login = Login {
        client: &client("vpn", "127.0.0.0/8"),
        application: &application,
        user: None,
    };
    reply_by([&rule.into()], &login, ReplyKind::Accept)
}

fn set(name: &str, value: &str) -> ReplyAttribute {
    ReplyAttribute {
        name: name.into(),
        value: value.into(),
        ..ReplyAttribute::default()
    }
}

/// A value of this type, and how radclient prints it.
fn example(one: &Definition) -> (String, String) {
    let (typed, printed) = match one.kind {
        Kind::Text => ("staff 7", "\"staff 7\""),
        Kind::Octets => ("staff", "0x7374616666"),
        Kind::Ipv4 => ("192.0.2.7", "192.0.2.7"),
        Kind::Ipv6 => ("2001:db8::7", "2001:db8::7"),
        Kind::Ipv6Prefix => ("2001:db8:7::/48", "2001:db8:7::/48"),
        Kind::InterfaceId => ("0:0:0:7", "0:0:0:7"),
        Kind::Number => match one.values.last() {
            Some((name, _)) => (*name, *name),
            None => ("777", "777"),
        },
    };
    (typed.to_owned(), printed.to_owned())
}

#[tokio::test]
#[ignore = "needs radclient: run ops/test programs"]
async fn radclient_knows_every_attribute_of_every_vendor_by_the_same_name_and_type() {
    let harness = Harness::open(vpn(), |_| ACCEPT).await;
    let known: Vec<Definition> = dictionary::all()
        .filter(|one| one.refused.is_none() && !one.is_sealed)
        .collect();
    assert!(known.len() > 200);
    // By vendor, and as many as a packet holds.
    for group in known.chunk_by(|one, next| one.vendor == next.vendor) {
        for group in group.chunks(60) {
            let reply = carrying(group.iter().map(|one| set(&one.name(), &example(one).0)).collect());
            assert!(reply.left_out.is_empty(), "{reply:?}");
            *harness.stub.reply.lock().unwrap() = reply;
            let said = radclient(&harness, "auth", SECRET, REQUEST).await;
            assert!(said.contains("Received Access-Accept"), "{said}");
            for one in group {
                let tag = if one.is_tagged { ":0" } else { "" };
                let line = format!("\t{}{tag} = {}\n", one.name(), example(one).1);
                assert!(said.contains(&line), "{line}{said}");
            }
        }
    }
}

#[tokio::test]
#[ignore = "needs radclient: run ops/test programs"]
async fn tags_order_and_repeated_attributes_arrive_as_they_were_set() {
    let harness = Harness::open(vpn(), |_| ACCEPT).await;
    let tagged = |tag, name, value| ReplyAttribute {
        tag: Some(tag),
        ..set(name, value)
    };
    let mut reply = carrying(vec![
        tagged(1, "Tunnel-Type", "VLAN"),
        tagged(1, "Tunnel-Private-Group-Id", "20"),
        tagged(2, "Tunnel-Type", "L2TP"),
        set("Cisco-AVPair", "shell:priv-lvl=15"),
        set("Class", "0x00ff"),
        set("Cisco-AVPair", "shell:roles=admin"),
    ]);
    reply.message = Some("Welcome".into());
    *harness.stub.reply.lock().unwrap() = reply;
    let said = radclient(&harness, "auth", SECRET, REQUEST).await;
    let lines = [
        "Reply-Message = \"Welcome\"",
        "Tunnel-Type:1 = VLAN",
        "Tunnel-Private-Group-Id:1 = \"20\"",
        "Tunnel-Type:2 = L2TP",
        "Cisco-AVPair = \"shell:priv-lvl=15\"",
        "Class = 0x00ff",
        "Cisco-AVPair = \"shell:roles=admin\"",
    ];
    assert!(said.contains(&lines.join("\n\t")), "{said}");
}

#[tokio::test]
#[ignore = "needs radclient: run ops/test programs"]
async fn what_a_packet_has_no_room_for_is_left_out() {
    let harness = Harness::open(vpn(), |_| ACCEPT).await;
    let long = "x".repeat(200);
    let reply = carrying((0..30).map(|_| set("Filter-Id", &long)).collect());
    // 4,096 - 20 - 18 octets hold twenty times 202.
    assert_eq!((reply.attributes.len(), reply.left_out.len()), (20, 10));
    *harness.stub.reply.lock().unwrap() = reply;
    let nas = Nas::new(harness.address()).await;
    for (proxies, wanted) in [(0, 20), (3, 17)] {
        let mut request = Request::access(b"ada").password(b"x");
        for _ in 0..proxies {
            request = request.attribute(rfc2865::PROXY_STATE_TYPE, &[7; 200]);
        }
        let sent = nas.send(&request).await;
        let datagram = nas.receive().await;
        assert!(datagram.len() <= 4_096, "{}", datagram.len());
        let answer = sent.verify(&datagram, SECRET).unwrap();
        assert_eq!(answer.attributes.len(), wanted, "beside {proxies} Proxy-States");
    }
}
