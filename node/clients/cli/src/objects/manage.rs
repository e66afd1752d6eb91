//! The subcommands that every kind of configured object has.

use std::fmt::Debug;

use clap::{Args, Subcommand};
use quorate_api::{Endpoint, ListQuery, Nothing, PageQuery, Previewed, Safeguard};
use serde::{Serialize, de::DeserializeOwned};

use super::{Creation, Extras, Kind, Options, Update, differences};
use crate::{
    Context,
    api::{Api, Connection},
    commands::pending::Within,
    confirm::Confirm,
    exit::{Done, Exit, Failure},
    listing::Listing,
    lockouts::LockoutOptions,
    names,
    output::{Format, Table, quoted, remark},
};

#[derive(Debug, Args)]
#[command(
    about = K::HELP.about,
    after_help = K::HELP.details,
    mut_arg("confirm_within", |it| it.hide(!has::<K>(Safeguard::Confirmation))),
    mut_arg("allow_lockout", |it| it.hide(!has::<K>(Safeguard::LockoutCheck))),
)]
pub struct Manage<K: Kind> {
    #[command(flatten)]
    shared: Shared,
    #[command(subcommand)]
    action: Action<K>,
}

/// The options that all subcommands accept.
#[derive(Debug, Args)]
struct Shared {
    #[command(flatten)]
    lockouts: LockoutOptions,
    #[command(flatten)]
    within: Within,
    #[command(flatten)]
    at: Connection,
}

#[derive(Debug, Subcommand)]
enum Action<K: Kind> {
    #[command(about = help::<K>("list", format!("List {}", K::PLURAL)))]
    List {
        #[command(flatten)]
        listing: Listing,
        /// Only list those whose name or note contains this text, ignoring case
        #[arg(long, value_name = "TEXT")]
        search: Option<String>,
    },
    #[command(about = help::<K>("show", format!("Show {}", one::<K>())))]
    Show(Which<K>),
    #[command(about = help::<K>("create", format!("Create {}", one::<K>())), alias = "add")]
    #[command(after_help = note_on_creation::<K>())]
    Create {
        #[arg(help = format!("Name of the new {}", K::NOUN))]
        name: String,
        #[command(flatten)]
        options: K::Create,
    },
    #[command(about = help::<K>("set", format!("Change {}, and keep the settings that you do not name", one::<K>())))]
    #[command(aliases = K::CHANGE_MEANS_SET.then_some("change"))]
    Set(Change<K, K::Set>),
    #[command(flatten)]
    Extra(K::Extras),
    #[command(about = help::<K>("delete", format!("Delete {}", one::<K>())))]
    Delete {
        #[command(flatten)]
        which: Which<K>,
        #[command(flatten)]
        confirm: Confirm,
    },
    #[command(about = help::<K>("disable", format!("Disable {}", one::<K>())))]
    Disable(Which<K>),
    #[command(about = help::<K>("enable", format!("Enable a disabled {}", K::NOUN)))]
    Enable(Which<K>),
}

// The arguments of `set` and `change`. A doc comment would become their help.
#[derive(Debug, Args)]
pub struct Change<K: Kind, O: Args + Debug> {
    #[arg(value_name = K::HELP.placeholder, help = format!("Name or ID of the {}", K::NOUN))]
    pub object: String,
    /// New name
    #[arg(long)]
    pub name: Option<String>,
    #[command(flatten)]
    pub options: O,
    #[arg(skip)]
    kind: std::marker::PhantomData<K>,
}

/// The argument that names an object.
#[derive(Debug, Args)]
struct Which<K: Kind> {
    #[arg(value_name = K::HELP.placeholder, help = format!("Name or ID of the {}", K::NOUN))]
    object: String,
    #[arg(skip)]
    kind: std::marker::PhantomData<K>,
}

fn has<K: Kind>(safeguard: Safeguard) -> bool {
    K::CHANGE.safeguard >= Some(safeguard)
}

/// All subcommands show `--confirm-within` if `set` supports it.
fn note_on_creation<K: Kind>() -> Option<&'static str> {
    let is_permanent = has::<K>(Safeguard::Confirmation) && K::CREATE.safeguard < Some(Safeguard::Confirmation);
    is_permanent.then_some(crate::PERMANENT_CREATION)
}

