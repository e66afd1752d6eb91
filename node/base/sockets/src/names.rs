//! The one cache in front of the system's resolver.
//!
//! The resolver blocks, for five seconds if the first name server is down, and often for longer. So each lookup has a
//! thread of its own, and its answer is kept even if no one waits for it any more. Callers get the last good addresses
//! at once, however old they are, while they are refreshed in the background.

use std::collections::{BTreeMap, HashMap};
use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use quorate_pacing::{Fault, Health};
use tokio::sync::watch;

use crate::addresses::alternating;
use crate::limits::{NAME_CHECK, NAME_REFRESH, NAME_REFRESH_IN_USE, NAMES, UNUSED_NAME};

static SYSTEM: LazyLock<Names> = LazyLock::new(|| {
    // Without this thread, names are still refreshed when they are used.
    let _ = std::thread::Builder::new().name("names".into()).spawn(|| {
        loop {
            std::thread::sleep(NAME_CHECK);
            SYSTEM.refresh(Instant::now());
        }
    });
    Names::new(|host| Ok(alternating((host, 0).to_socket_addrs()?)))
});

static CONFIGURED: Mutex<BTreeMap<String, Arc<Name>>> = Mutex::new(BTreeMap::new());

/// The first few addresses of a host, which is a name or an address without brackets, in the order in which to try
/// them. Never empty.
///
/// # Errors
/// The resolver's, if the name has never had an address. The first lookup may take a minute; the caller limits it.
pub async fn resolve(host: &str, port: u16) -> io::Result<Vec<SocketAddr>> {
    if let Ok(ip) = host.parse::<IpAddr>() {
        return Ok(vec![SocketAddr::new(ip, port)]);
    }
    let mut addresses = SYSTEM.addresses(host, Instant::now()).await?;
    addresses.iter_mut().for_each(|address| address.set_port(port));
    Ok(addresses)
}

/// The same for `HOST:PORT`.
///
/// # Errors
/// Also if the port is missing.
pub async fn resolve_with_port(host_port: &str) -> io::Result<Vec<SocketAddr>> {
    if let Ok(address) = host_port.parse() {
        return Ok(vec![address]);
    }
    let split = host_port.rsplit_once(':');
    let split = split.and_then(|(host, port)| Some((host, port.parse().ok()?)));
    let (host, port) = split.ok_or_else(|| io::Error::new(io::ErrorKind::InvalidInput, "invalid socket address"))?;
    resolve(host, port).await
}

/// Replaces the configured names, which are resolved ahead of their use and never dropped from the cache. Addresses
/// among the hosts are ignored.
pub fn keep_names<'a>(hosts: impl Iterator<Item = &'a str>) {
    let names = hosts.filter(|host| host.parse::<IpAddr>().is_err());
    let names = names.map(|host| SYSTEM.keep(host));
    *CONFIGURED.lock() = names.map(|name| (name.host.clone(), name)).collect();
    SYSTEM.refresh(Instant::now());
}

/// How the lookups of each configured name have ended. One that fails may still have its previous addresses.
#[must_use]
pub fn name_health() -> Vec<(String, Health<Arc<io::Error>>)> {
    let health = |name: &Arc<Name>| (name.host.clone(), name.known.borrow().health.clone());
    CONFIGURED.lock().values().map(health).collect()
}

type Lookup = Arc<dyn Fn(&str) -> io::Result<Vec<SocketAddr>> + Send + Sync>;

struct Names {
    lookup: Lookup,
    /// A name is *held* while there is another reference to it: from the configured names, a lookup or a caller.
    all: Mutex<HashMap<String, Arc<Name>>>,
}

struct Name {
    host: String,
    known: watch::Sender<Known>,
}

#[derive(Default)]
struct Known {
    /// From the last lookup that found any.
    addresses: Vec<SocketAddr>,
    health: Health<Arc<io::Error>>,
    /// The number of lookups that have ended.
    lookups: u64,
    is_looked_up: bool,
    asked: Option<Instant>,
    used: Option<Instant>,
}

impl Names {
    fn new(lookup: impl Fn(&str) -> io::Result<Vec<SocketAddr>> + Send + Sync + 'static) -> Self {
        Self {
            lookup: Arc::new(lookup),
            all: Mutex::default(),
        }
    }

    fn keep(&self, host: &str) -> Arc<Name> {
        let mut all = self.all.lock();
        let name = all.entry(host.to_ascii_lowercase()).or_insert_with_key(|host| {
            let (host, known) = (host.clone(), watch::Sender::default());
            Arc::new(Name { host, known })
        });
        name.clone()
    }

    async fn addresses(&self, host: &str, now: Instant) -> io::Result<Vec<SocketAddr>> {
        self.make_room(host)?;
        let name = self.keep(host);
        name.known.send_modify(|known| known.used = Some(now));
        let mut known = name.known.subscribe();
        let (lookups, max_age) = match &*known.borrow() {
            known if known.addresses.is_empty() => (known.lookups, Duration::ZERO),
            known => (known.lookups, NAME_REFRESH_IN_USE),
        };
        self.look_up(&name, max_age, now);
        let known = known.wait_for(|it| !it.addresses.is_empty() || it.lookups > lookups);
        let known = known.await.map_err(io::Error::other)?;
        match known.health.outage().map(|outage| &outage.reason) {
            Some(error) if known.addresses.is_empty() => Err(io::Error::new(error.kind(), error.clone())),
            _ => Ok(known.addresses.clone()),
        }
    }

