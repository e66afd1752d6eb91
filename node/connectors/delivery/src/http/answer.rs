//! Evaluates a response: was the message accepted, certainly not accepted, or is the outcome unknown?
//!
//! A `success` status with a body that matches the rule means accepted. With a body that does not match, the gateway
//! has responded, but not with what the operator defined as success: refused. A `refused` status means refused.
//! Anything else means unknown. Why the message was refused is up to `blame.rs`.

use quorate_message::msg;
use serde_json::Value;

use super::{blame::refusal, exchange::Answer};
use crate::{
    attempt::{Accepted, AttemptError},
    limits::{ENTRIES, QUOTE_CHARS, TEMPLATE_BYTES},
    mask::Mask,
    problem::Checker,
    settings::{AnswerRule, Http, StatusRange},
};

/// The response rules of one gateway.
pub(crate) struct ResponseRules {
    success: Vec<StatusRange>,
    refused: Vec<StatusRange>,
    rule: AnswerRule,
    reference: String,
}

impl ResponseRules {
    pub(crate) fn compile(http: &Http, checker: &mut Checker) -> Self {
        for (field, ranges) in [("success.statuses", &http.success.statuses), ("refused", &http.refused)] {
            checker.entries(field, ranges.len(), ENTRIES);
            let sane =
                |range: &StatusRange| (100..=599).contains(&range.from) && (range.from..=599).contains(&range.to);
            checker.require(ranges.iter().all(sane), field, msg::has_invalid_status_range());
        }
        let success = &http.success.statuses;
        checker.require(!success.is_empty(), "success.statuses", msg::has_no_success_status());
        let overlap = |a: &StatusRange| success.iter().any(|b| a.from <= b.to && b.from <= a.to);
        let is_apart = !http.refused.iter().any(overlap);
        checker.require(is_apart, "refused", msg::overlaps_success_statuses());
        checker.line("reference", &http.reference, TEMPLATE_BYTES, true);
        checker.within("success.body", |checker| check_rule(&http.success.body, checker));
        Self {
            success: http.success.statuses.clone(),
            refused: http.refused.clone(),
            rule: http.success.body.clone(),
            reference: http.reference.clone(),
        }
    }

    pub(super) fn judge(&self, answer: &Answer, mask: &Mask) -> Result<Accepted, AttemptError> {
        let json = serde_json::from_str(&answer.body).ok();
        if contains(&self.refused, answer.status) {
            return Err(refusal(answer, json.as_ref(), mask));
        }
        if !contains(&self.success, answer.status) {
            return Err(AttemptError::Uncertain(answer.quoted()));
        }
        if fits(&self.rule, &answer.body, json.as_ref()) {
            let reference = json.as_ref().and_then(|json| at_path(json, &self.reference));
            let reference = reference.map(|reference| reference.chars().take(QUOTE_CHARS).collect());
            return Ok(Accepted::new(answer.quoted(), reference));
        }
        match &answer.cut {
            // The missing part might have contained the match.
            Some(why) => Err(AttemptError::Uncertain(msg::http_response_incomplete(
                answer.status,
                why,
            ))),
            None => Err(refusal(answer, json.as_ref(), mask)),
        }
    }
}

fn check_rule(rule: &AnswerRule, checker: &mut Checker) {
    match rule {
        AnswerRule::Any => {}
        AnswerRule::Contains(text) => {
            checker.require(!text.is_empty(), "contains", msg::matches_every_response());
            checker.bytes("contains", text, TEMPLATE_BYTES);
        }
        AnswerRule::Wildcard(pattern) => {
            checker.require(!pattern.trim().is_empty(), "wildcard", msg::is_empty());
            checker.bytes("wildcard", pattern, TEMPLATE_BYTES);
        }
        AnswerRule::Json { path, one_of } => {
            checker.line("json.path", path, TEMPLATE_BYTES, false);
            let fits = (1..=ENTRIES).contains(&one_of.len());
            checker.require(fits, "json.one_of", msg::must_have_entries(ENTRIES));
        }
    }
}

