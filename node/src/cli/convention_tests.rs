//! Every command and option follows the conventions in `docs/reference/command-line.md`, and released spellings still work.

use std::{any::TypeId, collections::BTreeSet, ffi::OsString};

use clap::{Arg, Command};
use quorate_cli::{booleans::is_boolean, lists::with_commas, pem_file::PemFile};

use super::{command, help::headings::HEADINGS, tests::parse};

/// Calls `check` for every command that the help shows, and fails with everything that it reports.
fn check_commands(check: impl Fn(&str, &Command) -> Vec<String>) {
    let (root, mut found) = (command(), Vec::new());
    let mut commands = vec![("quorate".to_owned(), &root)];
    while let Some((path, command)) = commands.pop() {
        found.extend(check(&path, command).iter().map(|problem| format!("{path}: {problem}")));
        let shown = command.get_subcommands().filter(|it| !it.is_hide_set());
        commands.extend(shown.map(|it| (format!("{path} {}", it.get_name()), it)));
    }
    assert!(found.is_empty(), "{found:#?}");
}

fn check_options(check: impl Fn(&str, &Arg) -> Option<String>) {
    check_commands(|path, command| {
        let options = command.get_arguments().filter(|it| !it.is_hide_set());
        let problem = |option: &Arg| Some(format!("--{} {}", option.get_long()?, check(path, option)?));
        options.filter_map(problem).collect()
    });
}

fn value_name(option: &Arg) -> &str {
    option
        .get_value_names()
        .and_then(<[_]>::first)
        .map_or("", |name| name.as_str())
}

/// The error with which an option's parser rejects a value.
fn rejection(option: &Arg, value: &str) -> Option<String> {
    let alone = Command::new("x").arg(Arg::new("value").value_parser(option.get_value_parser().clone()));
    alone
        .try_get_matches_from(["x", value])
        .err()
        .map(|error| error.to_string())
}

#[test]
fn every_command_has_one_heading() {
    let root = command();
    let shown = root.get_subcommands().filter(|it| !it.is_hide_set());
    let mut shown = Vec::from_iter(shown.map(Command::get_name));
    let mut listed = Vec::from_iter(HEADINGS.iter().flat_map(|(_, names)| names.iter().copied()));
    shown.sort_unstable();
    listed.sort_unstable();
    assert_eq!(shown, listed);
    let help = parse("quorate --help").expect_err("help ends the parsing").to_string();
    assert!(
        help.contains("\n\nUsers and tokens:\n  user                Manage users\n"),
        "{help}"
    );
    assert!(help.contains("--json") && help.contains("quorate demo"), "{help}");
}

#[test]
fn every_duration_option_takes_units() {
    let units = ["ms", "s", "seconds", "minutes", "h", "hours", "days"];
    let ends_in_unit = |name: &str| units.contains(&name.rsplit(['-', '_']).next().unwrap_or(name));
    check_options(|path, option| {
        if ends_in_unit(option.get_long()?) {
            return Some("has a unit in its name".to_owned());
        }
        let has_unit = ends_in_unit(option.get_id().as_str()) || ends_in_unit(&value_name(option).to_lowercase());
        if value_name(option) != "DURATION" {
            // `code --at` is a point in time.
            return (has_unit && path != "quorate code").then(|| "is not declared as a duration".to_owned());
        }
        let is_explained = |error: &String| ["counts whole", "use at "].iter().any(|it| error.contains(it));
        let mut errors = ["90s", "10m", "7d"]
            .into_iter()
            .filter_map(|value| rejection(option, value));
        let is_shared = rejection(option, "1 parsec").is_some_and(|error| error.contains("90s, 10m or 7d"));
        let other = (!is_shared).then(|| "has a parser of its own".to_owned());
        errors.find(|error| !is_explained(error)).or(other)
    });
}

#[test]
fn every_boolean_option_takes_an_optional_value() {
    fn collect(command: &Command, names: &mut BTreeSet<String>) {
        let booleans = command.get_arguments().filter(|it| is_boolean(it));
        names.extend(booleans.filter_map(Arg::get_long).map(str::to_owned));
        command.get_subcommands().for_each(|it| collect(it, names));
    }
    let mut booleans = BTreeSet::new();
    collect(&command(), &mut booleans);
    check_options(|_, option| {
        let has_boolean_type = option.get_value_parser().type_id() == TypeId::of::<bool>();
        let is_right = match (has_boolean_type, option.get_action().takes_values()) {
            (true, true) => option.is_require_equals_set() && option.get_num_args() == Some((0..=1).into()),
            // What is a setting in one command is no mere switch in another.
            (_, false) => !booleans.contains(option.get_long()?),
            (false, true) => !["BOOL", "true|false", "yes|no", "on|off"].contains(&value_name(option)),
        };
        (!is_right).then(|| "does not have the form --flag[=BOOL]".to_owned())
    });
}

#[test]
fn every_certificate_option_uses_the_one_reader() {
    let der = OsString::from(concat!(env!("CARGO_MANIFEST_DIR"), "/base/pem/samples/der.cer"));
    let read = PemFile::from(der).certificates();
    assert!(read.is_ok_and(|text| text.starts_with("-----BEGIN CERTIFICATE-----\n")));
    check_options(|path, option| {
        let name = option.get_long()?;
        let is_of_kind = name
            .split('-')
            .any(|word| ["ca", "certificate", "certificates", "crl"].contains(&word));
        // These files are written, or are read by the command itself and not sent to a node.
        let is_local = ["ca-file", "ca-out"].contains(&name) || path == "quorate audit verify";
        let is_read = option.get_value_parser().type_id() == TypeId::of::<PemFile>();
        (is_of_kind && value_name(option) == "FILE" && !is_local && !is_read).then(|| "is not a PemFile".to_owned())
    });
}

