//! All routes, one table per audience, each with its guard.
//!
//! | audience       | guard                  | what                                              |
//! |----------------|------------------------|---------------------------------------------------|
//! | everybody      | none                   | `/livez`, `/readyz`, `/servez`, `/api/v1/openapi.json` |
//! | phones         | none: each request is signed | `/api/v1/phones/…`                          |
//! | agents         | none: each sends its credential | `/agent/v1/…`                            |
//! | OAuth clients  | none: each sends its secret | `/api/v1/oauth/token`                        |
//! | scrapers       | [`guard::scrapers`]    | `/metrics`                                        |
//! | administrators | [`guard::administrators`] | `/api/v1/…`, as `quorate_api::endpoints` says  |
//!
//! The API token of a client passes the same guard, but can only use `/api/v1/logins`: it has no other permission.
//!
//! Each route for administrators is listed here with the permission that it needs. Which role has which permission is
//! defined in one place (`quorate_core::Permission`) and checked in one place ([`guard::permit`], called by
//! [`call::run`], which serves every such route). A route without a permission does not compile.

use std::future::Future;
use std::sync::Arc;

use axum::Router;
use axum::body::Bytes;
use axum::extract::{Request, State};
use axum::middleware::from_fn_with_state;
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, MethodRouter, get, on, post};
use quorate_api::endpoint::ROOT;
use quorate_api::endpoints::*;
use quorate_api::{Endpoint, Method, ProblemKind};
use quorate_app::inherit_capture;
use quorate_core::Configured;
use quorate_core::Permission::{self, *};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::admin::configured::{
    self, Served, clients, device_setup, federation, gateways, geo_profiles, oauth_clients, replies,
};
use crate::admin::{
    address_data, api_tokens, audit, authority, backups, cluster, cluster_settings, configuration, console, devices,
    directories, drain, evidence, exports, groups, helpdesk, imports, invitations, isolation, join_tokens,
    kept_restrictions, keys, logins, machine_tokens, machines, own_tokens, pending, plans, policy, radius_sessions,
    ratings, restart_turn, risk_what_if, roles, rollout, sessions, statistics, texts, tokens, upgrade, users, vitals,
    weakest,
};
use crate::call::{self, Answer, Call, Handler, OpenCall};
use crate::failure::Failure;
use crate::site::Site;
use crate::{agents, freshness, guard, health, metrics, oauth, observe, openapi, phones};

/// The router for all listeners.
pub(crate) fn router(site: Site) -> Router {
    Router::new()
        .merge(everybody())
        .route(quorate_api::oauth_clients::TOKEN_PATH, post(oauth::token))
        .merge(phone_routes(&site))
        .merge(agents::routes().route_layer(from_fn_with_state(site.clone(), guard::unsealed)))
        .merge(scrapers().route_layer(from_fn_with_state(site.clone(), guard::scrapers)))
        .merge(
            administrators()
                .router
                .route_layer(from_fn_with_state(site.clone(), freshness::wait_for_lease_holders))
                .route_layer(from_fn_with_state(site.clone(), freshness::confirm))
                .route_layer(from_fn_with_state(site.clone(), guard::administrators))
                .route_layer(from_fn_with_state(site.clone(), guard::unsealed)),
        )
        .fallback(no_such_path)
        .method_not_allowed_fallback(no_such_method)
        .layer(from_fn_with_state(site.clone(), observe::observe))
        .with_state(site)
}

/// The routes of administrators for callers in this process, whose requests bring their actor along.
pub(crate) fn inside(site: Site) -> Router {
    let leases = from_fn_with_state(site.clone(), freshness::wait_for_lease_holders);
    let router = administrators().router.route_layer(leases).fallback(no_such_path);
    router.method_not_allowed_fallback(no_such_method).with_state(site)
}

/// The router for a listener that does not serve the API.
pub(crate) fn health_router(site: Site) -> Router {
    probes()
        .fallback(no_such_path)
        .layer(from_fn_with_state(site.clone(), observe::observe))
        .with_state(site)
}

/// What programs find at the host of a portal.
pub(crate) fn portal_router(site: Site) -> Router {
    probes()
        .merge(phone_routes(&site))
        .fallback(no_such_path)
        .method_not_allowed_fallback(no_such_method)
        .layer(from_fn_with_state(site.clone(), observe::observe))
        .with_state(site)
}

