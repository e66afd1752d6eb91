use quorate_core::AddressSourceSettings;
use quorate_core::risk::ListKind;
use serde_json::{Value, json};

use super::*;
use crate::testing::{ROOT, World};

const TOR: AddressSourceKind = AddressSourceKind::List(ListKind::Tor);
const SWISS: &str = "129.132.0.1";

fn ip(text: &str) -> IpAddr {
    text.parse().unwrap()
}

fn place(geography: &Geography, address: &str) -> String {
    let place = geography.locate(ip(address));
    place.map(|place| place.to_string()).unwrap_or_default()
}

/// A MaxMind DB file with this record for all IPv4 addresses.
fn mmdb(record: &Value) -> Vec<u8> {
    let metadata = b"\xab\xcd\xefMaxMind.com\xe9\x4anode_count\xc1\x01\x4brecord_size\xa1\x18\x4aip_version\xa1\x04\
        \x4ddatabase_type\x44Test\x49languages\x00\x04\x4bdescription\xe0\x4bbuild_epoch\x01\x02\x01\
        \x5bbinary_format_major_version\xa1\x02\x5bbinary_format_minor_version\xa0";
    [&[0, 0, 17, 0, 0, 17][..], &[0; 16], &encoded(record), metadata].concat()
}

fn encoded(value: &Value) -> Vec<u8> {
    let pair = |(key, value)| [encoded(&json!(key)), encoded(value)].concat();
    let (head, body) = match value {
        Value::String(text) => (vec![0x40 | text.len() as u8], text.clone().into()),
        Value::Object(map) => (vec![0xe0 | map.len() as u8], map.iter().flat_map(pair).collect()),
        Value::Array(items) => (vec![items.len() as u8, 4], items.iter().flat_map(encoded).collect()),
        number => match number.as_u64() {
            Some(small @ ..=0xffff) => (vec![0xa2], small.to_be_bytes()[6..].into()),
            Some(large) => (vec![0xc4], large.to_be_bytes()[4..].into()),
            None => (vec![0x68], number.as_f64().unwrap().to_be_bytes().into()),
        },
    };
    [head, body].concat()
}

fn copy(kind: AddressSourceKind, content: impl Into<Vec<u8>>) -> Result<LocalCopy, Message> {
    let content = content.into();
    let version = CopyVersion {
        generation: 1,
        digest: digest_of(&content),
        bytes: content.len() as u64,
        fetched_ms: 0,
        origin: digest_of(b"/data"),
    };
    LocalCopy::new(kind, version, content.into())
}

fn settings(kind: AddressSourceKind) -> AddressSourceSettings {
    AddressSourceSettings {
        name: kind.into_str().into(),
        kind,
        file: Some("/data".into()),
        ..AddressSourceSettings::default()
    }
}

async fn add(world: &World, kind: AddressSourceKind, content: impl Into<Vec<u8>>) -> AddressSourceId {
    let id = world
        .admin
        .configured
        .create::<AddressSourceId>(ROOT, settings(kind))
        .await
        .unwrap()
        .id;
    let geography = world.admin.geo.geography();
    let missing = geography.look_up(ip(SWISS));
    assert!(missing.is_incomplete);
    assert_eq!(missing.lacks_asn, kind == AddressSourceKind::Asn);
    geography.replace(id, Some(Arc::new(copy(kind, content).unwrap())));
    assert!(!geography.look_up(ip(SWISS)).is_incomplete);
    id
}

#[tokio::test]
async fn countries_are_known_from_the_start() {
    let geography = Geography::new(World::founded().replica);
    for (address, country) in [
        ("129.132.0.0", "CH"),
        ("::ffff:129.132.255.255", "CH"),
        ("129.133.0.0", "US"),
        ("2001:638::1", "DE"),
        ("10.0.0.1", ""),
        ("::", ""),
        ("::129.132.0.1", ""),
        ("fd00::1", ""),
        ("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", ""),
    ] {
        assert_eq!(place(&geography, address), country, "{address}");
    }
}

