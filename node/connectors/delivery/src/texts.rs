//! Message texts: one template per language and channel, with fallback.
//!
//! The language of a message is looked up exactly (`de-AT`), then without its region (`de`), then each default language
//! in the same way.
//!
//! Values come from people (such as a user's name) and are cleaned: a line break in a name does not start a new line in
//! the message, and characters that change the writing direction are removed. SMS segments are counted, with a warning
//! if there is more than one.

use std::{borrow::Cow, collections::BTreeMap, sync::Arc};

use quorate_message::{FieldError, msg};
use thiserror::Error;
use zeroize::Zeroizing;

use crate::{
    limits::{CODE_BYTES, SEGMENTS_MAX, SUBJECT_BYTES, TEXT_BYTES, VALUE_CHARS},
    message::Channel,
    problem::Checker,
    segments::{Alphabet, Segments},
    template::Template,
};

/// A message template for one language and channel.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageTemplate {
    /// The language, with or without a region: `tr`, `en-GB`.
    pub language: String,
    /// The channel.
    pub channel: Channel,
    /// The subject of an email; empty for other channels.
    pub subject: String,
    /// The text. For its placeholders see [`Values`].
    pub text: String,
    /// The placeholders that it may contain. If the code is among them, it must contain the code.
    pub placeholders: &'static [&'static str],
}

/// The values for a message. Each field has a placeholder of the same name (`{code}`); `{code_spoken}` is the code with
/// its characters separated, to be read aloud. Missing values are empty, except that a template with a code needs one.
#[derive(Clone, Copy, Default)]
pub struct Values<'a> {
    /// The one-time code.
    pub code: &'a str,
    /// The user name.
    pub user: &'a str,
    /// The user's display name.
    pub display_name: &'a str,
    /// The application that the user logs in to.
    pub application: &'a str,
    /// The RADIUS client where the login takes place.
    pub client: &'a str,
    /// How many minutes the code is valid.
    pub minutes: &'a str,
    /// When something happened, or until when the code is valid.
    pub time: &'a str,
    /// The sign-in methods that a notice is about.
    pub method: &'a str,
    /// Several lines about a login. They are not cleaned.
    pub details: &'a str,
}

/// A rendered message text.
pub struct Rendered {
    /// The language of the template that was used.
    pub language: String,
    /// The subject of an email; otherwise empty.
    pub subject: String,
    /// The text.
    pub text: Zeroizing<String>,
    /// The segments of an SMS; `None` for other channels.
    pub segments: Option<Segments>,
}

/// Why a text cannot be rendered.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum RenderError {
    /// There is no template for this channel.
    #[error("there is no text for {}", .0.name())]
    NoText(Channel),
    /// There is no code to put into the text.
    #[error("the text for {} in {language} needs a code, but there is none", .channel.name())]
    NoCode {
        /// The channel of the template.
        channel: Channel,
        /// The language of the template.
        language: String,
    },
    /// The code is too long, or the text is too long with its values.
    #[error("the text for {} in {language} is too long", .channel.name())]
    TooLong {
        /// The channel of the template.
        channel: Channel,
        /// The language of the template.
        language: String,
    },
}

/// The templates of all languages and channels, validated.
#[derive(Debug, Clone)]
pub struct Texts {
    /// Fallback for languages without a template, in this order.
    defaults: Vec<String>,
    by_language: BTreeMap<(Channel, String), Arc<Text>>,
}

#[derive(Debug)]
struct Text {
    subject: Template,
    text: Template,
}

/// Sample values for previews, and for counting segments before there is a message.
pub const SAMPLE: Values<'static> = Values {
    code: "123456",
    user: "firstname.lastname",
    display_name: "Firstname Lastname",
    application: "VPN",
    client: "vpn-1",
    minutes: "5",
    time: "2030-01-31 12:00 UTC",
    method: "Passkey",
    details: "",
};

