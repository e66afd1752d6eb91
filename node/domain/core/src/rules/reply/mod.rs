//! What a reply carries besides its verdict: the attributes and texts of the reply rules that match the login.
//!
//! Rules are tried in their order, and all that match add to the reply, until one says that it is the last. An
//! attribute that an earlier rule has set is not set again, unless the later rule adds to it. So a rule for few users
//! stands in front of one for many, and need not repeat what they have in common.
//!
//! Nothing of this is in the log: the node that answers evaluates the rules as they are then, so a repeated accept
//! carries the same as long as neither the rules nor the user have changed.
//!
//! Caveat: an attribute that cannot be sent to this user is left out, and the login is accepted without it. The caller
//! logs that.

mod check;
pub mod dictionary;
mod secret;
mod template;

use std::sync::Arc;

pub(crate) use self::check::{check_attribute, check_messages, check_size};
use self::dictionary::Definition;
pub use self::secret::MASK;
use self::secret::MaskedValue;
pub use crate::stored::configured::ReplyKind;
use crate::{
    limits,
    plan::{is_in_any, memberships},
    stored::{
        configured::{Application, Client, ReplyAttribute, ReplyRule, ReplyRuleId, ReplyRuleSettings},
        records::User,
        state::State,
    },
};

/// A login, as far as reply rules look at it.
#[derive(Debug, Clone, Copy)]
pub struct Login<'a> {
    pub client: &'a Client,
    /// The application that it was judged by.
    pub application: &'a Application,
    /// The user. None for every reply that strangers may see.
    pub user: Option<&'a User>,
}

/// What a reply carries.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Reply {
    /// The text for users.
    pub message: Option<Box<str>>,
    /// The attributes, in their order.
    pub attributes: Vec<SentAttribute>,
    /// Attributes that cannot be sent for this login.
    pub left_out: Vec<LeftOut>,
    /// What the attributes take in a packet.
    octets: usize,
    masked: Vec<MaskedValue>,
}

/// An attribute of a reply.
#[derive(Clone, PartialEq, Eq)]
pub struct SentAttribute {
    /// Its name and numbers.
    pub definition: Definition,
    /// Its tag, which is also part of the value.
    pub tag: Option<u8>,
    /// The value as it is in the packet. A secret is [`MASK`] until [`Reply::unmask`].
    pub value: Box<[u8]>,
    /// The name of the rule that sets it.
    pub rule: Box<str>,
}

/// An attribute that cannot be sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeftOut {
    /// Its name.
    pub attribute: Box<str>,
    /// The name of the rule that sets it.
    pub rule: Box<str>,
    /// The reason, as the rest of a sentence that begins with the attribute.
    pub why: String,
}

/// What the reply to a login carries: by the rules, and by the texts of the client's own application.
pub fn reply(state: &State, login: &Login<'_>, kind: ReplyKind) -> Reply {
    let rules = state.reply_rules_for(login.user.map(|user| user.id));
    let of_client = group_rule(login);
    let mut reply = reply_by(rules.into_iter().chain(&of_client), login, kind);
    if reply.message.is_none() {
        let own = state.replies(login.client).and_then(|texts| texts.of(kind));
        reply.message = own.map(Into::into);
    }
    reply
}

/// What the accept of a listed device carries. Anyone can forge its address, so the rules that are meant for every user
/// do not apply: only those that name its group.
pub fn reply_to_bypass(state: &State, login: &Login<'_>, kind: ReplyKind) -> Reply {
    let rules = state.reply_rules_for(None).into_iter();
    reply_by(rules.filter(|rule| !rule.when.groups.is_empty()), login, kind)
}

/// The client's group attribute as a rule with the client's name, for a user who is in any group.
fn group_rule(login: &Login<'_>) -> Option<Arc<ReplyRule>> {
    let attribute = login.client.radius().group_attribute.as_ref()?;
    memberships(login.user?).next()?;
    Some(Arc::new(ReplyRule {
        id: ReplyRuleId(0),
        settings: ReplyRuleSettings {
            name: login.client.name.clone(),
            attributes: Box::new([attribute.clone()]),
            ..ReplyRuleSettings::default()
        },
        enabled: true,
        revision: login.client.revision,
        epoch: 0,
    }))
}

/// The text of a reply that strangers may see. It depends only on the client, so it does not tell whether a user
/// exists.
pub fn text_for_strangers(state: &State, client: &Client, kind: ReplyKind) -> Option<Box<str>> {
    let login = Login {
        client,
        application: state.application(client.application)?,
        user: None,
    };
    reply(state, &login, kind).message
}

