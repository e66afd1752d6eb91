//! Whether the certificates and revocation lists for EAP and RadSec are valid, and will stay so.

use quorate_api::{ConfiguredObject, TlsProfile};
use quorate_cli::{api::Api, output::now_ms};

use super::checks;
use super::finding::{Finding, bad, good, warning};

pub async fn check(api: &Api) -> Vec<Finding> {
    match api.list(TlsProfile::LIST, &[], usize::MAX).await {
        Ok((profiles, _)) => profiles.iter().filter(|it| it.enabled).map(finding).collect(),
        Err(failure) => vec![warning(
            checks::TLS_PROFILE,
            format!("not checked: {}", failure.message),
            "quorate tls-profile list",
        )],
    }
}

fn finding(profile: &TlsProfile) -> Finding {
    let name = &profile.name;
    if profile.warnings.is_empty() {
        return good(checks::TLS_PROFILE, format!("{name}: nothing expires soon"));
    }
    let problems = Vec::from_iter(profile.warnings.iter().map(|it| it.text.as_str()));
    let found = format!("{name}: {}", problems.join("; "));
    let advice = "change the files or URLs: quorate tls-profile set --help";
    let first_ms = profile
        .crls
        .iter()
        .filter(|it| !it.delta)
        .map(|it| it.expires_ms)
        .fold(profile.expires_ms, u64::min);
    match first_ms <= now_ms() {
        true => bad(checks::TLS_PROFILE, found, advice),
        false => warning(checks::TLS_PROFILE, found, advice),
    }
}
