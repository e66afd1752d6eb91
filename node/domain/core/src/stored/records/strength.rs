//! How strong a login was. Only what was proven counts, never what was waived.

use minicbor::{Decode, Encode};

use crate::{
    federation::MfaRating,
    stored::{
        configured::{Application, Client, Factor},
        records::{
            CodeKind, CodeKinds, CodeMethod, Proof, ProvenCode, Purpose, Standing, Token, TokenKind,
            are_several_factors,
        },
        state::State,
    },
    values::{
        ids::UserId,
        level::{Level, LevelRule},
    },
};

/// What a client can demand and be told. Each includes those before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
pub enum Strength {
    #[n(0)]
    SingleFactor,
    #[n(1)]
    MultiFactor,
    /// MFA with a passkey.
    #[n(2)]
    PhishingResistant,
}

/// Why a login with a code has only one factor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Weakness {
    /// A static code is the same kind of factor as a password.
    #[n(0)]
    StaticCode,
    /// The token was enrolled with only a password, and ceilings apply.
    #[n(1)]
    SelfEnrolled,
}

impl Strength {
    /// The strength of a login. With a rating, it is MFA only if that vendor would agree.
    pub fn of(proof: &Proof, rating: Option<MfaRating>, level: Level) -> Self {
        let is_mfa = match level.has(LevelRule::MfaByKinds) {
            true => has_two_kinds(proof),
            false => proof.has_several_factors(),
        };
        match is_mfa && rating.is_none_or(|rating| has_rated_code(proof, rating)) {
            true if has_passkey(proof) => Self::PhishingResistant,
            true => Self::MultiFactor,
            false => Self::SingleFactor,
        }
    }

    /// The strength of a login if no token proves more than its ceiling. A token that is out of use proves nothing.
    pub fn within_ceilings(state: &State, proof: &Proof) -> Self {
        let is_reached = |strength: &Strength| {
            let reaches = |id| {
                (state.token(id))
                    .is_some_and(|it| it.standing == Standing::Enabled && it.counts_for(Purpose::Strength(*strength)))
            };
            let counted = proof.with_codes_where(|code| code.token.is_none_or(reaches));
            Self::of(&counted, None, state.level()) >= *strength
        };
        let reached = [Self::PhishingResistant, Self::MultiFactor]
            .into_iter()
            .find(is_reached);
        reached.unwrap_or(Self::SingleFactor)
    }

    /// The most that a login with these factors can prove. A password that the client has checked counts.
    pub fn highest_of(factors: &[Factor], client_checks_password: bool) -> Self {
        let strongest = |kinds: CodeKinds| ProvenCode {
            kinds: kinds
                .iter()
                .max_by_key(|kind| Self::of_kind(*kind))
                .into_iter()
                .collect(),
            ..ProvenCode::default()
        };
        let codes = Vec::from_iter(factors.iter().filter_map(|factor| factor.code_kinds()));
        let has_password = client_checks_password || factors.contains(&Factor::Password);
        // A code that may also be of another kind is no promise that a passkey is used.
        let is_passkey = codes == [CodeKinds::PASSKEY];
        if !is_passkey && !are_several_factors(factors, client_checks_password) {
            return Self::SingleFactor;
        }
        let proof = Proof {
            has_password,
            codes: codes.into_iter().map(strongest).collect(),
            ..Proof::default()
        };
        Self::of(&proof, None, LevelRule::MfaByKinds.level())
    }

    /// The most that a code of this kind proves together with a password.
    pub fn of_kind(kind: CodeKind) -> Self {
        match kind {
            CodeKind::Static | CodeKind::Registration => Self::SingleFactor,
            CodeKind::Passkey => Self::PhishingResistant,
            _ => Self::MultiFactor,
        }
    }

    /// The ceiling of a token that is enrolled after a login of this strength; none if its kind can prove no more.
    pub fn ceiling_for(self, kind: CodeKind) -> Option<Self> {
        (self < Self::of_kind(kind)).then_some(self)
    }

