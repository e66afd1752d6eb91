//! The choice of a language, which the browser keeps.

use crate::prelude::*;
use crate::{limits, protect, text::Language};

pub fn routes(routes: Routes) -> Routes {
    routes.open("/language", |_, browser| async move { choose(&browser) })
}

pub fn choose(browser: &Browser) -> Response {
    let mut response = protect::redirect(browser.form.get("back"));
    if let Some(language) = Language::of_tag(browser.form.get("language")) {
        protect::set_cookie(&mut response, "language", language.tag(), Some(limits::LANGUAGE_S));
    }
    response
}
