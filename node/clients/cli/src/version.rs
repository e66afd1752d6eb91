//! Warns where a program that is older than its cluster loses data without an error.

use quorate_api::endpoints;

use crate::{api::Api, output::remark};

const OWN: &str = env!("CARGO_PKG_VERSION");

/// An export leaves out the fields that this program does not know, and those may restrict a user or a token.
pub async fn warn_if_older(api: &Api) {
    let Ok(status) = api.ask(endpoints::SHOW_UPGRADE, &[]).await else {
        return;
    };
    let versions = status.nodes.iter().filter_map(|node| node.version.as_deref());
    if let Some(newest) = versions
        .max_by_key(|it| numbers(it))
        .filter(|it| numbers(it) > numbers(OWN))
    {
        remark(format!(
            "warning: the cluster runs {newest}, but this program is {OWN}; the export may lack newer restrictions, \
             so upgrade the program and export again"
        ));
    }
}

fn numbers(version: &str) -> Vec<u64> {
    version
        .split(['.', '-', '+'])
        .map_while(|part| part.parse().ok())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::numbers;

    #[test]
    fn versions_are_compared_as_numbers() {
        assert!(numbers("0.10.0") > numbers("0.9.3") && numbers("0.7.0-rc1") > numbers("0.6.0"));
        assert!(numbers("unknown") < numbers("0.1.0"));
    }
}
