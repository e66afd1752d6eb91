//! The options that say how to reach and search a directory. `create` and `change` send them as the whole of the
//! settings, and `set` sends them as a patch.

use clap::{Args, ValueEnum};
use serde::Serialize;
use serde_json::{Map, Value, json};

use super::netlogon::NetlogonOptions;
use crate::{
    durations::{
        DurationArg, Span,
        Unit::{Milliseconds, Seconds},
    },
    exit::{Done, Failure},
    options::{given, pair},
    pem_file::PemFile,
    terminal,
};

/// What `--attribute` can name.
const ATTRIBUTES: [&str; 10] = [
    "name",
    "unique-id",
    "display-name",
    "mail",
    "mobile",
    "phone",
    "language",
    "manager",
    "principal-name",
    "login-mail",
];

#[derive(Debug, Args)]
pub struct ConnectionOptions {
    /// Type of directory server [default: ldap]
    #[arg(long, value_enum)]
    kind: Option<Kind>,
    /// Domain controller or LDAP server: ldaps://host, starttls://host or plain://host, with :port if it is not the
    /// default; repeat in order of preference
    #[arg(long, value_name = "URL")]
    controller: Vec<String>,
    /// Base DN under which users are searched
    #[arg(long, value_name = "DN")]
    base: Option<String>,
    /// Service account: a DN or, in Active Directory, a user principal name
    #[arg(long)]
    account: Option<String>,
    /// Read the service account's password from standard input
    #[arg(long)]
    account_password_stdin: bool,
    /// File with the CA certificates to trust
    #[arg(long, value_name = "FILE", conflicts_with = "pin")]
    ca: Option<PemFile>,
    /// Accept only the certificate with this SHA-256 fingerprint, in hexadecimal; repeat for more
    #[arg(long, value_name = "SHA256")]
    pin: Vec<String>,
    /// File with a client certificate, for servers that require one; "" to remove it with its key
    #[arg(long, value_name = "FILE")]
    client_certificate: Option<PemFile>,
    /// File with the private key of the client certificate
    #[arg(long, value_name = "FILE")]
    client_key: Option<PemFile>,
    /// Search filter that finds a user; {name} is replaced with the user name
    #[arg(long, value_name = "FILTER")]
    user_filter: Option<String>,
    /// Additional filter that users must match to be able to log in
    #[arg(long, value_name = "FILTER")]
    member_filter: Option<String>,
    /// Look up groups
    #[arg(long)]
    groups: Option<bool>,
    /// Whether members of a group also belong to the groups that contain it [default: true]
    #[arg(long)]
    nested_groups: Option<bool>,
    /// Maximum age of a user's cached groups in logins that do not check the password [default: 1d]
    #[arg(long = "groups-max-age", alias = "groups-max-age-s", duration = Span::<u32>::of(Seconds))]
    groups_max_age_s: Option<u32>,
    /// For how long a user's entry is relied on while the directory is down, in token refreshes, single sign-on and
    /// logins that do not check the password there [default: 1d]
    #[arg(long = "max-age", alias = "max-age-s", duration = Span::<u32>::of(Seconds))]
    max_age_s: Option<u32>,
    /// Read a field from a different LDAP attribute, such as mobile=telephoneNumber; mobile= for none; repeat for more
    #[arg(long, value_name = "WHAT=ATTRIBUTE", value_parser = pair("mobile=telephoneNumber"))]
    attribute: Vec<(String, String)>,
    /// Also read this LDAP attribute, for claims and SAML attributes, such as department=departmentNumber; repeat for
    /// more
    #[arg(long, value_name = "NAME=ATTRIBUTE", value_parser = pair("department=departmentNumber"))]
    extra_attribute: Vec<(String, String)>,
    /// Interval between automatic synchronisations: at least 1m, or 0 to turn them off [default for a new directory:
    /// 1h]
    #[arg(long = "sync-every", alias = "sync-every-s", duration = Span::<u32>::of(Seconds))]
    sync_every_s: Option<u32>,
    /// Send codes to the mobile number (sms, voice) or email address (email) in the directory, without creating a token
    /// first; repeat for more
    #[arg(long, value_name = "CHANNEL")]
    send_codes_to: Vec<String>,
    /// Country code for phone numbers that the directory stores without one, such as 90
    #[arg(long, value_name = "DIGITS")]
    default_country: Option<String>,
    /// Allow administrators to reset users' passwords in the directory, using the service account
    #[arg(long)]
    reset_passwords: Option<bool>,
    /// Allow users to change their own password in the directory
    #[arg(long)]
    change_passwords: Option<bool>,
    /// Allow administrators to change users' mobile numbers and email addresses in the directory, using the service
    /// account
    #[arg(long)]
    write_contacts: Option<bool>,
    /// Follow LDAP referrals, such as those to child domains. This sends the service account's password to the
    /// servers that they point to
    #[arg(long)]
    referrals: Option<bool>,
    /// Timeout for connecting [default: 2s]
    #[arg(long = "connect-timeout", alias = "connect-timeout-ms", duration = Span::<u32>::of(Milliseconds))]
    connect_timeout_ms: Option<u32>,
    /// Timeout for a request [default: 4s]
    #[arg(long = "operation-timeout", alias = "operation-timeout-ms", duration = Span::<u32>::of(Milliseconds))]
    operation_timeout_ms: Option<u32>,
    #[command(flatten)]
    netlogon: NetlogonOptions,
    /// Check MS-CHAPv2 against the NT hash in this attribute, such as sambaNTPassword or ipaNTHash
    #[arg(long, value_name = "ATTRIBUTE")]
    nt_hash_attribute: Option<String>,
}

