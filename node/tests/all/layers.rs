//! Checks that each layer of `core` and `app` uses only the layers below it, apart from a list of exceptions.
//!
//! Caveat: this reads the paths in the source. It does not see a call to a method that a higher layer adds to a type of
//! a lower one, such as `State`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use cluster_tests::repository;

use crate::architecture::product_lines;

/// Each crate with the folders of its layers, the lowest first.
const CRATES: [(&str, Layers); 2] = [("core", CORE), ("app", APP)];
const CORE: Layers = &["values", "stored", "rules", "commands", "login"];
const APP: Layers = &[
    "limits",
    "ports",
    "cluster",
    "clients",
    "users",
    "audit",
    "authenticate",
    "sessions",
    "administer",
    "federation",
];

type Layers = &'static [&'static str];

/// The code of each file of a crate, by its path below `src`.
type Sources = BTreeMap<String, String>;

/// The segments of a path such as `crate::plan::Plan`.
type ItemPath<'a> = Vec<&'a str>;

#[test]
fn every_module_is_in_a_layer() {
    for (name, layers) in CRATES {
        let is_stray = |file: &String| file != "lib.rs" && layer(layers, &module_of(file)).is_none();
        assert_eq!(Vec::from_iter(sources(name).into_keys().filter(is_stray)), [""; 0]);
    }
}

#[test]
fn only_the_listed_dependencies_point_upwards() {
    for (name, layers) in CRATES {
        let found = upward_dependencies(layers, &sources(name));
        let exceptions = format!("node/tests/upward_dependencies/{name}.txt");
        if std::env::var("QUORATE_GOLDEN").is_ok_and(|mode| mode == "write") {
            let text = String::from_iter(found.iter().flat_map(|line| [line.as_str(), "\n"]));
            fs::write(repository(&exceptions), text).expect("a writable list");
        }
        let text = fs::read_to_string(repository(&exceptions)).expect("the list of exceptions");
        let listed = BTreeSet::from_iter(text.lines().map(str::to_owned));
        let new = Vec::from_iter(found.difference(&listed));
        assert!(
            new.is_empty(),
            "move code in {name}, so that these point downwards: {new:#?}"
        );
        let stale = Vec::from_iter(listed.difference(&found));
        assert!(stale.is_empty(), "remove these from {exceptions}: {stale:#?}");
    }
}

#[test]
fn upward_dependencies_are_found_in_every_form_of_path() {
    let made_up = [
        (
            "lib.rs",
            "pub use self::{rules::{plan, gate::A}, stored::kinds::*, commands::*};",
        ),
        (
            "commands/mod.rs",
            "use crate::D;\npub use self::a::{\nG,\n};\npub struct H;",
        ),
        ("login/down.rs", "use crate::{A, plan::B, login::C};"),
        ("stored/mod.rs", "use super::login::C; pub(crate) use crate::D;"),
        ("stored/tree.rs", "use crate::{plan::{self, B as E,}, login::{C}};"),
        ("values/inline.rs", "f(crate::A::new(), $crate::D, super::F);"),
        ("values/globs.rs", "use crate::{G, H};"),
        ("values/relative.rs", "use super::super::plan::*;"),
    ];
    let sources = BTreeMap::from(made_up.map(|(file, code)| (file.to_owned(), code.to_owned())));
    let expected = [
        "stored/mod.rs -> login::C",
        "stored/tree.rs -> login::C",
        "stored/tree.rs -> rules::plan",
        "stored/tree.rs -> rules::plan::B",
        "values/globs.rs -> commands::G",
        "values/globs.rs -> commands::H",
        "values/inline.rs -> rules::gate::A",
        "values/inline.rs -> stored::kinds::D",
        "values/relative.rs -> rules::plan::*",
    ];
    assert_eq!(Vec::from_iter(upward_dependencies(CORE, &sources)), expected);
}

fn sources(name: &str) -> Sources {
    let folder = format!("node/domain/{name}/src");
    let top = repository(&folder);
    let mut sources = Sources::new();
    for (file, line) in product_lines(&folder) {
        let name = file.strip_prefix(&top).expect("a file of the crate");
        if !name.starts_with("testing") && !name.ends_with("fixtures.rs") {
            let code = sources.entry(name.display().to_string()).or_default();
            code.extend([line.as_str(), "\n"]);
        }
    }
    sources
}

