//! Checks the simulator itself: seeds repeat exactly, and some of them, which cover every fault, find no violation.

use std::process::{Command, Output};

fn simulate(arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_simulate"));
    command.args(arguments).env("RUST_LIB_BACKTRACE", "0");
    command.output().expect("simulate runs")
}

fn text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned() + &String::from_utf8_lossy(&output.stderr)
}

#[test]
fn one_healed_majority_serves_while_all_other_faults_last() {
    let output = simulate(&["--liveness", "--seeds", "8"]);
    assert!(output.status.success(), "{}", text(&output));
}

/// In this seed, the line of a preferred node is congested.
#[test]
fn a_sick_minority_is_no_worse_than_a_dead_one() {
    let output = simulate(&["--sick-or-dead", "--seed", "24"]);
    assert!(output.status.success(), "{}", text(&output));
}

/// In these seeds, the leader dies beside a stalled disk, and beside a slow one.
#[test]
fn the_cluster_survives_a_failure_whenever_status_says_so() {
    let output = simulate(&["--survives", "--seed", "22", "--seeds", "8"]);
    assert!(output.status.success(), "{}", text(&output));
}

#[test]
fn a_build_without_the_patches_refuses_to_look_for_planted_bugs() {
    for option in ["--mutants", "--mutant=NoRelay"] {
        let output = simulate(&[option]);
        assert!(!output.status.success());
        assert!(text(&output).contains("has no planted bugs"), "{}", text(&output));
    }
}

mod extended {
    use super::*;

    #[test]
    #[ignore = "takes a minute: run ops/test --all"]
    fn a_seed_is_the_same_run_each_time() {
        let runs = ["3", "4"].map(|seed| {
            let [first, again] = [simulate(&["--one", seed]), simulate(&["--one", seed])];
            assert!(first.status.success(), "{}", text(&first));
            assert_eq!(first.stdout, again.stdout);
            first.stdout
        });
        assert_ne!(runs[0], runs[1]);
    }

    /// `ops/dev/soak` runs more seeds, for as long as you like.
    #[test]
    #[ignore = "takes minutes: run ops/test --all"]
    fn twelve_seeds_hold_every_invariant_and_cover_every_fault() {
        let output = simulate(&["--seeds", "12", "--covered"]);
        println!("{}", text(&output));
        assert!(output.status.success());
    }
}