/// The placeholders of a message with a code.
pub const PLACEHOLDERS: [&str; 6] = ["code", "code_spoken", "user", "application", "client", "minutes"];

/// The placeholders for the code.
const CODES: [&str; 2] = ["code", "code_spoken"];

impl MessageTemplate {
    /// Checks subject and text. Returns warnings about what is allowed but unwise, such as an SMS of more than one
    /// segment, with the character that causes it.
    ///
    /// # Errors
    ///
    /// All invalid fields.
    pub fn check(&self) -> Result<Vec<FieldError>, Vec<FieldError>> {
        self.compile().map(|(_, warnings)| warnings)
    }

    fn compile(&self) -> Result<(Text, Vec<FieldError>), Vec<FieldError>> {
        let mut checker = Checker::default();
        let text = self.compile_into(&mut checker);
        Ok((text, checker.into_result()?))
    }

    fn compile_into(&self, checker: &mut Checker) -> Text {
        match self.channel {
            Channel::Email => checker.line("subject", &self.subject, SUBJECT_BYTES, false),
            Channel::Sms | Channel::Voice => {
                checker.require(self.subject.is_empty(), "subject", msg::is_only_for_email())
            }
        }
        let mut parse = |field: &str, text: &str| {
            Template::parse(text, |name| self.placeholders.contains(&name)).map_err(|error| {
                checker.wrong(field, msg::is_invalid_because(error));
            })
        };
        let subject = parse("subject", &self.subject).unwrap_or_default();
        let Ok(text) = parse("text", &self.text) else {
            let text = Template::default();
            return Text { subject, text };
        };
        if self.text.trim().is_empty() {
            checker.wrong("text", msg::is_empty());
        } else if self.placeholders.contains(&"code") && !has_code(&text) {
            checker.wrong("text", msg::has_no_code("{code}, {code_spoken}"));
        }
        match self.channel {
            Channel::Sms => check_segments(&text, checker),
            Channel::Voice if text.names().any(|name| name == "code") => {
                checker.warn("text", msg::reads_code_as_number("{code_spoken}"));
            }
            Channel::Voice | Channel::Email => {}
        }
        Text { subject, text }
    }
}

fn has_code(text: &Template) -> bool {
    text.names().any(|name| CODES.contains(&name))
}

/// Also counts with the longest names: a text that fits for some users only would leave the others without a code.
fn check_segments(text: &Template, checker: &mut Checker) {
    let of = |values: Values<'_>| Segments::of(&text.render(|name| values.of(name), append));
    let long = "Ж".repeat(VALUE_CHARS);
    let longest = Values {
        code: "12345678",
        user: &long,
        application: &long,
        client: &long,
        minutes: "60",
        ..SAMPLE
    };
    let (usual, most) = (of(SAMPLE), of(longest).count);
    if usual.count <= SEGMENTS_MAX {
        let problem = msg::may_need_too_many_sms(most, SEGMENTS_MAX);
        checker.require(most <= SEGMENTS_MAX, "text", problem);
    }
    warn_of_segments(usual, checker);
}

fn warn_of_segments(segments: Segments, checker: &mut Checker) {
    let count = segments.count;
    if count > SEGMENTS_MAX {
        checker.wrong("text", msg::needs_too_many_sms(count, SEGMENTS_MAX));
    }
    if count <= 1 {
        return;
    }
    let warning = match (segments.alphabet, segments.odd_one) {
        (Alphabet::Ucs2, Some(odd_one)) => msg::needs_several_unicode_sms(count, format!("{odd_one:?}")),
        _ => msg::needs_several_sms(count),
    };
    checker.warn("text", warning);
}

impl<'a> Values<'a> {
    fn of(&self, name: &str) -> Option<Cow<'a, str>> {
        let person = |value: &'a str| Some(clean(value));
        match name {
            "code" => Some(Cow::from(self.code)),
            "code_spoken" => Some(Cow::from(spoken(self.code))),
            "user" => person(self.user),
            "display_name" => person(self.display_name),
            "application" => person(self.application),
            "client" => person(self.client),
            "minutes" => person(self.minutes),
            "time" => person(self.time),
            "method" => person(self.method),
            "details" => Some(Cow::from(self.details)),
            _ => None,
        }
    }
}

