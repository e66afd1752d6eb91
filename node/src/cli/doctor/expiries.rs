//! What expires: everything that this node uses, and what is due at the others.

use quorate_api::Expiry;
use quorate_app::expiry::ExpiryKind;
use quorate_cli::status::{View, describe_expiry, expiries};

use super::checks;
use super::finding::{Finding, bad, good, warning};

pub fn check(view: &View, now_ms: u64) -> Vec<Finding> {
    let findings = expiries(view).into_iter().filter_map(|expiry| {
        let found = describe_expiry(view, expiry, now_ms);
        finding(expiry, found, view.status.node, now_ms)
    });
    findings.collect()
}

fn finding(expiry: &Expiry, found: String, own: u64, now_ms: u64) -> Option<Finding> {
    let is_used_here = expiry.node.is_none_or(|node| node == own);
    // Whether its expiry is a failure, and what to do.
    let (is_vital, remedy) = match expiry.item.split(':').next()?.parse() {
        Ok(ExpiryKind::Node) => (true, "check the clock, then see: quorate certificate --help"),
        Ok(ExpiryKind::Authority) => (true, "quorate authority rotate"),
        Ok(ExpiryKind::Https) => (true, "renew https.certificate; with ACME, see the node's log"),
        Ok(ExpiryKind::Portal) => (true, "see the node's log for why ACME fails"),
        Ok(ExpiryKind::Directory) => (
            true,
            "quorate directory set NAME --client-certificate FILE --client-key FILE",
        ),
        // Another server may stand in, and a pinned certificate stays accepted.
        Ok(ExpiryKind::DirectoryServer) => (false, "renew the certificate on that server"),
        Ok(ExpiryKind::SyslogServer) if expiry.node.is_some() => (false, "renew the file in syslog.certificate"),
        Ok(ExpiryKind::SyslogServer) => (true, "replace its client certificate: quorate syslog-server --help"),
        // Many service providers ignore the expiry, so logins may well work.
        Ok(ExpiryKind::SamlKey) => (false, "give its clients a new key: quorate signing-key --help"),
        Ok(ExpiryKind::FidoMetadata) => (false, "quorate attestation-source set NAME --metadata FILE"),
        // The check of TLS profiles says more about these.
        Ok(ExpiryKind::TlsProfile | ExpiryKind::RevocationList) => return None,
        Err(_) => (false, "renew it"),
    };
    if expiry.expires_ms <= now_ms && is_vital && is_used_here {
        Some(bad(checks::CERTIFICATE, found, remedy))
    } else if expiry.due_ms <= now_ms {
        Some(warning(checks::CERTIFICATE, found, remedy))
    } else {
        is_used_here.then(|| good(checks::CERTIFICATE, found))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_this_node_cannot_do_without_is_a_failure() {
        let over_time = |item: &str, node| {
            let expiry = Expiry {
                item: item.to_owned(),
                node,
                due_ms: 10,
                expires_ms: 20,
            };
            [5, 15, 25].map(|now_ms| finding(&expiry, String::new(), 1, now_ms).map(|it| (it.ok, it.warning)))
        };
        let [ok, warns, fails] = [(true, false), (true, true), (false, false)].map(Some);
        assert_eq!(over_time("node", Some(1)), [ok, warns, fails]);
        assert_eq!(over_time("node", Some(2)), [None, warns, warns]);
        assert_eq!(over_time("fido_metadata:fido", None), [ok, warns, warns]);
    }
}
