//! Checks of this machine: files and their permissions, flush speed, and the time service.

use std::{
    fs::{self, File},
    io::{self, Write},
    os::unix::fs::{MetadataExt, PermissionsExt},
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};

use quorate_cli::limits::LOOK_TIMEOUT;
use quorate_member::keys::KeySource;
use quorate_member::witness::is_witness;

use super::checks;
use super::finding::{Finding, bad, good, warning};
use crate::{cli::limits, config::Config};

/// As in /proc/PID/comm, which keeps 15 characters.
const TIME_SERVICES: [&str; 5] = ["chronyd", "ntpd", "ntp-daemon", "systemd-timesyn", "phc2sys"];

pub fn check(config: &Config) -> Vec<Finding> {
    let mut findings = vec![data_directory(config), application_key(config)];
    findings.extend(super::plain_keys::check(config));
    findings.extend(permissions(config));
    if config.node.data_dir.is_dir() {
        findings.push(flush(time_flushes(&config.node.data_dir), config.cluster.heartbeat_ms));
    }
    findings.push(time_service(Path::new("/proc")));
    findings
}

fn data_directory(config: &Config) -> Finding {
    let (check, path) = (checks::DATA_DIRECTORY, config.node.data_dir.display());
    match mode_of(&config.node.data_dir) {
        Err(e) => {
            let advice = "run quorate init (new cluster) or quorate join (existing cluster)";
            bad(check, format!("{path}: {e}"), advice)
        }
        Ok(mode) if mode & 0o022 != 0 => {
            let found = format!("{path} is writable by others ({mode:04o})");
            bad(check, found, format!("chmod go-w {path}"))
        }
        Ok(_) => good(check, path.to_string()),
    }
}

fn unsealing() -> Finding {
    let (check, found) = (checks::UNSEALING, "protected by a passphrase");
    let unit = |question| {
        let answer = Command::new("systemctl").args([question, "quorate-unseal"]).output();
        answer.is_ok_and(|it| it.status.success())
    };
    match (unit("is-enabled"), unit("is-active")) {
        (true, true) => good(check, format!("{found}, which quorate-unseal enters")),
        (true, false) => warning(
            check,
            format!("{found}, and quorate-unseal is not running"),
            "journalctl -u quorate-unseal",
        ),
        (false, _) => warning(
            check,
            format!("{found} that is entered after each start"),
            "to recover from a power failure unattended, set up and enable the unit quorate-unseal",
        ),
    }
}

fn application_key(config: &Config) -> Finding {
    let check = checks::APPLICATION_KEY;
    let file = match &config.key {
        _ if is_witness(&config.node.data_dir) => {
            return good(check, "not needed, because this node is a witness");
        }
        KeySource::File(file) | KeySource::PassphraseFile(file) => file,
        KeySource::SystemdCredential(name) => {
            return good(check, format!("credential {name}, which only the service can read"));
        }
        KeySource::Unseal(_) => return unsealing(),
        KeySource::PassphraseEnv(name) => return good(check, format!("passphrase in ${name} of the service")),
    };
    let path = file.display();
    match mode_of(file) {
        Err(e) => {
            let advice = "quorate init or join creates it; no secret can be read without it";
            bad(check, format!("{path}: {e}"), advice)
        }
        Ok(mode) if mode & 0o077 != 0 => {
            let found = format!("{path} is accessible to others ({mode:04o})");
            bad(check, found, format!("chmod 600 {path}"))
        }
        Ok(_) => good(check, path.to_string()),
    }
}

fn mode_of(path: &Path) -> std::io::Result<u32> {
    Ok(std::fs::metadata(path)?.permissions().mode() & 0o7777)
}

