//! What the status looks like.

use quorate_api::{AuditExtent, GatewayHealth, GatewayState, NodeRole, TimeAhead};

use super::*;

pub fn status(voters: u64) -> ClusterStatus {
    let node = |id| NodeStatus {
        id,
        name: format!("n{id}"),
        site: "here".into(),
        witness: false,
        role: if id == 1 { NodeRole::Leader } else { NodeRole::Voter },
        cluster: String::new(),
        radius: String::new(),
        https: String::new(),
        down_since_ms: None,
        datagram_bytes: None,
        version: Some("0.2.0".into()),
        lag: None,
        health: None,
    };
    ClusterStatus {
        cluster_id: "00".into(),
        node: 1,
        leader: Some(1),
        term: 1,
        quorum: true,
        last_log_index: 1,
        committed_index: 1,
        applied_index: 1,
        snapshot_index: None,
        clock_in_time: true,
        clock_ahead_ms: Some(0),
        time_ahead: None,
        behind: false,
        disk_short: false,
        majority_disk_short: false,
        audit_fills_disk_in_ms: None,
        disk_free_bytes: Some(1 << 30),
        disk_waiting_ms: 0,
        level: 2,
        links: Vec::new(),
        cloned_nodes: Vec::new(),
        blocked_nodes: Vec::new(),
        nodes_in_conflict: Vec::new(),
        audit: AuditExtent {
            records: 1,
            missing_segments: 0,
            index: None,
        },
        backups: None,
        pending_changes: Vec::new(),
        gateways: Vec::new(),
        nodes: (1..=voters).map(node).collect(),
        membership_changing: false,
        not_started: Vec::new(),
        isolation: None,
        possibly_isolated: Vec::new(),
    }
}

#[test]
fn a_gateway_says_how_it_stands_and_what_went_wrong_last() {
    let gateway = |name: &str, state, backing_off_ms, last_error: &str, last_error_ms| GatewayHealth {
        name: name.into(),
        kind: "http".into(),
        channels: vec!["sms".into()],
        state,
        backing_off_ms,
        last_error: last_error.into(),
        last_error_message: None,
        last_error_ms,
    };
    let (mut status, at_ms) = (status(1), Some(1_760_000_000_000));
    status.gateways = vec![
        gateway("first", GatewayState::BackingOff, Some(5_000), "unreachable", at_ms),
        gateway("second", GatewayState::Up, None, "", None),
    ];
    let text = text(&View { status, vitals: None }, 0);
    let lines: Vec<&str> = text.lines().skip_while(|line| !line.starts_with("GATEWAY")).collect();
    let wanted = [
        "GATEWAY  KIND  CHANNELS  STATE                      LAST ERROR",
        "first    http  sms       DOWN, backing off for 5 s  2025-10-09 08:53:20 UTC: unreachable",
        "second   http  sms       up                         -",
    ];
    assert_eq!(lines, wanted);
}

#[test]
fn a_time_that_is_ahead_comes_first() {
    let mut status = status(1);
    status.time_ahead = Some(TimeAhead {
        by_ms: 3_540_000,
        until_ms: 1_760_000_000_000,
        remedy: "to end this now, run: quorate upgrade finalize".into(),
    });
    let text = text(&View { status, vitals: None }, 0);
    let wanted = "\
log's time  AHEAD by 59 min: no login is answered until 2025-10-09 08:53:20 UTC
            to end this now, run: quorate upgrade finalize
quorum      yes
";
    assert!(text.starts_with(wanted), "{text}");
}

#[test]
fn a_sealed_or_drained_node_is_a_warning_and_a_witness_is_none() {
    let report = |id, sealed, draining| NodeVitals {
        id,
        sealed,
        draining,
        clock_in_time: true,
        ..NodeVitals::default()
    };
    let nodes = vec![report(1, true, false), report(2, false, true), report(3, false, false)];
    let vitals = Some(Vitals {
        nodes,
        ..Vitals::default()
    });
    let mut status = status(3);
    status.nodes[2].witness = true;
    let text = text(&View { status, vitals }, 0);
    assert!(text.contains("n1: sealed") && text.contains("n2: drained"), "{text}");
    assert!(text.contains("witness") && !text.contains("n3:"), "{text}");
}

#[test]
fn a_node_that_serves_in_isolation_does_not_say_that_logins_have_stopped() {
    let mut view = View {
        status: status(3),
        vitals: Some(Vitals {
            nodes: vec![NodeVitals {
                id: 1,
                clock_in_time: true,
                ..NodeVitals::default()
            }],
            resilience: Some(Resilience {
                now: quorate_api::Tolerance::Outage(String::new()),
                unknown: None,
                nodes: Vec::new(),
            }),
            ..Vitals::default()
        }),
    };
    let says =
        |view: &View| ["logins have stopped", "answers no logins", "ISOLATED"].map(|it| text(view, 0).contains(it));
    assert_eq!(says(&view), [true, true, false]);
    view.status.isolation = Some(quorate_api::Isolation {
        serving: true,
        ..Default::default()
    });
    assert_eq!(says(&view), [false, false, true]);
}

#[test]
fn an_unknown_margin_is_shown_with_its_cause() {
    let vitals = Some(Vitals {
        resilience: Some(Resilience {
            now: quorate_api::Tolerance::Failures(0),
            unknown: Some("a report is late".into()),
            nodes: Vec::new(),
        }),
        ..Vitals::default()
    });
    let status = status(3);
    let text = text(&View { status, vitals }, 0);
    assert!(
        text.contains("unknown: a report is late") && !text.contains("no failure"),
        "{text}"
    );
}

#[test]
fn each_cause_of_a_sick_node_is_named_once_even_without_its_report() {
    let mut status = status(3);
    for (node, causes) in status
        .nodes
        .iter_mut()
        .zip(["wrong_clock starved", "slow_disk starved", "too_hot"])
    {
        node.health = Some(quorate_api::NodeHealth {
            causes: causes.split(' ').map(str::to_owned).collect(),
            flush_ms: Some(201.3),
            pause_ms: Some(400.0),
            ..Default::default()
        });
    }
    let report = NodeVitals {
        id: 1,
        pressure: Some(quorate_api::Pressure {
            processor_percent: 60,
            memory_percent: 35,
        }),
        ..NodeVitals::default()
    };
    let vitals = Some(Vitals {
        nodes: vec![report],
        ..Vitals::default()
    });
    let text = text(&View { status, vitals }, 0);
    let warnings = Vec::from_iter(
        text.lines()
            .filter_map(|line| Some(line.strip_prefix("WARNING")?.trim())),
    );
    let wanted = [
        "n1: its clock is wrong",
        "n1: is short of memory: it pauses for 400 ms",
        "n2: its disk is slow: a flush takes 201 ms",
        "n2: is short of processor time or memory: it pauses for 400 ms",
        "n3: is sick: too_hot",
    ];
    assert_eq!(warnings, wanted);
    assert!(text.contains("n2    201 ms  400 ms  -"), "{text}");
}
