//! A sample of every change.

use quorate_core::{change::*, method::Use, *};

use crate::script::{machines, words::Words};

pub fn changes() -> Vec<Change> {
    let expected = Some(Revision(300));
    let (user, token, client, application) = (UserId(1), TokenId(2), ClientId(3), ApplicationId(4));
    let directory = DirectoryId(6);
    let gateway = GatewayId(5);
    let reset = ResetProfileId(6);
    let (rule, reply_rule) = (RuleId(7), ReplyRuleId(8));
    let password = Some(Sealed::from(vec![9; 6]));
    let kind = TokenKind::Totp {
        algorithm: OtpAlgorithm::Sha256,
        digits: 8,
        period_s: 60,
    };
    let name = UserName::new("example.org", "alice");
    vec![
        Change::CreateUser(CreateUser {
            id: user,
            name: name.clone(),
            display_name: "Alice".into(),
            password: password.clone(),
            must_change_password: true,
            foreign_password: true,
            chooses_password: None,
        }),
        Change::ChangeUser(ChangeUser {
            user,
            expected,
            name,
            display_name: "".into(),
        }),
        Change::SetPin(SetPin {
            user,
            expected,
            pin: Some(Pin {
                verifier: Sealed::from(vec![21; 6]),
                digits: 4,
            }),
        }),
        Change::SetPassword(SetPassword {
            user,
            expected,
            password,
            must_change_password: false,
        }),
        Change::DisableUser(DisableUser { user, expected: None }),
        Change::EnableUser(EnableUser { user, expected }),
        Change::UnlockUser(UnlockUser { user, expected }),
        Change::DeleteUser(DeleteUser { user, expected }),
        Change::LiftRestrictions(LiftRestrictions { user }),
        Change::CreateToken(CreateToken {
            id: token,
            user,
            name: "phone".into(),
            kind,
            secret: Sealed::from(vec![1; 7]),
            verified: true,
            counter: 5,
            expires_ms: Some(1_760_011_200_000),
            valid_from_ms: Some(1_760_000_000_000),
            hint: "\u{b7}\u{b7}\u{b7}67".into(),
            drift: None,
            ceiling: None,
        }),
        Change::ChangeToken(ChangeToken {
            token,
            expected,
            name: "old phone".into(),
            expires_ms: None,
            valid_from_ms: None,
        }),
        Change::DisableToken(DisableToken { token, expected }),
        Change::EnableToken(EnableToken { token, expected }),
        Change::DeleteToken(DeleteToken { token, expected }),
        client.create(settings()),
        client.configure(expected, settings()),
        client.disable(expected),
        client.enable(expected),
        client.delete(expected),
        application.create(ApplicationSettings {
            name: "vpn".into(),
            factors: vec![Factor::Password, Factor::ANY_CODE].into(),
            passthru_until_ms: Some(1_760_011_200_000),
            enrolment: Enrolment::ByPassword,
            ..ApplicationSettings::default()
        }),
        application.configure(
            expected,
            ApplicationSettings {
                name: "vpn".into(),
                factors: vec![Factor::Code([CodeKind::Totp].into_iter().collect())].into(),
                passthru_until_ms: None,
                enrolment: Enrolment::ByRegistrationCode,
                ..ApplicationSettings::default()
            },
        ),
        application.disable(expected),
        application.enable(expected),
        application.delete(expected),
        Change::SetPolicy(SetPolicy {
            max_code_failures: 5,
            lock_ms: 900_000,
            totp_window: 1,
            challenge_ms: 120_000,
            hotp_look_ahead: 10,
            sent_code_ms: 300_000,
            sends_per_user: 20,
            sends_per_prefix: 10_000,
            pins: Pins::Required,
            passwords: PasswordRules {
                max_age_days: Some(90),
                ..PasswordRules::default()
            },
            ..SetPolicy::to(&Policy::default(), expected)
        }),
        Change::CreateApiToken(CreateApiToken {
            id: ApiTokenId(5),
            name: "script".into(),
            verifier: Sealed::from(vec![2; 8]),
            role: Role::Helpdesk,
            client: Some(ClientId(3)),
            metrics: false,
            ends_ms: None,
            scopes: None,
        }),
        Change::DeleteApiToken(DeleteApiToken {
            token: ApiTokenId(5),
            expected,
        }),
        CaptchaId(9).create(CaptchaSettings::default()),
        CaptchaId(9).configure(expected, CaptchaSettings::default()),
        CaptchaId(9).disable(expected),
        CaptchaId(9).enable(expected),
        CaptchaId(9).delete(expected),
        Change::SetConsole(SetConsole {
            expected,
            settings: ConsoleSettings {
                urls: ["https://mfa.example.org".into()].into(),
                ..ConsoleSettings::default()
            },
        }),
        Change::SetRetention(SetRetention {
            expected,
            max_age_ms: Some(86_400_000),
            max_bytes: Some(1 << 30),
        }),
        Change::VerifyToken(VerifyToken {
            token,
            expected,
            used: Use::Counter(7),
        }),
        Change::ResyncToken(ResyncToken {
            token,
            expected,
            used: Used::Time {
                last: Some(58_667_040),
                drift: -3,
                lean: 1,
                off: None,
                by_restore: false,
            },
        }),
        Change::LoseToken(LoseToken { token, expected }),
        Change::ReplaceToken(ReplaceToken {
            lost: token,
            new: CreateToken {
                id: TokenId(3),
                user,
                name: "app".into(),
                kind: TokenKind::DEFAULT,
                secret: Sealed::from(vec![4; 8]),
                verified: false,
                counter: 0,
                expires_ms: None,
                hint: "".into(),
                valid_from_ms: None,
                drift: None,
                ceiling: None,
            },
        }),
        Change::QueueInvitation(quorate_core::change::QueueInvitation {
            token,
            is_reminder: true,
            failures: 2,
        }),
        Change::SendReminder(SendReminder {
            token,
            expected: Revision(300),
            used: Used::Times { uses: 0 },
            secret: Sealed::from(vec![4; 8]),
            expires_ms: 9,
        }),
        Change::InviteNewUser(quorate_core::change::InviteNewUser {
            code: CreateToken {
                id: token,
                user,
                name: "".into(),
                kind: TokenKind::Registration,
                secret: Sealed::from(vec![4; 8]),
                verified: true,
                counter: 0,
                expires_ms: Some(9),
                hint: "a@x".into(),
                valid_from_ms: None,
                drift: None,
                ceiling: None,
            },
        }),
        Change::ConfirmCredentials(ConfirmCredentials { user, expected }),
        Change::AllowEnrolment(AllowEnrolment { user, expected }),
        Change::SetEndDate(SetEndDate {
            user,
            expected,
            ends_ms: Some(9_000),
        }),
        Change::AdvanceEnd(AdvanceEnd {
            user,
            step: EndStep::AnnounceIdle(9_000),
        }),
        Change::IdentifyCaller(IdentifyCaller {
            user,
            proof: Some(CodeProof {
                token,
                revision: Revision(3),
                used: Use::Counter(4),
            }),
        }),
        Change::AssignToken(AssignToken { token, expected, user }),
        directory.create(directory_settings("example.org", 5)),
        directory.configure(expected, directory_settings("", 6)),
        directory.disable(expected),
        directory.enable(expected),
        directory.delete(expected),
        Change::SyncPerson(SyncPerson {
            id: user,
            name: UserName::new("example.org", "alice"),
            display_name: "Alice".into(),
            origin: Origin {
                position: None,
                directory,
                unique_id: "6f9619ff-8b86-d011-b42d-00cf4fc964ff".into(),
                mail: "alice@example.org".into(),
                mobile: "+905321234567".into(),
                language: "tr".into(),
                groups: vec!["staff".into(), "vpn".into()].into(),
                active: true,
                ..Origin::default()
            },
            addresses: Box::new([SyncedAddress {
                channel: Channel::Sms,
                id: TokenId(77),
                address: Sealed::from(vec![7; 7]),
                hint: "67".into(),
            }]),
        }),
        Change::LeaveDirectory(LeaveDirectory { user, expected }),
        Change::ForgetPasswords(ForgetPasswords { directory, expected }),
        Change::ConfirmReference(ConfirmReference {
            object: rule.object(),
            finding: Fingerprint([7; 16]),
        }),
        Change::RelinkUser(RelinkUser {
            user,
            expected,
            unique_id: "7c9e6679-7425-40de-944b-e07fc1f90ae7".into(),
        }),
        Change::RevokeDevice(RevokeDevice { device: DeviceId(21) }),
        Change::RevokeDevices(RevokeDevices { user, expected }),
        machines::change("pc", &Words::parse("do=create-token"), 0),
        machines::change("pc", &Words::parse("do=revoke-token"), 0),
        machines::change("pc", &Words::parse("do=revoke"), 0),
        machines::change("pc", &Words::parse("do=delete"), 0),
        Change::DisconnectSession(DisconnectSession {
            session: accounting::RadiusSessionId(4),
        }),
        Change::EndSessions(EndSessions {
            user,
            session: Some(quorate_core::SessionId(31)),
        }),
        Change::AskDirectory(AskDirectory {
            user,
            expected,
            what: DirectoryWrite::Contact,
            stage: AskStage::Unknown,
        }),
        reset.create(Default::default()),
        reset.configure(expected, Default::default()),
        reset.disable(expected),
        reset.enable(expected),
        reset.delete(expected),
        gateway.create(gateway_settings()),
        gateway.configure(expected, gateway_settings()),
        gateway.disable(expected),
        gateway.enable(expected),
        gateway.delete(expected),
        Change::SetUserAccess(SetUserAccess {
            user,
            expected,
            role: Some(Role::Admin),
            mfa: Some(Mfa::Required),
            trust: Some(Trust::Denied),
            scopes: None,
        }),
        Change::SetRoleRule(SetRoleRule {
            expected,
            role: Role::Auditor,
            rule: RoleRule {
                mfa_required: true,
                may_trust: false,
                trust_ms: 2_592_000_000,
                mfa_by_default: None,
            },
        }),
        Change::RequirePasswordChange(RequirePasswordChange {
            user,
            expected,
            required: true,
        }),
        rule.create(rule_settings()),
        rule.configure(
            expected,
            RuleSettings {
                then: RuleAction::Refuse,
                ..rule_settings()
            },
        ),
        rule.disable(expected),
        rule.enable(expected),
        rule.delete(expected),
        Change::SetLocal(SetLocal {
            user,
            expected,
            local: Local {
                groups: vec!["admins".into(), "staff".into()].into(),
                enrol_by_ms: Some(1_760_011_200_000),
                enrol_by_extends: false,
                manager: None,
                attributes: None,
                language: "de".into(),
            },
        }),
        Change::ExportUser(ExportUser { user }),
        Change::ExportPassword(ExportPassword { user }),
        Change::ExportToken(ExportToken { token }),
        Change::ExportEvidence(quorate_core::change::ExportEvidence {
            since_ms: 1_000,
            until_ms: 2_000,
        }),
        Change::SetView(SetView {
            user,
            list: "people".into(),
            name: "Locked".into(),
            query: Some("state=locked".into()),
        }),
        Change::SetText(SetText {
            purpose: Default::default(),
            channel: Channel::Email,
            language: "de".into(),
            expected,
            subject: "Ihr Code".into(),
            text: "Der Code ist {code}.".into(),
        }),
        Change::RemoveText(RemoveText {
            purpose: Default::default(),
            channel: Channel::Sms,
            language: "pt-br".into(),
            expected,
        }),
        Change::SetAppearance(SetAppearance {
            appearance: Appearance {
                helpdesk: None,
                name: Some("Bank".into()),
                logo: Some([0xff, 0xd8, 0xff].into()),
                accent: Some([1, 2, 3]),
                languages: Some(["de".into()].into()),
                default_language: Some("de".into()),
                revision: Revision(4),
            },
        }),
        Change::SetClusterSetting(SetClusterSetting::Backup(Default::default())),
        Change::SetDefaultLanguage(SetDefaultLanguage {
            expected,
            language: "tr".into(),
        }),
        reply_rule.create(reply_rule_settings()),
        reply_rule.configure(expected, reply_rule_settings()),
        reply_rule.disable(expected),
        reply_rule.enable(expected),
        reply_rule.delete(expected),
    ]
    .into_iter()
    .chain(crate::script::portals::samples())
    .chain(super::federation::changes())
    .chain(super::risk::changes())
    .chain(crate::script::address_sources::samples())
    .chain(crate::script::upstreams::samples())
    .chain(crate::script::alerts::samples())
    .chain(crate::script::passkeys::samples())
    .chain(crate::script::scopes::samples())
    .chain(crate::script::role_mappings::samples())
    .collect()
}

