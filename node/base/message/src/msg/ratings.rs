//! The signals of a risk rating, and trips. A signal is an item of a list, so it has no full stop.

use crate::declare::messages;

messages! {
    signal_no_history() = "The user has no earlier logins to compare with";
    signal_no_address() = "The client did not report the user's IP address";
    signal_missing_data() = "An address database or list was missing on the node";
    signal_unfamiliar() = "This login is not typical of the user";
    signal_new_address() = "First login from this IP address";
    signal_new_network() = "First login from this network";
    signal_new_asn(asn) = "First login from the network AS{asn}";
    signal_network_new_to_organisation() = "This network is new to the organisation";
    signal_new_country(country: Message) = "First login from {country}";
    signal_new_place(km) = "First login from this area, {km} km from the nearest known place";
    signal_new_browser() = "First login with this browser and operating system";
    signal_new_device() = "The device is new, or its cookies were deleted";
    signal_impossible_travel(km, minutes) = "Impossible travel: {km} km in {minutes} min";
    signal_tor() = "The address is a Tor exit node";
    signal_hosting() = "The address belongs to a data centre";
    signal_vpn() = "The address belongs to a public VPN provider";
    signal_hostile() = "The address is listed as hostile";
    signal_company_vpn() = "The address belongs to the organisation's VPN or proxy";
    signal_carrier() = "The address belongs to a mobile carrier";
    signal_relay() = "The address belongs to a privacy relay";
    signal_unusual_hour() = "The user does not usually log in at this hour";
    signal_failures(count) = "Wrong passwords or codes within an hour: {count}";
    signal_spraying(count) = "The address tried passwords for at least {count} names within an hour";
    signal_reported() = "The user recently reported a login as not theirs";
    signal_denied_push() = "The user recently denied a push request or an email link";
    signal_password_reset() = "The password was recently reset";
    signal_new_factor() = "A token was recently added";
    signal_announced_trip(country: Message) = "A trip to {country} was announced";
    signal_used_by_colleagues(count) = "{count} colleagues use this address, so it does not count as travel";
    signal_cleared() = "The helpdesk cleared a false alarm, so the login is not rated High";
    signal_step_up_started() = "An earlier step of this login already required an extra factor";
    use_country_letters() = "use two letters, such as PT for Portugal";
    is_before_trip() = "is before the start of the trip";
    is_too_many_days_ahead(max) = "is more than {max} days from now";
    use_risk_level() = "use safe, low, moderate or high";
}
