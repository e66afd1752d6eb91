//! `pam_quorate.so`: passes the conversation of a Linux login on to the cluster, which alone evaluates it.
//!
//! It runs inside other programs, some of them set-uid. So it takes nothing from the environment, starts no thread, and
//! keeps nothing between logins. A panic must not end them either: `pam_hooks!` catches it and returns `PAM_ABORT`,
//! which fails the login.

mod cluster;
mod limits;
mod options;

use std::ffi::CStr;
use std::os::unix::net::UnixDatagram;

use pam::constants::{PAM_ERROR_MSG, PAM_PROMPT_ECHO_OFF, PAM_SILENT, PAM_TEXT_INFO, PamFlag, PamResultCode};
use pam::conv::Conv;
use pam::items::{RHost, Service};
use pam::module::{PamHandle, PamHooks};
use quorate_agent_client::idempotency_key;
use quorate_api::{Confidential, JudgeLogin, LoginVerdict};

use crate::cluster::Cluster;
use crate::options::Options;

#[cfg(panic = "abort")]
compile_error!("build with panic = \"unwind\", or a panic in this module ends sudo or sshd");

struct Module;

pam::pam_hooks!(Module);

impl PamHooks for Module {
    fn sm_authenticate(handle: &mut PamHandle, arguments: Vec<&CStr>, flags: PamFlag) -> PamResultCode {
        let Err(denial) = authenticate(handle, &arguments, flags) else {
            return PamResultCode::PAM_SUCCESS;
        };
        log(&format!("{}: {denial}", handle.get_user(None).unwrap_or_default()));
        match denial {
            Denial::Rejected | Denial::NoVerdict(_) => PamResultCode::PAM_AUTH_ERR,
            Denial::Unreachable(_) => PamResultCode::PAM_AUTHINFO_UNAVAIL,
            Denial::Setup(_) => PamResultCode::PAM_SERVICE_ERR,
            Denial::Conversation => PamResultCode::PAM_CONV_ERR,
        }
    }

    /// There are no credentials to set, but sshd gives up unless some module succeeds.
    fn sm_setcred(_: &mut PamHandle, _: Vec<&CStr>, _: PamFlag) -> PamResultCode {
        PamResultCode::PAM_SUCCESS
    }
}

/// Why a user is denied.
#[derive(Debug, thiserror::Error)]
enum Denial {
    #[error("the login was rejected; see the audit log for the reason")]
    Rejected,
    #[error("the login could not be verified: {0}")]
    NoVerdict(String),
    /// Only if no node has answered at all. Some sites then fall back on another module, and nothing that a user types
    /// or leaves unanswered may lead there.
    #[error("no node can be reached: {0}")]
    Unreachable(String),
    #[error("{0}")]
    Setup(String),
    #[error("the user entered nothing, or the input is not UTF-8")]
    Conversation,
}

impl From<PamResultCode> for Denial {
    fn from(_: PamResultCode) -> Self {
        Denial::Conversation
    }
}

fn authenticate(handle: &mut PamHandle, arguments: &[&CStr], flags: PamFlag) -> Result<(), Denial> {
    let options = Options::parse(arguments).map_err(Denial::Setup)?;
    let mut cluster = Cluster::of(&options).map_err(Denial::Setup)?;
    let user = handle.get_user(None)?;
    let conversation: Conv = handle.get_item()?.ok_or(Denial::Conversation)?;
    let (service, host) = (handle.get_item::<Service>()?, handle.get_item::<RHost>()?);
    let service = service.map(|name| ("Called-Station-Id".to_owned(), name.to_string_lossy().into_owned()));
    let typed = ask(&conversation, &options.prompt)?;
    // The filler must not count towards a user's lockout. The cluster is still asked, under another name, so that the
    // questions and their timing do not reveal which accounts exist. Anyone can type the filler, and someone may have
    // that other name, so its verdict never admits this user.
    let is_refused = is_filler(typed.expose());
    let mut login = JudgeLogin {
        passkey: None,
        user: if is_refused {
            format!("{user} (refused by sshd)")
        } else {
            user
        },
        typed,
        state: None,
        address: host.and_then(|host| host.to_str().ok()?.parse().ok()),
        attributes: service.into_iter().collect(),
        browser: None,
        idempotency_key: None,
    };
    for _ in 0..limits::STEPS {
        login.idempotency_key = Some(idempotency_key().map_err(|error| Denial::Setup(error.to_string()))?);
        let judged = cluster.judge(&login)?;
        let (style, result) = match judged.result {
            LoginVerdict::Accepted if !is_refused => (PAM_TEXT_INFO, Ok(())),
            LoginVerdict::Accepted | LoginVerdict::Rejected => (PAM_ERROR_MSG, Err(Denial::Rejected)),
            LoginVerdict::Challenge => {
                login.typed = ask(&conversation, &judged.message.unwrap_or_default())?;
                login.state = judged.state;
                continue;
            }
        };
        if let Some(message) = judged.message.filter(|_| flags & PAM_SILENT == 0) {
            // The verdict holds even where nothing can be shown.
            let _ = conversation.send(style, &printable(&message));
        }
        return result;
    }
    Err(Denial::NoVerdict("too many challenges".to_owned()))
}

/// For an account that it will refuse anyway, sshd replaces the password with a filler of the same length.
fn is_filler(typed: &str) -> bool {
    const FILLER: &[u8] = b"\x08\n\r\x7fINCORRECT";
    !typed.is_empty()
        && typed
            .as_bytes()
            .chunks(FILLER.len())
            .all(|part| FILLER.starts_with(part))
}

fn ask(conversation: &Conv, question: &str) -> Result<Confidential, Denial> {
    let prompt = format!("{}: ", printable(question).trim_end_matches([' ', ':', '.']));
    let answer = conversation.send(PAM_PROMPT_ECHO_OFF, &prompt)?;
    let typed = answer.as_ref().and_then(|answer| answer.as_str().ok());
    typed.map(Confidential::from).ok_or(Denial::Conversation)
}

/// Without what a terminal or a log would obey.
fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// To `authpriv.warning`. A login does not wait for the log, nor fail with it.
fn log(text: &str) {
    let line = format!("<84>pam_quorate[{}]: {}", std::process::id(), printable(text));
    let _ = UnixDatagram::unbound().and_then(|socket| {
        socket.set_nonblocking(true)?;
        socket.send_to(line.as_bytes(), "/dev/log")
    });
}