fn permissions(config: &Config) -> Vec<Finding> {
    let (check, root) = (checks::PERMISSIONS, &config.node.data_dir);
    let mut findings = Vec::new();
    if let Ok(owner) = fs::metadata(root).map(|it| it.uid())
        && let Some(file) = not_owned_by(owner, root)
    {
        let found = format!("{} has a different owner from the data directory", file.display());
        findings.push(warning(check, found, format!("chown -R {owner} {}", root.display())));
    }
    let has = |file: &Path, bits: u32| mode_of(file).is_ok_and(|mode| mode & bits != 0);
    let secrets = config.https.certificate.iter().map(|own| &own.key_file);
    let secrets = secrets.chain(config.webhooks.iter().map(|webhook| &webhook.secret_file));
    let secrets = secrets.chain(config.syslog.iter().filter_map(|server| server.key.as_ref()));
    for file in secrets.filter(|file| has(file, 0o007)).map(|file| file.display()) {
        let found = format!("{file} is accessible to all users");
        findings.push(warning(check, found, format!("chmod o= {file}")));
    }
    if let Some(file) = config.file.as_deref().filter(|file| has(file, 0o002)) {
        let found = format!("{} is writable by all users", file.display());
        findings.push(warning(check, found, format!("chmod o-w {}", file.display())));
    }
    if findings.is_empty() {
        findings.push(good(check, "file owners are correct, and no secret is world-readable"));
    }
    findings
}

/// A file such as root leaves behind by running the node once by hand.
fn not_owned_by(owner: u32, directory: &Path) -> Option<PathBuf> {
    let entries = fs::read_dir(directory).ok()?.flatten();
    entries
        .filter(|entry| entry.file_name() != "lost+found")
        .find_map(|entry| match entry.metadata().ok()? {
            found if found.uid() != owner => Some(entry.path()),
            found if found.is_dir() => not_owned_by(owner, &entry.path()),
            _ => None,
        })
}

/// The median time to append a block and flush it, as the log does.
fn time_flushes(directory: &Path) -> io::Result<Duration> {
    let path = directory.join(format!("doctor-{}.tmp", std::process::id()));
    let mut file = File::create_new(&path)?;
    // Removed first, so that Ctrl-C on a disk that hangs leaves nothing behind.
    fs::remove_file(&path)?;
    let mut times = Vec::new();
    while times.len() < limits::FLUSHES && times.iter().sum::<Duration>() < LOOK_TIMEOUT {
        let begun = Instant::now();
        file.write_all(&[0x55; 4_096])?;
        file.sync_data()?;
        times.push(begun.elapsed());
    }
    times.sort_unstable();
    Ok(times[times.len() / 2])
}

/// A round trip and a flush must fit into one heartbeat, so a flush gets half of it.
fn flush(measured: io::Result<Duration>, heartbeat_ms: u64) -> Finding {
    let check = checks::FLUSH_SPEED;
    let took = match measured {
        Ok(took) => took,
        Err(e) => {
            let advice = "run as root, and check for a full disk";
            return warning(check, format!("not measured: {e}"), advice);
        }
    };
    let found = format!("{:.1} ms", took.as_secs_f64() * 1e3);
    let advice = "move the data directory to a local SSD; or raise cluster.heartbeat_ms and the election timeouts";
    match took * 2 <= Duration::from_millis(heartbeat_ms) {
        true => good(check, found),
        false => warning(check, format!("{found}, and every login waits for a flush"), advice),
    }
}

/// The nodes compare their clocks with each other, which does not show that all of them drift from the tokens.
fn time_service(processes: &Path) -> Finding {
    let entries = fs::read_dir(processes).into_iter().flatten().flatten();
    let mut names = entries.filter_map(|entry| fs::read_to_string(entry.path().join("comm")).ok());
    let advice = "install and start chrony (in a container: on its host)";
    match names.find(|name| TIME_SERVICES.contains(&name.trim())) {
        Some(name) => good(checks::CLOCK, format!("a time service is running ({})", name.trim())),
        None => warning(checks::CLOCK, "no time service is running", advice),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flush_may_take_half_a_heartbeat() {
        assert!(!flush(Ok(Duration::from_millis(30)), 60).warning);
        assert!(flush(Ok(Duration::from_millis(31)), 60).warning);
    }

    #[test]
    fn a_time_service_is_found_among_the_processes() -> io::Result<()> {
        let processes = tempfile::tempdir()?;
        fs::create_dir(processes.path().join("7"))?;
        for (name, is_missing) in [("sshd\n", true), ("chronyd\n", false)] {
            fs::write(processes.path().join("7/comm"), name)?;
            assert_eq!(time_service(processes.path()).warning, is_missing);
        }
        Ok(())
    }
}
