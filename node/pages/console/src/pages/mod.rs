//! The pages, one folder each. Only this file knows all of them.

mod access;
mod account;
mod address_sources;
mod alerts;
mod appearance;
mod applications;
mod attestation_sources;
mod audit;
mod backups;
mod bulk;
mod captchas;
mod clients;
mod cluster;
mod console_settings;
mod desk;
mod directories;
mod exceptions;
mod explain;
mod exports;
pub(crate) mod gateways;
mod groups;
mod home;
mod https;
pub(crate) mod imports;
mod isolation;
mod key;
mod lists;
mod login;
mod machines;
#[cfg(test)]
mod manual_tests;
mod node_settings;
mod oauth_clients;
mod outages;
mod passkeys;
mod pending;
mod person;
mod policy;
mod portals;
mod quorum;
mod radius_sessions;
mod ratings;
pub(crate) mod readiness;
#[cfg(test)]
mod reference_tests;
mod reply_rules;
mod reports;
mod reset_profiles;
mod risk_policies;
mod role_mappings;
mod rollout;
mod rules;
mod scopes;
mod search;
mod sessions;
pub mod setup;
mod signing_keys;
#[cfg(test)]
mod tests;
mod texts;
mod tls_profiles;
mod token;
mod unknown;
mod upstreams;
mod weakest;
mod web_push;

use std::sync::Arc;

use axum::Router;
use quorate_core::Permission::*;
use quorate_ui::routes::Host;
use quorate_ui::{captcha, language, protect, sign_in};

use crate::frame;
use crate::frame::menu::{self, Entry, Menu, Section};
use crate::prelude::*;

#[rustfmt::skip]
static MENU: &Menu = &[
    Section(t("Home"), "home", &[
        Entry::Page(t("Home"), "/", ReadUsers),
    ]),
    Section(t("Users"), "people", &[
        Entry::Page(t("Users"), "/people", ReadUsers),
        Entry::Page(t("Groups"), "/groups", ReadUsers),
        Entry::Page(t("Tokens"), "/tokens", ReadUsers),
        Entry::Page(t("Roll-out"), "/rollout", ReadUsers),
        Entry::Page(t("Import"), "/imports", ManageUsers),
    ]),
    Section(t("Audit log"), "list", &[
        Entry::Page(t("Audit log"), "/audit", ReadAudit),
        Entry::Page(t("RADIUS sessions"), "/radius-sessions", ReadLogins),
    ]),
    Section(t("Reports"), "chart", &[
        Entry::Page(t("Reports"), "/reports", ReadAudit),
        Entry::Page(t("Evidence for auditors"), "/reports/evidence", ReadAudit),
        Entry::Page(t("Weakest ways in"), "/weakest", ReadConfiguration),
        Entry::Page(t("Exceptions"), "/exceptions", ReadConfiguration),
    ]),
    Section(t("Clients"), "server", &[
        Entry::Objects(&clients::CLIENTS),
        Entry::Page(t("Machines"), "/machines", ReadConfiguration),
        Entry::Objects(&reply_rules::REPLY_RULES),
        Entry::Objects(&tls_profiles::TLS_PROFILES),
        Entry::Objects(&signing_keys::SIGNING_KEYS),
    ]),
    Section(t("Applications"), "grid", &[
        Entry::Objects(&applications::APPLICATIONS),
        Entry::Objects(&rules::RULES),
        Entry::Page(t("Policy"), "/policy", ReadConfiguration),
        Entry::Objects(&risk_policies::RISK_POLICIES),
        Entry::Objects(&address_sources::ADDRESS_SOURCES),
        Entry::Objects(&attestation_sources::ATTESTATION_SOURCES),
        Entry::Page(t("Pending changes"), "/pending", ReadConfiguration),
    ]),
    Section(t("Portals"), "phone", &[
        Entry::Objects(&portals::PORTALS),
        Entry::Page(t("Appearance"), "/appearance", ManagePolicy),
        Entry::Objects(&reset_profiles::RESET_PROFILES),
        Entry::Objects(&portals::geo::GEO_PROFILES),
        Entry::Objects(&captchas::CAPTCHAS),
        Entry::Objects(&portals::syslog::SYSLOG_PROFILES),
    ]),
    Section(t("Directories"), "book", &[
        Entry::Objects(&directories::DIRECTORIES),
        Entry::Objects(&upstreams::UPSTREAMS),
    ]),
    Section(t("Messages"), "mail", &[
        Entry::Objects(&gateways::GATEWAYS),
        Entry::Page(t("Message templates"), "/texts", ReadConfiguration),
        Entry::Settings(t("Web Push"), "/web-push", "web_push", web_push::fields),
    ]),
    Section(t("Alerts"), "bell", &[
        Entry::Page(t("Alerts"), "/alerts", ReadCluster),
        Entry::Objects(&alerts::rules::RULES),
        Entry::Objects(&alerts::receivers::RECEIVERS),
        Entry::Objects(&alerts::syslog::SERVERS),
    ]),
    Section(t("Cluster"), "cluster", &[
        Entry::Page(t("Cluster"), "/cluster", ReadCluster),
        Entry::Page(t("Node settings"), "/node-settings", ReadCluster),
        Entry::Page(t("Isolation"), "/isolation", ReadCluster),
        Entry::Settings(t("HTTPS"), "/https", "https", https::fields),
        Entry::Settings(t("Backups"), "/backups", "backup", backups::schedule::fields),
        Entry::Page(t("Application key"), "/key", ReadCluster),
    ]),
    Section(t("Access"), "shield", &[
        Entry::Page(t("Access"), "/access", ReadApiTokens),
        Entry::Objects(&scopes::SCOPES),
        Entry::Objects(&role_mappings::ROLE_MAPPINGS),
        Entry::Objects(&oauth_clients::OAUTH_CLIENTS),
    ]),
];

