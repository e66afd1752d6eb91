//! The two forms of the help: `-h` fits on one screen, and `--help` has everything.
//!
//! Both change a copy of the commands that is only printed, so whatever they hide is still accepted.

mod examples;
pub(super) mod headings;
#[cfg(test)]
mod tests;

use std::ffi::OsString;

use clap::error::ErrorKind;
use clap::{Arg, Command};

/// `-h` shows all options of a command that has at most this many, and otherwise those of its examples.
const FEW_OPTIONS: usize = 4;

/// `-h` shows at most this many examples.
const EXAMPLES: usize = 3;

/// What `-h` lists, for the commands that have too many subcommands for one screen.
#[rustfmt::skip]
const EVERYDAY: [(&str, &[&str]); 3] = [
    ("", &[
        "demo", "init", "join", "status", "console", "user", "token", "invitation", "rollout", "import", "directory",
        "client", "application", "policy", "portal", "gateway", "audit", "doctor", "radius",
    ]),
    ("user", &["list", "show", "create", "set", "access", "unlock", "disable", "enable", "delete", "sign-out"]),
    ("token", &["list", "show", "create", "verify", "assign", "lose", "disable", "enable", "delete"]),
];

/// The subcommands that take the options for previews and lockouts from their parent.
const SAFEGUARDED: [&str; 7] = ["create", "set", "delete", "disable", "enable", "import", "bulk"];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Short,
    Long,
}

/// Replaces clap's own help, if that is what the parsing has ended with.
pub(super) fn instead_of(error: clap::Error, root: Command, words: &[OsString]) -> clap::Error {
    let form = match error.kind() {
        ErrorKind::DisplayHelp if words.iter().all(|word| word != "-h") => Form::Long,
        ErrorKind::DisplayHelp | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => Form::Short,
        _ => return error,
    };
    quorate_cli::booleans::parse(shown(root, form), words)
        .err()
        .unwrap_or(error)
}

fn shown(root: Command, form: Form) -> Command {
    let root = arranged(root.propagate_version(form == Form::Long), "", &[], form);
    match form {
        Form::Short => root
            .after_help("Try it:       quorate demo\nOne command:  quorate COMMAND -h\nAll commands: quorate --help"),
        Form::Long => headings::group(root),
    }
}

/// `path` has the words after `quorate`, and `inherited` the global options of the commands above.
fn arranged(mut command: Command, path: &str, inherited: &[Arg], form: Form) -> Command {
    let own = Vec::from_iter(command.get_arguments().map(|it| it.get_id().clone()));
    let inherited = inherited.iter().filter(|it| !own.contains(it.get_id()));
    let globals = command.get_arguments().filter(|it| it.is_global_set());
    let passed_on = Vec::from_iter(globals.chain(inherited.clone()).cloned());
    let examples = examples::of(path);
    let few = command.get_arguments().filter(|it| is_own_option(it)).count() <= FEW_OPTIONS;
    let is_common = |option: &Arg| {
        let is_used = |name| examples.iter().any(|it| it.path == path && it.uses(name));
        option.is_positional()
            || option.is_required_set()
            || (few && is_own_option(option))
            || option.get_long().is_some_and(is_used)
    };
    let inherited = Vec::from_iter(inherited.map(|it| it.clone().hide(it.is_hide_set() || !applies(it, &command))));
    command = command.args(inherited).mut_args(|option| match form {
        // An argument would otherwise get the heading of the options that are declared before it.
        _ if option.is_positional() => option.help_heading(None),
        Form::Short if is_common(&option) => option.help_heading(None).display_order(0),
        Form::Short => option.hide(true),
        Form::Long if option.get_help_heading().is_some() => option,
        Form::Long if option.is_global_set() => option.help_heading("General"),
        Form::Long if is_common(&option) || examples.is_empty() => option,
        Form::Long => option.help_heading("More options"),
    });
    let everyday = EVERYDAY.iter().find(|it| it.0 == path && form == Form::Short);
    command = command.mut_subcommands(|mut sub| {
        let name = sub.get_name().to_owned();
        if let Some((_, names)) = everyday {
            let place = names.iter().position(|it| *it == name);
            sub = sub.hide(place.is_none()).display_order(place.unwrap_or_default());
        }
        arranged(sub, format!("{path} {name}").trim(), &passed_on, form)
    });
    match form {
        Form::Short => shortened(command, path, &examples),
        Form::Long => with_examples(command, &examples),
    }
}

fn is_own_option(option: &Arg) -> bool {
    !option.is_positional() && !option.is_global_set() && !option.is_hide_set() && option.get_help_heading().is_none()
}

/// Whether an option of its parent does anything for a command.
fn applies(option: &Arg, command: &Command) -> bool {
    let is_safeguarded = SAFEGUARDED.contains(&command.get_name());
    let is_permanent = command
        .get_after_help()
        .is_some_and(|it| it.to_string() == quorate_cli::PERMANENT_CREATION);
    match option.get_long() {
        Some("preview" | "allow-lockout") => is_safeguarded,
        Some("confirm-within") => !is_permanent && (is_safeguarded || command.get_name() == "rotate-secret"),
        _ => true,
    }
}

fn shortened(command: Command, path: &str, examples: &[&examples::Example]) -> Command {
    let about = command.get_about().map(ToString::to_string).unwrap_or_default();
    let mut footer = format!("For more, run: quorate {path} --help");
    if path == "exit-codes" {
        return command.disable_help_subcommand(true);
    }
    if !examples.is_empty() {
        footer = format!(
            "{}\n\n{footer}",
            examples::text(examples.iter().copied().take(EXAMPLES))
        );
    }
    // The list of subcommands shows only the first sentence, and the command's own help continues with the rest.
    let (first, rest) = about.split_once(". ").unwrap_or((&about, ""));
    let rest = if rest.is_empty() {
        String::new()
    } else {
        format!(". {rest}")
    };
    let template = format!("{{about}}{rest}\n\n{{usage-heading}} {{usage}}\n\n{{all-args}}{{after-help}}");
    command
        .about(first.to_owned())
        .after_help(footer)
        .help_template(template)
}

fn with_examples(command: Command, examples: &[&examples::Example]) -> Command {
    let details = command.get_after_help().map(ToString::to_string).unwrap_or_default();
    if examples.is_empty() || details.contains("  quorate ") {
        return command;
    }
    let text = format!("{details}\n\n{}", examples::text(examples.iter().copied()));
    command.after_help(text.trim_start().to_owned())
}
