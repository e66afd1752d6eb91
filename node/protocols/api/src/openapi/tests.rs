//! Checks that the committed document matches the code and is consistent.

use std::collections::BTreeSet;
use std::path::Path;

use serde_json::Value;

const COMMITTED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/openapi.json");

#[test]
fn the_committed_document_is_current() {
    let current = super::document();
    if std::env::var("QUORATE_GOLDEN").is_ok_and(|mode| mode == "write") {
        std::fs::write(COMMITTED, &current).expect("docs/openapi.json is writable");
    }
    let committed = std::fs::read_to_string(Path::new(COMMITTED)).expect("docs/openapi.json exists");
    assert!(
        committed == current,
        "docs/openapi.json does not match the code; refresh it with\n  \
         QUORATE_GOLDEN=write cargo test -p quorate-api openapi"
    );
}

#[test]
fn every_reference_leads_somewhere() {
    let document = parsed();
    let mut references = BTreeSet::new();
    gather(&document, &mut references);
    assert!(references.len() > 20, "the document refers to its shapes by name");
    for reference in references {
        let pointer = reference
            .strip_prefix('#')
            .expect("references stay inside the document");
        assert!(document.pointer(pointer).is_some(), "{reference} does not exist");
    }
}

#[test]
fn operation_ids_are_unique() {
    let document = parsed();
    let mut seen = BTreeSet::new();
    for item in document["paths"].as_object().expect("paths").values() {
        for operation in item.as_object().expect("a path item").values() {
            let id = operation["operationId"].as_str().expect("an operation id");
            assert!(seen.insert(id.to_owned()), "{id} is there twice");
        }
    }
    assert!(seen.contains("createUser") && seen.contains("verifyAudit"));
}

#[test]
fn every_response_may_gain_fields() {
    let (document, mut names) = (parsed(), BTreeSet::new());
    let paths = document["paths"].as_object().unwrap().values();
    for operation in paths.flat_map(|path| path.as_object().unwrap().values()) {
        gather(&operation["responses"], &mut names);
    }
    let mut checked = BTreeSet::new();
    while let Some(name) = names.pop_first() {
        let schema = document.pointer(&name[1..]).unwrap();
        let is_closed = schema.to_string().contains(r#""additionalProperties":false"#);
        assert!(!is_closed, "add {name} to shared.rs, or allow unknown fields");
        if checked.insert(name) {
            gather(schema, &mut names);
        }
    }
    assert!(checked.len() > 100);
}

fn parsed() -> Value {
    serde_json::from_str(&super::document()).expect("the document is JSON")
}

fn gather(value: &Value, into: &mut BTreeSet<String>) {
    match value {
        Value::Object(members) => {
            if let Some(Value::String(reference)) = members.get("$ref") {
                into.insert(reference.clone());
            }
            members.values().for_each(|member| gather(member, into));
        }
        Value::Array(items) => items.iter().for_each(|item| gather(item, into)),
        _ => {}
    }
}
