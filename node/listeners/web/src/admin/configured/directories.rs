//! The settings of directories. Their connection is stored, sealed, in the format of the API.

use std::collections::BTreeMap;

use quorate_api::{
    CodedMessage, ComputerAccount, ControllerState, Directory, DirectoryConnection, DirectoryGroups, DirectorySettings,
};
use quorate_app::{Destination, Draft, Edit, FieldErrors, RedirectedSecret};
use quorate_core::{DirectoryId, Level, State};
use quorate_message::msg;
use serde_json::{Map, Value};
use zeroize::Zeroizing;

use super::read::{check_one_of, groups, patched, set};
use super::{Order, Served};
use crate::admin::strings;
use crate::call;
use crate::failure::Failure;
use crate::site::Site;

/// How often a new directory is synchronised, unless its creator chooses otherwise.
pub const DEFAULT_SYNC_EVERY_S: u32 = 3_600;

impl Served for Directory {
    type Id = DirectoryId;

    const ORDER: Order = Order::Id;

    fn initial(_: &State, _: &DirectorySettings) -> quorate_core::DirectorySettings {
        Default::default()
    }

    fn read(site: &Site, mut asked: DirectorySettings, edit: &mut Edit<DirectoryId>) -> Result<(), Failure> {
        check_one_of(asked.settings.as_ref(), asked.settings_patch.as_ref())?;
        let previous = edit.previous();
        let stored_domain = previous.map(|directory| directory.domain.clone());
        let stored = previous.map(|directory| connection(site, directory)).transpose()?;
        let next = match (asked.settings.take(), asked.settings_patch.take()) {
            (Some(whole), _) => repaired(whole),
            (None, Some(patch)) => repaired(with_patch(stored.clone().unwrap_or_default(), patch)?),
            (None, None) => stored.clone().unwrap_or_default(),
        };
        read_invitations(site, &asked, &next, &mut edit.draft);
        read_names(asked, &mut edit.draft);
        if let Some(stored) = &stored {
            let configured = &site.administrator.configured;
            configured.check_directory_servers(edit, &destination(stored), &destination(&next))?;
        }
        let next = match stored {
            Some(stored) => changed_connection(site, edit, stored, next),
            None => new_connection(site, &mut edit.draft, next),
        };
        let Draft { settings, errors } = &mut edit.draft;
        if stored_domain.is_some_and(|domain| domain != settings.domain) {
            errors.add("domain", msg::cannot_be_changed(), msg::create_another_directory());
        }
        let bytes = Zeroizing::new(serde_json::to_vec(&next).map_err(Failure::internal)?);
        site.administrator.configured.set_directory_connection(edit, &bytes);
        Ok(())
    }

    fn shape(site: &Site, directory: &quorate_core::Directory) -> Result<Self, Failure> {
        let settings = without_secrets(connection(site, directory)?);
        let standing = site.administrator.directories.directory_standing(directory);
        let certificates = BTreeMap::from_iter(standing.certificates.clone());
        let controllers = standing.into_servers();
        Ok(Directory {
            id: directory.id.to_string(),
            name: directory.name.to_string(),
            domain: directory.domain.to_string(),
            aliases: strings(directory.naming.aliases.iter()),
            is_default: directory.is_default(),
            remember_passwords_h: directory.memory.hours,
            invite_new_users: directory.invites_new_users,
            invited_groups: strings(directory.invited_groups().iter()),
            synced_ms: directory.synced_ms,
            settings,
            controllers: controllers
                .map(|(controller, well, said)| ControllerState {
                    certificate_expires_ms: certificates.get(&controller).map(|(at_ms, _)| *at_ms),
                    controller,
                    well,
                    said: said.to_string(),
                    said_message: CodedMessage::of(&said),
                })
                .collect(),
            warnings: Vec::new(),
            enabled: directory.enabled,
            revision: directory.revision.0,
        })
    }

    fn with_advice(mut self, site: &Site, _: &quorate_core::DirectorySettings) -> Self {
        if let Ok(directory) = site.administrator.configured.find::<DirectoryId>(&self.id) {
            let directories = &site.administrator.directories;
            let mut warnings = directories.group_warnings(&directory);
            let standing = directories.directory_standing(&directory);
            warnings.extend(standing.warnings.into_iter().chain(standing.missing_permission));
            self.warnings.extend(warnings.iter().filter_map(CodedMessage::of));
        }
        self
    }
}

/// Applies the fields of a request other than the connection.
fn read_names(asked: DirectorySettings, Draft { settings, errors }: &mut Draft<quorate_core::DirectorySettings>) {
    set(&mut settings.name, asked.name);
    let domain = asked.domain.map(|typed| errors.read_domain("domain", &typed));
    set(&mut settings.domain, domain);
    let aliases = asked.aliases.map(|typed| errors.read_domains("aliases", &typed));
    set(&mut settings.naming.aliases, aliases);
    set(&mut settings.naming.is_default, asked.is_default);
    set(&mut settings.memory.hours, asked.remember_passwords_h);
}

