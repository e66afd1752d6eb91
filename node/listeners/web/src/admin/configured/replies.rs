//! Reply rules, which add attributes and texts to replies.

use quorate_api::{
    ExplainedAttribute, ExplainedReply, KnownAttribute, Nothing, OmittedAttribute, Page, PageQuery, ReplyAttribute,
    ReplyConditions, ReplyRule, ReplyRuleSettings,
};
use quorate_app::Edit;
use quorate_core::reply::{Reply as Carried, dictionary};
use quorate_core::{ClientLabels, ReplyRuleId, ReplyWhen, State, UserId};

use super::applications::{read_replies, shape_replies};
use super::read::{groups, referenced, set};
use super::{Order, Served};
use crate::admin::{paging, strings};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::site::Site;

impl Served for ReplyRule {
    type Id = ReplyRuleId;

    const ORDER: Order = Order::Position;

    /// A new rule for a single user comes before all others, because earlier rules have precedence. Any other new rule
    /// comes after the last one.
    fn initial(state: &State, asked: &ReplyRuleSettings) -> quorate_core::ReplyRuleSettings {
        if asked.when.as_ref().is_some_and(|when| when.user.is_some()) {
            return quorate_core::ReplyRuleSettings::default();
        }
        let last = state.reply_rules_for(None).last().map_or(0, |rule| rule.position);
        quorate_core::ReplyRuleSettings::after(last)
    }

    fn read(site: &Site, asked: ReplyRuleSettings, edit: &mut Edit<ReplyRuleId>) -> Result<(), Failure> {
        let settings = &mut edit.draft.settings;
        set(&mut settings.name, asked.name);
        set(&mut settings.position, asked.position);
        let when = asked.when.map(|when| conditions(site, when, &settings.when));
        set(&mut settings.when, when);
        let attributes = asked
            .attributes
            .map(|all| all.into_iter().map(attribute).collect::<Vec<_>>());
        set(&mut settings.attributes, attributes);
        read_replies(asked.messages, &mut settings.messages);
        set(&mut settings.last, asked.last);
        site.administrator.configured.seal_reply_secrets(edit);
        Ok(())
    }

    fn shape(_: &Site, rule: &quorate_core::ReplyRule) -> Result<Self, Failure> {
        let when = &rule.when;
        let attributes = rule.attributes.iter().map(|one| ReplyAttribute {
            name: one.name.to_string(),
            tag: one.tag,
            value: one.value.to_string(),
            add: one.adds,
        });
        Ok(ReplyRule {
            id: rule.id.to_string(),
            name: rule.name.to_string(),
            position: rule.position,
            enabled: rule.enabled,
            when: ReplyConditions {
                clients: strings(when.clients.iter()),
                client_labels: (!when.client_labels.is_empty()).then(|| strings(when.client_labels.iter())),
                applications: strings(when.applications.iter()),
                groups: strings(when.groups.iter()),
                user: when.user.map(|user| user.to_string()),
            },
            attributes: attributes.collect(),
            messages: shape_replies(&rule.messages),
            last: rule.last,
            revision: rule.revision.0,
        })
    }
}

/// The dictionary, without what reply rules cannot set.
pub(crate) async fn attributes(call: Call<Nothing>) -> Answer<Page<KnownAttribute>> {
    let query: PageQuery = call.query()?;
    let after = query.after.as_deref().map(str::to_ascii_lowercase);
    let all: Vec<_> = dictionary::all().filter(|one| one.refused.is_none()).collect();
    let place = after.and_then(|after| all.iter().position(|one| one.name().to_ascii_lowercase() == after));
    let shown = all.iter().skip(place.map_or(0, |place| place + 1));
    let shape = |one: &dictionary::Definition| KnownAttribute {
        name: one.name().into_owned(),
        vendor: (!one.vendor_name().is_empty()).then(|| one.vendor_name().to_owned()),
        kind: one.kind.into_str().to_owned(),
        values: one.values.iter().map(|(name, _)| (*name).to_owned()).collect(),
    };
    let page = paging::cut(shown, &query, |one| one.name().into_owned())?;
    Ok(Reply::plain(page.map(shape)))
}

/// What a reply would carry, for an explanation.
pub(crate) fn explained(carried: &Carried) -> ExplainedReply {
    let attributes = carried.attributes.iter().map(|sent| ExplainedAttribute {
        name: sent.definition.name().into_owned(),
        tag: sent.tag,
        value: sent.definition.decode(&sent.value).1,
        rule: sent.rule.to_string(),
    });
    let left_out = carried.left_out.iter().map(|one| OmittedAttribute {
        name: one.attribute.to_string(),
        rule: one.rule.to_string(),
        reason: one.why.clone(),
    });
    ExplainedReply {
        message: carried.message.as_deref().map(str::to_owned),
        attributes: attributes.collect(),
        left_out: left_out.collect(),
    }
}

/// Whatever does not exist becomes an ID that no object has, and is reported together with all other invalid fields.
fn conditions(site: &Site, asked: ReplyConditions, previous: &ReplyWhen) -> ReplyWhen {
    let users = &site.administrator.users;
    let client_labels = match &asked.client_labels {
        Some(texts) => ClientLabels::new(texts),
        None if asked == ReplyConditions::default() => ClientLabels::default(),
        // A script that predates labels must not extend the rule to all clients.
        None => previous.client_labels.clone(),
    };
    ReplyWhen {
        client_labels,
        clients: asked.clients.iter().map(|text| referenced(site, text)).collect(),
        applications: asked.applications.iter().map(|text| referenced(site, text)).collect(),
        groups: groups(site, &asked.groups),
        user: asked
            .user
            .map(|text| users.find_user(&text).map_or(UserId(0), |user| user.id)),
    }
}

/// Names are stored as the dictionary spells them.
fn attribute(asked: ReplyAttribute) -> quorate_core::ReplyAttribute {
    let known = dictionary::named(&asked.name);
    quorate_core::ReplyAttribute {
        name: known.map_or_else(|| asked.name.into(), |known| known.name().into()),
        tag: asked.tag,
        value: asked.value.into(),
        adds: asked.add,
        secret: None,
    }
}
