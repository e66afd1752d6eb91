//! Collects the texts, styles and scripts of all pages, and fails if a text is missing in one of the languages.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::{env, fs};

/// In the order of `Language`, without English, which stands in the sources.
const LANGUAGES: [&str; 5] = ["de", "fr", "it", "es", "tr"];

const FOLDERS: [&str; 5] = [
    "../ui/assets",
    "../ui/src",
    "../console/src",
    "../portal/assets",
    "../portal/src",
];
const NODE: &str = "../..";
const TOOLKIT: &str = "../ui";
const PORTAL: &str = "../portal";
/// The crate that declares the messages, and the folder with their translations.
const CATALOGUE: &str = "../../base/message";
const MESSAGES: &str = "messages";

/// For each English text or code, the file that translates it and its translations.
type Catalogue<'a> = BTreeMap<String, (&'a Path, Vec<String>)>;
type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> Result<()> {
    let out = PathBuf::from(env::var("OUT_DIR")?);
    let mut files = Vec::new();
    for folder in FOLDERS {
        println!("cargo::rerun-if-changed={folder}");
        list(Path::new(folder), &mut files)?;
    }
    fs::write(out.join("texts.rs"), texts(&files)?)?;
    fs::write(out.join("messages.rs"), messages()?)?;
    fs::write(out.join("assets.rs"), assets(&files)?)?;
    Ok(())
}

fn list(folder: &Path, into: &mut Vec<PathBuf>) -> Result<()> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    for path in entries.collect::<Result<BTreeSet<_>>>()? {
        match path.is_dir() {
            true => list(&path, into)?,
            false => into.push(path),
        }
    }
    Ok(())
}

fn ending_in<'a>(files: &'a [PathBuf], extensions: &'a [&str]) -> impl Iterator<Item = &'a PathBuf> {
    let is_wanted = |file: &&PathBuf| extensions.iter().any(|one| file.extension() == Some(one.as_ref()));
    files.iter().filter(is_wanted)
}

/// `../ui` for `../ui/src/lib.rs`.
fn crate_of(file: &Path) -> PathBuf {
    file.iter().take(2).collect()
}

/// `src/lib.rs` for `../ui/src/lib.rs`.
fn within_crate(file: &Path) -> PathBuf {
    file.iter().skip(2).collect()
}

/// All styles as one file, and every script and drawing under its own name.
fn assets(files: &[PathBuf]) -> Result<String> {
    // A later rule overrides an earlier one. The general styles in `assets` come first, and those of the portals last.
    let mut styles = Vec::from_iter(ending_in(files, &["css"]));
    styles.sort_by_key(|file| (file.starts_with(PORTAL), within_crate(file)));
    let styles = styles.into_iter().map(fs::read_to_string);
    let styles = styles.collect::<std::io::Result<String>>()?;
    let mut code = format!("&[(\"console.css\", {styles:?}),");
    for file in ending_in(files, &["js", "svg"]).filter(|file| within_crate(file).starts_with("assets")) {
        let name = file.file_name().unwrap_or_default();
        write!(code, "({name:?}, {:?}),", fs::read_to_string(file)?)?;
    }
    Ok(code + "]")
}

fn texts(files: &[PathBuf]) -> Result<String> {
    let mut catalogue = Catalogue::new();
    for file in ending_in(files, &["toml"]) {
        read(file, &mut catalogue, str::to_owned)?;
    }
    compare(files, &catalogue)?;
    Ok(table(catalogue))
}

/// The translations of messages, by code. Every message is translated and used, and every translation has a message.
fn messages() -> Result<String> {
    println!("cargo::rerun-if-changed={MESSAGES}");
    let declared = BTreeMap::from_iter(quorate_message::msg::all().map(|one| (one.code, one.english)));
    let (mut files, mut catalogue) = (Vec::new(), Catalogue::new());
    list(Path::new(MESSAGES), &mut files)?;
    for file in &files {
        read(file, &mut catalogue, |code| {
            declared.get(code).unwrap_or(&"").to_string()
        })?;
    }
    for (code, (file, _)) in &catalogue {
        if !declared.contains_key(code.as_str()) {
            refuse(file, code, "is not the code of a message");
        }
    }
    let used = used_codes()?;
    for code in declared.into_keys() {
        if !catalogue.contains_key(code) {
            refuse(Path::new(MESSAGES), code, "has no translations");
        }
        if !used.contains(code) {
            refuse(Path::new(CATALOGUE), code, "is not used");
        }
    }
    Ok(table(catalogue))
}

