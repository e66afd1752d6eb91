//! Reads a document in parts, as small trees: the children of the container, one after another.

use quick_xml::{
    Reader, XmlVersion,
    escape::resolve_xml_entity,
    events::{BytesRef, BytesStart, Event},
};
use quorate_message::{Message, msg};
use zeroize::Zeroizing;

use crate::formats::{error::ImportError, text::newlines};
use crate::limits;

/// An element and its content. Names are without namespace and in lower case; declarations of namespaces are left out.
pub(crate) struct Element {
    pub(crate) name: String,
    pub(crate) line: u64,
    attributes: Vec<(String, String)>,
    /// The text directly in it; [`text`](Self::text) trims it.
    text: Zeroizing<String>,
    pub(crate) children: Vec<Element>,
}

impl Element {
    /// The first child of this name.
    pub(crate) fn child(&self, name: &str) -> Option<&Element> {
        self.children.iter().find(|child| child.name == name)
    }

    /// The first element along a path of names.
    pub(crate) fn at(&self, path: &[&str]) -> Option<&Element> {
        path.iter().try_fold(self, |element, name| element.child(name))
    }

    /// The first element with this name at any depth.
    pub(crate) fn find(&self, name: &str) -> Option<&Element> {
        self.child(name)
            .or_else(|| self.children.iter().find_map(|child| child.find(name)))
    }

    pub(crate) fn attribute(&self, name: &str) -> Option<&str> {
        let found = self.attributes.iter().find(|(known, _)| known == name);
        found.map(|(_, value)| value.trim())
    }

    /// The names of its attributes.
    pub(crate) fn attributes(&self) -> impl Iterator<Item = &str> {
        self.attributes.iter().map(|(name, _)| name.as_str())
    }

    pub(crate) fn text(&self) -> &str {
        self.text.trim()
    }

    /// The text along a path, unless it is empty.
    pub(crate) fn text_at(&self, path: &[&str]) -> Option<&str> {
        self.at(path).map(Element::text).filter(|text| !text.is_empty())
    }
}

/// The part of an identifier after the last `#`, `:` or `/`, in lower case: `aes128-cbc`.
pub(crate) fn fragment(uri: &str) -> String {
    uri.rsplit(['#', ':', '/'])
        .next()
        .unwrap_or(uri)
        .trim()
        .to_ascii_lowercase()
}

/// A document that is being read.
pub(crate) struct Document<'a> {
    reader: Reader<&'a [u8]>,
    input: &'a [u8],
    /// The position up to which lines were counted, and the line there.
    counted: usize,
    line: u64,
    /// Whether the container is an empty element, which has no end tag.
    is_empty: bool,
}

impl<'a> Document<'a> {
    pub(crate) fn new(input: &'a str) -> Self {
        let mut reader = Reader::from_str(input);
        reader.config_mut().check_end_names = true;
        Self {
            reader,
            input: input.as_bytes(),
            counted: 0,
            line: 1,
            is_empty: false,
        }
    }

    /// Enters the container, the outermost element. Returns it without its children.
    pub(crate) fn enter(&mut self) -> Result<Element, ImportError> {
        loop {
            let event = self.event()?;
            self.is_empty = matches!(event, Event::Empty(_));
            match event {
                Event::Start(start) | Event::Empty(start) => return self.element(&start),
                Event::Eof => return Err(ImportError::Unreadable(msg::file_is_empty())),
                _ => {}
            }
        }
    }

    /// The next child of the container; `None` at its end.
    pub(crate) fn part(&mut self) -> Result<Option<Element>, ImportError> {
        if self.is_empty {
            return Ok(None);
        }
        loop {
            match self.event()? {
                Event::Start(start) => {
                    let element = self.element(&start)?;
                    return self.inside(element).map(Some);
                }
                Event::Empty(start) => return self.element(&start).map(Some),
                Event::End(_) => return Ok(None),
                Event::Eof => return Err(self.error(msg::xml_incomplete())),
                _ => {}
            }
        }
    }

