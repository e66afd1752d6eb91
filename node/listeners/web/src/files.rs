//! The formats of downloads: CSV (RFC 4180), in which users' text stays text, and tar.

/// Without this mark at the start of a file, Excel reads UTF-8 as the system's code page.
pub const CSV_START: &str = "\u{feff}";

/// Headers and contents of a tar file fill whole blocks of this size.
const BLOCK_BYTES: usize = 512;

/// What follows the last member of a tar file.
pub const TAR_END: &[u8] = &[0; 2 * BLOCK_BYTES];

/// Appends one line.
pub fn csv_line(into: &mut String, cells: impl IntoIterator<Item = impl AsRef<str>>) {
    for (place, cell) in cells.into_iter().enumerate() {
        into.push_str(if place == 0 { "\"" } else { ",\"" });
        into.push_str(&quorate_import::formats::guarded(cell.as_ref()).replace('"', "\"\""));
        into.push('"');
    }
    into.push_str("\r\n");
}

/// A file in the ustar format of POSIX.
pub fn tar_member(name: &str, changed_s: u64, content: &[u8]) -> Vec<u8> {
    let (mode, owner, size, link) = (0o600, 0, content.len(), "");
    let header = |checksum: &str| {
        let numbers = format!("{mode:07o}\0{owner:07o}\0{owner:07o}\0{size:011o}\0{changed_s:011o}\0");
        format!("{name:\0<100}{numbers}{checksum:8}0{link:\0<100}ustar\x0000").into_bytes()
    };
    let checksum: u32 = header("").into_iter().map(u32::from).sum();
    let mut bytes = header(&format!("{checksum:06o}\0"));
    bytes.resize(BLOCK_BYTES, 0);
    bytes.extend(content);
    bytes.resize(bytes.len().next_multiple_of(BLOCK_BYTES), 0);
    bytes
}

#[cfg(test)]
mod tests {
    #[test]
    fn formulas_and_quotes_stay_text() {
        let mut file = String::new();
        super::csv_line(&mut file, ["=1+1", " @x", "a;=b", "say \"a,b\"", "a@b-c"]);
        assert_eq!(file, "\"'=1+1\",\" '@x\",\"a;'=b\",\"say \"\"a,b\"\"\",\"a@b-c\"\r\n");
    }
}
