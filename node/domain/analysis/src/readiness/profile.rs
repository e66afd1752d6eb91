//! The properties of a client that decide who can log in through it. Clients that share them are checked only once.

use quorate_core::{
    ApplicationId, Client, ClientId, ClientKind, Domain, Group, PlannedOptions, PortalId, State, TlsProfileId,
    UpstreamId,
};

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ClientProfile {
    application: ApplicationId,
    kind: ClientKind,
    modes: [bool; 3],
    checks_password: bool,
    radius: PlannedOptions,
    enabled: bool,
    required_groups: Box<[Group]>,
    allowed_domains: Option<Box<[Domain]>>,
    portal: Option<PortalId>,
    tls_profiles: [Option<TlsProfileId>; 2],
    upstreams: [Option<UpstreamId>; 2],
    /// The client itself, if a rule refers to it, it can waive every factor, or it is one of Quorate's own.
    named: Option<ClientId>,
}

impl ClientProfile {
    pub fn of(state: &State, client: &Client) -> Self {
        let (kind, modes, options) = (state.kind_of(client), client.modes, client.radius());
        let is_named = kind.controls_accounts()
            || client.allows_logon_without_code()
            || state.rules().any(|rule| rule.when.client == Some(client.id));
        ClientProfile {
            application: client.application,
            kind,
            modes: [modes.one_step, modes.two_step, modes.passcode_only],
            checks_password: client.checks_password(),
            radius: client.planned_options(),
            enabled: client.enabled,
            required_groups: client.entrance.required_groups.clone(),
            allowed_domains: client.entrance.allowed_domains.clone(),
            portal: client.portal,
            tls_profiles: [options.eap_profile, options.radsec.as_ref().map(|peer| peer.profile)],
            upstreams: [options.password_upstream, options.migration_upstream],
            named: is_named.then_some(client.id),
        }
    }
}
