//! Where the next level makes an existing configuration behave differently, so that operators can prepare for it.
//!
//! Each variant finds the clients and users that it affects. `upgrade status` and an alert name them until the level
//! has risen.

use quorate_message::{Message, msg};
use strum::IntoEnumIterator;

use crate::{
    gate::Remembered,
    plan::{SPARE, has_never_enrolled, is_newcomer},
    stored::{
        configured::{Application, Client, ClientId, Enrolment, PasswordStamp, RuleAction},
        records::{CodeKind, CodeKinds, GroupSet, Invitation, Purpose, RadiusMethod, Role, Token, User, UserName},
        state::State,
    },
    values::level::{Level, LevelRule},
};

/// A rule that rejects logins, or asks for more, where earlier levels did not.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumIter)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Tightening {
    /// A migration upstream stands for one TOTP or HOTP code only.
    UpstreamCode,
    /// A password alone enrols no token while a client has a migration upstream.
    MigrationEnrolment,
    /// A RADIUS method without prompts does not avoid a step-up.
    StepUpByClient,
    /// A directory's expired password is changed after the other factors, and a user who has one must prove it.
    RenewalAfterFactors,
    /// At a portal, spare codes that the application does not list count only after the password.
    SpareCodes,
    /// A grace period no longer keeps users who require MFA from enrolling during a login.
    RequiredMfaEnrols,
    /// An approval allows one answer to a client, and earlier approvals do not say who gave them.
    SingleApproval,
    /// The outer name of an EAP login must not be another user's.
    OuterName,
    /// The delta lists that a downloaded revocation list names are downloaded and applied.
    DeltaLists,
    /// A passcode-only client cannot use PEAP or EAP-TTLS.
    PasscodeInTunnel,
    /// Exempt binds need a quorum and an enabled account, and wrong passwords delay them.
    ExemptBinds,
    /// Places, risk policies and geographic profiles apply to the device in the device flow.
    DeviceAddress,
    /// A client gets tokens for itself only from its networks.
    ClientTokenNetworks,
    /// A password and a static code are not stated as MFA.
    StaticCodeAsMfa,
    /// Several codes without a password are not stated as MFA.
    CodesAsMfa,
    /// A request's contexts and subject must be met. Only the requests show which clients have any.
    BindingDemands,
    /// Rules and applications withdraw offline credentials.
    OfflineRules,
    /// A local group does not satisfy a distinguished name, or a name with a directory's domain.
    QualifiedGroups,
    /// Distinguished names and refusals follow their entries, and a recreated entry has to be confirmed.
    BoundNames,
    /// An email address or a NameID that several users have is asserted only for its owner.
    SharedIdentity,
    /// Staff with scopes choose fewer names, addresses and approvers.
    ScopedStaff,
    /// An upstream is asked about a super admin only if a super admin has allowed that.
    SuperAdminUpstream,
    /// A super admin in a directory needs a factor that is not sent to an address.
    SuperAdminFactor,
    /// A new address from a directory, or an invitation that is sent there, needs a confirmation for the console.
    CredentialOrigins,
    /// Logins without a password check, and token refreshes, follow the account in the directory.
    DirectoryAccount,
    /// Logins without a password check need an account state that can be read.
    UnknownAccountState,
    /// The earlier codes of an invitation are not renewed by its reminders.
    EarlierInvitations,
    /// Computers need an account state that can be read. Only a connection shows which are affected.
    UnknownComputerState,
    /// The last members of an emptied group stay restricted, and so do users who leave a wave too late.
    EmptiedGroups,
    /// Deleting or unassigning a user's last token does not make the user a newcomer.
    GracePeriodEnds,
    /// Ceilings apply in every login at a client that can reach an application which applies them.
    ClientCeilings,
    /// A static code does not satisfy required MFA.
    StaticCodeAsRequiredMfa,
    /// Several codes without a password do not satisfy required MFA.
    CodesAsRequiredMfa,
    /// A self-enrolled token does not identify a caller while any application applies ceilings.
    CallerCeilings,
}

