//! What a user can do on a page: its fields, buttons and links, by their labels.

use cluster_tests::http::{Response, attribute};

/// A button or a link.
pub struct Control {
    pub label: String,
    pub is_primary: bool,
    pub address: String,
    /// What a button submits; none for a link.
    pub fields: Option<Vec<Field>>,
}

pub struct Field {
    /// None if the user cannot see it.
    pub label: Option<String>,
    pub name: String,
    pub value: String,
}

/// An opening or closing tag, with the text that follows it.
struct Tag {
    name: String,
    attributes: String,
    text: String,
    /// The place of the form that it belongs to.
    form: Option<usize>,
}

impl Tag {
    fn get(&self, name: &str) -> String {
        attribute(&self.attributes, name)
    }

    fn field(&self, label: Option<String>) -> Field {
        Field {
            label,
            name: self.get("name"),
            value: self.get("value"),
        }
    }
}

/// The controls that work without scripts, in the order of the page.
pub fn controls(page: &Response) -> Vec<Control> {
    let tags = tags(page.main());
    let control = |(place, tag): (usize, &Tag)| {
        let (address, fields) = match &*tag.name {
            "a" => (tag.get("href"), None),
            "button" if tag.get("type") != "button" => {
                let own = Some(tag.get("formaction")).filter(|it| !it.is_empty());
                let mut fields = fields(&tags, tag.form?);
                fields.extend(Some(tag.field(None)).filter(|it| !it.name.is_empty()));
                (own.unwrap_or(tags[tag.form?].get("action")), Some(fields))
            }
            _ => return None,
        };
        Some(Control {
            label: text_of(&tags[place..]),
            is_primary: tag.get("class").split(' ').any(|class| class == "primary"),
            address,
            fields,
        })
    };
    tags.iter().enumerate().filter_map(control).collect()
}

/// Whether the page reports an error. Scripts keep some ready in hidden elements.
pub fn shows_error(page: &Response) -> bool {
    let is_shown = |pair: &[Tag]| pair[1].get("role") == "alert" && !pair[0].attributes.ends_with(" hidden");
    tags(page.main()).windows(2).any(is_shown)
}

fn fields(tags: &[Tag], form: usize) -> Vec<Field> {
    let label = |input: &Tag| {
        let is_its_label = |tag: &Tag| tag.name == "label" && tag.get("for") == input.get("id");
        let place = tags.iter().position(is_its_label);
        Some(text_of(&tags[place.filter(|_| !input.get("id").is_empty())?..]))
    };
    let inputs = tags.iter().filter(|tag| tag.name == "input" && tag.form == Some(form));
    let sent = inputs.filter(|input| input.get("type") != "checkbox" && !input.get("name").is_empty());
    sent.map(|input| input.field(label(input))).collect()
}

/// The text of the element that the first tag opens.
fn text_of(tags: &[Tag]) -> String {
    let end = format!("/{}", tags[0].name);
    let inner = tags.iter().take_while(|tag| tag.name != end);
    Vec::from_iter(inner.flat_map(|tag| tag.text.split_whitespace())).join(" ")
}

fn tags(html: &str) -> Vec<Tag> {
    let (mut tags, mut open) = (Vec::<Tag>::new(), None);
    let html = html.replace('\n', " ");
    for (tag, text) in html.split('<').skip(1).filter_map(|part| part.split_once('>')) {
        let (name, attributes) = tag.split_at(tag.find(' ').unwrap_or(tag.len()));
        match name {
            "form" => open = Some(tags.len()),
            "/form" => open = None,
            _ => {}
        }
        let id = attribute(attributes, "form");
        let is_named = |tag: &Tag| !id.is_empty() && tag.name == "form" && tag.get("id") == id;
        let form = tags.iter().position(is_named).or(open);
        tags.push(Tag {
            name: name.to_owned(),
            attributes: attributes.to_owned(),
            text: text.to_owned(),
            form,
        });
    }
    tags
}
