//! What is wrong with settings: every rule that they break, with its field and a readable sentence.
//!
//! The same check serves a use case, which reports everything at once, and `decide`, which refuses on the first. Some
//! rules are younger than settings that break them: use cases insist on those, but `decide` never does, because an old
//! log has to lead to the same state.

use std::{borrow::Cow, fmt::Display, ops::RangeInclusive, str::FromStr};

use quorate_message::{FieldError, Message, msg};

use crate::{
    limits, names,
    stored::{
        proxy::HttpProxy,
        records::{Cidr, Group, host_of},
    },
    values::outcome::{Field, Refusal},
};

/// The rules that some settings break, in the order in which `decide` looks at them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Violations {
    /// Each has the name of its field in the HTTP API.
    errors: Vec<FieldError>,
    /// The first field that `decide` refuses. It tolerates some of the errors.
    refused: Option<Field>,
}

/// A field, or a part of it, with its name in the HTTP API.
#[derive(Debug, Clone)]
pub(crate) struct Place {
    field: Field,
    path: Cow<'static, str>,
}

impl Field {
    /// The field under another name.
    pub(crate) fn named(self, path: impl Into<Cow<'static, str>>) -> Place {
        Place {
            field: self,
            path: path.into(),
        }
    }

    /// An entry of a list.
    pub(crate) fn item(self, index: usize) -> Place {
        self.part(format_args!("[{index}]"))
    }

    /// A part of the field, such as `[2].waives`.
    pub(crate) fn part(self, part: impl Display) -> Place {
        self.named(format!("{}{part}", self.into_str()))
    }
}

impl From<Field> for Place {
    fn from(field: Field) -> Self {
        field.named(field.into_str())
    }
}

impl Violations {
    /// Adds a broken rule that `decide` refuses as well.
    pub(crate) fn add(&mut self, place: impl Into<Place>, problem: Message, hint: impl Into<Option<Message>>) {
        let Place { field, path } = place.into();
        self.push(Some(field), path, problem, hint.into());
    }

    /// Adds a broken rule that only use cases refuse.
    pub(crate) fn advise(&mut self, place: impl Into<Place>, problem: Message, hint: Message) {
        self.push(None, place.into().path, problem, Some(hint));
    }

    fn push(&mut self, refused: Option<Field>, path: Cow<'static, str>, problem: Message, hint: Option<Message>) {
        self.errors.push(FieldError::new(path, problem, hint));
        self.refused = self.refused.or(refused);
    }

    /// Adds what is wrong with a part, whose fields begin with `prefix`.
    pub(crate) fn append(&mut self, prefix: &str, part: Violations) {
        self.errors.extend(part.errors.into_iter().map(|error| FieldError {
            field: format!("{prefix}{}", error.field),
            ..error
        }));
        self.refused = self.refused.or(part.refused);
    }

    /// Adds what is wrong with a part that the API has as a single field.
    pub(crate) fn append_at(&mut self, path: &str, part: Violations) {
        self.errors.extend(part.errors.into_iter().map(|error| FieldError {
            field: path.to_owned(),
            ..error
        }));
        self.refused = self.refused.or(part.refused);
    }

    /// The name of an object that can also be named by its ID.
    pub(crate) fn name<Id: FromStr>(&mut self, name: &str) {
        self.text(Field::Name, name);
        if name.parse::<Id>().is_ok() {
            self.advise(Field::Name, msg::looks_like_id(), msg::choose_name_unlike_id());
        }
    }

    /// A text as [`names::is_name`] allows it.
    pub(crate) fn text(&mut self, place: impl Into<Place>, text: &str) {
        let place = place.into();
        if text.is_empty() {
            self.add(place.clone(), msg::is_empty(), msg::enter_name());
        }
        self.label(place, text);
    }

    /// A text as [`names::is_label`] allows it. Use cases refuse every kind of space at the ends.
    pub(crate) fn label(&mut self, place: impl Into<Place>, text: &str) {
        let (problem, hint) = (msg::has_control_character_or_space(), msg::use_printable_characters());
        if text.len() > limits::NAME_BYTES {
            let hint = msg::use_at_most_utf8_bytes(limits::NAME_BYTES);
            self.add(place, msg::is_too_long(), hint);
        } else if !names::is_label(text) {
            self.add(place, problem, hint);
        } else if text.trim() != text {
            self.advise(place, problem, hint);
        }
    }

    /// A number between two bounds. `hint` states the bounds.
    pub(crate) fn within<T: PartialOrd>(
        &mut self,
        place: impl Into<Place>,
        value: T,
        bounds: RangeInclusive<T>,
        hint: fn(T, T) -> Message,
    ) {
        if !bounds.contains(&value) {
            let (min, max) = bounds.into_inner();
            self.add(place, msg::is_out_of_range(), hint(min, max));
        }
    }

    /// The length of a list.
    pub(crate) fn count(&mut self, field: impl Into<Place>, count: usize, most: usize) {
        if count > most {
            self.add(field, msg::has_too_many_entries(), msg::use_at_most(most));
        }
    }

    /// The groups that a rule or a client refers to.
    pub(crate) fn groups(&mut self, field: Field, groups: &[Group]) {
        self.count(field, groups.len(), limits::GROUPS_PER_RULE);
        for (place, group) in groups.iter().enumerate() {
            self.text(field.item(place), group);
        }
    }

    /// The networks that a rule or a client refers to.
    pub(crate) fn networks<'a>(&mut self, field: Field, networks: impl ExactSizeIterator<Item = &'a Cidr>) {
        self.count(field, networks.len(), limits::NETWORKS_PER_RULE);
        for (place, network) in networks.enumerate() {
            self.network(field, place, network);
        }
    }

    /// A network in a list. Reading it from a text has made sure of this.
    pub(crate) fn network(&mut self, field: Field, place: usize, network: &Cidr) {
        if !network.is_valid() {
            self.add(field.item(place), msg::is_not_a_network(), None);
        }
    }

    /// The proxy and the CAs with which nodes reach another system.
    pub(crate) fn outbound(&mut self, proxy: Option<&HttpProxy>, ca_pem: Option<&str>) {
        if let Some((user, password)) = proxy.and_then(|it| it.account.as_deref()) {
            self.label(Field::Settings.named("proxy"), user);
            if password.0.len() > limits::SEALED_BYTES {
                self.add(Field::Settings.named("proxy_password"), msg::is_too_long(), None);
            }
        }
        let proxy = proxy.map(|it| &it.server);
        if !proxy.is_none_or(|proxy| proxy.contains(':') && host_of(&format!("https://{proxy}")).is_some()) {
            self.add(
                Field::Settings.named("proxy"),
                msg::is_invalid(),
                msg::use_host_and_port(),
            );
        }
        if !ca_pem.is_none_or(|pem| pem.len() <= limits::CA_PEM_BYTES && pem.contains("-----BEGIN CERTIFICATE-----")) {
            self.add(
                Field::Settings.named("ca_pem"),
                msg::is_invalid(),
                msg::provide_pem_certificates(),
            );
        }
    }

    /// Refuses the first broken rule that `decide` insists on.
    pub(crate) fn refuse(self) -> Result<(), Refusal> {
        match self.refused {
            Some(field) => Err(Refusal::Invalid(field)),
            None => Ok(()),
        }
    }
}

impl IntoIterator for Violations {
    type Item = FieldError;
    type IntoIter = std::vec::IntoIter<FieldError>;

    fn into_iter(self) -> Self::IntoIter {
        self.errors.into_iter()
    }
}
