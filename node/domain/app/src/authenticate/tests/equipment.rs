//! Computers and listed devices beside users.

use quorate_core::change::ConfirmReference;
use quorate_core::login::Credential;
use quorate_core::references::findings;
use quorate_core::{
    Attribute, AttributeKind, Factor, MacBypass, NameOwner, NetworkLogin, OuterName, RadiusMethod, RadiusOptions,
    Reason,
};

use super::directory::{ALICE, Office};
use super::network::{office, request};
use crate::authenticate::{AccessRequest, Decision, Silence};
use crate::testing::{ROOT, client, groups, new_user};

const PRINTER: &str = "00-11-22-AA-BB-CC";
const PC: &str = "host/pc1.example.org";

/// A client that requires the group `vpn`, with the office's computers and one printer.
async fn wired() -> Office {
    let mut office = office(Factor::Password, RadiusMethod::EapTls).await;
    let directory = office.world.replica.leader().directories().next().unwrap().id;
    let mut settings = client("switch", "198.51.100.0/24", office.client.application);
    settings.entrance.required_groups = ["vpn".into()].into();
    let listed = |address: &str, group: &str| MacBypass {
        address: address.parse().unwrap(),
        group: Some(group.into()),
    };
    settings.set_radius(RadiusOptions {
        methods: [RadiusMethod::Pap, RadiusMethod::EapTls].into(),
        computer_directory: Some(directory),
        mac_bypass: Some([listed(PRINTER, "vpn"), listed("0211.22aa.bbcc", "cameras")].into()),
        ..RadiusOptions::default()
    });
    office.client = office.world.add_client(settings).await;
    office.world.directories.put("pc1$", "", None);
    office
}

async fn present(office: &Office, name: &str, sid: Option<&str>, outer: Option<&str>) -> Decision {
    let network = NetworkLogin {
        certificate: Some("CN=pc1".into()),
        sid: sid.map(Into::into),
        outer_name: outer.map(|name| OuterName {
            name: name.into(),
            owner: NameOwner::OtherUser,
            session: None,
        }),
        ..NetworkLogin::new(RadiusMethod::EapTls)
    };
    let access = request(office, name, Credential::Absent, network);
    office.node.authenticate(access).await.decision
}

#[tokio::test]
async fn a_computer_needs_an_active_account_with_its_sid_and_a_required_group() {
    let office = wired().await;
    let (directories, reject) = (&office.world.directories, Decision::Reject);
    directories.change("pc1$", |it| it.sid = Some("S-1-5-21-8".to_owned()));
    for name in [PC, "pc1$@example.org"] {
        assert_eq!(present(&office, name, Some("S-1-5-21-8"), None).await, Decision::ACCEPT);
    }
    assert!(office.user("pc1$@example.org").is_none());
    assert_eq!(present(&office, ALICE, None, None).await, Decision::ACCEPT);
    assert_eq!(
        present(&office, PC, Some("S-1-5-21-7"), None).await,
        reject(Reason::SidMismatch)
    );
    assert_eq!(
        present(&office, "host/pc2", None, None).await,
        reject(Reason::UnknownComputer)
    );
    assert_eq!(
        present(&office, "pc1$@partner.example", None, None).await,
        reject(Reason::UnknownComputer)
    );
    directories.change("pc1$", |it| it.groups = groups(&["lab"]));
    assert_eq!(present(&office, PC, None, None).await, reject(Reason::NotInGroups));
    directories.change("pc1$", |it| it.is_state_unknown = true);
    assert_eq!(
        present(&office, PC, None, None).await,
        Decision::Silent(Silence::Directory)
    );
    directories.change("pc1$", |it| it.active = false);
    assert_eq!(
        present(&office, PC, None, None).await,
        reject(Reason::DisabledInDirectory)
    );
    *directories.are_searches_down.lock() = true;
    assert_eq!(
        present(&office, PC, None, None).await,
        Decision::Silent(Silence::Directory)
    );
}

