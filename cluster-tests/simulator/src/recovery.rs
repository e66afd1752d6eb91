//! The fault *Recover*: all nodes but the first are lost with their disks, often after they have gone on without it.
//! A new cluster is founded on what the survivor has, and empty nodes join it.
//!
//! Every code that the former cluster accepted is then tried again in each timestep, until fresh codes work.
//!
//! Caveat: that former nodes are shut out rests on certificates, which are not simulated.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::{Context, Result, bail, ensure};
use quorate_core::restore::{LaterAudit, RecoveryDetails, restore};
use quorate_core::{Command, TokenId, UserId};
use quorate_raft::found_on;
use quorate_replica::{SurvivingData, write_state};

use crate::clients::{Clients, ROOT, USERS, code_of, timestep_at};
use crate::clock::{BEGIN_MS, NodeEntropy};
use crate::dice::Dice;
use crate::founding;
use crate::history::History;
use crate::host::info;
use crate::keys::KeyFile;
use crate::world::World;

const NEW_CLUSTER: [u8; 16] = [8; 16];
const TIMESTEP_MS: u64 = 30_000;
/// How long the former cluster serves logins before it is lost, in ms.
const LAST_LOGINS_MS: u64 = 1_500;
/// After this many timesteps fresh codes must work: the window, a drift of two, the spare one, and the present one.
const WAITING_TIMESTEPS: u64 = 5;
/// How long a node without faults may take to answer, in ms.
const ANSWER_MS: u64 = 10_000;
/// How long nodes take to trust their clocks after all have jumped, in ms: two rounds of probes, and a little.
const CLOCKS_AGREE_MS: u64 = 250;

/// A user, and the timestep of a code.
type UsersCode = (usize, u64);

/// Takes a healthy cluster through the loss of its majority. The history begins anew with the new cluster.
///
/// # Errors
/// What was violated.
pub fn lose_majority(world: &mut World, clients: &mut Clients, users: &[UserId], mut dice: Dice) -> Result<()> {
    serve_until_lost(world, clients, &mut dice);
    let used = accepted(&std::mem::take(&mut *world.shared.history.lock()));
    let suspended = found_again(world, dice)?;
    for _ in 0..WAITING_TIMESTEPS {
        refuse_all(world, clients, users, &used)?;
        skip(world, 1);
    }
    resynchronise(world, users, suspended)?;
    refuse_all(world, clients, users, &used)?;
    skip(world, 1);
    for user in 0..USERS {
        ensure!(
            can_log_in(world, clients, users, user)?,
            "no fresh code of user {user} is accepted"
        );
    }
    let keys = world.hosts[0].keys.clone();
    for host in world.hosts.iter_mut().skip(1).filter(|host| !host.is_witness()) {
        host.keys = Arc::new(KeyFile::from(keys.read()));
    }
    world.join_all()
}

/// The survivor is cut off at some time, or in every third run not at all.
fn serve_until_lost(world: &mut World, clients: &mut Clients, dice: &mut Dice) {
    // The present codes are used up by now, and the survivor knows it.
    skip(world, 3);
    let cut_off_ms = (!dice.once_in(3)).then(|| dice.of(0..LAST_LOGINS_MS / 2));
    for ms in 0..LAST_LOGINS_MS {
        if cut_off_ms == Some(ms) {
            for other in world.hosts.iter().map(|host| host.id) {
                world.net.set_blocked(world.first_id(), other, true);
                world.net.set_blocked(other, world.first_id(), true);
            }
        }
        clients.tick(world);
        world.tick();
    }
    (0..world.hosts.len()).for_each(|index| world.crash(index));
    world.net.clear_conditions();
}

