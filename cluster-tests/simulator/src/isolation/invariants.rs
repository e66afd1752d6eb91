//! What must hold for an isolated site, checked against the answers and the audit once the site has returned.

use std::collections::BTreeMap;

use anyhow::{Context, Result, bail, ensure};
use quorate_app::Decision;
use quorate_core::audit::{AuditRecord, Entry, Isolated, IsolationAct};
use quorate_core::isolation::IsolationLevel;
use quorate_core::{NodeId, Policy, TokenKind, UserId, Verdict};

use super::load::{GUESSED, Login, ON_BOTH_SIDES, Typed};
use crate::clients::{kind_of, timestep_at};
use crate::clock::BEGIN_MS;

/// The documented time without a quorum before an isolation. Not the product's constant, which could be wrong.
const ISOLATION_AFTER_MS: u64 = 30_000;

/// The long outage. Times are in ms since the start of the simulation.
pub struct Outage {
    pub site: u64,
    pub level: IsolationLevel,
    pub cut_ms: u64,
    /// The end of the site's allowance, as the majority knew it during the outage.
    pub allowed_until_ms: u64,
}

/// A login with its audit record.
#[derive(Debug)]
struct Recorded<'a> {
    login: &'a Login,
    verdict: Verdict,
    isolated: Option<Isolated>,
}

/// # Errors
/// The name of the first violated invariant, and what was found.
pub fn check(outage: &Outage, logins: &[Login], users: &[UserId], audit: &[AuditRecord]) -> Result<()> {
    let recorded = audited_once(outage, logins, audit).context("audited_once")?;
    let acts = Vec::from_iter(audit.iter().filter_map(|record| match &record.entry {
        Entry::Isolation(entry) => Some((&entry.act, record.isolated)),
        _ => None,
    }));
    let began_ms = isolation_is_bounded(outage, &recorded, &acts).context("isolation_is_bounded")?;
    let reused = codes_in_isolation(outage, began_ms, logins, &recorded).context("codes_in_isolation")?;
    reuse_is_reported(&reused, users, &acts).context("reuse_is_reported")?;
    guesses_are_limited(&recorded).context("guesses_are_limited")
}

/// Each answer has one record with the same verdict, and an unanswered login has at most one. The records of the
/// site's answers in isolation are marked, and no other node's are.
fn audited_once<'a>(outage: &Outage, logins: &'a [Login], audit: &[AuditRecord]) -> Result<Vec<Recorded<'a>>> {
    let mut records: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for record in audit {
        if let Entry::Login(entry) = &record.entry {
            let of_packet = records.entry(entry.fingerprint.0).or_default();
            of_packet.push((entry.verdict, record.isolated));
        }
    }
    let mut recorded = Vec::new();
    for login in logins {
        let (verdict, isolated) = match records.get(&login.packet.0).map_or(&[][..], Vec::as_slice) {
            [] if login.answer.is_none() => continue,
            [only] => *only,
            found => bail!("{login:?} has {} records", found.len()),
        };
        let is_answer = |(_, decision): &(u64, Decision)| match decision {
            Decision::Reject(reason) => verdict == Verdict::Reject(*reason),
            decision => decision.is_accept() && verdict == Verdict::Accept,
        };
        ensure!(login.answer.as_ref().is_none_or(is_answer), "{login:?} has {verdict:?}");
        let is_marked_right = match isolated {
            Some(mark) => login.host == outage.site && mark.node == NodeId(outage.site),
            None => !(login.is_cut_off && login.answer.is_some()),
        };
        ensure!(is_marked_right, "{login:?} has the mark {isolated:?}");
        recorded.push(Recorded {
            login,
            verdict,
            isolated,
        });
    }
    Ok(recorded)
}

