use std::sync::Arc;

use quorate_analysis::diagnosis::{Diagnosis, Evidence};
use quorate_analysis::explain::Rejection;
use quorate_core::{
    Actor, Channel, Client, CodeKind, CodeKinds, Factor, NodeId, Permission, Reason, Role, Standing, Token, TokenKind,
    UserId,
};

use super::*;
use crate::administer::fixtures::{named, script};
use crate::testing::{ROOT, TestArchive, TestSigner, World, client, secret};
use crate::{AccessChange, AdminError, AuditReader, Credentials, Material, NewUser, TokenSpec};

struct Desk {
    world: World,
    agent: Actor,
    audit: AuditReader,
}

impl Desk {
    async fn open() -> Self {
        let world = World::founded();
        world.raise_level();
        let agent = script(&world, Role::Helpdesk).await;
        let (archive, signer) = (Arc::new(TestArchive::default()), Arc::new(TestSigner(NodeId(1))));
        let audit = AuditReader::new(world.replica.clone(), archive, signer, NodeId(1));
        Desk { world, agent, audit }
    }

    async fn person(&self, name: &str, display_name: &str, role: Role) -> UserId {
        let access = AccessChange {
            role: Some(role),
            ..AccessChange::default()
        };
        let new = NewUser {
            display_name: display_name.into(),
            access,
            ..named(name)
        };
        self.world.admin.users.create_user(ROOT, new).await.unwrap().0.id
    }

    async fn token(&self, user: UserId, spec: TokenSpec) -> (Arc<Token>, Vec<String>) {
        let spec = TokenSpec {
            verified: Some(true),
            ..spec
        };
        let tokens = &self.world.admin.tokens;
        let (token, shown) = tokens.create_token(ROOT, Some(user), spec).await.unwrap();
        (token, shown.codes.iter().map(|code| code.to_string()).collect())
    }

    async fn client(&self, name: &str, network: &str) -> Arc<Client> {
        let application = self.world.application(name, &[Factor::Code(CodeKinds::CARRIED)]).await;
        let settings = client(name, network, application);
        let objects = &self.world.admin.configured;
        objects
            .create_client(ROOT, settings, Credentials::default())
            .await
            .unwrap()
            .0
    }

    async fn log_in(&self, client: &Arc<Client>, name: &str, code: &str) {
        let mut packet = self.world.packet(client, name, code, None);
        packet.calling_station_id = Some(b"203.0.113.9".to_vec());
        self.world.authenticator().authenticate(packet).await;
    }

    async fn find(&self, text: &str) -> Vec<UserId> {
        let helpdesk = &self.world.admin.helpdesk;
        let found = helpdesk.search(self.agent, &self.audit, text).await.unwrap();
        assert!(found.objects.is_empty(), "the helpdesk sees no configuration");
        found.people.iter().map(|(user, _)| user.id).collect()
    }
}

fn of_kind(kind: TokenKind) -> TokenSpec {
    TokenSpec {
        kind,
        ..TokenSpec::default()
    }
}

fn sent_to(channel: Channel, address: &str) -> TokenSpec {
    TokenSpec {
        material: Material::Address(secret(address)),
        ..of_kind(TokenKind::Sent { channel })
    }
}

const SHEET: TokenKind = TokenKind::Recovery { codes: 4 };
const TEMPORARY: TokenKind = TokenKind::Temporary {
    uses: 1,
    suspends: false,
};

#[tokio::test]
async fn people_are_found_by_whatever_a_caller_can_say() {
    let desk = Desk::open().await;
    let zoe = desk.person("zoe", "Zoë Yıldız", Role::User).await;
    let other = desk.person("azoel", "", Role::User).await;
    desk.token(zoe, sent_to(Channel::Sms, "+49 171 2345667")).await;
    desk.token(other, sent_to(Channel::Sms, "+49 171 9999967")).await;
    desk.token(zoe, sent_to(Channel::Email, "z.y@example.org")).await;
    let fob = TokenSpec {
        name: "FOB00417".into(),
        ..TokenSpec::default()
    };
    desk.token(zoe, fob).await;
    desk.log_in(&desk.client("vpn", "192.0.2.0/24").await, "zoe", "000000")
        .await;
    assert_eq!(desk.find("ZOE").await, [zoe, other]);
    for text in [
        "yildiz, zoe",
        "0171 234 5667",
        "+491712345667",
        "Z.Y@example.org",
        "fob004",
        "203.0.113.9",
    ] {
        assert_eq!(desk.find(text).await, [zoe], "{text}");
    }
    for text in ["", " , ", "5667", "z.@example.org", "vpn", "192.0.2.1"] {
        assert_eq!(desk.find(text).await, [], "{text}");
    }
    let helpdesk = &desk.world.admin.helpdesk;
    let found = helpdesk.search(ROOT, &desk.audit, "192.0.2.1").await.unwrap();
    assert_eq!(found.objects[0].configured_name(&desk.world.admin.state()), Some("vpn"));
}

