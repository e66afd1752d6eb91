//! Decides which user names belong to another organisation's RADIUS servers.
//!
//! A proxied login passes none of our factors, so every doubt keeps a name here.
//!
//! Caveat: only the outer name of a tunnelled EAP method is visible. An upstream that knows our users' passwords can
//! accept them inside the tunnel. That is noticed only if a client uses it for our users, or if its accept names the user.

use std::sync::Arc;

use quorate_core::{Client, RadiusOptions, State, Upstream, UpstreamId, UserName};
use tokio::time::Instant;

use crate::ports::{Claim, Directories};
use crate::users::names::{fold_received_name, with_known_apostrophes};
use crate::{limits, split_name_code};

/// Where a request is proxied to.
pub struct ProxyRoute {
    /// It may be disabled.
    pub upstream: Arc<Upstream>,
    /// The name without its realm, if the realm is to be removed. A wildcard never removes it, because
    /// `alice@anything` would become our own `alice`.
    pub stripped_name: Option<String>,
    name: UserName,
    is_wildcard: bool,
}

impl ProxyRoute {
    /// The first of the client's upstreams that serves the realm of this User-Name, unless the name is one of ours.
    #[must_use]
    pub fn find(state: &State, client: &Client, user_name: &[u8]) -> Option<Self> {
        let typed = std::str::from_utf8(user_name).ok()?;
        let name = fold_identity(state, user_name)?;
        let (user, realm) = typed
            .split_once('@')
            .or_else(|| typed.split_once('\\').map(|(realm, user)| (user, realm)))?;
        // A comma precedes a code, which would hide that the name is one of ours.
        if !client.enabled || name.name.contains(',') || !is_realm(realm) || is_local(state, &name) {
            return None;
        }
        // These characters embed a second realm (RFC 7542 §3.3.1). `DOMAIN\` may be a name of our own domain.
        let is_plain = typed.contains('@') && !name.name.contains(['!', '%', '/']);
        let allows_wildcard = is_plain && state.users_of_domain(&name.domain).next().is_none();
        let mut upstreams = client.radius().proxy_to.iter().filter_map(|id| state.upstream(*id));
        upstreams.find_map(|upstream| {
            let is_listed = upstream.realms.contains(&name.domain);
            let is_covered = allows_wildcard && upstream.realms.iter().any(|it| covers(it, &name.domain));
            (is_listed || is_covered).then(|| Self {
                upstream: Arc::clone(upstream),
                stripped_name: (is_listed && upstream.strips_realm).then(|| user.to_owned()),
                name: name.clone(),
                is_wildcard: !is_listed,
            })
        })
    }

    /// Whether the name is certain to be foreign. One that only a wildcard matches could be a user principal name or
    /// an email address that is not stored here yet, so every directory has to deny that it knows the name.
    pub async fn is_foreign(&self, state: &State, directories: &dyn Directories) -> bool {
        let (address, deadline) = (self.name.to_string(), Instant::now() + limits::OPTIONAL_LOOKUP);
        let asked = Vec::from_iter(state.directories().filter(|it| self.is_wildcard && it.enabled));
        for directory in asked {
            if !matches!(
                directories.identify(directory, None, &address, deadline).await,
                Ok(Claim::None)
            ) {
                return false;
            }
        }
        true
    }

    /// Whether requests may be sent to the upstream now. Otherwise they are rejected.
    #[must_use]
    pub fn is_open(&self, state: &State) -> bool {
        state
            .upstream(self.upstream.id)
            .is_some_and(|it| it.enabled && !has_conflicting_uses(state, it))
    }

    /// Whether the User-Name in the upstream's accept may be that of one of our users.
    #[must_use]
    pub fn names_our_user(&self, state: &State, client: &Client, accepted: &[u8]) -> bool {
        fold_identity(state, &split_name_code(accepted).0).is_none_or(|name| {
            // Windows puts its own short name for our domain before a backslash.
            let lacks_realm = !accepted.contains(&b'@') && name.domain != self.name.domain;
            let bare = state.meant_at(client, &UserName::new("", &name.name));
            (lacks_realm && state.user_by_name(&bare).is_some()) || (!name.domain.is_empty() && is_local(state, &name))
        })
    }
}

/// Whether this upstream's servers both receive proxied logins and check our own users, for any client and under any
/// upstream's name.
pub(crate) fn has_conflicting_uses(state: &State, upstream: &Upstream) -> bool {
    let is_shared = |server: &str| upstream.servers.iter().any(|it| it.eq_ignore_ascii_case(server));
    let sharing = state
        .upstreams()
        .filter(|it| it.servers.iter().any(|server| is_shared(server)));
    let ids = Vec::from_iter(sharing.map(|it| it.id));
    let is_used = |uses: fn(&RadiusOptions, UpstreamId) -> bool| {
        state
            .clients()
            .any(|client| ids.iter().any(|id| uses(client.radius(), *id)))
    };
    is_used(|it, id| [it.password_upstream, it.migration_upstream].contains(&Some(id)))
        && is_used(|it, id| it.proxy_to.contains(&id))
}

/// An anonymous EAP identity can consist of the realm alone (RFC 7542 §2.4).
fn fold_identity(state: &State, identity: &[u8]) -> Option<UserName> {
    let anonymous = if identity.starts_with(b"@") { "anonymous" } else { "" };
    let name = fold_received_name(&[anonymous.as_bytes(), identity].concat()).ok()?;
    Some(with_known_apostrophes(state, name))
}

fn is_local(state: &State, name: &UserName) -> bool {
    state.policy().local_domains.contains(&name.domain)
        || state.directory_of_domain(&name.domain).is_some()
        || state.user_by_name(name).is_some()
        || state.users_also_named(name).next().is_some()
}

/// Other servers may ignore a trailing dot, blanks or invisible characters, and so read such a realm as ours.
fn is_realm(realm: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    realm
        .split('.')
        .all(|label| !label.is_empty() && label.bytes().all(is_allowed))
}

/// Whether `*` or `*.example.org` matches a realm.
fn covers(pattern: &str, realm: &str) -> bool {
    pattern.strip_prefix('*').is_some_and(|suffix| realm.ends_with(suffix))
}
