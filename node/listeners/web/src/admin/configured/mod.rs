//! The handlers that serve every kind of configured object.
//!
//! A kind implements [`Served`] in its own file, which converts between the API's types and the stored ones, and is
//! named in [`routes`]. Paging, partial changes, previews, lockout checks and pending changes follow from that.

mod address_sources;
pub(crate) mod alert_receivers;
mod alert_rules;
mod application_risk;
pub(crate) mod applications;
mod attestation_sources;
mod captchas;
mod client_dependencies;
mod client_isolation;
mod client_options;
pub(crate) mod clients;
pub(crate) mod device_setup;
pub(crate) mod directories;
pub(crate) mod drafts;
mod duo;
pub(crate) mod federation;
pub(crate) mod gateways;
pub(crate) mod geo_profiles;
mod list;
pub(crate) mod oauth_clients;
mod oidc;
mod portals;
mod read;
pub(crate) mod replies;
mod reset_profiles;
pub(crate) mod risk_policies;
mod role_mappings;
pub(crate) mod rules;
mod saml;
pub(crate) mod scopes;
mod signing_keys;
mod syslog_profiles;
pub(crate) mod syslog_servers;
mod tls_profiles;
mod upstreams;
pub(crate) mod usual_application;

use quorate_api::{Confidential, ConfiguredObject, Nothing, Previewed, Safeguard};
use quorate_app::{AdminError, ConfiguredObjects, Edit, LockoutPolicy, Stored};
use quorate_core::{Actor, Configured, ConfiguredKind, Record, State};

pub(crate) use self::list::{Order, list};
pub(super) use self::read::{set, set_or_remove, set_reference, shown_text, typed_proxy};
use super::lockouts;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::routes::Table;
use crate::secret;
use crate::site::Site;

/// The routes of every kind.
pub(crate) fn routes() -> Table {
    Table::default()
        .configured::<quorate_api::AddressSource>()
        .configured::<quorate_api::Application>()
        .configured::<quorate_api::AttestationSource>()
        .configured::<quorate_api::Captcha>()
        .configured::<quorate_api::Client>()
        .configured::<quorate_api::Directory>()
        .configured::<quorate_api::Gateway>()
        .configured::<quorate_api::GeoProfile>()
        .configured::<quorate_api::OauthClient>()
        .configured::<quorate_api::Portal>()
        .configured::<quorate_api::ReplyRule>()
        .configured::<quorate_api::ResetProfile>()
        .configured::<quorate_api::RiskPolicy>()
        .configured::<quorate_api::RoleMapping>()
        .configured::<quorate_api::Rule>()
        .configured::<quorate_api::Scope>()
        .configured::<quorate_api::SigningKey>()
        .configured::<quorate_api::SyslogProfile>()
        .configured::<quorate_api::AlertRule>()
        .configured::<quorate_api::AlertReceiver>()
        .configured::<quorate_api::SyslogServer>()
        .configured::<quorate_api::TlsProfile>()
        .configured::<quorate_api::Upstream>()
}

/// The stored settings of a kind. `K::Settings` is its request.
pub(super) type StoredSettings<K> = <<K as Served>::Id as Configured>::Settings;

/// How the API reads and shows one kind of configured object.
pub(crate) trait Served: ConfiguredObject<Created: Created<Self>> {
    type Id: Configured;

    /// The order in which [`Configured::all`] lists the objects.
    const ORDER: Order = Order::Name;

    /// The settings that a new object has before the request is applied to them.
    fn initial(state: &State, asked: &Self::Settings) -> StoredSettings<Self>;

    /// Fills in what a request that creates one object may omit, and a configuration file may not.
    fn fill_in(_state: &State, _asked: &mut Self::Settings) {}

    /// Runs before [`Served::read`], and applies the fields that take time, such as a URL to fetch.
    fn prepare(
        _site: &Site,
        _asked: &mut Self::Settings,
        _edit: &mut Edit<Self::Id>,
    ) -> impl Future<Output = Result<(), Failure>> + Send {
        async { Ok(()) }
    }

    /// Applies the fields that a request has. Invalid fields belong in the draft's errors, so that all are reported at
    /// once.
    fn read(site: &Site, asked: Self::Settings, edit: &mut Edit<Self::Id>) -> Result<(), Failure>;

    /// The object as the API shows it.
    fn shape(site: &Site, record: &Record<Self::Id, StoredSettings<Self>>) -> Result<Self, Failure>;

    /// A text that searches look at, in addition to the name.
    fn note(_settings: &StoredSettings<Self>) -> Option<&str> {
        None
    }

    /// Adds warnings and instructions when a single object is shown, created or changed.
    fn with_advice(self, _site: &Site, _settings: &StoredSettings<Self>) -> Self {
        self
    }

    /// Adds what is too expensive for lists, when a single object is requested.
    fn with_details(self, _site: &Site, _id: Self::Id) -> impl Future<Output = Self> + Send {
        async { self }
    }
}

/// The response to the creation of a `K`.
pub(crate) trait Created<K> {
    fn of(object: K, generated_secret: Option<Confidential>) -> Self;
}

