//! The texts of messages: the built-in ones in several languages, and those that operators set.

mod account_ends;
mod account_notices;
mod address_notices;
mod codes;
mod compose;
mod instructions;
mod invitations;
mod labels;
mod links;
mod new_places;
mod resets;

use quorate_app::WrittenText;
use quorate_core::{Channel, TextPurpose};
use quorate_delivery::{MessageTemplate, PLACEHOLDERS, Rendered};
use quorate_message::{FieldError, msg};
use strum::IntoEnumIterator;
use zeroize::Zeroizing;

pub use self::compose::{preview, render};
use crate::gateways::delivery_channel;

/// The text of a test message.
const TEST: &str = "This is a test message from Quorate. No action is needed.";

/// All built-in texts.
pub fn built_in() -> Vec<WrittenText> {
    let of = |purpose: TextPurpose| {
        let channels = Channel::iter().filter(move |channel| purpose.uses(*channel));
        channels.flat_map(move |channel| built_in_for(purpose, channel))
    };
    TextPurpose::iter().flat_map(of).collect()
}

fn built_in_for(purpose: TextPurpose, channel: Channel) -> Vec<WrittenText> {
    use TextPurpose::*;
    let both = match purpose {
        Login => codes::SHIPPED.map(|(language, sms, voice, subject, mail)| {
            (
                language,
                if channel == Channel::Voice { voice } else { sms },
                subject,
                mail,
            )
        }),
        AdvanceCode => codes::ADVANCE,
        ResetCode => resets::BUILT_IN,
        AddressChanged => address_notices::BUILT_IN,
        NewPlace => return written(purpose, channel, new_places::templates(channel)),
        AccountEnding => return mails(purpose, account_ends::AT_DATE),
        AccountIdle => return mails(purpose, account_ends::IDLE),
        LoginLink => return mails(purpose, links::OWN),
        Approval => return mails(purpose, links::APPROVAL),
        Invitation => return mails(purpose, invitations::with_link()),
        InvitationCode => return mails(purpose, invitations::WITH_CODE),
        PasswordReset | FactorAdded | FactorReplaced | FactorRemoved => {
            return written(purpose, channel, account_notices::mails(purpose));
        }
    };
    let rows = both.map(|(language, short, subject, mail)| match channel {
        Channel::Email => (language, subject, mail),
        Channel::Sms | Channel::Voice => (language, "", short),
    });
    written(purpose, channel, rows)
}

fn mails(purpose: TextPurpose, rows: [(&str, &str, &str); 6]) -> Vec<WrittenText> {
    written(purpose, Channel::Email, rows)
}

/// Each row has the language, the subject and the text.
fn written<'a, Text: Into<String>>(
    purpose: TextPurpose,
    channel: Channel,
    rows: impl IntoIterator<Item = (&'a str, &'a str, Text)>,
) -> Vec<WrittenText> {
    Vec::from_iter(rows.into_iter().map(|(language, subject, text)| WrittenText {
        purpose,
        channel,
        language: language.to_owned(),
        subject: subject.to_owned(),
        text: text.into(),
    }))
}

fn placeholders(purpose: TextPurpose) -> &'static [&'static str] {
    use TextPurpose::*;
    match purpose {
        Login | ResetCode => &PLACEHOLDERS,
        LoginLink | Approval => &["code", "user", "application", "client", "minutes"],
        AdvanceCode => &["code", "user", "time"],
        Invitation | InvitationCode => &["code", "user", "display_name"],
        AccountEnding | AccountIdle | PasswordReset => &["user", "time"],
        FactorAdded | FactorReplaced | FactorRemoved => &["user", "time", "method"],
        AddressChanged => &["user"],
        NewPlace => &["user", "client", "details"],
    }
}

/// Whether a tag, such as `de-at`, is of this language.
fn is_language(tag: &str, language: &str) -> bool {
    tag.split('-').next() == Some(language)
}

fn template(written: &WrittenText) -> MessageTemplate {
    MessageTemplate {
        language: written.language.clone(),
        channel: delivery_channel(written.channel),
        subject: written.subject.clone(),
        text: written.text.clone(),
        placeholders: placeholders(written.purpose),
    }
}

