//! Checks the design of docs/develop/architecture.md: the order of the groups of crates, and the few separations that
//! this order does not imply. Dependencies that only a crate's tests have do not count.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use cluster_tests::repository;
use serde_json::Value;

use crate::cargo::cargo;

/// The groups in their order, by the folders of their crates. A crate may depend on its own group and on earlier ones.
const GROUPS: &[&[&str]] = &[
    &["node/base/*"],
    &["node/protocols/*"],
    &["node/domain/*"],
    &["node/connectors/*"],
    &["node/clients/*"],
    &["node/listeners/*"],
    &["node/pages/*"],
    &["storage"],
    &["raft"],
    &["node/cluster/*"],
    &["node"],
    &["bench", "cluster-tests", "cluster-tests/*"],
];

/// Crates without a clock, randomness or I/O.
const PURE_CRATES: &[&str] = &[
    "node/base/address",
    "node/base/message",
    "node/base/pacing",
    "node/base/seal",
    "node/protocols/chap",
    "node/protocols/radius",
    "node/domain/analysis",
    "node/domain/core",
    "node/domain/credentials",
    "node/domain/risk",
];

/// Crates that are pure, except that their library for signatures can take random bytes from the system.
const SIGNING_CRATES: &[&str] = &["node/protocols/oauth", "node/protocols/saml", "node/protocols/webauthn"];

/// Pure modules of crates that perform I/O, with the parts of Quorate that each may use.
const PURE_MODULES: &[(&str, &[&str])] = &[
    (
        "node/clients/import/src/formats",
        &["crate::formats", "crate::limits", "quorate_address", "quorate_message"],
    ),
    (
        "node/cluster/backup/src/format",
        &["crate::format", "crate::limits", "quorate_core", "quorate_seal"],
    ),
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
];

/// What the sources of pure code may not mention.
const IMPURE: &[&str] = &[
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
    "tokio::",
    "hyper::",
    "rustix::",
    "rand::",
    "tracing::",
];

/// What replicated state may not contain, because its order differs between processes.
const UNORDERED: &[&str] = &["HashMap", "HashSet", "RandomState"];

#[test]
fn crates_depend_only_on_their_own_and_earlier_groups() {
    assert_eq!(violations(&members()), [""; 0]);
}

#[test]
fn the_order_of_groups_rejects_wrong_dependencies_and_stray_crates() {
    let member = |name: &str, folder: &str, uses: &[&str]| Member {
        name: name.to_owned(),
        folder: folder.to_owned(),
        uses: uses.iter().map(|name| (*name).to_owned()).collect(),
    };
    let made_up = [
        member("a", "node/base/a", &[]),
        member("b", "node/domain/b", &["a", "c", "d", "storage"]),
        member("c", "node/domain/c", &[]),
        member("d", "node/pages/d", &["b", "raft"]),
        member("storage", "storage", &["a", "raft"]),
        member("raft", "raft", &["a", "b", "storage"]),
        member("e", "node/cluster/e", &["d", "raft", "storage", "program"]),
        member("program", "node", &["e", "bench"]),
        member("bench", "bench", &["e"]),
        member("stray", "node/stray", &[]),
    ];
    let expected = [
        "b depends on d",
        "b depends on storage",
        "d depends on raft",
        "storage depends on raft",
        "raft depends on b",
        "e depends on program",
        "program depends on bench",
        "stray is in no group",
    ];
    assert_eq!(violations(&made_up), expected);
}

/// A client that is built without the use cases can only reach them through the API.
#[test]
fn the_command_line_does_not_depend_on_the_use_cases() {
    assert_apart("quorate-cli", &["quorate-app"]);
}

/// A mistake in a report must not change a login. Without re-exports, every use of the crate has to name it.
#[test]
fn logins_do_not_use_the_analysis() {
    assert_apart("quorate-core", &["quorate-analysis"]);
    let administer = repository("node/domain/app/src/administer");
    for (file, line) in product_lines("node/domain/app/src") {
        let is_export = line.starts_with("pub") && (line.contains(" use ") || line.contains(" type "));
        let is_allowed = file.starts_with(&administer) && !is_export;
        assert!(
            is_allowed || !line.contains("quorate_analysis"),
            "{}: {line}",
            file.display()
        );
    }
}

/// Its tables change between versions, and the results of `decide` must not.
#[test]
fn the_core_does_not_parse_addresses() {
    assert_apart("quorate-core", &["quorate-address"]);
}

#[test]
fn the_console_and_the_portals_do_not_depend_on_each_other() {
    assert_apart("quorate-console", &["quorate-portal"]);
    assert_apart("quorate-portal", &["quorate-console"]);
}

