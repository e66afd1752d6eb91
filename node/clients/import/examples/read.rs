//! Prints what is read of a file, secrets included, without a node. Another form of the same file must print the same:
//!
//! `cargo run --package quorate-import --example read -- FILE [KEY_FILE]`
#![allow(dead_code, reason = "the tests use more of it")]

#[path = "../tests/all/shown.rs"]
mod shown;

use std::{error::Error, fs, process::ExitCode};

use quorate_import::formats::{Options, read};

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let mut arguments = std::env::args_os().skip(1);
    let file = arguments.next().ok_or("the file is missing")?;
    let options = Options {
        key_file: arguments.next().map(fs::read).transpose()?.map(Into::into),
        ..Options::default()
    };
    let import = read(&fs::read(file)?, &options)?;
    import.users.iter().for_each(|user| print!("{}", shown::user(user)));
    import.tokens.iter().for_each(|token| print!("{}", shown::token(token)));
    eprint!("{}", shown::report(&import.report));
    let is_complete = import.report.totals().wrong == 0;
    Ok(if is_complete {
        ExitCode::SUCCESS
    } else {
        ExitCode::from(3)
    })
}
