//! Frozen bytes: what was written once must be readable for ever, and every node must write it alike.
//!
//! Each line of a file under `tests/frozen` is a name and the bytes of its sample. `QUORATE_GOLDEN=write` writes them.
//! A line that *changes* is a mistake, unless nothing was released with it yet.

use std::collections::{BTreeMap, BTreeSet};

use data_encoding::HEXLOWER;
use quorate_core::audit::{ChangeKind, Object};
use quorate_core::command::{ConsumeCode, RenewPassword, Renewed};
use quorate_core::{
    Aaguid, Anchor, AttestedModel, Change, Command, Fingerprint, Level, Outcome, PasskeyFacts, PasskeyPolicy, Refusal,
    ReplyAttribute, SealedPlace, State, UserId,
};
use strum::{EnumCount, IntoEnumIterator, VariantNames};

use crate::{
    golden, samples,
    script::{World, words::id},
};

fn bytes(hex: &str) -> Vec<u8> {
    HEXLOWER.decode(hex.as_bytes()).unwrap()
}

/// Like [`thaw`], for the rows of the chosen tables of a state.
fn thaw_rows(file: &str, state: &State, is_chosen: fn(u8) -> bool) -> Vec<(Vec<u8>, Vec<u8>)> {
    let rows = state.rows().filter(|(key, _)| is_chosen(key[0]));
    let now = Vec::from_iter(rows.map(|(key, value)| (HEXLOWER.encode(&key), value)));
    let frozen = thaw(file, &now).into_iter();
    frozen.map(|(key, value)| (bytes(&key), value)).collect()
}

/// Compares the bytes with the frozen file, or writes it. Returns the frozen bytes by name.
fn thaw(file: &str, now: &[(String, Vec<u8>)]) -> BTreeMap<String, Vec<u8>> {
    let line = |(name, bytes): &(String, Vec<u8>)| format!("{name} {}\n", HEXLOWER.encode(bytes));
    let text: String = now.iter().map(line).collect();
    let frozen = golden::expected(&format!("frozen/{file}"), &text);
    for (was, is) in frozen.lines().zip(text.lines()) {
        assert_eq!(was, is, "{file}");
    }
    assert_eq!(frozen.lines().count(), now.len(), "variants in {file}");
    let lines = frozen.lines().map(|line| line.split_once(' ').unwrap());
    lines.map(|(name, hex)| (name.into(), bytes(hex))).collect()
}

#[test]
fn every_command_and_change_keeps_its_bytes() {
    let commands = samples::commands().into_iter();
    let mut all = Vec::from_iter(commands.map(|command| (<&str>::from(&command).to_owned(), command)));
    for change in samples::changes() {
        let name = format!("Administer.{}", <&str>::from(&change));
        all.push((name, samples::administer(change)));
    }
    let now = Vec::from_iter(all.iter().map(|(name, command)| (name.clone(), command.to_bytes())));
    let frozen = thaw("commands.txt", &now);
    let changes = Change::VARIANTS.iter().map(|name| format!("Administer.{name}"));
    for name in Command::VARIANTS.iter().map(ToString::to_string).chain(changes) {
        assert!(frozen.contains_key(&name), "no frozen bytes of {name}");
    }
    for (name, command) in all {
        assert_eq!(Command::from_bytes(&frozen[&name]).unwrap(), command, "{name}");
    }
}

/// The usual samples of these changes were released without scopes.
#[test]
fn assigned_scopes_keep_their_bytes() {
    let all = crate::script::scopes::assignments().map(|(name, change)| (name, samples::administer(change)));
    let now = Vec::from_iter(all.iter().map(|(name, command)| (name.to_string(), command.to_bytes())));
    let frozen = thaw("scopes.txt", &now);
    for (name, command) in all {
        assert_eq!(Command::from_bytes(&frozen[name]).unwrap(), command, "{name}");
    }
}

