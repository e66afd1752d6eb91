//! The state as rows of bytes: the content of a snapshot, and the input of the digest.
//!
//! A key is one byte for the table and the big-endian key within it, so rows sort like the maps do. Indexes, queues and
//! closed audit segments have no rows. Two states with equal rows answer every command alike.

use std::{cmp::Ordering, ops::RangeInclusive, sync::Arc};

use minicbor::{Decode, Encode};
use sha2::{Digest, Sha256};
use strum::IntoEnumIterator;

use crate::{
    accounting::RadiusSessionId,
    audit::{Checkpoint, Head},
    machine::{MachineId, MachineTokenId},
    stored::{
        configured::{ClientId, ConfiguredKind, GatewayId},
        records::{
            Channel, Cluster, ConsoleSettings, DefaultLanguage, Policy, RestartTurn, Retention, SentCode, Token, User,
            WaitingLogin,
        },
        state::{
            Memory, SendCount, SourceDigest, State,
            expiring::{Expiring, ExpiringValue},
            table::Digits,
        },
    },
    values::{
        codec,
        ids::{
            ApiTokenId, ConversationId, DeviceId, Fingerprint, JoinTokenId, LoginDigest, NodeId, PendingId, ResetId,
            Revision, SessionId, Stamp, TokenId, UserId,
        },
        level::{Level, NewerLevel},
    },
};

