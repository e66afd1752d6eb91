//! `quorate phone`: approves logins from a terminal. It uses the same protocol as any phone (`quorate_api::phones`), so
//! that tests, scripts and users without a phone can do the same.

mod key;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use data_encoding::HEXLOWER;
use quorate_api::{
    AnswerPhone, AnsweredPhone, EnrolPhone, HeardPhone, ListenPhone, PhoneOutcome, PhoneQuestion, PhoneWord, endpoints,
};
use quorate_core::{
    TokenId,
    phone::{self, Shown},
};
use quorate_message::utc;
use zeroize::Zeroizing;

use self::key::PhoneKey;
use crate::{
    Context,
    api::{Api, Connection},
    exit::{Done, Exit, Failure, OrFail},
    limits,
    output::{facts, now_ms, say_aside},
    terminal,
};

/// Approve logins from this terminal, as a phone does
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate token create alice --kind push       # administrator; prints the link
  quorate phone enrol - --server https://mfa.example.org < uri.txt
  quorate phone wait
  quorate phone approve 42                     # the number shown at the login
  quorate phone deny")]
pub struct PhoneCommand {
    #[command(flatten)]
    at: Connection,
    /// File with this phone's key [default: ~/.quorate-phone]
    #[arg(long, global = true, value_name = "FILE", env = "QUORATE_PHONE")]
    key_file: Option<PathBuf>,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Enrol this terminal as a phone. Each enrolment link can be used once
    Enrol {
        /// The quorate-phone:… link; - reads it from standard input
        uri: String,
    },
    /// Wait for a login and show it
    Wait,
    /// Approve the login that is waiting
    Approve {
        /// The number shown on the login screen, if there is one
        number: Option<String>,
        /// Only answer the push request with this ID, as shown by `quorate phone wait`
        #[arg(long, value_name = "ID")]
        question: Option<String>,
    },
    /// Deny the waiting login. Use this if you did not start it, which means that someone else knows your password
    Deny {
        /// Only answer the push request with this ID, as shown by `quorate phone wait`
        #[arg(long, value_name = "ID")]
        question: Option<String>,
    },
}

impl PhoneCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.public_api(context)?;
        let file = self.key_file.map_or_else(key::usual_file, Ok)?;
        match self.action {
            Action::Enrol { uri } => {
                let uri = match uri.as_str() {
                    "-" => terminal::secret_from_stdin("enrolment")?,
                    _ => Zeroizing::new(uri),
                };
                let (phone, secret) = read_uri(&uri)?;
                let key = PhoneKey::at(&file, phone)?;
                enrol(&api, &key, &secret).await?;
                context.done(format!("Enrolled phone {phone}. Its key is in {}.", file.display()));
            }
            Action::Wait => {
                let key = PhoneKey::read(&file)?;
                let question = loop {
                    if let Some(question) = listen(&api, &key).await? {
                        break question;
                    }
                    // A node with many phones answers at once, without waiting for a login.
                    tokio::time::sleep(limits::PHONE_PAUSE).await;
                };
                context.format.show(&question, text);
            }
            Action::Approve { number, question } => {
                let key = PhoneKey::read(&file)?;
                let asked = asked(&api, &key, question).await?;
                let number = match number {
                    Some(number) => number,
                    None if asked.is_numbered => {
                        say_aside(text(&asked));
                        terminal::ask("Number", "pass the number that the login shows")?.to_string()
                    }
                    None => String::new(),
                };
                answer(&api, &key, context, asked, PhoneWord::Approve, number).await?;
            }
            Action::Deny { question } => {
                let key = PhoneKey::read(&file)?;
                let asked = asked(&api, &key, question).await?;
                answer(&api, &key, context, asked, PhoneWord::Deny, String::new()).await?;
            }
        }
        Ok(())
    }
}