fn phone_routes(site: &Site) -> Router<Site> {
    let guard = from_fn_with_state(site.clone(), guard::unsealed);
    phones().router.route_layer(guard)
}

fn probes() -> Router<Site> {
    Router::new()
        .route("/livez", get(health::livez))
        .route("/readyz", get(health::readyz))
        .route("/servez", get(health::servez))
}

fn everybody() -> Router<Site> {
    probes().route(&format!("{ROOT}/openapi.json"), get(openapi::document))
}

/// Needs no API token: a phone is authenticated by its signature (`quorate_app::Phones`).
fn phones() -> Table {
    Table::default()
        .open(ENROL_PHONE, phones::enrol)
        .open(LISTEN_PHONE, phones::listen)
        .open(ANSWER_PHONE, phones::answer)
        .open(SCAN_LOGIN, phones::scan)
        .open(SUBSCRIBE_PHONE, phones::subscribe)
}

fn scrapers() -> Router<Site> {
    Router::new().route("/metrics", get(metrics::scrape))
}

/// The only endpoints behind a guard that run on the threads of logins. All others run in the
/// [`StaffPool`](crate::StaffPool).
const LOGIN_ENDPOINTS: [&str; 2] = [JUDGE_LOGIN.id, ASK_FOR_PASSKEY.id];

/// Takes the place of the permission on routes that only a user's access token can call.
const OWN: Option<Permission> = None;

