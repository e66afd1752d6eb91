//! The forms on a token's page.

use quorate_api::{AssignToken, FieldProblem, Token, TokenKind, TokenState};
use quorate_core::{CodeKind, Standing};
use quorate_message::msg;
use strum::IntoEnumIterator;

use crate::prelude::*;
use crate::users;

#[derive(Clone, Copy, strum::EnumIter)]
pub(super) enum Task {
    Verify,
    Resync,
    Change,
    Assign,
}

pub(super) fn routes(routes: Routes) -> Routes {
    Task::iter().fold(routes, |routes, task| {
        let (name, permission) = task.row();
        let (path, handler) = (format!("/tokens/{{id}}/{name}"), move |visit| save(visit, task));
        match task {
            Task::Assign | Task::Change => routes.dangerous(&path, permission, handler),
            Task::Verify | Task::Resync => routes.change(&path, permission, handler),
        }
    })
}

async fn save(visit: Visit, task: Task) -> Outcome {
    let token = visit.api_here(SHOW_TOKEN).call().await?;
    match task.send(&visit, &token).await {
        Ok(said) => visit.done(&format!("/tokens/{}", token.id), said),
        Err(refused) => super::show(visit, Some(refused)).await,
    }
}

impl Task {
    fn row(self) -> (&'static str, Permission) {
        match self {
            Self::Verify => ("verify", Permission::VerifyTokens),
            Self::Resync => ("resync", Permission::VerifyTokens),
            Self::Assign => ("assign", Permission::ManageTokens),
            Self::Change => ("change", Permission::ManageTokens),
        }
    }

    pub(super) fn is_offered(self, visit: &Visit, token: &quorate_core::Token) -> bool {
        let kind = token.kind.code_kind();
        let applies = match self {
            Self::Verify => token.standing.waits_for_code() && kind != CodeKind::Push,
            Self::Resync => matches!(kind, CodeKind::Totp | CodeKind::Hotp) && token.standing != Standing::Lost,
            Self::Assign => token.kind.is_device(),
            Self::Change => true,
        };
        applies && users::may(visit, self.row().1, token.user)
    }

    pub(super) fn card(self, form: Form) -> Card {
        let (title, lead) = match self {
            Self::Verify => (
                t("Verify the token"),
                t("The token is not accepted until you enter its first code here."),
            ),
            Self::Resync => (
                t("Resynchronise"),
                t("If the token’s codes are rejected, enter two consecutive codes."),
            ),
            Self::Assign => (t("Assign"), t("Leave the name empty to unassign the token.")),
            Self::Change => (t("Name and validity"), t("The secret is not changed.")),
        };
        Card::new(title).lead(lead).part(form)
    }

    pub(super) fn form(self, visit: &Visit, token: &Token) -> Form {
        let code = |name, label| Field::line(name, label).required();
        let (button, fields) = match self {
            Self::Verify => (t("Verify"), vec![code("code", t("Current code"))]),
            Self::Resync => (
                t("Resynchronise"),
                vec![code("codes[0]", t("First code")), code("codes[1]", t("Next code"))],
            ),
            Self::Assign => (t("Assign"), vec![Field::line("owner", t("New owner’s user name"))]),
            Self::Change => (t("Save"), settings(token)),
        };
        Form::new(visit, format!("/tokens/{}/{}", token.id, self.row().0), button, fields)
    }

    /// Returns what to say about it.
    async fn send(self, visit: &Visit, token: &Token) -> Result<Text, Refused> {
        let (id, typed) = (&token.id, self.form(visit, token).read()?);
        match self {
            Self::Verify => visit.api(VERIFY_TOKEN).at(id).json(&typed).await?,
            Self::Resync => visit.api(RESYNC_TOKEN).at(id).json(&typed).await?,
            Self::Change => visit.api(CHANGE_TOKEN).at(id).on_form_terms().json(&typed).await?,
            Self::Assign => {
                let user = visit.form.filled("owner").map(str::to_owned);
                let call = visit.api(ASSIGN_TOKEN).at(id).on_form_terms();
                call.send(&AssignToken { user }).await.map_err(at_owner)?
            }
        };
        Ok(match self {
            Self::Verify => t("The token was verified. Its next code can be used to log in."),
            Self::Resync => t("The token was resynchronised."),
            Self::Change | Self::Assign => t("The token was saved."),
        })
    }
}

/// The API answers an unknown owner like an unknown address.
pub(super) fn at_owner(mut refused: Refused) -> Refused {
    if refused.kind == ProblemKind::NotFound {
        let unknown = FieldProblem::new("owner", msg::does_not_exist(), None);
        refused.0.errors.push(unknown);
    }
    refused
}

fn settings(token: &Token) -> Vec<Field> {
    let has_fixed_end = matches!(
        (token.kind, token.state),
        (TokenKind::Temporary | TokenKind::Registration, _) | (TokenKind::Push, TokenState::Unverified)
    );
    let mut fields = vec![
        Field::line("name", t("Name or serial number")).if_empty(""),
        Field::moment("valid_from_ms", t("Valid from")).if_empty(0),
    ];
    fields.extend((!has_fixed_end).then(|| Field::moment("expires_ms", t("Valid until")).if_empty(0)));
    fields
}
