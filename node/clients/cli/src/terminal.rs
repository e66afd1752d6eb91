//! Prompts at the terminal, files with secrets, and QR codes.

use std::{
    fs::File,
    io::{IsTerminal, Read, Write},
    os::unix::fs::OpenOptionsExt,
    path::Path,
};

use quorate_api::Confidential;
use rustix::termios::{LocalModes, OptionalActions, Termios, tcgetattr, tcsetattr};
use zeroize::Zeroizing;

use crate::{
    exit::{Done, Failure, OrFail},
    limits,
};

/// Whether standard input is a terminal, so that someone can be asked.
pub fn is_interactive() -> bool {
    std::io::stdin().is_terminal()
}

/// Asks for a value without showing it on the screen.
///
/// # Errors
/// Refused if there is no terminal; `instead` tells how to pass the value in a script.
pub fn ask_secret(prompt: &str, instead: &str) -> Done<Zeroizing<String>> {
    show_prompt(prompt, instead)?;
    let _echo_off = EchoOff::begin();
    let line = read_line()?;
    eprintln!();
    Ok(line)
}

/// Asks for a value that may be shown.
///
/// # Errors
/// As [`ask_secret`].
pub fn ask(prompt: &str, instead: &str) -> Done<Zeroizing<String>> {
    show_prompt(prompt, instead)?;
    read_line()
}

fn show_prompt(prompt: &str, instead: &str) -> Done {
    if !is_interactive() {
        return Err(Failure::refused(format!("cannot ask for input without a terminal: {prompt}")).advise(instead));
    }
    eprint!("{prompt}: ");
    Ok(())
}

/// Asks for a new password, twice.
///
/// # Errors
/// As [`ask_secret`], or the passwords do not match.
pub fn ask_new_password(instead: &str) -> Done<Zeroizing<String>> {
    let first = ask_secret("New password", instead)?;
    let second = ask_secret("Repeat new password", instead)?;
    match first == second {
        true => Ok(first),
        false => Err(Failure::refused("the passwords do not match")),
    }
}

/// Reads standard input to its end, without the final line break.
///
/// # Errors
/// It cannot be read, is empty or too long, or is not UTF-8.
pub fn secret_from_stdin(what: &str) -> Done<Zeroizing<String>> {
    secret_of(std::io::stdin().lock(), what, "standard input")
}

/// For options such as `--password-stdin`: reads the secret from standard input if the option was given.
///
/// # Errors
/// As [`secret_from_stdin`].
pub fn secret_if(is_given: bool, what: &str) -> Done<Option<Confidential>> {
    let secret = is_given.then(|| secret_from_stdin(what)).transpose()?;
    Ok(secret.map(|secret| Confidential::new(secret.as_str())))
}

/// For options such as `--proxy-password-file`: reads the secret if the option was given.
///
/// # Errors
/// As [`secret_from`].
pub fn secret_in(file: Option<&Path>, what: &str) -> Done<Option<Confidential>> {
    let secret = file.map(|file| secret_from(file, what)).transpose()?;
    Ok(secret.map(|secret| Confidential::new(secret.as_str())))
}

/// The content of a file without its final line break; `-` reads the next line of standard input.
///
/// # Errors
/// It cannot be read, is empty or too long, or is not UTF-8.
pub fn secret_from(file: &Path, what: &str) -> Done<Zeroizing<String>> {
    if file == Path::new("-") {
        return read_line();
    }
    let unreadable = |e| Failure::system(format!("cannot read the {what} from {}", file.display()), e);
    let place = file.display().to_string();
    secret_of(File::open(file).map_err(unreadable)?, what, &place)
}

/// The content of a file with secrets. One that is longer than `most` bytes is refused before it is read: it would be
/// cut otherwise, or fill the memory.
///
/// # Errors
/// It cannot be read, or is too long.
pub fn bytes_from(file: &Path, most: usize) -> Done<Zeroizing<Vec<u8>>> {
    let unreadable = |e| Failure::system(format!("cannot read {}", file.display()), e);
    let opened = File::open(file).map_err(unreadable)?;
    let len = opened.metadata().map_err(unreadable)?.len();
    let known = usize::try_from(len).unwrap_or(usize::MAX);
    let bytes = match known <= most {
        // A pipe has no length.
        true => bytes_of(opened, known.max(limits::KEY_FILE_BYTES), most).map_err(unreadable)?,
        false => None,
    };
    bytes.ok_or_else(|| too_long(&file.display().to_string(), most))
}

