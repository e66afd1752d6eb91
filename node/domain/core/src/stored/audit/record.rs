use std::{net::IpAddr, sync::Arc};

use minicbor::{Decode, Encode};

use crate::{
    audit::{
        ApprovalEntry, ChangeKind, Difference, FederationEntry, Head, Isolated, IsolationEntry, MachineEntry, Object,
        RelayedEntry,
    },
    command::Maintain,
    risk::RiskAction,
    stored::{
        configured::{ApplicationId, ClientId, RuleId},
        records::{
            Actor, AuthorityAct, Channel, KeyAct, LoginFacts, PhoneAnswer, Report, Strength, User, Waiver, Weakness,
        },
        state::State,
    },
    values::{
        codec::{self, Undecodable},
        ids::{CodeId, DeviceId, Fingerprint, JoinTokenId, NodeId, TokenId, UserId},
        level::Level,
        outcome::Verdict,
        short_list::ShortList,
    },
};

/// One record of the audit.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AuditRecord {
    /// Counts from 0 without gaps.
    #[n(0)]
    pub seq: u64,
    /// Replicated time, in ms since 1970. Never earlier than that of the record before, unless time was turned back.
    #[n(1)]
    pub at_ms: u64,
    /// What happened.
    #[n(2)]
    pub entry: Entry,
    /// Set if an isolated node has made it.
    #[n(3)]
    pub isolated: Option<Isolated>,
}

impl AuditRecord {
    /// Decodes a record.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, Undecodable> {
        codec::from_bytes(bytes)
    }

    pub(super) fn to_bytes(&self) -> Arc<[u8]> {
        codec::to_container(self)
    }
}

