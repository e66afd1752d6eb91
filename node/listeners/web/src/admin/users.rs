//! Users.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use quorate_api::{
    ChangeOwnPassword, ChangeUser, CreateUser, MfaRule, Nothing, Page, PageQuery, Previewed, Role, Safeguard,
    SetPassword, SetPin, StaffCredential, TrustRule, User, UserQuery,
};
use quorate_app::{AccessChange, AdminError, Contact, NewUser, OwnPasswordChange, UserChange};
use quorate_core::{Actor, CredentialRef, LevelRule, TokenKind, method};

use super::configured::scopes;
use super::mirror::Mirror;
use super::{isolated_users, lockouts, paging, strings};
use crate::call::{Answer, Call, Reply};
use crate::limits;
use crate::secret::clear;
use crate::site::Site;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<User>> {
    let UserQuery {
        limit,
        after,
        without_token,
        unconfirmed,
        ending,
        group,
    } = call.query()?;
    let query = PageQuery { limit, after };
    let after = paging::after_user(query.after.as_deref())?;
    let state = call.site.replica.state();
    // An empty list would suggest that nothing will need a review.
    if unconfirmed.is_some() && !state.level().has(LevelRule::CredentialOrigins) {
        return Err(AdminError::LevelTooLow.into());
    }
    if without_token.is_some() || unconfirmed.is_some() || ending.is_some() || group.is_some() {
        let group = group.map(|typed| quorate_app::read_group(&state, &typed));
        let now_ms = call.site.clock.now_ms();
        let is_wanted = |user: &quorate_core::User| {
            without_token.is_none_or(|wanted| wanted == (usable_tokens(&state, user, now_ms) == 0))
                && (group.is_none() || quorate_core::plan::is_in_any(user, group.as_slice()))
                && unconfirmed.is_none_or(|wanted| wanted == state.has_credentials_to_review(user))
                && ending.is_none_or(|wanted| wanted == state.upcoming_end_ms(user, now_ms).is_some())
        };
        return filtered(&call.site, call.actor, &state, after.as_ref(), &query, is_wanted);
    }
    let users = state.users_after(after.as_ref());
    let page = paging::cut(users, &query, |user| user.name.to_string())?;
    Ok(Reply::plain(page.map(|user| shape(&call.site, call.actor, user))))
}

/// The wanted ones among a limited number of users.
fn filtered(
    site: &Site,
    actor: Actor,
    state: &quorate_core::State,
    after: Option<&quorate_core::UserName>,
    query: &PageQuery,
    is_wanted: impl Fn(&quorate_core::User) -> bool,
) -> Answer<Page<User>> {
    let limit = paging::limit(query.limit, "limit")?;
    let mut items = Vec::new();
    let mut next = None;
    let mut users = state.users_after(after).enumerate().peekable();
    while let Some((place, user)) = users.next() {
        if is_wanted(user) {
            items.push(shape(site, actor, user));
        }
        if items.len() == limit || place + 1 == limits::USERS_SCANNED {
            next = users.peek().map(|_| user.name.to_string());
            break;
        }
    }
    Ok(Reply::plain(Page { items, next }))
}

/// How many tokens the user can log in with over RADIUS. A registration code only leads to a first one.
fn usable_tokens(state: &quorate_core::State, user: &quorate_core::User, now_ms: u64) -> usize {
    let ready = method::ready(state.tokens_of(user.id), now_ms);
    ready
        .iter()
        .filter(|token| !matches!(token.kind, TokenKind::Registration | TokenKind::Passkey))
        .count()
}

pub(crate) async fn create(call: Call<CreateUser>) -> Answer<User> {
    let asked = call.body;
    let new = NewUser {
        name: asked.name,
        display_name: asked.display_name,
        password: asked.password.as_ref().map(clear),
        email: asked.email,
        chooses_password: asked.chooses_password,
        must_change_password: asked.must_change_password,
        groups: asked.groups,
        ends_ms: asked.ends_ms,
        token: None,
        access: AccessChange {
            role: asked.role.map(Role::internal),
            scopes: scopes::read_user_limit(&call.site, call.actor, asked.scopes.as_deref(), None)?,
            ..AccessChange::default()
        },
    };
    let (user, _) = call.site.administrator.users.create_user(call.actor, new).await?;
    Ok(reply(&call.site, call.actor, &user))
}

pub(crate) async fn show(call: Call<Nothing>) -> Answer<User> {
    let user = call.site.administrator.users.find_user_by_any_name(call.name());
    let user = user.or_else(|error| isolated_users::find(&call).ok_or(error))?;
    Ok(reply(&call.site, call.actor, &user))
}

