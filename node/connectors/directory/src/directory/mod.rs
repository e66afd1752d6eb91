//! A directory and its operations, one file for each. All of them go through [`Endpoints::run`], which applies the
//! bulkhead and the failover.

mod authenticate;
mod computers;
mod contact;
mod find;
mod find_by_id;
mod followed_groups;
mod group_search;
mod groups;
mod identify;
mod listed_groups;
mod lockout;
mod mschap;
mod named_entries;
mod passwords;
mod people;
mod probe;
mod recovery;
mod referral;
mod relay;
mod unreadable;

use std::{collections::HashSet, sync::Arc};

pub(crate) use self::{
    authenticate::check,
    mschap::Verifier,
    referral::{Referrals, or_reference},
};
pub use self::{
    authenticate::{AuthenticateError, Denied},
    contact::{Contact, WriteBackError},
    find::FindError,
    group_search::FoundGroups,
    passwords::{ChangeError, PasswordRefused, PasswordSet},
    people::People,
    probe::Probed,
};
use parking_lot::Mutex;
use quorate_message::{FieldError, Message, msg};
use quorate_outbound::{Account, Identity, Leaf};
use quorate_queue::{Load, NoTurn};

use crate::{
    attempt::{Attempt, Endpoints},
    connection::Entry,
    controller::{ControllerStatus, Endpoint},
    failure::Failure,
    filter,
    group_cache::GroupCache,
    person::{self, Person},
    settings::{Attributes, Groups, Kind, Settings},
    transport,
};

/// A directory. Share it in an [`Arc`]; every method takes `&self`.
///
/// Every operation takes a deadline and answers before it.
pub struct Directory {
    pub(crate) endpoints: Endpoints,
    pub(crate) settings: Arc<SearchSettings>,
    pub(crate) group_cache: GroupCache,
    pub(crate) mschap: Option<Verifier>,
    pub(crate) client_certificate: Option<Leaf>,
    unreadable: unreadable::Unreadable,
}

/// What every search of a directory has in common.
pub(crate) struct SearchSettings {
    pub(crate) kind: Kind,
    pub(crate) base: String,
    pub(crate) user_filter: String,
    pub(crate) member_filter: Option<String>,
    pub(crate) attributes: Attributes,
    pub(crate) login_attributes: Vec<String>,
    pub(crate) groups: Option<Groups>,
    /// See [`Directory::follow_groups`].
    followed_groups: Mutex<Arc<HashSet<String>>>,
    pub(crate) referrals: bool,
}

/// Why a directory cannot be created from its settings.
#[derive(Debug, thiserror::Error)]
pub enum NotUsable {
    /// Some fields are invalid.
    #[error("{}", .0.iter().map(|it| format!("{}: {}", it.field, it.problem)).collect::<Vec<_>>().join("; "))]
    Settings(Vec<FieldError>),
    /// The CA certificates cannot be read.
    #[error("trust: {0}")]
    Trust(String),
}

/// Why an operation got no answer.
#[derive(Debug, Clone, thiserror::Error)]
#[error("{}", self.message())]
pub enum Unavailable {
    /// The directory's bulkhead is full, and so is its queue.
    Full,
    /// The deadline has passed. Earlier failures are listed by controller.
    TimedOut(Vec<(String, Failure)>),
    /// No controller could be asked. Each is listed with the reason.
    Controllers(Vec<(String, Failure)>),
    /// An earlier page of this listing has failed.
    BrokenOff,
    /// The settings offer no way to check MS-CHAPv2.
    NoMsChap,
    /// A controller refused, and no other would do better: a wrong base, a missing right, a failed referral.
    Refused(String, #[source] Failure),
}

impl Unavailable {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Full => msg::directory_queue_full(),
            Self::TimedOut(failures) => listed(msg::no_answer_before_deadline(), failures),
            Self::Controllers(failures) => listed(msg::no_controller_available(), failures),
            Self::NoMsChap => msg::directory_lacks_mschap(),
            Self::BrokenOff => msg::directory_listing_interrupted(),
            Self::Refused(controller, failure) => failure_at(controller, failure),
        }
    }
}

/// Status of a directory, for operators.
#[derive(Debug, Clone)]
pub struct Status {
    /// Its controllers, in order.
    pub controllers: Vec<ControllerStatus>,
    /// The same controllers as Netlogon sees them; empty if it is not used.
    pub netlogon: Vec<ControllerStatus>,
    /// The servers that referrals have named recently.
    pub referred: Vec<ControllerStatus>,
    /// The permission that the service account lacks to read the state of accounts.
    pub missing_permission: Option<Message>,
    /// Load of the bulkhead.
    pub load: Load,
}

impl Directory {
    /// Creates a directory. Nothing is connected yet.
    ///
    /// # Errors
    /// [`NotUsable`].
    pub fn new(settings: Settings) -> Result<Self, NotUsable> {
        Self::with_account(settings, &Arc::default())
    }