/// Why rows are not those of a state.
#[derive(Debug, thiserror::Error)]
pub enum DamagedImage {
    /// A key that belongs to no table.
    #[error("the image has a row of an unknown table or with a malformed key")]
    Key,
    /// A value that its table cannot decode.
    #[error("the image has an unreadable row: {0}")]
    Value(#[from] codec::Undecodable),
    /// The row with the state's position is missing.
    #[error("the image has no head row")]
    NoHead,
    /// They belong to a later release.
    #[error(transparent)]
    Newer(#[from] NewerLevel),
}

/// The tables, by the first byte of their keys. A number is never reused. The tables of configured objects are numbered
/// in `configured/mod.rs`.
mod table {
    /// The level, if it is above the first. Its row comes before all others, so that a release that does not know the
    /// level learns that first.
    pub const LEVEL: u8 = 0;
    pub const HEAD: u8 = 1;
    pub const CLUSTER: u8 = 2;
    pub const USERS: u8 = 3;
    pub const TOKENS: u8 = 4;
    pub const API_TOKENS: u8 = 7;
    pub const JOIN_TOKENS: u8 = 8;
    pub const NODES: u8 = 9;
    pub const VERDICTS: u8 = 10;
    pub const CONVERSATIONS: u8 = 11;
    pub const DELAYS: u8 = 12;
    pub const ANSWERS: u8 = 13;
    pub const AUDIT: u8 = 14;
    pub const SEALS: u8 = 15;
    pub const SIGNATURES: u8 = 16;
    pub const SENT_CODES: u8 = 18;
    pub const DISPATCHES: u8 = 19;
    pub const SEND_COUNTS: u8 = 20;
    pub const TICKETS: u8 = 53;
    pub const PENDING: u8 = 23;
    pub const TEXTS: u8 = 24;
    pub const ADVANCE_CODES: u8 = 180;
    pub const DEVICES: u8 = 25;
    pub const TRUST_OFFERS: u8 = 26;
    pub const LOGINS: u8 = 28;
    pub const TURNS: u8 = 29;
    pub const APPEARANCE: u8 = 36;
    pub const SESSIONS: u8 = 30;
    pub const SESSION_OFFERS: u8 = 31;
    /// Has a row once the settings were changed.
    pub const CONSOLE: u8 = 32;
    pub const RESETS: u8 = 59;
    pub const WAITING_LOGINS: u8 = 76;
    pub const NAME_DELAYS: u8 = 96;
    pub const RECENT_PASSWORDS: u8 = 97;
    pub const SSO_SESSIONS: u8 = 98;
    pub const GRANTS: u8 = 99;
    pub const LOGOUTS: u8 = 100;
    pub const DEVICE_REQUESTS: u8 = 101;
    pub const RISK_HISTORIES: u8 = 106;
    pub const FAILED_NAMES: u8 = 107;
    pub const CLIENTS_WITHOUT_ADDRESS: u8 = 108;
    pub const NETWORK_SESSIONS: u8 = 132;
    pub const RADIUS_SESSIONS: u8 = 133;
    pub const WRONG_CODES: u8 = 220;
    pub const KNOWN_STATIONS: u8 = 221;
    pub const OUTER_NAMES: u8 = 222;
    pub const RENEWING_LOGINS: u8 = 223;
    pub const MACHINES: u8 = 134;
    pub const MACHINE_TOKENS: u8 = 135;
    pub const CLUSTER_SETTINGS: u8 = 165;
    pub const SERIAL_BLOCKS: u8 = 240;
    pub const ACQUISITIONS: u8 = 200;
    pub const KEPT_RESTRICTIONS: u8 = 228;
    pub const NOTICES: u8 = 230;
    pub const ALLOWANCES: u8 = 241;
    pub const ISOLATION_REPORTS: u8 = 242;
    pub const ISOLATION_TIMESTEPS: u8 = 243;
    pub const WITHDRAWALS: u8 = 244;
    pub const TIME_HISTORY: u8 = 245;
}

/// The one row that changes with every command.
#[derive(Encode, Decode)]
struct HeadRow {
    #[n(0)]
    stamp: Stamp,
    #[n(1)]
    revision: Revision,
    #[n(2)]
    policy: Policy,
    #[cbor(n(3), with = "minicbor::bytes")]
    audit_head: Head,
    #[n(4)]
    audit_next_seq: u64,
    #[cbor(n(5), with = "minicbor::bytes")]
    checkpoint_head: Head,
    #[n(6)]
    checkpoint_segment: u64,
    #[n(7)]
    retention: Retention,
    #[n(8)]
    default_language: DefaultLanguage,
    /// None if there were no turns, as in release 0.1.
    #[n(9)]
    audit_turns: Option<Box<[u64]>>,
    /// None before the first one.
    #[n(25)]
    restart_turn: Option<RestartTurn>,
}

type Row = (Vec<u8>, Vec<u8>);

impl State {
    /// Every row. The digest depends on their order, so it never changes, although a few tables are out of key order.
    pub fn rows(&self) -> impl Iterator<Item = Row> + '_ {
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
            // An index of `waiting`, which is rebuilt from its rows.
            approvers: _,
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
        } = &self.memory;
        let level = (self.level > Level::FIRST).then(|| (vec![table::LEVEL], codec::to_bytes(&self.level)));
        let records = self.audit.open_records();
        // A chain of so many iterators would exceed the compiler's recursion limit.
        let tables: Vec<Box<dyn Iterator<Item = Row> + Send + '_>> = vec![
            Box::new(level.into_iter()),
            Box::new(std::iter::once(self.head_row())),
            Box::new(self.cluster.iter().map(|cluster| cluster_row(cluster))),
            Box::new(shared_rows(table::USERS, &self.users)),
            Box::new(shared_rows(table::TOKENS, &self.tokens)),
            Box::new(self.configured_rows(0..=6)),
            Box::new(shared_rows(table::API_TOKENS, &self.api_tokens)),
            Box::new(shared_rows(table::JOIN_TOKENS, &self.join_tokens)),
            Box::new(shared_rows(table::NODES, &self.nodes)),
            Box::new(table_rows(table::VERDICTS, verdicts.rows())),
            Box::new(table_rows(table::CONVERSATIONS, conversations.rows())),
            Box::new(table_rows(table::DELAYS, delays.rows())),
            Box::new(table_rows(table::ANSWERS, answers.rows())),
            Box::new(records.map(|(seq, record)| (row_key(table::AUDIT, &seq), record.to_vec()))),
            Box::new(table_rows(table::SEALS, self.audit.seal_table())),
            Box::new(shared_rows(table::SIGNATURES, self.audit.signature_table())),
            Box::new(self.configured_rows(7..=17)),
            Box::new(shared_expiring_rows(table::SENT_CODES, sent_codes)),
            Box::new(table_rows(table::DISPATCHES, dispatches.rows())),
            Box::new(table_rows(table::SEND_COUNTS, send_counts.rows())),
            Box::new(self.configured_rows(18..=22)),
            Box::new(shared_rows(table::PENDING, &self.pending)),
            Box::new(shared_rows(table::TEXTS, &self.texts)),
            Box::new(shared_rows(table::DEVICES, self.devices.rows())),
            Box::new(table_rows(table::TRUST_OFFERS, offers.rows())),
            Box::new(self.configured_rows(23..=27)),
            Box::new(table_rows(table::LOGINS, logins.rows())),
            Box::new(table_rows(table::TURNS, turns.rows())),
            Box::new(self.appearance_row().into_iter()),
            Box::new(table_rows(table::SESSIONS, sessions.rows())),
            Box::new(table_rows(table::SESSION_OFFERS, session_offers.rows())),
            Box::new(console_row(&self.console).into_iter()),
            Box::new(self.configured_rows(28..=52)),
            Box::new(table_rows(table::TICKETS, tickets.rows())),
            Box::new(table_rows(table::WAITING_LOGINS, waiting.rows())),
            Box::new(self.configured_rows(53..=95)),
            Box::new(table_rows(table::RESETS, resets.rows())),
            Box::new(table_rows(table::NAME_DELAYS, name_delays.rows())),
            Box::new(table_rows(table::RECENT_PASSWORDS, recent_passwords.rows())),
            Box::new(table_rows(table::SSO_SESSIONS, sso_sessions.rows())),
            Box::new(table_rows(table::GRANTS, grants.rows())),
            Box::new(table_rows(table::LOGOUTS, logouts.rows())),
            Box::new(table_rows(table::DEVICE_REQUESTS, device_requests.rows())),
            Box::new(self.configured_rows(96..=u8::MAX)),
            Box::new(shared_expiring_rows(table::RISK_HISTORIES, &risk.histories)),
            Box::new(table_rows(table::FAILED_NAMES, risk.failed_names.rows())),
            Box::new(table_rows(table::CLIENTS_WITHOUT_ADDRESS, risk.without_address.rows())),
            Box::new(shared_expiring_rows(table::NETWORK_SESSIONS, &network_sessions.rows)),
            Box::new(shared_rows(table::RADIUS_SESSIONS, accounting.rows())),
            Box::new(table_rows(table::WRONG_CODES, wrong_codes.rows())),
            Box::new(table_rows(table::KNOWN_STATIONS, known_stations.rows())),
            Box::new(table_rows(table::OUTER_NAMES, outer_names.rows())),
            Box::new(table_rows(table::RENEWING_LOGINS, renewing.rows())),
            Box::new(shared_rows(table::MACHINES, &self.fleet.machines)),
            Box::new(shared_rows(table::MACHINE_TOKENS, &self.fleet.tokens)),
            Box::new(self.cluster_settings_row().into_iter()),
            Box::new(shared_expiring_rows(table::ADVANCE_CODES, advance_codes)),
            Box::new(table_rows(table::ACQUISITIONS, &self.acquisitions.rows)),
            Box::new(shared_rows(table::KEPT_RESTRICTIONS, &self.kept.rows)),
            Box::new(table_rows(table::NOTICES, notices.rows())),
            Box::new(self.isolation_rows()),
            Box::new(self.time_history_row().into_iter()),
            Box::new(self.serial_blocks.iter().map(|(id, (stored_ms, block))| {
                (
                    row_key(table::SERIAL_BLOCKS, &id.0),
                    codec::to_bytes(&(*stored_ms, &**block)),
                )
            })),
        ];
        tables.into_iter().flatten()
    }

    /// Builds the state from these rows, in any order.
    pub fn from_rows<K: AsRef<[u8]>, V: AsRef<[u8]>>(
        rows: impl IntoIterator<Item = (K, V)>,
    ) -> Result<State, DamagedImage> {
        let mut builder = StateBuilder::default();
        for (key, value) in rows {
            builder.row(key.as_ref(), value.as_ref())?;
        }
        builder.finish()
    }

    /// SHA-256 over all rows with their lengths: equal on every node at the same log index.
    pub fn digest(&self) -> [u8; 32] {
        let mut hash = Sha256::new();
        for (key, value) in self.rows() {
            hash.update((key.len() as u64).to_be_bytes());
            hash.update(&key);
            hash.update((value.len() as u64).to_be_bytes());
            hash.update(&value);
        }
        hash.finalize().into()
    }

    /// The rows of the configured objects whose tables have these numbers.
    fn configured_rows(&self, tables: RangeInclusive<u8>) -> impl Iterator<Item = Row> {
        let kinds = tables.filter_map(|table| Some((table, ConfiguredKind::of_table(table)?)));
        kinds.flat_map(|(table, kind)| {
            let records = self.records(kind);
            records.map(move |record| (row_key(table, &record.number()), record.to_bytes()))
        })
    }

    fn isolation_rows(&self) -> impl Iterator<Item = Row> {
        let tables = &*self.isolations;
        table_rows(table::ALLOWANCES, &tables.allowances)
            .chain(table_rows(table::ISOLATION_REPORTS, &tables.reports))
            .chain(table_rows(table::ISOLATION_TIMESTEPS, tables.timesteps.rows()))
            .chain(table_rows(table::WITHDRAWALS, tables.withdrawals.rows()))
    }

    fn time_history_row(&self) -> Option<Row> {
        let is_set = self.time_history != Arc::default();
        is_set.then(|| (vec![table::TIME_HISTORY], codec::to_bytes(&*self.time_history)))
    }

    fn cluster_settings_row(&self) -> Option<Row> {
        let is_set = self.cluster_settings != Arc::default();
        is_set.then(|| (vec![table::CLUSTER_SETTINGS], codec::to_bytes(&*self.cluster_settings)))
    }

    fn appearance_row(&self) -> Option<Row> {
        let is_set = self.appearance.revision > Revision(0);
        is_set.then(|| (vec![table::APPEARANCE], codec::to_bytes(&*self.appearance)))
    }

    fn head_row(&self) -> Row {
        let turns: Box<[u64]> = self.audit.turns().collect();
        let row = HeadRow {
            stamp: self.stamp,
            revision: self.revision,
            policy: self.policy.clone(),
            audit_head: self.audit.head(),
            audit_next_seq: self.audit.next_seq(),
            checkpoint_head: self.audit.checkpoint().head,
            checkpoint_segment: self.audit.checkpoint().segment,
            retention: self.retention,
            default_language: self.default_language.clone(),
            audit_turns: (!turns.is_empty()).then_some(turns),
            restart_turn: self.restart_turn,
        };
        (vec![table::HEAD], codec::to_bytes(&row))
    }
}

