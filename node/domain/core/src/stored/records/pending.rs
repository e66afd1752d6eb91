use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    stored::{
        configured::{
            AnyRecord, Application, AttestationSource, Client, Directory, RiskPolicy, RoleMapping, RoleMappingId, Rule,
            RuleId,
        },
        records::{Actor, Item, Policy},
    },
    values::ids::{NodeId, PendingId, Revision},
};

/// A change that is taken back unless someone confirms it in time.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Pending {
    /// Opaque; never reused.
    #[n(0)]
    pub id: PendingId,
    /// Who made the change.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    /// When it was made, in ms since 1970.
    #[n(3)]
    pub changed_ms: u64,
    /// The deadline for the confirmation, in ms since 1970.
    #[n(4)]
    pub until_ms: u64,
    /// The revision that the change was given.
    #[n(5)]
    pub revision: Revision,
    /// What was done.
    #[n(6)]
    pub kind: ChangeKind,
    /// The object's name; if the object was deleted, its previous name.
    #[n(7)]
    pub name: Box<str>,
    /// What is restored if the change is taken back.
    #[n(8)]
    pub former: PreviousObject,
}

/// An object as it was before a change.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum PreviousObject {
    /// A rule; `former` is none if the change created it.
    #[n(0)]
    Rule {
        /// The rule.
        #[n(0)]
        id: RuleId,
        /// The rule before the change.
        #[n(1)]
        former: Option<Box<Rule>>,
    },
    /// The policy.
    #[n(1)]
    Policy(#[n(0)] Box<Policy>),
    /// A client.
    #[n(2)]
    Client(#[n(0)] Box<Client>),
    /// An application.
    #[n(3)]
    Application(#[n(0)] Box<Application>),
    /// A directory.
    #[n(4)]
    Directory(#[n(0)] Box<Directory>),
    /// A risk policy.
    #[n(5)]
    RiskPolicy(#[n(0)] Box<RiskPolicy>),
    /// Everything that a configuration file has changed.
    #[n(6)]
    Configuration(#[n(0)] Vec<Item>),
    /// A role mapping; `former` is none if the change created it.
    #[n(10)]
    RoleMapping {
        #[n(0)]
        id: RoleMappingId,
        #[n(1)]
        former: Option<Box<RoleMapping>>,
    },
    /// An attestation source.
    #[n(15)]
    AttestationSource(#[n(0)] Box<AttestationSource>),
}

impl PreviousObject {
    /// The object.
    pub fn object(&self) -> Object {
        match self {
            PreviousObject::Rule { id, .. } => Object::Rule(*id),
            PreviousObject::RoleMapping { id, .. } => Object::RoleMapping(*id),
            PreviousObject::Policy(_) => Object::Policy,
            PreviousObject::Client(client) => Object::Client(client.id),
            PreviousObject::Application(application) => Object::Application(application.id),
            PreviousObject::Directory(directory) => Object::Directory(directory.id),
            PreviousObject::RiskPolicy(policy) => Object::RiskPolicy(policy.id),
            PreviousObject::AttestationSource(source) => Object::AttestationSource(source.id),
            PreviousObject::Configuration(_) => Object::Configuration,
        }
    }

    /// The previous items, if this is a whole configuration.
    pub(crate) fn items(&self) -> &[Item] {
        match self {
            PreviousObject::Configuration(items) => items,
            _ => &[],
        }
    }

    /// The previous record, if this is a configured object that existed before the change.
    pub(crate) fn record(&self) -> Option<&dyn AnyRecord> {
        match self {
            PreviousObject::Rule { former, .. } => Some(former.as_deref()?),
            PreviousObject::RoleMapping { former, .. } => Some(former.as_deref()?),
            PreviousObject::Policy(_) | PreviousObject::Configuration(_) => None,
            PreviousObject::Client(client) => Some(&**client),
            PreviousObject::Application(application) => Some(&**application),
            PreviousObject::Directory(directory) => Some(&**directory),
            PreviousObject::RiskPolicy(policy) => Some(&**policy),
            PreviousObject::AttestationSource(source) => Some(&**source),
        }
    }
}
