use minicbor::{Decode, Encode};
use zeroize::{Zeroize, ZeroizeOnDrop, Zeroizing};

use crate::{
    command::{CodeProof, Evaluation},
    limits,
    login::{Proven, enrolling::Enrolling, renewal::Renewal},
    stored::{
        configured::{ApplicationId, ClientId},
        records::Report,
        state::State,
    },
    values::{
        codec::{self, Undecodable},
        digest::digest_16,
        ids::{ConversationId, Fingerprint, Revision, UserId},
    },
};

/// Input that is kept, sealed, until a later packet. Wiped when dropped.
#[derive(Clone, PartialEq, Eq, Encode, Decode, Zeroize, ZeroizeOnDrop)]
#[cbor(transparent)]
pub(super) struct TypedInput(#[cbor(n(0), with = "minicbor::bytes")] Vec<u8>);

impl TypedInput {
    pub fn new(typed: &[u8]) -> Self {
        TypedInput(typed.to_vec())
    }

    pub fn typed(&self) -> &[u8] {
        &self.0
    }
}

impl std::fmt::Debug for TypedInput {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("TypedInput")
    }
}

/// The sealed content of a State attribute: who has proven what. At most [`crate::limits::CONVERSATION_BYTES`].
///
/// Of all revisions only the password's is bound, because a proven password cannot be judged again; everything else is
/// judged by the state at the time of the last packet. The application is bound too: proofs for one application are not
/// valid for another.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Conversation {
    /// [`State::challenge_scope`].
    #[cbor(n(0), with = "minicbor::bytes")]
    pub(super) cluster: [u8; 16],
    #[n(1)]
    pub(super) id: ConversationId,
    #[n(2)]
    pub(super) client: ClientId,
    #[n(3)]
    pub(super) application: ApplicationId,
    /// 0 as long as nothing is proven, so that the State does not reveal whether the name exists.
    #[n(4)]
    pub(super) user: UserId,
    /// Digest of the user name, which may be too long itself: as it is meant, at the first level as it was received. As
    /// long as nothing is proven, it says whose conversation this is.
    #[cbor(n(5), with = "minicbor::bytes")]
    pub(super) user_name: [u8; 16],
    #[n(6)]
    pub(super) proven: Box<[Proven]>,
    #[n(7)]
    pub(super) password_revision: Option<Revision>,
    /// Sum of the epochs of client and user: a disable or a lock in between ends the conversation.
    #[n(8)]
    pub(super) epochs: u32,
    #[n(9)]
    pub(super) expires_ms: u64,
    /// How many codes were sent in the conversation.
    #[n(10)]
    pub(super) sends: u8,
    /// The progress of a password change, if there is one.
    #[n(11)]
    pub(super) renewal: Option<Renewal>,
    /// The key that was shown, if a first token is being enrolled.
    #[n(12)]
    pub(super) enrolling: Option<Enrolling>,
    /// The codes that were entered before the password, in order.
    #[n(13)]
    pub(super) kept: Box<[TypedInput]>,
    /// Whether it belongs to a login that waits for approval. The log then knows what was proven, and until when.
    #[cbor(n(14), skip_if = "crate::values::codec::is_false")]
    pub(super) awaits_approval: bool,
    /// Whether its rating has added factors. The next packet must not be rated Safe, or its answer would fit no factor.
    #[cbor(n(15), skip_if = "crate::values::codec::is_false")]
    pub is_step_up: bool,
    /// The State of the upstream whose challenge was passed on.
    #[n(16)]
    pub(super) upstream_state: Option<TypedInput>,
    /// Whether it asks for a passkey as its first factor, because the earlier ones were proven elsewhere.
    #[cbor(n(17), skip_if = "crate::values::codec::is_false")]
    pub(super) asks_passkey: bool,
    /// The password that the directory requires to be changed after the other factors. Empty if it could not be kept.
    #[n(18)]
    pub(super) expired_password: Option<TypedInput>,
}

/// A State attribute after the attempt to unseal it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OpenedState {
    /// This cluster has sealed it.
    Conversation(Box<Conversation>),
    /// This cluster has not sealed it, or it was altered, or its key no longer exists.
    Unreadable,
}

impl Conversation {
    /// The bytes to seal. They may contain a password, a code or a key.
    pub fn to_bytes(&self) -> Zeroizing<Vec<u8>> {
        codec::to_secret_bytes(self)
    }

    /// The complete answer to the challenge: this input and all that was kept before. Two answers are the same only if
    /// all of it is.
    pub fn answer(&self, typed: &[u8]) -> Zeroizing<Vec<u8>> {
        let before: usize = self.kept.iter().map(|kept| 8 + kept.typed().len()).sum();
        let mut answer = Zeroizing::new(Vec::with_capacity(before + typed.len()));
        for kept in &self.kept {
            answer.extend_from_slice(&(kept.typed().len() as u64).to_be_bytes());
            answer.extend_from_slice(kept.typed());
        }
        answer.extend_from_slice(typed);
        answer
    }

