//! Clients, their networks, and logins over the API.

use crate::declare::messages;

messages! {
    use_mac_address() = "write each entry as 00:11:22:aa:bb:cc or 00:11:22:aa:bb:cc=GROUP";
    has_invalid_mac_address(entry) = "contains {entry}, which is not a MAC address";
    lists_address_twice(address) = "lists {address} twice";
    needs_eap_tls() = "requires the method EAP-TLS";
    is_not_an_allowed_domain() = "is not among the allowed domains";
    use_domains_or_local() = "use the domains of directories, and local for local users";
    use_domain_of_directory() = "use the domain of a directory";
    is_not_a_network() = "is not a valid address or range";
    has_invalid_network(entry) = "contains {entry}, which is not a valid address or range";
    use_address_with_prefix() = "expected an IPv4 or IPv6 address, optionally followed by a slash and a prefix length";
    use_shorter_prefix() = "the prefix length must be at most 32 for IPv4 and 128 for IPv6";
    network_has_host_bits() = "the address has bits set beyond the prefix length";
    use_network_or_address(network, address) =
        "use {network} for the whole network, or {address} for this address only";
    use_network_mask() = "use a mask such as 255.255.255.0, and separate several addresses with commas";
    use_ordered_range() = "a range needs two addresses of the same IP version, the lower one first";
    use_ip_address() = "use an IPv4 or IPv6 address";
    use_networks(min, max) = "use {min} to {max} addresses or ranges, such as 192.0.2.0/24";
    use_client_label(max) = "use up to {max} characters: a to z and digits, with - _ . or : between words";
    preset_needs_group(preset) =
        "The preset {preset} is for administrators, but no group is required. Every user can log in to the device \
         unless a rule rejects them.";
    own_client_unchanged() = "The clients of the console, portals and password resets are left unchanged.";
    existing_client_unchanged() = "Clients that already exist are left unchanged.";
    secret_will_be_generated() = "Clients without a secret get a generated one, which is shown only once.";
    client_shares_address() = "Another client has the same address. Check that this is intended.";
    list_each_network_once() = "list each network once";
    has_ambiguous_character() = "contains a character that devices encode in different ways";
    use_printable_ascii() = "use printable ASCII characters only";
    use_secret_length(min, max) = "use {min} to {max} characters; 16 or more are recommended";
    has_invalid_secrets() = "has too many entries, or an entry that is not encrypted";
    cannot_be_set_here() = "cannot be set here";
    use_secret_endpoint() = "replace the secret with a separate request: PUT /clients/CLIENT/secret";
    is_only_for_radius() = "applies only to RADIUS clients";
    is_not_for_radius() = "does not apply to RADIUS clients";
    omit_for_api_clients() = "omit this field; API clients authenticate with API tokens";
    is_not_an_api_client() = "is not an API client";
    choose_client_for_machines() = "choose a machine client";
    names_several_machines() = "is the name of several machines";
    use_id_of_machine() = "use the machine's ID";
    choose_api_client() = "choose an API client; RADIUS clients authenticate with their shared secret";
    user_role_has_no_permissions() = "cannot be user, because that role has no permissions in the API";
    choose_role_or_portal() =
        "choose another role, or set a portal instead if users are to sign in through this client";
    create_another_client() = "create a new client instead";
    set_retry_timeout() = "enter how many milliseconds the device waits before it repeats a request, typically 3000";
    set_retry_tries() = "enter how many times the device sends a request in total, typically 3";
    use_client_id_or_name() = "use the ID or name of a RADIUS client";
    use_client_ids_or_names() = "use IDs or names of RADIUS clients";
    is_invalid_combination() = "is not a valid combination";
    use_valid_modes() = "use passcode_only alone, or one_step, two_step or both";
    needs_code_factor() = "requires a code, but the application has no code factor";
    choose_application_with_code() = "choose an application that asks for a code";
    is_not_one_character() = "is not a single character";
    use_separator() = "use one character: a space, or punctuation such as , or :";
    cannot_be_combined_with_separator() = "cannot be combined with a separator";
    is_only_for_one_step() = "applies only when the password and the code are entered in one field";
    allow_one_step() = "allow one_step, or omit this field";
    waives_all_factors() = "would waive every factor";
    waive_fewer_factors() = "waive a kind of factor only if the application also requires another kind";
    create_portal_first() = "a login page needs a portal; create one first";
    use_return_url() = "use https://HOST/PATH with the host in lower case, and without :443, *, ? or #";
    unsuitable_for_login_page() = "does not work with the login page";
    allow_two_step() = "allow two_step";
    is_not_a_challenge() = "does not belong to a challenge";
    has_no_passkeys() = "cannot be used with passkeys";
    use_portal_origin() = "use https://HOST with the host name of a portal, or a subdomain of it";
    is_too_long_for_browser() = "is too long for the name of a trusted browser";
    existing_client_has_other_address() = "is not an address of the existing client with this name";
    rename_row_or_change_client() = "give this device another name, or add the address to that client";
    network_has_most_clients(network, most) = "{network} already has {most} clients, which is the limit";
    use_one_client_for_devices() = "let several devices share one client, or give them their own addresses";
}
