//! The authentication methods of RADIUS.

use minicbor::{Decode, Encode};

use self::RadiusMethod::{
    Chap, EapGtc, EapMschapv2, EapTls, Mschapv2, Pap, PeapGtc, PeapMschapv2, TtlsMschapv2, TtlsPap,
};

/// How a network device transmits a user's credentials.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum RadiusMethod {
    #[n(0)]
    Pap,
    #[n(1)]
    Chap,
    #[n(2)]
    Mschapv2,
    #[n(3)]
    EapMschapv2,
    #[n(4)]
    EapGtc,
    #[n(5)]
    TtlsPap,
    #[n(6)]
    TtlsMschapv2,
    #[n(7)]
    PeapMschapv2,
    #[n(8)]
    PeapGtc,
    #[n(9)]
    EapTls,
}

impl RadiusMethod {
    /// The name that devices use for the method.
    pub fn title(self) -> &'static str {
        match self {
            Pap => "PAP",
            Chap => "CHAP",
            Mschapv2 => "MS-CHAPv2",
            EapMschapv2 => "EAP-MSCHAPv2",
            EapGtc => "EAP-GTC",
            TtlsPap => "EAP-TTLS/PAP",
            TtlsMschapv2 => "EAP-TTLS/MS-CHAPv2",
            PeapMschapv2 => "PEAP/MS-CHAPv2",
            PeapGtc => "PEAP/GTC",
            EapTls => "EAP-TLS",
        }
    }

    /// Whether the method is carried in EAP messages.
    pub fn is_eap(self) -> bool {
        !matches!(self, Pap | Chap | Mschapv2)
    }

    /// Whether the method starts with a TLS handshake, and so needs a TLS profile.
    pub fn uses_tls(self) -> bool {
        matches!(self, TtlsPap | TtlsMschapv2 | PeapMschapv2 | PeapGtc | EapTls)
    }

    /// Whether the password travels inside TLS, where the network device cannot see it.
    pub fn is_tunnelled(self) -> bool {
        self.uses_tls() && self != EapTls
    }

    /// Whether the password is proven with an MS-CHAPv2 response.
    pub fn uses_mschapv2(self) -> bool {
        matches!(self, Mschapv2 | EapMschapv2 | TtlsMschapv2 | PeapMschapv2)
    }

    /// Whether the user can be asked for more input during the login. RFC 5281 allows challenges with EAP-TTLS/PAP,
    /// but wpa_supplicant does not show them.
    pub fn has_prompts(self) -> bool {
        matches!(self, Pap | EapGtc | PeapGtc)
    }
}
