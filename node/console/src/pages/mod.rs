//! The pages, one folder each. Every folder adds its own routes.

pub(crate) mod account;
pub(crate) mod audit;
pub(crate) mod console_settings;
pub(crate) mod language;
pub(crate) mod sign_in;
pub(crate) mod trouble;

use crate::routes::Routes;

pub(crate) fn routes() -> Routes {
    let mut routes = Routes::default();
    routes = audit::routes(routes);
    routes = language::routes(routes);
    routes = sign_in::routes(routes);
    routes = account::routes(routes);
    routes = console_settings::routes(routes);
    routes
}
