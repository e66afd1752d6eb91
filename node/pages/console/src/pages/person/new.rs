//! A new local account.

use quorate_api::SendEnrolmentLink;

use crate::groups;
use crate::prelude::*;
use crate::scopes;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page("/people/new", Permission::ManageUsers, show)
        .dangerous("/people/new", Permission::ManageUsers, create)
}

async fn show(visit: Visit) -> Outcome {
    visit.show(page(form(&visit).await))
}

async fn create(visit: Visit) -> Outcome {
    let form = form(&visit).await;
    let sentence = t("The account was created. Next, add a token.");
    let created = async {
        let mut request = form.read()?;
        scopes::complete(&mut request, false);
        let is_filled = |name: &str| !visit.form.get(name).is_empty();
        request["chooses_password"] = (is_filled("email") && !is_filled("password")).into();
        visit.api(CREATE_USER).json(&request).await
    };
    match created.await {
        Ok(user) if user.chooses_password => invite(&visit, &user.id).await,
        Ok(user) => visit.done(&format!("/people/{}", user.id), sentence),
        Err(refused) => visit.show(page(form.refused(&refused))),
    }
}

/// If that fails, the user's page says what is missing, and offers to try again.
async fn invite(visit: &Visit, user: &str) -> Outcome {
    let call = visit.api(SEND_ENROLMENT_LINK).at(user);
    let sentence = match call.send(&SendEnrolmentLink::default()).await {
        Ok(sent) => {
            t("The account was created, and an invitation was sent to {address}.").with("address", &sent.mailed_to)
        }
        Err(_) => t("The account was created, but the invitation could not be sent."),
    };
    visit.done(&format!("/people/{user}"), sentence)
}

fn page(form: Form) -> Page {
    Page::new(t("New user"))
        .under(t("Users"), "/people")
        .lead(t("Creates a local account. Directory users appear automatically."))
        .part(form)
}

async fn form(visit: &Visit) -> Form {
    let mut fields = vec![
        Field::line("name", t("User name")).required().focused(),
        Field::line("display_name", t("Display name")),
        Field::line("email", t("Email address")).hint(t(
            "If you leave the password empty, the user gets an invitation and chooses one.",
        )),
        Field::secret("password", t("Password")).hint(t(
            "Leave this and the email address empty if the client checks the password.",
        )),
        crate::users::password_rules(&visit.state(), None),
        groups::several("groups", t("Groups")),
        super::end::field(),
    ];
    fields.extend(
        visit
            .may(Permission::AssignRoles)
            .then(|| super::role_field(visit, None)),
    );
    fields.extend(scopes::field(visit));
    fields.push(super::must_change_field());
    let mut form = Form::new(visit, "/people/new", t("Create"), fields);
    form.offer(groups::PATH, &groups::known(visit).await, &[]);
    form
}
