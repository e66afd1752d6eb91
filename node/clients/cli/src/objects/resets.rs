//! What `change` resets. For rules, reply rules, directories and message gateways, it was released as a command that
//! replaces a whole group of settings. It keeps that meaning for scripts, and names the settings that it resets.

use serde_json::Value;

use crate::output::remark;

/// Names the settings that `quorate KIND change` resets, if there are any.
pub fn warn(kind: &str, settings: &[String]) {
    if !settings.is_empty() {
        let settings = settings.join(", ");
        remark(format!(
            "warning: `{kind} change` resets what it does not name: {settings}\n\
             To keep the other settings, use `quorate {kind} set`."
        ));
    }
}

/// The paths of the fields that have another value in `after` than in `before`, although `named` does not have them.
pub fn unnamed_changes(before: &Value, after: &Value, named: &Value) -> Vec<String> {
    let mut paths = Vec::new();
    for (name, old) in before.as_object().into_iter().flatten() {
        let new = &after[name];
        match named.get(name) {
            _ if old == new => {}
            Some(part) if part.is_object() => {
                let below = unnamed_changes(old, new, part).into_iter();
                paths.extend(below.map(|path| format!("{name}.{path}")));
            }
            Some(_) => {}
            None => paths.push(name.clone()),
        }
    }
    paths
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_changes_that_were_not_asked_for_are_named() {
        let before = json!({"base": "a", "groups": {"nested": false, "base": "b"}, "kind": "ldap", "pins": ["00"]});
        let after = json!({"base": "c", "groups": {"nested": true}, "kind": "ldap"});
        let named = json!({"base": "c", "groups": {"nested": true}});
        assert_eq!(unnamed_changes(&before, &after, &named), ["groups.base", "pins"]);
    }
}
