//! The attributes of users, and the rules that say which of them a client receives.

use std::{collections::BTreeSet, fmt};

use minicbor::{Decode, Encode};
use quorate_message::msg;

use super::at;
use crate::{
    limits, names,
    stored::{
        records::{Group, User, groups_of, is_in_any},
        violation::{Place, Violations},
    },
    values::glob::is_like,
};

/// Claims whose meaning the protocol defines, and which a rule therefore cannot set.
const RESERVED_CLAIMS: [&str; 17] = [
    "acr",
    "amr",
    "at_hash",
    "aud",
    "auth_time",
    "azp",
    "c_hash",
    "email_verified",
    "events",
    "exp",
    "iat",
    "iss",
    "jti",
    "nbf",
    "nonce",
    "sid",
    "sub",
];

/// Names with values, such as `given_name`, sorted. A name with several values occurs several times.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct UserAttributes(#[n(0)] Box<[(Box<str>, Box<str>)]>);

/// Adds values to one claim or SAML attribute. Several rules can have the same name.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AttributeRule {
    #[n(0)]
    pub name: Box<str>,
    #[n(1)]
    pub source: AttributeSource,
    /// Limits the rule to the members of this group.
    #[n(2)]
    pub if_group: Option<Group>,
    /// For OpenID Connect. It applies to all rules with this name.
    #[n(3)]
    pub claim_type: Option<ClaimType>,
    /// For SAML. It applies to all rules with this name.
    #[n(4)]
    pub name_format: Option<NameFormat>,
    /// Whether a user who has no value for this name is rejected.
    #[cbor(n(5), skip_if = "crate::values::codec::is_false")]
    pub is_required: bool,
}

/// The JSON type of a claim.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ClaimType {
    /// The first value.
    #[n(0)]
    Text,
    /// All values, even if there are none.
    #[n(1)]
    List,
    /// The first value, parsed as JSON.
    #[n(2)]
    Json,
}

/// The `NameFormat` of a SAML attribute (SAML Core, section 8.2).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum NameFormat {
    #[n(0)]
    Basic,
    #[n(1)]
    Uri,
    #[n(2)]
    Unspecified,
}

impl NameFormat {
    pub fn uri(self) -> &'static str {
        match self {
            Self::Basic => "urn:oasis:names:tc:SAML:2.0:attrname-format:basic",
            Self::Uri => "urn:oasis:names:tc:SAML:2.0:attrname-format:uri",
            Self::Unspecified => "urn:oasis:names:tc:SAML:2.0:attrname-format:unspecified",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum AttributeSource {
    /// A built-in field or an attribute of the user.
    #[n(0)]
    Field(#[n(0)] Box<str>),
    #[n(1)]
    Constant(#[n(0)] Box<str>),
    /// The user's groups that match this pattern.
    #[n(2)]
    Groups(#[n(0)] Box<str>),
}

impl UserAttributes {
    /// None instead of an empty list.
    pub fn new(pairs: impl IntoIterator<Item = (impl Into<Box<str>>, impl Into<Box<str>>)>) -> Option<Self> {
        let sorted = BTreeSet::from_iter(pairs.into_iter().map(|(name, value)| (name.into(), value.into())));
        (!sorted.is_empty()).then(|| Self(sorted.into_iter().collect()))
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (&**name, &**value))
    }

    pub fn is_name(name: &str) -> bool {
        let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_');
        (1..=limits::USER_ATTRIBUTE_NAME_BYTES).contains(&name.len()) && name.bytes().all(is_allowed)
    }

    pub fn check(&self) -> Violations {
        let mut found = Violations::default();
        found.count(at("attributes"), self.0.len(), limits::USER_ATTRIBUTES);
        for (name, value) in self.iter().take(limits::USER_ATTRIBUTES) {
            found.field_name(at("attributes"), name);
            found.text(at("attributes"), value);
        }
        found
    }
}

impl fmt::Display for UserAttributes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Vec::from_iter(self.iter().map(|(name, value)| format!("{name}={value}"))).join(", "))
    }
}

impl User {
    /// The values of an attribute: those that were set locally, or else the directory's.
    pub fn attribute(&self, name: &str) -> Vec<&str> {
        let sources = [
            self.local.as_ref().map(|it| &it.attributes),
            self.origin.as_ref().map(|it| &it.attributes),
        ];
        let mut found = sources
            .into_iter()
            .flatten()
            .flatten()
            .map(|all| Vec::from_iter(all.iter().filter(|it| it.0 == name).map(|it| it.1)));
        found.find(|values| !values.is_empty()).unwrap_or_default()
    }