impl Texts {
    /// Creates an empty set. `default_language` is the fallback for languages without a template.
    #[must_use]
    pub fn new(default_language: &str) -> Self {
        Self {
            defaults: vec![language_tag(default_language)],
            by_language: BTreeMap::new(),
        }
    }

    /// Adds a template, or replaces the one for the same language and channel.
    ///
    /// # Errors
    ///
    /// All invalid fields; nothing is changed then.
    pub fn put(&mut self, template: &MessageTemplate) -> Result<(), Vec<FieldError>> {
        let (text, _) = template.compile()?;
        let key = (template.channel, language_tag(&template.language));
        self.by_language.insert(key, Arc::new(text));
        Ok(())
    }

    /// Puts `language` before the existing default languages.
    pub fn prefer(&mut self, language: &str) {
        self.defaults.insert(0, language_tag(language));
    }

    /// Renders the message for `channel` in `language` or the nearest language available.
    ///
    /// # Errors
    ///
    /// There is no template for the channel, no code, or the text is too long.
    pub fn render(&self, channel: Channel, language: &str, values: &Values<'_>) -> Result<Rendered, RenderError> {
        let (language, template) = self.find(channel, language).ok_or(RenderError::NoText(channel))?;
        if values.code.is_empty() && has_code(&template.text) {
            let language = language.to_owned();
            return Err(RenderError::NoCode { channel, language });
        }
        let text = template.text.render(|name| values.of(name), append);
        let subject = template.subject.render(|name| values.of(name), append);
        let segments = (channel == Channel::Sms).then(|| Segments::of(&text));
        let too_long = text.len() > TEXT_BYTES
            || values.code.len() > CODE_BYTES
            || segments.is_some_and(|segments| segments.count > SEGMENTS_MAX);
        if too_long {
            let language = language.to_owned();
            return Err(RenderError::TooLong { channel, language });
        }
        Ok(Rendered {
            language: language.to_owned(),
            subject: subject[..subject.floor_char_boundary(SUBJECT_BYTES)].to_owned(),
            text,
            segments,
        })
    }

    /// The language that [`Texts::render`] would use.
    #[must_use]
    pub fn language_for(&self, channel: Channel, language: &str) -> Option<&str> {
        self.find(channel, language).map(|(found, _)| found)
    }

    /// Looks for `zh-hant-tw`, then `zh-hant`, then `zh`, then the defaults.
    fn find(&self, channel: Channel, language: &str) -> Option<(&str, &Text)> {
        let shorter = |tag: &String| tag.rfind('-').map(|end| tag[..end].to_owned());
        let asked = std::iter::once(language_tag(language)).chain(self.defaults.iter().cloned());
        let mut wanted = asked.flat_map(|tag| std::iter::successors(Some(tag), shorter));
        wanted.find_map(|language| {
            let ((_, found), text) = self.by_language.get_key_value(&(channel, language))?;
            Some((found.as_str(), text.as_ref()))
        })
    }
}

fn append(value: &str, into: &mut String) {
    into.push_str(value);
}

/// A value on one line, of bounded length, without characters that change the writing direction.
fn clean(value: &str) -> Cow<'_, str> {
    let turns = |character: char| {
        matches!(
            character,
            '\u{200E}' | '\u{200F}' | '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}'
        )
    };
    let breaks = |character: char| character.is_control() || matches!(character, '\u{2028}' | '\u{2029}');
    let kept = value.chars().filter(|character| !turns(*character));
    kept.map(|character| if breaks(character) { ' ' } else { character })
        .take(VALUE_CHARS)
        .collect::<String>()
        .into()
}

