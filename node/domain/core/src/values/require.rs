//! Checks of single values, which changes and the settings of configured objects share.

use crate::{
    limits,
    values::{
        ids::Sealed,
        outcome::{Field, Refusal},
    },
};

/// Refuses a value that is out of range.
pub(crate) fn require(holds: bool, field: Field) -> Result<(), Refusal> {
    Refusal::Invalid(field).unless(holds)
}

/// Refuses a name or ID that belongs to another object.
pub(crate) fn require_free<Id: PartialEq>(holder: Option<Id>, own: Id) -> Result<(), Refusal> {
    Refusal::NameTaken.unless(holder.is_none_or(|holder| holder == own))
}

pub(crate) fn is_sealed(sealed: &Sealed) -> bool {
    (1..=limits::SEALED_BYTES).contains(&sealed.0.len())
}
