//! What to enter on a device, filled in with the values of a client.
//!
//! | Placeholder | Value |
//! |---|---|
//! | `{address}`, `{port}` | A node's RADIUS address |
//! | `{n}` | The node's number, starting at 1 |
//! | `{secret}` | The shared secret |
//! | `{timeout}`, `{total}` | The timeout of one try and of all tries, in seconds |
//! | `{tries}`, `{retries}` | The number of tries, with and without the first |

use crate::Preset;

/// The values of a client and its cluster.
#[derive(Clone, Copy)]
pub struct Values<'a> {
    /// The host and RADIUS port of each node.
    pub servers: &'a [(String, u16)],
    /// What to display in place of the shared secret.
    pub secret: &'a str,
    /// The client's timeout for one try, in ms.
    pub retry_timeout_ms: u32,
    /// The client's number of tries.
    pub retry_tries: u8,
}

/// One form to fill in, or one block of commands.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// A menu path, a file name or `CLI`.
    pub path: &'static str,
    /// Either all of them have a field, or none has.
    pub rows: Vec<Row>,
}

/// A field and its value, or a line of text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    /// The field's label. Empty for a command or a line in a file.
    pub field: &'static str,
    /// What to enter. Check boxes are `☑` or `☐`.
    pub value: String,
}

/// The template of a [`Step`]: its path and its rows.
#[derive(Debug)]
pub(crate) struct Screen(pub &'static str, pub &'static [Rows]);

/// How often a template is filled in.
#[derive(Debug)]
pub(crate) enum Rows {
    Once(Template),
    EachNode(Template),
    /// For the node with this index, if there is one. Some devices have only a primary and a secondary server.
    Node(usize, Template),
}

/// Rows with placeholders.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Template {
    /// Labels and their values.
    Fields(&'static [(&'static str, &'static str)]),
    Lines(&'static [&'static str]),
}

impl Preset {
    /// What to enter on the device, in order.
    pub fn instructions(&self, values: &Values<'_>) -> Vec<Step> {
        let steps = self.screens.iter().map(|Screen(path, rows)| Step {
            path,
            rows: rows.iter().flat_map(|rows| rows.fill(values)).collect(),
        });
        steps.filter(|step| !step.rows.is_empty()).collect()
    }
}

impl Rows {
    fn fill(&self, values: &Values<'_>) -> Vec<Row> {
        let (nodes, template) = match *self {
            Rows::Once(template) => (0..1, template),
            Rows::EachNode(template) => (0..values.servers.len(), template),
            Rows::Node(index, template) => (index..values.servers.len().min(index + 1), template),
        };
        let mut rows = Vec::new();
        for node in nodes {
            let row = |field, text| Row {
                field,
                value: values.fill(text, node),
            };
            match template {
                Template::Fields(fields) => rows.extend(fields.iter().map(|&(field, value)| row(field, value))),
                Template::Lines(lines) => rows.extend(lines.iter().map(|&line| row("", line))),
            }
        }
        rows
    }
}

impl Values<'_> {
    fn fill(&self, template: &str, node: usize) -> String {
        let timeout = self.retry_timeout_ms.div_ceil(1_000);
        let mut text = template
            .replace("{n}", &(node + 1).to_string())
            .replace("{timeout}", &timeout.to_string())
            .replace("{total}", &(timeout * u32::from(self.retry_tries)).to_string())
            .replace("{tries}", &self.retry_tries.to_string())
            .replace("{retries}", &self.retry_tries.saturating_sub(1).to_string());
        if let Some((address, port)) = self.servers.get(node) {
            text = text.replace("{port}", &port.to_string()).replace("{address}", address);
        }
        // Last, because a secret can contain braces.
        text.replace("{secret}", self.secret)
    }
}
