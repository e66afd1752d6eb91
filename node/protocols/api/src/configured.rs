//! Configured objects: what administrators create, change, disable and delete by name.
//!
//! Each kind is declared once, with `configured!` beside its types, and named in `visit_kinds` in `lib.rs`. Its
//! seven endpoints and their part of the OpenAPI document follow from that declaration.

use std::fmt::Debug;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::described::{Named, Shape};
use crate::endpoint::{Endpoint, Nothing};
use crate::endpoints::Visitor;
use crate::{Page, Previewed};

/// A kind of configured object, implemented by the type in which the API shows it.
///
/// Every endpoint that changes something accepts `?preview=1`, and then answers [`Previewed::Preview`]. A caller that
/// never asks for a preview can use [`Endpoint::without_preview`] to get the plain type.
pub trait ConfiguredObject: Body {
    /// The request that creates or changes one. In a change, absent fields keep their value.
    type Settings: Body + Default;
    /// The response to a creation: the object itself, unless a generated secret is shown with it.
    type Created: Body;

    /// What one is called in a sentence: `reply rule`.
    const NOUN: &'static str;
    /// The indefinite article of that noun: `a` or `an`.
    const ARTICLE: &'static str;
    /// What several are called: `reply rules`.
    const PLURAL: &'static str;

    const LIST: Endpoint<Nothing, Page<Self>>;
    const SHOW: Endpoint<Nothing, Self>;
    const CREATE: Endpoint<Self::Settings, Previewed<Self::Created>>;
    const CHANGE: Endpoint<Self::Settings, Previewed<Self>>;
    const ENABLE: Endpoint<Nothing, Previewed<Self>>;
    const DISABLE: Endpoint<Nothing, Previewed<Self>>;
    const DELETE: Endpoint<Nothing, Previewed<Nothing>>;

    fn id(&self) -> &str;
    fn name(&self) -> &str;
    fn is_enabled(&self) -> bool;
    fn revision(&self) -> u64;
}

/// A type that is sent as the JSON body of a request or response.
pub trait Body: Clone + Debug + Serialize + DeserializeOwned + Named + Send + Sync + 'static {}

impl<T: Clone + Debug + Serialize + DeserializeOwned + Named + Send + Sync + 'static> Body for T {}

/// How an endpoint protects administrators from a mistaken change. Each level includes the ones before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Safeguard {
    /// `preview` reports what the change would do, without making it.
    Preview,
    /// `confirm_within_ms` undoes the change unless it is confirmed in time.
    Confirmation,
    /// A change that would lock out users is refused, unless the request has `allow_lockout`.
    LockoutCheck,
}

/// Which configured objects to return.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct ListQuery {
    /// Maximum number of items, 1 to 1,000. Default: 100.
    #[cfg_attr(test, param(minimum = 1, maximum = 1000))]
    pub limit: Option<u32>,
    /// The `next` of the previous page. Absent for the first page.
    pub after: Option<String>,
    /// Only objects whose name or note contains this text, in upper or lower case.
    pub search: Option<String>,
}

