//! Fetches a list page by page and prints it as a table.

use clap::Args;
use quorate_api::{Endpoint, Nothing, Page, PageQuery};
use serde::{Serialize, de::DeserializeOwned};

use crate::{api::Api, exit::Done, output::remark};

/// How much of a list to show.
#[derive(Debug, Args)]
pub struct Listing {
    /// Show at most this many entries
    #[arg(long, value_name = "N", default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
}

impl Listing {
    /// Prints the list, as JSON or with `table`.
    pub async fn show<T: Serialize + DeserializeOwned>(
        &self,
        api: &Api,
        endpoint: Endpoint<Nothing, Page<T>>,
        names: &[&str],
        table: impl FnOnce(&[T]) -> String,
    ) -> Done {
        self.show_by(api, endpoint, names, |page| page, table).await
    }

    /// Like [`Listing::show`], with more parameters in the query than the page.
    pub async fn show_by<T: Serialize + DeserializeOwned, Q: Serialize>(
        &self,
        api: &Api,
        endpoint: Endpoint<Nothing, Page<T>>,
        names: &[&str],
        query: impl Fn(PageQuery) -> Q,
        table: impl FnOnce(&[T]) -> String,
    ) -> Done {
        self.fetch(api, endpoint, names, query).await?.show(api, table);
        Ok(())
    }

    /// Fetches the list, for a caller that prepares it before it is printed.
    pub async fn fetch<T: DeserializeOwned, Q: Serialize>(
        &self,
        api: &Api,
        endpoint: Endpoint<Nothing, Page<T>>,
        names: &[&str],
        query: impl Fn(PageQuery) -> Q,
    ) -> Done<Fetched<T>> {
        let (items, has_more) = api.list_by(endpoint, names, self.limit as usize, query).await?;
        let cut_at = has_more.then_some(self.limit);
        Ok(Fetched { items, cut_at })
    }
}

/// The first entries of a list.
pub struct Fetched<T> {
    pub items: Vec<T>,
    /// The limit, if the list has more entries.
    cut_at: Option<u32>,
}

impl<T: Serialize> Fetched<T> {
    /// Prints the entries, as JSON or with `table`.
    pub fn show(self, api: &Api, table: impl FnOnce(&[T]) -> String) {
        api.format.show(&self.items, |items| table(items));
        if let Some(limit) = self.cut_at {
            let note = format!("note: only the first {limit} entries are shown; use --limit to show more");
            remark(note);
        }
    }
}
