//! Says what a change has changed, by comparing what `show` prints before and after it.

use std::collections::BTreeMap;

pub(super) fn text(before: &str, after: &str) -> String {
    let (before, after) = (facts(before), facts(after));
    let mut lines = Vec::new();
    for (name, new) in &after {
        let old = before.get(name).map_or("-", String::as_str);
        if old != new && *name != "revision" {
            lines.push(format!("  {name}: {old} → {new}"));
        }
    }
    let removed = before.iter().filter(|(name, _)| !after.contains_key(*name));
    lines.extend(removed.map(|(name, old)| format!("  {name}: {old} → -")));
    match lines.is_empty() {
        true => "\nSaved. The settings above are as they were.".to_owned(),
        false => format!("\nChanged:\n{}", lines.join("\n")),
    }
}

/// The names and values of the first paragraph. A value can continue on indented lines.
fn facts(text: &str) -> BTreeMap<&str, String> {
    let (mut facts, mut name) = (BTreeMap::<_, String>::new(), "");
    for line in text.lines().take_while(|line| !line.is_empty()) {
        let (first, value) = line.split_once("  ").unwrap_or((line, ""));
        if first.is_empty() {
            *facts.entry(name).or_default() += &format!(" {}", value.trim());
        } else {
            name = first;
            facts.insert(name, value.trim().to_owned());
        }
    }
    facts
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_changed_settings_are_named() {
        let before = "client    vpn\nnetworks  a,\n          b\nrevision  1\n\nEnter  this";
        let after = "client    vpn\nnetworks  c\nrevision  2\n\nEnter  that";
        assert_eq!(super::text(before, after), "\nChanged:\n  networks: a, b → c");
    }
}
