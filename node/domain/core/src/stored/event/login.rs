//! Events of logins: verdicts, used codes, wrong guesses and approvals.

use crate::{
    audit::{ApprovalEntry, Entry, LoginEntry, RejectsEntry, RelayedEntry},
    command::SpendTicket,
    stored::{
        configured::ClientId,
        records::{
            ClientKind, Evaluation, Guesses, MachineGuesses, PlanSummary, RenewingLogin, Used, WaitingLogin, Waiver,
        },
        state::{Delay, SourceDigest, State},
    },
    values::{
        ids::{LoginDigest, TokenId, UserId},
        outcome::{Reason, Verdict},
        short_list::ShortList,
    },
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LoginEvent {
    /// A login got its verdict: the verdict is remembered, the conversation is spent, and the audit has a record.
    LoginJudged {
        /// What it was judged by.
        judged: Evaluation,
        /// The tokens whose codes were right when they were judged.
        tokens: ShortList<TokenId, 2>,
        verdict: Verdict,
        /// Why these factors were required.
        grounds: PlanSummary,
    },
    /// A code was accepted and is used up.
    CodeConsumed {
        token: TokenId,
        /// What the token has used from now on.
        used: Used,
    },
    /// A passkey has said whether it can be synced. One that has ever said so stays synced.
    PasskeySyncNoted { token: TokenId, is_synced: bool },
    /// A right code reset the count of wrong ones.
    CodeFailuresForgotten { user: UserId },
    /// A wrong code was counted.
    WrongCodeCounted {
        user: UserId,
        /// The new count.
        failures: u32,
    },
    /// A wrong code with this keyed digest will not be counted again.
    WrongCodeRemembered(LoginDigest),
    /// The count of wrong codes at machines or on pages without a password has changed.
    GuessesCounted(UserId, ClientKind, Option<Guesses>),
    /// The counts of wrong codes at single machines have changed.
    MachineGuessesCounted(UserId, Vec<MachineGuesses>),
    /// A code was refused because the clock of the user's phone is off.
    ClockNoticed {
        token: TokenId,
        /// How many timesteps its clock is ahead.
        steps: i8,
    },
    /// A wrong code locked the user's second factor.
    UserLocked {
        user: UserId,
        /// End of the lock, in ms since 1970.
        until_ms: u64,
    },
    /// A wrong password was counted.
    WrongPasswordCounted {
        user: UserId,
        source: SourceDigest,
        /// The new count, and how long the source has to wait.
        delay: Delay,
    },
    /// A wrong password was counted for a name in a directory's domain that no user has, or for a service account.
    WrongPasswordCountedForName {
        /// The name and the source of the password.
        source: SourceDigest,
        /// The new count, and how long the source has to wait.
        delay: Delay,
    },
    /// A right password reset the count of wrong ones from its source.
    PasswordDelayForgotten { user: UserId, source: SourceDigest },
    /// All password delays of a user were ended.
    PasswordDelaysForgotten { user: UserId },
    /// Rejects beyond a budget were added to the audit.
    RejectsSummarized(RejectsEntry),
    /// An exempt bind or a proxied login was added to the audit.
    RelayedLoginRecorded(RelayedEntry),
    /// A ticket was used up.
    TicketSpent(SpendTicket),
    /// This user's login has proven its factors, and waits for approval.
    LoginHeldBack(Evaluation, UserId),
    /// An admitted login waits for a new password. The audit has a record, because the user may never choose one.
    RenewalBegun(Evaluation, Box<(RenewingLogin, PlanSummary)>),
    /// A login has begun to wait, or its approval has advanced.
    WaitingLoginSaved(Box<WaitingLogin>),
    /// A step of an approval was added to the audit.
    ApprovalRecorded(ApprovalEntry),
}

impl LoginEvent {
    pub(super) fn apply(&self, state: &mut State) {
        let now_ms = state.stamp().ms;
        match self {
            Self::LoginJudged {
                judged,
                tokens,
                verdict,
                grounds,
            } => {
                state.remember_verdict(judged, tokens, *verdict);
                // A password alone uses nothing up, so it can be judged again.
                if *verdict == Verdict::Accept && (!tokens.is_empty() || grounds.waiver == Some(Waiver::Upstream)) {
                    state.remember_login(judged);
                }
                if *verdict == Verdict::Accept {
                    state.remember_station(judged);
                }
                if judged.client == ClientId::RESET {
                    state.note_reset_login(judged, tokens, *verdict);
                }
                state.learn_from_verdict(judged, tokens, *verdict, grounds.risk);
                state.append_audit(Entry::Login(login_entry(judged, tokens, *verdict, *grounds)));
            }
            Self::PasskeySyncNoted { token, is_synced } => state.with_token(*token, |token| {
                token.passkey.get_or_insert_default().is_synced |= *is_synced;
            }),
            Self::CodeConsumed { token, used } => {
                state.with_token(*token, |token| token.used = *used);
                state.drop_sent_code(*token);
                if let Used::Time {
                    last: Some(timestep), ..
                } = used
                {
                    state.note_timestep(*token, *timestep);
                }
            }
            Self::CodeFailuresForgotten { user } => state.with_user(*user, |user| {
                user.code_failures = 0;
                user.locked_until_ms = None;
            }),
            Self::WrongCodeCounted { user, failures } => state.with_user(*user, |user| user.code_failures = *failures),
            &Self::WrongCodeRemembered(code) => state.remember_wrong_code(code),
            &Self::GuessesCounted(user, kind, guesses) => state.with_user(user, |user| user.set_guesses(kind, guesses)),
            Self::MachineGuessesCounted(user, counts) => state.with_user(*user, |user| {
                user.guesses_by_machine = (!counts.is_empty()).then(|| counts.as_slice().into());
            }),
            Self::ClockNoticed { token, steps } => state.with_token(*token, |token| {
                if let Used::Time { off, .. } = &mut token.used {
                    *off = Some(*steps);
                }
            }),
            Self::UserLocked { user, until_ms } => state.with_user(*user, |user| {
                user.code_failures = 0;
                user.locked_until_ms = Some(*until_ms);
                user.void_accepts();
            }),
            &Self::WrongPasswordCounted { user, source, delay } => {
                let level = state.level();
                state.memory_mut().delay(user, source, delay, now_ms, level)
            }
            &Self::WrongPasswordCountedForName { source, delay } => {
                state.memory_mut().delay_name(source, delay, now_ms)
            }
            &Self::PasswordDelayForgotten { user, source } => state.memory_mut().delays.remove(&(user, source)),
            Self::PasswordDelaysForgotten { user } => {
                state.memory_mut().forget_delays(*user);
                state.forget_strain(*user);
            }
            Self::RejectsSummarized(entry) => state.append_audit(Entry::RejectsSummarized(entry.clone())),
            Self::RelayedLoginRecorded(entry) => state.append_audit(Entry::Relayed(entry.clone())),
            Self::TicketSpent(spent) => state.spend_ticket(spent),
            Self::LoginHeldBack(judged, user) => state.hold_back(judged, *user),
            Self::RenewalBegun(judged, begun) => {
                let (login, grounds) = &**begun;
                state.begin_renewal(judged, login.clone());
                let tokens = Vec::from_iter(login.tokens.iter().map(|(id, _)| *id));
                let verdict = Verdict::Reject(Reason::PasswordExpired);
                state.append_audit(Entry::Login(login_entry(judged, &tokens, verdict, *grounds)));
            }
            Self::WaitingLoginSaved(waiting) => state.memory_mut().put_waiting((**waiting).clone()),
            Self::ApprovalRecorded(entry) => state.append_audit(Entry::Approval(entry.clone())),
        }
    }
}

fn login_entry(judged: &Evaluation, tokens: &[TokenId], verdict: Verdict, grounds: PlanSummary) -> LoginEntry {
    LoginEntry {
        verdict,
        user: judged.user.map(|(id, _)| id),
        client: judged.client,
        application: judged.application,
        tokens: tokens.into(),
        fingerprint: judged.fingerprint,
        received_ms: judged.received_ms,
        facts: judged.facts.clone(),
        rule: grounds.rule,
        waiver: grounds.waiver,
        recalled: judged.recalled_ms.is_some(),
        device: grounds.device,
        risk: grounds.risk,
        strength: grounds.strength,
        weakness: grounds.weakness,
        clock_s: grounds.clock_s,
        after_restore: grounds.after_restore,
        approvers: grounds.approvers[0].map(|_| grounds.approvers.into_iter().flatten().collect()),
    }
}
