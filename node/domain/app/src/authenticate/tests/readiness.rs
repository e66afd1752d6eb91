//! Compares readiness and explanations with real logins, over random configurations. `QUORATE_SEEDS=1000` tries more.

use std::collections::HashSet;
use std::mem::discriminant;
use std::sync::Arc;

use md5::{Digest, Md5};
use quorate_analysis::readiness::Readiness;
use quorate_chap::{Chap, MsChapV2, NtHash, Response};
use quorate_core::RadiusMethod::{self, Mschapv2, Pap};
use quorate_core::change::{DisableUser, SetLocal, SetPolicy};
use quorate_core::login::Credential;
use quorate_core::plan::{LoginContext, plan};
use quorate_core::{
    ApplicationId, ApplicationSettings, Change, Channel, Client, CodeKind, CodeKinds, Configured, Factor,
    GatewaySettings, Group, Local, NetworkLogin, OtpAlgorithm, Pins, RadiusOptions, Reason, RuleAction, RuleId,
    RuleSettings, TokenKind, User, UserId, otp,
};
use zeroize::Zeroizing;

use crate::administer::{Credentials, ExplainSpec, Material, TokenSpec};
use crate::authenticate::{AccessRequest, Decision};
use crate::ports::{Clock, Entropy};
use crate::testing::{
    CONNECTION, INTERACTIVE, ONE_STEP, PASSCODE_ONLY, PASSWORD, ROOT, SEED, TWO_STEP, TestEntropy, World, client,
    directory, new_user, secret, totp, user_with_password,
};
use crate::{Draft, SendReason, SyncOrder};

const DAY_MS: u64 = 86_400_000;
const PIN: &str = "4711";
const SMS: TokenKind = TokenKind::Sent { channel: Channel::Sms };
const HOTP: TokenKind = TokenKind::Hotp {
    algorithm: OtpAlgorithm::Sha1,
    digits: 6,
};
const FACTORS: [&[Factor]; 5] = [
    &[Factor::Password],
    &[Factor::ANY_CODE],
    &[Factor::Password, Factor::ANY_CODE],
    &[Factor::Password, Factor::ANY_CODE],
    &[Factor::Password, Factor::Code(CodeKinds::of(&[CodeKind::Totp]))],
];

#[tokio::test]
async fn a_login_succeeds_exactly_if_readiness_and_its_explanation_say_so() {
    let mut seen = Vec::new();
    for seed in 1..=std::env::var("QUORATE_SEEDS").map_or(16, |it| it.parse::<u64>().unwrap()) {
        let site = Site::new(seed).await;
        let (admin, state) = (&site.world.admin, site.world.admin.state());
        for (counter, client) in (0..).zip(state.clients()) {
            site.world.clock.advance_ms(300_000);
            for user in state.users_after(None) {
                let mut groups = admin.readiness.of_user(ROOT, user).unwrap().into_iter();
                let said = groups.find_map(|(said, clients)| clients.contains(client).then_some(said));
                let spec = ExplainSpec {
                    client: client.name.to_string(),
                    user: user.name.to_string(),
                    ..ExplainSpec::default()
                };
                let refusals = admin.analysis.explain(&spec).unwrap().refusals;
                let decision = site.log_in(client, user, counter).await;
                assert_eq!(
                    [said.is_some_and(Readiness::can_log_in), refusals.is_empty()],
                    [decision.is_accept(); 2],
                    "seed {seed}: {said:?} and {refusals:?}, but {decision:?}\n{user:?}\n{client:?}"
                );
                seen.extend(said);
            }
        }
    }
    let obstacles: HashSet<_> = seen
        .iter()
        .filter_map(|it| Some(discriminant(&it.obstacle()?)))
        .collect();
    assert!(obstacles.len() >= 5, "{seen:?}");
    assert!(
        seen.iter().filter(|it| it.can_log_in()).count() > seen.len() / 8,
        "{seen:?}"
    );
    assert!(seen.iter().any(|it| matches!(it, Readiness::Excluded(_))));
}

struct Site {
    world: World,
    dice: TestEntropy,
}

impl Site {
    /// The users come last, so that no change is refused for locking them out.
    async fn new(seed: u64) -> Self {
        let site = Site {
            world: World::current(),
            dice: TestEntropy(seed.into()),
        };
        site.add_gateway().await;
        for number in 0..3 {
            site.add_client(number).await;
        }
        site.add_rule().await;
        for name in ["ann", "ben", "cat"] {
            // A password has an NT hash only if the policy kept them when it was set.
            site.choose_policy();
            let new = if site.one_in(8) {
                new_user(name)
            } else {
                user_with_password(name, None)
            };
            site.equip(site.world.add_user(new).await.id).await;
        }
        site.add_directory().await;
        // After this, a disabled directory's entries are no longer relied on.
        site.world.clock.advance_ms(DAY_MS);
        site
    }

