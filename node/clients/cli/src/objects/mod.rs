//! The commands for configured objects, such as clients and rules.
//!
//! A kind of object implements [`Kind`] in a file of its own, and has one line in the list below. That gives it the
//! subcommands `list`, `show`, `create`, `set`, `delete`, `disable` and `enable`, with `--preview`, and a question
//! before it is deleted. `manage.rs` implements these once for all kinds.

mod address_source;
mod alert_receiver;
mod alert_rule;
pub mod application;
mod attestation_source;
mod captcha;
mod client;
mod differences;
mod directory;
mod examination;
mod gateway;
mod geo_profile;
mod manage;
mod oauth_client;
mod portal;
pub mod reply;
mod reset_profile;
mod resets;
mod risk_policy;
mod role_mapping;
mod rule;
pub mod scope;
mod signing_key;
mod syslog_profile;
mod syslog_server;
mod tls_profile;
mod upstream;

use std::fmt::Debug;

use clap::{Args, Subcommand};
use quorate_api::ConfiguredObject;

use self::manage::{Change, Manage, Session};
use crate::{Context, api::Api, exit::Done, output::Table};

/// Turns a list of `Subcommand: ApiType` into [`ObjectCommand`].
macro_rules! kinds {
    ($($command:ident: $kind:ident,)*) => {
        #[derive(Debug, Subcommand)]
        pub enum ObjectCommand {
            $($command(Box<Manage<quorate_api::$kind>>),)*
        }

        impl ObjectCommand {
            pub async fn perform(self, context: &Context) -> Done {
                match self {
                    $(Self::$command(it) => it.perform(context).await,)*
                }
            }
        }
    };
}

kinds! {
    Client: Client,
    Application: Application,
    Rule: Rule,
    RiskPolicy: RiskPolicy,
    AddressSource: AddressSource,
    AttestationSource: AttestationSource,
    Reply: ReplyRule,
    Directory: Directory,
    Gateway: Gateway,
    TlsProfile: TlsProfile,
    Upstream: Upstream,
    Portal: Portal,
    GeoProfile: GeoProfile,
    SyslogProfile: SyslogProfile,
    ResetProfile: ResetProfile,
    Captcha: Captcha,
    SigningKey: SigningKey,
    OauthClient: OauthClient,
    Scope: Scope,
    RoleMapping: RoleMapping,
    AlertRule: AlertRule,
    AlertReceiver: AlertReceiver,
    SyslogServer: SyslogServer,
}

/// How a kind of object appears on the command line. Its endpoints and its name come from [`ConfiguredObject`].
pub trait Kind: ConfiguredObject<Created: Creation<Self>> {
    /// The options of `create`.
    type Create: Options<Self::Settings>;
    /// The options of `set`; often the same type.
    type Set: Update<Self>;
    /// Subcommands that only this kind has, or [`NoExtras`].
    type Extras: Extras;

    const HELP: Help;
    /// Whether `delete` asks for confirmation at a terminal. It does not for kinds that were released without the
    /// question, because a script that is started from a terminal would stop at it.
    const CONFIRMS_DELETE: bool = true;

    /// Whether the released command `change` means `set`. Otherwise, it is one of the [`Kind::Extras`].
    const CHANGE_MEANS_SET: bool = true;

    /// The fields that hold the IDs of other objects. Text shows their names instead.
    fn references(&mut self) -> Vec<&mut String> {
        Vec::new()
    }

    /// Adds the columns that `list` prints.
    fn columns(table: Table<&Self>) -> Table<&Self>;

    /// What `show` prints, and every command that changes the object.
    fn text(&self) -> String;

    /// Printed on standard error whenever [`Kind::text`] is.
    fn warnings(&self) -> Vec<String> {
        Vec::new()
    }

    /// What to do after the object was created. It follows "Next, ", and `{}` stands for the object's name.
    fn next_step(&self) -> Option<&'static str> {
        None
    }

    /// Prints advice after the object was created or changed with the settings `sent`.
    fn advise(&self, _api: &Api, _sent: &Self::Settings, _is_new: bool) -> impl Future<Output = ()> {
        async {}
    }
}

/// The texts of a kind.
pub struct Help {
    /// The line in `quorate --help`.
    pub about: &'static str,
    /// Explanations and examples, shown below the options.
    pub details: &'static str,
    /// What the help calls the argument that names an object.
    pub placeholder: &'static str,
    /// What `list` prints if there are no objects.
    pub none: &'static str,
    /// Sentences that are added to the help of a subcommand, by its name.
    pub notes: &'static [(&'static str, &'static str)],
}

/// Options that become the request `S`.
pub trait Options<S>: Args + Debug {
    /// The request, with only the fields whose options were given. Reads the files and secrets that they name.
    fn request(self, name: Option<String>) -> Done<S>;
}

/// The options of `set`, which keeps all settings that they do not name.
///
/// Plain [`Options`] are enough where the API keeps absent fields. Where it replaces a group of fields as a whole, read
/// the object first, and send the merged group with [`Session::change_from`].
pub trait Update<K>: Args + Debug {
    fn apply(self, session: &Session<'_>, object: &str, name: Option<String>) -> impl Future<Output = Done>;
}

impl<K: Kind, T: Options<K::Settings>> Update<K> for T {
    async fn apply(self, session: &Session<'_>, object: &str, name: Option<String>) -> Done {
        session.change::<K>(object, &self.request(name)?).await.map(drop)
    }
}

/// The response to `create`. For most kinds, this is the object itself.
pub trait Creation<K> {
    fn object(&mut self) -> &mut K;

    /// What is printed below the object, such as a secret that is shown only once.
    fn appendix(&self) -> String {
        String::new()
    }
}

impl<K> Creation<K> for K {
    fn object(&mut self) -> &mut K {
        self
    }
}

/// The subcommands that only one kind has.
pub trait Extras: Subcommand + Debug {
    fn perform(self, session: &Session<'_>) -> impl Future<Output = Done>;
}

#[derive(Debug, Subcommand)]
pub enum NoExtras {}

impl Extras for NoExtras {
    async fn perform(self, _: &Session<'_>) -> Done {
        match self {}
    }
}
