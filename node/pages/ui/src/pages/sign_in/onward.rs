//! What a sign-in has interrupted: a page, or a form with all that was typed in it.

use super::SignInContext;
use crate::layout::FORM_TOKEN;
use crate::pages::trouble::Held;
use crate::prelude::*;
use crate::{kept, protect};

/// The hidden fields that carry it through the sign-in. They give no rights: the form passes its gate like any other.
pub(super) struct Onward {
    pub(super) values: Values,
}

/// Sends a form with the token that it came with, so that it still takes effect only once.
#[derive(Template)]
#[template(path = "pages/sign_in/onward.html")]
struct Resent {
    action: String,
    values: Values,
}

impl Onward {
    pub(super) fn interrupted(browser: &Browser) -> Self {
        let mut values = Values::default().with("next", browser.page_address());
        if browser.is_post {
            values.add("held_at", &browser.address);
            values.add("held", browser.form.encoded());
        }
        Self { values }
    }

    pub(super) fn stepping_up(visit: &Visit) -> Self {
        let Self { values } = Self::interrupted(visit);
        let values = values.with("step_up", &visit.session.user.name);
        Self { values }
    }

    /// What a request of the sign-in carries. A link, which anyone can make, names a page and never a form.
    pub(super) fn of(browser: &Browser) -> Self {
        let carry = |values: Values, name| values.with(name, browser.form.get(name));
        let values = match browser.is_post {
            true => ["next", "held_at", "held", "step_up"]
                .into_iter()
                .fold(Values::default(), carry),
            false => Values::default().with("next", browser.query.get("next")),
        };
        Self { values }
    }

    /// The name of the user who is asked to prove the factors again.
    pub(super) fn step_up_of(&self) -> Option<&str> {
        self.values.all("step_up").next()
    }

    pub(super) fn door(&self, browser: &Browser) -> SignInContext {
        SignInContext {
            carried: self.values.clone(),
            user: self.step_up_of().map(str::to_owned),
            ..SignInContext::new(browser.client(), "/sign-in")
        }
    }

    /// A form can contain a password. Once its session has ended, the browser's next user must not find it in the history.
    pub(super) fn guard(&self, mut response: Response) -> Response {
        if self.values.has("held_at") && self.step_up_of().is_none() {
            kept::show_once(&mut response);
        }
        response
    }

    pub(super) fn page(&self) -> &str {
        protect::local(self.values.get("next"))
    }

    pub(super) fn follow(&self, visit: &Visit) -> Response {
        if !self.values.has("held_at") {
            return protect::redirect(self.page());
        }
        let action = protect::local(self.values.get("held_at")).to_owned();
        let values = Values::parse(self.values.get("held").as_bytes());
        if self.step_up_of().is_some() {
            return visit.render(Page::new(t("Identity confirmed")).part(Html::of(Resent { action, values })));
        }
        let held = Held {
            action,
            values: values.with(FORM_TOKEN, ""),
            back: self.page().to_owned(),
        };
        let why = t("You are signed in again. Your form has not been submitted yet.");
        visit.render(held.page(Notice::warning(why)))
    }
}