/// The content of a file; `-` reads standard input.
///
/// # Errors
/// It cannot be read, is too long, or is not UTF-8.
pub fn text_from(file: &Path) -> Done<String> {
    let bytes = input_from(file, limits::TEXT_FILE_BYTES)?;
    let text = str::from_utf8(&bytes).or_fail(format!("cannot read {}", file.display()))?;
    Ok(text.to_owned())
}

/// Like [`bytes_from`]; `-` reads standard input.
pub(crate) fn input_from(file: &Path, most: usize) -> Done<Zeroizing<Vec<u8>>> {
    if file != Path::new("-") {
        return bytes_from(file, most);
    }
    let bytes = bytes_of(std::io::stdin(), most, most).or_fail("cannot read the input")?;
    bytes.ok_or_else(|| too_long("the input", most))
}

/// Reads metadata or a key set, in the encodings that editors on Windows save too.
pub fn document_from(file: &Path) -> Done<String> {
    Ok(quorate_saml::decode_text(&bytes_from(
        file,
        quorate_saml::limits::METADATA_BYTES,
    )?))
}

/// Creates a file that only its owner can read.
///
/// # Errors
/// It already exists, or cannot be created.
pub fn create_private(file: &Path) -> std::io::Result<File> {
    File::options().write(true).create_new(true).mode(0o600).open(file)
}

/// Writes a new file that only its owner can read, and flushes it to disk.
///
/// # Errors
/// It already exists, or cannot be written.
pub fn write_private(file: &Path, bytes: &[u8]) -> Done {
    let written = create_private(file).and_then(|mut opened| opened.write_all(bytes).and_then(|()| opened.sync_all()));
    written.or_fail(format!("cannot write {}", file.display()))
}

/// Reads to the end; `None` if that is further than `most` bytes. `expected` saves copies, which would not be wiped.
fn bytes_of(from: impl Read, expected: usize, most: usize) -> std::io::Result<Option<Zeroizing<Vec<u8>>>> {
    let mut bytes = Zeroizing::new(Vec::with_capacity(expected.min(most) + 1));
    from.take(most as u64 + 1).read_to_end(&mut bytes)?;
    Ok((bytes.len() <= most).then_some(bytes))
}

fn too_long(what: &str, most: usize) -> Failure {
    let limit = match most >> 20 {
        0 => format!("{most} bytes"),
        mib => format!("{mib} MiB"),
    };
    Failure::refused(format!("{what} is longer than {limit}")).advise("check that you passed the right file")
}

fn secret_of(from: impl Read, what: &str, place: &str) -> Done<Zeroizing<String>> {
    let most = limits::KEY_FILE_BYTES;
    let unreadable = |e| Failure::system(format!("cannot read the {what} from {place}"), e);
    let refused = |why: &str| Failure::refused(format!("the {what} from {place} {why}"));
    let long = || too_long(&format!("the {what} from {place}"), most);
    // A line break at the end does not count.
    let bytes = bytes_of(from, most, most + 2).map_err(unreadable)?.ok_or_else(long)?;
    let text = std::str::from_utf8(&bytes).map_err(|_| refused("is not UTF-8").advise("save the file as UTF-8"))?;
    // Notepad marks UTF-8.
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let text = text.trim_end_matches(['\n', '\r']);
    match text.len() {
        0 => Err(refused("is empty")),
        len if len > most => Err(long()),
        _ => Ok(Zeroizing::new(text.to_owned())),
    }
}

fn read_line() -> Done<Zeroizing<String>> {
    let _ = std::io::stderr().flush();
    let mut line = Zeroizing::new(String::new());
    let read = std::io::stdin().read_line(&mut line);
    if read.or_fail("cannot read standard input")? == 0 {
        return Err(Failure::failed("standard input was closed"));
    }
    let trimmed = line.trim_end_matches(['\n', '\r']).len();
    line.truncate(trimmed);
    Ok(line)
}

/// Turns off the terminal's echo until it is dropped.
struct EchoOff(Option<Termios>);

impl EchoOff {
    fn begin() -> Self {
        let Ok(before) = tcgetattr(std::io::stdin()) else {
            return EchoOff(None);
        };
        let mut quiet = before.clone();
        quiet.local_modes.remove(LocalModes::ECHO);
        let _ = tcsetattr(std::io::stdin(), OptionalActions::Flush, &quiet);
        EchoOff(Some(before))
    }
}

