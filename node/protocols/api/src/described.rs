//! The bounds on types that the OpenAPI document describes. Only this crate's tests generate the document, so in other
//! builds every type meets them.

#[cfg(test)]
pub use {
    crate::openapi::shapes::Shape,
    utoipa::{IntoParams as Query, ToSchema as Named},
};
#[cfg(not(test))]
pub use {Shape as Named, Shape as Query};

#[cfg(not(test))]
pub trait Shape {}

#[cfg(not(test))]
impl<T> Shape for T {}
