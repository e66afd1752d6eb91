//! Tokens, their codes, passkeys and phones.

use crate::declare::messages;

messages! {
    enter_current_code() = "enter the token's current code";
    enter_next_code() = "enter the token's next code";
    is_already_verified() = "is already verified";
    log_in_with_next_code() = "log in with the token's next code";
    is_disabled_or_lost() = "is disabled or lost";
    enable_token_instead() = "enable the token instead";
    is_not_valid_yet() = "is not valid yet";
    wait_after_restore() = "wait until two minutes after the restore, then enter the token's current code";
    enter_two_codes() = "enter two consecutive unused codes of a TOTP or HOTP token, the older one first";
    codes_already_used() = "contains a code that was already used, or is older than a used code";
    wait_for_later_codes() = "wait until the token shows newer codes";
    phone_clock_is_off(offset) = "shows that the phone's clock is {offset}";
    set_clock_or_resync() = "set the phone to automatic time, or run `quorate token resync` with two consecutive codes";
    generates_own_codes() = "generates its own codes";
    codes_are_sent_only_to() = "codes can be sent only to sms, email and voice tokens";
    choose_token_of_user() = "choose one of this user's tokens";
    use_question_id() = "use the ID of a push request, without a code";
    is_not_before_expiry() = "must be earlier than the expiry time";
    is_not_for_token_kind() = "does not apply to this kind of token";
    is_not_for_phones() = "does not apply to phones";
    omit_for_phones() = "omit this field; a phone is verified when it is enrolled";
    is_only_for_devices() = "applies only to TOTP, HOTP and YubiKey tokens";
    is_only_for_oath() = "applies only to TOTP and HOTP tokens";
    is_only_for_yubikeys() = "applies only to YubiKeys";
    is_only_for_sent_codes() = "applies only to sms, email and voice tokens";
    is_only_for_fixed_codes() = "applies only to static and temporary codes";
    drift_not_applicable() = "is too large, or the token is not time-based";
    omit_and_resync() = "omit this field, and resynchronise the token";
    use_code_digits() = "use 6, 7 or 8";
    is_too_long_or_has_colon() = "is too long or contains a colon";
    use_issuer(max) = "use at most {max} bytes of UTF-8, without a colon";
    is_not_modhex() = "is missing or is not valid modhex";
    use_yubikey_prefix() = "use the first 12 characters of any code from the YubiKey";
    required_with_aes_key() = "set it together with the AES key";
    required_with_private_id() = "set it together with the private identity";
    enrolment_blocked() = "cannot be used, because this user's factor was removed";
    allow_enrolment_first() = "first allow enrolment on the user's page, or with `quorate user allow-enrolment`";
    cannot_get_link() = "cannot be sent an enrolment link";
    link_needs_portal() =
        "an administrator must first set up a portal where this user can enrol with a password and an invitation";
    link_needs_email() = "an administrator must first make sure that email reaches this user, or set a password";
    is_chosen_by_user() = "is chosen by the user";
    link_needs_account() = "an administrator must first enable the account";
    link_needs_loss() = "this user already has a token, so report that token lost first";
    link_needs_upgrade() = "an administrator must first finish the upgrade of the cluster";
    passkey_only_by_owner() = "cannot be created for another user";
    owner_adds_passkey() = "users add their own passkeys in the console";
    was_confirmed_too_late() = "was confirmed too late";
    was_already_added() = "has already been added";
    use_verifying_device() = "use a device that asks for a PIN or a fingerprint";
    phone_signature_unknown() = "The signature does not belong to an active phone.";
    push_request_closed() = "This push request is no longer open.";
    qr_code_for_other_phone() = "This QR code is for a different phone.";
    cannot_be_used() = "cannot be used";
    use_push_subscription() = "use a P-256 key pair, and an endpoint at one of the node's web_push.services";
    proves_only_password() = "proves nothing, because this user's tokens were enrolled with only the password";
    call_back_or_meet() = "call back on a known number, or meet the user";
    link_needs_password() =
        "this user has no password here: set one, or invite the user, which gives a code to enrol with during a \
         login";
}
