//! The pages on which a user connects a device that has no browser.

use quorate_app::Session;
use quorate_app::federation::{DEVICE_PAGE, SignInRequest, WaitingDevice};
use quorate_core::audit::FederationProblem;
use quorate_core::{Client, Level};
use quorate_ui::prelude::*;

use super::{Call, Handled, sign_in};

pub(super) async fn enter_code(call: Call<'_>) -> Handled {
    let browser = call.browser;
    let code = Field::line("code", t("Code"))
        .initially(browser.query.get("code"))
        .required()
        .focused();
    let mut form = Form::new(browser, DEVICE_PAGE, t("Continue"), vec![code]);
    if browser.is_post {
        let found = call
            .provider
            .find_device(call.exchange, call.portal, browser.form.get("code"))
            .await;
        match found {
            Err(rejection) if rejection.problem == Some(FederationProblem::InvalidGrant) => {
                form = form.error("code", t("This code is incorrect or has expired."))
            }
            other => return Ok(sign_in::start(browser, other?)),
        }
    }
    Ok(browser.show(
        Page::new(t("Connect a device"))
            .lead(t("Enter the code that your device shows."))
            .part(form),
    ))
}

/// Always asks, because someone else may have sent the user the code of their own device.
pub(super) async fn confirm(
    call: &mut Call<'_>,
    request: &SignInRequest,
    device: &WaitingDevice,
    client: &Client,
    session: &Session,
    news: Option<Notice>,
) -> Handled {
    let (browser, administrator) = (call.browser, &call.services.administrator);
    call.provider
        .check_device(call.exchange, call.portal, request, session)?;
    if administrator.state().level() >= Level::FOURTH && !administrator.geo.admit(call.portal, device.source) {
        return Err(FederationProblem::NoAccess.into());
    }
    if let Ok(allows) = browser.form.get("allows").parse() {
        call.provider
            .answer_device(call.exchange, call.portal, request, session, allows)
            .await?;
        let page = if allows {
            Page::new(t("Device connected")).symbol("good")
        } else {
            Page::new(t("Device not connected"))
        };
        return Ok(browser.show(page.lead(t("You can close this page."))));
    }
    let button = |label, allows: bool| Action::new(label, browser.address.as_str()).with("allows", allows);
    let page = Page::new(t("Connect a device"))
        .lead(
            t("Allow this device to use {app} as {name}?")
                .with("app", &client.name)
                .with("name", &session.user.name),
        )
        .part(
            Facts::default()
                .with(t("Code"), device.user_code())
                .with(t("Address"), device.source.to_canonical()),
        )
        .part(Notice::warning(t(
            "Continue only if the device is in front of you. Never use a code that someone sent you.",
        )))
        .part(button(t("Allow"), true).class("primary"))
        .part(button(t("Deny"), false))
        .part(Html::all(news));
    Ok(browser.show(page))
}
