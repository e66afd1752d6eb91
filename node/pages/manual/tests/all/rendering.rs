//! Markdown as HTML and as text.

use quorate_message::manual::path_of;

use crate::markdown::{render, sections};

fn html(markdown: &str) -> String {
    render("docs/guide/operate/alerts.md", markdown, path_of).html
}

#[track_caller]
fn assert_renders(markdown: &str, part: &str) {
    let html = html(markdown);
    assert!(html.contains(part), "{html}");
}

#[test]
fn headings_get_the_anchors_of_github() {
    let markdown = "# A node's `key_file`, Wi-Fi & 802.1X\n## Limits\n## Limits\n### [Größe](a.md)";
    let page = render("README.md", markdown, path_of);
    let anchors = Vec::from_iter(page.sections.iter().map(|it| (it.level, it.anchor.as_str())));
    assert_eq!(
        anchors,
        [
            (1, "a-nodes-key_file-wi-fi--8021x"),
            (2, "limits"),
            (2, "limits-1"),
            (3, "größe")
        ]
    );
    assert!(page.html.contains(r#"<h2 id="limits-1">Limits<a "#), "{}", page.html);
}

#[test]
fn links_lead_to_served_pages_or_become_text() {
    assert_renders(
        "[a](../../reference/api.md#b)",
        r#"<a href="/manual/reference/api#b">a</a>"#,
    );
    assert_renders("[a](#b)", r#"<a href="/manual/operate/alerts#b">a</a>"#);
    assert_renders(
        "[a](https://example.org/a.md)",
        r#"<a href="https://example.org/a.md">a</a>"#,
    );
    assert_renders(
        "[a](../../../bench/README.md).",
        "<p>a (<code>bench/README.md</code>).</p>",
    );
    assert_renders("[`README.md`](../../../README.md)", "<p><code>README.md</code></p>");
}

#[test]
fn nothing_needs_an_inline_style_or_script() {
    let html = html("| a |\n|--:|\n| b |\n\n<script>alert(1)</script>\n\nc <b>d</b>");
    assert!(
        !html.contains("style") && !html.contains("<script") && !html.contains("<b>"),
        "{html}"
    );
}

#[test]
fn tables_code_and_tasks_work_with_a_keyboard() {
    assert_renders("| a |\n|---|\n| b |", r#"tabindex="0"><table>"#);
    assert_renders("```sh\na < b\n```", "<pre tabindex=\"0\"><code>a &lt; b\n</code></pre>");
    assert_renders("- [x] a", r#"<input type="checkbox" aria-label="Done" checked>a"#);
}

#[test]
fn the_text_of_a_section_has_no_markup() {
    let found = sections("# Title\n\nA **bold** [link](a.md),\n`code`.\n\n## Next\n\n| a | b |\n|---|---|\n| c | d |");
    let texts = Vec::from_iter(found.iter().map(|it| (it.heading.as_str(), it.text.as_str())));
    assert_eq!(texts, [("Title", "A bold link, code."), ("Next", "a · b · c · d")]);
}
