//! The pages that the console and the portals both have.

pub mod branding;
pub mod language;
pub mod passkeys;
pub mod sign_in;
pub mod trouble;
