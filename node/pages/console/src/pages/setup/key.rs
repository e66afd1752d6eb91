//! The proof that the application key is kept elsewhere: it has to be brought back, on a page that does not show it.

use quorate_ui::protect::redirect;

use super::{Machine, NEXT, Step, gate, machine};
use crate::prelude::*;

pub(super) fn page(visit: &Visit) -> Result<Page, Refused> {
    Ok(with_proof(visit, machine(&visit.console)?, proof(visit)))
}

fn with_proof(visit: &Visit, machine: &dyn Machine, proof: Form) -> Page {
    let source = match may_see(visit, machine) {
        true => Action::new(t("Show the key"), "/setup/key").class("primary").html(),
        false => t("Copy the key from the machine. Run “quorate config show” to see where it is.").html(),
    };
    beginning()
        .part(keep().part(source))
        .part(Card::new(t("2. Verify your copy")).part(proof))
}

fn beginning() -> Page {
    let lead = t("This key encrypts all secrets. Without it, backups cannot be read. No one can recover it for you.");
    Step::Key.page(t("Back up the application key")).lead(lead)
}

fn keep() -> Card {
    Card::new(t("1. Make a copy")).lead(t(
        "Store it in a password manager or a safe, separately from your backups.",
    ))
}

fn proof(visit: &Visit) -> Form {
    let copy = Field::area("key", t("Your copy of the key"))
        .required()
        .example("qk1-…");
    let copy = copy.hint(t("Enter it from the place where you stored it."));
    Form::new(visit, "/setup/key/proof", t("Check the copy"), vec![copy])
}

/// Only the browser that had the machine's code sees the key, and only until the proof.
fn may_see(visit: &Visit, machine: &dyn Machine) -> bool {
    gate::admits(machine.gate(), visit) && machine.passed().is_some_and(|passed| !passed.contains(&Step::Key))
}

pub(super) async fn show(visit: Visit) -> Outcome {
    let machine = machine(&visit.console)?;
    if !may_see(&visit, machine) {
        return Ok(redirect(NEXT));
    }
    tracing::warn!(user = %visit.session.user.name, from = %visit.source, "the setup has shown the application key");
    let text = machine.key();
    // Without the file's comment, it fits the one line that a password manager has.
    let key = Shown::new(t("Application key"), text[text.find("qk1").unwrap_or(0)..].trim());
    let way_on = Link::new(t("I have saved the key"), NEXT).class("button primary");
    visit.show(beginning().part(keep().part(key).part(way_on.within("row"))))
}

pub(super) async fn prove(visit: Visit) -> Outcome {
    let machine = machine(&visit.console)?;
    if !machine.is_key(visit.form.get("key")) {
        let wrong = t("This is not the key of this cluster. Copy the whole line that starts with qk1.");
        return visit.show(with_proof(&visit, machine, proof(&visit).error("key", wrong)));
    }
    machine.pass(Step::Key).map_err(Refused::internal)?;
    visit.done(NEXT, t("Your copy of the key is correct."))
}
