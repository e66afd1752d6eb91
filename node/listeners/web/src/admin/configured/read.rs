//! What requests say about the settings of an object: a field that is absent keeps its value.

use quorate_api::Confidential;
use quorate_app::{FieldErrors, TypedProxy, read_group};
use quorate_core::{Configured, Group};
use quorate_message::msg;
use serde_json::{Map, Value};
use strum::IntoEnumIterator;

use crate::failure::Failure;
use crate::site::Site;

/// Sets a field if the request has it.
pub(crate) fn set<T, U: Into<T>>(field: &mut T, asked: Option<U>) {
    if let Some(asked) = asked {
        *field = asked.into();
    }
}

/// The same for a text that can be missing: an empty one removes it.
pub(crate) fn set_or_remove(field: &mut Option<Box<str>>, asked: Option<String>) {
    set(field, asked.map(|text| (!text.is_empty()).then(|| text.into())));
}

/// The same for a choice among labels.
pub(super) fn set_label<T: Copy + IntoEnumIterator + Into<&'static str>>(
    errors: &mut FieldErrors,
    name: &str,
    field: &mut T,
    asked: Option<String>,
) {
    set(field, asked.and_then(|text| label::<T>(errors, name, &text)));
}

pub(super) fn label<T: Copy + IntoEnumIterator + Into<&'static str>>(
    errors: &mut FieldErrors,
    name: &str,
    text: &str,
) -> Option<T> {
    let found = T::iter().find(|one| text.replace('-', "_").eq_ignore_ascii_case((*one).into()));
    if found.is_none() {
        errors.add(
            name,
            msg::is_invalid(),
            msg::use_one_of(Vec::from_iter(T::iter().map(T::into)).join(", ")),
        );
    }
    found
}

/// The certificates in a field, as they are stored. A blank text becomes empty, and an unreadable one is reported.
pub(super) fn certificates(errors: &mut FieldErrors, field: &str, asked: Option<String>) -> Option<String> {
    let text = asked?;
    if text.trim().is_empty() {
        return Some(String::new());
    }
    Some(quorate_pem::storable_certificates(&text).unwrap_or_else(|why| {
        errors.add(
            field,
            why.problem,
            why.hint.unwrap_or_else(msg::provide_pem_certificates),
        );
        text
    }))
}

/// The fields `proxy` and `proxy_password` of a request.
pub(crate) fn typed_proxy<'a>(proxy: &'a Option<String>, password: &'a Option<Confidential>) -> TypedProxy<'a> {
    TypedProxy {
        address: proxy.as_deref(),
        password: password.as_ref().map_or("", Confidential::expose),
    }
}

/// A list of texts as it is stored, without the spaces that pasting adds.
pub(super) fn trimmed(texts: Vec<String>) -> Box<[Box<str>]> {
    texts.iter().map(|text| text.trim().into()).collect()
}

/// A DNS name as it is stored: in lower case, and without a final dot.
pub(super) fn dns_name(typed: &str) -> String {
    quorate_address::trim_pasted(typed)
        .trim_end_matches('.')
        .to_ascii_lowercase()
}

/// An optional text as the API shows it.
pub(crate) fn shown_text(text: &Option<impl ToString>) -> Option<String> {
    text.as_ref().map(ToString::to_string)
}

/// The groups that a rule or a client names, as they are stored.
pub(super) fn groups(site: &Site, asked: &[String]) -> Box<[Group]> {
    let state = site.replica.state();
    asked.iter().map(|name| read_group(&state, name)).collect()
}

/// The local users, or a directory by any of its domains, its name or its ID. See [`referenced`] for an unknown one.
pub(super) fn domain(site: &Site, text: &str) -> quorate_core::Domain {
    use quorate_core::Domain;
    let state = site.replica.state();
    let name = quorate_credentials::fold_name(&format!("user@{}", text.trim().trim_start_matches('@')));
    let folded = name.map(|name| name.domain).unwrap_or_default();
    if *folded == *Domain::LOCAL || state.policy().local_domains.contains(&folded) {
        return Domain::Local;
    }
    let directory = state.directory_of_domain(&folded).filter(|_| !folded.is_empty());
    Domain::Directory(directory.map_or_else(|| referenced(site, text), |it| it.id))
}

/// The object that a field names by ID or name. An unknown one becomes an ID that no object has, so that it is reported
/// together with all other invalid fields.
pub(super) fn referenced<Id: Configured>(site: &Site, text: &str) -> Id {
    let found = site.administrator.configured.find::<Id>(text);
    found.map_or(Id::from(0), |object| object.id)
}

/// Sets a reference that can be missing, if the request has it. An empty text removes it.
pub(crate) fn set_reference<Id: Configured>(site: &Site, field: &mut Option<Id>, asked: Option<String>) {
    if let Some(text) = asked {
        *field = (!text.is_empty()).then(|| referenced(site, &text));
    }
}

/// Refuses a request that both replaces and patches its `settings`.
pub(super) fn check_one_of<S, P>(settings: Option<&S>, patch: Option<&P>) -> Result<(), Failure> {
    let problem = msg::cannot_be_combined("settings");
    match settings.and(patch) {
        Some(_) => Err(Failure::field("settings_patch", problem, msg::set_only_one())),
        None => Ok(()),
    }
}

/// Applies a JSON merge patch (RFC 7396).
pub(super) fn patched(target: Value, patch: Map<String, Value>) -> Value {
    let mut fields = match target {
        Value::Object(fields) => fields,
        _ => Map::new(),
    };
    for (name, value) in patch {
        let previous = fields.remove(&name).unwrap_or_default();
        match value {
            Value::Null => None,
            Value::Object(patch) => fields.insert(name, patched(previous, patch)),
            value => fields.insert(name, value),
        };
    }
    Value::Object(fields)
}