/// Whom a [`Tightening`] affects.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Affected {
    /// The names of clients.
    pub clients: Vec<Box<str>>,
    /// Empty if it affects all users of the clients, or if that depends on the login.
    pub users: Vec<UserName>,
}

/// What changes when the level rises. This reads all users. The caller finds the shared identities, because that takes
/// the application key.
pub fn pending(state: &State, shared_identities: &dyn Fn() -> Affected) -> Vec<(Tightening, Affected)> {
    let all = Tightening::iter().filter(|it| state.level() < it.level());
    all.map(|it| (it, it.affected(state, shared_identities)))
        .filter(|(_, affected)| *affected != Affected::default())
        .collect()
}

impl Tightening {
    /// The level from which it applies.
    fn level(self) -> Level {
        match self {
            Self::DeltaLists => LevelRule::DeltaLists.level(),
            Self::ScopedStaff => LevelRule::ScopedIdentities.level(),
            Self::ClientTokenNetworks => LevelRule::ClientTokenNetworks.level(),
            Self::StaticCodeAsMfa => LevelRule::MfaByKinds.level(),
            Self::CodesAsMfa => LevelRule::MfaByKinds.level(),
            Self::BindingDemands => LevelRule::BindingDemands.level(),
            Self::UnknownAccountState => LevelRule::UnknownAccountState.level(),
            Self::RenewalAfterFactors => LevelRule::RenewalAfterFactors.level(),
            Self::RequiredMfaEnrols => LevelRule::RequiredMfaEnrols.level(),
            Self::SpareCodes => LevelRule::SpareCodes.level(),
            Self::CredentialOrigins => LevelRule::CredentialOrigins.level(),
            Self::QualifiedGroups | Self::BoundNames => LevelRule::BoundNames.level(),
            Self::UnknownComputerState => LevelRule::UnknownComputerState.level(),
            Self::EmptiedGroups => LevelRule::EmptiedGroups.level(),
            Self::GracePeriodEnds => LevelRule::GracePeriodEnds.level(),
            Self::ClientCeilings => LevelRule::OneStrength.level(),
            Self::StaticCodeAsRequiredMfa => LevelRule::OneStrength.level(),
            Self::CodesAsRequiredMfa => LevelRule::OneStrength.level(),
            Self::CallerCeilings => LevelRule::OneStrength.level(),
            Self::UpstreamCode
            | Self::MigrationEnrolment
            | Self::StepUpByClient
            | Self::SingleApproval
            | Self::OuterName
            | Self::PasscodeInTunnel
            | Self::ExemptBinds
            | Self::DeviceAddress
            | Self::OfflineRules
            | Self::SharedIdentity
            | Self::SuperAdminUpstream
            | Self::SuperAdminFactor
            | Self::DirectoryAccount
            | Self::EarlierInvitations => Level::FOURTH,
        }
    }

