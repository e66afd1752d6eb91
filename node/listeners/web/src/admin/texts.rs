//! The texts of messages.

use quorate_api::{
    DefaultLanguage, MessageText, Nothing, Page, PageQuery, PreviewText, SetDefaultLanguage, SetText, TextPreview,
    TextSegments,
};
use quorate_app::{AdminError, TextInUse, WrittenText};
use quorate_core::{Channel, TextPurpose};
use quorate_message::{FieldError, msg};
use strum::IntoEnumIterator;

use super::configured::gateways::channel;
use super::{field_problem, paging};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<MessageText>> {
    let mut texts = call.site.administrator.settings.texts();
    texts.retain(|text| text.written.purpose.is_login());
    page(texts, call.query()?)
}

pub(crate) async fn list_all(call: Call<Nothing>) -> Answer<Page<MessageText>> {
    page(call.site.administrator.settings.texts(), call.query()?)
}

fn page(mut texts: Vec<TextInUse>, query: PageQuery) -> Answer<Page<MessageText>> {
    if let Some(after) = &query.after {
        let read = texts.iter().position(|text| cursor(text) == *after);
        texts.drain(..read.map_or(0, |at| at + 1));
    }
    Ok(Reply::plain(paging::cut(texts.into_iter(), &query, cursor)?.map(shape)))
}

pub(crate) async fn show(call: Call<Nothing>) -> Answer<MessageText> {
    let settings = &call.site.administrator.settings;
    let (purpose, channel) = read_name(call.name())?;
    let text = settings.text(purpose, channel, call.second_name())?;
    Ok(reply(text))
}

pub(crate) async fn set(call: Call<SetText>) -> Answer<MessageText> {
    let (purpose, channel) = read_name(call.name())?;
    let asked = WrittenText {
        purpose,
        channel,
        language: call.second_name().to_owned(),
        subject: call.body.subject,
        text: call.body.text,
    };
    let settings = &call.site.administrator.settings;
    let set = settings.set_text(call.actor, call.expected, asked).await?;
    Ok(reply(set))
}

pub(crate) async fn remove(call: Call<Nothing>) -> Answer<Nothing> {
    let (purpose, channel) = read_name(call.name())?;
    let settings = &call.site.administrator.settings;
    settings
        .remove_text(call.actor, call.expected, purpose, channel, call.second_name())
        .await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn preview(call: Call<PreviewText>) -> Answer<TextPreview> {
    let asked = call.body;
    let (purpose, channel) = read_name(&asked.channel)?;
    let draft = asked.text.map(|text| WrittenText {
        purpose,
        channel,
        language: asked.language.clone(),
        subject: asked.subject,
        text,
    });
    let settings = &call.site.administrator.settings;
    let (preview, warnings) = settings.preview_text(purpose, channel, &asked.language, draft)?;
    Ok(Reply::plain(TextPreview {
        channel: asked.channel,
        language: preview.language,
        subject: preview.subject,
        text: preview.text,
        html: preview.html,
        placeholders: preview.placeholders.iter().map(ToString::to_string).collect(),
        segments: preview.segments.map(|(count, odd_one)| TextSegments { count, odd_one }),
        warnings: warnings.into_iter().map(field_problem).collect(),
    }))
}

pub(crate) async fn show_default_language(call: Call<Nothing>) -> Answer<DefaultLanguage> {
    Ok(default_reply(call.site.replica.state().default_language()))
}

pub(crate) async fn set_default_language(call: Call<SetDefaultLanguage>) -> Answer<DefaultLanguage> {
    let settings = &call.site.administrator.settings;
    let set = settings
        .set_default_language(call.actor, call.expected, &call.body.language)
        .await?;
    Ok(default_reply(&set))
}

/// Reads `sms` or `email.invitation`.
fn read_name(name: &str) -> Result<(TextPurpose, Channel), Failure> {
    let (on, purpose) = name.split_once('.').unwrap_or((name, TextPurpose::Login.into_str()));
    let channel = channel("channel", on)?;
    let known = || TextPurpose::iter().filter(|it| it.uses(channel));
    let purpose = known().find(|it| it.into_str() == purpose).ok_or_else(|| {
        let names = Vec::from_iter(known().map(|it| it.name_on(channel))).join(", ");
        AdminError::Invalid(vec![FieldError::new(
            "channel",
            msg::is_not_supported(),
            msg::use_one_of(names),
        )])
    })?;
    Ok((purpose, channel))
}

fn cursor(text: &TextInUse) -> String {
    format!(
        "{}/{}",
        text.written.purpose.name_on(text.written.channel),
        text.written.language
    )
}

fn reply(text: TextInUse) -> Reply<MessageText> {
    let shaped = shape(text);
    let revision = shaped.revision;
    Reply::revised(shaped, revision)
}

fn default_reply(default: &quorate_core::DefaultLanguage) -> Reply<DefaultLanguage> {
    let shaped = DefaultLanguage {
        language: default.language.to_string(),
        revision: default.revision.0,
    };
    Reply::revised(shaped, default.revision.0)
}

fn shape(text: TextInUse) -> MessageText {
    let purpose = text.written.purpose;
    MessageText {
        purpose: (!purpose.is_login()).then(|| purpose.into_str().to_owned()),
        channel: text.written.channel.into_str().to_owned(),
        language: text.written.language,
        built_in: text.revision.is_none(),
        subject: text.written.subject,
        text: text.written.text,
        warnings: text.warnings.into_iter().map(field_problem).collect(),
        revision: text.revision.map_or(0, |revision| revision.0),
    }
}
