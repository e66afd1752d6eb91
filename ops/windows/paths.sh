# shellcheck shell=bash disable=SC2034
# The locations that the scripts in this directory share. Source it from the top of the repository.

TARGET=x86_64-pc-windows-gnu
TARGET_DIR=$(realpath -m "${CARGO_TARGET_DIR:-target}")
COMPILED=$TARGET_DIR/$TARGET/agent
OUT=$TARGET_DIR/windows

has_rust_target() {
    [ -d "$(rustc --print target-libdir --target "$TARGET")" ]
}
