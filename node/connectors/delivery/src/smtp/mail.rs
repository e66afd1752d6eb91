//! The email as it is sent: headers (RFC 5322), subject and names in any script (RFC 2047), and the MIME parts:
//! text, HTML and the logo.
//!
//! Every line is short ASCII, whatever the text is. The only exception are non-ASCII addresses, which appear unencoded
//! in the headers (RFC 6532); they are only used if the server supports them.

use std::time::SystemTime;

use data_encoding::BASE64;
use jiff::Timestamp;
use mail_builder::{headers::content_type::ContentType, mime::MimePart};
use zeroize::Zeroizing;

use super::SmtpEngine;
use crate::{MailAddress, layout::LOGO_ID, message::Message};

/// Bytes of text in one encoded word, so that it stays within 75 characters (RFC 2047 section 2).
const ENCODED_WORD_BYTES: usize = 42;

/// Longest line that is sent unencoded; RFC 5322 section 2.1.1 allows 998.
const LINE_BYTES: usize = 900;

/// The content of DATA without the final dot: lines end in CRLF, and leading dots are doubled.
pub(super) fn compose(engine: &SmtpEngine, to: &MailAddress, message: &Message, now: SystemTime) -> Zeroizing<Vec<u8>> {
    let mut mail = Zeroizing::new(String::with_capacity(2 * message.text.len() + 2048));
    let mut header = |name: &str, value: &str| {
        mail.push_str(name);
        mail.push_str(": ");
        mail.push_str(value);
        mail.push_str("\r\n");
    };
    header("Date", &date(now));
    let sender = match &message.layout {
        Some(layout) if engine.from_name.is_empty() => &layout.organisation,
        _ => &engine.from_name,
    };
    header("From", &mailbox(sender, &engine.from));
    if let Some(reply_to) = &engine.reply_to {
        header("Reply-To", reply_to.as_str());
    }
    header("To", to.as_str());
    header("Subject", &words(&message.subject));
    let id = format!("<{}@{}>", message.reference, engine.from.domain());
    header("Message-ID", &id);
    header("Auto-Submitted", "auto-generated");
    header("MIME-Version", "1.0");
    mail.push_str(&String::from_utf8_lossy(&body(message)));
    if !mail.ends_with("\r\n") {
        mail.push_str("\r\n");
    }
    stuffed(&mail)
}

/// RFC 5322 section 3.3, always in UTC.
fn date(now: SystemTime) -> String {
    let now = Timestamp::try_from(now).unwrap_or_default();
    now.strftime("%a, %d %b %Y %H:%M:%S +0000").to_string()
}

fn mailbox(name: &str, address: &MailAddress) -> String {
    if name.is_empty() {
        return address.as_str().to_owned();
    }
    let plain = |character: char| character.is_ascii_alphanumeric() || " '-_".contains(character);
    let phrase = if name.chars().all(plain) {
        name.to_owned()
    } else {
        encoded_words(name)
    };
    format!("{phrase} <{}>", address.as_str())
}

/// A subject as it is, or in encoded words if plain ASCII cannot represent it.
fn words(text: &str) -> String {
    let is_plain = text.len() <= LINE_BYTES
        && !text.contains("=?")
        && text.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic());
    if is_plain { text.to_owned() } else { encoded_words(text) }
}

fn encoded_words(text: &str) -> String {
    let text = text.replace(char::is_control, " ");
    let (mut words, mut rest) = (Vec::new(), text.as_str());
    while !rest.is_empty() {
        let (word, after) = rest.split_at(rest.floor_char_boundary(ENCODED_WORD_BYTES));
        words.push(format!("=?utf-8?B?{}?=", BASE64.encode(word.as_bytes())));
        rest = after;
    }
    words.join("\r\n ")
}

/// The content headers and the body.
fn body(message: &Message) -> Zeroizing<Vec<u8>> {
    let text = Zeroizing::new(String::from_iter(message.full_text().lines().map(|line| {
        line.replace(|character: char| character.is_control() && character != '\t', " ") + "\n"
    })));
    let html = message.layout.as_ref().map(|_| message.html(true));
    let mut part = MimePart::new("text/plain", text.as_str());
    if let Some(html) = &html {
        part = MimePart::new("multipart/alternative", vec![part, html_part(html, message)]);
    }
    let mut body = Zeroizing::new(Vec::new());
    part.write_part(&mut *body);
    body
}