fn console_row(settings: &ConsoleSettings) -> Option<Row> {
    (*settings != ConsoleSettings::default()).then(|| (vec![table::CONSOLE], codec::to_bytes(settings)))
}

fn cluster_row(cluster: &Cluster) -> Row {
    (vec![table::CLUSTER], codec::to_bytes(cluster))
}

fn table_rows<'a, K: Key + 'a, V: Encode<()> + 'a>(
    table: u8,
    rows: impl IntoIterator<Item = (&'a K, &'a V)>,
) -> impl Iterator<Item = Row> {
    let row = move |(key, value): (&K, &V)| (row_key(table, key), codec::to_bytes(value));
    rows.into_iter().map(row)
}

fn shared_rows<'a, K: Key + 'a, V: Encode<()> + 'a>(
    table: u8,
    rows: impl IntoIterator<Item = (&'a K, &'a Arc<V>)>,
) -> impl Iterator<Item = Row> {
    table_rows(table, rows.into_iter().map(|(key, value)| (key, &**value)))
}

fn shared_expiring_rows<K: Key + Digits, V: Encode<()>>(
    table: u8,
    rows: &Expiring<K, Arc<V>>,
) -> impl Iterator<Item = Row> {
    rows.rows().iter().map(move |(key, row)| {
        let (value, expires_ms) = (&*row.value, row.expires_ms);
        (
            row_key(table, key),
            codec::to_bytes(&ExpiringValue { expires_ms, value }),
        )
    })
}