    /// What changes, and what to do about it, in complete sentences.
    pub fn message(self) -> Message {
        match self {
            Self::UpstreamCode => msg::tightening_upstream_code(),
            Self::MigrationEnrolment => msg::tightening_migration_enrolment(),
            Self::StepUpByClient => msg::tightening_step_up_by_client(),
            Self::RenewalAfterFactors => msg::tightening_renewal_after_factors(),
            Self::RequiredMfaEnrols => msg::tightening_required_mfa_enrols(),
            Self::SpareCodes => msg::tightening_spare_codes(),
            Self::SingleApproval => msg::tightening_single_approval(),
            Self::OuterName => msg::tightening_outer_name(),
            Self::DeltaLists => msg::tightening_delta_lists(),
            Self::PasscodeInTunnel => msg::tightening_passcode_in_tunnel(),
            Self::ExemptBinds => msg::tightening_exempt_binds(),
            Self::DeviceAddress => msg::tightening_device_address(),
            Self::ClientTokenNetworks => msg::tightening_client_token_networks(),
            Self::StaticCodeAsMfa => msg::tightening_static_code_as_mfa(),
            Self::CodesAsMfa => msg::tightening_codes_as_mfa(),
            Self::BindingDemands => msg::tightening_binding_demands(),
            Self::OfflineRules => msg::tightening_offline_rules(),
            Self::QualifiedGroups => msg::tightening_qualified_groups(),
            Self::BoundNames => msg::tightening_bound_names(),
            Self::SharedIdentity => msg::tightening_shared_identity(),
            Self::ScopedStaff => msg::tightening_scoped_staff(),
            Self::SuperAdminUpstream => msg::tightening_super_admin_upstream(),
            Self::SuperAdminFactor => msg::tightening_super_admin_factor(),
            Self::CredentialOrigins => msg::tightening_credential_origins(),
            Self::DirectoryAccount => msg::tightening_directory_account(),
            Self::UnknownAccountState => msg::tightening_unknown_account_state(),
            Self::EarlierInvitations => msg::tightening_earlier_invitations(),
            Self::UnknownComputerState => msg::tightening_unknown_computer_state(),
            Self::EmptiedGroups => msg::tightening_emptied_groups(),
            Self::GracePeriodEnds => msg::tightening_grace_period_ends(),
            Self::ClientCeilings => msg::tightening_client_ceilings(),
            Self::StaticCodeAsRequiredMfa => msg::tightening_static_code_as_required_mfa(),
            Self::CodesAsRequiredMfa => msg::tightening_codes_as_required_mfa(),
            Self::CallerCeilings => msg::tightening_caller_ceilings(),
        }
    }