/// Implements [`ConfiguredObject`] for a type with the fields `id`, `name`, `enabled` and `revision`.
///
/// This is a macro because paths, operation IDs and summaries are joined at compile time. `order` and `when_disabled`
/// complete the summaries of the list and disable endpoints. The safeguard for `state` applies to enabling, disabling
/// and deleting.
macro_rules! configured {
    ($shown:ident {
        settings: $settings:ty,
        created: $created:ty,
        path: $path:literal / $parameter:literal,
        operation_ids: $id:literal / $plural_id:literal,
        tag: $tag:literal,
        nouns: $article:literal $noun:literal / $plural:literal,
        order: $order:literal,
        when_disabled: $when_disabled:literal,
        safeguards: { create: $create:ident, change: $change:ident, state: $state:ident },
    }) => {
        const _: () = {
            use $crate::Method::{Delete, Get, Patch, Post};
            use $crate::{ConfiguredObject, Endpoint, ListQuery, Nothing, Page, Previewed, Safeguard};

            impl ConfiguredObject for $shown {
                type Settings = $settings;
                type Created = $created;

                const NOUN: &'static str = $noun;
                const ARTICLE: &'static str = $article;
                const PLURAL: &'static str = $plural;

                const LIST: Endpoint<Nothing, Page<Self>> = Endpoint::new(
                    Get,
                    $path,
                    concat!("list", $plural_id),
                    $tag,
                    concat!("List ", $plural, " ", $order),
                )
                .query::<ListQuery>();

                const SHOW: Endpoint<Nothing, Self> = Endpoint::new(
                    Get,
                    concat!($path, "/{", $parameter, "}"),
                    concat!("show", $id),
                    $tag,
                    concat!("Show ", $article, " ", $noun),
                );

                const CREATE: Endpoint<$settings, Previewed<$created>> = Endpoint::new(
                    Post,
                    $path,
                    concat!("create", $id),
                    $tag,
                    concat!("Create ", $article, " ", $noun),
                )
                .success(201)
                .safeguard(Safeguard::$create);

                const CHANGE: Endpoint<$settings, Previewed<Self>> = Endpoint::new(
                    Patch,
                    Self::SHOW.path,
                    concat!("change", $id),
                    $tag,
                    concat!("Change ", $article, " ", $noun),
                )
                .conditional()
                .safeguard(Safeguard::$change);

                const ENABLE: Endpoint<Nothing, Previewed<Self>> = Endpoint::new(
                    Post,
                    concat!($path, "/{", $parameter, "}/enable"),
                    concat!("enable", $id),
                    $tag,
                    concat!("Enable a disabled ", $noun),
                )
                .conditional()
                .safeguard(Safeguard::$state);

                const DISABLE: Endpoint<Nothing, Previewed<Self>> = Endpoint::new(
                    Post,
                    concat!($path, "/{", $parameter, "}/disable"),
                    concat!("disable", $id),
                    $tag,
                    concat!("Disable ", $article, " ", $noun, "; ", $when_disabled),
                )
                .conditional()
                .safeguard(Safeguard::$state);

                const DELETE: Endpoint<Nothing, Previewed<Nothing>> = Endpoint::new(
                    Delete,
                    Self::SHOW.path,
                    concat!("delete", $id),
                    $tag,
                    concat!("Delete ", $article, " ", $noun, " that is not in use"),
                )
                .success(204)
                .conditional()
                .safeguard(Safeguard::$state);

                fn id(&self) -> &str {
                    &self.id
                }

                fn name(&self) -> &str {
                    &self.name
                }

                fn is_enabled(&self) -> bool {
                    self.enabled
                }

                fn revision(&self) -> u64 {
                    self.revision
                }
            }
        };
    };
}

pub(crate) use configured;

/// Passes the seven endpoints of a kind to `visitor`.
pub(crate) fn visit<K: ConfiguredObject>(visitor: &mut impl Visitor) {
    visitor.visit(&K::LIST);
    visitor.visit(&K::SHOW);
    visit_change(visitor, K::CREATE);
    visit_change(visitor, K::CHANGE);
    visit_change(visitor, K::ENABLE);
    visit_change(visitor, K::DISABLE);
    visit_change(visitor, K::DELETE);
}

/// Only endpoints with a lockout check were released with "the object or a preview" as their response. The others
/// keep their plain schema, because clients that were generated from it rely on its required fields.
fn visit_change<Req: Shape, Res: Shape + DeserializeOwned>(
    visitor: &mut impl Visitor,
    endpoint: Endpoint<Req, Previewed<Res>>,
) where
    Previewed<Res>: Shape,
{
    match endpoint.safeguard {
        Some(Safeguard::LockoutCheck) => visitor.visit(&endpoint),
        _ => visitor.visit(&endpoint.without_preview()),
    }
}