#[test]
fn mapped_roles_keep_their_bytes() {
    let mut world = crate::script::World::founded(quorate_core::Level::FOURTH);
    world.run_lines(&[
        "admin create-directory hq domain=corp groups=on ; create-scope own ; create-scope clinic",
        "sync hq hal groups=it/desk",
        "admin set-access hal scopes=own ; create-role-mapping desk role=helpdesk scopes=clinic",
        "try narrower 600s change-role-mapping desk role=auditor scopes=clinic",
    ]);
    let user = &**world.state.users_by_id().next().unwrap();
    let pending = &**world.state.pending().next().unwrap();
    let now = [("user", minicbor::to_vec(user)), ("pending", minicbor::to_vec(pending))];
    let now = Vec::from(now.map(|(name, bytes)| (name.to_owned(), bytes.unwrap())));
    let frozen = thaw("role_mappings.txt", &now);
    assert_eq!(minicbor::decode::<quorate_core::User>(&frozen["user"]).unwrap(), *user);
    let thawed = minicbor::decode::<quorate_core::Pending>(&frozen["pending"]);
    assert_eq!(thawed.unwrap(), *pending);
}

#[test]
fn every_change_kind_keeps_its_own_number() {
    let row = |kind: ChangeKind| (kind.into_str().to_owned(), minicbor::to_vec(kind).unwrap());
    let now = Vec::from_iter(BTreeMap::from_iter(ChangeKind::iter().map(row)));
    for (name, bytes) in thaw("change_kinds.txt", &now) {
        assert_eq!(minicbor::decode::<ChangeKind>(&bytes).unwrap().into_str(), name);
    }
}

/// A restore writes its audit records in the order of their objects.
#[test]
fn objects_keep_their_numbers_and_their_order() {
    let mut objects: Vec<(Object, String, Vec<u8>)> = variants();
    objects.sort();
    let now = Vec::from_iter(objects.into_iter().map(|(_, name, bytes)| (name, bytes)));
    thaw("objects.txt", &now);
}

#[test]
fn sealed_places_keep_their_numbers() {
    let places = variants::<SealedPlace>().into_iter();
    let now = Vec::from_iter(places.map(|(_, name, bytes)| (name, bytes)));
    thaw("sealed_places.txt", &now);
}

/// One value of each variant of an enum whose variants have at most two IDs, with its name and its bytes.
fn variants<T>() -> Vec<(T, String, Vec<u8>)>
where
    T: std::fmt::Debug + minicbor::Encode<()> + for<'b> minicbor::Decode<'b, ()>,
{
    let variant = |number: u32| {
        let value: T = minicbor::decode(&minicbor::to_vec((number, [1u8, 2])).unwrap()).ok()?;
        let name = format!("{value:?}").split('(').next()?.to_owned();
        let bytes = minicbor::to_vec(&value).unwrap();
        Some((value, name, bytes))
    };
    (0..1_000).filter_map(variant).collect()
}

#[test]
fn every_step_and_protocol_of_the_identity_provider_keeps_its_bytes() {
    let all = samples::federation::steps();
    let now = Vec::from_iter(all.iter().map(|(name, step)| (name.to_string(), step.to_bytes())));
    let frozen = thaw("federation.txt", &now);
    for (name, command) in all {
        assert_eq!(Command::from_bytes(&frozen[name]).unwrap(), command, "{name}");
        assert_eq!(command.required_level(), Level::THIRD, "{name}");
    }
}

#[test]
fn step_up_on_request_keeps_its_bytes() {
    use quorate_core::{Strength, command::GrantStep};

    let mut judged = samples::judged();
    judged.browser.as_mut().unwrap().requested = Some(Strength::PhishingResistant);
    let mut now = vec![("login".to_owned(), minicbor::to_vec(judged).unwrap())];
    for (name, mut command) in samples::federation::steps() {
        if let Command::GrantAccess(access) = &mut command
            && let GrantStep::Redeem { stepped_up, .. } = &mut access.step
        {
            *stepped_up = Some(Strength::MultiFactor);
            assert_eq!(command.required_level(), Level::FIFTH);
            now.push((name.to_owned(), command.to_bytes()));
        }
    }
    assert_eq!(thaw("step_up.txt", &now).len(), 2);

    let world = crate::on_request::sample();
    let frozen = thaw_rows("image_step_up.txt", &world.state, |_| true);
    assert!(State::from_rows(frozen).unwrap() == world.state);
}