#[derive(Debug, Clone, Copy, ValueEnum, Serialize)]
#[serde(rename_all = "snake_case")]
enum Kind {
    Ldap,
    ActiveDirectory,
}

impl ConnectionOptions {
    /// Whether an option changes how groups are looked up, and none says whether they are.
    pub fn assumes_groups(&self) -> bool {
        self.groups.is_none() && (self.groups_max_age_s.is_some() || self.nested_groups.is_some())
    }

    /// The given options as a JSON merge patch (RFC 7396). An empty value restores the default.
    pub fn patch(self) -> Done<Map<String, Value>> {
        let mut patch = self.fields()?;
        let is_empty = |value: &Value| *value == "" || *value == json!([""]);
        for value in patch.values_mut().filter(|value| is_empty(value)) {
            *value = Value::Null;
        }
        // A directory trusts either CAs or pinned certificates, so setting one removes the other.
        if ["ca_pem", "pins"]
            .iter()
            .any(|name| patch.get(*name).is_some_and(|it| !it.is_null()))
        {
            patch.entry("ca_pem").or_insert(Value::Null);
            patch.entry("pins").or_insert(Value::Null);
        }
        Ok(patch)
    }

    /// The given options, under their names in the API.
    pub fn fields(self) -> Done<Map<String, Value>> {
        let has_groups = self.groups.or(self.assumes_groups().then_some(true));
        let password = terminal::secret_if(self.account_password_stdin, "password")?;
        let ca_pem = self.ca.as_ref().map(PemFile::certificates).transpose()?;
        let certificate = self.client_certificate.as_ref().map(PemFile::certificates_or_none);
        let key = self.client_key.as_ref().map(PemFile::private_key);
        let fields = [
            ("kind", json!(self.kind)),
            ("controllers", json!(given(self.controller))),
            ("base", json!(self.base)),
            ("account", json!(self.account)),
            ("account_password", json!(password)),
            ("ca_pem", json!(ca_pem)),
            ("pins", json!(given(self.pin))),
            ("client_certificate_pem", json!(certificate.transpose()?)),
            ("client_key_pem", json!(key.transpose()?)),
            ("user_filter", json!(self.user_filter)),
            ("member_filter", json!(self.member_filter)),
            ("attributes", json!(attributes(self.attribute, self.extra_attribute)?)),
            ("sync_every_s", json!(self.sync_every_s)),
            ("max_age_s", json!(self.max_age_s)),
            ("send_codes_to", json!(given(self.send_codes_to))),
            ("default_country", json!(self.default_country)),
            ("reset_passwords", json!(self.reset_passwords)),
            ("change_passwords", json!(self.change_passwords)),
            ("write_contacts", json!(self.write_contacts)),
            ("referrals", json!(self.referrals)),
            ("connect_timeout_ms", json!(self.connect_timeout_ms)),
            ("operation_timeout_ms", json!(self.operation_timeout_ms)),
            ("nt_hash_attribute", json!(self.nt_hash_attribute)),
        ];
        let of_groups = [
            ("max_age_s", json!(self.groups_max_age_s)),
            ("nested", json!(self.nested_groups)),
        ];
        let groups = has_groups.map(|is_on| match is_on {
            false => ("groups", Value::Null),
            true => (
                "groups",
                Value::from_iter(of_groups.into_iter().filter(|(_, value)| !value.is_null())),
            ),
        });
        let set = fields.into_iter().filter(|(_, value)| !value.is_null()).chain(groups);
        let set = set.chain(self.netlogon.field()?.map(|netlogon| ("netlogon", netlogon)));
        Ok(set.map(|(name, value)| (name.to_owned(), value)).collect())
    }
}

fn attributes(typed: Vec<(String, String)>, extra: Vec<(String, String)>) -> Done<Option<Map<String, Value>>> {
    let field = |(what, name): (String, String)| match ATTRIBUTES.contains(&what.as_str()) {
        true => Ok((what.replace('-', "_"), Value::from(name))),
        false => Err(Failure::refused(format!("--attribute {what}=… does not exist"))
            .advise(format!("use one of: {}", ATTRIBUTES.join(", ")))),
    };
    let mut fields = typed.into_iter().map(field).collect::<Done<Map<_, _>>>()?;
    fields.extend(given(extra).map(|extra| ("extra".to_owned(), Value::from_iter(extra))));
    Ok(Some(fields).filter(|fields| !fields.is_empty()))
}
