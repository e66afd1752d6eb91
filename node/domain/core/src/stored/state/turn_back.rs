//! What becomes of the state when the log's time is turned back, after the clocks of most nodes had been ahead.
//!
//! - What was used stays used. A timestep is a number, whatever the time; those that were used ahead of their time are
//!   refused when they come.
//! - An end that can have been set by the right time stays. Any other was set by the wrong one, and keeps only what was
//!   left of it: no lock and no trust lasts longer than it may, and what had ended has ended.
//! - What has happened has happened by now.
//! - Dates that users choose stay: the validity of a token, the end of a migration.
//!
//! `turn_back_logins` has the rules for sessions and grants.
//!
//! Caveat: this reads all users and tokens, which takes about a second for a million of them. No login is answered
//! before it anyway.

use std::sync::Arc;

use minicbor::{Decode, Encode};

use crate::{
    ConfiguredRecord, limits,
    machine::MachineToken,
    otp,
    stored::{
        configured::{Directory, DirectorySettings},
        records::{
            Device, Item, JoinToken, Node, Pending, PreviousObject, SentCode, Token, TokenKind, Used, UsedAhead, User,
        },
        state::{Delay, Memory, State, expiring::Expiring},
    },
    values::{
        ids::{Stamp, TokenId, UserId},
        level::LevelRule,
    },
};

/// A span of time in which nothing was decided, because the clocks jumped over it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct ClockJump {
    /// The time of the last audit record before it, in ms since 1970; 0 if there is none.
    #[n(0)]
    pub before_ms: u64,
    /// The time of the first audit record after it, in ms since 1970.
    #[n(1)]
    pub after_ms: u64,
}

/// From when to when, in ms since 1970.
#[derive(Clone, Copy)]
struct Turn {
    from_ms: u64,
    to_ms: u64,
    /// [`State::deletion_time_ms`] before the turn. What had expired by then did not expire because of a jump.
    deletion_ms: u64,
}

impl Turn {
    /// When something happened.
    fn past(self, at_ms: u64) -> u64 {
        at_ms.min(self.to_ms)
    }

    /// The end of something that lasts for `lasts_ms` at most.
    fn end(self, end_ms: u64, lasts_ms: u64) -> u64 {
        let latest_ms = self.to_ms.saturating_add(lasts_ms);
        if end_ms <= latest_ms {
            return end_ms;
        }
        let left_ms = end_ms.saturating_sub(self.from_ms);
        self.to_ms.saturating_add(left_ms).min(latest_ms)
    }

    fn directory(self, settings: &mut DirectorySettings) {
        settings.memory.forgotten_ms = self.past(settings.memory.forgotten_ms);
        settings.synced_ms = settings.synced_ms.map(|at_ms| self.past(at_ms));
    }

    /// The end of a join token or machine token. One that was revoked has no row, and its uses stay counted.
    fn end_of_right(self, end_ms: u64, issued_ms: Option<u64>) -> u64 {
        if issued_ms.is_some_and(|at_ms| at_ms <= self.to_ms) && self.deletion_ms < end_ms {
            return end_ms;
        }
        let left_ms = end_ms.saturating_sub(self.from_ms);
        end_ms.min(self.to_ms.saturating_add(left_ms))
    }
}

impl State {
    /// Turns the time back to `to_ms`.
    pub(crate) fn turn_back(&mut self, to_ms: u64, leap: Option<ClockJump>) {
        let turn = Turn {
            from_ms: self.stamp.ms,
            to_ms,
            deletion_ms: self.deletion_time_ms(self.stamp.ms),
        };
        self.turn_back_logins(to_ms);
        self.note_jump(to_ms);
        self.stamp = Stamp { ms: to_ms };
        self.turn_strains(turn);
        self.memory.turn_back(turn);
        self.turn_users(turn);
        self.turn_back_account_ends();
        self.turn_tokens(turn, leap);
        self.turn_devices(turn);
        self.turn_back_allowances();
        self.turn_what_is_administered(turn);
    }

    /// Keeps phones from staying quiet for too long. Strains are the only send counts that do not end at midnight.
    fn turn_strains(&mut self, turn: Turn) {
        if !self.level.has(LevelRule::TurnBackShortensQuietPhones) {
            return;
        }
        let counts = self.memory.send_counts.clone();
        for (count, row) in counts.rows() {
            if !row.expires_ms.is_multiple_of(limits::DAY_MS) {
                let expires_ms = turn.end(row.expires_ms, limits::QUIET_MS);
                self.memory.send_counts.insert(*count, row.value, expires_ms);
            }
        }
    }

