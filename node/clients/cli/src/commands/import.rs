//! `quorate import`: users and tokens from another product.
//!
//! The file is read here completely before anything is sent. A node then checks every row against the existing users
//! ([`Plan::look`]). If all rows are valid, or invalid ones are to be skipped, it collects them, and a final
//! request creates them ([`Plan::apply`]). Nothing is written before that request.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use quorate_api::{ConfiguredObject, Endpoint, ReplyRule};
use quorate_core::PasswordRules;
use quorate_core::limits::IMPORT_ROWS;
use quorate_import::formats::{Charset, Format, Import, Options, Outcome, Report};
use quorate_import::limits::INPUT_BYTES;
use quorate_import::{Choices, Destination, ErrorImpact, ImportResult, Phase, Plan, Warning, password_rules, unmarked};
use quorate_message::{Message, counted};
use serde::{Serialize, de::DeserializeOwned};

use crate::{
    Context,
    api::{Api, Connection, encode, read},
    exit::{Done, Exit, Failure},
    limits,
    output::{Table, facts, now_ms, remark},
    terminal,
};

/// Import users and tokens from a file, such as an export from another product
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate import --dry-run users.csv              # lists rows and errors
  quorate import tokens.pskc --key-file key.hex
  quorate import --partial radius.sql             # skips invalid rows
  quorate import users.ldif --send-codes-to sms --send-codes-to email

Formats: users as CSV, LDIF, privacyIDEA (export, CSV, tables), FreeRADIUS SQL,
PSKC, SafeNet XML, OATH CSV, Yubico CSV, otpauth:// and migration URIs. The
format is detected from the content, unless you pass --format.")]
pub struct ImportCommand {
    #[command(flatten)]
    at: Connection,
    /// File to import
    file: PathBuf,
    /// Check the file and show a report, without importing anything
    #[arg(long)]
    dry_run: bool,
    /// Format of the file, if it cannot be detected from the content
    #[arg(long, value_name = "FORMAT")]
    format: Option<Format>,
    /// Encoding of the file, if it is neither UTF-8 nor UTF-16, such as windows-1252
    #[arg(long, value_name = "ENCODING")]
    encoding: Option<Charset>,
    /// File with the key or password that decrypts the file to import
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    /// Import the valid rows even if others are invalid
    #[arg(long)]
    partial: bool,
    /// Make the phone numbers or email addresses in the file factors for this channel; repeat for more. Otherwise, email
    /// addresses get only invitations
    #[arg(long, value_enum, value_name = "CHANNEL")]
    send_codes_to: Vec<Channel>,
    /// Accept TOTP and HOTP keys of 10 to 15 bytes, which are weaker than RFC 4226 requires. To list them later, use
    /// `quorate token short-keys`
    #[arg(long)]
    allow_short_key: bool,
    /// Make the PIN of a privacyIDEA token the password of its owner, if that is a local user without a password
    #[arg(long)]
    pins_as_passwords: bool,
}

/// A channel on which codes are sent to the imported addresses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Channel {
    /// Text messages to the mobile number
    Sms,
    /// Phone calls to the mobile number
    Voice,
    /// Messages to the email address
    Email,
}

