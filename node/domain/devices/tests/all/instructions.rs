//! Filling in the instructions.

use quorate_devices::{PRESETS, Step, Values, preset};

use crate::steps;

#[test]
fn every_placeholder_is_filled_for_any_number_of_nodes() {
    for preset in PRESETS {
        for nodes in 0..=5 {
            for Step { path, rows } in steps(preset, nodes, "secret") {
                for row in &rows {
                    assert!(!(row.value.contains('{') && row.value.contains('}')), "{path}: {row:?}");
                    assert_eq!(row.field.is_empty(), rows[0].field.is_empty(), "{path}: {row:?}");
                }
            }
        }
    }
}

#[test]
fn a_device_gets_the_unchanged_secret_and_as_many_nodes_as_it_takes() {
    for preset in PRESETS {
        let text = format!("{:?}", steps(preset, 5, "a{port}b"));
        let expected = match preset.id {
            "aruba" | "ruckus" | "sonicwall" | "watchguard" => 2,
            "fortigate" => 3,
            _ => 5,
        };
        let listed = (1..=5).filter(|n| text.contains(&format!("192.0.2.1{n}")));
        assert_eq!(listed.count(), expected, "{text}");
        assert!(text.contains("a{port}b"), "{text}");
    }
}

#[test]
fn the_timeout_is_the_clients_and_is_rounded_up() {
    let steps = preset("cisco-asa").unwrap().instructions(&Values {
        servers: &[("192.0.2.11".into(), 1645)],
        secret: "secret",
        retry_timeout_ms: 2_500,
        retry_tries: 4,
    });
    for line in [" authentication-port 1645", " retry-interval 3", " timeout 12"] {
        assert!(steps[0].rows.iter().any(|row| row.value == line), "{steps:?}");
    }
}
