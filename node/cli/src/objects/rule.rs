//! `quorate rule`: rules choose another application for some logins, or reject them.

use clap::Args;
use quorate_api::{Rule, RuleConditions, RuleSettings};

use super::{Help, Kind, NoExtras, Options};
use crate::{
    exit::Done,
    options::{filled, pair},
    output::{Table, enabled, facts, joined_or},
};

const DETAILS: &str = "\
The first enabled rule whose conditions all match applies. If no rule matches,
the login uses its client's application. To see which rule applies to a login,
run `quorate policy explain`. To test a draft, run `quorate policy whatif`.

Examples:
  quorate rule create admins --user 'adm-*' --application strict
  quorate rule create guests --client wifi --application light \\
      --attribute 'Called-Station-Id=*:guests'
  quorate rule create partners --group partners --network 203.0.113.0/24 \\
      --refuse
  quorate rule create nearby --place DE,AT --application light
  quorate rule change admins --position 5
  quorate rule disable guests";

impl Kind for Rule {
    type Create = Settings;
    type Change = RuleChange;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage rules, which choose another application for some logins or reject them",
        details: DETAILS,
        placeholder: "RULE",
        none: "No rules; every login uses its client's application.\nTo create one, see: quorate rule create --help",
        notes: &[
            ("list", "They are evaluated in this order"),
            (
                "change",
                "If you give a condition, all conditions are replaced, except that places are kept without --place",
            ),
            ("disable", "Logins skip it"),
        ],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("POSITION", |it| it.position)
            .column("RULE", |it| &it.name)
            .column("ID", |it| &it.id)
            .column("STATE", |it| enabled(it.enabled))
            .column("WHEN", |it| conditions(&it.when))
            .column("THEN", then)
    }

    fn text(&self) -> String {
        facts(&[
            ("rule", self.name.clone()),
            ("id", self.id.clone()),
            ("position", self.position.to_string()),
            ("state", enabled(self.enabled)),
            ("when", conditions(&self.when)),
            ("then", then(self)),
            ("revision", self.revision.to_string()),
        ])
    }
}

#[derive(Debug, Args)]
pub struct RuleChange {
    /// Remove all conditions, so that the rule matches every login
    #[arg(long, conflicts_with_all = ["client", "group", "user", "network", "place", "attribute"])]
    always: bool,
    #[command(flatten)]
    settings: Settings,
}

impl Options<RuleSettings> for RuleChange {
    fn request(self, name: Option<String>) -> Done<RuleSettings> {
        let mut request = self.settings.request(name)?;
        if self.always {
            request.when = Some(RuleConditions::default());
        }
        Ok(request)
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Rules with a lower position are evaluated first [default for a new rule: after the last one]
    #[arg(long, value_name = "N")]
    position: Option<u32>,
    /// Match logins through this RADIUS client
    #[arg(long)]
    client: Option<String>,
    /// Match users in one of these groups; repeat for more
    #[arg(long)]
    group: Vec<String>,
    /// Match user names by pattern: * matches any characters, and ? matches one. A pattern that contains @ is compared
    /// with name@domain
    #[arg(long, value_name = "PATTERN")]
    user: Option<String>,
    /// Match users whose own IP address (Calling-Station-Id, or else Framed-IP-Address) is in this network; repeat for
    /// more
    #[arg(long, value_name = "CIDR")]
    network: Vec<String>,
    /// Match users whose own IP address is in this country (DE), region (US-CA) or autonomous system (AS3320); repeat
    /// for more ("" for anywhere)
    #[arg(long, value_delimiter = ',')]
    place: Option<Vec<String>>,
    /// Match requests with this attribute, such as NAS-Port-Type=19; repeat for more, all of which must match
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair("NAS-Port-Type=19"))]
    attribute: Vec<(String, String)>,
    /// Use this application for matching logins
    #[arg(long, conflicts_with = "refuse")]
    application: Option<String>,
    /// Reject matching logins, even if all factors are correct
    #[arg(long)]
    refuse: bool,
}

impl Options<RuleSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<RuleSettings> {
        let when = RuleConditions {
            client: self.client,
            groups: self.group,
            user: self.user,
            networks: self.network,
            places: self.place.map(filled),
            attributes: self.attribute.into_iter().collect(),
        };
        Ok(RuleSettings {
            name,
            position: self.position,
            when: (when != RuleConditions::default()).then_some(when),
            application: self.application,
            refuse: self.refuse,
        })
    }
}

fn conditions(when: &RuleConditions) -> String {
    let mut parts = Vec::new();
    parts.extend(when.client.iter().map(|client| format!("client {client}")));
    parts.extend(when.user.iter().map(|pattern| format!("user {pattern}")));
    if !when.groups.is_empty() {
        parts.push(format!("in group {}", when.groups.join(" or ")));
    }
    if !when.networks.is_empty() {
        parts.push(format!("from {}", when.networks.join(" or ")));
    }
    parts.extend(
        when.places
            .iter()
            .map(|places| format!("located in {}", places.join(" or "))),
    );
    parts.extend(when.attributes.iter().map(|(name, value)| format!("{name} = {value}")));
    joined_or(&parts, "always")
}

fn then(rule: &Rule) -> String {
    match &rule.application {
        Some(application) => format!("application {application}"),
        None => "refuse".to_owned(),
    }
}
