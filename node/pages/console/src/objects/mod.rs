//! The pages of configured objects, such as clients and rules.
//!
//! Each kind of object is declared once, as a [`Kind`], and named in the menu in `pages/mod.rs`. From that it gets a
//! list, pages to add, change, preview, enable, disable and delete an object, and its words in the audit. Its
//! addresses and what it can undo follow from the API's endpoints, and its permission from the core.

pub(crate) mod change;
mod condition;
pub(crate) mod connections;
pub(crate) mod draft;
pub(crate) mod duplicate;
mod handlers;
mod list;
pub(crate) mod names;
pub(crate) mod review;
pub(crate) mod unused;
mod view;

use std::pin::Pin;

use quorate_app::PreviewedChange;
use quorate_core::audit::Object;
use quorate_core::{ConfiguredAction, ConfiguredKind};
use serde_json::Value;

use crate::frame::menu::{self, Menu};
use crate::prelude::*;

/// Stands for the ID of an object that is being added.
const NEW: &str = "new";

/// The products from which a new client starts.
pub(crate) const CATALOGUE: &str = "/clients/add";

/// A kind of configured object. `K` is the type in which the API shows it.
pub(crate) struct Kind<K: ConfiguredObject + 'static> {
    pub(crate) stored: ConfiguredKind,
    pub(crate) titles: Titles,
    /// The columns of the list, between name and state.
    pub(crate) columns: &'static [Column<K>],
    /// The fields for this object, or for a new one. Their labels also name the settings in the audit.
    pub(crate) fields: fn(&Visit, Option<&K>) -> Vec<Field>,
    pub(crate) hooks: Hooks<K>,
}

pub(crate) type Column<K> = (Text, fn(&Visit, &K) -> Text);

pub(crate) struct Titles {
    /// Of the list and of the menu entry.
    pub(crate) list: Text,
    /// The sentence below that title.
    pub(crate) lead: Text,
    /// Of the button that adds an object.
    pub(crate) add: Text,
    // The events in the audit. Each is a whole text, because in most languages the verb agrees with the noun.
    pub(crate) created: Text,
    pub(crate) changed: Text,
    pub(crate) disabled: Text,
    pub(crate) enabled: Text,
    pub(crate) deleted: Text,
}

/// What only some kinds need. Start from [`Hooks::NONE`].
pub(crate) struct Hooks<K: ConfiguredObject> {
    /// Adds further pages.
    pub(crate) routes: fn(Routes) -> Routes,
    /// Turns what the fields have read into a request, where the two differ.
    pub(crate) request: fn(&Visit, &mut Value),
    /// What to confirm before this request is saved. It is shown above the form, until the form has its answer.
    pub(crate) question: Question<K>,
    /// What an object's page shows above its settings.
    pub(crate) overview: for<'a> fn(&'a Visit, &'a K) -> Pending<'a, Html>,
    /// The response after an object is added.
    pub(crate) created: for<'a> fn(&'a Visit, K::Created) -> Pending<'a, Response>,
    pub(crate) trial: Option<Trial>,
    /// Replaces the preview of a change, for a kind whose effects the check for lockouts does not see.
    pub(crate) impact: Option<Evaluate>,
    /// Tests the connection before the form is saved.
    pub(crate) connection: Option<draft::ConnectionTest<K>>,
    pub(crate) readiness: Option<Readiness>,
    pub(crate) bulk: Option<Bulk<K>>,
}

/// For a kind that has hundreds of objects. It adds the routes `import` and `bulk` below its list.
pub(crate) struct Bulk<K> {
    pub(crate) labels: fn(&K) -> &[String],
    pub(crate) actions: BulkActions,
}

/// The key and the title of each action.
pub(crate) type BulkActions = &'static [(&'static str, Text)];

/// Says who can log in, for a kind of object at which users log in.
pub(crate) struct Readiness {
    /// The reports on all saved objects. They read every user, so a page asks for them only once.
    pub(crate) reports: for<'a> fn(&'a Visit) -> Pending<'a, Box<dyn Reports>>,
    /// Who could log in after a change.
    pub(crate) after: for<'a> fn(&'a Visit, &'a PreviewedChange) -> Pending<'a, Html>,
    /// The card that follows the changes to the form with this address.
    pub(crate) draft: fn(String) -> Html,
}

/// Who can log in at each object, by its ID.
pub(crate) trait Reports: Send + Sync {
    fn status(&self, id: &str) -> Option<Badge>;
    /// The card on the object's page.
    fn card(&self, visit: &Visit, id: &str) -> Html;
}

/// Tries a draft on past logins while it is typed.
pub(crate) struct Trial {
    /// The place in the form for the result, given the address that computes it.
    pub(crate) field: fn(&str) -> Field,
    /// The result for this request.
    pub(crate) run: Evaluate,
}

/// Gets the object, unless it is new, and the request.
pub(crate) type Question<K> = for<'a> fn(&'a Visit, Option<&'a K>, Value) -> Pending<'a, Option<Html>>;

/// Shows what a request would do.
pub(crate) type Evaluate = for<'a> fn(&'a Visit, Value) -> Pending<'a, Html>;

pub(crate) type Pending<'a, T> = Pin<Box<dyn Future<Output = Result<T, Refused>> + Send + 'a>>;

