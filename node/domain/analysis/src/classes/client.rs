//! The properties of a client that decide who can log in through it. Clients that share them are checked only once.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use quorate_core::{
    ApplicationId, Client, ClientId, ClientKind, Domain, Group, PortalId, RadiusMethod, RuleId, State, TlsProfileId,
    UpstreamId, isolation::IsolationLevel,
};

/// Groups these clients by whether they treat logins alike in every state. `more` is whatever else a report depends on.
pub(crate) fn alike<'c, K: Ord>(
    states: &[&State],
    clients: impl IntoIterator<Item = &'c Arc<Client>>,
    more: impl Fn(&State, &Client) -> K,
) -> Vec<Vec<&'c Arc<Client>>> {
    let named = BTreeSet::from_iter(
        states
            .iter()
            .flat_map(|state| state.rules())
            .filter_map(|rule| rule.when.client),
    );
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for client in clients {
        let key = |state: &&State| {
            let client = state.client(client.id)?;
            Some((
                ClientProfile::of(state, client, named.contains(&client.id)),
                more(state, client),
            ))
        };
        groups
            .entry(Vec::from_iter(states.iter().map(key)))
            .or_default()
            .push(client);
    }
    groups.into_values().collect()
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ClientProfile {
    application: ApplicationId,
    kind: ClientKind,
    modes: [bool; 3],
    checks_password: bool,
    enrols_first_factor: bool,
    methods: Box<[RadiusMethod]>,
    certificate_alone: bool,
    isolation: Option<(IsolationLevel, Box<[Group]>)>,
    enabled: bool,
    required_groups: Box<[Group]>,
    allowed_domains: Option<Box<[Domain]>>,
    portal: Option<PortalId>,
    tls_profiles: [Option<TlsProfileId>; 2],
    upstreams: [Option<UpstreamId>; 2],
    /// The client itself, if a rule refers to it, it can waive every factor, or it is one of Quorate's own.
    named: Option<ClientId>,
    /// The rules that apply because of its labels.
    rules_by_label: Vec<RuleId>,
}

impl ClientProfile {
    fn of(state: &State, client: &Client, has_rules: bool) -> Self {
        let (kind, modes, options) = (state.kind_of(client), client.modes, client.radius());
        let is_named = kind.controls_accounts() || client.allows_logon_without_code() || has_rules;
        let by_label = state.rules_at(client).filter(|it| !it.when.client_labels.is_empty());
        ClientProfile {
            application: client.application,
            kind,
            modes: [modes.one_step, modes.two_step, modes.passcode_only],
            checks_password: client.checks_password(),
            enrols_first_factor: client.enrols_first_factor(),
            methods: options.methods.clone(),
            certificate_alone: options.certificate_alone,
            isolation: client.isolation.as_ref().map(|it| (it.level, it.groups.clone())),
            enabled: client.enabled,
            required_groups: client.entrance.required_groups.clone(),
            allowed_domains: client.entrance.allowed_domains.clone(),
            portal: client.portal,
            tls_profiles: [options.eap_profile, options.radsec.as_ref().map(|peer| peer.profile)],
            upstreams: [options.password_upstream, options.migration_upstream],
            named: is_named.then_some(client.id),
            rules_by_label: by_label.map(|rule| rule.id).collect(),
        }
    }
}