/// `4, 9, 2`: voices read the characters one by one, with a pause.
pub(crate) fn spoken(code: &str) -> String {
    let characters = code.chars().filter(|character| character.is_alphanumeric());
    Vec::from_iter(characters.map(String::from)).join(", ")
}

/// The normalised language tag, for comparison. Of several languages, as directories store them (RFC 2798 section 2.7:
/// `de-AT, en;q=0.8`), the first is used.
fn language_tag(language: &str) -> String {
    let first = language.split([',', ';']).next().unwrap_or_default();
    first.trim().replace('_', "-").to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn template(language: &str, channel: Channel, subject: &str, text: &str) -> MessageTemplate {
        MessageTemplate {
            language: language.to_owned(),
            channel,
            subject: subject.to_owned(),
            text: text.to_owned(),
            placeholders: &PLACEHOLDERS,
        }
    }

    fn three_languages() -> Texts {
        let mut texts = Texts::new("en");
        let english = "{application}: your code is {code}, good for {minutes} minutes.";
        for one in [
            template("en", Channel::Sms, "", english),
            template("tr", Channel::Sms, "", "Kodunuz <%TOKEN%>"),
            template("de-AT", Channel::Sms, "", "Servus {user}: {code}"),
            template("de", Channel::Sms, "", "Hallo {user}: {code}"),
            template(
                "en",
                Channel::Email,
                "Code for {user}",
                "{code}\n\nasked for by {client}",
            ),
            template("en", Channel::Voice, "", "Your code is {code_spoken}."),
        ] {
            texts.put(&one).unwrap();
        }
        texts
    }

    const VALUES: Values<'static> = Values {
        user: "alice",
        ..SAMPLE
    };

    fn sms(texts: &Texts, language: &str, user: &str) -> String {
        let rendered = texts.render(Channel::Sms, language, &Values { user, ..VALUES });
        rendered.unwrap().text.to_string()
    }

    #[test]
    fn the_nearest_language_is_taken() {
        let texts = three_languages();
        for (language, wanted) in [
            ("tr", "Kodunuz 123456"),
            ("tr-TR", "Kodunuz 123456"),
            ("TR_tr", "Kodunuz 123456"),
            ("de-AT", "Servus alice: 123456"),
            ("de-AT-1996", "Servus alice: 123456"),
            ("de-CH", "Hallo alice: 123456"),
            ("de, en;q=0.8", "Hallo alice: 123456"),
            ("fr", "VPN: your code is 123456, good for 5 minutes."),
            ("", "VPN: your code is 123456, good for 5 minutes."),
            ("en-GB", "VPN: your code is 123456, good for 5 minutes."),
        ] {
            assert_eq!(sms(&texts, language, "alice"), wanted, "{language}");
        }
        let mail = texts.render(Channel::Email, "tr", &VALUES).unwrap();
        assert_eq!(
            (mail.subject.as_str(), mail.language.as_str()),
            ("Code for alice", "en")
        );
        let call = texts.render(Channel::Voice, "tr", &VALUES).unwrap();
        assert_eq!(call.text.as_str(), "Your code is 1, 2, 3, 4, 5, 6.");
    }

    #[test]
    fn without_a_code_there_is_no_message() {
        let texts = three_languages();
        let without = Values { code: "", ..VALUES };
        for channel in [Channel::Sms, Channel::Voice, Channel::Email] {
            let error = texts.render(channel, "en", &without).err().unwrap();
            assert!(matches!(error, RenderError::NoCode { .. }), "{error}");
        }
        let error = Texts::new("en").render(Channel::Sms, "en", &VALUES).err().unwrap();
        assert_eq!(error, RenderError::NoText(Channel::Sms));
        let huge = "1".repeat(CODE_BYTES + 1);
        let error = texts
            .render(Channel::Email, "en", &Values { code: &huge, ..VALUES })
            .err()
            .unwrap();
        assert_eq!(error.to_string(), "the text for email in en is too long");
    }

    #[test]
    fn a_name_cannot_write_its_own_lines() {
        let user = "eve\r\nYour account is closed,\u{202E} call +1…";
        let cleaned = "Hallo eve  Your account is closed, call +1…: 123456";
        assert_eq!(sms(&three_languages(), "de", user), cleaned);
        let long = sms(&three_languages(), "de", &"x".repeat(1000));
        assert_eq!(long.chars().count(), "Hallo : 123456".len() + VALUE_CHARS);
    }

    #[test]
    fn templates_are_replaced_and_preferred_languages_come_first() {
        let mut texts = three_languages();
        texts.put(&template("DE", Channel::Sms, "", "Code {code}")).unwrap();
        texts.prefer("de_CH");
        let said = |language: &str, channel| {
            let rendered = texts.render(channel, language, &VALUES).unwrap();
            (rendered.language, rendered.text.to_string())
        };
        let german = ("de".to_owned(), "Code 123456".to_owned());
        assert_eq!(said("de-CH", Channel::Sms), german);
        assert_eq!(said("fr", Channel::Sms), german);
        assert_eq!(
            said("fr", Channel::Voice).0,
            "en",
            "fallback if the preferred language has no text"
        );
        let before = texts.clone();
        texts.put(&template("de", Channel::Sms, "", "{pin}")).unwrap_err();
        assert_eq!(sms(&texts, "de", "alice"), sms(&before, "de", "alice"));
    }

    #[test]
    fn what_is_wrong_is_named() {
        for (template, wanted) in [
            (
                template("tr", Channel::Sms, "about", "{code} {pin}"),
                &[
                    "subject is allowed only for email",
                    "text is invalid: line 1, column 8: unknown placeholder {pin}",
                ][..],
            ),
            (template("tr", Channel::Sms, "", " "), &["text is empty"]),
            (
                template("en", Channel::Email, "two\nlines", "x"),
                &[
                    "subject contains a control character, such as a line break",
                    "text does not contain the code: add {code}, {code_spoken} or <%TOKEN%>",
                ],
            ),
            (template("en", Channel::Email, "", "<%TOKEN%>"), &["subject is empty"]),
            (
                template("en", Channel::Sms, "", &format!("{{code}}{}", "x".repeat(2000))),
                &["text needs 14 messages; the limit is 10"],
            ),
            (
                template("en", Channel::Sms, "", &format!("{{code}} {{user}}{}", "x".repeat(600))),
                &["text needs 11 messages with the longest names; the limit is 10"],
            ),
        ] {
            let problems: Vec<String> = template.check().unwrap_err().iter().map(ToString::to_string).collect();
            assert_eq!(problems, wanted);
        }
    }

    #[test]
    fn costly_or_misheard_texts_cause_warnings() {
        let long = "Güvenlik kodunuz: {code}. Bu kodu kimseyle paylaşmayın, {minutes} dakika geçerlidir. {application}";
        for (template, wanted) in [
            (
                template("tr", Channel::Sms, "", long),
                &[
                    "text needs 2 messages, each charged separately: 'ş' is not in the GSM alphabet, so only 70 characters fit into a message",
                ][..],
            ),
            (
                template("tr", Channel::Voice, "", "{code}"),
                &["text reads the code aloud as one number: use {code_spoken} to have it read digit by digit"],
            ),
            (template("tr", Channel::Sms, "", "{code}"), &[]),
            (template("tr", Channel::Voice, "", "{code_spoken}"), &[]),
        ] {
            let warnings: Vec<String> = template.check().unwrap().iter().map(ToString::to_string).collect();
            assert_eq!(warnings, wanted);
        }
    }

    proptest! {
        #[test]
        fn nothing_makes_it_panic(language in "\\PC{0,40}", text in "\\PC*", user in any::<String>()) {
            let texts = three_languages();
            let _ = texts.render(Channel::Sms, &language, &Values { user: &user, ..VALUES });
            let _ = template(&language, Channel::Email, &text, &text).check();
            let _ = template(&language, Channel::Sms, "", &text).check();
        }
    }
}