fn html_part<'a>(html: &'a str, message: &'a Message) -> MimePart<'a> {
    let html = MimePart::new("text/html", html);
    let Some(logo) = message.logo() else { return html };
    let kind = ContentType::new(logo.media_type).attribute("name", logo.file_name());
    let logo = MimePart::new(kind, logo.content.as_slice()).inline().cid(LOGO_ID);
    let related = ContentType::new("multipart/related").attribute("type", "text/html");
    MimePart::new(related, vec![html, logo])
}

/// Doubles leading dots (RFC 5321 section 4.5.2).
fn stuffed(mail: &str) -> Zeroizing<Vec<u8>> {
    let mut data = Zeroizing::new(Vec::with_capacity(mail.len() + 64));
    for line in mail.split_inclusive("\r\n") {
        if line.starts_with('.') {
            data.push(b'.');
        }
        data.extend_from_slice(line.as_bytes());
    }
    data
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use proptest::prelude::*;

    use super::*;
    use crate::{
        message::{Channel, Recipient},
        smtp::Authentication,
    };

    fn engine(from_name: &str) -> SmtpEngine {
        SmtpEngine {
            servers: Vec::new(),
            tls: None,
            authentication: Authentication::None,
            from: MailAddress::parse("mfa@example.com").unwrap(),
            from_name: from_name.to_owned(),
            reply_to: Some(MailAddress::parse("help@example.com").unwrap()),
            helo_name: String::new(),
            connect: Duration::ZERO,
        }
    }

    fn composed(from_name: &str, subject: &str, text: &str) -> String {
        let to = MailAddress::parse("alice@example.com").unwrap();
        let text = Zeroizing::new(text.to_owned());
        let message = Message::new(Channel::Email, Recipient::Mail(to.clone()), "m-1", text).unwrap();
        let message = message.with_subject(subject).unwrap();
        let now = SystemTime::UNIX_EPOCH + Duration::from_secs(1_700_000_000);
        String::from_utf8(compose(&engine(from_name), &to, &message, now).to_vec()).unwrap()
    }

    #[test]
    fn a_plain_mail_stays_readable() {
        let wanted = "Date: Tue, 14 Nov 2023 22:13:20 +0000\r\nFrom: Quorate MFA <mfa@example.com>\r\n\
                      Reply-To: help@example.com\r\nTo: alice@example.com\r\nSubject: Your code\r\n\
                      Message-ID: <m-1@example.com>\r\nAuto-Submitted: auto-generated\r\n\
                      MIME-Version: 1.0\r\nContent-Type: text/plain; charset=\"utf-8\"\r\n\
                      Content-Transfer-Encoding: 7bit\r\n\r\n\
                      492039\r\n..\r\nbye\r\n";
        assert_eq!(composed("Quorate MFA", "Your code", "492039\n.\nbye"), wanted);
    }

    #[test]
    fn other_scripts_are_encoded() {
        let subject = "Doğrulama kodunuz, lütfen kimseyle paylaşmayın";
        let mail = composed("Güvenlik, \"MFA\"", subject, "Kodunuz 492039 ş");
        for part in [
            "From: =?utf-8?B?R8O8dmVubGlrLCAiTUZBIg==?= <mfa@example.com>\r\n",
            "Subject: =?utf-8?B?",
            "Content-Transfer-Encoding: quoted-printable\r\n\r\nKodunuz 492039 =C5=9F\r\n",
        ] {
            assert!(mail.contains(part), "{mail}");
        }
    }

    proptest! {
        #[test]
        fn every_line_is_short_and_no_header_is_added(
            name in "\\PC{0,60}",
            subject in "\\PC{0,120}",
            text in any::<String>(),
        ) {
            prop_assume!(!text.trim().is_empty());
            let mail = composed(&name, &subject, &text);
            prop_assert!(mail.is_ascii() && mail.ends_with("\r\n"));
            prop_assert!(mail.lines().all(|line| line.len() <= 998));
            prop_assert!(!mail.replace("\r\n", "").contains(['\r', '\n']));
            prop_assert!(!mail.contains("\r\n.\r\n"));
            let (head, _) = mail.split_once("\r\n\r\n").unwrap();
            let names: Vec<&str> = head
                .split("\r\n")
                .filter(|line| !line.starts_with(' '))
                .map(|line| line.split(':').next().unwrap())
                .collect();
            prop_assert_eq!(
                names,
                [
                    "Date", "From", "Reply-To", "To", "Subject", "Message-ID", "Auto-Submitted", "MIME-Version",
                    "Content-Type", "Content-Transfer-Encoding",
                ]
            );
        }
    }
}