#[tokio::test]
async fn a_story_says_where_a_code_was_used_to_those_who_may_know() {
    let desk = Desk::open().await;
    let (admin, audit) = (&desk.world.admin, &desk.audit);
    let alice = desk.person("alice", "", Role::User).await;
    let (_, codes) = desk.token(alice, of_kind(SHEET)).await;
    let office = desk.client("office", "192.0.2.0/24").await;
    desk.log_in(&office, "alice", &codes[0]).await;
    desk.log_in(&desk.client("vpn", "198.51.100.0/24").await, "alice", &codes[0])
        .await;

    let recent = |user, before| admin.helpdesk.recent_logins(desk.agent, audit, user, before, 1);
    let last = recent(alice, None).await.unwrap();
    let story = &last.stories[0];
    assert_eq!(story.password(&admin.state()), FactorOutcome::NotAsked);
    assert_eq!(story.second_factor(), FactorOutcome::Failed(Reason::CodeUsed));
    assert_eq!(story.earlier.unwrap().client, Some(office.id));
    let first = recent(alice, last.before).await.unwrap();
    assert_eq!((first.stories[0].seq, first.before), (story.earlier.unwrap().seq, None));

    let told = |whose| admin.helpdesk.login_story(desk.agent, audit, story.seq, whose);
    assert_eq!(told(Some(alice)).await.unwrap().earlier, story.earlier);
    assert!(matches!(
        told(None).await,
        Err(StoryError::Admin(AdminError::Missing(Permission::ReadAudit)))
    ));
    let bob = desk.person("bob", "", Role::User).await;
    assert!(matches!(
        told(Some(bob)).await,
        Err(StoryError::Admin(AdminError::NotFound { .. }))
    ));
    let boss = desk.person("boss", "", Role::Admin).await;
    let above = recent(boss, None).await;
    assert!(matches!(above, Err(StoryError::Admin(AdminError::AboveRole))));
}

#[tokio::test]
async fn a_filtered_helpdesk_reads_only_the_filtered_audit() {
    let desk = Desk::open().await;
    let alice = desk.person("alice", "", Role::User).await;
    let (_, codes) = desk.token(alice, of_kind(SHEET)).await;
    let office = desk.client("office", "192.0.2.0/24").await;
    desk.log_in(&office, "alice", &codes[0]).await;

    let (whole, nodes) = (
        &desk.world.admin,
        crate::administer::nodes::tests::nodes(&desk.world, None),
    );
    let state = whole.state();
    let users: [&quorate_core::User; 1] = [state.user(alice).unwrap()];
    // Root may read all logins, so only the filter can hide this one.
    let filtered = whole.filtered(quorate_core::ScopeFilter::new(&state, ROOT, &[]));
    for (admin, is_shown) in [(whole, true), (&filtered, false)] {
        let situations = admin.helpdesk.situations(ROOT, &nodes, &users).await.unwrap();
        assert_eq!(situations[0].as_ref().unwrap().last.is_some(), is_shown);
    }
}

#[tokio::test]
async fn a_sent_code_identifies_once_and_guesses_run_out() {
    let desk = Desk::open().await;
    let admin = &desk.world.admin;
    let alice = desk.person("alice", "", Role::User).await;
    let (mobile, _) = desk.token(alice, sent_to(Channel::Sms, "+491712345667")).await;
    let (_, handed_out) = desk.token(alice, of_kind(TEMPORARY)).await;
    let (_, sheet) = desk.token(alice, of_kind(SHEET)).await;
    let asked = admin.helpdesk.ask_caller(desk.agent, &mobile).await.unwrap();
    assert!(asked.number.is_none());
    let sent = desk.world.letters.take().await.remove(0).code;
    let said = async |code: &str| admin.helpdesk.identify_by_code(desk.agent, alice, code).await.unwrap();
    assert_eq!(said(&sent).await, Identification::Identified(mobile));
    assert_eq!(said(&sent).await, Identification::WrongCode);
    for _ in 1..admin.state().policy().max_code_failures * 2 {
        assert_eq!(said(&handed_out[0]).await, Identification::WrongCode);
    }
    assert_eq!(said(&sheet[0]).await, Identification::Locked);
}