#[rustfmt::skip]
fn administrators() -> Table {
    configured::routes()
        .at(ReadUsers, LIST_USERS, users::list)
        .at(ManageUsers, CREATE_USER, users::create)
        .at(ReadUsers, SHOW_USER, users::show)
        .at(ManageUsers, CHANGE_USER, users::change)
        .at(ManageUsers, DELETE_USER, users::delete)
        .at(ReadUsers, LIST_GROUPS, groups::list)
        .at(ReadConfiguration, LIST_KEPT_RESTRICTIONS, kept_restrictions::list)
        .at(OverridePolicy, LIFT_RESTRICTIONS, kept_restrictions::lift)
        .at(ManageUsers, SET_PASSWORD, users::set_password)
        .at(ManageTokens, SET_PIN, users::set_pin)
        .at(ManageUsers, CHANGE_OWN_PASSWORD, users::change_own_password)
        .at(DisableUsers, DISABLE_USER, users::disable)
        .at(ManageUsers, ENABLE_USER, users::enable)
        .at(UnlockUsers, UNLOCK_USER, users::unlock)
        .at(ManageTokens, CONFIRM_CREDENTIALS, users::confirm_credentials)
        .at(ManageTokens, ALLOW_ENROLMENT, users::allow_enrolment)
        .at(ReadLogins, LIST_LOGINS, helpdesk::logins)
        .at(ReadLogins, SHOW_RISK_PROFILE, ratings::show_profile)
        .at(UnlockUsers, CLEAR_RISK, ratings::clear)
        .at(UnlockUsers, SET_TRIP, ratings::set_trip)
        .at(UnlockUsers, CANCEL_TRIP, ratings::cancel_trip)
        .at(IdentifyCallers, IDENTIFY_CALLER, helpdesk::identify)
        .at(AssignRoles, CHANGE_ACCESS, roles::change_access)
        .at(ReadUsers, LIST_DEVICES, devices::list)
        .at(RevokeDevices, REVOKE_DEVICES, devices::revoke_all)
        .at(RevokeDevices, REVOKE_DEVICE, devices::revoke)
        .at(ReadConfiguration, LIST_MACHINES, machines::list)
        .at(ReadConfiguration, SHOW_MACHINE, machines::show)
        .at(ManageClients, REVOKE_MACHINE, machines::revoke)
        .at(ManageClients, DELETE_MACHINE, machines::delete)
        .at(ReadConfiguration, LIST_MACHINE_TOKENS, machine_tokens::list)
        .at(ManageClients, CREATE_MACHINE_TOKEN, machine_tokens::create)
        .at(ManageClients, REVOKE_MACHINE_TOKEN, machine_tokens::revoke)
        .at(ReadLogins, LIST_RADIUS_SESSIONS, radius_sessions::list)
        .at(RevokeDevices, DISCONNECT_RADIUS_SESSION, radius_sessions::disconnect)
        .at(ReadLogins, LIST_SESSIONS, sessions::list)
        .at(RevokeDevices, END_SESSIONS, sessions::end_all)
        .at(RevokeDevices, END_SESSION, sessions::end)
        .at(ExportUsers, EXPORT_USERS, exports::users)
        .at(ManageUsers, BEGIN_IMPORT, imports::begin)
        .at(ManageUsers, SHOW_IMPORT, imports::show)
        .at(ManageUsers, GATHER_ROWS, imports::gather)
        .at(ManageUsers, COMMIT_IMPORT, imports::commit)
        .at(ManageUsers, DROP_IMPORT, imports::delete)
        .at(ReadUsers, LIST_TOKENS, tokens::list)
        .at(GiveTemporaryCodes, CREATE_TOKEN, tokens::create)
        .at(ReadUsers, SHOW_TOKEN, tokens::show)
        .at(ManageTokens, CHANGE_TOKEN, tokens::change)
        .at(ManageTokens, DELETE_TOKEN, tokens::delete)
        .at(WithdrawTokens, DISABLE_TOKEN, tokens::disable)
        .at(ManageTokens, ENABLE_TOKEN, tokens::enable)
        .at(WithdrawTokens, LOSE_TOKEN, tokens::lose)
        .at(ReplaceTokens, REPLACE_TOKENS, helpdesk::replace)
        .at(IdentifyCallers, ASK_CALLER, helpdesk::ask)
        .at(VerifyTokens, VERIFY_TOKEN, tokens::verify)
        .at(VerifyTokens, RESYNC_TOKEN, tokens::resync)
        .at(SendCodes, SEND_CODE, tokens::send)
        .at(ManageTokens, ASSIGN_TOKEN, tokens::assign)
        .at(ExportSecrets, EXPORT_TOKENS, exports::tokens)
        .at(ReadUsers, LIST_STOCK, tokens::list_stock)
        .at(ReadUsers, LIST_SHORT_KEYS, tokens::list_short_keys)
        .at(ManageTokens, CREATE_STOCK, tokens::create_stock)
        .at(ManageClients, ROTATE_SECRET, clients::rotate_secret)
.at(ReadConfiguration, LIST_DEVICE_PRESETS, device_setup::presets)
        .at(ExportUsers, PREVIEW_ATTRIBUTES, federation::preview)
        .at(ManageApiTokens, ROTATE_OAUTH_SECRET, oauth_clients::rotate_secret)
        .at(OWN, LIST_OWN_TOKENS, own_tokens::list)
        .at(OWN, CREATE_OWN_TOKEN, own_tokens::create)
        .at(OWN, SEND_OWN_CODE, own_tokens::send)
        .at(OWN, VERIFY_OWN_TOKEN, own_tokens::verify)
        .at(OWN, RESYNC_OWN_TOKEN, own_tokens::resync)
        .at(OWN, DELETE_OWN_TOKEN, own_tokens::delete)
        .at(ReadConfiguration, EXPORT_CONFIGURATION, configuration::export)
        .at(ManageApplications, PLAN_CONFIGURATION, configuration::plan)
        .at(ManageApplications, APPLY_CONFIGURATION, configuration::apply)
.at(ManageClients, PLAN_CLIENT_BATCH, configuration::plan_batch)
.at(ManageClients, APPLY_CLIENT_BATCH, configuration::apply_batch)
        .at(ReadConfiguration, SHOW_POLICY, policy::show)
        .at(ManagePolicy, CHANGE_POLICY, policy::change)
        .at(ReadConfiguration, LIST_WEAKEST_WAYS, weakest::list)
        .at(ReadConfiguration, LIST_EXCEPTIONS, crate::admin::exceptions::list)
        .at(ReadUsers, SHOW_OWN_ACCESS, roles::own_access)
        .at(ReadConfiguration, LIST_ROLES, roles::list)
        .at(ManagePolicy, CHANGE_ROLE, roles::change)
        .at(ReadConfiguration, LIST_PENDING_CHANGES, pending::list)
        .at(SettleChanges, CONFIRM_CHANGE, pending::confirm)
        .at(SettleChanges, TAKE_BACK_CHANGE, pending::take_back)
        .at(ReadLogins, EXPLAIN, plans::explain)
        .at(ManagePolicy, REFRESH_ADDRESS_SOURCE, address_data::refresh)
        .at(ReadConfiguration, SHOW_ADDRESS_DATA, address_data::show)
        .at(ReadConfiguration, LOOK_UP_ADDRESS, address_data::look_up)
        .at(ReadConfiguration, TEST_GEO_PROFILE, geo_profiles::test)
        .at(ReadUsers, LIST_INVITATIONS, invitations::list)
        .at(ReadUsers, SHOW_ROLLOUT, rollout::show)
        .at(ReadUsers, LIST_ROLLOUT_USERS, rollout::list_users)
        .at(ManageUsers, INVITE, invitations::invite)
        .at(ReplaceTokens, SEND_ENROLMENT_LINK, invitations::send_link)
        .at(ReadConfiguration, LIST_REPLY_ATTRIBUTES, replies::attributes)
        .at(ReadWholeAudit, WHAT_IF, plans::what_if)
        .at(ReadWholeAudit, RISK_WHAT_IF, risk_what_if::replay)
        .at(ManageDirectories, FORGET_PASSWORDS, directories::forget_passwords)
        .at(ManageDirectories, EXAMINE_DIRECTORY, directories::examine)
        .at(ManageDirectories, SYNC_DIRECTORY, directories::sync)
        .at(ReadConfiguration, SHOW_DIRECTORY_REFERENCES, crate::admin::references::show)
        .at(ManageDirectories, CONFIRM_REFERENCE, crate::admin::references::confirm)
        .at(ManageDirectories, RELINK_USERS, crate::admin::relink::relink)
        .at(ManageDirectories, TEST_NEW_DIRECTORY, configured::drafts::test_directory)
        .at(ManageDirectories, TEST_DIRECTORY_CHANGE, configured::drafts::test_directory)
        .at(ManageGateways, TEST_NEW_GATEWAY, configured::drafts::test_gateway)
        .at(ManageGateways, TEST_GATEWAY_CHANGE, configured::drafts::test_gateway)
        .at(ManageGateways, TEST_GATEWAY, gateways::test)
        .at(ManageCluster, TEST_ALERT_RECEIVER, configured::alert_receivers::test)
        .at(ManageAudit, TEST_SYSLOG_SERVER, configured::syslog_servers::test)
        .at(ReadConfiguration, LIST_TEXTS, texts::list)
        .at(ReadConfiguration, LIST_ALL_TEXTS, texts::list_all)
        .at(ReadConfiguration, SHOW_TEXT, texts::show)
        .at(ManageGateways, SET_TEXT, texts::set)
        .at(ManageGateways, REMOVE_TEXT, texts::remove)
        .at(ReadConfiguration, PREVIEW_TEXT, texts::preview)
        .at(ReadConfiguration, SHOW_DEFAULT_LANGUAGE, texts::show_default_language)
        .at(ManageGateways, SET_DEFAULT_LANGUAGE, texts::set_default_language)
        .at(ReadConfiguration, SHOW_CONSOLE, console::show)
        .at(ManagePolicy, CHANGE_CONSOLE, console::change)
        .at(OverridePolicy, CREATE_SIGN_IN_LINK, console::link)
        .at(ReadApiTokens, LIST_API_TOKENS, api_tokens::list)
        .at(ManageApiTokens, CREATE_API_TOKEN, api_tokens::create)
        .at(ReadApiTokens, SHOW_API_TOKEN, api_tokens::show)
        .at(ManageApiTokens, DELETE_API_TOKEN, api_tokens::delete)
        .at(JudgeLogins, JUDGE_LOGIN, logins::judge)
        .at(JudgeLogins, ASK_FOR_PASSKEY, logins::ask_for_passkey)
        .at(ReadCluster, SHOW_VITALS, vitals::show)
        .at(ReadCluster, SHOW_CLUSTER, cluster::show)
        .at(ReadCluster, SHOW_UPGRADE, upgrade::show)
        .at(ReadCluster, SHOW_RESTART_TURN, restart_turn::show)
        .at(ManageCluster, TAKE_RESTART_TURN, restart_turn::take)
        .at(ManageCluster, END_RESTART_TURN, restart_turn::end)
        .at(ManageCluster, FINALIZE_UPGRADE, upgrade::finalize)
        .at(ReadCluster, SHOW_AUTHORITY, authority::show)
        .at(ManageCluster, ROTATE_AUTHORITY, authority::rotate)
        .at(ManageCluster, FINISH_AUTHORITY, authority::finish)
        .at(ManageCluster, CERTIFY_NODE, authority::certify)
        .at(ManageCluster, REMOVE_NODE, cluster::remove_node)
        .at(ManageCluster, PROMOTE_NODE, cluster::promote_node)
        .at(ManageCluster, DEMOTE_NODE, cluster::demote_node)
        .at(ManageCluster, HAND_OVER_TO_NODE, cluster::hand_over_to_node)
        .at(ReadCluster, SHOW_DRAIN, drain::show)
        .at(ManageCluster, BEGIN_DRAIN, drain::begin)
        .at(ManageCluster, UNDO_DRAIN, drain::undo)
        .at(ReadCluster, SHOW_ISOLATION, isolation::show)
        .at(ReadCluster, LIST_ISOLATION_REPORTS, isolation::reports)
        .at(ManageCluster, BAR_USER, isolation::bar)
        .at(ManageCluster, UNBAR_USER, isolation::unbar)
        .at(ManageCluster, END_ISOLATION, isolation::end)
        .at(ManageCluster, HAND_OVER, cluster::hand_over)
        .at(ReadCluster, LIST_JOIN_TOKENS, join_tokens::list)
        .at(ManageCluster, CREATE_JOIN_TOKEN, join_tokens::create)
        .at(ManageCluster, DELETE_JOIN_TOKEN, join_tokens::delete)
        .at(ReadConfiguration, SHOW_BACKUP_SCHEDULE, cluster_settings::show_backup)
        .at(ManageCluster, CHANGE_BACKUP_SCHEDULE, cluster_settings::change_backup)
        .at(ReadConfiguration, SHOW_HTTPS, cluster_settings::show_https)
        .at(ManageCluster, CHANGE_HTTPS, cluster_settings::change_https)
        .at(ReadConfiguration, SHOW_WEB_PUSH, cluster_settings::show_web_push)
        .at(ManageCluster, CHANGE_WEB_PUSH, cluster_settings::change_web_push)
        .at(ReadConfiguration, SHOW_SITES, cluster_settings::show_sites)
        .at(ManageCluster, CHANGE_SITES, cluster_settings::change_sites)
        .at(ReadCluster, COMPARE_NODE_SETTINGS, cluster_settings::compare)
        .at(ReadCluster, LIST_BACKUPS, backups::list)
        .at(TakeBackups, DOWNLOAD_BACKUP, backups::download)
        .at(TakeBackups, TAKE_BACKUP, backups::take)
        .at(ReadCluster, SHOW_KEY, keys::show)
        .at(ManageCluster, ROTATE_KEY, keys::rotate)
        .at(ManageCluster, UNSEAL, keys::unseal)
        .at(ReadAudit, LIST_AUDIT, audit::list)
        .at(ReadAudit, LIST_JOURNAL, audit::journal)
        .at(ReadAudit, EXPORT_EVIDENCE, evidence::export)
        .at(ReadWholeAudit, VERIFY_AUDIT, audit::verify)
        .at(ReadWholeAudit, AUDIT_STATUS, audit::status)
        .at(ManageAudit, SET_RETENTION, audit::set_retention)
        .at(ReadWholeAudit, AUDIT_HEADS, audit::heads)
        .at(ReadWholeAudit, AUDIT_SEGMENT, audit::segment)
        .at(ReadWholeAudit, COUNT_LOGINS, statistics::logins)
        .at(ReadConfiguration, LIST_CLIENT_USE, statistics::clients)
        .at(ReadUsers, LIST_TOKEN_USE, statistics::tokens)
}

