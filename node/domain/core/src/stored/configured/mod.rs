//! Configured objects: those that administrators create, change, disable, enable and delete, such as clients and rules.
//!
//! Each kind is declared in one file, which has its ID, its [`Settings`] and its `Behavior`, and in one entry of the
//! table below. Storage, snapshots, the five changes, audit values, key rotation and restore follow from that.
//!
//! To add a kind, write its file, and add its module and its entry here. `syslog_profile.rs` is the smallest example,
//! and `captcha.rs` has a secret.

mod any;
mod behavior;
mod expand;
mod record;
mod store;

mod address_source;
mod alert_receiver;
mod alert_rule;
mod application;
mod attestation_source;
mod captcha;
mod client;
mod client_labels;
mod directory;
mod gateway;
mod geo_profile;
mod ldap_options;
mod oauth_client;
mod portal;
mod radius_options;
mod reply_rule;
mod reset_profile;
mod revocation_lists;
mod risk_policy;
mod role_mapping;
mod rule;
mod scope;
mod signing_key;
mod syslog_profile;
mod syslog_server;
mod tls_profile;
mod upstream;

use std::sync::Arc;

pub use self::{
    address_source::*,
    alert_receiver::*,
    alert_rule::*,
    application::*,
    attestation_source::*,
    behavior::{Configured, Referrers, WithSecrets},
    captcha::*,
    client::*,
    client_labels::*,
    directory::*,
    gateway::*,
    geo_profile::*,
    ldap_options::*,
    oauth_client::*,
    portal::*,
    radius_options::*,
    record::{Places, Record, Settings},
    reply_rule::*,
    reset_profile::*,
    revocation_lists::*,
    risk_policy::*,
    role_mapping::*,
    rule::*,
    scope::*,
    signing_key::*,
    syslog_profile::*,
    syslog_server::*,
    tls_profile::*,
    upstream::*,
};
pub(crate) use self::{
    any::AnyRecord,
    behavior::{Behavior, RecordOf, Reference, Registered, Secrets},
    expand::append_variants,
    store::{Rank, Store, change_secrets},
};
use crate::{
    audit::{ChangeKind, Object},
    change::{Change, Configure, Create, Delete, Disable, Enable},
    stored::{
        event::Event,
        permissions::Permission,
        state::{SealedPlace, State},
    },
    values::{
        codec::{self, Undecodable},
        ids::Revision,
    },
};

/// What can be done to a configured object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConfiguredAction {
    Create,
    Configure,
    Disable,
    Enable,
    Delete,
}

