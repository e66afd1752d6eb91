//! How long a node takes to apply the commands whose work could grow with the number of users. Logins wait meanwhile.
//!
//! Caveats: the state is in this process, so nothing is decoded or written to disk, and the allocator is the system's.

mod site;

use std::hint::black_box;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use clap::Args;
use quorate_core::change::{DeleteUser, DisableUser};
use quorate_core::command::{FoldGroups, KeepKey, KeyStep, TurnBackTime};
use quorate_core::{
    Approval, Change, Command, Configured, RoleMappingId, ScopeId, Stamp, State, UserId, advance, configuration, limits,
};

use self::site::{BATCH, DIRECTORY, NODE, NOW, ROOT, SYNC, administer, commit, from_file, mapping, spread};
use crate::table::{Table, milliseconds, verdict, whole};

/// How long a command may make logins wait.
const TARGET: Duration = Duration::from_millis(100);

/// Leaves room for one more.
const MAPPINGS: u64 = limits::ROLE_MAPPINGS as u64 - 1;

#[derive(Args)]
pub struct Options {
    /// Users, each with 15 groups, a token and a session
    #[arg(long, default_value_t = 50_000)]
    users: u64,
    /// How often each command is applied
    #[arg(long, default_value_t = 3)]
    rounds: usize,
}

pub fn run(options: &Options) -> Result<()> {
    ensure!(
        options.users >= BATCH && options.rounds > 0,
        "at least {BATCH} users and one round"
    );
    let state = site::create(options.users)?;
    let mut report = Report {
        table: Table::new(&["command", "median ms", "target"]),
        rounds: options.rounds,
    };
    role_mappings(&mut report, &state)?;
    other_objects(&mut report, &state);
    approvals(&mut report, &state)?;
    maintenance(&mut report, &state)?;
    println!(
        "{} users; target: {} ms",
        whole(options.users as f64),
        TARGET.as_millis()
    );
    report.table.print();

    let (mut draft, started) = (state, Instant::now());
    for number in 0..MAPPINGS {
        draft = configuration::stage(&draft, &site::request(&draft, ROOT, [mapping("crew", number)]))?.0;
    }
    let took = milliseconds(started.elapsed());
    println!("  staging {MAPPINGS} mappings for a plan, which logins do not wait for: {took} ms");
    Ok(())
}

fn role_mappings(report: &mut Report, state: &State) -> Result<()> {
    let file = |stem: &str, count: u64| from_file(state, (0..count).map(|number| mapping(stem, number)));
    for count in [1, 100, 500, MAPPINGS] {
        let name = format!("map {count} groups of {} users", site::CREW);
        report.apply(&name, state, &file("crew", count));
    }
    report.apply(&format!("map {MAPPINGS} empty groups"), state, &file("empty", MAPPINGS));
    report.apply("map a group of 3 % of the users", state, &file("team", 1));

    let mut mapped = state.clone();
    commit(&mut mapped, &file("crew", MAPPINGS))?;
    let users = || (0..BATCH).map(|number| UserId(spread(number)));
    let unmap = (0..100).map(|number| RoleMappingId(spread(number)).delete(None));
    let sync = (0..BATCH).map(|number| site::synced(number, 1));
    let disable = users().map(|user| Change::DisableUser(DisableUser { user, expected: None }));
    let delete = users().map(|user| Change::DeleteUser(DeleteUser { user, expected: None }));
    for (name, command) in [
        (
            "add one".to_owned(),
            administer(&mapped, ROOT, [mapping("crew", MAPPINGS)]),
        ),
        ("delete 100".to_owned(), from_file(&mapped, unmap)),
        (format!("synchronise {BATCH} users"), administer(&mapped, SYNC, sync)),
        (format!("disable {BATCH} users"), administer(&mapped, ROOT, disable)),
        (format!("delete {BATCH} users"), administer(&mapped, ROOT, delete)),
    ] {
        report.apply(&format!("with {MAPPINGS} mappings, {name}"), &mapped, &command);
    }
    Ok(())
}

fn other_objects(report: &mut Report, state: &State) {
    let deletions = from_file(state, (1..=site::SCOPES).map(|number| ScopeId(number).delete(None)));
    report.apply(&format!("delete {} scopes", site::SCOPES), state, &deletions);
    for (name, change) in [
        (
            "change the directory's connection",
            DIRECTORY.configure(None, site::directory(1)),
        ),
        ("disable the directory, ending all sessions", DIRECTORY.disable(None)),
    ] {
        report.apply(name, state, &administer(state, ROOT, [change]));
    }
}

fn approvals(report: &mut Report, state: &State) -> Result<()> {
    let user = state.user(UserId(spread(BATCH - 1))).context("a user is missing")?;
    let approval = Approval {
        manager: true,
        group: Some("crew-1".into()),
        ..Approval::default()
    };
    report.time("find the approvers of a login", state, |state| {
        black_box(approval.approvers(state, user, NOW.ms));
        Ok(())
    });
    Ok(())
}

fn maintenance(report: &mut Report, state: &State) -> Result<()> {
    let groups = [site::group("team-1")].into();
    report.apply(
        "fold the names of groups",
        state,
        &Command::FoldGroups(FoldGroups { groups }),
    );

    let (mut ahead, from_ms) = (state.clone(), NOW.ms + 60_000);
    advance(&mut ahead, Stamp { ms: from_ms });
    let turn = TurnBackTime {
        node: NODE,
        from_ms,
        leap: None,
    };
    report.apply("turn back the time", &ahead, &Command::TurnBackTime(turn));

    let keep = |step| {
        Command::KeepKey(KeepKey {
            node: NODE,
            key: site::KEY,
            step,
        })
    };
    let switch = KeyStep::Switch {
        actor: ROOT,
        holders: [NODE].into(),
        grace_ms: 0,
    };
    let mut rotating = state.clone();
    commit(&mut rotating, &keep(switch))?;
    report.apply("retire a key, ending all sessions", &rotating, &keep(KeyStep::Retire));
    Ok(())
}

struct Report {
    table: Table,
    rounds: usize,
}

impl Report {
    fn apply(&mut self, name: &str, state: &State, command: &Command) {
        self.time(name, state, |state| commit(state, command));
    }

    /// Each round changes a copy, as a node does while logins read the previous state.
    fn time(&mut self, name: &str, state: &State, work: impl Fn(&mut State) -> Result<()>) {
        let rounds = (0..self.rounds).map(|_| {
            let (mut copy, started) = (state.clone(), Instant::now());
            work(&mut copy).map(|()| started.elapsed())
        });
        self.table.row(match rounds.collect::<Result<Vec<_>>>() {
            Ok(mut times) => {
                times.sort();
                let median = times[times.len() / 2];
                vec![
                    name.to_owned(),
                    milliseconds(median),
                    verdict(median <= TARGET).to_owned(),
                ]
            }
            Err(error) => vec![name.to_owned(), "failed".to_owned(), error.to_string()],
        });
    }
}
