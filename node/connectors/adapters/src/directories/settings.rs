//! Reads a directory's settings, as stored, into the adapter's form, and reports every invalid field.

use std::time::Duration;

use quorate_address::url::{UrlParts, stored_controller};
use quorate_api::{DirectoryAttributes, DirectoryConnection, DirectoryGroups, DirectoryKind};
use quorate_app::Allowed;
use quorate_core::Channel;
use quorate_delivery::{MailAddress, Phone};
use quorate_directory::{
    Attributes, ClientCertificate, Controller, Groups, Kind, MemberFormat, Security, ServiceAccount, Settings,
    Timeouts, Trust,
};
use quorate_message::{FieldError, msg};
use zeroize::Zeroizing;

use super::mschap::{self, MsChapSupport};

/// Reading a whole directory more often than this helps nobody.
const SYNC_INTERVAL_MIN: Duration = Duration::from_secs(60);

/// With hourly synchronisation, logins without a password check outlast an outage of a night and a working day.
const DEFAULT_MAX_AGE_S: u32 = 86_400;

/// Default number of concurrent operations: a controller answers a bind in milliseconds.
const DEFAULT_WIDTH: usize = 32;

/// The adapter needs a name for every domain; this one stands for the default domain.
pub(super) const NO_DOMAIN: &str = "default";

/// Which of a person's addresses receive codes.
#[derive(Default)]
pub(super) struct Addresses {
    channels: Vec<Channel>,
    /// Country code for phone numbers written without one; empty if not set.
    pub country: String,
}

impl Addresses {
    /// Normalised addresses. Invalid ones are left out; their owner needs a token assigned in another way.
    pub(super) fn of(&self, found: &quorate_directory::Person) -> Vec<(Channel, String)> {
        let address = |channel: &Channel| match channel {
            Channel::Email => MailAddress::parse(found.mail.as_deref()?)
                .ok()
                .map(|mail| mail.as_str().to_owned()),
            Channel::Sms | Channel::Voice => Phone::parse(found.mobile.as_deref()?, &self.country)
                .ok()
                .map(|phone| phone.as_str().to_owned()),
        };
        let channels = self.channels.iter();
        channels
            .filter_map(|channel| Some((*channel, address(channel)?)))
            .collect()
    }
}

pub(super) fn listed(problems: &[FieldError]) -> String {
    let sentences: Vec<String> = problems.iter().map(ToString::to_string).collect();
    sentences.join("; ")
}

/// Settings after reading.
pub(super) struct ReadSettings {
    pub settings: Settings,
    pub addresses: Addresses,
    pub sync_interval: Option<Duration>,
    pub allowed: Allowed,
    pub max_age: Duration,
    pub mschap_support: MsChapSupport,
}

