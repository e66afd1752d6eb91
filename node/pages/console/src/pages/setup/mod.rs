//! The first start, from an empty machine to a user who has enrolled and logged in.
//!
//! | Steps | Served by | Who may | In |
//! |---|---|---|---|
//! | code, language | both | everyone | `gate` |
//! | new cluster, join or restore | a machine without a node | who had the code | `vacant` |
//! | name, first administrator | the node, while it has no administrator | who had the code | `name`, `claim` |
//! | all further steps | the node | a super admin | the other files |
//!
//! A step is done when the state has what it makes, so whatever was done on the command line is not asked again.
//!
//! Caveat: unlike all other pages, these belong to one machine. It alone knows the code and what was skipped.
//! The checklist on Home depends only on the cluster, so every node shows it.

mod checklist;
mod claim;
mod connect;
mod factor;
mod gate;
mod invitation;
mod key;
mod name;
mod nodes;
mod organisation;
mod portal;
mod ports;
mod steps;
mod vacant;

use quorate_api::Problem;
use quorate_core::Actor;
use quorate_message::msg;
use quorate_ui::protect::redirect;
use strum::IntoEnumIterator;

pub(crate) use self::checklist::checklist;
pub use self::ports::{Cause, CodeRefused, Founded, Founder, Gate, Installation, Machine, NotFounded, Order, Step};
pub use self::vacant::UninitialisedNode;
use crate::prelude::*;

const START: &str = "/setup";

/// Leads a super admin to the first step that is not done.
const NEXT: &str = "/setup/next";

/// Who may do this can already give the application key to a new node.
const MAY: Permission = Permission::ManageCluster;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .open(START, claim::serve)
        .open(name::PATH, claim::serve)
        .open("/setup/ca.pem", name::authority)
        .page(NEXT, MAY, next)
        .change("/setup/skip", MAY, skip)
        .dangerous("/setup/app", MAY, factor::add_app)
        .change("/setup/app/verify", MAY, factor::verify_app)
        .dangerous("/setup/key", MAY, key::show)
        .ask("/setup/key/proof", MAY, key::prove)
        .page(organisation::PATH, MAY, organisation::show)
        .dangerous(organisation::PATH, MAY, organisation::save)
        .dangerous(portal::PATH, MAY, portal::create)
        .ask(portal::TEST, MAY, portal::test)
        .page(nodes::PATH, MAY, nodes::show)
        .dangerous(nodes::PATH, MAY, nodes::join_lines)
        .page(invitation::PATH, MAY, invitation::show)
        .dangerous(invitation::PATH, MAY, invitation::send)
        .change(checklist::HIDE, MAY, checklist::hide)
        .change("/setup/finish", MAY, finish)
}

/// The way to the setup, as long as no one could sign in.
pub(crate) fn instead_of_sign_in(console: &Console) -> Option<Response> {
    let gate = console.setup.as_ref()?.gate();
    gate.code()?;
    if console.services.administrator.state().has_administrator() {
        gate.close();
        return None;
    }
    Some(redirect(START))
}

/// The progress and the way on, above the other pages, for a setup that was begun in a browser.
pub(crate) fn banner(visit: &Visit) -> Option<Html> {
    let passed = visit.console.setup.as_ref()?.passed()?;
    let is_wanted = passed.contains(&Step::Administrator) && visit.may(MAY) && !visit.path().starts_with(START);
    is_wanted.then(|| steps::first_open(visit, &passed).banner())
}

/// The machine, while its setup is under way. Other nodes cannot tell whether the setup has finished.
fn machine(console: &Console) -> Result<&dyn Machine, Refused> {
    let machine = console.setup.as_deref().filter(|machine| machine.passed().is_some());
    machine.ok_or_else(|| {
        Refused(Box::new(
            Problem::new(ProblemKind::Conflict).detail(msg::setup_is_not_here()),
        ))
    })
}

/// The actor for a browser that had the code: root on this machine's socket.
fn root(machine: &dyn Machine) -> Actor {
    let uid = machine.installation().uid;
    Actor::Root { uid }
}

async fn next(visit: Visit) -> Outcome {
    let passed = machine(&visit.console)?.passed().unwrap_or_default();
    let page = match steps::first_open(&visit, &passed) {
        Step::Code | Step::Language | Step::Cluster | Step::Name => name::in_settings(),
        Step::Administrator => factor::page(&visit),
        Step::Key => key::page(&visit)?,
        Step::Organisation => return organisation::show(visit).await,
        Step::People => connect::people(),
        Step::Mail => connect::mail(),
        Step::Portal => portal::page(portal::form(&visit)),
        Step::Nodes => return nodes::show(visit).await,
        Step::Client => connect::client(),
        Step::Invitation => return invitation::show(visit).await,
    };
    visit.show(page)
}

async fn skip(visit: Visit) -> Outcome {
    let number = visit.form.get("step").parse();
    let step = Step::iter().find(|step| step.is_optional() && number == Ok(step.number()));
    let passed = machine(&visit.console)?.pass(step.ok_or(ProblemKind::Malformed)?);
    passed.map_err(Refused::internal)?;
    Ok(redirect(NEXT))
}

async fn finish(visit: Visit) -> Outcome {
    let machine = machine(&visit.console)?;
    if steps::first_open(&visit, &machine.passed().unwrap_or_default()) <= Step::Key {
        return Ok(redirect(NEXT));
    }
    machine.finish().map_err(Refused::internal)?;
    visit.done("/", t("Setup is complete."))
}
