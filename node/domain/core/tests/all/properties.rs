//! Properties that hold for any content of the log. `PROPTEST_CASES=20000` tries more cases.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::LazyLock,
};

use proptest::{collection::vec, prelude::*};
use quorate_core::{
    Actor, CodeId, CodeProof, Command, Evaluation, Factor, Fingerprint, Level, Outcome, PhoneAnswer, Reason, Role,
    Stamp, State, TokenId, Verdict, apply,
    audit::{AuditRecord, Segment},
    limits,
    login::Conversation,
    method::Use,
    plan::{LoginContext, groups_of, plan},
};

use crate::{
    random::{self, Dice},
    samples,
    script::{START_MS, World, last_login},
    share_of,
};

pub const FIRST_ACCEPT: Outcome = Outcome::Verdict {
    verdict: Verdict::Accept,
    replayed: false,
};

/// A founded cluster at the latest level, with objects under the IDs that random commands use.
pub fn populated() -> State {
    let mut world = World::founded(Level::CURRENT);
    world.apply(&samples::several(random::objects()));
    world.state
}

/// The same, with the phone enrolled.
pub fn founded() -> State {
    let mut state = populated();
    let enrolment = random::enrolment(&state).to_bytes();
    apply(&mut state, Stamp { ms: START_MS }, &enrolment).unwrap();
    assert!(state.user_count() == 3 && state.token_count() == 5 && state.client_count() == 3);
    state
}

/// Applies random commands until the bytes are used up, and reports each one with its outcome.
pub fn run(state: &mut State, bytes: &[u8], tell: &mut impl FnMut(&Command, &Outcome, &State)) {
    let mut dice = Dice::new(bytes);
    let mut now_ms = START_MS.max(state.stamp().ms);
    while !dice.is_empty() {
        now_ms = now_ms.saturating_add(dice.pick(&[0, 0, 50, 1_000, 30_000, 200_000]));
        let command = dice.command(state, now_ms);
        let outcome = apply(state, Stamp { ms: now_ms }, &command.to_bytes()).unwrap();
        tell(&command, &outcome, state);
    }
}

/// Built once, because that takes much longer than a case.
static SAMPLE_STATE: LazyLock<State> = LazyLock::new(samples::state);

/// The bytes of every sample command and change.
static SAMPLE_COMMANDS: LazyLock<Vec<Vec<u8>>> = LazyLock::new(|| {
    let changes = samples::changes().into_iter().map(samples::administer);
    let steps = samples::federation::steps().into_iter().map(|(_, step)| step);
    let commands = samples::commands().into_iter().chain(changes).chain(steps);
    commands.map(|command| command.to_bytes()).collect()
});

