//! The replicated side of risk-based authentication: what is known about past logins, and the rating of a new one.
//!
//! The node that receives a login looks its address up and rates it, with the crate `quorate-risk`. The [`Rating`]
//! travels in the verdict. `decide` only applies it ([`crate::plan`]), and the same log entry teaches the
//! [`RiskModel`]. So the scoring can use floating point and location data, and can change without a new level.

mod history;
mod location;
mod model;
mod population;
mod rating;
mod sighting;

pub use self::{
    history::{History, Incident, Known, Minute, Trip},
    location::{
        AddressInfo, Coordinates, Country, ListKind, ListKinds, Location, MalformedPlace, PlaceTest, parse_asn,
    },
    model::{RiskModel, Spraying},
    population::{Feature, Usage},
    rating::{Rating, RiskAction, RiskLevel, ScoredSignal, Signal},
    sighting::{BrowserFamily, SeenAddress, SeenBrowser, Sighting, Site, System, UserAgent},
};
