//! Reads repeatable options and `NAME=VALUE` options.

/// The list without its empty entries, so that `--option ""` clears a list.
pub fn filled(mut list: Vec<String>) -> Vec<String> {
    list.retain(|entry| !entry.is_empty());
    list
}

/// The values of a repeatable option, or `None` if it was not given.
pub fn given<T>(values: Vec<T>) -> Option<Vec<T>> {
    (!values.is_empty()).then_some(values)
}

/// Replaces a list if its option was given. `--option ""` clears it.
pub fn replace_list(list: &mut Vec<String>, values: Vec<String>) {
    if !values.is_empty() {
        *list = filled(values);
    }
}

/// Replaces a value if its option was given. `--option ""` clears it.
pub fn replace_value(value: &mut Option<String>, typed: Option<String>) {
    if let Some(typed) = typed {
        *value = (!typed.is_empty()).then_some(typed);
    }
}

/// Converts an option in seconds to the API's milliseconds.
pub fn seconds_to_ms(seconds: Option<u32>) -> Option<u64> {
    seconds.map(|seconds| u64::from(seconds) * 1_000)
}

/// A parser for `NAME=VALUE`. Its error shows `example`.
pub fn pair(example: &'static str) -> impl Fn(&str) -> Result<(String, String), String> + Clone {
    move |typed| match typed.split_once('=') {
        Some((name, value)) => Ok((name.to_owned(), value.to_owned())),
        None => Err(format!("expected NAME=VALUE, such as {example}")),
    }
}

/// The values of each name. A name that has only an empty value gets an empty list.
pub fn grouped(pairs: Vec<(String, String)>) -> std::collections::BTreeMap<String, Vec<String>> {
    let mut all = std::collections::BTreeMap::<_, Vec<_>>::new();
    pairs
        .into_iter()
        .for_each(|(name, value)| all.entry(name).or_default().extend(filled(vec![value])));
    all
}
