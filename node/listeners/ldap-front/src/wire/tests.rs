use super::request::Operation;
use super::response::LdapResult;
use super::*;

fn search(filter: &[u8]) -> Vec<u8> {
    let options = [0x0a, 1, 2, 0x0a, 1, 0, 2, 1, 0, 2, 1, 0, 1, 1, 0];
    message(
        7,
        &ber::encode(tag::SEARCH, &[&string("dc=x"), &options, filter, &[0x30, 0]]),
        &[],
    )
}

fn equals(attribute: &str) -> Vec<u8> {
    ber::encode(0xa3, &[&string(attribute), &string("value")])
}

#[test]
fn message_ids_are_written_in_their_shortest_form() {
    for (id, bytes) in [(0, 1), (127, 1), (128, 2), (32_768, 3), (0x7fff_ffff, 4)] {
        let unbind = message(id, &[tag::UNBIND, 0], &[]);
        assert_eq!((Request::parse(&unbind).unwrap().id, unbind[3]), (id, bytes));
    }
}

#[test]
fn the_nesting_of_filters_is_limited() {
    let nested = |depth| search(&(1..depth).fold(equals("uid"), |inner, _| ber::encode(0xa2, &[&inner])));
    assert!(Request::parse(&nested(limits::FILTER_DEPTH)).unwrap().is_query());
    assert!(Request::parse(&nested(limits::FILTER_DEPTH + 1)).is_err());
}

#[test]
fn no_filter_tests_a_password() {
    let by_rule = ber::encode(0xa9, &[&ber::encode(0x81, &[b"2.5.13.17"]), &[0x83, 1, b'x']]);
    for test in [
        equals("USERpassword"),
        equals("userPassword;binary"),
        equals("2.5.4.35"),
        by_rule,
    ] {
        let bytes = search(&ber::encode(0xa0, &[&equals("uid"), &test]));
        let operation = Request::parse(&bytes).unwrap().operation;
        assert!(matches!(operation, Operation::Unsupported(LdapResult::WITHHELD)));
    }
}

#[test]
fn referrals_never_reach_the_application() {
    let (bytes, url) = (search(&equals("uid")), string("ldap://dc.example.org"));
    let request = Request::parse(&bytes).unwrap();
    let relayed = |id, operation: &[u8]| Relayed::parse(&message(id, operation, &[]), &request);
    assert_eq!(relayed(7, &ber::encode(tag::REFERENCE, &[&url])), Ok(Relayed::Withheld));
    let done = ber::encode(
        tag::SEARCH_DONE,
        &[&[0x0a, 1, 10, 4, 0, 4, 0], &ber::encode(0xa3, &[&url])],
    );
    let response = LdapResult::REFERRED.encode(&request);
    assert_eq!(relayed(7, &done), Ok(Relayed::Done { code: 32, response }));
    assert!(relayed(8, &done).is_err());
}