fn upward_dependencies(layers: Layers, sources: &Sources) -> BTreeSet<String> {
    let exports = paths(&sources["lib.rs"], &[]);
    let mut found = BTreeSet::new();
    for (file, code) in sources {
        let module = module_of(file);
        let Some(own) = layer(layers, &module) else { continue };
        for mut target in paths(code, &module) {
            if layer(layers, &target).is_none() {
                target = resolve(&target, &exports, sources);
            }
            // A layer, a module and an item.
            target.truncate(3);
            if layer(layers, &target) > Some(own) {
                found.insert(format!("{file} -> {}", target.join("::")));
            }
        }
    }
    found
}

fn module_of(file: &str) -> ItemPath<'_> {
    file.trim_end_matches(".rs")
        .trim_end_matches("/mod")
        .split('/')
        .collect()
}

/// The position of the layer that a path starts with.
fn layer(layers: Layers, path: &[&str]) -> Option<usize> {
    layers.iter().position(|name| path.first() == Some(name))
}

/// Replaces a name that `lib.rs` re-exports with its real path. A name that no module lists comes from the first glob.
fn resolve<'a>(path: &[&'a str], exports: &[ItemPath<'a>], sources: &Sources) -> ItemPath<'a> {
    let named = exports.iter().find(|export| export.last() == path.first());
    let globs = || exports.iter().filter(|export| export.ends_with(&["*"]));
    let by_glob = globs().find(|glob| {
        let code = sources.get(&glob.join("/").replace('*', "mod.rs"));
        code.zip(path.first()).is_some_and(|(code, name)| is_public(code, name))
    });
    let export = named.or(by_glob).or(globs().next());
    let (_, parent) = export.and_then(|it| it.split_last()).expect("a re-export in lib.rs");
    [parent, path].concat()
}

/// Whether a module declares or re-exports this name.
fn is_public(code: &str, name: &str) -> bool {
    code.split("\npub").skip(1).any(|item| {
        let item = item.trim_start_matches("(crate)");
        let ends: &[char] = if item.starts_with(" use ") {
            &[';']
        } else {
            &[';', '{', '(', ':']
        };
        let head = item.split(ends).next().unwrap_or_default();
        head.split(|c: char| !c.is_alphanumeric() && c != '_')
            .any(|word| word == name)
    })
}

/// The paths in a module's code that start with `crate`, `self` or `super`, as seen from the root of the crate.
fn paths<'a>(code: &'a str, module: &[&'a str]) -> Vec<ItemPath<'a>> {
    let mut found = Vec::new();
    let mut rest = code;
    while !rest.is_empty() {
        rest = match token(rest) {
            ("crate" | "self" | "super", after) if after.starts_with("::") => {
                read_tree(rest, module.to_vec(), &mut found)
            }
            (_, after) => after,
        };
    }
    found
}

/// Reads a path or a `use` tree that continues `path`, and returns the code after it.
fn read_tree<'a>(code: &'a str, mut path: ItemPath<'a>, found: &mut Vec<ItemPath<'a>>) -> &'a str {
    let (segment, rest) = token(code);
    match segment {
        "{" => return read_branches(rest, &path, found),
        "crate" => path.clear(),
        "super" => path.truncate(path.len().saturating_sub(1)),
        "self" => {}
        name => path.push(name),
    }
    if let Some(rest) = rest.strip_prefix("::") {
        return read_tree(rest, path, found);
    }
    found.push(path);
    rest
}

/// Reads the branches of a `use` tree, and returns the code after its closing brace.
fn read_branches<'a>(mut code: &'a str, path: &[&'a str], found: &mut Vec<ItemPath<'a>>) -> &'a str {
    loop {
        code = match token(code) {
            ("}" | "", rest) => return rest,
            (",", rest) => rest,
            ("as", rest) => token(rest).1,
            _ => read_tree(code, path.to_vec(), found),
        };
    }
}

/// Splits off the first word, or else the first character that is not a space.
fn token(code: &str) -> (&str, &str) {
    let code = code.trim_start();
    let word_bytes = code.find(|c: char| !c.is_alphanumeric() && c != '_');
    let first_bytes = code.chars().next().map_or(0, char::len_utf8);
    code.split_at(word_bytes.unwrap_or(code.len()).max(first_bytes))
}
