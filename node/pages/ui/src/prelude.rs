//! What nearly every page uses.

pub use askama::Template;
pub use axum::response::Response;
pub use quorate_api::ProblemKind;
pub use quorate_core::Permission;

pub use crate::browser::{Browser, Values};
pub use crate::form::{Field, Form};
pub use crate::layout::{Page, TemplateFunctions};
pub use crate::parts::{Action, Badge, Card, Facts, Html, IntoHtml, Link, Notice, Shown, Table, Tone};
pub use crate::routes::{Outcome, Routes};
pub use crate::text::{Text, ToText, t};
pub use crate::visit::Visit;
pub use crate::{Refused, Services, cells};
