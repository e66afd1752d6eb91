//! The form for a file of clients, and the rows that are wrong in it.

use quorate_api::ClientSettings;
use quorate_import::clients::{ClientFile, RowMistake};
use quorate_import::formats::ImportError;
use quorate_ui::trouble;

use super::{application, batch, radius};
use crate::groups;
use crate::objects::change;
use crate::prelude::*;

pub(super) const PATH: &str = "/clients/import";

pub(super) async fn show(visit: Visit) -> Outcome {
    let mut form = form(&visit);
    let _ = groups::complete(&visit, &mut form).await;
    ask(&visit, form)
}

/// The dry run.
pub(super) async fn check(visit: Visit) -> Outcome {
    let mut form = form(&visit);
    let unknown_groups = groups::complete(&visit, &mut form).await;
    let file = match read(&visit) {
        Ok(file) => file,
        Err((field, why)) => return ask(&visit, form.error(field, why)),
    };
    let request = file.batch(&defaults(&form)?);
    let plan = match visit.api(PLAN_CLIENT_BATCH).send(&request).await {
        Ok(plan) => plan,
        Err(refused) => return ask(&visit, form.refused(&refused)),
    };
    let notes = Html::all(file.notes.iter().map(|note| note.within("small")));
    let notes = Notice::new(Tone::Neutral, t("Parts of the file were ignored.")).part(notes);
    let notes = notes.only_if(!file.notes.is_empty());
    let mistakes = file.mistakes(&plan.mistakes);
    if !mistakes.is_empty() {
        return ask(&visit, form.part(wrong_rows(&mistakes)).part(notes));
    }
    let page = batch::page(t("Import clients")).part(unknown_groups).part(notes);
    batch::review(&visit, page, request, &plan)
}

fn ask(visit: &Visit, form: Form) -> Outcome {
    let lead = t("Add many RADIUS clients at once. You can review a dry run before anything changes.");
    visit.show(batch::page(t("Import clients")).lead(lead).part(form.within("card")))
}

fn form(visit: &Visit) -> Form {
    let formats = t("A CSV file with the columns name, address and secret, or FreeRADIUS’s clients.conf.");
    let defaults = vec![
        application::existing(visit),
        radius::preset(false).hint(t("Sets the methods, timeouts and group attribute.")),
        super::required_groups(),
        radius::message_authenticator(),
    ];
    let encoding = Field::line("encoding", t("Encoding"))
        .example("windows-1252")
        .hint(t("Needed only if the file is not UTF-8 or UTF-16."));
    let fields = vec![
        Field::file("file", t("File")).hint(formats),
        super::labels_field(),
        Field::group(t("Where the file has no value"), defaults),
        Field::folded(t("If the file is not recognised"), vec![encoding]),
    ];
    Form::new(visit, PATH, t("Start the dry run"), fields)
}

fn defaults(form: &Form) -> Result<ClientSettings, Refused> {
    let mut typed = form.read()?;
    change::take(&mut typed, "encoding");
    serde_json::from_value(typed).map_err(|_| ProblemKind::Malformed.into())
}

/// An error comes with the field that can fix it.
fn read(visit: &Visit) -> Result<ClientFile, (&'static str, Text)> {
    let upload = visit.upload("file").ok_or(("file", t("Choose a file.")))?;
    let content = upload.content.as_ref().ok_or(("file", batch::too_large()))?;
    let unknown = t("This encoding is unknown. Use a name such as windows-1252.");
    let charset = visit.form.filled("encoding").map(str::parse).transpose();
    ClientFile::read(content, charset.map_err(|_| ("encoding", unknown))?).map_err(|error| match error {
        ImportError::NotUtf8 { line } | ImportError::NotInCharset { line, .. } => {
            let why = t("Line {line} uses a different encoding. Enter the encoding and choose the file again.");
            ("encoding", why.with("line", line))
        }
        other => (
            "file",
            t("This cannot be imported: {why}.").with("why", other.message()),
        ),
    })
}

fn wrong_rows(mistakes: &[RowMistake]) -> Html {
    let rows = mistakes.iter().map(|RowMistake { line, name, problem }| {
        cells![
            name,
            (*line > 0).then_some(*line),
            trouble::about(&problem.field, problem)
        ]
    });
    let notice = Notice::bad(t("Nothing was changed. Correct the errors, then try again."));
    notice
        .html()
        .and(Table::new([t("Name"), t("Line"), t("Problem")], rows))
}
