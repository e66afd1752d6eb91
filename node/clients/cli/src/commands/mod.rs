//! The subcommands, one file each. Those for configured objects, such as clients and rules, are in `objects`.
//!
//! A command sends what was typed and prints the response. It does not repeat the API's checks, so the two cannot
//! disagree.

mod api_token;
pub mod audit;
mod authority;
mod cluster;
mod code;
mod console;
mod credentials;
mod device;
mod drain;
mod exceptions;
mod export;
pub mod group;
mod import;
mod invitation;
pub(crate) mod isolation;
mod isolation_journal;
mod join_token;
mod kept_restrictions;
mod machine;
mod password_rules;
pub mod pending;
mod phone;
mod plan;
pub mod policy;
mod radius;
mod radius_session;
mod rating;
mod restart_turn;
pub(crate) mod role;
mod rollout;
mod session;
mod settings;
mod statistics;
pub mod status;
mod text;
mod token;
mod upgrade;
mod user;
pub mod weakest;

use clap::Subcommand;

use crate::{Context, exit::Done, objects::ObjectCommand};

/// A command that needs no access to a node's files.
#[derive(Debug, Subcommand)]
pub enum Command {
    Status(status::Status),
    JoinToken(join_token::JoinTokenCommand),
    Authority(authority::AuthorityCommand),
    Drain(drain::Drain),
    HandOver(cluster::HandOver),
    Isolation(isolation::IsolationCommand),
    Leave(cluster::Leave),
    Remove(cluster::Remove),
    Promote(cluster::Promote),
    Demote(cluster::Demote),
    RestartTurn(restart_turn::RestartTurnCommand),
    Upgrade(upgrade::UpgradeCommand),
    User(user::UserCommand),
    Group(group::GroupCommand),
    Token(token::TokenCommand),
    Invitation(invitation::InvitationCommand),
    Rollout(rollout::RolloutCommand),
    Import(import::ImportCommand),
    #[command(flatten)]
    Object(ObjectCommand),
    Text(text::TextCommand),
    Policy(policy::PolicyCommand),
    Role(role::RoleCommand),
    Settings(Box<settings::SettingsCommand>),
    Console(console::ConsoleCommand),
    #[command(hide = true)]
    Confirm(pending::Confirm),
    Pending(pending::PendingCommand),
    ApiToken(api_token::ApiTokenCommand),
    Audit(audit::AuditCommand),
    Statistics(statistics::StatisticsCommand),
    Phone(phone::PhoneCommand),
    Machine(machine::MachineCommand),
    Radius(radius::RadiusCommand),
    RadiusSession(radius_session::RadiusSessionCommand),
    Code(code::Code),
}

impl Command {
    /// Runs the command and prints its result.
    ///
    /// # Errors
    /// The failure has the message and the exit code.
    pub fn perform(self, context: &Context) -> Done {
        // An async function is compiled in the crate that awaits it, so this one is not async.
        crate::block_on(self.dispatch(context))
    }

    async fn dispatch(self, context: &Context) -> Done {
        match self {
            Self::Status(it) => it.perform(context).await,
            Self::JoinToken(it) => it.perform(context).await,
            Self::Authority(it) => it.perform(context).await,
            Self::Drain(it) => it.perform(context).await,
            Self::Isolation(it) => it.perform(context).await,
            Self::Leave(it) => it.perform(context).await,
            Self::Remove(it) => it.perform(context).await,
            Self::HandOver(it) => it.perform(context).await,
            Self::Promote(it) => it.perform(context).await,
            Self::Demote(it) => it.perform(context).await,
            Self::RestartTurn(it) => it.perform(context).await,
            Self::Upgrade(it) => it.perform(context).await,
            Self::User(it) => it.perform(context).await,
            Self::Group(it) => it.perform(context).await,
            Self::Token(it) => it.perform(context).await,
            Self::Invitation(it) => it.perform(context).await,
            Self::Rollout(it) => it.perform(context).await,
            Self::Import(it) => it.perform(context).await,
            Self::Object(it) => it.perform(context).await,
            Self::Text(it) => it.perform(context).await,
            Self::Policy(it) => it.perform(context).await,
            Self::Role(it) => it.perform(context).await,
            Self::Settings(it) => it.perform(context).await,
            Self::Console(it) => it.perform(context).await,
            Self::Confirm(it) => it.perform(context).await,
            Self::Pending(it) => it.perform(context).await,
            Self::ApiToken(it) => it.perform(context).await,
            Self::Audit(it) => it.perform(context).await,
            Self::Statistics(it) => it.perform(context).await,
            Self::Phone(it) => it.perform(context).await,
            Self::Machine(it) => it.perform(context).await,
            Self::Radius(it) => it.perform(context).await,
            Self::RadiusSession(it) => it.perform(context).await,
            Self::Code(it) => it.perform(context),
        }
    }
}
