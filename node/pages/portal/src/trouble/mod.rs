//! What went wrong, for users who know nothing of nodes and roles.

use axum::http::StatusCode;
use quorate_ui::geography::credit;
use quorate_ui::prelude::*;
use quorate_ui::trouble::page;

pub(super) fn routes(routes: Routes) -> Routes {
    routes.open("/{*unknown}", |_, browser| async move {
        browser.show(page(&ProblemKind::NotFound.into(), &browser))
    })
}

pub(super) fn while_sealed(routes: Routes) -> Routes {
    ["/", "/{*any}"].into_iter().fold(routes, |routes, path| {
        routes.open(path, |_, browser| async move {
            browser.show(page(&ProblemKind::Sealed.into(), &browser))
        })
    })
}

/// What a portal says in place of the console's sentence, if that would not do.
pub(crate) fn sentence(refused: &Refused) -> Option<Text> {
    use ProblemKind::*;
    Some(match refused.kind {
        NotFound | MethodNotAllowed => t("This page does not exist. If you copied a link, check that it is complete."),
        Forbidden | Unauthorized => t("You cannot do this yourself. Ask your helpdesk."),
        NoQuorum | NoVerdict | Overloaded | Internal | Sealed => {
            t("Something went wrong on our side. Try again in a minute.")
        }
        OutcomeUnknown => t("We could not confirm that this was saved. Go back and check before you try again."),
        TooManyRequests => t("There were too many attempts. Wait a few minutes, then try again."),
        _ => return None,
    })
}

pub(super) fn closed(browser: &Browser) -> Page {
    Page::new(t("Currently unavailable"))
        .symbol("clock")
        .status(StatusCode::SERVICE_UNAVAILABLE)
        .lead(t(
            "Your organisation has turned off these pages. Try again later, or ask your helpdesk.",
        ))
        .part(try_again(browser))
}

pub(super) fn not_from_here(services: &Services, browser: &Browser) -> Page {
    Page::new(t("Not available from your location"))
        .symbol("globe")
        .status(StatusCode::FORBIDDEN)
        .lead(t(
            "Your organisation does not allow access from your network or country.",
        ))
        .part(t(
            "Try another network, or turn your VPN on or off. If that does not help, contact your helpdesk.",
        ))
        .part(Facts::default().with(t("Your IP address"), browser.source.to_canonical().text()))
        .part(try_again(browser))
        .part(credit(services))
}

fn try_again(browser: &Browser) -> Link {
    Link::new(t("Try again"), browser.page_address()).class("button primary")
}
