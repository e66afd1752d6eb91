//! The formats that the cluster's settings and the configuration file have in common.

use quorate_address::url::{self, UrlParts};

/// Splits `s3://BUCKET/FOLDER`. The folder is empty, or ends with a slash.
#[must_use]
pub fn s3_folder(url: &str) -> Option<(String, String)> {
    let url = UrlParts::parse(url).ok().filter(|url| url.scheme == "s3")?;
    let prefix = match url.rest.trim_end_matches('/') {
        "" => String::new(),
        path => format!("{}/", path.strip_prefix('/')?),
    };
    let is_valid = is_s3_word(url.authority) && prefix.split_terminator('/').all(is_s3_word);
    is_valid.then(|| (url.authority.to_owned(), prefix))
}

/// Whether the text reads the same in a URL and in XML.
#[must_use]
pub fn is_s3_word(text: &str) -> bool {
    !text.trim_matches('.').is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}

/// Returns whether an S3 server uses TLS, its host and its port.
#[must_use]
pub fn s3_endpoint(typed: &str) -> Option<(bool, String, u16)> {
    let typed = url::web(typed);
    let url = UrlParts::parse(&typed).ok().filter(UrlParts::is_bare_server)?;
    let (is_tls, usual_port) = match url.scheme {
        "https" => (true, 443),
        "http" => (false, 80),
        _ => return None,
    };
    Some((is_tls, url.host.to_ascii_lowercase(), url.port.unwrap_or(usual_port)))
}

/// Normalises `HOST` or `*.DOMAIN`, with an optional port.
#[must_use]
pub fn push_service(text: &str) -> Option<String> {
    let url = format!("https://{}", text.strip_prefix("*.").unwrap_or(text));
    let is_valid = UrlParts::parse(&url).is_ok_and(|url| url.is_bare_server() && url.rest.is_empty());
    is_valid.then(|| text.strip_suffix(":443").unwrap_or(text).to_ascii_lowercase())
}