/// Routes for endpoints of the API.
#[derive(Default)]
pub(crate) struct Table {
    router: Router<Site>,
    /// The IDs of the endpoints that have a handler.
    listed: Vec<&'static str>,
}

impl Table {
    /// Serves an endpoint with a handler of the same types, for callers with the permission.
    fn at<Req, Res, F, Fut>(
        self,
        permission: impl Into<Option<Permission>>,
        endpoint: Endpoint<Req, Res>,
        handler: F,
    ) -> Self
    where
        Req: DeserializeOwned,
        Res: Serialize,
        F: Fn(Call<Req>) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = Answer<Res>> + Send + 'static,
    {
        let needs = guard::Needs {
            operation_id: endpoint.id,
            permission: permission.into(),
        };
        let route = guarded_route(endpoint.method, needs, Handler::new(endpoint, handler));
        self.put(endpoint.id, endpoint.path, route)
    }

    /// Serves the seven endpoints of a kind of configured object. Changes need the permission that the log requires.
    pub(crate) fn configured<K: Served>(self) -> Self {
        let manage = K::Id::PERMISSION;
        self.at(ReadConfiguration, K::LIST, configured::list::<K>)
            .at(ReadConfiguration, K::SHOW, configured::show::<K>)
            .at(manage, K::CREATE, configured::create::<K>)
            .at(manage, K::CHANGE, configured::change::<K>)
            .at(manage, K::ENABLE, configured::enable::<K>)
            .at(manage, K::DISABLE, configured::disable::<K>)
            .at(manage, K::DELETE, configured::delete::<K>)
    }

