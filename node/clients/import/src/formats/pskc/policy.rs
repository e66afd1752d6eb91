//! What a document allows to do with a key (RFC 6030 section 5). A key whose policy is not understood must not be used.

use quorate_message::{FieldError, Message, msg};

use crate::formats::{quote::quoted, xml::Element};

/// Refuses a key whose policy cannot be kept. Returns notes on what an operator has to see to.
pub(super) fn check(key: &Element) -> Result<Vec<Message>, FieldError> {
    let mut notes = Vec::new();
    let mut usages = Vec::new();
    for part in key.child("policy").into_iter().flat_map(|policy| &policy.children) {
        match part.name.as_str() {
            // They limit the token's validity, which is imported.
            "startdate" | "expirydate" => {}
            "keyusage" => usages.push(part.text()),
            "pinpolicy" => notes.extend(pin(part)?),
            "numberoftransactions" => {
                return Err(FieldError::new(
                    "NumberOfTransactions",
                    msg::limits_transactions(),
                    None,
                ));
            }
            other => return Err(not_understood(other)),
        }
    }
    if let Some(unknown) = usages.iter().find(|usage| !USAGES.contains(usage)) {
        return Err(not_understood(unknown));
    }
    match usages.is_empty() || usages.contains(&"OTP") {
        true => Ok(notes),
        false => Err(FieldError::new("KeyUsage", msg::forbids_one_time_codes(), None)),
    }
}

const USAGES: [&str; 11] = [
    "OTP",
    "CR",
    "Encrypt",
    "Integrity",
    "Verify",
    "Unlock",
    "Decrypt",
    "KeyWrap",
    "Unwrap",
    "Derive",
    "Generate",
];

/// A PIN that the device checks is none of our business. One that is typed with the code is not imported.
fn pin(policy: &Element) -> Result<Option<Message>, FieldError> {
    const ATTRIBUTES: [&str; 6] = [
        "pinkeyid",
        "pinusagemode",
        "maxfailedattempts",
        "minlength",
        "maxlength",
        "pinencoding",
    ];
    let known = |name: &&str| ATTRIBUTES.contains(name);
    let children = policy.children.iter().map(|child| child.name.as_str());
    if let Some(unknown) = children.chain(policy.attributes().filter(|name| !known(name))).next() {
        return Err(not_understood(unknown));
    }
    match policy.attribute("pinusagemode").unwrap_or("Local") {
        "Local" => Ok(None),
        "Prepend" | "Append" => Ok(Some(msg::pin_not_imported())),
        "Algorithmic" => Err(FieldError::new("PINUsageMode", msg::includes_pin_in_code(), None)),
        other => Err(not_understood(other)),
    }
}

fn not_understood(what: &str) -> FieldError {
    FieldError::new("Policy", msg::has_unknown_policy(quoted(what)), None)
}