fn read_invitations(
    site: &Site,
    asked: &DirectorySettings,
    connection: &DirectoryConnection,
    Draft { settings, errors }: &mut Draft<quorate_core::DirectorySettings>,
) {
    set(&mut settings.invites_new_users, asked.invite_new_users);
    if let Some(names) = &asked.invited_groups {
        settings.invited_groups = (!names.is_empty()).then(|| groups(site, names));
    }
    let has_groups = settings.invited_groups.is_some();
    for (field, is_set) in [
        ("invite_new_users", settings.invites_new_users),
        ("invited_groups", has_groups),
    ] {
        if is_set && site.replica.state().level() < Level::FOURTH {
            errors.add(field, msg::needs_level(4), msg::finalize_upgrade_first());
        }
    }
    if settings.invites_new_users && has_groups && connection.groups.is_none() {
        errors.add(
            "invited_groups",
            msg::needs_group_lookup(),
            msg::look_up_groups_or_invite_all(),
        );
    }
}

/// The connection that a request would have sent as a whole. Stored secrets are left out, so that
/// [`keep_secrets`] decides whether they may be kept.
fn with_patch(stored: DirectoryConnection, patch: Map<String, Value>) -> Result<DirectoryConnection, Failure> {
    let stored = serde_json::to_value(without_secrets(stored)).map_err(Failure::internal)?;
    let whole = Zeroizing::new(patched(stored, patch).to_string());
    call::parse(whole.as_bytes()).map_err(|mut failure: Failure| {
        for error in &mut failure.problem.errors {
            error.field = match error.field.as_str() {
                "body" => "settings_patch".to_owned(),
                field => format!("settings_patch.{field}"),
            };
        }
        failure
    })
}

fn new_connection(
    site: &Site,
    draft: &mut Draft<quorate_core::DirectorySettings>,
    mut next: DirectoryConnection,
) -> DirectoryConnection {
    let level = site.replica.state().level();
    draft.settings.has_default_schedule = schedule(&mut next, true) && level >= Level::THIRD;
    check_newer_settings(level, &next, &mut draft.errors);
    next
}

fn changed_connection(
    site: &Site,
    edit: &mut Edit<DirectoryId>,
    stored: DirectoryConnection,
    mut next: DirectoryConnection,
) -> DirectoryConnection {
    let Draft { settings, errors } = &mut edit.draft;
    if settings.has_default_schedule && next.sync_every_s == stored.sync_every_s {
        // A form or a script sends back what it was shown.
        next.sync_every_s = None;
    }
    settings.has_default_schedule = schedule(&mut next, settings.has_default_schedule);
    let level = site.replica.state().level();
    check_newer_settings(level, &next, errors);
    if group_search(&stored) != group_search(&next) && level >= Level::FOURTH {
        settings.note_group_change();
        settings.group_changes.get_or_insert_default().are_off = next.groups.is_none();
    }
    if !finds_same_users(&stored, &next) && level >= Level::FOURTH {
        settings.group_changes.get_or_insert_default().changes_users = true;
    }
    edit.keeps_secrets = next.account_password.is_none()
        && next.client_key_pem.is_none()
        && computers(&mut next).all(|it| it.password.is_none());
    let redirected = keep_secrets(stored, &mut next);
    site.administrator.configured.check_redirected(edit, redirected);
    next
}

fn finds_same_users(stored: &DirectoryConnection, next: &DirectoryConnection) -> bool {
    stored.kind == next.kind
        && stored.controllers == next.controllers
        && stored.account == next.account
        && stored.attributes == next.attributes
        && stored.base == next.base
        && stored.user_filter == next.user_filter
        && stored.member_filter == next.member_filter
        && stored.referrals == next.referrals
}

/// The settings that decide which groups a user is in.
fn group_search(connection: &DirectoryConnection) -> Option<DirectoryGroups> {
    let groups = connection.groups.clone()?;
    Some(DirectoryGroups {
        nested: groups.nested.or(Some(true)),
        remember_s: 0,
        max_age_s: None,
        ..groups
    })
}

/// Fills in the secrets that a change leaves out, and returns those that would be used with a new destination.
fn keep_secrets(mut stored: DirectoryConnection, next: &mut DirectoryConnection) -> Vec<RedirectedSecret> {
    let mut redirected = Vec::new();
    let (from, to) = (destination(&stored), destination(next));
    // The key is never sent, but it would authenticate whoever has chosen the server and the searches.
    if next.client_certificate_pem.is_some() && next.client_key_pem.is_none() && stored.client_key_pem.is_some() {
        redirected.extend(RedirectedSecret::find("settings.client_key_pem", &from, &to));
        next.client_key_pem = stored.client_key_pem.take();
    }
    if next.account_password.is_none() {
        redirected.extend(RedirectedSecret::find("settings.account_password", &from, &to));
        next.account_password = stored.account_password.take();
    }
    let (from, to) = (netlogon_destination(&stored), netlogon_destination(next));
    for (place, account) in computers(next).enumerate().filter(|(_, it)| it.password.is_none()) {
        if let Some(kept) = computers(&mut stored).find(|it| it.computer == account.computer) {
            let field = format!("settings.netlogon.accounts[{place}].password");
            redirected.extend(RedirectedSecret::find(&field, &from, &to));
            account.password.clone_from(&kept.password);
        }
    }
    redirected
}