    /// The same, for a service account whose wrong passwords are counted together with those of others.
    ///
    /// # Errors
    /// [`NotUsable`].
    pub fn with_account(settings: Settings, account: &Arc<Account>) -> Result<Self, NotUsable> {
        settings.check().map_err(NotUsable::Settings)?;
        let mut tls = transport::tls(&settings.trust).map_err(NotUsable::Trust)?;
        // The check has shown that it can be read.
        let identity = settings.client_certificate.and_then(|it| it.identity().ok());
        let client_certificate = identity.as_ref().and_then(Identity::leaf);
        if let Some(identity) = identity {
            tls = tls.with_identity(identity);
        }
        let remember = settings.groups.as_ref().map(|groups| groups.remember);
        let endpoints = Endpoints::new(
            settings.name,
            settings
                .controllers
                .into_iter()
                .map(|at| Endpoint::new(at, Arc::clone(account))),
            tls,
            settings.account,
            settings.timeouts,
            settings.width,
        );
        let mschap = settings.mschap.map(|mschap| Verifier::new(mschap, &endpoints));
        let settings = SearchSettings {
            kind: settings.kind,
            base: settings.base,
            user_filter: settings.user_filter,
            member_filter: settings.member_filter,
            attributes: settings.attributes,
            login_attributes: settings.login_attributes,
            groups: settings.groups,
            followed_groups: Mutex::default(),
            referrals: settings.referrals,
        };
        Ok(Self {
            endpoints,
            settings: Arc::new(settings),
            group_cache: GroupCache::new(remember.unwrap_or_default()),
            mschap,
            client_certificate,
            unreadable: unreadable::Unreadable::default(),
        })
    }

    /// Finds out whether failed controllers work again, without waiting for a login, and reads their certificates.
    pub async fn recheck(&self) {
        let kind = self.settings.kind;
        let bind = |at: Attempt| async move { at.fresh_service().await.map(drop) };
        self.endpoints.recheck(kind, |at| Box::pin(bind(at))).await;
        if let Some(netlogon) = self.netlogon() {
            let open = |at: Attempt| async move { netlogon.reconnect(&at).await };
            netlogon.endpoints.recheck(kind, |at| Box::pin(open(at))).await;
        }
        self.endpoints.read_certificates().await;
        self.recheck_unreadable().await;
    }

    /// Ends the pauses of all controllers, because a test has found that the service account works.
    pub fn end_pauses(&self) {
        self.endpoints.end_pauses();
        if let Some(netlogon) = self.netlogon() {
            netlogon.end_pauses();
        }
    }

    /// The status of every controller, and the load.
    #[must_use]
    pub fn status(&self) -> Status {
        Status {
            controllers: self.endpoints.status(),
            netlogon: self.netlogon().map_or(Vec::new(), |it| it.status()),
            referred: self.endpoints.referred_status(),
            missing_permission: self.unreadable.warning(),
            load: self.endpoints.bulkhead().load(),
        }
    }
}

impl SearchSettings {
    /// The attributes to request of a person.
    pub(crate) fn wanted(&self) -> Vec<&str> {
        let mut wanted = person::wanted(&self.attributes, self.kind);
        for attribute in &self.login_attributes {
            if !wanted.contains(&attribute.as_str()) {
                wanted.push(attribute);
            }
        }
        wanted
    }

    /// Reads a person from an entry; `None` if it has no login name.
    pub(crate) fn person(&self, entry: &Entry, now_s: i64) -> Option<Person> {
        let mut person = person::person(entry, &self.attributes, self.kind, now_s)?;
        let addresses = self.login_attributes.iter().flat_map(|name| entry.texts(name));
        let names = entry.texts(&self.attributes.name).skip(1);
        let all = names.chain(addresses.filter(|address| address.contains('@')));
        person.other_names = all.map(str::to_owned).collect();
        person.may_be_excluded = person.unreadable.contains(&"userAccountControl")
            && filter::negates(&self.filter_for_all(), listed_groups::MEMBER_OF);
        Some(person)
    }

    /// The filter that finds one person.
    pub(crate) fn filter_for(&self, name: &str) -> String {
        self.with_members(&self.with_name(name))
    }

    /// The user filter for one name. A login name always finds its entry, even if the filter is written for another
    /// attribute, because other names are resolved to the login name.
    fn with_name(&self, name: &str) -> String {
        let (own, attribute) = (filter::with_name(&self.user_filter, name), &self.attributes.name);
        let term = format!("{attribute}={{name}}").to_ascii_lowercase();
        if self.user_filter.to_ascii_lowercase().contains(&term) {
            return own;
        }
        let anyone = filter::with_any_name(&self.user_filter);
        filter::any([own, filter::all([anyone, filter::equals(attribute, name.as_bytes())])])
    }

    /// The filter that finds everybody.
    pub(crate) fn filter_for_all(&self) -> String {
        self.with_members(&filter::with_any_name(&self.user_filter))
    }

    fn with_members(&self, filter: &str) -> String {
        let both = [Some(filter), self.member_filter.as_deref()];
        filter::all(both.into_iter().flatten())
    }
}

impl From<NoTurn> for Unavailable {
    fn from(none: NoTurn) -> Self {
        match none {
            NoTurn::Full => Self::Full,
            NoTurn::TimedOut => Self::TimedOut(Vec::new()),
        }
    }
}

fn listed(summary: Message, failures: &[(String, Failure)]) -> Message {
    let each = failures
        .iter()
        .map(|(controller, failure)| failure_at(controller, failure));
    each.fold(summary, msg::several_failures)
}

fn failure_at(controller: &str, failure: &Failure) -> Message {
    msg::with_detail(Message::verbatim(controller), failure.message())
}
