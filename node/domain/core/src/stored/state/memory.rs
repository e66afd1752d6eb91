//! What is remembered about past requests, and for how long.

use std::{cmp::min, net::IpAddr, sync::Arc};

use minicbor::{Decode, Encode};
use sha2::{Digest, Sha256};

use super::time_jumps::PruneTimes;
use crate::{
    federation::{DeviceRequest, Grant, Logout},
    limits,
    machine::MachineId,
    stored::{
        configured::{ClientId, GatewayId},
        records::{
            Dispatch, Evaluation, PhoneAnswer, RadiusMethod, RenewingLogin, SentCode, SessionOffer, SessionRecord,
            SsoSession, Station, UserName, WaitingLogin, site_of,
        },
        state::{RecentPassword, expiring::Expiring, radius_sessions::RadiusSessions},
    },
    values::{
        digest::digest_16,
        ids::{ConversationId, Fingerprint, LoginDigest, NodeId, ProofDigest, Revision, SessionId, TokenId, UserId},
        level::Level,
        outcome::Verdict,
    },
};

/// A verdict that was given, and whom it concerned. Kept small, because there are millions of these.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct RememberedVerdict {
    #[n(0)]
    pub verdict: Verdict,
    #[n(1)]
    pub client: ClientId,
    #[n(2)]
    pub user: UserId,
    /// Sum of the epochs of client and user. Each only grows, so an equal sum means equal epochs.
    #[n(3)]
    pub epochs: u32,
    /// Whether it is an accept at a machine, with codes that earn trust.
    #[cbor(n(4), skip_if = "crate::values::codec::is_false")]
    pub earns_offline: bool,
    /// The user's `password_stamp` at that time.
    #[cbor(n(5), skip_if = "crate::values::codec::is_zero")]
    pub password: u32,
}

/// A conversation that has its verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub(crate) struct Spent {
    #[n(0)]
    pub proof: ProofDigest,
    #[n(1)]
    pub remembered: RememberedVerdict,
}

/// Wrong passwords of one user from one source.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Delay {
    #[n(0)]
    pub failures: u32,
    /// Until then, even the right password is rejected.
    #[n(1)]
    pub until_ms: u64,
}

impl Delay {
    /// The delay after another wrong password: three cause none, then 1, 2, 4 … 60 s.
    pub fn after(former: Option<&Delay>, now_ms: u64) -> Delay {
        let failures = former.map_or(0, |delay| delay.failures).saturating_add(1);
        let delay_ms = match failures.checked_sub(limits::FREE_WRONG_PASSWORDS + 1) {
            None => 0,
            Some(doublings) => min(1_000u64 << min(doublings, 16), limits::PASSWORD_DELAY_MS_MAX),
        };
        Delay {
            failures,
            until_ms: now_ms.saturating_add(delay_ms),
        }
    }
}

/// The source of a password: the end user's device if the client reports it, otherwise the client's address. Only a
/// digest is kept, so that every row has the same size.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct SourceDigest(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

impl SourceDigest {
    pub fn of(judged: &Evaluation, level: Level) -> Self {
        let mut hash = Sha256::new();
        hash.update(judged.client.0.to_be_bytes());
        match &judged.facts.calling_station_id {
            Some(station) => {
                hash.update(b"station");
                match address_of(station, level) {
                    Some(address) => hash.update(site_of(address).to_string()),
                    // A supplicant can choose a new MAC address for every guess, so stations share a few delays.
                    None if judged
                        .facts
                        .network
                        .as_ref()
                        .is_some_and(|it| it.method != RadiusMethod::Pap) =>
                    {
                        hash.update([Sha256::digest(station)[0] % limits::STATION_DELAYS]);
                    }
                    None => hash.update(station),
                }
            }
            None => {
                hash.update(b"address");
                hash.update(site_of(judged.facts.source).to_string());
            }
        }
        Self::half_of(hash)
    }

