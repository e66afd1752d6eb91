//! `quorate policy explain` and `quorate policy what-if`: which factors a login would need, and what a draft of the
//! rules would change.

use std::{collections::BTreeMap, path::PathBuf};

use clap::{Args, ValueEnum};
use quorate_api::{
    Explain, ExplainedReply, Explanation, PlannedFactor, RuleSettings, Shortfall, Strength, WhatIf, WhatIfChange,
    endpoints,
};
use quorate_message::counted;
use serde::{Deserialize, Serialize};

use crate::{
    Context,
    api::Api,
    exit::{Done, Failure, OrFail},
    objects::{application, reply},
    options::pair,
    output::{Table, now_ms},
    times,
};

/// A login to explain.
#[derive(Debug, Args)]
pub struct ExplainArgs {
    /// User name, as typed in a login
    #[arg(long)]
    user: String,
    /// Client that the user would log in through
    #[arg(long)]
    client: String,
    /// The user's own IP address, as the client would send it in Calling-Station-Id
    #[arg(long, value_name = "ADDRESS")]
    source: Option<String>,
    /// NAS-Identifier of the request
    #[arg(long)]
    nas_identifier: Option<String>,
    /// Another attribute of the request, such as NAS-Port-Type=19; repeat for more
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair("NAS-Port-Type=19"))]
    attribute: Vec<(String, String)>,
    /// Strength that an OpenID Connect or SAML client requests
    #[arg(long, value_enum, value_name = "STRENGTH")]
    requested: Option<StrengthArg>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum StrengthArg {
    Mfa,
    Phr,
}

impl ExplainArgs {
    pub async fn perform(self, api: &Api, context: &Context) -> Done {
        let explain = Explain {
            client: self.client,
            user: self.user,
            calling_station_id: self.source,
            nas_identifier: self.nas_identifier,
            attributes: self.attribute.into_iter().collect(),
            requested: self.requested.map(|strength| match strength {
                StrengthArg::Mfa => Strength::MultiFactor,
                StrengthArg::Phr => Strength::PhishingResistant,
            }),
        };
        let explanation = api.tell(endpoints::EXPLAIN, &[], &explain).await?;
        let sent = explain.calling_station_id.unwrap_or_default();
        context.format.show(&explanation, |it| tree(it, &sent));
        Ok(())
    }
}

