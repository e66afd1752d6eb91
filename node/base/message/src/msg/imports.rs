//! Imported files and their rows.

use crate::declare::messages;

messages! {
    import_has_invalid_rows(count) = "The import has invalid rows ({count}). Nothing was changed.";
    has_too_many_rows() = "has too many entries for one import";
    split_import(max) =
        "an import can have at most {max} users and tokens in total; split the file and import each part";
    send_rows_per_request(max) = "send 1 to {max} rows per request";
    duplicates_earlier_row() = "is the same as in an earlier row, though it may be spelled differently";
    remove_one_row() = "remove one of the rows";
    omit_token() = "remove the token from the import";
    has_reached_token_limit() = "has reached the token limit";
    omit_some_tokens() = "remove some tokens from the import";
    create_owner_first() = "create the user first, or import the user in an earlier row";
    only_devices_can_be_unassigned() = "only TOTP, HOTP and YubiKey tokens can be imported without an owner";
    with_hint(problem: Message, hint: Message) = "{problem} ({hint})";
    with_further_field(first: Message, field, problem: Message) = "{first}; {field} {problem}";
    value_has_problem(value, problem: Message) = "{value} {problem}";
    at_line(line, problem: Message) = "line {line}: {problem}";
    file_too_large(max) = "the file is larger than {max} MiB; split it";
    file_has_too_many_rows(max) = "the file has more than {max} rows; split it";
    file_is_utf32() = "the file is UTF-32; save it as UTF-8";
    file_is_zip() = "the file is a workbook or ZIP archive; save the sheet as CSV UTF-8, or unpack the archive";
    file_is_excel() = "the file is an Excel workbook; save the sheet as CSV UTF-8";
    file_is_compressed(format, command) =
        "the file is compressed with {format}; unpack it first, for example with {command}";
    header_lacks_column(missing: Message, found: Message) = "the header lacks {missing}; recognised columns: {found}";
    header_has_duplicate_column(first, second, field) =
        "columns {first} and {second} of the header both stand for {field}; remove one";
    column_unknown(number, name) = "column {number} {name} is unknown and was ignored";
    column_duplicate(number, name, field) = "column {number} {name} was ignored: another column has the {field}";
    title_ignored(line) = "the text up to line {line} looks like a title and was ignored";
    file_has_no_mac() = "the file has no MAC, so altered secrets cannot be detected";
    file_signature_not_verified() = "the document is signed, but the signature was not verified";
    users_without_password(count) = "users without a password in this file: {count}";
    row_user() = "user";
    row_user_with_password() = "user, clear-text password";
    row_user_with_hash(scheme) = "user, password hash {scheme}";
    listed(first: Message, second: Message) = "{first}, {second}";
    row_exists() = "already exists and is left unchanged";
    file_has_no_clients() = "the file has no clients; use a clients.conf, or a table with the columns name and address";
    disabled_client_skipped() = "the client is disabled and was skipped";
    include_not_followed() = "$INCLUDE is not followed; import the included files separately";
    setting_not_imported(setting) = "{setting} is not imported";
    braces_do_not_match() = "a section is not closed, or is closed twice";
    expected_setting_or_section() =
        "expected name = value, or a section; put quotes around a value with spaces or commas";
    has_unknown_variable() = "refers to a variable that is not set at the top of this file";
    has_ambiguous_backslash() = "has a backslash in quotes, which is ambiguous; write the exact value without quotes";
    row_is_machine() = "a machine account";
    row_is_not_a_user() = "not a user, according to its objectClass";
    row_is_not_a_user_or_group() = "neither a user nor a group, according to its objectClass";
    token_expired() = "the token has expired";
    token_not_valid_yet() = "the token is not valid yet";
    token_not_imported(reason: Message) = "the token is not imported: {reason}";
    token_has_no_owner() = "the token has no owner in this file";
    token_stays_disabled() = "the token was disabled, revoked or locked, and stays disabled";
    token_kind_unsupported(kind) = "{kind} is not supported; only TOTP and HOTP are";
    token_drift_too_large(timesteps) =
        "the token's clock is off by {timesteps} timesteps, which is too much: resynchronise or replace the token";
    counter_assumed() = "the file has no counter; 0 is assumed, so codes that were already used are accepted again";
    algorithm_assumed(algorithm) =
        "the file does not name the hash algorithm; SHA-1 is assumed, but the length of the secret suggests \
         {algorithm}";
    hash_unsupported(scheme) = "the {scheme} hash cannot be verified, so the user needs a new password";
    hash_weak(scheme) = "the {scheme} hash is weak, so anyone who had this file may know the password";
    is_not_a_valid_hash(scheme) = "is not a valid {scheme} hash";
    has_wrong_number_of_fields(found, expected) =
        "has the wrong number of fields ({found} instead of {expected}); quote values that contain separators";
    has_text_after_quote(number) = "has text after the closing quote of field {number}";
    has_unclosed_quote() = "has a quote that is never closed";
    value_already_in_line(value, line) = "{value} is already in line {line}";
    value_has_several_domains(value) = "{value} has more than one domain";
    value_has_control_character(value) = "{value} contains a control character";
    value_has_control_character_or_space(value) =
        "{value} contains a control character, or starts or ends with a space";
    is_too_long_with_domain(max) = "is longer than {max} bytes with its domain";
    is_spreadsheet_error() = "is a spreadsheet error: correct the formula";
    was_rounded() =
        "was rounded by a spreadsheet: format the column as text, enter the values again, and save the file again";
    has_wrong_byte_count(min, max, actual) = "must have {min} to {max} bytes, not {actual}";
    has_wrong_secret_length(min, max, actual) = "must have {min} to {max} bytes (RFC 4226), not {actual}";
    is_short_key(min, actual) =
        "has {actual} bytes, but RFC 4226 requires {min}; to import it anyway, use --allow-short-key, or allow short \
         keys in the console";
    use_longer_key_or_allow(min, max) =
        "use {min} to {max} bytes, or allow short keys (--allow-short-key, or allow_short_key in the API)";
    is_outside_range(min, max, actual) = "must be {min} to {max}, not {actual}";
    is_outside_range_seconds(min, max, actual) = "must be {min} to {max} seconds, not {actual}";
    is_not_a_number() = "is not a number";
    is_not_a_hash_algorithm() = "is not SHA1, SHA256 or SHA512";
    is_not_yes_or_no() = "is neither yes nor no";
    is_not_totp_or_hotp() = "is neither totp nor hotp";
    is_too_long_for_secret() = "is too long for a token secret";
    has_odd_digit_count() = "has an odd number of hexadecimal digits, so one digit is missing or extra";
    has_invalid_character_at(encoding: Message, position) =
        "is {encoding} except for character {position}: correct that character";
    has_invalid_base32_character_at(position) =
        "is base 32 except for character {position}: correct that character (base 32 has no 0, 1, 8 or 9, and does \
         not mix upper and lower case)";
    conflicts_with_password_hash() = "and password_hash are both set; leave one of them empty";
    is_second_secret() = "is a second secret in this row; remove one";
    is_empty_with_serial() = "is empty, but the row has a token serial";
    encoding_hexadecimal() = "hexadecimal";
    is_not_encoded_as(encoding) = "is not valid {encoding}";
    is_in_no_known_encoding() = "is not hexadecimal, base 32 or base 64";
    is_not_hexadecimal_or_base64() = "is neither hexadecimal nor base 64";
    is_not_hexadecimal_bytes(count) = "is not {count} bytes in hexadecimal";
    has_invalid_percent_encoding() = "has invalid percent-encoding";
    is_not_utf8() =
        "is not UTF-8 but in another encoding, probably a Windows code page: save the file as UTF-8, or name the \
         encoding, as in --encoding windows-1252";
    is_not_a_date(value) = "{value} is not a date and time";
    is_unsupported_except(value, supported) = "{value} is not supported; only {supported} is";
    names_no_hash_scheme(prefixes) = "names no hash scheme; it must start with one of these: {prefixes}";
    file_is_empty() = "the file has no content";
    file_is_pgp(command) = "the file is encrypted with PGP; decrypt it first, as in {command}";
    file_is_database(product, command) =
        "the file is in the binary format of {product}; turn it into SQL, as in {command}";
    file_lacks_tables(tables) = "the file has no rows of the tables to import ({tables})";
    header_has_problem(problem: Message) = "the header {problem}";
    login_name_column() =
        "a column with login names (username, login, uid, sAMAccountName, …); name is the full name beside columns \
         for first and last names";
    table_columns(columns) = "a set of columns that identifies a table ({columns})";
    no_columns() = "none";
    row_above_header_ignored() = "1 row above the header ignored";
    rows_above_header_ignored(count) = "{count} rows above the header ignored";
    row_totp(algorithm, digits, period_s) = "TOTP ({algorithm}, {digits} digits, {period_s} s)";
    row_hotp(algorithm, digits, counter) = "HOTP ({algorithm}, {digits} digits, counter {counter})";
    row_yubico_otp(session, uses) = "Yubico OTP (session {session}, use {uses})";
    row_token_of(token: Message, owner) = "{token} of {owner}";
    row_user_disabled() = "user, disabled";
    row_group() = "group";
    row_group_of(count) = "group of {count}";
    is_ambiguous_date(value) = "{value} can mean two dates; write the year first, as in 2027-03-04";
    host_bits_ignored(written, network) = "{written} is read as {network}, as FreeRADIUS reads it";
    mask_of_host_ignored() =
        "a mask beside a host's address is ignored, so only that address is accepted; for a whole network, give its \
         first address";
    template_not_in_file(name) = "{name} is not defined earlier in the file; copy the section “templates” to its start";
    node_takes_no_addresses() = "email addresses are not imported, because this node is older than 0.6";
}