impl ImportCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let import = self.read()?;
        let api = self.at.api(context);
        let rules = match (self.dry_run, &api) {
            (true, api) => rules_of_a_trial(api.as_ref().ok()).await,
            (false, Ok(api)) => password_rules(api).await?,
            // The failure is reported below, if the rows are valid.
            (false, Err(_)) => PasswordRules::default(),
        };
        let choices = Choices {
            channels: self.send_codes_to.iter().map(|channel| channel.in_core()).collect(),
            pins_as_passwords: self.pins_as_passwords,
        };
        let mut plan = Plan::new(import, &rules, &choices, now_ms());
        if plan.omitted.addresses > 0 {
            plan.report.notes.push(Message::verbatim(format!(
                "not imported: a mobile number or an invalid email address of {}; to send codes to numbers, use --send-codes-to",
                counted(plan.omitted.addresses, "user")
            )));
        }
        check_size(plan.rows.len())?;
        if self.dry_run {
            look_if_possible(api.as_ref().ok(), &mut plan).await;
            return shown(context, &plan, self.partial);
        }
        if plan.report.totals().wrong > 0 && !self.partial {
            return shown(context, &plan, false);
        }
        let api = api?;
        plan.look(&api).await?;
        if plan.report.totals().wrong > 0 && !self.partial {
            return shown(context, &plan, false);
        }
        let (notes, lacks_addresses) = (plan.report.notes.clone(), plan.omitted.addresses > 0);
        let result = plan.apply(&api, self.partial).await?;
        context.format.show(&result, result_text);
        notes.iter().for_each(|note| remark(format!("note: {note}")));
        if lacks_addresses {
            remark("For users who now exist, run instead: quorate token create USER --kind KIND --address ADDRESS");
        }
        match result.left_out {
            0 => Ok(()),
            left_out => {
                let rows = counted(left_out, "row");
                Err(Failure::refused(format!(
                    "{rows} could not be imported; all others were"
                )))
            }
        }
    }

    fn read(&self) -> Result<Import, Failure> {
        let bytes = terminal::bytes_from(&self.file, INPUT_BYTES)?;
        let read_key = |file| terminal::bytes_from(file, limits::KEY_FILE_BYTES);
        let key_file = self.key_file.as_deref().map(read_key);
        let options = Options {
            format: self.format,
            charset: self.encoding,
            key_file: key_file.transpose()?.map(|key| unmarked(&key)),
            now_s: Some((now_ms() / 1_000) as i64),
            ..Options::with_short_keys(self.allow_short_key)
        };
        let unreadable = |error| Failure::refused(format!("{} cannot be read: {error}", self.file.display()));
        quorate_import::formats::read(&bytes, &options).map_err(unreadable)
    }
}

impl Channel {
    fn in_core(self) -> quorate_core::Channel {
        match self {
            Channel::Sms => quorate_core::Channel::Sms,
            Channel::Voice => quorate_core::Channel::Voice,
            Channel::Email => quorate_core::Channel::Email,
        }
    }
}

impl Destination for Api {
    type Error = Failure;

    async fn call<Req: Serialize, Res: DeserializeOwned>(
        &self,
        endpoint: Endpoint<Req, Res>,
        names: &[&str],
        body: Option<&Req>,
    ) -> Done<Res> {
        let body = body.map(encode).transpose()?;
        read(self.succeed(endpoint.method, &endpoint.path_with(names), body).await?)
    }

    async fn reply_rules(&self) -> Done<Vec<ReplyRule>> {
        Ok(self.list(ReplyRule::LIST, &[], usize::MAX).await?.0)
    }

    fn setback(failure: &Failure) -> ErrorImpact {
        match failure.exit {
            Exit::Unavailable | Exit::OutcomeUnknown => ErrorImpact::Passing,
            Exit::Refused if !failure.conflict => ErrorImpact::Invalid(failure.to_string()),
            _ => ErrorImpact::Final,
        }
    }

    fn interrupted(failure: Failure, phase: Phase) -> Failure {
        failure.advise(match phase {
            Phase::ReplyRules => {
                "users and tokens were imported; run the same command again to continue with the reply rules"
            }
            _ => "the rows imported so far are kept; run the same command again to continue",
        })
    }
}

/// A dry run does not need a node: without one, the password rules of a new cluster apply.
async fn rules_of_a_trial(api: Option<&Api>) -> PasswordRules {
    match api {
        Some(api) => password_rules(api).await.unwrap_or_default(),
        None => PasswordRules::default(),
    }
}

/// Asks a node, if there is one, which rows exist already and which are invalid.
async fn look_if_possible(api: Option<&Api>, plan: &mut Plan) {
    let looked = match api {
        Some(api) => plan.look(api).await.map_err(|failure| failure.message),
        None => Err("no node is configured".to_owned()),
    };
    if let Err(why) = looked {
        let sentence = "rows not compared with existing users";
        plan.report.notes.push(Message::verbatim(format!("{sentence}: {why}")));
    }
}