fn row_key<K: Key>(table: u8, key: &K) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(33);
    bytes.push(table);
    key.write(&mut bytes);
    bytes
}

/// A row that is ready for [`StateBuilder::add`]. Decoding needs no builder, so several threads can share that work.
#[derive(Debug)]
pub struct DecodedRow(Decoded);

#[derive(Debug)]
enum Decoded {
    User(UserId, Arc<User>),
    Token(TokenId, Arc<Token>),
    /// The builder decodes the smaller tables itself.
    Other(Box<Row>),
}

impl DecodedRow {
    /// Decodes a row.
    ///
    /// # Errors
    /// The row is not one that [`State::rows`] writes.
    pub fn new(key: &[u8], value: &[u8]) -> Result<Self, DamagedImage> {
        Ok(DecodedRow(match key.first() {
            Some(&table::USERS) => {
                let user: User = codec::from_bytes(value)?;
                Decoded::User(user.id, Arc::new(user))
            }
            Some(&table::TOKENS) => {
                let token: Token = codec::from_bytes(value)?;
                Decoded::Token(token.id, Arc::new(token))
            }
            _ => Decoded::Other(Box::new((key.to_vec(), value.to_vec()))),
        }))
    }
}

/// Builds a state from its rows, one at a time and in any order: for readers that can fail between rows.
#[derive(Debug, Default)]
pub struct StateBuilder {
    state: State,
    users: Vec<(UserId, Arc<User>)>,
    tokens: Vec<(TokenId, Arc<Token>)>,
    has_head: bool,
}

