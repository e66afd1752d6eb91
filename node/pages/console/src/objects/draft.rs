//! Tests a connection before it is saved, and offers remedies.
//!
//! A remedy only changes fields of the form and tests again. Saving always takes another click.

use quorate_api::{CodedMessage, Endpoint, Examination, ExaminedStep, MessageArgument};

use super::change::{CONFIRM_WITHIN, take};
use super::{Kind, NEW, address, connections, review};
use crate::prelude::*;

/// How the form of a kind is tested.
pub(crate) struct ConnectionTest<K: ConfiguredObject> {
    pub(crate) of_new: Endpoint<K::Settings, Examination>,
    pub(crate) of_change: Endpoint<K::Settings, Examination>,
    /// A JSON pointer to the settings whose change requires a test.
    pub(crate) covers: &'static str,
    /// What to offer for a failure, given what is typed.
    pub(crate) remedy: fn(&Values, &Failure<'_>) -> Option<Remedy>,
}

/// The step at which one server has failed.
pub(crate) struct Failure<'a> {
    /// The position of the server in the settings.
    pub(crate) server: usize,
    pub(crate) step: &'a str,
    message: Option<&'a CodedMessage>,
}

/// A button that sets fields. An empty value clears its field.
pub(crate) struct Remedy {
    label: Text,
    /// Of the certificate that the button pins.
    fingerprint: Option<String>,
    fields: Values,
}

#[derive(Template)]
#[template(path = "objects/remedies.html")]
struct Remedies {
    address: String,
    remedies: Vec<Remedy>,
}

impl<K: ConfiguredObject> Kind<K> {
    /// Adds the test button, if the kind has a test.
    pub(super) fn with_test(&self, form: Form, object: Option<&K>) -> Form {
        match self.hooks.connection {
            Some(_) => form.button(t("Test connection"), test_address(object)),
            None => form,
        }
    }

    /// What to show instead of saving: the kind's question, or a connection that is new or changed and does not work.
    pub(super) async fn objection(&self, visit: &Visit, object: Option<&K>) -> Option<Form> {
        if let Some(form) = self.with_question(visit, object).await {
            return Some(form);
        }
        let (test, form) = (self.hooks.connection.as_ref()?, self.form(visit, object));
        if review::is_test_settled(visit) || form.unchanged(&object, test.covers) {
            return None;
        }
        match self.steps(visit, test, object, &form).await {
            Ok(steps) => failed(visit, test, object, &visit.form, &steps).map(|failed| form.part(failed)),
            Err(refused) => Some(form.refused(&refused)),
        }
    }

    async fn with_question(&self, visit: &Visit, object: Option<&K>) -> Option<Form> {
        if review::is_overruled(visit) {
            return None;
        }
        let form = self.form(visit, object);
        let request = self.request(visit, &form).ok()?;
        match (self.hooks.question)(visit, object, request).await {
            Ok(question) => Some(form.part(question?)),
            Err(refused) => Some(form.refused(&refused)),
        }
    }

    /// Answers the test button and the remedies.
    pub(super) async fn test_draft(&self, visit: Visit, test: &ConnectionTest<K>) -> Outcome {
        let object = self.find_unless_new(&visit).await?;
        let (object, remedy) = (object.as_ref(), Values::parse(visit.form.get("remedy").as_bytes()));
        let typed = remedy
            .pairs()
            .fold(visit.form.clone(), |typed, (name, value)| typed.with(name, value));
        let form = self.form(&visit, object).typed(typed.clone());
        let form = match self.steps(&visit, test, object, &form).await {
            Ok(steps) => form.part(failed(&visit, test, object, &typed, &steps).unwrap_or_else(|| passed(&steps))),
            Err(refused) => form.refused(&refused),
        };
        self.respond(&visit, object, form).await
    }

    async fn steps(
        &self,
        visit: &Visit,
        test: &ConnectionTest<K>,
        object: Option<&K>,
        form: &Form,
    ) -> Result<Vec<ExaminedStep>, Refused> {
        let mut request = self.request(visit, form)?;
        take(&mut request, CONFIRM_WITHIN);
        let endpoint = if object.is_some() { test.of_change } else { test.of_new };
        Ok(visit.api_here(endpoint).json(&request).await?.steps)
    }
}

fn test_address<K: ConfiguredObject>(object: Option<&K>) -> String {
    address::<K>(object.map_or(NEW, K::id)) + "/check"
}

#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<div class="row"><button class="primary">{{ t("Save these settings") }}</button></div>"#
)]
struct Save;

