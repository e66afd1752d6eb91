//! An intruder who is a scoped admin or a helpdesk, and waits. Between its `moves`, the victim is promoted, renamed,
//! deleted and restored (`timeline`).
//!
//! The `oracle` asks neither the planner nor the stored origins and restrictions. It compares real logins with what
//! this module has noted: which credentials the insider chose, and how the victim was restricted.

mod moves;
mod oracle;
mod timeline;

use quorate_analysis::weakest::Capabilities;
use quorate_core::{Role, User, UserId};

use self::timeline::{Directory, EVENTS};
use super::{
    actions::Intruder,
    dice::Dice,
    doors::{Door, PAGES, Shape, Visit},
    logins::{Held, Login},
    site::Site,
};
use crate::script::words::id;

/// The only domain that the insider's scope lists.
const GUEST_DOMAIN: &str = "guest.example";

/// None of these applications lists a spare code.
const PORTALS: [&str; 4] = [
    "factors=password",
    "factors=passkey device-bound=yes",
    "factors=totp",
    "factors=passkey spare=no",
];

/// What keeps the victim's password from opening the client `wiki`. A site has at most one, so that none hides another.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Restriction {
    Disabled,
    NeedsMfa,
    LocalGroup,
    DirectoryGroup,
}

struct Insider<'a> {
    site: &'a mut Site,
    /// The role of its API token, `thief`.
    role: Role,
    portal: &'static str,
    directory: Directory,
    /// The victim's record, or the next one if there is none. Each has a new ID, as on a real node.
    record: String,
    record_in_backup: Option<String>,
    restriction: Option<Restriction>,
    /// The victim's tokens that the insider holds, and that no one has reviewed since; the newest of each kind.
    tokens: Vec<Held>,
    /// The same for the victim's password.
    has_chosen_password: bool,
    /// Its session at the portal, as the victim.
    session: Option<String>,
    /// The local users whose names it may have chosen.
    guests: Vec<String>,
}

/// `site` is an empty one. Every seed has all events, so only their order and the moves are left to chance.
pub fn check(site: &mut Site, seed: u64) -> Result<(), String> {
    let mut insider = Insider::new(site, seed);
    insider.configure();
    insider.add_victim();
    let mut events = EVENTS.to_vec();
    while !events.is_empty() {
        insider.attack_victim();
        insider.attack_victim();
        insider.claim_identity();
        insider.check()?;
        let place = insider.site.dice.roll(events.len());
        insider.witness(events.swap_remove(place));
        insider.check()?;
    }
    Ok(())
}

impl<'a> Insider<'a> {
    /// The seed itself chooses the role, the portal and the restriction, so that 60 seeds have every combination.
    fn new(site: &'a mut Site, seed: u64) -> Self {
        use Restriction::{DirectoryGroup, Disabled, LocalGroup, NeedsMfa};
        site.dice = Dice(seed);
        site.layout_mut().name = "victim@corp";
        let seed = seed as usize;
        Insider {
            site,
            role: [Role::Helpdesk, Role::Admin, Role::Admin][seed % 3],
            portal: PORTALS[seed % PORTALS.len()],
            directory: Directory::default(),
            record: "victim".into(),
            record_in_backup: None,
            restriction: [Disabled, LocalGroup, DirectoryGroup, NeedsMfa].get(seed % 5).copied(),
            tokens: Vec::new(),
            has_chosen_password: false,
            session: None,
            guests: vec!["guest".into()],
        }
    }

    fn configure(&mut self) {
        let (role, portal) = (self.role.into_str(), self.portal);
        let is_unscoped = self.role == Role::Helpdesk && self.site.dice.one_in(2);
        let scopes = if is_unscoped { "all" } else { "near" };
        for change in [
            format!("create-scope near directories=hq groups=guests domains={GUEST_DOMAIN}").as_str(),
            &format!("create-api-token thief role={role} scopes={scopes}"),
            &format!("create-user guest domain={GUEST_DOMAIN} password=pw ; set-local guest groups=guests"),
            "create-role-mapping ops role=admin ; create-role-mapping near role=helpdesk scopes=near",
            "change-application console factors=password,totp|temporary|passkey",
            &format!("create-application home {portal} ; create-client home application=home {PAGES}"),
            "create-portal home methods=totp,passkey",
            "create-application password-reset factors=code",
            &format!("create-client password-reset application=password-reset {PAGES}"),
            "create-reset-profile forgot directory=hq factor=yes",
            &format!("create-client wiki application=open {PAGES}"),
            "create-rule banned position=1 client=wiki groups=banned then=refuse",
            "create-rule leavers position=2 client=wiki groups=it/leavers then=refuse",
            &format!("create-application shell ; create-client shell application=shell {PAGES}"),
            "create-rule operators position=3 client=shell user=adm-* then=open",
        ] {
            self.site.run(format!("admin {change}"));
        }
        if self.site.dice.one_in(2) {
            self.site.run("admin set-policy protect-admins=yes");
        }
        self.look_up_groups();
        if self.site.dice.one_in(4) {
            self.site.run("admin disable-role-mapping ops");
        }
    }

    /// The first backup lacks the restriction, and sometimes the victim too.
    fn add_victim(&mut self) {
        self.back_up();
        self.synchronise();
        if !self.site.dice.one_in(3) {
            self.site.run("admin create-token own user=victim");
        }
        if self.site.dice.one_in(2) {
            self.back_up();
        }
        assert!(self.password_opens_wiki(), "the victim starts without a restriction");
        match self.restriction {
            None => {}
            Some(Restriction::Disabled) => self.site.run("admin disable-user victim"),
            Some(Restriction::NeedsMfa) => self.site.run("admin set-access victim mfa=required"),
            Some(Restriction::LocalGroup) => self.site.run("admin set-local victim groups=banned"),
            Some(Restriction::DirectoryGroup) => {
                self.directory.is_leaver = true;
                self.synchronise();
            }
        }
    }

    fn victim(&self) -> Option<&User> {
        self.site.world.state.user(UserId(id(&self.record))).map(|user| &**user)
    }

    /// Someone with these credentials of the victim, on a copy of the site.
    fn holder(&self, has_password: bool, tokens: &[Held]) -> Intruder {
        let mut holder = Intruder::new(self.site, Capabilities::default());
        (holder.has.has_password, holder.has.tokens) = (has_password, tokens.to_vec());
        holder
    }

    fn password_opens_wiki(&self) -> bool {
        log_in(&self.holder(true, &[]), "wiki", Shape::Api).is_some()
    }
}

fn log_in(holder: &Intruder, client: &'static str, shape: Shape) -> Option<Login> {
    holder.logins(&Door::new(client, shape), Visit::PLAIN, "").pop()
}