    /// For a user who changes their own password, without a client.
    pub fn of_own(source: IpAddr) -> Self {
        let mut hash = Sha256::new();
        hash.update(b"own password");
        hash.update(site_of(source).to_string());
        Self::half_of(hash)
    }

    /// For one MAC address at a client.
    pub(super) fn of_station(client: ClientId, station: &[u8]) -> Self {
        SourceDigest(digest_16(b"known station", &[&client.0.to_be_bytes(), station]))
    }

    /// For the binds of a service account from one address.
    pub(crate) fn of_exempt_bind(client: ClientId, source: IpAddr, dn: &str) -> Self {
        let site = format!("{} ", site_of(source));
        SourceDigest(digest_16(
            b"exempt bind",
            &[&client.0.to_be_bytes(), site.as_bytes(), dn.as_bytes()],
        ))
    }

    /// This source together with a name, for a name that has no user ID.
    pub fn with_name(self, name: &UserName) -> Self {
        SourceDigest(digest_16(b"name delay", &[&self.0, name.to_string().as_bytes()]))
    }

    fn half_of(hash: Sha256) -> Self {
        let digest: [u8; 32] = hash.finalize().into();
        let mut half = [0; 16];
        half.copy_from_slice(&digest[..16]);
        SourceDigest(half)
    }
}

/// The address of a device, without what changes from one attempt to the next, such as the port. At the first level,
/// only a plain address was recognised.
fn address_of(station: &[u8], level: Level) -> Option<IpAddr> {
    if level < Level::SECOND {
        return std::str::from_utf8(station).ok()?.parse().ok();
    }
    match Station::read(station) {
        Station::Address(address) => Some(address),
        Station::Mac | Station::Telephone | Station::Unreadable => None,
    }
}

/// A counter for messages of one day, per user or region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct SendCount(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

impl SendCount {
    /// The counter for a user, on the day of this time.
    pub fn of_user(user: UserId, now_ms: u64) -> Self {
        SendCount(digest_16(b"sends to user", &[&user.0.to_be_bytes(), &day(now_ms)]))
    }

    /// The part of this counter's messages that went to unconfirmed addresses.
    pub fn unconfirmed(self) -> Self {
        SendCount(digest_16(b"unconfirmed", &[&self.0]))
    }

    /// The counter that logins at this client use in place of this one. Machines have their own, because they can name
    /// any user without a password.
    pub fn at(self, state: &super::State, client: ClientId) -> Self {
        match state.is_machine_client(client) {
            true => self.for_machines(),
            false => self,
        }
    }

    /// The counters that a login at this client and machine adds to in place of this one, each with its limit. `most`
    /// is the limit of this one.
    pub(crate) fn budgets(
        self,
        state: &super::State,
        client: ClientId,
        machine: Option<MachineId>,
        most: u32,
    ) -> Vec<(Self, u32)> {
        let shared = self.at(state, client);
        match machine {
            Some(machine) => vec![
                (self.for_machine(machine), most),
                (shared, most.saturating_mul(limits::MACHINE_BUDGETS)),
            ],
            None => vec![(shared, most)],
        }
    }

    pub(super) fn for_machine(self, machine: MachineId) -> Self {
        SendCount(digest_16(b"machine", &[&self.0, &machine.0.to_be_bytes()]))
    }

    pub(super) fn for_machines(self) -> Self {
        SendCount(digest_16(b"machines", &[&self.0]))
    }

    /// The counter for what a user changes of their own, on the day of this time.
    pub fn of_own_changes(user: UserId, now_ms: u64) -> Self {
        SendCount(digest_16(b"own changes", &[&user.0.to_be_bytes(), &day(now_ms)]))
    }

    /// The counter for wrong guesses at the code that confirms an address.
    pub fn of_guesses(code: crate::values::ids::CodeId) -> Self {
        SendCount(digest_16(b"guesses", &[&code.0.to_be_bytes()]))
    }

    /// The counter for a region, on the day of this time.
    pub fn of_prefix(prefix: &[u8; 16], now_ms: u64) -> Self {
        SendCount(digest_16(b"sends to prefix", &[prefix, &day(now_ms)]))
    }
}

