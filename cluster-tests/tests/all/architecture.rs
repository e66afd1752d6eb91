//! The permitted dependencies between crates (docs/develop/architecture.md): who may depend on whom, checked in cargo's own
//! graph, and what a pure crate may not even mention, checked in its sources.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use cluster_tests::repository;
use serde_json::Value;

use crate::cargo::cargo;

/// No crate on the left may depend on one on the right, not even indirectly (dev-dependencies excepted).
const FORBIDDEN: &[(&str, &[&str])] = &[
    ("quorate-core", PERFORMS_IO),
    ("quorate-radius", PERFORMS_IO),
    ("quorate-seal", PERFORMS_IO),
    ("quorate-backup", PERFORMS_IO),
    ("quorate-message", PERFORMS_IO),
    ("quorate-message", EVERY_OTHER),
    ("quorate-address", PERFORMS_IO),
    ("quorate-address", EVERY_OTHER),
    // Signatures need random bytes, so these two are not checked against `PERFORMS_IO`.
    ("quorate-risk", &["quorate-app", "tokio", "hyper"]),
    ("quorate-oauth", &["quorate-core", "tokio", "hyper"]),
    ("quorate-saml", &["quorate-core", "tokio", "hyper"]),
    // So does TLS.
    ("quorate-eap", &["quorate-app", "quorate-radius", "tokio"]),
    // Its tables change between versions, and `decide` must not.
    ("quorate-core", &["quorate-address"]),
    // The formats of other products must not depend on ours.
    ("quorate-import", PERFORMS_IO),
    ("quorate-import", EVERY_OTHER),
    (
        "quorate-storage",
        &["quorate-core", "quorate-app", "quorate-raft", "openraft"],
    ),
    (
        "quorate-raft",
        &["quorate-core", "quorate-app", "quorate-seal", "quorate-radius"],
    ),
    (
        "quorate-app",
        &[
            "quorate-raft",
            "quorate-storage",
            "quorate-replica",
            "quorate-web",
            "quorate-net",
            "axum",
        ],
    ),
    ("quorate-api", &["quorate-core", "quorate-app", "axum", "tokio"]),
    (
        "quorate-net",
        &[
            "quorate-raft",
            "quorate-storage",
            "quorate-replica",
            "quorate-web",
            "quorate-api",
            "axum",
        ],
    ),
    (
        "quorate-web",
        &[
            "quorate-raft",
            "quorate-storage",
            "quorate-replica",
            "quorate-net",
            "quorate-radius",
        ],
    ),
    ("quorate-console", NOT_FOR_PAGES),
    ("quorate-portal", NOT_FOR_PAGES),
    // The console and the portals share the page toolkit, and nothing else.
    ("quorate-console", &["quorate-portal"]),
    ("quorate-portal", &["quorate-console"]),
    // Adapters: only the composition root connects them to the use cases. They share how connections are made.
    ("quorate-outbound", EVERY_OTHER),
    ("quorate-agent-api", EVERY_OTHER),
    ("quorate-agent-client", EVERY_OTHER),
    ("quorate-logon", EVERY_OTHER),
    ("quorate-directory", EVERY_OTHER),
    ("quorate-netlogon", EVERY_OTHER),
    ("quorate-alerts", EVERY_OTHER),
    ("quorate-delivery", EVERY_OTHER),
    // A client that shared the server's codec would share its mistakes.
    ("quorate-nas", EVERY_OTHER),
    (
        "quorate-statistics",
        &["quorate-raft", "quorate-replica", "quorate-web", "quorate-api", "axum"],
    ),
    (
        "quorate-replica",
        &["quorate-radius", "quorate-web", "quorate-net", "quorate-api", "axum"],
    ),
    // The features of a node. Logins need the first two, which must not depend on a listener or on each other.
    (
        "quorate-adapters",
        &["quorate-raft", "quorate-storage", "quorate-web", "quorate-net"],
    ),
    ("quorate-member", &["quorate-adapters", "quorate-web", "quorate-net"]),
    (
        "quorate-backup-schedule",
        &["quorate-adapters", "quorate-web", "quorate-net"],
    ),
    (
        "quorate-https",
        &["quorate-adapters", "quorate-monitoring", "quorate-console"],
    ),
    ("quorate-monitoring", &["quorate-https", "quorate-console"]),
    (
        "quorate-setup",
        &["quorate-adapters", "quorate-monitoring", "quorate-https"],
    ),
    // The command line is a client of the API.
    (
        "quorate-cli",
        &[
            "quorate-raft",
            "quorate-storage",
            "quorate-replica",
            "quorate-web",
            "quorate-net",
            "quorate-ui",
            "quorate-statistics",
            "quorate-delivery",
            "quorate-directory",
            "axum",
        ],
    ),
];

/// For a crate that depends on no other part, except that adapters use `quorate-outbound` and `quorate-address`.
const EVERY_OTHER: &[&str] = &[
    "quorate-core",
    "quorate-radius",
    "quorate-seal",
    "quorate-app",
    "quorate-replica",
    "quorate-api",
    "quorate-web",
    "quorate-net",
    "quorate-raft",
    "quorate-storage",
    "quorate-backup",
    "quorate-import",
    "quorate-directory",
    "quorate-alerts",
    "quorate-delivery",
    "quorate-nas",
    "axum",
    "prometheus",
];