fn passed(steps: &[ExaminedStep]) -> Notice {
    if steps.is_empty() {
        return Notice::new(
            Tone::Neutral,
            t("Only a message can test this gateway. Save it, then send a test message."),
        );
    }
    let warnings = steps
        .iter()
        .filter(|step| step.outcome == "warning")
        .map(|step| connections::line_of(step).within("small"));
    connections::verdict(steps)
        .part(Html::all(warnings))
        .part(Html::of(Save))
}

/// `None` if no step has failed.
fn failed<K: ConfiguredObject>(
    visit: &Visit,
    test: &ConnectionTest<K>,
    object: Option<&K>,
    typed: &Values,
    steps: &[ExaminedStep],
) -> Option<Notice> {
    let servers = connections::by_server(steps).enumerate();
    let failed = servers.filter_map(|(server, steps)| Some((server, steps.iter().find(|it| it.outcome == "failed")?)));
    let failed = Vec::from_iter(failed);
    let remedies = failed.iter().filter_map(|&(server, step)| {
        let failure = Failure {
            server,
            step: step.step.rsplit_once(": ")?.1,
            message: step.said_message.as_ref(),
        };
        (test.remedy)(typed, &failure)
    });
    let remedies = Remedies {
        address: test_address(object),
        remedies: remedies.collect(),
    };
    let causes = Html::all(failed.iter().map(|(_, step)| remedies.cause(visit, step)));
    let notice = Notice::bad(t("The connection test failed. Nothing was saved."));
    (!failed.is_empty()).then(|| notice.part(causes).part(Html::of(remedies)))
}

impl Remedies {
    /// Why a step has failed, without a fingerprint that a remedy shows in a box of its own.
    fn cause(&self, visit: &Visit, step: &ExaminedStep) -> Html {
        let mut line = connections::line_of(step).read_by(&visit.reader);
        for digest in self.remedies.iter().filter_map(|it| it.fingerprint.as_ref()) {
            line = line.replace(&format!(", SHA-256 {digest}"), "");
        }
        line.within("small")
    }
}

impl Failure<'_> {
    /// Whether the error is or contains the message with this code.
    pub(crate) fn says(&self, code: &str) -> bool {
        self.message.is_some_and(|message| find(message, code).is_some())
    }

    /// An argument of that message.
    pub(crate) fn argument(&self, code: &str, name: &str) -> Option<&str> {
        match find(self.message?, code)?.arguments.get(name)? {
            MessageArgument::Value(value) => Some(value),
            MessageArgument::Message(_) => None,
        }
    }

    /// Adds the certificate that was not trusted to the fingerprints in this field.
    pub(crate) fn pin(&self, typed: &Values, field: &str) -> Option<Remedy> {
        let codes = ["certificate_details", "certificate_without_names"];
        let digest = codes.iter().find_map(|code| self.argument(code, "digest"))?;
        let remedy = Remedy {
            fingerprint: Some(digest.to_owned()),
            ..Remedy::new(t("Pin this certificate"))
        };
        Some(remedy.set(field, format!("{}\n{digest}", typed.get(field)).trim()))
    }
}

fn find<'a>(message: &'a CodedMessage, code: &str) -> Option<&'a CodedMessage> {
    let within = |argument: &'a MessageArgument| match argument {
        MessageArgument::Message(inner) => find(inner, code),
        MessageArgument::Value(_) => None,
    };
    Some(message)
        .filter(|it| it.code == code)
        .or_else(|| message.arguments.values().find_map(within))
}

impl Remedy {
    pub(crate) fn new(label: Text) -> Self {
        Self {
            label,
            fingerprint: None,
            fields: Values::default(),
        }
    }

    /// Tries another port or kind of encryption. No remedy turns encryption off.
    pub(crate) fn reconnect(uses_starttls: bool, port: u16) -> Self {
        let label = t("Try {encryption} on port {port}").with("port", port.to_string());
        Self::new(label.with("encryption", if uses_starttls { "STARTTLS" } else { "TLS" }))
    }

    fn caution(&self) -> Html {
        let advice = t(
            "Compare this fingerprint with the server’s. A pin replaces the trusted CAs, and must be updated when the certificate is renewed.",
        );
        let shown = |digest| advice.within("small").and(Shown::new("SHA-256".text(), digest));
        Html::all(self.fingerprint.as_deref().map(shown))
    }

    pub(crate) fn set(mut self, field: &str, value: impl ToString) -> Self {
        self.fields.add(field, value);
        self
    }
}