impl<K: ConfiguredObject<Created = K>> Hooks<K> {
    pub(crate) const NONE: Self = Self {
        routes: |routes| routes,
        request: |_, _| {},
        question: |_, _, _| Box::pin(async { Ok(None) }),
        overview: |_, _| Box::pin(async { Ok(Html::default()) }),
        created: |visit, object| Box::pin(async move { change::saved(visit, &address::<K>(object.id())) }),
        trial: None,
        impact: None,
        connection: None,
        readiness: None,
        bulk: None,
    };
}

impl<K: ConfiguredObject> Kind<K> {
    /// What every change of such an object needs.
    pub(crate) fn permission(&self) -> Permission {
        self.stored.permission()
    }

    /// The object that the address names.
    pub(crate) async fn find(&self, visit: &Visit) -> Result<K, Refused> {
        visit.api_here(K::SHOW).call().await
    }

    /// The same for an address that may stand for an object that is being added.
    async fn find_unless_new(&self, visit: &Visit) -> Result<Option<K>, Refused> {
        match visit.segment(0) {
            NEW => Ok(None),
            _ => self.find(visit).await.map(Some),
        }
    }

    /// The reports on who can log in, if the kind has them.
    async fn reports(&self, visit: &Visit) -> Result<Option<Box<dyn Reports>>, Refused> {
        match &self.hooks.readiness {
            Some(readiness) => (readiness.reports)(visit).await.map(Some),
            None => Ok(None),
        }
    }

    /// The address of something that can be done with this object.
    pub(crate) fn action(&self, object: &K, verb: &str) -> String {
        format!("{}/{verb}", address::<K>(object.id()))
    }

    /// A page about one thing that is done with this object.
    pub(crate) fn subpage(&self, object: &K, title: Text) -> Page {
        Page::new(title).under(object.name(), address::<K>(object.id()))
    }
}

/// A [`Kind`] without its type, for the menu and the audit.
pub(crate) trait AnyKind: Sync {
    fn stored(&self) -> ConfiguredKind;
    fn titles(&self) -> &Titles;
    /// The address of the list.
    fn path(&self) -> &'static str;
    /// The address of the button that adds an object.
    fn start_of_adding(&self) -> String {
        match self.stored() {
            ConfiguredKind::Client => CATALOGUE.to_owned(),
            _ => format!("{}/{NEW}", self.path()),
        }
    }
    /// The label that the form has for this setting.
    fn label(&self, visit: &Visit, setting: &str) -> Option<Text>;
    /// The fields of the form for a new object.
    fn blank_fields(&self, visit: &Visit) -> Vec<Field>;
    /// The names and addresses of the objects whose form has this field.
    fn having<'a>(&'a self, visit: &'a Visit, field: &'a str) -> Pending<'a, Vec<(String, String)>>;
    fn routes(&'static self, routes: Routes) -> Routes;
}

impl<K: ConfiguredObject> AnyKind for Kind<K> {
    fn stored(&self) -> ConfiguredKind {
        self.stored
    }

    fn titles(&self) -> &Titles {
        &self.titles
    }

    fn path(&self) -> &'static str {
        K::LIST.path
    }

    fn label(&self, visit: &Visit, setting: &str) -> Option<Text> {
        Field::label_at(&(self.fields)(visit, None), setting)
    }

    fn blank_fields(&self, visit: &Visit) -> Vec<Field> {
        (self.fields)(visit, None)
    }

    fn having<'a>(&'a self, visit: &'a Visit, field: &'a str) -> Pending<'a, Vec<(String, String)>> {
        Box::pin(async move {
            let mut objects = visit.api(K::LIST).all().await?;
            objects.retain(|object| {
                let labels = Field::labels(&(self.fields)(visit, Some(object)));
                labels.iter().any(|label| label.field == field)
            });
            let named = |object: &K| (object.name().to_owned(), address::<K>(object.id()));
            Ok(objects.iter().map(named).collect())
        })
    }

    fn routes(&'static self, routes: Routes) -> Routes {
        (self.hooks.routes)(self.standard_routes(routes))
    }
}

impl Titles {
    pub(crate) fn event(&self, action: ConfiguredAction) -> &Text {
        match action {
            ConfiguredAction::Create => &self.created,
            ConfiguredAction::Configure => &self.changed,
            ConfiguredAction::Disable => &self.disabled,
            ConfiguredAction::Enable => &self.enabled,
            ConfiguredAction::Delete => &self.deleted,
        }
    }
}

/// The declaration of this kind.
pub(crate) fn kind(menu: &'static Menu, stored: ConfiguredKind) -> Option<&'static dyn AnyKind> {
    menu::kinds(menu).find(|kind| kind.stored() == stored)
}

/// The title of an object's list, and a link to the object. `None` unless it is a configured object that exists.
pub(crate) fn link(visit: &Visit, object: Object) -> Option<(&'static Text, Link)> {
    let (kind, state) = (kind(visit.menu, object.configured()?)?, visit.state());
    let link = Link::new(object.configured_name(&state)?, format!("{}/{object}", kind.path()));
    Some((&kind.titles().list, link))
}

/// The page of an object. The console has the same paths as the API.
fn address<K: ConfiguredObject>(id: &str) -> String {
    format!("{}/{id}", K::LIST.path)
}
