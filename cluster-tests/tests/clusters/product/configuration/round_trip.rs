//! An export describes the cluster completely, and a file means the same each time.

use cluster_tests::{Cluster, cluster::audit_of, with_cluster};

use super::*;

#[test]
fn an_export_has_every_kind_and_recreates_the_configuration_in_another_cluster() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let file = Everything::for_node(node)?;
        file.apply(node, "--yes")?
            .must_have(["shown only once", "client \"wiki\": qcs1"])?;
        is_unchanged(file.apply(node, "")?)?;
        let exported = export(node)?;
        for section in node
            .cli_json("config export")?
            .as_object()
            .into_iter()
            .flat_map(|all| all.keys())
        {
            let header = format!("[{section}]");
            ensure!(
                file.text.contains(&header) && exported.contains(&header),
                "{section} is not covered"
            );
        }
        exported.must_have([
            "built_in = \"console\"",
            "built_in = \"password_reset\"",
            "notify_users = false",
        ])?;
        ensure!(
            !exported.contains(SECRET) && !exported.contains("revision"),
            "{exported}"
        );
        is_unchanged(apply(node, &exported, "--prune", 0)?)?;
        ensure!(audit_of(&node.api(), "kind=apply_configuration")?.len() == 1);
        ensure!(audit_of(&node.api(), "kind=create_rule")?.len() == 2);

        let other = Cluster::on_loopback(1)?;
        let other = &other.nodes[0];
        apply(other, "[policy]", "--prune --yes", 0)?;
        let names = exported
            .split("env = \"")
            .skip(2)
            .filter_map(|rest| rest.split('"').next());
        let variables = Vec::from_iter(names.map(|name| match name {
            _ if name.ends_with("_URL") => (name, file.url.as_str()),
            _ if name.contains("_KEY_PEM") => (name, file.key.as_str()),
            _ => (name, SECRET),
        }));
        let missing = apply(other, &exported, "--yes", 5)?;
        ensure!(variables.iter().all(|(name, _)| missing.contains(name)), "{missing}");
        ends(apply_with(other, &exported, "--yes", &variables)?, 0)?;
        exports(other, &exported)?;
        is_unchanged(ends(apply_with(other, &exported, "--prune", &variables)?, 0)?)?;

        let rotated = [
            ("SECRET", "another-secret-that-is-long-enough"),
            ("URL", &format!("{}2", file.url)),
            ("KEY", &format!("The same key\n{}", file.key)),
        ];
        let plan = ends(apply_with(node, &file.text, "--yes", &rotated)?, 0)?;
        ensure!(
            plan.matches("set from the file").count() == file.text.matches("env =").count(),
            "{plan}"
        );
        is_unchanged(ends(apply_with(node, &file.text, "", &rotated)?, 0)?)
    });
}

#[test]
fn an_earlier_export_reverts_later_changes() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        node.cli("rule create guests --user guest-* --refuse")?;
        let before = export(node)?;
        let later = r#"
            policy = { issuer = "Example", default_country = "41" }
            retention.max_bytes = 1_000_000_000
            appearance.name = "Example"
            portal = [{ name = "login", url = "https://login.example.org" }]
            template = [{ name = "sms", language = "en", text = "Use {code}" }]
            rule = [{ name = "guests", position = 5, when.places = ["DE"], application = "gateway", enabled = false }]
            client = [{ name = "gateway", networks = ["192.0.2.1"], note = "new", radius.disconnect_port = 3799 }]

            [[application]]
            name = "gateway"
            factors = [["password"], ["code"]]
            own.lock_ms = 120_000
            approval.group = "managers"
        "#;
        apply(node, later, "--yes", 0)?.must_have(["note: (not set) -> \"new\""])?;
        apply(node, &before, "--yes", 0)?.must_have(["unless you add --prune: portal \"login\"", "0 to delete"])?;
        apply(node, &before, "--yes --prune", 0)?.must_have(["0 to change, 4 to delete"])?;
        exports(node, &before)
    });
}

#[test]
fn a_new_secret_in_the_fields_of_a_preset_is_a_change() {
    with_cluster(1, |cluster| {
        let file = r#"
            [[gateway]]
            name = "sms"
            enabled = false
            settings.preset = "kannel_sms"
            settings.fields = { url = "https://sms.example.org", username = "u", password = { env = "P" }, sender = "IT" }
        "#;
        let with = |password| ends(apply_with(&cluster.nodes[0], file, "--yes", &[("P", password)])?, 0);
        with(SECRET)?;
        is_unchanged(with(SECRET)?)?;
        with("another")?.must_have(["set from the file", "Applied 1 change"])
    });
}

#[test]
fn modes_that_are_left_out_have_their_defaults() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        for (mode, two_step) in [
            ("one_step = true", true),
            ("two_step = false", false),
            ("one_step = true", true),
        ] {
            let file =
                format!("[[client]]\nname = 'vpn'\napplication = 'gateway'\nnetworks = ['192.0.2.1']\nmodes.{mode}");
            apply(node, &file, "--yes", 0)?;
            is_unchanged(apply(node, &file, "", 0)?)?;
            let modes = serde_json::json!({"one_step": true, "two_step": two_step, "passcode_only": false});
            ensure!(node.api().get("/api/v1/clients/vpn")?["modes"] == modes, "{mode}");
        }
        Ok(())
    });
}

#[test]
fn the_export_of_a_radsec_client_needs_no_secret() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let ca = fs::read_to_string(node.ca_file())?;
        let file = format!(
            "[[tls_profile]]\nname = 'radsec'\nserver_name = 'radius.example.org'\nkey_type = 'ecdsa'\n\
             peer_ca_pem = {ca:?}\n[[client]]\nname = 'branch'\napplication = 'gateway'\nnetworks = ['192.0.2.1']\n\
             radius = {{ radsec_profile = 'radsec', radsec_name = 'branch' }}\n"
        );
        apply(node, &file, "--yes", 0)?;
        let exported = export(node)?;
        is_unchanged(apply(node, &exported, "", 0)?)?;
        // As release 0.3 has exported it.
        is_unchanged(apply(
            node,
            file + "secret = { env = 'QUORATE_UNSET', keep = true }",
            "",
            0,
        )?)?;
        node.api().ask("DELETE", "/api/v1/clients/branch", None)?;
        apply(node, &exported, "--yes", 0)?.must_have(["Applied 1 change"])?;
        exports(node, &exported)
    });
}