fn directory_settings(domain: &str, adapter: u8) -> DirectorySettings {
    DirectorySettings {
        name: "head office".into(),
        domain: domain.into(),
        adapter: Sealed::from(vec![adapter; 10]),
        naming: Naming {
            aliases: Box::new(["corp".into(), "corp.local".into()]),
            is_default: true,
        },
        memory: PasswordMemory {
            hours: 24,
            forgotten_ms: 0,
        },
        ..DirectorySettings::default()
    }
}

fn rule_settings() -> RuleSettings {
    RuleSettings {
        name: "administrators".into(),
        position: 10,
        when: When {
            client_labels: Default::default(),
            client: Some(ClientId(3)),
            groups: vec!["admins".into()].into(),
            user: Some("adm-*".into()),
            networks: vec!["198.51.100.0/24".parse().unwrap()].into(),
            attributes: vec![AttributeTest {
                kind: AttributeKind::NasPortType,
                value: "5".into(),
            }]
            .into(),
            places: Box::default(),
        },
        then: RuleAction::Application(ApplicationId(4)),
    }
}

fn reply_rule_settings() -> ReplyRuleSettings {
    ReplyRuleSettings {
        name: "staff".into(),
        position: 10,
        when: ReplyWhen {
            client_labels: Default::default(),
            clients: vec![ClientId(3)].into(),
            applications: vec![ApplicationId(4)].into(),
            groups: vec!["staff".into()].into(),
            user: Some(UserId(1)),
        },
        attributes: vec![ReplyAttribute {
            name: "Tunnel-Private-Group-Id".into(),
            tag: Some(1),
            value: "{group}".into(),
            adds: true,
            secret: None,
        }]
        .into(),
        messages: ReplyTexts {
            accept: Some("Welcome".into()),
            ..ReplyTexts::default()
        },
        last: true,
    }
}

