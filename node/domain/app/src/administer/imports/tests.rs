use quorate_core::{Issuer, Level, Role};
use tokio::time::{Duration, Instant};

use super::*;
use crate::administer::Material;
use crate::administer::fixtures::{named, script};
use crate::testing::{Fault, ROOT, World, secret};

fn user(name: &str) -> ImportRow {
    ImportRow::User(ImportedUser {
        name: name.to_owned(),
        ..ImportedUser::default()
    })
}

fn token(owner: Option<&str>, name: &str) -> ImportRow {
    ImportRow::Token(ImportedToken {
        owner_password: None,
        owner: owner.map(str::to_owned),
        spec: TokenSpec {
            name: name.to_owned(),
            material: Material::Seed(Zeroizing::new(vec![7; 20])),
            ..TokenSpec::default()
        },
        disabled: false,
        self_enrolled: false,
    })
}

async fn gather(world: &World, import: &str, rows: Vec<ImportRow>) -> Vec<RowVerdict> {
    let deadline = Instant::now() + Duration::from_secs(60);
    let imports = &world.admin.imports;
    let gathered = imports.gather_rows(ROOT, import, (rows, 0), false, deadline);
    gathered.await.unwrap()
}

fn wrong_fields(verdict: &RowVerdict) -> Vec<&str> {
    match verdict {
        RowVerdict::Wrong(errors) => errors.iter().map(|error| error.field.as_str()).collect(),
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn users_are_imported_completely_and_recognised_the_next_time() {
    let world = World::founded();
    let rows = || {
        let verifier =
            quorate_seal::PasswordVerifier::compute(b"foreign", [9; 16], &mut quorate_seal::HashMemory::new());
        vec![
            ImportRow::User(ImportedUser {
                name: "\\Alice".to_owned(),
                invitation_email: None,
                display_name: "Alice".to_owned(),
                password: Some(ImportedPassword::Clear(secret("Correct 9 horse"))),
                groups: vec!["vpn".to_owned(), "admins".to_owned(), "vpn".to_owned()],
                addresses: vec![
                    (Channel::Sms, secret("+49 171 2345667")),
                    (Channel::Email, secret("alice@example.org")),
                ],
                language: "pt_BR".to_owned(),
                ends_ms: None,
                mfa_required: false,
                mail_self_enrolled: false,
                mobile_self_enrolled: false,
                disabled: true,
            }),
            ImportRow::User(ImportedUser {
                password: Some(ImportedPassword::Verifier(verifier)),
                name: "bob".to_owned(),
                ..ImportedUser::default()
            }),
            token(Some("bob"), "phone"),
            token(None, "OATH0001"),
        ]
    };
    let import = world.admin.imports.begin_import(ROOT).unwrap();
    assert_eq!(gather(&world, &import, rows()).await, [const { RowVerdict::New }; 4]);
    assert_eq!(
        world.admin.state().user_count(),
        0,
        "nothing is created before the commit"
    );
    let done = world.admin.imports.commit_import(ROOT, &import, false).await.unwrap();
    assert_eq!((done.users_created, done.tokens_created, done.waiting), (2, 2, 0));
    let state = world.admin.state();
    let alice = world.admin.users.find_user("alice").unwrap();
    assert_eq!((alice.enabled, alice.tokens.len()), (false, 2));
    let groups = Vec::from_iter(alice.local.as_ref().unwrap().groups.iter().map(|group| &**group));
    assert_eq!(groups, ["admins", "vpn"]);
    assert_eq!(alice.language(), "pt-br");
    assert!(
        state
            .tokens_of(alice.id)
            .all(|token| token.standing == quorate_core::Standing::Enabled)
    );
    assert_eq!(state.stock_count(), 1);
    let taken = world.admin.listings.export_users(ROOT, None, true).await.unwrap();
    assert_eq!(taken[0].mobile.as_ref().unwrap().text.as_str(), "+491712345667");
    assert_eq!(taken[0].mail.as_ref().unwrap().text.as_str(), "alice@example.org");
    let bobs = taken[1].verifier.as_ref().unwrap();
    assert!(bobs.matches(b"foreign", &mut quorate_seal::HashMemory::new()));

    let again = world.admin.imports.begin_import(ROOT).unwrap();
    assert_eq!(gather(&world, &again, rows()).await, [const { RowVerdict::There }; 4]);
    let done = world.admin.imports.commit_import(ROOT, &again, false).await.unwrap();
    assert_eq!((done.users_created, done.users_there, done.tokens_there), (0, 2, 2));
}

#[tokio::test]
async fn required_mfa_and_self_enrolled_addresses_are_imported_and_exported() {
    let world = World::current();
    let addresses = [(Channel::Sms, "+491712345667"), (Channel::Email, "carl@example.org")];
    let carl = ImportedUser {
        name: "carl".to_owned(),
        addresses: addresses
            .map(|(channel, text)| (channel, text.to_owned().into()))
            .into(),
        mfa_required: true,
        mobile_self_enrolled: true,
        ..ImportedUser::default()
    };
    let import = world.admin.imports.begin_import(ROOT).unwrap();
    gather(&world, &import, vec![ImportRow::User(carl)]).await;
    world.admin.imports.commit_import(ROOT, &import, false).await.unwrap();
    let taken = world.admin.listings.export_users(ROOT, None, false).await.unwrap();
    assert_eq!(taken[0].user.mfa, quorate_core::Mfa::Required);
    let addresses = [&taken[0].mobile, &taken[0].mail];
    assert_eq!(addresses.map(|it| it.as_ref().unwrap().is_self_enrolled), [true, false]);
}

#[tokio::test]
async fn an_end_date_is_imported_or_disables_the_user() {
    let (world, later_ms) = (World::current(), Some(4_000_000_000_000));
    let rows = [("carl", later_ms), ("lea", Some(1))].map(|(name, ends_ms)| {
        ImportRow::User(ImportedUser {
            name: name.to_owned(),
            ends_ms,
            ..ImportedUser::default()
        })
    });
    let import = world.admin.imports.begin_import(ROOT).unwrap();
    gather(&world, &import, rows.into()).await;
    world.admin.imports.commit_import(ROOT, &import, false).await.unwrap();
    let [carl, lea] = ["carl", "lea"].map(|name| world.admin.users.find_user(name).unwrap());
    assert_eq!((carl.enabled, carl.ends_ms, lea.enabled), (true, later_ms, false));
}

#[tokio::test]
async fn imported_credentials_have_the_origin_of_the_importer() {
    let world = World::founded();
    world.raise_level_to(Level::CURRENT);
    let (actor, imports) = (script(&world, Role::Admin).await, &world.admin.imports);
    let alice = ImportRow::User(ImportedUser {
        name: "alice".to_owned(),
        password: Some(ImportedPassword::Clear(secret("Seven green lantern5"))),
        addresses: vec![(Channel::Email, secret("alice@example.org"))],
        ..ImportedUser::default()
    });
    let rows = vec![alice, token(Some("alice"), "phone")];
    let import = imports.begin_import(actor).unwrap();
    let deadline = Instant::now() + Duration::from_secs(60);
    imports
        .gather_rows(actor, &import, (rows, 0), false, deadline)
        .await
        .unwrap();
    imports.commit_import(actor, &import, false).await.unwrap();
    let (state, alice) = (world.admin.state(), world.admin.users.find_user("alice").unwrap());
    let issuers = Vec::from_iter(state.credentials_of(&alice).iter().map(|it| it.origin.issuer));
    assert_eq!(issuers, [Some(Issuer::Admin); 3]);
}

#[tokio::test]
async fn wrong_rows_are_reported_and_prevent_the_commit_unless_skipped() {
    let world = World::founded();
    let import = world.admin.imports.begin_import(ROOT).unwrap();
    let rows = vec![
        user("carol"),
        user("Carol@"),
        ImportRow::User(ImportedUser {
            name: "dora".to_owned(),
            password: Some(ImportedPassword::Clear(secret("dora"))),
            addresses: vec![(Channel::Sms, secret("0171 2345667"))],
            groups: vec![String::new()],
            language: "German".to_owned(),
            ..ImportedUser::default()
        }),
        token(Some("nobody"), "phone"),
    ];
    let verdicts = gather(&world, &import, rows).await;
    assert_eq!(verdicts[0], RowVerdict::New);
    assert_eq!(
        wrong_fields(&verdicts[1]),
        ["name"],
        "another spelling of the name in an earlier row"
    );
    let of_dora: std::collections::BTreeSet<&str> = wrong_fields(&verdicts[2]).into_iter().collect();
    assert_eq!(
        of_dora.into_iter().collect::<Vec<_>>(),
        ["groups[0]", "language", "password", "sms"]
    );
    assert_eq!(wrong_fields(&verdicts[3]), ["owner"]);
    let refused = world.admin.imports.commit_import(ROOT, &import, false).await;
    assert!(matches!(refused, Err(AdminError::RowsWrong(3))), "{refused:?}");
    assert_eq!(world.admin.state().user_count(), 0);
    let done = world.admin.imports.commit_import(ROOT, &import, true).await.unwrap();
    assert_eq!((done.users_created, done.wrong), (1, 3));
}

#[tokio::test]
async fn a_lost_answer_creates_nothing_twice_and_existing_objects_are_kept() {
    let world = World::founded();
    let import = world.admin.imports.begin_import(ROOT).unwrap();
    let rows = vec![
        user("alice"),
        token(Some("alice"), "phone"),
        user("bob"),
        token(Some("bob"), "phone"),
    ];
    gather(&world, &import, rows).await;
    world.admin.users.create_user(ROOT, named("bob")).await.unwrap();
    // Bob's token was sealed for a user ID that will never exist.
    let refused = world.admin.imports.commit_import(ROOT, &import, false).await;
    assert!(matches!(refused, Err(AdminError::RowsWrong(1))), "{refused:?}");
    world.replica.fail_next([Fault::LostAfter]);
    let mut done = world.admin.imports.commit_import(ROOT, &import, true).await;
    if done.is_err() {
        done = world.admin.imports.commit_import(ROOT, &import, true).await;
    }
    let done = done.unwrap();
    assert_eq!((done.users_created, done.users_there), (1, 1));
    assert_eq!((done.tokens_created, done.left_out), (1, 1));
    assert_eq!(done.first_left_out[0].0, "phone of bob");
    assert_eq!(
        world.admin.imports.commit_import(ROOT, &import, true).await.unwrap(),
        done,
        "repeating the commit changes nothing"
    );
    assert_eq!(world.admin.state().token_count(), 1);
}

#[tokio::test]
async fn a_preview_keeps_nothing_and_an_import_belongs_to_its_owner_until_it_expires() {
    let world = World::founded();
    let imports = &world.admin.imports;
    let import = imports.begin_import(ROOT).unwrap();
    let deadline = Instant::now() + Duration::from_secs(60);
    let rows = vec![user("alice"), token(Some("alice"), "phone")];
    let looked = imports
        .gather_rows(ROOT, &import, (rows, 0), true, deadline)
        .await
        .unwrap();
    assert_eq!(looked, [const { RowVerdict::New }; 2]);
    let done = imports.commit_import(ROOT, &import, false).await.unwrap();
    assert_eq!((done.users_created, world.admin.state().user_count()), (0, 0));

    let script = script(&world, Role::Admin).await;
    let foreign = imports.import_standing(script, &import);
    assert!(matches!(foreign, Err(AdminError::NotFound { .. })));
    for _ in 1..limits::IMPORTS {
        imports.begin_import(ROOT).unwrap();
    }
    assert!(matches!(imports.begin_import(ROOT), Err(AdminError::Overloaded)));
    imports.drop_import(ROOT, &import).unwrap();
    imports.begin_import(ROOT).unwrap();
}

#[tokio::test(start_paused = true)]
async fn secrets_are_exported_only_after_they_are_audited() {
    let world = World::founded();
    let import = world.admin.imports.begin_import(ROOT).unwrap();
    let rows = vec![user("alice"), token(Some("alice"), "phone"), token(None, "OATH0001")];
    gather(&world, &import, rows).await;
    world.admin.imports.commit_import(ROOT, &import, false).await.unwrap();
    let before = world.admin.state().audit().next_seq();
    let listings = &world.admin.listings;
    let taken = listings.export_tokens(ROOT, None, None).await.unwrap();
    assert_eq!((taken.tokens.len(), taken.left_out, taken.next), (2, 0, None));
    assert!(taken.tokens.iter().all(|token| token.secret.as_slice() == [7; 20]));
    assert_eq!(
        world.admin.state().audit().next_seq(),
        before + 2,
        "one record for each token"
    );
    let alice = world.admin.users.find_user("alice").unwrap().id;
    let hers = listings.export_tokens(ROOT, Some(alice), None).await.unwrap();
    assert_eq!(hers.tokens.len(), 1);

    let script = script(&world, Role::Admin).await;
    let refused = listings.export_tokens(script, None, None).await.err();
    assert!(
        matches!(refused, Some(AdminError::Missing(Permission::ExportSecrets))),
        "{refused:?}"
    );
    let refused = listings.export_users(script, None, true).await.err();
    assert!(refused.is_none(), "no user has a password: {refused:?}");
    world.replica.fail_next([Fault::NoLeader; 1000]);
    assert!(
        listings.export_tokens(ROOT, None, None).await.is_err(),
        "without an audit record, no secrets are exported"
    );
}

/// Names are not unique: two tokens with the same name are both imported, and both are recognised the next time.
#[tokio::test]
async fn tokens_with_the_same_name_are_all_imported_and_owners_are_found_by_any_spelling() {
    let world = World::founded();
    world.admin.users.create_user(ROOT, named("alice")).await.unwrap();
    let rows = || {
        vec![
            token(Some("alice"), "phone"),
            token(Some("alice"), "phone"),
            token(None, "fob"),
            token(None, "fob"),
        ]
    };
    let import = world.admin.imports.begin_import(ROOT).unwrap();
    assert_eq!(gather(&world, &import, rows()).await, [const { RowVerdict::New }; 4]);
    let done = world.admin.imports.commit_import(ROOT, &import, false).await.unwrap();
    assert_eq!((done.tokens_created, done.left_out), (4, 0));
    let again = world.admin.imports.begin_import(ROOT).unwrap();
    let mut more = rows();
    more.push(token(Some("alice"), "phone"));
    let verdicts = gather(&world, &again, more).await;
    assert_eq!(verdicts[..4], [const { RowVerdict::There }; 4]);
    assert_eq!(verdicts[4], RowVerdict::New, "a third token with that name");
    // An owner from the same import is found by any spelling, both when the row is checked and when it is gathered.
    let both = world.admin.imports.begin_import(ROOT).unwrap();
    let rows = vec![user("Bob@Example.ORG"), token(Some("EXAMPLE.ORG\\bob"), "phone")];
    assert_eq!(gather(&world, &both, rows).await, [const { RowVerdict::New }; 2]);
}
