//! Test environment: a cluster that is one `State` in memory, driven by the real core, with faults on demand, a clock
//! that tests control, and reproducible randomness.

mod directory;
mod ports;
mod replica;

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use quorate_core::command::RaiseLevel;
use quorate_core::login::Credential;
use quorate_core::{
    Actor, ApplicationId, ApplicationSettings, Client, ClientSettings, Command, DirectorySettings, Factor, Fingerprint,
    Level, Modes, NodeId, OtpAlgorithm, Portal, PortalSettings, Token, User, UserId, otp,
};
use quorate_seal::{KeyId, KeyRing};
use tokio::time::Instant;
use zeroize::Zeroizing;

pub(crate) use self::directory::{TestDirectories, groups};
pub(crate) use self::ports::{TestArchive, TestClock, TestEntropy, TestNotifier, TestSigner, TestStatistics};
pub(crate) use self::replica::{Call, Fault, TestReplica};
use crate::administer::{Administrator, Credentials, FoundingNode, Material, NewUser, TokenSpec, found_cluster};
use crate::audit::AuditReader;
use crate::authenticate::{AccessRequest, Authenticator};
use crate::ports::hash_queue::HashQueue;
use crate::ports::{Clock, Deps, Directories, Entropy};

/// A founded cluster with everything that the use cases need.
pub(crate) struct World {
    pub(crate) replica: Arc<TestReplica>,
    pub(crate) clock: Arc<TestClock>,
    pub(crate) entropy: Arc<TestEntropy>,
    pub(crate) keys: Arc<KeyRing>,
    pub(crate) hashes: Arc<HashQueue>,
    pub(crate) directories: Arc<TestDirectories>,
    pub(crate) letters: Arc<TestNotifier>,
    pub(crate) admin: Administrator,
}

pub(crate) const ROOT: Actor = Actor::Root { uid: 0 };
pub(crate) const PASSWORD: &str = "Old horse, 1";
pub(crate) const SEED: &[u8] = b"12345678901234567890";
/// A user's own address, outside the networks of the clients.
pub(crate) const HOME: IpAddr = IpAddr::V4(Ipv4Addr::new(198, 51, 100, 7));

pub(crate) const PASSCODE_ONLY: Modes = Modes {
    one_step: false,
    two_step: false,
    passcode_only: true,
};
pub(crate) const INTERACTIVE: Modes = Modes {
    one_step: true,
    two_step: true,
    passcode_only: false,
};
pub(crate) const ONE_STEP: Modes = Modes {
    two_step: false,
    ..INTERACTIVE
};
pub(crate) const TWO_STEP: Modes = Modes {
    one_step: false,
    ..INTERACTIVE
};

impl World {
    /// A new packet through this client, from an address in its networks.
    pub(crate) fn packet(
        &self,
        client: &Arc<Client>,
        user_name: &str,
        typed: &str,
        state: Option<&[u8]>,
    ) -> AccessRequest {
        let mut packet = [0; 16];
        self.entropy.fill(&mut packet);
        AccessRequest {
            client: client.clone(),
            user_name: user_name.as_bytes().to_vec(),
            credential: Credential::Typed(Zeroizing::new(typed.as_bytes().to_vec())),
            state: state.map(<[u8]>::to_vec),
            fingerprint: Fingerprint(packet),
            source: [192, 0, 2, 1].into(),
            calling_station_id: None,
            nas_identifier: None,
            attributes: Vec::new(),
            session: None,
            nas: None,
            received: Instant::now(),
            received_ms: self.clock.now_ms(),
            browser: None,
            seen_browser: None,
            network: None,
        }
    }

    /// Raises the cluster to the level of this release.
    pub(crate) fn raise_level(&self) {
        self.raise_level_to(Level::CURRENT);
    }

