//! Whether admins can take over each other's accounts, although no one has decided that they may.

use quorate_api::endpoints;
use quorate_cli::api::Api;

use super::checks;
use super::finding::{Finding, warning};

pub async fn check(api: &Api) -> Option<Finding> {
    let found = match api.ask(endpoints::SHOW_POLICY, &[]).await {
        Ok(policy) if policy.has_unprotected_admins => "admins can change other admins' passwords and factors".into(),
        Ok(_) => return None,
        Err(failure) => format!("not checked: {}", failure.message),
    };
    let advice = "to prevent this: quorate policy set --protect-admins; \
                  to allow it: quorate policy set --protect-admins=false";
    Some(warning(checks::ADMINS, found, advice))
}
