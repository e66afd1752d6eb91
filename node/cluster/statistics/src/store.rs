//! The store: counts by hour and last uses in one sled tree.
//!
//! ```text
//! 0                  head: format, position in the audit, digest of all other rows
//! 1 hour u64         counts of this hour, by client and ending
//! 2 row u64          last uses of tokens, those whose IDs end in the same bits in one row
//! 3 to 6, row u64    last uses of clients, applications, rules and directories
//! 7 row u64          the month in which each user was last counted as active
//! 8 month u64        active users of this month
//! 9 row u64          last accepted logins of users
//! ```
//!
//! Numbers in keys are big-endian; rows are CBOR. Large rows and few of them, because sled needs more memory for a row
//! than for its bytes. A new table takes the next number and needs no new format.
//!
//! One batch writes the counts by hour together with the position up to which they reach, so a crash counts nothing
//! twice and leaves nothing out. Last uses and active users go ahead in batches of their own, because adding them again
//! changes nothing. sled recovers whole batches after a crash, but guarantees little after a power loss. So the head
//! has a digest over all other rows, and [`Store::verify`] shows whether they belong together.
//!
//! Writing a row costs sled more than a login costs the node. So the newest counts wait in memory, where readers see
//! them too, and many logins share each row that is written. What a crash takes of them is counted again.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use minicbor::{Decode, Encode};
use sha2::{Digest, Sha256};

use crate::active::{Counted, Groups, Seen, Totals, month_of};
use crate::limits::{
    BATCH_ROWS, CACHE_BYTES, FLUSH_MS, HOURS_BYTES, HOURS_DROPPED, HOURS_KEPT, PRUNE_EVERY_MS, UNWRITTEN_USES, USE_ROWS,
};
use crate::tally::{HOUR_MS, Hour, Tally, Uses, add_hour};

/// Raise this when stored rows change their meaning: a store of another format is made again.
const FORMAT: u32 = 2;

/// Room for a row of last uses with 400,000 tokens.
const USUAL_ROW_BYTES: usize = 512;

const HEAD: &[u8] = &[0];

/// The first byte of a row's key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Table {
    Hours = 1,
    Tokens = 2,
    Clients = 3,
    Applications = 4,
    Rules = 5,
    Directories = 6,
    Users = 7,
    Months = 8,
    Logins = 9,
}

/// The tables whose rows are [`Uses`].
const LAST_USES: [Table; 6] = [
    Table::Tokens,
    Table::Clients,
    Table::Applications,
    Table::Rules,
    Table::Directories,
    Table::Logins,
];

