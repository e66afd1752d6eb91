//! What every verdict carries: the revisions that the login was judged by, and the facts for the audit.

use std::{net::IpAddr, sync::Arc};

use minicbor::{Decode, Encode};

use crate::{
    limits,
    risk::{Location, Rating},
    stored::{
        configured::{ApplicationId, ClientId},
        records::{Attribute, Browser, NetworkLogin, UserName},
    },
    values::{
        ids::{ConversationId, Fingerprint, LoginDigest, NodeId, ProofDigest, Revision, UserId},
        level::{Level, LevelRule},
        short_list::ShortList,
    },
};

/// How a login was judged, and by which revisions.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Evaluation {
    /// The fingerprint of the request.
    #[n(0)]
    pub fingerprint: Fingerprint,
    /// The conversation that the request completes; none if the request was complete on its own.
    #[n(1)]
    pub conversation: Option<ConversationId>,
    /// A keyed digest of the user's input; set exactly if `conversation` is.
    #[n(2)]
    pub proof: Option<ProofDigest>,
    #[n(3)]
    pub client: ClientId,
    /// The revision of the client.
    #[n(4)]
    pub client_revision: Revision,
    #[n(5)]
    pub application: ApplicationId,
    /// The revision of the application.
    #[n(6)]
    pub application_revision: Revision,
    /// The revision of the policy.
    #[n(7)]
    pub policy_revision: Revision,
    /// The user and the user's revision; none if no user has the name.
    #[n(8)]
    pub user: Option<(UserId, Revision)>,
    /// The canonical name that no user had; set if `user` is none and the name could be made canonical.
    #[n(9)]
    pub absent: Option<UserName>,
    /// The revision of the password that was checked, right or wrong, or that single sign-on covers.
    #[n(10)]
    pub password_revision: Option<Revision>,
    /// When the request was received, by the clock of the judging node, in ms since 1970.
    #[n(11)]
    pub received_ms: u64,
    /// How long the verdict is remembered, in ms: [`crate::ClientSettings::retention_ms`].
    #[n(12)]
    pub retention_ms: u64,
    /// For the audit.
    #[n(13)]
    pub facts: LoginFacts,
    /// When the remembered password was stored, if the password was checked against that.
    #[n(14)]
    pub recalled_ms: Option<u64>,
    /// The browser that the login comes from, if any, and the trusted device that replaces the codes, if one does.
    #[n(15)]
    pub browser: Option<Browser>,
    /// What stays the same if the device sends this login again as another request. None if the request does not say
    /// enough to tell, or has a conversation, which tells it better.
    #[n(16)]
    pub login: Option<LoginDigest>,
    /// Whether the user's directory requires a new password. An accept then only allows the user to choose one.
    #[cbor(n(17), skip_if = "crate::values::codec::is_false")]
    pub needs_renewal: bool,
}

impl Evaluation {
    /// See [`crate::Command::required_level`].
    pub(crate) fn required_level(&self) -> Level {
        if self.needs_renewal {
            return LevelRule::RenewalAfterFactors.level();
        }
        if self.browser.is_some_and(|it| it.requested.is_some()) {
            return LevelRule::StepUpOnRequest.level();
        }
        let has_sid = self.facts.network.as_ref().is_some_and(|it| it.sid.is_some());
        let has_outer_name = self.facts.network.as_ref().is_some_and(|it| it.outer_name.is_some());
        if has_sid || has_outer_name || self.browser.is_some_and(|it| it.for_device.is_some()) {
            return Level::FOURTH;
        }
        let has_sso = self.facts.method == Method::SingleSignOn || self.browser.is_some_and(|it| it.sso.is_some());
        if has_sso || self.facts.location.is_some() || self.facts.rating.is_some() || self.facts.network.is_some() {
            return Level::THIRD;
        }
        match self.login.is_some() || matches!(self.facts.method, Method::Passkey | Method::QrCode) {
            false => Level::FIRST,
            true => Level::SECOND,
        }
    }
}

/// What the audit records about a login besides its verdict.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct LoginFacts {
    /// User-Name as received, up to 253 bytes.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub user_name: ShortList<u8, { limits::INLINE_NAME_BYTES }>,
    /// The address that the packet came from.
    #[n(1)]
    pub source: IpAddr,
    /// Calling-Station-Id (RFC 2865, section 5.31): the end user's device or address.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub calling_station_id: Option<Box<[u8]>>,
    /// NAS-Identifier as received.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub nas_identifier: Option<Box<[u8]>>,
    /// The node that judged the login.
    #[n(4)]
    pub node: NodeId,
    /// How the factors were transmitted.
    #[n(5)]
    pub method: Method,
    /// Other attributes that rules can match: each at most once, ordered by number.
    #[n(6)]
    pub attributes: Box<[Attribute]>,
    /// Where the user's address is. It is looked up only where rules, a risk policy or a session may need it.
    #[n(7)]
    pub location: Option<Location>,
    /// The rating, if the application has a risk policy.
    #[cbor(n(8), with = "crate::values::codec::shared", has_nil)]
    pub rating: Option<Arc<Rating>>,
    /// Set for RADIUS methods other than PAP, and for remembered stations.
    #[n(9)]
    pub network: Option<Box<NetworkLogin>>,
}

/// How the factors were transmitted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Method {
    /// Only a code; the client has checked the password.
    #[n(0)]
    PasscodeOnly,
    /// Password and code in one field.
    #[n(1)]
    OneStep,
    /// The password, then the code in answer to a challenge.
    #[n(2)]
    TwoStep,
    /// Only a password.
    #[n(3)]
    PasswordOnly,
    /// Only a passkey, which has verified its user.
    #[n(10)]
    Passkey,
    /// A phone has scanned the login's QR code, perhaps after the password.
    #[n(42)]
    QrCode,
    /// A single sign-on session in place of the password, perhaps followed by a code.
    #[n(43)]
    SingleSignOn,
    /// A certificate, perhaps followed by a push.
    #[n(44)]
    Certificate,
    /// A resumed TLS session in place of all factors.
    #[n(45)]
    Resumed,
}

impl LoginFacts {
    /// Whether every fact fits into one RADIUS attribute, and none occurs twice.
    pub(crate) fn is_bounded(&self) -> bool {
        let fits = |fact: &Option<Box<[u8]>>| fact.as_ref().is_none_or(|bytes| bytes.len() <= limits::FACT_BYTES);
        let listed = |attribute: &Attribute| attribute.kind.is_listed() && attribute.value.len() <= limits::FACT_BYTES;
        let network = self.network.as_ref();
        let certificate = network.and_then(|it| it.certificate.as_ref().or(it.rejected_certificate.as_ref()));
        self.user_name.len() <= limits::FACT_BYTES
            && certificate.is_none_or(|it| it.len() <= limits::FACT_BYTES)
            && (network.and_then(|it| it.outer_name.as_ref())).is_none_or(|it| it.name.len() <= limits::FACT_BYTES)
            && network
                .and_then(|it| it.sid.as_ref())
                .is_none_or(|it| it.len() <= limits::FACT_BYTES)
            && fits(&self.calling_station_id)
            && fits(&self.nas_identifier)
            && self.rating.iter().all(|it| it.signals.len() <= limits::RISK_SIGNALS)
            && self.attributes.iter().all(listed)
            && self.attributes.is_sorted_by(|former, next| former.kind < next.kind)
    }
}
