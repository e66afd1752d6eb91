//! RADIUS logins that give the dashboard, the metrics and the alerts something to count.

use anyhow::{Context, Result, ensure};
use serde_json::json;

use crate::{Cluster, crowd::Login, users, wire::Request};

/// Appears only in Calling-Station-Id.
pub const SPRAYING_ADDRESS: &str = "203.0.113.9";
const HOME_ADDRESS: &str = "192.0.2.1";

/// Enforces a policy for the cluster's gateway. Then two users are stepped up as Low, and three logins are Safe. One
/// address sprays passwords, tries a wrong one for `guessed`, and is refused as High with the right one for `phished`.
pub fn play(cluster: &Cluster, client: &str) -> Result<()> {
    let api = cluster.api()?;
    let mut people = ["guessed", "phished"].map(crate::Person::new);
    users::import_all(&api, &people)?;
    api.post("/api/v1/risk-policies", &json!({"name": "standard", "mode": "enforce"}))?;
    api.add_application("rated", &["password"])?;
    let code = &api.get(&format!("/api/v1/applications/{}", users::APPLICATION))?["factors"][1];
    api.patch(
        "/api/v1/applications/rated",
        &json!({"risk_policy": "standard", "risk_factors": [code]}),
    )?;
    let path = format!("/api/v1/clients/{client}?allow_lockout=true");
    api.patch(&path, &json!({"application": "rated"}))?;
    cluster.converged()?;
    let expect = |is_accepted: bool, user: &str, typed: &str, address: &str| {
        let mut gateway = cluster.gateway();
        let request = Request::calling_from(gateway.secret(), 0, user, typed.as_bytes(), address.parse()?);
        let reply = gateway.ask(Login::with_retries(request, vec![cluster.nodes[0].radius]))?;
        ensure!(
            reply.context("no reply")?.is_accept() == is_accepted,
            "{user} from {address}"
        );
        Ok(())
    };
    for person in &mut people {
        let typed = format!("{}{}", users::PASSWORD, person.code());
        expect(true, &person.name, &typed, HOME_ADDRESS)?;
    }
    (0..3).try_for_each(|_| expect(true, "phished", users::PASSWORD, HOME_ADDRESS))?;
    (0..10).try_for_each(|number| expect(false, &format!("name{number}"), "winter", SPRAYING_ADDRESS))?;
    expect(false, "guessed", "winter", SPRAYING_ADDRESS)?;
    expect(false, "phished", users::PASSWORD, SPRAYING_ADDRESS)
}
