//! The steps in the test of a directory or a message gateway, and their results.

use crate::declare::messages;

messages! {
    with_advice(problem: Message, advice: Message) = "{problem}; {advice}";
    step_resolve() = "resolve";
    step_connect() = "connect";
    step_client_certificate() = "client certificate";
    step_service_account() = "service account";
    step_base() = "base";
    step_referral() = "referral";
    step_search() = "search";
    step_attributes() = "attributes";
    step_groups() = "groups";
    step_password() = "password";
    step_greeting() = "greeting";
    step_token() = "token";
    step_authenticate() = "authenticate";
    step_send() = "send";
    host_resolves(host, addresses) = "{host} resolves to {addresses}";
    port_is_open(port) = "port {port} is open";
    certificate_presented(certificate: Message) = "certificate: {certificate}";
    no_certificate_presented() = "the controller presented no certificate";
    connection_not_encrypted() = "not encrypted, so passwords can be read in transit";
    client_certificate_valid_until(subject, date) = "{subject}, valid until {date}";
    client_certificate_not_requested() = "the server did not ask for a client certificate";
    replace_client_certificate() = "replace it now";
    check_client_certificate() = "check that the client certificate is valid, and that the server trusts it";
    configure_client_certificate() = "the server asked for a client certificate, but none is configured";
    logged_in_as(account) = "logged in as {account}";
    base_exists(base) = "{base} exists";
    referral_followed(base, server) = "{base} is searched at {server}";
    filter_finds_users(entry) = "the filter finds users, for example {entry}";
    filter_finds_no_one(filter, base) = "the filter {filter} finds no users under {base}";
    filter_finds_several(filter) = "the filter {filter} finds more than one entry";
    user_found(name, entry) = "{name} is {entry}";
    check_filters_and_base() = "check the filters and the base";
    check_name_base_and_filter() = "check the name, the base and the member filter";
    make_filter_specific() = "make the filter more specific";
    step_needs_user_name() = "enter a user name to test this";
    step_needs_password() = "enter a password to test this";
    attributes_present() = "all attributes are present";
    attributes_missing(entry, attributes) =
        "{entry} has no {attributes}, or the service account is not allowed to read it";
    unique_ids_unreadable() =
        "no entry has a unique ID any more, so no one was removed; allow the service account to read that attribute";
    account_state_unreadable(attributes, entry) =
        "cannot read {attributes} of {entry}, so the account may be disabled; grant the service account the \
         permission Read all properties on users and computers, and do not use the global catalog";
    port_is_global_catalog(port) =
        "port {port} is the global catalog, which usually hides expiry, logon hours and password changes; use port \
         636 or 389";
    account_enabled() = "the account is enabled";
    account_disabled() = "the account is disabled";
    groups_not_configured() = "groups are not configured";
    filter_finds_groups(example) = "the filter finds groups, such as {example}";
    no_groups_found() = "no groups found";
    check_group_settings() = "check the base, filter and member attribute of the groups";
    group_search_failed(cause: Message) = "the search for groups failed: {cause}";
    speed_up_group_search() = "index the member attribute, turn off nested groups, or raise the response timeout";
    groups_found(count, groups) = "{count} found: {groups}";
    groups_incomplete() = "there are more, or they are nested too deeply";
    password_correct(entry) = "the password of {entry} is correct";
    host_not_resolved(host, cause) = "{host} cannot be resolved: {cause}";
    connection_failed(cause) = "the connection failed: {cause}";
    certificate_not_trusted(cause: Message) = "the certificate is not trusted: {cause}";
    service_account_rejected(account, cause) = "the service account {account} cannot log in: {cause}";
    no_answer_in_time(milliseconds) = "no answer within {milliseconds} ms";
    check_name_servers() = "check the host name and the name servers of this machine";
    check_port_and_firewall() = "check the port and any firewall in between";
    controller_may_be_down() = "the controller may be down, or a firewall may be dropping packets";
    configure_issuer() = "configure the certificate of the CA that issued it, or pin it";
    use_certificate_name() = "enter the controller under a name that its certificate contains";
    add_certificate_name() = "give the controller a certificate with a subjectAltName, or pin the current one";
    renew_or_pin_certificate() = "renew the controller's certificate, or pin the current one";
    port_may_lack_tls() = "the port may not support TLS: ldaps usually uses 636, and StartTLS and plain use 389";
    try_ldaps() = "the controller may have no certificate; try ldaps";
    check_service_account() = "check its name (a DN, or a UPN in Active Directory) and its password";
    check_base_and_access() = "check the base, and whether the service account is allowed to read it";
    controller_requires_encryption() = "the controller requires encryption: use ldaps or starttls";
    with_detail(summary: Message, detail: Message) = "{summary}: {detail}";
    certificate_details(subject, names, issuer, digest) =
        "{subject}, for {names}, issued by {issuer}, SHA-256 {digest}";
    certificate_without_names(subject, issuer, digest) =
        "{subject}, without host names, issued by {issuer}, SHA-256 {digest}";
    certificate_issuer_unknown() = "its issuer is not a trusted CA";
    certificate_out_of_date() = "it has expired";
    certificate_not_valid_yet() = "it is not valid yet, or this machine's clock is behind";
    certificate_for_other_host(host) = "it is not for {host}, the configured host";
    certificate_signature_invalid() = "it was signed with another key than that of the trusted CA of the same name";
    certificate_signature_weak(hash) = "it or an intermediate CA is signed with {hash}, which is not secure";
    certificate_signature_unsupported(algorithm) =
        "it or an intermediate CA is signed with an algorithm that is not supported ({algorithm})";
    certificate_is_ca() = "it is a CA certificate, and a server needs one with basicConstraints=CA:FALSE";
    certificate_version_old() = "it has X.509 version 1, and a server needs version 3 with a subjectAltName";
    certificate_extension_unsupported() = "it or an intermediate CA has a critical extension that is not supported";
    certificate_not_for_servers() = "it or an intermediate CA lacks the extended key usage serverAuth";
    certificate_not_pinned() = "it is not the pinned certificate";
    certificate_of_removed_node() = "it belongs to a node that was removed from the cluster";
    host_invalid_for_certificate(host) = "{host} is not a valid name for a certificate";
    account_locked() = "the account is locked";
    account_expired() = "the account has expired";
    account_password_expired() = "the password has expired";
    account_must_change_password() = "the password must be changed";
    account_not_permitted_now() = "the account may not log in at this time";
    account_not_permitted_here() = "the account may not log in from this machine";
    account_not_found() = "no such user";
    account_ambiguous() = "more than one entry matches that name";
    account_password_wrong() = "wrong password";
    entry_lacks_attribute(entry, attribute) = "{entry} has no attribute {attribute}";
    operation_refused(operation, answer) = "{operation} was refused: {answer}";
    tls_failed(cause) = "TLS failed: {cause}";
    connection_closed(cause) = "the connection was closed: {cause}";
    ldap_message_invalid(cause) = "invalid LDAP message: {cause}";
    controller_unavailable(answer) = "the controller is unavailable: {answer}";
    controller_refers_to(servers) = "the controller refers to {servers}";
    referred_server_failed(server, cause: Message) = "the referral to {server} failed: {cause}";
    too_many_referrals(max) = "there are more than {max} referrals; use a narrower base";
    controller_size_limit(count) =
        "the controller returned only {count} entries; raise its size limit for the service account";
    base_found(found) = "the server has entries under {found}";
    base_missing(base) = "{base} does not exist; no part of it exists";
    base_missing_below(base, nearest) = "{base} does not exist; the nearest existing entry is {nearest}";
    change_outcome_unknown(cause: Message) = "the change may or may not have been made: {cause}";
    tested_name_is_invalid(problem: Message) = "the name {problem}";
    tested_user_is_elsewhere(name, user) = "{name} logs in as {user}, who is not a user of this directory";
    tested_user_has_other_directory(name, directory) = "{name} logs in through the directory {directory}";
    tested_address_lookup_busy(address) = "a directory is too busy to say whose address {address} is";
    tested_name_has_other_domain(domain, name) =
        "{domain} is not a name of this directory's domain, and {name} is not the address of exactly one user";
    tested_entry_has_other_name(login_name, name) =
        "the entry's login name is {login_name}; a login as {name} is rejected";
    tested_user_has_other_entry(user) =
        "the user {user} belongs to another entry, which may have been deleted; see `quorate directory relink`";
    tested_user_logs_in(names: Message) = "logs in as {names}";
    tested_name_or(names: Message, other_name) = "{names} or {other_name}";
    tested_groups_are_cut(result: Message, count) = "{result}; only {count} of the groups are stored";
}
