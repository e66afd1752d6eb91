//! When a delta list may be stored or dropped, and when one is missing.
//!
//! A missing or expired delta list is reported, but rejects no one as long as its complete list is valid.

use quorate_core::{CrlHeader, Level, LevelRule};
use quorate_message::{Message, msg};
use quorate_tls_profile::RevocationList;

/// Keeps from the log what nodes of earlier releases would not apply.
pub(crate) fn fit_to_level(lists: &mut [RevocationList], level: Level) -> Result<(), Message> {
    if level.has(LevelRule::DeltaLists) {
        return Ok(());
    }
    for list in lists {
        if list.header.is_delta() {
            return Err(msg::with_hint(
                msg::has_delta_list_before_upgrade(),
                msg::finalize_upgrade_first(),
            ));
        }
        list.header.announces_deltas = false;
        list.delta_urls.clear();
    }
    Ok(())
}

/// Checks that a profile's lists can change in this way without forgetting the revocations of a delta list.
pub(crate) fn check_change(before: &[CrlHeader], after: &[CrlHeader]) -> Result<(), Message> {
    for added in after.iter().filter(|it| it.is_delta() && !before.contains(it)) {
        if !after.iter().any(|list| added.continues(list)) {
            return Err(msg::has_delta_list_without_base(&added.issuer));
        }
    }
    for removed in before.iter().filter(|it| it.is_delta() && !after.contains(it)) {
        let is_needed = removed.revoked > 0 && after.iter().any(|list| list.has_same_scope(removed));
        if is_needed
            && !after
                .iter()
                .any(|list| list.replaces(removed) || list.includes(removed))
        {
            return Err(msg::lacks_stored_delta_list(&removed.issuer));
        }
    }
    Ok(())
}

/// Whether this complete list should have a current delta list among the others, and has none.
pub(super) fn is_missing(complete: &CrlHeader, lists: &[CrlHeader], now_s: u64) -> bool {
    let mut deltas = lists.iter().filter(|it| it.continues(complete));
    let is_expected = complete.announces_deltas || deltas.clone().any(|it| !complete.includes(it));
    is_expected && deltas.all(|it| it.expires_s <= now_s)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(number: u8, base: Option<u8>) -> CrlHeader {
        CrlHeader {
            number: [number; 20],
            base: base.map(|it| [it; 20]),
            announces_deltas: base.is_none(),
            revoked: 1,
            expires_s: 10,
            ..CrlHeader::default()
        }
    }

    #[test]
    fn no_change_forgets_a_delta_list() {
        let before = [list(1, None), list(3, Some(1))];
        for (after, code) in [
            (vec![list(1, None)], Some("lacks_stored_delta_list")),
            (vec![list(1, None), list(2, Some(1))], Some("lacks_stored_delta_list")),
            (
                vec![list(1, None), list(5, Some(4))],
                Some("has_delta_list_without_base"),
            ),
            (vec![list(1, None), list(4, Some(1))], None),
            (vec![list(4, None)], None),
            (vec![], None),
        ] {
            let problem = check_change(&before, &after).err();
            assert_eq!(problem.as_ref().and_then(Message::code), code, "{after:?}");
        }
    }

    #[test]
    fn an_expired_delta_list_counts_as_missing() {
        let lists = [list(1, None), list(2, Some(1))];
        assert_eq!([9, 10].map(|now_s| is_missing(&lists[0], &lists, now_s)), [false, true]);
    }

    #[test]
    fn level_4_stores_nothing_about_delta_lists() {
        let mut lists = [list(1, None), list(2, Some(1))].map(|header| RevocationList {
            header,
            blocks: Vec::new(),
            delta_urls: vec!["http://pki.test/a+.crl".to_owned()],
        });
        assert_eq!(fit_to_level(&mut lists[..1], Level::FOURTH), Ok(()));
        assert!(!lists[0].header.announces_deltas && lists[0].delta_urls.is_empty());
        assert!(fit_to_level(&mut lists, Level::FOURTH).is_err());
    }
}
