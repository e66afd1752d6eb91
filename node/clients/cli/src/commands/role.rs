//! `quorate role`: the permissions and policy settings of each role.

use clap::{Args, Subcommand, ValueEnum};
use quorate_api::{ChangeAccess, ChangeRole, MfaRule, OwnAccess, Role, RoleRule, TrustRule, endpoints};

use crate::{
    Context,
    api::Connection,
    commands::pending::Within,
    durations::{DurationArg, Span, Unit::Days},
    exit::Done,
    limits::DAY_MS,
    lockouts::LockoutOptions,
    objects::scope::{ScopeOptions, scoped_role},
    output::{Table, duration, facts, shown_or, yes_no},
};

/// Manage roles: their permissions, and the policy settings for their users
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate role list
  quorate role current                                     # your own access
  quorate role set admin --mfa-required --preview          # preview lockouts
  quorate role set admin --mfa-required --trust-for 7d
  quorate user access alice --role helpdesk     # gives a user a role")]
pub struct RoleCommand {
    #[command(flatten)]
    at: Connection,
    #[command(flatten)]
    within: Within,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List roles and their policy settings
    List,
    /// Show a role and its permissions
    Show { role: RoleArg },
    /// Show your own role, scopes and permissions
    Current,
    /// Change the policy settings for a role. Settings that you do not give are kept
    #[command(alias = "change")]
    Set {
        role: RoleArg,
        /// Whether users with this role need more than one factor
        #[arg(long)]
        mfa_required: Option<bool>,
        /// Whether new users with this role, and users who are promoted to it, start with `--mfa required`
        #[arg(long)]
        mfa_by_default: Option<bool>,
        /// Whether users with this role may trust a browser
        #[arg(long)]
        may_trust: Option<bool>,
        /// How long a browser stays trusted, 1d to 366d
        #[arg(long = "trust-for", alias = "trust-days")]
        #[arg(duration = Span::<u64>::ms(Some(Days)).within(DAY_MS..=366 * DAY_MS))]
        trust_ms: Option<u64>,
        #[command(flatten)]
        lockouts: LockoutOptions,
    },
}

/// A role as typed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
#[value(rename_all = "snake_case")]
pub enum RoleArg {
    User,
    Helpdesk,
    Auditor,
    Admin,
    SuperAdmin,
}

/// Changes to a user's access, as typed.
#[derive(Debug, Args)]
#[group(skip)]
pub struct Access {
    /// Role of the user
    #[arg(long, value_enum)]
    role: Option<RoleArg>,
    #[command(flatten)]
    scopes: ScopeOptions,
    /// Whether the user needs more than one factor
    #[arg(long, value_enum)]
    mfa: Option<MfaArg>,
    /// Whether the user may trust a browser
    #[arg(long, value_enum)]
    trust: Option<TrustArg>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
#[value(rename_all = "snake_case")]
enum MfaArg {
    /// As the policy specifies for the user's role
    ByRole,
    /// Always, regardless of the policy
    Required,
    /// Never, regardless of the policy
    Exempt,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
#[value(rename_all = "snake_case")]
enum TrustArg {
    /// As the policy specifies for the user's role
    ByRole,
    /// Always, regardless of the policy
    Allowed,
    /// Never
    Denied,
}

impl RoleCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.within.over(self.at.api(context)?);
        match self.action {
            Action::List => {
                let roles = api.ask(endpoints::LIST_ROLES, &[]).await?.items;
                context.format.show(&roles, |roles| table(roles));
            }
            Action::Show { role } => {
                let roles = api.ask(endpoints::LIST_ROLES, &[]).await?.items;
                let wanted = Role::from(role);
                let shown = roles.into_iter().find(|shown| shown.role == wanted);
                context.format.show(&shown, |it| shown_or(it.as_ref().map(text), ""));
            }
            Action::Current => {
                let own = api.ask(endpoints::SHOW_OWN_ACCESS, &[]).await?;
                context.format.show(&own, own_text);
            }
            Action::Set {
                role,
                mfa_required,
                mfa_by_default,
                may_trust,
                trust_ms,
                lockouts,
            } => {
                let change = ChangeRole {
                    mfa_required,
                    mfa_by_default,
                    may_trust,
                    trust_ms,
                };
                let name = Role::from(role).to_string();
                let names = [name.as_str()];
                let changed = api.tell_carefully(endpoints::CHANGE_ROLE, &names, &change, &lockouts);
                if let Some(changed) = changed.await? {
                    context.format.show(&changed, text);
                }
            }
        }
        Ok(())
    }
}

impl From<RoleArg> for Role {
    fn from(role: RoleArg) -> Self {
        match role {
            RoleArg::User => Role::User,
            RoleArg::Helpdesk => Role::Helpdesk,
            RoleArg::Auditor => Role::Auditor,
            RoleArg::Admin => Role::Admin,
            RoleArg::SuperAdmin => Role::SuperAdmin,
        }
    }
}

impl From<Access> for ChangeAccess {
    fn from(access: Access) -> Self {
        let (scopes, unscoped) = access.scopes.fields();
        Self {
            scopes,
            unscoped,
            role: access.role.map(Into::into),
            mfa: access.mfa.map(|mfa| match mfa {
                MfaArg::ByRole => MfaRule::ByRole,
                MfaArg::Required => MfaRule::Required,
                MfaArg::Exempt => MfaRule::Exempt,
            }),
            trust: access.trust.map(|trust| match trust {
                TrustArg::ByRole => TrustRule::ByRole,
                TrustArg::Allowed => TrustRule::Allowed,
                TrustArg::Denied => TrustRule::Denied,
            }),
        }
    }
}

/// Whether a user needs more than one factor, and why.
pub fn mfa(rule: MfaRule, needed: bool) -> String {
    let why = match rule {
        MfaRule::ByRole => "by role",
        MfaRule::Required => "regardless of the policy",
        MfaRule::Exempt => "exempt",
    };
    format!("{} ({why})", yes_no(needed))
}

/// Whether a user may trust devices, and why.
pub fn trust(rule: TrustRule, may: bool) -> String {
    let why = match rule {
        TrustRule::ByRole => "by role",
        TrustRule::Allowed => "regardless of the policy",
        TrustRule::Denied => "denied",
    };
    format!("{} ({why})", yes_no(may))
}

fn table(roles: &[RoleRule]) -> String {
    Table::of(roles)
        .column("ROLE", |role| role.role)
        .column("MFA REQUIRED", |role| yes_no(role.mfa_required))
        .column("MAY TRUST DEVICES", |role| yes_no(role.may_trust))
        .column("FOR", |role| duration(role.trust_ms))
        .column("PERMISSIONS", |role| role.permissions.len())
        .render("No roles.")
}

fn own_text(own: &OwnAccess) -> String {
    facts(&[
        ("name", shown_or(own.name.as_ref(), "root")),
        ("role", scoped_role(own.role, own.scopes.as_ref())),
        ("permissions", own.permissions.join(" ")),
    ])
}

fn text(role: &RoleRule) -> String {
    let permissions = match role.permissions.is_empty() {
        true => "none".to_owned(),
        false => role.permissions.join(" "),
    };
    facts(&[
        ("role", role.role.to_string()),
        ("MFA required", yes_no(role.mfa_required)),
        ("MFA for new users", yes_no(role.mfa_by_default)),
        ("may trust devices", yes_no(role.may_trust)),
        ("devices are trusted for", duration(role.trust_ms)),
        ("permissions", permissions),
        ("revision", role.revision.to_string()),
    ])
}
