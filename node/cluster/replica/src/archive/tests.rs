//! Several archives on real files, with peers that answer, lie or stay silent.

use std::fs;
use std::path::PathBuf;

use async_trait::async_trait;
use bytes::Bytes;
use quorate_app::AuditFilter;
use quorate_core::change::SetRetention;
use quorate_core::command::Administer;
use quorate_core::command::{Genesis, PruneAudit, SummarizeRejects};
use quorate_core::{Actor, Change, ClientId, Command, Fingerprint, NodeId, Sealed, Stamp, State, apply};
use quorate_seal::KeyRing;
use quorate_storage::limits::POSTING_PAGE_BYTES;

use super::*;
use crate::limits::SEGMENTS_PER_MERGE;
use crate::peer::SegmentService;
use crate::{ArchiveMaintenance, Published, SegmentPeers, View};

const START_MS: u64 = 1_800_000_000_000;

/// A cluster's state, and the segments that it closed on the way.
struct History {
    state: State,
    segments: Vec<Arc<Segment>>,
}

impl History {
    fn of(segments: u64) -> Self {
        let mut history = Self {
            state: State::new(),
            segments: Vec::new(),
        };
        history.apply(&Command::Genesis(Genesis {
            cluster_id: [1; 16],
            ca_cert: b"certificate"[..].into(),
            ca_key: Sealed::from(b"key".to_vec()),
            node: NodeId(1),
            node_name: "one".into(),
            site: "".into(),
            key_digest: [0; 32],
        }));
        history.fill(segments, |seq| seq % 1_000);
        history
    }

    /// Adds records until there are this many segments. `client` chooses a client for each record number.
    fn fill(&mut self, segments: u64, client: fn(u64) -> u64) {
        while (self.segments.len() as u64) < segments {
            let seq = self.state.audit().next_seq();
            self.apply(&Command::SummarizeRejects(SummarizeRejects {
                request: Fingerprint(u128::from(seq).to_be_bytes()),
                node: NodeId(1),
                client: ClientId(client(seq)),
                source: [192, 0, 2, 1].into(),
                from_ms: 0,
                to_ms: 0,
                rejects: seq,
                refused_place: None,
            }));
        }
    }

    fn apply(&mut self, command: &Command) {
        let ms = START_MS + self.state.audit().next_seq() * 20;
        apply(&mut self.state, Stamp { ms }, &command.to_bytes()).unwrap();
        self.segments.extend(self.state.take_closed_segments());
    }

    fn published(&self) -> Arc<Published> {
        let view = View {
            state: Arc::new(self.state.clone()),
            ..View::empty()
        };
        Arc::new(Published::new(view, Arc::new(KeyRing::empty())))
    }
}

/// One node's files.
struct Node {
    folder: tempfile::TempDir,
    archive: Arc<Archive>,
}

impl Node {
    fn empty() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let archive = open(folder.path());
        Self { folder, archive }
    }

    /// A node with all segments, as if it had been there from the beginning.
    fn with(history: &History) -> Self {
        let node = Self::empty();
        for segment in &history.segments {
            node.archive.write(segment.clone());
        }
        node.archive.flush().unwrap();
        node
    }

    fn restart(&mut self) {
        self.archive.stop();
        self.archive = open(self.folder.path());
    }

    fn file(&self, number: u64) -> PathBuf {
        self.folder.path().join(format!("segments/{number:020}.segment"))
    }

    fn index_files(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.folder.path().join("index")).unwrap();
        let mut files = Vec::from_iter(entries.map(|entry| entry.unwrap().path()));
        files.sort();
        files
    }

    fn flip(&self, file: &PathBuf, at: usize) {
        let mut bytes = fs::read(file).unwrap();
        bytes[at] ^= 1;
        fs::write(file, bytes).unwrap();
    }

    /// Runs the maintenance until there is nothing to do.
    async fn maintain(&self, history: &History, peers: Others) {
        let maintenance = ArchiveMaintenance::new(self.archive.clone(), history.published(), Arc::new(peers));
        while maintenance.step().await {}
    }

    fn standing(&self, history: &History) -> ArchiveStatus {
        self.archive.standing(history.state.audit())
    }
}

fn open(folder: &std::path::Path) -> Arc<Archive> {
    let index = PostingStore::open(&folder.join("index"), quorate_app::INDEX_VERSION).unwrap();
    Archive::start(SegmentStore::open(&folder.join("segments")).unwrap(), index).unwrap()
}

/// Other nodes: their archives, and whether each one lies.
#[derive(Default)]
struct Others(Vec<(Arc<Archive>, bool)>);

impl Others {
    fn honest(node: &Node) -> Self {
        Others(vec![(node.archive.clone(), false)])
    }
}

#[async_trait]
impl SegmentPeers for Others {
    fn others(&self) -> Vec<u64> {
        (0..self.0.len() as u64).collect()
    }

    async fn ask(&self, node: u64, question: Bytes) -> Option<Bytes> {
        let (archive, lies) = &self.0[node as usize];
        let answer = SegmentService::new(archive.clone()).answer(&question).await;
        if !lies || answer.is_empty() {
            return Some(answer);
        }
        let mut altered = answer.to_vec();
        let last = altered.len() - 1;
        altered[last] ^= 1;
        Some(altered.into())
    }
}

