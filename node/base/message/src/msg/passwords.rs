//! Passwords and PINs. The whole sentences are for users, and several of them must fit into one RADIUS prompt.

use crate::declare::messages;

messages! {
    has_no_upper_case() = "has no upper-case letter";
    has_no_lower_case() = "has no lower-case letter";
    has_no_digit() = "has no digit";
    has_no_special_character() = "has only letters and digits";
    contains_user_name() = "contains the user's name";
    is_common_password() = "is a common password or similar to one";
    was_used_before() = "was used before";
    is_too_easy_to_guess() = "is too easy to guess";
    is_too_simple() = "is too simple";
    is_empty_or_too_long() = "is empty or too long";
    violates_directory_policy() = "does not meet the directory's password policy";
    requires_password() = "requires a password";
    requires_local_password() = "requires a local password";
    add_upper_case() = "add at least one upper-case letter";
    add_lower_case() = "add at least one lower-case letter";
    add_digit() = "add at least one digit";
    add_special_character() = "add at least one special character or space";
    remove_user_name() = "remove the name from the password";
    combine_words() = "combine several unrelated words, which are hard to guess";
    avoid_last_password() = "do not reuse the last password";
    avoid_last_passwords(count) = "do not reuse any of the last {count} passwords";
    avoid_sequences() = "avoid repeated digits and sequences such as 1234";
    use_current_password() = "enter the current password";
    set_password_or_omit() = "set a password, or omit this field";
    set_local_password_first() = "set a local password first";
    require_change_in_directory() = "require the password change in the directory";
    directory_rules_apply() = "the directory's own rules apply";
    use_supported_argon2() =
        "use Argon2id version 19 with 16 bytes of salt, 32 bytes of hash, at most 64 MiB and 16 passes";
    use_supported_foreign_hash() =
        "the digest must have the length that the scheme requires, and the cost and salt must be within the scheme's \
         limits";
    cannot_be_combined_with_hash() = "cannot be combined with a hash";
    password_expired() = "Your password has expired.";
    password_change_required() = "You must change your password.";
    passwords_differ() = "The passwords do not match.";
    password_rejected_by_directory() = "The directory rejected this password.";
    password_has_problem(problem: Message) = "The new password {problem}.";
    password_too_short(min) = "Use at least {min} characters.";
    password_too_long() = "The password is too long.";
    password_not_printable() = "Use only printable characters.";
    password_needs_upper_case() = "Add an upper-case letter.";
    password_needs_lower_case() = "Add a lower-case letter.";
    password_needs_digit() = "Add a digit.";
    password_needs_special_character() = "Add a special character.";
    password_contains_name() = "Do not include your user name.";
    password_too_common() = "The password is too common.";
    password_is_last() = "Do not reuse your last password.";
    password_is_recent(count) = "Do not reuse any of your last {count} passwords.";
}
