//! Logins with a QR code: the page shows it, and the phone that scans it is asked about that very login.
//!
//! Nothing is stored until a phone scans. The code is a sealed [`QrOffer`]; the first phone that may take it gets the
//! login's one question ([`crate::CodeRequester::Scan`]), and from there on all goes as with any question. The answer `qr` asks
//! how things stand, and gets the same challenge again until the phone has answered.
//!
//! ```text
//! password ───────▶ QR code ─ qr ────────────────────────────▶ verdict
//! name, qr ───────▶ QR code ─ qr ────────────────────────────▶ verdict      where no password is asked for
//! no name, qr ────▶ QR code ─ qr ─▶ "scanned by alice" ─ alice, qr ─▶ verdict
//! ```
//!
//! A login without a name ends only once it repeats the name of the user who scanned. Otherwise a stranger could sign
//! the browser in to their own account.

use std::sync::Arc;

use minicbor::{Decode, Encode};

use crate::{
    command::{Failure, Method},
    login::{
        AwaitPhone, ChallengeKind, CodeAsked, Conversation, Decision, Proven, SealState, SendCode, Step,
        attempt::Attempt,
        machine,
        sending::{self, Sent},
        step::Prompt,
    },
    stored::{
        configured::{ApplicationId, ClientId, Factor},
        records::{CodeKind, PhoneQuestion, PhoneVerdict, Token, User},
        state::State,
    },
    values::{
        digest::digest_16,
        ids::{CodeId, ConversationId, Fingerprint, TokenId, UserId},
        outcome::Reason,
    },
};

/// What is entered to begin with a QR code, or to continue with one.
pub const QR_WORD: &str = "qr";

const SCAN_IT: &str = "Scan the QR code with your phone, then send qr";

/// The QR code in a challenge.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Qr {
    /// It can be scanned.
    #[n(0)]
    Shown {
        /// What to draw; see [`SealState::draw`].
        #[n(0)]
        link: Box<str>,
        /// Whether the user has no other way.
        #[n(1)]
        is_only: bool,
    },
    /// This user's phone has approved a login that has no name yet.
    #[n(1)]
    ScannedBy(#[n(0)] Box<str>),
}

/// What a QR code says, sealed. It cannot continue the login: only the challenge's state does.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct QrOffer {
    /// The login.
    #[n(0)]
    pub conversation: ConversationId,
    #[n(1)]
    pub client: ClientId,
    #[n(2)]
    pub application: ApplicationId,
    /// The user's location, as the client reports it.
    #[n(3)]
    pub station: Box<str>,
    /// Until when it can be scanned, in ms since 1970.
    #[n(4)]
    pub expires_ms: u64,
    /// A digest of the login's user name, which looks the same if no one has it. None if there is no name yet.
    #[cbor(n(5), with = "minicbor::bytes")]
    pub user_name: Option<[u8; 16]>,
}

impl QrOffer {
    /// Identifies the one scan of a login.
    pub fn request(conversation: ConversationId) -> Fingerprint {
        Fingerprint(digest_16(b"scan", &[&conversation.0]))
    }

    /// Whether this user's phone may take it.
    pub fn is_for(&self, user: &User) -> bool {
        let own = Conversation::name_digest(user.name.to_string().as_bytes());
        self.user_name.is_none_or(|name| name == own)
    }

    fn of(attempt: &Attempt, conversation: &Conversation) -> Self {
        let station = attempt.request.calling_station_id.as_deref();
        QrOffer {
            conversation: conversation.id,
            client: conversation.client,
            application: conversation.application,
            station: PhoneQuestion::station(station, attempt.level),
            expires_ms: conversation.expires_ms,
            user_name: Some(conversation.user_name).filter(|name| *name != NAMELESS),
        }
    }
}

/// In place of the digest of a name.
const NAMELESS: [u8; 16] = [0; 16];

