//! A scope is created, assigned to a user, and taken away again.

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use crate::harness::{Stage, play};

#[test]
fn a_scope_is_added_and_assigned() {
    play(assign);
}

fn assign(stage: &mut Stage) -> Result<()> {
    let node = &stage.cluster.nodes[0];
    node.cli("user create ward-nurse --no-password --group ward-nurses")?;
    node.cli("user create ward-desk --no-password --role helpdesk")?;
    stage.cluster.converged()?;
    stage.open_as("super_admin", "/scopes/new")?;
    stage.fill("Name", "ward")?;
    stage.pick("Groups", "ward-n", "ward-nurses")?;
    stage.click("Add")?;
    stage.see("No one has this scope yet.")?;
    ensure!(stage.texts("dd")?.contains(&"1".to_owned()));

    stage.open("/people/ward-desk/edit")?;
    stage.pick("Scopes", "ward", "ward")?;
    stage.click_in("Role and exceptions", "Save")?;
    stage.see("Helpdesk for ward")?;
    stage.open("/scopes/ward")?;
    stage.see("ward-desk")?;
    stage.inspect("scope")?;

    stage.open("/people/ward-desk/edit")?;
    stage.click_in("Role and exceptions", "ward")?;
    stage.click_in("Role and exceptions", "Save")?;
    ensure!(saved_scopes(stage)? == Value::Null);

    // The empty field also stands for a role that covers no one, which saving must not widen.
    let nothing = json!({"scopes": []});
    stage
        .api()?
        .ask("PATCH", "/api/v1/users/ward-desk/access", Some(&nothing))?;
    stage.cluster.converged()?;
    stage.open("/people/ward-desk/edit")?;
    stage.click_in("Role and exceptions", "Save")?;
    ensure!(saved_scopes(stage)? == json!([]));
    for command in ["user delete ward-desk", "user delete ward-nurse", "scope delete ward"] {
        stage.cluster.nodes[0].cli(&format!("{command} --yes"))?;
    }
    Ok(())
}

fn saved_scopes(stage: &Stage) -> Result<Value> {
    stage.see("The account was saved.")?;
    stage.cluster.converged()?;
    Ok(stage.api()?.get("/api/v1/users/ward-desk")?["scopes"].clone())
}