impl<K> Created<K> for K {
    fn of(object: K, _: Option<Confidential>) -> K {
        object
    }
}

pub(crate) async fn show<K: Served>(call: Call<Nothing>) -> Answer<K> {
    let found = call.object::<K::Id>()?;
    let shown = K::shape(&call.site, &found)?.with_advice(&call.site, &found.settings);
    let shown = shown.with_details(&call.site, found.id).await;
    Ok(Reply::revised(shown, found.revision.0))
}

pub(crate) async fn create<K: Served>(mut call: Call<K::Settings>) -> Answer<Previewed<K::Created>> {
    let objects = objects(&call, K::CREATE.safeguard, false)?;
    K::fill_in(&call.site.replica.state(), &mut call.body);
    let initial = K::initial(&call.site.replica.state(), &call.body);
    let mut edit = objects.begin::<K::Id>(call.actor, initial);
    K::prepare(&call.site, &mut call.body, &mut edit).await?;
    K::read(&call.site, call.body, &mut edit)?;
    let generated = edit.take_generated_secret().as_ref().map(secret::shown);
    let created = objects.save(edit).await;
    lockouts::try_reply(&call.site, call.actor, created, |record| {
        Ok(reply::<K>(&call.site, &record)?.map(|object| Created::of(object, generated)))
    })
}

pub(crate) async fn change<K: Served>(mut call: Call<K::Settings>) -> Answer<Previewed<K>> {
    let objects = objects(&call, K::CHANGE.safeguard, true)?;
    let mut edit = Edit::of(call.actor, call.object::<K::Id>()?, call.expected);
    edit.is_preview = objects.is_preview();
    K::prepare(&call.site, &mut call.body, &mut edit).await?;
    K::read(&call.site, call.body, &mut edit)?;
    changed::<K>(&call.site, call.actor, objects.save(edit).await)
}

pub(crate) async fn enable<K: Served>(call: Call<Nothing>) -> Answer<Previewed<K>> {
    set_enabled::<K>(call, K::ENABLE.safeguard, true).await
}

pub(crate) async fn disable<K: Served>(call: Call<Nothing>) -> Answer<Previewed<K>> {
    set_enabled::<K>(call, K::DISABLE.safeguard, false).await
}

pub(crate) async fn delete<K: Served>(call: Call<Nothing>) -> Answer<Previewed<Nothing>> {
    let objects = objects(&call, K::DELETE.safeguard, !is_client::<K>())?;
    let id = call.object::<K::Id>()?.id;
    let deleted = objects.delete(call.actor, id, call.expected).await;
    lockouts::reply(&call.site, call.actor, deleted, |()| Reply::plain(Nothing))
}

async fn set_enabled<K: Served>(
    call: Call<Nothing>,
    safeguard: Option<Safeguard>,
    enabled: bool,
) -> Answer<Previewed<K>> {
    let objects = objects(&call, safeguard, !is_client::<K>())?;
    let id = call.object::<K::Id>()?.id;
    let made = objects.set_enabled(call.actor, id, call.expected, enabled).await;
    changed::<K>(&call.site, call.actor, made)
}

/// Anyone who disables or deletes a client means to end its logins.
fn is_client<K: Served>() -> bool {
    <K::Id as Configured>::KIND == ConfiguredKind::Client
}

/// The use cases, with the options that the request's query chooses. Lockouts are checked if the safeguard requires
/// that, or if the change `can_surprise`.
fn objects<Req>(
    call: &Call<Req>,
    safeguard: Option<Safeguard>,
    can_surprise: bool,
) -> Result<ConfiguredObjects, Failure> {
    let safeguard = safeguard.unwrap_or(Safeguard::Preview);
    let mut options = lockouts::options(call, safeguard)?;
    if !can_surprise && safeguard != Safeguard::LockoutCheck && options.lockout_policy != LockoutPolicy::Preview {
        options.lockout_policy = LockoutPolicy::Allow;
    }
    Ok(call.site.administrator.configured.with_options(options))
}

fn changed<K: Served>(site: &Site, actor: Actor, made: Result<Stored<K::Id>, AdminError>) -> Answer<Previewed<K>> {
    lockouts::try_reply(site, actor, made, |record| reply::<K>(site, &record))
}

/// Saves an edit, and shows the secret that it has generated.
async fn save_with_secret<K: Served>(
    site: &Site,
    objects: &ConfiguredObjects,
    mut edit: Edit<K::Id>,
) -> Answer<K::Created> {
    let generated = edit.take_generated_secret().as_ref().map(secret::shown);
    Ok(reply::<K>(site, &*objects.save(edit).await?)?.map(|object| Created::of(object, generated)))
}

/// An object with its revision.
pub(super) fn reply<K: Served>(site: &Site, record: &Record<K::Id, StoredSettings<K>>) -> Answer<K> {
    let shown = K::shape(site, record)?.with_advice(site, &record.settings);
    Ok(Reply::revised(shown, record.revision.0))
}
