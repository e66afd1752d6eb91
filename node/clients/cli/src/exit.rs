//! How a command ends: an exit code for scripts, and a message for the operator.

use std::{fmt, process::ExitCode};

use crate::output::remark;

/// The process's exit code. The numbers are an interface: never change or reuse one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum Exit {
    Failed = 1,
    // 2 is clap's: the command line is invalid.
    Refused = 3,
    Unavailable = 4,
    Configuration = 5,
    NotAllowed = 6,
    NotFound = 7,
    AuditBroken = 8,
    OutcomeUnknown = 9,
    LoginRejected = 10,
    NoAnswer = 11,
    UntrustedAnswer = 12,
}

/// The text of `quorate help exit-codes`.
pub const TABLE: &str = "\
Every command ends with one of these codes:

   0  success; for `radius test`: the login was accepted
   1  failed: an error in a file, the system or the node; see the message
   2  usage: the command line is invalid; nothing was attempted
   3  refused: a value is invalid, a name is taken, or the object has changed in
      the meantime; nothing was changed. For `run`: the node was removed, or
      its data needs a newer release; systemd does not restart it
   4  unavailable: no node answered, there is no quorum, or a disk is full;
      nothing was changed, and it is safe to retry later
   5  configuration: the configuration file is invalid; all errors were printed
   6  not allowed: the admin socket requires root, or the API token is missing,
      invalid or lacks the permission
   7  not found: no such user, token, client, …
   8  audit: the audit log failed verification
   9  unknown: no answer came in time; the change may or may not have been made,
      so check before you retry

`quorate radius test` and `quorate radius status` also use:

  10  the login was rejected
  11  no server answered
  12  an answer could not be trusted; usually the shared secrets differ

In a script:

  quorate radius test --server 10.0.0.1 --user alice …
  case $? in
    0)  echo \"alice can log in\" ;;
    10) echo \"wrong password or code\" ;;
    11) echo \"is the node up?\" ;;
    12) echo \"check the shared secret\" ;;
  esac";

/// Why a command failed.
#[derive(Debug)]
pub struct Failure {
    pub exit: Exit,
    /// One sentence, without a full stop.
    pub message: String,
    /// The invalid fields of a request, each with its problem.
    pub fields: Vec<(String, String)>,
    /// What to do about it, one sentence each.
    pub advice: Vec<String>,
    /// Whether it was refused because an object of that name already exists.
    pub conflict: bool,
}

/// What every command returns.
pub type Done<T = ()> = Result<T, Failure>;

impl Failure {
    pub fn new(exit: Exit, message: impl Into<String>) -> Self {
        Failure {
            exit,
            message: message.into(),
            fields: Vec::new(),
            advice: Vec::new(),
            conflict: false,
        }
    }

    pub fn failed(message: impl Into<String>) -> Self {
        Failure::new(Exit::Failed, message)
    }

    pub fn refused(message: impl Into<String>) -> Self {
        Failure::new(Exit::Refused, message)
    }

    /// Adds a sentence that says what to do.
    #[must_use]
    pub fn advise(mut self, advice: impl Into<String>) -> Self {
        self.advice.push(advice.into());
        self
    }

    #[must_use]
    pub fn with_advice(mut self, advice: Vec<String>) -> Self {
        self.advice = advice;
        self
    }

    /// A file, socket or process on this machine failed.
    pub fn system(what: impl fmt::Display, error: impl fmt::Display) -> Self {
        Failure::new(Exit::Failed, format!("{what}: {error}"))
    }

    /// Prints the failure to standard error and returns the exit code for `main`.
    pub fn report(&self) -> ExitCode {
        remark(format!("error: {self}"));
        ExitCode::from(self.exit as u8)
    }
}

/// Converts an error into a [`Failure::system`].
pub trait OrFail<T> {
    /// `what` starts the message, as in `cannot read FILE`.
    fn or_fail(self, what: impl fmt::Display) -> Done<T>;
}

impl<T, E: fmt::Display> OrFail<T> for Result<T, E> {
    fn or_fail(self, what: impl fmt::Display) -> Done<T> {
        self.map_err(|error| Failure::system(what, error))
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)?;
        let fields = self.fields.iter().map(|(field, problem)| format!("{field}: {problem}"));
        for advice in fields.chain(self.advice.iter().cloned()) {
            write!(f, "\n  {}", advice.replace('\n', "\n  "))?;
        }
        Ok(())
    }
}