/// What the crates that serve pages may not depend on: consensus, storage and adapters.
const NOT_FOR_PAGES: &[&str] = &[
    "quorate-raft",
    "quorate-storage",
    "quorate-replica",
    "quorate-net",
    "quorate-directory",
    "quorate-delivery",
];

/// What no pure crate may depend on: runtimes, sockets, disks, clocks, sources of randomness, logs.
const PERFORMS_IO: &[&str] = &[
    "tokio",
    "mio",
    "async-std",
    "smol",
    "openraft",
    "quinn",
    "rustls",
    "hyper",
    "axum",
    "socket2",
    "getrandom",
    "rand",
    "fastrand",
    "tempfile",
    "chrono",
    "tracing",
    "log",
    "prometheus",
    "quorate-app",
];

/// What the sources of a pure crate may not mention.
const IMPURE: [&str; 13] = [
    "std::fs",
    "std::net::Udp",
    "std::net::Tcp",
    "std::process",
    "std::thread",
    "std::env",
    "SystemTime",
    "Instant::now",
    // The clocks of the crates `jiff` and `time`.
    "Timestamp::now",
    "Zoned::now",
    "now_utc",
    "now_local",
    "println!",
];

/// What replicated state may not contain, because its order differs between processes.
const UNORDERED: [&str; 3] = ["HashMap", "HashSet", "RandomState"];

#[test]
fn there_are_no_forbidden_dependencies() {
    let (mut broken, mut graph) = (Vec::new(), BTreeMap::new());
    for (from, forbidden) in FORBIDDEN {
        let reached = graph.entry(from).or_insert_with(|| reached_by(from));
        let found = forbidden.iter().filter(|to| reached.contains(**to));
        broken.extend(found.map(|to| format!("{from} → {to}")));
    }
    assert!(broken.is_empty(), "forbidden: {broken:?}");
}

#[test]
fn no_crate_depends_on_test_tools_or_on_the_binary() {
    let tools = ["cluster-tests", "bench"];
    // Test directories, planted bugs, and the binary with its configuration.
    let others = ["quorate-directories", "quorate-mutants", "quorate"];
    for forbidden in tools.into_iter().chain(others) {
        let mut dependents = tree("--workspace --invert", forbidden);
        dependents.retain(|name| !tools.contains(&name.as_str()));
        assert!(dependents.is_empty(), "{dependents:?} depend on {forbidden}");
    }
}

#[test]
fn pure_crates_name_no_clock_socket_or_file() {
    for name in [
        "domain/core",
        "protocols/radius",
        "base/seal",
        "base/address",
        "base/message",
        "protocols/oauth",
        "domain/risk",
        "protocols/saml",
    ] {
        no_source_names(&format!("node/{name}"), &IMPURE);
    }
}

#[test]
fn replicated_state_has_no_hash_order() {
    no_source_names("node/domain/core", &UNORDERED);
}

fn no_source_names(folder: &str, forbidden: &[&str]) {
    let mut sources = Vec::new();
    collect(&repository(folder).join("src"), &mut sources);
    assert!(!sources.is_empty(), "{folder} has no sources");
    sources.retain(|file| !file.ends_with("tests.rs"));
    for file in sources {
        let text = fs::read_to_string(&file).expect("a source file");
        // Unit tests in a pure crate may use whatever they like.
        let product = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        for line in product.lines().filter(|line| !line.trim_start().starts_with("//")) {
            let named = forbidden.iter().find(|word| line.contains(**word));
            assert!(named.is_none(), "{} names {named:?}: {}", file.display(), line.trim());
        }
    }
}

#[test]
fn every_crate_inherits_the_workspace_lints() {
    for (name, manifest) in members() {
        let text = fs::read_to_string(&manifest).expect("a manifest");
        let parsed: toml::Table = text.parse().expect("a manifest is TOML");
        let inherits = parsed.get("lints").and_then(|lints| lints.get("workspace")?.as_bool());
        assert_eq!(inherits, Some(true), "{name} has no `[lints] workspace = true`");
    }
}

/// The names of all crates that `package` is built from. `cargo metadata` would unite the features of all members, so
/// that one crate's dependency would appear in all; `cargo tree` resolves each package separately.
fn reached_by(package: &str) -> BTreeSet<String> {
    tree("-p", package)
}

/// The other crates that `cargo tree OPTIONS PACKAGE` lists.
fn tree(options: &str, package: &str) -> BTreeSet<String> {
    let tree = cargo(&format!(
        "tree {options} {package} -e normal --prefix none --format {{p}}"
    ));
    let names = tree.lines().filter_map(|line| line.split(' ').next());
    names
        .filter(|name| !name.is_empty() && *name != package)
        .map(str::to_owned)
        .collect()
}

/// The workspace members, with their manifests.
fn members() -> BTreeMap<String, PathBuf> {
    let metadata = cargo("metadata --format-version 1 --no-deps");
    let metadata: Value = serde_json::from_str(&metadata).expect("cargo metadata prints JSON");
    let text = |value: &Value| value.as_str().expect("a string").to_owned();
    let packages = metadata["packages"].as_array().expect("packages");
    packages
        .iter()
        .map(|package| (text(&package["name"]), text(&package["manifest_path"]).into()))
        .collect()
}

fn collect(folder: &Path, into: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).expect("a folder of sources") {
        let path = entry.expect("an entry").path();
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if path.is_dir() && name != "tests" {
            collect(&path, into);
        } else if name.ends_with(".rs") && name != "tests.rs" {
            into.push(path);
        }
    }
}
