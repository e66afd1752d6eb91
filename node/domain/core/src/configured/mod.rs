//! Configured objects: those that administrators create, change, disable, enable and delete, such as clients and rules.
//!
//! Each kind is declared in one file, which has its ID, its [`Settings`] and its `Behavior`, and in one entry of the
//! table below. Storage, snapshots, the five changes, audit values, key rotation and restore follow from that.
//!
//! To add a kind:
//! 1. Write its file. `syslog_profile.rs` is the smallest example, and `captcha.rs` has a secret.
//! 2. Add its module and its entry here.
//! 3. Number its five changes in `change/mod.rs`.
//! 4. Number its five `ChangeKind`s and its `Object` in `audit/change.rs`.
//! 5. If it has a secret, number its `SealedPlace` in `state/sealed.rs`.

mod any;
mod behavior;
mod expand;
mod record;
mod store;

mod address_source;
mod alert_receiver;
mod alert_rule;
mod application;
mod captcha;
mod client;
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
mod rule;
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
    behavior::Configured,
    captcha::*,
    client::*,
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
    rule::*,
    signing_key::*,
    syslog_profile::*,
    syslog_server::*,
    tls_profile::*,
    upstream::*,
};
pub(crate) use self::{
    any::AnyRecord,
    behavior::{Behavior, RecordOf, Reference, Registered, Secrets},
    store::{Rank, Store},
};
use crate::{
    audit::{ChangeKind, Object},
    change::{Change, Configure, Create, Delete, Disable, Enable, Referrers},
    codec::{self, Undecodable},
    event::Event,
    ids::Revision,
    permissions::Permission,
    state::State,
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

// The name of a kind is also the name of its record type and of its `Object`.
//
// - `table` is the number of its table in snapshots. It must differ from those in `state/image.rs`, and never changes.
// - `state` names the methods of `State` that find one object by ID, find one by name, and list all.
// - `changes` names its variants of `Change` and of `ChangeKind`.
expand::kinds! {
    Client(ClientId, ClientSettings) {
        table: 5,
        state: [client, client_by_name, clients],
        changes: [CreateClient, ChangeClient, DisableClient, EnableClient, DeleteClient],
    }
    Application(ApplicationId, ApplicationSettings) {
        table: 6,
        state: [application, application_by_name, applications],
        changes: [CreateApplication, ChangeApplication, DisableApplication, EnableApplication, DeleteApplication],
    }
    Directory(DirectoryId, DirectorySettings) {
        table: 17,
        state: [directory, directory_by_name, directories],
        changes: [CreateDirectory, ChangeDirectory, DisableDirectory, EnableDirectory, DeleteDirectory],
    }
    Gateway(GatewayId, GatewaySettings) {
        table: 21,
        state: [gateway, gateway_by_name, gateways],
        changes: [CreateGateway, ChangeGateway, DisableGateway, EnableGateway, DeleteGateway],
    }
    Captcha(CaptchaId, CaptchaSettings) {
        table: 52,
        state: [captcha, captcha_by_name, captchas],
        changes: [CreateCaptcha, ChangeCaptcha, DisableCaptcha, EnableCaptcha, DeleteCaptcha],
    }
    Rule(RuleId, RuleSettings) {
        table: 22,
        state: [rule, rule_by_name, rules],
        changes: [CreateRule, ChangeRule, DisableRule, EnableRule, DeleteRule],
    }
    ReplyRule(ReplyRuleId, ReplyRuleSettings) {
        table: 27,
        state: [reply_rule, reply_rule_by_name, reply_rules],
        changes: [CreateReplyRule, ChangeReplyRule, DisableReplyRule, EnableReplyRule, DeleteReplyRule],
    }
    ResetProfile(ResetProfileId, ResetProfileSettings) {
        table: 58,
        state: [reset_profile, reset_profile_by_name, reset_profiles],
        changes: [CreateResetProfile, ChangeResetProfile, DisableResetProfile, EnableResetProfile, DeleteResetProfile],
    }
    Portal(PortalId, PortalSettings) {
        table: 37,
        state: [portal, portal_by_name, portals],
        changes: [CreatePortal, ChangePortal, DisablePortal, EnablePortal, DeletePortal],
    }
    GeoProfile(GeoProfileId, GeoProfileSettings) {
        table: 38,
        state: [geo_profile, geo_profile_by_name, geo_profiles],
        changes: [CreateGeoProfile, ChangeGeoProfile, DisableGeoProfile, EnableGeoProfile, DeleteGeoProfile],
    }
    SyslogProfile(SyslogProfileId, SyslogProfileSettings) {
        table: 39,
        state: [syslog_profile, syslog_profile_by_name, syslog_profiles],
        changes: [
            CreateSyslogProfile, ChangeSyslogProfile, DisableSyslogProfile, EnableSyslogProfile, DeleteSyslogProfile
        ],
    }
    SigningKey(SigningKeyId, SigningKeySettings) {
        table: 102,
        state: [signing_key, signing_key_by_name, signing_keys],
        changes: [CreateSigningKey, ChangeSigningKey, DisableSigningKey, EnableSigningKey, DeleteSigningKey],
    }
    OauthClient(OauthClientId, OauthClientSettings) {
        table: 103,
        state: [oauth_client, oauth_client_by_name, oauth_clients],
        changes: [CreateOauthClient, ChangeOauthClient, DisableOauthClient, EnableOauthClient, DeleteOauthClient],
    }
    RiskPolicy(RiskPolicyId, RiskPolicySettings) {
        table: 104,
        state: [risk_policy, risk_policy_by_name, risk_policies],
        changes: [CreateRiskPolicy, ChangeRiskPolicy, DisableRiskPolicy, EnableRiskPolicy, DeleteRiskPolicy],
    }
    AddressSource(AddressSourceId, AddressSourceSettings) {
        table: 105,
        state: [address_source, address_source_by_name, address_sources],
        changes: [
            CreateAddressSource, ChangeAddressSource, DisableAddressSource, EnableAddressSource, DeleteAddressSource
        ],
    }
    TlsProfile(TlsProfileId, TlsProfileSettings) {
        table: 130,
        state: [tls_profile, tls_profile_by_name, tls_profiles],
        changes: [CreateTlsProfile, ChangeTlsProfile, DisableTlsProfile, EnableTlsProfile, DeleteTlsProfile],
    }
    Upstream(UpstreamId, UpstreamSettings) {
        table: 131,
        state: [upstream, upstream_by_name, upstreams],
        changes: [CreateUpstream, ChangeUpstream, DisableUpstream, EnableUpstream, DeleteUpstream],
    }
    AlertRule(AlertRuleId, AlertRuleSettings) {
        table: 160,
        state: [alert_rule, alert_rule_by_name, alert_rules],
        changes: [
            CreateAlertRule, ChangeAlertRule, DisableAlertRule, EnableAlertRule, DeleteAlertRule
        ],
    }
    AlertReceiver(AlertReceiverId, AlertReceiverSettings) {
        table: 161,
        state: [alert_receiver, alert_receiver_by_name, alert_receivers],
        changes: [
            CreateAlertReceiver, ChangeAlertReceiver, DisableAlertReceiver, EnableAlertReceiver, DeleteAlertReceiver
        ],
    }
    SyslogServer(SyslogServerId, SyslogServerSettings) {
        table: 162,
        state: [syslog_server, syslog_server_by_name, syslog_servers],
        changes: [
            CreateSyslogServer, ChangeSyslogServer, DisableSyslogServer, EnableSyslogServer, DeleteSyslogServer
        ],
    }
}
