//! Reads `examples.txt`.

use std::sync::LazyLock;

/// Longer examples continue on further lines, so that they fit a terminal of 80 columns.
const LINE_CHARS: usize = 76;

static ALL: LazyLock<Vec<Example>> = LazyLock::new(|| {
    let root = crate::cli::command();
    let lines = include_str!("examples.txt")
        .lines()
        .skip(1)
        .filter(|line| !line.is_empty());
    lines
        .flat_map(alternatives)
        .map(|line| Example::new(&root, line))
        .collect()
});

pub(super) struct Example {
    /// The words that name its command, without `quorate`.
    pub(super) path: String,
    /// All its words, without `quorate`.
    pub(super) line: String,
}

impl Example {
    fn new(root: &clap::Command, line: String) -> Self {
        let (mut command, mut path) = (root, Vec::new());
        for word in line.split(' ') {
            let Some(sub) = command.find_subcommand(word) else {
                break;
            };
            command = sub;
            path.push(word);
        }
        let path = path.join(" ");
        Self { path, line }
    }

    pub(super) fn uses(&self, option: &str) -> bool {
        let mut words = self.line.split([' ', '=']);
        words.any(|word| word.strip_prefix("--") == Some(option))
    }
}

/// The examples of a command, or the first of each of its subcommands. The root has the path `""`, and none.
pub(super) fn of(path: &str) -> Vec<&'static Example> {
    let is_below = |example: &Example| {
        example
            .path
            .strip_prefix(path)
            .is_some_and(|rest| rest.starts_with(' '))
    };
    let mut found = Vec::from_iter(ALL.iter().filter(|it| it.path == path || is_below(it)));
    found.dedup_by(|next, first| next.path == first.path && next.path != path);
    found
}

pub(super) fn text<'a>(examples: impl Iterator<Item = &'a Example>) -> String {
    let mut text = "Examples:".to_owned();
    for example in examples {
        let mut line = "  quorate".to_owned();
        for (place, part) in example.line.split(" --").enumerate() {
            let part = if place == 0 {
                part.to_owned()
            } else {
                format!("--{part}")
            };
            if line.len() + part.len() > LINE_CHARS {
                text += &format!("\n{line} \\");
                line = " ".repeat(5);
            }
            line += &format!(" {part}");
        }
        text += &format!("\n{line}");
    }
    text
}

fn alternatives(line: &str) -> Vec<String> {
    match line.split(' ').find(|word| word.contains('|')) {
        Some(word) => word.split('|').map(|one| line.replacen(word, one, 1)).collect(),
        None => vec![line.to_owned()],
    }
}
