//! What the demo keeps in its directory, and the directory itself.
//!
//! ```text
//! DIR/demo.json          ports, secrets, progress
//! DIR/secret DIR/password DIR/seed   for `quorate radius test`
//! DIR/quorate            a link to this program, for short commands
//! DIR/env.sh             makes `quorate` in a shell talk to the demo
//! DIR/more.txt           what to try after the tour
//! DIR/demo.lock          locked while a demo runs here
//! DIR/ca.pem             the cluster's CA certificate
//! DIR/wifi DIR/wifi-ca.pem           for `eapol_test`
//! DIR/users.csv          with --users
//! DIR/node1/quorate.toml its settings      DIR/node1/node.log  its log
//! DIR/node1/data/        its data          DIR/node1/application.key
//! DIR/node1/cut-off      exists while the node is cut off
//! ```

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::Write,
    net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket},
    os::unix::fs::{DirBuilderExt, OpenOptionsExt},
    path::{Path, PathBuf},
    time::Duration,
};

use data_encoding::BASE32_NOPAD;
use quorate_cli::{
    api::Api,
    exit::{Done, Failure, OrFail},
    output::json,
};
use quorate_member::{keys::KeySource, random};
use rustix::fs::{FlockOperation, flock};
use serde::{Deserialize, Serialize};

use crate::config::Config;

const NODES: usize = 3;

/// Below the range that the kernel uses for outgoing connections (32768 and up), so that a port that was free at the
/// last start is rarely taken at the next one.
const PORTS: std::ops::Range<u16> = 20_000..32_000;

/// A node that is told to stop hands over leadership, writes its image and exits within this time.
const PORT_TIMEOUT: Duration = Duration::from_secs(10);

/// `sun_path` holds 108 bytes with its NUL.
const SOCKET_PATH_MAX_BYTES: usize = 107;

