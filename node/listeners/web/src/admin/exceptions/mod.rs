//! Every way in which a code can be skipped. The console, the command line and the evidence show this one list.

mod settings;
mod uses;

use quorate_api::{
    Exception, ExceptionEnd, ExceptionKind as Kind, ExceptionOwner, Exceptions, ExceptionsQuery, Nothing,
};
use quorate_core::limits::DAY_MS;
use quorate_core::{Actor, Permission, State};
use serde_json::Value;

use self::uses::Trace;
use super::weakest::Named;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::limits;

/// An exception, and how the audit log shows its use.
pub(super) struct Row {
    pub(super) exception: Exception,
    trace: Option<Trace>,
}

/// An object that has exceptions.
struct Owner {
    kind: ExceptionOwner,
    named: Named,
    revision: Option<u64>,
}

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Exceptions> {
    let query = call.query::<ExceptionsQuery>()?;
    let (site, actor) = (call.site, call.actor);
    let find = move || {
        let (state, now_ms) = (site.replica.state(), site.clock.now_ms());
        let mut rows = all(&state, actor, query.subject.as_deref(), now_ms);
        let since_ms = now_ms.saturating_sub(limits::EXCEPTION_USES_DAYS * DAY_MS);
        let counts = query.uses.unwrap_or(true) && actor.permit(&state, Permission::ReadAudit).is_ok();
        let counted = counts.then(|| uses::count(&site, &state, &mut rows, &(since_ms..now_ms + 1)));
        Exceptions {
            items: rows.into_iter().map(|row| row.exception).collect(),
            counted_since_ms: counted.flatten(),
        }
    };
    let found = tokio::task::spawn_blocking(find).await;
    Ok(Reply::plain(found.map_err(Failure::internal)?))
}

/// Those that the actor may see, or only those with this subject. The kinds that skip the code entirely come first.
pub(super) fn all(state: &State, actor: Actor, subject: Option<&str>, now_ms: u64) -> Vec<Row> {
    let mut rows = Vec::new();
    if actor.permit(state, Permission::ReadConfiguration).is_ok() {
        rows.extend(settings::of_configuration(state, subject, now_ms));
    }
    for user in state.users_after(None).filter(|user| user.enabled) {
        rows.extend(settings::of_user(state, user, now_ms));
    }
    if subject.is_some() {
        rows.retain(|row| row.exception.subject.as_deref() == subject);
    }
    rows.sort_by_key(|row| row.exception.kind);
    rows
}

impl Owner {
    fn new(kind: ExceptionOwner, id: impl ToString, name: &str) -> Self {
        let named = Named::new(id, Some(name));
        Self {
            kind,
            named,
            revision: None,
        }
    }

    fn at(self, revision: quorate_core::Revision) -> Self {
        let revision = Some(revision.0);
        Self { revision, ..self }
    }

    fn row(&self, kind: Kind) -> Row {
        let exception = Exception {
            kind,
            title: title(kind).to_owned(),
            owner: self.kind,
            owner_id: self.named.id.clone(),
            owner_name: self.named.name.clone(),
            subject: None,
            until_ms: None,
            uses: None,
            end: None,
        };
        Row { exception, trace: None }
    }

    /// A change of this object's settings: the options of its command `set`, and the same as a request.
    fn change(&self, options: Option<&str>, body: Value) -> ExceptionEnd {
        let (name, id) = (self.named.argument(), &self.named.id);
        let (command, path) = match self.kind {
            ExceptionOwner::Policy => ("policy set".to_owned(), "/policy".to_owned()),
            ExceptionOwner::Role => (format!("role set {name}"), format!("/roles/{id}")),
            ExceptionOwner::Application => (format!("application set {name}"), format!("/applications/{id}")),
            ExceptionOwner::Rule => (format!("rule set {name}"), format!("/rules/{id}")),
            ExceptionOwner::Client => (format!("client set {name}"), format!("/clients/{id}")),
            ExceptionOwner::User => (format!("user set {name}"), format!("/users/{id}")),
        };
        ExceptionEnd {
            command: options.map(|options| format!("quorate {command} {options}")),
            method: "PATCH".to_owned(),
            path,
            body,
            revision: self.revision,
        }
    }
}

impl Row {
    fn about(mut self, subject: impl ToString) -> Self {
        self.exception.subject = Some(subject.to_string());
        self
    }

    fn until(mut self, until_ms: Option<u64>) -> Self {
        self.exception.until_ms = until_ms;
        self
    }

    fn ended_by(mut self, end: impl Into<Option<ExceptionEnd>>) -> Self {
        self.exception.end = end.into();
        self
    }

    fn traced(self, trace: impl Into<Option<Trace>>) -> Self {
        let trace = trace.into();
        Self { trace, ..self }
    }
}

fn title(kind: Kind) -> &'static str {
    match kind {
        Kind::OneFactor => "Application with one factor",
        Kind::GracePeriod => "Grace period before enrolment",
        Kind::OwnDeadline => "Own enrolment deadline",
        Kind::TrustedNetwork => "Trusted network",
        Kind::PasswordEnrolment => "A password can enrol the first token",
        Kind::SelfEnrolledStepUp => "Self-enrolled tokens pass a step-up",
        Kind::LogonWithoutCode => "Logons without a code are allowed",
        Kind::ServiceAccount => "Exempt service account",
        Kind::CertificateAlone => "A certificate is enough",
        Kind::ComputerCertificate => "Computer certificates",
        Kind::ListedDevice => "Listed MAC address",
        Kind::Upstream => "Factors checked by an upstream",
        Kind::RoleWithoutMfa => "MFA is not always required",
        Kind::ExemptUser => "Exempt from the MFA rule of the role",
        Kind::TemporaryCode => "Temporary code",
        Kind::StaticCode => "Static code",
        Kind::RememberedStation => "Network devices are remembered",
        Kind::ResumedSession => "TLS sessions are resumed",
        Kind::TrustedBrowser => "Trusted browsers",
        Kind::SingleSignOn => "Single sign-on",
    }
}
