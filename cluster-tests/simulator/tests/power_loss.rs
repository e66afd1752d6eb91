//! Power cuts of one node or of all. `ops/dev/soak` runs many more.

use std::process::Command;

#[test]
fn sixty_power_cuts_lose_nothing_acknowledged() {
    let mut command = Command::new(env!("CARGO_BIN_EXE_power-loss"));
    command.args(["--cuts", "60"]).env("RUST_LIB_BACKTRACE", "0");
    let output = command.output().expect("power-loss runs");
    println!(
        "{}{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
    assert!(output.status.success());
}