proptest! {
    #![proptest_config(ProptestConfig::with_cases(share_of(300)))]

    #[test]
    fn no_bytes_panic(bytes in vec(any::<u8>(), 0..300)) {
        let _ = Command::from_bytes(&bytes);
        let _ = Outcome::from_bytes(&bytes);
        let _ = AuditRecord::from_bytes(&bytes);
        let _ = Segment::from_bytes(&bytes);
        let _ = Conversation::from_bytes(&bytes);
        let _ = State::from_rows([(&bytes[..bytes.len() / 4], &bytes[bytes.len() / 4..])]);
    }

    /// Nearly valid bytes get further than random ones: a sample with one byte changed, applied if it can be decoded.
    #[test]
    fn no_nearly_right_command_panics(
        which in any::<prop::sample::Index>(),
        place in any::<prop::sample::Index>(),
        byte: u8,
    ) {
        let mut state = SAMPLE_STATE.clone();
        let mut bytes = which.get(&SAMPLE_COMMANDS).clone();
        let place = place.index(bytes.len());
        bytes[place] = byte;
        let _ = apply(&mut state, Stamp { ms: START_MS }, &bytes);
        let _ = apply(&mut state, Stamp { ms: u64::MAX }, &bytes);
    }

    /// The image restores the state, its digest, and every later answer, including the effect of indexes and queues.
    #[test]
    fn the_image_round_trips(first in vec(any::<u8>(), 0..3_000), then in vec(any::<u8>(), 0..1_000)) {
        let mut state = founded();
        run(&mut state, &first, &mut |_, _, _| ());
        let image = BTreeMap::from_iter(state.rows());
        prop_assert!(state.rows().is_sorted());

        let mut read = State::from_rows(image.iter().rev()).unwrap();
        prop_assert!(read == state);
        prop_assert_eq!(read.digest(), state.digest());
        let mut answers = Vec::new();
        run(&mut state, &then, &mut |_, outcome, _| answers.push(*outcome));
        let mut answers_read = Vec::new();
        run(&mut read, &then, &mut |_, outcome, _| answers_read.push(*outcome));
        prop_assert_eq!(answers, answers_read);
        prop_assert_eq!(read.digest(), state.digest());
    }

    /// Once there is a super admin, there always is one, whatever is written; and the index of them matches the users.
    #[test]
    fn the_last_super_admin_stays(bytes in vec(any::<u8>(), 0..6_000)) {
        let mut state = founded();
        let mut former = 0;
        let mut faults = Vec::new();
        run(&mut state, &bytes, &mut |command, _, state| {
            let now = state.super_admin_count();
            let of_directory =
                matches!(command, Command::Administer(by) if matches!(by.actor, Actor::Directory { .. }));
            if former > 0 && now == 0 && !of_directory {
                faults.push(format!("no super admin is left after {command:?}"));
            }
            let users = state
                .users_after(None)
                .filter(|user| user.role == Role::SuperAdmin && user.enabled && user.is_active());
            let tokens = state.api_tokens().filter(|token| token.role == Role::SuperAdmin && token.enabled);
            if users.count() + tokens.count() != now {
                faults.push(format!("miscounted after {command:?}"));
            }
            former = now;
        });
        prop_assert!(faults.is_empty(), "{faults:?}");
    }

    /// A reader's snapshot does not change while commands are applied.
    #[test]
    fn a_clone_stays_as_it_is(first in vec(any::<u8>(), 0..1_000), then in vec(any::<u8>(), 0..1_000)) {
        let mut state = founded();
        run(&mut state, &first, &mut |_, _, _| ());
        let (instant, digest) = (state.clone(), state.digest());
        run(&mut state, &then, &mut |_, _, _| ());
        prop_assert_eq!(instant.digest(), digest);
    }

    /// Every timestep of a token is accepted at most once, and never after a later one; time never runs back; and every
    /// first verdict has its audit record.
    #[test]
    fn codes_are_accepted_once_and_verdicts_audited(bytes in vec(any::<u8>(), 0..6_000)) {
        let mut state = founded();
        let mut last: BTreeMap<TokenId, u64> = BTreeMap::new();
        let mut slots: BTreeSet<(TokenId, u8)> = BTreeSet::new();
        let mut codes: BTreeSet<CodeId> = BTreeSet::new();
        let mut former = (state.stamp(), state.audit().next_seq());
        let mut faults = Vec::new();
        run(&mut state, &bytes, &mut |command, outcome, state| {
            let now = (state.stamp(), state.audit().next_seq());
            if now.0 < former.0 {
                faults.push("time ran back".to_owned());
            }
            if let Outcome::Verdict { verdict, replayed } = outcome {
                if now.1 != former.1 + u64::from(!replayed) {
                    faults.push(format!("{outcome:?} without its record"));
                }
                if let (Command::ConsumeCode(consume), Verdict::Accept, false) = (command, verdict, replayed) {
                    for CodeProof { token, used, .. } in &consume.codes {
                        match used {
                            Use::Counter(counter)
                                if last.insert(*token, *counter).is_some_and(|last| last >= *counter) =>
                            {
                                faults.push(format!("{token} accepted {counter} again"));
                            }
                            Use::Slot(slot) if !slots.insert((*token, *slot)) => {
                                faults.push(format!("{token} accepted place {slot} again"));
                            }
                            Use::Pending(code) if !codes.insert(*code) => {
                                faults.push(format!("{token} accepted {code} again"));
                            }
                            Use::Counter(_) | Use::Slot(_) | Use::Once | Use::Pending(_) | Use::InStep(_) => (),
                        }
                    }
                }
            }
            // A token that is deleted and created again under its ID starts anew; outside of tests, IDs are random.
            last.retain(|token, _| state.token(*token).is_some());
            slots.retain(|(token, _)| state.token(*token).is_some());
            former = now;
        });
        prop_assert!(faults.is_empty(), "{faults:?}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(share_of(300)))]

    /// Of all codes that were sent to a token, only the newest is accepted, and only once. A request has one message,
    /// whoever repeats it. Each message has its audit record and is within the limits.
    #[test]
    fn never_two_right_codes_and_never_two_messages(bytes in vec(any::<u8>(), 0..6_000)) {
        let mut state = founded();
        let mut newest: BTreeMap<TokenId, CodeId> = BTreeMap::new();
        let mut messages: BTreeMap<Fingerprint, (CodeId, u64)> = BTreeMap::new();
        let mut audited = state.audit().next_seq();
        let mut approved: BTreeSet<CodeId> = BTreeSet::new();
        let mut faults = Vec::new();
        run(&mut state, &bytes, &mut |command, outcome, state| {
            let records = state.audit().next_seq() - audited;
            match (command, outcome) {
                (Command::AnswerQuestion(said), Outcome::Done { .. })
                    if records > 0 && said.answer == PhoneAnswer::Approved =>
                {
                    approved.insert(said.code);
                }
                (Command::QueueCode(queue), Outcome::Queued { code }) if *code == queue.code && records > 0 => {
                    newest.insert(queue.token, *code);
                    // A request is forgotten only long after its conversation has ended.
                    let now_ms = state.stamp().ms;
                    let first = messages.insert(queue.request, (*code, now_ms));
                    if first.is_some_and(|(_, at_ms)| now_ms < at_ms.saturating_add(limits::DISPATCH_MEMORY_MS)) {
                        faults.push(format!("a second message for {}", queue.request));
                    }
                    if state.sent_code(queue.token).is_none_or(|sent| sent.id != *code) {
                        faults.push("queued but not stored".into());
                    }
                }
                (Command::QueueCode(queue), Outcome::Queued { code })
                    if messages.get(&queue.request).is_some_and(|(first, _)| first != code) =>
                {
                    faults.push("another code for the same request".into());
                }
                (Command::ConsumeCode(consume), &FIRST_ACCEPT) => {
                    for proof in &consume.codes {
                        if let Use::Pending(code) = proof.used
                            && newest.remove(&proof.token) != Some(code)
                        {
                            faults.push(format!("{} was accepted by {code}, which is not its newest", proof.token));
                        }
                        if let Use::Pending(code) = proof.used
                            && proof.token == random::PHONE
                            && !approved.contains(&code)
                        {
                            faults.push(format!("{code} was never approved"));
                        }
                    }
                }
                _ => (),
            }
            audited = state.audit().next_seq();
        });
        prop_assert!(faults.is_empty(), "{faults:?}");
    }
}

/// The random runs prove nothing if every command in them is refused.
#[test]
fn random_commands_reach_every_kind_of_outcome() {
    let (mut accepts, mut rejects, mut dones, mut nodes, mut replays) = (0, 0, 0, 0, 0);
    let (mut queued, mut by_sent) = (0, 0);
    let mut by_phone = 0;
    let (mut by_rule, mut waived, mut refused) = (0, 0, 0);
    let (mut trusted, mut by_device) = (0, 0);
    for seed in 0..900u64 {
        let bytes = random::seeded_bytes(seed, 4_000);
        run(&mut founded(), &bytes, &mut |command, outcome, state| match outcome {
            Outcome::Verdict { replayed: true, .. } => replays += 1,
            Outcome::Verdict {
                verdict: Verdict::Accept,
                ..
            } => {
                accepts += 1;
                let codes = accepted(command).map_or(&[][..], |(_, codes)| codes);
                by_sent += usize::from(codes.iter().any(|proof| matches!(proof.used, Use::Pending(_))));
                by_phone += usize::from(codes.iter().any(|proof| proof.token == random::PHONE));
                if let Some(login) = last_login(state) {
                    by_rule += usize::from(login.rule.is_some());
                    waived += usize::from(login.waiver.is_some());
                    by_device += usize::from(login.device.is_some());
                }
            }
            Outcome::Verdict {
                verdict: Verdict::Reject(reason),
                ..
            } => {
                rejects += 1;
                let by_plan = [Reason::NetworkBlocked, Reason::RefusedByRule, Reason::NotInGroups];
                refused += usize::from(by_plan.contains(reason));
            }
            Outcome::Done { .. } => {
                dones += 1;
                trusted += usize::from(matches!(command, Command::TrustDevice(_)));
            }
            Outcome::Node(_) => nodes += 1,
            Outcome::Queued { .. } => queued += 1,
            Outcome::Refused(_) | Outcome::ChangeRefused { .. } => (),
        });
    }
    println!(
        "{accepts} accepts, {rejects} rejects, {dones} done, {nodes} nodes, {replays} replays, {queued} queued, \
         {by_sent} by a sent code"
    );
    println!("{by_rule} accepts by a rule, {waived} with less than all asked, {refused} refused by the plan");
    println!("{trusted} devices trusted, {by_device} accepts by one, {by_phone} by a phone");
    assert!(trusted > 20 && by_device > 5);
    assert!(queued > 20 && by_sent > 5 && by_phone > 1);
    assert!(by_rule > 5 && waived > 5 && refused > 5);
    assert!(accepts > 20 && rejects > 20 && dones > 20 && nodes > 20 && replays > 5);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(share_of(300)))]

    /// Whatever is proposed, in any order: an accept has proven every factor of the plan that the state yields at that
    /// time, and nothing is accepted that the plan refuses, above all from a blocked network.
    #[test]
    fn an_accept_has_proven_all_of_its_plan(bytes in vec(any::<u8>(), 0..6_000)) {
        let mut before = founded();
        let mut state = before.clone();
        let mut faults = Vec::new();
        run(&mut state, &bytes, &mut |command, outcome, state| {
            if let Some(accepted) = accepted(command)
                && *outcome == FIRST_ACCEPT
            {
                faults.extend(unproven(&before, state.stamp().ms, accepted));
            }
            before = state.clone();
        });
        prop_assert!(faults.is_empty(), "{faults:?}");
    }
}

