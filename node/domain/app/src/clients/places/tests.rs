use super::*;

/// Whether each of these connections still has its place.
fn still_there(places: &Places, all: &[Place]) -> Vec<bool> {
    let taken = places.taken.lock();
    let has_place = |place: &Place| taken.iter().any(|caller| Arc::ptr_eq(caller, &place.caller));
    all.iter().map(has_place).collect()
}

fn address(text: &str) -> IpAddr {
    text.parse().expect("an address")
}

#[test]
fn the_stranger_who_was_silent_longest_makes_room() {
    let places = Places::new("test", 3, 3, 0);
    let mut all: Vec<Place> = (1..=3)
        .map(|host| places.take(IpAddr::from([192, 0, 2, host])).expect("a place"))
        .collect();
    all[0].caller.begins_request();
    all[1].caller.has_authenticated();
    all.push(places.take(address("192.0.2.4")).expect("the place of the third"));
    assert_eq!(still_there(&places, &all), [true, true, false, true]);
    all.push(places.take(address("192.0.2.5")).expect("the place of the first"));
    assert_eq!(still_there(&places, &all), [false, true, false, true, true]);
    all[3].caller.has_authenticated();
    all[4].caller.has_authenticated();
    assert_eq!(places.take(address("192.0.2.6")).err(), Some(LimitReached::Listener));
    // Whoever has authenticated a request is a stranger again with the next one.
    all[1].caller.begins_request();
    assert!(places.take(address("192.0.2.6")).is_ok());
}

#[test]
fn others_can_neither_displace_nor_exclude_a_preferred_address() {
    let places = Places::new("test", 2, 2, 0);
    let take = |host: usize| places.take(IpAddr::V4((host as u32).into()));
    take(0).expect("a place").caller.prefer_address();
    let all = [0, 1, 2, 3].map(|host| take(host).expect("a place"));
    assert_eq!(still_there(&places, &all), [true, false, true, true]);
    all[2].caller.has_authenticated();
    all[3].caller.has_authenticated();
    assert_eq!([4, 0].map(|host| take(host).is_ok()), [false, true]);
    drop(all);
    for host in 1..=PREFERRED_ADDRESSES {
        take(host).expect("a place").caller.prefer_address();
    }
    assert_eq!(
        [0, 1].map(|host| take(host).expect("a place").caller.set),
        [Set::Ordinary, Set::Preferred]
    );
}

#[test]
fn an_address_has_only_its_share() {
    let places = Places::new("test", 5, 2, 0);
    let other = places.take(address("192.0.2.1")).expect("a place");
    // One site in IPv6 is a /64.
    let mut all: Vec<Place> = ["2001:db8::1", "2001:db8::2", "2001:db8::3"]
        .map(|text| places.take(address(text)).expect("a place"))
        .into();
    assert_eq!(still_there(&places, &all), [false, true, true]);
    all[1].caller.has_authenticated();
    all[2].caller.has_authenticated();
    assert_eq!(places.take(address("2001:db8::4")).err(), Some(LimitReached::Address));
    assert!(places.take(address("2001:db8:0:1::1")).is_ok());
    drop(all.pop());
    assert!(places.take(address("2001:db8::4")).is_ok());
    assert_eq!(still_there(&places, &[other]), [true]);
}

#[test]
fn idle_connections_make_room_until_strangers_have_their_share() {
    let places = Places::new("idle", 8, 8, 0);
    let take = || places.take(address("192.0.2.1")).expect("a place");
    let known = [(); 8].map(|()| take());
    known.iter().for_each(|it| it.caller.has_authenticated());
    known[1..].iter().for_each(|it| it.caller.ends_request());
    let _flood = [(); 20].map(|()| take());
    assert_eq!(
        still_there(&places, &known),
        [true, false, false, false, true, true, true, true]
    );
    let reported = full_listeners().into_iter().find(|it| it.listener == "idle");
    assert_eq!(reported.map(|it| (it.closed, it.refused)), Some((20, 0)));
}

#[test]
fn a_spare_place_is_never_kept() {
    let places = Places::new("test", 1, 1, 1);
    let all = [(); 3].map(|()| {
        let place = places.take(address("192.0.2.1")).expect("a place");
        place.caller.has_authenticated();
        place
    });
    assert_eq!(still_there(&places, &all), [true, false, true]);
}