#[tokio::test]
async fn the_geo_file_overrides_sources_which_override_the_built_in_countries() {
    let world = World::current();
    let geography = world.admin.geo.geography();
    add(
        &world,
        AddressSourceKind::Location,
        mmdb(&json!({"country_code": "FR"})),
    )
    .await;
    let places = || [SWISS, "2001:638::1"].map(|address| place(geography, address));
    assert_eq!(places(), ["FR", "DE"]);
    geography.expect_file();
    assert!(geography.use_file(b"<html>".to_vec()).is_err());
    assert_eq!(places(), ["", ""]);
    assert!(geography.look_up(ip(SWISS)).is_incomplete);
    assert_eq!(geography.stale_sources(0), [("geo_file".into(), None)]);
    let california = json!({"country": {"iso_code": "US"}, "subdivisions": [{"iso_code": "CA"}]});
    geography.use_file(mmdb(&california)).unwrap();
    assert_eq!(places(), ["US-CA", ""]);
    assert!(geography.coverage().regions && !geography.coverage().coordinates);
}

#[tokio::test]
async fn as_numbers_on_a_list_match_while_an_asn_source_is_enabled() {
    let world = World::current();
    let is_listed = || (world.admin.geo.geography().look_up(ip(SWISS)).lists).contains(ListKind::Tor);
    add(&world, TOR, "AS559").await;
    assert!(!is_listed());
    let asns = add(&world, AddressSourceKind::Asn, "129.132.0.0/16,559").await;
    assert!(is_listed());
    world
        .admin
        .configured
        .set_enabled(ROOT, asns, None, false)
        .await
        .unwrap();
    assert!(!is_listed());
}

#[test]
fn coordinates_are_read_from_each_layout_unless_they_are_vague() {
    let nested = |radius| json!({"location": {"latitude": 38.72, "longitude": -9.14, "accuracy_radius": radius}});
    for (mut record, is_known) in [
        (nested(20), true),
        (nested(1000), false),
        (json!({"latitude": 38.72, "longitude": -9.14}), true),
        (json!({"latitude": "38.72", "longitude": "-9.14"}), true),
        (json!({"lat": "38.72", "lng": "-9.14", "radius": "20"}), true),
        (
            json!({"latitude": "38.72", "longitude": "-9.14", "radius": "5000"}),
            false,
        ),
        (json!({"latitude": 38.72, "longitude": -9.14, "radius": 500}), false),
        (json!({"latitude": 0.0, "longitude": 0.0}), false),
        (json!({"latitude": "NaN", "longitude": 1.5}), false),
    ] {
        record["country_code"] = "PT".into();
        let (_, found) = Database::open(mmdb(&record).into()).unwrap().locate(ip(SWISS)).unwrap();
        let found = found.map(|it| (it.latitude, it.longitude));
        assert_eq!(found, is_known.then_some((3872, -914)), "{record}");
    }
}

#[test]
fn as_numbers_are_read_from_each_format() {
    for content in [
        mmdb(&json!({"autonomous_system_number": 65550})),
        mmdb(&json!({"asn": "AS65550"})),
        mmdb(&json!({"traits": {"autonomous_system_number": 65550}})),
        b"192.0.2.0,192.0.2.255,65550,\"Example, Inc.\"".into(),
        b"3221225984,3221226239,65550,Example".into(),
        b"network,autonomous_system_number\n192.0.2.0/24,65550".into(),
    ] {
        let found = copy(AddressSourceKind::Asn, content).unwrap().content;
        assert_eq!(
            [ip("192.0.2.255"), ip("2001:db8::1")].map(|it| found.asn(it)),
            [Some(65550), None]
        );
    }
}

#[test]
fn lists_are_read_as_they_are_published_and_saved() {
    let utf16 = Vec::from_iter("\u{feff}192.0.2.8/30\r\n".encode_utf16().flat_map(u16::to_le_bytes));
    for content in [
        &b"# exits\n\n192.0.2.8/30 # one\n::/8\n"[..],
        b"; 192.0.2.7\n192.0.2.8/30 ; SBL1",
        b"192.0.2.8/30,GB,GB-EN,London,",
        b"\xef\xbb\xbfsep=;\r\nNetz;Ort\r\n\"192.0.2.8 - 192.0.2.11\";Z\xfcrich\r\n;\r\n",
        b"192.0.2.8 main office\r192.0.2.9-11\r",
        b"192.0.2.8 255.255.255.252",
        &utf16,
        b"[Blocked]\n192.0.2.8/30",
    ] {
        let list = copy(TOR, content).unwrap();
        let listed = (0..=255).filter(|host| list.content.lists([192, 0, 2, *host].into(), None));
        assert_eq!(Vec::from_iter(listed), [8, 9, 10, 11], "{}", content.escape_ascii());
        assert_eq!(list.summary.warning(), None);
    }
}