#[test]
fn the_step_up_of_a_device_needs_level_5_and_keeps_its_bytes() {
    use quorate_core::{Strength, command::FederationStep};

    let mut now = Vec::new();
    for (name, mut command) in samples::federation::steps() {
        let Command::Federate(federate) = &mut command else {
            continue;
        };
        match &mut federate.step {
            FederationStep::StartDevice(_, request) => {
                request.requested = Some([Strength::PhishingResistant, Strength::MultiFactor].into());
            }
            FederationStep::AnswerDevice(_, answer) => answer.stepped_up = Some(Strength::MultiFactor),
            _ => continue,
        }
        assert_eq!(command.required_level(), Level::FIFTH, "{name}");
        assert_eq!(Command::from_bytes(&command.to_bytes()).unwrap(), command, "{name}");
        now.push((name.to_owned(), command.to_bytes()));
    }
    assert_eq!(thaw("device_step_up.txt", &now).len(), 2);
}

#[test]
fn a_ticket_used_in_isolation_needs_level_5_and_keeps_its_bytes() {
    use quorate_core::{command::SpendTicket, isolation::Effect};

    let mut record = samples::isolation::record();
    record.entries[0].effects = vec![Effect::Ticket(SpendTicket {
        ticket: Fingerprint([1; 16]),
        request: 2,
        expires_ms: 3,
    })];
    let command = Command::RecordIsolation(record);
    assert_eq!(command.required_level(), Level::FIFTH);
    let frozen = thaw("isolation_ticket.txt", &[("ticket".into(), command.to_bytes())]);
    assert_eq!(Command::from_bytes(&frozen["ticket"]).unwrap(), command);
}

#[test]
fn a_token_with_a_ceiling_needs_level_5_and_keeps_its_bytes() {
    let with_ceiling = samples::changes().into_iter().find_map(|change| match change {
        Change::CreateToken(create) => Some(quorate_core::change::CreateToken {
            ceiling: Some(quorate_core::Strength::SingleFactor),
            ..create
        }),
        _ => None,
    });
    let command = samples::administer(Change::CreateToken(with_ceiling.unwrap()));
    assert_eq!(command.required_level(), Level::FIFTH);
    let frozen = thaw("token_ceiling.txt", &[("CreateToken".into(), command.to_bytes())]);
    assert_eq!(Command::from_bytes(&frozen["CreateToken"]).unwrap(), command);
}

#[test]
fn second_factor_clients_keep_their_bytes() {
    let all = samples::federation::second_factor_clients();
    let now = Vec::from_iter(all.iter().map(|(name, create)| (name.to_string(), create.to_bytes())));
    let frozen = thaw("second_factor.txt", &now);
    for (name, command) in all {
        assert_eq!(Command::from_bytes(&frozen[name]).unwrap(), command, "{name}");
    }
}

#[test]
fn passkey_policies_and_facts_keep_their_bytes() {
    let (aaguid, anchors) = (Aaguid([7; 16]), [Fingerprint([8; 16])].into());
    let policy = PasskeyPolicy {
        device_bound: true,
        models: Some([aaguid].into()),
    };
    let facts = PasskeyFacts {
        is_synced: true,
        attested: Some(AttestedModel { aaguid, anchors }),
    };
    let login = Command::ConsumeCode(ConsumeCode {
        judged: samples::judged(),
        codes: Default::default(),
        is_synced: Some(false),
    });
    assert_eq!(login.required_level(), Level::FOURTH);
    let now = [
        ("policy".into(), minicbor::to_vec(policy).unwrap()),
        ("facts".into(), minicbor::to_vec(facts).unwrap()),
        ("anchor".into(), Anchor::digest_of(b"subject", b"key").0.into()),
        ("login".into(), login.to_bytes()),
    ];
    thaw("passkey_policy.txt", &now);
}

