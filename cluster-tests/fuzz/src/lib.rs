//! Fuzz targets for the parsers that outsiders can reach. `ops/dev/fuzz` runs them under libFuzzer.
//!
//! A target calls its parser in process and panics if a property does not hold. This library is part of the normal
//! build, and its test runs every seed, so a change that breaks a target fails `ops/test`. Only the entry point in
//! `libfuzzer/` is built separately.
//!
//! To add a target:
//!
//! 1. Write a module with the functions `run` and `seeds`, and list it in [`TARGETS`]. If the parser checks a signature
//!    or a checksum, let `run` compute it, because the fuzzer cannot guess it.
//! 2. If the parser is in another crate than those named in `libfuzzer/rustc`, add that crate there.
//!
//! When a target finds a bug, fix it and add a regression test to the parser's own crate.
//!
//! Caveat: no sanitizer is used, because the parsers contain no unsafe code. The fuzzer finds panics, overflows,
//! endless loops, excessive memory use and violated properties.

#![forbid(unsafe_code)]

mod accounting;
mod attestation;
mod ber;
mod certificates;
mod dn;
mod duo;
mod eap;
mod import;
mod ldap;
mod logon;
mod oauth;
mod proxy;
mod radius;
mod risk;
mod saml;
mod tunnel;
mod upstream;
mod webauthn;

use std::fs;
use std::path::Path;

/// A parser, with the checks of its results.
pub struct Target {
    /// The name on the command line of `ops/dev/fuzz`.
    pub name: &'static str,
    /// Parses one input and checks the result. Returns whether the parser accepted the input.
    pub run: fn(&[u8]) -> bool,
    /// Inputs that the parser accepts. The search starts from them.
    pub seeds: fn() -> Vec<Vec<u8>>,
}

pub const TARGETS: &[Target] = &[
    Target {
        name: "radius",
        run: radius::run,
        seeds: radius::seeds,
    },
    Target {
        name: "upstream",
        run: upstream::run,
        seeds: upstream::seeds,
    },
    Target {
        name: "eap",
        run: eap::run,
        seeds: eap::seeds,
    },
    Target {
        name: "webauthn",
        run: webauthn::run,
        seeds: webauthn::seeds,
    },
    Target {
        name: "attestation",
        run: attestation::run,
        seeds: attestation::seeds,
    },
    Target {
        name: "ber",
        run: ber::run,
        seeds: ber::seeds,
    },
    Target {
        name: "certificates",
        run: certificates::run,
        seeds: certificates::seeds,
    },
    Target {
        name: "netlogon",
        run: quorate_netlogon::fuzzing::run,
        seeds: quorate_netlogon::fuzzing::seeds,
    },
    Target {
        name: "proxy",
        run: proxy::run,
        seeds: proxy::seeds,
    },
    Target {
        name: "import",
        run: import::run,
        seeds: import::seeds,
    },
    Target {
        name: "saml",
        run: saml::run,
        seeds: saml::seeds,
    },
    Target {
        name: "oauth",
        run: oauth::run,
        seeds: oauth::seeds,
    },
    Target {
        name: "duo",
        run: duo::run,
        seeds: duo::seeds,
    },
    Target {
        name: "risk",
        run: risk::run,
        seeds: risk::seeds,
    },
    Target {
        name: "ldap",
        run: ldap::run,
        seeds: ldap::seeds,
    },
    Target {
        name: "dn",
        run: dn::run,
        seeds: dn::seeds,
    },
    Target {
        name: "accounting",
        run: accounting::run,
        seeds: accounting::seeds,
    },
    Target {
        name: "logon",
        run: logon::run,
        seeds: logon::seeds,
    },
    Target {
        name: "tunnel",
        run: tunnel::run,
        seeds: tunnel::seeds,
    },
];

/// The names and contents of the files in a directory of this repository, sorted by name.
fn fixtures(directory: &str) -> Vec<(String, Vec<u8>)> {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(directory);
    let read = |entry: std::io::Result<fs::DirEntry>| {
        let entry = entry.expect("a directory entry");
        let content = fs::read(entry.path()).expect("a fixture");
        (entry.file_name().to_string_lossy().into_owned(), content)
    };
    let mut files: Vec<_> = fs::read_dir(directory)
        .expect("a directory of fixtures")
        .map(read)
        .collect();
    files.sort();
    files
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A rejected seed would leave the fuzzer stuck at the parser's first checks, and no one would notice.
    #[test]
    fn every_seed_is_accepted() {
        for target in TARGETS {
            let seeds = (target.seeds)();
            assert!(!seeds.is_empty(), "{} has no seeds", target.name);
            for seed in seeds {
                assert!((target.run)(&seed), "{} rejects {}", target.name, seed.escape_ascii());
            }
            assert!(!(target.run)(b""), "{} accepts an empty input", target.name);
        }
    }
}
