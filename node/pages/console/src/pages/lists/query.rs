//! Reading a list's query. Each filter is named once: reading it also makes its field.

use quorate_app::lists::Window;
use quorate_core::CodeKind;
use quorate_ui::words;

use super::{Column, Extent};
use crate::prelude::*;

#[derive(Default)]
pub(super) struct Query {
    asked: Values,
    extent: Extent,
    /// Filters and order in one spelling, without empty values and the page.
    pub(super) understood: Values,
    pub(super) filters: Vec<Filter>,
    pub(super) columns: Vec<Column>,
    /// A value that its filter does not have, such as a directory that was deleted.
    pub(super) unknown: Option<String>,
}

pub(super) struct Filter {
    pub(super) name: &'static str,
    pub(super) label: Text,
    pub(super) value: String,
    /// Empty for a text.
    pub(super) options: Vec<(String, Text)>,
}

impl Query {
    pub(super) fn new(asked: &Values, extent: Extent) -> Self {
        Self {
            asked: asked.clone(),
            extent,
            ..Self::default()
        }
    }

    pub(super) fn line(&mut self, name: &'static str, label: Text) -> Option<String> {
        self.filter(name, label, Vec::new())
    }

    /// One of these: its value in the query, its label, and what it means.
    pub(super) fn choice<'a, T>(
        &mut self,
        name: &'static str,
        label: Text,
        of: impl IntoIterator<Item = (&'a str, Text, T)>,
    ) -> Option<T> {
        let of = Vec::from_iter(of);
        let options = of.iter().map(|(value, label, _)| ((*value).to_owned(), label.clone()));
        let value = self.filter(name, label, options.collect())?;
        let chosen = of.into_iter().find(|option| option.0 == value).map(|option| option.2);
        if chosen.is_none() {
            self.unknown = Some(value);
        }
        chosen
    }

    pub(super) fn kind(&mut self, label: Text, of: impl IntoIterator<Item = CodeKind>) -> Option<CodeKind> {
        let kinds = of.into_iter().map(|kind| (kind.into_str(), words::kind(kind), kind));
        self.choice("kind", label, kinds)
    }

    /// Takes the columns, each with its key and order if it can be sorted by. `sort=-key` is descending.
    pub(super) fn window<Order: Copy + Default + PartialEq>(
        &mut self,
        columns: &[(Text, Option<(&'static str, Order)>)],
    ) -> Window<Order> {
        let sort = self.asked.get("sort");
        let mut orders = columns.iter().filter_map(|column| column.1);
        let chosen = orders.find(|(key, _)| *key == sort.strip_prefix('-').unwrap_or(sort));
        if chosen.is_some() {
            self.understood.add("sort", sort);
        }
        let (order, descending) = chosen
            .map(|(_, order)| (order, sort.starts_with('-')))
            .unwrap_or_default();
        let direction = if descending { "descending" } else { "ascending" };
        self.columns.extend(columns.iter().map(|(label, by)| Column {
            label: label.clone(),
            key: by.map_or("", |by| by.0),
            sorted: by.filter(|by| by.1 == order).map(|_| direction),
        }));
        let rows_per_page = match self.extent {
            Extent::Page(rows) => rows,
            Extent::Whole => usize::MAX,
        };
        let page = self.asked.get("page").parse().unwrap_or(1_usize).saturating_sub(1);
        Window {
            order,
            descending,
            page,
            rows_per_page,
        }
    }

    pub(super) fn is_filtered(&self) -> bool {
        self.filters.iter().any(|filter| !filter.value.is_empty())
    }

    fn filter(&mut self, name: &'static str, label: Text, options: Vec<(String, Text)>) -> Option<String> {
        let value = self.asked.get(name).trim().to_owned();
        self.understood = self.understood.with(name, &value);
        self.filters.push(Filter {
            name,
            label,
            value: value.clone(),
            options,
        });
        (!value.is_empty()).then_some(value)
    }
}
