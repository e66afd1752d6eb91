//! The login rate of two clusters of three nodes, one with an enforcing risk policy and one without any.
//!
//! The clusters take turns. In each round, every user logs in once over RADIUS with a passcode. That is the cheapest
//! kind of login, so it shows the cost of rating most clearly. The passcode also satisfies any step-up.
//! Further rounds measure logins with a local password and then a code.

use std::{net::Ipv4Addr, time::Duration};

use anyhow::{Result, ensure};
use cluster_tests::wire::{Request, Secret};
use cluster_tests::{Cluster, Person, cluster::SECRET, users};
use serde_json::json;

use crate::rounds::{Figures, compare};
use crate::{armed::Armed, magazine::Magazine, passwords, table::whole};

const SIDES: [&str; 2] = ["without a policy", "enforcing"];
/// Time for a few hundred Argon2id hashes.
const PASSWORD_ROUND: Duration = Duration::from_secs(4);

pub fn run(users: usize, rounds: u8) -> Result<()> {
    let mut sides = [Armed::start(None, 3, users)?, Armed::start(None, 3, users)?];
    enforce(&sides[1].cluster)?;
    println!("3 nodes, {} users. Passcode only:", whole(users as f64));
    // The warm-up gives every user a history.
    compare(&SIDES, rounds, |side, round| with_passcodes(&mut sides[side], round))?
        .table
        .print();
    let rated = sides[1].cluster.nodes[0].metric("quorate_risk_logins_total")?;
    ensure!(rated > 0.0, "the policy has not rated any logins");
    println!("Password, then code:");
    sides.iter().for_each(|armed| armed.wait_for_codes(users));
    compare(&SIDES, rounds, |side, round| {
        with_passwords(&mut sides[side], round, rounds)
    })?
    .table
    .print();
    Ok(())
}

pub fn enforce(cluster: &Cluster) -> Result<()> {
    let api = cluster.api()?;
    api.post("/api/v1/risk-policies", &json!({"name": "bench", "mode": "enforce"}))?;
    let application = format!("/api/v1/applications/{}", users::APPLICATION);
    api.patch(&application, &json!({"risk_policy": "bench"}))?;
    cluster.converged()
}

fn with_passcodes(armed: &mut Armed, round: u8) -> Result<Figures> {
    armed.wait_for_codes(armed.people.len());
    let magazine = logins_with_addresses((0..).zip(&mut armed.people), round);
    armed.round(|armed| armed.fire_all(&magazine))
}

/// A login for each of these numbered users. A few in a million are left out, because their next code equals a used one.
pub fn logins_with_addresses<'a>(users: impl Iterator<Item = (u32, &'a mut Person)>, round: u8) -> Magazine {
    let (secret, mut requests) = (Secret::new(SECRET), Vec::new());
    for (number, user) in users {
        let Some((_, code)) = user.fresh_code() else { continue };
        let (id, from) = (requests.len() as u8, address(number, round.into()).into());
        requests.push(Request::calling_from(&secret, id, &user.name, code.as_bytes(), from));
    }
    Magazine::of(requests)
}

/// Each round has its own share of the users, whose addresses follow those of the last round with passcodes.
fn with_passwords(armed: &mut Armed, round: u8, rounds: u8) -> Result<Figures> {
    let share = armed.people.len() / (usize::from(rounds) + 1);
    let first = share * usize::from(round);
    let address = |at| Some(address((first + at) as u32, u32::from(rounds) + 1).into());
    armed.round(|it| passwords::drive(&it.cluster, &mut it.people[first..][..share], PASSWORD_ROUND, address))
}

/// The Calling-Station-Id, in 80.0.0.0/4. A fifth of the users have a new one in each round.
fn address(user: u32, round: u32) -> Ipv4Addr {
    let lease = (user + round) / 5;
    Ipv4Addr::from_bits(80 << 24 | user.wrapping_mul(0x9e37_79b9).wrapping_add(lease << 4) >> 4)
}
