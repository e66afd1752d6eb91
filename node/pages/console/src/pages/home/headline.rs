//! The sentence on top of Home, and the other faults. It updates itself when an alarm starts or ends.

use std::hash::{DefaultHasher, Hash, Hasher};

use axum::http::StatusCode;
use axum::response::IntoResponse;
use quorate_app::nodes::Survey;

use super::findings::{self, Finding};
use super::{logins, services};
use crate::pages::cluster::words;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/home/headline.html")]
pub(super) struct Headline {
    symbol: &'static str,
    first: Finding,
    logins: Html,
    margin: Html,
    others: Vec<Finding>,
    /// Changes with the findings; none if the headline is not updated.
    digest: Option<u64>,
}

impl Headline {
    /// For staff who cannot see the cluster.
    pub(super) fn of_search() -> Self {
        let hint = t(
            "Enter a name, email address, phone number or serial number above to see the user’s last login explained.",
        );
        let first = Finding::new(Tone::Neutral, t("Find a user"), hint, "");
        Self {
            symbol: "search",
            first,
            logins: Html::default(),
            margin: Html::default(),
            others: Vec::new(),
            digest: None,
        }
    }

    pub(super) fn of(visit: &Visit, survey: &Survey, failure_spike: Option<Finding>) -> Self {
        let (first, logins, others) = findings::of(visit, survey, failure_spike);
        let mut hasher = DefaultHasher::new();
        words::spare_nodes(survey).hash(&mut hasher);
        for finding in others.iter().chain([&first]) {
            (finding.tone.name(), &finding.address, finding.since_ms).hash(&mut hasher);
        }
        Self {
            symbol: first.tone.name(),
            first,
            logins: Html::all(logins),
            margin: words::margin_warning(survey),
            others,
            digest: Some(hasher.finish()),
        }
    }

    fn is_alarm(&self) -> bool {
        matches!(self.first.tone, Tone::Warning | Tone::Bad)
    }
}

/// Sends nothing while the findings stay the same, so that keyboard and screen reader keep their place.
pub(super) async fn update(visit: Visit) -> Outcome {
    let (survey, spike) = tokio::join!(visit.survey(), logins::failure_spike(&visit));
    let survey = survey?;
    let headline = Headline::of(&visit, &survey, spike.ok().and_then(|(finding, _)| finding));
    if headline.digest == visit.query.get("shown").parse().ok() {
        return Ok(StatusCode::NO_CONTENT.into_response());
    }
    visit.fragment(Html::of(headline).and(services::cards(&visit, &survey)))
}