#[test]
fn an_unlock_in_isolation_needs_level_5_and_keeps_its_bytes() {
    use quorate_core::{UserId, audit::IsolationAct, isolation::Effect};

    let mut record = samples::isolation::record();
    assert_eq!(Command::RecordIsolation(record.clone()).required_level(), Level::FOURTH);
    let (user, uid) = (UserId(1), 0);
    record.entries[0].effects = vec![Effect::Act(IsolationAct::Unlocked { user, uid })];
    let command = Command::RecordIsolation(record);
    assert_eq!(command.required_level(), Level::FIFTH);
    thaw("isolation_unlock.txt", &[("unlock".into(), command.to_bytes())]);
}

#[test]
fn a_journaled_proof_needs_level_5_and_keeps_its_bytes() {
    let mut record = samples::isolation::record();
    let source = Some([192, 0, 2, 1].into());
    record.entries[0].effects = vec![quorate_core::isolation::Effect::Proof(Box::default(), source)];
    let command = Command::RecordIsolation(record);
    assert_eq!(command.required_level(), Level::FIFTH);
    thaw("isolation_proof.txt", &[("proof".into(), command.to_bytes())]);
}

#[test]
fn a_newcomer_in_isolation_keeps_its_bytes() {
    use quorate_core::{ClientId, Reason, audit::IsolationAct, isolation::Effect};

    let account = samples::changes().into_iter().find_map(|change| {
        let Change::SyncPerson(person) = change else {
            return None;
        };
        Some(Effect::Account(Box::new(person)))
    });
    let withdrawn = Effect::Act(IsolationAct::NewcomerWithdrawn {
        user: UserId(1),
        client: ClientId(2),
        reason: Reason::WrongPassword,
        name: "ann".into(),
    });
    let all = [("account", account.unwrap()), ("withdrawn", withdrawn)];
    let now = all
        .clone()
        .map(|(name, effect)| (name.to_owned(), minicbor::to_vec(effect).unwrap()));
    let frozen = thaw("isolation_newcomer.txt", &now);
    for (name, effect) in all {
        assert_eq!(minicbor::decode::<Effect>(&frozen[name]).unwrap(), effect, "{name}");
    }
}

#[test]
fn a_first_password_keeps_its_bytes() {
    use quorate_core::{TokenId, command::OwnPassword};

    let first = OwnPassword::First {
        invitation: TokenId(1),
        password: vec![1, 2, 3].into(),
    };
    let frozen = thaw(
        "first_password.txt",
        &[("first".into(), minicbor::to_vec(&first).unwrap())],
    );
    assert_eq!(minicbor::decode::<OwnPassword>(&frozen["first"]).unwrap(), first);
}

#[test]
fn a_completed_renewal_needs_level_5_and_keeps_its_bytes() {
    let command = Command::RenewPassword(RenewPassword {
        request: Fingerprint([1; 16]),
        judged: samples::judged(),
        what: Renewed::Completed(Fingerprint([2; 16])),
    });
    assert_eq!(command.required_level(), Level::FIFTH);
    thaw("renewal.txt", &[("completed".into(), command.to_bytes())]);
}

#[test]
fn a_login_that_waits_for_a_new_password_keeps_its_bytes() {
    let mut world = crate::renewal::with_token(Level::FIFTH);
    world.run_line("login vpn ann-due@example.org pw{phone}");
    assert_eq!(
        thaw_rows("renewing_login.txt", &world.state, |table| table == 223).len(),
        1
    );
}

#[test]
fn a_sealed_reply_attribute_keeps_its_bytes() {
    let attribute = ReplyAttribute {
        name: "Tunnel-Password".into(),
        tag: Some(1),
        value: quorate_core::reply::MASK.into(),
        adds: false,
        secret: Some(vec![1, 2, 3].into()),
    };
    let frozen = thaw(
        "reply_secret.txt",
        &[("sealed".into(), minicbor::to_vec(&attribute).unwrap())],
    );
    assert_eq!(
        minicbor::decode::<ReplyAttribute>(&frozen["sealed"]).unwrap(),
        attribute
    );
}

