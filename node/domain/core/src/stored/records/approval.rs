//! Logins that other users approve: what an application demands, and a login that waits for it.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    limits, names,
    risk::{Rating, RiskAction},
    stored::{
        records::{CodeMethod, Group, Method, PhoneQuestion, SsoUse, User, Waiver, is_in_any},
        state::State,
        violation::Violations,
    },
    values::{
        digest::digest_16,
        ids::{CodeId, ConversationId, DeviceId, Fingerprint, Revision, TokenId, UserId},
        outcome::Field,
    },
};

/// Who approves the logins to an application, after their factors are proven.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Approval {
    /// Whether the user's manager is asked.
    #[n(0)]
    pub manager: bool,
    /// The group whose members are asked.
    #[n(1)]
    pub group: Option<Group>,
    /// How many different users have to approve.
    #[n(2)]
    pub needed: u8,
    /// How long they have, in ms.
    #[n(3)]
    pub within_ms: u64,
}

impl Default for Approval {
    fn default() -> Self {
        Approval {
            manager: false,
            group: None,
            needed: 1,
            within_ms: limits::APPROVAL_MS_DEFAULT,
        }
    }
}

impl Approval {
    pub(crate) fn check(&self, found: &mut Violations) {
        let field = |name: &'static str| Field::Factors.named(name);
        let has_approvers = self
            .group
            .as_deref()
            .map_or(self.manager && self.needed <= 1, names::is_name);
        if !has_approvers {
            let hint = msg::name_approving_group();
            found.add(field("approval.group"), msg::is_not_a_group(), hint);
        }
        let (needed, range) = (usize::from(self.needed), 1..=limits::APPROVALS_NEEDED);
        found.within(field("approval.needed"), needed, range, msg::use_range);
        let place = field("approval.within_ms");
        found.within(place, self.within_ms, limits::APPROVAL_MS, msg::use_range_ms);
    }

    /// Whether this user may approve that user's logins now.
    pub(crate) fn admits(&self, state: &State, approver: &User, user: &User, now_ms: u64) -> bool {
        self.names(state, approver, user) && state.may_log_in(approver, now_ms) && !approver.locked_at(now_ms)
    }

    /// The same, whatever the state of the approver's account.
    pub(crate) fn names(&self, state: &State, approver: &User, user: &User) -> bool {
        let is_named = (self.manager && approver.manages(state, user)) || is_in_any(approver, self.group.as_slice());
        is_named && approver.id != user.id
    }
}

/// Where a user stands in a directory. Entries name each other by distinguished names, which are only compared, so
/// digests do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Position {
    #[n(0)]
    pub own: Fingerprint,
    #[n(1)]
    pub manager: Option<Fingerprint>,
}

impl Position {
    /// From the names of a user's entry and of the manager's, folded alike.
    pub fn new(own: &str, manager: Option<&str>) -> Self {
        let digest = |name: &str| Fingerprint(digest_16(b"entry", &[name.as_bytes()]));
        Position {
            own: digest(own),
            manager: manager.map(digest),
        }
    }

    /// Whether the user's entry has this folded name.
    pub fn is_of(&self, name: &str) -> bool {
        self.own == Position::new(name, None).own
    }
}

impl User {
    /// The manager who was set here, in place of the directory's.
    pub fn local_manager<'a>(&self, state: &'a State) -> Option<&'a User> {
        state.user(self.local.as_ref()?.manager?).map(|user| &**user)
    }

    /// The manager who was set here, or else the directory's.
    pub fn manager<'a>(&self, state: &'a State) -> Option<&'a User> {
        self.local_manager(state).or_else(|| {
            let candidates = state
                .candidate_managers(self)
                .into_iter()
                .filter_map(|id| state.user(id));
            let managers = candidates.filter(|other| other.is_active() && other.manages(state, self));
            managers.min_by_key(|user| user.person_key()).map(|user| &**user)
        })
    }

    fn manages(&self, state: &State, user: &User) -> bool {
        let place = |user: &User| user.origin.as_ref().and_then(|it| Some((it.directory, it.position?)));
        match (user.local_manager(state), place(self), place(user)) {
            (Some(manager), ..) => manager.id == self.id,
            (None, Some((here, above)), Some((there, below))) => here == there && below.manager == Some(above.own),
            (None, ..) => false,
        }
    }
}

/// A login that has proven its factors and used up its codes, and waits for approval. A user has one per client.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct WaitingLogin {
    /// Tells it from the user's previous logins.
    #[n(0)]
    pub id: CodeId,
    /// Who wants to log in.
    #[n(1)]
    pub user: UserId,
    /// What the approvers are shown.
    #[n(2)]
    pub question: PhoneQuestion,
    /// Who is asked.
    #[n(3)]
    pub approvers: Box<[Approver]>,
    /// How many of them have to approve.
    #[n(4)]
    pub needed: u8,
    /// Until when they can, in ms since 1970.
    #[n(5)]
    pub expires_ms: u64,
    /// The claim of the one node that tells the approvers.
    #[n(6)]
    pub announced: Option<CodeId>,
    /// Whether the login was accepted, once it has its verdict.
    #[n(7)]
    pub accepted: Option<bool>,
    #[n(8)]
    pub(crate) proven: Proven,
}

