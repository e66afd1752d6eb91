//! What an admin with a scope can do inside it, and the ways to widen it that are closed.

use anyhow::{Result, ensure};
use cluster_tests::{Expect, with_cluster};
use serde_json::{Value, json};

use super::api::Caller;
use super::site::{INSIDE, OUTSIDE, Site, text};

#[test]
fn an_admin_manages_a_scope_and_cannot_widen_it() {
    with_cluster(1, |cluster| {
        let site = Site::create(cluster)?;
        let bearer = site.api_token("admin", true)?;
        let call = |method: &str, path: &str, body: Value, status: u16| -> Result<Value> {
            let body = Some(&body).filter(|body| !body.is_null());
            let response = Caller::new(&site, &bearer)?.call(method, &format!("/api/v1/{path}"), body)?;
            response.json(status)
        };
        let refused = |method: &str, path: &str, body: Value, status: u16, why: &str| {
            call(method, path, body, status)?.to_string().must_have([why])
        };
        let inside = format!("users/{INSIDE}");

        call("POST", "users", json!({"name": "nils", "groups": ["north"]}), 201)?;
        call("POST", "users/nils/tokens", json!({}), 201)?;
        refused("POST", "users", json!({"name": "nora"}), 422, "would be outside")?;
        let with_role = json!({"name": "nora", "groups": ["north"], "role": "admin"});
        refused("POST", "users", with_role, 403, "assign_roles")?;
        refused(
            "PATCH",
            &inside,
            json!({"groups": ["north", "vpn"]}),
            403,
            "only the local groups",
        )?;
        refused("PATCH", &inside, json!({"groups": []}), 403, "would be outside")?;
        refused(
            "PATCH",
            &inside,
            json!({"attributes": {"upn": ["x"]}}),
            403,
            "attributes",
        )?;
        refused("PATCH", "users/nils", json!({"manager": OUTSIDE}), 422, "manager")?;
        refused("POST", "tokens", json!({}), 404, "")?;

        // The form sends an empty field for the manager whom it cannot show.
        call("PATCH", &inside, json!({"manager": "", "language": "de"}), 200)?;
        let user = site.root.get(&format!("/api/v1/{inside}"))?;
        user.must_have(json!({"manager": OUTSIDE}))?;

        // A local user would receive the logins of the directory's user with that name.
        let settings = json!({"controllers": ["plain://127.0.0.1:1"], "base": "dc=corp", "account": "cn=q", "account_password": "x"});
        site.root.add_directory("corp", "corp.example", &settings)?;
        let name = json!({"name": "boss@corp.example", "groups": ["north"]});
        refused("POST", "users", name, 422, "a directory may have")?;
        refused(
            "PATCH",
            "users/nils",
            json!({"name": "boss@corp.example"}),
            403,
            "a directory may have",
        )?;

        let address = json!({"name": "boss@corp.com", "groups": ["north"]});
        refused("POST", "users", address, 422, "a directory may have")?;

        // Staff in the scope who reach further than it.
        site.root.force_role("nils", "helpdesk")?;
        refused(
            "POST",
            "users/nils/tokens",
            json!({"kind": "temporary"}),
            403,
            "beyond your scopes",
        )?;
        site.root
            .patch("/api/v1/users/nils/access", &json!({"scopes": ["north"]}))?;
        call("POST", "users/nils/tokens", json!({"kind": "temporary"}), 201)?;

        let assign = format!("tokens/{}/assign", site.outside.stock);
        call("POST", &assign, json!({"user": INSIDE}), 404)?;
        site.root.patch("/api/v1/scopes/north", &json!({"stock": true}))?;
        refused("POST", "tokens", json!({}), 403, "unassigned tokens")?;
        call("POST", &assign, json!({"user": INSIDE}), 200)?;
        refused("POST", &assign, json!({}), 403, "unassigned tokens")?;

        let import = format!("imports/{}", text(&call("POST", "imports", Value::Null, 201)?["id"]));
        let rows = json!({"rows": [
            {"user": {"name": "olga@guest.example", "groups": ["north"]}},
            {"user": {"name": "otto@guest.example", "groups": ["vpn"]}},
            {"token": {"owner": OUTSIDE, "token": {"secret_base32": "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ"}}},
        ]});
        call("POST", &format!("{import}/rows"), rows, 200)?;
        let status = call("POST", &format!("{import}/commit"), json!({"skip_wrong": true}), 200)?;
        status.must_have(json!({"users_created": 1, "tokens_created": 0, "wrong": 2}))?;

        // Their own actions stay in their audit log, and a disabled scope covers no one.
        site.root.ask("POST", "/api/v1/scopes/north/disable", None)?;
        call("GET", &inside, Value::Null, 404)?;
        let records = call("GET", "audit", Value::Null, 200)?;
        let is_own = |record: &Value| record["actor_name"] == "admin";
        let records = records["items"].as_array().cloned().unwrap_or_default();
        ensure!(!records.is_empty() && records.iter().all(is_own), "{records:?}");
        Ok(())
    });
}