    /// The first value of an attribute that an administrator has set.
    pub fn local_attribute(&self, name: &str) -> Option<&str> {
        let mut all = self.local.as_ref()?.attributes.as_ref()?.iter();
        all.find(|it| it.0 == name).map(|it| it.1)
    }
}

impl AttributeRule {
    /// A rule for all users, without options.
    pub fn new(name: &str, source: AttributeSource) -> Self {
        Self {
            name: name.into(),
            source,
            if_group: None,
            claim_type: None,
            name_format: None,
            is_required: false,
        }
    }

    pub(super) fn has_options(&self) -> bool {
        self.claim_type.is_some() || self.name_format.is_some() || self.is_required
    }

    /// The values for a user. `field` looks up one of that user's fields.
    pub fn values(&self, user: &User, field: impl Fn(&str) -> Vec<String>) -> Vec<String> {
        match &self.source {
            _ if self.if_group.is_some() && !is_in_any(user, self.if_group.as_slice()) => Vec::new(),
            AttributeSource::Field(name) => field(name),
            AttributeSource::Constant(value) => vec![value.to_string()],
            AttributeSource::Groups(pattern) => groups_of(user)
                .filter(|name| is_like(name, pattern))
                .map(str::to_owned)
                .collect(),
        }
    }

    pub(super) fn check(&self, is_claim: bool, earlier: &[Self]) -> Violations {
        let mut found = Violations::default();
        found.text(at("name"), &self.name);
        if is_claim && RESERVED_CLAIMS.contains(&&*self.name) {
            found.add(at("name"), msg::is_reserved_name(), msg::choose_another_name());
        }
        match &self.source {
            AttributeSource::Field(name) => found.field_name(at("value"), name),
            AttributeSource::Constant(text) | AttributeSource::Groups(text) => found.text(at("value"), text),
        }
        if self.if_group.as_ref().is_some_and(|group| !names::is_name(group)) {
            found.add(at("if_group"), msg::is_invalid(), None);
        }
        if self.claim_type == Some(ClaimType::Json) && matches!(self.source, AttributeSource::Groups(_)) {
            found.add(at("type"), msg::is_invalid(), msg::use_one_of("text, list"));
        }
        let namesakes = || earlier.iter().filter(|other| other.name == self.name);
        let types = namesakes().filter_map(|it| it.claim_type.zip(self.claim_type));
        let formats = namesakes().filter_map(|it| it.name_format.zip(self.name_format));
        for (name, is_foreign, conflicts) in [
            ("type", self.claim_type.is_some() && !is_claim, has_unequal(types)),
            ("format", self.name_format.is_some() && is_claim, has_unequal(formats)),
        ] {
            if is_foreign {
                found.add(at(name), msg::is_for_another_protocol(), msg::omit_field());
            } else if conflicts {
                found.add(at(name), msg::differs_from_earlier_rule(), None);
            }
        }
        found
    }
}

fn has_unequal<T: PartialEq>(mut pairs: impl Iterator<Item = (T, T)>) -> bool {
    pairs.any(|(one, other)| one != other)
}

impl AttributeSource {
    /// Its label and its text.
    pub fn parts(&self) -> (&'static str, &str) {
        match self {
            Self::Field(name) => ("field", name),
            Self::Constant(value) => ("constant", value),
            Self::Groups(pattern) => ("groups", pattern),
        }
    }
}

impl fmt::Display for AttributeRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (source, value) = self.source.parts();
        write!(f, "{}={source}:{value}", self.name)?;
        let options = [
            ("if-group", self.if_group.as_deref()),
            ("type", self.claim_type.map(|it| it.into_str())),
            ("format", self.name_format.map(|it| it.into_str())),
            ("required", self.is_required.then_some("true")),
        ];
        options
            .into_iter()
            .filter_map(|(name, value)| Some((name, value?)))
            .try_for_each(|(name, value)| write!(f, ";{name}={value}"))
    }
}

impl Violations {
    pub(super) fn field_name(&mut self, place: Place, name: &str) {
        if !UserAttributes::is_name(name) {
            self.add(place, msg::has_invalid_characters(), msg::use_attribute_name());
        }
    }
}
