//! A new local account.

use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page("/people/new", Permission::ManageUsers, show)
        .dangerous("/people/new", Permission::ManageUsers, create)
}

async fn show(visit: Visit) -> Outcome {
    visit.show(page(form(&visit)))
}

async fn create(visit: Visit) -> Outcome {
    let form = form(&visit);
    let sentence = t("The account was created. Next, add a token.");
    match visit.api(CREATE_USER).form(&form).await {
        Ok(user) => visit.done(&format!("/people/{}", user.id), sentence),
        Err(refused) => visit.show(page(form.refused(&refused))),
    }
}

fn page(form: Form) -> Page {
    Page::new(t("New user"))
        .under(t("Users"), "/people")
        .lead(t("Creates a local account. Directory users appear automatically."))
        .part(form)
}

fn form(visit: &Visit) -> Form {
    let fields = vec![
        Field::line("name", t("User name")).required().focused(),
        Field::line("display_name", t("Display name")),
        Field::secret("password", t("Password")).hint(t("Leave empty if the client checks the password.")),
        crate::users::password_rules(&visit.state(), None),
        super::role_field(visit),
        super::must_change_field(),
    ];
    Form::new(visit, "/people/new", t("Create"), fields)
}
