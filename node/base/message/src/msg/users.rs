//! Users, their names, addresses and roles.

use crate::declare::messages;

messages! {
    has_several_domains() = "has more than one domain";
    use_user_name() = "use name, DOMAIN\\name or name@domain";
    use_user_id_or_name() = "use the ID or name of a user";
    is_not_another_user() = "is not the name of another user";
    enter_manager() = "enter the user name of the manager";
    is_only_for_directory_users() = "can be set only for directory users";
    add_token_with_address() = "add a token with the address instead";
    is_not_for_directory_users() = "cannot be set for directory users";
    is_managed_by_directory() = "is managed by the directory";
    change_language_in_directory() =
        "change it in the directory, or remove the language attribute from the directory's settings";
    is_not_a_language() = "is not a language tag";
    use_language_tag() = "use a tag such as de or pt-BR";
    use_email_address() = "use an email address";
    use_phone_number() = "use a phone number in international format, such as +49 171 2345667";
    is_not_a_country_code() = "is not a country code";
    use_country_code() = "use a number such as 90 or 49";
    is_own_approver() = "approves your own logins; ask another admin";
    has_higher_role() = "has a higher role than yours";
    is_protected_admin() = "is an admin, whose tokens only a super admin can change";
    cannot_limit_super_admin() = "cannot be set for a super admin";
    needs_staff_role() = "can be set only together with the role helpdesk, auditor or admin";
    remove_scopes_or_change_role() = "remove the scopes, or choose another role";
    may_not_use_console() = "is not allowed to use the console";
    choose_console_user() = "choose an enabled user with the role helpdesk, auditor, admin or super_admin";
    conflicts_with_role_and_client() = "cannot be combined with `role` or `client`";
    needs_role_or_client() = "cannot be combined with `client`, but one of the two is required";
    set_role_or_client() = "set either role or client";
    set_one_audience() = "set exactly one of `users`, `group` and `everybody`";
    needs_admin_without_scopes() = "can be set only by an admin without scopes";
}
