//! Turns away whom a portal does not let in, before any form is read.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::middleware::Next;
use quorate_core::Portal;

use super::trouble;
use crate::prelude::*;

pub(super) async fn admit(State(console): State<Arc<Console>>, request: Request, next: Next) -> Response {
    if request
        .extensions()
        .get::<Arc<Portal>>()
        .is_some_and(|portal| portal.enabled)
    {
        return next.run(request).await;
    }
    let (mut parts, _) = request.into_parts();
    let mut browser = Browser::of(&mut parts, console.clock.now_ms()).await;
    browser.apply(console.administrator.state().appearance());
    browser.show(trouble::closed(&browser))
}