impl StateBuilder {
    /// Adds one row.
    ///
    /// # Errors
    /// The row is not one that [`State::rows`] writes.
    pub fn row(&mut self, key: &[u8], value: &[u8]) -> Result<(), DamagedImage> {
        self.add(DecodedRow::new(key, value)?)
    }

    /// Adds a row that was decoded before.
    ///
    /// # Errors
    /// The row is not one that [`State::rows`] writes.
    pub fn add(&mut self, row: DecodedRow) -> Result<(), DamagedImage> {
        match row.0 {
            Decoded::User(id, user) => self.users.push((id, user)),
            Decoded::Token(id, token) => self.tokens.push((id, token)),
            Decoded::Other(row) => self.take_other(&row.0, &row.1)?,
        }
        Ok(())
    }

    fn take_other(&mut self, key: &[u8], value: &[u8]) -> Result<(), DamagedImage> {
        let (table, key) = key.split_first().ok_or(DamagedImage::Key)?;
        let state = &mut self.state;
        match *table {
            table::LEVEL => {
                let level: Level = codec::from_bytes(value)?;
                level.within(Level::CURRENT)?;
                // Not `set_level`, which would migrate the rows that were read before this one.
                state.level = level;
            }
            table::HEAD => self.take_head(codec::from_bytes(value)?),
            table::CLUSTER => state.put_cluster(codec::from_bytes(value)?),
            table::API_TOKENS => state.put_api_token(codec::from_bytes(value)?),
            table::JOIN_TOKENS => state.put_join_token(codec::from_bytes(value)?),
            table::MACHINES => state.put_machine(codec::from_bytes(value)?),
            table::MACHINE_TOKENS => state.put_machine_token(codec::from_bytes(value)?),
            table::NODES => state.put_node(codec::from_bytes(value)?),
            table::VERDICTS => take_expiring_row(&mut state.memory.verdicts, key, value)?,
            table::CONVERSATIONS => take_expiring_row(&mut state.memory.conversations, key, value)?,
            table::DELAYS => take_expiring_row(&mut state.memory.delays, key, value)?,
            table::NAME_DELAYS => take_expiring_row(&mut state.memory.name_delays, key, value)?,
            table::WRONG_CODES => take_expiring_row(&mut state.memory.wrong_codes, key, value)?,
            table::KNOWN_STATIONS => take_expiring_row(&mut state.memory.known_stations, key, value)?,
            table::OUTER_NAMES => take_expiring_row(&mut state.memory.outer_names, key, value)?,
            table::RECENT_PASSWORDS => take_expiring_row(&mut state.memory.recent_passwords, key, value)?,
            table::ANSWERS => take_expiring_row(&mut state.memory.answers, key, value)?,
            table::SENT_CODES => {
                let row: ExpiringValue<SentCode> = codec::from_bytes(value)?;
                let codes = &mut state.memory.sent_codes;
                codes.insert(read_key(key)?, Arc::new(row.value), row.expires_ms);
            }
            table::ADVANCE_CODES => {
                let row: ExpiringValue<SentCode> = codec::from_bytes(value)?;
                let codes = &mut state.memory.advance_codes;
                codes.insert(read_key(key)?, Arc::new(row.value), row.expires_ms);
            }
            table::WAITING_LOGINS => {
                let row: ExpiringValue<WaitingLogin> = codec::from_bytes(value)?;
                state.memory.put_waiting(row.value);
            }
            table::RENEWING_LOGINS => take_expiring_row(&mut state.memory.renewing, key, value)?,
            table::DISPATCHES => take_expiring_row(&mut state.memory.dispatches, key, value)?,
            table::SEND_COUNTS => take_expiring_row(&mut state.memory.send_counts, key, value)?,
            table::TICKETS => take_expiring_row(&mut state.memory.tickets, key, value)?,
            table::RESETS => take_expiring_row(&mut state.memory.resets, key, value)?,
            table::PENDING => state.put_pending(Arc::new(codec::from_bytes(value)?)),
            table::TEXTS => state.put_text(Arc::new(codec::from_bytes(value)?)),
            table::CLUSTER_SETTINGS => state.put_cluster_settings(Arc::new(codec::from_bytes(value)?)),
            table::APPEARANCE => state.put_appearance(Arc::new(codec::from_bytes(value)?)),
            table::DEVICES => state.devices_mut().put(Arc::new(codec::from_bytes(value)?)),
            table::TRUST_OFFERS => take_expiring_row(&mut state.memory.offers, key, value)?,
            table::SESSIONS => take_expiring_row(&mut state.memory.sessions, key, value)?,
            table::SESSION_OFFERS => take_expiring_row(&mut state.memory.session_offers, key, value)?,
            table::SSO_SESSIONS => take_expiring_row(&mut state.memory.sso_sessions, key, value)?,
            table::GRANTS => take_expiring_row(&mut state.memory.grants, key, value)?,
            table::LOGOUTS => take_expiring_row(&mut state.memory.logouts, key, value)?,
            table::DEVICE_REQUESTS => take_expiring_row(&mut state.memory.device_requests, key, value)?,
            table::RISK_HISTORIES => {
                let ExpiringValue { expires_ms, value } = codec::from_bytes(value)?;
                state.memory.risk.put(read_key(key)?, value, expires_ms);
            }
            table::FAILED_NAMES => take_expiring_row(&mut state.memory.risk.failed_names, key, value)?,
            table::CLIENTS_WITHOUT_ADDRESS => take_expiring_row(&mut state.memory.risk.without_address, key, value)?,
            table::RADIUS_SESSIONS => state.accounting_mut().put(read_key(key)?, codec::from_bytes(value)?),
            table::NETWORK_SESSIONS => {
                let ExpiringValue { value, .. } = codec::from_bytes(value)?;
                state.memory.network_sessions.put(read_key(key)?, value);
            }
            table::ACQUISITIONS => state.acquisitions.put(read_key(key)?, codec::from_bytes(value)?),
            table::SERIAL_BLOCKS => {
                let (stored_ms, block) = codec::from_bytes(value)?;
                state.put_serial_block(Arc::new(block), stored_ms);
            }
            table::ALLOWANCES => {
                let allowances = &mut Arc::make_mut(&mut state.isolations).allowances;
                allowances.insert(read_key(key)?, codec::from_bytes(value)?);
            }
            table::ISOLATION_REPORTS => {
                let reports = &mut Arc::make_mut(&mut state.isolations).reports;
                reports.insert(read_key(key)?, codec::from_bytes(value)?);
            }
            table::ISOLATION_TIMESTEPS => {
                take_expiring_row(&mut Arc::make_mut(&mut state.isolations).timesteps, key, value)?
            }
            table::WITHDRAWALS => take_expiring_row(&mut Arc::make_mut(&mut state.isolations).withdrawals, key, value)?,
            table::TIME_HISTORY => state.time_history = Arc::new(codec::from_bytes(value)?),
            table::CONSOLE => state.console = codec::from_bytes(value)?,
            table::KEPT_RESTRICTIONS => state.put_kept_restrictions(Arc::new(codec::from_bytes(value)?)),
            table::NOTICES => take_expiring_row(&mut state.memory.notices, key, value)?,
            table::LOGINS => take_expiring_row(&mut state.memory.logins, key, value)?,
            table::TURNS => take_expiring_row(&mut state.memory.turns, key, value)?,
            table::AUDIT => state.audit.restore_record(read_key(key)?, value.into()),
            table::SEALS => state.audit.restore_seal(read_key(key)?, codec::from_bytes(value)?),
            table::SIGNATURES => state.audit.restore_signature(read_key(key)?, codec::from_bytes(value)?),
            other => state.load(ConfiguredKind::of_table(other).ok_or(DamagedImage::Key)?, value)?,
        }
        Ok(())
    }