/// The scan of a login, once its phone has answered or no longer can.
#[derive(Debug, Clone, Copy)]
pub(super) struct Scan {
    user: UserId,
    phone: TokenId,
    question: CodeId,
    says: PhoneVerdict,
}

impl Scan {
    /// None while the login has to wait.
    pub fn of(state: &State, conversation: ConversationId, received_ms: u64) -> Option<Scan> {
        let dispatch = state.dispatch(QrOffer::request(conversation))?;
        Some(Scan {
            user: dispatch.user,
            phone: dispatch.token,
            question: dispatch.code,
            says: super::phone::verdict(state, dispatch.token, dispatch.code, received_ms)?,
        })
    }
}

impl Conversation {
    /// Whether its QR code may still be scanned and answered.
    pub fn awaits_scan(&self, state: &State, now_ms: u64) -> bool {
        self.is_open_at(now_ms) && Scan::of(state, self.id, now_ms).is_none()
    }
}

/// Whether a first packet asks for a QR code, and may have one.
pub(super) fn is_wanted(attempt: &Attempt) -> bool {
    let first = attempt.plan.factors().first();
    has_word(attempt) && first.is_some_and(|first| is_shown(attempt, *first)) && !attempt.is_blocked()
}

/// Shows a QR code before anything is proven, in the same way whether the name exists or not.
pub(super) fn begin(attempt: &Attempt) -> Step {
    let mut conversation = attempt.conversation_unjudged(Box::default());
    if attempt.request.user_name.is_empty() {
        conversation.user_name = NAMELESS;
    }
    show(attempt, conversation)
}

/// Continues a conversation of [`begin`]. It has a verdict only once a user stands behind it.
pub(super) fn resume(state: &State, mut attempt: Box<Attempt>, conversation: Conversation) -> Step {
    let end = |reason| Step::Finish(Decision::Reject { reason });
    if conversation.client != attempt.client.id || state.challenge_scope() != Some(conversation.cluster) {
        return end(Reason::ConversationMismatch);
    }
    let Some(scan) = Scan::of(state, conversation.id, attempt.request.received_ms) else {
        return match conversation.is_open_at(attempt.request.received_ms) {
            true => show(&attempt, conversation),
            false => end(Reason::ConversationExpired),
        };
    };
    let named = attempt.account.as_ref().map(|account| account.user.clone());
    let Some(user) = named.filter(|user| user.id == scan.user) else {
        return match (scan.says, state.user(scan.user)) {
            _ if !attempt.request.user_name.is_empty() => end(Reason::ConversationMismatch),
            (PhoneVerdict::Yes, Some(user)) => {
                let scanned = asks(Qr::ScannedBy(user.name.to_string().into()));
                let prompt = Prompt::plain(scanned, "Confirm that it was your phone that scanned the code");
                Step::challenge(conversation, prompt)
            }
            (PhoneVerdict::No, _) => end(Reason::PhoneDenied),
            _ => end(Reason::PhoneSilent),
        };
    };
    let id = conversation.id;
    attempt.conversation = Some(Conversation {
        id,
        ..attempt.conversation_after(&user, &[])
    });
    (attempt.scan, attempt.method) = (Some(scan), Method::QrCode);
    // Now that the user is known, a rule may have chosen an application that asks for more.
    super::approval::take_over(state, attempt, |attempt| {
        match (scan.says, attempt.plan.factors().first().copied()) {
            _ if state.is_spent(id) => attempt.fail(Failure::Voided),
            (PhoneVerdict::No, _) => attempt.fail(Failure::PhoneDenied),
            (PhoneVerdict::Nothing, _) => attempt.fail(Failure::PhoneSilent),
            (PhoneVerdict::Yes, None) => attempt.fail(Failure::NothingToProve),
            (PhoneVerdict::Yes, first) => machine::continue_login(attempt, &[], first),
        }
    })
}

