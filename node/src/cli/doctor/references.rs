//! Whether the names in the configuration still mean the same entries of the directories.

use quorate_api::endpoints;
use quorate_cli::api::Api;
use quorate_core::references::Status;

use super::checks;
use super::finding::{Finding, warning};

/// A node of an earlier release lacks the endpoint, and other checks report a node that does not answer.
pub async fn check(api: &Api) -> Vec<Finding> {
    let Ok(all) = api.ask(endpoints::SHOW_DIRECTORY_REFERENCES, &[]).await else {
        return Vec::new();
    };
    let open = all
        .references
        .into_iter()
        .filter(|it| it.status != Status::Moved.into_str());
    Vec::from_iter(open.map(|it| {
        let advice = match it.digest {
            Some(digest) => format!("change the name, or run: quorate directory references --confirm {digest}"),
            None => "check the name, and that the service account can read the entry and its unique ID".to_owned(),
        };
        warning(checks::REFERENCES, it.said, advice)
    }))
}