    /// The state, after all rows were added.
    ///
    /// # Errors
    /// The head row is missing.
    pub fn finish(mut self) -> Result<State, DamagedImage> {
        self.state.load_users(self.users);
        self.state.load_tokens(self.tokens);
        self.has_head.then_some(self.state).ok_or(DamagedImage::NoHead)
    }

    fn take_head(&mut self, row: HeadRow) {
        let state = &mut self.state;
        state.stamp = row.stamp;
        state.revision = row.revision;
        state.policy = row.policy;
        state.retention = row.retention;
        state.default_language = row.default_language;
        state.restart_turn = row.restart_turn;
        let (segment, head) = (row.checkpoint_segment, row.checkpoint_head);
        let (checkpoint, turns) = (Checkpoint { segment, head }, row.audit_turns.unwrap_or_default());
        state
            .audit
            .restore(row.audit_head, row.audit_next_seq, checkpoint, &turns);
        self.has_head = true;
    }
}

fn take_expiring_row<K, V>(table: &mut Expiring<K, V>, key: &[u8], value: &[u8]) -> Result<(), DamagedImage>
where
    K: Key + Digits,
    V: Clone + for<'b> Decode<'b, ()>,
{
    let key = read_key(key)?;
    let ExpiringValue { expires_ms, value } = codec::from_bytes(value)?;
    table.insert(key, value, expires_ms);
    Ok(())
}

