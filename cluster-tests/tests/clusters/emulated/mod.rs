//! Tests that need Wine, Mono or QEMU. `ops/test` does not run them; each names its own command.

mod adfs;
mod arm64;
mod credential_provider;
mod ipvs;
mod windows_installer;