/// Reads settings into the adapter's form, for the node with this name.
///
/// # Errors
/// Every invalid field.
pub(super) fn read(bytes: &[u8], name: &str, domain: &str, node: &str) -> Result<ReadSettings, Vec<FieldError>> {
    let said: DirectoryConnection = serde_json::from_slice(bytes)
        .map_err(|error| vec![FieldError::new("settings", msg::cannot_be_read(&error), None)])?;
    let mut problems = Vec::new();
    let kind = match said.kind {
        DirectoryKind::Ldap => Kind::Ldap,
        DirectoryKind::ActiveDirectory => Kind::ActiveDirectory,
    };
    let controllers = controllers(&said.controllers, &mut problems);
    let trust = trust(&said, &mut problems);
    let usual = Timeouts::default();
    let ms = |ms: Option<u32>, usual: Duration| ms.map_or(usual, |ms| Duration::from_millis(u64::from(ms)));
    let attributes = attributes(kind, &said.attributes);
    let password = said.account_password.as_ref().map_or("", |password| password.expose());
    let unread = !problems.is_empty();
    let (mschap_support, mschap) = mschap::read(&said, node, &mut problems);
    let settings = Settings {
        name: name.to_owned(),
        domain: domain.to_owned(),
        kind,
        controllers,
        trust,
        client_certificate: client_certificate(&said),
        account: ServiceAccount {
            name: said.account.clone(),
            password: Zeroizing::new(password.to_owned()),
        },
        base: said.base.clone(),
        user_filter: said
            .user_filter
            .clone()
            .unwrap_or_else(|| usual_filter(kind).to_owned()),
        member_filter: said.member_filter.clone(),
        login_attributes: login_attributes(kind, &said.attributes, &attributes),
        attributes,
        groups: said.groups.as_ref().map(|said| groups(kind, said)),
        referrals: said.referrals,
        timeouts: Timeouts {
            connect: ms(said.connect_timeout_ms, usual.connect),
            operation: ms(said.operation_timeout_ms, usual.operation),
        },
        width: said.width.map_or(DEFAULT_WIDTH, usize::from),
        mschap,
    };
    if let Err(wrong) = settings.check() {
        let wrong = wrong
            .into_iter()
            .filter(|wrong| !(unread && wrong.field == "controllers"));
        problems.extend(wrong.map(|wrong| FieldError::new(field_of(&wrong.field), wrong.problem, wrong.hint)));
    }
    let addresses = addresses(&said, &mut problems);
    let sync_interval = said.sync_every_s.map(|every_s| Duration::from_secs(u64::from(every_s)));
    if sync_interval.is_some_and(|interval| interval < SYNC_INTERVAL_MIN) {
        let hint = msg::use_sync_interval(SYNC_INTERVAL_MIN.as_secs());
        problems.push(FieldError::new("settings.sync_every_s", msg::is_too_short(), hint));
    }
    let allowed = allowed(&said, &mut problems);
    let max_age = max_age(&said, &mut problems);
    match problems.is_empty() {
        true => Ok(ReadSettings {
            max_age,
            settings,
            addresses,
            sync_interval,
            allowed,
            mschap_support,
        }),
        false => Err(problems),
    }
}

/// For how long a user's entry may be relied on. If the groups have a maximum age too, the shorter one applies.
fn max_age(said: &DirectoryConnection, problems: &mut Vec<FieldError>) -> Duration {
    let of_groups = said.groups.as_ref().and_then(|groups| groups.max_age_s);
    let given = [
        ("settings.max_age_s", said.max_age_s),
        ("settings.groups.max_age_s", of_groups),
    ];
    let given = given.into_iter().filter_map(|(field, age_s)| Some((age_s?, field)));
    let (max_age_s, field) = given.min().unwrap_or((DEFAULT_MAX_AGE_S, "settings.groups.max_age_s"));
    // The groups that a node reads may come from its cache, and be that much older.
    let cached_s = said.groups.as_ref().map(|groups| groups.remember_s);
    if cached_s.is_some_and(|cached_s| max_age_s <= cached_s) {
        problems.push(FieldError::new(
            field,
            msg::must_exceed_group_cache(),
            msg::raise_or_shorten_cache(),
        ));
    }
    Duration::from_secs(max_age_s.saturating_sub(cached_s.unwrap_or(0)).into())
}

/// New passwords are never sent unencrypted, so allowing changes over such a connection is a mistake.
fn allowed(said: &DirectoryConnection, problems: &mut Vec<FieldError>) -> Allowed {
    let mut controllers = said.controllers.iter().filter_map(|text| controller(text));
    let in_clear = controllers.any(|one| one.security == Security::Plain);
    for (field, is_allowed) in [
        ("settings.reset_passwords", said.reset_passwords),
        ("settings.change_passwords", said.change_passwords),
    ] {
        if is_allowed && in_clear {
            let hint = msg::encrypt_every_controller();
            problems.push(FieldError::new(field, msg::needs_encryption(), hint));
        }
    }
    Allowed {
        reset_passwords: said.reset_passwords,
        change_passwords: said.change_passwords,
        write_contacts: said.write_contacts,
    }
}

fn addresses(said: &DirectoryConnection, problems: &mut Vec<FieldError>) -> Addresses {
    let mut channels = Vec::new();
    for (place, label) in said.send_codes_to.iter().enumerate() {
        match label
            .parse::<Channel>()
            .ok()
            .filter(|channel| !channels.contains(channel))
        {
            Some(channel) => channels.push(channel),
            None => problems.push(FieldError::new(
                format!("settings.send_codes_to[{place}]"),
                msg::is_not_a_channel_or_duplicate(),
                msg::use_channel(),
            )),
        }
    }
    let country = said.default_country.clone().unwrap_or_default();
    if quorate_address::country_code(&country).is_none() && !country.is_empty() {
        problems.push(FieldError::new(
            "settings.default_country",
            msg::is_not_a_country_code(),
            msg::use_country_code(),
        ));
    }
    Addresses { channels, country }
}