    fn turn_users(&mut self, turn: Turn) {
        let own = self.applications().filter_map(|application| application.own.lock_ms);
        let lock_ms = own.fold(self.policy.lock_ms, u64::max);
        let is_later = |at_ms: u64| at_ms > turn.to_ms;
        let is_concerned = |user: &User| {
            is_later(user.password_changed_ms)
                || user.locked_until_ms.is_some_and(is_later)
                || user.passwordless_lock_at(turn.to_ms).is_some()
                || user.machine_lock_at(turn.to_ms).is_some()
                || user.counts_at_machines().any(|it| is_later(it.until_ms))
                || user.address_wait_until_ms.is_some_and(is_later)
                || user.remembered.as_ref().is_some_and(|held| is_later(held.at_ms))
        };
        let concerned = self.users.values().filter(|user| is_concerned(user));
        for id in concerned.map(|user| user.id).collect::<Vec<UserId>>() {
            self.with_user(id, |user| {
                user.password_changed_ms = turn.past(user.password_changed_ms);
                user.locked_until_ms = user.locked_until_ms.map(|until_ms| turn.end(until_ms, lock_ms));
                let rare = &mut **user;
                let apart = [&mut rare.guesses, &mut rare.machine_guesses, &mut rare.ldap_guesses];
                for guesses in apart.into_iter().flatten() {
                    guesses.locked_until_ms = guesses.locked_until_ms.map(|until_ms| turn.end(until_ms, lock_ms));
                }
                for count in rare.guesses_by_machine.iter_mut().flat_map(|all| all.iter_mut()) {
                    count.until_ms = turn.end(count.until_ms, lock_ms);
                }
                user.address_wait_until_ms = user
                    .address_wait_until_ms
                    .map(|until_ms| turn.end(until_ms, *limits::ADDRESS_WAIT_MS.end()));
                if let Some(held) = &mut user.remembered {
                    held.at_ms = turn.past(held.at_ms);
                }
            });
        }
    }

    fn turn_tokens(&mut self, turn: Turn, leap: Option<ClockJump>) {
        let window = self.widest_totp_window();
        let turned = self.tokens.values().filter_map(|token| {
            let turned_end = |end_ms| turn.end(end_ms, limits::TEMPORARY_MS_MAX);
            let expires_ms = match token.is_short_lived() {
                true => token.expires_ms.map(turned_end),
                false => token.expires_ms,
            };
            let early = used_too_early(token, turn, leap, window);
            let (used, used_ahead) = early.unwrap_or((token.used, token.used_ahead));
            let is_same = (expires_ms, used) == (token.expires_ms, token.used);
            (!is_same).then_some((token.id, expires_ms, used, used_ahead))
        });
        for (id, expires_ms, used, used_ahead) in turned.collect::<Vec<(TokenId, _, _, _)>>() {
            self.with_token(id, |token| {
                token.expires_ms = expires_ms;
                token.used = used;
                token.used_ahead = used_ahead;
            });
        }
    }

    fn turn_devices(&mut self, turn: Turn) {
        for device in self.devices.rows().values().cloned().collect::<Vec<_>>() {
            let role = self.user(device.user).map(|user| self.policy.role(user.role));
            let lasts_ms = role.map_or(*limits::TRUST_MS.end(), |rule| rule.trust_ms);
            let turned = Device {
                trusted_ms: turn.past(device.trusted_ms),
                expires_ms: turn.end(device.expires_ms, lasts_ms),
                used_ms: device.used_ms.map(|at_ms| turn.past(at_ms)),
                ..Device::clone(&device)
            };
            if turned != *device {
                self.devices.put(Arc::new(turned));
            }
        }
    }

    /// There are few of these.
    fn turn_what_is_administered(&mut self, turn: Turn) {
        for token in self.machine_tokens().cloned().collect::<Vec<_>>() {
            self.put_machine_token(MachineToken {
                expires_ms: turn.end_of_right(token.expires_ms, token.issued_ms),
                issued_ms: token.issued_ms.map(|at_ms| turn.past(at_ms)),
                ..*token
            });
        }
        for token in self.join_tokens().cloned().collect::<Vec<_>>() {
            self.put_join_token(JoinToken {
                expires_ms: turn.end_of_right(token.expires_ms, token.issued_ms),
                issued_ms: token.issued_ms.map(|at_ms| turn.past(at_ms)),
                ..JoinToken::clone(&token)
            });
        }
        for directory in self.directories().cloned().collect::<Vec<_>>() {
            let mut directory = Directory::clone(&directory);
            turn.directory(&mut directory.settings);
            self.put_record(Arc::new(directory));
        }
        for pending in self.pending().cloned().collect::<Vec<_>>() {
            let mut pending = Pending::clone(&pending);
            pending.until_ms = turn.end(pending.until_ms, pending.until_ms.saturating_sub(pending.changed_ms));
            pending.changed_ms = turn.past(pending.changed_ms);
            if let PreviousObject::Directory(directory) = &mut pending.former {
                turn.directory(&mut directory.settings);
            }
            if let PreviousObject::Configuration(items) = &mut pending.former {
                for item in items {
                    if let Item::Record(ConfiguredRecord::Directory(directory)) = item {
                        turn.directory(&mut Arc::make_mut(directory).settings);
                    }
                }
            }
            self.put_pending(Arc::new(pending));
        }
        for node in self.nodes().cloned().collect::<Vec<_>>() {
            self.put_node(Node {
                admitted_ms: turn.past(node.admitted_ms),
                ..Node::clone(&node)
            });
        }
        if let Some(cluster) = &mut self.cluster
            && let Some(last) = &mut Arc::make_mut(cluster).replacement
        {
            last.admitted_ms = turn.past(last.admitted_ms);
        }
    }
}

