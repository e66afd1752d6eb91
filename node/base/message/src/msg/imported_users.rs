//! Files with users that other products export: LDIF, Active Directory, FreeRADIUS and SQL dumps.

use crate::declare::messages;

messages! {
    has_powershell_type(command) =
        "has the name of a PowerShell type instead of its values: join them before Export-Csv, as in {command}";
    has_more_lines_than(max) = "has more than {max} lines";
    line_has_no_colon(line) = "{line} has no colon";
    line_has_url(line, attribute) = "{line}: {attribute} is given as a URL, which is not supported";
    has_problem_in_line(line, problem: Message) = "in line {line} {problem}";
    is_not_first_line() = "is not the first line of the entry";
    group_members_missing(group, first) =
        "group {group}: members are missing from number {first} on, because Active Directory lists only some at a \
         time; users whose memberOf is in the file have the group all the same";
    group_members_ignored(group, count, total) =
        "group {group}: {count} of {total} members ignored, because the file has no such user";
    search_incomplete(result) = "the search ended with {result}, so users may be missing";
    row_is_search_result() = "the result of the search, not an entry";
    first_uid_used() = "uid has several values; the first one is used as the name";
    is_missing_like_other_names() =
        "is missing, and so are sAMAccountName and userPrincipalName; one of them is required";
    is_not_samba_flags() = "is not a set of letters in square brackets";
    must_be_assignment(operator) = "must be := to set a value, not {operator}";
    must_be_reply_operator(operator) = "must be =, := or += to send an attribute, not {operator}";
    condition_not_imported(attribute) = "{attribute} is a login condition, which is not imported";
    attribute_not_imported(attribute) = "{attribute} is neither a password nor a TOTP secret";
    has_wrong_digest_length(expected, scheme, actual) = "must have {expected} bytes for a {scheme} hash, not {actual}";
    has_short_digest(min, scheme, actual) = "must have at least {min} bytes for a {scheme} hash, not {actual}";
    row_group_disabled() = "group, whose users are disabled";
    exceeds_group_limit(max) = "exceeds the limit of {max} groups for one user";
    is_second_totp_secret() = "gives this user a second TOTP secret; remove one";
    other_password_preferred() = "another password of this user takes precedence";
    is_computed_by_freeradius() = "is computed by FreeRADIUS; create a reply rule with placeholders instead";
    value_has_invalid_tag(value) = "{value} has no valid tag";
    row_reply(attribute) = "reply, {attribute}";
    has_unsupported_statement(table) = "of table {table} are not written as INSERT … VALUES or COPY … FROM stdin";
    has_wrong_number_of_values(table, found, expected) =
        "has the wrong number of values for table {table} ({found} instead of {expected})";
    is_not_a_value_list() = "is not a valid list of values";
    restriction_not_imported(attribute) = "{attribute} restricts logins, but is not imported";
    status_not_understood(status) = "the status {status} is not understood, and is taken as enabled";
    account_has_ended(time) = "ended on {time} UTC, so it is disabled";
    account_will_end(time) = "ends on {time} UTC";
    disabled_only_in_file() = "is disabled or has ended in the file, but stays enabled here";
    disabled_only_here() = "is enabled in the file, but stays disabled here";
    end_date_differs() = "keeps an end date that differs from the file";
    mfa_required_only_in_file() = "requires MFA in the file, but not here";
}
