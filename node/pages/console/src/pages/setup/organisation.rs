//! What emails and alerts need to know: the organisation, its helpdesk, and the administrator's address.

use quorate_api::{CreateToken, TokenKind};
use quorate_core::{Appearance, Channel, Level};
use quorate_ui::protect::redirect;

use super::{NEXT, Step, machine};
use crate::pages::{appearance, token};
use crate::prelude::*;

pub(super) const PATH: &str = "/setup/organisation";

pub(super) fn is_complete(visit: &Visit) -> bool {
    let state = visit.state();
    let has_helpdesk = state.appearance().helpdesk.is_some() || state.level() < Level::THIRD;
    state.appearance().name.is_some() && has_helpdesk && has_address(visit)
}

fn has_address(visit: &Visit) -> bool {
    let (state, user) = (visit.state(), &visit.session.user);
    user.listed_address(Channel::Email, visit.reader.now_ms).is_some()
        || state
            .tokens_of(user.id)
            .any(|token| token.kind.channel() == Some(Channel::Email))
}

pub(super) async fn show(visit: Visit) -> Outcome {
    visit.show(page(&visit, form(&visit)))
}

/// The checklist also leads here after the setup.
fn page(visit: &Visit, form: Form) -> Page {
    let title = t("Your organisation");
    let page = match machine(&visit.console) {
        Ok(_) => Step::Organisation
            .page(title)
            .part(form)
            .part(Step::Organisation.skip()),
        Err(_) => Page::new(title).under(t("Home"), "/").part(form),
    };
    page.lead(t(
        "Emails show the name and the helpdesk contact, so that users know who sent them.",
    ))
}

fn form(visit: &Visit) -> Form {
    let state = visit.state();
    let name = Field::line("name", t("Organisation name")).initially(state.appearance().name.as_deref());
    let mut fields = vec![name.required().focused()];
    if state.level() >= Level::THIRD {
        fields.push(
            appearance::helpdesk_field()
                .initially(state.appearance().helpdesk.as_deref())
                .required(),
        );
    }
    if !has_address(visit) {
        let hint = t("Important alerts are sent here once an email server is connected.");
        fields.push(
            Field::line("address", t("Your email address"))
                .autocomplete("email")
                .hint(hint)
                .required(),
        );
    }
    Form::new(visit, PATH, t("Continue"), fields)
}

pub(super) async fn save(visit: Visit) -> Outcome {
    match store(&visit).await {
        Ok(()) if machine(&visit.console).is_ok() => Ok(redirect(NEXT)),
        Ok(()) => visit.done("/", t("The organisation’s details were saved.")),
        Err(refused) => visit.show(page(&visit, form(&visit).refused(&refused))),
    }
}

async fn store(visit: &Visit) -> Result<(), Refused> {
    form(visit).read()?;
    if !has_address(visit) {
        // The token stays unverified, so the mailbox does not become a factor of a super admin.
        let address = CreateToken {
            address: Some(visit.form.get("address").to_owned().into()),
            ..token::of_kind(TokenKind::Email)
        };
        visit
            .api(CREATE_TOKEN)
            .at(&visit.session.user.id.to_string())
            .send(&address)
            .await?;
    }
    let appearance = Appearance {
        name: visit.form.filled("name").map(Into::into),
        helpdesk: visit.form.filled("helpdesk").map(Into::into),
        ..Appearance::clone(visit.state().appearance())
    };
    Ok(visit
        .services
        .administrator
        .settings
        .set_appearance(visit.actor(), appearance)
        .await?)
}
