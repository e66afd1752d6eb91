//! `quorate-agent.exe`: enrols this machine, checks its protection and runs the service.

use std::process::ExitCode;

#[cfg(windows)]
fn main() -> ExitCode {
    quorate_provider::run()
}

#[cfg(not(windows))]
fn main() -> ExitCode {
    eprintln!("quorate-agent runs only on Windows.");
    ExitCode::FAILURE
}