/// Why a store cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum Unusable {
    #[error("{0}")]
    Sled(#[from] sled::Error),
    #[error("a row cannot be read: {0}")]
    Row(#[from] minicbor::decode::Error),
    #[error("an audit record cannot be read: {0}")]
    Record(#[from] quorate_core::Undecodable),
    #[error("{0}")]
    Io(#[from] std::io::Error),
    #[error("its rows are inconsistent")]
    Digest,
    #[error("it has format {0}, and this version uses format {FORMAT}")]
    Format(u32),
    #[error("it counts {counted} audit records, but there are only {records}")]
    Ahead { counted: u64, records: u64 },
    #[error("it is damaged: {0}")]
    Damaged(String),
}

impl Unusable {
    pub(crate) fn panicked() -> Self {
        Unusable::Damaged("sled panicked".to_owned())
    }

    /// Whether the files may be sound, and only the system failed: a full disk, for example.
    pub fn is_passing(&self) -> bool {
        matches!(self, Unusable::Io(_) | Unusable::Sled(sled::Error::Io(_)))
    }
}

/// The row that says what all others are.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
struct Head {
    #[n(0)]
    format: u32,
    /// See [`Reached`].
    #[n(1)]
    next_seq: u64,
    #[n(2)]
    complete_from_ms: u64,
    /// Size of all rows of hours.
    #[n(3)]
    hours_bytes: u64,
    /// The digests of all other rows, combined by XOR.
    #[n(4)]
    digest: u64,
    /// Active users before this time are incomplete. Release 0.2 does not count them, and leaves this out.
    #[n(5)]
    users_from_ms: Option<u64>,
    /// Users' last logins before this time are missing. Release 0.3 does not note them, and leaves this out.
    #[n(6)]
    logins_from_ms: Option<u64>,
}

/// How much of the audit is counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Reached {
    /// The first audit record that is not counted.
    pub next_seq: u64,
    /// Counts before this time are incomplete, in ms since 1970.
    pub complete_from_ms: u64,
    /// The same for the last logins of users.
    pub logins_from_ms: u64,
}

/// An open store. Only one process can have it open.
pub struct Store {
    rows: sled::Db,
    head: Head,
    /// The records after those of the head. Each of its hours has a row.
    unwritten: Tally,
    deletion_time_ms: u64,
    /// When last uses and active users were last pruned, or 0 if not since the store was opened.
    pruned_ms: u64,
}

impl Store {
    /// Opens the store in this directory, or creates an empty one.
    ///
    /// Caveat: sled may panic if its files are damaged; see [`crate::examine`].
    pub fn open(dir: &Path) -> Result<Store, Unusable> {
        let rows = open_rows(dir)?;
        let head = match rows.get(HEAD)? {
            Some(bytes) => read_head(&bytes)?,
            None => Head {
                format: FORMAT,
                next_seq: 0,
                complete_from_ms: 0,
                hours_bytes: 0,
                digest: 0,
                users_from_ms: Some(0),
                logins_from_ms: Some(0),
            },
        };
        let unwritten = Tally::starting_at(head.next_seq);
        Ok(Store {
            rows,
            head,
            unwritten,
            deletion_time_ms: 0,
            pruned_ms: 0,
        })
    }

    /// Reads every row and compares them with the digest.
    pub fn verify(&self) -> Result<(), Unusable> {
        let mut found = 0;
        for row in self.rows.range([Table::Hours as u8]..) {
            let (key, bytes) = row?;
            found ^= digest(&key, &bytes);
        }
        match found == self.head.digest {
            true => Ok(()),
            false => Err(Unusable::Digest),
        }
    }

    pub fn reached(&self) -> Reached {
        let logins_from_ms = self.head.logins_from_ms.unwrap_or(self.unwritten.first_ms);
        Reached {
            next_seq: self.unwritten.seqs.end,
            complete_from_ms: self.head.complete_from_ms,
            logins_from_ms: logins_from_ms.max(self.head.complete_from_ms),
        }
    }

    /// The counts of these hours, the oldest first.
    pub fn hours(&self, hours: Range<u64>) -> impl Iterator<Item = Result<(u64, Hour), Unusable>> {
        let rows = self
            .rows
            .range(key(Table::Hours, hours.start)..key(Table::Hours, hours.end));
        rows.map(|row| {
            let (key, bytes) = row?;
            let (hour, mut counts) = (number_of(&key), minicbor::decode(&bytes)?);
            add_hour(
                &mut counts,
                self.unwritten.hours.get(&hour).cloned().unwrap_or_default(),
            );
            Ok((hour, counts))
        })
    }

    /// When this token or object was last used, in ms since 1970.
    pub fn used_ms(&self, table: Table, id: u64) -> Result<Option<u64>, Unusable> {
        if let Some(at_ms) = self.unwritten.uses.get(&table).and_then(|uses| uses.get(&id)) {
            return Ok(Some(*at_ms));
        }
        let Some(bytes) = self.rows.get(key(table, id % USE_ROWS))? else {
            return Ok(None);
        };
        for last_use in minicbor::Decoder::new(&bytes).map_iter::<u64, u64>()? {
            let (used, at_ms) = last_use?;
            if used == id {
                return Ok(Some(at_ms));
            }
        }
        Ok(None)
    }

    /// All tokens or objects with their last uses, in the order of their IDs.
    pub fn uses(&self, table: Table) -> Result<Vec<(u64, u64)>, Unusable> {
        let unwritten = self.unwritten.uses.get(&table).into_iter().flatten();
        let mut uses = Vec::from_iter(unwritten.map(|(id, at_ms)| (*id, *at_ms)));
        for row in self.rows.scan_prefix([table as u8]) {
            for last_use in minicbor::Decoder::new(&row?.1).map_iter::<u64, u64>()? {
                uses.push(last_use?);
            }
        }
        // Stable, so that of two uses the unwritten one stays.
        uses.sort_by_key(|(id, _)| *id);
        uses.dedup_by_key(|(id, _)| *id);
        Ok(uses)
    }

    /// Sets the latest time by which age is measured, because a record's own time may be wrong. Until this is called,
    /// nothing is dropped for its age.
    pub fn set_deletion_time(&mut self, at_ms: u64) {
        self.deletion_time_ms = at_ms;
    }

    /// Adds what the next audit records add up to. They are written at once if they begin an hour or follow a gap.
    pub fn add(&mut self, tally: Tally) -> Result<(), Unusable> {
        let mut is_due = tally.seqs.start > self.unwritten.seqs.end;
        if is_due {
            self.write()?;
        }
        for hour in tally.hours.keys() {
            is_due |= !self.rows.contains_key(key(Table::Hours, *hour))?;
        }
        self.unwritten.append(tally);
        match is_due || self.unwritten.size() >= UNWRITTEN_USES {
            true => self.write(),
            false => Ok(()),
        }
    }

    /// Writes what waits in memory.
    pub fn write(&mut self) -> Result<(), Unusable> {
        if self.unwritten.seqs.is_empty() {
            return Ok(());
        }
        // If this fails, the records count as not counted.
        let mut tally = std::mem::replace(&mut self.unwritten, Tally::starting_at(self.head.next_seq));
        // Not later than the records: a rebuild still needs the users of the month that it is counting.
        self.prune(tally.first_ms.min(self.deletion_time_ms))?;
        self.write_ahead(&mut tally)?;
        self.apply(|change| change.advance(tally))?;
        self.unwritten = Tally::starting_at(self.head.next_seq);
        Ok(())
    }

    /// Drops last uses and active users that are too old. It reads all their rows, because no login may ever change
    /// the row of a deleted user again.
    fn prune(&mut self, now_ms: u64) -> Result<(), Unusable> {
        if now_ms.abs_diff(self.pruned_ms) < PRUNE_EVERY_MS {
            return Ok(());
        }
        let oldest_ms = (now_ms / HOUR_MS + 1).saturating_sub(HOURS_KEPT) * HOUR_MS;
        for table in LAST_USES {
            self.retain(table, |last_ms: &u64| *last_ms >= oldest_ms)?;
        }
        let oldest_month = month_of(oldest_ms);
        self.retain(Table::Users, |user: &Counted| user.month >= oldest_month)?;
        self.pruned_ms = now_ms;
        Ok(())
    }

    /// Removes the other values from a table of values by ID, and the rows that become empty.
    fn retain<Value>(&mut self, table: Table, keep: impl Fn(&Value) -> bool) -> Result<(), Unusable>
    where
        Value: Encode<()> + for<'b> Decode<'b, ()>,
    {
        for first in (0..USE_ROWS).step_by(BATCH_ROWS) {
            let rows = self
                .rows
                .range(key(table, first)..key(table, first + BATCH_ROWS as u64));
            let mut changed = Vec::new();
            for row in rows {
                let (key, bytes) = row?;
                let mut values: BTreeMap<u64, Value> = minicbor::decode(&bytes)?;
                if !values.values().all(&keep) {
                    values.retain(|_, value| keep(value));
                    changed.push((key, bytes, (!values.is_empty()).then(|| encode(&values))));
                }
            }
            if !changed.is_empty() {
                self.apply(|change| {
                    for (key, bytes, new) in changed {
                        change.replace(&key, Some(&bytes), new);
                    }
                    Ok(())
                })?;
            }
        }
        Ok(())
    }

    /// Takes what can be added twice without harm out of the tally, and writes it in small batches.
    pub(crate) fn write_ahead(&mut self, tally: &mut Tally) -> Result<(), Unusable> {
        for (table, uses) in std::mem::take(&mut tally.uses) {
            for rows in by_row(uses).chunks(BATCH_ROWS) {
                self.apply(|change| change.note_uses(table, rows))?;
            }
        }
        // Only a user's latest month is stored, so the logins of an earlier month would count again.
        if tally.users.len() == 1 {
            for rows in users_by_row(&std::mem::take(&mut tally.users)).chunks(BATCH_ROWS) {
                self.apply(|change| change.count_users(rows).map(drop))?;
            }
        }
        Ok(())
    }

    /// Writes one batch.
    fn apply(&mut self, prepare: impl FnOnce(&mut Change<'_>) -> Result<(), Unusable>) -> Result<(), Unusable> {
        let mut change = Change::of(self);
        prepare(&mut change)?;
        let (batch, head) = change.finish();
        self.rows.apply_batch(batch)?;
        self.head = head;
        Ok(())
    }

    /// The active users of each month, and the time from which they are complete.
    pub fn months(&self) -> Result<(BTreeMap<u64, Totals>, u64), Unusable> {
        // The change is not applied: it only adds the users that wait in memory.
        let months = Change::of(self).count_users(&users_by_row(&self.unwritten.users))?;
        Ok((months, self.head.users_from_ms.unwrap_or(self.unwritten.first_ms)))
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        // Otherwise they are counted again. sled may panic when it is dropped next, and a panic during the unwinding of
        // another one would abort the process.
        let _ = catch_unwind(AssertUnwindSafe(|| self.write()));
    }
}

/// One batch that is being prepared: rows, and the head that goes with them. No row may be changed twice in it.
struct Change<'a> {
    rows: &'a sled::Db,
    batch: sled::Batch,
    head: Head,
    deletion_time_ms: u64,
}

impl<'a> Change<'a> {
    fn of(store: &'a Store) -> Self {
        Change {
            rows: &store.rows,
            batch: sled::Batch::default(),
            head: store.head.clone(),
            deletion_time_ms: store.deletion_time_ms,
        }
    }

    fn update<Row>(&mut self, table: Table, number: u64, change: impl FnOnce(&mut Row)) -> Result<(), Unusable>
    where
        Row: Default + Encode<()> + for<'b> Decode<'b, ()>,
    {
        let key = key(table, number);
        let former = self.rows.get(key)?;
        let mut row = match &former {
            Some(bytes) => minicbor::decode(bytes)?,
            None => Row::default(),
        };
        change(&mut row);
        let new = encode(&row);
        if former.as_deref() != Some(&new) {
            self.replace(&key, former.as_deref(), Some(new));
        }
        Ok(())
    }

    /// Adds the rest of a tally, and moves the position to its end.
    fn advance(&mut self, mut tally: Tally) -> Result<(), Unusable> {
        if tally.seqs.start > self.head.next_seq {
            // The records in between were deleted before they could be counted.
            self.head.complete_from_ms = tally.first_ms;
            self.head.users_from_ms = None;
        }
        self.head.users_from_ms.get_or_insert(tally.first_ms);
        self.head.logins_from_ms.get_or_insert(tally.first_ms);
        self.count_users(&users_by_row(&tally.users))?;
        self.head.next_seq = tally.seqs.end;
        self.drop_old(&mut tally.hours)?;
        for (hour, counts) in tally.hours {
            self.update(Table::Hours, hour, |stored| add_hour(stored, counts))?;
        }
        Ok(())
    }

    fn note_uses(&mut self, table: Table, rows: &[RowValues<u64>]) -> Result<(), Unusable> {
        for (row, uses) in rows {
            self.update(table, *row, |stored: &mut Uses| stored.extend(uses.iter().copied()))?;
        }
        Ok(())
    }

    /// Counts the users who are new in their month. Returns the totals of all months.
    fn count_users(&mut self, rows: &[RowValues<(u64, Groups)>]) -> Result<BTreeMap<u64, Totals>, Unusable> {
        let mut months = BTreeMap::<u64, Totals>::new();
        for row in self.rows.scan_prefix([Table::Months as u8]) {
            let (key, bytes) = row?;
            months.insert(number_of(&key), minicbor::decode(&bytes)?);
        }
        for (row, logins) in rows {
            self.update(Table::Users, *row, |users: &mut BTreeMap<u64, Counted>| {
                for &(user, (month, groups)) in logins {
                    let totals = months.entry(month).or_default();
                    users.entry(user).or_default().add(month, groups, totals);
                }
            })?;
        }
        for (month, totals) in &months {
            self.update(Table::Months, *month, |stored: &mut Totals| stored.clone_from(totals))?;
        }
        Ok(months)
    }

    /// Drops hours that are too old, and the oldest ones while the store is too large. Those in `new` are not stored
    /// yet; only they may be changed later in this batch.
    fn drop_old(&mut self, new: &mut BTreeMap<u64, Hour>) -> Result<(), Unusable> {
        let Some((newest, _)) = new.last_key_value() else {
            return Ok(());
        };
        let oldest = ((self.deletion_time_ms / HOUR_MS).min(*newest) + 1).saturating_sub(HOURS_KEPT);
        let kept = new.split_off(&oldest);
        if let Some((dropped, _)) = std::mem::replace(new, kept).last_key_value() {
            self.complete_from(dropped + 1);
        }
        let first_new = new.first_key_value().map_or(oldest, |(hour, _)| *hour);
        let stored = self.rows.range(key(Table::Hours, 0)..key(Table::Hours, first_new));
        for row in stored.take(HOURS_DROPPED) {
            let (key, bytes) = row?;
            let hour = number_of(&key);
            if hour >= oldest && self.head.hours_bytes <= HOURS_BYTES {
                break;
            }
            self.replace(&key, Some(&bytes), None);
            self.complete_from(hour + 1);
        }
        Ok(())
    }

    fn complete_from(&mut self, hour: u64) {
        self.head.complete_from_ms = self.head.complete_from_ms.max(hour * HOUR_MS);
    }

    fn replace(&mut self, key: &[u8], former: Option<&[u8]>, new: Option<Vec<u8>>) {
        let size = |bytes: &[u8]| match key[0] == Table::Hours as u8 {
            true => bytes.len() as u64,
            false => 0,
        };
        if let Some(former) = former {
            self.head.digest ^= digest(key, former);
            self.head.hours_bytes -= size(former);
        }
        match new {
            Some(new) => {
                self.head.digest ^= digest(key, &new);
                self.head.hours_bytes += size(&new);
                self.batch.insert(key, new);
            }
            None => self.batch.remove(key),
        }
    }

    /// The batch with the head that describes the store after it.
    fn finish(mut self) -> (sled::Batch, Head) {
        self.batch.insert(HEAD, encode(&self.head));
        (self.batch, self.head)
    }
}

/// Has sled allocate the 20 MB of tables for its metrics, which are turned off. They cost nothing while their pages
/// stay untouched, but mimalloc clears them unless they lie in memory that was never used. A new thread gets such
/// memory, as long as the process has freed little, so call this first.
pub fn allocate_unused_tables() {
    // Without metrics, this prints nothing. It is the only way to reach the tables without opening a store.
    let allocate = || drop(sled::Config::new().print_profile_on_drop(true));
    // Without a thread, the first store allocates them.
    if let Ok(thread) = std::thread::Builder::new().spawn(allocate) {
        let _ = thread.join();
    }
}

/// Waits for the former user of the files: sled's threads keep their lock for a moment after a database is dropped.
pub(crate) fn open_rows(dir: &Path) -> Result<sled::Db, Unusable> {
    if let Ok(file) = File::open(dir.join("db")) {
        file.lock()?;
        remove_unfinished_snapshots(dir)?;
        file.unlock()?;
    }
    let config = sled::Config::new().path(dir).cache_capacity(CACHE_BYTES);
    Ok(config.flush_every_ms(Some(FLUSH_MS)).open()?)
}

/// sled writes a snapshot whenever it opens a store. If the process ends meanwhile, sled 0.34 takes the unfinished file
/// for the newest snapshot, and calls the store corrupt.
fn remove_unfinished_snapshots(dir: &Path) -> std::io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "generating") {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

/// The number of a row, and new values for some of its IDs.
type RowValues<T> = (u64, Vec<(u64, T)>);

/// Each value is a month and the user's groups in it.
fn users_by_row(seen: &Seen) -> Vec<RowValues<(u64, Groups)>> {
    let months = seen.iter();
    by_row(months.flat_map(|(month, users)| users.iter().map(|(user, groups)| (*user, (*month, *groups)))))
}

/// Groups values by the row that their IDs belong to.
fn by_row<T>(values: impl IntoIterator<Item = (u64, T)>) -> Vec<RowValues<T>> {
    let mut rows: BTreeMap<u64, Vec<_>> = BTreeMap::new();
    for (id, value) in values {
        rows.entry(id % USE_ROWS).or_default().push((id, value));
    }
    Vec::from_iter(rows)
}

fn read_head(bytes: &[u8]) -> Result<Head, Unusable> {
    let head: Head = minicbor::decode(bytes)?;
    match head.format == FORMAT {
        true => Ok(head),
        false => Err(Unusable::Format(head.format)),
    }
}

fn key(table: Table, number: u64) -> [u8; 9] {
    let mut key = [table as u8; 9];
    key[1..].copy_from_slice(&number.to_be_bytes());
    key
}

fn number_of(key: &[u8]) -> u64 {
    key[1..].iter().fold(0, |number, byte| number << 8 | u64::from(*byte))
}

fn encode(row: &impl Encode<()>) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(USUAL_ROW_BYTES);
    minicbor::encode(row, &mut bytes).expect("invariant: writing to memory does not fail");
    bytes
}

/// Part of a SHA-256: with a plain checksum, the changes of two rows could cancel each other out.
fn digest(key: &[u8], bytes: &[u8]) -> u64 {
    let digest = Sha256::new().chain_update(key).chain_update(bytes).finalize();
    number_of(&digest[..9])
}