    /// Its short name.
    pub fn acr(self) -> &'static str {
        match self {
            Self::SingleFactor => "sfa",
            Self::MultiFactor => "mfa",
            Self::PhishingResistant => "phr",
        }
    }
}

impl State {
    /// Whether tokens prove no more than their ceilings at this client, from level 6. The application of a single login
    /// cannot decide that, or a stricter rule would lift them.
    pub fn applies_ceilings(&self, client: &Client) -> bool {
        !self.kind_of(client).controls_accounts() && self.applications_at(client).any(Application::applies_ceilings)
    }

    /// Whether any application applies ceilings. Otherwise a self-enrolled token counts everywhere anyway.
    pub fn has_ceilings(&self) -> bool {
        self.applications().any(|it| it.applies_ceilings())
    }

    /// Whether this token proves to the helpdesk who is calling.
    pub fn identifies_caller(&self, token: &Token, now_ms: u64) -> bool {
        let is_limited = || self.level().has(LevelRule::OneStrength) && self.has_ceilings();
        token.identifies_at(now_ms) && (token.counts_for(Purpose::Caller) || !is_limited())
    }

    /// Whether the user has a token that would prove who is calling, if it were not self-enrolled.
    pub fn ignores_token_of_caller(&self, user: UserId, now_ms: u64) -> bool {
        let mut tokens = self.tokens_of(user);
        tokens.any(|token| token.identifies_at(now_ms) && !self.identifies_caller(token, now_ms))
    }
}

impl Application {
    /// Whether it adds codes on request, and does not accept self-enrolled tokens for them.
    pub(crate) fn applies_ceilings(&self) -> bool {
        !self.on_request.is_empty() && !self.accept_self_enrolled
    }
}

impl Token {
    /// Whether it is an invitation or a temporary code, after which a new token has no ceiling. Without these, no one
    /// could get a first passkey. An invitation to a self-enrolled address does not count.
    pub fn is_handed_out(&self) -> bool {
        matches!(self.kind, TokenKind::Registration | TokenKind::Temporary { .. }) && self.ceiling.is_none()
    }
}

impl Proof {
    /// Whether there is more than one factor, of whatever kinds. A passkey alone has verified its user.
    pub fn has_several_factors(&self) -> bool {
        usize::from(self.has_password) + self.codes.len() > 1 || has_passkey(self)
    }
}

/// Whether the user has proven something that they have, and something that they know or are. A static code is
/// knowledge. A passkey is both, unless it has followed another factor, where it need not verify its user.
fn has_two_kinds(proof: &Proof) -> bool {
    let is_held = |code: &ProvenCode| !code.kinds.contains(CodeKind::Static);
    let is_known = |code: &ProvenCode| {
        let is_verified = code.kinds.contains(CodeKind::Passkey) && code.method != Some(CodeMethod::Passkey);
        !proof.is_from_trust && (is_verified || code.kinds == CodeKinds::of(&[CodeKind::Static]))
    };
    proof.codes.iter().any(is_held) && (proof.has_password || proof.codes.iter().any(is_known))
}

/// Microsoft has no second factor that is static or emailed, and Salesforce also rates SMS and calls as weak.
fn has_rated_code(proof: &Proof, rating: MfaRating) -> bool {
    let is_weak = |kind: CodeKind| match kind {
        CodeKind::Static | CodeKind::Email | CodeKind::Link | CodeKind::Registration => true,
        CodeKind::Sms | CodeKind::Voice => rating == MfaRating::Salesforce,
        CodeKind::Totp
        | CodeKind::Hotp
        | CodeKind::Yubikey
        | CodeKind::Recovery
        | CodeKind::Temporary
        | CodeKind::Push
        | CodeKind::Qr
        | CodeKind::Passkey => false,
    };
    let is_strong = |code: &ProvenCode| !code.kinds.is_empty() && !code.kinds.iter().any(is_weak);
    proof.codes.iter().any(is_strong)
}

/// A trusted browser has used none of its codes now.
fn has_passkey(proof: &Proof) -> bool {
    !proof.is_from_trust && proof.codes.iter().any(|code| code.kinds.contains(CodeKind::Passkey))
}
