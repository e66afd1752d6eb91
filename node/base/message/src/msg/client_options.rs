//! The RADIUS and LDAP options of clients, and warnings about methods that cannot work as configured.

use crate::declare::messages;

messages! {
    is_not_for_ldap() = "does not apply to LDAP clients";
    use_ldap_modes() = "use one_step or passcode_only; an LDAP bind cannot prompt for a code";
    use_reauthentication_time() = "use at most 7 days, or 0 to turn it off";
    use_at_most_five_minutes() = "use at most 5 minutes, or 0 to turn it off";
    use_service_account_dn() = "use a full DN, such as cn=wiki,ou=services,dc=example,dc=org";
    choose_directory_for_exempt_dns() = "choose the directory that checks the passwords of the service accounts";
    enter_radsec_name() = "enter the DNS name or IP address in the device's certificate";
    is_used_by_ldap_client(client) = "is already used by the LDAP client {client}";
    use_own_ldap_address() = "LDAP clients are identified by their address, so each needs its own";
    use_group_assignment(example) = "use NAME=VALUE, such as {example}";
    method_needs_tls_profile(methods) =
        "Logins with {methods} will fail without a server certificate. Create or enable a TLS profile, and choose it \
        for this client.";
    method_needs_peer_cas(method, profile) =
        "{method} will fail, because the TLS profile {profile} trusts no CA. Add the CA that issues the peers' \
        certificates to the profile.";
    mschap_fails_for_directory(directory) =
        "Users of the directory {directory} cannot log in with MS-CHAPv2. Set up Netlogon or an NT hash attribute for \
        the directory, or choose an upstream that checks passwords.";
    mschap_fails_for_local_users() =
        "Local users cannot log in with MS-CHAPv2. Turn on NT hashes in the policy and set their passwords again, or \
        choose an upstream that checks passwords.";
    mschap_needs_new_passwords() =
        "Some local users cannot log in with MS-CHAPv2 until they change their password, because it was set before NT \
        hashes were turned on.";
    chap_needs_upstream() =
        "CHAP needs the password in plain text, which Quorate does not store. Choose an upstream that checks \
        passwords, or use another method.";
    response_needs_otp() =
        "Without a password, CHAP and MS-CHAPv2 can check only TOTP and HOTP codes.";
    upstream_needs_rewrite_rule(upstream) =
        "With MS-CHAPv2, a code in the user name (alice,123456) is sent on to the upstream {upstream}. Add a rule \
        there that removes the code, or use push approval.";
    client_upstream_is_disabled(upstream) = "The upstream {upstream} is disabled, so logins that need it will fail.";
    proxy_target_checks_passwords(upstream) =
        "A server of the upstream {upstream} is used both for your own users and for proxying. Proxied logins are \
        rejected, because your users could avoid their second factor. Use separate servers.";
    push_needs_longer_timeout(seconds) =
        "Users have only {seconds} s to approve a push request. Set the timeout to 60 seconds, both on the device and \
        for this client.";
    tunnel_hides_password(methods) =
        "The device cannot check a password inside {methods}, so these logins are unsafe and are rejected. Change the \
        mode from passcode-only to one-step or two-step.";
    method_is_weak(methods) =
        "With {methods}, anyone who can read the traffic can recover the password or its hash. Use PEAP or EAP-TTLS, \
        or protect the whole path from the user to Quorate.";
}
