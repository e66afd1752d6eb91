//! Changing an account: one form for each request of the API.

use quorate_core::User;
use quorate_ui::words;
use serde::Serialize;
use serde_json::{Value, json};
use strum::IntoEnumIterator;

use super::{must_change_field, role_field};
use crate::prelude::*;
use crate::users::{address, may, of_path, page_under};
use crate::{groups, languages, scopes};

#[derive(Clone, Copy, PartialEq, strum::EnumIter)]
enum Section {
    Details,
    Access,
    Password,
    Pin,
}

pub(super) fn routes(routes: Routes) -> Routes {
    let routes = Section::iter().fold(routes, |routes, section| {
        let (name, permission, _) = section.row();
        let path = format!("/people/{{id}}/edit/{name}");
        routes.dangerous(&path, permission, move |visit| save(visit, section))
    });
    let remove = |section| move |visit| remove(visit, section);
    let (password, pin) = (remove(Section::Password), remove(Section::Pin));
    routes
        .page("/people/{id}/edit", Permission::ManageUsers, |visit| show(visit, None))
        .dangerous("/people/{id}/edit/no-password", Permission::ManageUsers, password)
        .dangerous("/people/{id}/edit/no-pin", Permission::ManageTokens, pin)
}

async fn show(visit: Visit, refused: Option<Refused>) -> Outcome {
    let (user, current) = (of_path(&visit)?, current(&visit).await?);
    if !may(&visit, Permission::ManageUsers, user.id) {
        return Err(ProblemKind::Forbidden.into());
    }
    let known_groups = groups::known(&visit).await;
    let sections = Section::iter().filter(|section| visit.may(section.row().1));
    let cards = sections.filter_map(|section| {
        let mut form = section.form(&visit, &user);
        form.offer(groups::PATH, &known_groups, &[]);
        let form = match &refused {
            None => form.showing(&current),
            Some(refused) if form.was_sent() => form.refused_beside(refused, &current),
            // What was refused stands alone, where it cannot be overlooked.
            Some(_) => return None,
        };
        let removal = Html::all(section.removal(&user));
        Some(Card::new(section.row().2).action(removal).part(form))
    });
    let warning = t("{name} and all their tokens will be deleted. This cannot be undone.");
    let delete = Action::new(t("Delete"), format!("/people/{}/delete", user.id))
        .class("danger")
        .with("revision", user.revision.0)
        .confirmed(warning.with("name", words::person(&user)));
    let page = page_under(&user, t("Edit the account")).action(delete);
    visit.show(page.part(Html::all(cards)))
}

async fn save(visit: Visit, section: Section) -> Outcome {
    let (user, current) = (of_path(&visit)?, current(&visit).await?);
    let sent = match section.form(&visit, &user).read() {
        Ok(typed) if section == Section::Password => section.send(&visit, &typed).await,
        Ok(typed) => match changed(typed, &current) {
            Some(changed) => section.send(&visit, &changed).await,
            None => Ok(()),
        },
        Err(refused) => Err(refused),
    };
    match sent {
        Ok(()) => visit.done(&address(user.id), t("The account was saved.")),
        Err(refused) => show(visit, Some(refused)).await,
    }
}

async fn remove(visit: Visit, section: Section) -> Outcome {
    section.send(&visit, &json!({})).await?;
    super::back(&visit, t("The account was saved."))
}

/// The field that shows the attributes as a table.
const ATTRIBUTE_ROWS: &str = "attribute_rows";

/// What the forms show.
#[derive(Serialize)]
struct Account {
    #[serde(flatten)]
    user: quorate_api::User,
    /// From the user's directory; the API does not show them.
    mail: Option<Box<str>>,
    mobile: Option<Box<str>>,
    attribute_rows: Vec<Value>,
}

async fn current(visit: &Visit) -> Result<Account, Refused> {
    let user = visit.api_here(SHOW_USER).call().await?;
    let stored = of_path(visit)?;
    let origin = stored.origin.as_ref();
    let (mail, mobile) = origin.map(|it| (it.mail.clone(), it.mobile.clone())).unzip();
    let pairs = user
        .attributes
        .iter()
        .flat_map(|(name, values)| values.iter().map(move |value| (name, value)));
    let attribute_rows = pairs
        .map(|(name, value)| json!({"name": name, "value": value}))
        .collect();
    Ok(Account {
        user,
        mail,
        mobile,
        attribute_rows,
    })
}

/// Only what differs is sent: a higher role then brings its default of two factors, and a directory is not written to
/// for nothing.
fn changed(mut typed: Value, current: &Account) -> Option<Value> {
    scopes::complete(
        &mut typed,
        current.user.scopes.as_ref().is_some_and(|it| !it.is_empty()),
    );
    let (fields, shown) = (typed.as_object_mut()?, json!(current));
    fields.retain(|name, value| shown[name] != *value);
    // Removing an end date needs cluster level 5, even if there is none.
    if current.user.ends_ms.is_none() && fields.get("ends_ms") == Some(&json!(0)) {
        fields.remove("ends_ms");
    }
    if let Some(rows) = fields.remove(ATTRIBUTE_ROWS) {
        fields.insert("attributes".to_owned(), attributes(&rows, current));
    }
    (!fields.is_empty()).then_some(typed)
}

