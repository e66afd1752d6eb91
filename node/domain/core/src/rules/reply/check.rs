//! Whether reply rules can do what they say. Everything that depends on the dictionary or on placeholders is only
//! advice: use cases insist on it, and `decide` never does.

use quorate_message::{Message, msg};

use super::{dictionary, template};
use crate::{
    limits,
    stored::{
        configured::{ReplyAttribute, ReplyTexts},
        violation::{Place, Violations},
    },
    values::outcome::Field,
};

/// Parts of `Cisco-AVPair` and its like that carry secrets.
const SECRETS: [&str; 3] = ["password=", "psk=", "secret="];

/// Checks the name of an attribute, its tag and its value, as far as that is known before a login.
pub(crate) fn check_attribute(attribute: &ReplyAttribute, place: Place, found: &mut Violations) {
    let Some(definition) = dictionary::named(&attribute.name) else {
        let near = dictionary::nearest(&attribute.name).join(" or ");
        let hint = match near.is_empty() {
            true => msg::list_reply_attributes(),
            false => msg::suggest_reply_attribute(&near),
        };
        return found.advise(place, msg::is_not_a_reply_attribute(), hint);
    };
    if let Some((problem, hint)) = definition.refused.map(dictionary::Exclusion::explain) {
        return found.advise(place, problem, hint);
    }
    // Imports and clients' group attributes do not seal their values.
    if definition.is_sealed != attribute.secret.is_some() {
        return found.advise(place, msg::contains_secret(), msg::set_secret_on_device());
    }
    if attribute.tag.is_some() && !definition.is_tagged {
        found.advise(place.clone(), msg::cannot_have_tag(), msg::tags_are_for_tunnels());
    }
    let is_known = |name: &str| template::ABOUT_USER.contains(&name) || template::ABOUT_CLIENT.contains(&name);
    if template::mistake(&attribute.value, is_known).is_some() {
        return found.advise(place, msg::has_unknown_placeholder(), placeholders(true));
    }
    let value = template::fixed_text(&attribute.value);
    let lower = value.to_ascii_lowercase();
    if SECRETS.iter().any(|secret| lower.contains(secret)) {
        found.advise(place.clone(), msg::contains_secret(), msg::set_secret_on_device());
    }
    if template::is_fixed(&attribute.value)
        && let Err(unfit) = definition.encode(attribute.tag, &value)
    {
        found.advise(place, unfit.problem, unfit.hint);
    }
}

/// Checks that the attributes of a rule fit into one packet. Placeholders count as empty.
pub(crate) fn check_size(attributes: &[ReplyAttribute], found: &mut Violations) {
    let size = |attribute: &ReplyAttribute| {
        let definition = dictionary::named(&attribute.name)?;
        let value = template::fixed_text(&attribute.value);
        let octets = definition.encode(attribute.tag, &value);
        Some(definition.size_of(&octets.unwrap_or_else(|_| value.as_bytes().into())))
    };
    let size: usize = attributes.iter().filter_map(size).sum();
    if size > limits::REPLY_BYTES {
        let hint = msg::use_at_most_bytes_in_total(limits::REPLY_BYTES, size);
        found.advise(Field::RadiusAttributes, msg::does_not_fit_packet(), hint);
    }
}

/// Checks the placeholders of texts. Strangers see a reject or a challenge, so these can say nothing about the user.
pub(crate) fn check_messages(messages: &ReplyTexts, found: &mut Violations) {
    let texts = [
        ("messages.accept", &messages.accept, true),
        ("messages.reject", &messages.reject, false),
        ("messages.challenge", &messages.challenge, false),
    ];
    for (path, text, is_for_user) in texts {
        let is_known =
            |name: &str| template::ABOUT_CLIENT.contains(&name) || is_for_user && template::ABOUT_USER.contains(&name);
        let mistake = text.as_deref().and_then(|text| template::mistake(text, is_known));
        if mistake.is_some() {
            let field = Field::Text.named(path);
            found.advise(field, msg::has_unknown_placeholder(), placeholders(is_for_user));
        }
    }
}

fn placeholders(is_about_user: bool) -> Message {
    let about_user = template::ABOUT_USER.iter().filter(|_| is_about_user);
    let names = about_user
        .chain(&template::ABOUT_CLIENT)
        .map(|name| format!("{{{name}}}"));
    msg::use_reply_placeholders(names.collect::<Vec<_>>().join(", "))
}