/// The API's name for one of the adapter's fields.
fn field_of(field: &str) -> String {
    let known = match field {
        "account.name" => "account",
        "account.password" => "account_password",
        "trust" => "ca_pem",
        "timeouts.connect_ms" => "connect_timeout_ms",
        "timeouts.operation_ms" => "operation_timeout_ms",
        "groups.remember_secs" => "groups.remember_s",
        other => other,
    };
    format!("settings.{known}")
}

/// What applies where settings are left out, in the shape of [`DirectoryConnection`]. A default that depends on the
/// kind of directory is a text that names both values.
#[must_use]
pub fn defaults() -> serde_json::Value {
    let by_kind = |value: fn(Kind) -> Option<String>| {
        let [ldap, active] = [Kind::Ldap, Kind::ActiveDirectory].map(|kind| value(kind).unwrap_or("–".into()));
        format!("{ldap} (Active Directory: {active})")
    };
    let (timeouts, attributes, groups) = (
        Timeouts::default(),
        Attributes::usual(Kind::Ldap),
        Groups::usual(Kind::Ldap),
    );
    serde_json::json!({
        "user_filter": by_kind(|kind| Some(usual_filter(kind).into())),
        "width": DEFAULT_WIDTH,
        "max_age_s": DEFAULT_MAX_AGE_S,
        "connect_timeout_ms": timeouts.connect.as_millis(),
        "operation_timeout_ms": timeouts.operation.as_millis(),
        "groups": {
            "filter": by_kind(|kind| Some(Groups::usual(kind).filter)),
            "member_attribute": groups.member_attribute,
            "remember_s": groups.remember.as_secs(),
            "max_age_s": DEFAULT_MAX_AGE_S,
        },
        "attributes": {
            "name": by_kind(|kind| Some(Attributes::usual(kind).name)),
            "unique_id": by_kind(|kind| Attributes::usual(kind).unique_id),
            "display_name": by_kind(|kind| Attributes::usual(kind).display_name),
            "principal_name": by_kind(|kind| principal_name(kind, &DirectoryAttributes::default())),
            "mail": attributes.mail,
            "login_mail": attributes.mail,
            "mobile": attributes.mobile,
            "phone": attributes.phone,
            "language": attributes.language,
            "manager": attributes.manager,
        },
    })
}

const fn usual_filter(kind: Kind) -> &'static str {
    match kind {
        Kind::Ldap => "(&(objectClass=person)(uid={name}))",
        Kind::ActiveDirectory => "(&(objectCategory=person)(objectClass=user)(sAMAccountName={name}))",
    }
}

fn controllers(said: &[String], problems: &mut Vec<FieldError>) -> Vec<Controller> {
    let mut read = Vec::new();
    for (place, text) in said.iter().enumerate() {
        match controller(text) {
            Some(controller) => read.push(controller),
            None => problems.push(FieldError::new(
                format!("settings.controllers[{place}]"),
                msg::is_not_a_controller(),
                msg::use_controller_address(),
            )),
        }
    }
    read
}

fn controller(text: &str) -> Option<Controller> {
    let text = stored_controller(text);
    let url = UrlParts::parse(&text).ok()?;
    let (security, usual_port) = match url.scheme {
        "ldaps" => (Security::Ldaps, 636),
        "starttls" => (Security::StartTls, 389),
        "plain" => (Security::Plain, 389),
        _ => return None,
    };
    // Without brackets, the end of an IPv6 address could be meant as a port.
    let is_ambiguous = url.host.contains(':') && url.host == url.authority;
    (url.rest.is_empty() && !is_ambiguous).then(|| Controller {
        host: url.host.to_owned(),
        port: url.port.unwrap_or(usual_port),
        security,
    })
}

