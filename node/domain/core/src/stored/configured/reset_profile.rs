//! Reset profiles, which say who can reset a forgotten password.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, duration, flag, labels, list, number, text},
    limits,
    stored::{
        configured::{
            Behavior, CaptchaId, ClientId, Configured, ConfiguredKind, DirectoryId, GatewayId, PortalId, Record,
            Reference, Settings,
        },
        permissions::Permission,
        records::{Channel, User},
        state::State,
        violation::Violations,
    },
    values::{ids::identifier, level::Level, outcome::Field},
};

identifier!(
    /// A profile for password resets.
    ResetProfileId,
    "w-"
);

/// Who can reset a forgotten password at a portal, and how. Any change to it ends the resets that are under way.
pub type ResetProfile = Record<ResetProfileId, ResetProfileSettings>;

/// What administrators choose about a reset profile.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ResetProfileSettings {
    /// Unique among reset profiles. Users choose by it where a portal offers several.
    #[n(0)]
    pub name: Box<str>,
    /// The portals that offer it; all, if there are none.
    #[n(1)]
    pub portals: Box<[PortalId]>,
    /// Whether it is for local users. They are looked for first, as in a login.
    #[n(2)]
    pub local_users: bool,
    /// The directories, in the order in which a name is looked for.
    #[n(3)]
    pub directories: Box<[DirectoryId]>,
    /// The CAPTCHA beside the name.
    #[n(4)]
    pub captcha: Option<CaptchaId>,
    /// How the PIN is sent: by SMS or email.
    #[n(5)]
    pub channel: Channel,
    /// The only gateway to use; none for all of the channel, by priority.
    #[n(6)]
    pub gateway: Option<GatewayId>,
    /// The subject of an email; empty for the built-in one in the user's language.
    #[n(7)]
    pub subject: Box<str>,
    /// The message, with `<%TOKEN%>`; empty for the built-in one in the user's language.
    #[n(8)]
    pub message: Box<str>,
    /// How long the PIN is valid, in seconds.
    #[n(9)]
    pub expiry_s: u32,
    /// How long there is for the second code, in seconds.
    #[n(10)]
    pub code_expiry_s: u32,
    /// Whether users who have never had a factor are refused. Otherwise their second code is sent like the PIN.
    #[n(11)]
    pub require_factor: bool,
    /// How many PINs a user is sent per day.
    #[n(12)]
    pub per_user: u32,
    /// How many resets an IP address can begin per day.
    #[n(13)]
    pub per_address: u32,
}

impl Default for ResetProfileSettings {
    fn default() -> Self {
        ResetProfileSettings {
            name: Box::default(),
            portals: Box::default(),
            local_users: true,
            directories: Box::default(),
            captcha: None,
            channel: Channel::Email,
            gateway: None,
            subject: Box::default(),
            message: Box::default(),
            expiry_s: 180,
            code_expiry_s: 300,
            require_factor: false,
            per_user: 5,
            per_address: 100,
        }
    }
}

impl Settings for ResetProfileSettings {
    const WHAT: &'static str = "reset profile";
    const PERMISSION: Permission = Permission::ManagePolicy;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<ResetProfileId>(&self.name);
        found.captcha(self.captcha, state);
        if !self.local_users && self.directories.is_empty() {
            let hint = msg::choose_directory_or_local_users();
            found.add(Field::Settings.named("directories"), msg::is_empty(), hint);
        }
        check_list(&mut found, "directories", &self.directories, state);
        check_list(&mut found, "portals", &self.portals, state);
        self.check_message(state, &mut found);
        for (path, value, bounds) in [
            ("expiry_s", self.expiry_s, limits::RESET_CODE_S),
            ("code_expiry_s", self.code_expiry_s, limits::RESET_CODE_S),
            ("per_user", self.per_user, limits::RESETS_PER_USER),
            ("per_address", self.per_address, limits::RESETS_PER_ADDRESS),
        ] {
            found.within(Field::Settings.named(path), value, bounds, msg::use_range);
        }
        found
    }
}

impl Behavior for ResetProfileId {
    /// One for each directory.
    const MAX_COUNT: usize = limits::DIRECTORIES;
    const LEVEL: Level = Level::SECOND;
    const REFERENCES: &'static [Reference<Self>] = &[
        (ConfiguredKind::Client, |_, id| ClientId(id) == ClientId::RESET),
        (ConfiguredKind::Directory, |profile, id| {
            profile.directories.contains(&DirectoryId(id))
        }),
        (ConfiguredKind::Gateway, |profile, id| {
            profile.gateway == Some(GatewayId(id))
        }),
        (ConfiguredKind::Captcha, |profile, id| {
            profile.captcha == Some(CaptchaId(id))
        }),
        (ConfiguredKind::Portal, |profile, id| {
            profile.portals.contains(&PortalId(id))
        }),
    ];

    fn audit_values(profile: &ResetProfile, state: &State, values: &mut Values) {
        let ResetProfileSettings {
            name,
            portals,
            local_users,
            directories,
            captcha,
            channel,
            gateway,
            subject,
            message,
            expiry_s,
            code_expiry_s,
            require_factor,
            per_user,
            per_address,
        } = &profile.settings;
        values.put("name", text(name));
        values.put("enabled", flag(profile.enabled));
        let portals = portals.iter().filter_map(|id| Some(&state.portal(*id)?.name));
        values.put("portals", list(portals));
        values.put("local_users", flag(*local_users));
        let directories = directories.iter().filter_map(|id| Some(&state.directory(*id)?.name));
        values.put("directory", list(directories));
        values.captcha_in_use(state, *captcha);
        values.put("channels", labels([channel.into_str()]));
        values.put("gateway", list(gateway.and_then(|id| Some(&state.gateway(id)?.name))));
        values.put("subject", text(subject));
        values.put("text", text(message));
        values.put("pin_ms", duration(u64::from(*expiry_s) * 1_000));
        values.put("second_code_ms", duration(u64::from(*code_expiry_s) * 1_000));
        values.put("require_factor", flag(*require_factor));
        values.put("resets_per_user", number(*per_user));
        values.put("resets_per_address", number(*per_address));
    }
}

impl ResetProfileSettings {
    /// Whether it lists the user's directory or, for a local user, is for local users.
    pub fn includes(&self, user: &User) -> bool {
        let origin = user.origin.as_ref();
        origin.map_or(self.local_users, |origin| self.directories.contains(&origin.directory))
    }

    fn check_message(&self, state: &State, found: &mut Violations) {
        if self.channel == Channel::Voice {
            let field = Field::Channels.named("channel");
            found.add(field, msg::is_invalid(), msg::use_one_of("sms, email"));
        }
        let carries = |id| state.gateway(id).is_some_and(|it| it.channels.contains(&self.channel));
        if !self.gateway.is_none_or(carries) {
            found.add(Field::Channels.named("gateway"), msg::does_not_serve_channel(), None);
        }
        for (path, text, most) in [
            ("subject", &self.subject, limits::SUBJECT_BYTES),
            ("message", &self.message, limits::TEXT_BYTES),
        ] {
            if text.len() > most {
                let hint = msg::use_at_most_bytes(most);
                found.add(Field::Text.named(path), msg::is_too_long(), hint);
            }
        }
    }
}

pub(super) fn check_list<Id: Configured>(found: &mut Violations, path: &'static str, ids: &[Id], state: &State) {
    let is_good = |(place, id): (usize, &Id)| id.find(state).is_some() && !ids[..place].contains(id);
    if !ids.iter().enumerate().all(is_good) {
        found.add(Field::Settings.named(path), msg::has_duplicate_or_unknown_entry(), None);
    }
}
