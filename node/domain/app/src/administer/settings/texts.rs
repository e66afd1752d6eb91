//! Message texts: the built-in ones, and those that operators set in their place.
//!
//! The adapter defines what a text may contain, as with gateway settings. Languages and lengths are checked here.

use std::sync::Arc;

use quorate_core::change::{RemoveText, SetDefaultLanguage, SetText};
use quorate_core::{
    Actor, Change, Channel, DefaultLanguage, MessageText, Revision, TextPurpose, limits as core_limits,
};
use quorate_message::{FieldError, Message, msg};

use super::GlobalSettings;
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;
use crate::ports::{CustomTemplates, Preview, WrittenText};

/// A text that is in use.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TextInUse {
    pub written: WrittenText,
    /// The revision of a text that an operator has set; `None` for a built-in text.
    pub revision: Option<Revision>,
    /// Warnings about things that are allowed but unwise.
    pub warnings: Vec<FieldError>,
}

impl GlobalSettings {
    /// All texts, by purpose, channel and language: the custom ones, and the built-in ones that they do not replace.
    #[must_use]
    pub fn texts(&self) -> Vec<TextInUse> {
        let state = self.submitter.state();
        let set = state
            .texts()
            .map(|text| self.in_use(WrittenText::from(&**text), Some(text.revision)));
        let built_in = self.notifier.built_in_texts().into_iter();
        let uncovered = built_in.filter(|text| state.text(text.purpose, text.channel, &text.language).is_none());
        let mut texts: Vec<_> = set.chain(uncovered.map(|text| self.in_use(text, None))).collect();
        texts.sort_by(|one, other| key(one).cmp(&key(other)));
        texts
    }

    /// The text for one channel in one language.
    ///
    /// # Errors
    /// [`AdminError::NotFound`] if there is neither a custom nor a built-in text.
    pub fn text(&self, purpose: TextPurpose, channel: Channel, language: &str) -> Result<TextInUse, AdminError> {
        let mut errors = FieldErrors::default();
        let language = errors.check_language("language", language);
        let language = errors.finish_with(language)?;
        let mut texts = self.texts().into_iter();
        let is_meant = |text: &TextInUse| key(text) == (purpose, channel, &*language);
        texts.find(is_meant).ok_or(AdminError::NotFound { what: "text" })
    }

    /// Sets a custom text, which every node uses from now on.
    ///
    /// # Errors
    /// [`AdminError::Invalid`] with all invalid fields; otherwise as for any change.
    pub async fn set_text(
        &self,
        actor: Actor,
        expected: Option<Revision>,
        asked: WrittenText,
    ) -> Result<TextInUse, AdminError> {
        let (asked, _) = self.checked(asked)?;
        // Nodes of release 0.3 do not know this placeholder, and would send their built-in text instead.
        let parts = [("subject", &asked.subject), ("text", &asked.text)];
        if let Some((field, _)) = parts.into_iter().find(|(_, text)| text.contains("{display_name}"))
            && self.submitter.state().level() < quorate_core::Level::FOURTH
        {
            let problem = msg::with_detail(Message::verbatim("{display_name}"), msg::needs_level(4));
            return Err(AdminError::field(field, problem, msg::finalize_upgrade_first()));
        }
        let change = Change::SetText(SetText {
            purpose: asked.purpose,
            channel: asked.channel,
            language: asked.language.as_str().into(),
            expected,
            subject: asked.subject.into(),
            text: asked.text.into(),
        });
        self.submitter.administer(actor, vec![change]).await?;
        self.text(asked.purpose, asked.channel, &asked.language)
    }

    /// Removes a custom text. The built-in text, if there is one, is used again.
    ///
    /// # Errors
    /// [`AdminError::NotFound`] if there is no custom text.
    pub async fn remove_text(
        &self,
        actor: Actor,
        expected: Option<Revision>,
        purpose: TextPurpose,
        channel: Channel,
        language: &str,
    ) -> Result<(), AdminError> {
        let text = self.text(purpose, channel, language)?;
        if text.revision.is_none() {
            let what = "custom text; the built-in one cannot be removed";
            return Err(AdminError::NotFound { what });
        }
        let change = Change::RemoveText(RemoveText {
            purpose,
            channel,
            language: text.written.language.into(),
            expected,
        });
        self.submitter.administer(actor, vec![change]).await
    }

    /// Sets the language for users whose own language has no text.
    ///
    /// # Errors
    /// [`AdminError::Invalid`] if the language has no text for any channel.
    pub async fn set_default_language(
        &self,
        actor: Actor,
        expected: Option<Revision>,
        typed: &str,
    ) -> Result<DefaultLanguage, AdminError> {
        let mut errors = FieldErrors::default();
        let language = errors.check_language("language", typed);
        if let Some(language) = &language {
            let is_written = self.texts().iter().any(|text| *text.written.language == **language);
            if !is_written {
                errors.add("language", msg::has_no_templates(), msg::add_template_first());
            }
        }
        let language = errors.finish_with(language)?;
        let change = Change::SetDefaultLanguage(SetDefaultLanguage { expected, language });
        self.submitter.administer(actor, vec![change]).await?;
        Ok(self.submitter.state().default_language().clone())
    }

    /// Previews the message for a user with this language, with sample values. A draft is treated as if it were set;
    /// the warnings are those of the draft.
    ///
    /// # Errors
    /// [`AdminError::Invalid`] with all invalid fields, or if there would be no message.
    pub fn preview_text(
        &self,
        purpose: TextPurpose,
        channel: Channel,
        language: &str,
        draft: Option<WrittenText>,
    ) -> Result<(Preview, Vec<FieldError>), AdminError> {
        let mut wording = CustomTemplates::of(&self.submitter.state());
        let mut warnings = Vec::new();
        if let Some(draft) = draft {
            let (draft, unwise) = self.checked(draft)?;
            warnings = unwise;
            wording.texts.push(Arc::new(MessageText {
                purpose: draft.purpose,
                channel: draft.channel,
                language: draft.language.into(),
                subject: draft.subject.into(),
                text: draft.text.into(),
                revision: Revision(0),
            }));
        }
        let preview = self.notifier.preview(&wording, purpose, channel, language);
        let preview = preview.map_err(|why| {
            AdminError::field(
                "language",
                msg::has_unusable_template(why),
                msg::use_language_with_templates(),
            )
        })?;
        Ok((preview, warnings))
    }

    /// The text as it will be stored, with warnings.
    fn checked(&self, asked: WrittenText) -> Result<(WrittenText, Vec<FieldError>), AdminError> {
        let mut errors = FieldErrors::default();
        let language = errors.check_language("language", &asked.language);
        let max = core_limits::TEXT_BYTES;
        let hint = msg::use_at_most_utf8_bytes(max);
        errors.require(asked.text.len() <= max, "text", msg::is_too_long(), hint);
        let warnings = self.notifier.check_text(&asked);
        let warnings = warnings.map_err(|wrong| errors.extend(wrong)).ok();
        let (language, warnings) = errors.finish_with(language.zip(warnings))?;
        let language = language.into();
        Ok((WrittenText { language, ..asked }, warnings))
    }

    fn in_use(&self, written: WrittenText, revision: Option<Revision>) -> TextInUse {
        let warnings = self.notifier.check_text(&written).unwrap_or_else(|wrong| wrong);
        TextInUse {
            written,
            revision,
            warnings,
        }
    }
}

fn key(text: &TextInUse) -> (TextPurpose, Channel, &str) {
    (text.written.purpose, text.written.channel, &text.written.language)
}