#[test]
fn every_outcome_refusal_and_reason_keeps_its_bytes() {
    let outcomes = samples::outcomes();
    let name = |(index, outcome): (usize, &Outcome)| format!("{}.{index}", <&str>::from(outcome));
    let now = Vec::from_iter(outcomes.iter().enumerate().map(|pair| (name(pair), pair.1.to_bytes())));
    let frozen = thaw("outcomes.txt", &now);
    for declared in Outcome::VARIANTS {
        assert!(
            frozen.keys().any(|name| name.starts_with(&format!("{declared}."))),
            "no frozen bytes of {declared}"
        );
    }
    let refusals = outcomes.iter().filter(|outcome| matches!(outcome, Outcome::Refused(_)));
    assert_eq!(refusals.count(), Refusal::COUNT, "a refusal has no sample");
    for (outcome, (name, _)) in outcomes.iter().zip(&now) {
        assert_eq!(&Outcome::from_bytes(&frozen[name]).unwrap(), outcome, "{name}");
    }
}

/// The rows of a state with something in every table, including audit records.
#[test]
fn the_image_keeps_its_bytes() {
    let state = samples::state();
    let frozen = thaw_rows("image.txt", &state, |_| true);
    let tables = BTreeSet::from_iter(frozen.iter().map(|(key, _)| key[0]));
    assert_eq!(tables.len(), 26, "a table has no row in the sample");
    assert!(State::from_rows(frozen).unwrap() == state);
}

/// The sample is at the first level, which does not recognise a login that is sent in a new packet.
#[test]
fn an_accepted_login_is_in_the_image_too() {
    let mut world = World::founded(Level::SECOND);
    world.run_lines(&[
        "admin create-application app ; create-client vpn modes=one",
        "admin create-user alice password=pw ; create-token phone user=alice",
        "login vpn alice pw{phone} same=login",
    ]);
    let rows: Vec<_> = world.state.rows().collect();
    assert_eq!(rows.last().map(|(key, _)| key[0]), Some(28), "{}", world.last_words());
    assert!(State::from_rows(rows).unwrap() == world.state);
}

#[test]
fn the_tables_of_the_second_level_keep_their_bytes() {
    let state = samples::state_of_second_level();
    let frozen = thaw_rows("image_2.txt", &state, |table| table > 26);
    assert_eq!(frozen.len(), 7, "a table has no row in the sample");
    assert!(State::from_rows(state.rows()).unwrap() == state);
}

/// Proofs in a session, a trusted browser and their offers, and the new fields of users, applications and the policy.
#[test]
fn the_image_of_the_third_level_keeps_its_bytes() {
    let pages = "secrets=none networks=none modes=two";
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        "admin set-policy password-enrols=no address-wait=60s ; create-directory hq domain=corp",
        &format!("admin create-application app ; create-client home {pages} ; create-portal home"),
        &format!("admin create-application bare factors=code trust=no ; create-client bare application=bare {pages}"),
        "admin create-portal bare ; create-user alice password=pw ; create-token app user=alice",
        "sync hq hal mobile=4171 sends=sms",
        "sync hq hal",
        "login home alice pw save=first",
        "login home alice {app} state=first browser=yes request=first",
        "session begin alice/desk first",
        "trust laptop after=first",
        "login home alice pw save=second",
        "login home alice {app+1} state=second browser=yes",
        "login bare alice {!app}",
    ]);
    assert!(world.last_words().contains("wrong_code"), "{}", world.last_words());
    let frozen = thaw_rows("image_3.txt", &world.state, |_| true);
    assert!(State::from_rows(frozen).unwrap() == world.state);
}

#[test]
fn a_single_sign_on_session_keeps_its_bytes() {
    let pages = "secrets=none networks=none modes=two";
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        &format!("admin create-application app factors=password ; create-client home {pages}"),
        "admin create-portal home sso-absolute=3600s ; create-user alice password=pw",
        &format!("admin create-client wiki {pages} portal=home return=https://wiki.example.com/back sso=yes"),
        "login wiki alice pw request=first",
        "session begin alice/desk first",
        "login wiki alice \"\" sso=alice/desk",
    ]);
    assert!(world.last_words().contains("Access-Accept"), "{}", world.last_words());
    let frozen = thaw_rows("image_sso.txt", &world.state, |_| true);
    assert!(State::from_rows(frozen).unwrap() == world.state);
}

