//! `quorate radius test`: one login, from the password to the final answer.

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use quorate_core::reply::dictionary;
use quorate_nas::{Received, ReplyCode, Request, rfc2865, rfc2866};
use serde::Serialize;
use zeroize::Zeroizing;

use super::{
    Servers,
    diagnosis::Drops,
    exchange::{self, Answered, Cause, Exchange, Silence},
};
use crate::{
    Context,
    exit::{Done, Exit, Failure},
    objects::reply,
    otpauth::Totp,
    output::{Format, json, now_ms, say},
    terminal,
};

/// More challenges than any application has factors; a server that keeps asking is broken.
const CHALLENGES_MAX: usize = 8;

/// Test a login as a NAS would, and explain what went wrong
///
/// Sends an Access-Request, answers every Access-Challenge, retransmits, and tries the next server if one does not
/// answer. Prompts for missing values. Secrets are read from files or from standard input, one per line, in this order:
/// shared secret, seed, password.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate radius test --user alice
  quorate radius test --user alice --secret-file gate-1.secret \\
      --seed-file alice.seed \\
      --password-file alice.password
  quorate radius test --user alice --mode one-step --code 123456
  quorate radius test --user alice --mode passcode-only --source 127.0.0.2
  quorate radius test --server 10.0.0.1 --server 10.0.0.2 --user alice --json

Exits with 0 if the login was accepted, 10 if it was rejected, 11 if no server
answered, 12 if an answer could not be trusted.")]
pub struct Test {
    #[command(flatten)]
    servers: Servers,
    /// User name to log in with
    #[arg(long, short)]
    user: String,
    /// What to send in the first request. The client must allow this mode on the server
    #[arg(long, value_enum, default_value_t = Mode::TwoStep)]
    mode: Mode,
    /// File with the password, or - to read a line from standard input. If omitted, you are prompted for it
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// One-time code. If omitted, you are prompted for it
    #[arg(long, conflicts_with = "seed_file")]
    code: Option<String>,
    /// Compute the code from the base32 seed or otpauth:// URI in this file; - reads a line from standard input
    #[arg(long, value_name = "FILE")]
    seed_file: Option<PathBuf>,
    /// NAS-Identifier to send
    #[arg(long, value_name = "TEXT", default_value = "quorate-radius-test")]
    nas_identifier: String,
    /// Calling-Station-Id to send: the user's own address
    #[arg(long, value_name = "TEXT")]
    calling_station_id: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Mode {
    /// The password first, then the code
    TwoStep,
    /// Password and code in one field
    OneStep,
    /// The code alone
    PasscodeOnly,
}

/// What `--json` prints.
#[derive(Debug, Serialize)]
struct Report {
    result: Verdict,
    user: String,
    steps: Vec<Step>,
    problem: Option<String>,
    advice: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
enum Verdict {
    Accepted,
    Rejected,
    NoAnswer,
    UntrustedAnswer,
}

/// A request and its answer.
#[derive(Debug, Serialize)]
struct Step {
    server: String,
    sent: &'static str,
    /// How many times it was sent.
    times: u32,
    answer: &'static str,
    messages: Vec<String>,
    /// What else the answer carried.
    attributes: Vec<Attribute>,
    took_ms: u64,
}

#[derive(Debug, Serialize)]
struct Attribute {
    name: String,
    tag: Option<u8>,
    value: String,
}

impl Test {
    pub async fn perform(self, context: &Context) -> Done {
        let exchange = self.servers.exchange().await?;
        let totp = self.seed_file.as_deref().map(totp).transpose()?;
        let drops = Drops::before(context).await;
        let (first, sent) = self.first_field(totp.as_ref())?;
        let report = self.converse(&exchange, &drops, (first, sent), totp.as_ref()).await?;
        report.tell(context.format)
    }

    /// The content of the first User-Password, and its name in the report.
    fn first_field(&self, totp: Option<&Totp>) -> Done<(Zeroizing<String>, &'static str)> {
        Ok(match self.mode {
            Mode::TwoStep => (self.password()?, "password"),
            Mode::PasscodeOnly => (self.code(totp, "One-time code")?, "code"),
            Mode::OneStep => {
                let mut field = self.password()?;
                field.push_str(&self.code(totp, "One-time code")?);
                (field, "password and code")
            }
        })
    }

    fn password(&self) -> Done<Zeroizing<String>> {
        match &self.password_file {
            Some(file) => terminal::secret_from(file, "password"),
            None => terminal::ask_secret("Password", "in a script: --password-file"),
        }
    }

    fn code(&self, totp: Option<&Totp>, prompt: &str) -> Done<Zeroizing<String>> {
        match (&self.code, totp) {
            (Some(code), _) => Ok(Zeroizing::new(code.clone())),
            (None, Some(totp)) => Ok(Zeroizing::new(totp.code_at(now_ms()).code)),
            (None, None) => terminal::ask(prompt, "in a script: --code, or --seed-file to compute it"),
        }
    }

