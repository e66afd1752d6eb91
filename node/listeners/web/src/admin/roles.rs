//! Roles, and the access rights of users.

use quorate_api::{
    ChangeAccess, ChangeRole, MfaRule, Nothing, OwnAccess, Page, Previewed, Role, RoleRule, Safeguard, TrustRule, User,
};
use quorate_app::AccessChange;
use quorate_core::{Permission, Policy};
use strum::IntoEnumIterator;

use super::configured::scopes;
use super::mirror::Mirror;
use super::{lockouts, strings, users};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<RoleRule>> {
    let state = call.site.replica.state();
    let rules = quorate_core::Role::iter().map(|role| shape(state.policy(), role));
    Ok(Reply::plain(Page::whole(rules.collect())))
}

pub(crate) async fn change(call: Call<ChangeRole>) -> Answer<Previewed<RoleRule>> {
    let options = lockouts::options(&call, Safeguard::LockoutCheck)?;
    let access = call.site.administrator.access.with_options(options);
    let role = call
        .name()
        .parse::<quorate_core::Role>()
        .map_err(|_| Failure::not_found("role", call.name()))?;
    let policy = call.site.replica.state().policy().clone();
    let (former, asked) = (policy.role(role), &call.body);
    let rule = quorate_core::RoleRule {
        mfa_required: asked.mfa_required.unwrap_or(former.mfa_required),
        may_trust: asked.may_trust.unwrap_or(former.may_trust),
        trust_ms: asked.trust_ms.unwrap_or(former.trust_ms),
        // The built-in default is not stored, so that earlier releases can read the rule.
        mfa_by_default: (asked.mfa_by_default.or(former.mfa_by_default)).filter(|it| *it != role.has_mfa_by_default()),
    };
    // Omitted fields were filled in from the current revision, so the change is always conditional on it.
    let expected = call.expected.or(Some(policy.revision));
    let changed = access.set_role_rule(call.actor, role, expected, rule).await;
    lockouts::reply(&call.site, call.actor, changed, |policy| {
        Reply::revised(shape(&policy, role), policy.revision.0)
    })
}

pub(crate) async fn change_access(call: Call<ChangeAccess>) -> Answer<Previewed<User>> {
    let options = lockouts::options(&call, Safeguard::LockoutCheck)?;
    let access = call.site.administrator.access.with_options(options);
    let user = call.user()?.id;
    let change = AccessChange {
        role: call.body.role.map(Role::internal),
        mfa: call.body.mfa.map(MfaRule::internal),
        trust: call.body.trust.map(TrustRule::internal),
        scopes: scopes::read_user_limit(&call.site, call.actor, call.body.scopes.as_deref(), call.body.unscoped)?,
    };
    let changed = access.change_access(call.actor, user, call.expected, change).await;
    lockouts::reply(&call.site, call.actor, changed, |user| {
        users::reply(&call.site, call.actor, &user)
    })
}

pub(crate) async fn own_access(call: Call<Nothing>) -> Answer<OwnAccess> {
    let (state, actor) = (call.site.replica.state(), call.actor);
    let permissions = Permission::iter().filter(|permission| actor.permit(&state, *permission).is_ok());
    Ok(Reply::plain(OwnAccess {
        name: actor.name(&state),
        role: Role::from_internal(actor.role(&state).unwrap_or_default()),
        scopes: scopes::shown(&state, actor.scopes(&state)),
        permissions: strings(permissions.map(|permission| permission.into_str())),
    }))
}

pub(super) fn shape(policy: &Policy, role: quorate_core::Role) -> RoleRule {
    let rule = policy.role(role);
    RoleRule {
        role: Role::from_internal(role),
        permissions: strings(role.permissions().map(|permission| permission.into_str())),
        mfa_required: rule.mfa_required,
        mfa_by_default: policy.default_mfa(role) == quorate_core::Mfa::Required,
        may_trust: rule.may_trust,
        trust_ms: rule.trust_ms,
        revision: policy.revision.0,
    }
}
