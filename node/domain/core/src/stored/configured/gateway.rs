//! Message gateways.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, labels, list, number, text},
    limits,
    stored::{
        configured::{Behavior, ConfiguredKind, DirectoryId, Places, Rank, Record, Reference, Secrets, Settings},
        permissions::Permission,
        records::{Channel, Domain, Outline, User},
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, identifier},
        level::{Level, LevelRule},
        outcome::Field,
    },
};

identifier!(
    /// A gateway that delivers messages.
    GatewayId,
    "g-"
);

/// Something that delivers messages: an email server, or a provider of text messages or phone calls. A disabled gateway
/// delivers nothing.
pub type Gateway = Record<GatewayId, GatewaySettings>;

/// What administrators choose about a gateway.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct GatewaySettings {
    /// Unique among gateways.
    #[n(0)]
    pub name: Box<str>,
    /// The channels that it serves; at least one, without duplicates.
    #[n(1)]
    pub channels: Box<[Channel]>,
    /// The lowest is tried first.
    #[n(2)]
    pub priority: u16,
    /// Where and how it delivers. Sealed as a whole, because it contains secrets; the adapter defines the content.
    #[n(3)]
    pub adapter: Sealed,
    /// How many messages it takes at a time, from all nodes together; none for no limit.
    #[n(4)]
    pub at_once: Option<u16>,
    /// The level whose members can read `adapter`, if it is above the first.
    #[n(5)]
    pub adapter_level: Option<Level>,
    /// What the audit may say about `adapter`.
    #[n(6)]
    pub outline: Option<Outline>,
    /// The domains whose users it serves, sorted; empty for all users.
    #[cbor(n(7), skip_if = "<[Domain]>::is_empty")]
    pub domains: Box<[Domain]>,
    /// How many messages its provider takes in 24 hours, from all nodes together; none for no limit.
    #[n(8)]
    pub daily_limit: Option<u32>,
}

impl Gateway {
    /// Whether it is enabled and sends messages of this channel.
    pub fn carries(&self, channel: Channel) -> bool {
        self.enabled && self.channels.contains(&channel)
    }

    /// Whether it serves the users of this domain.
    pub fn serves(&self, domain: Domain) -> bool {
        self.domains.is_empty() || self.domains.contains(&domain)
    }
}

impl State {
    /// Whether an enabled message gateway sends email.
    pub fn has_email_gateway(&self) -> bool {
        self.gateways().any(|it| it.carries(Channel::Email))
    }

    /// The enabled message gateways that send this channel's messages to the user.
    pub fn gateways_for(&self, user: &User, channel: Channel) -> impl Iterator<Item = &Gateway> {
        let domain = Domain::of(user);
        let gateways = self.gateways().map(|gateway| &**gateway);
        gateways.filter(move |gateway| gateway.carries(channel) && gateway.serves(domain))
    }

    /// Whether an enabled message gateway sends email to this user.
    pub fn can_email(&self, user: &User) -> bool {
        self.gateways_for(user, Channel::Email).next().is_some()
    }
}

impl Settings for GatewaySettings {
    const WHAT: &'static str = "gateway";
    const PERMISSION: Permission = Permission::ManageGateways;
    const PLACES: Places = Places::new(3, 6, None);

    fn name(&self) -> &str {
        &self.name
    }

    fn required_level(&self) -> Level {
        let own = (self.at_once.is_some() || self.outline.is_some()).then_some(Level::SECOND);
        let tied = (!self.domains.is_empty()).then_some(Level::FOURTH);
        let limited = self.daily_limit.map(|_| LevelRule::DailyLimits.level());
        own.max(tied).max(limited).max(self.adapter_level).unwrap_or_default()
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<GatewayId>(&self.name);
        self.outline.iter().for_each(|outline| outline.check(&mut found));
        let is_repeated = |(place, channel): (usize, &Channel)| self.channels[..place].contains(channel);
        if self.channels.is_empty() || self.channels.iter().enumerate().any(is_repeated) {
            let hint = msg::use_each_channel_once();
            found.add(Field::Channels, msg::has_no_or_duplicate_channels(), hint);
        }
        if !(1..=limits::GATEWAY_BYTES).contains(&self.adapter.0.len()) {
            let hint = msg::use_at_most_bytes(limits::GATEWAY_BYTES);
            found.add(Field::Settings, msg::is_too_long(), hint);
        }
        if let Some(at_once) = self.at_once {
            let place = Field::Settings.named("at_once");
            found.within(place, at_once, limits::AT_ONCE, msg::use_range_messages);
        }
        if let Some(limit) = self.daily_limit {
            let place = Field::Settings.named("daily_limit");
            found.within(place, limit, limits::DAILY_LIMIT, msg::use_range_messages);
        }
        let mut directories = self.domains.iter().filter_map(|domain| domain.directory());
        if directories.any(|id| state.directory(id).is_none()) || !self.domains.is_sorted_by(|a, b| a < b) {
            let (place, hint) = (Field::Settings.named("domains"), msg::use_domains_or_local());
            found.add(place, msg::has_duplicate_or_unknown_entry(), hint);
        }
        found
    }
}

impl Behavior for GatewayId {
    const MAX_COUNT: usize = limits::GATEWAYS;
    const LEVEL: Level = Level::FIRST;
    const RANK: Option<fn(&GatewaySettings) -> Rank> = Some(|gateway| Rank::at(gateway.priority.into()));
    const REFERENCES: &'static [Reference<Self>] = &[(ConfiguredKind::Directory, |gateway, id| {
        gateway.domains.contains(&Domain::Directory(DirectoryId(id)))
    })];
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |settings| vec![&settings.adapter],
        write: |settings| vec![&mut settings.adapter],
    });

    fn audit_values(gateway: &Gateway, state: &State, values: &mut Values) {
        let GatewaySettings {
            name,
            channels,
            priority,
            adapter,
            at_once,
            adapter_level: _,
            outline,
            domains,
            daily_limit,
        } = &gateway.settings;
        values.put("name", text(name));
        values.put("enabled", flag(gateway.enabled));
        values.put("channels", labels(channels.iter().map(|channel| channel.into_str())));
        values.put("priority", number(*priority));
        values.put("domains", list(domains.iter().map(|it| state.domain_name(*it))));
        values.put("at_once", at_once.and_then(number));
        values.put("daily_limit", daily_limit.and_then(number));
        values.connection(adapter, outline.as_ref());
    }
}
