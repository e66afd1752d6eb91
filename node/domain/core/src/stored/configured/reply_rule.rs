//! Reply rules, which add attributes and texts to replies.

use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, list, name_or_id, number, secret, text, user_name},
    limits, reply,
    stored::{
        configured::{
            ApplicationId, Behavior, Client, ClientId, ClientLabels, Configured, ConfiguredKind, Rank, Record,
            Reference, Registered, ReplyTexts, Secrets, Settings,
        },
        permissions::Permission,
        records::Group,
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, UserId, identifier},
        level::Level,
        outcome::{Field, Refusal},
    },
};

identifier!(
    /// A reply rule.
    ReplyRuleId,
    "y-"
);

/// Adds attributes and texts to the replies of some logins. A disabled rule is skipped.
pub type ReplyRule = Record<ReplyRuleId, ReplyRuleSettings>;

/// What administrators choose about a reply rule.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct ReplyRuleSettings {
    /// Unique among reply rules.
    #[n(0)]
    pub name: Box<str>,
    /// Rules are tried in ascending order; of equal positions, the lower ID comes first.
    #[n(1)]
    pub position: u32,
    /// The conditions.
    #[n(2)]
    pub when: ReplyWhen,
    /// What an accept carries, in this order.
    #[n(3)]
    pub attributes: Box<[ReplyAttribute]>,
    /// Texts that users see, with placeholders. They take the place of the application's.
    #[n(4)]
    pub messages: ReplyTexts,
    /// Whether no further rule is tried after this one has matched.
    #[n(5)]
    pub last: bool,
}

/// Conditions, all of which must hold. An empty condition holds for every login.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct ReplyWhen {
    /// Logins through any of these clients.
    #[n(0)]
    pub clients: Box<[ClientId]>,
    /// Logins that are judged by any of these applications.
    #[n(1)]
    pub applications: Box<[ApplicationId]>,
    /// Users in any of these groups.
    #[n(2)]
    pub groups: Box<[Group]>,
    /// This user. The rule is deleted with the user.
    #[n(3)]
    pub user: Option<UserId>,
    /// Logins through clients that have any of these labels.
    #[cbor(n(4), skip_if = "ClientLabels::is_empty")]
    pub client_labels: ClientLabels,
}

/// An attribute, as it was typed. Only the part that answers logins knows names and placeholders ([`crate::reply`]), so
/// a new one needs no new level.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct ReplyAttribute {
    /// Its name in the dictionary.
    #[n(0)]
    pub name: Box<str>,
    /// Groups the attributes of one tunnel (RFC 2868, section 3.1).
    #[n(1)]
    pub tag: Option<u8>,
    /// The value, with placeholders.
    #[n(2)]
    pub value: Box<str>,
    /// Whether it is sent even if an earlier rule has set the same attribute.
    #[n(3)]
    pub adds: bool,
    /// The value of an attribute that is a secret. `value` is then [`reply::MASK`].
    #[n(4)]
    pub secret: Option<Sealed>,
}

impl ReplyRuleSettings {
    /// A rule that comes after this position, for every login.
    pub fn after(position: u32) -> Self {
        ReplyRuleSettings {
            position: position.saturating_add(limits::RULE_STEP),
            ..ReplyRuleSettings::default()
        }
    }
}

impl Settings for ReplyRuleSettings {
    const WHAT: &'static str = "reply rule";
    const PERMISSION: Permission = Permission::ManageApplications;

    fn name(&self) -> &str {
        &self.name
    }

    fn required_level(&self) -> Level {
        let level = self.secrets().next().map_or(Level::SECOND, |_| Level::THIRD);
        let level = level.max(self.when.client_labels.required_level());
        level.max(Group::required_level(&self.when.groups))
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<ReplyRuleId>(&self.name);
        found.append("when.", self.when.check(state));
        let count = self.attributes.len();
        found.count(Field::RadiusAttributes, count, limits::ATTRIBUTES_PER_REPLY_RULE);
        if self.attributes.is_empty() && self.messages == ReplyTexts::default() {
            let hint = msg::add_attribute_or_message();
            found.add(Field::RadiusAttributes, msg::reply_is_empty(), hint);
        }
        for attribute in self.attributes.iter().take(limits::ATTRIBUTES_PER_REPLY_RULE) {
            found.append("", attribute.check());
        }
        reply::check_size(&self.attributes, &mut found);
        self.check_messages(&mut found);
        found
    }
}

