//! `quorate rule`: rules choose another application for some logins, or reject them.

use std::slice;

use clap::{Args, Subcommand};
use quorate_api::{Rule, RuleConditions, RuleSettings};

use super::{Change, Extras, Help, Kind, Options, Session, Update, resets};
use crate::{
    api::Api,
    exit::Done,
    labels, names,
    options::{filled, pair, replace_list, replace_value},
    output::{Table, enabled, facts, joined_or, remark},
};

const DETAILS: &str = "\
The first enabled rule whose conditions all match applies. If no rule matches,
the login uses its client's application. To see which rule applies to a login,
run `quorate policy explain`. To test a draft, run `quorate policy what-if`.

Examples:
  quorate rule create admins --user 'adm-*' --application strict
  quorate rule create guests --client wifi --application light \\
      --attribute 'Called-Station-Id=*:guests'
  quorate rule create partners --group partners --network 203.0.113.0/24 \\
      --refuse
  quorate rule create nearby --place DE,AT --application light
  quorate rule set admins --network 10.0.0.0/8   # keeps its other conditions
  quorate rule set admins --network ''           # removes this condition
  quorate rule disable guests";

impl Kind for Rule {
    type Create = Settings;
    type Set = RuleUpdate;
    type Extras = RuleExtras;

    const HELP: Help = Help {
        about: "Manage rules, which choose another application for some logins or reject them",
        details: DETAILS,
        placeholder: "RULE",
        none: "No rules; every login uses its client's application.\nTo create one, see: quorate rule create --help",
        notes: &[
            ("list", "They are evaluated in this order"),
            (
                "set",
                "To remove a condition, give it an empty value: --client \"\", or --attribute NAME=",
            ),
            ("disable", "Logins skip it"),
        ],
    };
    const CHANGE_MEANS_SET: bool = false;

    fn references(&mut self) -> Vec<&mut String> {
        self.when.client.iter_mut().chain(&mut self.application).collect()
    }

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("POSITION", |it| it.position)
            .column("RULE", |it| &it.name)
            .column("STATE", |it| enabled(it.enabled))
            .column("WHEN", |it| joined_or(&conditions(&it.when), "always"))
            .column("THEN", then)
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("check a login:\n  quorate policy explain --user USER --client CLIENT")
    }

    fn text(&self) -> String {
        facts(&[
            ("rule", self.name.clone()),
            ("id", self.id.clone()),
            ("position", self.position.to_string()),
            ("state", enabled(self.enabled)),
            ("when", joined_or(&conditions(&self.when), "always")),
            ("then", then(self)),
            ("revision", self.revision.to_string()),
        ])
    }

    async fn advise(&self, api: &Api, sent: &RuleSettings, _is_new: bool) {
        for group in sent.when.iter().flat_map(|when| &when.groups) {
            crate::commands::group::warn_if_empty(api, group).await;
        }
        for sentence in labels::unused(api, slice::from_ref(self)).await.unwrap_or_default() {
            remark(format!("warning: {sentence}; see `quorate client list`"));
        }
    }
}

#[derive(Debug, Args)]
pub struct RuleUpdate {
    /// Remove all conditions, so that the rule matches every login
    #[arg(long, conflicts_with_all = ["client", "client_label", "group", "user", "network", "place", "attribute"])]
    always: bool,
    #[command(flatten)]
    settings: Settings,
}

impl RuleUpdate {
    /// A request with only the conditions that were named.
    fn replacement(self, name: Option<String>) -> Done<RuleSettings> {
        let mut request = self.settings.request(name)?;
        if self.always {
            request.when = Some(RuleConditions::default());
        }
        Ok(request)
    }
}

impl Update<Rule> for RuleUpdate {
    async fn apply(self, session: &Session<'_>, object: &str, name: Option<String>) -> Done {
        let keeps_conditions = !self.always;
        let mut request = self.replacement(name)?;
        let current: Rule = session.read(object).await?;
        if keeps_conditions {
            request.when = request.when.map(|named| merged(current.when.clone(), named));
        }
        session.change_from(&current, &request).await
    }
}

/// The conditions of a rule, with those that were named in their place.
fn merged(mut when: RuleConditions, named: RuleConditions) -> RuleConditions {
    replace_value(&mut when.client, named.client);
    replace_value(&mut when.user, named.user);
    replace_list(&mut when.groups, named.groups);
    replace_list(&mut when.networks, named.networks);
    when.client_labels = named.client_labels.or(when.client_labels);
    when.places = named.places.or(when.places);
    for (name, value) in named.attributes {
        when.attributes.retain(|other, _| !other.eq_ignore_ascii_case(&name));
        when.attributes.extend((!value.is_empty()).then_some((name, value)));
    }
    when
}

#[derive(Debug, Subcommand)]
pub enum RuleExtras {
    /// Change a rule. If you give a condition, all others except places and labels are removed
    #[command(hide = true)]
    Change(Change<Rule, RuleUpdate>),
}

impl Extras for RuleExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let Self::Change(change) = self;
        let names_all = change.options.always;
        let request = change.options.replacement(change.name)?;
        if let Some(named) = request.when.as_ref().filter(|_| !names_all)
            && let Ok(current) = session.read::<Rule>(&change.object).await
        {
            let mut removed = unnamed(current.when, named);
            names::resolve(&session.api()?, removed.client.iter_mut().collect()).await;
            resets::warn("rule", &conditions(&removed));
        }
        session.change::<Rule>(&change.object, &request).await.map(drop)
    }
}

/// The conditions that a rule loses if it gets only those that are `named`. The API keeps its places and labels.
fn unnamed(mut when: RuleConditions, named: &RuleConditions) -> RuleConditions {
    let is_named = |name: &str| named.attributes.keys().any(|other| other.eq_ignore_ascii_case(name));
    when.attributes.retain(|name, _| !is_named(name));
    RuleConditions {
        client: when.client.filter(|_| named.client.is_none()),
        user: when.user.filter(|_| named.user.is_none()),
        groups: if named.groups.is_empty() {
            when.groups
        } else {
            Vec::new()
        },
        networks: if named.networks.is_empty() {
            when.networks
        } else {
            Vec::new()
        },
        places: None,
        client_labels: None,
        attributes: when.attributes,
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
    /// Match logins through clients with this label; repeat for more ("" for any)
    #[arg(long, value_name = "LABEL")]
    client_label: Option<Vec<String>>,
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
            client_labels: self.client_label.map(filled),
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

fn conditions(when: &RuleConditions) -> Vec<String> {
    let mut parts = Vec::new();
    parts.extend(when.client.iter().map(|client| format!("client {client}")));
    if let Some(labels) = &when.client_labels {
        parts.push(format!("client label {}", labels.join(" or ")));
    }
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
    parts
}

fn then(rule: &Rule) -> String {
    match &rule.application {
        Some(application) => format!("application {application}"),
        None => "refuse".to_owned(),
    }
}