fn search(archive: &Archive, range: Range<u64>, client: u64) -> io::Result<Vec<u64>> {
    let filter = AuditFilter {
        client: Some(ClientId(client)),
        ..AuditFilter::default()
    };
    let mut found = Vec::new();
    archive.search(range, &filter.keys()[0], Order::OldestFirst, &mut |seq| {
        found.push(seq);
        true
    })?;
    Ok(found)
}

#[tokio::test]
async fn a_node_that_joins_fetches_segments_by_hash_and_believes_no_other_bytes() {
    let history = History::of(3);
    let (old, liar, new) = (Node::with(&history), Node::with(&history), Node::empty());
    let peers = Others(vec![(liar.archive.clone(), true), (Node::empty().archive, false)]);
    new.maintain(&history, peers).await;
    assert_eq!(
        new.standing(&history).missing,
        3,
        "nothing with a wrong hash was stored"
    );
    assert!(!new.file(0).exists());

    let peers = Others(vec![(liar.archive.clone(), true), (old.archive.clone(), false)]);
    new.maintain(&history, peers).await;
    let standing = new.standing(&history);
    assert_eq!((standing.missing, standing.checked, standing.indexed), (0, 3, 3));
    for number in 0..3 {
        assert_eq!(fs::read(new.file(number)).unwrap(), fs::read(old.file(number)).unwrap());
        assert_eq!(new.archive.segment(number).unwrap(), history.segments[number as usize]);
    }
    let record = new.archive.record(RECORDS_PER_SEGMENT + 77).unwrap();
    assert_eq!(record.seq, RECORDS_PER_SEGMENT + 77);
}

#[tokio::test]
async fn a_peer_gives_a_segment_for_its_hash_only() {
    let history = History::of(1);
    let node = Node::with(&history);
    let head = history.segments[0].head();
    assert!(node.archive.bytes(0, head).is_ok());
    assert!(node.archive.bytes(0, [0; 32]).is_err());
    assert!(node.archive.bytes(1, head).is_err());
}

#[tokio::test]
async fn whoever_reads_damage_gets_an_error_and_the_segment_is_fetched_again() {
    let history = History::of(2);
    let (whole, node) = (Node::with(&history), Node::with(&history));
    node.maintain(&history, Others::default()).await;
    let length = fs::read(node.file(1)).unwrap().len();
    let slot = 28 + 76 + 8 * 500 + 4;
    // The last record, then the slot of another; and later the whole file.
    for (at, seq) in [
        (length - 1, 2 * RECORDS_PER_SEGMENT - 1),
        (slot, RECORDS_PER_SEGMENT + 500),
    ] {
        node.flip(&node.file(1), at);
        assert!(node.archive.record(seq).is_err());
        assert_eq!(node.standing(&history).missing, 1);
        node.maintain(&history, Others::honest(&whole)).await;
        assert_eq!(node.archive.record(seq).unwrap().seq, seq);
    }
    fs::remove_file(node.file(0)).unwrap();
    assert!(node.archive.segment(0).is_err());
    node.maintain(&history, Others::honest(&whole)).await;
    assert_eq!(node.standing(&history).missing, 0);
    assert_eq!(node.archive.segment(0).unwrap(), history.segments[0]);
}

#[test]
fn damage_and_forgery_are_found_in_segments_that_this_process_has_written() {
    let history = History::of(2);
    let mut another = History::of(0);
    another.fill(1, |_| 666);
    let node = Node::with(&history);
    node.flip(&node.file(1), fs::read(node.file(1)).unwrap().len() - 1);
    assert!(node.archive.segment(1).is_err());
    fs::copy(Node::with(&another).file(0), node.file(0)).unwrap();
    node.archive.check_all_again();
    assert!(node.archive.check_next(history.state.audit()).is_err());
    assert_eq!(node.archive.missing(history.state.audit()), [1, 0]);
}

#[tokio::test]
async fn damage_and_forgery_that_nobody_reads_are_found_after_a_start() {
    let history = History::of(2);
    let mut another = History::of(0);
    another.fill(1, |_| 666);
    let (whole, mut node) = (Node::with(&history), Node::with(&history));
    // An intact file of another history, with a correct checksum; and a flipped bit.
    fs::copy(Node::with(&another).file(0), node.file(0)).unwrap();
    node.flip(&node.file(1), 40_000);
    node.restart();
    node.maintain(&history, Others::default()).await;
    assert_eq!(node.standing(&history).missing, 2);
    node.maintain(&history, Others::honest(&whole)).await;
    assert_eq!(node.standing(&history).missing, 0);
    for number in 0..2 {
        assert_eq!(node.archive.segment(number).unwrap(), history.segments[number as usize]);
    }
    assert!(
        node.file(0).with_extension("segment.rejected").exists(),
        "a forgery is kept as evidence"
    );
}