pub(crate) async fn change(call: Call<ChangeUser>) -> Answer<Previewed<User>> {
    let options = lockouts::options(&call, Safeguard::LockoutCheck)?;
    let users = call.site.administrator.users.with_options(options);
    let user = call.user()?.id;
    let change = UserChange {
        name: call.body.name,
        display_name: call.body.display_name,
        ends_ms: call.body.ends_ms.map(|at_ms| (at_ms > 0).then_some(at_ms)),
        must_change_password: call.body.must_change_password,
        groups: call.body.groups,
        enrol_by_ms: call.body.enrol_by_ms.map(|at_ms| (at_ms > 0).then_some(at_ms)),
        language: call.body.language,
        manager: call.body.manager,
        attributes: call.body.attributes,
        contact: Contact {
            mobile: call.body.mobile,
            mail: call.body.mail,
        },
    };
    let changed = users.change_user(call.actor, user, call.expected, change).await;
    lockouts::reply(&call.site, call.actor, changed, |user| {
        reply(&call.site, call.actor, &user)
    })
}

pub(crate) async fn delete(call: Call<Nothing>) -> Answer<Nothing> {
    let (users, id) = (&call.site.administrator.users, call.user()?.id);
    users.delete_user(call.actor, id, call.expected).await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn set_password(call: Call<SetPassword>) -> Answer<Previewed<User>> {
    let options = lockouts::options(&call, Safeguard::LockoutCheck)?;
    let users = call.site.administrator.users.with_options(options);
    let user = call.user()?.id;
    let password = call.body.password.as_ref().map(clear);
    let must_change = call.body.must_change_password;
    let changed = users
        .set_password(call.actor, user, call.expected, password, must_change)
        .await;
    lockouts::reply(&call.site, call.actor, changed, |user| {
        reply(&call.site, call.actor, &user)
    })
}

pub(crate) async fn set_pin(call: Call<SetPin>) -> Answer<Previewed<User>> {
    let options = lockouts::options(&call, Safeguard::LockoutCheck)?;
    let users = call.site.administrator.users.with_options(options);
    let user = call.user()?.id;
    let pin = call.body.pin.as_ref().map(clear);
    let changed = users.set_pin(call.actor, user, call.expected, pin).await;
    lockouts::reply(&call.site, call.actor, changed, |user| {
        reply(&call.site, call.actor, &user)
    })
}

pub(crate) async fn change_own_password(call: Call<ChangeOwnPassword>) -> Answer<User> {
    let user = call.user()?;
    let change = OwnPasswordChange {
        old: clear(&call.body.old_password),
        new: clear(&call.body.new_password),
        source: source(&call.actor),
    };
    let users = &call.site.administrator.users;
    let changed = users.change_own_password_for(call.actor, user, change);
    Ok(reply(&call.site, call.actor, &changed.await?))
}

/// The address for counting wrong passwords; local callers count as one.
fn source(actor: &Actor) -> IpAddr {
    match actor {
        Actor::ApiToken { source, .. } | Actor::Agent { source, .. } | Actor::Session { source, .. } => *source,
        Actor::Root { .. }
        | Actor::Directory { .. }
        | Actor::Owner { .. }
        | Actor::Visitor { .. }
        | Actor::Nas { .. } => IpAddr::V4(Ipv4Addr::LOCALHOST),
    }
}

pub(crate) async fn disable(call: Call<Nothing>) -> Answer<User> {
    let (users, id) = (&call.site.administrator.users, call.user()?.id);
    let user = users.disable_user(call.actor, id, call.expected).await?;
    Ok(reply(&call.site, call.actor, &user))
}

pub(crate) async fn enable(call: Call<Nothing>) -> Answer<User> {
    let (users, id) = (&call.site.administrator.users, call.user()?.id);
    let user = users.enable_user(call.actor, id, call.expected).await?;
    Ok(reply(&call.site, call.actor, &user))
}

pub(crate) async fn unlock(call: Call<Nothing>) -> Answer<User> {
    if let Some(user) = isolated_users::unlock(&call).await? {
        return Ok(reply(&call.site, call.actor, &user));
    }
    let (users, id) = (&call.site.administrator.users, call.user()?.id);
    let user = users.unlock_user(call.actor, id, call.expected).await?;
    Ok(reply(&call.site, call.actor, &user))
}

pub(crate) async fn allow_enrolment(call: Call<Nothing>) -> Answer<User> {
    let (users, id) = (&call.site.administrator.users, call.user()?.id);
    let user = users.allow_enrolment(call.actor, id, call.expected).await?;
    Ok(reply(&call.site, call.actor, &user))
}

pub(crate) async fn confirm_credentials(call: Call<Nothing>) -> Answer<User> {
    let (access, id) = (&call.site.administrator.access, call.user()?.id);
    let user = access.confirm_credentials(call.actor, id, call.expected).await?;
    Ok(reply(&call.site, call.actor, &user))
}

pub(super) fn reply(site: &Site, actor: Actor, user: &Arc<quorate_core::User>) -> Reply<User> {
    let shown = User {
        deadline_ms: quorate_core::plan::deadline_ms(&site.replica.state(), user, site.clock.now_ms()),
        ..shape(site, actor, user)
    };
    Reply::revised(shown, user.revision.0)
}

fn shape(site: &Site, actor: Actor, user: &Arc<quorate_core::User>) -> User {
    let state = site.replica.state();
    let (policy, now_ms) = (state.policy(), site.clock.now_ms());
    let password_changed_ms = user.password.as_ref().map(|_| user.password_changed_ms);
    User {
        id: user.id.to_string(),
        name: user.name.to_string(),
        display_name: user.display_name.to_string(),
        enabled: user.enabled,
        disabled_in_directory: !user.is_active(),
        ends_ms: user.ends_ms,
        access_ends_ms: state.account_ends_ms(user),
        has_password: user.password.is_some(),
        chooses_password: user.awaits_password(),
        foreign_password: user.foreign_password,
        password_changed_ms,
        password_expires_ms: password_changed_ms.and_then(|changed_ms| policy.passwords.due_ms(changed_ms)),
        must_change_password: user.must_change_password,
        has_pin: user.pin.is_some(),
        tokens: u32::try_from(user.tokens.len()).unwrap_or(u32::MAX),
        usable_tokens: u32::try_from(usable_tokens(&state, user, now_ms)).ok(),
        code_failures: user.code_failures,
        // An expired lock no longer counts, even if it has not been cleared yet.
        locked_until_ms: user.locked_until_ms.filter(|_| user.locked_at(now_ms)),
        passwordless_locked_until_ms: user.passwordless_lock_at(now_ms),
        machines_locked_until_ms: user.machine_lock_at(now_ms),
        in_isolation: isolated_users::locks(site, user.id),
        had_factor: user.had_factor,
        address_wait_until_ms: user.address_wait_at(now_ms),
        role: Role::from_internal(user.role),
        scopes: scopes::shown(&state, user.scopes.as_deref()),
        role_mappings: state.role_sources(user),
        credentials: credentials(&state, actor, user),
        mfa: MfaRule::from_internal(user.mfa),
        mfa_needed: user.needs_mfa(policy),
        trust: TrustRule::from_internal(user.trust),
        may_trust: user.may_trust(policy),
        groups: strings(user.local.iter().flat_map(|local| local.groups.iter())),
        directory_groups: strings(user.origin.iter().flat_map(|origin| origin.groups.iter())),
        deadline_ms: None,
        enrol_by_ms: user.local.as_ref().and_then(|local| local.enrol_by_ms),
        attributes: match sees_attributes(&state, actor, user) {
            true => local_attributes(user),
            false => Default::default(),
        },
        manager: user.local_manager(&state).map(|manager| manager.name.to_string()),
        language: user.language().to_owned(),
        revision: user.revision.0,
    }
}

fn credentials(state: &quorate_core::State, actor: Actor, user: &quorate_core::User) -> Vec<StaffCredential> {
    if user.role == quorate_core::Role::User {
        return Vec::new();
    }
    let sees_addresses = sees_attributes(state, actor, user);
    let shaped = state.credentials_of(user).into_iter().map(|credential| {
        let (kind, token, address) = match credential.kind {
            CredentialRef::Password => ("password", None, ""),
            CredentialRef::Address(address) => ("address", None, address),
            CredentialRef::Token(it) => (it.kind.code_kind().into_str(), Some(it.id.to_string()), &*it.hint),
        };
        StaffCredential {
            kind: kind.to_owned(),
            token,
            address: (sees_addresses && !address.is_empty()).then(|| address.to_owned()),
            origin: credential.origin.issuer.map(|issuer| issuer.into_str().to_owned()),
            scopes: scopes::shown(state, credential.origin.details.scopes.as_deref()),
            status: credential.status.into_str().to_owned(),
        }
    });
    shaped.collect()
}

/// Attributes include addresses, which the helpdesk must not see of other staff.
fn sees_attributes(state: &quorate_core::State, actor: Actor, user: &quorate_core::User) -> bool {
    user.role == quorate_core::Role::User || actor.role(state).is_some_and(|own| own != quorate_core::Role::Helpdesk)
}

fn local_attributes(user: &quorate_core::User) -> std::collections::BTreeMap<String, Vec<String>> {
    let pairs = user
        .local
        .iter()
        .flat_map(|local| &local.attributes)
        .flat_map(|all| all.iter());
    pairs
        .map(|(name, _)| (name.to_owned(), super::strings(user.attribute(name).iter())))
        .collect()
}