    fn affected(self, state: &State, shared_identities: &dyn Fn() -> Affected) -> Affected {
        match self {
            Self::SharedIdentity => shared_identities(),
            Self::UpstreamCode => {
                let is_too_strict = |it: &Application| it.asks_for_code() && !it.takes_upstream_code();
                let has_upstream = |client: &Client| client.radius().migration_upstream.is_some();
                Affected::clients(state, |it| {
                    has_upstream(it) && state.applications_at(it).any(is_too_strict)
                })
                .with_users(state, |user| has_never_enrolled(state, user))
            }
            Self::ScopedStaff => scoped_staff(state),
            Self::QualifiedGroups => {
                let qualified = GroupSet::new(state.named_groups().filter(|it| it.is_qualified()));
                let poses = |user: &User| {
                    user.local
                        .iter()
                        .flat_map(|it| &it.groups)
                        .any(|it| qualified.has(it, None))
                };
                let mut affected = Affected::clients(state, |_| true).only_users(state, poses);
                if affected.users.is_empty() {
                    affected = Affected::clients(state, |client| {
                        client
                            .radius()
                            .mac_bypass
                            .iter()
                            .flatten()
                            .any(|it| poses(&it.stand_in()))
                    });
                }
                affected
            }
            Self::BoundNames => Affected::clients(state, |client| {
                let rules = state.rules_at(client);
                let mut groups = rules.flat_map(|it| &it.when.groups).chain(client.named_groups());
                let mut refusals = state.rules_at(client).filter(|it| it.then == RuleAction::Refuse);
                groups.any(|it| it.entry().is_some())
                    || (state.directories().next().is_some() && refusals.any(|it| !it.when.groups.is_empty()))
                    || client.ldap.as_ref().is_some_and(|it| !it.exempt_dns.is_empty())
                    || client.radius().computer_directory.is_some()
                    || (client.id == ClientId::CONSOLE && state.role_mappings_in_force().next().is_some())
            }),
            Self::SuperAdminUpstream => {
                let asks_all = state.clients().any(|it| it.radius().password_upstream.is_some());
                Affected::clients(state, |it| {
                    it.radius()
                        .password_upstream
                        .or(it.radius().migration_upstream)
                        .is_some()
                })
                .only_users(state, |user| {
                    user.role == Role::SuperAdmin && (asks_all || has_never_enrolled(state, user))
                })
            }
            Self::SuperAdminFactor => {
                let is_held = |token: &Token| CodeKinds::HELD.contains(token.kind.code_kind());
                Affected::clients(state, |client| client.id == ClientId::CONSOLE).only_users(state, |user| {
                    user.role == Role::SuperAdmin
                        && user.origin.is_some()
                        && !state.tokens_of(user.id).any(|token| is_held(token))
                })
            }
            Self::CredentialOrigins => Affected::clients(state, |client| state.kind_of(client).guards_staff())
                .only_users(state, |user| user.role != Role::User && user.origin.is_some()),
            Self::DirectoryAccount => Affected::clients(state, |_| state.directories().any(|it| it.enabled)),
            // Earlier levels store only that Active Directory has never shown pwdLastSet, which needs the same
            // permission. An alert covers a permission that was withdrawn later.
            Self::UnknownAccountState => Affected::clients(state, |_| true).only_users(state, |user| {
                let origin = user.origin.as_ref().filter(|it| it.active && it.sid.is_some());
                origin.is_some_and(|it| it.password == Some(PasswordStamp::default()))
            }),
            Self::EarlierInvitations => {
                let is_reminded = |token: &Token| {
                    matches!(token.invitation, Some(Invitation::Mailed { reminders: 1.. }))
                        && Remembered::RegistrationCode(token).is_valid(state, state.stamp().ms)
                };
                Affected::clients(state, |client| state.portal_of(client.id).is_some())
                    .only_users(state, |user| state.tokens_of(user.id).any(|token| is_reminded(token)))
            }
            Self::MigrationEnrolment => {
                let is_changed = state.lets_password_enrol() && state.has_migration_upstream();
                let enrols = |client: &Client, it: &Application| match state.portal_of(client.id) {
                    Some(_) => it.enrols_by_password(),
                    None => it.enrolment == Enrolment::ByPassword,
                };
                Affected::clients(state, |client| {
                    is_changed && state.applications_at(client).any(|it| enrols(client, it))
                })
                .with_users(state, |user| is_newcomer(state, user))
            }
            Self::StepUpByClient => Affected::clients(state, |client| {
                let is_enforced = |it: &Application| state.risk_policy_of(it).is_some_and(|it| it.enforces);
                let mut methods = client.radius().methods.iter();
                client.can_prompt()
                    && methods.any(|it| !it.has_prompts() && *it != RadiusMethod::EapTls)
                    && state.applications_at(client).any(is_enforced)
            }),
            Self::RenewalAfterFactors => Affected::clients(state, |client| {
                state.directories().any(|it| it.enabled)
                    && client.can_prompt()
                    && !client.checks_password()
                    && state.applications_at(client).any(|it| it.asks_for_password())
            })
            .with_users(state, |user| user.origin.is_some() && !is_newcomer(state, user)),
            Self::RequiredMfaEnrols => {
                let is_changed =
                    |it: &Application| it.enrolment != Enrolment::Off && it.passthru_until_ms > Some(state.stamp().ms);
                Affected::clients(state, |client| state.applications_at(client).any(is_changed))
                    .only_users(state, |user| {
                        user.needs_mfa(state.policy()) && has_never_enrolled(state, user)
                    })
            }
            Self::SpareCodes => {
                let is_changed = |it: &Application| {
                    it.is_for_passkeys(self.level())
                        || !it.refused_spare_codes(self.level(), it.asks_for_password()).is_empty()
                };
                let is_spare = |token: &Token| SPARE.contains(token.kind.code_kind());
                Affected::clients(state, |client| {
                    state.portal_of(client.id).is_some() && state.applications_at(client).any(is_changed)
                })
                .with_users(state, |user| state.tokens_of(user.id).any(|token| is_spare(token)))
            }
            Self::SingleApproval => Affected::clients(state, |client| {
                client.federation.is_some() && state.applications_at(client).any(|it| it.approval.is_some())
            }),
            Self::OuterName => Affected::clients(state, |client| client.radius().methods.iter().any(|it| it.is_eap())),
            Self::DeltaLists => Affected::clients(state, |client| downloads_lists(state, client)),
            Self::PasscodeInTunnel => Affected::clients(state, |client| {
                client.modes.passcode_only && client.radius().methods.iter().any(|it| it.is_tunnelled())
            }),
            Self::ExemptBinds => Affected::clients(state, |client| {
                client.ldap.as_ref().is_some_and(|it| !it.exempt_dns.is_empty())
            }),
            Self::DeviceAddress => Affected::clients(state, |client| {
                let portal = client.portal.and_then(|id| state.portal(id));
                client.oidc().is_some_and(|oidc| oidc.device_flow)
                    && (state.has_place_rules()
                        || portal.is_some_and(|it| it.geo_profile.is_some())
                        || state.applications_at(client).any(|it| it.risk.is_some()))
            }),
            Self::ClientTokenNetworks => Affected::clients(state, |client| {
                client.oidc().is_some_and(|oidc| oidc.client_credentials)
                    && !(client.networks.is_empty() && client.entrance.blocked.is_empty())
            }),
            Self::StaticCodeAsMfa => Affected::clients(state, |it| {
                (is_told_strength(it) || it.machines.is_some()) && state.applications_at(it).any(takes_static_code)
            })
            .only_users(state, |user| state.has_static_code(user.id)),
            Self::CodesAsMfa => Affected::clients(state, |it| is_told_strength(it) && has_only_codes(state, it)),
            Self::BindingDemands => Affected::clients(state, is_told_strength),
            Self::OfflineRules => Affected::clients(state, |client| {
                client.machines.is_some_and(|it| it.allows_offline()) && state.rules_at(client).next().is_some()
            }),
            Self::UnknownComputerState => Affected::clients(state, |it| it.radius().computer_directory.is_some()),
            Self::EmptiedGroups => Affected::clients(state, |client| {
                let has_group_rule = state.rules_at(client).any(|it| !it.when.groups.is_empty());
                (has_group_rule && state.directories().next().is_some())
                    || state.applications_at(client).any(|it| !it.waves().is_empty())
            }),
            Self::GracePeriodEnds => Affected::clients(state, |client| {
                let serves_newcomers = |it: &Application| it.has_grace_period() || it.enrolment != Enrolment::Off;
                state.portal_of(client.id).is_some() || state.applications_at(client).any(serves_newcomers)
            }),
            Self::ClientCeilings => {
                Affected::clients(state, |client| state.applies_ceilings(client)).with_users(state, |user| {
                    state.tokens_of(user.id).any(|it| it.ceiling.is_some())
                        || state.devices_of(user.id).next().is_some()
                })
            }
            Self::StaticCodeAsRequiredMfa => Affected::clients(state, |client| {
                state.portal_of(client.id).is_none() && state.applications_at(client).any(takes_static_code)
            })
            .only_users(state, |user| {
                user.needs_mfa(state.policy()) && state.has_static_code(user.id)
            }),
            Self::CodesAsRequiredMfa => Affected::clients(state, |client| {
                state.portal_of(client.id).is_none() && !client.checks_password() && has_only_codes(state, client)
            })
            .only_users(state, |user| user.needs_mfa(state.policy())),
            Self::CallerCeilings => {
                Affected::clients(state, |client| client.id == ClientId::CONSOLE && state.has_ceilings())
                    .only_users(state, |user| {
                        state.tokens_of(user.id).any(|it| !it.counts_for(Purpose::Caller))
                    })
            }
        }
    }
}

