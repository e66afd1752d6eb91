//! Changes to the texts of messages. A text replaces the built-in one for its language and channel until it is removed.
//! Only the adapter knows the built-in texts and which placeholders a text may contain.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms, expect},
    limits, names,
    stored::{
        event::AdminEvent,
        permissions::Permission,
        records::{Channel, DefaultLanguage, MessageText, TextPurpose},
        state::State,
    },
    values::{
        ids::Revision,
        level::Level,
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Sets a text, whether or not there was one before; see [`MessageText`].
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetText {
    /// The channel of these messages.
    #[n(0)]
    pub channel: Channel,
    /// The language, as [`names::language`] writes it.
    #[n(1)]
    pub language: Box<str>,
    /// The expected revision of the previous text; 0 if there must be none.
    #[n(2)]
    pub expected: Option<Revision>,
    /// The subject of an email; empty for the other channels.
    #[n(3)]
    pub subject: Box<str>,
    #[n(4)]
    pub text: Box<str>,
    /// Which messages use it.
    #[cbor(n(5), skip_if = "TextPurpose::is_login")]
    pub purpose: TextPurpose,
}

/// Restores the built-in text, if there is one.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RemoveText {
    /// The channel of these messages.
    #[n(0)]
    pub channel: Channel,
    #[n(1)]
    pub language: Box<str>,
    /// The expected revision; none accepts any.
    #[n(2)]
    pub expected: Option<Revision>,
    /// Which messages use it.
    #[cbor(n(3), skip_if = "TextPurpose::is_login")]
    pub purpose: TextPurpose,
}

/// Sets the language for users whose own language has no text.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetDefaultLanguage {
    /// The expected revision; none accepts any.
    #[n(0)]
    pub expected: Option<Revision>,
    /// The language, as [`names::language`] writes it.
    #[n(1)]
    pub language: Box<str>,
}

impl Decide for SetText {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetText, Permission::ManageGateways)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        require(names::is_language(&self.language), Field::Language)?;
        require(self.purpose.uses(self.channel), Field::Text)?;
        let fits = |text: &str, bytes_max: usize| (1..=bytes_max).contains(&text.len());
        let has_its_subject = match self.channel {
            Channel::Email => fits(&self.subject, limits::SUBJECT_BYTES),
            Channel::Sms | Channel::Voice => self.subject.is_empty(),
        };
        require(has_its_subject, Field::Subject)?;
        require(fits(&self.text, limits::TEXT_BYTES), Field::Text)?;
        let former = state.text(self.purpose, self.channel, &self.language);
        expect(former.map_or(Revision(0), |former| former.revision), self.expected)?;
        Refusal::LimitReached.unless(former.is_some() || state.texts().count() < limits::TEXTS)?;
        let text = MessageText {
            channel: self.channel,
            language: self.language.clone(),
            subject: self.subject.clone(),
            text: self.text.clone(),
            revision,
            purpose: self.purpose,
        };
        let name = name(&text);
        Ok(Effect::admin(Object::Texts, &name, AdminEvent::TextSaved(text.into())))
    }

    fn required_level(&self) -> Level {
        self.purpose.required_level()
    }
}

impl Decide for RemoveText {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::RemoveText, Permission::ManageGateways)
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let text = state
            .text(self.purpose, self.channel, &self.language)
            .ok_or(Refusal::NotFound)?;
        expect(text.revision, self.expected)?;
        let removed = AdminEvent::TextRemoved(text.clone());
        Ok(Effect::admin(Object::Texts, &name(text), removed))
    }

    fn required_level(&self) -> Level {
        self.purpose.required_level()
    }
}

impl Decide for SetDefaultLanguage {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetDefaultLanguage, Permission::ManageGateways)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        expect(state.default_language().revision, self.expected)?;
        require(names::is_language(&self.language), Field::Language)?;
        let (name, language) = (format!("default language {}", self.language), self.language.clone());
        let event = AdminEvent::DefaultLanguageSet(DefaultLanguage { language, revision });
        Ok(Effect::admin(Object::Texts, &name, event))
    }
}

fn name(text: &MessageText) -> String {
    format!("{} {}", text.purpose.name_on(text.channel), text.language)
}
