//! The page for a request that failed: what happened, and how to continue without losing any input.

use axum::http::{StatusCode, Uri};
use axum::response::IntoResponse;
use quorate_api::FieldProblem;
use quorate_message::msg;

use crate::layout::FORM_TOKEN;
use crate::prelude::*;
use crate::text::Reader;
use crate::{form, protect};

/// A form that was not carried out, and can be sent again.
#[derive(Template)]
#[template(path = "pages/trouble/held.html")]
pub struct Held {
    pub action: String,
    pub values: Values,
    /// The page that it was on.
    pub back: String,
}

impl Held {
    pub fn of(browser: &Browser) -> Self {
        Self {
            action: browser.address.clone(),
            values: browser.form.with(FORM_TOKEN, ""),
            back: browser.page_address().to_owned(),
        }
    }

    pub fn page(self, why: Notice) -> Page {
        Page::new(t("Your input has been kept")).part(why).part(Html::of(self))
    }
}

pub fn page(refused: &Refused, browser: &Browser) -> Page {
    if let Some(lockouts) = &refused.lockouts {
        let (mut held, (name, _, why)) = (Held::of(browser), form::confirmation(lockouts, &*browser.frame));
        held.values.add(name, 1);
        let title = match lockouts.weakened {
            Some(_) => t("Weaken logins?"),
            None => t("Lock out users?"),
        };
        return Page::new(title).part(why).part(Html::of(held));
    }
    let status = StatusCode::from_u16(refused.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let errors = refused.errors.iter().map(|error| about(&error.field, error));
    let plain = browser.frame.sentence(refused);
    let notice = errors.fold(Notice::bad(plain.unwrap_or_else(|| sentence(refused))), Notice::part);
    if browser.is_post && status.is_server_error() {
        return Held::of(browser).page(notice).status(status);
    }
    let way_on = match (browser.is_post, status.is_server_error()) {
        (true, _) => Link::new(t("Go back"), browser.page_address()),
        (false, true) => Link::new(t("Try again"), browser.page_address()),
        (false, false) => Link::new(t("Go to the home page"), "/"),
    };
    let title = match refused.kind {
        ProblemKind::NotFound => t("Not found"),
        ProblemKind::Forbidden | ProblemKind::Unauthorized => t("Not allowed"),
        _ => t("The action failed"),
    };
    let way_on = way_on.class("button primary").within("row");
    Page::new(title).status(status).part(notice).part(way_on)
}

/// Why the cluster could not confirm or record something.
pub(crate) fn standstill(services: &Services) -> Refused {
    match services.administrator.lacks_space() {
        true => quorate_app::AdminError::DiskFull.into(),
        false => ProblemKind::NoQuorum.into(),
    }
}

/// What happened and what to do, without the errors of single fields.
pub fn sentence(refused: &Refused) -> Text {
    use ProblemKind::*;
    match refused.kind {
        _ if !refused.errors.is_empty() => t("Nothing was changed. Correct the errors, then try again."),
        NotFound | MethodNotAllowed => t("This item does not exist or was deleted. Try the search above."),
        Forbidden if refused.message().code() == msg::object_above_role().code() => t(
            "Your role does not allow this, because it affects accounts with a higher role. Only a super admin can change the clients of the console and of password resets, their applications, rules that name them, and the directories and upstreams that receive passwords.",
        ),
        Forbidden if refused.message().code() == msg::admin_is_protected().code() => Text::Message(refused.message()),
        Forbidden if refused.message().code() == Some("request_refused") => Text::Message(refused.message()),
        Forbidden | Unauthorized => t("Your role does not allow this. Ask an administrator with a higher role."),
        Stale => t("Someone else has changed this item. Review it before you try again."),
        TooLarge => t("The request is too large. Go back and send less data."),
        Malformed | UnsupportedMediaType | RequestTimeout => t("The form arrived incomplete. Submit it again."),
        NoQuorum if refused.disk_full => {
            t("The disk is full on this node or on too many others. Use another node, or free up space.")
        }
        NoQuorum | NoVerdict => t("This node cannot reach a majority of the cluster. Try again, or use another node."),
        Overloaded if refused.detail.is_some() => Text::Message(refused.message()),
        Overloaded => t("This node is overloaded, so nothing was changed. Try again in a moment."),
        OutcomeUnknown => t("The cluster did not answer in time. Check whether the change was made before you retry."),
        Internal => t("This node had an internal error. See its log for details, or try another node."),
        Conflict | WouldLockOut | Invalid | TooManyRequests | Sealed if refused.detail.is_some() => {
            Text::Message(refused.message())
        }
        Conflict => t("The change conflicts with the current state."),
        WouldLockOut => t("The change would lock out users."),
        Invalid => t("Some fields are invalid."),
        TooManyRequests => t("Too many requests."),
        Sealed => t("This node has no application key; use another node."),
    }
}

/// What is wrong with a field, and what would be right.
pub fn about(label: impl ToText, error: &FieldProblem) -> Text {
    let said = [error.problem()].into_iter().chain(error.hint());
    let said = Text::Joined(said.map(Text::Message).collect(), " – ");
    Text::Joined(vec![label.text(), said], ": ")
}

/// The address of a form was opened as a page, from the history or a bookmark: goes to the page above it.
pub async fn up(address: Uri) -> Response {
    protect::redirect(address.path().rsplit_once('/').map_or("/", |(above, _)| above))
}

/// Another site has sent a form. It is not offered for sending again.
pub(crate) fn from_elsewhere(reader: &Reader) -> Response {
    let sentence = t("This form came from another site, so nothing was changed.");
    (StatusCode::FORBIDDEN, sentence.read_by(reader)).into_response()
}
