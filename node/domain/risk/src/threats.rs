//! Signs of an attack: address lists, failures, and recent incidents.

use quorate_core::risk::{Incident, ListKind, Signal};
use strum::IntoEnumIterator;

use crate::{Signals, points, subject::Subject};

pub fn find(subject: &Subject<'_>, signals: &mut Signals) {
    lists(subject, signals);
    match subject.logins_on_device() {
        None => attacks(subject, signals),
        // The device may be the intruder's, so it has to pass a step-up once, however long ago the report was.
        Some(0) => signals.add(Signal::Recent(Incident::Reported), points::incident(Incident::Reported)),
        // Anyone can cause failures, so they must not affect the user's own device.
        Some(_) => {}
    }
    let cleared = subject.history.and_then(|it| it.cleared_until_ms(subject.login.now_ms));
    signals.add_if(cleared.is_some(), Signal::Cleared, 0);
}

fn lists(subject: &Subject<'_>, signals: &mut Signals) {
    // Lists of data centres and VPNs often include company gateways and Private Relay, and each other.
    let is_harmless = [ListKind::CompanyVpn, ListKind::Relay, ListKind::Carrier]
        .into_iter()
        .any(|it| subject.is_listed(it));
    for kind in subject.login.info.lists.iter() {
        let points = match kind {
            ListKind::Hostile | ListKind::Tor if subject.is_listed(ListKind::CompanyVpn) => continue,
            ListKind::Hosting | ListKind::Vpn if is_harmless => continue,
            ListKind::Hosting if subject.is_listed(ListKind::Vpn) => continue,
            ListKind::Hosting | ListKind::Vpn if is_usual_network(subject) => 0,
            kind => points::listed(kind),
        };
        signals.add(Signal::Listed(kind), points);
    }
}

/// Whether the user's own device is in a network that the user has logged in from. A VPN's address alone is not enough,
/// because anyone can rent it.
fn is_usual_network(subject: &Subject<'_>) -> bool {
    let network = subject.sighting.address.map(|it| it.network());
    subject.known_device().is_some() && subject.addresses().any(|it| Some(it.seen.network()) == network)
}

fn attacks(subject: &Subject<'_>, signals: &mut Signals) {
    let now_ms = subject.login.now_ms;
    // The user's own device cannot be told from others here, so only what the user has said counts.
    if subject.sighting.address.is_none() && subject.device().is_none() {
        let is_reported = subject
            .history
            .is_some_and(|it| it.incident(Incident::Reported, now_ms).is_some());
        return signals.add_if(
            is_reported,
            Signal::Recent(Incident::Reported),
            points::incident(Incident::Reported),
        );
    }
    if let Some(spraying) = subject
        .sighting
        .address
        .and_then(|it| subject.model.spraying_from(it.site, now_ms))
    {
        // A stranger behind the organisation's own proxy must not get everyone there refused.
        let is_own = subject.is_listed(ListKind::CompanyVpn);
        signals.add_if(!is_own, Signal::Spraying(spraying.names), points::SPRAYING);
    }
    let Some(history) = subject.history else {
        return;
    };
    let failures = history.failures(now_ms);
    signals.add_if(
        failures >= points::MANY_FAILURES,
        Signal::Failures(failures),
        points::FAILURES,
    );
    for incident in Incident::iter().filter(|it| history.incident(*it, now_ms).is_some()) {
        signals.add(Signal::Recent(incident), points::incident(incident));
    }
}