fn gateway_settings() -> GatewaySettings {
    GatewaySettings {
        name: "provider".into(),
        channels: vec![Channel::Sms, Channel::Voice].into(),
        priority: 300,
        adapter: Sealed::from(vec![6; 10]),
        ..GatewaySettings::default()
    }
}

fn settings() -> ClientSettings {
    ClientSettings {
        name: "vpn".into(),
        device_type: "firewall".into(),
        networks: vec!["192.0.2.0/24".parse().unwrap(), "2001:db8::/32".parse().unwrap()].into(),
        nas_identifier: Some("gate".into()),
        secrets: vec![Sealed::from(vec![3; 9]), Sealed::from(vec![4; 9])].into(),
        modes: Modes {
            one_step: true,
            two_step: true,
            passcode_only: false,
        },
        require_message_authenticator: true,
        application: ApplicationId(4),
        retry_timeout_ms: 3_000,
        retry_tries: 3,
        cut: PasscodeSplit::At(b','),
        entrance: Entrance {
            required_groups: vec!["vpn".into()].into(),
            blocked: vec!["203.0.113.0/24".parse().unwrap()].into(),
            trusted: vec![Trusted {
                network: "198.51.100.0/24".parse().unwrap(),
                waives: FactorKind::Code,
            }]
            .into(),
            ..Entrance::default()
        },
        note: None,
        return_urls: None,
        single_sign_on: false,
        labels: Default::default(),
        federation: None,
        radius: None,
        ldap: None,
        machines: None,
        max_age_ms: None,
        isolation: None,
        portal: None,
    }
}
