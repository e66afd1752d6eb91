//! The settings of directories, and changes that a directory rejects.

use crate::declare::messages;

messages! {
    directory_request_failed(reason: Message) = "The request to the directory failed: {reason}.";
    directory_refused_change(reason) = "The directory refused the change: {reason}.";
    too_many_leavers(leaving, total, allowed) =
        "{leaving} of {total} users would lose access, but at most {allowed} may at once, so no one was removed. If \
         this is intended, set allow_leavers to {leaving}.";
    is_rejected_by_directory() = "is too long, or contains characters that are not allowed";
    is_not_a_domain() = "is not a valid domain";
    has_invalid_or_duplicate_domain() = "contains an invalid or duplicate domain";
    use_domain_as_typed() = "enter the domain as users type it with their name";
    has_directory_domain() = "contains the domain of a directory";
    remove_domain_from_directory() = "omit that domain, or first remove it from the directory's names";
    has_domain_of_users() = "contains the domain of existing users";
    rename_users_first() = "rename these users first";
    has_own_domain() = "contains the domain itself or the default domain";
    list_other_domain_names() = "list only other names of the domain";
    is_local_domain() = "is a name of the local domain";
    has_local_domain() = "contains a name of the local domain";
    remove_local_domain_first() = "remove it from the policy's local domains first";
    create_another_directory() = "create a new directory instead";
    is_not_a_dn() = "must be a distinguished name, such as ou=people,dc=example,dc=com";
    is_not_an_attribute_name() = "is not a valid attribute name";
    is_not_a_filter(reason: Message) = "is not a valid LDAP filter (RFC 4515): {reason}";
    must_contain_login_name(placeholder) = "must contain {placeholder}, which is replaced by the login name";
    must_not_contain_login_name(placeholder) = "must not contain {placeholder}, because no login name is inserted here";
    has_no_pem_certificate() = "contains no PEM certificate";
    has_unusable_certificate(reason) = "has an unusable certificate: {reason}";
    has_no_unencrypted_key() = "contains no private key in PEM, or one that is protected by a password";
    does_not_fit_client_certificate(reason) = "cannot be used with the client certificate: {reason}";
    must_not_contain_key() = "must contain only certificates, but contains a private key";
    is_not_a_controller() = "is not a controller address";
    use_controller_address() = "use ldaps://host, starttls://host or plain://host, with :port if it is not the default";
    needs_encryption() = "requires encryption, but a controller uses plain://";
    encrypt_every_controller() = "use ldaps:// or starttls:// for every controller";
    has_invalid_digest() = "contains a value that is not a SHA-256 digest";
    use_sync_interval(min) = "use at least {min} seconds, or 0 to turn synchronisation off";
    groups_off_for_rules(names) =
        "Groups are not looked up in this directory, but these rules use groups: {names}.";
    groups_off_for_clients(names) =
        "Groups are not looked up in this directory, but these clients use groups: {names}.";
    groups_off_for_reply_rules(names) =
        "Groups are not looked up in this directory, but these reply rules use groups: {names}.";
    groups_off_for_applications(names) =
        "Groups are not looked up in this directory, but these applications use groups: {names}.";
    directory_reference(object, name, directory, change: Message) = "{object} names {name} in {directory}: {change}";
    reference_recreated(entry) = "the entry was replaced by {entry}, which is not confirmed";
    reference_name_taken(entry) = "the entry is now {entry}, and an unconfirmed entry has its previous name";
    reference_moved(entry) = "the entry is now {entry}, and still counts";
    reference_not_found() = "the entry does not exist, cannot be read, or is outside the base or the filter";
    reference_emptied(entries) = "{entries} no longer has members, or the service account cannot read them";
    reference_without_id() = "the entry has no readable unique ID, so a rename cannot be followed";
    reference_matches_more(entries) = "the name now matches {entries}";
    reference_matches_less(entries) = "the name no longer matches {entries}";
    reference_still_refuses(entries) = "the name no longer matches {entries}, and confirming this ends their refusal";
    reference_outdated() = "This change is no longer listed. Review the current changes.";
    groups_not_read_yet(directory) =
        "The members of the groups in {directory} are not fully known until it has been synchronised.";
    must_exceed_group_cache() = "must be greater than 0 and longer than the time for which groups are cached";
    raise_or_shorten_cache() = "increase it, or cache groups for a shorter time";
    needs_group_lookup() = "cannot be used while the directory's groups are not looked up";
    look_up_groups_or_invite_all() = "turn on the lookup of groups, or leave this empty to invite all new users";
    is_not_one_group() = "does not identify exactly one group of the directory";
    use_dn_of_group() = "enter the group's distinguished name, such as cn=helpdesk,ou=groups,dc=example,dc=org";
    could_not_be_looked_up() = "could not be looked up in the directory";
    has_too_many_members() = "has too many members for a role";
    use_smaller_group(max) = "choose a group with at most {max} members";
    role_comes_from_group() =
        "this user's role comes from a directory group; change the group's members or the role mapping instead";
    groups_off_for_role_mappings(names) =
        "Groups are not looked up in this directory, so these role mappings give no role: {names}.";
    is_required_after_change(setting) = "is required because {setting} has changed";
    enter_secret_again() = "enter the secret again; a stored secret is never sent to a new destination";
    filter_empty() = "it is empty";
    filter_too_long(max) = "it is longer than {max} bytes";
    filter_too_deep(max) = "it is nested deeper than {max} levels";
    filter_unbalanced() = "its parentheses are not balanced";
    filter_syntax_error(example) = "it has a syntax error; a valid example is {example}";
    reference_restricts_last_members() = "its last members stay restricted until you confirm the change";
}
