//! The schemas of bodies, including those that cannot be derived.

use std::borrow::Cow;

use utoipa::openapi::path::{Parameter, ParameterIn};
use utoipa::openapi::schema::{ArrayBuilder, KnownFormat, ObjectBuilder, OneOfBuilder, SchemaFormat, Type};
use utoipa::openapi::{Ref, RefOr, Schema};
use utoipa::{IntoParams, PartialSchema, ToSchema};

use crate::{Binary, Lockouts, Nothing, Page, Previewed};

/// The named schemas collected for a document so far.
pub(crate) type Schemas = Vec<(String, RefOr<Schema>)>;

/// A type that can be a body, or [`Nothing`].
pub trait Shape {
    /// The schema of this body. Adds every named schema that it needs to `schemas`.
    fn describe(schemas: &mut Vec<(String, RefOr<Schema>)>) -> Option<RefOr<Schema>>;
}

impl Shape for Nothing {
    fn describe(_: &mut Schemas) -> Option<RefOr<Schema>> {
        None
    }
}

impl<T: ToSchema> Shape for T {
    fn describe(schemas: &mut Schemas) -> Option<RefOr<Schema>> {
        schemas.push((T::name().into_owned(), T::schema()));
        T::schemas(schemas);
        Some(RefOr::Ref(Ref::from_schema_name(T::name())))
    }
}

impl PartialSchema for Binary {
    fn schema() -> RefOr<Schema> {
        let format = SchemaFormat::KnownFormat(KnownFormat::Binary);
        let text = ObjectBuilder::new().schema_type(Type::String);
        text.format(Some(format)).build().into()
    }
}

impl ToSchema for Binary {}

impl Shape for Previewed<Nothing> {
    fn describe(schemas: &mut Schemas) -> Option<RefOr<Schema>> {
        Lockouts::describe(schemas)
    }
}

impl<T: ToSchema> ToSchema for Previewed<T> {
    fn name() -> Cow<'static, str> {
        Cow::Owned(format!("{}OrLockouts", T::name()))
    }

    fn schemas(schemas: &mut Vec<(String, RefOr<Schema>)>) {
        schemas.push((T::name().into_owned(), T::schema()));
        T::schemas(schemas);
        schemas.push((Lockouts::name().into_owned(), Lockouts::schema()));
        Lockouts::schemas(schemas);
    }
}

impl<T: ToSchema> PartialSchema for Previewed<T> {
    fn schema() -> RefOr<Schema> {
        let either = OneOfBuilder::new()
            .item(Ref::from_schema_name(T::name()))
            .item(Ref::from_schema_name(Lockouts::name()));
        RefOr::T(Schema::OneOf(either.build()))
    }
}

/// Written by hand, because derived schemas of generic types get no name of their own (`Page_User` exists only inside
/// the derive): `PageOfUser`.
impl<T: ToSchema> ToSchema for Page<T> {
    fn name() -> Cow<'static, str> {
        Cow::Owned(format!("PageOf{}", T::name()))
    }

    fn schemas(schemas: &mut Vec<(String, RefOr<Schema>)>) {
        schemas.push((T::name().into_owned(), T::schema()));
        T::schemas(schemas);
    }
}

impl<T: ToSchema> PartialSchema for Page<T> {
    fn schema() -> RefOr<Schema> {
        let items = ArrayBuilder::new().items(Ref::from_schema_name(T::name())).build();
        let next = ObjectBuilder::new()
            .schema_type(Type::String)
            .description(Some(
                "Send it as `after` to get the next page. Absent on the last page.",
            ))
            .build();
        ObjectBuilder::new()
            .property("items", items)
            .required("items")
            .property("next", next)
            .build()
            .into()
    }
}

pub(crate) fn query_parameters<Q: IntoParams>() -> Vec<Parameter> {
    Q::into_params(|| Some(ParameterIn::Query))
}
