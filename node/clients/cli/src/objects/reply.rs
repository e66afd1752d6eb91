//! `quorate reply`: reply rules add RADIUS attributes, such as a VLAN, and messages to the replies to logins.

use clap::{Args, Subcommand};
use quorate_api::{
    KnownAttribute, ReplyAttribute, ReplyConditions, ReplyRule, ReplyRuleSettings, ReplyTexts, endpoints,
};

use super::{Change, Extras, Help, Kind, Options, Session, Update, resets};
use crate::{
    api::Api,
    exit::Done,
    names,
    options::{filled, given, replace_list, replace_value},
    output::{Format, Table, enabled, facts, joined_or},
};

const DETAILS: &str = "\
Every enabled rule that matches adds to the reply, in order. A later rule does
not overwrite what an earlier rule has set, so put the most specific rules
first. `quorate policy explain` shows the reply that a login would get, and
`quorate radius test` shows the reply that was received.

Examples:
  quorate reply create staff --group staff --vlan 20
  quorate reply create vpn-groups --client vpn --attribute 'Class=OU={group};' \\
      --group sales --group admins
  quorate reply create roles --client wifi --attribute 'Aruba-User-Role={group}'
  quorate reply create alice --user alice --attribute Framed-IP-Address=10.8.0.7
  quorate reply attributes fortinet

Values and messages can contain {user}, {name}, {domain}, {display_name},
{mail}, {mobile}, {language}, {groups}, {client} and {application}. {group}
sends the attribute once for each of the rule's groups that the user is in.";

impl Kind for ReplyRule {
    type Create = Settings;
    type Set = ReplyUpdate;
    type Extras = ReplyExtras;

    const HELP: Help = Help {
        about: "Manage reply rules, which add RADIUS attributes such as a VLAN to replies",
        details: DETAILS,
        placeholder: "RULE",
        none: "No reply rules; replies have no attributes.\nTo create one, see: quorate reply create --help",
        notes: &[
            ("list", "They are sorted by position, with rules for single users last"),
            (
                "set",
                "To remove a condition or an attribute, give it an empty value: --group \"\", --vlan \"\", or \
                 --attribute NAME=",
            ),
            ("disable", "Logins skip it"),
        ],
    };
    const CONFIRMS_DELETE: bool = false;
    const CHANGE_MEANS_SET: bool = false;

    fn references(&mut self) -> Vec<&mut String> {
        let when = &mut self.when;
        when.clients
            .iter_mut()
            .chain(&mut when.applications)
            .chain(&mut when.user)
            .collect()
    }

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("POSITION", |it| it.position)
            .column("RULE", |it| &it.name)
            .column("STATE", |it| enabled(it.enabled))
            .column("WHEN", |it| joined_or(&conditions(&it.when), "always"))
            .column("REPLY", |it| contents(it).join(", "))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("check a login:\n  quorate policy explain --user USER --client CLIENT")
    }

    fn text(&self) -> String {
        let mut lines = vec![
            ("rule", self.name.clone()),
            ("id", self.id.clone()),
            ("position", self.position.to_string()),
            ("state", enabled(self.enabled)),
            ("when", joined_or(&conditions(&self.when), "always")),
        ];
        lines.extend(contents(self).into_iter().map(|one| ("reply", one)));
        if self.last {
            lines.push(("then", "no further rules".to_owned()));
        }
        lines.push(("revision", self.revision.to_string()));
        facts(&lines)
    }
}

#[derive(Debug, Subcommand)]
pub enum ReplyExtras {
    /// List the RADIUS attributes that reply rules can set
    Attributes {
        /// Only list attributes whose name or vendor contains this text
        search: Option<String>,
    },
    /// Change a reply rule. Conditions or attributes that you give replace all existing ones
    #[command(hide = true)]
    Change(Box<Change<ReplyRule, ReplyUpdate>>),
}

impl Extras for ReplyExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        match self {
            Self::Attributes { search } => attributes(&session.api()?, session.context.format, search).await,
            Self::Change(change) => replace(session, *change).await,
        }
    }
}

async fn replace(session: &Session<'_>, change: Change<ReplyRule, ReplyUpdate>) -> Done {
    let names_all = change.options.always;
    let request = change.options.replacement(change.name)?;
    if let Ok(mut removed) = session.read::<ReplyRule>(&change.object).await {
        removed.when = match request.when.as_ref().filter(|_| !names_all) {
            Some(named) => unnamed(removed.when, named),
            None => ReplyConditions::default(),
        };
        names::resolve(&session.api()?, removed.references()).await;
        let mut settings = conditions(&removed.when);
        if let Some(named) = &request.attributes {
            let lost = removed.attributes.iter().filter(|it| !is_named(it, named));
            settings.extend(lost.map(|it| shown(&it.name, it.tag, "=", &it.value)));
        }
        resets::warn("reply", &settings);
    }
    session.change::<ReplyRule>(&change.object, &request).await.map(drop)
}

