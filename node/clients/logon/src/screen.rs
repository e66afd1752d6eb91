//! What goes into a [`Logon`](crate::Logon) and what comes out.

use std::net::IpAddr;

use zeroize::Zeroizing;

use crate::Language;

/// Where a logon takes place.
#[derive(Clone, Copy, Debug)]
pub struct Context {
    /// Why Windows wants credentials.
    pub scenario: Scenario,
    /// Whether the screen is shown over Remote Desktop.
    pub remote: bool,
    /// The ID of the session that shows the screen.
    pub session: u32,
    /// The address of the Remote Desktop client, if Windows has it.
    pub address: Option<IpAddr>,
    /// The language of the screen.
    pub language: Language,
}

/// The usage scenarios in which the provider takes part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scenario {
    /// `CPUS_LOGON`, which Windows 10 and later also use to unlock.
    Logon,
    /// `CPUS_UNLOCK_WORKSTATION`.
    Unlock,
    /// `CPUS_CREDUI` in a process of SYSTEM: the UAC prompt.
    Elevation,
}

/// A text box. All but [`Field::User`] hide what is typed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// The user name.
    User,
    /// The Windows password.
    Password,
    /// A one-time code.
    Code,
    /// The replacement for an expired password.
    NewPassword,
    /// The same again.
    ConfirmPassword,
}

/// What to show. Everything that is not listed is hidden.
#[derive(Clone, Default)]
pub struct Screen {
    /// What went wrong, in one sentence.
    pub error: Option<String>,
    /// What to do next. May be empty.
    pub message: Zeroizing<String>,
    /// The visible text boxes, from top to bottom. The submit button belongs beside the last one.
    pub fields: Vec<Field>,
    /// The text box that has the focus.
    pub focus: Option<Field>,
    /// The labels of the command links, at most [`MAX_LINKS`](crate::MAX_LINKS).
    pub links: Vec<String>,
    /// A QR code, as rows of modules with `true` for dark. The quiet zone is not included.
    pub qr: Option<Vec<Vec<bool>>>,
    /// Whether to call [`Logon::poll`](crate::Logon::poll) after [`POLL_INTERVAL`](crate::POLL_INTERVAL).
    pub waiting: bool,
    /// Whether to call [`Logon::submit`](crate::Logon::submit) without waiting for the user.
    pub auto_submit: bool,
}

/// Bytes for the Negotiate authentication package.
pub enum Buffer {
    /// A packed `KERB_INTERACTIVE_UNLOCK_LOGON`.
    Logon(Zeroizing<Vec<u8>>),
    /// A packed `KERB_CHANGEPASSWORD_REQUEST`.
    ChangePassword(Zeroizing<Vec<u8>>),
}

impl Buffer {
    /// The bytes, whichever structure they hold.
    pub fn bytes(&self) -> &[u8] {
        let (Self::Logon(bytes) | Self::ChangePassword(bytes)) = self;
        bytes
    }
}
