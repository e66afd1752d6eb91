//! The types that occur in requests and in responses. A request with an unknown field is a mistake, but a response with
//! one comes from a later release.
//!
//! These types have `#[serde(deny_unknown_fields, remote = "Self")]`, which leaves their traits to this module. They are
//! nested in others, so only a flag of the thread can tell them what is being decoded.

use std::cell::Cell;

use serde::de::{Error, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer, forward_to_deserialize_any};
use serde_json::Value;

thread_local! {
    static IS_RESPONSE: Cell<bool> = const { Cell::new(false) };
}

/// Shared types ignore unknown fields on this thread, as long as this exists.
pub(crate) struct InResponse;

impl InResponse {
    pub(crate) fn enter() -> Self {
        IS_RESPONSE.set(true);
        Self
    }
}

impl Drop for InResponse {
    fn drop(&mut self) {
        IS_RESPONSE.set(false);
    }
}

/// A value without the fields that its type lacks.
struct KnownFields(Value);

impl<'de> Deserializer<'de> for KnownFields {
    type Error = serde_json::Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> serde_json::Result<V::Value> {
        self.0.deserialize_any(visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        mut self,
        name: &'static str,
        known: &'static [&'static str],
        visitor: V,
    ) -> serde_json::Result<V::Value> {
        if let Value::Object(fields) = &mut self.0 {
            fields.retain(|field, _| known.contains(&field.as_str()));
        }
        self.0.deserialize_struct(name, known, visitor)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

macro_rules! shared {
    ($($name:ident)*) => {
        #[cfg(test)]
        pub(crate) const NAMES: &[&str] = &[$(stringify!($name)),*];

        $(
            impl Serialize for crate::$name {
                fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                    Self::serialize(self, to)
                }
            }

            impl<'de> Deserialize<'de> for crate::$name {
                fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                    match IS_RESPONSE.get() {
                        true => Self::deserialize(KnownFields(Value::deserialize(from)?)).map_err(D::Error::custom),
                        false => Self::deserialize(from),
                    }
                }
            }
        )*
    };
}

shared! {
    AcmeSettings Approval Argon2idHash AttributeRule BackupDirectory ComputerAccount
    DirectoryAttributes DirectoryConnection DirectoryGroups DirectoryNetlogon DuoSettings EntraSettings
    IsolationSettings LdapSettings LocalDomain MachineSettings Modes OidcSettings
    OwnRules PhoneQuestion RadiusSettings ReplyAttribute ReplyConditions ReplyTexts
    RuleConditions S3Storage SamlSettings TrustedNetwork UploadedCertificate Wave
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::{Previewed, Rule, RuleSettings, response};

    #[test]
    fn only_a_response_may_have_unknown_fields() {
        let when = json!({"user": "ann", "phase_of_moon": "full"});
        let rule = json!({
            "id": "r-1", "name": "late", "position": 1, "enabled": true, "when": when, "refuse": true, "revision": 1,
        });
        let Previewed::<Rule>::Made(rule) = response::decode(rule.to_string().as_bytes()).unwrap() else {
            panic!("a rule is no preview");
        };
        assert_eq!(rule.when.user.as_deref(), Some("ann"));
        let refused = serde_json::from_value::<RuleSettings>(json!({"when": when})).unwrap_err();
        assert!(
            refused.to_string().starts_with("unknown field `phase_of_moon`"),
            "{refused}"
        );
    }
}
