//! Text within the width of a terminal. IDs, URIs and commands are never broken, so that they can be copied.

use std::{io::IsTerminal, os::fd::AsFd};

/// The columns of an output, or no limit if it is not a terminal.
pub fn width_of(output: impl IsTerminal + AsFd) -> usize {
    match output.is_terminal() {
        true => terminal_size::terminal_size_of(output).map_or(80, |(width, _)| usize::from(width.0)),
        false => usize::MAX,
    }
}

/// Breaks lines that are too long. Each continues `hang` columns further in than it began.
pub fn prose(text: &str, width: usize, hang: usize) -> String {
    let lines = text.split('\n').map(|line| {
        let indent = " ".repeat(line.len() - line.trim_start_matches(' ').len() + hang);
        let (mut done, mut last) = (String::new(), String::new());
        for word in words(line) {
            let taken = last.chars().count();
            if taken > indent.len() && taken + word.trim_end().chars().count() > width {
                done += last.trim_end();
                done.push('\n');
                last.clone_from(&indent);
            }
            last += word;
        }
        done + &last
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// The words of a line with the blanks behind them. A command at its end counts as one.
fn words(line: &str) -> impl Iterator<Item = &str> {
    let begins_command = |at: &usize| *at == 0 || line[..*at].ends_with(": ") || line[..*at].ends_with("  ");
    let command = line.match_indices("quorate ").map(|(at, _)| at).find(begins_command);
    let (text, command) = line.split_at(command.unwrap_or(line.len()));
    text.split_inclusive(' ')
        .chain(Some(command).filter(|command| !command.is_empty()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_continue_further_in_and_what_is_copied_stays_whole() {
        let text = "error: the login was rejected by the server\n  to see why: quorate audit list --last 5";
        let wanted = "error: the login was\n  rejected by the server\n  to see why:\n    quorate audit list --last 5";
        assert_eq!(prose(text, 24, 2), wanted);
        assert_eq!(prose(text, usize::MAX, 2), text);
        let uri = "URI  otpauth://totp/Quorate:alice?digits=6";
        assert_eq!(prose(uri, 24, 5), uri);
    }
}
