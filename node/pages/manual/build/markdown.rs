//! Turns one Markdown file into HTML, and into plain text for the search.
//!
//! The HTML has no inline styles and none of the file's own tags, so it needs nothing that the
//! Content-Security-Policy forbids.

use pulldown_cmark::{Alignment, Event, HeadingLevel, Options, Parser, Tag, TagEnd, html};

pub struct Rendered {
    pub html: String,
    /// The first one has the title of the page.
    pub sections: Vec<Section>,
}

/// A heading and the text up to the next one.
pub struct Section {
    pub level: u8,
    pub anchor: String,
    pub heading: String,
    pub text: String,
}

/// Reads Markdown with the extensions of GitHub that the documents use.
pub fn parse(markdown: &str) -> Parser<'_> {
    Parser::new_ext(markdown, Options::ENABLE_TABLES | Options::ENABLE_TASKLISTS)
}

/// Where a link in `file` leads, as a path in the repository with its `#anchor`. `None` for a URL.
pub fn resolve(file: &str, link: &str) -> Option<String> {
    if link.contains(':') {
        return None;
    }
    if link.starts_with('#') {
        return Some(format!("{file}{link}"));
    }
    let (path, anchor) = link.split_at(link.find('#').unwrap_or(link.len()));
    let mut steps = Vec::from_iter(file.split('/'));
    steps.pop();
    for step in path.split('/') {
        match step {
            "" | "." => {}
            ".." if steps.last().is_some_and(|last| *last != "..") => steps.truncate(steps.len() - 1),
            _ => steps.push(step),
        }
    }
    Some(steps.join("/") + anchor)
}

/// `address_of` says where a path in the repository is served. A link to anything else becomes text with that path.
pub fn render(file: &str, markdown: &str, mut address_of: impl FnMut(&str) -> Option<String>) -> Rendered {
    let sections = sections(markdown);
    let mut anchors = sections.iter().map(|section| section.anchor.as_str());
    let (mut events, mut anchor, mut unserved) = (Vec::new(), "", None);
    let raw = |html: &str| Event::Html(html.to_owned().into());
    for mut event in parse(markdown) {
        if let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = &mut event
            && let Some(path) = resolve(file, dest_url)
        {
            let Some(address) = address_of(&path) else {
                unserved = Some(path);
                continue;
            };
            *dest_url = address.into();
        }
        match event {
            Event::End(TagEnd::Link | TagEnd::Image) if unserved.is_some() => {
                let path = unserved.take().unwrap_or_default();
                if !matches!(events.last(), Some(Event::Text(label) | Event::Code(label)) if **label == *path) {
                    events.extend([raw(" ("), Event::Code(path.into()), raw(")")]);
                }
            }
            Event::Start(Tag::Heading { level, .. }) => {
                anchor = anchors.next().unwrap_or_default();
                events.push(raw(&format!("<{level} id=\"{anchor}\">")));
            }
            Event::End(TagEnd::Heading(level)) if level != HeadingLevel::H1 => {
                let link = format!(r##"<a class="anchor" href="#{anchor}" aria-hidden="true" tabindex="-1"></a>"##);
                events.extend([raw(&link), event]);
            }
            // What scrolls must take the focus, so that a keyboard can scroll it.
            Event::Start(Tag::Table(columns)) => events.extend([
                raw(r#"<div class="scrolling" role="group" aria-label="Table" tabindex="0">"#),
                Event::Start(Tag::Table(vec![Alignment::None; columns.len()])),
            ]),
            Event::End(TagEnd::Table) => events.extend([event, raw("</div>")]),
            Event::Start(Tag::CodeBlock(_)) => events.push(raw(r#"<pre tabindex="0"><code>"#)),
            Event::TaskListMarker(is_done) => {
                let checked = if is_done { " checked" } else { "" };
                events.push(raw(&format!(r#"<input type="checkbox" aria-label="Done"{checked}>"#)));
            }
            Event::Html(tag) | Event::InlineHtml(tag) => events.push(Event::Text(tag)),
            _ => events.push(event),
        }
    }
    let mut html = String::new();
    html::push_html(&mut html, events.into_iter());
    Rendered { html, sections }
}

pub fn sections(markdown: &str) -> Vec<Section> {
    let (mut sections, mut is_heading) = (Vec::<Section>::new(), false);
    for event in parse(markdown) {
        let text = match &event {
            Event::Start(Tag::Heading { level, .. }) => {
                is_heading = true;
                sections.push(Section {
                    level: *level as u8,
                    anchor: String::new(),
                    heading: String::new(),
                    text: String::new(),
                });
                continue;
            }
            Event::End(TagEnd::Heading(_)) => {
                is_heading = false;
                continue;
            }
            Event::Text(text) | Event::Code(text) => &**text,
            Event::End(TagEnd::Emphasis | TagEnd::Strong | TagEnd::Link) => continue,
            Event::End(TagEnd::TableCell) => " · ",
            Event::End(_) | Event::Start(Tag::List(_)) | Event::SoftBreak | Event::HardBreak => " ",
            _ => continue,
        };
        match sections.last_mut() {
            Some(section) if is_heading => section.heading += text,
            Some(section) => section.text += text,
            None => {}
        }
    }
    let mut taken = Vec::new();
    for section in &mut sections {
        let words = Vec::from_iter(section.text.split_whitespace());
        section.text = words.join(" ").trim_end_matches([' ', '·']).to_owned();
        section.anchor = anchor(&section.heading, &taken);
        taken.push(section.anchor.clone());
    }
    sections
}

/// The anchor that GitHub gives to a heading, so that the same links work there.
fn anchor(heading: &str, taken: &[String]) -> String {
    let is_dropped = |c: char| !c.is_alphanumeric() && !" -_".contains(c);
    let plain = heading.to_lowercase().replace(is_dropped, "").replace(' ', "-");
    let (mut anchor, mut repeats) = (plain.clone(), 0);
    while taken.contains(&anchor) {
        repeats += 1;
        anchor = format!("{plain}-{repeats}");
    }
    anchor
}
