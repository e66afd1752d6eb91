//! Distances between logins.
//!
//! Addresses of VPNs, mobile carriers and relays have no coordinates here, and those that colleagues share are ignored.

use quorate_core::risk::{Coordinates, Known, Minute, SeenAddress, Signal};

use crate::{Signals, points, subject::Subject};

const EARTH_RADIUS_KM: f64 = 6_371.0;

/// Compares the login with the last one whose place is reliable.
pub fn find(subject: &Subject<'_>, address: &SeenAddress, signals: &mut Signals) {
    let Some(here) = address.coordinates else {
        return;
    };
    let is_shared = |it: &SeenAddress| subject.colleagues_at(it.site).is_some();
    let mut earlier = subject.addresses().take_while(|it| it.seen.site != address.site);
    let Some((last, there)) = earlier.find_map(|it| Some((it, it.seen.coordinates.filter(|_| !is_shared(&it.seen))?)))
    else {
        return;
    };
    let now_ms = subject.login.now_ms;
    let (km, minutes) = (
        distance_km(here, there),
        Minute::of(now_ms).0.saturating_sub(last.last.0),
    );
    let is_too_fast = km > points::FAR_KM && f64::from(km) * 60.0 > points::FLIGHT_KM_PER_HOUR * f64::from(minutes);
    let is_explained =
        || is_shared(address) || is_announced(subject, address, now_ms) || is_habit(subject, address, last);
    if is_too_fast && !is_explained() {
        let minutes = minutes as u16;
        signals.add(Signal::ImpossibleTravel { km, minutes }, points::IMPOSSIBLE_TRAVEL);
    }
}

/// Whether the user often logs in from both places. One of them is then a VPN or a carrier that is on no list.
fn is_habit(subject: &Subject<'_>, address: &SeenAddress, last: &Known<SeenAddress>) -> bool {
    [address, &last.seen].into_iter().all(|place| {
        let is_there = |it: &&Known<SeenAddress>| {
            it.seen.network() == place.network() && between(&it.seen, place).is_some_and(|km| km <= points::FAR_KM)
        };
        subject
            .addresses()
            .filter(is_there)
            .map(|it| u32::from(it.logins))
            .sum::<u32>()
            >= points::LOGINS_FOR_HABIT
    })
}

pub fn find_new_place(subject: &Subject<'_>, address: &SeenAddress, signals: &mut Signals) {
    let nearest = subject.addresses().filter_map(|it| between(&it.seen, address)).min();
    if let Some(km) = nearest.filter(|km| *km > points::FAR_KM && subject.colleagues_at(address.site).is_none()) {
        signals.add(Signal::NewPlace { km }, points::NEW_PLACE);
    }
}

pub fn is_announced(subject: &Subject<'_>, address: &SeenAddress, now_ms: u64) -> bool {
    let trip = subject.history.and_then(|it| it.trip.as_ref());
    trip.zip(address.country)
        .is_some_and(|(trip, country)| trip.covers(country, now_ms))
}

fn between(a: &SeenAddress, b: &SeenAddress) -> Option<u16> {
    Some(distance_km(a.coordinates?, b.coordinates?))
}

/// By the haversine formula.
fn distance_km(a: Coordinates, b: Coordinates) -> u16 {
    let radians = |hundredths: i16| (f64::from(hundredths) / 100.0).to_radians();
    let haversine = |from, to| ((radians(to) - radians(from)) / 2.0).sin().powi(2);
    let scale = radians(a.latitude).cos() * radians(b.latitude).cos();
    let sum = haversine(a.latitude, b.latitude) + scale * haversine(a.longitude, b.longitude);
    (2.0 * EARTH_RADIUS_KM * sum.clamp(0.0, 1.0).sqrt().asin()) as u16
}
