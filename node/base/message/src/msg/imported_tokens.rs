//! Files with tokens that other products export: lists, key URIs, privacyIDEA, YubiKey logs and PSKC.

use crate::declare::messages;

messages! {
    columns_in_multiotp_order() =
        "the columns are in the order of multiOTP: serial, manufacturer, type, secret, digits, period or counter";
    has_misplaced_secret(column) =
        "has its secret in column {column}: put the columns in the order serial, secret, type, digits, period or \
         counter, or name them in a first row";
    sha256_assumed() = "the file does not name the hash algorithm; SHA-256 is assumed, because the secret has 32 bytes";
    new_counter_assumed() = "the file has no counter; 0 is assumed";
    digits_assumed() = "the file does not say how many digits; 6 are assumed";
    does_not_start_with(prefix) = "does not start with {prefix}";
    is_missing_in_hotp_uri() = "is missing; an HOTP URI must have one";
    has_invalid_percent_encoding_in(parameter) = "has invalid percent-encoding in {parameter}";
    has_parameter_twice(parameter) = "has {parameter} twice";
    parameter_unknown(parameter) = "parameter {parameter} is unknown and was ignored";
    is_not_an_authenticator_export() = "is not an export of Google Authenticator";
    qr_code_duplicate(number) = "QR code {number} of this export is in the file twice";
    qr_codes_missing(export, total, numbers) =
        "export {export} is incomplete: of its {total} QR codes, the file lacks number {numbers}";
    privacyidea_type_unsupported(kind) = "type {kind} is not supported; only totp, hotp and yubikey are";
    privacyidea_export_damaged() = "the privacyIDEA export is incomplete or damaged";
    privacyidea_export_has_no_tokens() = "the decrypted export is not a list of tokens";
    owner_is_not_a_name(owner) = "the owner is {owner}, not a name; assign the token, or export with --format pi";
    key_file_too_long() = "it is too long";
    key_file_has_password(command) = "it is encrypted with a password; decrypt it first with {command}";
    key_file_is_not_encfile() = "it must be privacyIDEA's encryption key file (PI_ENCFILE), with at least 32 bytes";
    key_file_is_not_export_key() = "it must contain the key of 44 characters that privacyIDEA printed with the export";
    key_file_is_not_aes_key() = "it must contain an AES key of 16, 24 or 32 bytes: raw, in hexadecimal or in base 64";
    has_partial_aes_block() = "is not made of whole AES blocks";
    cannot_be_decrypted() = "cannot be decrypted with this key";
    use_yubikey_before_export() = "use the YubiKey once with privacyIDEA, then export again";
    is_unknown_before_first_use() = "is unknown until the key has been used once; use it, or import the Yubico CSV";
    exceeds_yubikey_counter() = "exceeds the range of a YubiKey's counter";
    is_missing_for_yubikey() = "is missing in the file; the YubiKey's codes cannot be verified without it";
    yubikey_programmed_again(line) = "the key was programmed again in line {line}";
    is_not_a_type_or_serial(value) = "{value} is neither a configuration type nor a serial number";
    row_is_static_password() = "a static password, not a one-time code";
    row_has_no_token(kind) = "{kind} contains no token that can be imported";
    is_not_a_public_id() = "is not 1 to 16 bytes in modhex";
    has_no_public_id() = "has no CN with the public ID: 1 to 16 bytes in modhex";
    has_no_private_id() = "has no UID with the private ID: 6 bytes in hexadecimal";
    is_not_a_yubikey_key() = "is not an AES key of 16 bytes";
    xml_malformed(reason) = "not well-formed XML: {reason}";
    xml_incomplete() = "the document ends inside an element";
    xml_element_too_large() = "the element is nested deeper or is larger than any that describes a token";
    xml_has_doctype() = "document types are not supported; remove the DOCTYPE";
    xml_entity_unknown() = "unknown entity; only those that XML defines itself are supported";
    xml_element_missing(element) = "the document has no {element} element";
    pskc_version_unsupported() = "the version of the KeyContainer is not supported; only 1.0 is";
    pskc_algorithm_unsupported(algorithm) =
        "algorithm {algorithm} is not supported; only TOTP, HOTP and Yubico OTP are";
    row_is_pin() = "a PIN, which is not a token";
    is_missing_despite_mac_method() = "is missing, although the file has a MAC method";
    was_altered() = "does not match: the value was altered";
    is_unsupported_encryption(method) = "is {method}; only AES-CBC with a key or a password is supported";
    needs_other_key_length(expected, actual) = "requires a key of {expected} bytes, but the given one has {actual}";
    is_derived_from_master_key() =
        "is missing: the key is derived from a master key that is not in the file (KeyReference)";
    has_no_pskc_value() = "has neither a PlainValue nor an EncryptedValue";
    has_no_cipher_value() = "has no CipherValue in base 64";
    is_not_a_number_when_decrypted() = "is no number after decryption";
    limits_transactions() = "limits how often the key may be used, which Quorate cannot count";
    forbids_one_time_codes() = "does not allow one-time codes";
    pin_not_imported() = "the PIN of the token is not imported: use an application with a password, or PINs";
    includes_pin_in_code() = "makes the PIN a part of the code, which is not supported";
    has_unknown_policy(name) = "has {name}, which is unknown: the key must not be used (RFC 6030 section 5)";
    pin_may_be_lost() = "the token may have a PIN, which is not imported: use an application with a password, or PINs";
    privacyidea_csv_lacks_restrictions() =
        "this export does not say which tokens are disabled, have expired or have a PIN; all are imported as \
         enabled";
    pin_not_used_as_password() =
        "the PIN is not imported, because the owner is staff, has or chooses a password, or gets the PIN of an \
         earlier token";
}
