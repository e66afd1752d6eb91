//! The simulation implements `getrandom` itself (`src/process/entropy.rs`). Exporting the symbol also covers code that
//! looks it up at run time.

fn main() {
    println!("cargo:rerun-if-changed=build.rs");
    println!("cargo:rustc-link-arg-bins=-Wl,--export-dynamic-symbol=getrandom");
}