impl Drop for EchoOff {
    fn drop(&mut self) {
        if let Some(before) = &self.0 {
            let _ = tcsetattr(std::io::stdin(), OptionalActions::Flush, before);
        }
    }
}

/// `text` as a QR code in half blocks, for standard output; `None` if it is too long.
pub fn qr(text: &str) -> Option<String> {
    draw_qr(text, std::io::stdout().is_terminal())
}

/// `text` as a QR code in SVG, for a web page or a printer; `None` if it is too long.
pub fn qr_svg(text: &str) -> Option<Zeroizing<String>> {
    use qrcode::{EcLevel, QrCode, render::svg::Color};
    let code = QrCode::with_error_correction_level(text, EcLevel::M).ok()?;
    let svg = code.render::<Color<'_>>().min_dimensions(256, 256).build();
    Some(Zeroizing::new(svg))
}

/// On a terminal the code is black on white whatever the terminal's colours are, because many phones cannot read an
/// inverted code. Without colours, blocks are the light modules, as on a dark terminal.
fn draw_qr(text: &str, coloured: bool) -> Option<String> {
    use qrcode::{EcLevel, QrCode, render::unicode::Dense1x2};
    let code = QrCode::with_error_correction_level(text, EcLevel::L).ok()?;
    let (dark, light) = match coloured {
        true => (Dense1x2::Dark, Dense1x2::Light),
        false => (Dense1x2::Light, Dense1x2::Dark),
    };
    let mut renderer = code.render::<Dense1x2>();
    let drawn = renderer.dark_color(dark).light_color(light).quiet_zone(true).build();
    let black_on_white = |line| format!("\x1b[38;5;16;48;5;231m{line}\x1b[0m");
    Some(match coloured {
        true => Vec::from_iter(drawn.lines().map(black_on_white)).join("\n"),
        false => drawn,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_otpauth_uri_still_fits_a_terminal() {
        let uri = format!("otpauth://totp/Quorate:alice?secret={}&issuer=Quorate", "A".repeat(52));
        let drawn = draw_qr(&uri, false).expect("fits");
        let width = drawn.lines().map(|l| l.chars().count()).max().expect("has lines");
        assert!(width <= 80 && drawn.lines().count() <= 30, "{width} columns");
    }

    #[test]
    fn a_secret_comes_from_a_file_without_its_line_break() {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("secret");
        for (text, found) in [
            ("between us\n", Some("between us")),
            ("a b\r\n", Some("a b")),
            ("\u{feff}marked", Some("marked")),
            ("\n", None),
        ] {
            std::fs::write(&file, text).expect("writes");
            let secret = secret_from(&file, "secret").ok();
            assert_eq!(secret.as_ref().map(|secret| secret.as_str()), found);
        }
        assert!(secret_from(&folder.path().join("none"), "secret").is_err());
    }

    #[test]
    fn a_secret_that_is_too_long_is_refused_and_not_cut() {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("secret");
        let longest = "x".repeat(limits::KEY_FILE_BYTES);
        std::fs::write(&file, &longest).expect("writes");
        assert!(secret_from(&file, "password").is_ok_and(|secret| *secret == longest));
        assert!(bytes_from(&file, limits::KEY_FILE_BYTES).is_ok_and(|bytes| *bytes == longest.as_bytes()));
        std::fs::write(&file, longest + "x").expect("writes");
        for refused in [
            secret_from(&file, "password").map(|_| ()),
            bytes_from(&file, limits::KEY_FILE_BYTES).map(|_| ()),
            secret_of("x".repeat(5_000).as_bytes(), "password", "standard input").map(|_| ()),
        ] {
            let message = refused.expect_err("it would be cut").message;
            assert!(message.contains("longer than 4096 bytes"), "{message}");
        }
    }

    /// The finder pattern in the corner: a dark frame inside a light margin of four modules.
    #[test]
    fn dark_is_dark_on_both_kinds_of_output() {
        let plain = draw_qr("hello", false).expect("fits");
        assert!(plain.starts_with("████"), "the margin is light, so blocks:\n{plain}");
        let coloured = draw_qr("hello", true).expect("fits");
        assert!(
            coloured.starts_with("\x1b[38;5;16;48;5;231m    "),
            "the margin is background:\n{coloured}"
        );
        assert!(coloured.lines().all(|line| line.ends_with("\x1b[0m")));
    }
}
