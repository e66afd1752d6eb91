//! The page that lists who can skip the code.

use anyhow::{Context, Result, ensure};
use cluster_tests::{limits, users::PASSWORD, wait};
use serde_json::json;

use crate::harness::{Stage, play};

#[test]
fn an_exception_is_found_and_ended_in_three_steps() {
    play(|stage| {
        let api = stage.api()?;
        stage.sign_in("admin")?;
        api.add_application("kiosk", &["password"])?;
        let devices = ["00:11:22:33:44:55", "00:11:22:33:44:66=printers"];
        let mut lobby = json!({"name": "lobby", "networks": ["192.0.2.77"], "application": "kiosk"});
        lobby["radius"] = json!({"mac_bypass": devices});
        api.post("/api/v1/clients", &lobby)?;
        stage.cluster.converged()?;

        stage.menu("Reports", "Exceptions")?;
        stage.inspect("exceptions")?;
        stage.click_in("Application with one factor", "End")?;
        stage.see("Require a code at all clients of the application kiosk?")?;
        stage.click("Yes, continue")?;
        stage.see("The exception has ended.")?;
        stage.took(3)?;
        stage.lacks("Application with one factor")?;
        ensure!(stage.api()?.get("/api/v1/applications/kiosk")?["factors"] == json!([["password"], ["code"]]));

        stage.click_in(devices[0], "End")?;
        stage.click("Yes, continue")?;
        stage.gone(devices[0])?;
        ensure!(stage.api()?.get("/api/v1/clients/lobby")?["radius"]["mac_bypass"] == json!([devices[1]]));
        Ok(())
    });
}

#[test]
fn only_logins_with_its_application_are_uses_of_one_factor() {
    play(|stage| {
        let api = stage.api()?;
        stage.sign_in("admin")?;
        for name in ["earlier", "kiosk", "guests"] {
            api.add_application(name, &["password"])?;
        }
        for name in ["ann", "ben", "guest"] {
            stage.person(name)?;
        }
        let rule = json!({"name": "visitors", "when": {"client": "gateway", "user": "guest"}, "application": "guests"});
        api.post("/api/v1/rules", &rule)?;
        for (application, user) in [("earlier", "ann"), ("kiosk", "ben"), ("kiosk", "guest")] {
            api.patch(
                "/api/v1/clients/gateway?allow_lockout=1",
                &json!({"application": application}),
            )?;
            stage.cluster.converged()?;
            ensure!(stage.radius(user, PASSWORD)?);
        }
        wait::until_ok("the audit log", limits::PAGE, || {
            stage.open("/exceptions")?;
            let uses = [uses_at(stage, "visitors")?, uses_at(stage, "gateway")?];
            ensure!(uses == ["1", "1"], "{uses:?}");
            Ok(())
        })
    });
}

fn uses_at(stage: &Stage, place: &str) -> Result<String> {
    let places = stage.texts("tbody tr > :nth-child(2)")?;
    let row = places.iter().position(|it| it == place).context("no such row")?;
    Ok(stage.texts("tbody tr > :nth-child(5)")?.remove(row))
}
