//! Collects the texts of all pages.

fn main() {}
