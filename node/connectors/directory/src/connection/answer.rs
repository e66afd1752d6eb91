//! The result of an operation and its controls.

use ldap3::LdapResult;

use crate::{
    failure::{Diagnostic, Failure, Operation},
    ppolicy,
    wire::ber::{INTEGER, OCTET_STRING, Reader, SEQUENCE},
};

const PAGED_RESULTS: &str = "1.2.840.113556.1.4.319";

pub(crate) struct Answer {
    pub(crate) code: u32,
    /// The part of the requested name that exists.
    pub(crate) matched: String,
    pub(crate) text: String,
    pub(crate) referrals: Vec<String>,
    /// The OID and the value of each.
    pub(crate) controls: Vec<(String, Vec<u8>)>,
}

impl From<LdapResult> for Answer {
    fn from(result: LdapResult) -> Self {
        let controls = result.ctrls.into_iter().map(|control| control.1);
        Self {
            code: result.rc,
            matched: result.matched,
            text: result.text,
            referrals: result.refs,
            controls: Vec::from_iter(controls.map(|control| (control.ctype, control.val.unwrap_or_default()))),
        }
    }
}

impl Answer {
    pub(crate) fn is_success(&self) -> bool {
        self.code == 0
    }

    pub(crate) fn diagnostic(&self) -> Diagnostic {
        Diagnostic::new(self.code, &self.text)
    }

    /// The response of the password policy.
    pub(crate) fn policy(&self) -> ppolicy::Response {
        self.control(ppolicy::OID)
            .map(ppolicy::Response::read)
            .unwrap_or_default()
    }

    /// Turns an answer that is not about the request itself into a failure.
    pub(crate) fn refusal(self, operation: Operation) -> Failure {
        let answer = self.diagnostic();
        match self.code {
            10 => Failure::Referred(self.referrals),
            // timeLimitExceeded, busy, unavailable (RFC 4511, appendix A): another controller may have time.
            3 | 51 | 52 => Failure::Busy { answer },
            _ => Failure::Refused { operation, answer },
        }
    }

    fn control(&self, oid: &str) -> Option<&[u8]> {
        let control = self.controls.iter().find(|(found, _)| found == oid);
        control.map(|(_, value)| &value[..])
    }
}

/// The cookie for the next page (RFC 2696 §2). The screen does not look into the values of controls, and ldap3's
/// parser of this one panics if it is malformed.
pub(super) fn cookie(answer: &Answer) -> Option<Vec<u8>> {
    let mut value = Reader::new(answer.control(PAGED_RESULTS)?);
    let mut parts = value.expect(SEQUENCE, "").ok()?.elements();
    parts.expect(INTEGER, "").ok()?;
    Some(parts.expect(OCTET_STRING, "").ok()?.content().to_vec())
}