/// A client that shared the server's code would share its mistakes.
#[test]
fn the_radius_client_shares_no_code_with_the_server() {
    assert_apart("quorate-nas", &["quorate-radius", "quorate-chap"]);
    assert_apart("quorate-radius", &["quorate-nas"]);
}

/// They belong in the patches of `cluster-tests/mutants`.
#[test]
fn no_source_or_manifest_of_the_product_names_planted_bugs() {
    for Member { name, folder, .. } in members() {
        if group(&folder) != group("cluster-tests") {
            let manifest = fs::read_to_string(repository(&folder).join("Cargo.toml")).expect("a manifest");
            assert!(!manifest.contains("mutant"), "the manifest of {name} names mutants");
            assert_never_named(&format!("{folder}/src"), &["mutant", "Mutant"]);
        }
    }
}

#[test]
fn pure_crates_depend_on_nothing_that_performs_io() {
    let members = members();
    let name = |folder: &str| {
        let member = members.iter().find(|member| member.folder == folder);
        member.expect("a crate in this folder").name.clone()
    };
    for folder in PURE_CRATES {
        assert_apart(&name(folder), PERFORMS_IO);
    }
    for folder in SIGNING_CRATES {
        assert_apart(&name(folder), &["tokio", "hyper"]);
    }
}

#[test]
fn pure_code_names_no_clock_socket_or_file() {
    for folder in PURE_CRATES.iter().chain(SIGNING_CRATES) {
        assert_never_named(&format!("{folder}/src"), IMPURE);
    }
    for (folder, _) in PURE_MODULES {
        assert_never_named(folder, IMPURE);
    }
}

#[test]
fn pure_modules_use_only_pure_code_of_ours() {
    for (folder, allowed) in PURE_MODULES {
        for (file, line) in product_lines(folder) {
            for (at, _) in line.match_indices("crate::").chain(line.match_indices("quorate_")) {
                let is_allowed = allowed.iter().any(|path| line[at..].starts_with(path));
                assert!(is_allowed, "{} may use only {allowed:?}: {line}", file.display());
            }
        }
    }
}

/// The tables of routes put staff on threads of their own. These routes bypass them, and run on the threads of logins.
#[test]
fn no_further_route_bypasses_the_staff_pool() {
    let count = |folder: &str, call: &str| -> usize {
        let lines = product_lines(folder);
        lines.iter().map(|(_, line)| line.matches(call).count()).sum()
    };
    let advice = "nothing whose cost grows with the site may join them";
    assert_eq!(count("node/listeners/web/src", ".route("), 13, "{advice}");
    assert_eq!(count("node/pages/console/src", ".shared("), 7, "{advice}");
}

#[test]
fn replicated_state_has_no_hash_order() {
    assert_never_named("node/domain/core/src", UNORDERED);
}

#[test]
fn the_use_cases_have_at_most_ten_subjects_and_no_loose_files() {
    let entries = fs::read_dir(repository("node/domain/app/src")).expect("a folder of sources");
    let paths = entries.map(|entry| entry.expect("an entry").path());
    let subjects = Vec::from_iter(paths.filter(|path| !path.ends_with("lib.rs") && !path.ends_with("testing")));
    for path in &subjects {
        assert!(path.join("mod.rs").is_file(), "move {} into a subject", path.display());
    }
    assert!(subjects.len() <= 10, "more than ten subjects: {subjects:?}");
}

/// From level 5, only the table in `level.rs` says which level a rule belongs to.
#[test]
fn new_levels_are_used_only_through_named_rules() {
    let table = repository("node/domain/core/src/values/level.rs");
    let (own, others): (Vec<_>, Vec<_>) = product_lines("node").into_iter().partition(|(file, _)| *file == table);
    let spellings = |line: &str| {
        let (name, rest) = line.strip_prefix("pub const ")?.split_once(": Level = Level(")?;
        let number: u16 = rest.strip_suffix(");")?.parse().ok()?;
        (number >= 5).then(|| [format!("Level::{name}"), format!("Level({number})")])
    };
    let forbidden = Vec::from_iter(own.iter().filter_map(|(_, line)| spellings(line)).flatten());
    assert!(!forbidden.is_empty(), "{} declares no level from 5", table.display());
    for (file, line) in others {
        let is_direct = forbidden.iter().any(|level| line.contains(level.as_str()));
        assert!(!is_direct, "{} needs a `LevelRule`: {line}", file.display());
    }
}

#[test]
fn every_crate_inherits_the_workspace_lints() {
    for Member { name, folder, .. } in members() {
        // It has no code, and a crate that inherits cannot allow unused dependencies.
        if folder == "node/base/features" {
            continue;
        }
        let text = fs::read_to_string(repository(&folder).join("Cargo.toml")).expect("a manifest");
        let parsed: toml::Table = text.parse().expect("a manifest is TOML");
        let inherits = parsed.get("lints").and_then(|lints| lints.get("workspace")?.as_bool());
        assert_eq!(inherits, Some(true), "{name} has no `[lints] workspace = true`");
    }
}

