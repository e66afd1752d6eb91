//! Tests with files from OpenSSL.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod company_cas;
mod generated;
mod peers;
mod uploads;

use std::process::Command;

use quorate_tls_profile::{Certificate, Unusable};
use tempfile::TempDir;

const DAY_S: u64 = 86_400;

struct Folder(TempDir);

impl Folder {
    fn empty() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn with_pki() -> Self {
        let folder = Self::empty();
        folder.run(include_str!("../pki.sh"));
        folder
    }

    fn run(&self, script: &str) -> Vec<u8> {
        let output = Command::new("sh")
            .args(["-c", script])
            .current_dir(&self.0)
            .output()
            .unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    }

    fn text(&self, script: &str) -> String {
        String::from_utf8(self.run(script)).unwrap()
    }

    fn cat(&self, files: &str) -> String {
        self.text(&format!("cat {files}"))
    }

    fn der(&self, name: &str) -> Vec<u8> {
        Certificate::all_in(&self.cat(&format!("{name}.crt"))).remove(0).der
    }
}

#[track_caller]
fn assert_fails<T>(result: Result<T, Unusable>, code: &str) {
    assert_eq!(result.err().expect(code).problem.code(), Some(code));
}