#[test]
fn kept_restrictions_keep_their_bytes() {
    let mut world = crate::kept_restrictions::site(Level::FIFTH);
    world.run_line("sync hq ida");
    world.run_lines(crate::kept_restrictions::RESTRICT);
    world.run_line("admin delete-user ida");
    assert_eq!(
        thaw_rows("kept_restrictions.txt", &world.state, |table| table == 228).len(),
        1
    );
}

#[test]
fn machines_keep_their_bytes() {
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        "admin create-application app ; create-client laptops secrets=none networks=none modes=two machines=7",
        "admin machine first do=create-token ; create-user alice ; create-token app user=alice",
        "machine enrol pc token=first",
        "machine check-in pc enforced=yes logons=1-3",
        "admin machine pc do=revoke",
        "login laptops alice {app} request=first",
    ]);
    assert_eq!(world.answer("machine offline first"), "granted");
    let frozen = thaw_rows("image_machines.txt", &world.state, |_| true);
    assert!(State::from_rows(frozen).unwrap() == world.state);
}

#[test]
fn ratings_and_the_risk_history_keep_their_bytes() {
    let login = samples::risk::rated_login();
    let frozen = thaw("rating.txt", &[("login".to_owned(), login.to_bytes())]);
    assert_eq!(Command::from_bytes(&frozen["login"]).unwrap(), login);

    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        "admin create-risk-policy staff ; create-application app risk=staff switched=0 extra=password,sms",
        "admin create-client vpn modes=one ; create-rule near places=DE,US-CA,AS64500",
        "admin create-user alice password=pw ; create-token app user=alice ; set-trip alice to=PT for=60s",
        "login vpn alice pw{app} station=203.0.113.1 in=US-CA rated=safe",
        "admin clear-risk alice ; set-password alice password=other",
        "login vpn alice pw station=203.0.113.2 rated=safe",
        "login vpn alice pw rated=low",
    ]);
    let frozen = thaw_rows("image_risk.txt", &world.state, |_| true);
    for table in [104, 106, 107, 108] {
        assert!(frozen.iter().any(|(key, _)| key[0] == table), "no row in table {table}");
    }
    assert!(State::from_rows(frozen).unwrap() == world.state);
}

#[test]
fn the_tables_of_the_identity_provider_keep_their_bytes() {
    let pages = "secrets=none networks=none";
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        &format!("admin create-application app factors=password ; create-client home {pages} ; create-portal home"),
        "admin create-user alice password=pw ; set-local alice given-name=Alice",
        "admin create-oauth-client robot role=admin secrets=one endpoints=list_users networks=10.0.0.0/8",
        "federate first-key first purpose=saml",
        &format!("admin create-client crm {pages} portal=home protocol=saml key=first"),
        &format!("admin create-client tv {pages} portal=home protocol=oidc devices=yes offline=86400s"),
        "login tv alice pw request=first",
        "session begin alice/desk first",
        "federate start-device tv lobby code=1",
        "federate allow alice/desk code=1",
        "grant redeem tv alice/desk lobby offline=yes",
        "grant refresh tv alice/lobby r1 r2",
    ]);
    for session in ["open", "ended"] {
        world.run_lines(&[
            &format!("login crm alice pw request={session}"),
            &format!("session begin alice/{session} {session}"),
            &format!("grant assert crm alice/{session} message name-id=alice@example.org"),
        ]);
    }
    world.run_line("session end alice/ended by=alice/ended");
    let frozen = thaw_rows("image_federation.txt", &world.state, |_| true);
    for table in 99..=103 {
        assert!(frozen.iter().any(|(key, _)| key[0] == table), "no row in table {table}");
    }
    assert!(State::from_rows(frozen).unwrap() == world.state);
}