/// Someone who is asked to approve a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Approver {
    /// The user.
    #[n(0)]
    pub user: UserId,
    /// The user's epoch: a disable or a lock voids the link and the approval permanently.
    #[n(1)]
    pub epoch: u32,
    /// Whether the user approves. It can be said only once.
    #[n(2)]
    pub approves: Option<bool>,
}

/// What the accept would have recorded, and what must not change until it does.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub(crate) struct Proven {
    #[n(0)]
    pub request: Fingerprint,
    /// What stays the same if a device signs the request again.
    #[n(1)]
    pub resent: Option<Fingerprint>,
    #[n(2)]
    pub user_revision: Revision,
    #[n(3)]
    pub application_revision: Revision,
    #[n(4)]
    pub method: Method,
    #[n(5)]
    pub tokens: Box<[TokenId]>,
    #[n(6)]
    pub waiver: Option<Waiver>,
    #[n(7)]
    pub device: Option<DeviceId>,
    #[n(8)]
    pub recalled_ms: Option<u64>,
    #[n(9)]
    pub offers_trust: bool,
    #[n(10)]
    pub sso: Option<SsoUse>,
    /// The packet that concludes the login may come from elsewhere, and have another rating.
    #[cbor(n(11), with = "crate::values::codec::shared", has_nil)]
    pub rating: Option<std::sync::Arc<Rating>>,
    #[n(12)]
    pub risk: Option<RiskAction>,
    #[n(13)]
    pub asked_password: Option<bool>,
    /// See [`crate::Browser::for_device`].
    #[n(14)]
    pub for_device: Option<std::net::IpAddr>,
    /// How each of `tokens` was used.
    #[n(15)]
    pub methods: Option<Box<[CodeMethod]>>,
    /// See [`super::Evaluation::needs_renewal`].
    #[cbor(n(16), skip_if = "crate::values::codec::is_false")]
    pub needs_renewal: bool,
}

impl Proven {
    pub(crate) fn method_of(&self, token: Option<TokenId>) -> Option<CodeMethod> {
        let place = self.tokens.iter().position(|id| Some(*id) == token)?;
        self.methods.as_ref()?.get(place).copied()
    }
}

/// Where a waiting login stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ApprovalStage {
    /// Answers are missing, and can still be given.
    Open,
    /// Enough users have approved.
    Approved,
    /// Someone has denied.
    Denied,
    /// The user, the client or the application has changed.
    Void,
    /// Its time is up, or it has its verdict.
    Over,
}

impl WaitingLogin {
    /// Where it stands at this time.
    pub fn stage(&self, state: &State, now_ms: u64) -> ApprovalStage {
        let is_approved = self.approved_by(state, now_ms).count() >= usize::from(self.needed);
        if self.approvers.iter().any(|approver| approver.approves == Some(false)) {
            ApprovalStage::Denied
        } else if self.accepted.is_some() {
            ApprovalStage::Over
        } else if self.terms(state).is_none() {
            ApprovalStage::Void
        } else if is_approved && now_ms < self.expires_ms.saturating_add(limits::APPROVAL_GRACE_MS) {
            ApprovalStage::Approved
        } else if now_ms < self.expires_ms {
            ApprovalStage::Open
        } else {
            ApprovalStage::Over
        }
    }

    /// Those who have approved, and still may.
    pub fn approved_by<'a>(&'a self, state: &'a State, now_ms: u64) -> impl Iterator<Item = UserId> + 'a {
        let counts = move |one: &&Approver| one.approves == Some(true) && self.admits(state, one, now_ms);
        self.approvers.iter().filter(counts).map(|approver| approver.user)
    }

    /// This user among those who are asked.
    pub fn approver(&self, user: UserId) -> Option<&Approver> {
        self.approvers.iter().find(|approver| approver.user == user)
    }

    /// Whether this user can answer now.
    pub fn asks(&self, state: &State, user: UserId, now_ms: u64) -> bool {
        let may = |one: &Approver| one.approves.is_none() && self.admits(state, one, now_ms);
        self.approver(user).is_some_and(may) && self.stage(state, now_ms) == ApprovalStage::Open
    }

    /// The conversation in which it waits. The one that proved the factors is spent.
    pub fn conversation(&self) -> ConversationId {
        let (request, id) = (self.proven.request.0, self.id.0.to_be_bytes());
        ConversationId(digest_16(b"approval", &[&request, &id]))
    }

    fn admits(&self, state: &State, approver: &Approver, now_ms: u64) -> bool {
        let person = state.user(approver.user).filter(|it| it.epoch == approver.epoch);
        let known = person.zip(self.terms(state));
        known.is_some_and(|(person, (user, approval))| approval.admits(state, person, user, now_ms))
    }

    /// The user and what the application demands, if nothing has changed since the factors were proven.
    pub(crate) fn terms<'a>(&self, state: &'a State) -> Option<(&'a User, &'a Approval)> {
        let (user, application) = (state.user(self.user)?, state.application(self.question.application)?);
        let is_same = user.revision == self.proven.user_revision
            && application.revision == self.proven.application_revision
            && !self.question.is_void(state, self.user);
        is_same.then_some((&**user, application.approval.as_ref()?))
    }
}