    fn roll(&self, sides: usize) -> usize {
        let mut byte = [0];
        self.dice.fill(&mut byte);
        usize::from(byte[0]) % sides
    }

    fn one_in(&self, sides: usize) -> bool {
        self.roll(sides) == 0
    }

    fn pick<T: Copy>(&self, choices: &[T]) -> T {
        choices[self.roll(choices.len())]
    }

    fn groups(&self, one_in: usize) -> Box<[Group]> {
        self.one_in(one_in).then(|| Group::from("staff")).into_iter().collect()
    }

    fn sometimes(&self, one_in: usize, change: Change) {
        if self.one_in(one_in) {
            self.world.replica.commit_change(change);
        }
    }

    fn choose_policy(&self) {
        self.world.replica.commit_change(Change::SetPolicy(SetPolicy {
            keeps_nt_hashes: !self.one_in(3),
            pins: if self.one_in(6) { Pins::Required } else { Pins::IfSet },
            ..SetPolicy::to(self.world.admin.state().policy(), None)
        }));
    }

    async fn add_gateway(&self) {
        let settings = GatewaySettings {
            name: "provider".into(),
            channels: [self.pick(&[Channel::Sms, Channel::Sms, Channel::Sms, Channel::Email])].into(),
            ..GatewaySettings::default()
        };
        let created = self.world.admin.configured.create_gateway(ROOT, settings, b"{}");
        self.sometimes(3, created.await.unwrap().id.disable(None));
    }

    async fn add_application(&self, name: &str) -> ApplicationId {
        let factors = self.pick(&FACTORS);
        let has_grace_period = factors.len() > 1 && self.one_in(3);
        let settings = ApplicationSettings {
            name: name.into(),
            factors: factors.into(),
            passthru_until_ms: has_grace_period.then(|| self.world.clock.now_ms() + 2 * DAY_MS),
            ..ApplicationSettings::default()
        };
        let created = self.world.admin.configured.create::<ApplicationId>(ROOT, settings);
        created.await.unwrap().id
    }

    /// Settings that do not fit together are refused, and leave the site without this client.
    async fn add_client(&self, number: u8) {
        let name = format!("client{number}");
        let application = self.add_application(&name).await;
        let mut settings = client(&name, &format!("192.0.2.0/{}", 24 + number), application);
        settings.modes = self.pick(&[ONE_STEP, TWO_STEP, INTERACTIVE, PASSCODE_ONLY]);
        settings.entrance.required_groups = self.groups(5);
        settings.set_radius(RadiusOptions {
            methods: [self.pick(&[Pap, Pap, Pap, Mschapv2, Mschapv2, RadiusMethod::Chap])].into(),
            ..RadiusOptions::default()
        });
        let configured = &self.world.admin.configured;
        if let Ok((client, _)) = configured.create_client(ROOT, settings, Credentials::default()).await {
            self.sometimes(16, client.id.disable(None));
            self.sometimes(16, application.disable(None));
        }
    }

    async fn add_rule(&self) {
        let other = RuleAction::Application(self.add_application("other").await);
        let mut rule = RuleSettings {
            name: "rule".into(),
            then: self.pick(&[other, other, RuleAction::Refuse]),
            ..RuleSettings::after(0)
        };
        rule.when.groups = self.groups(2);
        rule.when.user = Some(self.pick(&["a*", "?a*"]).into());
        self.world.replica.commit_change(RuleId(1).create(rule));
    }

    async fn add_directory(&self) {
        let admin = &self.world.admin;
        self.world.directories.put("dan", PASSWORD, None);
        *self.world.directories.lacks_mschap.lock() = self.one_in(2);
        let draft = Draft::from(directory("office", "example.org"));
        let office = admin
            .configured
            .create_directory(ROOT, draft, CONNECTION)
            .await
            .unwrap();
        admin
            .directories
            .sync_directory(&office, SyncOrder::default())
            .await
            .unwrap();
        self.equip(admin.users.find_user("dan@example.org").unwrap().id).await;
        self.sometimes(5, office.id.disable(None));
    }