pub(crate) fn next_midnight_ms(now_ms: u64) -> u64 {
    (now_ms / limits::DAY_MS + 1).saturating_mul(limits::DAY_MS)
}

fn day(now_ms: u64) -> [u8; 8] {
    (now_ms / limits::DAY_MS).to_be_bytes()
}

/// An accept after which its user may trust a device, and what must not have changed since.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub(crate) struct TrustOffer {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    pub client: ClientId,
    /// The user's revision.
    #[n(2)]
    pub revision: Revision,
    /// As in [`RememberedVerdict`].
    #[n(3)]
    pub epochs: u32,
    /// See [`crate::Device::proof`].
    #[n(4)]
    pub proof: Option<crate::Proof>,
}

/// All tables whose rows expire, except for devices. Pruning, snapshots and turning the time back destructure it
/// without `..`, so that a new table does not compile until each of them handles it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Memory {
    pub verdicts: Expiring<Fingerprint, RememberedVerdict>,
    pub conversations: Expiring<ConversationId, Spent>,
    pub delays: Expiring<(UserId, SourceDigest), Delay>,
    /// Delays for directory names that no user has, keyed by [`SourceDigest::with_name`]. They are kept apart from
    /// `delays`, so that invented names take no room from users.
    pub name_delays: Expiring<SourceDigest, Delay>,
    /// Wrong codes that a device may have saved, and that were counted.
    pub wrong_codes: Expiring<LoginDigest, ()>,
    /// The MAC addresses from which users have logged in, as sources of passwords.
    pub known_stations: Expiring<(UserId, SourceDigest), ()>,
    /// The users behind outer EAP names, by what their devices repeat in accounting.
    pub outer_names: Expiring<Fingerprint, UserId>,
    pub answers: Expiring<Fingerprint, Revision>,
    /// The valid code that was sent to each token.
    pub sent_codes: Expiring<TokenId, Arc<SentCode>>,
    /// The code that was sent to each token for its next login.
    pub advance_codes: Expiring<TokenId, Arc<SentCode>>,
    pub renewing: Expiring<(UserId, ClientId), RenewingLogin>,
    pub waiting: Expiring<(UserId, ClientId), WaitingLogin>,
    /// The keys of `waiting`, behind each of their approvers. Derived, and may name more than there are.
    pub approvers: Expiring<(UserId, UserId, ClientId), ()>,
    /// Keyed by the request that asked for the code.
    pub dispatches: Expiring<Fingerprint, Dispatch>,
    pub send_counts: Expiring<SendCount, u32>,
    /// The content of each notice that waits to be sent, by its ID.
    pub notices: Expiring<u64, crate::Sealed>,
    pub resets: Expiring<crate::ResetId, crate::Reset>,
    pub recent_passwords: Expiring<UserId, RecentPassword>,
    pub tickets: super::tickets::Tickets,
    /// Keyed by the login after which a device may be trusted.
    pub offers: Expiring<Fingerprint, TrustOffer>,
    pub sessions: Expiring<(UserId, SessionId), SessionRecord>,
    pub sso_sessions: Expiring<(UserId, SessionId), SsoSession>,
    pub grants: Expiring<(UserId, SessionId), Grant>,
    pub logouts: Expiring<(UserId, SessionId), Logout>,
    /// Keyed by the code that the user enters.
    pub device_requests: Expiring<u64, DeviceRequest>,
    /// Keyed by the accepted login, or by the digest of the link.
    pub session_offers: Expiring<Fingerprint, SessionOffer>,
    /// Accepted logins, by what stays the same if their device sends them again as another request.
    pub logins: Expiring<LoginDigest, RememberedVerdict>,
    /// Turns at gateways that take only so many messages at a time, and the nodes that hold them.
    pub turns: Expiring<(GatewayId, u64), NodeId>,
    pub network_sessions: super::network_sessions::NetworkSessions,
    pub risk: crate::risk::RiskModel,
    /// Behind one pointer, so that its indexes add nothing to the cost of a clone.
    pub accounting: Arc<RadiusSessions>,
}

