//! Sets up a cluster: one node founds it, the others join, and it gets the users and clients that the load needs.

use std::time::Duration;

use anyhow::Result;
use argon2::{Algorithm, Argon2, Params, Version};
use data_encoding::BASE64_MIME;
use quorate_app::secret_aad;
use quorate_app::{
    Credentials, Entropy, FoundingNode, JoinAs, Material, NewUser, Replica, TokenSpec, found_cluster,
    propose_until_known,
};
use quorate_core::change::SetPassword;
use quorate_core::command::{Administer, Federate, FederationStep, RaiseLevel};
use quorate_core::{
    ApplicationId, ApplicationSettings, Change, ClientSettings, Command, Factor, Fingerprint, KeyPurpose, Level, Modes,
    NodeId, Outcome, SigningAlgorithm, SigningKeyId, SigningKeySettings, TokenKind, UserId,
};
use quorate_seal::limits::{PASSWORD_HASH_LEN, SALT_LEN};
use quorate_seal::{Aad, Field, KeyRing, NONCE_LEN};
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::clients::{FIRST_COUNTER, PASSWORD, Population, ROOT, kind_of, seed_of};
use crate::clock::NodeEntropy;
use crate::host::{CLUSTER, Parts, info};
use crate::keys::KeyFile;

/// Founds the cluster on the first node.
///
/// # Errors
/// If it cannot be founded.
pub async fn found(parts: &Parts, entropy: &NodeEntropy) -> Result<()> {
    parts.raft.bootstrap().await?;
    let genesis = genesis(CLUSTER, 1, &KeyFile::default().read(), entropy);
    parts.replica.propose(&genesis, deadline()).await?;
    Ok(())
}

/// Puts a level in force on the first node, as `quorate init` does.
///
/// # Errors
/// If the command is not committed.
pub async fn raise(parts: &Parts, to: Level) -> Result<()> {
    let (actor, node) = (None, NodeId(1));
    let raise = Command::RaiseLevel(RaiseLevel { actor, node, to });
    parts.replica.propose(&raise, deadline()).await?;
    Ok(())
}

/// The command that founds a cluster with this ID on this node.
pub fn genesis(cluster_id: [u8; 16], node: u64, keys: &KeyRing, entropy: &NodeEntropy) -> Command {
    let mut key_digest = [0; 32];
    entropy.fill(&mut key_digest);
    found_cluster(
        keys,
        entropy,
        &FoundingNode {
            cluster_id,
            ca_certificate_der: b"certificate",
            ca_key_der: b"private key",
            node: NodeId(node),
            name: &info(node).name,
            site: "",
            key_digest,
        },
    )
}

/// Enters the next full node into the state, which decides who gets a new application key.
///
/// # Errors
/// If it is not admitted.
pub async fn admit(parts: &Parts, id: u64) -> Result<()> {
    admit_as(parts, id, JoinAs::Voter).await
}

/// The same for any kind of node.
///
/// # Errors
/// If it is not admitted.
pub async fn admit_as(parts: &Parts, id: u64, kind: JoinAs) -> Result<()> {
    let (cluster, name) = (&parts.admin.cluster, info(id).name);
    let token = cluster.issue_join_token(ROOT, Duration::from_secs(60)).await?;
    let admitted = cluster.admit_node(token.id, &name, "", [id as u8; 32], kind).await?;
    anyhow::ensure!(admitted == NodeId(id), "node {id} was admitted as {admitted}");
    Ok(())
}

/// Adds another node to the cluster of `member`.
///
/// # Errors
/// If it cannot join.
pub async fn join(parts: &Parts, member: u64) -> Result<()> {
    let known = [(member, info(member))].into();
    parts.raft.enter(known, deadline(), &mut |_| {}).await?;
    Ok(())
}

/// Creates `count` users, and the two clients through which they log in.
///
/// # Errors
/// If something cannot be created.
pub async fn populate(parts: &Parts, count: usize) -> Result<Population> {
    let settings = ApplicationSettings {
        name: "vpn".into(),
        factors: [Factor::Password, Factor::ANY_CODE].into(),
        ..ApplicationSettings::default()
    };
    let configured = &parts.admin.configured;
    let application = configured.create::<ApplicationId>(ROOT, settings).await?.id;
    let create_client = |name: &'static str, network: &'static str, passcode_only: bool| async move {
        let settings = ClientSettings {
            name: name.into(),
            networks: [network.parse()?].into(),
            application,
            modes: Modes {
                one_step: false,
                two_step: !passcode_only,
                passcode_only,
            },
            ..ClientSettings::default()
        };
        let (client, _) = configured.create_client(ROOT, settings, Credentials::default()).await?;
        anyhow::Ok(client.id)
    };
    let gateway = create_client("gateway", "192.0.2.0/24", true).await?;
    let portal = create_client("portal", "198.51.100.0/24", false).await?;
    let mut users = Vec::new();
    for user in 0..count {
        users.push(create_user(parts, user).await?);
    }
    Ok(Population { users, gateway, portal })
}