// The name of a kind is also the name of its record type and of its `Object`. Every number is stored or decides what is
// stored, so it never changes and is never reused.
//
// - `state` names the methods of `State` that find one object by ID, find one by name, and list all.
// - `changes` names its variants of `Change` and of `ChangeKind`.
// - `log` has their numbers in `Change` (`change/mod.rs`), and `audit` those in `ChangeKind` (`audit/change.rs`).
// - `table` is the number of its table in snapshots. It must differ from those in `state/image.rs`.
// - `object` is the number of its `Object` (`audit/change.rs`), and `order` its position among them.
// - `secrets` is for a kind with sealed fields: its variant of `SealedPlace` (`state/sealed.rs`), and the number in the
//   associated data of those fields, which must differ from those in `quorate_seal::Field`.
expand::kinds! {
    Client(ClientId, ClientSettings) {
        state: [client, client_by_name, clients],
        changes: [CreateClient, ChangeClient, DisableClient, EnableClient, DeleteClient],
        log: [12, 13, 14, 15, 16],
        audit: [12, 13, 14, 15, 16],
        table: 5, object: 2, order: 2,
        secrets: { place: Client = 6, field: 3 },
    }
    Application(ApplicationId, ApplicationSettings) {
        state: [application, application_by_name, applications],
        changes: [CreateApplication, ChangeApplication, DisableApplication, EnableApplication, DeleteApplication],
        log: [17, 18, 19, 20, 21],
        audit: [17, 18, 19, 20, 21],
        table: 6, object: 3, order: 3,
    }
    Directory(DirectoryId, DirectorySettings) {
        state: [directory, directory_by_name, directories],
        changes: [
            #[cbor(encode_with = "directory::encode_created", decode_with = "directory::decode_created")]
            CreateDirectory,
            #[cbor(encode_with = "directory::encode_configured", decode_with = "directory::decode_configured")]
            ChangeDirectory,
            DisableDirectory, EnableDirectory, DeleteDirectory
        ],
        log: [30, 31, 32, 33, 34],
        audit: [30, 31, 32, 33, 34],
        table: 17, object: 7, order: 7,
        secrets: { place: Directory = 7, field: 8 },
    }
    Gateway(GatewayId, GatewaySettings) {
        state: [gateway, gateway_by_name, gateways],
        changes: [CreateGateway, ChangeGateway, DisableGateway, EnableGateway, DeleteGateway],
        log: [38, 39, 40, 41, 42],
        audit: [37, 38, 39, 40, 41],
        table: 21, object: 8, order: 8,
        secrets: { place: Gateway = 8, field: 41 },
    }
    Captcha(CaptchaId, CaptchaSettings) {
        state: [captcha, captcha_by_name, captchas],
        changes: [CreateCaptcha, ChangeCaptcha, DisableCaptcha, EnableCaptcha, DeleteCaptcha],
        log: [98, 99, 100, 101, 102],
        audit: [125, 126, 127, 128, 129],
        table: 52, object: 35, order: 9,
        secrets: { place: Captcha = 26, field: 74 },
    }
    Rule(RuleId, RuleSettings) {
        state: [rule, rule_by_name, rules],
        changes: [CreateRule, ChangeRule, DisableRule, EnableRule, DeleteRule],
        log: [46, 47, 48, 49, 50],
        audit: [47, 48, 49, 50, 51],
        table: 22, object: 9, order: 10,
    }
    ReplyRule(ReplyRuleId, ReplyRuleSettings) {
        state: [reply_rule, reply_rule_by_name, reply_rules],
        changes: [CreateReplyRule, ChangeReplyRule, DisableReplyRule, EnableReplyRule, DeleteReplyRule],
        log: [62, 63, 64, 65, 66],
        audit: [89, 90, 91, 92, 93],
        table: 27, object: 12, order: 18,
        secrets: { place: ReplyRule = 40, field: 169 },
    }
    ResetProfile(ResetProfileId, ResetProfileSettings) {
        state: [reset_profile, reset_profile_by_name, reset_profiles],
        changes: [CreateResetProfile, ChangeResetProfile, DisableResetProfile, EnableResetProfile, DeleteResetProfile],
        log: [104, 105, 106, 107, 108],
        audit: [190, 191, 192, 193, 194],
        table: 58, object: 41, order: 11,
    }
    Portal(PortalId, PortalSettings) {
        state: [portal, portal_by_name, portals],
        changes: [CreatePortal, ChangePortal, DisablePortal, EnablePortal, DeletePortal],
        log: [83, 84, 85, 86, 87],
        audit: [110, 111, 112, 113, 114],
        table: 37, object: 20, order: 15,
    }
    GeoProfile(GeoProfileId, GeoProfileSettings) {
        state: [geo_profile, geo_profile_by_name, geo_profiles],
        changes: [CreateGeoProfile, ChangeGeoProfile, DisableGeoProfile, EnableGeoProfile, DeleteGeoProfile],
        log: [183, 184, 185, 186, 187],
        audit: [210, 211, 212, 213, 214],
        table: 38, object: 21, order: 16,
    }
    SyslogProfile(SyslogProfileId, SyslogProfileSettings) {
        state: [syslog_profile, syslog_profile_by_name, syslog_profiles],
        changes: [
            CreateSyslogProfile, ChangeSyslogProfile, DisableSyslogProfile, EnableSyslogProfile, DeleteSyslogProfile
        ],
        log: [188, 189, 190, 191, 192],
        audit: [215, 216, 217, 218, 219],
        table: 39, object: 22, order: 17,
    }
    SigningKey(SigningKeyId, SigningKeySettings) {
        state: [signing_key, signing_key_by_name, signing_keys],
        changes: [CreateSigningKey, ChangeSigningKey, DisableSigningKey, EnableSigningKey, DeleteSigningKey],
        log: [225, 226, 227, 228, 229],
        audit: [225, 226, 227, 228, 229],
        table: 102, object: 42, order: 19,
        secrets: { place: SigningKey = 28, field: 110 },
    }
    OauthClient(OauthClientId, OauthClientSettings) {
        state: [oauth_client, oauth_client_by_name, oauth_clients],
        changes: [CreateOauthClient, ChangeOauthClient, DisableOauthClient, EnableOauthClient, DeleteOauthClient],
        log: [230, 231, 232, 233, 234],
        audit: [230, 231, 232, 233, 234],
        table: 103, object: 43, order: 20,
    }
    RiskPolicy(RiskPolicyId, RiskPolicySettings) {
        state: [risk_policy, risk_policy_by_name, risk_policies],
        changes: [CreateRiskPolicy, ChangeRiskPolicy, DisableRiskPolicy, EnableRiskPolicy, DeleteRiskPolicy],
        log: [235, 236, 237, 238, 239],
        audit: [235, 236, 237, 238, 239],
        table: 104, object: 44, order: 21,
    }
    AddressSource(AddressSourceId, AddressSourceSettings) {
        state: [address_source, address_source_by_name, address_sources],
        changes: [
            CreateAddressSource, ChangeAddressSource, DisableAddressSource, EnableAddressSource, DeleteAddressSource
        ],
        log: [240, 241, 242, 243, 244],
        audit: [240, 241, 242, 243, 244],
        table: 105, object: 45, order: 22,
        secrets: { place: AddressSource = 29, field: 125 },
    }
    TlsProfile(TlsProfileId, TlsProfileSettings) {
        state: [tls_profile, tls_profile_by_name, tls_profiles],
        changes: [CreateTlsProfile, ChangeTlsProfile, DisableTlsProfile, EnableTlsProfile, DeleteTlsProfile],
        log: [260, 261, 262, 263, 264],
        audit: [260, 261, 262, 263, 264],
        table: 130, object: 60, order: 23,
        secrets: { place: TlsProfile = 60, field: 160 },
    }
    Upstream(UpstreamId, UpstreamSettings) {
        state: [upstream, upstream_by_name, upstreams],
        changes: [CreateUpstream, ChangeUpstream, DisableUpstream, EnableUpstream, DeleteUpstream],
        log: [265, 266, 267, 268, 269],
        audit: [265, 266, 267, 268, 269],
        table: 131, object: 61, order: 24,
        secrets: { place: Upstream = 61, field: 161 },
    }
    AlertRule(AlertRuleId, AlertRuleSettings) {
        state: [alert_rule, alert_rule_by_name, alert_rules],
        changes: [CreateAlertRule, ChangeAlertRule, DisableAlertRule, EnableAlertRule, DeleteAlertRule],
        log: [300, 301, 302, 303, 304],
        audit: [300, 301, 302, 303, 304],
        table: 160, object: 160, order: 27,
    }
    AlertReceiver(AlertReceiverId, AlertReceiverSettings) {
        state: [alert_receiver, alert_receiver_by_name, alert_receivers],
        changes: [
            CreateAlertReceiver, ChangeAlertReceiver, DisableAlertReceiver, EnableAlertReceiver, DeleteAlertReceiver
        ],
        log: [305, 306, 307, 308, 309],
        audit: [305, 306, 307, 308, 309],
        table: 161, object: 161, order: 28,
        secrets: { place: AlertReceiver = 161, field: 150 },
    }
    SyslogServer(SyslogServerId, SyslogServerSettings) {
        state: [syslog_server, syslog_server_by_name, syslog_servers],
        changes: [CreateSyslogServer, ChangeSyslogServer, DisableSyslogServer, EnableSyslogServer, DeleteSyslogServer],
        log: [310, 311, 312, 313, 314],
        audit: [310, 311, 312, 313, 314],
        table: 162, object: 162, order: 29,
        secrets: { place: SyslogServer = 162, field: 151 },
    }
    Scope(ScopeId, ScopeSettings) {
        state: [scope, scope_by_name, scopes],
        changes: [CreateScope, ChangeScope, DisableScope, EnableScope, DeleteScope],
        log: [610, 611, 612, 613, 614],
        audit: [610, 611, 612, 613, 614],
        table: 190, object: 190, order: 40,
    }
    RoleMapping(RoleMappingId, RoleMappingSettings) {
        state: [role_mapping, role_mapping_by_name, role_mappings],
        changes: [CreateRoleMapping, ChangeRoleMapping, DisableRoleMapping, EnableRoleMapping, DeleteRoleMapping],
        log: [650, 651, 652, 653, 654],
        audit: [650, 651, 652, 653, 654],
        table: 192, object: 192, order: 42,
    }
    AttestationSource(AttestationSourceId, AttestationSourceSettings) {
        state: [attestation_source, attestation_source_by_name, attestation_sources],
        changes: [
            CreateAttestationSource, ChangeAttestationSource, DisableAttestationSource, EnableAttestationSource,
            DeleteAttestationSource
        ],
        log: [660, 661, 662, 663, 664],
        audit: [660, 661, 662, 663, 664],
        table: 195, object: 195, order: 45,
    }
}
