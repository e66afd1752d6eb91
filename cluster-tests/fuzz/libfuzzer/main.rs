//! Runs one fuzz target under libFuzzer. `ops/dev/fuzz` builds and starts this program.
//!
//! The command line belongs to libFuzzer, so the target is named by `QUORATE_FUZZ_TARGET`. Without that variable, the
//! program lists the targets. If `QUORATE_FUZZ_SEEDS` names a directory, the target's seeds are first written there.

#![no_main]

use std::path::Path;
use std::sync::LazyLock;
use std::{env, fs, process};

use quorate_fuzz::{TARGETS, Target};

static TARGET: LazyLock<&Target> = LazyLock::new(|| {
    let Ok(name) = env::var("QUORATE_FUZZ_TARGET") else {
        TARGETS.iter().for_each(|target| println!("{}", target.name));
        process::exit(0);
    };
    let target = TARGETS.iter().find(|target| target.name == name);
    target.expect("QUORATE_FUZZ_TARGET names a target")
});

libfuzzer_sys::fuzz_target!(init: write_seeds(&TARGET), |input: &[u8]| {
    (TARGET.run)(input);
});

fn write_seeds(target: &Target) {
    let Some(directory) = env::var_os("QUORATE_FUZZ_SEEDS") else {
        return;
    };
    for (number, seed) in (target.seeds)().iter().enumerate() {
        fs::write(Path::new(&directory).join(format!("seed-{number}")), seed).expect("the corpus is writable");
    }
}
