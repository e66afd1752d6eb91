//! A node with sick routes is no worse than a dead one, whatever the size of the faults and however they begin.

use std::thread;
use std::time::{Duration, Instant};

use cluster_tests::crowd::{Crowd, Ended};
use cluster_tests::dice::Dice;
use quorate_sickness::{Dependency, Sickness};

use super::*;

const ROUTES: [Dependency; 3] = [Dependency::Directory, Dependency::Upstream, Dependency::MessageGateway];

/// Runs with sick routes. Each takes over a minute, and has a fault on all three.
const RUNS: usize = 4;

/// Logins of each kind, one a second. Those of the first half give the cluster its 30 s, and do not count.
const LOGINS: usize = 60;

/// How long a user waits for a code.
const CODE_PATIENCE: Duration = Duration::from_secs(20);

/// The accepted logins of one kind.
#[derive(Debug, Default, Clone, Copy)]
struct Accepts {
    all: usize,
    /// Those that needed one try, at the sick node and at the others.
    at_once_at_sick: usize,
    at_once_elsewhere: usize,
}

#[test]
fn sick_routes_are_no_worse_than_a_dead_node() -> Result<()> {
    let seed = std::env::var("QUORATE_SEED").map_or(Ok(1), |seed| seed.parse())?;
    let (dead, mut dice) = (run(None)?, Dice::new(seed));
    ensure!(dead.iter().all(|it| it.at_once_elsewhere > 0), "{dead:?}");
    for part in (0..RUNS).rev() {
        let sicknesses = ROUTES.map(|of| draw(of, part, &mut dice));
        for ((sickness, sick), dead) in sicknesses.iter().zip(run(Some(sicknesses))?).zip(dead) {
            let found = format!("{sickness}: {sick:?}, against {dead:?}");
            println!("{found}");
            ensure!(sick.all * 10 >= dead.all * 9, "{found}");
            ensure!(sick.at_once_elsewhere * 10 >= dead.at_once_elsewhere * 9, "{found}");
            // A silent node would pass so far. A fault that returns costs the logins that discover it.
            let at_one_healthy = dead.at_once_elsewhere / 2;
            ensure!(sick.at_once_at_sick * 10 >= at_one_healthy * 7, "{found}");
        }
    }
    Ok(())
}

/// Each run has its own part of the range, so that a few runs cover all of it.
fn draw(of: Dependency, part: usize, dice: &mut Dice) -> Sickness {
    let [low, high] = [part, part + 1].map(|end| of.sizes().at(end as f64 / RUNS as f64));
    loop {
        let sickness = Sickness::draw(of, || dice.draw());
        if (low..=high).contains(&sickness.size) {
            return sickness;
        }
    }
}

/// Without sicknesses, the first node is dead.
fn run(sicknesses: Option<[Sickness; 3]>) -> Result<[Accepts; 3]> {
    let mut cluster = Cluster::on_loopback(3)?;
    let result = run_on(&mut cluster, sicknesses);
    result.inspect_err(|_| cluster.explain())
}

fn run_on(cluster: &mut Cluster, sicknesses: Option<[Sickness; 3]>) -> Result<[Accepts; 3]> {
    let (api, pid) = (cluster.api()?, cluster.nodes[0].pid()?);
    let ((_, slapd), upstream, mailbox) = (Slapd::with_authority()?, upstream()?, mail_server(&[], None));
    let routes = [
        Route::tcp(slapd.address(), pid)?,
        Route::udp(upstream.address, pid)?,
        Route::tcp(address_of(&mailbox), pid)?,
    ];
    slapd.add_people("p", LOGINS)?;
    add_directory(&api, &routes[0])?;
    ask_only_for_passwords(&api, "other-gateway")?;
    add_upstream(&api, &routes[1], "other-gateway")?;
    api.add_mail_gateway(routes[2].address.port())?;
    add_recipients(&api, LOGINS)?;
    cluster.converged()?;

    let start = Instant::now();
    match sicknesses {
        Some(all) => (0..3).for_each(|at| routes[at].set(Some(Fault::Sick(all[at], start)))),
        None => cluster.nodes[0].kill()?,
    }
    let (cluster, mailbox) = (&*cluster, &mailbox);
    thread::scope(|scope| {
        let mut logins = Vec::new();
        for number in 0..LOGINS {
            thread::sleep((start + Duration::from_secs(number as u64)).saturating_duration_since(Instant::now()));
            for (kind, route) in ROUTES.into_iter().enumerate() {
                logins.push((
                    kind,
                    number,
                    scope.spawn(move || log_in(cluster, mailbox, route, number)),
                ));
            }
        }
        let mut accepts = [Accepts::default(); 3];
        for (kind, number, login) in logins {
            let (accepts, slowest) = (&mut accepts[kind], login.join().expect("a login does not panic")?);
            let Some(slowest) = slowest else { continue };
            if number < LOGINS / 2 {
                continue;
            }
            accepts.all += 1;
            match number % 3 {
                _ if slowest >= limits::GUIDE_RETRY => {}
                0 => accepts.at_once_at_sick += 1,
                _ => accepts.at_once_elsewhere += 1,
            }
        }
        Ok(accepts)
    })
}

/// The time of the login's slowest request, if it was accepted.
fn log_in(cluster: &Cluster, mailbox: &Server, route: Dependency, number: usize) -> Result<Option<Duration>> {
    let send = |mut device: Crowd<()>, name: &str, typed: &str, state: Option<&[u8]>| -> Result<Ended<()>> {
        let login = Login {
            request: Request::access(device.secret(), name, typed.as_bytes(), state),
            servers: cluster.servers_from(number % 3),
            retry: limits::GUIDE_RETRY,
            tries: limits::GUIDE_TRIES,
        };
        device.send((), login)?;
        device.all_ended()?.pop().context("the login has not ended")
    };
    if route != Dependency::MessageGateway {
        let domain = if route == Dependency::Directory {
            "example.org"
        } else {
            "home.example"
        };
        let ended = send(
            cluster.other_gateway(),
            &format!("p{}@{domain}", number + 1),
            PASSWORD,
            None,
        )?;
        return Ok(ended.is_accept().then_some(ended.took));
    }
    let first = send(cluster.gateway(), &recipient(number), users::PASSWORD, None)?;
    let Some(state) = first.reply.as_ref().and_then(Reply::state) else {
        return Ok(None);
    };
    let Ok(code) = wait::until("the code", CODE_PATIENCE, || code_to(mailbox, number)) else {
        return Ok(None);
    };
    let second = send(cluster.gateway(), &recipient(number), &code, Some(state))?;
    Ok(second.is_accept().then_some(first.took.max(second.took)))
}