    pub(crate) fn raise_level_to(&self, to: Level) {
        let (actor, node) = (None, NodeId(1));
        let raise = Command::RaiseLevel(RaiseLevel { actor, node, to });
        self.replica.commit(&raise);
    }

    /// A founded cluster at the level of this release.
    pub(crate) fn current() -> Self {
        let world = Self::founded();
        world.raise_level();
        world
    }

    pub(crate) fn founded() -> Self {
        let clock = Arc::new(TestClock::new());
        let entropy = Arc::new(TestEntropy(AtomicU64::new(1)));
        let replica = Arc::new(TestReplica::new(Arc::clone(&clock)));
        let keys = Arc::new(KeyRing::new(KeyId(1), Zeroizing::new([42; 32])));
        let hashes = Arc::new(HashQueue::with_threads(2).unwrap());
        let directories = Arc::new(TestDirectories::default());
        let letters = Arc::new(TestNotifier::default());
        let admin = Administrator::new(Deps {
            replica: replica.clone(),
            keys: keys.clone(),
            hashes: hashes.clone(),
            clock: clock.clone(),
            entropy: entropy.clone(),
            notifier: letters.clone(),
            directories: directories.clone(),
            geography: crate::Geography::new(replica.clone()),
            node: NodeId(1),
        });
        let node = FoundingNode {
            cluster_id: [7; 16],
            ca_certificate_der: b"certificate",
            ca_key_der: b"private key",
            node: NodeId(1),
            name: "one",
            site: "",
            key_digest: [1; 32],
        };
        replica.commit(&found_cluster(&keys, &*entropy, &node));
        Self {
            replica,
            clock,
            entropy,
            keys,
            hashes,
            directories,
            letters,
            admin,
        }
    }

    /// An authenticator of this node.
    pub(crate) fn authenticator(&self) -> Authenticator {
        self.authenticator_at(NodeId(1))
    }

    /// An authenticator of another node with the same state.
    pub(crate) fn authenticator_at(&self, node: NodeId) -> Authenticator {
        Authenticator::new(self.deps(node, self.directories.clone()))
    }

    /// An authenticator whose hash queue has no room for any address or client.
    pub(crate) fn overloaded_authenticator(&self) -> Authenticator {
        Authenticator::new(Deps {
            hashes: Arc::new(HashQueue::with_threads(0).unwrap()),
            ..self.deps(NodeId(1), self.directories.clone())
        })
    }

    /// The sessions of the console on a node.
    pub(crate) fn sessions_at(&self, node: NodeId) -> crate::Sessions {
        let authenticator = Arc::new(self.authenticator_at(node));
        crate::Sessions::new(&self.deps(node, self.directories.clone()), authenticator)
    }

    /// Handles the requests of phones on a node.
    pub(crate) fn phones_at(&self, node: NodeId) -> crate::Phones {
        crate::Phones::new(&self.deps(node, self.directories.clone()))
    }

    pub(crate) fn deps(&self, node: NodeId, directories: Arc<dyn Directories>) -> Deps {
        Deps {
            replica: self.replica.clone(),
            keys: self.keys.clone(),
            hashes: self.hashes.clone(),
            clock: self.clock.clone(),
            entropy: self.entropy.clone(),
            notifier: self.letters.clone(),
            directories,
            geography: crate::Geography::new(self.replica.clone()),
            node,
        }
    }

    pub(crate) async fn application(&self, name: &str, factors: &[Factor]) -> ApplicationId {
        let settings = ApplicationSettings {
            name: name.into(),
            factors: factors.into(),
            ..ApplicationSettings::default()
        };
        let created = self.admin.configured.create::<ApplicationId>(ROOT, settings);
        created.await.unwrap().id
    }

    pub(crate) async fn add_client(&self, settings: ClientSettings) -> Arc<Client> {
        let credentials = Credentials::default();
        let created = self.admin.configured.create_client(ROOT, settings, credentials);
        created.await.unwrap().0
    }