#[test]
fn every_proxy_option_has_one_for_its_password() {
    check_commands(|_, command| {
        let names = Vec::from_iter(command.get_arguments().filter_map(Arg::get_long));
        let proxies = names.iter().filter(|name| name.ends_with("proxy"));
        let needed = proxies.map(|name| format!("{name}-password-file"));
        needed.filter(|name| !names.contains(&name.as_str())).collect()
    });
}

#[test]
fn every_option_that_takes_commas_takes_every_form_of_a_list() {
    let root = command();
    check_options(|path, option| {
        let flag = format!("--{}", option.get_value_delimiter().and(option.get_long())?);
        let line = |list: &str| {
            let joined = format!("{flag}={list}");
            let words = path.split(' ').chain([flag.as_str(), list, joined.as_str()]);
            Vec::from_iter(words.map(OsString::from))
        };
        let read = with_commas(&root, &line("a, b;c # not d, e\r\nf"));
        (read != line("a,b,c,f")).then(|| format!("becomes {read:?}"))
    });
}

#[test]
fn every_command_uses_the_same_verbs() {
    let others = [
        "add", "new", "change", "edit", "update", "modify", "remove", "rm", "get", "ls", "whatif", "rename",
    ];
    check_commands(|path, command| {
        let shown = command.get_subcommands().filter(|it| !it.is_hide_set());
        let names = Vec::from_iter(shown.map(Command::get_name));
        // `quorate remove` takes a node out of the cluster, and deletes nothing.
        let wrong = names
            .iter()
            .filter(|name| others.contains(*name) && (path, **name) != ("quorate", "remove"));
        let mut problems = Vec::from_iter(wrong.map(|name| format!("has the verb {name}")));
        if names.contains(&"enable") && !names.contains(&"set") {
            problems.push("has no set".to_owned());
        }
        problems
    });
}

#[test]
fn the_help_uses_the_right_article() {
    check_commands(|_, command| {
        let about = command.get_about().map(ToString::to_string).unwrap_or_default();
        let wrong = [" a a", " a e", " a i", " a O", " a up"].into_iter();
        wrong.filter(|it| about.contains(it)).map(|_| about.clone()).collect()
    });
}

#[test]
fn released_spellings_mean_the_same_as_the_current_ones() {
    for (released, current) in [
        ("policy change --lock-s 3600", "policy set --lock-for 1h"),
        ("policy change --notify-users true", "policy set --notify-users"),
        ("policy whatif --rules a.toml", "policy what-if --rules a.toml"),
        ("role change admin --trust-days 7", "role set admin --trust-for 7d"),
        (
            "role change --may-trust false admin",
            "role set admin --may-trust=false",
        ),
        ("token change t --lasts-h 48", "token set t --lifetime 2d"),
        ("user change alice --name true", "user set alice --name=true"),
        ("console change --idle-s 600", "console set --idle-timeout 10m"),
        ("text remove sms de", "text delete sms de"),
        (
            "client change a --retry-timeout-ms 5000",
            "client set a --retry-timeout 5s",
        ),
        (
            "client change a --offline-days 30",
            "client set a --offline-lifetime 30d",
        ),
        ("reset-profile change a --expiry 180", "reset-profile set a --expiry 3m"),
        (
            "risk-policy change a --notify false",
            "risk-policy set a --notify=false",
        ),
        ("settings backup --every-hours 24", "settings backup --every 1d"),
        ("audit retention --days 90", "audit retention --max-age 90d"),
        ("key rotate --grace 60", "key rotate --grace 1m"),
        ("directory set a --groups false", "directory set a --groups=false"),
        ("directory set --groups false", "directory set false --groups"),
        (
            "user create --must-change-password true",
            "user create true --must-change-password",
        ),
    ] {
        let meaning = |line: &str| match parse(&format!("quorate {line}")) {
            Ok(parsed) => format!("{parsed:?}"),
            Err(error) => panic!("{line}: {error}"),
        };
        assert_eq!(meaning(released), meaning(current), "{released}");
    }
    for hidden in [
        "confirm p-1",
        "rule change a --always",
        "reply change a --vlan 20",
        "gateway change a --console",
        "directory rename a b",
        "directory names a --default",
        "directory remember-passwords a --hours 24",
        "settings backup --disable",
    ] {
        assert!(parse(&format!("quorate {hidden}")).is_ok(), "{hidden}");
    }
}

#[test]
fn set_requires_no_other_option() {
    check_commands(|path, command| {
        let options = command
            .get_arguments()
            .filter(|it| it.is_required_set() && !it.is_positional());
        let required = options.filter(|_| path.ends_with(" set"));
        required.map(|it| format!("requires {}", it.get_id())).collect()
    });
    for line in [
        "directory set a --groups-max-age 1h",
        "directory set a --nested-groups=false",
        "gateway set a --smtp tls://mail.example.org",
        "gateway set a --from a@example.org",
        "gateway set a --password-stdin",
        "gateway set a --ca ca.pem",
    ] {
        assert!(parse(&format!("quorate {line}")).is_ok(), "{line}");
    }
    assert!(parse("quorate client create --single-sign-on false --api --application a").is_err());
}