pub(crate) fn router(console: &Arc<Console>) -> Router {
    let frame = frame::Full {
        console: console.clone(),
        menu: MENU,
        banner: setup::banner,
        reminder: passkeys::recovery_warning,
        outage: quorum::page,
    };
    let host = Host {
        services: console.services.clone(),
        frame: Arc::new(frame),
        nodes: console.nodes.clone(),
    };
    let pages = routes().finish(console, unknown::show).finish(&host);
    protect::around(host.services.bundle, pages)
}

fn routes() -> Routes {
    let mut routes = Routes::new(MENU)
        .open("/sign-in", sign_in_or_setup)
        .shared(|shared| shared.open("/sign-in/link", sign_in::link))
        .shared(|shared| shared.open("/sign-out", sign_in::sign_out))
        .shared(captcha::routes)
        .shared(quorate_ui::recovery_codes::routes)
        .shared(language::routes);
    for kind in menu::kinds(MENU) {
        routes = kind.routes(routes);
    }
    routes = access::routes(routes);
    routes = account::routes(routes);
    routes = alerts::routes(routes);
    routes = appearance::routes(routes);
    routes = audit::routes(routes);
    routes = backups::routes(routes);
    routes = bulk::routes(routes);
    routes = cluster::routes(routes);
    routes = console_settings::routes(routes);
    routes = desk::routes(routes);
    routes = exceptions::routes(routes);
    routes = explain::routes(routes);
    routes = exports::routes(routes);
    routes = groups::routes(routes);
    routes = home::routes(routes);
    routes = https::routes(routes);
    routes = imports::routes(routes);
    routes = isolation::routes(routes);
    routes = key::routes(routes);
    routes = lists::routes(routes);
    routes = login::routes(routes);
    routes = machines::routes(routes);
    routes = node_settings::routes(routes);
    routes = outages::routes(routes);
    routes = passkeys::routes(routes);
    routes = pending::routes(routes);
    routes = person::routes(routes);
    routes = policy::routes(routes);
    routes = quorum::routes(routes);
    routes = radius_sessions::routes(routes);
    routes = ratings::routes(routes);
    routes = readiness::routes(routes, &clients::CLIENTS);
    routes = reports::routes(routes);
    routes = rollout::routes(routes);
    routes = search::routes(routes);
    routes = setup::routes(routes);
    routes = texts::routes(routes);
    routes = token::routes(routes);
    routes = weakest::routes(routes);
    routes = web_push::routes(routes);
    routes
}

async fn sign_in_or_setup(console: Arc<Console>, browser: Browser) -> Response {
    if !browser.is_post
        && console.services.sessions.is_quorum_lost().await
        && let Some(outage) = quorum::page(&console, &browser)
    {
        return outage;
    }
    match setup::instead_of_sign_in(&console) {
        Some(to_setup) => to_setup,
        None => sign_in::sign_in(console.services.clone(), browser).await,
    }
}
