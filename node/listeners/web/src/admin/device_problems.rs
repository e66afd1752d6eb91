//! Mistakes in the settings of a client's device, as shown by the reasons for its failed logins.

use quorate_api::DeviceProblem;
use quorate_app::{Dimension, LoginQuery, count_logins};
use quorate_core::{ClientId, Reason};

use super::statistics::{HOUR_MS, read};
use crate::site::Site;

/// The last day: a device that was corrected is soon forgotten.
const HOURS: u64 = 24;

/// The problems of the last day. None while this node's statistics cannot be read: they are rebuilt automatically.
pub(super) async fn of(site: &Site, client: ClientId) -> Vec<DeviceProblem> {
    let end = site.clock.now_ms().div_ceil(HOUR_MS);
    let question = LoginQuery {
        hours: end.saturating_sub(HOURS)..end,
        client: Some(client),
        by: vec![Dimension::Reason],
    };
    let counted = read(&site.statistics, move |statistics| count_logins(statistics, &question)).await;
    let counted = counted.unwrap_or_default().into_iter();
    counted
        .filter_map(|(group, logins)| problem(group.reason?, logins))
        .collect()
}

fn problem(label: &str, logins: u64) -> Option<DeviceProblem> {
    let reason = label.parse::<Reason>().ok()?;
    Some(DeviceProblem {
        reason: label.to_owned(),
        text: reason.to_string(),
        advice: reason.advice()?.to_owned(),
        logins,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_can_be_set_on_the_device_is_a_problem() {
        let found = problem("ms_chap_used", 12).unwrap();
        assert_eq!(
            (&*found.text, &*found.advice, found.logins),
            (
                "the device used MS-CHAP",
                "set its authentication method to PAP, or allow its method for the client",
                12
            )
        );
        assert_eq!(problem("wrong_code", 3), None);
        assert_eq!(problem("rejects_summarized", 900), None);
    }
}
