//! Posting lists: for each key, the numbers of the records that have it. There is one immutable file per span of
//! records; adjacent files are merged into one, so that a search opens few files however long the history is.
//!
//! ```text
//! page …                     entries, keys ascending: key u64 | bytes (varint) | postings (varints): first, then steps
//! fence per page             key u64 | first posting u32 | offset u32 | length u32 | crc32 u32 of the page
//! first u64 | records u64 | version u32 | fences u32 | crc32 of fences and the fields before | magic "QPST0001"
//! ```
//!
//! Numbers are big-endian; a posting counts from the span's first record. If a key's postings do not fit into the rest
//! of a page, they continue in the next.
//!
//! Caveat: these files are derived from others and so are written without fsync. Every byte is covered by a checksum;
//! whoever finds a damaged file removes it and builds it again. They prove nothing to an auditor.

mod read;
mod write;

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

pub use self::read::{PostingList, Postings};
pub use self::write::PostingWriter;
use crate::durable;

const MAGIC: &[u8; 8] = b"QPST0001";
const SUFFIX: &str = ".postings";
const FENCE_BYTES: usize = 24;
const FOOTER_BYTES: usize = 36;

/// Adjacent records, by number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span {
    /// Number of the first record.
    pub first: u64,
    /// How many records there are.
    pub records: u64,
}

impl Span {
    /// The number after the last record.
    #[must_use]
    pub fn end(&self) -> u64 {
        self.first.saturating_add(self.records)
    }
}

/// Why postings could not be written or read.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum PostingError {
    /// The file differs from what was written, or has another version. Remove it and build it again.
    #[error("index file {path} is unusable: {what}")]
    Damaged { path: PathBuf, what: &'static str },
    /// A file system error.
    #[error("cannot {action} {path}: {source}{}", durable::advice(.source))]
    Io {
        action: &'static str,
        path: PathBuf,
        #[source]
        source: io::Error,
    },
}

/// The folder of posting lists.
#[derive(Debug, Clone)]
pub struct PostingStore {
    dir: PathBuf,
    version: u32,
}

impl PostingStore {
    /// Opens the folder, creating it if necessary. `version` says how keys are made; files of another version are
    /// unusable.
    ///
    /// # Errors
    /// [`PostingError::Io`].
    pub fn open(dir: &Path, version: u32) -> Result<PostingStore, PostingError> {
        durable::create_dir(dir).map_err(io_at("create", dir))?;
        durable::remove_unfinished(dir).map_err(io_at("clean", dir))?;
        Ok(PostingStore {
            dir: dir.into(),
            version,
        })
    }

    /// The spans that have files, ascending. Their content is not read.
    ///
    /// # Errors
    /// [`PostingError::Io`].
    pub fn list(&self) -> Result<Vec<Span>, PostingError> {
        let mut found = Vec::new();
        for entry in fs::read_dir(&self.dir).map_err(io_at("list", &self.dir))? {
            let name = entry.map_err(io_at("list", &self.dir))?.file_name();
            found.extend(name.to_str().and_then(span_of));
        }
        found.sort_unstable();
        Ok(found)
    }

    /// Starts a file, which appears once it is finished.
    ///
    /// # Errors
    /// [`PostingError::Io`].
    pub fn create(&self, span: Span) -> Result<PostingWriter, PostingError> {
        PostingWriter::create(self.path(span), span, self.version)
    }

    /// Opens a file and checks its directory of pages; pages are checked as they are read.
    ///
    /// # Errors
    /// [`PostingError::Damaged`] or [`PostingError::Io`].
    pub fn read(&self, span: Span) -> Result<Postings, PostingError> {
        Postings::open(self.path(span), span, self.version)
    }

    /// Merges several adjacent files into one; the originals stay. Needs the memory of one page of each.
    ///
    /// # Errors
    /// [`PostingError::Damaged`], which names the damaged part, or [`PostingError::Io`].
    pub fn merge(&self, parts: &[Span]) -> Result<Span, PostingError> {
        let (Some(first), Some(last)) = (parts.first(), parts.last()) else {
            return Ok(Span { first: 0, records: 0 });
        };
        let whole = Span {
            first: first.first,
            records: last.end() - first.first,
        };
        let mut writer = self.create(whole)?;
        let mut sources = Vec::with_capacity(parts.len());
        // The next piece of each part. Pieces with the same key come in the order of their parts.
        let mut heads = BinaryHeap::with_capacity(parts.len());
        let head_of = |part: usize| move |(key, postings): (u64, Vec<u32>)| Reverse((key, part, postings));
        for (part, span) in parts.iter().enumerate() {
            let mut pieces = self.read(*span)?.into_pieces();
            heads.extend(pieces.next().transpose()?.map(head_of(part)));
            sources.push(pieces);
        }
        while let Some(Reverse((key, part, postings))) = heads.pop() {
            let shift = (parts[part].first - whole.first) as u32;
            writer.add(key, postings.into_iter().map(|posting| posting + shift))?;
            heads.extend(sources[part].next().transpose()?.map(head_of(part)));
        }
        writer.finish()?;
        Ok(whole)
    }

    /// Removes a file; does nothing if it does not exist.
    ///
    /// # Errors
    /// [`PostingError::Io`].
    pub fn remove(&self, span: Span) -> Result<(), PostingError> {
        let path = self.path(span);
        match fs::remove_file(&path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(io_at("remove", &path)(error)),
            Ok(()) | Err(_) => Ok(()),
        }
    }

    /// Size of a file in bytes; zero if it does not exist.
    #[must_use]
    pub fn bytes(&self, span: Span) -> u64 {
        fs::metadata(self.path(span)).map_or(0, |file| file.len())
    }

    fn path(&self, span: Span) -> PathBuf {
        self.dir.join(format!("{:020}-{}{SUFFIX}", span.first, span.records))
    }
}

fn span_of(name: &str) -> Option<Span> {
    let (first, records) = name.strip_suffix(SUFFIX)?.split_once('-')?;
    Some(Span {
        first: first.parse().ok()?,
        records: records.parse().ok()?,
    })
}

fn io_at<'a>(action: &'static str, path: &'a Path) -> impl Fn(io::Error) -> PostingError + 'a {
    move |source| PostingError::Io {
        action,
        path: path.into(),
        source,
    }
}
