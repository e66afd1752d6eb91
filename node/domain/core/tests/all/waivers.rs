//! The manual's table of waivers is the planner's.

use quorate_core::{
    Level,
    plan::{Covered, Source, Waiver, covers},
};
use strum::IntoEnumIterator;

use crate::golden;

const PAGE: &str = "../../../../docs/reference/waivers.md";

fn table() -> String {
    let row = |first: &str, cell: &dyn Fn(Source) -> &'static str| {
        format!(
            "| {first} | {} |\n",
            Vec::from_iter(Source::iter().map(cell)).join(" | ")
        )
    };
    let mut text = row("Waiver", &column_title) + &format!("|---{}|\n", "|---".repeat(Source::iter().len()));
    for waiver in Waiver::iter() {
        text += &row(
            row_title(waiver),
            &|source| match covers(waiver, source, Level::CURRENT) {
                Covered::Nothing => "–",
                Covered::Password => "password",
                Covered::Codes => "codes",
                Covered::Both => "password, codes",
            },
        );
    }
    text
}

fn column_title(source: Source) -> &'static str {
    match source {
        Source::Application => "Application",
        Source::Account => "Portal or reset",
        Source::RequiredMfa => "Required MFA",
        Source::Request => "Client's request",
        Source::Risk => "Risk policy",
    }
}

fn row_title(waiver: Waiver) -> &'static str {
    match waiver {
        Waiver::SingleSignOn => "Single sign-on",
        Waiver::Passkey => "Passkey alone",
        Waiver::CheckedByClient => "Password checked by the client",
        Waiver::Migration => "No token yet",
        Waiver::TrustedNetwork => "Trusted network",
        Waiver::Certificate => "Client certificate",
        Waiver::Upstream => "Migration upstream",
        Waiver::Device => "Trusted browser",
        Waiver::Resumed => "Resumed TLS session",
        Waiver::Station => "Remembered station",
    }
}

#[test]
fn the_manual_has_the_table_of_waivers() {
    let page = std::fs::read_to_string(format!("{}/tests/{PAGE}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let (before, rest) = page.split_at(page.find("| Waiver |").unwrap());
    let now = [before, &table(), &rest[rest.find("\n\n").unwrap() + 1..]].concat();
    assert_eq!(
        golden::expected(PAGE, &now),
        now,
        "QUORATE_GOLDEN=write updates the page"
    );
}
