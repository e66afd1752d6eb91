//! What each stage looks like.

use quorate_agent_api::{Challenge, Choice, Method};
use zeroize::Zeroizing;

use super::{Logon, Stage};
use crate::{Field, MAX_LINKS, Screen, Text};

pub(super) enum Link {
    Method(Choice),
    SetUpOffline,
    Retry,
    Skip,
    Back,
}

impl Logon {
    /// What to show now.
    pub fn screen(&self) -> Screen {
        let fields = self.fields();
        let qr = match &self.stage {
            Stage::OfflineSetup(approval, offer) => offer
                .seed
                .qr(&self.agent.settings.computer, &approval.attempt.account.user),
            _ => None,
        };
        Screen {
            error: self.error.clone(),
            message: Zeroizing::new(self.message()),
            focus: fields
                .iter()
                .find(|field| self.value(**field).is_empty())
                .or(fields.last())
                .copied(),
            fields,
            links: self.links().iter().map(|link| self.label(link)).collect(),
            qr,
            waiting: self.is_waiting(),
            auto_submit: matches!(self.stage, Stage::Passed(_) | Stage::Approved(_)),
        }
    }

    fn fields(&self) -> Vec<Field> {
        match &self.stage {
            Stage::Start | Stage::Passed(_) | Stage::Submitted(_) | Stage::Changing(..) => {
                vec![Field::User, Field::Password]
            }
            Stage::Challenge(_, conversation) if conversation.challenge.state.is_empty() => vec![],
            Stage::Challenge(..) | Stage::OfflineCode(..) | Stage::OfflineSetup(..) => vec![Field::Code],
            Stage::NewPassword(_) => vec![Field::NewPassword, Field::ConfirmPassword],
            Stage::Failed(_) | Stage::Approved(_) => vec![],
        }
    }

    fn message(&self) -> String {
        let language = self.context.language;
        match &self.stage {
            Stage::Challenge(_, conversation) => self.prompt(&conversation.challenge),
            Stage::OfflineCode(_, left) => Text::EnterOfflineCode.with(language, &left.to_string()),
            Stage::OfflineSetup(_, offer) => Text::ScanCode.with(language, &offer.seed.base32()),
            Stage::NewPassword(_) => Text::PasswordExpired.get(language).to_owned(),
            _ => String::new(),
        }
    }

    fn prompt(&self, challenge: &Challenge) -> String {
        let instruction = match &challenge.number {
            Some(number) => (Text::EnterNumber, number.as_str()),
            None if challenge.waits => (Text::Waiting, ""),
            None if !challenge.takes_code && !challenge.choices.is_empty() => (Text::ChooseMethod, ""),
            None if challenge.has_pin => (Text::EnterPinAndCode, ""),
            None => (Text::EnterCode, ""),
        };
        let sent = challenge.sent_to.as_deref().map(|address| (Text::SentTo, address));
        let sentences = sent.into_iter().chain([instruction]);
        Vec::from_iter(sentences.map(|(text, value)| text.with(self.context.language, value))).join(" ")
    }

    pub(super) fn links(&self) -> Vec<Link> {
        match &self.stage {
            Stage::Challenge(attempt, conversation) => {
                let methods = conversation.challenge.choices.iter().cloned().map(Link::Method);
                let setup = (conversation.was_offered_setup && !attempt.wants_setup).then_some(Link::SetUpOffline);
                methods.chain(setup).take(MAX_LINKS - 1).chain([Link::Back]).collect()
            }
            Stage::Failed(_) => vec![Link::Retry, Link::Back],
            Stage::OfflineSetup(..) => vec![Link::Skip],
            Stage::OfflineCode(..) | Stage::NewPassword(_) => vec![Link::Back],
            _ => vec![],
        }
    }

    fn label(&self, link: &Link) -> String {
        let (text, hint) = match link {
            Link::Method(choice) => (method_text(choice.method), choice.hint.as_str()),
            Link::SetUpOffline => (Text::SetUpOffline, ""),
            Link::Retry => (Text::Retry, ""),
            Link::Skip => (Text::Skip, ""),
            Link::Back => (Text::Back, ""),
        };
        let label = text.get(self.context.language);
        if hint.is_empty() {
            label.to_owned()
        } else {
            format!("{label} ({hint})")
        }
    }
}

fn method_text(method: Method) -> Text {
    match method {
        Method::Push => Text::UsePush,
        Method::Sms => Text::UseSms,
        Method::Email => Text::UseEmail,
        Method::Voice => Text::UseVoice,
        Method::Other => Text::UseOther,
    }
}