    /// Serves an endpoint without an API token. The API must declare it as open, too.
    fn open<Req, Res, F, Fut>(self, endpoint: Endpoint<Req, Res>, handler: F) -> Self
    where
        Req: DeserializeOwned,
        Res: Serialize,
        F: Fn(OpenCall<Req>) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = Answer<Res>> + Send + 'static,
    {
        let route = open_route(endpoint.method, Handler::new(endpoint, handler));
        self.put(endpoint.id, endpoint.path, route)
    }

    fn put(mut self, id: &'static str, path: &str, route: MethodRouter<Site>) -> Self {
        self.router = self.router.route(&format!("{ROOT}{path}"), route);
        self.listed.push(id);
        self
    }
}

fn guarded_route(method: Method, needs: guard::Needs, handler: Handler<Call<Bytes>>) -> MethodRouter<Site> {
    let handler = Arc::new(handler);
    let is_login = LOGIN_ENDPOINTS.contains(&needs.operation_id);
    let serve = move |State(site): State<Site>, request: Request| async move {
        let staff = site.staff.clone();
        let call = call::run(needs, handler, site, request);
        if is_login {
            return call.await;
        }
        let ran = staff.run(inherit_capture(call)).await;
        ran.unwrap_or_else(|problem| Failure::new(problem.kind).into_response())
    };
    on(filter(method), serve)
}

