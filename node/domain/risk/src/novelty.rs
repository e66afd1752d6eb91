//! What is new about a login, compared with its user's history.

use quorate_core::risk::{ListKind, Minute, SeenAddress, SeenBrowser, Signal};

use crate::{Signals, familiarity, points, subject::Subject, travel};

pub fn find(subject: &Subject<'_>, signals: &mut Signals) {
    let (address, browser) = (subject.sighting.address, subject.sighting.browser);
    if address.is_none() && browser.is_none() {
        return;
    }
    if subject.addresses().next().is_none() && subject.browsers().next().is_none() {
        return signals.add(Signal::NoHistory, points::NO_HISTORY);
    }
    if let Some(address) = address {
        if subject.known_address().is_none() {
            new_address(subject, &address, signals);
        }
        travel::find(subject, &address, signals);
    }
    if let Some(browser) = browser {
        new_browser(subject, &browser, signals);
    }
    if subject.logins_on_device().is_none() || subject.known_address().is_none() {
        let points = points::unfamiliar(familiarity::score(subject));
        signals.add_if(points > 0, Signal::Unfamiliar, points);
    }
    signals.add_if(is_unusual_hour(subject), Signal::UnusualHour, points::UNUSUAL_HOUR);
}

fn new_address(subject: &Subject<'_>, address: &SeenAddress, signals: &mut Signals) {
    let points = match subject.device() {
        Some(_) => points::NEW_ADDRESS,
        None => points::NEW_ADDRESS_WITHOUT_DEVICE,
    };
    signals.add(Signal::NewAddress, points);
    if subject.is_listed(ListKind::CompanyVpn) {
        return;
    }
    let network = address.network();
    if subject.addresses().all(|it| it.seen.network() != network) {
        signals.add(Signal::NewNetwork(address.asn), points::NEW_NETWORK);
        let is_unused = subject.model.usage(network).users == 0;
        signals.add_if(
            is_unused,
            Signal::NetworkNewToOrganisation,
            points::NETWORK_NEW_TO_ORGANISATION,
        );
    }
    if let Some(users) = subject.colleagues_at(address.site) {
        signals.add(Signal::UsedByColleagues(users), 0);
    }
    match address.country {
        Some(country) if travel::is_announced(subject, address, subject.login.now_ms) => {
            signals.add(Signal::AnnouncedTrip(country), 0);
        }
        Some(country) if subject.addresses().all(|it| it.seen.country != Some(country)) => {
            signals.add(Signal::NewCountry(country), points::NEW_COUNTRY);
        }
        _ => travel::find_new_place(subject, address, signals),
    }
}

fn new_browser(subject: &Subject<'_>, browser: &SeenBrowser, signals: &mut Signals) {
    // Versions are left out, because browsers update themselves.
    let is_alike =
        |it: &SeenBrowser| (it.agent.family, it.agent.system) == (browser.agent.family, browser.agent.system);
    match subject.known_device() {
        Some(known) => signals.add_if(!is_alike(&known.seen), Signal::NewBrowser, points::COPIED_COOKIE),
        None => {
            signals.add_if(browser.device.is_some(), Signal::NewDevice, points::NEW_DEVICE);
            let is_new = !subject.browsers().any(|it| is_alike(&it.seen));
            signals.add_if(is_new, Signal::NewBrowser, points::NEW_BROWSER);
        }
    }
}

/// Whether a user with many logins has had none within two hours of this time of day.
fn is_unusual_hour(subject: &Subject<'_>) -> bool {
    let hour = Minute::of(subject.login.now_ms).hour();
    subject.history.is_some_and(|history| {
        (22..=26).all(|shift| history.hours[(hour + shift) % 24] == 0)
            && history.hours.into_iter().map(u32::from).sum::<u32>() >= points::LOGINS_FOR_HOURS
    })
}