/// `a client`, `an application`.
fn one<K: Kind>() -> String {
    format!("{} {}", K::ARTICLE, K::NOUN)
}

/// The help of a subcommand: its summary, and the kind's note if there is one.
fn help<K: Kind>(subcommand: &str, summary: String) -> String {
    match K::HELP.notes.iter().find(|(name, _)| *name == subcommand) {
        Some((_, note)) => format!("{summary}. {note}"),
        None => summary,
    }
}

impl<K: Kind> Manage<K> {
    pub async fn perform(self, context: &Context) -> Done {
        if self.shared.within.is_given() && !has::<K>(Safeguard::Confirmation) {
            let plural = K::PLURAL;
            let message = format!("--confirm-within is not supported for {plural}; nothing was changed");
            return Err(Failure::refused(message).advise("to check a change first, use --preview"));
        }
        let session = Session {
            context,
            shared: self.shared,
        };
        let typed = self.action.object().map(str::to_owned);
        match (self.action.perform(&session).await, typed) {
            (Err(mut failure), Some(typed)) if failure.exit == Exit::NotFound => {
                failure
                    .advice
                    .extend(names::guess(&session.api()?, K::LIST, &typed, K::name).await);
                Err(failure)
            }
            (done, _) => done,
        }
    }
}

impl<K: Kind> Action<K> {
    /// The existing object that it names.
    fn object(&self) -> Option<&str> {
        match self {
            Action::Show(which) | Action::Delete { which, .. } | Action::Disable(which) | Action::Enable(which) => {
                Some(&which.object)
            }
            Action::Set(set) => Some(&set.object),
            Action::List { .. } | Action::Create { .. } | Action::Extra(_) => None,
        }
    }

    async fn perform(self, session: &Session<'_>) -> Done {
        match self {
            Action::List { listing, search } => session.list::<K>(&listing, search).await,
            Action::Show(which) => session.show::<K>(&mut session.read::<K>(&which.object).await?).await,
            Action::Create { name, options } => session.create::<K>(&options.request(Some(name))?).await,
            Action::Set(set) => Update::<K>::apply(set.options, session, &set.object, set.name).await,
            Action::Extra(extra) => extra.perform(session).await,
            Action::Delete { which, confirm } => session.delete::<K>(&which.object, &confirm).await,
            Action::Disable(which) => session.switch(K::DISABLE, &which.object).await,
            Action::Enable(which) => session.switch(K::ENABLE, &which.object).await,
        }
    }
}

/// One run of a subcommand, with the options that all of them accept.
pub struct Session<'a> {
    pub context: &'a Context,
    shared: Shared,
}

