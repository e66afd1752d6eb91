//! The settings of a directory.

use quorate_api::{Directory, DirectoryAttributes};

use crate::objects::change;
use crate::pages::gateways;
use crate::prelude::*;

pub(super) fn all(visit: &Visit, directory: Option<&Directory>) -> Vec<Field> {
    let kinds = [("ldap", "LDAP".text()), ("active_directory", "Active Directory".text())];
    let domain = Field::line("domain", t("Domain"))
        .example("example.org")
        .not_copied()
        .hint(t("This cannot be changed later."));
    let mut fields = vec![
        Field::line("name", t("Name")).required(),
        Field::choice("settings.kind", t("Kind"), kinds).without_default(),
    ];
    fields.extend(directory.is_none().then_some(domain));
    fields.extend([
        Field::entries("aliases", t("Domain aliases"))
            .not_copied()
            .hint(t("One per line.")),
        Field::switch("is_default", t("Use this directory for names without a domain"))
            .not_copied()
            .without_default()
            .initially(visit.state().directories().next().is_none()),
    ]);
    let settings = vec![
        connection(directory.is_some()),
        trust(),
        client_certificate(directory),
        search(),
        rights(),
        mschap(visit),
    ];
    fields.extend(Field::all_under("settings", settings));
    fields.extend([attributes(directory), limits(), super::invitations::fields()]);
    Field::stating_defaults(
        fields,
        &serde_json::json!({"settings": visit.console.directory_defaults}),
    )
}

fn connection(exists: bool) -> Field {
    let password = Field::secret("account_password", t("Service account password"));
    let fields = vec![
        Field::entries("controllers", t("Servers"))
            .example("ldaps://dc1.example.org")
            .hint(t("One per line, in order of preference.")),
        Field::line("base", t("Base DN"))
            .example("dc=example,dc=org")
            .if_empty(""),
        Field::line("account", t("Service account"))
            .example("cn=quorate,dc=example,dc=org")
            .if_empty(""),
        match exists {
            true => password.hint(change::kept_secret()),
            false => password,
        },
    ];
    Field::group(t("Connection"), fields)
}

fn trust() -> Field {
    let fields = vec![
        Field::area("ca_pem", t("CA certificates (PEM)")),
        Field::entries("pins", t("Server certificate fingerprints (SHA-256)")).hint(t("One per line.")),
    ];
    Field::folded(t("Trusted certificates"), fields).hint(t("If both are empty, the system CAs are trusted."))
}

fn client_certificate(directory: Option<&Directory>) -> Field {
    let key = Field::area("client_key_pem", t("Private key"));
    let fields = vec![
        Field::area("client_certificate_pem", t("Certificate"))
            .example("-----BEGIN CERTIFICATE-----")
            .not_copied(),
        match directory.is_some_and(|it| it.settings.client_certificate_pem.is_some()) {
            true => key.hint(change::kept_secret()),
            false => key,
        },
    ];
    Field::folded(t("Client certificate"), fields)
        .hint(t("Only for servers that require one, such as Google Secure LDAP."))
}

fn search() -> Field {
    let groups = vec![
        Field::line("base", t("Group base DN")).default_text(t("Base DN")),
        Field::line("filter", t("Group filter")),
        Field::line("member_attribute", t("Member attribute")),
        Field::duration("remember_s", t("Cache groups for")),
        Field::duration("max_age_s", t("Maximum age of cached groups"))
            .hint(t("Applies to logins that do not check a password.")),
        Field::switch("members_are_names", t("Members are listed by login name")),
        Field::switch("nested", t("Include nested groups")).initially(true),
    ];
    let fields = vec![
        Field::line("user_filter", t("User search filter")).example("(uid={name})"),
        Field::line("member_filter", t("Filter for users who can log in")),
        Field::duration("sync_every_s", t("Synchronise every"))
            .by_default(quorate_web::DEFAULT_SYNC_EVERY_S)
            .hint(t("Enter 0 to turn it off.")),
        Field::duration("max_age_s", t("Maximum age of cached accounts"))
            .hint(t("Applies to logins that do not check a password.")),
        Field::switch("referrals", t("Follow referrals"))
            .hint(t("The service account password is sent to the referred servers.")),
        Field::optional("groups", t("Look up groups"), groups).initially(true),
    ];
    Field::folded(t("Users and groups"), fields).hint(t("Leave a field empty to use the default."))
}