/// What the reply to a login carries if these are the rules, in this order.
pub fn reply_by<'r>(rules: impl IntoIterator<Item = &'r Arc<ReplyRule>>, login: &Login<'_>, kind: ReplyKind) -> Reply {
    let mut reply = Reply::default();
    for rule in rules.into_iter().filter(|rule| matches(rule, login)) {
        let text = rule.messages.of(kind).filter(|_| reply.message.is_none());
        if let Some(text) = text.and_then(|template| message(template, rule, login)) {
            reply.message = Some(text);
        }
        if kind == ReplyKind::Accept {
            reply.add(rule, login);
        }
        if rule.last {
            break;
        }
    }
    reply
}

/// Whether all conditions of a rule hold, and it is enabled.
pub fn matches(rule: &ReplyRule, login: &Login<'_>) -> bool {
    let when = &rule.when;
    rule.enabled
        && when.covers(login.client)
        && (when.applications.is_empty() || when.applications.contains(&login.application.id))
        && when.user.is_none_or(|id| login.user.is_some_and(|user| user.id == id))
        && (when.groups.is_empty() || login.user.is_some_and(|user| is_in_any(user, &when.groups)))
}

impl Reply {
    /// A reply that carries only a text.
    pub fn saying(message: Option<Box<str>>) -> Self {
        Reply {
            message,
            ..Reply::default()
        }
    }

    fn add(&mut self, rule: &ReplyRule, login: &Login<'_>) {
        let key = |one: &SentAttribute| (one.definition.vendor, one.definition.number, one.tag);
        let set_before: Vec<_> = self.attributes.iter().map(key).collect();
        for attribute in &rule.attributes {
            let definition = dictionary::named(&attribute.name).filter(|one| one.refused.is_none());
            let place = definition.map(|one| (one.vendor, one.number, attribute.tag));
            if !attribute.adds && place.is_some_and(|place| set_before.contains(&place)) {
                continue;
            }
            let sent = match definition {
                Some(definition) => self.send(&definition, attribute, rule, login),
                None => Err("is not known to this release".to_owned()),
            };
            if let Err(why) = sent {
                self.left_out.push(LeftOut {
                    attribute: attribute.name.clone(),
                    rule: rule.name.clone(),
                    why,
                });
            }
        }
    }

    fn has_room(&self, octets: usize) -> bool {
        self.octets + octets <= limits::REPLY_BYTES && self.attributes.len() < limits::ATTRIBUTES_PER_REPLY
    }

    /// Adds all values of an attribute that can be sent, and says why another one cannot.
    fn send(
        &mut self,
        definition: &Definition,
        attribute: &ReplyAttribute,
        rule: &ReplyRule,
        login: &Login<'_>,
    ) -> Result<(), String> {
        let texts = template::fill(&attribute.value, login, &rule.when.groups, |_| true);
        let mut sent = Ok(());
        let who = || login.user.map_or("an unknown user".into(), |it| it.name.to_string());
        for text in texts.map_err(|name| format!("has no value: {{{name}}} is empty for {}", who()))? {
            match definition.encode(attribute.tag, &text) {
                Err(unfit) => sent = Err(format!("{}: {}", unfit.problem, unfit.hint)),
                Ok(value) if !self.has_room(definition.size_of(&value)) => {
                    return Err("does not fit into the packet".to_owned());
                }
                Ok(value) => {
                    self.octets += definition.size_of(&value);
                    self.masked.extend(attribute.secret.clone().map(|sealed| MaskedValue {
                        place: self.attributes.len(),
                        rule: rule.id,
                        sealed,
                    }));
                    self.attributes.push(SentAttribute {
                        definition: *definition,
                        tag: attribute.tag,
                        value,
                        rule: rule.name.clone(),
                    });
                }
            }
        }
        sent
    }
}

/// A text with its values, as far as a Reply-Message holds it. Some clients show it in a web page, so no value may open
/// a tag there.
fn message(template: &str, rule: &ReplyRule, login: &Login<'_>) -> Option<Box<str>> {
    let is_plain = |character: char| !character.is_control() && !['<', '>'].contains(&character);
    let texts = template::fill(template, login, &rule.when.groups, is_plain).ok()?;
    let text = texts.into_iter().next()?;
    Some(text[..text.floor_char_boundary(limits::PROMPT_BYTES)].into())
}
