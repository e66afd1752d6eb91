//! The syntax of every option that turns something on or off: `--flag[=BOOL]`.
//!
//! Declare such an option as `#[arg(long)]` with the type `Option<bool>`. [`with_optional_values`] does the rest.

use std::{any::TypeId, collections::BTreeSet, ffi::OsString};

use clap::{Arg, ArgMatches, Command};

/// Options that were released without the form `--flag true`. After one of them, `true` can be the name of an object.
const RELEASED_WITHOUT_SEPARATE_VALUE: [&str; 11] = [
    "--allow-others",
    "--change-passwords",
    "--default",
    "--groups",
    "--last",
    "--must-change-password",
    "--nested-groups",
    "--referrals",
    "--reset-passwords",
    "--suspends-others",
    "--write-contacts",
];

/// Gives all boolean options of a command and of its subcommands the form `--flag[=BOOL]`.
pub fn with_optional_values(command: Command) -> Command {
    let convert = |option: Arg| match is_boolean(&option) {
        true => option
            .value_name("BOOL")
            .num_args(0..=1)
            .require_equals(true)
            .default_missing_value("true")
            .hide_possible_values(true),
        false => option,
    };
    command.mut_args(convert).mut_subcommands(with_optional_values)
}

/// Parses a command line, in which `--flag false` means `--flag=false`.
///
/// # Errors
/// The command line is invalid, or asks for help.
pub fn parse(mut command: Command, words: &[OsString]) -> Result<ArgMatches, clap::Error> {
    let mut flags = BTreeSet::new();
    collect_flags(&command, &mut flags);
    command
        .try_get_matches_from_mut(joined(words, &flags))
        .or_else(|error| {
            flags.retain(|flag| !RELEASED_WITHOUT_SEPARATE_VALUE.contains(&flag.as_str()));
            let released = command.try_get_matches_from_mut(joined(words, &flags));
            released.map_err(|_| error)
        })
}

/// Whether an option takes `true` or `false`. A switch such as `--yes` takes no value.
pub fn is_boolean(option: &Arg) -> bool {
    option.get_action().takes_values() && option.get_value_parser().type_id() == TypeId::of::<bool>()
}

fn collect_flags(command: &Command, flags: &mut BTreeSet<String>) {
    let options = command.get_arguments().filter(|option| is_boolean(option));
    flags.extend(options.filter_map(Arg::get_long).map(|name| format!("--{name}")));
    for subcommand in command.get_subcommands() {
        collect_flags(subcommand, flags);
    }
}

/// Joins each of these flags with a `true` or `false` that follows it.
fn joined(words: &[OsString], flags: &BTreeSet<String>) -> Vec<OsString> {
    let end = words.iter().position(|word| word == "--").unwrap_or(words.len());
    let is_flag = |word: &OsString| word.to_str().is_some_and(|word| flags.contains(word));
    let mut line: Vec<OsString> = Vec::new();
    for word in &words[..end] {
        match line.last_mut() {
            Some(flag) if is_flag(flag) && (word == "true" || word == "false") => {
                flag.push("=");
                flag.push(word);
            }
            _ => line.push(word.clone()),
        }
    }
    line.extend_from_slice(&words[end..]);
    line
}