impl Behavior for ReplyRuleId {
    const MAX_COUNT: usize = limits::REPLY_RULES + limits::REPLY_RULES_OF_USERS;
    const LEVEL: Level = Level::SECOND;
    /// Grouped by user, so that a login looks only at the rules for everyone and at those of its own user.
    const RANK: Option<fn(&ReplyRuleSettings) -> Rank> = Some(|rule| Rank {
        group: rule.when.user.unwrap_or(EVERYONE).0,
        position: rule.position,
    });
    const REFERENCES: &'static [Reference<Self>] = &[
        (ConfiguredKind::Client, |rule, id| {
            rule.when.clients.contains(&ClientId(id))
        }),
        (ConfiguredKind::Application, |rule, id| {
            rule.when.applications.contains(&ApplicationId(id))
        }),
    ];
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |rule| rule.secrets().collect(),
        write: |rule| rule.attributes.iter_mut().filter_map(|it| it.secret.as_mut()).collect(),
    });

    fn audit_values(rule: &ReplyRule, state: &State, values: &mut Values) {
        let ReplyRuleSettings {
            name,
            position,
            when,
            attributes,
            messages,
            last,
        } = &rule.settings;
        let ReplyWhen {
            clients,
            applications,
            groups,
            user,
            client_labels,
        } = when;
        values.put("name", text(name));
        values.put("enabled", flag(rule.enabled));
        values.put("position", number(*position));
        values.put("client", list(clients.iter().map(|id| name_or_id(state, *id))));
        let applications = applications.iter().map(|id| name_or_id(state, *id));
        values.put("application", list(applications));
        values.put("client_labels", list(client_labels.iter()));
        values.put("groups", list(groups));
        values.put("user", list(user.map(|id| user_name(state, id))));
        let assignments = attributes.iter().map(|attribute| {
            let ReplyAttribute {
                name,
                tag,
                value,
                adds,
                secret: _,
            } = attribute;
            let tag = tag.map(|tag| format!(":{tag}")).unwrap_or_default();
            format!("{name}{tag}{}{value}", if *adds { "+=" } else { "=" })
        });
        values.put("attributes", list(assignments));
        let secrets = Sealed::from(Vec::from_iter(rule.secrets().flat_map(Sealed::as_bytes).copied()));
        values.put("tunnel_password", rule.secrets().next().and(secret(&secrets)));
        values.put("last", flag(*last));
        values.replies(messages);
    }

    /// Rules for everyone have a limit of their own, because every login is compared with them.
    fn check_beside_others(self, settings: &ReplyRuleSettings, state: &State) -> Result<(), Refusal> {
        let is_counted = self.find(state).is_some_and(|previous| previous.when.user.is_none());
        let has_room = || state.reply_rules_of(EVERYONE).count() < limits::REPLY_RULES;
        Refusal::LimitReached.unless(settings.when.user.is_some() || is_counted || has_room())
    }
}

impl ReplyRuleSettings {
    fn secrets(&self) -> impl Iterator<Item = &Sealed> {
        self.attributes.iter().filter_map(|it| it.secret.as_ref())
    }

    /// Strangers see rejects and challenges, so these must not depend on who the user is.
    fn check_messages(&self, found: &mut Violations) {
        if !self.messages.are_valid() {
            let hint = msg::use_single_lines(limits::PROMPT_BYTES);
            found.add(Field::Text.named("messages"), msg::has_undisplayable_text(), hint);
        }
        let is_for_everyone = self.when.groups.is_empty() && self.when.user.is_none();
        let ReplyTexts { reject, challenge, .. } = &self.messages;
        for (path, text) in [("messages.reject", reject), ("messages.challenge", challenge)] {
            if !is_for_everyone && text.is_some() {
                let hint = msg::use_rule_for_everyone();
                found.add(Field::Text.named(path), msg::reveals_users(), hint);
            }
        }
        reply::check_messages(&self.messages, found);
    }
}

