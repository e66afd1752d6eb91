//! Turns a message into its text and layout. A preview is a sample message that takes the same path.

use quorate_app::{AccountChange, CustomTemplates, Message, NewPlace, Preview, SendReason};
use quorate_core::risk::{Country, Site, UserAgent};
use quorate_core::{Channel, CodeId, CodeKind, ResetProfile, TextPurpose};
use quorate_delivery::{Layout, Rendered, SAMPLE, Texts, Values};
use quorate_message::utc;

use super::labels::Labels;
use super::{
    WrittenText, account_notices, built_in_for, codes, instructions, invitations, mails, new_places, placeholders,
    template,
};
use crate::gateways::{delivery_channel, listed};

const SAMPLE_LINK: &str = "https://portal.example.com/example";
/// The time of [`SAMPLE`].
const SAMPLE_MS: u64 = 1_896_091_200_000;

/// The message that a user of this language would receive.
pub fn preview(
    wording: &CustomTemplates,
    purpose: TextPurpose,
    channel: Channel,
    language: &str,
) -> Result<Preview, String> {
    let (rendered, layout) = render(wording, &sample(purpose, channel, language))?;
    let segments = rendered
        .segments
        .map(|it| (u32::try_from(it.count).unwrap_or(u32::MAX), it.odd_one));
    Ok(Preview {
        html: layout
            .as_ref()
            .map(|it| it.html(&rendered.subject, &rendered.text, true).to_string()),
        text: layout.unwrap_or_default().text(&rendered.text).to_string(),
        language: rendered.language,
        subject: rendered.subject,
        segments,
        placeholders: placeholders(purpose),
    })
}

fn purpose_of(occasion: &SendReason) -> TextPurpose {
    match occasion {
        SendReason::Login | SendReason::Requested => TextPurpose::Login,
        SendReason::Advance { .. } => TextPurpose::AdvanceCode,
        SendReason::Link => TextPurpose::LoginLink,
        SendReason::Approval => TextPurpose::Approval,
        SendReason::Invitation { is_link: true, .. } => TextPurpose::Invitation,
        SendReason::Invitation { is_link: false, .. } => TextPurpose::InvitationCode,
        SendReason::Reset(_) => TextPurpose::ResetCode,
        SendReason::AccountChanged(change) => change.purpose,
        SendReason::AddressChanged => TextPurpose::AddressChanged,
        SendReason::NewPlace(_) => TextPurpose::NewPlace,
    }
}

/// The text of a message and, for an email, its layout.
pub fn render(wording: &CustomTemplates, message: &Message) -> Result<(Rendered, Option<Layout>), String> {
    let purpose = purpose_of(&message.occasion);
    let templates = templates(purpose, wording, message);
    let rendered = fill_in(&compile(&templates, &wording.default_language), message)?;
    let layout = (message.channel == Channel::Email).then(|| Layout {
        trusted: Vec::from_iter(templates.into_iter().map(|it| it.text)).join(" "),
        ..layout(purpose, wording, message, &rendered.language)
    });
    Ok((rendered, layout))
}

/// The built-in templates, and after them those that operators set in their place.
fn templates(purpose: TextPurpose, wording: &CustomTemplates, message: &Message) -> Vec<WrittenText> {
    let mut templates = match (&message.occasion, message.channel) {
        (SendReason::Requested, Channel::Email) => mails(purpose, codes::REQUESTED),
        (
            SendReason::Invitation {
                chooses_password: true, ..
            },
            _,
        ) => mails(purpose, invitations::NEW_ACCOUNT),
        (_, channel) => built_in_for(purpose, channel),
    };
    let custom = wording
        .texts
        .iter()
        .filter(|it| (it.purpose, it.channel) == (purpose, message.channel));
    templates.extend(custom.map(|it| WrittenText::from(&**it)));
    if let SendReason::Reset(profile) = &message.occasion {
        templates
            .iter_mut()
            .for_each(|template| apply_profile(template, profile));
    }
    if display_name(message).is_empty() {
        templates.iter_mut().for_each(drop_display_name);
    }
    templates
}

fn display_name(message: &Message) -> &str {
    match &message.occasion {
        SendReason::Invitation { display_name, .. } => display_name.trim(),
        _ => "",
    }
}

/// Turns `Hello {display_name},` into `Hello,`.
fn drop_display_name(template: &mut WrittenText) {
    for text in [&mut template.subject, &mut template.text] {
        *text = text.replace(" {display_name}", "");
    }
}

/// A reset profile's own subject and message apply in every language.
fn apply_profile(template: &mut WrittenText, profile: &ResetProfile) {
    if !profile.subject.is_empty() && template.channel == Channel::Email {
        template.subject = profile.subject.to_string();
    }
    if !profile.message.is_empty() {
        template.text = profile.message.to_string();
    }
}

/// A text that this node cannot read (it was written by another release) is skipped: a message in other words is better
/// than none.
fn compile(templates: &[WrittenText], default_language: &str) -> Texts {
    let mut texts = Texts::new("en");
    texts.prefer(default_language);
    for written in templates {
        if let Err(problems) = texts.put(&template(written)) {
            tracing::error!(
                language = written.language,
                channel = written.purpose.name_on(written.channel),
                problems = listed(&problems),
                "cannot use a custom message text; sending the default text instead"
            );
        }
    }
    texts
}