/// Returns warnings if the text can be used, and errors if not.
pub fn check(written: &WrittenText) -> Result<Vec<FieldError>, Vec<FieldError>> {
    let template = template(written);
    let shown =
        |problems: Vec<FieldError>| Vec::from_iter(problems.iter().map(|it| field_error(it, template.placeholders)));
    template.check().map(shown).map_err(shown)
}

fn field_error(one: &FieldError, placeholders: &[&str]) -> FieldError {
    let names = format!("{{{}}}", placeholders.join("}, {"));
    let mut reasons = one.problem.arguments().filter_map(|(_, reason)| reason.code());
    let is_unknown = reasons.any(|code| code == "unknown_placeholder_at");
    let hint = is_unknown.then(|| match placeholders.contains(&"code") {
        true => msg::use_template_placeholders(names),
        false => msg::use_one_of(names),
    });
    FieldError::new(&one.field, one.problem.clone(), hint)
}

/// The test message for a channel.
pub fn of_a_test(channel: Channel) -> Rendered {
    let subject = match channel {
        Channel::Email => "Test".to_owned(),
        Channel::Sms | Channel::Voice => String::new(),
    };
    Rendered {
        language: "en".to_owned(),
        subject,
        text: Zeroizing::new(TEST.to_owned()),
        segments: None,
    }
}

/// The organisation's logo for emails.
pub(crate) fn logo(appearance: &quorate_core::Appearance) -> Option<quorate_delivery::Logo> {
    Some(quorate_delivery::Logo {
        media_type: appearance.logo_type()?,
        content: appearance.logo.as_deref()?.to_vec(),
    })
}

#[cfg(test)]
mod tests {
    use quorate_app::CustomTemplates;
    use quorate_core::{MessageText, Revision};

    use super::*;

    #[test]
    fn every_text_is_valid_and_an_sms_with_a_code_is_one_message() {
        for text in built_in()
            .into_iter()
            .chain(mails(TextPurpose::Login, codes::REQUESTED))
        {
            let warnings = check(&text).unwrap();
            assert!(warnings.is_empty() || !text.text.contains("{code"), "{text:?}");
            let shown = preview(&CustomTemplates::default(), text.purpose, text.channel, &text.language).unwrap();
            assert_eq!(shown.language, text.language);
            assert_eq!(shown.html.is_some(), text.channel == Channel::Email);
        }
    }

    #[test]
    fn a_text_that_cannot_be_read_gives_way_to_the_one_under_it() {
        let set = |language: &str, text: &str| {
            std::sync::Arc::new(MessageText {
                purpose: TextPurpose::Login,
                channel: Channel::Sms,
                language: language.into(),
                subject: "".into(),
                text: text.into(),
                revision: Revision(1),
            })
        };
        let wording = CustomTemplates {
            default_language: "pt".to_owned(),
            appearance: Default::default(),
            texts: vec![
                set("de", "Code <%TOKEN%>"),
                set("tr", "{from another release}"),
                set("pt", "Codigo {code}"),
            ],
        };
        let said = |channel, language| preview(&wording, TextPurpose::Login, channel, language).unwrap();
        assert_eq!(said(Channel::Sms, "de-AT").text, "Code 123456");
        assert_eq!(
            said(Channel::Sms, "tr").text,
            "Giris kodunuz: 123456. 5 dakika gecerlidir."
        );
        assert_eq!(said(Channel::Sms, "fi").text, "Codigo 123456");
        assert_eq!(said(Channel::Sms, "fi").segments, Some((1, None)));
        assert_eq!(
            said(Channel::Voice, "fi").language,
            "en",
            "nothing is set for this channel"
        );
    }

    #[test]
    fn an_unknown_placeholder_is_named_with_those_that_there_are() {
        let written = WrittenText {
            purpose: TextPurpose::Login,
            channel: Channel::Sms,
            language: "de".to_owned(),
            subject: String::new(),
            text: "{code} {pin}".to_owned(),
        };
        let wrong = check(&written).unwrap_err();
        assert_eq!(
            wrong[0].to_string(),
            "text is invalid: line 1, column 8: unknown placeholder {pin}: \
             use {code}, {code_spoken}, {user}, {application}, {client}, {minutes} or <%TOKEN%>"
        );
    }
}