impl ReplyWhen {
    /// Whether the conditions on the client hold.
    pub fn covers(&self, client: &Client) -> bool {
        (self.clients.is_empty() || self.clients.contains(&client.id)) && self.client_labels.select(&client.labels)
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        let most = limits::NAMED_PER_REPLY_RULE;
        let (clients, applications) = (self.clients.len(), self.applications.len());
        for (path, count) in [("clients", clients), ("applications", applications)] {
            let hint = msg::use_application_or_group(most);
            if count > most {
                found.add(Field::Settings.named(path), msg::has_too_many_entries(), hint);
            }
        }
        if !self.clients.iter().take(most).all(|id| state.client(*id).is_some()) {
            let hint = msg::use_client_ids_or_names();
            found.add(Field::Client.named("clients"), msg::has_unknown_entry(), hint);
        }
        let mut applications = self.applications.iter().take(most);
        if !applications.all(|id| state.application(*id).is_some()) {
            let field = Field::Application.named("applications");
            found.add(field, msg::has_unknown_entry(), msg::use_application_ids_or_names());
        }
        self.client_labels.check("client_labels", &mut found);
        found.groups(Field::Groups, &self.groups);
        if self.user.is_some_and(|user| state.user(user).is_none()) {
            found.add(Field::Owner, msg::does_not_exist(), msg::use_user_id_or_name());
        }
        found
    }
}

impl ReplyAttribute {
    /// Everything that is wrong with it.
    pub fn check(&self) -> Violations {
        let mut found = Violations::default();
        let place = || Field::RadiusAttributes.part(format_args!(".{}", self.name));
        found.text(place(), &self.name);
        let is_line = !self.value.is_empty() && !self.value.chars().any(char::is_control);
        if !is_line || self.value.len() > limits::REPLY_VALUE_BYTES {
            let hint = msg::use_range_bytes_on_one_line(1, limits::REPLY_VALUE_BYTES);
            found.add(place(), msg::has_invalid_reply_value(), hint);
        }
        let is_sealed = |secret: &Sealed| (1..=limits::SEALED_BYTES).contains(&secret.0.len());
        if !self.secret.iter().all(is_sealed) {
            let hint = msg::use_range_bytes_on_one_line(1, limits::TUNNEL_PASSWORD_BYTES);
            found.add(place(), msg::has_invalid_reply_value(), hint);
        }
        if self.tag.is_some_and(|tag| !(1..=31).contains(&tag)) {
            found.add(place(), msg::has_invalid_tag(), msg::use_tag());
        }
        reply::check_attribute(self, place(), &mut found);
        found
    }
}

/// The user ID under which the rules for everyone are ranked. No user has this ID.
const EVERYONE: UserId = UserId(0);

impl State {
    /// The reply rules for everyone and those of this user, in the order in which they are tried.
    pub fn reply_rules_for(&self, user: Option<UserId>) -> Vec<&Arc<ReplyRule>> {
        let owners = [EVERYONE].into_iter().chain(user);
        let mut rules = Vec::from_iter(owners.flat_map(|owner| self.reply_rules_of(owner)));
        rules.sort_by_key(|rule| (rule.position, rule.id));
        rules
    }

    /// How many reply rules there are.
    pub fn reply_rule_count(&self) -> usize {
        ReplyRuleId::count(self)
    }

    /// The reply rules that apply to this user alone.
    pub(crate) fn reply_rules_of(&self, user: UserId) -> impl Iterator<Item = &Arc<ReplyRule>> {
        ReplyRuleId::store(self).group(user.0)
    }
}

/// The three replies to a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplyKind {
    /// The user is accepted.
    Accept,
    /// The user is not accepted.
    Reject,
    /// A code is asked for.
    Challenge,
}
