//! Between the API's JSON and the texts in a form.

use quorate_api::FieldProblem;
use quorate_message::Message;
use serde_json::{Map, Value, json};

use super::field::{self, Field, Kind};
use crate::prelude::*;
use crate::text::Reader;

/// How browsers write a day with a time.
const MOMENT: &str = "%Y-%m-%dT%H:%M";

/// The units of durations in ms, the largest first.
pub(super) fn units() -> [(u64, Text); 5] {
    [
        (86_400_000, t("days")),
        (3_600_000, t("hours")),
        (60_000, t("minutes")),
        (1_000, t("seconds")),
        (1, "ms".text()),
    ]
}

pub(super) fn unit_name(field: &Field) -> String {
    format!("{}-unit", field.name)
}

/// The hidden field by which a time that no one touches keeps its seconds.
pub(super) fn exact_name(field: &Field) -> String {
    format!("{}-exact", field.name)
}

/// What the fields show of an object.
pub(super) fn show(fields: &[Field], object: &Value, reader: &Reader) -> Values {
    let mut values = Values::default();
    show_into(&mut values, fields, object, reader);
    values
}

fn show_into(values: &mut Values, fields: &[Field], object: &Value, reader: &Reader) {
    for field in fields {
        let name = &field.name;
        let value = find(object, name).unwrap_or(&field.initial);
        let items = value.as_array().into_iter().flatten().map(plain);
        let mut members = value.as_object().into_iter().flatten();
        match (&field.kind, value.as_u64()) {
            (Kind::Group(inner) | Kind::Folded(inner), _) => show_into(values, inner, object, reader),
            (Kind::Optional(inner), _) => {
                // An object that lacks it has it turned off, so the initial value is only for a new one.
                let is_on = find(object, name).is_some() || (object.is_null() && field.initial == true);
                values.add(name, if is_on { "1" } else { "" });
                show_into(values, inner, object, reader);
            }
            (Kind::Variants(ways), _) => {
                let chosen = value.as_str().or(members.next().map(|member| member.0.as_str()));
                values.add(name, chosen.or(ways.first().map(|way| way.0)).unwrap_or_default());
                ways.iter().for_each(|way| show_into(values, &way.2, object, reader));
            }
            (Kind::Rows(columns), _) => {
                for place in 0..items.count() + crate::limits::SPARE_ROWS {
                    show_into(values, &field.row(columns, place), object, reader);
                }
            }
            (Kind::Part(_), _) => {}
            (Kind::Switch, _) => values.add(name, if *value == true { "1" } else { "" }),
            (Kind::Choices(_) | Kind::Picks(_), _) => items.for_each(|item| values.add(name, item)),
            (Kind::List, _) => values.add(name, Vec::from_iter(items).join("\n")),
            (Kind::Pairs, _) => {
                let lines = members.map(|(name, value)| format!("{name} = {}", plain(value)));
                values.add(name, Vec::from_iter(lines).join("\n"));
            }
            (Kind::Moment, Some(ms)) => {
                values.add(name, reader.format(ms, MOMENT));
                values.add(&exact_name(field), ms);
            }
            (Kind::Duration(own_ms), Some(count @ 1..)) => {
                let ms = count.saturating_mul(*own_ms);
                let exact = units().into_iter().find(|unit| ms.is_multiple_of(unit.0));
                let unit_ms = exact.map_or(1, |unit| unit.0);
                values.add(name, ms / unit_ms);
                values.add(&unit_name(field), unit_ms);
            }
            _ => values.add(name, plain(value)),
        }
    }
}

/// The value at a field's path, unless it is absent or null.
pub(super) fn find<'a>(object: &'a Value, path: &str) -> Option<&'a Value> {
    let found = object.pointer(&format!("/{}", Vec::from_iter(steps(path)).join("/")));
    found.filter(|value| !value.is_null())
}

