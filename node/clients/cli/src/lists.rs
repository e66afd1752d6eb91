//! Lets the options with `value_delimiter = ','` take every form of a list. The node splits the values of the others.

use std::ffi::OsString;

use clap::Command;
use quorate_address::list;

/// The command line, with only commas between the entries of these options.
pub fn with_commas(mut command: &Command, words: &[OsString]) -> Vec<OsString> {
    let (mut line, mut is_value) = (words.to_vec(), false);
    for word in line.iter_mut().take_while(|word| word.as_os_str() != "--") {
        let text = word.to_str().unwrap_or_default().to_owned();
        match text.split_once('=') {
            _ if is_value && !text.is_empty() => *word = list::entries(&text).join(",").into(),
            Some((option, value)) if takes_list(command, option) => {
                *word = format!("{option}={}", list::entries(value).join(",")).into();
            }
            _ => command = command.find_subcommand(&text).unwrap_or(command),
        }
        is_value = takes_list(command, &text);
    }
    line
}

fn takes_list(command: &Command, word: &str) -> bool {
    let mut options = command.get_arguments().filter(|it| it.get_value_delimiter().is_some());
    word.strip_prefix("--")
        .is_some_and(|name| options.any(|it| it.get_long() == Some(name)))
}