fn trust(said: &DirectoryConnection, problems: &mut Vec<FieldError>) -> Trust {
    match (&said.ca_pem, said.pins.is_empty()) {
        (Some(pem), true) => Trust::Authority(pem.clone()),
        (None, true) => Trust::System,
        (ca, false) => {
            if ca.is_some() {
                problems.push(FieldError::new(
                    "settings.pins",
                    msg::cannot_be_combined("ca_pem"),
                    msg::set_only_one(),
                ));
            }
            let pins: Option<Vec<[u8; 32]>> = said.pins.iter().map(|pin| digest(pin)).collect();
            pins.map(Trust::Pinned).unwrap_or_else(|| {
                problems.push(FieldError::new(
                    "settings.pins",
                    msg::has_invalid_digest(),
                    msg::use_hexadecimal_digits(64),
                ));
                // Never used, and unlike an empty list of pins it causes no second error.
                Trust::System
            })
        }
    }
}

/// A missing part is left empty, and the check of the settings names it.
fn client_certificate(said: &DirectoryConnection) -> Option<ClientCertificate> {
    let (chain, key) = (&said.client_certificate_pem, &said.client_key_pem);
    (chain.is_some() || key.is_some()).then(|| ClientCertificate {
        chain_pem: chain.clone().unwrap_or_default(),
        key_pem: Zeroizing::new(key.as_ref().map_or("", |key| key.expose()).to_owned()),
    })
}

fn digest(text: &str) -> Option<[u8; 32]> {
    let plain: String = text.chars().filter(|c| *c != ':').collect();
    let bytes = data_encoding::HEXLOWER_PERMISSIVE.decode(plain.as_bytes()).ok()?;
    bytes.try_into().ok()
}

fn attributes(kind: Kind, said: &DirectoryAttributes) -> Attributes {
    let usual = Attributes::usual(kind);
    let or = |said: &Option<String>, usual: Option<String>| match said.as_deref() {
        None => usual,
        Some("") => None,
        Some(name) => Some(name.to_owned()),
    };
    let mut extra = usual.extra;
    extra.extend(principal_name(kind, said).map(|name| ("upn".to_owned(), name)));
    extra.extend(said.extra.clone());
    extra.retain(|_, name| !name.is_empty());
    Attributes {
        name: said.name.clone().unwrap_or(usual.name),
        unique_id: or(&said.unique_id, usual.unique_id),
        display_name: or(&said.display_name, usual.display_name),
        mail: or(&said.mail, usual.mail),
        mobile: or(&said.mobile, usual.mobile),
        phone: or(&said.phone, usual.phone),
        language: or(&said.language, usual.language),
        manager: or(&said.manager, usual.manager),
        extra,
    }
}

fn principal_name(kind: Kind, said: &DirectoryAttributes) -> Option<String> {
    said.principal_name
        .clone()
        .or((kind == Kind::ActiveDirectory).then(|| "userPrincipalName".to_owned()))
}

/// The principal name comes first: users can often edit their own email address.
fn login_attributes(kind: Kind, said: &DirectoryAttributes, attributes: &Attributes) -> Vec<String> {
    let both = [
        principal_name(kind, said),
        said.login_mail.clone().or(attributes.mail.clone()),
    ];
    both.into_iter().flatten().filter(|name| !name.is_empty()).collect()
}

fn groups(kind: Kind, said: &DirectoryGroups) -> Groups {
    let usual = Groups::usual(kind);
    Groups {
        base: said.base.clone(),
        filter: said.filter.clone().unwrap_or(usual.filter),
        member_attribute: said.member_attribute.clone().unwrap_or(usual.member_attribute),
        member_is: match said.members_are_names {
            true => MemberFormat::Name,
            false => MemberFormat::Dn,
        },
        nested: said.nested.unwrap_or(usual.nested),
        remember: Duration::from_secs(u64::from(said.remember_s)),
    }
}

#[cfg(test)]
mod tests {
    use super::controller;

    #[test]
    fn controllers_that_earlier_releases_stored_are_still_read() {
        for (stored, wanted) in [
            ("ldaps://[192.0.2.1]", ("192.0.2.1", 636)),
            ("plain://[DC.test]:1", ("DC.test", 1)),
            ("ldaps://dc.test:+0637", ("dc.test", 637)),
            ("starttls://[0::1]/", ("0::1", 389)),
        ] {
            let read = controller(stored).unwrap();
            assert_eq!((read.host.as_str(), read.port), wanted);
        }
        for wrong in ["ldaps://", "ldaps://a@b", "ldaps://a:1/b", "ldaps://2001:db8::1:636"] {
            assert!(controller(wrong).is_none(), "{wrong}");
        }
    }
}
