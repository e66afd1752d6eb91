//! The settings of message gateways.

use crate::declare::messages;

messages! {
    has_no_or_duplicate_channels() = "is empty, or lists a channel twice";
    use_each_channel_once() = "use sms, email or voice, each at most once";
    is_not_a_channel() = "is not a channel";
    is_not_a_channel_or_duplicate() = "is not a channel, or is listed twice";
    use_channel() = "use sms, email or voice";
    is_not_supported_by_gateway() = "is not supported by this message gateway";
    use_gateway_channel() = "use one of the message gateway's channels";
    is_not_an_address_for_channel() = "is not a valid address for this channel";
    is_name_of_other_gateway() = "is already the name of another message gateway";
    is_unreadable_here() = "cannot be read; see this node's log for details";
    is_not_a_setting() = "belongs to the message gateway itself, not to its settings";
    cannot_be_combined_with_preset() = "cannot be combined with a preset";
    is_unknown_preset() = "is unknown; run `quorate gateway presets` to list all presets";
    is_not_a_preset_field() = "is not a field of this provider";
    preset_field_missing(description: Message) = "is required: {description}";
    no_email_gateway() = "no message gateway is set up for email";
    prints_codes() =
        "is console, so anyone who can read a node's output, such as its journal, can see every user's codes";
    must_match_protocol(channel, protocol) = "must be {channel} only, because the message gateway uses {protocol}";
    rate_is_zero() = "is 0, so nothing would ever be sent";
    may_send_twice() = "is on, so a message may arrive twice";
    is_not_a_number_prefix() = "is neither a country code, such as 90, nor a longer prefix";
    needs_user_and_password() = "must be set together with user";
    is_not_a_host() = "is not a valid host name or address";
    has_no_ca() = "has no CA, and the system has none either: install ca-certificates, or set ca_pem or ca_file";
    is_not_an_email_address(reason) = "is not a valid email address: {reason}";
    has_invalid_status_range() = "has a range outside 100 to 599";
    has_no_success_status() = "is empty, so no message would ever count as sent";
    overlaps_success_statuses() = "has a status that is also in success.statuses";
    matches_every_response() = "is empty and would match every response";
    is_not_json(reason, example) = "is not JSON: {reason} (placeholders must be inside strings, as in {example})";
    is_invalid_at(path, reason: Message) = "is invalid at {path}: {reason}";
    is_not_a_url(reason) = "is not a URL: {reason}";
    has_placeholder_in_field_name(name) = "has a placeholder in the field name {name}";
    has_misplaced_placeholder(line) = "has a placeholder outside text and quoted attributes, on line {line}";
    is_incomplete_xml() = "is incomplete: a tag, attribute or comment is not closed";
    is_not_allowed_with_get() = "is not allowed with GET";
    is_not_a_header_name() = "is not a valid header name";
    is_reserved_header() = "is a header that only Quorate sets";
    has_fragment() = "has a fragment (#…), which is never sent";
    has_no_http_scheme() = "must start with https:// or http://";
    has_placeholder_in_host() =
        "has a placeholder in the host; placeholders are allowed only in the path and the query";
    has_credentials() = "contains a user name or password; set them under authentication instead";
    has_no_host() = "has no host, or has an invalid port";
    has_too_many_parameters(max) = "has more than {max} entries, including the secrets";
    is_dot_segment() = "is . or .., which would change the path of the URL";
    has_invalid_parameter_name() = "must have a name of 1 to 48 characters from a-z, 0-9 and _";
    uses_plain_http() = "uses http, so codes and passwords are sent unencrypted";
    has_colon() = "contains a colon, which basic authentication does not allow";
    has_non_ascii_for_header() = "contains non-ASCII characters, which are not allowed in a header";
    has_non_ascii_or_control() = "contains non-ASCII or control characters";
    is_alphanumeric_destination() = "is alphanumeric, but recipients are numbers";
    smpp_tls_off() = "is off, so codes and the password are sent unencrypted";
    smpp_password_unencrypted() =
        "is off, so the password would be sent unencrypted: turn it on, or set allow_clear_authentication";
    smtp_tls_off() = "is none, so codes are sent unencrypted";
    smtp_password_unencrypted() =
        "is none, so the password would be sent unencrypted: use starttls or implicit, or set \
         allow_clear_authentication";
    must_be_short_ascii(max) = "must be at most {max} ASCII characters";
    must_not_start_with_plus() = "must not start with +: set ton to international instead";
    must_be_short_number(max) = "must be at most {max} digits; for a name, set ton to alphanumeric";
    exceeds_smpp_limit(max) = "is longer than {max} characters, which is the limit in SMPP";
    is_not_a_helo_name() = "is neither a domain nor an address in brackets";
    starttls_on_implicit_port() = "is starttls on port 465, where servers expect implicit TLS";
    implicit_on_starttls_port(port) = "is implicit on port {port}, where servers expect STARTTLS";
}