fn rights() -> Field {
    let send_codes = t("Send codes to the addresses in the directory");
    let write_contacts = t("Administrators can change phone numbers and email addresses");
    let fields = vec![
        Field::choices("send_codes_to", send_codes, gateways::channels()),
        Field::line("default_country", t("Default country code")).example("49"),
        Field::switch("change_passwords", t("Users can change their password")),
        Field::switch("reset_passwords", t("Allow password resets")).hint(t(
            "The service account then sets passwords, for administrators and for users of a reset profile.",
        )),
        Field::switch("write_contacts", write_contacts),
    ];
    Field::folded(t("Passwords and addresses"), fields)
}

fn mschap(visit: &Visit) -> Field {
    let state = visit.state();
    let nodes = state.nodes().filter(|node| !node.witness).map(|node| &node.name);
    let account = vec![
        Field::line("node", t("Node")).suggesting(nodes),
        Field::line("computer", t("Computer name")).if_empty(""),
        Field::secret("password", t("Password")),
    ];
    let netlogon = vec![
        Field::line("domain", t("NetBIOS domain name")).example("CORP"),
        Field::rows("accounts", t("Computer accounts"), account)
            .hint(t("Each node needs its own account. Leave a password empty to keep it.")),
        Field::number("mapper_port", t("RPC endpoint mapper port")).by_default(135),
    ];
    let fields = vec![
        Field::optional("netlogon", t("Use Netlogon (Active Directory)"), netlogon),
        Field::line("nt_hash_attribute", t("NT hash attribute (other directories)")).example("ipaNTHash"),
    ];
    Field::folded("MS-CHAPv2".text(), fields)
}

fn attributes(directory: Option<&Directory>) -> Field {
    let defaults = DirectoryAttributes::default();
    let set = directory.map_or(&defaults, |directory| &directory.settings.attributes);
    let all = [
        ("name", t("Login name"), &set.name),
        ("unique_id", t("Unique ID"), &set.unique_id),
        ("display_name", t("Display name"), &set.display_name),
        ("mail", t("Email address"), &set.mail),
        ("mobile", t("Mobile number"), &set.mobile),
        ("phone", t("Phone number"), &set.phone),
        ("language", t("Language"), &set.language),
        ("manager", t("Manager"), &set.manager),
        ("principal_name", t("User principal name"), &set.principal_name),
        ("login_mail", t("Email address as login name"), &set.login_mail),
    ];
    let lacking = all.iter().filter(|one| one.2.as_deref() == Some(""));
    let lacking = Vec::from_iter(lacking.map(|one| one.0));
    let all = all.map(|(name, label, _)| (name, label));
    let lacking = Field::choices("lacking", t("Attributes not in the directory"), all.clone())
        .initially(lacking)
        .without_default();
    let fields = all.map(|(name, label)| Field::line(name, label));
    let mut fields = Field::all_under("settings.attributes", fields.into());
    fields.push(lacking);
    fields.push(
        Field::pairs("settings.attributes.extra", t("Further attributes")).example("department = departmentNumber"),
    );
    Field::folded(t("Attribute names"), fields).hint(t("Leave a field empty to use the default."))
}

fn limits() -> Field {
    let fields = vec![
        Field::duration("remember_passwords_h", t("Cache passwords for"))
            .if_empty(0)
            .hint(t("Allows logins while no directory server is responding.")),
        Field::number("settings.width", t("Concurrent requests per node")),
        Field::duration("settings.connect_timeout_ms", t("Connection timeout")),
        Field::duration("settings.operation_timeout_ms", t("Response timeout")),
    ];
    Field::folded(t("Limits and failures"), fields).hint(t("Leave a field empty to use the default."))
}
