//! Tests of the build script's modules, and of the links in the whole repository.

#[path = "../../build/contents.rs"]
mod contents;
mod links;
#[path = "../../build/markdown.rs"]
mod markdown;
mod rendering;
