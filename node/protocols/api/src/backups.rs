//! Backups.

use serde::{Deserialize, Serialize};
use utoipa::openapi::schema::{KnownFormat, ObjectBuilder, SchemaFormat, Type};
use utoipa::openapi::{RefOr, Schema};
use utoipa::{PartialSchema, ToSchema};

/// A file. The response is not JSON but `application/octet-stream`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Binary;

impl PartialSchema for Binary {
    fn schema() -> RefOr<Schema> {
        let format = SchemaFormat::KnownFormat(KnownFormat::Binary);
        let text = ObjectBuilder::new().schema_type(Type::String);
        text.format(Some(format)).build().into()
    }
}

impl ToSchema for Binary {}

/// The scheduled backups of the responding node.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupStatus {
    /// The directory that contains them.
    pub directory: String,
    /// Time of the newest verified backup, in milliseconds since 1970.
    pub last_ms: Option<u64>,
    pub last_bytes: Option<u64>,
    /// Why the last attempt failed; absent if it succeeded.
    pub failed: Option<String>,
    /// `failed` with its code and arguments.
    pub failed_message: Option<crate::CodedMessage>,
}
