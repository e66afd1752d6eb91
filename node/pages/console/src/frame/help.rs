//! The section of the manual for each page. [`Routes`](crate::routes::Routes) accepts no route that has none.

use quorate_message::manual::Help;

/// A path stands for all paths below it too, and `*` for any one segment. Of the rows that match, the last one counts.
#[rustfmt::skip]
static PAGES: &[(&str, Help)] = &[
    ("/", Help::at("docs/guide/operate/statistics.md#the-dashboard")),
    ("/access", Help::at("docs/guide/operate/roles.md")),
    ("/access/api-token", Help::at("docs/guide/operate/roles.md#api-tokens")),
    ("/access/console", Help::at("docs/guide/users/sign-in.md#console-addresses-and-session-limits")),
    ("/access/roles", Help::at("docs/guide/operate/roles.md#more-than-one-factor")),
    ("/account", Help::at("docs/guide/users/sign-in.md#sessions")),
    ("/account/passkeys", Help::at("docs/guide/users/passkeys.md#manage-your-passkeys")),
    ("/address-sources", Help::at("docs/guide/operate/address-data.md")),
    ("/alert-receivers", Help::at("docs/guide/operate/alerts.md#add-a-receiver")),
    ("/alert-rules", Help::at("docs/guide/operate/alerts.md#built-in-rules")),
    ("/alerts", Help::at("docs/guide/operate/alerts.md")),
    ("/appearance", Help::at("docs/guide/operate/appearance.md")),
    ("/applications", Help::at("docs/guide/operate/console.md#choose-the-steps-of-an-application")),
    ("/attestation-sources", Help::at("docs/guide/users/passkey-policy.md#add-an-attestation-source")),
    ("/audit", Help::at("docs/guide/operate/audit.md")),
    ("/audit/integrity", Help::at("docs/guide/operate/audit.md#retention")),
    ("/backups", Help::at("docs/guide/operate/backup.md")),
    ("/captchas", Help::at("docs/guide/users/captcha.md")),
    ("/clients", Help::at("docs/guide/operate/console.md#add-a-client")),
    ("/clients/*/attributes", Help::at("docs/guide/connect/attributes.md#preview-the-result")),
    ("/clients/*/invite", Help::at("docs/guide/users/invitations.md#invite-users")),
    ("/clients/*/users", Help::at("docs/guide/connect/readiness.md")),
    ("/clients/batch", Help::at("docs/guide/connect/many-devices.md#change-many-clients")),
    ("/clients/bulk", Help::at("docs/guide/connect/many-devices.md#change-many-clients")),
    ("/clients/import", Help::at("docs/guide/connect/many-devices.md#import-clients")),
    ("/cluster", Help::at("docs/guide/operate/cluster.md")),
    ("/cluster/authority", Help::at("docs/guide/operate/certificates.md#rotate-the-ca")),
    ("/cluster/authority/certify", Help::at("docs/guide/operate/runbooks/certificates.md#issue-a-certificate")),
    ("/cluster/certificates", Help::at("docs/guide/operate/certificates.md")),
    ("/cluster/join", Help::at("docs/guide/install/install.md#4-add-two-more-nodes")),
    ("/cluster/nodes/*/upgrade", Help::at("docs/guide/install/appliance.md#upgrade-quorate")),
    ("/directories", Help::at("docs/guide/users/directories.md")),
    ("/directories/*/relink-preview", Help::at("docs/guide/users/relink.md")),
    ("/exceptions", Help::at("docs/guide/operate/exceptions.md")),
    ("/gateways", Help::at("docs/guide/users/gateways.md")),
    ("/geo-profiles", Help::at("docs/guide/users/portals.md#geographic-profiles")),
    ("/groups", Help::at("docs/guide/users/lists.md#groups")),
    ("/home", Help::at("docs/guide/operate/statistics.md#the-dashboard")),
    ("/https", Help::at("docs/guide/install/https.md")),
    ("/imports", Help::at("docs/guide/users/import.md")),
    ("/isolation", Help::at("docs/guide/install/isolation.md")),
    ("/key", Help::at("docs/guide/operate/keys.md")),
    ("/logins", Help::at("docs/guide/users/helpdesk.md#why-a-login-failed")),
    ("/machines", Help::at("docs/guide/connect/machines.md")),
    ("/node-settings", Help::at("docs/reference/configuration.md#settings-that-nodes-share")),
    ("/oauth-clients", Help::at("docs/guide/connect/oauth.md")),
    ("/outages", Help::at("docs/guide/operate/cluster.md#simulate-an-outage")),
    ("/pending", Help::at("docs/guide/users/rules.md#undo-a-change-automatically")),
    ("/people", Help::at("docs/guide/users/lists.md")),
    ("/people/*", Help::at("docs/guide/users/helpdesk.md")),
    ("/people/*/edit", Help::at("docs/guide/users/helpdesk.md#a-users-page")),
    ("/people/*/explain", Help::at("docs/guide/users/rules.md#test-a-rule")),
    ("/people/*/trip", Help::at("docs/guide/users/risk-helpdesk.md#announce-a-trip")),
    ("/people/bulk", Help::at("docs/guide/users/lists.md#bulk-actions")),
    ("/people/invite", Help::at("docs/guide/users/invitations.md#invite-users")),
    ("/people/job", Help::at("docs/guide/users/lists.md#bulk-actions")),
    ("/people/new", Help::at("docs/guide/users/passwords.md")),
    ("/people/remind", Help::at("docs/guide/users/invitations.md#send-reminders")),
    ("/policy", Help::at("docs/guide/users/passwords.md")),
    ("/portals", Help::at("docs/guide/users/portals.md")),
    ("/quorum", Help::at("docs/guide/operate/runbooks/lost-majority.md")),
    ("/radius-sessions", Help::at("docs/guide/connect/accounting.md#list-sessions")),
    ("/reply-rules", Help::at("docs/guide/connect/replies.md")),
    ("/reports", Help::at("docs/guide/operate/statistics.md#active-users")),
    ("/reports/evidence", Help::at("docs/guide/operate/evidence.md")),
    ("/reports/exports", Help::at("docs/guide/users/import.md#export")),
    ("/reset-profiles", Help::at("docs/guide/users/password-reset.md")),
    ("/risk-policies", Help::at("docs/guide/users/risk.md")),
    ("/role-mappings", Help::at("docs/guide/operate/role-mappings.md")),
    ("/rollout", Help::at("docs/guide/users/rollout.md")),
    ("/rules", Help::at("docs/guide/users/rules.md")),
    ("/scopes", Help::at("docs/guide/operate/scopes.md")),
    ("/search", Help::at("docs/guide/operate/console.md#search")),
    ("/setup", Help::at("docs/guide/install/first-start.md")),
    ("/sign-in", Help::at("docs/guide/users/sign-in.md#at-the-console")),
    ("/sign-out", Help::at("docs/guide/users/sign-in.md#sessions")),
    ("/signing-keys", Help::at("docs/guide/connect/openid-connect.md#rotate-the-signing-key")),
    ("/syslog-profiles", Help::at("docs/guide/users/portals.md#syslog-profiles")),
    ("/syslog-servers", Help::at("docs/guide/operate/syslog.md")),
    ("/texts", Help::at("docs/guide/users/emails.md")),
    ("/tls-profiles", Help::at("docs/guide/connect/tls-profiles.md")),
    ("/tokens", Help::at("docs/guide/users/tokens.md#everyday-tasks")),
    ("/upstreams", Help::at("docs/guide/connect/upstreams.md")),
    ("/weakest", Help::at("docs/guide/operate/weakest-way-in.md")),
    ("/web-push", Help::at("docs/guide/users/authenticator.md#notifications")),
];

pub(crate) fn of(path: &str) -> Option<Help> {
    let matches = |pattern: &str| {
        let mut segments = path.split('/');
        let fits = |wanted: &str| segments.next().is_some_and(|it| wanted == "*" || wanted == it);
        pattern.split('/').all(fits)
    };
    let row = PAGES.iter().rfind(|(pattern, _)| matches(pattern));
    row.map(|(_, help)| *help)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_most_specific_row_counts_and_there_is_no_default() {
        assert!(PAGES.is_sorted_by_key(|(pattern, _)| *pattern));
        let path = |page| of(page).map(Help::path).unwrap_or_default();
        assert_eq!(path("/people"), "/manual/users/lists");
        assert_eq!(path("/people/user-1/logins"), "/manual/users/helpdesk");
        assert_eq!(path("/people/remind"), "/manual/users/invitations#send-reminders");
        assert_eq!(of("/peoples"), None);
    }
}
