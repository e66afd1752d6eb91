//! The reader of lists. Line breaks, commas and semicolons separate entries, and a `#` on its own starts a comment.
//!
//! A text without any entry is returned as its only entry, so that it is reported: an empty list often means "all".
//! Lists of names are not read here, because the name of a group or an object may contain every separator.

use crate::{limits::MISTYPED_MAC_DIGITS, trim_pasted};

/// One of [`entries`], [`urls`] and [`devices`].
pub type Reader = fn(&str) -> Vec<&str>;

/// The entries of all these texts.
pub fn flattened(texts: &[String], reader: Reader) -> Vec<String> {
    texts.iter().flat_map(|text| reader(text)).map(str::to_owned).collect()
}

/// Entries that never contain a comma or a semicolon, such as networks and host names.
pub fn entries(text: &str) -> Vec<&str> {
    read(text, |line| line.split([',', ';']).collect())
}

/// URLs, which may contain separators. A separator or a space counts only before the next URL, and not within a query.
/// A URL on its own keeps a final separator, because a redirect URI must match exactly.
pub fn urls(text: &str) -> Vec<&str> {
    let all = read(text, |line| {
        split_before(line, |entry, word| {
            let has_scheme = crate::url::split_scheme(word).0.is_some();
            has_scheme && (entry.ends_with(char::is_whitespace) || !entry.contains('?'))
        })
    });
    let whole = trim_pasted(text);
    match all[..] {
        [only] if only == whole.trim_end_matches([',', ';']) => vec![whole],
        _ => all,
    }
}

/// `MAC[=GROUP]`. A group may contain separators, so a separator or a space counts only before the next address.
pub fn devices(text: &str) -> Vec<&str> {
    read(text, |line| {
        split_before(line, |entry, word| {
            resembles_mac_address(word.split('=').next().unwrap_or(word)) && !entry.trim_end().ends_with('=')
        })
    })
}

/// A line up to its comment. `Floor #2` and a URL's fragment are not comments.
pub fn without_comment(line: &str) -> &str {
    let is_edge = |next: Option<char>| next.is_none_or(char::is_whitespace);
    let mut signs = line.match_indices('#').map(|(at, _)| at);
    let start = signs.find(|&at| is_edge(line[..at].chars().next_back()) && is_edge(line[at + 1..].chars().next()));
    &line[..start.unwrap_or(line.len())]
}

fn read(text: &str, split: Reader) -> Vec<&str> {
    let lines = text.split(['\n', '\r']).map(trim_pasted).map(without_comment);
    let all = Vec::from_iter(lines.flat_map(split).map(trim_pasted).filter(|entry| !entry.is_empty()));
    if all.is_empty() { vec![text] } else { all }
}

/// `starts_entry` gets the entry so far, with the separators after it, and the next word.
fn split_before(line: &str, starts_entry: fn(&str, &str) -> bool) -> Vec<&str> {
    let (mut all, mut start, mut at) = (Vec::new(), 0, 0);
    for word in line.split_inclusive(is_separator) {
        let entry = &line[start..at];
        if starts_entry(entry, trim_pasted(word.trim_end_matches(is_separator))) {
            all.push(entry.trim_end_matches(is_separator));
            start = at;
        }
        at += word.len();
    }
    all.push(line[start..].trim_end_matches(is_separator));
    all
}

fn is_separator(character: char) -> bool {
    matches!(character, ',' | ';') || character.is_whitespace()
}

/// A mistyped address counts too, so that it is reported and does not become part of a group's name.
fn resembles_mac_address(word: &str) -> bool {
    let parts = || word.split([':', '-', '.']);
    let is_hexadecimal = parts().flat_map(str::bytes).all(|byte| byte.is_ascii_hexdigit());
    let has_octets = parts().count() > 4 && parts().all(|part| part.len() <= 2);
    has_octets || (is_hexadecimal && parts().map(str::len).sum::<usize>() >= MISTYPED_MAC_DIGITS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn separators_within_an_entry_are_kept() {
        for group in [
            "CN=Printers, OU=Floor 2,DC=example",
            "Floor #2",
            "a;b",
            "Lab 2024-01-31",
        ] {
            let device = format!("00:11:22:aa:bb:01={group}");
            assert_eq!(devices(&format!("{device} {device}")), [device.as_str(); 2]);
        }
        for url in [
            "https://a.test/b,c;d#e",
            "http://a.test/Our CA.crl",
            "https://a.test/?to=b,https://c.test",
        ] {
            assert_eq!(urls(&format!("{url}, {url}")), [url; 2]);
        }
        assert_eq!(urls("https://a.test/back;"), ["https://a.test/back;"]);
    }

    #[test]
    fn mistakes_remain_to_be_reported() {
        for mistyped in ["00:11:22:aa:bb", "00:11:22:aa:bb:0g=printers", "0011.22aa.bb0"] {
            assert_eq!(devices(&format!("001122aabb01=printers, {mistyped}"))[1], mistyped);
        }
        for nothing in ["", " , ", "# 10.0.0.0/8"] {
            assert_eq!(entries(nothing), [nothing]);
        }
    }
}
