//! `quorate machine`: enrolled Windows machines and AD FS farms.

mod token;

use clap::{Args, Subcommand};
use quorate_api::{Machine, MachineQuery, PageQuery, endpoints};
use quorate_message::utc;

use crate::{
    Context,
    api::{Api, Connection},
    confirm::Confirm,
    exit::Done,
    listing::Listing,
    output::{Table, facts, or_dash},
};

/// Manage Windows machines and AD FS farms
#[derive(Debug, Args)]
#[command(after_help = "\
A machine enrols with a machine token and receives its own credential. It
belongs to a machine client, which defines the factors for its logons.

Examples:
  quorate client create laptops --machines --application windows
  quorate machine token create --client laptops --uses 50
  quorate machine list --enforced=false
  quorate machine revoke laptop-17")]
pub struct MachineCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List machines by name
    List(List),
    /// Show a machine
    Show {
        /// Name or ID of the machine
        machine: String,
    },
    /// Revoke a machine's credential permanently. Its logons are rejected immediately
    Revoke(Target),
    /// Revoke a machine's credential, and remove the machine from the list
    Delete(Target),
    /// Manage machine tokens, with which machines enrol
    #[command(subcommand)]
    Token(token::Action),
}

#[derive(Debug, Args)]
struct List {
    /// Only the machines of this client
    #[arg(long)]
    client: Option<String>,
    /// Only machines with this text in their name or version
    #[arg(long, value_name = "TEXT")]
    contains: Option<String>,
    /// Only machines that enforce MFA, or only those that do not
    #[arg(long)]
    enforced: Option<bool>,
    #[command(flatten)]
    listing: Listing,
}

#[derive(Debug, Args)]
struct Target {
    /// Name or ID of the machine
    machine: String,
    #[command(flatten)]
    confirm: Confirm,
}

impl MachineCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let (Target { machine, confirm }, endpoint, done) = match self.action {
            Action::Token(action) => return action.perform(context, &api).await,
            Action::List(list) => return list.perform(&api).await,
            Action::Show { machine } => {
                let machine = api.ask(endpoints::SHOW_MACHINE, &[&machine]).await?;
                context.format.show(&machine, text);
                return Ok(());
            }
            Action::Revoke(target) => (target, endpoints::REVOKE_MACHINE, "Revoked"),
            Action::Delete(target) => (target, endpoints::DELETE_MACHINE, "Deleted"),
        };
        confirm.ask(&format!("Logons at {machine} will be rejected until it enrols again."))?;
        api.order(endpoint, &[&machine]).await?;
        context.done(format!("{done} machine {machine}."));
        Ok(())
    }
}

impl List {
    async fn perform(self, api: &Api) -> Done {
        let query = |PageQuery { limit, after }| MachineQuery {
            limit,
            after,
            client: self.client.clone(),
            contains: self.contains.clone(),
            enforced: self.enforced,
        };
        self.listing
            .show_by(api, endpoints::LIST_MACHINES, &[], query, table)
            .await
    }
}

fn table(machines: &[Machine]) -> String {
    Table::of(machines)
        .column("MACHINE", |machine| &machine.name)
        .column("ID", |machine| &machine.id)
        .column("CLIENT", |machine| &machine.client)
        .column("VERSION", |machine| or_dash(&machine.version))
        .column("LAST CONTACT (UTC)", |machine| utc(machine.last_contact_ms))
        .column("STATE", state)
        .render("No machines found. To enrol one: quorate machine token create --client NAME")
}

fn text(machine: &Machine) -> String {
    facts(&[
        ("machine", machine.name.clone()),
        ("id", machine.id.clone()),
        ("state", state(machine).to_owned()),
        ("client", machine.client.clone()),
        ("version", or_dash(&machine.version)),
        ("enrolled (UTC)", utc(machine.enrolled_ms)),
        ("last contact (UTC)", utc(machine.last_contact_ms)),
    ])
}

fn state(machine: &Machine) -> &'static str {
    match (machine.revoked, machine.enforced) {
        (true, _) => "revoked",
        (false, true) => "MFA enforced",
        (false, false) => "MFA not enforced",
    }
}