/// The demo's directory, locked by the process that runs the demo.
pub struct Home {
    path: PathBuf,
    lock: File,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct Plan {
    pub nodes: Vec<NodePlan>,
    /// See [`Plan::front`]. Plans of earlier releases get it when they are read.
    front: Option<SocketAddr>,
    /// The same for [`Plan::apps`].
    apps: Option<SocketAddr>,
    /// Shared secret of all RADIUS clients.
    pub secret: String,
    pub user: String,
    pub password: String,
    pub seed_base32: String,
    /// Whether the user, token, application and clients have been created.
    pub filled: bool,
    /// How many users of `users.csv` have been created.
    pub crowd: u32,
    /// Whether the demo has made the policy require invitations.
    #[serde(default)]
    pub requires_invitations: bool,
    /// How many new users have enrolled in earlier runs.
    #[serde(default)]
    pub past_newcomers: u32,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct NodePlan {
    pub name: String,
    pub radius: SocketAddr,
    pub https: SocketAddr,
    pub cluster: SocketAddr,
    /// Whether `init` or `join` has succeeded.
    pub made: bool,
}

impl Drop for Home {
    /// Closing the file would not be enough while a child process that is just starting has a copy of it.
    fn drop(&mut self) {
        let _ = flock(&self.lock, FlockOperation::Unlock);
    }
}

impl Home {
    /// Opens or creates the directory, and locks it.
    pub fn open(dir: Option<PathBuf>, fresh: bool) -> Done<Home> {
        let path = dir.unwrap_or_else(default_dir);
        let cannot = |e: std::io::Error| Failure::system(format!("cannot use {}", path.display()), e);
        private_dir(&path).map_err(cannot)?;
        let path = path.canonicalize().map_err(cannot)?;
        refuse_foreign(&path)?;
        let lock = File::options().create(true).append(true).open(path.join("demo.lock"));
        let lock = lock.map_err(cannot)?;
        if flock(&lock, FlockOperation::NonBlockingLockExclusive).is_err() {
            let failure = Failure::refused(format!("a demo is already running in {}", path.display()));
            return Err(failure.advise("stop it, or use another directory: --dir DIR"));
        }
        let home = Home { path, lock };
        if fresh {
            home.empty()?;
        }
        Ok(home)
    }

    /// Opens the directory of a demo that another process runs.
    pub fn of_running_demo(dir: Option<PathBuf>) -> Done<Home> {
        let path = dir.unwrap_or_else(default_dir);
        match File::open(path.join("demo.lock")) {
            Ok(lock) if flock(&lock, FlockOperation::NonBlockingLockShared).is_err() => Ok(Home { path, lock }),
            _ => {
                let failure = Failure::refused(format!("no demo is running in {}", path.display()));
                Err(failure.advise("start one with quorate demo, or name its directory: --dir DIR"))
            }
        }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// A link to this program.
    pub fn program(&self) -> PathBuf {
        self.path.join("quorate")
    }

    pub fn ca_file(&self) -> PathBuf {
        self.path.join("ca.pem")
    }

    pub fn users_file(&self) -> PathBuf {
        self.path.join("users.csv")
    }

    pub fn node_dir(&self, index: usize) -> PathBuf {
        self.path.join(format!("node{}", index + 1))
    }

    pub fn data_dir(&self, index: usize) -> PathBuf {
        self.node_dir(index).join("data")
    }

    pub fn settings_file(&self, index: usize) -> PathBuf {
        self.node_dir(index).join("quorate.toml")
    }

    /// On a busy machine, the check for weaker ways in would run out of time and print a warning.
    pub fn api(&self, index: usize) -> Api {
        Api::at_socket(self.socket(index)).without_checking_ways_in()
    }

    /// In the node's directory if the path fits into `sun_path`, otherwise in the temporary directory.
    pub fn socket(&self, index: usize) -> PathBuf {
        let beside = self.node_dir(index).join("quorate.sock");
        match beside.as_os_str().len() <= SOCKET_PATH_MAX_BYTES {
            true => beside,
            false => {
                let name = format!("{:016x}", path_digest(&self.path));
                std::env::temp_dir().join(format!("quorate-demo-{name}-{}.sock", index + 1))
            }
        }
    }

    /// The plan of an earlier demo, or a new one.
    pub fn plan(&self) -> Done<Plan> {
        let file = self.path.join("demo.json");
        let unusable = |e: &dyn std::fmt::Display| {
            Failure::system(format!("cannot read {}", file.display()), e).advise("to start over: --fresh")
        };
        let mut plan: Plan = match fs::read(&file) {
            Ok(text) => serde_json::from_slice(&text).map_err(|e| unusable(&e))?,
            Err(e) if e.kind() == std::io::ErrorKind::NotFound => Plan::new()?,
            Err(e) => return Err(unusable(&e)),
        };
        if plan.front.is_none() || plan.apps.is_none() {
            let mut taken = Vec::from_iter(plan.ports().map(|(_, address)| address.port()));
            plan.front.get_or_insert(free_address(&mut taken)?);
            plan.apps.get_or_insert(free_address(&mut taken)?);
            self.remember(&plan)?;
        }
        Ok(plan)
    }

    /// Writes the plan atomically: after a crash, either the old one or the new one is there.
    pub fn remember(&self, plan: &Plan) -> Done {
        let cannot = |e| Failure::system("cannot write demo.json", e);
        let text = json(plan);
        let (file, new) = (self.path.join("demo.json"), self.path.join("demo.json.new"));
        private_file(&new, text.as_bytes()).map_err(cannot)?;
        fs::rename(new, file).map_err(cannot)?;
        let write = |name: &str, text: &str| {
            private_file(&self.path.join(name), text.as_bytes()).or_fail("cannot write the demo's secrets")
        };
        write("secret", &plan.secret)?;
        write("password", &plan.password)?;
        write("seed", &plan.seed_base32)
    }

    /// Writes the node's settings file, anew at each start: it belongs to the demo, not to the user.
    pub fn write_settings(&self, plan: &Plan, index: usize, peer_addresses: &BTreeMap<String, String>) -> Done {
        let node = &plan.nodes[index];
        let mut config =
            Config::from_text(&self.settings_file(index), "").or_fail("cannot create a node's settings")?;
        config.node.name.clone_from(&node.name);
        config.node.site = "demo".to_owned();
        config.node.data_dir = self.data_dir(index);
        config.node.drain_wait_s = 0;
        config.radius.listen = vec![node.radius];
        config.https.listen = vec![node.https];
        // Otherwise the certificate would get the name a moment after the demo has printed it.
        config.https.names = vec![super::console::PORTAL_HOST.to_owned()];
        config.cluster.listen = node.cluster;
        config.cluster.peer_addresses.clone_from(peer_addresses);
        config.key = KeySource::File(self.node_dir(index).join("application.key"));
        config.api.socket = self.socket(index);
        let write = || {
            private_dir(&self.node_dir(index))?;
            private_file(&self.settings_file(index), config.to_toml().as_bytes())
        };
        write().or_fail("cannot write a node's settings")
    }

    /// Writes what the tour refers to: the link to this program, the shell's settings, and the text with more to try.
    pub fn prepare_tour(&self, exe: &Path, environment: &str, more: &str) -> Done {
        let link = self.program();
        // Any link that remains makes the next call fail.
        let _ = fs::remove_file(&link);
        std::os::unix::fs::symlink(exe, link)
            .and_then(|()| private_file(&self.path.join("env.sh"), environment.as_bytes()))
            .and_then(|()| private_file(&self.path.join("more.txt"), more.as_bytes()))
            .or_fail(format!("cannot write to {}", self.path.display()))
    }

    /// Removes what a failed `init` or `join` left of a node.
    pub fn discard_data(&self, index: usize) -> Done {
        let key = self.node_dir(index).join("application.key");
        for (path, removed) in [
            (self.data_dir(index), fs::remove_dir_all(self.data_dir(index))),
            (key.clone(), fs::remove_file(&key)),
        ] {
            match removed {
                Err(e) if e.kind() != std::io::ErrorKind::NotFound => {
                    return Err(Failure::system(format!("cannot remove {}", path.display()), e));
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn empty(&self) -> Done {
        let cannot = |e| Failure::system(format!("cannot empty {}", self.path.display()), e);
        for entry in fs::read_dir(&self.path).map_err(cannot)? {
            let path = entry.map_err(cannot)?.path();
            match path.is_dir() && !path.is_symlink() {
                true => fs::remove_dir_all(&path).map_err(cannot)?,
                false if path.ends_with("demo.lock") => {}
                false => fs::remove_file(&path).map_err(cannot)?,
            }
        }
        Ok(())
    }
}

impl Plan {
    fn new() -> Done<Plan> {
        let mut taken = Vec::new();
        let mut nodes = Vec::new();
        for number in 1..=NODES {
            nodes.push(NodePlan {
                name: format!("node{number}"),
                radius: free_address(&mut taken)?,
                https: free_address(&mut taken)?,
                cluster: free_address(&mut taken)?,
                made: false,
            });
        }
        Ok(Plan {
            nodes,
            front: None,
            apps: None,
            secret: BASE32_NOPAD.encode(&random::<15>()).to_ascii_lowercase(),
            user: "demo".to_owned(),
            password: pronounceable(),
            seed_base32: BASE32_NOPAD.encode(&random::<20>()),
            filled: false,
            crowd: 0,
            requires_invitations: false,
            past_newcomers: 0,
        })
    }

    /// Waits until every port of the plan is free: the nodes of a demo that was just killed need some seconds to stop.
    /// The ports cannot change, because the nodes know each other by them.
    ///
    /// # Errors
    /// A port stays in use.
    pub async fn ports_are_free(&self) -> Done {
        let deadline = tokio::time::Instant::now() + PORT_TIMEOUT;
        while let Some((what, address)) = self.ports().find(|(_, address)| !is_free(*address)) {
            if tokio::time::Instant::now() > deadline {
                let message = format!("{address}, the {what}, is in use by another process");
                return Err(Failure::refused(message)
                    .advise(format!("find out which: ss -lnp 'sport = :{}'", address.port()))
                    .advise("if a node of this demo is still running, stop it; to start over: --fresh"));
            }
            tokio::time::sleep(super::POLL).await;
        }
        Ok(())
    }

    /// The address of console and portal, which belongs to the demo and not to a node.
    pub fn front(&self) -> SocketAddr {
        self.front.expect("invariant: Home::plan has chosen it")
    }

    /// The address of the sample applications.
    pub fn apps(&self) -> SocketAddr {
        self.apps.expect("invariant: Home::plan has chosen it")
    }

    /// Every address, with what it is for.
    fn ports(&self) -> impl Iterator<Item = (String, SocketAddr)> {
        let of_node = |node: &NodePlan| {
            [
                ("RADIUS", node.radius),
                ("HTTPS", node.https),
                ("cluster", node.cluster),
            ]
            .map(|(what, address)| (format!("{what} port of {}", node.name), address))
        };
        let front = self.front.map(|address| ("port of the console".to_owned(), address));
        let apps = self.apps.map(|address| ("port of the sample apps".to_owned(), address));
        self.nodes.iter().flat_map(of_node).chain(front).chain(apps)
    }
}

fn default_dir() -> PathBuf {
    let under = |name: &str| Some(PathBuf::from(std::env::var_os(name)?)).filter(|path| path.is_absolute());
    let state = under("XDG_STATE_HOME").or_else(|| Some(under("HOME")?.join(".local/state")));
    state.map_or("quorate-demo".into(), |state| state.join("quorate/demo"))
}

/// Refuses a directory with other people's files: it is not ours to fill, let alone to empty.
fn refuse_foreign(path: &Path) -> Done {
    let entries = fs::read_dir(path).or_fail(format!("cannot read {}", path.display()))?;
    if path.join("demo.lock").exists() || entries.count() == 0 {
        return Ok(());
    }
    let message = format!("{} contains files that do not belong to a demo", path.display());
    Err(Failure::refused(message).advise("use an empty directory: --dir DIR"))
}

fn private_dir(path: &Path) -> std::io::Result<()> {
    fs::DirBuilder::new().recursive(true).mode(0o700).create(path)
}

pub(super) fn private_file(path: &Path, content: &[u8]) -> std::io::Result<()> {
    let mut file = File::options()
        .create(true)
        .truncate(true)
        .write(true)
        .mode(0o600)
        .open(path)?;
    file.write_all(content)?;
    file.sync_all()
}

/// A loopback address whose port is free for both UDP and TCP.
fn free_address(taken: &mut Vec<u16>) -> Done<SocketAddr> {
    /// If a thousand random ports are taken, the machine has another problem.
    const ATTEMPTS: usize = 1000;
    for _ in 0..ATTEMPTS {
        let spread = PORTS.end - PORTS.start;
        let port = PORTS.start + u16::from_le_bytes(random::<2>()) % spread;
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        if !taken.contains(&port) && is_free(address) {
            taken.push(port);
            return Ok(address);
        }
    }
    Err(Failure::failed("found no free port on 127.0.0.1"))
}

fn is_free(address: SocketAddr) -> bool {
    UdpSocket::bind(address).is_ok() && TcpListener::bind(address).is_ok()
}

/// `Kemo-7tusa-wira`: easy to type, valid under the password rules of a new cluster, and without a digit at the end
/// that could be taken for a code.
fn pronounceable() -> String {
    // Without a d, so that it never contains the name of the user "demo".
    const CONSONANTS: &[u8; 16] = b"bfghjklmnprstvwz";
    const VOWELS: &[u8; 4] = b"aeio";
    let mut password = String::new();
    for (i, byte) in random::<6>().into_iter().enumerate() {
        if i > 0 && i % 2 == 0 {
            password.push('-');
        }
        if i == 2 {
            password.push(char::from(b'2' + (byte >> 6)));
        }
        let consonant = char::from(CONSONANTS[usize::from(byte & 15)]);
        password.push(match i {
            0 => consonant.to_ascii_uppercase(),
            _ => consonant,
        });
        password.push(char::from(VOWELS[usize::from(byte >> 4 & 3)]));
    }
    password
}

/// FNV-1a, only used to name a socket after its directory.
fn path_digest(path: &Path) -> u64 {
    path.to_string_lossy()
        .bytes()
        .fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
        })
}

#[cfg(test)]
mod tests {
    use quorate_cli::exit::Exit;

    use super::*;

    #[test]
    fn what_is_planned_is_remembered() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let home = Home::open(Some(dir.path().join("demo")), false).expect("opens");
        let plan = home.plan().expect("plans");
        assert_eq!(plan.nodes.len(), 3);
        assert_eq!(home.plan().expect("reads").secret, plan.secret);
        home.write_settings(&plan, 0, &BTreeMap::new()).expect("writes");
        let config = Config::load(Some(&home.settings_file(0))).expect("the settings are right");
        assert_eq!(config.radius.listen, [plan.nodes[0].radius]);
    }

    #[test]
    fn two_demos_do_not_share_a_directory() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let _first = Home::open(Some(dir.path().to_owned()), false).expect("opens");
        let second = Home::open(Some(dir.path().to_owned()), true).err().expect("is refused");
        assert_eq!(second.exit, Exit::Refused);
    }

    #[test]
    fn fresh_never_empties_a_directory_of_someone_else() {
        let dir = tempfile::tempdir().expect("temporary directory");
        std::fs::write(dir.path().join("thesis.tex"), "years of work").expect("writes");
        assert!(Home::open(Some(dir.path().to_owned()), true).is_err());
        assert!(dir.path().join("thesis.tex").exists());
    }

    #[test]
    fn fresh_starts_over() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let secret = |fresh| {
            let home = Home::open(Some(dir.path().to_owned()), fresh).expect("opens");
            home.plan().expect("plans").secret
        };
        assert_ne!(secret(false), secret(true));
    }

    #[test]
    fn a_socket_path_always_fits() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let deep = dir.path().join("a-long-name".repeat(12));
        let home = Home::open(Some(deep), false).expect("opens");
        assert!(home.socket(2).as_os_str().len() <= SOCKET_PATH_MAX_BYTES);
        assert_ne!(home.socket(1), home.socket(2));
    }

    #[test]
    fn the_password_ends_in_no_digit() {
        let password = pronounceable();
        assert_eq!(password.len(), 15);
        assert!(password.ends_with(|c: char| c.is_ascii_lowercase()));
        let rules = quorate_core::PasswordRules::default();
        let name = quorate_core::UserName::new("", "alice");
        assert_eq!(quorate_credentials::broken_rules(&rules, &name, &password), []);
    }
}
