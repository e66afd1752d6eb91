//! The result of `directory test` and `gateway test`.

use quorate_api::Examination;

use crate::{
    exit::{Done, Failure},
    output::{Format, Table},
};

/// Prints the steps of a test. Fails if a step has failed, so that scripts notice.
pub fn report(format: Format, examination: &Examination) -> Done {
    format.show(examination, text);
    match examination.steps.iter().find(|step| step.outcome == "failed") {
        None => Ok(()),
        Some(step) => Err(Failure::failed(format!("{} failed", step.step))),
    }
}

fn text(examination: &Examination) -> String {
    Table::of(&examination.steps)
        .column("", |step| &step.outcome)
        .column("STEP", |step| &step.step)
        .column("MS", |step| step.took_ms)
        .column("RESULT", |step| &step.said)
        .render("Nothing was tested.")
}