#[test]
fn a_login_that_waits_for_approval_is_in_the_image_and_found_by_its_approver() {
    let mut world = World::founded(Level::SECOND);
    world.run_lines(&[
        "admin create-application app factors=password approvers=chiefs ; create-client vpn modes=two",
        "admin create-user alice password=pw ; create-user boss ; set-local boss groups=chiefs",
        "admin create-token key kind=push user=boss",
        "enrol-phone key",
        "login vpn alice pw",
    ]);
    let frozen = thaw_rows("waiting_login.txt", &world.state, |table| table == 76);
    assert_eq!(frozen.len(), 1);
    let read = State::from_rows(world.state.rows()).unwrap();
    assert!(read == world.state);
    assert_eq!(read.logins_put_to(UserId(id("boss"))).count(), 1);
}

/// Release 0.1 must be able to read the image of a cluster at its level, and must refuse that of a higher one at the
/// first row.
#[test]
fn the_level_is_the_first_row_and_only_above_the_first() {
    let former = samples::state();
    assert!(former.rows().all(|(key, _)| key[0] != 0));
    let raised = crate::script::level::nothing_at(Level::SECOND);
    assert_eq!(raised.rows().next().unwrap(), (vec![0], vec![2]));
    let later = [(vec![0], vec![Level::CURRENT.0 as u8 + 1])];
    let error = State::from_rows(later).unwrap_err().to_string();
    assert!(error.contains("install the release"), "{error}");
}

#[test]
fn a_recent_password_keeps_its_bytes() {
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        "admin create-directory hq domain=corp",
        "sync hq hal",
        "password-changed hal to=new at=7",
    ]);
    let frozen = thaw_rows("recent_password.txt", &world.state, |table| table == 97);
    assert_eq!(frozen.len(), 1);
    assert!(State::from_rows(world.state.rows()).unwrap() == world.state);
}

#[test]
fn a_session_keeps_its_proof_if_the_level_is_read_last() {
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        "session open",
        "admin create-user alice password=pw ; set-access alice role=admin ; create-token phone user=alice",
        "login console alice pw save=asked",
        "login console alice {phone} state=asked request=whole",
        "wait 5s",
        "session begin alice/desk whole",
    ]);
    let rows = Vec::from_iter(world.state.rows());
    assert!(State::from_rows(rows.into_iter().rev()).unwrap() == world.state);
}

#[test]
fn network_sessions_keep_their_bytes_and_each_user_has_a_limited_number() {
    let mut world = World::founded(Level::THIRD);
    world.run_line("admin create-application app factors=password ; create-client wifi methods=ttls_pap");
    world.run_line("admin create-user alice password=pw");
    for device in 0..=quorate_core::limits::NETWORK_SESSIONS_PER_USER {
        world.run_line(&format!("login wifi alice pw method=ttls_pap request=r{device}"));
        world.run_lines(&[&format!("complete r{device} tls={device}"), "wait 1s"]);
        if device == 0 {
            let frozen = thaw_rows("image_network.txt", &world.state, |_| true);
            assert!(State::from_rows(frozen).unwrap() == world.state);
        }
    }
    world.state = State::from_rows(world.state.rows()).unwrap();
    let resume = |tls| world.answer(&format!("login wifi alice \"\" by=name method=ttls_pap resume={tls}"));
    assert_eq!([0, 1].map(resume).map(|it| it.contains("Accept")), [false, true]);
}

#[test]
fn radius_sessions_keep_their_bytes() {
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        "admin create-application app ; create-client vpn disconnect=3799",
        "accounting start vpn one user=deleted",
        "accounting timeout vpn one",
        "accounting stop vpn two",
    ]);
    assert_eq!(
        thaw_rows("image_accounting.txt", &world.state, |table| table == 133).len(),
        2
    );
}

#[test]
fn a_pending_configuration_keeps_its_bytes() {
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        "admin create-application app ; create-client vpn",
        "apply file 60s delete-client vpn ; create-application new ; keep-backups 30",
    ]);
    assert_eq!(
        thaw_rows("image_configuration.txt", &world.state, |table| table == 23).len(),
        1
    );
}
