//! URLs with placeholders in path and query. Scheme, host and port are fixed by the operator: a placeholder there could
//! send a code, and the password with it, to a host chosen by someone else.

use std::borrow::Cow;

use hyper::Uri;
use quorate_address::url::{UrlError, UrlParts};
use quorate_message::{Message, msg};
use zeroize::Zeroizing;

use crate::{escape, template::Template};

/// A URL whose path and query are templates.
pub(crate) struct Url {
    pub(crate) secure: bool,
    /// IPv6 addresses without brackets.
    pub(crate) host: String,
    pub(crate) port: u16,
    /// Host and port as written in the URL.
    authority: String,
    path: Template,
    query: Option<Template>,
}

/// Placeholders allowed in a path: values chosen by the operator or this crate, never by a user.
const IN_PATH: [&str; 3] = ["to", "to_digits", "reference"];

impl Url {
    /// Parses `text`; only placeholders that are `known` are allowed.
    ///
    /// # Errors
    ///
    /// What is wrong, as the rest of a sentence that starts with the field.
    pub(crate) fn parse(text: &str, known: impl Fn(&str) -> bool) -> Result<Self, Message> {
        let parts = UrlParts::parse(text).map_err(problem)?;
        let secure = is_secure(parts.scheme)?;
        if !parts.is_connectable() {
            return Err(problem(UrlError::Authority(parts.authority)));
        }
        let (path, query) = parts.path_and_query();
        let in_path = |name: &str| {
            known(name) && (IN_PATH.contains(&name) || name.starts_with("parameter.") || name.starts_with("secret."))
        };
        let path = if path.is_empty() { "/" } else { path };
        let path = Template::parse(path, in_path).map_err(msg::is_invalid_because)?;
        let query = query.map(|query| Template::parse(query, known)).transpose();
        let url = Self {
            secure,
            host: parts.host.to_ascii_lowercase(),
            port: parts.port.unwrap_or(if secure { 443 } else { 80 }),
            authority: parts.authority.to_owned(),
            path,
            query: query.map_err(msg::is_invalid_because)?,
        };
        let sample = url.absolute(|_| Some(Cow::from("x")));
        match sample.parse::<Uri>() {
            Ok(_) if sample.contains('#') => Err(msg::has_fragment()),
            Ok(_) => Ok(url),
            Err(error) => Err(msg::is_not_a_url(&error)),
        }
    }

    pub(crate) fn parse_plain(text: &str) -> Result<Self, Message> {
        Self::parse(text, |_| false)
    }

    /// Host, and the port if the URL has one, for the Host header.
    pub(crate) fn authority(&self) -> &str {
        &self.authority
    }

    /// Path and query.
    pub(crate) fn relative<'a>(&self, value: impl Fn(&str) -> Option<Cow<'a, str>>) -> Zeroizing<String> {
        let mut relative = self.path.render(&value, escape::url);
        if let Some(query) = &self.query {
            relative.push('?');
            relative.push_str(&query.render(&value, escape::url));
        }
        relative
    }

    /// The full URL, as a proxy expects it.
    pub(crate) fn absolute<'a>(&self, value: impl Fn(&str) -> Option<Cow<'a, str>>) -> Zeroizing<String> {
        let scheme = if self.secure { "https" } else { "http" };
        Zeroizing::new(format!("{scheme}://{}{}", self.authority, *self.relative(value)))
    }
}

fn is_secure(scheme: &str) -> Result<bool, Message> {
    match scheme.to_ascii_lowercase().as_str() {
        "https" => Ok(true),
        "http" => Ok(false),
        _ => Err(msg::has_no_http_scheme()),
    }
}

fn problem(error: UrlError<'_>) -> Message {
    match error {
        UrlError::NoScheme => msg::has_no_http_scheme(),
        UrlError::Authority(text) if text.contains(['{', '}', '%', '<']) => msg::has_placeholder_in_host(),
        UrlError::Authority(text) if text.contains('@') => msg::has_credentials(),
        UrlError::Authority(_) => msg::has_no_host(),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn known(name: &str) -> bool {
        ["user", "to_digits", "text", "parameter.sid"].contains(&name)
    }

    #[test]
    fn only_path_and_query_have_placeholders() {
        let url = Url::parse(
            "https://API.example:8443/v1/{parameter.sid}/x?to={to_digits}&text={text}",
            known,
        )
        .unwrap();
        assert_eq!((url.host.as_str(), url.port, url.secure), ("api.example", 8443, true));
        let value = |name: &str| Some(Cow::from(format!("<{name}>")));
        assert_eq!(
            url.relative(value).as_str(),
            "/v1/%3Cparameter.sid%3E/x?to=%3Cto_digits%3E&text=%3Ctext%3E"
        );
        for (text, wanted) in [
            ("ftp://a/", "must start with https:// or http://"),
            ("//a/", "must start with https:// or http://"),
            (
                "https://{user}.example/",
                "has a placeholder in the host; placeholders are allowed only in the path and the query",
            ),
            (
                "https://u:p@a/",
                "contains a user name or password; set them under authentication instead",
            ),
            ("https:///x", "has no host, or has an invalid port"),
            ("https://a:b/", "has no host, or has an invalid port"),
            ("https://a:0/", "has no host, or has an invalid port"),
            (
                "https://a/{user}",
                "is invalid: line 1, column 2: unknown placeholder {user}",
            ),
            (
                "https://a/?x={pin}",
                "is invalid: line 1, column 3: unknown placeholder {pin}",
            ),
            ("https://a/ b", "is not a URL: invalid uri character"),
            ("https://a/\r\nHost: b", "is not a URL: invalid uri character"),
        ] {
            assert_eq!(Url::parse(text, known).err().as_deref(), Some(wanted), "{text}");
        }
        assert!(Url::parse("https://a/#x", known).is_err());
        let bare = Url::parse("http://[::1]:81?a={user}", known).unwrap();
        assert_eq!((bare.host.as_str(), bare.port), ("::1", 81));
        assert_eq!(
            bare.absolute(|_| Some(Cow::from("b&c"))).as_str(),
            "http://[::1]:81/?a=b%26c"
        );
    }

    proptest! {
        #[test]
        fn nothing_makes_it_panic(text in "\\PC*", rest in "[a-z:/?#{}@%.0-9\\[\\]]{0,30}") {
            let _ = Url::parse(&text, known);
            let _ = Url::parse(&format!("https://{rest}"), known);
        }

        #[test]
        fn a_value_stays_in_its_parameter(value in any::<String>()) {
            let url = Url::parse("https://a.example/p?user={user}&last=1", known).unwrap();
            let uri: Uri = url.absolute(|_| Some(Cow::from(value.as_str()))).parse().unwrap();
            prop_assert_eq!((uri.host(), uri.path()), (Some("a.example"), "/p"));
            let pairs: Vec<_> = form_urlencoded::parse(uri.query().unwrap().as_bytes()).into_owned().collect();
            prop_assert_eq!(pairs, [("user".to_owned(), value), ("last".to_owned(), "1".to_owned())]);
        }
    }
}
