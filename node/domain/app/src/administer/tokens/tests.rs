//! New tokens on a phone: one whose clock is off is named when its first code is entered, and an authenticator app has
//! an entry for each.

use data_encoding::BASE32_NOPAD;
use quorate_core::{OtpAlgorithm, Standing, otp};

use crate::administer::fixtures::named;
use crate::administer::*;
use crate::ports::Clock;
use crate::testing::{ROOT, World};

fn alice() -> NewUser {
    NewUser {
        token: Some(TokenSpec::default()),
        ..named("alice")
    }
}

/// A user's new token, and its seed.
async fn phone(world: &World) -> (quorate_core::TokenId, Vec<u8>) {
    let (user, enrolment) = world.admin.users.create_user(ROOT, alice()).await.unwrap();
    let seed = enrolment.unwrap().seed_base32.unwrap();
    (user.tokens[0], BASE32_NOPAD.decode(seed.as_bytes()).unwrap())
}

/// The code of a phone that is this many timesteps ahead.
fn code(world: &World, seed: &[u8], ahead: i64) -> String {
    let now = otp::timestep(world.clock.now_ms(), 30);
    let shown = now.checked_add_signed(ahead).unwrap();
    otp::hotp(OtpAlgorithm::Sha1, seed, shown, 6)
}

#[tokio::test]
async fn a_phone_whose_clock_is_off_is_named_and_two_codes_in_a_row_correct_it() {
    let world = World::founded();
    world.raise_level();
    let (phone, seed) = phone(&world).await;
    let late = code(&world, &seed, -14);
    let verify = async |code: &str| world.admin.tokens.verify_token(ROOT, phone, None, code).await;
    let said = verify(&late).await.unwrap_err().to_string();
    assert!(said.contains("the phone's clock is 7 minutes behind"), "{said}");
    assert!(said.contains("quorate token resync"), "{said}");
    let far = code(&world, &seed, -121);
    let error = verify(&far).await.unwrap_err();
    assert!(!error.to_string().contains("clock"), "{error}");

    // An hour is as far as it goes, in both directions.
    for ahead in [-120, -14] {
        let codes = [ahead - 1, ahead].map(|ahead| code(&world, &seed, ahead));
        let codes = [codes[0].as_str(), codes[1].as_str()];
        let synced = world.admin.tokens.resync_token(ROOT, phone, None, codes).await.unwrap();
        assert_eq!(synced.standing, Standing::Enabled, "two codes verify the token as well");
    }
    let again = verify(&late).await.unwrap_err();
    assert!(again.to_string().contains("is already verified"), "{again}");
}

#[tokio::test]
async fn an_apps_entry_is_named_after_its_token_and_the_organisation() {
    let world = World::founded();
    let uri = |enrolment: Enrolment| enrolment.otpauth_uri.unwrap().to_string();
    let (user, first) = world.admin.users.create_user(ROOT, alice()).await.unwrap();
    let first = uri(first.unwrap());
    assert!(first.starts_with("otpauth://totp/Quorate:alice?"), "{first}");

    world.raise_level();
    let appearance = quorate_core::Appearance {
        name: Some("Acme: Labs".into()),
        ..Default::default()
    };
    let change = quorate_core::change::SetAppearance { appearance };
    world.replica.commit_change(quorate_core::Change::SetAppearance(change));
    let bob = NewUser {
        name: "bob".to_owned(),
        ..alice()
    };
    let branded = uri(world.admin.users.create_user(ROOT, bob).await.unwrap().1.unwrap());
    assert!(branded.starts_with("otpauth://totp/Acme%20Labs:bob?"), "{branded}");

    let policy = quorate_core::Policy {
        issuer: Some("Example Bank".into()),
        ..world.admin.state().policy().clone()
    };
    let settings = &world.admin.settings;
    settings.set_policy(ROOT, None, policy.clone()).await.unwrap();
    let spec = TokenSpec {
        name: "desk".to_owned(),
        kind: quorate_core::TokenKind::Hotp {
            algorithm: OtpAlgorithm::Sha1,
            digits: 6,
        },
        counter: 1_200,
        ..TokenSpec::default()
    };
    let tokens = &world.admin.tokens;
    let (token, second) = tokens.create_token(ROOT, Some(user.id), spec).await.unwrap();
    let (second, id) = (uri(second), token.id.to_string());
    let account = format!(
        "otpauth://hotp/Example%20Bank:alice%20%28desk%20{}%29?",
        &id[id.len() - 4..]
    );
    assert!(second.starts_with(&account), "{second}");
    assert!(second.ends_with("&counter=1200"), "{second}");

    for issuer in ["a:b", &"x".repeat(65), ""] {
        let policy = quorate_core::Policy {
            issuer: Some(issuer.into()),
            ..policy.clone()
        };
        assert!(settings.set_policy(ROOT, None, policy).await.is_err(), "{issuer}");
    }
}

#[tokio::test]
async fn a_token_can_have_a_label_and_an_issuer_of_its_own() {
    let world = World::founded();
    let user = |label: &str| NewUser {
        name: "e4711".to_owned(),
        token: Some(TokenSpec {
            label: Some(label.to_owned()),
            issuer: Some("Ward 7".to_owned()),
            ..TokenSpec::default()
        }),
        ..NewUser::default()
    };
    let error = world.admin.users.create_user(ROOT, user("a:b")).await.err().unwrap();
    assert!(
        error.to_string().contains("label is too long or contains a colon"),
        "{error}"
    );
    let (_, enrolment) = world.admin.users.create_user(ROOT, user("Nora Example")).await.unwrap();
    let uri = enrolment.unwrap().otpauth_uri.unwrap().to_string();
    assert!(uri.starts_with("otpauth://totp/Ward%207:Nora%20Example?"), "{uri}");
}