    async fn converse(
        &self,
        exchange: &Exchange,
        drops: &Drops,
        (mut field, mut sent): (Zeroizing<String>, &'static str),
        totp: Option<&Totp>,
    ) -> Done<Report> {
        let mut steps = Vec::new();
        let mut state: Option<Vec<u8>> = None;
        // The next server recognises the login by it, and another test is another login.
        let session = exchange::random::<8>()?.map(|byte| format!("{byte:02x}")).concat();
        for _ in 0..CHALLENGES_MAX {
            let request = self.request(&field, &session, state.as_deref());
            let answered = match exchange.ask(&request).await? {
                Ok(answered) => answered,
                Err(silences) => {
                    let advice = drops.explain(&silences, exchange).await;
                    return Ok(self.unanswered(steps, &silences, advice));
                }
            };
            let code = answered.answer.code;
            state = answered.answer.state.clone();
            let asks = answered.answer.messages.join(" ");
            steps.push(Step::of(answered, sent));
            match code {
                ReplyCode::Accept => return Ok(self.report(Verdict::Accepted, steps, None, Vec::new())),
                ReplyCode::Reject => return Ok(self.rejected(steps)),
                ReplyCode::Challenge => {
                    let prompt = (!asks.is_empty()).then(|| asks.trim_end_matches([':', ' ']));
                    field = self.code(totp, prompt.unwrap_or("One-time code"))?;
                    sent = "code";
                }
            }
        }
        let problem = format!("the server sent {CHALLENGES_MAX} challenges and no decision");
        Ok(self.report(Verdict::UntrustedAnswer, steps, Some(problem), Vec::new()))
    }

    fn request(&self, field: &str, session: &str, state: Option<&[u8]>) -> Request {
        let mut request = Request::access(self.user.as_bytes())
            .password(field.as_bytes())
            .attribute(rfc2866::ACCT_SESSION_ID_TYPE, session.as_bytes())
            .nas_identifier(&self.nas_identifier);
        if let Some(station) = &self.calling_station_id {
            request = request.attribute(rfc2865::CALLING_STATION_ID_TYPE, station.as_bytes());
        }
        match state {
            Some(state) => request.state(state),
            None => request,
        }
    }

    fn rejected(&self, steps: Vec<Step>) -> Report {
        let mut advice = vec![
            "RADIUS replies do not give the reason; to see it, run on a node: quorate audit list --last 5".to_owned(),
        ];
        if steps.iter().any(|step| step.sent != "password") {
            advice
                .push("a code works only once: after `quorate token verify` or a login, use the next code".to_owned());
        }
        let problem = Some("the login was rejected".to_owned());
        self.report(Verdict::Rejected, steps, problem, advice)
    }

    fn unanswered(&self, steps: Vec<Step>, silences: &[Silence], advice: Vec<String>) -> Report {
        let verdict = match silences.iter().any(|it| matches!(it.cause, Cause::Untrusted(_))) {
            true => Verdict::UntrustedAnswer,
            false => Verdict::NoAnswer,
        };
        let lines = silences.iter().map(|silence| format!("{}: {silence}", silence.server));
        self.report(verdict, steps, Some(lines.collect::<Vec<_>>().join("\n")), advice)
    }

    fn report(&self, result: Verdict, steps: Vec<Step>, problem: Option<String>, advice: Vec<String>) -> Report {
        Report {
            result,
            user: self.user.clone(),
            steps,
            problem,
            advice,
        }
    }
}

fn totp(file: &Path) -> Done<Totp> {
    let text = terminal::secret_from(file, "seed")?;
    Totp::parse(&text).map_err(|why| Failure::refused(format!("--seed-file: {why}")))
}

impl Step {
    fn of(answered: Answered, sent: &'static str) -> Step {
        Step {
            server: answered.server,
            sent,
            times: answered.sent,
            answer: match answered.answer.code {
                ReplyCode::Accept => "Access-Accept",
                ReplyCode::Reject => "Access-Reject",
                ReplyCode::Challenge => "Access-Challenge",
            },
            messages: answered.answer.messages,
            attributes: answered.answer.attributes.iter().map(Attribute::of).collect(),
            took_ms: answered.took_ms,
        }
    }

    fn lines(&self) -> Vec<String> {
        let attributes = self.attributes.iter();
        let attributes = attributes.map(|one| format!("  {}", reply::shown(&one.name, one.tag, "=", &one.value)));
        std::iter::once(self.line()).chain(attributes).collect()
    }

    fn line(&self) -> String {
        let again = match self.times {
            1 => String::new(),
            n => format!(", sent {n} times"),
        };
        let said = match self.messages.join(" ") {
            said if said.is_empty() => said,
            said => format!(": \"{said}\""),
        };
        format!(
            "{} → {} ({} ms{again}) {}{said}",
            self.sent, self.server, self.took_ms, self.answer
        )
    }
}

impl Attribute {
    /// By the dictionary of reply rules. A value that is no text is shown in hexadecimal, so nothing in it acts on a
    /// terminal.
    fn of(received: &Received) -> Attribute {
        let definition = dictionary::numbered(received.vendor, received.number);
        let (tag, value) = definition.decode(&received.value);
        Attribute {
            name: definition.name().into_owned(),
            tag,
            value,
        }
    }
}

impl Report {
    fn tell(self, format: Format) -> Done {
        match format {
            Format::Json => say(json(&self)),
            Format::Text => self.steps.iter().flat_map(Step::lines).for_each(say),
        }
        let exit = match self.result {
            Verdict::Accepted => {
                if format == Format::Text {
                    say(format!("{} can log in.", self.user));
                }
                return Ok(());
            }
            Verdict::Rejected => Exit::LoginRejected,
            Verdict::NoAnswer => Exit::NoAnswer,
            Verdict::UntrustedAnswer => Exit::UntrustedAnswer,
        };
        Err(Failure::new(exit, self.problem.unwrap_or_default()).with_advice(self.advice))
    }
}
