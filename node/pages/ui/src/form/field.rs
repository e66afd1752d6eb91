//! The kinds of fields.

use quorate_address::list;
use serde_json::Value;

use super::defaults::DefaultValue;
use crate::limits;
use crate::prelude::*;

#[derive(Clone, Default)]
#[must_use]
pub struct Field {
    /// The path in the request: `name`, `modes.one_step`, `factors[1]`.
    pub(super) name: String,
    pub(super) label: Text,
    pub(super) kind: Kind,
    pub(super) hint: Option<Text>,
    pub(super) example: String,
    pub(super) initial: Value,
    /// What is sent if it is empty; null for nothing.
    pub(super) if_empty: Value,
    pub(super) is_required: bool,
    pub(super) has_focus: bool,
    pub(super) is_of_digits: bool,
    pub(super) autocomplete: &'static str,
    pub(super) suggestions: Vec<String>,
    /// The page that searches and checks its values; see [`Field::picked_from`].
    pub(super) source: Option<&'static str>,
    /// Remarks on single values, which do not prevent saving.
    pub(super) warnings: Vec<(String, Text)>,
    /// How the API splits the lines of a list before it numbers the entries in its errors.
    pub(super) splitter: Option<list::Reader>,
    pub(super) default: DefaultValue,
    pub(super) is_left_out_of_copies: bool,
    pub(super) class: &'static str,
}

/// Values with their labels.
pub(super) type Options = Vec<(String, Text)>;