    async fn equip(&self, user: UserId) {
        let expected = None;
        if self.one_in(4) {
            self.world
                .admin
                .users
                .set_pin(ROOT, user, expected, Some(secret(PIN)))
                .await
                .unwrap();
        }
        let spec = match self.pick(&[TokenKind::DEFAULT, TokenKind::DEFAULT, HOTP, SMS, SMS]) {
            kind @ TokenKind::Sent { .. } => TokenSpec {
                kind,
                material: Material::Address(secret("+49 171 234 56 67")),
                verified: Some(true),
                ..TokenSpec::default()
            },
            kind => TokenSpec {
                kind,
                ..totp(&seed_of(user))
            },
        };
        if !self.one_in(4) {
            self.world.add_token(user, spec).await;
        }
        let local = Local {
            groups: self.groups(1),
            ..Local::default()
        };
        self.sometimes(2, Change::SetLocal(SetLocal { user, expected, local }));
        self.sometimes(16, Change::DisableUser(DisableUser { user, expected }));
    }

    /// Enters whatever the user has of what the client asks for. `counter` is an unused one of a HOTP token.
    async fn log_in(&self, client: &Arc<Client>, user: &User, counter: u64) -> Decision {
        let (world, name) = (&self.world, user.name.to_string());
        let (node, state) = (world.authenticator(), world.admin.state());
        let plan = plan(&state, &LoginContext::of_user(client, user, world.clock.now_ms())).unwrap();
        let password = if plan.asks_for_password() { PASSWORD } else { "" };
        let pin = if user.pin.is_some() { PIN } else { "" };
        let kind = state
            .tokens_of(user.id)
            .map(|it| it.kind.code_kind())
            .find(|it| plan.takes(*it));
        let mut code = match kind {
            Some(CodeKind::Totp) => format!("{pin}{}", world.totp_code(&seed_of(user.id), 0)),
            Some(CodeKind::Hotp) => format!("{pin}{}", otp::hotp(OtpAlgorithm::Sha1, &seed_of(user.id), counter, 6)),
            Some(_) => "sms".to_owned(),
            None => String::new(),
        };
        let decision = node
            .authenticate(self.first_packet(client, &name, password, &code))
            .await
            .decision;
        // The notifier of tests takes a message even if no gateway would.
        let is_delivered = state
            .gateways()
            .any(|it| it.enabled && it.channels.contains(&Channel::Sms));
        let letters = world.letters.take().await;
        match letters.iter().find(|it| it.occasion == SendReason::Login) {
            Some(letter) if is_delivered => code = format!("{pin}{}", letter.code.as_str()),
            Some(_) => return decision,
            None => {}
        }
        let next = match &decision {
            Decision::Challenge { state, .. } => world.packet(client, &name, &code, Some(state)),
            Decision::Reject(Reason::CodeSent) => self.first_packet(client, &name, password, &code),
            _ => return decision,
        };
        node.authenticate(next).await.decision
    }

    fn first_packet(&self, client: &Arc<Client>, name: &str, password: &str, code: &str) -> AccessRequest {
        let method = client.radius().methods[0];
        let (name, typed) = match (method, !password.is_empty() && !code.is_empty()) {
            (Pap, true) if !client.modes.one_step => (name.to_owned(), password.to_owned()),
            (Pap, _) | (_, false) => (name.to_owned(), format!("{password}{code}")),
            (_, true) => (format!("{name},{code}"), password.to_owned()),
        };
        let mut packet = self.world.packet(client, &name, &typed, None);
        if method != Pap {
            packet.credential = Credential::Response(Box::new(response(method, packet.fingerprint.0, &name, &typed)));
            packet.network = Some(NetworkLogin::new(method));
        }
        packet
    }
}

fn seed_of(user: UserId) -> Vec<u8> {
    [SEED, &user.0.to_be_bytes()[..]].concat()
}

fn response(method: RadiusMethod, challenge: [u8; 16], name: &str, typed: &str) -> Response {
    if method == RadiusMethod::Chap {
        let digest = Md5::new_with_prefix([1_u8]).chain_update(typed).chain_update(challenge);
        return Response::Chap(Chap {
            identifier: 1,
            challenge: challenge.into(),
            response: digest.finalize().into(),
        });
    }
    let mut exchange = MsChapV2 {
        authenticator_challenge: challenge,
        peer_challenge: [2; 16],
        nt_response: [0; 24],
        user_name: Zeroizing::new(name.into()),
    };
    exchange.nt_response = NtHash::of(typed).respond(exchange.challenge());
    Response::MsChapV2(exchange)
}