    pub(crate) async fn add_api_client(&self, settings: ClientSettings) -> Arc<Client> {
        let credentials = Credentials {
            is_of_api: true,
            secret: None,
        };
        let created = self.admin.configured.create_client(ROOT, settings, credentials);
        let (client, secret) = created.await.unwrap();
        assert!(secret.is_none(), "an API client has no shared secret");
        client
    }

    /// The RADIUS client `gateway`, in a new application `vpn`.
    pub(crate) async fn add_vpn(&self, factors: &[Factor], modes: Modes) -> Arc<Client> {
        let settings = client("gateway", "192.0.2.0/24", self.application("vpn", factors).await);
        self.add_client(ClientSettings { modes, ..settings }).await
    }

    /// A portal at `https://NAME.example.org`.
    pub(crate) async fn add_portal(&self, name: &str, application: Option<ApplicationId>) -> Arc<Portal> {
        let settings = PortalSettings {
            name: name.into(),
            url: format!("https://{name}.example.org").into(),
            ..PortalSettings::default()
        };
        let created = self.admin.configured.create_portal(ROOT, settings.into(), application);
        created.await.unwrap()
    }

    pub(crate) async fn add_user(&self, new: NewUser) -> Arc<User> {
        self.admin.users.create_user(ROOT, new).await.unwrap().0
    }

    pub(crate) async fn add_token(&self, user: UserId, spec: TokenSpec) -> Arc<Token> {
        self.admin.tokens.create_token(ROOT, Some(user), spec).await.unwrap().0
    }

    /// The code of a [`totp`] token, this many timesteps from now.
    pub(crate) fn totp_code(&self, seed: &[u8], offset: i64) -> String {
        let step = otp::timestep(self.clock.now_ms(), 30).checked_add_signed(offset);
        otp::hotp(OtpAlgorithm::Sha1, seed, step.unwrap(), 6)
    }

    /// Advances the clock by one timestep, and returns its code.
    pub(crate) fn next_totp_code(&self, seed: &[u8]) -> String {
        self.clock.advance_ms(30_000);
        self.totp_code(seed, 0)
    }

    pub(crate) fn audit_reader(&self, archive: Arc<TestArchive>) -> AuditReader {
        let node = NodeId(1);
        AuditReader::new(self.replica.clone(), archive, Arc::new(TestSigner(node)), node)
    }
}

/// A user without a password or a token.
pub(crate) fn new_user(name: &str) -> NewUser {
    NewUser {
        name: name.to_owned(),
        ..NewUser::default()
    }
}

/// A user with [`PASSWORD`], and with a token if there is a seed.
pub(crate) fn user_with_password(name: &str, seed: Option<&[u8]>) -> NewUser {
    NewUser {
        password: Some(secret(PASSWORD)),
        token: seed.map(totp),
        ..new_user(name)
    }
}

/// An authenticator app with this seed.
pub(crate) fn totp(seed: &[u8]) -> TokenSpec {
    TokenSpec {
        material: Material::Seed(Zeroizing::new(seed.to_vec())),
        ..TokenSpec::default()
    }
}

/// A RADIUS client with the default settings.
pub(crate) fn client(name: &str, network: &str, application: ApplicationId) -> ClientSettings {
    ClientSettings {
        name: name.into(),
        networks: [network.parse().unwrap()].into(),
        application,
        ..ClientSettings::default()
    }
}

/// A directory whose users are in this domain; for its adapter, see [`CONNECTION`].
pub(crate) fn directory(name: &str, domain: &str) -> DirectorySettings {
    DirectorySettings {
        name: name.into(),
        domain: domain.into(),
        ..DirectorySettings::default()
    }
}

/// The settings of the directories in these tests.
pub(crate) const CONNECTION: &[u8] = b"ldap";

/// A secret as a user would type it.
pub(crate) fn secret(text: &str) -> Zeroizing<String> {
    Zeroizing::new(text.to_owned())
}
