//! Every way in which a code can be skipped, each with the button that ends it.

use quorate_api::{Exception, ExceptionKind as Kind, ExceptionOwner};

use crate::api::Call;
use crate::limits;
use crate::prelude::*;

const PATH: &str = "/exceptions";

pub(super) fn routes(routes: Routes) -> Routes {
    // The API checks the permission for the object that is changed.
    routes
        .page(PATH, Permission::ReadConfiguration, show)
        .dangerous(PATH, Permission::ManageUsers, end)
}

async fn show(visit: Visit) -> Outcome {
    let found = visit.api(LIST_EXCEPTIONS).call().await?;
    let (mut rows, mut omitted) = (Vec::new(), 0);
    for of_kind in found.items.chunk_by(|one, other| one.kind == other.kind) {
        let shown = visit.rows(limits::EXCEPTIONS_OF_KIND);
        rows.extend(of_kind.iter().take(shown).map(|it| row(&visit, it)));
        omitted += of_kind.len().saturating_sub(shown);
    }
    let columns = [t("Exception"), t("Where"), t("For"), t("Until"), t("Uses"), t("Action")];
    let table = Table::new(columns, rows).or(t("Every login needs its code."));
    if visit.is_export() {
        return Ok(table.download("exceptions", &visit.reader));
    }
    let counted = match found.counted_since_ms {
        Some(since_ms) => t("Uses are accepted logins since {date}.").with("date", Text::Date(since_ms)),
        None => t("Uses were not counted, because the audit log could not be read completely."),
    };
    let rest = Notice::warning(t("Exceptions that only the export lists: {count}.").with("count", omitted));
    let page = Page::new(t("Exceptions")).lead(t("Every setting and token that lets someone log in without a code."));
    let page = page.without_table_exports().action(visit.export_button());
    visit.show(
        page.part(rest.only_if(omitted > 0))
            .part(table.html().and(counted.within("muted small")).within("card stack")),
    )
}

fn row(visit: &Visit, exception: &Exception) -> Vec<Html> {
    let owner = owner(exception);
    let subject = match (exception.kind, &exception.subject) {
        (Kind::TrustedNetwork, Some(trusted)) => trusted.split('=').next().unwrap_or_default().text(),
        (Kind::GracePeriod, None) => t("Everyone else"),
        _ if exception.owner == ExceptionOwner::Rule => t("Users whom the rule matches"),
        (Kind::OneFactor, _) => t("All users"),
        _ if exception.owner == ExceptionOwner::User => exception.owner_name.text(),
        (_, Some(subject)) => subject.text(),
        (_, None) => t("All users"),
    };
    // The request for one of many devices comes only when it is asked for.
    let can_end = exception.end.is_some() || exception.kind == Kind::ListedDevice;
    let action = match can_end {
        _ if !visit.may(Permission::ManageUsers) || visit.is_export() => Html::default(),
        true => {
            let question = match (exception.kind, exception.owner, &exception.subject) {
                (Kind::OneFactor, ExceptionOwner::Client, Some(application)) => {
                    t("Require a code at all clients of the application {name}?").with("name", application)
                }
                _ => t("End this exception now?"),
            };
            let button = Action::new(t("End"), PATH)
                .class("small")
                .with("exception", key(exception))
                .with("subject", exception.subject.as_deref().unwrap_or_default());
            button.confirmed(question).html()
        }
        false => Link::new(t("Edit"), owner.1.clone()).class("button small").html(),
    };
    let until = exception.until_ms.map_or(t("No end date"), Text::Time);
    let uses = exception.uses.map_or("–".html(), IntoHtml::html);
    vec![
        title(exception.kind).html(),
        Link::new(owner.0, owner.1).html(),
        subject.html(),
        until.html(),
        uses,
        action,
    ]
}

/// The name and the page of the object that has the setting.
fn owner(exception: &Exception) -> (Text, String) {
    let list = match exception.owner {
        ExceptionOwner::Policy => return (t("Policy"), "/policy".to_owned()),
        ExceptionOwner::Role => "/access/roles",
        ExceptionOwner::Application => "/applications",
        ExceptionOwner::Rule => "/rules",
        ExceptionOwner::Client => "/clients",
        ExceptionOwner::User => "/people",
    };
    (exception.owner_name.text(), format!("{list}/{}", exception.owner_id))
}

fn key(exception: &Exception) -> String {
    let subject = exception.subject.as_deref().unwrap_or_default();
    format!("{:?}/{}/{subject}", exception.kind, exception.owner_id)
}

/// The form only names the exception. The request comes from the current list, so it keeps what others have changed.
async fn end(visit: Visit) -> Outcome {
    let list = visit.api(LIST_EXCEPTIONS).query("uses", false);
    let found = list.query("subject", visit.form.get("subject")).call().await?;
    let named = found.items.iter().find(|it| key(it) == visit.form.get("exception"));
    let Some(end) = named.and_then(|it| it.end.as_ref()) else {
        return Err(ProblemKind::Stale.into());
    };
    let terms = visit
        .form
        .with("revision", end.revision.map(|it| it.to_string()).unwrap_or_default());
    Call::ending(&visit, end).on_terms_of(&terms).json(&end.body).await?;
    visit.done(PATH, t("The exception has ended."))
}

fn title(kind: Kind) -> Text {
    match kind {
        Kind::OneFactor => t("Application with one factor"),
        Kind::GracePeriod => t("Grace period"),
        Kind::OwnDeadline => t("Extended grace period"),
        Kind::TrustedNetwork => t("Trusted network"),
        Kind::PasswordEnrolment => t("A password can enrol the first token"),
        Kind::SelfEnrolledStepUp => t("Self-enrolled tokens pass a step-up"),
        Kind::LogonWithoutCode => t("Logons without a code are allowed"),
        Kind::ServiceAccount => t("Exempt service account"),
        Kind::CertificateAlone => t("A certificate is enough"),
        Kind::ComputerCertificate => t("Computer certificates"),
        Kind::ListedDevice => t("Listed MAC address"),
        Kind::Upstream => t("Factors checked by an upstream"),
        Kind::RoleWithoutMfa => t("Staff who need no MFA"),
        Kind::ExemptUser => t("Exempt from the MFA rule of the role"),
        Kind::TemporaryCode => t("Temporary code"),
        Kind::StaticCode => t("Static code"),
        Kind::RememberedStation => t("Network devices are remembered"),
        Kind::ResumedSession => t("TLS sessions are resumed"),
        Kind::TrustedBrowser => t("Trusted browsers"),
        Kind::SingleSignOn => t("Single sign-on"),
    }
}
