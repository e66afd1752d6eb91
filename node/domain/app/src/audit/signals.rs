//! The signals of a risk rating in plain words.

use quorate_core::risk::{Incident, ListKind, Signal};
use quorate_message::{Message, countries, msg};

/// What a signal says, as an item of a list.
#[must_use]
pub fn describe_signal(signal: Signal) -> Message {
    match signal {
        Signal::NoHistory => msg::signal_no_history(),
        Signal::NoAddress => msg::signal_no_address(),
        Signal::MissingData => msg::signal_missing_data(),
        Signal::Unfamiliar => msg::signal_unfamiliar(),
        Signal::NewAddress => msg::signal_new_address(),
        Signal::NewNetwork(None) => msg::signal_new_network(),
        Signal::NewNetwork(Some(asn)) => msg::signal_new_asn(asn),
        Signal::NetworkNewToOrganisation => msg::signal_network_new_to_organisation(),
        Signal::NewCountry(country) => msg::signal_new_country(countries::in_sentence(country.as_str())),
        Signal::NewPlace { km } => msg::signal_new_place(km),
        Signal::NewBrowser => msg::signal_new_browser(),
        Signal::NewDevice => msg::signal_new_device(),
        Signal::ImpossibleTravel { km, minutes } => msg::signal_impossible_travel(km, minutes),
        Signal::Listed(ListKind::Tor) => msg::signal_tor(),
        Signal::Listed(ListKind::Hosting) => msg::signal_hosting(),
        Signal::Listed(ListKind::Vpn) => msg::signal_vpn(),
        Signal::Listed(ListKind::Hostile) => msg::signal_hostile(),
        Signal::Listed(ListKind::CompanyVpn) => msg::signal_company_vpn(),
        Signal::Listed(ListKind::Carrier) => msg::signal_carrier(),
        Signal::Listed(ListKind::Relay) => msg::signal_relay(),
        Signal::UnusualHour => msg::signal_unusual_hour(),
        Signal::Failures(count) => msg::signal_failures(count),
        Signal::Spraying(count) => msg::signal_spraying(count),
        Signal::Recent(Incident::Reported) => msg::signal_reported(),
        Signal::Recent(Incident::DeniedPush) => msg::signal_denied_push(),
        Signal::Recent(Incident::PasswordReset) => msg::signal_password_reset(),
        Signal::Recent(Incident::NewFactor) => msg::signal_new_factor(),
        Signal::AnnouncedTrip(country) => msg::signal_announced_trip(countries::in_sentence(country.as_str())),
        Signal::UsedByColleagues(count) => msg::signal_used_by_colleagues(count),
        Signal::Cleared => msg::signal_cleared(),
        Signal::StepUpStarted => msg::signal_step_up_started(),
    }
}
