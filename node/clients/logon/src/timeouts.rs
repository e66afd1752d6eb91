//! Windows' own limits on a logon, which by default are too short to wait for a message or to set up a phone.
//!
//! The agent sets each value that is missing, and never changes one that an administrator has set.
//!
//! Caveat: Microsoft documents neither value. `docs/guide/connect/windows-trial.md` has the test for them.

use crate::Agent;
use crate::limits::ATTEMPT_LIFETIME_S;

struct Timeout {
    key: &'static str,
    name: &'static str,
    /// [`ATTEMPT_LIFETIME_S`] in the unit of this value.
    wanted: u32,
    /// What happens when it runs out.
    effect: &'static str,
}

const TIMEOUTS: [Timeout; 2] = [
    Timeout {
        key: r"SOFTWARE\Microsoft\Windows\CurrentVersion\Authentication\LogonUI",
        name: "IdleTimeOut",
        wanted: ATTEMPT_LIFETIME_S as u32 * 1_000,
        effect: "Windows can end a logon",
    },
    Timeout {
        key: r"SYSTEM\CurrentControlSet\Control\Terminal Server\WinStations\RDP-Tcp",
        name: "LogonTimeout",
        wanted: ATTEMPT_LIFETIME_S as u32,
        effect: "Remote Desktop can disconnect",
    },
];

impl Agent {
    /// Makes Windows wait for as long as an attempt lasts, unless its timeouts are already set.
    pub(crate) fn set_missing_timeouts(&self) {
        for Timeout { key, name, wanted, .. } in TIMEOUTS {
            if self.platform.registry(key, name).is_none() {
                // The next check-in tries again, and until then the self-check warns.
                let _ = self.platform.write_registry(key, name, wanted);
            }
        }
    }

    /// One sentence for each timeout that is shorter than an attempt.
    pub(crate) fn timeout_warnings(&self) -> impl Iterator<Item = String> {
        let is_short = |it: &Timeout| self.number(it.key, it.name).is_none_or(|value| value < it.wanted);
        TIMEOUTS.into_iter().filter(is_short).map(|timeout| {
            let Timeout {
                key,
                name,
                wanted,
                effect,
            } = timeout;
            format!(r"{effect} while the user waits for a code. Set {name} in HKLM\{key} to {wanted}.")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::FakeWindows;
    use crate::{Platform, Value};

    #[test]
    fn a_missing_timeout_is_set_and_a_short_one_is_only_reported() {
        let dir = tempfile::tempdir().unwrap();
        let windows = FakeWindows::new(dir.path(), 0);
        let agent = Agent::new(windows.clone());
        let [idle, remote] = TIMEOUTS;
        windows.set_registry(remote.key, remote.name, Value::Number(60));
        assert_eq!(agent.timeout_warnings().count(), 2);

        agent.set_missing_timeouts();
        assert_eq!(windows.registry(idle.key, idle.name), Some(Value::Number(300_000)));
        assert_eq!(windows.registry(remote.key, remote.name), Some(Value::Number(60)));
        let report = agent.self_check().to_string();
        assert!(
            report.contains("Set LogonTimeout") && !report.contains("IdleTimeOut"),
            "{report}"
        );
    }
}