    /// Decodes a conversation from unsealed bytes.
    ///
    /// # Errors
    /// A newer version wrote them; treat the attribute as [`OpenedState::Unreadable`].
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, Undecodable> {
        codec::from_bytes(bytes)
    }

    /// The conversation's ID.
    pub fn id(&self) -> ConversationId {
        self.id
    }

    /// Whether every factor has been proven, and the login waits for its approvers.
    pub fn is_waiting_for_approval(&self) -> bool {
        self.awaits_approval
    }

    /// When its challenge expires, in ms since 1970.
    pub fn expires_ms(&self) -> u64 {
        self.expires_ms
    }

    /// Identifies the record that no one has answered it, whichever node proposes that.
    pub fn unanswered_request(&self) -> Fingerprint {
        Fingerprint(digest_16(b"unanswered", &[&self.id.0]))
    }

    /// The application whose factors it asks for.
    pub fn application(&self) -> ApplicationId {
        self.application
    }

    /// Whether the password was proven in it.
    pub fn follows_password(&self) -> bool {
        self.password_revision.is_some()
    }

    /// Whose it is; none as long as nothing is proven. That of a reset begins only after its PIN.
    pub fn user(&self) -> Option<UserId> {
        (!self.proven.is_empty() || self.client == ClientId::RESET).then_some(self.user)
    }

    /// Whose passkey can answer its challenge. Single sign-on or another server may have proven the earlier factors.
    pub fn passkey_owner(&self) -> Option<UserId> {
        self.user().or(self.asks_passkey.then_some(self.user))
    }

    /// Whether it has asked a question that may still be answered elsewhere, and none has been.
    pub fn is_waiting(&self, state: &State, now_ms: u64) -> bool {
        if self.awaits_approval {
            let waiting = state.waiting_login(self.user, self.client);
            let waiting = waiting.filter(|it| it.conversation() == self.id);
            return waiting.is_some_and(|it| it.stage(state, now_ms) == crate::ApprovalStage::Open);
        }
        let tokens = state.tokens_of(self.user);
        let sent = tokens.filter_map(|token| Some((token.id, state.sent_code(token.id)?)));
        let asked = sent.filter(|(_, sent)| sent.question.is_some() && sent.conversation == Some(self.id));
        let answers = asked.map(|(token, sent)| state.phone_says(token, sent.id, now_ms));
        let mut answers = answers.peekable();
        answers.peek().is_some() && answers.all(|says| says.is_none())
    }

    /// What has become of the message that it has had sent last; none while that is unknown.
    pub fn report(&self, state: &State) -> Option<Report> {
        let request = Self::send_request(self.id, self.sends.checked_sub(1)?);
        state.dispatch(request)?.report
    }

    /// Whether it can still be answered. If it could be for longer than any other, the clock that began it was ahead.
    pub(super) fn is_open_at(&self, now_ms: u64) -> bool {
        let latest_ms = now_ms.saturating_add(limits::CONVERSATION_MEMORY_MS);
        (now_ms..=latest_ms).contains(&self.expires_ms)
    }

    /// Leaves the expired password out if the State has no room for it. It is then asked for again.
    pub(super) fn fitted(mut self) -> Self {
        if self.expired_password.is_some() && self.to_bytes().len() > limits::CONVERSATION_BYTES {
            self.expired_password = Some(TypedInput::new(b""));
        }
        self
    }

    /// Whether nothing in it has been judged yet.
    pub(super) fn is_unjudged(&self) -> bool {
        !self.kept.is_empty()
    }

    /// Whether all that has happened in it is that a QR code was shown.
    pub(super) fn begins_by_scan(&self) -> bool {
        self.user == UserId(0) && !self.is_unjudged()
    }

    /// When the remembered password was stored, if the password was checked against that.
    pub(super) fn recalled_ms(&self) -> Option<u64> {
        self.proven.iter().find_map(Proven::recalled_ms)
    }

    /// The codes that were right.
    pub(super) fn codes(&self) -> impl Iterator<Item = &CodeProof> {
        self.proven.iter().filter_map(Proven::code)
    }

    pub(super) fn id_of(first: Fingerprint) -> ConversationId {
        ConversationId(digest_16(b"conversation", &[&first.0]))
    }

    /// The ID of a login's conversation, even if this is its first packet.
    pub(crate) fn id_in(judged: &Evaluation) -> ConversationId {
        judged.conversation.unwrap_or_else(|| Self::id_of(judged.fingerprint))
    }

    /// Identifies the request for the next code of a conversation. The same answer to the same challenge is the same
    /// request, however it was signed and whichever node receives it.
    pub(super) fn send_request(id: ConversationId, sends: u8) -> Fingerprint {
        Fingerprint(digest_16(b"send", &[&id.0, &[sends]]))
    }

    pub(super) fn name_digest(user_name: &[u8]) -> [u8; 16] {
        digest_16(b"user name", &[user_name])
    }
}
