//! The changes that an administrator makes, with the real commands.

use anyhow::Result;
use cluster_tests::Node;

use super::population::{CLIENT, CREWS, RULE_APPLICATION, group_dn};

/// Makes a change. Consecutive rounds make different ones.
type Save = fn(&Node, usize) -> Result<String>;

pub const SAVES: [(&str, Save); 5] = [
    ("rule create", create_rule),
    ("policy set --default-country", set_country),
    ("client set --application", set_application),
    ("role-mapping create", create_mapping),
    ("config apply (role mappings)", apply_mappings),
];

fn create_rule(node: &Node, round: usize) -> Result<String> {
    let condition = format!("--client {CLIENT} --group team-{}", round + 1);
    node.cli(&format!(
        "rule create new-{round} {condition} --application {RULE_APPLICATION}"
    ))
}

fn set_country(node: &Node, round: usize) -> Result<String> {
    node.cli(&format!("policy set --default-country {}", [49, 90][round % 2]))
}

fn set_application(node: &Node, round: usize) -> Result<String> {
    let application = [RULE_APPLICATION, cluster_tests::users::APPLICATION][round % 2];
    node.cli(&format!("client set {CLIENT} --application {application}"))
}

fn create_mapping(node: &Node, round: usize) -> Result<String> {
    let group = group_dn(&format!("crew-{round}"));
    node.cli(&format!(
        "role-mapping create new-{round} --directory office --group {group} --role helpdesk --allow-lockout"
    ))
}

/// Creates a mapping for each crew, or changes its role.
fn apply_mappings(node: &Node, round: usize) -> Result<String> {
    let role = ["auditor", "admin"][round % 2];
    let tables = Vec::from_iter((0..CREWS).map(|number| {
        let name = format!("crew-{number}");
        let group = group_dn(&name);
        format!("[[role_mapping]]\nname = '{name}'\ndirectory = 'office'\ngroup = '{group}'\nrole = '{role}'\n")
    }));
    let file = node.home.join("mappings.toml");
    std::fs::write(&file, tables.concat())?;
    node.quorate(&["config", "apply", &file.to_string_lossy(), "--yes", "--allow-lockout"])
}