    /// Drops the name that has been unused for longest, if the cache is full and lacks this one.
    fn make_room(&self, host: &str) -> io::Result<()> {
        let mut all = self.all.lock();
        if all.len() < NAMES || all.contains_key(&host.to_ascii_lowercase()) {
            return Ok(());
        }
        let unheld = all.values().filter(|name| Arc::strong_count(name) == 1);
        let oldest = unheld.min_by_key(|name| name.known.borrow().used);
        let oldest = oldest.ok_or_else(|| io::Error::other("too many names are in use"))?;
        let oldest = oldest.host.clone();
        all.remove(&oldest);
        Ok(())
    }

    /// Drops the names that no one needs, and refreshes the others that are due.
    fn refresh(&self, now: Instant) {
        let is_in_use =
            |known: &Known| !known.addresses.is_empty() && known.used.is_some_and(|at| now - at < UNUSED_NAME);
        let names = {
            let mut all = self.all.lock();
            all.retain(|_, name| Arc::strong_count(name) > 1 || is_in_use(&name.known.borrow()));
            Vec::from_iter(all.values().cloned())
        };
        names.iter().for_each(|name| self.look_up(name, NAME_REFRESH, now));
    }

    /// Starts a lookup, unless one is under way or has started within `max_age`.
    fn look_up(&self, name: &Arc<Name>, max_age: Duration, now: Instant) {
        let is_due = name.known.send_if_modified(|known| {
            let is_due = !known.is_looked_up && known.asked.is_none_or(|at| now - at >= max_age);
            if is_due {
                (known.is_looked_up, known.asked) = (true, Some(now));
            }
            is_due
        });
        if is_due {
            let (lookup, held) = (self.lookup.clone(), name.clone());
            let thread = std::thread::Builder::new().name("lookup".into());
            if let Err(error) = thread.spawn(move || held.note(lookup(&held.host))) {
                name.note(Err(error));
            }
        }
    }
}

impl Name {
    fn note(&self, found: io::Result<Vec<SocketAddr>>) {
        self.known.send_modify(|known| {
            (known.is_looked_up, known.lookups) = (false, known.lookups + 1);
            let now = Instant::now();
            let began = known.asked.unwrap_or(now);
            let error = match found {
                Ok(found) if found.is_empty() => io::Error::new(io::ErrorKind::NotFound, "the name has no address"),
                Ok(found) => {
                    known.addresses = found;
                    known.health.succeeded(began, now);
                    return;
                }
                Err(error) => error,
            };
            known.health.failed(error.into(), Fault::Server, began, now);
        });
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use futures_util::FutureExt;

    use super::*;

    /// A resolver that answers when the test does: with a port that tells the answers apart, or with an error.
    struct Resolver {
        names: Names,
        answers: mpsc::Sender<Option<u16>>,
    }

    impl Resolver {
        fn new() -> Self {
            let (answers, waiting) = mpsc::channel::<Option<u16>>();
            let waiting = Mutex::new(waiting);
            let names = Names::new(move |_| {
                let port = waiting.lock().recv().ok().flatten().ok_or(io::ErrorKind::TimedOut)?;
                Ok(vec![SocketAddr::from(([127, 0, 0, 1], port))])
            });
            Self { names, answers }
        }

        /// Ends the lookup that must be under way.
        async fn answer(&self, port: Option<u16>) {
            let mut known = self.names.keep("a").known.subscribe();
            assert!(known.borrow().is_looked_up);
            self.answers.send(port).unwrap();
            known.wait_for(|known| !known.is_looked_up).await.unwrap();
        }

        /// None if the caller would have to wait.
        fn at_once(&self, now: Instant) -> Option<u16> {
            Some(self.names.addresses("A", now).now_or_never()?.unwrap()[0].port())
        }
    }

    #[tokio::test]
    async fn a_late_answer_is_kept_and_no_one_waits_for_a_refresh() {
        let (resolver, start) = (Resolver::new(), Instant::now());
        assert_eq!(resolver.at_once(start), None);
        resolver.answer(Some(1)).await;
        for (round, answer, known) in [(1, None, 1), (2, Some(2), 1), (3, None, 2)] {
            assert_eq!(resolver.at_once(start + round * NAME_REFRESH_IN_USE), Some(known));
            resolver.answer(answer).await;
        }
    }

    #[tokio::test]
    async fn a_kept_name_is_resolved_ahead_and_follows_a_move_while_it_is_unused() {
        let (resolver, start) = (Resolver::new(), Instant::now());
        let _kept = resolver.names.keep("a");
        drop(resolver.names.keep("only checked"));
        for (now, port) in [(start, 1), (start + 2 * UNUSED_NAME, 2)] {
            resolver.names.refresh(now);
            resolver.answer(Some(port)).await;
            assert_eq!(resolver.at_once(now), Some(port));
        }
        assert_eq!(resolver.names.all.lock().len(), 1);
    }

    #[tokio::test]
    async fn a_full_cache_drops_no_kept_name() {
        let names = Names::new(|_| Ok(vec![SocketAddr::from(([127, 0, 0, 1], 0))]));
        let mut kept = Vec::from_iter((0..NAMES).map(|number| names.keep(&number.to_string())));
        assert!(names.addresses("a", Instant::now()).await.is_err());
        names.addresses("0", Instant::now()).await.unwrap();
        kept.pop();
        names.addresses("a", Instant::now()).await.unwrap();
        assert_eq!(names.all.lock().len(), NAMES);
    }

    #[tokio::test]
    async fn the_system_resolves_names_and_addresses() {
        assert_eq!(resolve("::1", 389).await.unwrap(), ["[::1]:389".parse().unwrap()]);
        // The system's resolver knows this name even without /etc/hosts.
        let found = resolve_with_port("127.1:389").await.unwrap();
        assert_eq!(found, ["127.0.0.1:389".parse().unwrap()]);
        assert!(resolve("nobody.invalid", 389).await.is_err());
        assert!(resolve_with_port("127.1").await.is_err());
    }
}
