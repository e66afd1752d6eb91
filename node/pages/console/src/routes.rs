//! The console's table of pages. Every route but an open one names a permission; [`quorate_ui::routes`] checks it.
//!
//! A page for everyone who can sign in names [`Permission::ReadUsers`], which all such roles have.

use std::sync::Arc;

use quorate_ui::routes::{Effect, Gate, Handler, Routes as Shared};

use crate::frame::{help, menu::Menu};
use crate::prelude::*;

/// The only pages that bypass the [`quorate_web::StaffPool`]. Nothing whose cost grows with the site may join them.
const OPEN_PAGES: [&str; 3] = ["/sign-in", "/setup", "/quorum/live"];

#[must_use]
pub(crate) struct Routes {
    steps: Vec<Step>,
    /// The path of each gated route, with what it needs.
    #[cfg(test)]
    listed: Vec<(String, Effect, Permission)>,
    menu: &'static Menu,
}

/// Adds a route once there is a console, so that the table can be listed without one.
type Step = Box<dyn FnOnce(Shared, &Arc<Console>) -> Shared>;

type Boxed = Box<dyn Handler<Visit>>;

impl Routes {
    pub(crate) fn new(menu: &'static Menu) -> Self {
        Self {
            steps: Vec::new(),
            #[cfg(test)]
            listed: Vec::new(),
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
        assert!(
            OPEN_PAGES.iter().any(|it| path.starts_with(it)),
            "invariant: {path} needs a permission, or it would run on the threads of logins"
        );
        let path = path.to_owned();
        self.then(move |table, console| {
            let console = console.clone();
            table.open(&path, move |_, browser| handler(console.clone(), browser))
        })
    }

    /// Adds routes of the toolkit.
    pub(crate) fn shared(self, add: fn(Shared) -> Shared) -> Self {
        self.then(move |table, _| add(table))
    }

    /// Completes the table with the page for all other addresses.
    pub(crate) fn finish(self, console: &Arc<Console>, otherwise: impl Handler<Visit>) -> Shared {
        let table = (self.steps.into_iter()).fold(Shared::default(), |table, step| step(table, console));
        table.otherwise(Gate {
            effect: Effect::Shows,
            permission: Some(Permission::ReadUsers),
            upload_bytes: 0,
            handler: for_console(Box::new(otherwise), console, self.menu, false),
        })
    }

    /// One line for each gated route: its method, path and permission.
    #[cfg(test)]
    pub(crate) fn describe(&self) -> String {
        let line = |(path, effect, permission): &(String, Effect, Permission)| {
            let method = if *effect == Effect::Shows { "GET " } else { "POST" };
            format!("{method} {path} {}\n", permission.into_str())
        };
        self.listed.iter().map(line).collect()
    }

    fn gated(mut self, path: &str, effect: Effect, permission: Permission, upload_bytes: usize, run: Boxed) -> Self {
        require_help(path);
        let (path, menu) = (path.to_owned(), self.menu);
        let is_download = effect == Effect::Reveals || path.ends_with(".csv") || path.ends_with(".tar");
        #[cfg(test)]
        self.listed.push((path.clone(), effect, permission));
        self.steps.push(Box::new(move |table, console| {
            let gate = Gate {
                effect,
                permission: Some(permission),
                upload_bytes,
                handler: for_console(run, console, menu, is_download),
            };
            table.gated(&path, gate)
        }));
        self
    }

    fn then(mut self, step: impl FnOnce(Shared, &Arc<Console>) -> Shared + 'static) -> Self {
        self.steps.push(Box::new(step));
        self
    }
}

/// Gives the handler the console's [`Visit`] in place of the toolkit's, and keeps it off the threads of logins.
fn for_console(handler: Boxed, console: &Arc<Console>, menu: &'static Menu, is_download: bool) -> Box<dyn Handler> {
    let (console, handler) = (console.clone(), Arc::<dyn Handler<Visit>>::from(handler));
    Box::new(move |base: quorate_ui::Visit| {
        let (is_export, staff) = (is_download || base.is_export(), console.staff.clone());
        let user = base.session.user.id;
        let (visit, handler) = (Visit::new(base, console.clone(), menu), handler.clone());
        let page = async move { handler.run(visit).await };
        async move {
            let ran = match is_export {
                true => staff.export(user, page).await,
                false => staff.run(page).await,
            };
            ran.map_err(Refused)?
        }
    })
}

/// The routes are the same on every node, so a missing row fails every test that starts one.
fn require_help(path: &str) {
    assert!(
        help::of(path).is_some(),
        "invariant: frame/help.rs has a row for {path}"
    );
}
