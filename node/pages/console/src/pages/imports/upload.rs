//! The form for a file, and what can be wrong with the file as a whole.

use quorate_core::limits::IMPORT_ROWS;
use quorate_core::{Channel, PasswordRules};
use quorate_import::formats::{Format, ImportError, Options};
use quorate_import::limits::KEY_FILE_BYTES;
use quorate_import::{Choices, Plan, password_rules, unmarked};
use quorate_ui::protect;
use strum::IntoEnumIterator;

use super::job::{Job, Runner};
use crate::limits;
use crate::prelude::*;

/// A field, and what is wrong with it.
type Mistake = (&'static str, Text);

pub(super) async fn show(visit: Visit) -> Outcome {
    page(&visit, form(&visit))
}

pub(super) async fn take(visit: Visit) -> Outcome {
    let wrong = |field: &str, text| page(&visit, form(&visit).error(field, text));
    let (console, user) = (&visit.console, visit.session.user.id.0);
    let Some(file) = visit.upload("file") else {
        return wrong("file", t("Choose a file."));
    };
    let Some(place) = console.imports.place_for(user).await else {
        let why = t("Another import is in progress. Try again when it has finished.");
        return wrong("file", why);
    };
    let now_ms = console.services.clock.now_ms();
    let runner = Runner {
        visit: visit.clone(),
        job: Job::new(now_ms, file.name.clone()),
    };
    let (rules, browser) = (password_rules(&runner).await?, visit.browser.clone());
    let plan = tokio::task::spawn_blocking(move || plan(&browser, &rules, now_ms)).await;
    match plan.map_err(Refused::internal)? {
        Ok(plan) => {
            console.imports.keep(user, runner.job.clone());
            tokio::spawn(runner.run(plan, place));
            Ok(protect::redirect(&format!("/imports/{}/{now_ms}", console.node.0)))
        }
        Err((field, text)) => wrong(field, text),
    }
}

fn page(visit: &Visit, form: Form) -> Outcome {
    let lead = t("Import users and tokens from another product. You can review a dry run before anything changes.");
    visit.show(Page::new(t("Import")).lead(lead).part(form.within("card")))
}

fn form(visit: &Visit) -> Form {
    let formats = Format::iter().map(|format| (format.name(), format_name(format)));
    let products = "CSV, LDIF, privacyIDEA, FreeRADIUS, PSKC, SafeNet, Yubico, otpauth";
    let hint = t("Drop a file here or choose one: {formats}. Up to {size} MiB.");
    let key = vec![
        Field::secret("password", t("File password")),
        Field::file("key_file", t("Key file")),
    ];
    let reading = vec![
        Field::choice("format", t("Format"), formats).or_none(t("Detect automatically")),
        Field::line("encoding", t("Encoding"))
            .example("windows-1252")
            .hint(t("Needed only if the file is not UTF-8 or UTF-16.")),
    ];
    let channels = channels().map(|(name, label, _)| (name, label));
    let fields = vec![
        Field::file("file", t("File")).hint(hint.with("formats", products).with("size", limits::IMPORT_BYTES >> 20)),
        Field::choices("channels", t("Send codes by"), channels).hint(t(
            "Phone numbers and email addresses in the file become factors only for the channels that you select.",
        )),
        crate::pages::token::short_key_field(),
        Field::folded(t("If the file is encrypted"), key),
        Field::folded(t("If the file is not recognised"), reading),
    ];
    Form::new(visit, "/imports", t("Start the dry run"), fields)
}

fn channels() -> [(&'static str, Text, Channel); 3] {
    [
        ("sms", "SMS".text(), Channel::Sms),
        ("voice", t("Phone call"), Channel::Voice),
        ("email", t("Email"), Channel::Email),
    ]
}

pub(super) fn format_name(format: Format) -> Text {
    match format {
        Format::UsersCsv => t("Users (CSV)"),
        Format::Ldif => "LDIF".text(),
        Format::PrivacyideaCsv => "privacyIDEA (CSV)".text(),
        Format::PrivacyideaExport => t("privacyIDEA (export)"),
        Format::PrivacyideaTables => t("privacyIDEA (tables)"),
        Format::Freeradius => "FreeRADIUS".text(),
        Format::Pskc => "PSKC".text(),
        Format::SafenetXml => "SafeNet (XML)".text(),
        Format::OathCsv => "OATH (CSV)".text(),
        Format::YubicoCsv => "Yubico (CSV)".text(),
        Format::Otpauth => "otpauth".text(),
    }
}

fn plan(browser: &Browser, rules: &PasswordRules, now_ms: u64) -> Result<Plan, Mistake> {
    let content = browser.upload("file").and_then(|file| file.content.as_ref());
    let content = content.ok_or_else(|| mistake(browser, ImportError::TooLarge))?;
    let import =
        quorate_import::formats::read(content, &options(browser, now_ms)?).map_err(|error| mistake(browser, error))?;
    let chosen = channels()
        .into_iter()
        .filter(|one| browser.form.all("channels").any(|name| name == one.0));
    let choices = Choices {
        channels: chosen.map(|one| one.2).collect(),
        ..Choices::default()
    };
    let plan = Plan::new(import, rules, &choices, now_ms);
    if plan.rows.len() > IMPORT_ROWS {
        let why = t("An import is limited to {most} users and tokens in total. Split the file.");
        return Err(("file", why.with("most", IMPORT_ROWS)));
    }
    Ok(plan)
}

fn options(browser: &Browser, now_ms: u64) -> Result<Options, Mistake> {
    let form = &browser.form;
    let key = match browser.upload("key_file").map(|file| &file.content) {
        Some(Some(key)) if key.len() <= KEY_FILE_BYTES => Some(key.as_slice()),
        Some(_) => return Err(("key_file", t("This file is too large to be a key."))),
        None => form.has("password").then(|| form.get("password").as_bytes()),
    };
    let charset = form.has("encoding").then(|| form.get("encoding").parse()).transpose();
    let unknown = t("This encoding is unknown. Use a name such as windows-1252.");
    Ok(Options {
        format: form.get("format").parse().ok(),
        charset: charset.map_err(|_| ("encoding", unknown))?,
        key_file: key.map(unmarked),
        now_s: i64::try_from(now_ms / 1_000).ok(),
        ..Options::with_short_keys(form.has("allow_short_key"))
    })
}

fn mistake(browser: &Browser, error: ImportError) -> Mistake {
    let field = match error {
        ImportError::NotUtf8 { .. } | ImportError::NotInCharset { .. } => "encoding",
        ImportError::KeyMissing { .. } | ImportError::WrongKey | ImportError::KeyForm(_) => {
            browser.upload("key_file").map_or("password", |_| "key_file")
        }
        _ => "file",
    };
    let sentence = match error {
        ImportError::TooLarge => t("The file is larger than {size} MiB. Split it, or use quorate import.")
            .with("size", limits::IMPORT_BYTES >> 20),
        ImportError::TooManyRows { .. } => {
            t("The file has more than {most} rows. Split it.").with("most", quorate_import::limits::ROWS)
        }
        ImportError::UnknownFormat => t("The file format was not recognised. Check the file, or select its format."),
        ImportError::NotUtf8 { line } | ImportError::NotInCharset { line, .. } => {
            t("Line {line} uses a different encoding. Enter the encoding and choose the file again.").with("line", line)
        }
        ImportError::KeyMissing { .. } => {
            t("The file is encrypted. Choose it again, and provide its password or key file.")
        }
        ImportError::WrongKey => {
            t("The file could not be decrypted. Check the password or key, and choose the file again.")
        }
        ImportError::KeyForm(why) => t("The key cannot be used: {why}.").with("why", why),
        other => t("This cannot be imported: {why}.").with("why", other.message()),
    };
    (field, sentence)
}
