//! Whether each client label in a rule selects a client.

use quorate_api::{ConfiguredObject, Rule};
use quorate_cli::{api::Api, labels};

use super::checks;
use super::finding::{Finding, warning};

const ADVICE: &str = "correct the label with `quorate rule set`, or give it to clients with `quorate client bulk`";

/// Other checks report a node that does not answer.
pub async fn check(api: &Api) -> Vec<Finding> {
    let Ok((mut rules, _)) = api.list(Rule::LIST, &[], usize::MAX).await else {
        return Vec::new();
    };
    rules.retain(|rule| rule.enabled);
    let unused = labels::unused(api, &rules).await.unwrap_or_default();
    Vec::from_iter(unused.into_iter().map(|found| warning(checks::LABELS, found, ADVICE)))
}