/// Whether this packet asks how things stand with the QR code of the challenge before.
pub(super) fn is_awaited(attempt: &Attempt, factor: Factor) -> bool {
    has_word(attempt) && attempt.conversation.is_some() && is_shown(attempt, factor)
}

/// Continues with the answer of the phone that has scanned, or shows the code again.
pub(super) fn hear(mut attempt: Box<Attempt>, proofs: &[Proven], factor: Factor) -> Step {
    let (Some(account), true) = (&attempt.account, is_offered(&attempt, factor, proofs)) else {
        return attempt.fail(Failure::NoToken);
    };
    let Some(scan) = attempt.scan else {
        let conversation = attempt.conversation_after(&account.user, proofs);
        let prompt = sending::prompt(&attempt, factor, proofs, Sent::Nothing);
        return Step::challenge(conversation, prompt);
    };
    attempt.method = Method::QrCode;
    match phones(&attempt, proofs).into_iter().find(|it| it.id == scan.phone) {
        Some(phone) => {
            let asked = SendCode::new(attempt, proofs.to_vec(), factor, phone, false);
            Step::HearPhone(AwaitPhone::new(asked, scan.question))
        }
        None => attempt.fail(Failure::NoToken),
    }
}

/// Whether the user could prove the factor by a scan. There is no place for a PIN in that.
pub(super) fn is_offered(attempt: &Attempt, factor: Factor, proofs: &[Proven]) -> bool {
    is_shown(attempt, factor) && !attempt.has_pin() && !phones(attempt, proofs).is_empty()
}

/// Adds the QR code to a challenge for this factor, if it is a way to prove it.
pub(super) fn add(mut prompt: Prompt, attempt: &Attempt, factor: Factor, proofs: &[Proven]) -> Prompt {
    let account = attempt.account.as_ref().filter(|_| is_offered(attempt, factor, proofs));
    if let (Some(account), ChallengeKind::Code(asked)) = (account, &mut prompt.asks) {
        let is_only = sending::unproven(attempt, factor, proofs).next().is_none() && !asked.takes_passkey;
        asked.qr = Some(Qr::Shown {
            link: "".into(),
            is_only,
        });
        prompt.offer = Some(QrOffer::of(attempt, &attempt.conversation_after(&account.user, proofs)).into());
        if is_only {
            prompt.text = SCAN_IT.into();
        }
    }
    prompt
}

impl SealState {
    /// Has the link of the challenge's QR code made, if it has one: the offer in it must be sealed.
    pub fn draw(&mut self, link_of: impl FnOnce(&QrOffer) -> String) {
        if let (Some(offer), ChallengeKind::Code(asked)) = (&self.prompt.offer, &mut self.prompt.asks)
            && let Some(Qr::Shown { link, .. }) = &mut asked.qr
        {
            *link = link_of(offer).into();
        }
    }
}

fn show(attempt: &Attempt, conversation: Conversation) -> Step {
    let (link, is_only) = ("".into(), true);
    let mut prompt = Prompt::plain(asks(Qr::Shown { link, is_only }), SCAN_IT);
    prompt.offer = Some(QrOffer::of(attempt, &conversation).into());
    Step::challenge(conversation, prompt)
}

fn asks(qr: Qr) -> ChallengeKind {
    ChallengeKind::Code(CodeAsked {
        qr: Some(qr),
        ..CodeAsked::default()
    })
}

fn is_shown(attempt: &Attempt, factor: Factor) -> bool {
    factor.takes(CodeKind::Qr) && attempt.client.shows_pictures()
}

fn has_word(attempt: &Attempt) -> bool {
    attempt.typed().eq_ignore_ascii_case(QR_WORD.as_bytes())
}

/// The user's phones that have not proven a factor of this login.
fn phones(attempt: &Attempt, proofs: &[Proven]) -> Vec<Arc<Token>> {
    let push = Factor::Code([CodeKind::Push].into_iter().collect());
    sending::unproven(attempt, push, proofs).cloned().collect()
}
