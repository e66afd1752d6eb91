//! Starting points for common service providers. Each has a page in `docs/guide/connect/saml`, which names its sources.

use quorate_core::Level;
use quorate_core::federation::{
    AttributeRule, AttributeSource, ConsumerService, LogoutService, MfaRating, NameIdFormat, SamlSettings, Signed,
};
use quorate_core::limits::MAX_AGE_MS;

use super::assurance::MICROSOFT_MFA;

#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SamlTemplate {
    #[strum(serialize = "microsoft_365")]
    Microsoft365,
    Adfs,
    GoogleWorkspace,
    Salesforce,
    Aws,
    Globalprotect,
    CiscoAsa,
    Fortigate,
}

impl SamlTemplate {
    #[must_use]
    pub fn product(self) -> &'static str {
        match self {
            Self::Microsoft365 => "Microsoft 365",
            Self::Adfs => "AD FS",
            Self::GoogleWorkspace => "Google Workspace",
            Self::Salesforce => "Salesforce",
            Self::Aws => "AWS",
            Self::Globalprotect => "GlobalProtect",
            Self::CiscoAsa => "Cisco ASA",
            Self::Fortigate => "FortiGate",
        }
    }

    /// Whether it is a VPN gateway, whose users should prove their factors for every connection.
    #[must_use]
    pub fn is_vpn(self) -> bool {
        matches!(self, Self::Globalprotect | Self::CiscoAsa | Self::Fortigate)
    }

    /// The maximum age of a sign-in, in ms. GlobalProtect asks twice for one connection: its portal, then its gateway.
    #[must_use]
    pub fn max_age_ms(self) -> Option<u64> {
        match self {
            Self::Globalprotect => Some(60_000),
            _ => self.is_vpn().then_some(*MAX_AGE_MS.start()),
        }
    }

    /// The settings and attributes. Without a host, the provider's URLs stay empty unless they are the same everywhere.
    #[must_use]
    pub fn settings(self, host: &str, level: Level) -> (SamlSettings, Vec<AttributeRule>) {
        let mut saml = SamlSettings {
            name_id_format: NameIdFormat::Unspecified,
            mfa_rating: self.mfa_rating().filter(|_| level >= Level::FOURTH),
            ..SamlSettings::default()
        };
        let [entity_id, acs_url, logout_url] = self.urls(host).unwrap_or_default();
        saml.provider.entity_id = entity_id.into();
        let second = acs_url
            .strip_prefix("https://www.google.com/")
            .filter(|_| self == Self::GoogleWorkspace);
        let second = second.map(|path| format!("https://accounts.google.com/{path}"));
        let acs_urls = [acs_url].into_iter().chain(second).filter(|url| !url.is_empty());
        saml.provider.consumers = Box::from_iter(acs_urls.map(|url| ConsumerService {
            url: url.into(),
            index: None,
        }));
        saml.provider.logout = (!logout_url.is_empty()).then(|| LogoutService {
            url: logout_url.into(),
            ..LogoutService::default()
        });
        let field = |name: &str, field: &str| AttributeRule::new(name, AttributeSource::Field(field.into()));
        let attributes = match self {
            Self::Microsoft365 => {
                (saml.name_id_format, saml.name_id_field) = (NameIdFormat::Persistent, Some("immutable_id".into()));
                (saml.signed, saml.mfa_context) = (Signed::Assertion, Some(MICROSOFT_MFA.into()));
                vec![AttributeRule {
                    is_required: level >= Level::FOURTH,
                    ..field("IDPEmail", "upn")
                }]
            }
            Self::Adfs => {
                (saml.name_id_format, saml.mfa_context) = (NameIdFormat::Persistent, Some(MICROSOFT_MFA.into()));
                vec![field(
                    "http://schemas.xmlsoap.org/ws/2005/05/identity/claims/upn",
                    "upn",
                )]
            }
            Self::GoogleWorkspace => {
                saml.name_id_format = NameIdFormat::Email;
                saml.audience = saml.provider.consumers.first().map(|acs| acs.url.clone());
                Vec::new()
            }
            Self::Salesforce => {
                (saml.name_id_format, saml.mfa_context) = (NameIdFormat::Email, Some(MICROSOFT_MFA.into()));
                vec![field("amr", "amr")]
            }
            Self::Aws => {
                (saml.name_id_format, saml.idp_initiated) = (NameIdFormat::Persistent, true);
                vec![field(
                    "https://aws.amazon.com/SAML/Attributes/RoleSessionName",
                    "username",
                )]
            }
            Self::CiscoAsa => Vec::new(),
            Self::Globalprotect => vec![field("username", "username")],
            Self::Fortigate => vec![
                field("username", "username"),
                AttributeRule::new("group", AttributeSource::Groups("*".into())),
            ],
        };
        (saml, attributes)
    }

    fn mfa_rating(self) -> Option<MfaRating> {
        match self {
            Self::Microsoft365 | Self::Adfs => Some(MfaRating::Microsoft),
            Self::Salesforce => Some(MfaRating::Salesforce),
            Self::GoogleWorkspace | Self::Aws | Self::Globalprotect | Self::CiscoAsa | Self::Fortigate => None,
        }
    }

    /// The entity ID, the ACS URL and the logout URL.
    fn urls(self, typed: &str) -> Option<[String; 3]> {
        let address = quorate_address::url::split_scheme(typed.trim()).1.trim_end_matches('/');
        let (host, group) = address.split_once('/').unwrap_or((address, "DefaultWEBVPNGroup"));
        let patterns = match self {
            Self::Microsoft365 => [
                "urn:federation:MicrosoftOnline",
                "https://login.microsoftonline.com/login.srf",
                "https://login.microsoftonline.com/login.srf",
            ],
            Self::Aws => ["urn:amazon:webservices", "https://signin.aws.amazon.com/saml", ""],
            _ if host.is_empty() => return None,
            Self::Adfs => [
                "http://{host}/adfs/services/trust",
                "https://{host}/adfs/ls/",
                "https://{host}/adfs/ls/",
            ],
            Self::GoogleWorkspace => ["google.com", "https://www.google.com/a/{host}/acs", ""],
            Self::Salesforce => ["https://{host}", "https://{host}", ""],
            Self::Globalprotect => [
                "https://{host}{port}/SAML20/SP",
                "https://{host}{port}/SAML20/SP/ACS",
                "https://{host}{port}/SAML20/SP/SLO",
            ],
            Self::CiscoAsa => [
                "https://{host}/saml/sp/metadata/{group}",
                "https://{host}/+CSCOE+/saml/sp/acs?tgname={group}",
                "https://{host}/+CSCOE+/saml/sp/logout",
            ],
            Self::Fortigate => [
                "http://{host}/remote/saml/metadata/",
                "https://{host}/remote/saml/login",
                "https://{host}/remote/saml/logout",
            ],
        };
        let port = if host.contains(':') { "" } else { ":443" };
        Some(patterns.map(|pattern| {
            pattern
                .replace("{host}", host)
                .replace("{port}", port)
                .replace("{group}", group)
        }))
    }
}
