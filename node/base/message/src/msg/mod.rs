//! The catalogue: one function for each message, in one file for each subject.
//!
//! There are three forms of text:
//!
//! - A *problem* continues a sentence that starts with the name of a field, in the singular: `is too long`.
//! - A *hint* says how to fix a problem. It starts in lower case and has no full stop: `use at most 8 bytes`.
//! - A *sentence* stands alone: `This name is already taken.`
//!
//! The build fails if a message has no translation, or if nothing uses it.

mod accounting;
mod address_data;
mod alerts;
mod applications;
mod attempts;
mod attestation;
mod changes;
mod client_options;
mod clients;
mod cluster;
mod directories;
mod examinations;
mod failures;
mod federation;
mod fields;
mod gateways;
mod imported_tokens;
mod imported_users;
mod imports;
mod isolation;
mod limits;
mod netlogon;
mod passwords;
mod portals;
mod presets;
mod ratings;
mod requests;
mod templates;
mod tls_profiles;
mod tokens;
mod upgrades;
mod users;

pub use self::{
    accounting::*, address_data::*, alerts::*, applications::*, attempts::*, attestation::*, changes::*,
    client_options::*, clients::*, cluster::*, directories::*, examinations::*, failures::*, federation::*, fields::*,
    gateways::*, imported_tokens::*, imported_users::*, imports::*, isolation::*, limits::*, netlogon::*, passwords::*,
    portals::*, presets::*, ratings::*, requests::*, templates::*, tls_profiles::*, tokens::*, upgrades::*, users::*,
};
use crate::Declaration;

/// Every message of the catalogue.
pub fn all() -> impl Iterator<Item = &'static Declaration> {
    let subjects = [
        accounting::DECLARED,
        address_data::DECLARED,
        alerts::DECLARED,
        applications::DECLARED,
        attempts::DECLARED,
        attestation::DECLARED,
        changes::DECLARED,
        client_options::DECLARED,
        clients::DECLARED,
        cluster::DECLARED,
        directories::DECLARED,
        examinations::DECLARED,
        failures::DECLARED,
        federation::DECLARED,
        fields::DECLARED,
        gateways::DECLARED,
        imported_tokens::DECLARED,
        imported_users::DECLARED,
        imports::DECLARED,
        isolation::DECLARED,
        limits::DECLARED,
        netlogon::DECLARED,
        passwords::DECLARED,
        portals::DECLARED,
        presets::DECLARED,
        ratings::DECLARED,
        requests::DECLARED,
        templates::DECLARED,
        tls_profiles::DECLARED,
        tokens::DECLARED,
        upgrades::DECLARED,
        users::DECLARED,
    ];
    subjects.into_iter().flatten()
}
