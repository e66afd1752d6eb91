//! Shows the code on standard output, if that is a terminal or a file that only its owner reads.
//!
//! It is kept apart from the node's messages on standard error: those are filtered by level, and often passed on.

use std::io::{self, IsTerminal, Write};
use std::path::Path;

use rustix::fs::{FileType, Mode, fstat};

/// Says where the setup is and what its code is. The journal, a pipe or a shared file gets only the code's place.
pub fn announce(url: &str, code: &str, file: &Path) {
    let mut out = io::stdout().lock();
    let is_private = out.is_terminal()
        || fstat(&out).is_ok_and(|stat| {
            FileType::from_raw_mode(stat.st_mode) == FileType::RegularFile
                && !Mode::from_raw_mode(stat.st_mode).intersects(Mode::RGRP | Mode::ROTH)
        });
    // Without an output the code is still in its file.
    let _ = match is_private {
        true => writeln!(out, "Set up Quorate at {url} with the one-time code {code}"),
        false => writeln!(
            out,
            "Set up Quorate at {url} with the one-time code in {}",
            file.display()
        ),
    };
}

/// Shows what the browser's warning can be checked against.
pub fn announce_certificate(fingerprint: &str) {
    let _ = writeln!(io::stdout(), "The certificate's SHA-256 fingerprint is {fingerprint}");
}
