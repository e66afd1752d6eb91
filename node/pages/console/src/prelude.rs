//! What nearly every page uses: the toolkit's prelude, with the console's own `Routes` and `Visit`.

pub(crate) use quorate_api::ConfiguredObject;
pub(crate) use quorate_api::endpoints::*;
pub(crate) use quorate_ui::prelude::*;

pub(crate) use crate::Console;
pub(crate) use crate::routes::Routes;
pub(crate) use crate::visit::Visit;
