//! Tries every kind of remembered login against every trigger, with the scripts in `tests/lifecycle.txt`. A new kind or
//! trigger fails here until it has a script, and until its cells in [`RememberedKind::effect`] are true.

use std::fs;

use quorate_core::{
    Level,
    gate::{Effect, RememberedKind, Trigger},
};
use strum::IntoEnumIterator;

use crate::{golden, script::World};

const MANUAL: &str = "../../../../docs/guide/users/remembered-logins.md";

/// One section of the scripts.
struct Section(Vec<String>);

impl Section {
    fn find(name: &str) -> Option<Self> {
        let scripts = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/lifecycle.txt")).unwrap();
        let (_, rest) = scripts.split_once(&format!("\n[{name}]\n"))?;
        let lines = rest.lines().take_while(|line| !line.is_empty());
        Some(Section(lines.map(str::to_owned).collect()))
    }

    fn named(name: &str) -> Self {
        Self::find(name).unwrap_or_else(|| panic!("lifecycle.txt has no section [{name}]"))
    }

    fn marked<'a>(&'a self, mark: &'a str) -> impl Iterator<Item = &'a str> {
        self.0.iter().filter_map(move |line| line.strip_prefix(mark))
    }

    fn plain(&self) -> impl Iterator<Item = &str> {
        let lines = self.0.iter().map(String::as_str);
        lines.filter(|line| line.starts_with(char::is_alphabetic))
    }

    /// Runs lines with the settings of this kind. None of their commands may be refused.
    fn run<'a>(&self, world: &mut World, lines: impl Iterator<Item = &'a str>) {
        let application = self.marked("$application ").next().unwrap_or_default();
        for line in lines {
            let answer = world.answer(line.replace("$application", application).trim());
            assert!(!answer.contains("refused"), "{line}: {answer}");
        }
    }

    fn works_in(&self, world: &World) -> bool {
        let mut world = world.clone();
        let answers = Vec::from_iter(self.marked("? ").map(|line| world.answer(line)));
        answers.last().unwrap().starts_with(self.marked("= ").next().unwrap())
    }
}

/// A cluster in which alice has a remembered login of this kind.
fn with_remembered(kind: RememberedKind) -> (Section, World) {
    let (script, mut world) = (Section::named(kind.into_str()), World::founded(Level::CURRENT));
    script.run(&mut world, Section::named("all").plain().chain(script.plain()));
    assert!(script.works_in(&world), "{kind:?} does not work at all");
    (script, world)
}

fn observed(kind: RememberedKind, script: &Section, mut world: World, trigger: Trigger) -> Effect {
    let special = Section::find(&format!("{} {}", trigger.into_str(), kind.into_str()));
    let cause = special.unwrap_or_else(|| Section::named(trigger.into_str()));
    script.run(&mut world, cause.plain());
    if script.works_in(&world) {
        return Effect::Keeps;
    }
    script.run(&mut world, cause.marked("< "));
    match script.works_in(&world) {
        true => Effect::Suspends,
        false => Effect::Ends,
    }
}

