//! Checks licences and sources of all dependencies against deny.toml: what `cargo deny` does, without that tool.
//! Also checks that no dependency has to be compiled twice for a measurement or for the tests.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use cluster_tests::repository;
use serde_json::Value;

use crate::cargo::cargo;

const TARGET: &str = "x86_64-unknown-linux-gnu";

#[test]
fn every_dependency_has_an_allowed_licence() {
    let allowed = allowed("licenses", "allow");
    let refused: Vec<String> = packages()
        .iter()
        .filter(|package| !permits(package["license"].as_str().unwrap_or_default(), &allowed))
        .map(|package| format!("{} ({})", package["name"], package["license"]))
        .collect();
    assert!(refused.is_empty(), "not in deny.toml: {refused:?}");
}

#[test]
fn every_dependency_comes_from_an_allowed_source() {
    let allowed = allowed("sources", "allow-registry");
    for package in packages() {
        let Some(source) = package["source"].as_str() else {
            continue;
        };
        let known = source
            .strip_prefix("registry+")
            .is_some_and(|registry| allowed.contains(&registry.to_owned()));
        assert!(known, "{} comes from {source}", package["name"]);
    }
}

#[test]
fn banned_crates_are_not_built() {
    let packages = packages();
    for ban in deny()["bans"]["deny"].as_array().expect("a list") {
        let name = ban["name"].as_str().expect("a name");
        let is_built = packages.iter().any(|package| package["name"] == name);
        assert!(!is_built, "{name} is banned in deny.toml");
    }
}

/// Otherwise `cargo build --release -p bench` would compile the dependency again, and everything that depends on it.
#[test]
fn bench_and_quorate_build_their_dependencies_alike() {
    assert_built_alike("-p quorate -e normal", "-p bench -e normal");
}

/// Otherwise `cargo test` would compile it again after the demo.
#[test]
fn the_two_commands_of_the_readme_build_their_dependencies_alike() {
    let readme = fs::read_to_string(repository("README.md")).expect("the README");
    let command = readme.lines().find_map(|line| line.strip_prefix("cargo run"));
    let (options, _) = command.and_then(|it| it.split_once(" -- ")).expect("the demo");
    assert_built_alike(&format!("{options} -e normal"), "-e normal,dev");
}

/// Otherwise `ops/test` would compile it again for each choice of tests.
#[test]
fn cargo_test_and_the_whole_workspace_build_their_dependencies_alike() {
    assert_built_alike("-e normal,dev", "--workspace -e normal,dev");
}

/// Otherwise a feature that only a tool needs would be in the program that `cargo build` makes.
#[test]
fn the_default_members_add_no_feature_to_the_program() {
    assert_built_alike("-e normal", "-p quorate -e normal");
}

#[test]
fn licence_expressions_are_understood() {
    let allowed: Vec<String> = ["MIT", "Apache-2.0", "Apache-2.0 WITH LLVM-exception", "MPL-2.0"]
        .map(str::to_owned)
        .into();
    for right in [
        "MIT",
        "MIT/GPL-3.0",
        "GPL-2.0 OR MIT",
        "(MIT OR GPL-3.0) AND Apache-2.0",
        "MPL-2.0+",
    ] {
        assert!(permits(right, &allowed), "{right}");
    }
    assert!(permits("Apache-2.0 WITH LLVM-exception OR GPL-3.0", &allowed));
    for wrong in [
        "",
        "GPL-3.0",
        "MIT AND GPL-3.0",
        "(MIT OR Apache-2.0) AND (GPL-3.0 OR OpenSSL)",
        "GPL-3.0 WITH MIT",
    ] {
        assert!(!permits(wrong, &allowed), "{wrong}");
    }
}

/// Whether the allowed licences satisfy an SPDX expression (or the older form `A/B`).
fn permits(expression: &str, allowed: &[String]) -> bool {
    let spaced = expression.replace('(', " ( ").replace(')', " ) ").replace('/', " OR ");
    let words: Vec<&str> = spaced.split_whitespace().collect();
    let mut rest = &words[..];
    let holds = any_of(&mut rest, allowed);
    holds && rest.is_empty()
}

fn any_of(rest: &mut &[&str], allowed: &[String]) -> bool {
    let mut holds = all_of(rest, allowed);
    while let ["OR", after @ ..] = *rest {
        *rest = after;
        holds |= all_of(rest, allowed);
    }
    holds
}

fn all_of(rest: &mut &[&str], allowed: &[String]) -> bool {
    let mut holds = one(rest, allowed);
    while let ["AND", after @ ..] = *rest {
        *rest = after;
        holds &= one(rest, allowed);
    }
    holds
}

fn one(rest: &mut &[&str], allowed: &[String]) -> bool {
    let is_allowed = |licence: &str| allowed.iter().any(|known| known == licence.trim_end_matches('+'));
    match *rest {
        ["(", after @ ..] => {
            *rest = after;
            let holds = any_of(rest, allowed);
            let closed = rest.first() == Some(&")");
            *rest = rest.get(1..).unwrap_or_default();
            holds && closed
        }
        [licence, "WITH", exception, after @ ..] => {
            *rest = after;
            is_allowed(&format!("{licence} WITH {exception}"))
        }
        [licence, after @ ..] => {
            *rest = after;
            is_allowed(licence)
        }
        [] => false,
    }
}

fn deny() -> toml::Table {
    let text = fs::read_to_string(repository("deny.toml")).expect("deny.toml");
    text.parse().expect("deny.toml is TOML")
}

fn allowed(section: &str, list: &str) -> Vec<String> {
    deny()[section][list].clone().try_into().expect("a list of strings")
}

fn packages() -> Vec<Value> {
    let metadata = cargo(&format!("metadata --format-version 1 --filter-platform {TARGET}"));
    let metadata: Value = serde_json::from_str(&metadata).expect("cargo metadata prints JSON");
    metadata["packages"].as_array().expect("packages").clone()
}

/// Fails if a dependency has other features with one of these two sets of options for `cargo tree` than with the other.
fn assert_built_alike(one: &str, other: &str) {
    // Macros and build scripts have features of their own: compare without them, and then with them.
    for edges in ["no-proc-macro", "build"] {
        let (first, second) = (features(one, edges), features(other, edges));
        let different = Vec::from_iter(second.iter().filter_map(|(package, in_second)| {
            let in_first = first.get(package).filter(|in_first| *in_first != in_second)?;
            Some(format!(
                "{package}: {in_first:?} with {one:?}, {in_second:?} with {other:?}"
            ))
        }));
        assert!(
            different.is_empty(),
            "add what enables these features to node/base/features/Cargo.toml, or to the dev-dependencies and \
             `shared-build` of node/Cargo.toml if only tests need them:\n{}",
            different.join("\n")
        );
    }
}

/// The dependencies that a build of this selection reaches by these kinds of edges, each with the lists of features
/// that it is compiled with.
fn features(selection: &str, edges: &str) -> BTreeMap<String, BTreeSet<String>> {
    // Without a target, `cargo tree` merges what is compiled for macros with what is compiled for the program.
    let options = format!("{selection} -e {edges} --target {TARGET}");
    let tree = cargo(&format!("tree {options} --prefix=none --format={{p}}|{{f}}"));
    let mut found = BTreeMap::<String, BTreeSet<String>>::new();
    for line in tree
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with("quorate v"))
    {
        let (package, features) = line.trim_end_matches(" (*)").split_once('|').expect("the format above");
        found.entry(package.to_owned()).or_default().insert(features.to_owned());
    }
    found
}
