//! What changes when the cluster level rises.

use crate::declare::messages;

messages! {
    alert_stricter_upgrade(change: Message, count, names) =
        "Finalizing the upgrade will change some logins. {change} Affected clients and users ({count}): {names}. Run \
         `quorate upgrade status` for details.";
    tightening_upstream_code() =
        "A migration upstream will count as one TOTP or HOTP code. Add one of these kinds to the application, or users \
         without a token here will be rejected.";
    tightening_qualified_groups() =
        "A local group will no longer match a distinguished name or a name with a domain. Use a plain name.";
    tightening_bound_names() =
        "A distinguished name will follow its entry. A recreated entry will grant nothing until you confirm it. \
         A refusal will also apply through nested groups outside the group base.";
    tightening_shared_identity() =
        "Users whose email address or NameID also belongs to another user will be rejected where it is sent. Change one \
         of the two values, or set the attribute owns for the user who is entitled to it.";
    tightening_scoped_staff() =
        "These users, API tokens and agents with scopes will be more limited in choosing names, email addresses and \
         approvers. Add the domains that they need to their scopes. Admins with scopes will no longer get alerts.";
    tightening_migration_enrolment() =
        "While a client has a migration upstream, a password alone will no longer enrol a first token. Invite these users.";
    tightening_step_up_by_client() =
        "A RADIUS method without a prompt will no longer avoid the extra factor. Its users will need a push token, or a code after their name.";
    tightening_renewal_after_factors() =
        "Where a directory allows password changes, an expired password will be changed after the other factors. \
         Users who have a factor will be able to change it only in a login that asks for one.";
    tightening_required_mfa_enrols() =
        "During a grace period, users who require MFA and have no token will be asked to enrol, instead of being \
         rejected.";
    tightening_spare_codes() =
        "At a portal, recovery and temporary codes that its application does not list will count only after the \
         password. A portal that requires a passkey will accept invitations.";
    tightening_single_approval() =
        "Each request and each device will need its own approval. Existing sessions and tokens that depend on an \
         approval will end.";
    tightening_outer_name() = "An EAP login will be rejected if its outer identity is the name of another user.";
    tightening_delta_lists() =
        "If the downloaded revocation lists for these clients name delta lists, the certificates on those will be \
         rejected too. Make sure that all nodes can reach their URLs.";
    tightening_passcode_in_tunnel() =
        "PEAP and EAP-TTLS logins at a passcode-only client will be rejected, because nothing checks their password. \
         Change the mode to one-step or two-step.";
    tightening_exempt_binds() =
        "The bind of an exempt DN will need a quorum, will fail if the account is a disabled user, and will be delayed \
         after wrong passwords.";
    tightening_client_token_networks() =
        "A client's networks and blocked networks will also apply to the grant client_credentials. Make sure that \
         they allow the client's own servers.";
    tightening_static_code_as_mfa() =
        "A password with a static code will no longer be reported as MFA. If a client requires MFA, give these users \
         another token.";
    tightening_codes_as_mfa() =
        "Several codes without a password will no longer be reported as MFA. If a client requires MFA, require the \
         password too.";
    tightening_binding_demands() =
        "A sign-in will be refused if it does not match the user or authentication context that the client's \
         request demands. If a SAML client has its own name for MFA, set that as its MFA context.";
    tightening_device_address() =
        "Rules about places, risk policies and the portal's geographic profile will also apply to the device in the \
         device flow.";
    tightening_super_admin_upstream() =
        "An upstream will no longer check super admins. To allow it, set --check-super-admins on the upstream after \
         the upgrade.";
    tightening_super_admin_factor() =
        "A super admin whose account is in a directory can no longer sign in with a code by email, SMS or call. Give \
         these users an authenticator app, a hardware token or a passkey.";
    tightening_unknown_account_state() =
        "Logins without a password check will stop for users whose account state Active Directory hides. Test the \
         directory to see which permission is missing. The global catalog (ports 3268 and 3269) usually hides the \
         state of all users, so use port 636 or 389 instead.";
    tightening_directory_account() =
        "Certificates will obey the locks, logon hours and SIDs of directory accounts, and all logins will obey Samba \
         and Kerberos flags that disable an account. Token refreshes and logins without a password will stop after a \
         day of a directory outage.";
    tightening_credential_origins() =
        "New addresses from a directory, invitations sent there, and credentials from lesser staff will open the \
         console only after `quorate user confirm-credentials`. Existing credentials keep working.";
    tightening_earlier_invitations() =
        "The next reminder of an invitation will end the links in all emails except the two latest.";
    tightening_offline_rules() =
        "A machine will delete the offline credential of a user whom the rules no longer allow to log on there.";
    tightening_unknown_computer_state() =
        "Computers will not connect while Active Directory hides a part of their account state, such as the expiry \
         date. Test the directory with a computer's name to see whether a permission is missing.";
    tightening_emptied_groups() =
        "If a directory's group in a rule or a wave loses all its members, they will stay restricted until you \
         confirm that. Users who leave a wave after its deadline will keep that deadline.";
    tightening_grace_period_ends() =
        "After you delete or unassign a user's last token, the user will get no grace period and no invitation \
         until you allow enrolment.";
    tightening_client_ceilings() =
        "At clients that can step up on request, trusted browsers and self-enrolled tokens will not count as MFA in \
         any login. Users who require MFA will need another token there.";
    tightening_static_code_as_required_mfa() =
        "Users who require MFA will not log in with a password and a static code. Give them another token.";
    tightening_codes_as_required_mfa() =
        "Users who require MFA will not log in with several codes and no password. Let the application ask them for \
         the password.";
    tightening_caller_ceilings() =
        "The helpdesk will not identify a caller by a token that was enrolled with only the password.";
}
