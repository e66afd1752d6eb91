//! Name, logo, colour and languages of all pages. They are settings, not templates, so they survive upgrades.

use std::sync::Arc;

use data_encoding::HEXLOWER_PERMISSIVE;
use quorate_app::AdminError;
use quorate_core::limits::LOGO_BYTES;
use quorate_core::{Appearance, Revision};
use quorate_message::{FieldError, msg};
use quorate_ui::branding::{self, PRODUCT, colour};
use quorate_ui::text::Language;
use serde_json::{Value, json};
use strum::IntoEnumIterator;

use crate::prelude::*;

const PAGE: &str = "/appearance";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .shared(branding::routes)
        .page(PAGE, Permission::ManagePolicy, show)
        .upload(PAGE, Permission::ManagePolicy, LOGO_BYTES, save)
}

#[derive(Template)]
#[template(path = "pages/appearance/preview.html")]
struct Preview(Arc<Browser>);

async fn show(visit: Visit) -> Outcome {
    page(&visit, form(&visit))
}

fn page(visit: &Visit, form: Form) -> Outcome {
    let lead = t("These settings apply to every page on all nodes, and are kept after upgrades.");
    let page = Page::new(t("Appearance")).lead(lead);
    let preview = Card::new(t("Light and dark mode")).part(Html::of(Preview(visit.browser.clone())));
    visit.show(page.part(preview).part(Card::new(t("Settings")).part(form)))
}

pub(super) fn form(visit: &Visit) -> Form {
    let languages = || Language::iter().map(|language| (language.tag(), language.name().text()));
    let mut fields = vec![
        Field::line("name", t("Name")).example(PRODUCT).by_default(PRODUCT),
        helpdesk_field(),
        Field::line("accent", t("Accent colour"))
            .by_default("#3b4bd8")
            .hint(t("Used for buttons and links. Dark mode uses a lighter shade.")),
        Field::file("logo", t("Logo")).hint(t("PNG, JPEG or WebP, up to {n} KiB.").with("n", LOGO_BYTES / 1024)),
    ];
    if visit.appearance.logo.is_some() {
        fields.push(Field::switch("without_logo", t("Remove the logo")).without_default());
    }
    fields.extend([
        Field::choices("languages", t("Available languages"), languages()),
        Field::choice("default_language", t("Default language"), languages())
            .hint(t("Used when the browser requests none of the available languages.")),
    ]);
    let fields = Field::stating_initial_values(fields, &shown(&Appearance::default()));
    Form::new(visit, PAGE, t("Save"), fields).showing(&shown(&visit.appearance))
}

pub(crate) fn helpdesk_field() -> Field {
    Field::line("helpdesk", t("Helpdesk contact"))
        .example("help@example.com, +44 20 7946 0000")
        .hint(t(
            "Every email to users ends with this contact, so that they can check that it is genuine.",
        ))
}

fn shown(appearance: &Appearance) -> Value {
    json!({
        "name": appearance.name,
        "helpdesk": appearance.helpdesk,
        "accent": appearance.accent.map(colour),
        "languages": Vec::from_iter(Language::offered(appearance).into_iter().map(Language::tag)),
        "default_language": appearance.fallback_language(),
        "revision": appearance.revision.0,
    })
}

async fn save(visit: Visit) -> Outcome {
    let settings = &visit.services.administrator.settings;
    let saved = match read(&visit) {
        Ok(appearance) => settings.set_appearance(visit.actor(), appearance).await,
        Err(error) => Err(AdminError::Invalid(vec![error])),
    };
    let Err(error) = saved else {
        return visit.done(PAGE, t("The appearance was saved."));
    };
    let current = shown(visit.state().appearance());
    page(&visit, form(&visit).refused_beside(&error.into(), &current))
}

fn read(visit: &Visit) -> Result<Appearance, FieldError> {
    let form = &visit.form;
    let too_large = || FieldError::new("logo", msg::is_too_large(), msg::use_at_most_kib(LOGO_BYTES / 1024));
    let languages: Box<[Box<str>]> = form.all("languages").map(Into::into).collect();
    Ok(Appearance {
        name: form.filled("name").map(Into::into),
        helpdesk: form.filled("helpdesk").map(Into::into),
        logo: match visit.upload("logo") {
            Some(upload) => Some(upload.content.as_ref().ok_or_else(too_large)?.as_slice().into()),
            None => visit.appearance.logo.clone().filter(|_| !form.has("without_logo")),
        },
        accent: form.filled("accent").map(read_colour).transpose()?,
        languages: (languages.len() != Language::iter().len()).then_some(languages),
        default_language: form.filled("default_language").map(Into::into),
        revision: Revision(form.get("revision").parse().unwrap_or(0)),
    })
}

fn read_colour(text: &str) -> Result<[u8; 3], FieldError> {
    let bytes = HEXLOWER_PERMISSIVE.decode(text.trim_start_matches('#').as_bytes());
    let invalid = |_| FieldError::new("accent", msg::has_invalid_format(), msg::use_hexadecimal_digits(6));
    bytes.unwrap_or_default().try_into().map_err(invalid)
}