fn open_route(method: Method, handler: Handler<OpenCall<Bytes>>) -> MethodRouter<Site> {
    let handler = Arc::new(handler);
    let serve = move |State(site), request: Request| call::run_open(handler, site, request);
    on(filter(method), serve)
}

fn filter(method: Method) -> MethodFilter {
    match method {
        Method::Get => MethodFilter::GET,
        Method::Post => MethodFilter::POST,
        Method::Put => MethodFilter::PUT,
        Method::Patch => MethodFilter::PATCH,
        Method::Delete => MethodFilter::DELETE,
    }
}

async fn no_such_path() -> Response {
    Failure::new(ProblemKind::NotFound).into_response()
}

async fn no_such_method() -> Response {
    Failure::new(ProblemKind::MethodNotAllowed).into_response()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_endpoint_of_the_contract_has_one_handler() {
        let contract = quorate_api::endpoints::all();
        for (listed, is_open) in [(phones().listed, true), (administrators().listed, false)] {
            let ids = BTreeSet::from_iter(contract.iter().filter(|it| it.is_open == is_open).map(|it| it.id));
            assert_eq!(BTreeSet::from_iter(listed.iter().copied()), ids);
            assert_eq!(listed.len(), ids.len(), "none twice");
        }
    }

    /// Nothing whose cost grows with the site may join these.
    #[test]
    fn only_logins_and_phones_bypass_the_staff_pool() {
        let contract = quorate_api::endpoints::all();
        let bypassing = contract
            .iter()
            .filter(|it| it.is_open || LOGIN_ENDPOINTS.contains(&it.id));
        let sections = BTreeSet::from_iter(bypassing.filter_map(|it| it.path.split('/').nth(1)));
        assert_eq!(sections, BTreeSet::from(["logins", "phones"]));
    }
}
