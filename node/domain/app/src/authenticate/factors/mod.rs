//! What follows the password: sent codes, phones, passkeys, trusted browsers and approvals.

pub(super) mod approval;
pub(super) mod delivery;
pub(super) mod devices;
pub(super) mod passkeys;
pub(super) mod patience;
pub(super) mod phone;
pub(super) mod saved_codes;