#[test]
fn every_trigger_has_the_stated_effect_on_every_kind_of_remembered_login() {
    let mut wrong = Vec::new();
    for kind in RememberedKind::iter() {
        let (script, world) = with_remembered(kind);
        for trigger in Trigger::iter() {
            let (stated, seen) = (kind.effect(trigger), observed(kind, &script, world.clone(), trigger));
            wrong.extend((stated != seen).then(|| format!("{kind:?} after {trigger:?}: {seen:?}, not {stated:?}")));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn no_remembered_login_outlasts_an_end_date() {
    for kind in RememberedKind::iter() {
        let (script, mut world) = with_remembered(kind);
        script.run(&mut world, ["admin set-end-date alice ends=1ms"].into_iter());
        world.run_line("jump 1ms");
        assert!(!script.works_in(&world), "{kind:?}");
        script.run(&mut world, ["admin set-end-date alice"].into_iter());
        assert!(!script.works_in(&world), "{kind:?} has returned");
    }
}

#[test]
fn a_refresh_counts_as_use() {
    let (script, mut world) = with_remembered(RememberedKind::OfflineGrant);
    script.run(
        &mut world,
        ["admin set-policy idle=90d"].into_iter().chain(script.marked("? ")),
    );
    assert!(world.state.users_by_id().any(|user| user.idle_since_ms.is_some()));
}

#[test]
fn what_is_stored_is_listed_and_can_be_ended_alone() {
    use RememberedKind::{Challenge, Grant, OfflineCredential, Pass, RepeatedAccept, RepeatedBind};
    // A challenge for a code travels with its login. Passes and grants are listed as their session.
    let is_listed = |kind: &_| {
        !matches!(
            kind,
            Challenge | OfflineCredential | RepeatedAccept | RepeatedBind | Pass | Grant
        )
    };
    for kind in RememberedKind::iter().filter(is_listed) {
        let (script, mut world) = with_remembered(kind);
        let line = format!("session end-listed alice kind={}", kind.into_str());
        script.run(&mut world, [&*line].into_iter());
        assert!(!script.works_in(&world), "{kind:?}");
    }
}

#[test]
fn the_manual_shows_the_table() {
    let manual = fs::read_to_string(format!("{}/tests/{MANUAL}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let heading = "| Event | Ends | Suspends | Leaves |\n|---|---|---|---|\n";
    let (before, rest) = manual.split_once(heading).unwrap();
    let (_, after) = rest.split_once("\n\n").unwrap();
    let rows = Vec::from_iter(Trigger::iter().map(row)).join("\n");
    let actual = format!("{before}{heading}{rows}\n\n{after}");
    assert_eq!(
        golden::expected(MANUAL, &actual),
        actual,
        "run this with QUORATE_GOLDEN=write"
    );
}

/// The longest list of a row is abbreviated.
fn row(trigger: Trigger) -> String {
    let kinds = |effect| {
        Vec::from_iter(
            RememberedKind::iter()
                .filter(|it| it.effect(trigger) == effect)
                .map(name),
        )
    };
    let lists = [Effect::Ends, Effect::Suspends, Effect::Keeps].map(kinds);
    let longest = lists.iter().max_by_key(|list| list.len()).unwrap();
    let cells = lists.each_ref().map(|list| match list == longest {
        true if list.len() == RememberedKind::iter().len() => "all".to_owned(),
        true => "all others".to_owned(),
        false => list.join(", "),
    });
    format!("| {} | {} |", event(trigger), cells.join(" | "))
}

fn name(kind: RememberedKind) -> String {
    let name = kind.into_str().replace('_', " ");
    name.replace("tls", "TLS").replace("sign on", "sign-on")
}

fn event(trigger: Trigger) -> &'static str {
    match trigger {
        Trigger::SignOut => "`user sign-out`",
        Trigger::Compromise => "The user reports a login, or a lost token is replaced",
        Trigger::UserDisabled => "The user is disabled",
        Trigger::UserDeleted => "The user is deleted",
        Trigger::LeftDirectory => "The account is disabled, expired or deleted in its directory",
        Trigger::PasswordChanged => "The password changes",
        Trigger::RoleChanged => "The role changes",
        Trigger::DevicesRevoked => "`user revoke-devices`, or a new PIN",
        Trigger::Lockout => "Wrong codes lock the user",
        Trigger::TokenWithdrawn => "The token is disabled, lost or deleted",
        Trigger::TokenSuspended => "A temporary code suspends the token",
        Trigger::GroupRemoved => "The user leaves the client's required group",
        Trigger::RuleRefuses => "A rule refuses the login",
        Trigger::ApplicationStricter => "The application asks for another kind of token",
        Trigger::ApplicationDisabled => "The application is disabled",
        Trigger::ClientDisabled => "The client is disabled",
        Trigger::DirectoryDisabled => "The user's directory is disabled",
        Trigger::Restore => "A backup is restored",
    }
}
