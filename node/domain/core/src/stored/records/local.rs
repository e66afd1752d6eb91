use minicbor::{Decode, Encode};

use crate::{federation::UserAttributes, stored::records::Group, values::ids::UserId};

/// What administrators record about a user in addition to what a directory says, if there is one.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct Local {
    /// The names of local groups, sorted; they count like those of the directory.
    #[n(0)]
    pub groups: Box<[Group]>,
    /// Until when the user may do without a token where an application lets such users through, in ms since 1970; none
    /// for as long as the application does.
    #[n(1)]
    pub enrol_by_ms: Option<u64>,
    /// The language of messages to the user, as [`crate::names::language`] writes it; empty for none. Used if no
    /// directory states one.
    #[n(2)]
    pub language: Box<str>,
    /// The user's manager, in place of the one that a directory names.
    #[n(3)]
    pub manager: Option<UserId>,
    /// Attributes for clients. They take precedence over those of a directory.
    #[n(4)]
    pub attributes: Option<UserAttributes>,
    /// Whether `enrol_by_ms` only extends the dates of applications. Otherwise it only shortens them.
    #[cbor(n(5), skip_if = "crate::values::codec::is_false")]
    pub enrol_by_extends: bool,
}