#[tokio::test]
async fn the_index_is_merged_survives_a_start_and_is_made_again_when_it_is_damaged() {
    let segments = 2 * SEGMENTS_PER_MERGE + 1;
    let history = History::of(segments);
    let mut node = Node::with(&history);
    assert!(search(&node.archive, 0..10, 5).is_err(), "nothing is indexed yet");
    let finds = |node: &Node| {
        for span in node.archive.indexed() {
            // Record 0 is the founding; every other one belongs to the client of its number.
            let expected: Vec<u64> = span.clone().filter(|seq| seq % 1_000 == 5).collect();
            assert_eq!(search(&node.archive, span, 5).unwrap(), expected);
        }
    };
    node.maintain(&history, Others::default()).await;
    assert_eq!(node.standing(&history).indexed, segments);
    assert_eq!(node.index_files().len(), 3, "two merged files, and a single one");
    finds(&node);

    node.restart();
    assert_eq!(
        node.standing(&history).indexed,
        segments,
        "it is not rebuilt at every start"
    );
    finds(&node);

    let first = node.index_files()[0].clone();
    let length = fs::read(&first).unwrap().len();
    for is_in_footer in [true, false] {
        if is_in_footer {
            node.flip(&first, length - 1);
            node.restart();
        } else {
            // Which pages a search needs is up to the hash.
            let pages = (0..length - POSTING_PAGE_BYTES).step_by(POSTING_PAGE_BYTES / 2);
            pages.for_each(|at| node.flip(&first, at));
            let failed = (0..1_000).any(|client| search(&node.archive, 0..RECORDS_PER_SEGMENT, client).is_err());
            assert!(failed, "a damaged page is noticed when it is needed");
        }
        assert_eq!(node.standing(&history).indexed, segments - SEGMENTS_PER_MERGE);
        node.maintain(&history, Others::default()).await;
        assert_eq!(node.standing(&history).indexed, segments);
        finds(&node);
    }
    // An index of another version is rebuilt completely.
    node.archive.stop();
    let index = PostingStore::open(&node.folder.path().join("index"), 77).unwrap();
    let segments = SegmentStore::open(&node.folder.path().join("segments")).unwrap();
    node.archive = Archive::start(segments, index).unwrap();
    assert_eq!(node.standing(&history).indexed, 0);
}

#[tokio::test]
async fn what_a_rule_gives_up_is_removed_from_disk() {
    let mut history = History::of(3);
    let node = Node::with(&history);
    node.maintain(&history, Others::default()).await;
    let day_ms = 86_400_000;
    history.apply(&Command::Administer(Administer {
        request: Fingerprint([8; 16]),
        actor: Actor::Root { uid: 0 },
        node: NodeId(1),
        changes: vec![Change::SetRetention(SetRetention {
            expected: None,
            max_age_ms: Some(day_ms),
            max_bytes: None,
        })],
    }));
    let later = Stamp {
        ms: START_MS + 2 * RECORDS_PER_SEGMENT * 20 + day_ms,
    };
    let prune = Command::PruneAudit(PruneAudit {
        node: NodeId(1),
        first_segment: 2,
    });
    apply(&mut history.state, later, &prune.to_bytes()).unwrap();
    assert_eq!(history.state.audit().checkpoint().segment, 2);
    node.maintain(&history, Others::default()).await;
    assert!(!node.file(0).exists() && !node.file(1).exists() && node.file(2).exists());
    let standing = node.standing(&history);
    assert_eq!((standing.segments, standing.missing, standing.indexed), (1, 0, 1));
    // A merged file is removed once none of its records is kept.
    let indexed = node.archive.indexed();
    assert!(indexed.iter().all(|span| span.end > 2 * RECORDS_PER_SEGMENT));
    let head = history.segments[0].head();
    assert!(
        node.archive.bytes(0, head).is_err(),
        "segments that are no longer kept are not sent"
    );
}

#[test]
fn histories_contradict_only_if_neither_continues_the_other() {
    use quorate_raft::History as _;

    let at = |index, history: &History, node: &Node| {
        let published = history.published();
        published.change_copy(|view| {
            view.applied = Some(quorate_storage::LogId {
                term: 1,
                node: 1,
                index,
            })
        });
        let archive = node.archive.clone();
        crate::history::AuditHistory { published, archive }
    };
    let (start, long, mut other) = (History::of(0), History::of(2), History::of(0));
    other.fill(1, |_| 7);
    let (node, empty) = (Node::with(&long), Node::empty());
    let sender = at(50, &long, &node);
    assert!(!sender.contradicts(&at(1, &start, &empty).mark()));
    assert!(!sender.contradicts(&at(9, &History::of(1), &empty).mark()));
    assert!(!sender.contradicts(&sender.mark()));
    let foreign = at(9, &other, &empty).mark();
    assert!(sender.contradicts(&foreign));
    assert!(
        !at(50, &long, &empty).contradicts(&foreign),
        "unknown without the segment"
    );
    // Fewer records are a contradiction only after at least as many entries.
    assert!(at(50, &start, &empty).contradicts(&sender.mark()));
    assert!(!at(49, &start, &empty).contradicts(&sender.mark()));
}
