//! The console's table of pages. Every route but an open one names a permission; [`quorate_ui::routes`] checks it.
//!
//! A page for everyone who can sign in names [`Permission::ReadUsers`], which all such roles have.

use std::sync::Arc;

use quorate_ui::routes::{Effect, Gate, Handler, Routes as Shared};

use crate::frame::{help, menu::Menu};
use crate::prelude::*;

#[must_use]
pub(crate) struct Routes {
    table: Shared,
    console: Arc<Console>,
    menu: &'static Menu,
}

type Boxed = Box<dyn Handler<Visit>>;

impl Routes {
    pub(crate) fn new(console: &Arc<Console>, menu: &'static Menu) -> Self {
        Self {
            table: Shared::default(),
            console: console.clone(),
            menu,
        }
    }

    pub(crate) fn page(self, path: &str, permission: Permission, handler: impl Handler<Visit>) -> Self {
        self.gated(path, Effect::Shows, permission, 0, Box::new(handler))
    }

    /// A form that may be sent any number of times: a test, a preview, a download.
    pub(crate) fn ask(self, path: &str, permission: Permission, handler: impl Handler<Visit>) -> Self {
        self.gated(path, Effect::Asks, permission, 0, Box::new(handler))
    }

    /// The same for a form that is so many bytes larger than others.
    pub(crate) fn ask_large(
        self,
        path: &str,
        permission: Permission,
        upload_bytes: usize,
        handler: impl Handler<Visit>,
    ) -> Self {
        self.gated(path, Effect::Asks, permission, upload_bytes, Box::new(handler))
    }

    pub(crate) fn change(self, path: &str, permission: Permission, handler: impl Handler<Visit>) -> Self {
        self.gated(path, Effect::Changes, permission, 0, Box::new(handler))
    }

    /// A change with files of at most this size.
    pub(crate) fn upload(self, path: &str, permission: Permission, bytes: usize, handler: impl Handler<Visit>) -> Self {
        self.gated(path, Effect::Changes, permission, bytes, Box::new(handler))
    }

    /// A change that decides who can log in, gives out secrets, or cannot be undone.
    pub(crate) fn dangerous(self, path: &str, permission: Permission, handler: impl Handler<Visit>) -> Self {
        self.gated(path, Effect::IsDangerous, permission, 0, Box::new(handler))
    }

    /// A download of secrets. Its page stays, so the form token must stay valid too.
    pub(crate) fn reveal(self, path: &str, permission: Permission, handler: impl Handler<Visit>) -> Self {
        self.gated(path, Effect::Reveals, permission, 0, Box::new(handler))
    }

    /// A page and its form, for everyone.
    pub(crate) fn open<Fut>(self, path: &str, handler: fn(Arc<Console>, Browser) -> Fut) -> Self
    where
        Fut: Future<Output = Response> + Send + 'static,
    {
        require_help(path);
        let console = self.console.clone();
        self.shared(|table| table.open(path, move |_, browser| handler(console.clone(), browser)))
    }

    /// Adds routes of the toolkit.
    pub(crate) fn shared(mut self, add: impl FnOnce(Shared) -> Shared) -> Self {
        self.table = add(self.table);
        self
    }

    /// Completes the table with the page for all other addresses.
    pub(crate) fn otherwise(self, handler: impl Handler<Visit>) -> Shared {
        let gate = self.gate(Effect::Shows, Permission::ReadUsers, 0, Box::new(handler));
        self.table.otherwise(gate)
    }

    fn gated(self, path: &str, effect: Effect, permission: Permission, upload_bytes: usize, handler: Boxed) -> Self {
        require_help(path);
        let gate = self.gate(effect, permission, upload_bytes, handler);
        self.shared(|table| table.gated(path, gate))
    }

    /// Gives the handler the console's [`Visit`] in place of the toolkit's.
    fn gate(&self, effect: Effect, permission: Permission, upload_bytes: usize, handler: Boxed) -> Gate {
        let (console, menu) = (self.console.clone(), self.menu);
        let handler = Box::new(move |base: quorate_ui::Visit| {
            let console = console.clone();
            handler.run(Visit::new(base, console, menu))
        });
        Gate {
            effect,
            permission: Some(permission),
            upload_bytes,
            handler,
        }
    }
}

/// The routes are the same on every node, so a missing row fails every test that starts one.
fn require_help(path: &str) {
    assert!(
        help::of(path).is_some(),
        "invariant: frame/help.rs has a row for {path}"
    );
}