#[derive(Clone, Default)]
pub(super) enum Kind {
    #[default]
    Line,
    Verbatim,
    Area,
    Secret,
    Password,
    Number,
    Switch,
    List,
    Pairs,
    Day,
    Moment,
    File,
    Hidden,
    Part(Html),
    /// With the unit of the API, in ms.
    Duration(u64),
    Choice(Options),
    Choices(Options),
    Picks(Options),
    Presets(Vec<(&'static str, Text, Html)>),
    Rows(Vec<Field>),
    Variants(Vec<(&'static str, Text, Vec<Field>)>),
    Group(Vec<Field>),
    Folded(Vec<Field>),
    /// An object that is there only if its switch is on.
    Optional(Vec<Field>),
}

macro_rules! plain_kinds {
    ($($(#[$doc:meta])* $function:ident => $kind:ident;)*) => {$(
        $(#[$doc])*
        pub fn $function(name: &str, label: Text) -> Self {
            Self::new(name, label, Kind::$kind)
        }
    )*};
}

impl Field {
    fn new(name: &str, label: Text, kind: Kind) -> Self {
        Self {
            name: name.to_owned(),
            label,
            kind,
            autocomplete: "off",
            ..Self::default()
        }
    }

    plain_kinds! {
        line => Line;
        /// A line that keeps the spaces at its ends.
        verbatim => Verbatim;
        area => Area;
        /// A secret that is being set. It stays in the form if another field is wrong.
        secret => Secret;
        /// The visitor's own password, which is never sent back.
        password => Password;
        number => Number;
        switch => Switch;
        /// Texts, one per line.
        list => List;
        /// An object, with `name = value` on each line.
        pairs => Pairs;
        /// A date, as a text such as `2027-03-01`.
        day => Day;
        /// Day and time; ms since 1970 in the API.
        moment => Moment;
        file => File;
    }

    /// A list whose errors count entries, of which a line may have several. Those of networks count lines.
    pub fn entries(name: &str, label: Text) -> Self {
        Self::split_list(name, label, list::entries)
    }

    /// The same for URLs.
    pub fn urls(name: &str, label: Text) -> Self {
        Self::split_list(name, label, list::urls)
    }

    /// The same for MAC addresses with their groups.
    pub fn devices(name: &str, label: Text) -> Self {
        Self::split_list(name, label, list::devices)
    }

    fn split_list(name: &str, label: Text, splitter: list::Reader) -> Self {
        Self {
            splitter: Some(splitter),
            ..Self::list(name, label)
        }
    }

    pub fn hidden(name: &str, value: impl ToString) -> Self {
        Self::new(name, "".text(), Kind::Hidden).initially(value.to_string())
    }

    /// Something other than a field, shown between the fields.
    pub fn part(part: impl IntoHtml) -> Self {
        Self::new("", "".text(), Kind::Part(part.html()))
    }

    /// A number with a choice of units. The API's own unit is the end of the name: `_ms`, `_s` or `_h`.
    pub fn duration(name: &str, label: Text) -> Self {
        let unit_ms = match name.rsplit('_').next() {
            Some("h") => 3_600_000,
            Some("s") => 1_000,
            _ => 1,
        };
        Self::new(name, label, Kind::Duration(unit_ms))
    }

    /// One of these. `true` and `false` are sent as such.
    pub fn choice(name: &str, label: Text, of: impl IntoIterator<Item = (impl ToString, Text)>) -> Self {
        Self::new(name, label, Kind::Choice(options(of)))
    }

    /// Any of these.
    pub fn choices(name: &str, label: Text, of: impl IntoIterator<Item = (impl ToString, Text)>) -> Self {
        Self::new(name, label, Kind::Choices(options(of)))
    }

    /// Any of a long list, in the order in which they are picked. Only the picked ones are shown.
    pub fn picks(name: &str, label: Text, of: impl IntoIterator<Item = (impl ToString, Text)>) -> Self {
        Self::new(name, label, Kind::Picks(options(of))).if_empty(Vec::<Value>::new())
    }

    /// One of these cards, each with its value, title and description. The empty value stands for no preset.
    ///
    /// With scripts, the elements of a description that have `data-field` and `data-value` are copied into the
    /// [picks](Self::picks) of the group with the class `preset-fields`. Without scripts, a preset hides that group.
    pub fn presets(name: &str, label: Text, of: Vec<(&'static str, Text, Html)>) -> Self {
        Self::new(name, label, Kind::Presets(of))
    }

    /// A list of objects with these fields. A row counts if its first field is filled in.
    pub fn rows(name: &str, label: Text, columns: Vec<Field>) -> Self {
        Self::new(name, label, Kind::Rows(columns)).if_empty(Vec::<Value>::new())
    }

    /// One of several ways, each with fields of its own: `"way"`, or `{"way": {fields}}`.
    pub fn variants(name: &str, label: Text, of: Vec<(&'static str, Text, Vec<Field>)>) -> Self {
        let nested = |(way, label, fields)| (way, label, Self::all_under(way, fields));
        Self::new("", label, Kind::Variants(of.into_iter().map(nested).collect())).under(name)
    }

    /// An object with these fields, or none. `initially(true)` turns it on in the form for a new object.
    pub fn optional(name: &str, label: Text, fields: Vec<Field>) -> Self {
        Self::new("", label, Kind::Optional(fields)).under(name)
    }

    /// Fields under a heading.
    pub fn group(heading: Text, fields: Vec<Field>) -> Self {
        Self::new("", heading, Kind::Group(fields))
    }

    /// Rarely needed fields. They are expanded on a click, or if one of them has an error.
    pub fn folded(heading: Text, fields: Vec<Field>) -> Self {
        Self::new("", heading, Kind::Folded(fields))
    }

    /// Gives a choice a first option that stands for no value.
    pub fn or_none(mut self, label: Text) -> Self {
        if let Kind::Choice(options) = &mut self.kind {
            options.insert(0, (String::new(), label));
        }
        self
    }

    pub fn hint(mut self, hint: Text) -> Self {
        self.hint = Some(hint);
        self
    }

    /// What the field shows, in grey, while it is empty.
    pub fn example(mut self, example: impl ToString) -> Self {
        self.example = example.to_string();
        self
    }

    /// Its value where the object has none.
    pub fn initially(mut self, value: impl Into<Value>) -> Self {
        self.initial = value.into();
        self
    }

    /// What to send if it is empty, where leaving it out would keep the previous value.
    pub fn if_empty(mut self, value: impl Into<Value>) -> Self {
        self.if_empty = value.into();
        self
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    pub fn is_required(&self) -> bool {
        self.is_required
    }

    pub fn required(mut self) -> Self {
        self.is_required = true;
        self
    }

    /// Makes phones show their numeric keypad.
    pub fn of_digits(mut self) -> Self {
        self.is_of_digits = true;
        self
    }

    pub fn focused(mut self) -> Self {
        self.has_focus = true;
        self
    }

    /// What browsers and password managers may fill in: `username`, `current-password`, `one-time-code`.
    pub fn autocomplete(self, autocomplete: &'static str) -> Self {
        Self { autocomplete, ..self }
    }

    pub fn suggesting(mut self, values: impl IntoIterator<Item = impl ToString>) -> Self {
        self.suggestions = values.into_iter().map(|value| value.to_string()).collect();
        self
    }

    /// For a line or picks with more options than a page can hold. `source` is a page that lists them. Scripts ask
    /// `source/options?q=` for matches and `source/warning?q=` about one value.
    pub fn picked_from(mut self, source: &'static str) -> Self {
        self.source = Some(source);
        self
    }

    /// For a value that two objects cannot share.
    pub fn not_copied(mut self) -> Self {
        self.is_left_out_of_copies = true;
        self
    }

    /// Classes of the style sheet, for a group or a field with a single control.
    pub fn class(self, class: &'static str) -> Self {
        Self { class, ..self }
    }

    /// The label of the field that has this path, among these fields and those that they contain.
    pub fn label_at(fields: &[Field], path: &str) -> Option<Text> {
        fields.iter().find_map(|field| match &field.kind {
            Kind::Group(inner) | Kind::Folded(inner) => Self::label_at(inner, path),
            Kind::Variants(ways) if field.name != path => ways.iter().find_map(|way| Self::label_at(&way.2, path)),
            _ => (field.name == path).then(|| field.label.clone()),
        })
    }

    /// The same fields in the object at this path.
    pub fn all_under(path: &str, fields: Vec<Field>) -> Vec<Field> {
        fields.into_iter().map(|field| field.under(path)).collect()
    }

    fn under(mut self, path: &str) -> Self {
        self.name = format!("{path}.{}", self.name).trim_matches('.').to_owned();
        let inner = |fields: &mut Vec<Field>| *fields = Self::all_under(path, std::mem::take(fields));
        match &mut self.kind {
            Kind::Group(fields) | Kind::Folded(fields) | Kind::Optional(fields) => inner(fields),
            Kind::Variants(ways) => ways.iter_mut().for_each(|way| inner(&mut way.2)),
            _ => {}
        }
        self
    }

    /// The fields of one row of a list.
    pub(super) fn row(&self, columns: &[Field], place: usize) -> Vec<Field> {
        Self::all_under(&format!("{}[{place}]", self.name), columns.to_vec())
    }

    /// The places of the rows that are filled in.
    pub(super) fn filled_rows(&self, columns: &[Field], values: &Values) -> Vec<usize> {
        let first = columns.first().map_or("", |column| &column.name);
        (0..limits::ROWS)
            .filter(|place| values.has(&format!("{}[{place}].{first}", self.name)))
            .collect()
    }

    /// The fields within this one that count, given what is chosen.
    pub(super) fn inner(&self, values: &Values) -> Vec<Field> {
        match &self.kind {
            Kind::Group(fields) | Kind::Folded(fields) => fields.clone(),
            Kind::Optional(fields) if values.has(&self.name) => fields.clone(),
            Kind::Variants(ways) => {
                let chosen = ways.iter().find(|way| way.0 == values.get(&self.name));
                chosen.map(|way| way.2.clone()).unwrap_or_default()
            }
            Kind::Rows(columns) => {
                let places = self.filled_rows(columns, values).into_iter();
                places.flat_map(|place| self.row(columns, place)).collect()
            }
            _ => Vec::new(),
        }
    }
}

fn options(of: impl IntoIterator<Item = (impl ToString, Text)>) -> Options {
    of.into_iter()
        .map(|(value, label)| (value.to_string(), label))
        .collect()
}

/// Visits every field, whatever is chosen. The columns of rows have no full path, and are left out.
pub(super) fn each_mut(fields: &mut [Field], visit: &mut dyn FnMut(&mut Field)) {
    for field in fields {
        visit(field);
        match &mut field.kind {
            Kind::Group(inner) | Kind::Folded(inner) | Kind::Optional(inner) => each_mut(inner, visit),
            Kind::Variants(ways) => ways.iter_mut().for_each(|way| each_mut(&mut way.2, visit)),
            _ => {}
        }
    }
}

/// All fields that count, outer ones first, without headings.
pub(super) fn in_use(fields: &[Field], values: &Values) -> Vec<Field> {
    let with_inner = |field: &Field| {
        let own = (!matches!(field.kind, Kind::Group(_) | Kind::Folded(_) | Kind::Part(_))).then(|| field.clone());
        own.into_iter().chain(in_use(&field.inner(values), values))
    };
    fields.iter().flat_map(with_inner).collect()
}

/// The field that an error of the API is about: the innermost that contains its path, else the first within that path,
/// else one whose name ends like it.
pub(super) fn meant<'a>(fields: &'a [Field], path: &str) -> Option<&'a Field> {
    let is_within = |inner: &str, outer: &str| {
        inner
            .strip_prefix(outer)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
    };
    let seen = || fields.iter().filter(|field| !matches!(field.kind, Kind::Hidden));
    let ending = format!(".{}", path.trim_start_matches("settings."));
    seen()
        .rfind(|field| is_within(path, &field.name))
        .or_else(|| seen().find(|field| is_within(&field.name, path)))
        .or_else(|| seen().find(|field| field.name.ends_with(&ending)))
}
