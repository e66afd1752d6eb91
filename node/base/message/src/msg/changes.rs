//! Why a change was refused as a whole.

use crate::declare::messages;

messages! {
    name_taken() = "This name is already taken.";
    object_changed() = "The object was changed by someone else. Read it again and retry.";
    object_in_use(objects) = "This object is still in use by {objects}. Change or delete those objects first.";
    object_managed_by_directory() = "This object is managed by a directory. Change it in the directory.";
    object_above_role() =
        "This object belongs to a higher role than yours. Only a super admin can change the clients of the console \
         and of password resets, their applications, rules that name them, and the directories and upstreams that \
         receive passwords.";
    is_outside_your_scopes() = "is not allowed with your scopes";
    scope_excludes_staff() = "this user has a role that reaches beyond your scopes; ask an admin without scopes";
    scope_excludes_name() =
        "a directory may have a user with this name; use a domain that your scopes list for local users";
    scope_excludes_reserved_name() =
        "a rule or a listed device depends on the old or the new name; ask an admin without scopes";
    scope_excludes_address() = "use an address in a domain that your scopes list";
    scope_excludes_manager() = "this user's manager is outside your scopes; ask an admin without scopes";
    cannot_choose_own_approver() = "you cannot choose or change the approvers of your own logins; ask another admin";
    scope_excludes_group() = "you can add and remove only the local groups that your scopes list";
    scope_excludes_attributes() = "only an admin without scopes can change a user's attributes";
    user_must_stay_in_scope() = "the user would be outside your scopes; select a group that your scopes list";
    scope_excludes_stock() = "only an admin without scopes can add, change or delete unassigned tokens";
    admin_is_protected() =
        "The policy allows only a super admin to change another admin's account or to give the admin role.";
    outlasts_own_end() =
        "You cannot extend an account, give a role or create an API token beyond your own end date.";
    last_super_admin() = "This is the last super admin. Create another super admin first.";
    would_lock_out_one_user() = "The change would lock out 1 user who can log in now.";
    would_lock_out_users(count) = "The change would lock out {count} users who can log in now.";
    too_many_wrong_passwords() = "There were too many wrong passwords. Wait a minute, then try again.";
    change_pending(id) = "Another change is pending. Confirm or undo {id} first.";
    request_refused(reason: Message) = "The request was refused: {reason}.";
    request_not_possible_now(reason) = "This is not possible right now: {reason}.";
    plan_outdated() = "The plan has changed since it was shown. Nothing was applied; review the new plan.";
    plan_too_large(max) = "The changes take more than {max} KiB. Apply the file in several parts.";
    has_no_stored_secret() = "needs a value, because the cluster does not have this secret";
    limit_reached() = "a limit is reached";
    send_limit_reached() = "too many messages were sent to this user or region today";
    change_limit_reached() = "the user has made too many changes today";
    is_not_supported_for_change() = "is not supported for this change";
    use_confirmation_elsewhere() =
        "use it for changes to rules, clients, applications, risk policies, directories and the policy, and for new \
         rules";
    request_too_old() = "it took too long; try again";
    request_clock_ahead() = "this node's clock is ahead of the cluster's time";
    id_taken() = "the ID is already in use";
    cluster_not_initialised() = "the cluster has not been initialised";
    cluster_already_initialised() = "the cluster has already been initialised";
    request_expired() = "it has already expired";
    request_already_used() = "it has already been used";
    replacement_too_soon() = "another damaged node is being replaced, or was within the last hour";
    no_attempts_left() = "there were too many wrong codes; wait until the lockout ends";
    change_not_overdue() = "the change can still be confirmed";
}
