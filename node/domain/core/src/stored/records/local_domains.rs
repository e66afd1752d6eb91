use std::sync::Arc;

use minicbor::{
    Decode, Decoder, Encode, Encoder, decode,
    encode::{self, Write},
};
use quorate_message::msg;

use crate::{
    limits, names,
    stored::{configured::DirectorySettings, records::UserName, state::State, violation::Violations},
    values::outcome::Field,
};

/// Names of the domain of local users (`CORP`, `corp.example`), canonical and sorted. A user name in one of these
/// domains means the same as without a domain. No stored user name contains one of them.
///
/// Shared, because every login is judged by a policy of its own.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LocalDomains(Arc<[Box<str>]>);

impl LocalDomains {
    /// The names, in order.
    pub fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|name| &**name)
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether this domain is one of them.
    pub fn contains(&self, domain: &str) -> bool {
        self.iter().any(|name| name == domain)
    }

    /// Whether a directory has one of them.
    pub(crate) fn are_shared(&self, directory: &DirectorySettings) -> bool {
        self.iter().any(|name| directory.is_called(name))
    }

    /// Each domain has one meaning, and the users in it can be found.
    pub(super) fn check(&self, state: &State, found: &mut Violations) {
        let place = || Field::Aliases.named("local_domain.aliases");
        found.count(place(), self.0.len(), limits::DOMAIN_ALIASES);
        let is_domain = |domain: &str| !domain.is_empty() && names::is_canonical(&UserName::new(domain, "x"));
        if !self.0.is_sorted_by(|former, next| former < next) || !self.iter().all(is_domain) {
            let hint = msg::use_domain_as_typed();
            found.add(place(), msg::has_invalid_or_duplicate_domain(), hint);
        }
        if state.directories().any(|directory| self.are_shared(directory)) {
            let hint = msg::remove_domain_from_directory();
            found.add(place(), msg::has_directory_domain(), hint);
        }
        if self.iter().any(|domain| state.users_of_domain(domain).next().is_some()) {
            found.add(place(), msg::has_domain_of_users(), msg::rename_users_first());
        }
    }
}

impl From<Box<[Box<str>]>> for LocalDomains {
    fn from(names: Box<[Box<str>]>) -> Self {
        LocalDomains(names.into())
    }
}

/// Nothing is written if there are none, as in the first release.
impl<C> Encode<C> for LocalDomains {
    fn encode<W: Write>(&self, encoder: &mut Encoder<W>, _: &mut C) -> Result<(), encode::Error<W::Error>> {
        encoder.array(self.0.len() as u64)?;
        self.iter().try_for_each(|name| encoder.str(name)?.ok())
    }

    fn is_nil(&self) -> bool {
        self.is_empty()
    }
}

impl<'b, C> Decode<'b, C> for LocalDomains {
    fn decode(decoder: &mut Decoder<'b>, context: &mut C) -> Result<Self, decode::Error> {
        decoder
            .decode_with::<C, Box<[Box<str>]>>(context)
            .map(LocalDomains::from)
    }

    fn nil() -> Option<Self> {
        Some(LocalDomains::default())
    }
}
