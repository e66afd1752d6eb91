//! Rules, which choose the application of a login.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, list, name_or_id, number, text},
    limits,
    risk::PlaceTest,
    stored::{
        configured::{
            Application, ApplicationId, Behavior, Client, ClientId, ClientLabels, ConfiguredKind, Places, Rank, Record,
            Reference, Settings,
        },
        permissions::Permission,
        records::{AttributeKind, Cidr, EntryName, Group},
        state::State,
        violation::Violations,
    },
    values::{ids::identifier, level::Level, outcome::Field},
};

identifier!(
    /// A rule that chooses an application.
    RuleId,
    "r-"
);

/// Sends some logins to another application than their client's own, or refuses them. The enabled rules are tried in
/// the order of their positions; the first whose conditions all hold applies. A disabled rule is skipped.
pub type Rule = Record<RuleId, RuleSettings>;

/// What administrators choose about a rule.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RuleSettings {
    /// Unique among rules.
    #[n(0)]
    pub name: Box<str>,
    /// Rules are tried in ascending order; of equal positions, the lower ID comes first.
    #[n(1)]
    pub position: u32,
    /// The conditions.
    #[n(2)]
    pub when: When,
    /// What happens to matching logins.
    #[n(3)]
    pub then: RuleAction,
}

impl RuleSettings {
    /// A rule that comes after this position, for every login. It still lacks a name and an application.
    pub fn after(position: u32) -> Self {
        RuleSettings {
            name: Box::default(),
            position: position.saturating_add(limits::RULE_STEP),
            when: When::default(),
            then: RuleAction::Application(ApplicationId(0)),
        }
    }
}

impl Settings for RuleSettings {
    const WHAT: &'static str = "rule";
    const PERMISSION: Permission = Permission::ManageApplications;
    const PLACES: Places = Places::new(3, 6, None);

    fn name(&self) -> &str {
        &self.name
    }

    fn required_level(&self) -> Level {
        let level = match self.when.places.is_empty() {
            true => Group::required_level(&self.when.groups),
            false => Level::THIRD,
        };
        level.max(self.when.client_labels.required_level())
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<RuleId>(&self.name);
        found.append("when.", self.when.check(state));
        if let RuleAction::Application(application) = self.then
            && state.application(application).is_none()
        {
            let hint = msg::use_application_id_or_name();
            found.add(Field::Application, msg::does_not_exist(), hint);
        }
        found
    }
}

impl Behavior for RuleId {
    const MAX_COUNT: usize = limits::RULES;
    const LEVEL: Level = Level::FIRST;
    const RANK: Option<fn(&RuleSettings) -> Rank> = Some(|rule| Rank::at(rule.position));
    const REFERENCES: &'static [Reference<Self>] = &[
        (ConfiguredKind::Client, |rule, id| {
            rule.when.client == Some(ClientId(id))
        }),
        (ConfiguredKind::Application, |rule, id| {
            rule.then == RuleAction::Application(ApplicationId(id))
        }),
    ];

    fn audit_values(rule: &Rule, state: &State, values: &mut Values) {
        let RuleSettings {
            name,
            position,
            when,
            then,
        } = &rule.settings;
        let When {
            client,
            groups,
            user,
            networks,
            attributes,
            places,
            client_labels,
        } = when;
        values.put("name", text(name));
        values.put("enabled", flag(rule.enabled));
        values.put("position", number(*position));
        values.put("client", list(client.map(|id| name_or_id(state, id))));
        values.put("client_labels", list(client_labels.iter()));
        values.put("groups", list(groups));
        values.put("user", list(user));
        values.put("networks", list(networks));
        values.put("places", list(places));
        let tests = attributes
            .iter()
            .map(|test| format!("{}={}", test.kind.into_str(), test.value));
        values.put("attributes", list(tests));
        match *then {
            RuleAction::Application(id) => values.put("application", text(name_or_id(state, id))),
            RuleAction::Refuse => values.put("refuse", flag(true)),
        }
    }
}

impl State {
    /// The enabled rules that can match a login at this client, in their order.
    pub fn rules_at<'a>(&'a self, client: &Client) -> impl Iterator<Item = &'a Rule> {
        let rules = self.rules().map(|rule| &**rule);
        rules.filter(move |rule| rule.enabled && rule.when.covers(client))
    }

    /// The applications that a login at this client can get. Some may be repeated.
    pub fn applications_at<'a>(&'a self, client: &Client) -> impl Iterator<Item = &'a Application> {
        let chosen = self.rules_at(client).filter_map(|rule| match rule.then {
            RuleAction::Application(id) => Some(id),
            RuleAction::Refuse => None,
        });
        let all = [client.application].into_iter().chain(chosen);
        all.filter_map(|id| Some(&**self.application(id)?))
    }
}

/// Conditions, all of which must hold. An empty condition holds for every login.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct When {
    /// Logins through this client.
    #[n(0)]
    pub client: Option<ClientId>,
    /// Users in any of these groups.
    #[n(1)]
    pub groups: Box<[Group]>,
    /// Users whose canonical names match this pattern: `*` stands for any characters, `?` for one. A pattern with an
    /// `@` is compared with `name@domain`, otherwise with the name alone.
    #[n(2)]
    pub user: Option<EntryName>,
    /// Users whose own address is in any of these networks, if the client reports it.
    #[n(3)]
    pub networks: Box<[Cidr]>,
    /// Requests that have all of these attributes.
    #[n(4)]
    pub attributes: Box<[AttributeTest]>,
    /// Users whose own address is in any of these countries, regions or autonomous systems.
    #[cbor(n(5), skip_if = "<[PlaceTest]>::is_empty")]
    pub places: Box<[PlaceTest]>,
    /// Logins through clients that have any of these labels.
    #[cbor(n(6), skip_if = "ClientLabels::is_empty")]
    pub client_labels: ClientLabels,
}

impl When {
    /// Whether the conditions on the client hold.
    pub(crate) fn covers(&self, client: &Client) -> bool {
        self.client.is_none_or(|id| id == client.id) && self.client_labels.select(&client.labels)
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        if self.client.is_some_and(|client| state.client(client).is_none()) {
            found.add(Field::Client, msg::does_not_exist(), msg::use_client_id_or_name());
        }
        self.client_labels.check("client_labels", &mut found);
        found.groups(Field::Groups, &self.groups);
        if let Some(pattern) = &self.user {
            found.text(Field::UserPattern, pattern);
        }
        found.networks(Field::Networks, self.networks.iter());
        found.count(Field::Networks.named("places"), self.places.len(), limits::AREAS);
        let count = self.attributes.len();
        found.count(Field::RadiusAttributes, count, limits::ATTRIBUTES_PER_RULE);
        for test in &self.attributes {
            let part = Field::RadiusAttributes.part(format_args!(".{}", test.kind.into_str()));
            found.text(part, &test.value);
        }
        found
    }
}

/// A test of an attribute's value.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AttributeTest {
    /// The attribute.
    #[n(0)]
    pub kind: AttributeKind,
    /// A pattern for the value as [`AttributeKind::text`] writes it, with `*` and `?` as in names, in any case.
    #[n(1)]
    pub value: Box<str>,
}

/// What a rule does with a matching login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum RuleAction {
    /// The login must prove what this application asks for.
    #[n(0)]
    Application(#[n(0)] ApplicationId),
    /// The login is rejected, whatever it proves.
    #[n(1)]
    Refuse,
}
