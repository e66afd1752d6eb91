//! Reply rules, which add RADIUS attributes and texts to the replies of some logins.

use serde::{Deserialize, Serialize};

use crate::applications::ReplyTexts;
use crate::configured::configured;

configured!(ReplyRule {
    settings: ReplyRuleSettings,
    created: ReplyRule,
    path: "/reply-rules" / "reply_rule",
    operation_ids: "ReplyRule" / "ReplyRules",
    tag: "Reply rules",
    nouns: "a" "reply rule" / "reply rules",
    order: "by position, those for single users last",
    when_disabled: "it is skipped",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A reply rule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ReplyRule {
    /// `y-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "y-00c0ffee00c0ffee"))]
    pub id: String,
    pub name: String,
    /// Rules with a lower position are evaluated first. All matching rules add to the reply.
    pub position: u32,
    pub enabled: bool,
    /// The conditions, all of which must be met.
    pub when: ReplyConditions,
    /// What an accept carries, in this order.
    pub attributes: Vec<ReplyAttribute>,
    /// Texts that users see instead of the application's.
    #[serde(default, skip_serializing_if = "ReplyTexts::is_empty")]
    pub messages: ReplyTexts,
    /// Whether no further rule is evaluated if this one matches.
    pub last: bool,
    pub revision: u64,
}

/// The conditions of a reply rule, all of which must be met. An absent or empty condition is always met.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct ReplyConditions {
    /// The login comes through one of these clients: IDs or names in requests, IDs in responses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub clients: Vec<String>,
    /// The client has at least one of these labels. If a change has other conditions and omits this one, the rule keeps
    /// its labels; send `[]` to remove them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(deserialize_with = "crate::lists::entries")]
    pub client_labels: Option<Vec<String>>,
    /// One of these applications applies to the login: IDs or names in requests, IDs in responses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub applications: Vec<String>,
    /// The user is in at least one of these groups, from the directory or from Quorate.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// This user: ID or name in requests, ID in responses. The rule is deleted with the user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
}

/// A RADIUS attribute of an accept.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct ReplyAttribute {
    /// The name, as `GET /reply-attributes` lists it. For other vendors: `Attr-26.VENDOR.NUMBER`.
    #[cfg_attr(test, schema(example = "Tunnel-Private-Group-Id"))]
    pub name: String,
    /// Groups the attributes of one tunnel: 1 to 31.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tag: Option<u8>,
    /// A text, number, name of a number, or address; octets in hexadecimal after `0x`. Placeholders: `{user}`,
    /// `{name}`, `{domain}`, `{display_name}`, `{mail}`, `{mobile}`, `{language}`, `{group}` (one attribute for each
    /// group), `{groups}`, `{client}`, `{application}`. A Tunnel-Password has no placeholders and is returned as
    /// `********`; send that back to keep it.
    #[cfg_attr(test, schema(example = "20"))]
    pub value: String,
    /// Send it even if an earlier rule has set the same attribute.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub add: bool,
}

/// What can be set about a reply rule. Absent fields keep their value; a new rule needs `name`, and `attributes` or
/// `messages`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ReplyRuleSettings {
    pub name: Option<String>,
    /// Default: after the last rule; for a rule with `when.user`, before all others.
    pub position: Option<u32>,
    /// The conditions, which are replaced as a whole, except for `client_labels`. Default: the rule matches every
    /// login.
    pub when: Option<ReplyConditions>,
    /// The attributes, which are replaced as a whole.
    pub attributes: Option<Vec<ReplyAttribute>>,
    /// Absent texts stay as they are; an empty text removes the current one. They may have the placeholders of
    /// attributes. Those of a reject or a challenge can only contain `{client}` and `{application}`.
    #[serde(default, skip_serializing_if = "ReplyTexts::is_empty")]
    pub messages: ReplyTexts,
    /// Default: false.
    pub last: Option<bool>,
}

/// A RADIUS attribute that reply rules can set.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct KnownAttribute {
    pub name: String,
    /// Who defined it; absent for a standard attribute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vendor: Option<String>,
    /// `text`, `octets`, `number`, `ipv4`, `ipv6`, `ipv6_prefix` or `interface_id`.
    #[serde(rename = "type")]
    pub kind: String,
    /// Names for its numbers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub values: Vec<String>,
}

/// What a reply would carry.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ExplainedReply {
    /// The text for the user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// The attributes, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attributes: Vec<ExplainedAttribute>,
    /// Attributes that cannot be sent for this login.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<OmittedAttribute>,
}

/// An attribute of a reply, and the rule that sets it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ExplainedAttribute {
    pub name: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tag: Option<u8>,
    pub value: String,
    /// The name of the reply rule.
    pub rule: String,
}

/// An attribute that cannot be sent.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct OmittedAttribute {
    pub name: String,
    /// The name of the reply rule.
    pub rule: String,
    /// The reason, as the rest of a sentence that starts with the attribute.
    pub reason: String,
}