/// A text without its quotes; nothing for null.
pub(super) fn plain(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

/// The request that these texts stand for.
pub(super) fn read(fields: &[Field], values: &Values, reader: &Reader) -> Result<Value, Vec<FieldProblem>> {
    let (mut request, mut errors) = (json!({}), Vec::new());
    for field in field::in_use(fields, values) {
        match read_one(&field, values, reader) {
            Ok(Value::Null) => {}
            Ok(value) => *steps(&field.name).fold(&mut request, step_into) = value,
            Err(problem) => {
                let translated = Message::verbatim(problem.read_by(reader));
                errors.push(FieldProblem::new(field.name, translated, None));
            }
        }
    }
    close_gaps(&mut request);
    if errors.is_empty() { Ok(request) } else { Err(errors) }
}

pub(super) fn read_one(field: &Field, values: &Values, reader: &Reader) -> Result<Value, Text> {
    let typed = values.get(&field.name);
    let (text, no_number) = (typed.trim(), |_| t("must be a whole number"));
    Ok(match &field.kind {
        Kind::File | Kind::Part(_) | Kind::Group(_) | Kind::Folded(_) => Value::Null,
        Kind::Switch => json!(!text.is_empty()),
        Kind::Rows(_) => field.if_empty.clone(),
        Kind::Picks(_) => read_picks(field, field.picked(values, reader))?,
        _ if text.is_empty() && field.is_required => return Err(t("is required")),
        Kind::List => filled_lines(typed).map(|(_, line)| line).collect(),
        Kind::Verbatim => json!(typed),
        _ if text.is_empty() => field.if_empty.clone(),
        Kind::Line | Kind::Day | Kind::Hidden | Kind::Presets(_) => json!(text),
        Kind::Choice(_) => text.parse().map_or(json!(text), Value::Bool),
        Kind::Secret | Kind::Password => json!(typed),
        Kind::Area => json!(typed.replace("\r\n", "\n")),
        Kind::Number => json!(text.parse::<i64>().map_err(no_number)?),
        Kind::Choices(_) => values.all(&field.name).collect(),
        Kind::Moment => {
            let exact = values.get(&exact_name(field)).parse().ok();
            let exact = exact.filter(|ms| reader.format(*ms, MOMENT) == text);
            json!(exact.or(reader.parse_ms(text)).ok_or(t("must be a date and time"))?)
        }
        Kind::Optional(_) => json!({}),
        Kind::Variants(_) if field.inner(values).is_empty() => json!(text),
        Kind::Variants(_) => json!({ text: {} }),
        Kind::Duration(own_ms) => {
            let unit_ms = values.get(&unit_name(field)).parse().unwrap_or(*own_ms);
            json!(text.parse::<u64>().map_err(no_number)?.saturating_mul(unit_ms) / own_ms)
        }
        Kind::Pairs => {
            let pair = |(number, line): (usize, &str)| {
                line.split_once('=')
                    .map(|(name, value)| (name.trim().into(), value.trim().into()))
                    .ok_or(t("must have the form name = value on line {line}").with("line", number))
            };
            filled_lines(typed).map(pair).collect::<Result<Map<_, _>, _>>()?.into()
        }
    })
}

fn read_picks(field: &Field, picked: Vec<String>) -> Result<Value, Text> {
    let is_offered = |value: &String| field.source.is_some() || field.options().iter().any(|it| it.0 == *value);
    match picked.iter().find(|value| !is_offered(value)) {
        Some(value) => Err(t("contains “{value}”, which is not in the list").with("value", value)),
        None if !picked.is_empty() => Ok(picked.into()),
        None if field.is_required => Err(t("is required")),
        None => Ok(field.if_empty.clone()),
    }
}

/// The lines that are neither blank nor a comment, each with its number.
fn filled_lines(typed: &str) -> impl Iterator<Item = (usize, &str)> {
    let numbered = (1..).zip(typed.lines().map(str::trim));
    numbered.filter(|(_, line)| !quorate_address::list::without_comment(line).is_empty())
}

/// The line of a list that a path such as `networks[2]` means. Blank lines are not sent, but they are counted here.
pub(super) fn line_of(field: &Field, values: &Values, path: &str) -> Option<usize> {
    let (place, _) = path.strip_prefix(&field.name)?.strip_prefix('[')?.split_once(']')?;
    let count = |line: &str| field.splitter.map_or(1, |split| split(line).len());
    let lines = filled_lines(values.get(&field.name));
    let mut numbers = lines.flat_map(|(number, line)| std::iter::repeat_n(number, count(line)));
    let number = numbers.nth(place.parse().ok()?)?;
    matches!(field.kind, Kind::List).then_some(number)
}

fn steps(path: &str) -> impl Iterator<Item = &str> {
    path.split(['.', '[', ']']).filter(|step| !step.is_empty())
}

/// The member or item of a value, which is made if it is not there.
fn step_into<'a>(value: &'a mut Value, step: &str) -> &'a mut Value {
    let Ok(place) = step.parse::<usize>() else {
        if !value.is_object() {
            *value = json!({});
        }
        return &mut value[step];
    };
    let mut items = value.as_array_mut().map(std::mem::take).unwrap_or_default();
    items.resize(items.len().max(place + 1), Value::Null);
    *value = items.into();
    &mut value[place]
}

