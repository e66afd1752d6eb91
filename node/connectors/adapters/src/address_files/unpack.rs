//! Unpacks gzip (RFC 1952), and the tar archives in which MaxMind publishes a database together with its licence.

use std::ops::Range;

use miniz_oxide::inflate::stream::{InflateState, inflate};
use miniz_oxide::{DataFormat, MZFlush, MZStatus};
use quorate_message::{Message, msg};

const GZIP: &[u8] = b"\x1f\x8b\x08";
/// ZIP, old Excel workbooks, xz, bzip2, Zstandard and 7-Zip.
const UNSUPPORTED: [&[u8]; 6] = [
    b"PK\x03\x04",
    b"\xd0\xcf\x11\xe0",
    b"\xfd7zXZ",
    b"BZh",
    b"\x28\xb5\x2f\xfd",
    b"7z\xbc\xaf",
];
const TAR_BLOCK: usize = 512;

pub(super) fn unpack(mut content: Vec<u8>, most_bytes: usize) -> Result<Vec<u8>, Message> {
    if content.starts_with(GZIP) {
        content = gunzip(&content, most_bytes)?;
    }
    if matches!(content.get(257..265), Some(b"ustar\x0000" | b"ustar  \0")) {
        let database = only_database(&content).ok_or_else(msg::address_data_is_archive)?;
        content.truncate(database.end);
        content.drain(..database.start);
    }
    match UNSUPPORTED.iter().any(|magic| content.starts_with(magic)) {
        true => Err(msg::address_data_is_archive()),
        false => Ok(content),
    }
}

/// A file can have several members, whose contents are joined.
fn gunzip(mut packed: &[u8], most_bytes: usize) -> Result<Vec<u8>, Message> {
    let (mut content, mut buffer) = (Vec::new(), vec![0; 1 << 16]);
    while !packed.is_empty() {
        packed = after_header(packed).ok_or_else(msg::address_data_damaged)?;
        let (mut state, start) = (InflateState::new_boxed(DataFormat::Raw), content.len());
        loop {
            let step = inflate(&mut state, packed, &mut buffer, MZFlush::None);
            packed = &packed[step.bytes_consumed..];
            if content.len() + step.bytes_written > most_bytes {
                return Err(msg::address_data_too_large(most_bytes >> 20));
            }
            content.extend_from_slice(&buffer[..step.bytes_written]);
            if step.status.map_err(|_| msg::address_data_damaged())? == MZStatus::StreamEnd {
                break;
            }
        }
        let member = &content[start..];
        let trailer = [crc32fast::hash(member), member.len() as u32].map(u32::to_le_bytes);
        packed = (packed.strip_prefix(trailer.as_flattened())).ok_or_else(msg::address_data_damaged)?;
    }
    Ok(content)
}

fn after_header(member: &[u8]) -> Option<&[u8]> {
    let ([flags, ..], mut rest) = member.strip_prefix(GZIP)?.split_first_chunk::<7>()?;
    let [has_checksum, has_extra, has_name, has_comment] = [2, 4, 8, 16].map(|bit| flags & bit != 0);
    if has_extra {
        let (length, extra) = rest.split_first_chunk()?;
        rest = extra.get(usize::from(u16::from_le_bytes(*length))..)?;
    }
    for _ in 0..u8::from(has_name) + u8::from(has_comment) {
        rest = rest.splitn(2, |byte| *byte == 0).nth(1)?;
    }
    rest.get(if has_checksum { 2 } else { 0 }..)
}

/// Where a tar archive has its `.mmdb` file; None unless there is exactly one.
fn only_database(archive: &[u8]) -> Option<Range<usize>> {
    let (mut at, mut found) = (0, None);
    while let Some(header) = archive.get(at..at + TAR_BLOCK).filter(|header| header[0] != 0) {
        let field = |range: Range<usize>| header[range].split(|byte| *byte == 0).next();
        let size = usize::from_str_radix(str::from_utf8(field(124..136)?).ok()?.trim(), 8).ok()?;
        let is_database = matches!(header[156], 0 | b'0') && field(0..100)?.ends_with(b".mmdb");
        at += TAR_BLOCK;
        if is_database && found.replace(at..at + size).is_some() {
            return None;
        }
        at += size.next_multiple_of(TAR_BLOCK);
    }
    found
}

#[cfg(test)]
mod programs {
    use std::process::Command;

    use super::*;

    /// The output of a script that runs in an empty folder.
    fn output(script: &str) -> Vec<u8> {
        let folder = tempfile::tempdir().unwrap();
        let output = Command::new("sh").args(["-ec", script]).current_dir(&folder).output();
        output.unwrap().stdout
    }

    #[test]
    #[ignore = "needs gzip and tar: run ops/test programs"]
    fn gzip_is_unpacked_completely_or_not_at_all() {
        let joined = output("seq 50000 > list; gzip -c list; echo 50001 | gzip");
        assert_eq!(unpack(joined, 1 << 20), Ok(output("seq 50001")));
        let mut packed = output("seq 30 | gzip");
        for length in GZIP.len()..packed.len() {
            assert_eq!(unpack(packed[..length].to_vec(), 999), Err(msg::address_data_damaged()));
        }
        *packed.iter_mut().nth_back(5).unwrap() ^= 1;
        assert_eq!(unpack(packed, 999), Err(msg::address_data_damaged()));
        let large = output("head -c 2000000 /dev/zero | gzip");
        assert_eq!(unpack(large, 1 << 20), Err(msg::address_data_too_large(1)));
    }

    #[test]
    #[ignore = "needs gzip and tar: run ops/test programs"]
    fn an_archive_must_have_exactly_one_database() {
        let unpacked = |names| {
            let script = format!("for name in {names}; do echo $name > $name; done; tar czf - {names}");
            unpack(output(&script), 1 << 20)
        };
        assert_eq!(unpacked("LICENSE city.mmdb README"), Ok(b"city.mmdb\n".to_vec()));
        assert_eq!(unpacked("v4.mmdb v6.mmdb"), Err(msg::address_data_is_archive()));
        assert_eq!(unpacked("README"), Err(msg::address_data_is_archive()));
    }
}
