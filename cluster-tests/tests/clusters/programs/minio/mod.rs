//! Tests that need MinIO, which Debian does not package.

mod backup;
mod settings;