/// Every `msg::code` in the sources of the other crates.
fn used_codes() -> Result<BTreeSet<String>> {
    let (mut files, mut codes) = (Vec::new(), BTreeSet::new());
    let mut folders = vec![Path::new(NODE).join("src")];
    for group in fs::read_dir(NODE)? {
        let group = group?;
        if group.file_type()?.is_dir() {
            for member in fs::read_dir(group.path())? {
                folders.push(member?.path().join("src"));
            }
        }
    }
    for folder in folders {
        if folder.is_dir() && !folder.starts_with(CATALOGUE) {
            println!("cargo::rerun-if-changed={}", folder.display());
            list(&folder, &mut files)?;
        }
    }
    for file in ending_in(&files, &["rs"]) {
        let source = fs::read_to_string(file)?;
        let names = source
            .split("msg::")
            .skip(1)
            .filter_map(|rest| rest.split(|c: char| !c.is_alphanumeric() && c != '_').next());
        codes.extend(names.map(str::to_owned));
    }
    Ok(codes)
}

fn table(catalogue: Catalogue) -> String {
    let rows = catalogue
        .into_iter()
        .map(|(key, (_, translations))| (key, translations));
    format!("&{:?}", Vec::from_iter(rows))
}

/// Reads a file of translations. `english` finds the English text for a key.
fn read<'a>(file: &'a Path, into: &mut Catalogue<'a>, english: impl Fn(&str) -> String) -> Result<()> {
    let entries = toml::from_str(&fs::read_to_string(file)?);
    let entries: BTreeMap<String, BTreeMap<String, String>> =
        entries.map_err(|error| format!("{}: {error}", file.display()))?;
    for (key, mut others) in entries {
        let translations = LANGUAGES.map(|language| others.remove(language).unwrap_or_default());
        for (language, text) in LANGUAGES.iter().zip(&translations) {
            if text.is_empty() || placeholders(text) != placeholders(&english(&key)) {
                refuse(file, &key, &format!("needs `{language}`, with the same placeholders"));
            }
        }
        if into.insert(key.clone(), (file, translations.into())).is_some() {
            refuse(file, &key, "is translated twice: keep it in the folder above both uses");
        }
    }
    Ok(())
}

/// Every text of the sources is translated, in its own crate or in the toolkit, and every translation is used.
fn compare(files: &[PathBuf], catalogue: &Catalogue) -> Result<()> {
    let mut unused = BTreeSet::from_iter(catalogue.keys().map(String::as_str));
    for file in ending_in(files, &["rs", "html"]) {
        for english in literals(&fs::read_to_string(file)?) {
            unused.remove(english);
            match catalogue.get(english) {
                None => refuse(file, english, "is in no texts.toml"),
                Some((home, _)) if home.starts_with(TOOLKIT) || home.starts_with(crate_of(file)) => {}
                Some(_) => refuse(
                    file,
                    english,
                    "is translated in another crate: move it to ui/src/texts.toml",
                ),
            }
        }
    }
    for english in unused {
        refuse(catalogue[english].0, english, "is not used");
    }
    Ok(())
}

/// The arguments of the function `t` in Rust or in a template.
fn literals(source: &str) -> impl Iterator<Item = &str> {
    let calls = source
        .match_indices("t(")
        .map(|(at, call)| (&source[..at], &source[at + call.len()..]));
    calls
        .filter(|(before, _)| !before.ends_with(|c: char| c.is_alphanumeric() || c == '_'))
        .filter_map(|(_, after)| after.trim_start().strip_prefix('"')?.split('"').next())
}

fn placeholders(text: &str) -> BTreeSet<&str> {
    let opened = text.split('{').skip(1);
    opened.filter_map(|rest| Some(rest.split_once('}')?.0)).collect()
}

fn refuse(file: &Path, english: &str, problem: &str) {
    println!("cargo::error={}: {english:?} {problem}", file.display());
}