/// A draft of the rules, to test against past logins.
#[derive(Debug, Args)]
#[command(after_help = "\
The draft is a TOML file with the complete list of rules, in their order:

  [[rules]]
  name = \"admins\"
  application = \"strict\"            # or: refuse = true
  when.user = \"adm-*\"
  when.groups = [\"administrators\"]
  when.client = \"vpn\"
  when.networks = [\"10.0.0.0/8\"]
  when.places = [\"DE\", \"US-CA\", \"AS3320\"]
  when.attributes = { NAS-Port-Type = \"19\" }

Each past login is evaluated with the current rules and with the draft. Both use
the current users, groups and clients.")]
pub struct WhatIfArgs {
    /// Only logins since this time: a time ago (90m, 24h, 7d), or a date in UTC
    #[arg(long, value_name = "WHEN", default_value = "7d")]
    since: String,
    /// Only logins before this time
    #[arg(long, value_name = "WHEN")]
    until: Option<String>,
    /// TOML file with the draft
    #[arg(long, value_name = "FILE")]
    rules: PathBuf,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Draft {
    #[serde(default)]
    rules: Vec<RuleSettings>,
}

/// The totals of all pages.
#[derive(Default, Serialize)]
struct Summary {
    logins: u64,
    gone: u64,
    unavailable: u64,
    changes: Vec<WhatIfChange>,
}

impl WhatIfArgs {
    pub async fn perform(self, api: &Api, context: &Context) -> Done {
        let now_ms = now_ms();
        let time_ms = |text: &str| times::time_ms(text, now_ms);
        let mut asked = WhatIf {
            rules: self.draft()?,
            since_ms: Some(time_ms(&self.since)?),
            until_ms: self.until.as_deref().map(time_ms).transpose()?,
            after: None,
        };
        let (mut summary, mut changes) = (Summary::default(), BTreeMap::new());
        loop {
            let answer = api.tell(endpoints::WHAT_IF, &[], &asked).await?;
            summary.logins += answer.logins;
            summary.gone += answer.gone;
            summary.unavailable += answer.unavailable;
            for change in answer.changes {
                let key = [&change.user, &change.client, &change.from, &change.to].map(String::clone);
                let logins = change.logins;
                changes
                    .entry(key)
                    .or_insert(WhatIfChange { logins: 0, ..change })
                    .logins += logins;
            }
            asked.after = answer.next;
            if asked.after.is_none() {
                break;
            }
        }
        summary.changes = changes.into_values().collect();
        context.format.show(&summary, summary_text);
        Ok(())
    }

    fn draft(&self) -> Done<Vec<RuleSettings>> {
        let name = self.rules.display();
        let text = std::fs::read_to_string(&self.rules).or_fail(format!("cannot read {name}"))?;
        let draft: Draft = toml::from_str(&text).map_err(|error| {
            Failure::refused(format!("{name} is not a valid draft of rules: {error}"))
                .advise("for the format, see: quorate policy what-if --help")
        })?;
        Ok(draft.rules)
    }
}

fn summary_text(summary: &Summary) -> String {
    let mut text = Table::of(&summary.changes)
        .column("USER", |change| &change.user)
        .column("CLIENT", |change| &change.client)
        .column("LOGINS", |change| change.logins)
        .column("NOW", |change| &change.from)
        .column("WITH THE DRAFT", |change| &change.to)
        .render("The draft would change nothing.");
    text += &format!("\n\nExamined {}", counted(summary.logins, "login"));
    if let gone @ 1.. = summary.gone {
        text += &format!("; skipped {gone} more, whose user or client no longer exists");
    }
    if let missing @ 1.. = summary.unavailable {
        text += &format!("; {} currently missing on this node", counted(missing, "record"));
    }
    text + "."
}

/// The explanation as a tree, to be read from the top. `sent` is the content of Calling-Station-Id.
fn tree(explanation: &Explanation, sent: &str) -> String {
    let Explanation {
        client,
        user,
        groups,
        rules,
        refusals,
        ..
    } = explanation;
    let mut lines = vec![format!("{user} through {client}")];
    lines.push(match explanation.known {
        false => "├─ no user has this name".to_owned(),
        true if groups.is_empty() => "├─ in no group".to_owned(),
        true => format!("├─ in {}", groups.join(", ")),
    });
    let no_address = no_address(explanation.station.as_deref(), sent);
    lines.push(match &explanation.address {
        Some(address) if explanation.places.is_empty() => format!("├─ from {address}"),
        Some(address) => format!("├─ from {address} ({})", explanation.places.join(", ")),
        None => format!("├─ from an unknown address: {no_address}"),
    });
    lines.push("├─ rules".to_owned());
    for rule in rules {
        lines.push(match &rule.mismatch {
            None => format!("│  ├─ {}: matches", rule.name),
            Some(mismatch) if mismatch == "no_address" => format!("│  ├─ {}: no match, {no_address}", rule.name),
            Some(mismatch) => format!("│  ├─ {}: no match, {}", rule.name, mismatch_text(mismatch)),
        });
    }
    if !rules.iter().any(|rule| rule.matched) {
        lines.push("│  └─ no rule matches, so the client's application is used".to_owned());
    }
    lines.push(format!("├─ application {}", explanation.application));
    let factors = explanation.factors.iter();
    lines.extend(factors.map(|factor| format!("│  ├─ {}", factor_text(factor))));
    lines.extend(
        explanation
            .shortfall
            .map(|why| format!("├─ no step-up: {}", shortfall_text(why))),
    );
    lines.extend(
        explanation
            .strength
            .map(|it| format!("├─ counts as {}", strength_text(it))),
    );
    if let Some(approval) = &explanation.approval {
        lines.push(format!("├─ needs approval {}", application::approval_text(approval)));
    }
    if explanation.enrols {
        lines.push("├─ the user has no token yet, and enrols one during this login".to_owned());
    }
    lines.extend(carried(&explanation.reply, refusals.is_empty()));
    lines.push(match refusals.is_empty() {
        true => "└─ accepted once all required factors are proven".to_owned(),
        false => format!("└─ always rejected: {}", refusals.join(", ")),
    });
    lines.join("\n")
}

fn strength_text(strength: Strength) -> &'static str {
    match strength {
        Strength::SingleFactor => "one factor (sfa)",
        Strength::MultiFactor => "MFA (mfa)",
        Strength::PhishingResistant => "MFA with a passkey (phr)",
    }
}

fn shortfall_text(shortfall: Shortfall) -> &'static str {
    match shortfall {
        Shortfall::NotOffered => "the application adds no factor for this request",
        Shortfall::NoToken => "the user has no token for the requested strength",
        Shortfall::SelfEnrolled => "the user's tokens were enrolled after a weaker login",
    }
}

fn carried(reply: &ExplainedReply, is_accepted: bool) -> Vec<String> {
    let attributes = reply.attributes.iter().map(|one| {
        let attribute = reply::shown(&one.name, one.tag, "=", &one.value);
        format!("{attribute}, by {}", one.rule)
    });
    let left_out = reply.left_out.iter();
    let left_out = left_out.map(|one| format!("left out: {} {}, by {}", one.name, one.reason, one.rule));
    let message = reply.message.iter().map(|text| format!("message \"{text}\""));
    let parts = message.chain(attributes).chain(left_out);
    let mut lines = Vec::from_iter(parts.map(|part| format!("│  ├─ {part}")));
    if !lines.is_empty() {
        let packet = if is_accepted { "Accept" } else { "Reject" };
        lines.insert(0, format!("├─ the Access-{packet} contains"));
    }
    lines
}

/// Why the user's address is not known.
fn no_address(station: Option<&str>, sent: &str) -> String {
    match station {
        None => "the request has no address".to_owned(),
        Some("mac_address") => format!("Calling-Station-Id is a hardware address ({sent})"),
        Some("telephone_number") => format!("Calling-Station-Id is a telephone number ({sent})"),
        Some("address") => {
            "this format of Calling-Station-Id is only supported after: quorate upgrade finalize".to_owned()
        }
        Some(_) => format!("Calling-Station-Id cannot be read ({sent})"),
    }
}

fn mismatch_text(mismatch: &str) -> String {
    match mismatch {
        "disabled" => "the rule is disabled".to_owned(),
        "client" => "different client".to_owned(),
        "user" => "different user name".to_owned(),
        "network" => "different network".to_owned(),
        "place" => "different or unknown location".to_owned(),
        "group" => "the user is not in any of its groups".to_owned(),
        attribute => format!("different {attribute}"),
    }
}

fn factor_text(factor: &PlannedFactor) -> String {
    let name = application::factor_text(&factor.factor);
    match (factor.waiver.as_deref(), factor.provable) {
        (Some("checked_by_client"), _) => format!("{name}: not required, the client checks it"),
        (Some("trusted_network"), _) => format!("{name}: not required, the network is trusted"),
        (Some("migration"), _) => format!("{name}: not required, the user has no token yet"),
        (Some("device"), _) => format!("{name}: not required, the browser is trusted"),
        (Some("certificate"), _) => format!("{name}: not required with a certificate (EAP-TLS)"),
        (Some(other), _) => format!("{name}: not required, {other}"),
        (None, true) => format!("{name}: required"),
        (None, false) => format!("{name}: required, but the user has none"),
    }
}

#[cfg(test)]
mod tests {
    use quorate_api::AskedRule;

    use super::*;

    #[test]
    fn a_rule_on_networks_says_what_it_had_instead_of_an_address() {
        let mut explanation = Explanation {
            client: "gate".into(),
            user: "alice".into(),
            known: true,
            groups: Vec::new(),
            address: None,
            places: Vec::new(),
            station: Some("mac_address".into()),
            rules: vec![AskedRule {
                id: "01".into(),
                name: "office".into(),
                matched: false,
                mismatch: Some("no_address".into()),
            }],
            application: "vpn".into(),
            factors: Vec::new(),
            shortfall: None,
            strength: None,
            enrols: false,
            approval: None,
            refusals: Vec::new(),
            reply: ExplainedReply::default(),
        };
        let mac = tree(&explanation, "00-1A-2B-3C-4D-5E");
        let wanted = "office: no match, Calling-Station-Id is a hardware address (00-1A-2B-3C-4D-5E)";
        assert!(mac.contains(wanted), "{mac}");
        explanation.station = None;
        assert!(tree(&explanation, "").contains("office: no match, the request has no address"));
    }
}