impl Affected {
    /// The enabled clients for which this is true.
    fn clients(state: &State, is_affected: impl Fn(&Client) -> bool) -> Self {
        let clients = state.clients().filter(|client| client.enabled && is_affected(client));
        Affected {
            clients: clients.map(|client| client.name.clone()).collect(),
            users: Vec::new(),
        }
    }

    /// Adds the users for whom this is true, if any client is affected.
    fn with_users(mut self, state: &State, is_affected: impl Fn(&User) -> bool) -> Self {
        if !self.clients.is_empty() {
            let users = state.users_by_id().filter(|user| user.enabled && is_affected(user));
            self.users = users.map(|user| user.name.clone()).collect();
            self.users.sort();
        }
        self
    }

    /// The same, for a change that affects no client unless there are such users.
    fn only_users(self, state: &State, is_affected: impl Fn(&User) -> bool) -> Self {
        let affected = self.with_users(state, is_affected);
        if affected.users.is_empty() {
            Affected::default()
        } else {
            affected
        }
    }
}

/// Whether the client's logins depend on downloaded revocation lists. Which of them have deltas is not yet stored.
fn downloads_lists(state: &State, client: &Client) -> bool {
    let radius = client.radius();
    let upstreams = [radius.password_upstream, radius.migration_upstream];
    let upstreams = upstreams.iter().flatten().chain(&radius.proxy_to);
    let of_upstreams = upstreams.map(|id| state.upstream(*id)?.radsec_profile);
    let eap = radius
        .eap_profile
        .filter(|_| radius.methods.contains(&RadiusMethod::EapTls));
    let own = [eap, radius.radsec.as_ref().map(|peer| peer.profile)];
    let mut profiles = own.into_iter().chain(of_upstreams).flatten();
    profiles.any(|id| state.tls_profile(id).is_some_and(|it| !it.crl_urls.is_empty()))
}

