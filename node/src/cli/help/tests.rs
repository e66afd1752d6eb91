use super::*;
use crate::cli::{command, parse};

/// The commands that change nothing in a cluster or on a node.
const READING: &str = "list show status current explain weakest exceptions what-if attributes presets ca certificate \
    lookup test preview check export compare follow verify evidence statistics clients tokens report doctor wait code \
    completions exit-codes kept-restrictions risk devices sessions stock short-keys";

/// The path of every command that `--help` lists, and whether it has subcommands.
fn paths() -> Vec<(String, bool)> {
    let (root, mut found) = (command(), Vec::new());
    let mut commands = vec![(String::new(), &root)];
    while let Some((path, command)) = commands.pop() {
        let shown = command.get_subcommands().filter(|it| !it.is_hide_set());
        commands.extend(shown.map(|it| (format!("{path} {}", it.get_name()).trim().to_owned(), it)));
        found.push((path, command.has_subcommands()));
    }
    found
}

fn help(line: &str) -> String {
    crate::cli::tests::parse(&format!("quorate {line}"))
        .expect_err("help ends the parsing")
        .to_string()
}

#[test]
fn every_short_help_fits_on_one_screen() {
    let mut root = shown(command().term_width(80), Form::Short);
    let mut too_long = Vec::new();
    for (path, _) in paths() {
        let words = ["quorate"].into_iter().chain(path.split_whitespace()).chain(["-h"]);
        let text = root.try_get_matches_from_mut(words).expect_err("is help").to_string();
        if text.lines().count() > 40 {
            too_long.push(text);
        }
    }
    assert!(too_long.is_empty(), "{}", too_long.join("\n"));
}

#[test]
fn every_command_that_changes_something_has_an_example_that_parses() {
    let mut problems = Vec::new();
    for (path, has_subcommands) in paths() {
        let own = Vec::from_iter(examples::of(&path).into_iter().filter(|it| it.path == path));
        let is_reading = READING
            .split_whitespace()
            .any(|verb| path.rsplit(' ').next() == Some(verb));
        if own.is_empty() && !has_subcommands && !is_reading {
            problems.push(format!("{path} has no example"));
        }
        for example in own {
            let quoted = example.line.split('"').enumerate();
            let words = quoted.flat_map(|(place, part)| match place % 2 {
                0 => Vec::from_iter(part.split_whitespace()),
                _ => vec![part],
            });
            if let Err(error) = parse(&Vec::from_iter(
                ["quorate"].into_iter().chain(words).map(OsString::from),
            )) {
                problems.push(format!("{}: {error}", example.line));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn arguments_have_their_own_heading() {
    for line in ["import -h", "import --help"] {
        assert!(help(line).contains("Arguments:\n  <FILE>"), "{}", help(line));
    }
}

#[test]
fn hidden_options_are_in_the_long_help_if_they_apply_and_are_always_accepted() {
    let (short, long) = (help("client create -h"), help("client create --help"));
    assert!(short.contains("--network") && !short.contains("--separator"), "{short}");
    assert!(
        long.contains("More options:") && long.contains("--separator") && long.contains("--preview"),
        "{long}"
    );
    assert!(!help("client list --help").contains("--preview"));
    assert!(crate::cli::tests::parse("quorate client list --preview").is_ok());
    assert!(!help("-h").contains("syslog-profile") && help("--help").contains("syslog-profile"));
}