fn without_secrets(mut connection: DirectoryConnection) -> DirectoryConnection {
    connection.account_password = None;
    connection.client_key_pem = None;
    computers(&mut connection).for_each(|account| account.password = None);
    connection
}

fn computers(connection: &mut DirectoryConnection) -> impl Iterator<Item = &mut ComputerAccount> {
    connection
        .netlogon
        .iter_mut()
        .flat_map(|netlogon| &mut netlogon.accounts)
}

/// Fills in the default schedule where it applies, and says whether it does. 0 is stored as no schedule.
fn schedule(connection: &mut DirectoryConnection, has_default: bool) -> bool {
    let is_default = has_default && connection.sync_every_s.is_none();
    let chosen = connection.sync_every_s.filter(|every_s| *every_s != 0);
    connection.sync_every_s = chosen.or(is_default.then_some(DEFAULT_SYNC_EVERY_S));
    is_default
}

/// Nodes of earlier releases cannot use a directory whose settings have a field that they do not know.
fn check_newer_settings(level: Level, connection: &DirectoryConnection, errors: &mut FieldErrors) {
    let attributes = &connection.attributes;
    let extra = quorate_core::federation::UserAttributes::new(attributes.extra.keys().map(|name| (&**name, &**name)));
    for violation in extra.iter().flat_map(|all| all.check()) {
        errors.add("settings.attributes.extra", violation.problem, violation.hint);
    }
    let max_age_s = connection.groups.as_ref().and_then(|groups| groups.max_age_s);
    for (field, is_set) in [
        ("attributes.principal_name", attributes.principal_name.is_some()),
        ("attributes.login_mail", attributes.login_mail.is_some()),
        ("attributes.extra", !attributes.extra.is_empty()),
        ("groups.max_age_s", max_age_s.is_some()),
        ("netlogon", connection.netlogon.is_some()),
        ("nt_hash_attribute", connection.nt_hash_attribute.is_some()),
    ] {
        if is_set && level < Level::THIRD {
            let field = format!("settings.{field}");
            errors.add(field, msg::needs_level(3), msg::finalize_upgrade_first());
        }
    }
    for (field, is_set) in [
        ("settings.max_age_s", connection.max_age_s.is_some()),
        (
            "settings.client_certificate_pem",
            connection.client_certificate_pem.is_some(),
        ),
    ] {
        if is_set && level < Level::FOURTH {
            errors.add(field, msg::needs_level(4), msg::finalize_upgrade_first());
        }
    }
}

/// Stores the normal form of what was typed, which is also the only form that nodes of earlier versions read.
fn repaired(mut connection: DirectoryConnection) -> DirectoryConnection {
    for controller in &mut connection.controllers {
        *controller = quorate_address::url::controller(controller);
    }
    connection.client_certificate_pem.take_if(|pem| pem.trim().is_empty());
    for text in connection
        .ca_pem
        .iter_mut()
        .chain(&mut connection.client_certificate_pem)
    {
        if let Ok(pem) = quorate_pem::storable_certificates(text) {
            *text = pem;
        }
    }
    if let Some(country) = &mut connection.default_country
        && let Some(code) = quorate_address::country_code(country).map(str::to_owned)
    {
        *country = code;
    }
    if let Some(netlogon) = &mut connection.netlogon {
        netlogon.domain = netlogon.domain.trim().to_ascii_uppercase();
    }
    for account in computers(&mut connection) {
        account.computer = account.computer.trim().trim_end_matches('$').to_ascii_uppercase();
    }
    connection
}

/// Who receives the passwords of the service account and of the users. A controller's URL includes its TLS mode.
fn destination(connection: &DirectoryConnection) -> Destination {
    let pins = connection.pins.join(" ");
    let controllers = connection.controllers.iter();
    let trust = [
        ("settings.ca_pem", connection.ca_pem.as_deref().unwrap_or_default()),
        ("settings.pins", pins.as_str()),
    ];
    Destination::new(
        controllers
            .map(|controller| ("settings.controllers", controller.as_str()))
            .chain(trust)
            .chain(connection.referrals.then_some(("settings.referrals", "true"))),
    )
}

/// Who receives a proof of a computer's password, against which guesses can be tested.
fn netlogon_destination(connection: &DirectoryConnection) -> Destination {
    let controllers = connection
        .controllers
        .iter()
        .map(|one| ("settings.controllers", one.clone()));
    let port = connection.netlogon.as_ref().and_then(|netlogon| netlogon.mapper_port);
    Destination::new(controllers.chain([("settings.netlogon.mapper_port", format!("{port:?}"))]))
}

fn connection(site: &Site, directory: &quorate_core::Directory) -> Result<DirectoryConnection, Failure> {
    let opened = site.administrator.configured.directory_settings(directory)?;
    serde_json::from_slice(&opened)
        .map_err(|error| Failure::internal(format!("cannot read the settings of a directory: {error}")))
}