/// Parses `quorate-phone:ID?secret=…` into the phone and the secret.
fn read_uri(uri: &str) -> Done<(TokenId, Zeroizing<Vec<u8>>)> {
    let read = || {
        let (phone, secret) = uri.trim().strip_prefix("quorate-phone:")?.split_once("?secret=")?;
        let secret = HEXLOWER.decode(secret.as_bytes()).ok()?;
        Some((phone.parse().ok()?, Zeroizing::new(secret)))
    };
    read().ok_or_else(|| {
        Failure::refused("this is not an enrolment link (quorate-phone:…)")
            .advise("create one: quorate token create USER --kind push")
    })
}

async fn enrol(api: &Api, key: &PhoneKey, secret: &[u8]) -> Done {
    let public = key.public();
    let text = phone::enrols(key.phone, &public);
    let body = EnrolPhone {
        proof: HEXLOWER.encode(&quorate_seal::enrolment_proof(secret, text.as_bytes())),
        signature: key.sign(&text)?,
        key: public,
    };
    let path = [&*key.phone.to_string()];
    api.tell_silent(endpoints::ENROL_PHONE, &path, &body).await
}

async fn listen(api: &Api, key: &PhoneKey) -> Done<Option<PhoneQuestion>> {
    let at_ms = now_ms();
    let body = ListenPhone {
        at_once: false,
        at_ms,
        signature: key.sign(&phone::listens(key.phone, at_ms))?,
    };
    let path = [&*key.phone.to_string()];
    let heard: HeardPhone = api.tell(endpoints::LISTEN_PHONE, &path, &body).await?;
    Ok(heard.question)
}

async fn asked(api: &Api, key: &PhoneKey, meant: Option<String>) -> Done<PhoneQuestion> {
    let asked = listen(api, key).await?;
    let asked = asked.ok_or_else(|| Failure::new(Exit::NotFound, "no login is waiting for this phone"))?;
    match meant.is_none_or(|meant| meant == asked.id) {
        true => Ok(asked),
        false => {
            Err(Failure::new(Exit::NotFound, "a different login is waiting now").advise("show it: quorate phone wait"))
        }
    }
}

async fn answer(
    api: &Api,
    key: &PhoneKey,
    context: &Context,
    question: PhoneQuestion,
    word: PhoneWord,
    number: String,
) -> Done {
    let id = question.id.parse();
    let shown = Shown {
        question: id.or_fail("the node's answer has an invalid question ID")?,
        user: question.user.clone(),
        client: question.client.clone(),
        application: question.application.clone(),
        station: question.from.clone(),
        asked_ms: question.asked_ms,
        is_numbered: question.is_numbered,
        is_approval: question.is_approval,
    };
    let signature = key.sign(&shown.answered(key.phone, word == PhoneWord::Approve, &number))?;
    let body = AnswerPhone {
        question,
        answer: word,
        number,
        signature,
    };
    let path = [&*key.phone.to_string()];
    let answered: AnsweredPhone = api.tell(endpoints::ANSWER_PHONE, &path, &body).await?;
    context.format.show(&answered, |answered| {
        let outcome = match answered.outcome {
            PhoneOutcome::Approved => "approved",
            PhoneOutcome::Denied => "denied",
            PhoneOutcome::WrongNumber => "denied: the login shows a different number",
        };
        format!("{}\n\n{outcome}", text(&body.question))
    });
    Ok(())
}

fn text(question: &PhoneQuestion) -> String {
    let from = match question.from.as_str() {
        "" => "unknown".to_owned(),
        from => from.to_owned(),
    };
    let mut lines = vec![
        ("user", question.user.clone()),
        ("application", question.application.clone()),
        ("client", question.client.clone()),
        ("from", from),
        ("time (UTC)", utc(question.asked_ms)),
        ("question", question.id.clone()),
    ];
    if question.is_approval {
        lines.push(("asks for", "your approval of this user's login".to_owned()));
    }
    if question.is_numbered {
        lines.push(("number", "shown at the login; enter it to approve".to_owned()));
    }
    facts(&lines)
}