impl Memory {
    /// Removes a bounded number of expired rows.
    pub fn prune(&mut self, times: PruneTimes) {
        let PruneTimes {
            now_ms,
            deletion_ms,
            spent_ms,
            tickets_kept,
        } = times;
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
            tickets,
            offers,
            sessions,
            sso_sessions,
            grants,
            logouts,
            device_requests,
            session_offers,
            logins,
            turns,
            network_sessions,
            risk,
            accounting,
        } = self;
        verdicts.prune(now_ms, limits::PRUNED_PER_COMMAND);
        conversations.prune(now_ms, limits::PRUNED_PER_COMMAND);
        delays.prune(deletion_ms, limits::PRUNED_PER_COMMAND);
        name_delays.prune(deletion_ms, limits::PRUNED_PER_COMMAND);
        wrong_codes.prune(deletion_ms, limits::PRUNED_PER_COMMAND);
        known_stations.prune(deletion_ms, limits::PRUNED_PER_COMMAND);
        outer_names.prune(deletion_ms, limits::PRUNED_PER_COMMAND);
        answers.prune(now_ms, limits::PRUNED_PER_COMMAND);
        sent_codes.prune(now_ms, limits::PRUNED_PER_COMMAND);
        advance_codes.prune(now_ms, limits::PRUNED_PER_COMMAND);
        renewing.prune(now_ms, limits::PRUNED_PER_COMMAND);
        waiting.prune(now_ms, limits::PRUNED_PER_COMMAND);
        approvers.prune(now_ms, limits::PRUNED_PER_COMMAND);
        dispatches.prune(now_ms, limits::PRUNED_PER_COMMAND);
        // Resets are the first to be refused when this table fills.
        let counts_ms = times.unless_crowded(deletion_ms, send_counts.len(), limits::RESET_COUNTS);
        send_counts.prune(counts_ms, limits::PRUNED_PER_COMMAND);
        notices.prune(deletion_ms, limits::PRUNED_PER_COMMAND);
        resets.prune(now_ms, limits::PRUNED_PER_COMMAND);
        let passwords_ms = times.unless_crowded(spent_ms, recent_passwords.len(), limits::RECENT_PASSWORDS);
        recent_passwords.prune(passwords_ms, limits::PRUNED_PER_COMMAND);
        let surplus = tickets.len().saturating_sub(tickets_kept);
        tickets.prune(spent_ms, surplus.min(limits::PRUNED_PER_COMMAND));
        sessions.prune(now_ms, limits::PRUNED_PER_COMMAND);
        sso_sessions.prune(now_ms, limits::PRUNED_PER_COMMAND);
        let grants_ms = times.unless_crowded(deletion_ms, grants.len(), limits::GRANTS);
        grants.prune(grants_ms, limits::PRUNED_PER_COMMAND);
        logouts.prune(deletion_ms, limits::PRUNED_PER_COMMAND);
        device_requests.prune(now_ms, limits::PRUNED_PER_COMMAND);
        session_offers.prune(now_ms, limits::PRUNED_PER_COMMAND);
        offers.prune(now_ms, limits::PRUNED_PER_COMMAND);
        logins.prune(now_ms, limits::PRUNED_PER_COMMAND);
        risk.prune(deletion_ms);
        network_sessions.prune(deletion_ms);
        RadiusSessions::prune(accounting, deletion_ms);
        turns.prune(now_ms, limits::PRUNED_PER_COMMAND);
    }

    /// Whether there is room for another verdict in every table that it may write to.
    pub fn has_room(&self, level: Level) -> bool {
        self.verdicts.len() < limits::FINGERPRINTS
            && self.conversations.len() < limits::CONVERSATIONS
            && (level >= Level::FOURTH || self.delays.len() < limits::PASSWORD_DELAYS)
    }

    /// Whether there is room for another sent code.
    pub fn has_room_to_send(&self) -> bool {
        self.sent_codes.len() < limits::SENT_CODES
            && self.dispatches.len() < limits::DISPATCHES
            && self.send_counts.len() + 1 < limits::SEND_COUNTS
    }

    /// The number of messages so far.
    pub fn sends(&self, count: SendCount) -> u32 {
        self.send_counts.find(&count).copied().unwrap_or(0)
    }

    /// Whether each of these counters is below its limit.
    pub fn is_within(&self, budgets: &[(SendCount, u32)]) -> bool {
        budgets.iter().all(|(count, most)| self.sends(*count) < *most)
    }

    /// Replaces the token's previous code, and counts the message.
    pub fn queue(&mut self, code: SentCode, dispatch: Dispatch, counts: &[SendCount], now_ms: u64) {
        self.put_dispatch(code.request, dispatch, now_ms);
        self.put_sent_code(dispatch.token, code);
        self.count(counts, now_ms);
    }

    /// Makes this the token's only code or question.
    pub fn put_sent_code(&mut self, token: TokenId, code: SentCode) {
        let expires_ms = code.expires_ms.saturating_add(limits::SENT_CODE_MEMORY_MS);
        self.sent_codes.insert(token, Arc::new(code), expires_ms);
    }

    /// Adds one to each of these counters, which last until midnight.
    pub fn count(&mut self, counts: &[SendCount], now_ms: u64) {
        let midnight_ms = next_midnight_ms(now_ms);
        for count in counts {
            let value = self.sends(*count).saturating_add(1);
            self.send_counts.insert(*count, value, midnight_ms);
        }
    }

    /// How many turns at a gateway are held. One that has ended may not have been pruned yet.
    pub fn turns_at(&self, gateway: GatewayId, now_ms: u64) -> usize {
        let of_gateway = self.turns.rows().range((gateway, 0)..=(gateway, u64::MAX));
        of_gateway.filter(|(_, turn)| turn.expires_ms > now_ms).count()
    }

    /// Records the phone's answer to its question.
    pub fn answer_question(&mut self, token: TokenId, answer: PhoneAnswer) {
        let sent = self.sent_codes.find_mut(&token).map(Arc::make_mut);
        if let Some(question) = sent.and_then(|sent| sent.question.as_mut()) {
            question.answer = Some(answer);
        }
    }

    /// Notes that another phone has answered this one's question.
    pub fn close_question(&mut self, token: TokenId) {
        let sent = self.sent_codes.find_mut(&token).map(Arc::make_mut);
        if let Some(question) = sent.and_then(|sent| sent.question.as_mut()) {
            question.is_answered_elsewhere = true;
        }
    }

    /// Stores the status of a request to send a code.
    pub fn put_dispatch(&mut self, request: Fingerprint, dispatch: Dispatch, now_ms: u64) {
        let expires_ms = now_ms.saturating_add(limits::DISPATCH_MEMORY_MS);
        self.dispatches.insert(request, dispatch, expires_ms);
    }

    /// Remembers a verdict, and marks the conversation that it ends as spent.
    pub fn remember(&mut self, judged: &Evaluation, remembered: RememberedVerdict, now_ms: u64) {
        let (least, most) = (limits::RETENTION_MS_MIN, limits::RETENTION_MS_MAX);
        let expires_ms = now_ms.saturating_add(judged.retention_ms.clamp(least, most));
        self.verdicts.insert(judged.fingerprint, remembered, expires_ms);
        if let (Some(conversation), Some(proof)) = (judged.conversation, judged.proof)
            && self.conversations.find(&conversation).is_none()
        {
            self.spend(conversation, Spent { proof, remembered }, now_ms);
        }
    }

    /// Marks a conversation as spent.
    pub fn spend(&mut self, conversation: ConversationId, spent: Spent, now_ms: u64) {
        let expires_ms = now_ms.saturating_add(limits::CONVERSATION_MEMORY_MS);
        self.conversations.insert(conversation, spent, expires_ms);
    }

    /// Remembers an accepted login by what stays the same in it.
    pub fn remember_login(&mut self, login: LoginDigest, accepted: RememberedVerdict, expires_ms: u64) {
        if self.logins.len() < limits::SAME_LOGINS {
            self.logins.insert(login, accepted, expires_ms);
        }
    }

    /// Records the delay after a wrong password. If the table is full, the delay with the oldest wrong password ends.
    /// Earlier levels refuse all verdicts instead.
    pub fn delay(&mut self, user: UserId, source: SourceDigest, delay: Delay, now_ms: u64, level: Level) {
        let expires_ms = now_ms.saturating_add(limits::PASSWORD_MEMORY_MS);
        self.delays.insert((user, source), delay, expires_ms);
        if level >= Level::FOURTH {
            self.delays.evict_above(limits::PASSWORD_DELAYS);
        }
    }

    /// Records the delay after a wrong password for a name that no user has. If the table is full, the delay with the
    /// oldest wrong password ends.
    pub fn delay_name(&mut self, source: SourceDigest, value: Delay, now_ms: u64) {
        let expires_ms = now_ms.saturating_add(limits::PASSWORD_MEMORY_MS);
        self.name_delays.insert(source, value, expires_ms);
        self.name_delays.evict_above(limits::NAME_DELAYS);
    }

    /// Ends the delays of a user, for up to a thousand sources, so that the cost of an unlock is bounded.
    pub fn forget_delays(&mut self, user: UserId) {
        let keys = Vec::from_iter(self.delays_of(user).take(limits::DELAYS_CLEARED));
        keys.iter().for_each(|key| self.delays.remove(key));
    }

    pub fn delays_of(&self, user: UserId) -> impl Iterator<Item = (UserId, SourceDigest)> {
        let all = (user, SourceDigest([0; 16]))..=(user, SourceDigest([0xff; 16]));
        self.delays.rows().range(all).map(|(key, _)| *key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn send_counts_stay_until_the_pause_after_a_jump_ends() {
        let (mut memory, count) = (Memory::default(), SendCount::of_user(UserId(1), 0));
        memory.count(&[count], 0);
        for (deletion_ms, sends) in [(0, 1), (limits::DAY_MS, 0)] {
            memory.prune(PruneTimes {
                now_ms: limits::DAY_MS,
                deletion_ms,
                spent_ms: 0,
                tickets_kept: 0,
            });
            assert_eq!(memory.sends(count), sends);
        }
    }

    #[test]
    fn invented_names_displace_only_each_other_and_leave_room_for_verdicts() {
        let source = |number: usize| SourceDigest((number as u128).reverse_bits().to_be_bytes());
        let (mut memory, delay) = (Memory::default(), Delay::after(None, 0));
        memory.delay(UserId(1), source(0), delay, 0, Level::CURRENT);
        for number in 0..=limits::NAME_DELAYS {
            memory.delay_name(source(number), delay, number as u64);
        }
        assert_eq!(memory.name_delays.len(), limits::NAME_DELAYS);
        assert_eq!(memory.name_delays.find(&source(0)), None);
        assert_eq!(memory.name_delays.find(&source(limits::NAME_DELAYS)), Some(&delay));
        assert_eq!(memory.delays.find(&(UserId(1), source(0))), Some(&delay));
        assert!(memory.has_room(Level::THIRD));
    }

    #[test]
    fn a_full_table_of_delays_loses_its_oldest_row_and_stops_no_verdict() {
        let (mut memory, delay, source) = (Memory::default(), Delay::after(None, 0), SourceDigest([0; 16]));
        for number in 0..=limits::PASSWORD_DELAYS as u64 {
            memory.delay(UserId(number.reverse_bits()), source, delay, number, Level::FOURTH);
        }
        assert_eq!(memory.delays.len(), limits::PASSWORD_DELAYS);
        assert_eq!(memory.delays.find(&(UserId(0), source)), None);
        assert!(memory.has_room(Level::FOURTH) && !memory.has_room(Level::THIRD));
    }
}