/// The conditions that a rule loses if it gets only those that are `named`. The API keeps its labels.
fn unnamed(when: ReplyConditions, named: &ReplyConditions) -> ReplyConditions {
    let unless = |list: Vec<String>, named: &[String]| if named.is_empty() { list } else { Vec::new() };
    ReplyConditions {
        clients: unless(when.clients, &named.clients),
        client_labels: None,
        applications: unless(when.applications, &named.applications),
        groups: unless(when.groups, &named.groups),
        user: when.user.filter(|_| named.user.is_none()),
    }
}

/// A name without a tag stands for all tags.
fn is_named(attribute: &ReplyAttribute, named: &[ReplyAttribute]) -> bool {
    let is_same = |other: &ReplyAttribute| other.name.eq_ignore_ascii_case(&attribute.name);
    named
        .iter()
        .any(|other| is_same(other) && (other.tag.is_none() || other.tag == attribute.tag))
}

#[derive(Debug, Args)]
pub struct ReplyUpdate {
    /// Remove all conditions, so that the rule matches every login
    #[arg(long, conflicts_with_all = ["client", "client_label", "application", "group", "user"])]
    always: bool,
    #[command(flatten)]
    settings: Settings,
}

impl Update<ReplyRule> for ReplyUpdate {
    async fn apply(self, session: &Session<'_>, object: &str, name: Option<String>) -> Done {
        let (keeps_conditions, removes_vlan) = (!self.always, self.settings.vlan.as_deref() == Some(""));
        let mut request = self.replacement(name)?;
        let current: ReplyRule = session.read(object).await?;
        if let Some(named) = request.when.take_if(|_| keeps_conditions) {
            let mut when = current.when.clone();
            replace_list(&mut when.clients, named.clients);
            when.client_labels = named.client_labels.or(when.client_labels);
            replace_list(&mut when.applications, named.applications);
            replace_list(&mut when.groups, named.groups);
            replace_value(&mut when.user, named.user);
            request.when = Some(when);
        }
        if let Some(mut named) = request.attributes.take() {
            if removes_vlan {
                // The VLAN's attributes come first.
                named.iter_mut().take(3).for_each(|it| it.value.clear());
            }
            let mut attributes = current.attributes.clone();
            let first = attributes.iter().position(|it| is_named(it, &named));
            attributes.retain(|it| !is_named(it, &named));
            let place = first.unwrap_or(attributes.len());
            attributes.splice(place..place, named.into_iter().filter(|it| !it.value.is_empty()));
            request.attributes = Some(attributes);
        }
        session.change_from(&current, &request).await
    }
}

