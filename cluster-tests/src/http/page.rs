//! What a response means to a user of the portal: its text, its forms, and where it leads.

use std::{collections::BTreeMap, fmt};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::{Response, decode};

/// Marks the form that asks for a password or a code.
pub(super) const QUESTION: &str = r#"name="typed""#;

impl Response {
    /// Checks for an error response of OAuth 2.0.
    pub fn fails(&self, status: u16, error: &str) -> Result<()> {
        ensure!(self.json(status)?["error"] == error, "expected {error}: {self}");
        Ok(())
    }

    /// Whether the page asks for a password or a code.
    pub fn is_question(&self) -> bool {
        self.body.contains(QUESTION)
    }

    /// The parameters that the browser would take to this URL, by a redirect or in a form.
    pub fn sent_to(&self, url: &str) -> Result<Value> {
        if let Some(location) = self.location() {
            let (to, query) = location.split_once(['?', '#']).unwrap_or((location, ""));
            ensure!(to == url);
            return Ok(decode(query));
        }
        let (to, fields) = self.form(r#"action="https:"#)?;
        ensure!(to == url);
        Ok(Value::from_iter(fields))
    }

    /// Checks that a page has this status, and leads to no other site.
    pub fn stays(&self, status: u16) -> Result<()> {
        let leaves = self.location().is_some() || self.main().contains(r#"="https:"#);
        ensure!(
            self.status == status && !leaves,
            "expected a page with {status}: {self}"
        );
        Ok(())
    }

    /// Where a redirect or a `refresh` header leads.
    pub fn location(&self) -> Option<&str> {
        self.header("location")
            .or_else(|| self.header("refresh")?.strip_prefix("0; url="))
    }

    /// The action and the hidden fields of the first form that contains `mark`.
    pub fn form(&self, mark: &str) -> Result<(String, BTreeMap<String, String>)> {
        let mut forms = self
            .body
            .split("<form")
            .skip(1)
            .filter_map(|rest| rest.split("</form>").next());
        let form = forms
            .find(|form| form.contains(mark))
            .with_context(|| format!("no form with {mark}: {self}"))?;
        let inputs = form.split(r#"<input type="hidden""#).skip(1);
        let hidden = inputs.map(|input| (attribute(input, "name"), attribute(input, "value")));
        Ok((attribute(form, "action"), hidden.collect()))
    }

    pub fn main(&self) -> &str {
        between(&self.body, "<main", "</main>").unwrap_or(&self.body)
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let texts = self.main().split('<').filter_map(|part| part.rsplit('>').next());
        let words = Vec::from_iter(texts.flat_map(str::split_whitespace)).join(" ");
        write!(f, "{} {} {words}", self.status, self.location().unwrap_or_default())
    }
}

/// The unescaped value of an attribute in a tag. Empty if it is missing.
pub fn attribute(tag: &str, name: &str) -> String {
    let escaped = between(tag, &format!(r#" {name}=""#), "\"")
        .unwrap_or_default()
        .to_owned();
    let unescape = |text: String, c: char| text.replace(&format!("&#{};", u32::from(c)), &c.to_string());
    "\"'<>&".chars().fold(escaped, unescape)
}

pub fn between<'a>(text: &'a str, before: &str, after: &str) -> Option<&'a str> {
    text.split_once(before)?.1.split(after).next()
}
