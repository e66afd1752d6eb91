//! The filters of the list. They have the names and the meaning of the API's.

use quorate_api::AuditQuery;
use quorate_app::AuditFilter;
use quorate_core::risk::RiskLevel;
use quorate_core::{Method, Reason};
use quorate_ui::{trouble, words};
use strum::IntoEnumIterator;

use super::presets::{self, Preset};
use super::{events, kinds};
use crate::pages::ratings;
use crate::prelude::*;

#[derive(Default, Template)]
#[template(path = "pages/audit/filters.html")]
pub(super) struct Filters {
    /// The filters that are set, and nothing else.
    pub(super) query: Values,
    presets: Vec<(Text, Vec<Preset>)>,
    fields: Vec<Filter>,
    problems: Vec<Notice>,
}

struct Filter {
    name: &'static str,
    label: Text,
    value: String,
    input: Input,
}

enum Input {
    Typed(&'static str),
    /// Values with their labels.
    Chosen(Vec<(String, Text)>),
}

impl Filters {
    pub(super) fn of(visit: &Visit) -> Self {
        let mut filters = Self::default();
        let state = visit.state();
        let clients = state.clients().map(|client| (&*client.name, client.name.text()));
        let results = [("accepted", t("Accepted")), ("rejected", t("Rejected"))];
        let reasons = Reason::iter().map(|reason| (reason.into_str(), words::reason(reason).name));
        let methods = Method::iter().map(|method| (method.into_str(), words::method(method)));
        filters.add(visit, "user", t("User"), Input::Typed("text"));
        filters.add(visit, "actor", t("Actor"), Input::Typed("text"));
        filters.choice(visit, "client", t("Client"), clients);
        filters.choice(
            visit,
            "kind",
            t("Event"),
            kinds::offered(visit.menu, visit.query.get("kind")),
        );
        filters.choice(visit, "result", t("Result"), results);
        filters.choice(visit, "reason", t("Reason"), reasons);
        filters.choice(visit, "method", t("Method"), methods);
        if state.risk_policies().next().is_some() || !visit.query.get("risk").is_empty() {
            let levels = RiskLevel::iter().map(|level| (level.into_str().to_owned(), ratings::level(level).1));
            filters.add(visit, "risk", t("Risk level"), Input::Chosen(levels.collect()));
        }
        let reports = Vec::from_iter(state.isolation_reports().map(|report| {
            let label = vec![events::node(&state, report.node), Text::Time(report.began_ms)];
            (report.isolation.to_string(), Text::Joined(label, " · "))
        }));
        if !reports.is_empty() || visit.query.has("isolation") || visit.query.has("isolated") {
            let answers = [("true", t("Yes")), ("false", t("No"))];
            filters.choice(visit, "isolated", t("In isolation"), answers);
            let reports = reports.iter().map(|(id, label)| (id.as_str(), label.clone()));
            filters.choice(visit, "isolation", t("Isolation"), reports);
        }
        filters.moment(visit, "since", t("Since"));
        filters.moment(visit, "until", t("Until"));
        filters.presets = presets::groups(visit, &filters.query);
        filters
    }

    /// What the filters select. If they are wrong, the form says why from now on.
    pub(super) fn read(&mut self, visit: &Visit) -> Result<AuditFilter, Refused> {
        let Ok(query) = serde_urlencoded::from_str::<AuditQuery>(&self.query.encoded()) else {
            self.problems
                .push(Notice::bad(t("This link is not valid. Set the filters again.")));
            return Err(ProblemKind::Invalid.into());
        };
        quorate_web::audit_filter(&visit.state(), &query).map_err(|problem| {
            for error in &problem.errors {
                let field = self.fields.iter().find(|field| field.name == error.field);
                self.problems
                    .push(Notice::bad(trouble::about(field.map(|field| &field.label), error)));
            }
            Refused(problem)
        })
    }

    /// How many filters are set.
    fn active(&self) -> usize {
        self.query.pairs().count()
    }

    fn add(&mut self, visit: &Visit, name: &'static str, label: Text, input: Input) {
        let mut value = visit.query.get(name).trim().to_owned();
        // The list shows root under this name, which the API does not know.
        if name == "actor" && value.eq_ignore_ascii_case(&t("Local administrator").read_by(&visit.reader)) {
            value = "uid 0".to_owned();
        }
        self.query = self.query.with(name, &value);
        self.fields.push(Filter {
            name,
            label,
            value,
            input,
        });
    }

    fn choice<'a>(
        &mut self,
        visit: &Visit,
        name: &'static str,
        label: Text,
        of: impl IntoIterator<Item = (&'a str, Text)>,
    ) {
        let mut options = Vec::from_iter(of.into_iter().map(|(value, label)| (value.to_owned(), label)));
        options.sort_by_cached_key(|(_, label)| label.read_by(&visit.reader).to_lowercase());
        // An address may name what is not offered, such as a deleted client. Every active filter must be visible.
        let chosen = visit.query.get(name).trim();
        if !chosen.is_empty() && options.iter().all(|(value, _)| value != chosen) {
            options.push((chosen.to_owned(), chosen.text()));
        }
        self.add(visit, name, label, Input::Chosen(options));
    }

    /// A time is `NAME` in the reader's zone in the form, and `NAME_ms` in an address.
    fn moment(&mut self, visit: &Visit, name: &'static str, label: Text) {
        let (name_ms, typed) = (format!("{name}_ms"), visit.query.get(name));
        self.query = match visit.reader.parse_ms(typed) {
            Some(at_ms) => self.query.with(&name_ms, at_ms),
            None => self.query.with(&name_ms, visit.query.get(&name_ms)),
        };
        let at_ms = self.query.get(&name_ms).parse();
        let value = at_ms.map(|at_ms| visit.reader.format(at_ms, "%Y-%m-%dT%H:%M"));
        self.fields.push(Filter {
            name,
            label,
            value: value.unwrap_or_default(),
            input: Input::Typed("datetime-local"),
        });
    }
}
