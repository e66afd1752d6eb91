//! The pages, one folder each. Every folder adds its own routes.

pub(crate) mod access;
pub(crate) mod account;
pub(crate) mod alerts;
pub(crate) mod appearance;
pub(crate) mod applications;
pub(crate) mod audit;
pub(crate) mod backups;
mod bulk;
pub(crate) mod clients;
pub(crate) mod cluster;
pub(crate) mod console_settings;
pub(crate) mod desk;
pub(crate) mod directories;
pub(crate) mod explain;
mod exports;
pub(crate) mod gateways;
pub(crate) mod home;
pub(crate) mod imports;
pub(crate) mod language;
mod lists;
pub(crate) mod login;
pub(crate) mod outages;
pub(crate) mod passkeys;
pub(crate) mod pending;
pub(crate) mod person;
pub(crate) mod policy;
pub(crate) mod reply_rules;
mod reports;
pub(crate) mod rules;
pub(crate) mod search;
pub mod setup;
pub(crate) mod sign_in;
pub(crate) mod texts;
pub(crate) mod token;
pub(crate) mod trouble;

use crate::routes::Routes;

pub(crate) fn routes() -> Routes {
    let mut routes = Routes::default();
    routes = audit::routes(routes);
    routes = desk::routes(routes);
    routes = explain::routes(routes);
    routes = login::routes(routes);
    routes = person::routes(routes);
    routes = search::routes(routes);
    routes = token::routes(routes);
    routes = access::routes(routes);
    routes = applications::routes(routes);
    routes = clients::routes(routes);
    routes = directories::routes(routes);
    routes = gateways::routes(routes);
    routes = pending::routes(routes);
    routes = policy::routes(routes);
    routes = reply_rules::routes(routes);
    routes = rules::routes(routes);
    routes = texts::routes(routes);
    routes = imports::routes(routes);
    routes = alerts::routes(routes);
    routes = backups::routes(routes);
    routes = cluster::routes(routes);
    routes = home::routes(routes);
    routes = outages::routes(routes);
    routes = language::routes(routes);
    routes = setup::routes(routes);
    routes = lists::routes(routes);
    routes = bulk::routes(routes);
    routes = reports::routes(routes);
    routes = exports::routes(routes);
    routes = sign_in::routes(routes);
    routes = passkeys::routes(routes);
    routes = appearance::routes(routes);
    routes = account::routes(routes);
    routes = console_settings::routes(routes);
    routes
}