impl ReplyUpdate {
    /// A request with only the conditions and attributes that were named.
    fn replacement(self, name: Option<String>) -> Done<ReplyRuleSettings> {
        let mut request = self.settings.request(name)?;
        if self.always {
            request.when = Some(ReplyConditions::default());
        }
        Ok(request)
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Rules with a lower position are evaluated first [default for a new rule: after the last one; with --user:
    /// before all others]
    #[arg(long, value_name = "N")]
    position: Option<u32>,
    /// Match logins through this client; repeat for more
    #[arg(long)]
    client: Vec<String>,
    /// Match logins through clients with this label; repeat for more ("" for any)
    #[arg(long, value_name = "LABEL")]
    client_label: Option<Vec<String>>,
    /// Match logins that use this application; repeat for more
    #[arg(long)]
    application: Vec<String>,
    /// Match users in one of these groups; repeat for more
    #[arg(long)]
    group: Vec<String>,
    /// Match only this user
    #[arg(long)]
    user: Option<String>,
    /// Send this attribute; repeat for more. NAME:TAG=VALUE sets a tag. NAME+=VALUE sends it in addition to the values
    /// from earlier rules
    #[arg(long, value_name = "NAME=VALUE", value_parser = attribute)]
    attribute: Vec<ReplyAttribute>,
    /// Assign users to this VLAN, by number or name. Sends the three Tunnel attributes of RFC 3580
    #[arg(long, value_name = "VLAN")]
    vlan: Option<String>,
    /// Message shown when a login is accepted; "" removes it
    #[arg(long, value_name = "TEXT")]
    accept_message: Option<String>,
    /// Message shown when a login is rejected; "" removes it
    #[arg(long, value_name = "TEXT")]
    reject_message: Option<String>,
    /// Prompt for a code, used unless the user has to choose between several tokens; "" removes it
    #[arg(long, value_name = "TEXT")]
    challenge_message: Option<String>,
    /// Evaluate no further rules if this one matches
    #[arg(long)]
    last: Option<bool>,
}

impl Options<ReplyRuleSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<ReplyRuleSettings> {
        let when = ReplyConditions {
            clients: self.client,
            client_labels: self.client_label.map(filled),
            applications: self.application,
            groups: self.group,
            user: self.user,
        };
        let vlan = self.vlan.as_deref().map(vlan).into_iter().flatten();
        let attributes = Vec::from_iter(vlan.chain(self.attribute));
        Ok(ReplyRuleSettings {
            name,
            position: self.position,
            when: (when != ReplyConditions::default()).then_some(when),
            attributes: given(attributes),
            messages: ReplyTexts {
                accept: self.accept_message,
                reject: self.reject_message,
                challenge: self.challenge_message,
            },
            last: self.last,
        })
    }
}

/// RFC 3580, section 3.31.
fn vlan(vlan: &str) -> [ReplyAttribute; 3] {
    [
        ("Tunnel-Type", "VLAN"),
        ("Tunnel-Medium-Type", "IEEE-802"),
        ("Tunnel-Private-Group-Id", vlan),
    ]
    .map(|(name, value)| ReplyAttribute {
        name: name.to_owned(),
        value: value.to_owned(),
        ..ReplyAttribute::default()
    })
}

/// Parses `NAME=VALUE`, `NAME:TAG=VALUE` or `NAME+=VALUE`.
fn attribute(typed: &str) -> Result<ReplyAttribute, String> {
    let expected = "expected NAME=VALUE, such as Filter-Id=staff";
    let (name, value) = typed.split_once('=').ok_or(expected)?;
    let (name, add) = name.strip_suffix('+').map_or((name, false), |name| (name, true));
    let (name, tag) = name
        .split_once(':')
        .map_or((name, None), |(name, tag)| (name, Some(tag)));
    let tag = tag.map(str::parse).transpose();
    Ok(ReplyAttribute {
        name: name.trim().to_owned(),
        tag: tag.map_err(|_| "the tag is not a number from 1 to 31")?,
        value: value.to_owned(),
        add,
    })
}

/// An attribute as it is typed.
pub fn shown(name: &str, tag: Option<u8>, sign: &str, value: &str) -> String {
    match tag {
        Some(tag) => format!("{name}:{tag} {sign} {value}"),
        None => format!("{name} {sign} {value}"),
    }
}

fn contents(rule: &ReplyRule) -> Vec<String> {
    let attributes = rule.attributes.iter().map(|one| {
        let sign = if one.add { "+=" } else { "=" };
        shown(&one.name, one.tag, sign, &one.value)
    });
    let messages = [
        ("accept", &rule.messages.accept),
        ("reject", &rule.messages.reject),
        ("challenge", &rule.messages.challenge),
    ];
    let messages = messages
        .into_iter()
        .filter_map(|(reply, text)| Some(format!("{reply} message \"{}\"", text.as_ref()?)));
    attributes.chain(messages).collect()
}

fn conditions(when: &ReplyConditions) -> Vec<String> {
    let mut parts = Vec::new();
    let mut list = |what: &str, names: &[String]| {
        if !names.is_empty() {
            parts.push(format!("{what} {}", names.join(" or ")));
        }
    };
    list("client", &when.clients);
    list("client label", when.client_labels.as_deref().unwrap_or_default());
    list("application", &when.applications);
    list("in group", &when.groups);
    list("user", when.user.as_slice());
    parts
}

async fn attributes(api: &Api, format: Format, search: Option<String>) -> Done {
    let (mut known, _) = api.list(endpoints::LIST_REPLY_ATTRIBUTES, &[], usize::MAX).await?;
    let search = search.unwrap_or_default().to_lowercase();
    let has = |text: &str| text.to_lowercase().contains(&search);
    known.retain(|one: &KnownAttribute| has(&one.name) || one.vendor.as_deref().is_some_and(has));
    format.show(&known, |known| {
        Table::of(known)
            .column("ATTRIBUTE", |one| &one.name)
            .column("VENDOR", |one| one.vendor.as_deref().unwrap_or_default())
            .column("TYPE", |one| &one.kind)
            .column("VALUES", |one| one.values.join(", "))
            .render("No matching attributes. For other vendors, use Attr-26.VENDOR.NUMBER=VALUE")
    });
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attributes_are_typed_with_tags_and_signs() {
        for (typed, name, tag, value, add) in [
            ("Class=OU=staff;", "Class", None, "OU=staff;", false),
            ("Tunnel-Type:1=VLAN", "Tunnel-Type", Some(1), "VLAN", false),
            (
                "Cisco-AVPair+=shell:priv-lvl=15",
                "Cisco-AVPair",
                None,
                "shell:priv-lvl=15",
                true,
            ),
        ] {
            let read = attribute(typed).unwrap();
            assert_eq!((&*read.name, read.tag, &*read.value, read.add), (name, tag, value, add));
        }
        for wrong in ["Class", "Tunnel-Type:x=VLAN", "Tunnel-Type:300=VLAN"] {
            assert!(attribute(wrong).is_err(), "{wrong}");
        }
    }
}
