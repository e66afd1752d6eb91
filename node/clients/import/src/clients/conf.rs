//! The `client` sections of FreeRADIUS's `clients.conf`, including those within other sections.
//!
//! No other file is read, and no host name is resolved.

use std::collections::BTreeMap;

use quorate_api::{ClientSettings, Confidential};
use quorate_message::{FieldError, msg};
use zeroize::Zeroizing;

use super::conf_syntax::{Settings, Statement, statements};
use super::{ClientFile, address};
use crate::formats::{ImportError, fields, quote::quoted, text};

const MESSAGE_AUTHENTICATOR: &str = "require_message_authenticator";

const TEMPLATE: &str = "$template";

/// Settings that affect logins, but have no counterpart in a client.
const NOT_IMPORTED: [&str; 2] = ["virtual_server", "coa_server"];

struct Section {
    line: u64,
    kind: String,
    name: String,
    /// The templates that fill in the settings that it lacks.
    templates: Vec<String>,
    settings: Settings,
}

pub(super) fn is_recognised(input: &[u8]) -> bool {
    text::lines(input).any(|(_, line)| {
        let rest = line.trim_ascii_start().strip_prefix(b"client").unwrap_or_default();
        let next = rest.iter().find(|byte| matches!(byte, b'{' | b',' | b';'));
        rest.first().is_some_and(u8::is_ascii_whitespace) && next == Some(&b'{')
    })
}

pub(super) fn read(input: &[u8], file: &mut ClientFile) -> Result<(), ImportError> {
    let (mut open, mut variables) = (Vec::<Section>::new(), Settings::new());
    let mut templates = BTreeMap::new();
    for (line, text) in joined_lines(text::whole(input)?) {
        let all = statements(&text).ok_or_else(|| ImportError::document(line, msg::expected_setting_or_section()))?;
        for statement in all {
            match statement {
                Statement::Open(kind, name) => open.push(Section {
                    line,
                    kind: kind.to_owned(),
                    templates: Vec::new(),
                    name: name.to_owned(),
                    settings: Settings::new(),
                }),
                Statement::Set(key, value) => {
                    let own = open.last().map(|it| &it.settings);
                    let value = value.resolve(&|name| own.and_then(|it| it.get(name)).or(variables.get(name)));
                    let settings = open.last_mut().map_or(&mut variables, |it| &mut it.settings);
                    let entry = settings.entry(key.to_owned());
                    entry.and_modify(|it| *it = Err(msg::is_given_twice())).or_insert(value);
                }
                Statement::Include => file.note(msg::at_line(line, msg::include_not_followed())),
                Statement::Template(name) => match open.last_mut() {
                    Some(section) => section.templates.push(name.to_owned()),
                    None => return Err(ImportError::document(line, msg::expected_setting_or_section())),
                },
                Statement::Close => {
                    let mut section = open
                        .pop()
                        .ok_or_else(|| ImportError::document(line, msg::braces_do_not_match()))?;
                    section.fill_in(&templates);
                    if open.last().is_some_and(|outer| outer.kind == "templates") {
                        templates.insert(section.kind, section.settings);
                    } else if section.kind == "client" {
                        section.add_to(file)?;
                    }
                }
            }
        }
    }
    match open.pop() {
        Some(section) => Err(ImportError::document(section.line, msg::braces_do_not_match())),
        None => Ok(()),
    }
}

/// The lines with their numbers. One that ends in a backslash continues in the next.
fn joined_lines(text: &str) -> impl Iterator<Item = (u64, Zeroizing<String>)> {
    let mut lines = (1..).zip(text.lines());
    std::iter::from_fn(move || {
        let (number, first) = lines.find(|(_, line)| !line.trim_start().starts_with('#'))?;
        let mut whole = Zeroizing::new(first.to_owned());
        while whole.ends_with('\\') {
            whole.pop();
            whole.extend(lines.next().map(|(_, line)| line));
        }
        Some((number, whole))
    })
}

impl Section {
    fn fill_in(&mut self, templates: &BTreeMap<String, Settings>) {
        for name in &self.templates {
            let Some(template) = templates.get(name) else {
                self.settings
                    .insert(TEMPLATE.to_owned(), Err(msg::template_not_in_file(quoted(name))));
                continue;
            };
            for (key, value) in template {
                self.settings.entry(key.clone()).or_insert_with(|| value.clone());
            }
        }
    }

    fn add_to(&self, file: &mut ClientFile) -> Result<(), ImportError> {
        for key in NOT_IMPORTED.into_iter().filter(|key| self.settings.contains_key(*key)) {
            file.note(msg::setting_not_imported(key));
        }
        if self.settings.contains_key(MESSAGE_AUTHENTICATOR) && !self.must_sign() {
            file.note(msg::setting_not_imported("require_message_authenticator = no/auto"));
        }
        let client = self.client(file);
        file.add(self.line, &self.name, client)
    }

    fn client(&self, file: &mut ClientFile) -> Result<ClientSettings, FieldError> {
        self.value(TEMPLATE)?;
        if !matches!(self.value("proto")?, None | Some("udp" | "*")) {
            return Err(FieldError::new(
                "proto",
                msg::is_not_supported(),
                msg::use_one_of("udp, *"),
            ));
        }
        let secret = self.value("secret")?;
        let secret = secret.ok_or_else(|| FieldError::new("secret", msg::is_missing(), None))?;
        let (address, short) = (self.address()?, self.value("shortname")?);
        // Short names need not be unique, so they only replace a name that is an address.
        let is_address = address == self.name || address.split('/').next() == Some(self.name.as_str());
        let mut notes = Vec::new();
        let address = address::network(&address, &mut notes);
        file.note_all(notes);
        let name = match short {
            Some(short) if is_address && !short.is_empty() => file.distinct_name(Some(short), &address),
            _ => self.name.clone(),
        };
        Ok(ClientSettings {
            note: short.filter(|short| *short != name).map(str::to_owned),
            name: Some(name),
            networks: Some(vec![address]),
            secret: Some(Confidential::new(secret)),
            require_message_authenticator: self.must_sign().then_some(true),
            ..ClientSettings::default()
        })
    }

    /// FreeRADIUS's own example says `no`, so that is no decision to accept CVE-2024-3596. Only `yes` is imported.
    fn must_sign(&self) -> bool {
        let value = self.value(MESSAGE_AUTHENTICATOR).ok().flatten();
        value.is_some_and(|text| fields::boolean(MESSAGE_AUTHENTICATOR, text) == Ok(true))
    }

    /// In the format of version 1, the section's name is the address.
    fn address(&self) -> Result<String, FieldError> {
        let address = match [self.value("ipaddr")?, self.value("ipv4addr")?, self.value("ipv6addr")?] {
            [None, None, None] => self.name.as_str(),
            [None, None, Some("*")] => "::",
            [Some(one), None, None] | [None, Some(one), None] | [None, None, Some(one)] => one,
            _ => return Err(FieldError::new("ipaddr", msg::is_given_twice(), None)),
        };
        Ok(match (address, self.value("netmask")?) {
            (_, Some(length)) => format!("{address}/{length}"),
            ("*" | "0.0.0.0", None) => "0.0.0.0/0".to_owned(),
            ("::", None) => "::/0".to_owned(),
            (_, None) => address.to_owned(),
        })
    }

    fn value(&self, key: &str) -> Result<Option<&str>, FieldError> {
        match self.settings.get(key) {
            Some(Ok(text)) => Ok(Some(text.as_str())),
            Some(Err(problem)) => Err(FieldError::new(key, problem.clone(), None)),
            None => Ok(None),
        }
    }
}
