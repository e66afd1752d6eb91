//! Whether the nodes use the same settings as each other and as the cluster.

use quorate_api::{ComparedSetting, NodeValue, endpoints};
use quorate_cli::api::Api;

use super::checks;
use super::finding::{Finding, good, warning};

pub async fn check(api: &Api) -> Vec<Finding> {
    let compared = match api.ask(endpoints::COMPARE_NODE_SETTINGS, &[]).await {
        Ok(compared) => compared,
        Err(failure) => {
            return vec![warning(
                checks::SETTINGS,
                format!("not checked: {}", failure.message),
                "quorate settings compare",
            )];
        }
    };
    let mut findings = Vec::from_iter(compared.settings.iter().filter(|it| it.differs).map(difference));
    if !compared.unknown.is_empty() {
        let found = format!("unknown on {}", compared.unknown.join(", "));
        findings.push(warning(
            checks::SETTINGS,
            found,
            "these nodes did not answer, or run an earlier release",
        ));
    }
    if findings.is_empty() {
        findings.push(good(checks::SETTINGS, "the same on all nodes"));
    }
    findings
}

fn difference(setting: &ComparedSetting) -> Finding {
    let name = &setting.name;
    let Some(cluster) = &setting.cluster else {
        let on_nodes = |it: &NodeValue| format!("{} on {}", it.value, it.nodes.join(", "));
        let values = Vec::from_iter(setting.values.iter().map(on_nodes)).join("; ");
        return warning(
            checks::SETTINGS,
            format!("{name} is {values}"),
            "use the same timers in every node's file, then restart",
        );
    };
    let different = setting.values.iter().filter(|it| it.value != *cluster);
    let nodes = Vec::from_iter(different.map(|it| it.nodes.join(", "))).join(", ");
    let advice = "see the values: quorate settings compare; \
                  to use the cluster's, remove the setting from the file; then: systemctl reload quorate";
    warning(
        checks::SETTINGS,
        format!("{name} differs from the cluster's on {nodes}"),
        advice,
    )
}
