//! The pages, one folder each. Every folder adds its own routes.

pub(crate) mod account;
pub(crate) mod audit;
pub(crate) mod console_settings;
pub(crate) mod desk;
pub(crate) mod explain;
pub(crate) mod language;
pub(crate) mod login;
pub(crate) mod person;
pub(crate) mod search;
pub(crate) mod sign_in;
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
    routes = language::routes(routes);
    routes = sign_in::routes(routes);
    routes = account::routes(routes);
    routes = console_settings::routes(routes);
    routes
}