/// The login that a command proposes to accept, if it does.
fn accepted(command: &Command) -> Option<(&Evaluation, &[CodeProof])> {
    match command {
        Command::ConsumeCode(consume) => Some((&consume.judged, &consume.codes)),
        Command::AcceptSingleFactor(accept) => Some((&accept.judged, &[])),
        _ => None,
    }
}

/// What is wrong with an accept, computed independently of the code that decides.
fn unproven(state: &State, now_ms: u64, (judged, codes): (&Evaluation, &[CodeProof])) -> Vec<String> {
    let client = state.client(judged.client).unwrap();
    let user = state.user(judged.user.unwrap().0).unwrap();
    let question = LoginContext {
        device: judged.browser.and_then(|browser| browser.device),
        ..LoginContext::of_facts(client, Some(user), Some(&user.name), &judged.facts, now_ms)
    };
    let plan = plan(state, &question).unwrap();
    let mut faults = Vec::new();
    let blocked = &client.entrance.blocked;
    let address = question.address(state.level());
    if address.is_some_and(|address| blocked.iter().any(|network| network.contains(address))) {
        faults.push("accepted from a blocked network".to_owned());
    }
    let required = &client.entrance.required_groups;
    let is_required = |group: &str| required.iter().any(|wanted| wanted.eq_ignore_ascii_case(group));
    if !required.is_empty() && !groups_of(user).any(is_required) {
        faults.push("accepted outside the required groups".to_owned());
    }
    if plan.refused().is_some() || plan.factors().is_empty() || plan.application().id != judged.application {
        faults.push(format!("accepted by {plan:?}"));
    }
    if plan.factors().contains(&Factor::Password) && judged.password_revision.is_none() {
        faults.push("accepted without the password".to_owned());
    }
    let asked: Vec<_> = plan.factors().iter().filter_map(|factor| factor.code_kinds()).collect();
    let kind = |code: &CodeProof| state.token(code.token).unwrap().kind.code_kind();
    let kinds = codes.iter().map(kind);
    if asked.len() != codes.len() || !asked.iter().zip(kinds).all(|(asked, kind)| asked.contains(kind)) {
        faults.push(format!("{} codes for {asked:?}", codes.len()));
    }
    // A factor is only ever left out for one of the four reasons, and never all of them.
    if plan.factors().len() + plan.waived().len() != plan.application().factors.len() {
        faults.push(format!("a factor is missing: {plan:?}"));
    }
    faults
}