impl Section {
    /// The end of its address, what it needs, and its title.
    fn row(self) -> (&'static str, Permission, Text) {
        match self {
            Self::Details => ("details", Permission::ManageUsers, t("Details")),
            Self::Access => ("access", Permission::AssignRoles, t("Role and exceptions")),
            Self::Password => ("password", Permission::ManageUsers, t("Password")),
            Self::Pin => ("pin", Permission::ManageTokens, "PIN".text()),
        }
    }

    fn form(self, visit: &Visit, user: &User) -> Form {
        let (button, fields) = match self {
            Self::Details => (t("Save"), details(visit, user)),
            Self::Access => (t("Save"), access(visit, user)),
            Self::Password => {
                let password = Field::secret("password", t("New password")).required();
                let rules = crate::users::password_rules(&visit.state(), Some(user));
                (t("Set the password"), vec![password, rules, must_change_field()])
            }
            Self::Pin => {
                let hint = t("4 to 12 digits, entered before every code if the policy requires it.");
                let pin = Field::secret("pin", t("New PIN")).required().hint(hint);
                (t("Set the PIN"), vec![pin])
            }
        };
        let action = format!("/people/{}/edit/{}", user.id, self.row().0);
        Form::new(visit, action, button, fields)
    }

    fn removal(self, user: &User) -> Option<Action> {
        let label = match self {
            Self::Password if user.password.is_some() => t("Remove the password"),
            Self::Pin if user.pin.is_some() => t("Remove the PIN"),
            _ => return None,
        };
        let button = Action::new(label, format!("/people/{}/edit/no-{}", user.id, self.row().0));
        let question = t("Logins that require it will be rejected.");
        Some(button.class("small danger").confirmed(question))
    }

    async fn send(self, visit: &Visit, body: &Value) -> Result<(), Refused> {
        let user = visit.segment(0);
        let changed = match self {
            Self::Details => visit.api(CHANGE_USER).at(user).on_form_terms().json(body).await,
            Self::Access => visit.api(CHANGE_ACCESS).at(user).on_form_terms().json(body).await,
            Self::Password => visit.api(SET_PASSWORD).at(user).on_form_terms().json(body).await,
            Self::Pin => visit.api(SET_PIN).at(user).on_form_terms().json(body).await,
        };
        changed.map(drop)
    }
}

fn details(visit: &Visit, user: &User) -> Vec<Field> {
    let hint = t("Changes are written to the directory.");
    let written = |name, label| Field::line(name, label).if_empty("").hint(hint.clone());
    let mut fields = match user.origin {
        Some(_) => vec![
            written("mail", t("Email address")),
            written("mobile", t("Phone number")),
        ],
        None => vec![
            Field::line("name", t("User name")).required(),
            Field::line("display_name", t("Display name")).if_empty(""),
            Field::line("mail", t("New email address"))
                .hint(t("Invitations go there, but no codes. An open invitation ends.")),
        ],
    };
    let deadline = t("Until then, the user can log in without a token to applications that allow it.");
    fields.extend([
        groups::several("groups", t("Groups")).hint(t(
            "In addition to groups from a directory. A new name creates a local group.",
        )),
        Field::choice("language", t("Message language"), languages::with_templates(visit))
            .or_none(t("Default language"))
            .if_empty(""),
        super::end::field().if_empty(0),
        Field::line("manager", t("Manager")).if_empty("").hint(t(
            "Enter a user name, or leave empty to use the manager from the directory.",
        )),
        Field::moment("enrol_by_ms", t("Enrolment deadline"))
            .if_empty(0)
            .hint(deadline),
    ]);
    fields.extend(user.password.is_some().then(must_change_field));
    let name = Field::line("name", t("Name")).suggesting(["email", "upn", "given_name", "surname"]);
    let rows = Field::rows(
        ATTRIBUTE_ROWS,
        t("Attributes"),
        vec![name, Field::line("value", t("Value"))],
    );
    let hint = t("For OpenID Connect and SAML. They take precedence over attributes from a directory.");
    if visit.session.user.scopes.is_none() {
        fields.push(Field::folded(t("Attributes"), vec![rows]).hint(hint));
    }
    fields
}

/// The attributes in these rows. A previous one without a row gets an empty list, which removes it.
fn attributes(rows: &Value, current: &Account) -> Value {
    let mut all =
        std::collections::BTreeMap::from_iter(current.user.attributes.keys().map(|name| (name.as_str(), Vec::new())));
    for row in rows.as_array().into_iter().flatten() {
        all.entry(row["name"].as_str().unwrap_or_default())
            .or_default()
            .extend(row["value"].as_str());
    }
    json!(all)
}

fn access(visit: &Visit, user: &User) -> Vec<Field> {
    let by_role = || ("by_role", t("Use the policy for the role"));
    let rule = |yes, no| [by_role(), (yes, t("Yes")), (no, t("No"))];
    let hint = || t("Only a super admin can relax the policy.");
    let mut fields = match user.mapped_role {
        Some(_) => {
            let text = t("This role comes from a directory group. To change it, change the group or its role mapping.");
            vec![Field::part(Notice::new(Tone::Neutral, text))]
        }
        None => Vec::from_iter(
            [role_field(visit, Some(user.role))]
                .into_iter()
                .chain(scopes::field(visit))
                .chain(super::credentials::before_promotion(&visit.state(), user)),
        ),
    };
    fields.extend([
        Field::choice("mfa", t("Always requires two factors"), rule("required", "exempt"))
            .hint(hint())
            .by_default("by_role"),
        Field::choice("trust", t("Can trust browsers"), rule("allowed", "denied"))
            .hint(hint())
            .by_default("by_role"),
    ]);
    fields
}
