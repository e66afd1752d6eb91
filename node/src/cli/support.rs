//! `quorate support-bundle`: what another person needs to find a fault, in one text file that can be read before it is
//! sent.
//!
//! It is put together from sources that hold no secret, instead of being searched for secrets. The state, the audit,
//! keys, the environment and the comments of the configuration are never read into it. Two sources need more care: a
//! URL may have a token in its path, and the log's fields have names of users.

use std::{
    fs::{self, File},
    io::{BufRead, BufReader, Write},
    path::{Path, PathBuf},
    process::Command,
};

use clap::Args;
use quorate_cli::{
    Context,
    api::Api,
    exit::{Done, OrFail},
    limits::LOOK_TIMEOUT,
    output::{json, now_ms},
    status::View,
    terminal,
};
use quorate_message::utc;

use url::{Position, Url};

use super::{doctor, limits};
use crate::cli::load_config;

/// Files that describe the machine.
const SYSTEM: [&str; 7] = [
    "/etc/os-release",
    "/proc/version",
    "/proc/uptime",
    "/proc/loadavg",
    "/proc/meminfo",
    "/proc/pressure/io",
    "/proc/net/snmp",
];

/// The fields of the log that are kept, if their value is a number.
const LOG_FIELDS: [&str; 7] = ["node", "peer", "term", "index", "segment", "status", "took_ms"];

/// Collect diagnostic information for support, without secrets
///
/// Writes one text file with the version, settings, check results, status, metrics, system information and log
/// messages. The file contains the names and addresses of nodes, clients and servers. Also works while the node is
/// down.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate support-bundle support.txt
  quorate support-bundle support.txt --log /var/log/quorate.log")]
pub struct SupportBundle {
    /// The file to write; it must not exist
    file: PathBuf,
    /// Read the node's log from this file instead of systemd's journal
    #[arg(long, value_name = "FILE")]
    log: Option<PathBuf>,
}

impl SupportBundle {
    pub async fn perform(self, context: &Context) -> Done {
        let version = format!("quorate {}, {} UTC", env!("CARGO_PKG_VERSION"), utc(now_ms()));
        let log = match &self.log {
            Some(file) => log_file(file)?,
            None => journal(),
        };
        let mut parts = vec![("version", version)];
        parts.extend(of_node(context).await);
        parts.extend(SYSTEM.map(|file| (file, fs::read_to_string(file).unwrap_or_else(|e| e.to_string()))));
        parts.push(("log", log));
        let parts = parts
            .iter()
            .map(|(name, text)| format!("==> {name} <==\n{}\n", text.trim_end()));
        let text = without_url_paths(&Vec::from_iter(parts).join("\n"));
        let name = self.file.display();
        let written = terminal::create_private(&self.file).and_then(|mut file| file.write_all(text.as_bytes()));
        written.or_fail(format!("cannot write {name}"))?;
        context.done(format!(
            "Wrote {name}. It contains names and addresses of machines, but no secrets."
        ));
        Ok(())
    }
}

async fn of_node(context: &Context) -> Vec<(&'static str, String)> {
    let Ok(config) = load_config(context) else {
        // The mistakes quote the file, where a secret may stand in the wrong place.
        let text = "invalid or unreadable: quorate config check";
        return vec![("configuration", text.to_owned())];
    };
    let api = Api::at_socket(config.api.socket.clone()).with_timeout(LOOK_TIMEOUT);
    vec![
        ("configuration", config.to_toml()),
        ("doctor", doctor::text(&doctor::examine(&config).await)),
        (
            "status",
            View::of(&api).await.map_or_else(|e| e.message, |view| json(&view)),
        ),
        ("metrics", api.metrics().await.unwrap_or_else(|e| e.message)),
    ]
}

fn log_file(path: &Path) -> Done<String> {
    let file = File::open(path).or_fail(format!("cannot read {}", path.display()))?;
    Ok(messages(BufReader::new(file)))
}

fn journal() -> String {
    let lines = format!("--lines={}", limits::SUPPORT_LOG_LINES);
    let arguments = ["--unit=quorate", "--output=cat", &lines];
    match Command::new("journalctl").args(arguments).output() {
        Ok(output) => messages(&output.stdout[..]),
        Err(e) => format!("cannot run journalctl: {e}; pass the log file with --log"),
    }
}

fn messages(log: impl BufRead) -> String {
    let mut last = std::collections::VecDeque::new();
    for line in log.split(b'\n').map_while(Result::ok) {
        last.extend(message(&String::from_utf8_lossy(&line)));
        if last.len() > limits::SUPPORT_LOG_LINES {
            last.pop_front();
        }
    }
    Vec::from(last).join("\n")
}

/// Time, level, module and message of one of our log lines. Anything else is left out: the setup's code, and whatever
/// libraries print.
fn message(line: &str) -> Option<String> {
    let words = Vec::from_iter(line.split_whitespace());
    let [_, "ERROR" | "WARN" | "INFO", module, ..] = words[..] else {
        return None;
    };
    let is_plain = |word: &&str| {
        word.split_once('=')
            .is_some_and(|(name, value)| LOG_FIELDS.contains(&name) && value.parse::<u64>().is_ok())
    };
    let text = words.iter().copied().take_while(|word| !word.contains(['=', '"']));
    let kept = Vec::from_iter(text.chain(words.iter().copied().filter(is_plain)));
    module.starts_with("quorate").then(|| kept.join(" "))
}

/// Leaves scheme, host and port of every URL, and only the scheme of an invalid one.
fn without_url_paths(text: &str) -> String {
    let shorten = |word: &str| {
        let Some((scheme, rest)) = word.split_once("://") else {
            return word.to_owned();
        };
        let (rest, behind) = rest.split_at(rest.trim_end_matches(['"', ' ', '\n', ',', ';', ':', ')']).len());
        // With an unknown scheme, the parser leaves the host and the port as they were written.
        let Ok(url) = Url::parse(&format!("any://{rest}")) else {
            return format!("{scheme}://…{behind}");
        };
        let cut = if url[Position::AfterPort..].is_empty() {
            ""
        } else {
            "/…"
        };
        let server = &url[Position::BeforeHost..Position::AfterPort];
        format!("{scheme}://{server}{cut}{behind}")
    };
    text.split_inclusive(['"', ' ', '\n']).map(shorten).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_keeps_only_its_server() {
        let text = "url = \"https://u:pw@chat.test/T0?k=v\"\nhttp://a.test?k=v ldaps://dc.test:636";
        let wanted = "url = \"https://chat.test/…\"\nhttp://a.test/… ldaps://dc.test:636";
        assert_eq!(without_url_paths(text), wanted);
        let text = "(https://A.test:443), https://u:p/w@b.test tls://[::1]:6514";
        let wanted = "(https://A.test:443), https://… tls://[::1]:6514";
        assert_eq!(without_url_paths(text), wanted);
    }

    #[test]
    fn of_the_log_only_our_messages_and_numbers_are_kept() {
        let log = "Set up Quorate with the one-time code ABCD\n\
                   12:00  WARN quorate::boot: alert text=\"last user: alice\" peer=3 code=492039\n\
                   12:01  INFO ldap3: bind as alice\n";
        assert_eq!(messages(log.as_bytes()), "12:00 WARN quorate::boot: alert peer=3");
    }
}