/// A node takes only so many rows in one import. It would notice only at the end, after hours of hashing.
fn check_size(rows: usize) -> Done {
    if rows <= IMPORT_ROWS {
        return Ok(());
    }
    let what = format!("the file has {rows} users and tokens, but one import can have at most {IMPORT_ROWS}");
    Err(Failure::refused(what).advise("split the file and import the parts"))
}

#[derive(Serialize)]
struct DryRun<'a> {
    #[serde(flatten)]
    report: &'a Report,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<Warning>,
}

/// Shows the report, and fails if a row is invalid, unless such rows may be left out.
fn shown(context: &Context, plan: &Plan, partial: bool) -> Done {
    let (report, warnings) = (&plan.report, plan.warnings());
    context.format.show(&DryRun { report, warnings }, report_text);
    let wrong = report.totals().wrong;
    if wrong == 0 || partial {
        return Ok(());
    }
    let message = format!("nothing was imported: the file has {}", counted(wrong, "invalid row"));
    Err(Failure::refused(message).advise("correct the file, or import the valid rows with --partial"))
}

fn report_text(DryRun { report, warnings }: &DryRun<'_>) -> String {
    let table = Table::of(&report.rows)
        .column("LINE", |row| row.line)
        .column("", |row| match row.outcome {
            Outcome::Ok { .. } => "ok",
            Outcome::Wrong { .. } => "INVALID",
            Outcome::Skipped { .. } => "skipped",
        })
        .column("SUBJECT", |row| &row.subject)
        .column("CONTENT OR ERROR", |row| {
            let outcome = match &row.outcome {
                Outcome::Ok { summary } => summary.to_string(),
                Outcome::Wrong { field, sentence } => format!("{field} {sentence}"),
                Outcome::Skipped { reason } => reason.to_string(),
            };
            row.notes.iter().fold(outcome, |text, note| format!("{text}; {note}"))
        });
    let totals = report.totals();
    let mut notes: String = report.notes.iter().map(|note| format!("{note}\n")).collect();
    notes.extend(warnings.iter().map(|it| format!("warning: {}\n", warning_text(it))));
    format!(
        "{}\n\n{notes}Read as {}: {}, {} valid, {} invalid, {} skipped.\nNothing was changed.",
        table.render("The file has no rows."),
        report.format,
        counted(totals.rows, "row"),
        totals.ok,
        totals.wrong,
        totals.skipped,
    )
}

fn result_text(result: &ImportResult) -> String {
    let mut lines = vec![
        ("users created", result.users_created.to_string()),
        ("existing users unchanged", result.users_there_before.to_string()),
        ("tokens created", result.tokens_created.to_string()),
        ("existing tokens unchanged", result.tokens_there_before.to_string()),
    ];
    let (created, existing) = (result.reply_rules_created, result.reply_rules_there_before);
    if created + existing > 0 {
        lines.push(("reply rules created", created.to_string()));
        lines.push(("existing reply rules unchanged", existing.to_string()));
    }
    if let omitted @ 1.. = result.passwords_left_out {
        let text = format!("{omitted} (unsupported hash: the user needs a new password)");
        lines.push(("passwords omitted", text));
    }
    if let invalid @ 1.. = result.rows_wrong {
        lines.push(("invalid rows", format!("{invalid}; to see them, use --dry-run")));
    }
    for (subject, why) in &result.first_left_out {
        lines.push(("not imported", format!("{subject}: {why}")));
    }
    lines.extend(result.warnings.iter().map(|it| ("warning", warning_text(it))));
    facts(&lines)
}

fn warning_text(warning: &Warning) -> String {
    let rest = match warning.rows - warning.subjects.len() as u64 {
        0 => String::new(),
        more => format!(", and {more} more, which --dry-run lists"),
    };
    format!("{} ({}{rest})", warning.message.text, warning.subjects.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_rows_than_a_node_takes_are_refused_at_once() {
        assert!(check_size(500_000 + 2 * 500_000).is_ok());
        let message = check_size(IMPORT_ROWS + 1).expect_err("a node would refuse it").message;
        assert!(message.contains("has 1500001 users and tokens"), "{message}");
    }
}
