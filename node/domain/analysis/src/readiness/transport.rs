//! What has to work before a factor can be checked: the client, its portal, its TLS profiles and its RADIUS method.

use quorate_core::{
    Client, NetworkLogin, RadiusMethod, State, TlsProfileId, User,
    plan::{LoginContext, Plan},
};

use super::Obstacle;
use crate::readiness::assessor::Checks;

/// One login for each allowed method. `None` stands for PAP, and for clients that do not use RADIUS.
pub(crate) fn logins(client: &Client) -> impl Iterator<Item = Option<NetworkLogin>> {
    client.radius().methods.iter().map(|&method| {
        (method != RadiusMethod::Pap).then(|| NetworkLogin {
            certificate: (method == RadiusMethod::EapTls).then(Box::default),
            ..NetworkLogin::new(method)
        })
    })
}

/// What stops every login at this client, whatever its method.
pub(super) fn common_defect(state: &State, client: &Client) -> Option<Obstacle> {
    let methods = client.radius().methods.iter();
    methods.map(|method| defect(state, client, Some(*method))).min()?
}

/// What stops a login with this plan, whatever its user has.
pub(crate) fn client_obstacles(
    state: &State,
    context: &LoginContext<'_>,
    plan: &Plan,
    checks: Checks,
) -> Vec<Obstacle> {
    let defect = defect(state, context.client, context.network.map(|it| it.method));
    let has_nothing =
        plan.factors().is_empty() && !plan.enrols() && !plan.is_proven_by_tls() && !plan.is_proven_by_client();
    let all = [
        defect.filter(|it| checks == Checks::All || *it == Obstacle::ClientDisabled),
        (!plan.application().enabled).then_some(Obstacle::ApplicationDisabled(plan.application().id)),
        has_nothing.then_some(Obstacle::NothingToProve),
    ];
    all.into_iter().flatten().collect()
}

/// What stops every login at this client by this method.
fn defect(state: &State, client: &Client, method: Option<RadiusMethod>) -> Option<Obstacle> {
    let options = client.radius();
    let portal = || {
        let portal = state.portal_of(client.id).or_else(|| state.login_portal(client))?;
        (!portal.enabled).then_some(Obstacle::PortalDisabled(portal.id))
    };
    let radsec = || profile_defect(state, Some(options.radsec.as_ref()?.profile), true);
    let eap = || {
        let method = method.filter(|it| it.uses_tls())?;
        profile_defect(state, options.eap_profile, method == RadiusMethod::EapTls)
    };
    let disabled = (!client.enabled).then_some(Obstacle::ClientDisabled);
    disabled.or_else(portal).or_else(radsec).or_else(eap)
}

fn profile_defect(state: &State, id: Option<TlsProfileId>, checks_peers: bool) -> Option<Obstacle> {
    match id.and_then(|id| state.tls_profile(id)) {
        None => Some(Obstacle::NoTlsProfile),
        Some(profile) if !profile.enabled => Some(Obstacle::TlsProfileDisabled(profile.id)),
        Some(profile) => (checks_peers && profile.peer_ca_pem.is_none()).then_some(Obstacle::NoPeerCas(profile.id)),
    }
}

/// Why this user's account or password cannot be checked by this method.
pub(super) fn password_defect(
    state: &State,
    context: &LoginContext<'_>,
    plan: &Plan,
    user: &User,
    can_check_mschap: &dyn Fn(&User) -> bool,
) -> Option<Obstacle> {
    if let Some(origin) = &user.origin
        && state.enabled_directory_of(user).is_none()
    {
        return Some(Obstacle::DirectoryDisabled(origin.directory));
    }
    if !plan.asks_for_password() {
        return None;
    }
    if let Some(upstream) = plan.upstream().and_then(|id| state.upstream(id)) {
        return (!upstream.enabled).then_some(Obstacle::UpstreamDisabled(upstream.id));
    }
    if !plan.has_prompts() && user.is_password_due(&state.policy().passwords, context.now_ms) {
        return Some(Obstacle::PasswordDue);
    }
    match context.network?.method {
        RadiusMethod::Chap => Some(Obstacle::NoChap),
        method if method.uses_mschapv2() && super::has_password(state, user) && !can_check_mschap(user) => {
            Some(Obstacle::NoMschap(user.origin.as_ref().map(|it| it.directory)))
        }
        _ => None,
    }
}
