//! Compares one-time codes with those of oathtool, which shares no code with the server.

use std::process::Command;

use data_encoding::HEXLOWER;
use quorate_core::{OtpAlgorithm, otp};

const ALGORITHMS: [(OtpAlgorithm, &str); 3] = [
    (OtpAlgorithm::Sha1, "--totp=SHA1"),
    (OtpAlgorithm::Sha256, "--totp=SHA256"),
    (OtpAlgorithm::Sha512, "--totp=SHA512"),
];

/// Shorter than RFC 4226 allows, the usual length, and on both sides of each hash's block size.
const SEED_BYTES: [u8; 7] = [1, 10, 20, 64, 65, 128, 129];

/// Enough consecutive codes for some to start with a zero.
const CODES: u64 = 50;

fn oathtool(options: &[&str], seed: &[u8], digits: u8) -> Vec<String> {
    let output = Command::new("oathtool")
        .args(options)
        .args([format!("--digits={digits}"), format!("--window={}", CODES - 1)])
        .arg(HEXLOWER.encode(seed))
        .output()
        .expect("oathtool runs (ops/test installs it)");
    assert!(output.status.success(), "{output:?}");
    Vec::from_iter(String::from_utf8_lossy(&output.stdout).lines().map(str::to_owned))
}

fn ours(algorithm: OtpAlgorithm, seed: &[u8], first: u64, digits: u8) -> Vec<String> {
    Vec::from_iter((0..CODES).map(|later| otp::hotp(algorithm, seed, first + later, digits)))
}

#[test]
#[ignore = "needs oathtool: run ops/test programs"]
fn every_hash_and_length_gives_the_codes_of_oathtool() {
    let first = otp::timestep(1_800_000_000_000, 45);
    for (algorithm, mode) in ALGORITHMS {
        for seed in SEED_BYTES.map(|length| Vec::from_iter(1..=length)) {
            for digits in 6..=8 {
                let theirs = oathtool(&[mode, "--time-step-size=45s", "--now=@1800000000"], &seed, digits);
                assert_eq!(
                    ours(algorithm, &seed, first, digits),
                    theirs,
                    "{mode}, {} bytes",
                    seed.len()
                );
            }
        }
    }
}

#[test]
#[ignore = "needs oathtool: run ops/test programs"]
fn counters_of_any_size_give_the_codes_of_oathtool() {
    for first in [0, u64::from(u32::MAX), u64::MAX - (CODES - 1)] {
        let theirs = oathtool(&["--hotp", &format!("--counter={first}")], b"a seed", 6);
        assert_eq!(ours(OtpAlgorithm::Sha1, b"a seed", first, 6), theirs, "from {first}");
    }
}