/// Rows that were emptied leave no holes.
fn close_gaps(value: &mut Value) {
    match value {
        Value::Array(items) => items.retain(|item| !item.is_null()),
        Value::Object(members) => members.values_mut().for_each(close_gaps),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fields() -> Vec<Field> {
        let label = || "label".text();
        let ways = vec![
            ("none", label(), vec![]),
            ("basic", label(), vec![Field::line("user", label())]),
        ];
        let server = vec![Field::line("host", label()), Field::switch("tls", label())];
        vec![
            Field::duration("own.every_s", label()),
            Field::moment("until_ms", label()).if_empty(0),
            Field::list("groups", label()),
            Field::pairs("attributes", label()),
            Field::rows("servers", label(), server),
            Field::variants("way", label(), ways),
            Field::optional("rate", label(), vec![Field::number("burst", label())]),
        ]
    }

    #[test]
    fn a_form_that_is_sent_untouched_changes_nothing() {
        let reader = Reader::english();
        let object = json!({
            "own": {"every_s": 5_400}, "until_ms": 1_800_000_001_234_u64, "groups": ["cn=a, dc=b", "c"],
            "attributes": {"a": "b=c"}, "servers": [{"host": "a", "tls": true}, {"host": "b", "tls": false}],
            "way": {"basic": {"user": "u"}}, "rate": {"burst": 3},
        });
        assert_eq!(read(&fields(), &show(&fields(), &object, &reader), &reader), Ok(object));
    }

    #[test]
    fn forms_read_the_table_of_dates() {
        let fields = [Field::moment("at_ms", "".text())];
        for line in include_str!("../../../../base/message/src/times/dates.txt")
            .lines()
            .skip(1)
        {
            let (text, meaning) = line.split_once(" | ").unwrap();
            let read = read(&fields, &Values::default().with("at_ms", text), &Reader::english());
            let utc = |request: Value| quorate_message::utc(request["at_ms"].as_u64().unwrap());
            assert_eq!(read.map_or("refused".to_owned(), utc), meaning, "{text}");
        }
    }

    #[test]
    fn an_error_names_the_line_of_its_entry() {
        let typed = Values::parse(b"all=a,b%0A%0Ac%0Ad");
        let lines = |field: Field| ["all[1]", "all[2]"].map(|path| line_of(&field, &typed, path));
        assert_eq!(lines(Field::entries("all", "".text())), [Some(1), Some(3)]);
        assert_eq!(lines(Field::list("all", "".text())), [Some(3), Some(4)]);
    }

    #[test]
    fn only_what_is_chosen_and_filled_in_counts() {
        let reader = Reader::english();
        let typed = Values::parse(b"servers[0].tls=1&servers[2].host=+b+&way=none&way.basic.user=u&rate.burst=x");
        let request = json!({"until_ms": 0, "groups": [], "servers": [{"host": "b", "tls": false}], "way": "none"});
        assert_eq!(read(&fields(), &typed, &reader), Ok(request));
        let errors = read(&fields(), &typed.with("rate", 1).with("until_ms", "soon"), &reader).expect_err("two errors");
        assert_eq!(
            Vec::from_iter(errors.iter().map(|error| &error.field)),
            ["until_ms", "rate.burst"]
        );
    }
}
