//! Random changes.

use quorate_core::{change::*, *};

use super::{Dice, FOB, MOBILE, SHEET};

impl Dice<'_> {
    pub fn change(&mut self) -> Change {
        let expected = (self.roll(4) == 0).then(|| Revision(self.number()));
        let (user, token) = (UserId(self.roll(4)), TokenId(self.roll(5)));
        let (client, application) = (ClientId(self.roll(3)), ApplicationId(self.roll(2)));
        let name = UserName::new(self.pick(&["", "d"]), &self.text());
        let mut which = self.roll(34);
        if [3, 6, 9, 11, 14, 16, 19, 21].contains(&which) && self.roll(8) > 0 {
            // Disables and deletes are rarer than what undoes them, or no one could ever log in.
            which = self.pick(&[4, 10, 15, 20]);
        }
        match which {
            0 => Change::CreateUser(CreateUser {
                id: user,
                name,
                display_name: self.text(),
                password: self.maybe(Self::sealed),
                must_change_password: self.roll(8) == 0,
                foreign_password: self.roll(4) == 0,
                chooses_password: None,
            }),
            1 => Change::ChangeUser(ChangeUser {
                user,
                expected,
                name,
                display_name: self.text(),
            }),
            2 if self.roll(3) == 0 => Change::SetPin(SetPin {
                user,
                expected,
                pin: self.maybe(|dice| Pin {
                    verifier: dice.sealed(),
                    digits: dice.number() as u8,
                }),
            }),
            2 => Change::SetPassword(SetPassword {
                user,
                expected,
                password: self.maybe(Self::sealed),
                must_change_password: self.roll(4) == 0,
            }),
            3 => Change::DisableUser(DisableUser { user, expected }),
            4 => Change::EnableUser(EnableUser { user, expected }),
            5 => Change::UnlockUser(UnlockUser { user, expected }),
            6 => Change::DeleteUser(DeleteUser { user, expected }),
            7 | 22 => Change::CreateToken(CreateToken {
                id: token,
                user,
                name: self.text(),
                kind: match self.roll(10) {
                    0 => TokenKind::Totp {
                        algorithm: OtpAlgorithm::Sha512,
                        digits: self.number() as u8,
                        period_s: self.number() as u32,
                    },
                    1 => FOB,
                    2 => SHEET,
                    3 => TokenKind::Temporary {
                        uses: self.number() as u32,
                        suspends: self.roll(2) == 0,
                    },
                    4 => TokenKind::Yubikey { public_id: [7; 6] },
                    5 => TokenKind::Static,
                    6 => MOBILE,
                    7 => TokenKind::Registration,
                    8 => TokenKind::Push,
                    _ => TokenKind::DEFAULT,
                },
                secret: self.sealed(),
                verified: self.roll(4) > 0,
                counter: if self.roll(4) > 0 { 0 } else { self.number() },
                expires_ms: if self.roll(4) > 0 { None } else { Some(self.number()) },
                valid_from_ms: if self.roll(8) > 0 { None } else { Some(self.number()) },
                hint: "".into(),
                drift: None,
                ceiling: None,
            }),
            8 => Change::ChangeToken(ChangeToken {
                token,
                expected,
                name: self.text(),
                expires_ms: None,
                valid_from_ms: None,
            }),
            9 => Change::DisableToken(DisableToken { token, expected }),
            10 => Change::EnableToken(EnableToken { token, expected }),
            11 => Change::DeleteToken(DeleteToken { token, expected }),
            12 | 23 => client.create(self.settings()),
            13 => client.configure(expected, self.settings()),
            14 => client.disable(expected),
            15 => client.enable(expected),
            16 => client.delete(expected),
            17 => application.create(self.application_settings()),
            18 => application.configure(expected, self.application_settings()),
            19 => application.disable(expected),
            20 => application.enable(expected),
            21 => application.delete(expected),
            24 => match self.roll(11) {
                0 => Change::SetPolicy(SetPolicy {
                    max_code_failures: self.number() as u32,
                    lock_ms: self.number(),
                    totp_window: self.number() as u8,
                    challenge_ms: self.number(),
                    hotp_look_ahead: self.number() as u8,
                    sent_code_ms: self.number().saturating_mul(30_000),
                    sends_per_user: self.number() as u32,
                    sends_per_prefix: self.number() as u32,
                    pins: self.pick(&[Pins::IfSet, Pins::Off, Pins::Required]),
                    passwords: PasswordRules {
                        history: self.roll(4) as u8,
                        max_age_days: self.maybe(|dice| dice.number() as u16),
                        ..PasswordRules::default()
                    },
                    ..SetPolicy::to(&Policy::default(), expected)
                }),
                1 => {
                    let (name, verifier) = (self.text(), self.sealed());
                    Change::CreateApiToken(CreateApiToken {
                        id: ApiTokenId(self.roll(2)),
                        name,
                        verifier,
                        role: self.variant::<Role>(),
                        client: self.maybe(|dice| ClientId(dice.roll(3))),
                        metrics: false,
                        ends_ms: None,
                        scopes: None,
                    })
                }
                4 => {
                    let (name, adapter) = (self.text(), self.sealed());
                    let at_once = 1 + adapter.as_bytes().len() as u16 / 20;
                    GatewayId(self.roll(2)).create(GatewaySettings {
                        name,
                        channels: vec![Channel::Sms; self.roll(3) as usize].into(),
                        priority: self.number() as u16,
                        adapter,
                        at_once: Some(at_once),
                        daily_limit: (at_once > 1).then_some(4),
                        ..GatewaySettings::default()
                    })
                }
                5 => GatewayId(self.roll(2)).delete(expected),
                6 => Change::SetUserAccess(SetUserAccess {
                    user,
                    expected,
                    role: self.maybe(|dice| dice.variant::<Role>()),
                    mfa: self.maybe(|dice| dice.variant::<Mfa>()),
                    trust: self.maybe(|dice| dice.variant::<Trust>()),
                    scopes: None,
                }),
                7 => Change::SetRoleRule(SetRoleRule {
                    expected,
                    role: self.variant::<Role>(),
                    rule: RoleRule {
                        mfa_required: self.roll(3) == 0,
                        may_trust: self.roll(2) == 0,
                        mfa_by_default: None,
                        trust_ms: self.number().saturating_mul(86_400_000),
                    },
                }),
                8 => Change::SetText(SetText {
                    purpose: Default::default(),
                    channel: self.variant::<Channel>(),
                    language: self.pick(&["de", "en", "EN", ""]).into(),
                    expected,
                    subject: self.pick(&["", "code"]).into(),
                    text: self.text(),
                }),
                9 => Change::RemoveText(RemoveText {
                    purpose: Default::default(),
                    channel: self.variant::<Channel>(),
                    language: self.pick(&["de", "en"]).into(),
                    expected,
                }),
                10 => Change::SetDefaultLanguage(SetDefaultLanguage {
                    expected,
                    language: self.pick(&["de", ""]).into(),
                }),
                2 => Change::SetRetention(SetRetention {
                    expected,
                    max_age_ms: (self.roll(2) == 0).then(|| self.number()),
                    max_bytes: (self.roll(2) == 0).then(|| self.number()),
                }),
                _ => Change::DeleteApiToken(DeleteApiToken {
                    token: ApiTokenId(self.roll(2)),
                    expected,
                }),
            },
            25 => Change::VerifyToken(VerifyToken {
                token,
                expected,
                used: self.used(0),
            }),
            26 => Change::ResyncToken(ResyncToken {
                token,
                expected,
                used: match self.roll(3) {
                    0 => Used::Slots { spent: 0 },
                    1 => Used::Counter {
                        last: Some(self.number()),
                    },
                    _ => Used::Time {
                        last: Some(self.number()),
                        drift: self.number() as i8,
                        lean: 0,
                        off: None,
                        by_restore: false,
                    },
                },
            }),
            27 => Change::LoseToken(LoseToken { token, expected }),
            28 | 29 => Change::AssignToken(AssignToken { token, expected, user }),
            30..=32 => self.rule_change(user, expected),
            33 if self.roll(4) > 0 => Change::RevokeDevice(RevokeDevice {
                device: self.device_id(),
            }),
            33 => Change::RevokeDevices(RevokeDevices { user, expected }),
            other => unreachable!("{other}"),
        }
    }

    pub(super) fn settings(&mut self) -> ClientSettings {
        ClientSettings {
            name: self.text(),
            device_type: self.text(),
            networks: self.networks(),
            nas_identifier: self.maybe(Self::text),
            secrets: (0..self.roll(3) + 1).map(|_| Sealed::from(vec![1; 8])).collect(),
            modes: self.modes(),
            application: ApplicationId(self.roll(2)),
            retry_timeout_ms: self.number() as u32,
            retry_tries: self.number() as u8,
            cut: self.pick(&[
                PasscodeSplit::ByToken,
                PasscodeSplit::At(b','),
                PasscodeSplit::Length(6),
            ]),
            entrance: if self.roll(3) > 0 {
                Entrance::default()
            } else {
                self.entrance()
            },
            note: Some("rack 4".into()),
            ..ClientSettings::default()
        }
    }

    fn modes(&mut self) -> Modes {
        let which = self.roll(4);
        Modes {
            one_step: which == 0 || which == 3,
            two_step: which < 2,
            passcode_only: which >= 2,
        }
    }

    pub(super) fn application_settings(&mut self) -> ApplicationSettings {
        ApplicationSettings {
            name: self.text(),
            factors: self.factors(),
            passthru_until_ms: self.soon(),
            enrolment: self.pick(&[Enrolment::Off, Enrolment::ByPassword, Enrolment::ByRegistrationCode]),
            ..ApplicationSettings::default()
        }
    }

    fn factors(&mut self) -> Box<[Factor]> {
        let all: [&[Factor]; 5] = [
            &[Factor::Password, Factor::ANY_CODE],
            &[Factor::ANY_CODE, Factor::Password],
            &[Factor::ANY_CODE],
            &[Factor::Password],
            &[],
        ];
        self.pick(&all).into()
    }
}