fn fill_in(texts: &Texts, message: &Message) -> Result<Rendered, String> {
    let channel = delivery_channel(message.channel);
    let language = texts.language_for(channel, &message.language).unwrap_or_default();
    let (mut time, mut method, mut details) = (String::new(), String::new(), String::new());
    match &message.occasion {
        SendReason::Advance { until_ms } => time = minute(*until_ms),
        SendReason::AccountChanged(change) => {
            time = minute(change.at_ms);
            method = account_notices::methods(&change.kinds, language);
        }
        SendReason::NewPlace(place) => details = new_places::details(message, place, language),
        _ => {}
    }
    let values = Values {
        code: &message.code,
        user: &message.user,
        display_name: display_name(message),
        application: &message.application,
        client: &message.client,
        minutes: &message.lifetime_ms.div_ceil(60_000).to_string(),
        time: &time,
        method: &method,
        details: &details,
    };
    let mut rendered = texts
        .render(channel, language, &values)
        .map_err(|error| error.to_string())?;
    if let SendReason::Invitation { is_reminder: true, .. } = message.occasion {
        let subject = format!("{} {}", Labels::of(language).reminder, rendered.subject);
        rendered.subject = subject[..subject.floor_char_boundary(quorate_delivery::limits::SUBJECT_BYTES)].to_owned();
    }
    if let Some(postscript) = postscript(&message.occasion, language) {
        rendered.text = [rendered.text.trim_end(), "\n\n", &postscript, "\n"].concat().into();
    }
    Ok(rendered)
}

/// What only some users are told. It follows the template, so that custom templates need no placeholder for it.
fn postscript(occasion: &SendReason, language: &str) -> Option<String> {
    match occasion {
        SendReason::Invitation { deadline_ms, .. } => {
            deadline_ms.map(|at_ms| Labels::of(language).deadline.replace("{time}", &minute(at_ms)))
        }
        SendReason::AccountChanged(change) => instructions::paragraphs(&change.instructions, language),
        _ => None,
    }
}

fn minute(at_ms: u64) -> String {
    format!("{:.16} UTC", utc(at_ms))
}

fn layout(purpose: TextPurpose, wording: &CustomTemplates, message: &Message, language: &str) -> Layout {
    let (appearance, labels) = (&wording.appearance, Labels::of(language));
    let contact = appearance
        .helpdesk
        .as_ref()
        .map(|it| format!("{} {it}", labels.contact));
    Layout {
        language: language.to_owned(),
        organisation: appearance.name.as_deref().unwrap_or_default().to_owned(),
        logo: super::logo(appearance),
        accent: appearance.accent,
        contact: contact.unwrap_or_default(),
        highlight: match &message.occasion {
            SendReason::NewPlace(place) => place.link.clone().unwrap_or_default().into(),
            _ => message.code.clone(),
        },
        button: labels.button(purpose).map(str::to_owned),
        trusted: String::new(),
    }
}

fn sample(purpose: TextPurpose, channel: Channel, language: &str) -> Message {
    let occasion = match purpose {
        TextPurpose::NewPlace => SendReason::NewPlace(NewPlace {
            at_ms: SAMPLE_MS,
            site: Site(0xc000_0201),
            country: Some(Country(*b"ES")),
            browser: UserAgent::default(),
            link: Some(SAMPLE_LINK.to_owned()),
        }),
        TextPurpose::Invitation | TextPurpose::InvitationCode => SendReason::Invitation {
            is_link: purpose == TextPurpose::Invitation,
            chooses_password: false,
            is_reminder: false,
            display_name: SAMPLE.display_name.to_owned(),
            deadline_ms: None,
        },
        // This occasion can name any purpose, and has a value for every other placeholder.
        _ => SendReason::AccountChanged(AccountChange {
            purpose,
            kinds: vec![CodeKind::Passkey],
            instructions: Vec::new(),
            at_ms: SAMPLE_MS,
        }),
    };
    let code = Labels::of(language)
        .button(purpose)
        .map_or(SAMPLE.code, |_| SAMPLE_LINK);
    Message {
        id: CodeId(0),
        channel,
        address: Default::default(),
        code: code.to_owned().into(),
        lifetime_ms: 300_000,
        user: SAMPLE.user.to_owned(),
        domain: quorate_core::Domain::Local,
        occasion,
        application: SAMPLE.application.to_owned(),
        client: SAMPLE.client.to_owned(),
        language: language.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_deadline_follows_the_unchanged_text_of_an_invitation() {
        let text = |message: &Message| render(&CustomTemplates::default(), message).unwrap().0.text;
        let mut message = sample(TextPurpose::Invitation, Channel::Email, "de");
        let undated = text(&message);
        if let SendReason::Invitation { deadline_ms, .. } = &mut message.occasion {
            *deadline_ms = Some(SAMPLE_MS);
        }
        let dated = text(&message);
        let added = dated.strip_prefix(undated.as_str()).unwrap();
        assert!(added.contains("bis 2030-01-31 12:00 UTC"), "{added}");
    }

    #[test]
    fn an_invitation_greets_by_display_name_if_there_is_one() {
        let greeting = |name: &str, language| {
            let mut message = sample(TextPurpose::Invitation, Channel::Email, language);
            if let SendReason::Invitation { display_name, .. } = &mut message.occasion {
                *display_name = name.to_owned();
            }
            let (rendered, _) = render(&CustomTemplates::default(), &message).unwrap();
            rendered.text.lines().next().unwrap().to_owned()
        };
        assert_eq!(greeting("Anna Berg", "en"), "Hello Anna Berg,");
        assert_eq!(greeting("", "en"), "Hello,");
        assert_eq!(greeting("", "es"), "Hola:");
        assert!(greeting("Anna\nBerg", "de").ends_with("Berg,"));
    }
}
