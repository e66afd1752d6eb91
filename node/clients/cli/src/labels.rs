//! Finds client labels that a rule names and no client has. A rule with a misspelt label applies to no login.

use std::collections::BTreeSet;

use quorate_api::{Client, ConfiguredObject, Rule};

use crate::{api::Api, exit::Done, output::quoted};

/// One sentence for each such label of these rules.
///
/// # Errors
/// The clients cannot be listed.
pub async fn unused(api: &Api, rules: &[Rule]) -> Done<Vec<String>> {
    let mut named = Vec::new();
    for rule in rules {
        named.extend(
            rule.when
                .client_labels
                .iter()
                .flatten()
                .map(|label| (&rule.name, label)),
        );
    }
    if named.is_empty() {
        return Ok(Vec::new());
    }
    let (clients, _) = api.list(Client::LIST, &[], usize::MAX).await?;
    let used = BTreeSet::from_iter(clients.iter().flat_map(|it| &it.labels));
    named.retain(|(_, label)| !used.contains(label));
    let sentence = |(rule, label): (&String, &String)| {
        format!(
            "the rule {} names the label {}, which no client has",
            quoted(rule),
            quoted(label)
        )
    };
    Ok(Vec::from_iter(named.into_iter().map(sentence)))
}
