//! The Group Policy templates against the settings that the Windows agent reads.

use std::{collections::BTreeSet, fs};

use anyhow::Result;
use cluster_tests::repository;
use quorate_logon::SETTINGS;
use roxmltree::{Document, Node};

const TEMPLATE: &str = include_str!("../../../../ops/windows/policies/quorate.admx");

#[test]
fn every_setting_has_a_policy() -> Result<()> {
    let template = Document::parse(TEMPLATE)?;
    assert_eq!(values(template.root(), "valueName"), SETTINGS.into());
    assert_eq!(values(template.root(), "key"), [r"SOFTWARE\Policies\Quorate"].into());
    assert_eq!(values(template.root(), "class"), ["Machine"].into());
    Ok(())
}

/// The Group Policy editor rejects the whole template if one reference is missing.
#[test]
fn every_language_has_all_texts_and_input_boxes() -> Result<()> {
    let template = Document::parse(TEMPLATE)?;
    let references = ["displayName", "explainText", "presentation"].map(|name| values(template.root(), name));
    let references: BTreeSet<_> = references.into_iter().flatten().map(str::to_owned).collect();
    let boxes = described(&template, "id", |tag, id| format!("{tag}Box {id}"));
    for language in ["en-US", "de-DE", "fr-FR", "it-IT", "es-ES", "tr-TR"] {
        let text = fs::read_to_string(repository(&format!("ops/windows/policies/{language}/quorate.adml")))?;
        let resources = Document::parse(&text)?;
        assert_eq!(
            described(&resources, "id", |tag, id| format!("$({tag}.{id})")),
            references,
            "{language}"
        );
        assert_eq!(
            described(&resources, "refId", |tag, id| format!("{tag} {id}")),
            boxes,
            "{language}"
        );
    }
    Ok(())
}

fn values<'a>(root: Node<'a, '_>, attribute: &str) -> BTreeSet<&'a str> {
    root.descendants()
        .filter_map(|node| node.attribute(attribute))
        .collect()
}

/// Describes each element that has this attribute by its tag and the attribute's value.
fn described(document: &Document, attribute: &str, describe: fn(&str, &str) -> String) -> BTreeSet<String> {
    let nodes = document.descendants();
    nodes
        .filter_map(|node| Some(describe(node.tag_name().name(), node.attribute(attribute)?)))
        .collect()
}
