//! `quorate geo-profile`: the countries, regions and networks that can access a portal.

use clap::{Args, Subcommand};
use quorate_api::{Admission, GeoProfile, GeoProfileSettings, TestGeoProfile, endpoints};

use super::{Extras, Help, Kind, Options, Session};
use crate::{
    exit::Done,
    options::filled,
    output::{Table, enabled, facts, or_dash, yes_no},
};

const DETAILS: &str = "\
The most specific entry that matches an address applies: a network, then a
region, then a country. Private addresses have no country, so allow them by
network. Country data is built in (IP Geolocation by DB-IP, https://db-ip.com).
To use regions, add a location database with `quorate address-source`.

Examples:
  quorate geo-profile create alps --allow DE,AT,CH,10.0.0.0/8
  quorate geo-profile set alps --deny 10.66.0.0/16
  quorate geo-profile test alps 192.0.2.1
  quorate portal set staff --geo-profile alps";

impl Kind for GeoProfile {
    type Create = Settings;
    type Set = Settings;
    type Extras = GeoProfileExtras;

    const HELP: Help = Help {
        about: "Manage geographic profiles, which limit access to portals by country, region or network",
        details: DETAILS,
        placeholder: "PROFILE",
        none: "No geographic profiles yet. To create one, see: quorate geo-profile create --help",
        notes: &[("disable", "Portals that use it deny all addresses")],
    };
    const CONFIRMS_DELETE: bool = false;

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("NAME", |it| &it.name)
            .column("ALLOW", |it| or_dash(&it.allow.join(", ")))
            .column("DENY", |it| or_dash(&it.deny.join(", ")))
            .column("OTHERS", |it| if it.allow_others { "allowed" } else { "denied" })
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("use it at a portal:\n  quorate portal set PORTAL --geo-profile {}")
    }

    fn text(&self) -> String {
        let others = if self.allow_others { "allowed" } else { "denied" };
        facts(&[
            ("name", self.name.clone()),
            ("id", self.id.clone()),
            ("allow", or_dash(&self.allow.join(", "))),
            ("deny", or_dash(&self.deny.join(", "))),
            ("others", others.to_owned()),
            ("state", enabled(self.enabled)),
        ])
    }
}

#[derive(Debug, Subcommand)]
pub enum GeoProfileExtras {
    /// Show whether a profile allows an IP address, and why
    Test { profile: String, address: String },
}

impl Extras for GeoProfileExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let Self::Test { profile, address } = self;
        let test = TestGeoProfile { address };
        let api = session.api()?;
        let found = api.tell(endpoints::TEST_GEO_PROFILE, &[&profile], &test).await?;
        session.context.format.show(&found, admission);
        Ok(())
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Countries (DE), regions (US-CA) and networks to allow; replaces the current list
    #[arg(long, value_name = "AREAS", value_delimiter = ',')]
    allow: Option<Vec<String>>,
    /// Countries, regions and networks to deny; replaces the current list
    #[arg(long, value_name = "AREAS", value_delimiter = ',')]
    deny: Option<Vec<String>>,
    /// Allow addresses that match neither list [default: true if the profile is created without --allow]
    #[arg(long)]
    allow_others: Option<bool>,
}

impl Options<GeoProfileSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<GeoProfileSettings> {
        Ok(GeoProfileSettings {
            name,
            allow: self.allow.map(filled),
            deny: self.deny.map(filled),
            allow_others: self.allow_others,
        })
    }
}

fn admission(found: &Admission) -> String {
    facts(&[
        ("may enter", yes_no(found.allowed)),
        ("place", found.place.as_deref().unwrap_or("unknown").to_owned()),
        ("decided by", found.area.as_deref().unwrap_or("no entry").to_owned()),
    ])
}