fn read_key<K: Key>(bytes: &[u8]) -> Result<K, DamagedImage> {
    K::read(bytes).ok_or(DamagedImage::Key)
}

/// The key of a table. Its bytes sort as the key does.
trait Key: Ord + Clone {
    fn write(&self, bytes: &mut Vec<u8>);
    fn read(bytes: &[u8]) -> Option<Self>;
}

impl Key for u64 {
    fn write(&self, bytes: &mut Vec<u8>) {
        bytes.extend(self.to_be_bytes());
    }

    fn read(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(u64::from_be_bytes)
    }
}

macro_rules! wrapped_key {
    ($($name:ident),*) => {$(
        impl Key for $name {
            fn write(&self, bytes: &mut Vec<u8>) {
                self.0.write(bytes);
            }

            fn read(bytes: &[u8]) -> Option<Self> {
                Key::read(bytes).map($name)
            }
        }
    )*};
}

wrapped_key!(UserId, TokenId, ApiTokenId, JoinTokenId, NodeId, ClientId);
wrapped_key!(GatewayId, ResetId, PendingId, DeviceId, SessionId, RadiusSessionId);
wrapped_key!(MachineId, MachineTokenId);
wrapped_key!(Fingerprint, ConversationId, LoginDigest, SourceDigest, SendCount);

impl Key for [u8; 16] {
    fn write(&self, bytes: &mut Vec<u8>) {
        bytes.extend(self);
    }

    fn read(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok()
    }
}

impl Key for (Channel, Box<str>) {
    fn write(&self, bytes: &mut Vec<u8>) {
        bytes.push(self.0 as u8);
        bytes.extend(self.1.bytes());
    }

    fn read(bytes: &[u8]) -> Option<Self> {
        let (channel, language) = bytes.split_first()?;
        let channel = Channel::iter().find(|one| *one as u8 == *channel)?;
        Some((channel, std::str::from_utf8(language).ok()?.into()))
    }
}

impl<A: Key, B: Key> Key for (A, B) {
    fn write(&self, bytes: &mut Vec<u8>) {
        self.0.write(bytes);
        self.1.write(bytes);
    }

    /// Such keys, as (user, source) and (records, node), have eight bytes, then the rest.
    fn read(bytes: &[u8]) -> Option<Self> {
        let (first, second) = bytes.split_at_checked(8)?;
        Some((A::read(first)?, B::read(second)?))
    }
}

impl PartialEq for State {
    /// Equal rows, which is all that the answers depend on. For tests and checks: it reads everything.
    fn eq(&self, other: &Self) -> bool {
        self.rows().cmp(other.rows()) == Ordering::Equal
    }
}
