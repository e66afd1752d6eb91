//! OpenVPN's `static-challenge`: the user fills in two fields, which arrive as `SCRV1:<password>:<code>`, both in Base64.

use data_encoding::BASE64;
use smallvec::SmallVec;
use zeroize::Zeroizing;

use crate::{
    login::{
        Credential,
        attempt::Attempt,
        reading::{Part, Reading, Readings, readings},
    },
    plan::Waiver,
    stored::{configured::Factor, records::ClientKind},
};

const PREFIX: &[u8] = b"SCRV1:";

/// The two fields.
pub(super) struct Fields {
    password: Zeroizing<Vec<u8>>,
    code: Zeroizing<Vec<u8>>,
}

impl Fields {
    /// None unless this is the first packet of such a login.
    pub(super) fn of(attempt: &Attempt) -> Option<Self> {
        let (password, code) = str::from_utf8(attempt.typed().strip_prefix(PREFIX)?)
            .ok()?
            .split_once(':')?;
        if attempt.conversation.is_some() || !matches!(attempt.plan.kind(), ClientKind::Radius | ClientKind::Ldap) {
            return None;
        }
        // An upstream that checks all factors may read this format itself.
        if attempt.plan.waives(Waiver::Upstream) {
            return None;
        }
        let decode = |text: &str| BASE64.decode(text.as_bytes()).ok().map(Zeroizing::new);
        Some(Self {
            password: decode(password)?,
            code: decode(code)?,
        })
    }

    /// Whether neither field has anything for these factors.
    pub(super) fn is_empty_for(&self, due: &[Factor]) -> bool {
        self.code.is_empty() && due.first() != Some(&Factor::Password)
    }

    /// Appends the fields to the input, and says which part is which. An empty code leaves its factor due. Also returns
    /// how many readings were left out.
    pub(super) fn read(self, attempt: &mut Attempt, due: &[Factor]) -> (Readings, usize) {
        // A password can look like this too.
        let mut all = match due.first() == Some(&Factor::Password) {
            true => readings(attempt, due),
            false => Readings::new(),
        };
        // A directory or an upstream would count that try as a second guess.
        let is_checked_elsewhere = attempt.directory.is_some() || attempt.plan.upstream().is_some();
        let left_out = if is_checked_elsewhere {
            std::mem::take(&mut all).len()
        } else {
            0
        };
        let field = Zeroizing::new([attempt.typed(), &self.password, &self.code].concat());
        let code = field.len() - self.code.len()..field.len();
        let password = code.start - self.password.len()..code.start;
        let part = |factor: &Factor, range| Part { factor: *factor, range };
        let reading: Reading = match due {
            [] => return (all, left_out),
            [first @ Factor::Password, next, ..] if !code.is_empty() => {
                SmallVec::from([part(first, password), part(next, code)])
            }
            [first @ Factor::Password, ..] => SmallVec::from([part(first, password)]),
            [first, ..] => SmallVec::from([part(first, code)]),
        };
        all.insert(0, reading);
        attempt.request.credential = Credential::Typed(field);
        (all, left_out)
    }
}
