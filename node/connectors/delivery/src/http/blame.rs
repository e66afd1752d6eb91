//! Why a message was refused: because of the gateway, or because of its recipient, and whether only for now.
//!
//! Many providers answer 200 or 400 to everything and explain in the body. "No credit" or "wrong password" means that
//! nobody gets a message, so the gateway is at fault, whatever the status; "invalid number" concerns one person. Only
//! the wording tells them apart. Where it does not either, `health.rs` watches whether others are refused, too.

use std::time::Duration;

use serde_json::Value;

use super::exchange::Answer;
use crate::{
    attempt::{AttemptError, Blame},
    limits::REFUSED_RETRY,
    mask::Mask,
};

/// What a provider says when it is asked too often.
const BUSY: [&str; 7] = [
    "throttl",
    "throughput",
    "rate limit",
    "rate exceeded",
    "too many",
    "try again",
    "temporar",
];

/// What it says about the operator's account, credentials and sender.
const ACCOUNT: [&str; 17] = [
    "credit",
    "balance",
    "fund",
    "quota",
    "payment",
    "prepaid",
    "password",
    "credential",
    "authenti",
    "authori",
    "api key",
    "api_key",
    "apikey",
    "access key",
    "account",
    "sender",
    "originator",
];

/// What it says about a recipient.
const RECIPIENT: [&str; 8] = [
    "number",
    "recipient",
    "destination",
    "msisdn",
    "subscriber",
    "phone",
    "handset",
    "mailbox",
];

/// What it says about either.
const BARRED: [&str; 6] = ["barred", "blocked", "disabled", "suspended", "expired", "denied"];

/// The refusal that this response means.
pub(super) fn refusal(answer: &Answer, json: Option<&Value>, mask: &Mask) -> AttemptError {
    let said = said(&answer.body, json, mask);
    let says = |words: &[&str]| words.iter().any(|word| said.contains(word));
    let by_status = matches!(answer.status, 300..=399 | 401..=403 | 407 | 408 | 429 | 500..);
    let is_busy = says(&BUSY);
    let blame = if by_status || is_busy || says(&ACCOUNT) {
        Blame::Gateway
    } else if says(&RECIPIENT) {
        Blame::Message
    } else if says(&BARRED) {
        Blame::Gateway
    } else {
        Blame::Unclear
    };
    let retry_after = pause(answer).or(is_busy.then_some(REFUSED_RETRY));
    AttemptError::postponed(answer.quoted(), blame, retry_after)
}

/// After what time the server accepts the same request, going by its status and headers: 429 (RFC 6585 section 4) and
/// 503 are temporary even if it does not say when they end.
pub(super) fn pause(answer: &Answer) -> Option<Duration> {
    let is_temporary = matches!(answer.status, 429 | 503);
    answer.retry_after.or(is_temporary.then_some(REFUSED_RETRY))
}

/// The words of a response in lower case, without quotes of the message. The names of JSON fields do not count: a
/// `balance` may be in every response.
fn said(body: &str, json: Option<&Value>, mask: &Mask) -> String {
    let mut values = String::new();
    match json {
        Some(json) => add_values(json, &mut values),
        None => values.push_str(body),
    }
    mask.hidden(&values).to_lowercase()
}

fn add_values(json: &Value, values: &mut String) {
    match json {
        Value::String(text) => {
            values.push_str(text);
            values.push('\n');
        }
        Value::Array(items) => items.iter().for_each(|item| add_values(item, values)),
        Value::Object(fields) => fields.values().for_each(|value| add_values(value, values)),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::Message;

    fn refused(status: u16, body: &str, retry_after: Option<u64>) -> (Blame, Option<u64>) {
        let message = Message::sample("Your code is 492039. Never tell your \"password\".");
        let mask = Mask::new(&message, &[]);
        let answer = Answer {
            status,
            body: body.to_owned(),
            cut: None,
            retry_after: retry_after.map(Duration::from_secs),
        };
        match refusal(&answer, serde_json::from_str(body).ok().as_ref(), &mask) {
            AttemptError::Refused { blame, retry_after, .. } => (blame, retry_after.map(|pause| pause.as_secs())),
            _ => panic!("a refusal is neither broken nor uncertain"),
        }
    }

    #[test]
    fn the_words_tell_who_is_at_fault() {
        for (body, wanted) in [
            (r#"{"status":"4","error":"no credit"}"#, Blame::Gateway),
            (
                r#"{"messages":[{"status":"8","error-text":"Partner Account Barred"}]}"#,
                Blame::Gateway,
            ),
            (r#"{"error":"barred"}"#, Blame::Gateway),
            ("ERR 102: Wrong Password", Blame::Gateway),
            ("Insufficient funds", Blame::Gateway),
            (r#"{"status":"REJECTED_NOT_ENOUGH_CREDITS"}"#, Blame::Gateway),
            (r#"{"balance":"7.20","error":"invalid number"}"#, Blame::Message),
            (r#"{"error-text":"Number barred"}"#, Blame::Message),
            (
                r#"{"code":21211,"message":"Invalid 'To' Phone Number"}"#,
                Blame::Message,
            ),
            (r#"{"account":7,"error":"Yetersiz bakiye"}"#, Blame::Unclear),
            ("", Blame::Unclear),
            (
                "not sent: Your code is 492039. Never tell your \"password\".",
                Blame::Unclear,
            ),
            (
                r#"{"not sent":"Your code is 492039. Never tell your \"password\"."}"#,
                Blame::Unclear,
            ),
        ] {
            assert_eq!(refused(200, body, None), (wanted, None), "{body}");
            assert_eq!(refused(401, body, None), (Blame::Gateway, None), "{body}");
        }
    }

    #[test]
    fn a_refusal_may_be_temporary() {
        let default = Some(REFUSED_RETRY.as_secs());
        assert_eq!(refused(429, "", Some(7)), (Blame::Gateway, Some(7)));
        assert_eq!(refused(429, "", None), (Blame::Gateway, default));
        assert_eq!(refused(503, "", None), (Blame::Gateway, default));
        let throttled = r#"{"error-text":"Throughput Rate Exceeded"}"#;
        assert_eq!(refused(200, throttled, None), (Blame::Gateway, default));
        assert_eq!(refused(400, "invalid number", Some(1)), (Blame::Message, Some(1)));
    }
}