/// What `quorate recover` does. Returns the tokens that are suspended.
fn found_again(world: &mut World, dice: Dice) -> Result<Vec<TokenId>> {
    let survivor = &world.hosts[0];
    let SurvivingData { state, end, .. } = SurvivingData::read(&survivor.disk, &survivor.snapshots()?, None)?;
    ensure!(
        end.last >= survivor.disk.durable_last(),
        "the log was read only up to {:?}",
        end.last
    );
    let others = end.members.iter().filter(|(id, _)| **id != world.first_id());
    let since = LaterAudit::default().of_survivor(RecoveryDetails {
        gone: others.map(|(_, node)| node.name.as_str().into()).collect(),
        first_segment: 0,
        strict: false,
    });
    let keys = survivor.keys.read();
    quorate_app::keys::select_for_restore(&keys);
    world.wipe()?;
    let node = world.first_id();
    let Command::Genesis(genesis) = founding::genesis(NEW_CLUSTER, node, &keys, &NodeEntropy::new(dice)) else {
        unreachable!("invariant: a cluster is founded by this command");
    };
    let restored = restore(state, &genesis, BEGIN_MS + world.now_ms(), &since).map_err(anyhow::Error::msg)?;
    found_on(&world.hosts[0].snapshots()?, node, info(node), |record| {
        write_state(&restored.state, record)
    })?;
    world.start(0);
    Ok(restored.suspended)
}

fn accepted(history: &History) -> BTreeSet<UsersCode> {
    let answers = history.answers.iter();
    let accepts = answers.filter(|answer| answer.decision.is_accept());
    let logins = accepts.map(|answer| &history.logins[answer.login]);
    logins
        .filter_map(|login| Some((login.user, login.code()?.timestep?)))
        .collect()
}

fn refuse_all(world: &mut World, clients: &mut Clients, users: &[UserId], used: &BTreeSet<UsersCode>) -> Result<()> {
    for code in used {
        ensure!(
            !is_accepted(world, clients, users, *code)?,
            "code {code:?} was accepted again"
        );
    }
    Ok(())
}

/// The window of a token may have drifted, so the codes next to the present one are tried too.
fn can_log_in(world: &mut World, clients: &mut Clients, users: &[UserId], user: usize) -> Result<bool> {
    let now = timestep_at(world.now_ms());
    for timestep in [now, now - 1, now + 1] {
        if is_accepted(world, clients, users, (user, timestep))? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The user is enabled and unlocked first, so that only the code decides.
fn is_accepted(
    world: &mut World,
    clients: &mut Clients,
    users: &[UserId],
    (user, timestep): UsersCode,
) -> Result<bool> {
    let id = users[user];
    world.finish(world.first_id(), move |parts| async move {
        parts.admin.users.enable_user(ROOT, id, None).await?;
        Ok(parts.admin.users.unlock_user(ROOT, id, None).await?)
    })?;
    let login = clients.login(world, user, timestep);
    world.shared.history.lock().logins[login].heard = true;
    clients.send_to(world, world.first_id(), login);
    for _ in 0..ANSWER_MS {
        world.tick();
        let history = world.shared.history.lock();
        if let Some(answer) = history.answers.last().filter(|answer| answer.login == login) {
            return Ok(answer.decision.is_accept());
        }
    }
    bail!("the new cluster does not answer")
}

/// The owners of suspended tokens read two codes to the helpdesk.
fn resynchronise(world: &mut World, users: &[UserId], suspended: Vec<TokenId>) -> Result<()> {
    let (now, users) = (timestep_at(world.now_ms()), users.to_vec());
    world.finish(world.first_id(), move |parts| async move {
        for token in suspended {
            let owner = parts.published.state().token(token).context("a token is gone")?.user;
            // The users of journeys do not log in again.
            let Some(user) = users.iter().position(|user| *user == owner) else {
                continue;
            };
            let (older, newer) = (code_of(user, now - 1), code_of(user, now));
            let tokens = &parts.admin.tokens;
            tokens.resync_token(ROOT, token, None, [&older, &newer]).await?;
        }
        Ok(())
    })
}

/// Lets timesteps pass in which nothing happens.
fn skip(world: &mut World, timesteps: u64) {
    world.skipped_ms += timesteps * TIMESTEP_MS;
    world.shared.set_now(world.now_ms() + timesteps * TIMESTEP_MS);
    (0..CLOCKS_AGREE_MS).for_each(|_| world.tick());
}
