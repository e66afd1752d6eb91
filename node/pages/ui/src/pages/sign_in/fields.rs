//! The fields of a form, handed out in the order in which the login asks for them.

use std::collections::VecDeque;

use quorate_core::login::ChallengeKind;

use crate::prelude::Values;

/// What the user has entered and the login has not been given yet.
pub(super) struct Fields<'a> {
    /// The first field, or the user's choice.
    typed: &'a str,
    /// Whether that is the password.
    begins_with_password: bool,
    password: Option<&'a str>,
    codes: VecDeque<&'a str>,
}

impl<'a> Fields<'a> {
    pub(super) fn of(form: &'a Values, typed: &'a str, begins_with_password: bool) -> Self {
        let password = form.has("password").then(|| form.get("password"));
        Self {
            typed,
            begins_with_password: begins_with_password && password.is_none() && !form.has("choice"),
            password: password.filter(|_| !form.has("choice")),
            codes: form.all("second_code").take(1).collect(),
        }
    }

    /// The first entry of a login that takes this many codes before the password, if that is known.
    pub(super) fn take_first(&mut self, codes_before_password: Option<usize>) -> &'a str {
        match (codes_before_password, self.password) {
            (Some(0), Some(password)) => {
                self.password = None;
                self.codes.push_front(self.typed);
                self.codes.retain(|code| !code.is_empty());
                password
            }
            // An empty code is asked for again after the password.
            (Some(codes @ 1..), None) if self.begins_with_password => {
                self.password = Some(self.typed);
                self.codes.resize(codes - 1, "");
                ""
            }
            _ => self.typed,
        }
    }

    /// The field that answers a challenge, if the form has one.
    pub(super) fn take(&mut self, asks: &ChallengeKind) -> Option<&'a str> {
        match asks {
            ChallengeKind::Password => self.password.take(),
            // What was typed beforehand cannot be the code of a message that has only now been sent.
            ChallengeKind::Code(asked) if asked.sent_to.is_none() || asked.is_advance => self.codes.pop_front(),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_field_answers_its_own_question_in_either_order() {
        let (code, password) = (ChallengeKind::default(), ChallengeKind::Password);
        let code_first = Values::default().with("password", "secret");
        let mut fields = Fields::of(&code_first, "123456", false);
        assert_eq!(
            (fields.take_first(Some(0)), fields.take(&code)),
            ("secret", Some("123456"))
        );
        assert_eq!(fields.take(&password), None);
        let mut fields = Fields::of(&code_first, "123456", false);
        assert_eq!(
            (fields.take_first(Some(1)), fields.take(&password)),
            ("123456", Some("secret"))
        );

        let password_first = Values::default();
        let mut fields = Fields::of(&password_first, "secret", true);
        assert_eq!(
            (fields.take_first(Some(1)), fields.take(&password)),
            ("", Some("secret"))
        );
        assert_eq!(fields.take(&code), None);
    }
}