impl Memory {
    /// It is always safe to remember something a little longer, but not for years.
    fn turn_back(&mut self, turn: Turn) {
        let Memory {
            verdicts,
            conversations,
            delays,
            name_delays,
            wrong_codes,
            known_stations,
            outer_names,
            answers,
            sent_codes,
            advance_codes,
            renewing,
            waiting,
            approvers,
            dispatches,
            send_counts,
            notices,
            resets,
            recent_passwords,
            // A ticket carries its own end, which cannot be turned back. Forgotten earlier, it would work again.
            tickets: _,
            offers,
            // See `State::turn_back_logins` for these six.
            sessions: _,
            sso_sessions: _,
            grants: _,
            logouts: _,
            network_sessions: _,
            risk: _,
            device_requests,
            session_offers,
            logins,
            turns,
            accounting,
        } = self;
        let turn_delay = |delay: &Delay| {
            let until_ms = turn.end(delay.until_ms, limits::PASSWORD_DELAY_MS_MAX);
            (until_ms != delay.until_ms).then_some(Delay { until_ms, ..*delay })
        };
        delays.revise(turn_delay);
        name_delays.revise(turn_delay);
        sent_codes.revise(|sent| {
            let mut turned = SentCode::clone(sent);
            turned.expires_ms = turn.end(sent.expires_ms, *limits::SENT_CODE_MS.end());
            if let Some(login) = &mut turned.login {
                login.until_ms = turn.end(login.until_ms, limits::SAME_LOGIN_MS_MAX);
            }
            (turned != **sent).then(|| Arc::new(turned))
        });
        let in_ms = |lasts_ms: u64| turn.to_ms.saturating_add(lasts_ms);
        verdicts.expire_by(in_ms(limits::RETENTION_MS_MAX));
        conversations.expire_by(in_ms(limits::CONVERSATION_MEMORY_MS));
        delays.expire_by(in_ms(limits::PASSWORD_MEMORY_MS));
        name_delays.expire_by(in_ms(limits::PASSWORD_MEMORY_MS));
        wrong_codes.expire_by(in_ms(limits::WRONG_CODE_MS));
        known_stations.expire_by(in_ms(limits::KNOWN_STATION_MS));
        outer_names.expire_by(in_ms(limits::OUTER_NAME_MS));
        answers.expire_by(in_ms(limits::CONVERSATION_MEMORY_MS));
        let sent_ms = *limits::SENT_CODE_MS.end() + limits::SENT_CODE_MEMORY_MS;
        sent_codes.expire_by(in_ms(sent_ms));
        dispatches.expire_by(in_ms(limits::DISPATCH_MEMORY_MS));
        send_counts.expire_by(in_ms(limits::DAY_MS));
        notices.expire_by(in_ms(limits::NOTICE_MS));
        recent_passwords.expire_by(in_ms(limits::PREVIOUS_PASSWORD_MS));
        *device_requests = Expiring::default();
        *session_offers = Expiring::default();
        *renewing = Expiring::default();
        *waiting = Expiring::default();
        *approvers = Expiring::default();
        *advance_codes = Expiring::default();
        *resets = Expiring::default();
        offers.expire_by(in_ms(limits::TRUST_OFFER_MS));
        logins.expire_by(in_ms(limits::SAME_LOGIN_MS_MAX));
        turns.expire_by(in_ms(limits::TURN_MS_MAX));
        Arc::make_mut(accounting).turn_back(turn.to_ms);
    }
}

/// What a token has used up, if its last timestep is still to come because the user's device was ahead too. No code of
/// it would be valid until then.
///
/// Every timestep that can have been used before the clocks jumped counts as used, and those that can have been used
/// since are remembered apart. If it is not known when the clocks jumped, these are all from now on.
fn used_too_early(token: &Token, turn: Turn, leap: Option<ClockJump>, window: u8) -> Option<(Used, Option<UsedAhead>)> {
    let mut used = token.used;
    let (TokenKind::Totp { period_s, .. }, Used::Time { last, drift, .. }) = (token.kind, &mut used) else {
        return None;
    };
    // A clock between two timesteps may have moved the window by one.
    let reach = u64::from(window) + u64::from(drift.unsigned_abs()) + 1;
    let latest = |at_ms| otp::timestep(at_ms, period_s).saturating_add(reach);
    let used_early = last.filter(|last| *last > latest(turn.to_ms))?;
    let before = latest(leap.map_or(turn.to_ms, |leap| leap.before_ms));
    let first = leap.map_or(0, |leap| otp::timestep(leap.after_ms, period_s).saturating_sub(reach));
    let ahead = UsedAhead {
        first: first.max(before + 1),
        last: used_early,
    };
    let all = token.used_ahead.map_or(ahead, |former| UsedAhead {
        first: former.first.min(ahead.first),
        last: former.last.max(ahead.last),
    });
    *last = Some(before);
    Some((used, Some(all)))
}