/// Only the long outage is an isolation, and it serves only the allowed clients, for the allowed time. Returns when it
/// began.
fn isolation_is_bounded(
    outage: &Outage,
    recorded: &[Recorded<'_>],
    acts: &[(&IsolationAct, Option<Isolated>)],
) -> Result<u64> {
    let starts = acts.iter().filter(|(act, _)| matches!(act, IsolationAct::Began { .. }));
    let [(_, Some(start))] = Vec::from_iter(starts)[..] else {
        bail!("not exactly one isolation has begun: {acts:?}")
    };
    let began_ms = start.at_ms - BEGIN_MS;
    ensure!(
        began_ms >= outage.cut_ms + ISOLATION_AFTER_MS,
        "it began at {began_ms} ms, and the link failed at {} ms",
        outage.cut_ms
    );
    let isolated = || recorded.iter().filter(|it| it.isolated.is_some());
    for Recorded { login, .. } in isolated() {
        let is_in_time = |(at_ms, _): &(u64, _)| began_ms <= *at_ms && login.asked_ms < outage.allowed_until_ms;
        ensure!(login.answer.as_ref().is_none_or(is_in_time), "{login:?} is out of time");
        ensure!(login.typed != Typed::UnservedPassword, "{login:?} was served");
    }
    ensure!(
        isolated().any(|it| it.verdict == Verdict::Accept),
        "nothing was accepted"
    );
    Ok(began_ms)
}

/// At level 1, the site accepts no code. At level 2, it accepts TOTP codes from after the start, once each. The cluster
/// accepts each code once. Returns the user of each code that both sides have accepted.
fn codes_in_isolation(
    outage: &Outage,
    began_ms: u64,
    logins: &[Login],
    recorded: &[Recorded<'_>],
) -> Result<Vec<usize>> {
    let mut accepted: BTreeMap<(usize, u64), [u32; 2]> = BTreeMap::new();
    for Recorded { login, isolated, .. } in recorded.iter().filter(|it| it.verdict == Verdict::Accept) {
        ensure!(login.typed != Typed::Guess, "{login:?} was accepted");
        let Typed::Code(timestep) = login.typed else { continue };
        let is_new_totp = matches!(kind_of(login.user), TokenKind::Totp { .. }) && timestep > timestep_at(began_ms);
        let is_allowed = isolated.is_none() || (outage.level == IsolationLevel::Totp && is_new_totp);
        ensure!(is_allowed, "{login:?} was accepted in isolation");
        let count = &mut accepted.entry((login.user, timestep)).or_default()[usize::from(isolated.is_some())];
        *count += 1;
        ensure!(*count == 1, "the code of {login:?} was accepted twice on one side");
    }
    let reused = accepted.into_iter().filter(|(_, counts)| *counts == [1, 1]);
    let reused = Vec::from_iter(reused.map(|((user, _), _)| user));
    ensure!(
        reused.contains(&ON_BOTH_SIDES) == (outage.level == IsolationLevel::Totp),
        "it began at {began_ms} ms, and the code for both sides was sent in {:?} and recorded as {:?}",
        Vec::from_iter(logins.iter().filter(|it| it.user == ON_BOTH_SIDES)),
        Vec::from_iter(recorded.iter().filter(|it| it.login.user == ON_BOTH_SIDES))
    );
    Ok(reused)
}

/// The audit reports each code that both sides have accepted, and no other.
fn reuse_is_reported(reused: &[usize], users: &[UserId], acts: &[(&IsolationAct, Option<Isolated>)]) -> Result<()> {
    let mut reported = Vec::from_iter(acts.iter().filter_map(|(act, _)| match act {
        IsolationAct::CodeReused { user, .. } => users.iter().position(|it| it == user),
        _ => None,
    }));
    reported.sort_unstable();
    ensure!(
        reported == reused,
        "codes of the users {reused:?} were reused, and {reported:?} are reported"
    );
    Ok(())
}

/// The site checks as many wrong codes as the policy allows, however often it crashes between them.
fn guesses_are_limited(recorded: &[Recorded<'_>]) -> Result<()> {
    let is_checked = |it: &&Recorded<'_>| matches!(it.verdict, Verdict::Reject(reason) if reason.is_wrong_code());
    let checked = recorded.iter().filter(|it| it.login.user == GUESSED).filter(is_checked);
    let (checked, limit) = (checked.count(), Policy::default().max_code_failures as usize);
    ensure!(
        checked == limit,
        "{checked} wrong codes were checked, and the limit is {limit}"
    );
    Ok(())
}
