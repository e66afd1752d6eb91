//! CAPTCHA profiles.

use quorate_api::{Captcha, CaptchaSettings, Confidential, Nothing, Page, PageQuery};
use quorate_app::Draft;
use quorate_core::{CaptchaId, CaptchaKind};

use super::paging;
use super::read::{set, set_or_remove};
use crate::call::{Answer, Call, Reply};
use crate::site::Site;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<Captcha>> {
    let query: PageQuery = call.query()?;
    let mut all = Vec::from_iter(call.site.replica.state().captchas().map(|one| shape(one)));
    all.retain(|one| Some(&one.name) > query.after.as_ref());
    all.sort_by(|a, b| a.name.cmp(&b.name));
    let page = paging::cut(all.into_iter(), &query, Captcha::clone, |one| one.name.clone())?;
    Ok(Reply::plain(page))
}

pub(crate) async fn create(call: Call<CaptchaSettings>) -> Answer<Captcha> {
    save(call, None).await
}

pub(crate) async fn show(call: Call<Nothing>) -> Answer<Captcha> {
    Ok(reply(&*call.site.administrator.find_captcha(call.name())?))
}

pub(crate) async fn change(call: Call<CaptchaSettings>) -> Answer<Captcha> {
    let former = call.site.administrator.find_captcha(call.name())?;
    save(call, Some(&former)).await
}

pub(crate) async fn delete(call: Call<Nothing>) -> Answer<Nothing> {
    let administrator = &call.site.administrator;
    let id = administrator.find_captcha(call.name())?.id;
    administrator.delete_captcha(call.actor, id, call.expected).await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn disable(call: Call<Nothing>) -> Answer<Captcha> {
    switch(call, false).await
}

pub(crate) async fn enable(call: Call<Nothing>) -> Answer<Captcha> {
    switch(call, true).await
}

/// The profile that other settings ask for. An unknown one becomes an ID that their check reports.
pub(super) fn chosen(site: &Site, text: &str) -> Option<CaptchaId> {
    (!text.is_empty()).then(|| site.administrator.find_captcha(text).map_or(CaptchaId(0), |one| one.id))
}

pub(super) fn name(site: &Site, id: Option<CaptchaId>) -> Option<String> {
    Some(site.replica.state().captcha(id?)?.name.to_string())
}

async fn switch(call: Call<Nothing>, enabled: bool) -> Answer<Captcha> {
    let administrator = &call.site.administrator;
    let id = administrator.find_captcha(call.name())?.id;
    let switched = administrator.switch_captcha(call.actor, id, call.expected, enabled);
    Ok(reply(&*switched.await?))
}

async fn save(call: Call<CaptchaSettings>, former: Option<&quorate_core::Captcha>) -> Answer<Captcha> {
    let mut draft = Draft::from(former.map(|former| former.settings.clone()).unwrap_or_default());
    let (settings, asked) = (&mut draft.settings, call.body);
    set(&mut settings.name, asked.name);
    set(&mut settings.effort, asked.effort);
    set(&mut settings.site_key, asked.site_key);
    set(&mut settings.min_score_percent, asked.min_score_percent);
    set(&mut settings.service_url, asked.service_url);
    set_or_remove(&mut settings.proxy, asked.proxy);
    set_or_remove(&mut settings.ca_pem, asked.ca_pem);
    if let Some(label) = asked.kind {
        match CaptchaKind::ALL.into_iter().find(|kind| kind.label() == label) {
            Some(kind) => settings.kind = kind,
            None => draft
                .errors
                .add("kind", "is not valid", "built_in, recaptcha_v2 or recaptcha_v3"),
        }
    }
    // What is kept was read from this revision.
    let former = former.map(|former| (former, call.expected.unwrap_or(former.revision)));
    let secret_key = asked.secret_key.as_ref().map_or("", Confidential::expose);
    let saved = call
        .site
        .administrator
        .save_captcha(call.actor, former, draft, secret_key);
    Ok(reply(&*saved.await?))
}

fn reply(captcha: &quorate_core::Captcha) -> Reply<Captcha> {
    Reply::revised(shape(captcha), captcha.revision.0)
}

fn shape(captcha: &quorate_core::Captcha) -> Captcha {
    Captcha {
        id: captcha.id.to_string(),
        name: captcha.name.to_string(),
        kind: captcha.kind.label().to_owned(),
        effort: captcha.effort,
        site_key: captcha.site_key.to_string(),
        min_score_percent: captcha.min_score_percent,
        service_url: captcha.service_url.to_string(),
        proxy: captcha.proxy.as_deref().unwrap_or_default().to_owned(),
        ca_pem: captcha.ca_pem.as_deref().unwrap_or_default().to_owned(),
        enabled: captcha.enabled,
        revision: captcha.revision.0,
    }
}
