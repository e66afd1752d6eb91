//! The settings of the console, and sign-in links.

use quorate_api::{ChangeConsole, ConsoleSettings, Nothing, SignInLink};

use super::configured::{set, set_reference};
use super::strings;
use crate::call::{Answer, Call, Reply};
use crate::site::Site;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<ConsoleSettings> {
    Ok(reply(&call.site, call.site.replica.state().console()))
}

pub(crate) async fn change(call: Call<ChangeConsole>) -> Answer<ConsoleSettings> {
    let (mut settings, asked) = (call.site.replica.state().console().clone(), call.body);
    if let Some(urls) = asked.urls {
        settings.urls = urls.into_iter().map(Into::into).collect();
    }
    set(&mut settings.idle_ms, asked.idle_ms);
    set(&mut settings.absolute_ms, asked.absolute_ms);
    set(&mut settings.step_up_ms, asked.step_up_ms);
    set_reference(&call.site, &mut settings.captcha, asked.captcha);
    // Omitted fields were filled in from the current revision, so the change is always conditional on it.
    let expected = call.expected.or(Some(settings.revision));
    let access = &call.site.administrator.access;
    let changed = access.set_console(call.actor, expected, settings).await?;
    Ok(reply(&call.site, &changed))
}

pub(crate) async fn link(call: Call<Nothing>) -> Answer<SignInLink> {
    let user = call.user()?.id;
    let access = &call.site.administrator.access;
    let link = access.issue_sign_in_link(call.actor, user).await?;
    Ok(Reply::plain(SignInLink {
        url: link.url.as_str().into(),
        expires_ms: link.expires_ms,
    }))
}

fn reply(site: &Site, settings: &quorate_core::ConsoleSettings) -> Reply<ConsoleSettings> {
    let shown = ConsoleSettings {
        urls: strings(settings.urls.iter()),
        idle_ms: settings.idle_ms,
        absolute_ms: settings.absolute_ms,
        step_up_ms: settings.step_up_ms,
        captcha: settings
            .captcha
            .and_then(|id| Some(site.replica.state().captcha(id)?.name.to_string())),
        revision: settings.revision.0,
    };
    Reply::revised(shown, settings.revision.0)
}