fn contains(ranges: &[StatusRange], status: u16) -> bool {
    ranges.iter().any(|range| (range.from..=range.to).contains(&status))
}

fn fits(rule: &AnswerRule, body: &str, json: Option<&Value>) -> bool {
    match rule {
        AnswerRule::Any => true,
        AnswerRule::Contains(text) => body.contains(text),
        AnswerRule::Wildcard(pattern) => matches_wildcard(pattern.trim(), body.trim()),
        AnswerRule::Json { path, one_of } => {
            let value = json.and_then(|json| at_path(json, path));
            value.is_some_and(|value| one_of.contains(&value))
        }
    }
}

/// The string, number, boolean or null at a dotted path, as text.
fn at_path(json: &Value, path: &str) -> Option<String> {
    if path.is_empty() {
        return None;
    }
    let found = path.split('.').try_fold(json, |value, step| match value {
        Value::Array(values) => values.get(step.parse::<usize>().ok()?),
        Value::Object(fields) => fields.get(step),
        _ => None,
    });
    match found? {
        Value::String(text) => Some(text.clone()),
        Value::Array(_) | Value::Object(_) => None,
        scalar => Some(scalar.to_string()),
    }
}

/// `*` matches anything, `?` one character. On a mismatch only the last star is extended, by one character, so the work
/// is bounded by pattern length times text length.
fn matches_wildcard(pattern: &str, text: &str) -> bool {
    let (pattern, text): (Vec<char>, Vec<char>) = (pattern.chars().collect(), text.chars().collect());
    let (mut at, mut in_text) = (0, 0);
    let mut star: Option<(usize, usize)> = None;
    while in_text < text.len() {
        match pattern.get(at) {
            Some('*') => {
                star = Some((at, in_text));
                at += 1;
            }
            Some(character) if *character == '?' || *character == text[in_text] => {
                at += 1;
                in_text += 1;
            }
            _ => {
                let Some((star_at, taken)) = star else { return false };
                star = Some((star_at, taken + 1));
                at = star_at + 1;
                in_text = taken + 1;
            }
        }
    }
    pattern[at..].iter().all(|character| *character == '*')
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::{attempt::Blame, message::Message};

    fn verdict(rule: AnswerRule, status: u16, body: &str, cut: Option<&str>) -> &'static str {
        let mut http = Http::new("http://localhost/");
        http.success.body = rule;
        "messages.0.id".clone_into(&mut http.reference);
        let mut checker = Checker::default();
        let rules = ResponseRules::compile(&http, &mut checker);
        assert!(!checker.has_problems());
        let cut = cut.map(str::to_owned);
        let answer = Answer {
            status,
            body: body.to_owned(),
            cut,
            retry_after: None,
        };
        match rules.judge(&answer, &Mask::new(&Message::sample("Your code"), &[])) {
            Ok(accepted) if accepted.reference.is_some() => "accepted with a reference",
            Ok(_) => "accepted",
            Err(AttemptError::Refused { retry_after, .. }) if retry_after.is_some() => "refused for now",
            Err(AttemptError::Refused {
                blame: Blame::Gateway, ..
            }) => "refused, gateway at fault",
            Err(AttemptError::Refused { .. }) => "refused",
            Err(AttemptError::Uncertain(_)) => "unknown",
            Err(AttemptError::Broken(_)) => "broken",
        }
    }

    #[test]
    fn status_and_body_decide() {
        let contains = || AnswerRule::Contains("OK".to_owned());
        let wildcard = || AnswerRule::Wildcard("?: Accepted*".to_owned());
        let json = || AnswerRule::Json {
            path: "messages.0.status".to_owned(),
            one_of: vec!["0".to_owned(), "true".to_owned()],
        };
        for (rule, status, body, wanted) in [
            (AnswerRule::Any, 200, "", "accepted"),
            (
                AnswerRule::Any,
                202,
                "{\"messages\":[{\"id\":7}]}",
                "accepted with a reference",
            ),
            (AnswerRule::Any, 302, "", "refused, gateway at fault"),
            (AnswerRule::Any, 400, "", "refused"),
            (AnswerRule::Any, 401, "", "refused, gateway at fault"),
            (AnswerRule::Any, 429, "", "refused for now"),
            (AnswerRule::Any, 500, "", "unknown"),
            (AnswerRule::Any, 502, "", "unknown"),
            (AnswerRule::Any, 503, "", "refused for now"),
            (AnswerRule::Any, 504, "", "unknown"),
            (contains(), 200, "status: OK", "accepted"),
            (contains(), 200, "ERROR 12", "refused"),
            (contains(), 500, "OK", "unknown"),
            (wildcard(), 202, "0: Accepted for delivery\n", "accepted"),
            (wildcard(), 202, "no: Accepted", "refused"),
            (json(), 200, "{\"messages\":[{\"status\":\"0\"}]}", "accepted"),
            (json(), 200, "{\"messages\":[{\"status\":0}]}", "accepted"),
            (
                json(),
                200,
                "{\"messages\":[{\"status\":true,\"id\":\"x\"}]}",
                "accepted with a reference",
            ),
            (json(), 200, "{\"messages\":[{\"status\":\"4\"}]}", "refused"),
            (json(), 200, "{\"messages\":[]}", "refused"),
            (json(), 200, "<html>login</html>", "refused"),
        ] {
            let told = format!("{rule:?} {status} {body}");
            assert_eq!(verdict(rule, status, body, None), wanted, "{told}");
        }
        assert_eq!(verdict(contains(), 200, "stat", Some("broke off")), "unknown");
        assert_eq!(verdict(contains(), 200, "OK", Some("broke off")), "accepted");
        assert_eq!(verdict(AnswerRule::Any, 200, "", Some("broke off")), "accepted");
    }

    #[test]
    fn wrong_rules_are_named() {
        let mut http = Http::new("http://localhost/");
        http.success.statuses = vec![StatusRange::new(200, 400)];
        http.refused = vec![StatusRange::new(400, 999)];
        http.success.body = AnswerRule::Contains(String::new());
        let mut checker = Checker::default();
        ResponseRules::compile(&http, &mut checker);
        let problems: Vec<String> = checker.finish().0.iter().map(ToString::to_string).collect();
        let wanted = [
            "refused has a range outside 100 to 599",
            "refused has a status that is also in success.statuses",
            "success.body.contains is empty and would match every response",
        ];
        assert_eq!(problems, wanted);
    }

    proptest! {
        #[test]
        fn wildcards_agree_with_what_they_mean(start in "[ab]{0,4}", middle in "[ab]{0,6}", end in "[ab]{0,4}") {
            let text = format!("{start}{middle}{end}");
            let pattern = format!("{start}*{end}");
            prop_assert!(matches_wildcard(&pattern, &text));
            prop_assert!(matches_wildcard(&"?".repeat(text.len()), &text));
            let (longer, other) = (format!("{text}?"), format!("{pattern}c"));
            prop_assert!(!matches_wildcard(&longer, &text) && !matches_wildcard(&other, &text));
        }

        #[test]
        fn many_stars_end_soon(text in "a{0,2000}") {
            prop_assert!(!matches_wildcard(&"*a".repeat(500).replace("a*", "a*b*"), &text));
        }

        #[test]
        fn nothing_makes_it_panic(path in "\\PC{0,20}", body in any::<String>()) {
            if let Ok(json) = serde_json::from_str(&body) {
                let _ = at_path(&json, &path);
            }
            let _ = at_path(&serde_json::json!({"a": [1, {"b": null}]}), &path);
            let _ = matches_wildcard(&path, &body);
        }
    }
}
