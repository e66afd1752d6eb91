//! TLS profiles and upstreams.

use crate::declare::messages;

messages! {
    is_pkcs12() = "is a PKCS #12 (PFX) file";
    is_pkcs7() = "is a PKCS #7 (P7B) file";
    is_encrypted_key() = "is protected by a passphrase";
    convert_file_with(command) = "convert the file with: {command}";
    has_damaged_pem() = "contains an incomplete or damaged PEM block";
    has_no_private_key() = "contains no private key";
    has_unsupported_key() = "is not an RSA key of 2048 to 4096 bits, or an ECDSA P-256 or P-384 key";
    is_key_of_other_certificate() = "does not match the certificate";
    has_no_dns_name() = "has no DNS name among its subject alternative names";
    has_no_server_auth() = "lacks the extended key usage serverAuth";
    has_weak_signature(subject) = "contains a certificate that is signed with SHA-1 or MD5: {subject}";
    has_certificate_out_of_date(subject) = "contains a certificate that has expired or is not yet valid: {subject}";
    has_unrelated_certificate(subject) = "contains a certificate that is not part of the chain: {subject}";
    is_not_in_certificate() = "is not a name in the certificate";
    use_server_dns_name() = "use a DNS name, such as radius.example.org";
    has_no_revocation_list() = "contains no revocation list";
    has_unusable_revocation_list(reason) = "contains a revocation list that cannot be used: {reason}";
    use_complete_revocation_list() = "use a version 2 list with a next update time, and no indirect lists";
    has_foreign_revocation_list(issuer) = "contains a list that none of the trusted CAs has signed: {issuer}";
    has_expired_revocation_list(issuer) = "contains a list that has expired: {issuer}";
    alert_revocation_list_expires(name, time) = "a revocation list of the TLS profile {name} expires: {time}";
    alert_revocation_list_expired(name, time) =
        "a revocation list of the TLS profile {name} has expired, so its CA's certificates are rejected: {time}";
    ca_has_no_revocation_list(subject) = "the CA {subject} has no revocation list, so its certificates are rejected";
    has_unverifiable_revocation_list(issuer, what: Message) =
        "contains a list of {issuer} that cannot be verified, because this is not supported: {what}";
    has_future_revocation_list(issuer) = "contains a list that is dated in the future: {issuer}";
    has_older_revocation_list(issuer) = "contains a list that is older than the stored one: {issuer}";
    has_delta_list_before_upgrade() = "contains a delta list, which needs cluster level 5";
    has_delta_list_without_base(issuer) =
        "contains a delta list of {issuer}, but its complete list is missing or too old; add the current one";
    lacks_stored_delta_list(issuer) =
        "would drop the revocations on the stored delta list of {issuer}; add the current delta list";
    has_no_matching_delta_list() = "contains no delta list for this complete list";
    names_unusable_delta_list(url, problem: Message) = "names a delta list that cannot be used: {url} {problem}";
    alert_delta_list_missing(name, issuer) =
        "the TLS profile {name} has no current delta list of {issuer}, so recently revoked certificates may be \
         accepted; have the CA publish it over HTTP and add its URL, or upload it";
    cannot_be_downloaded(reason) = "cannot be downloaded: {reason}";
    has_list_that_cannot_be_stored(reason) = "contains a list that cannot be stored: {reason}";
    has_unusable_list_url(url, problem: Message) = "has a URL that cannot be used: {url} {problem}";
    use_revocation_list_url() =
        "use a URL that starts with http:// or https:// and has no user name; LDAP URLs are not supported";
    alert_revocation_list_not_refreshed(name, url, problem: Message) =
        "a revocation list of the TLS profile {name} was not refreshed: {url} {problem}";
    ca_is_unsupported(subject, what: Message) =
        "certificates of the CA {subject} may be rejected, because this is not supported: {what}";
    certificate_key_type(name) = "the key type {name}";
    certificate_signature_algorithm(name) = "the signature algorithm {name}";
    certificate_critical_extension(name) = "the critical extension {name}";
    certificate_name_constraint(name) = "a name constraint of the type {name}";
    is_needed_for_tls13() = "cannot be turned off while TLS 1.3 is allowed";
    certificate_too_long_for_apple() =
        "the certificate is valid for more than 825 days, so Apple devices may reject it";
    create_another_tls_profile() = "this profile has its own CA; create another profile for a certificate from files";
    trusts_no_peer_ca() = "has no trusted CAs to verify the servers with";
    is_only_for_radsec() = "applies only to RadSec";
    use_upstream_attribute() = "use an attribute that reply rules can set, such as Filter-Id";
    use_realm_pattern() = "use a realm such as example.org, a pattern such as *.example.org, or *";
}