/// What happened.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Entry {
    /// A login was judged.
    #[n(0)]
    Login(#[n(0)] LoginEntry),
    /// Logins beyond a budget were rejected locally.
    #[n(1)]
    RejectsSummarized(#[n(0)] RejectsEntry),
    /// Another server checked an exempt bind or a proxied login.
    #[n(420)]
    Relayed(#[n(0)] RelayedEntry),
    /// An object was changed.
    #[n(2)]
    Changed(#[n(0)] ChangeEntry),
    /// The cluster was founded.
    #[n(3)]
    Founded {
        /// Its first node.
        #[n(0)]
        node: NodeId,
    },
    /// A join token was issued.
    #[n(4)]
    JoinTokenIssued {
        /// Who did it.
        #[n(0)]
        actor: Actor,
        /// The node that received the request.
        #[n(1)]
        node: NodeId,
        #[n(2)]
        token: JoinTokenId,
        /// Invalid from this time on, in ms since 1970.
        #[n(3)]
        expires_ms: u64,
    },
    /// A join token was deleted before it was used.
    #[n(37)]
    JoinTokenDeleted {
        /// Who did it.
        #[n(0)]
        actor: Actor,
        /// The node that received the request.
        #[n(1)]
        node: NodeId,
        #[n(2)]
        token: JoinTokenId,
    },
    /// A node was admitted.
    #[n(5)]
    NodeAdmitted {
        /// Its number.
        #[n(0)]
        node: NodeId,
        #[n(1)]
        name: Box<str>,
        /// The join token it used.
        #[n(2)]
        token: JoinTokenId,
        /// The node that it contacted.
        #[n(3)]
        by: NodeId,
    },
    /// A node has a new cluster address.
    #[n(82)]
    NodeMoved {
        #[n(0)]
        node: NodeId,
        #[n(1)]
        from: Box<str>,
        #[n(2)]
        to: Box<str>,
        /// The leader.
        #[n(3)]
        by: NodeId,
    },
    /// A node was removed permanently.
    #[n(6)]
    NodeRemoved {
        /// Who did it.
        #[n(0)]
        actor: Actor,
        /// The node that received the request.
        #[n(1)]
        node: NodeId,
        /// The node that was removed.
        #[n(2)]
        removed: NodeId,
    },
    /// An administrator has done something with the certificate authority.
    #[n(29)]
    Authority {
        /// Who did it.
        #[n(0)]
        actor: Actor,
        /// The node that received the request.
        #[n(1)]
        node: NodeId,
        /// What was done.
        #[n(2)]
        act: AuthorityAct,
    },
    /// The oldest records were dropped under the retention rule.
    #[n(7)]
    AuditPruned {
        /// The node that proposed it.
        #[n(0)]
        node: NodeId,
        /// The first record that is kept.
        #[n(1)]
        first_seq: u64,
        /// The head before it: verification of the remaining records starts here.
        #[cbor(n(2), with = "minicbor::bytes")]
        head: Head,
    },
    /// A damaged node got a successor.
    #[n(8)]
    SuccessorAdmitted {
        /// Its new number.
        #[n(0)]
        node: NodeId,
        /// The damaged node.
        #[n(1)]
        damaged: NodeId,
        /// The leader.
        #[n(2)]
        by: NodeId,
    },
    /// A successor has taken the place of a damaged node, which was removed permanently.
    #[n(9)]
    ReplacementCompleted {
        /// The node that was replaced.
        #[n(0)]
        damaged: NodeId,
        #[n(1)]
        successor: NodeId,
        /// The leader.
        #[n(2)]
        by: NodeId,
    },
    /// A code was queued for sending.
    #[n(10)]
    CodeQueued(#[n(0)] SendEntry),
    /// The gateways reported the result of a message.
    #[n(11)]
    MessageReported(#[n(0)] ReportEntry),
    /// A phone answered whether a login is its user's.
    #[n(22)]
    PhoneAnswered(#[n(0)] PhoneEntry),
    /// A step in the approval of a login was taken.
    #[n(79)]
    Approval(#[n(0)] ApprovalEntry),
    /// Something happened in OAuth 2.0, OpenID Connect or SAML.
    #[n(80)]
    Federation(#[n(0)] FederationEntry),
    /// A machine has enrolled, or its agent has reported something.
    #[n(81)]
    Machine(#[n(0)] MachineEntry),
    /// A node has served without a quorum.
    #[n(530)]
    Isolation(#[n(0)] IsolationEntry),
    /// A step of a machine's maintenance was taken.
    #[n(39)]
    Maintained(#[n(0)] Maintain),
    /// Something was done with the application key.
    #[n(24)]
    Key {
        /// On whose behalf; none for a node that acts by itself.
        #[n(0)]
        actor: Option<Actor>,
        /// The node that did it.
        #[n(1)]
        node: NodeId,
        /// What was done.
        #[n(2)]
        act: KeyAct,
    },
    /// A backup of everything was taken.
    #[n(12)]
    BackupTaken {
        /// Who took it; none if the node did so itself, as configured.
        #[n(0)]
        actor: Option<Actor>,
        /// The node that received the request.
        #[n(1)]
        node: NodeId,
    },
    /// The feature level was raised.
    #[n(14)]
    LevelRaised {
        /// Who did it; none if a leader did so by itself.
        #[n(0)]
        actor: Option<Actor>,
        /// The node that received the request.
        #[n(1)]
        node: NodeId,
        /// The new level.
        #[n(2)]
        to: Level,
    },
    /// The log's time was turned back, because the clocks of most nodes had been ahead. This record and those after
    /// it have earlier times than the ones before.
    #[n(23)]
    TimeTurnedBack {
        /// The node that proposed it.
        #[n(0)]
        node: NodeId,
        /// The time that was wrong, in ms since 1970.
        #[n(1)]
        from_ms: u64,
        /// The time that it was turned back to, in ms since 1970.
        #[n(2)]
        to_ms: u64,
    },
    /// The cluster was founded again from a backup. The records that follow belong to the new cluster.
    #[n(13)]
    Restored(#[n(0)] RestoreEntry),
}

impl Entry {
    /// A stable label for JSON and searches.
    pub fn label(&self) -> &'static str {
        match self {
            Entry::Login(login) => match login.verdict {
                Verdict::Accept => "login_accepted",
                Verdict::Reject(_) => "login_rejected",
            },
            Entry::RejectsSummarized(rejects) if rejects.refused_place.is_some() => "visitor_refused",
            Entry::RejectsSummarized(_) => "rejects_summarized",
            Entry::Relayed(relayed) => relayed.label(),
            Entry::Changed(change) => change.kind.into_str(),
            Entry::Founded { .. } => "cluster_founded",
            Entry::JoinTokenIssued { .. } => "join_token_issued",
            Entry::JoinTokenDeleted { .. } => "join_token_deleted",
            Entry::NodeAdmitted { .. } => "node_admitted",
            Entry::NodeMoved { .. } => "node_moved",
            Entry::NodeRemoved { .. } => "node_removed",
            Entry::AuditPruned { .. } => "audit_pruned",
            Entry::Authority { act, .. } => match act {
                AuthorityAct::Prepared(_) => "authority_prepared",
                AuthorityAct::Switched(_) => "authority_switched",
                AuthorityAct::Retired(_) => "authority_retired",
                AuthorityAct::Certified(_) => "node_certified",
            },
            Entry::SuccessorAdmitted { .. } => "successor_admitted",
            Entry::ReplacementCompleted { .. } => "replacement_completed",
            Entry::CodeQueued(send) => match send.channel {
                Some(_) if send.is_link => "link_queued",
                Some(_) => "code_queued",
                None => "phone_asked",
            },
            Entry::MessageReported(_) => "message_reported",
            Entry::Approval(approval) => approval.label(),
            Entry::Machine(entry) => entry.label(),
            Entry::Isolation(entry) => entry.label(),
            Entry::Federation(entry) => entry.act.into_str(),
            Entry::PhoneAnswered(link) if link.by_link => match link.answer == PhoneAnswer::Approved {
                true => "link_opened",
                false => "link_denied",
            },
            Entry::PhoneAnswered(phone) => match phone.answer {
                PhoneAnswer::Approved => "phone_approved",
                PhoneAnswer::Denied | PhoneAnswer::WrongNumber | PhoneAnswer::Reported => "phone_denied",
            },
            Entry::Maintained(maintain) => maintain.label(),
            Entry::Key { act, .. } => match act {
                KeyAct::Rotated(_) => "key_rotated",
                KeyAct::Retired(_) => "key_retired",
                KeyAct::Unsealed(_) => "node_unsealed",
            },
            Entry::BackupTaken { .. } => "backup_taken",
            Entry::LevelRaised { .. } => "level_raised",
            Entry::TimeTurnedBack { .. } => "time_turned_back",
            Entry::Restored(RestoreEntry { gone: Some(_), .. }) => "cluster_recovered",
            Entry::Restored(_) => "cluster_restored",
        }
    }
}

/// A judged login.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct LoginEntry {
    /// Accept, or reject with the reason.
    #[n(0)]
    pub verdict: Verdict,
    /// The user; none if no user has the name.
    #[n(1)]
    pub user: Option<UserId>,
    #[n(2)]
    pub client: ClientId,
    #[n(3)]
    pub application: ApplicationId,
    /// The tokens whose codes were right when they were judged.
    #[n(4)]
    pub tokens: ShortList<TokenId, 2>,
    /// The fingerprint of the request.
    #[n(5)]
    pub fingerprint: Fingerprint,
    /// When it was received, by the judging node's clock, in ms since 1970.
    #[n(6)]
    pub received_ms: u64,
    /// User name, addresses, node and method.
    #[n(7)]
    pub facts: LoginFacts,
    /// The rule that chose the application.
    #[n(8)]
    pub rule: Option<RuleId>,
    /// Why fewer factors were required than the application asks for.
    #[n(9)]
    pub waiver: Option<Waiver>,
    /// The directory was unreachable, and the password was checked against the remembered one.
    #[n(10)]
    pub recalled: bool,
    /// The trusted device that replaced the codes.
    #[n(11)]
    pub device: Option<DeviceId>,
    /// How many seconds the clock of the user's phone is ahead, if the code was refused for that.
    #[n(12)]
    pub clock_s: Option<i32>,
    /// Whether the code is not valid yet after a restore, and only counts as used.
    #[cbor(n(13), skip_if = "crate::values::codec::is_false")]
    pub after_restore: bool,
    /// Who approved it, if anyone did.
    #[n(14)]
    pub approvers: Option<Box<[UserId]>>,
    /// What the risk policy did. The rating is among the facts.
    #[n(15)]
    pub risk: Option<RiskAction>,
    /// How strong the login was; none for a reject, and below level 6.
    #[n(16)]
    pub strength: Option<Strength>,
    #[n(17)]
    pub weakness: Option<Weakness>,
}

/// Logins that were rejected beyond a budget.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RejectsEntry {
    /// The node that rejected them.
    #[n(0)]
    pub node: NodeId,
    /// The client whose budget was used up.
    #[n(1)]
    pub client: ClientId,
    /// The source whose budget was used up.
    #[n(2)]
    pub source: IpAddr,
    /// When the first was rejected, in ms since 1970.
    #[n(3)]
    pub from_ms: u64,
    /// When the last was rejected.
    #[n(4)]
    pub to_ms: u64,
    /// How many there were.
    #[n(5)]
    pub rejects: u64,
    /// Set if this is no login, but a visitor whom a portal's geographic profile has refused: the country or region,
    /// or empty if that is unknown.
    #[n(6)]
    pub refused_place: Option<Box<str>>,
}

/// One administrative change.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ChangeEntry {
    /// Who did it.
    #[n(0)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(1)]
    pub node: NodeId,
    /// What was done.
    #[n(2)]
    pub kind: ChangeKind,
    /// The object it was done to.
    #[n(3)]
    pub object: Object,
    /// The object's name at that time: the object may be gone when this is read.
    #[n(4)]
    pub name: Box<str>,
    /// For a token: the user who has it, or had it before the change, and the user's name at that time. None for tokens
    /// in stock, and in records of the first level.
    #[n(5)]
    pub owner: Option<(UserId, Box<str>)>,
    /// The actor's name at that time, which [`crate::decide()`] fills in. None for root, and at the first level.
    #[n(6)]
    pub actor_name: Option<Box<str>>,
    /// The old and new values. None if no setting has changed, and at the first level.
    #[n(7)]
    pub differences: Option<Box<[Difference]>>,
    /// For a directory's user, from level 5: see [`crate::KeptRestrictions::entry`].
    #[n(8)]
    pub directory_entry: Option<Fingerprint>,
}

impl ChangeEntry {
    /// A record without an owner or differences.
    pub(crate) fn new(actor: Actor, node: NodeId, kind: ChangeKind, object: Object, name: impl Into<Box<str>>) -> Self {
        ChangeEntry {
            actor,
            node,
            kind,
            object,
            name: name.into(),
            owner: None,
            actor_name: None,
            differences: None,
            directory_entry: None,
        }
    }

    /// A record about a user.
    pub(crate) fn of_user(actor: Actor, node: NodeId, kind: ChangeKind, user: &User) -> Self {
        Self::new(actor, node, kind, Object::User(user.id), user.name.to_string())
    }

    /// Adds the owner, if the record is about a token.
    pub(crate) fn with_owner(mut self, state: &State, user: &User) -> Self {
        if state.level() >= Level::SECOND && matches!(self.object, Object::Token(_)) {
            self.owner = Some((user.id, user.name.to_string().into()));
        }
        self
    }
}

/// A phone's answer to a question.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct PhoneEntry {
    /// The question.
    #[n(0)]
    pub code: CodeId,
    /// The phone.
    #[n(1)]
    pub token: TokenId,
    #[n(2)]
    pub user: UserId,
    /// The client of the login.
    #[n(3)]
    pub client: ClientId,
    /// The node that received the answer.
    #[n(4)]
    pub node: NodeId,
    #[n(5)]
    pub answer: PhoneAnswer,
    /// Whether the token is an email address, and the answer came by its link.
    #[cbor(n(6), skip_if = "crate::values::codec::is_false")]
    pub by_link: bool,
}

/// A code that was queued for sending, or a question to a phone.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SendEntry {
    #[n(0)]
    pub code: CodeId,
    /// The token whose address it goes to.
    #[n(1)]
    pub token: TokenId,
    #[n(2)]
    pub user: UserId,
    /// The channel; none if nothing is sent and a phone is asked.
    #[n(3)]
    pub channel: Option<Channel>,
    /// The node that sends it.
    #[n(4)]
    pub node: NodeId,
    /// The administrator who requested it; none if a login did.
    #[n(5)]
    pub actor: Option<Actor>,
    /// The client of the login.
    #[n(6)]
    pub client: Option<ClientId>,
    /// User name, addresses, node and method of the login.
    #[n(7)]
    pub facts: Option<LoginFacts>,
    /// Whether a link is sent in place of a code.
    #[cbor(n(8), skip_if = "crate::values::codec::is_false")]
    pub is_link: bool,
    /// Whether the code is for the next login, after one that has just proven the token.
    #[cbor(n(9), skip_if = "crate::values::codec::is_false")]
    pub is_advance: bool,
}

/// The result of a message.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ReportEntry {
    /// The code that it contained.
    #[n(0)]
    pub code: CodeId,
    /// The token whose address it was sent to.
    #[n(1)]
    pub token: TokenId,
    #[n(2)]
    pub user: UserId,
    /// The node that sent it.
    #[n(3)]
    pub node: NodeId,
    /// What the gateways reported.
    #[n(4)]
    pub report: Report,
    /// How many gateways were tried.
    #[n(5)]
    pub attempts: u8,
}

/// A cluster that was founded again from a backup, or from a surviving node.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RestoreEntry {
    /// Its first node.
    #[n(0)]
    pub node: NodeId,
    /// The previous cluster's ID.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub former: [u8; 16],
    /// The replicated time of the backup, in ms since 1970.
    #[n(2)]
    pub backup_ms: u64,
    /// The number of records of the previous cluster's newer audit that were taken into account; none if there was only
    /// the backup.
    #[n(3)]
    pub audit_records: Option<u64>,
    /// The members that the operator declared gone, if a surviving node took the place of the backup.
    #[n(4)]
    pub gone: Option<Box<[Box<str>]>>,
}
