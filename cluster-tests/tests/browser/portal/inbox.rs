//! What a real mail server and an SMS gateway have received.

use std::{cell::RefCell, collections::BTreeMap};

use anyhow::{Context, Result};
use cluster_tests::{api::Api, limits, wait};
use quorate_gateways::{Server, http_server, mail_server};
use serde_json::{Value, json};

pub struct Inbox {
    mail: Server,
    sms: Server,
    /// How many messages to each address were read.
    read: RefCell<BTreeMap<String, usize>>,
}

#[derive(Debug)]
pub struct Message {
    /// Empty for an SMS.
    pub headers: String,
    pub text: String,
}

impl Inbox {
    /// Starts the servers, and creates the gateways `mail` and `sms` for them. The latter serves only +49.
    pub fn behind(api: &Api) -> Result<Self> {
        let (mail, sms) = (mail_server(&["--notices"], None), http_server(&[], None));
        api.add_mail_gateway(mail.port("port"))?;
        let url = format!("http://127.0.0.1:{}/ok", sms.port("port"));
        let kind = json!({"http": {"url": url, "body": {"json": r#"{"to": "{to}", "text": "{text}"}"#}}});
        let settings = json!({"country_codes": ["49"], "kind": kind});
        api.add_sms_gateway("sms", &settings)?;
        Ok(Self {
            mail,
            sms,
            read: RefCell::default(),
        })
    }

    /// Waits for the oldest unread message to a mail address or a number.
    pub fn next(&self, address: &str) -> Result<Message> {
        let mut read = self.read.borrow_mut();
        let read = read.entry(address.to_owned()).or_default();
        let message = wait::until_ok(address, limits::PAGE, || {
            self.all(address)?.into_iter().nth(*read).context("no new message")
        })?;
        *read += 1;
        Ok(message)
    }

    /// Waits for an email with this subject, as the mail server has recorded it. Only this finds notifications.
    pub fn email(&self, address: &str, subject: &str) -> Result<Value> {
        wait::until_ok(subject, limits::PAGE, || {
            let mut mails = self.mail.recorded().into_iter();
            mails
                .rfind(|mail| mail["to"][0] == address && mail["subject"] == subject)
                .context("no such email")
        })
    }

    /// All that has arrived there so far, except notifications of changed passwords and factors.
    pub fn all(&self, address: &str) -> Result<Vec<Message>> {
        let (mails, texts) = (self.mail.recorded(), self.sms.recorded());
        let mails = mails.iter().filter(|mail| mail["to"][0] == address && !is_notice(mail));
        let texts = texts.iter().filter(|sms| sms["body"]["to"] == address);
        mails.map(Message::of_mail).chain(texts.map(Message::of_sms)).collect()
    }
}

fn is_notice(mail: &Value) -> bool {
    mail["content"].to_string().contains("Message-ID: <notice.")
}

impl Message {
    pub fn of_mail(mail: &Value) -> Result<Self> {
        let content = mail["content"].as_str().context("no content")?;
        let (headers, body) = content.split_once("\r\n\r\n").context("no body")?;
        Ok(Self {
            headers: headers.to_owned(),
            text: body.to_owned(),
        })
    }

    fn of_sms(sms: &Value) -> Result<Self> {
        let text = sms["body"]["text"].as_str().context("no text")?.to_owned();
        Ok(Self {
            headers: String::new(),
            text,
        })
    }

    /// The first word of six or more digits.
    pub fn code(&self) -> Result<String> {
        let mut words = self
            .text
            .split_whitespace()
            .map(|word| word.trim_end_matches(['.', ',', ':']));
        let code = words.find(|word| word.len() >= 6 && word.bytes().all(|byte| byte.is_ascii_digit()));
        Ok(code.with_context(|| format!("no code in {self:?}"))?.to_owned())
    }

    /// The first link.
    pub fn link(&self) -> Result<String> {
        let link = self.text.split_whitespace().find(|word| word.starts_with("https://"));
        Ok(link.with_context(|| format!("no link in {self:?}"))?.to_owned())
    }
}
