//! Whether a single factor is enough to log in anywhere. This is only a warning, because it may be intended.

use quorate_api::{WaysIn, WaysInQuery, endpoints};
use quorate_cli::api::Api;
use quorate_message::counted;

use super::checks;
use super::finding::{Finding, good, warning};

const ADVICE: &str = "for details and possible fixes: quorate policy weakest";

pub async fn check(api: &Api) -> Finding {
    let query = WaysInQuery {
        limit: Some(1),
        ..WaysInQuery::default()
    };
    match api.ask_with(endpoints::LIST_WEAKEST_WAYS, &[], &query).await {
        Ok(found) => finding(&found),
        Err(failure) => warning(checks::WAYS_IN, format!("not checked: {}", failure.message), ADVICE),
    }
}

fn finding(found: &WaysIn) -> Finding {
    match (found.ways.iter().find(|way| way.single_factor), found.unexamined_users) {
        (Some(way), users) => {
            let first = found
                .causes
                .first()
                .map_or(way.chain.clone(), quorate_cli::weakest::summary);
            let text = format!("a single factor is enough for {first}");
            let rest = (users > 0).then(|| format!("; the search skipped {}", counted(users, "user")));
            warning(checks::WAYS_IN, format!("{text}{}", rest.unwrap_or_default()), ADVICE)
        }
        (None, 0) => good(checks::WAYS_IN, "no single factor is enough to log in"),
        (None, users) => warning(
            checks::WAYS_IN,
            format!("the search skipped {}", counted(users, "user")),
            ADVICE,
        ),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_single_factor_or_an_incomplete_search_is_a_warning_and_no_failure() {
        let way = json!({
            "client": "vpn", "client_id": "c-1", "role": "user", "things": ["password"], "single_factor": true,
            "users": 1, "chain": "password → vpn", "steps": [],
        });
        for (ways, unexamined_users, warns) in [(vec![way], 0, true), (vec![], 5, true), (vec![], 0, false)] {
            let found = json!({"ways": ways, "total": 1, "single_factor": 1, "unexamined_users": unexamined_users});
            let finding = finding(&serde_json::from_value(found).unwrap());
            assert_eq!((finding.ok, finding.warning), (true, warns));
        }
    }
}