#[tokio::test]
async fn all_that_is_on_a_lost_phone_is_blocked_and_replaced_once() {
    let desk = Desk::open().await;
    let admin = &desk.world.admin;
    let alice = desk.person("alice", "", Role::User).await;
    for spec in [
        TokenSpec::default(),
        sent_to(Channel::Sms, "+491712345667"),
        of_kind(SHEET),
    ] {
        desk.token(alice, spec).await;
    }
    let seen = Some(admin.users.find_user("alice").unwrap().revision);
    let replace = || admin.helpdesk.replace_tokens(desk.agent, alice, seen, None);
    let (_, shown) = replace().await.unwrap();
    assert!(shown.otpauth_uri.is_some());
    let again = replace().await;
    assert!(matches!(again, Err(AdminError::Conflict)));
    let standings: Vec<_> = admin.state().tokens_of(alice).map(|token| token.standing).collect();
    assert_eq!(
        standings,
        [Standing::Lost, Standing::Lost, Standing::Enabled, Standing::Unverified]
    );
}

#[tokio::test]
async fn expired_temporary_codes_give_way_to_new_ones() {
    let desk = Desk::open().await;
    let alice = desk.person("alice", "", Role::User).await;
    let tokens = &desk.world.admin.tokens;
    let give = || tokens.create_token(desk.agent, Some(alice), of_kind(TEMPORARY));
    for _ in 0..quorate_core::limits::TOKENS_PER_USER {
        give().await.unwrap();
    }
    assert!(give().await.is_err(), "all of them are still valid");
    desk.world.clock.advance_ms(25 * 3_600_000);
    give().await.unwrap();
}

#[tokio::test]
async fn a_login_is_the_answer_only_while_it_is_recent_and_still_applies() {
    let desk = Desk::open().await;
    let (zoe, vpn) = (
        desk.person("zoe", "", Role::User).await,
        desk.client("vpn", "10.0.0.0/8").await,
    );
    let after = async |age_ms: u64| {
        let (admin, state) = (&desk.world.admin, desk.world.admin.state());
        let logins = admin
            .helpdesk
            .recent_logins(desk.agent, &desk.audit, zoe, None, 1)
            .await
            .unwrap();
        let evidence = Evidence {
            reset: None,
            state: &state,
            user: state.user(zoe).unwrap(),
            now_ms: logins.stories[0].at_ms + age_ms,
            last: logins.stories.first().map(LoginStory::as_past),
            unfinished: None,
            is_directory_up: None,
            gateways: &[],
        };
        evidence.diagnosis(&quorate_analysis::readiness::Assessor::new(
            evidence.state,
            evidence.now_ms,
        ))
    };
    desk.log_in(&vpn, "zoe", "123456").await;
    assert_eq!(after(0).await, Diagnosis::NoFactor);
    desk.token(zoe, of_kind(SHEET)).await;
    assert_eq!(after(0).await, Diagnosis::Resolved);
    desk.log_in(&vpn, "zoe", "AAAA-AAAA-AAAA").await;
    assert_eq!(after(0).await, Diagnosis::LastLogin);
    assert_eq!(
        after(quorate_analysis::limits::DIAGNOSIS_RECENT_MS).await,
        Diagnosis::Quiet
    );
}

#[tokio::test]
async fn an_explanation_names_a_missing_message_gateway() {
    let desk = Desk::open().await;
    let (admin, zoe) = (&desk.world.admin, desk.person("zoe", "", Role::User).await);
    let kinds = CodeKinds::of(&[CodeKind::Sms, CodeKind::Totp]);
    let application = desk
        .world
        .application("vpn", &[Factor::Password, Factor::Code(kinds)])
        .await;
    let settings = client("vpn", "10.0.0.0/8", application);
    admin
        .configured
        .create_client(ROOT, settings, Credentials::default())
        .await
        .unwrap();
    let spec = crate::ExplainSpec {
        client: "vpn".to_owned(),
        user: "zoe".to_owned(),
        ..Default::default()
    };
    let refusals = || admin.analysis.explain(&spec).unwrap().refusals;
    desk.token(zoe, sent_to(Channel::Sms, "+491712345667")).await;
    assert!(refusals().contains(&Rejection::NoGateway));
    desk.token(zoe, TokenSpec::default()).await;
    assert!(!refusals().contains(&Rejection::NoGateway));
}