/// Looking for examples in comments costs `cargo test` seconds for each crate, even if nothing has changed.
#[test]
fn no_library_has_doctests() {
    let metadata = metadata();
    let packages = metadata["packages"].as_array().expect("packages").iter();
    for target in packages.flat_map(|package| package["targets"].as_array().expect("targets")) {
        assert_eq!(target["doctest"], false, "{} needs `doctest = false`", target["name"]);
    }
}

/// A crate of the workspace.
struct Member {
    name: String,
    /// Relative to the top of the repository.
    folder: String,
    /// The names of its direct dependencies.
    uses: Vec<String>,
}

/// The crates that are in no group, and the dependencies that break the order of the groups.
fn violations(members: &[Member]) -> Vec<String> {
    let mut found = Vec::new();
    for from in members {
        if group(&from.folder).is_none() {
            found.push(format!("{} is in no group", from.name));
            continue;
        }
        let used = members.iter().filter(|to| from.uses.contains(&to.name));
        let wrong = used.filter(|to| !may_depend(&from.folder, &to.folder));
        found.extend(wrong.map(|to| format!("{} depends on {}", from.name, to.name)));
    }
    found
}

fn may_depend(from: &str, to: &str) -> bool {
    match from {
        // These two store and replicate bytes, without knowing what they mean.
        "storage" | "raft" => to == "storage" || group(to) == Some(0),
        _ => group(to) <= group(from),
    }
}

/// The position in [`GROUPS`] of the crate in this folder.
fn group(folder: &str) -> Option<usize> {
    let siblings = folder.rsplit_once('/').map(|(parent, _)| format!("{parent}/*"));
    let matches = |pattern: &&str| *pattern == folder || Some(*pattern) == siblings.as_deref();
    GROUPS.iter().position(|patterns| patterns.iter().any(matches))
}

fn metadata() -> Value {
    serde_json::from_str(&cargo("metadata --format-version 1 --no-deps")).expect("cargo metadata prints JSON")
}

fn members() -> Vec<Member> {
    let metadata = metadata();
    let text = |value: &Value| value.as_str().expect("a string").to_owned();
    let top = text(&metadata["workspace_root"]);
    let counts = |used: &&Value| used["kind"] != "dev";
    let member = |package: &Value| {
        let manifest = PathBuf::from(text(&package["manifest_path"]));
        let folder = manifest.parent().and_then(|folder| folder.strip_prefix(&top).ok());
        let uses = package["dependencies"].as_array().expect("dependencies");
        Member {
            name: text(&package["name"]),
            folder: folder.expect("a folder in the repository").display().to_string(),
            uses: uses.iter().filter(counts).map(|used| text(&used["name"])).collect(),
        }
    };
    let packages = metadata["packages"].as_array().expect("packages");
    packages.iter().map(member).collect()
}

/// Fails if `package` is built from one of `others`, even indirectly. `cargo metadata` would unite the features of all
/// members, so that one crate's dependency would appear in all; `cargo tree` resolves each package separately.
fn assert_apart(package: &str, others: &[&str]) {
    let tree = cargo(&format!("tree -p {package} -e normal --prefix none --format {{p}}"));
    let names = tree.lines().filter_map(|line| line.split(' ').next());
    let found: BTreeSet<&str> = names.filter(|name| others.contains(name)).collect();
    assert!(found.is_empty(), "{package} depends on {found:?}");
}

fn assert_never_named(folder: &str, forbidden: &[&str]) {
    for (file, line) in product_lines(folder) {
        let named = forbidden.iter().find(|word| line.contains(**word));
        assert!(named.is_none(), "{} names {named:?}: {line}", file.display());
    }
}

/// The lines of code in a folder, without comments and unit tests.
pub fn product_lines(folder: &str) -> Vec<(PathBuf, String)> {
    let mut sources = Vec::new();
    collect(&repository(folder), &mut sources);
    assert!(!sources.is_empty(), "{folder} has no sources");
    let mut lines = Vec::new();
    for file in sources {
        let text = fs::read_to_string(&file).expect("a source file");
        let product = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        let code = product.lines().map(str::trim).filter(|line| !line.starts_with("//"));
        lines.extend(code.map(|line| (file.clone(), line.to_owned())));
    }
    lines
}

fn collect(folder: &Path, into: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).expect("a folder of sources") {
        let path = entry.expect("an entry").path();
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if path.is_dir() && name != "tests" {
            collect(&path, into);
        } else if name.ends_with(".rs") && !name.ends_with("tests.rs") && name != "testing.rs" {
            into.push(path);
        }
    }
}