    /// Reads an element to its end.
    fn inside(&mut self, element: Element) -> Result<Element, ImportError> {
        let mut open = vec![element];
        let (mut elements, mut bytes) = (1, 0);
        loop {
            let event = self.event()?;
            match event {
                Event::Start(start) => {
                    elements += 1;
                    open.push(self.element(&start)?);
                }
                Event::Empty(start) => {
                    elements += 1;
                    let element = self.element(&start)?;
                    if let Some(parent) = open.last_mut() {
                        parent.children.push(element);
                    }
                }
                Event::Text(text) => bytes += push_text(&mut open, &text),
                Event::CData(text) => bytes += push_text(&mut open, &text),
                Event::GeneralRef(reference) => {
                    let symbol = self.resolve(&reference)?;
                    bytes += push_text(&mut open, symbol.encode_utf8(&mut [0; 4]));
                }
                Event::End(_) => {
                    let closed = open.pop().expect("invariant: the end of the outermost element returns");
                    match open.last_mut() {
                        Some(parent) => parent.children.push(closed),
                        None => return Ok(closed),
                    }
                }
                Event::Eof => return Err(self.error(msg::xml_incomplete())),
                Event::Comment(_) | Event::Decl(_) | Event::PI(_) | Event::DocType(_) => {}
            }
            if open.len() > limits::XML_DEPTH || elements > limits::XML_ELEMENTS || bytes > limits::XML_PART_BYTES {
                return Err(self.error(msg::xml_element_too_large()));
            }
        }
    }

    /// The next event. Updates the current line.
    fn event(&mut self) -> Result<Event<'a>, ImportError> {
        let position = usize::try_from(self.reader.buffer_position()).unwrap_or(usize::MAX);
        self.count_to(position);
        match self.reader.read_event() {
            Ok(Event::DocType(_)) => Err(self.error(msg::xml_has_doctype())),
            Ok(event) => Ok(event),
            Err(error) => {
                let position = usize::try_from(self.reader.error_position()).unwrap_or(usize::MAX);
                self.count_to(position);
                Err(self.malformed(error))
            }
        }
    }

    fn count_to(&mut self, position: usize) {
        let position = position.min(self.input.len());
        if position > self.counted {
            self.line += newlines(&self.input[self.counted..position]);
            self.counted = position;
        }
    }

    fn element(&self, start: &BytesStart) -> Result<Element, ImportError> {
        let mut attributes = Vec::new();
        for attribute in start.attributes().with_checks(false) {
            let attribute = attribute.map_err(|error| self.malformed(error))?;
            let value = attribute
                .normalized_value(XmlVersion::Implicit1_0)
                .map_err(|error| self.malformed(error))?;
            let name: &str = attribute.key.as_ref();
            if name.starts_with("xmlns") {
                continue;
            }
            if attributes.len() >= limits::XML_DEPTH || value.len() > limits::ROW_BYTES {
                return Err(self.error(msg::xml_element_too_large()));
            }
            attributes.push((local(name), value.into_owned()));
        }
        Ok(Element {
            name: local(start.name().as_ref()),
            line: self.line,
            attributes,
            text: Zeroizing::default(),
            children: Vec::new(),
        })
    }

    /// One of the five entities that XML defines itself, or a character by its number.
    fn resolve(&self, reference: &BytesRef) -> Result<char, ImportError> {
        if let Some(symbol) = reference.resolve_char_ref().map_err(|error| self.malformed(error))? {
            return Ok(symbol);
        }
        let symbol = resolve_xml_entity(reference).and_then(|text| text.chars().next());
        symbol.ok_or_else(|| self.error(msg::xml_entity_unknown()))
    }

    pub(crate) fn error(&self, sentence: Message) -> ImportError {
        ImportError::document(self.line, sentence)
    }

    /// The parser's error may quote the file.
    fn malformed(&self, error: impl ToString) -> ImportError {
        self.error(msg::xml_malformed(crate::formats::quote::shortened(
            &error.to_string(),
            200,
        )))
    }
}

fn push_text(open: &mut [Element], text: &str) -> usize {
    if let Some(element) = open.last_mut() {
        element.text.push_str(text);
    }
    text.len()
}

fn local(name: &str) -> String {
    name.rsplit(':').next().unwrap_or(name).to_ascii_lowercase()
}
