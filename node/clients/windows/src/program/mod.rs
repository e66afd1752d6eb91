//! The commands of `quorate-agent.exe`.

mod service;

use std::error::Error;
use std::process::ExitCode;
use std::{env, io};

use quorate_logon::Event;
use windows_registry::LOCAL_MACHINE;
use zeroize::Zeroizing;

use crate::system::{agent, event_log, state_dir};

const SETTINGS: &str = r"SOFTWARE\Quorate";
const USAGE: &str = "\
Usage: quorate-agent COMMAND

Run all commands as an administrator.

  enrol [OPTIONS] TOKEN  Enrol this machine with a machine token (- reads it from standard input)
      --servers LIST     Save the addresses of the nodes, separated by commas
      --if-needed        Keep an existing enrolment
  check                  Show whether a second factor is enforced, and exit with 1 if it is not
  check-in               Report to the cluster now
  enforce off            Show the other sign-in options again, regardless of Group Policy
  enforce on             Undo `enforce off`
  forget                 Delete the enrolment, the offline credentials and the local settings";

type Outcome = Result<ExitCode, Box<dyn Error>>;

/// Runs the command on the command line. The exit code is 1 for a failure and 2 for incorrect usage.
pub fn run() -> ExitCode {
    let arguments: Vec<_> = env::args_os()
        .skip(1)
        .map(|word| word.to_string_lossy().into_owned())
        .collect();
    command(&arguments.iter().map(String::as_str).collect::<Vec<_>>()).unwrap_or_else(|error| {
        eprintln!("Error: {error}");
        ExitCode::FAILURE
    })
}

fn command(arguments: &[&str]) -> Outcome {
    match *arguments {
        ["help"] | [.., "--help" | "-h" | "/?"] => done(USAGE),
        ["--version"] => done(concat!("quorate-agent ", env!("CARGO_PKG_VERSION"))),
        // The installer shows no output, so the reason also goes to the event log.
        ["enrol", ref options @ .., token] if !token.starts_with("--") => enrol(options, token)
            .inspect_err(|error| event_log::write(Event::EnrolmentFailed, &format!("Enrolment failed: {error}"))),
        ["check"] => {
            let report = agent().self_check();
            println!("{}", report.to_string().trim_end());
            Ok(if report.enforced {
                ExitCode::SUCCESS
            } else {
                ExitCode::FAILURE
            })
        }
        ["check-in"] => {
            agent().check_in()?;
            done("Checked in.")
        }
        ["enforce", "off"] => {
            agent().suspend(true)?;
            done("Enforcement is suspended. Users can log on without a second factor.")
        }
        ["enforce", "on"] => {
            agent().suspend(false)?;
            done("The Enforce setting applies again. To see the result, run `quorate-agent check`.")
        }
        ["forget"] => forget(),
        ["service"] => Ok(service::run().map(|()| ExitCode::SUCCESS)?),
        _ => incorrect_usage(),
    }
}

fn enrol(mut options: &[&str], token: &str) -> Outcome {
    let (mut if_needed, mut servers) = (false, "");
    loop {
        match options {
            [] => break,
            ["--if-needed", rest @ ..] => (if_needed, options) = (true, rest),
            ["--servers", list, rest @ ..] => (servers, options) = (list, rest),
            _ => return incorrect_usage(),
        }
    }
    state_dir::create()?;
    // This comes before any change: ordinary users can start a repair of the installation, which runs as SYSTEM.
    if if_needed && agent().is_enrolled() {
        return done("This machine is already enrolled.");
    }
    let mut token = Zeroizing::new(token.to_owned());
    if *token == "-" {
        token.clear();
        io::stdin().read_line(&mut token)?;
    }
    let settings = LOCAL_MACHINE.create(SETTINGS)?;
    let previous = settings.get_value("Nodes");
    if !servers.is_empty() {
        settings.set_string("Nodes", servers)?;
    }
    if let Err(error) = agent().enrol(token.trim()) {
        // A mistyped address must not disconnect a machine that was working.
        let _ = match previous {
            Ok(nodes) => settings.set_value("Nodes", &nodes),
            Err(_) => settings.remove_value("Nodes"),
        };
        return Err(error.into());
    }
    done("This machine is enrolled. To test it, log on with the Quorate tile.")
}

fn forget() -> Outcome {
    state_dir::remove()?;
    if LOCAL_MACHINE.open(SETTINGS).is_ok() {
        LOCAL_MACHINE.remove_tree(SETTINGS)?;
    }
    done("This machine is no longer enrolled. Revoke it in Quorate too.")
}

fn done(message: &str) -> Outcome {
    println!("{message}");
    Ok(ExitCode::SUCCESS)
}

fn incorrect_usage() -> Outcome {
    eprintln!("{USAGE}");
    Ok(ExitCode::from(2))
}