impl Session<'_> {
    /// The node's API. With `--preview`, it refuses requests that have no preview.
    pub fn api(&self) -> Done<Api> {
        let Shared { lockouts, within, at } = &self.shared;
        Ok(within.over(at.api(self.context)?).previewing(lockouts.is_preview()))
    }

    /// The API for making a plan, which changes nothing and so ignores `--preview` and `--confirm-within`.
    pub fn planning_api(&self) -> Done<Api> {
        self.shared.at.api(self.context)
    }

    pub fn lockouts(&self) -> &LockoutOptions {
        &self.shared.lockouts
    }

    /// Reads an object by its name or ID.
    pub async fn read<K: Kind>(&self, object: &str) -> Done<K> {
        self.api()?.ask(K::SHOW, &[object]).await
    }

    /// Prints an object with its warnings and its appendix.
    pub async fn show<K: Kind>(&self, shown: &mut (impl Creation<K> + Serialize)) -> Done {
        self.show_lines::<K>(shown, |_| true).await
    }

    async fn show_lines<K: Kind>(&self, shown: &mut (impl Creation<K> + Serialize), keeps: fn(&str) -> bool) -> Done {
        let object = Creation::<K>::object(shown);
        names::for_output(&self.api()?, object.references()).await;
        for warning in object.warnings() {
            remark(format!("warning: {warning}"));
        }
        let text = Vec::from_iter(object.text().lines().filter(|line| keeps(line))).join("\n");
        let text = text + &Creation::<K>::appendix(&*shown);
        self.context.format.show(&*shown, |_| text);
        Ok(())
    }

    /// Changes an object, prints it and returns it. With `--preview`, prints the preview and returns `None`.
    pub async fn change<K: Kind>(&self, object: &str, settings: &K::Settings) -> Done<Option<K>> {
        self.change_at::<K>(&self.api()?, object, settings).await
    }

    /// Sends settings that were derived from `current`. Fails if someone else has changed the object since it was read.
    pub async fn change_from<K: Kind>(&self, current: &K, settings: &K::Settings) -> Done {
        let api = self.api()?.at_revision(current.revision());
        self.change_at::<K>(&api, current.id(), settings).await.map(drop)
    }

    async fn change_at<K: Kind>(&self, api: &Api, object: &str, settings: &K::Settings) -> Done<Option<K>> {
        let lockouts = &self.shared.lockouts;
        let before = self.text_of::<K>(object).await;
        let mut changed = api.tell_carefully(K::CHANGE, &[object], settings, lockouts).await?;
        if let Some(changed) = &mut changed {
            self.show::<K>(changed).await?;
            if let Some(before) = before {
                remark(differences::text(&before, &changed.text()));
            }
            changed.advise(&self.api()?, settings, false).await;
        }
        Ok(changed)
    }

    /// What `show` prints. None for JSON, or if the object cannot be read.
    async fn text_of<K: Kind>(&self, object: &str) -> Option<String> {
        if self.context.format == Format::Json {
            return None;
        }
        let mut found = self.read::<K>(object).await.ok()?;
        names::for_output(&self.api().ok()?, found.references()).await;
        Some(found.text())
    }

    async fn create<K: Kind>(&self, settings: &K::Settings) -> Done {
        if let Some(mut created) = self.send(K::CREATE, &[], settings).await? {
            self.show_lines::<K>(&mut created, |line| !line.ends_with("  -"))
                .await?;
            let object = Creation::<K>::object(&mut created);
            object.advise(&self.api()?, settings, true).await;
            // Advice is for people, and scripts ask for JSON.
            if self.context.format == Format::Text
                && let Some(next) = object.next_step()
            {
                remark(format!("\nNext, {}", next.replace("{}", &quoted(object.name()))));
            }
        }
        Ok(())
    }

    async fn switch<K: Kind>(&self, endpoint: Endpoint<Nothing, Previewed<K>>, object: &str) -> Done {
        if let Some(mut switched) = self.send(endpoint, &[object], &Nothing).await? {
            self.show::<K>(&mut switched).await?;
        }
        Ok(())
    }

    async fn delete<K: Kind>(&self, object: &str, confirm: &Confirm) -> Done {
        if K::CONFIRMS_DELETE && !self.shared.lockouts.is_preview() {
            confirm.ask(&format!("The {} {object} will be deleted.", K::NOUN))?;
        }
        if self.send(K::DELETE, &[object], &Nothing).await?.is_some() {
            self.context.done(format!("Deleted {} {object}.", K::NOUN));
        }
        Ok(())
    }

    async fn list<K: Kind>(&self, listing: &Listing, search: Option<String>) -> Done {
        let none = if search.is_some() { "No matches." } else { K::HELP.none };
        let query = |PageQuery { limit, after }| ListQuery {
            limit,
            after,
            search: search.clone(),
        };
        let api = self.api()?;
        let mut found = listing.fetch(&api, K::LIST, &[], query).await?;
        names::for_output(&api, found.items.iter_mut().flat_map(K::references).collect()).await;
        found.show(&api, |objects| K::columns(Table::of(objects)).render(none));
        Ok(())
    }

    /// Makes a change. With `--preview`, prints the preview and returns `None`.
    async fn send<B: Serialize, T: DeserializeOwned>(
        &self,
        endpoint: Endpoint<B, Previewed<T>>,
        names: &[&str],
        body: &B,
    ) -> Done<Option<T>> {
        let lockouts = &self.shared.lockouts;
        self.api()?.tell_carefully(endpoint, names, body, lockouts).await
    }
}