#[test]
fn places_are_read_from_each_layout() {
    for (record, expected) in [
        (
            json!({"country": "Australia", "country_code": "AU", "region_code": "NSW"}),
            "AU-NSW",
        ),
        (json!({"country": "AU", "region": "Victoria", "region_code": ""}), "AU"),
        (
            json!({"country": {"iso_code": "AU"}, "subdivisions": [{"names": {"en": "Victoria"}}]}),
            "AU",
        ),
    ] {
        let (place, _) = Database::open(mmdb(&record).into()).unwrap().locate(ip(SWISS)).unwrap();
        assert_eq!(place.to_string(), expected);
    }
    let other = mmdb(&json!({"domain": "example.org"}));
    assert_eq!(
        [AddressSourceKind::Location, AddressSourceKind::Asn].map(|kind| copy(kind, &*other).err()),
        [
            Some(msg::address_data_database_lacks_countries()),
            Some(msg::address_data_database_lacks_asns())
        ]
    );
}

#[test]
fn json_lists_are_read_in_any_layout() {
    let metadata = r#"{"type":"metadata","timestamp":1786063442,"size":2,"terms":"https://example.org/terms/"}"#;
    let drop = format!(
        "{}\n{metadata}\n",
        r#"{"cidr":"192.0.2.8/30","sblid":"SBL1","rir":"arin"}"#
    );
    for content in [
        &*drop,
        r#"{"createDate":"2026-01-01-00-00-00","prefixes":[{"ip_prefix":"192.0.2.8/30"}],"ipv6_prefixes":[]}"#,
        r#"{"values":[{"properties":{"regionId":-1,"x":null,"addressPrefixes":["192.0.2.8/31","192.0.2.10/31"]}}]}"#,
        r#"{"start_ip":"192.0.2.8","end_ip":"192.0.2.11","join_key":"192.0.2.0","asn":"AS64500","vpn":true}"#,
        r#"[{"asn":{"asn":64500},"network":"192.0.2.8\/30","score":0.5,"version":"192.0.2.1"}]"#,
        r#"{"192.0.2.8-11":{"as":"AS64500"}}"#,
        "\u{feff}[\r\n  \"192.0.2.8/30\"\r\n]\r\n",
    ] {
        let list = copy(TOR, content).unwrap();
        let listed = (0..=255).filter(|host| list.content.lists([192, 0, 2, *host].into(), Some(64500)));
        assert_eq!(Vec::from_iter(listed), [8, 9, 10, 11], "{content}");
        assert_eq!(list.summary.warning(), None);
    }
    let asn_drop = format!("{}\n{drop}", r#"{"asn":64500,"rir":"arin","cc":"US","asname":"AS2"}"#);
    for content in [
        &*asn_drop,
        r#"["AS64500","192.0.2.1"]"#,
        r#"{"asns":["64500"],"size":2}"#,
    ] {
        let list = copy(TOR, content).unwrap().content;
        assert_eq!(
            [64500, 2].map(|asn| list.lists(ip(SWISS), Some(asn))),
            [true, false],
            "{content}"
        );
    }
}

#[test]
fn problems_in_json_are_named() {
    let nested = "[".repeat(10_000);
    for (content, problem) in [
        (
            r#"{"message":"Too many requests"}"#,
            msg::address_data_json_has_no_entries(),
        ),
        (
            r#"{"errors":["rate limit"],"ip":"203.0.113.5"}"#,
            msg::address_data_json_is_no_list(),
        ),
        (
            r#"{"cidr":"192.0.2.1/24","asn":64500}"#,
            msg::address_data_json_has_no_entries(),
        ),
        ("[\n\"192.0.2.1\",\n\"192.0.2.2\",\n", msg::address_data_damaged()),
        ("{\"ip\":\"192.0.2.1\"}\n<html>", msg::address_data_invalid_json(2)),
        (&*nested, msg::address_data_invalid_json(1)),
        (r#"{"routes":["0.0.0.0/0"]}"#, msg::address_data_lists_everything()),
    ] {
        assert_eq!(copy(TOR, content).err(), Some(problem), "{content:.50}");
    }
    let list = copy(TOR, "[\n\"192.0.2.1\",\n\"192.0.2.1/24\"\n]").unwrap();
    assert_eq!(list.summary.warning(), Some(msg::address_data_lines_ignored(1, 3)));
}

#[test]
fn a_url_gets_the_month_once_its_file_has_been_published() {
    let url = url::Url::parse("https://db.test/city-{YYYY-MM}.mmdb.gz?v={YYYY-MM}").unwrap();
    for (now, month) in [("2027-01-01T12:00Z", "2026-12"), ("2027-01-03T00:00Z", "2027-01")] {
        let now_ms = now.parse::<jiff::Timestamp>().unwrap().as_millisecond().cast_unsigned();
        assert_eq!(
            store::with_month(url.as_str(), now_ms),
            format!("https://db.test/city-{month}.mmdb.gz?v={month}")
        );
    }
}

#[test]
fn invalid_and_ambiguous_lines_are_reported() {
    for line in [
        "192.0.2.1/24",
        "192.0.2.1,192.0.2.9",
        "192.0.2.1 to 192.0.2.9",
        "192.0.2.0 24",
        "192.0.2",
    ] {
        let list = copy(TOR, format!("AS1\n\n{line}")).unwrap();
        assert_eq!(
            list.summary.warning(),
            Some(msg::address_data_lines_ignored(1, 3)),
            "{line}"
        );
    }
}

#[test]
fn files_of_another_kind_and_damaged_files_are_rejected() {
    let cities = mmdb(&json!({"country_code": "FR"}));
    let mut broken_tree = cities.clone();
    broken_tree[3] = 0xff;
    for kind in AddressSourceKind::all() {
        for content in [
            &b""[..],
            b" \n",
            b"<html>Rate limit</html>",
            &cities[..60],
            &broken_tree,
        ] {
            assert!(copy(kind, content).is_err(), "{kind:?} {}", content.escape_ascii());
        }
        assert_eq!(copy(kind, &*cities).is_ok(), kind == AddressSourceKind::Location);
    }
    assert!(copy(TOR, "# emptied on purpose").is_ok());
}

#[test]
fn any_damage_to_a_saved_copy_is_noticed() {
    let list = copy(TOR, "192.0.2.1").unwrap();
    let stored = [&list.header(), &*list.bytes].concat();
    for at in 0..stored.len() {
        let mut damaged = stored.clone();
        damaged[at] ^= 1;
        assert!(LocalCopy::from_stored(&damaged.into()).is_none(), "{at}");
    }
    assert_eq!(LocalCopy::from_stored(&stored.into()).unwrap().version, list.version);
}

#[test]
fn a_refresh_is_due_by_the_schedule_or_for_another_file() {
    let (version, mut source) = (copy(TOR, "AS1").unwrap().version, settings(TOR));
    assert!(!version.is_due(&source, 86_399_999) && version.is_due(&source, 86_400_000));
    source.refresh_hours = 0;
    assert!(!version.is_due(&source, u64::MAX));
    source.file = Some("/other".into());
    assert!(version.is_due(&source, 0));
}

#[tokio::test]
async fn a_public_list_does_not_match_private_addresses() {
    let world = World::current();
    add(&world, TOR, "10.0.0.0/8\n100.64.0.0/10\nfc00::/7\n129.132.0.0/16").await;
    let is_listed = |address| (world.admin.geo.geography().look_up(ip(address)).lists).contains(ListKind::Tor);
    assert_eq!(
        ["10.0.0.1", "100.64.0.1", "fd00::1", SWISS].map(is_listed),
        [false, false, false, true]
    );
}

#[test]
fn a_list_of_the_whole_internet_is_rejected_but_one_of_reserved_networks_is_not() {
    for list in [
        "0.0.0.0/0",
        "192.0.2.1\n::/0",
        "1.0.0.0-223.255.255.255",
        "2000::/4\n3000::/4",
    ] {
        assert_eq!(
            copy(TOR, list).err(),
            Some(msg::address_data_lists_everything()),
            "{list}"
        );
    }
    assert!(copy(TOR, "0.0.0.0/8\n224.0.0.0/3\n::/3\n3000::/4\n8000::/1\n".repeat(5)).is_ok());
}

#[tokio::test]
async fn an_enabled_source_is_stale_without_a_copy_or_after_a_missed_refresh() {
    let world = World::current();
    let (id, geography) = (add(&world, TOR, "AS1").await, world.admin.geo.geography());
    assert_eq!(geography.stale_sources(0), []);
    assert_eq!(geography.stale_sources(86_400_000), [("tor".into(), Some(0))]);
    geography.replace(id, None);
    assert_eq!(geography.stale_sources(0), [("tor".into(), None)]);
    world.admin.configured.set_enabled(ROOT, id, None, false).await.unwrap();
    assert_eq!(geography.stale_sources(0), []);
}
