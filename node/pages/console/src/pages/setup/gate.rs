//! The first two steps, which every browser takes: the one-time code and the language.

use quorate_ui::text::Language;
use quorate_ui::{language, protect};
use strum::IntoEnumIterator;

use super::{CodeRefused, Gate, START, Step};
use crate::prelude::*;

/// The cookie with the pass.
const PASS: &str = "setup";

/// Whether this browser has entered the last code that was used.
pub(super) fn admits(gate: &dyn Gate, browser: &Browser) -> bool {
    browser.cookie(PASS).is_some_and(|pass| gate.admits(pass))
}

/// The answer to a browser that has not taken both steps; `None` lets it through.
pub(super) fn stop(gate: &dyn Gate, browser: &Browser) -> Option<Response> {
    if !admits(gate, browser) {
        return Some(code(gate, browser));
    }
    let has_language = browser.cookie("language").is_some();
    (!has_language).then(|| browser.show(languages(browser)))
}

fn code(gate: &dyn Gate, browser: &Browser) -> Response {
    let field = Field::line("code", t("One-time code")).required().focused();
    let hint = t("The root user can also find it in the file setup/code in the data directory.");
    let field = field.example("XXXX-XXXX-XXXX-XXXX").hint(hint);
    let fields = vec![
        field.initially(browser.query.get("code")),
        // A browser that moves to the console's name brings its language along.
        Field::hidden("language", browser.query.get("language")),
        Field::hidden("back", format!("{START}?entered=1")),
    ];
    let mut form = Form::new(browser, START, t("Continue"), fields);
    if browser.form.has("code") {
        let why = match gate.redeem(browser.form.get("code"), browser.source) {
            Ok(pass) => {
                let mut response = language::choose(browser);
                protect::set_cookie(&mut response, PASS, &pass, None);
                return response;
            }
            Err(CodeRefused::Wrong) => {
                t("This code is wrong or was already used. Enter the latest code that the machine shows.")
            }
            Err(CodeRefused::TooMany) => t("Too many attempts. Wait a few seconds, then try again."),
            Err(CodeRefused::Disk(error)) => {
                t("The data directory is not writable: {why}").with("why", error.to_string())
            }
        };
        form = form.error("code", why);
    } else if browser.query.has("entered") {
        let why = t("Setup requires cookies. Allow them, then enter the latest code.");
        form = form.part(Notice::warning(why));
    }
    let lead = t("To prove that this machine is yours, enter the code shown on its system console.");
    browser.show(Step::Code.page(t("Welcome to Quorate")).lead(lead).part(form))
}

fn languages(browser: &Browser) -> Page {
    let buttons = Language::iter().map(|language| {
        let button = Action::new(language.name().text(), "/language").with("language", language.tag());
        let is_current = language.tag() == browser.reader.language.tag();
        button
            .with("back", START)
            .class(if is_current { "primary" } else { "" })
    });
    let page = Step::Language.page(t("Choose your language"));
    page.lead(t("You can change it at the bottom of every page."))
        .part(Html::all(buttons).within("setup-grid"))
}