#[tokio::test]
async fn computers_wait_for_the_confirmation_of_a_recreated_base_but_not_of_a_filter() {
    let office = wired().await;
    let (searched, admin) = (&office.world.directories.searched, &office.world.admin.directories);
    *searched.lock() = groups(&["base", "filter"]);
    let create = |position: usize, id: &str| id.clone_into(&mut searched.lock()[position].unique_id);
    create(0, "first base");
    create(1, "first group");
    assert_eq!(present(&office, ALICE, None, None).await, Decision::ACCEPT);
    admin.follow_names().await;

    create(1, "second group");
    assert_eq!(present(&office, PC, None, None).await, Decision::ACCEPT);
    create(0, "second base");
    assert_eq!(
        present(&office, PC, None, None).await,
        Decision::Reject(Reason::DisabledInDirectory)
    );

    let state = office.world.replica.leader();
    let base = findings(&state)
        .into_iter()
        .find(|it| it.name.starts_with("cn=base"))
        .unwrap();
    let change = ConfirmReference {
        object: base.object,
        finding: base.digest(),
    };
    admin.confirm_reference(ROOT, change).await.unwrap();
    assert_eq!(present(&office, PC, None, None).await, Decision::ACCEPT);
}

#[tokio::test]
async fn a_computer_cannot_call_itself_by_another_name() {
    let office = wired().await;
    for own in ["host/PC1", "OFFICE\\PC1$", "pc1.example.org", "anonymous@example.org"] {
        assert_eq!(present(&office, PC, None, Some(own)).await, Decision::ACCEPT, "{own}");
    }
    for other in ["alice", "pc1", "host/pc2.example.org", "pc2$", "boss\0\\pc1$"] {
        let mismatch = Decision::Reject(Reason::OuterNameMismatch);
        assert_eq!(present(&office, PC, None, Some(other)).await, mismatch, "{other}");
    }
}

#[tokio::test]
async fn a_listed_address_counts_only_where_the_device_has_seen_it_on_a_port() {
    let office = wired().await;
    let ask = async |name: &str, station: Option<&str>, attribute: Option<(AttributeKind, u32)>| {
        let access = AccessRequest {
            calling_station_id: station.map(Into::into),
            attributes: Vec::from_iter(attribute.map(|(kind, value)| Attribute {
                kind,
                value: value.to_be_bytes().into(),
            })),
            ..office.world.packet(&office.client, name, name, None)
        };
        office.node.authenticate(access).await.decision
    };
    let (call_check, reject) = (Some((AttributeKind::ServiceType, 10)), Decision::Reject);
    assert_eq!(ask("001122aabbcc", Some(PRINTER), call_check).await, Decision::ACCEPT);
    assert_eq!(
        ask("001122aabbcd", Some("001122aabbcd"), call_check).await,
        reject(Reason::MacNotListed)
    );
    assert_eq!(
        ask("021122aabbcc", Some("021122aabbcc"), call_check).await,
        reject(Reason::NotInGroups)
    );
    let ethernet = Some((AttributeKind::NasPortType, 15));
    assert_eq!(ask(PRINTER, Some(PRINTER), ethernet).await, Decision::ACCEPT);
    for (name, station, attribute) in [
        (PRINTER, None, call_check),
        (PRINTER, Some("203.0.113.9"), call_check),
        (PRINTER, Some("00-11-22-AA-BB-CD"), call_check),
        (PRINTER, Some(PRINTER), None),
        (PRINTER, Some(PRINTER), Some((AttributeKind::ServiceType, 6))),
        (PRINTER, Some(PRINTER), Some((AttributeKind::NasPortType, 5))),
        ("carol", Some(PRINTER), call_check),
    ] {
        assert_eq!(
            ask(name, station, attribute).await,
            reject(Reason::UnknownUser),
            "{station:?} {attribute:?}"
        );
    }
    office.world.add_user(new_user("001122aabbcc")).await;
    assert_eq!(
        ask("001122aabbcc", Some(PRINTER), call_check).await,
        reject(Reason::WrongPassword)
    );
}