/// Creates the user with this number, with a token and the common password.
pub(crate) async fn create_user(parts: &Parts, user: usize) -> Result<UserId> {
    let new = NewUser {
        name: format!("u{user}"),
        token: Some(TokenSpec {
            kind: kind_of(user),
            counter: match kind_of(user) {
                // The code of the timestep before the start may be typed too.
                TokenKind::Hotp { .. } => FIRST_COUNTER - 1,
                _ => 0,
            },
            material: Material::Seed(Zeroizing::new(seed_of(user))),
            ..TokenSpec::default()
        }),
        ..NewUser::default()
    };
    let (user, _) = parts.admin.users.create_user(ROOT, new).await?;
    set_password(parts, user.id).await?;
    Ok(user.id)
}

/// Stores a key that is given as PKCS #8 in Base64. Nodes generate keys on other threads, whose timing does not follow
/// from the seed.
pub(crate) async fn store_signing_key(
    parts: &Parts,
    id: SigningKeyId,
    purpose: KeyPurpose,
    algorithm: SigningAlgorithm,
    encoded: &str,
) -> Result<()> {
    let der = BASE64_MIME.decode(encoded.as_bytes())?;
    let aad = secret_aad(id);
    let key = SigningKeySettings {
        name: purpose.into_str().into(),
        private_key: KeyFile::default()
            .read()
            .seal([id.0 as u8; NONCE_LEN], aad, &der)
            .into(),
        ..SigningKeySettings::new(purpose, algorithm)
    };
    let command = Command::Federate(Federate {
        node: NodeId(1),
        step: FederationStep::CreateFirstKey(id, key),
    });
    let outcome = parts.replica.propose(&command, deadline()).await?.outcome;
    anyhow::ensure!(matches!(outcome, Outcome::Done { .. }), "no signing key: {outcome:?}");
    Ok(())
}

/// Sets the common password, with a verifier that costs next to nothing: a simulation has no time for Argon2id at full
/// strength.
pub(crate) async fn set_password(parts: &Parts, user: UserId) -> Result<()> {
    let (salt, params) = ([7; SALT_LEN], Params::new(8, 1, 1, Some(PASSWORD_HASH_LEN)));
    let params = params.map_err(|error| anyhow::anyhow!("{error}"))?;
    let mut verifier = vec![1, 0, 0, 0, 8, 0, 1, 1];
    verifier.extend(salt);
    let mut hash = [0; PASSWORD_HASH_LEN];
    Argon2::new(Algorithm::Argon2id, Version::V0x13, params)
        .hash_password_into(PASSWORD, &salt, &mut hash)
        .map_err(|error| anyhow::anyhow!("{error}"))?;
    verifier.extend(hash);
    let aad = Aad {
        field: Field::UserPassword,
        record: user.0,
    };
    let keys = KeyFile::default().read();
    let mut nonce = [0; NONCE_LEN];
    nonce[..8].copy_from_slice(&user.0.to_be_bytes());
    let mut request = [0; 16];
    request[..8].copy_from_slice(&user.0.to_be_bytes());
    let change = SetPassword {
        user,
        expected: None,
        password: Some(keys.seal(nonce, aad, &verifier).into()),
        must_change_password: false,
    };
    let command = Command::Administer(Administer {
        request: Fingerprint(request),
        actor: ROOT,
        node: NodeId(1),
        changes: vec![Change::SetPassword(change)],
    });
    // On real threads, as in `power-loss`, a change of leader can leave the outcome of one attempt unknown.
    propose_until_known(&*parts.replica, &command, deadline()).await?;
    Ok(())
}

pub fn deadline() -> Instant {
    Instant::now() + Duration::from_secs(30)
}

/// Turns local reads on or off.
///
/// # Errors
/// If the change is not acknowledged.
pub async fn set_local_reads(parts: Parts, is_on: bool) -> Result<()> {
    let mut sites = parts.published.state().cluster_settings().sites.clone();
    sites.set_local_reads(is_on);
    Ok(parts.admin.settings.set_sites(ROOT, sites).await?)
}