/// API tokens and agents are listed as clients. A helpdesk is affected only if logins need approval.
fn scoped_staff(state: &State) -> Affected {
    let mut affected = Affected::default();
    let has_approvals = state.applications().any(|it| it.approval.is_some());
    for user in state.administrators().filter(|user| user.scopes.is_some()) {
        if user.role == Role::Admin || (user.role == Role::Helpdesk && has_approvals) {
            affected.users.push(user.name.clone());
        }
    }
    affected.users.sort();
    let console = state.client(ClientId::CONSOLE).filter(|_| !affected.users.is_empty());
    let tokens = state
        .api_tokens()
        .filter(|it| it.enabled && it.scopes.is_some() && it.role == Role::Admin);
    let agents = state
        .oauth_clients()
        .filter(|it| it.enabled && it.scopes.is_some() && it.role == Some(Role::Admin));
    affected.clients.extend(console.map(|it| it.name.clone()));
    affected.clients.extend(tokens.map(|it| it.name.clone()));
    affected.clients.extend(agents.map(|it| it.name.clone()));
    affected
}

/// Whether the client gets `acr` or an authentication context, and can ask for one.
fn is_told_strength(client: &Client) -> bool {
    client.oidc().is_some() || client.saml().is_some()
}

fn takes_static_code(application: &Application) -> bool {
    all_codes(application)
        .iter()
        .any(|kinds| kinds.contains(CodeKind::Static))
}

/// Whether a login at this client can have several codes, and no password that Quorate checks.
fn has_only_codes(state: &State, client: &Client) -> bool {
    let may_waive = client.checks_password() || !client.entrance.trusted.is_empty();
    let mut applications = state.applications_at(client);
    applications.any(|it| all_codes(it).len() > 1 && (may_waive || !it.asks_for_password()))
}

/// The codes of an application, including those of a step-up.
fn all_codes(application: &Application) -> Vec<CodeKinds> {
    let mut codes = application.codes();
    codes.extend(application.risk.iter().flat_map(|risk| &risk.extra_codes));
    codes
}
