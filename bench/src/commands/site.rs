//! The state of a large organisation, and the parts of commands for it.

use std::net::Ipv4Addr;

use anyhow::{Result, ensure};
use quorate_core::change::{CreateToken, SyncPerson};
use quorate_core::command::{Administer, ApplyConfiguration, Genesis, RaiseLevel};
use quorate_core::{
    Actor, Change, ClientId, Command, Configured, DirectoryId, DirectorySettings, Event, Fingerprint, Group, GroupKeys,
    Level, NodeId, Origin, Outcome, Position, Role, RoleMappingId, RoleMappingSettings, ScopeId, ScopeSettings, Sealed,
    SessionEvent, SessionId, SessionRecord, Stamp, State, TokenId, TokenKind, UserId, UserName, apply_decoded,
    configuration, evolve,
};

pub const NOW: Stamp = Stamp { ms: 1_760_011_200_000 };
pub const NODE: NodeId = NodeId(1);
pub const ROOT: Actor = Actor::Root { uid: 0 };
pub const DIRECTORY: DirectoryId = DirectoryId(1);
pub const SYNC: Actor = Actor::Directory { id: DIRECTORY };
/// The number of the application key that seals everything.
pub const KEY: u32 = 1;
pub const SCOPES: u64 = 100;
/// Users in one command, about as many as in an import, a bulk action or a synchronisation.
pub const BATCH: u64 = 250;
/// Members of each crew, which are the groups that get roles.
pub const CREW: u64 = 3;
/// With a crew and `everyone`, each user has 15 groups.
const TEAMS_PER_USER: u64 = 13;
const TEAMS: u64 = 400;
const DOMAIN: &str = "example.org";

/// Each user is from the directory, and has a manager, a token and a session.
pub fn create(users: u64) -> Result<State> {
    let mut state = founded()?;
    for first in (0..users).step_by(BATCH as usize) {
        let batch = first..users.min(first + BATCH);
        let command = administer(&state, SYNC, batch.clone().map(|number| synced(number, 0)));
        commit(&mut state, &command)?;
        let command = administer(&state, ROOT, batch.map(token));
        commit(&mut state, &command)?;
        state.take_closed_segments();
    }
    for number in 0..users {
        evolve(&mut state, &Event::Session(SessionEvent::SessionSaved(session(number))));
    }
    Ok(state)
}

fn founded() -> Result<State> {
    let mut state = State::new();
    let genesis = Genesis {
        cluster_id: [1; 16],
        ca_cert: vec![1; 500].into(),
        ca_key: sealed(0),
        node: NODE,
        node_name: "one".into(),
        site: "".into(),
        key_digest: [1; 32],
    };
    commit(&mut state, &Command::Genesis(genesis))?;
    let raise = RaiseLevel {
        actor: None,
        node: NODE,
        to: Level::CURRENT,
    };
    commit(&mut state, &Command::RaiseLevel(raise))?;
    let scopes = (1..=SCOPES).map(|number| {
        ScopeId(number).create(ScopeSettings {
            name: format!("department-{number}").into(),
            groups: [Group::from(format!("team-{number}"))].into(),
            ..ScopeSettings::default()
        })
    });
    let command = administer(&state, ROOT, scopes.chain([DIRECTORY.create(directory(0))]));
    commit(&mut state, &command)?;
    Ok(state)
}

pub fn commit(state: &mut State, command: &Command) -> Result<()> {
    let outcome = apply_decoded(state, NOW, command);
    ensure!(matches!(outcome, Outcome::Done { .. }), "{outcome:?}");
    Ok(())
}

pub fn request(state: &State, actor: Actor, changes: impl IntoIterator<Item = Change>) -> Administer {
    Administer {
        request: Fingerprint(u128::from(state.revision().0).to_le_bytes()),
        actor,
        node: NODE,
        changes: changes.into_iter().collect(),
    }
}

pub fn administer(state: &State, actor: Actor, changes: impl IntoIterator<Item = Change>) -> Command {
    Command::Administer(request(state, actor, changes))
}

/// The command that `config apply` submits.
pub fn from_file(state: &State, changes: impl IntoIterator<Item = Change>) -> Command {
    Command::ApplyConfiguration(ApplyConfiguration {
        staged: request(state, ROOT, changes),
        version: configuration::version(state),
        confirmation: None,
    })
}

pub fn directory(connection: u8) -> DirectorySettings {
    DirectorySettings {
        name: "office".into(),
        domain: DOMAIN.into(),
        adapter: sealed(connection),
        ..DirectorySettings::default()
    }
}

/// Creates the mapping for a group such as `crew-7`.
pub fn mapping(stem: &str, number: u64) -> Change {
    let name = format!("{stem}-{number}");
    RoleMappingId(spread(number)).create(RoleMappingSettings {
        group: group(&name),
        name: name.into(),
        directory: DIRECTORY,
        role: Role::Helpdesk,
        scopes: None,
    })
}

/// Creates or updates a user. Another `shift` gives the user other teams.
pub fn synced(number: u64, shift: u64) -> Change {
    let teams = (0..TEAMS_PER_USER).map(|team| format!("team-{}", (number + shift + team * 31) % TEAMS));
    let names = teams.chain([format!("crew-{}", number / CREW), "everyone".to_owned()]);
    let mut groups = Vec::from_iter(names.map(|name| group(&name)));
    groups.sort();
    let (name, manager) = (format!("u{number}"), format!("u{}", number / 10));
    Change::SyncPerson(SyncPerson {
        id: UserId(spread(number)),
        name: UserName::new(DOMAIN, &name),
        display_name: "".into(),
        origin: Origin {
            directory: DIRECTORY,
            position: Some(Position::new(&name, Some(&manager))),
            unique_id: name.into(),
            groups: groups.into(),
            active: true,
            ..Origin::default()
        },
        addresses: Box::default(),
    })
}

pub fn group(name: &str) -> Group {
    let keys = GroupKeys {
        entry: Some(GroupKeys::digest(name)),
        ..GroupKeys::default()
    };
    Group::new(name, keys)
}

/// Spreads IDs like random ones.
pub fn spread(number: u64) -> u64 {
    (number + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

fn token(number: u64) -> Change {
    Change::CreateToken(CreateToken {
        id: TokenId(spread(number)),
        user: UserId(spread(number)),
        name: "phone".into(),
        kind: TokenKind::DEFAULT,
        secret: sealed(0),
        verified: true,
        counter: 0,
        expires_ms: None,
        valid_from_ms: None,
        hint: "".into(),
        drift: None,
        ceiling: None,
    })
}

fn session(number: u64) -> SessionRecord {
    SessionRecord {
        id: SessionId(spread(number)),
        user: UserId(spread(number)),
        offer: Fingerprint([0; 16]),
        tokens: [TokenId(spread(number))].into(),
        begun_ms: NOW.ms,
        expires_ms: NOW.ms + 3_600_000,
        source: Ipv4Addr::LOCALHOST.into(),
        browser: "".into(),
        forms: Box::default(),
        client: ClientId(1),
        epoch: 0,
        device: None,
        is_proven: true,
        proof: None,
        sso: None,
        saml: None,
        has_answered: true,
        shares_password: false,
    }
}

fn sealed(content: u8) -> Sealed {
    Sealed::from(Vec::from_iter(KEY.to_be_bytes().into_iter().chain([content; 60])))
}
