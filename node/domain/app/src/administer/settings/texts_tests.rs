//! Message texts in the replicated state.

use quorate_core::TextPurpose::Login;
use quorate_core::{Channel, Revision};

use crate::administer::AdminError;
use crate::administer::UserChange;
use crate::administer::fixtures::{invalid_fields, named};
use crate::ports::WrittenText;
use crate::testing::{ROOT, World};

fn sms(language: &str, text: &str) -> WrittenText {
    WrittenText {
        purpose: Login,
        channel: Channel::Sms,
        language: language.to_owned(),
        subject: String::new(),
        text: text.to_owned(),
    }
}

#[tokio::test]
async fn custom_texts_replace_built_in_ones_until_they_are_removed() {
    let world = World::founded();
    let settings = &world.admin.settings;
    let set = |expected, language, text| settings.set_text(ROOT, expected, sms(language, text));
    let remove = |expected, language| settings.remove_text(ROOT, expected, Login, Channel::Sms, language);
    let listed = || {
        let texts = settings.texts().into_iter();
        texts
            .map(|text| (text.written.language, text.written.text, text.revision.is_some()))
            .collect::<Vec<_>>()
    };
    let of_program = ("en".to_owned(), "Code {code}".to_owned(), false);
    assert_eq!(listed(), std::slice::from_ref(&of_program));

    let german = set(None, "DE_at", "Ihr Code: {code}").await.unwrap();
    assert_eq!(german.written.language, "de-at");
    let english = set(None, "en", "It is {code}").await.unwrap();
    assert_eq!(
        listed(),
        [
            ("de-at".to_owned(), "Ihr Code: {code}".to_owned(), true),
            ("en".to_owned(), "It is {code}".to_owned(), true)
        ]
    );
    let stale = set(german.revision, "en", "{code}").await;
    assert!(matches!(stale, Err(AdminError::Conflict)), "{stale:?}");
    let first = set(Some(Revision(0)), "en", "{code}").await;
    assert!(matches!(first, Err(AdminError::Conflict)), "{first:?}");

    remove(english.revision, "en").await.unwrap();
    remove(None, "de-AT").await.unwrap();
    assert_eq!(listed(), [of_program]);
    for (language, what) in [("en", "built-in"), ("de", "text")] {
        let none = remove(None, language).await.unwrap_err();
        assert!(none.to_string().contains(what), "{none}");
    }
}

#[tokio::test]
async fn errors_in_a_text_are_reported_and_nothing_is_set() {
    let world = World::founded();
    let admin = &world.admin;
    let long = format!("{{code}}{}", "x".repeat(quorate_core::limits::TEXT_BYTES));
    for (text, wrong) in [
        (sms("German", "no code"), &["language", "text"][..]),
        (sms("de", &long), &["text"]),
    ] {
        let set = admin.settings.set_text(ROOT, None, text.clone()).await;
        assert_eq!(invalid_fields(set), wrong);
        let previewed = admin.settings.preview_text(Login, Channel::Sms, "de", Some(text));
        assert_eq!(invalid_fields(previewed), wrong);
    }
    let none = admin.settings.set_default_language(ROOT, None, "fr").await;
    assert_eq!(invalid_fields(none), ["language"], "it has no texts");
    assert_eq!(admin.state().texts().count(), 0);
}

#[tokio::test]
async fn a_draft_is_shown_as_if_it_were_set() {
    let world = World::founded();
    let admin = &world.admin;
    admin
        .settings
        .set_text(ROOT, None, sms("de", "Code {code}"))
        .await
        .unwrap();
    let shown = |draft| {
        admin
            .settings
            .preview_text(Login, Channel::Sms, "de", draft)
            .unwrap()
            .0
            .text
    };
    assert_eq!(shown(None), "Code {code}");
    assert_eq!(shown(Some(sms("de", "Neu: {code}"))), "Neu: {code}");
    assert_eq!(shown(None), "Code {code}");
    let default = admin.settings.set_default_language(ROOT, None, "DE").await.unwrap();
    assert_eq!(&*default.language, "de");
}

#[tokio::test]
async fn a_local_user_has_a_language() {
    let world = World::founded();
    let (alice, _) = world.admin.users.create_user(ROOT, named("alice")).await.unwrap();
    let change = |language: &str| {
        let change = UserChange {
            language: Some(language.to_owned()),
            ..UserChange::default()
        };
        world.admin.users.change_user(ROOT, alice.id, None, change)
    };
    assert_eq!(change("pt_BR").await.unwrap().language(), "pt-br");
    assert_eq!(invalid_fields(change("Portuguese").await), ["language"]);
    let without = change("").await.unwrap();
    assert_eq!((without.language(), &without.local), ("", &None));
}

#[tokio::test]
async fn a_text_greets_by_display_name_only_once_every_node_can() {
    let world = World::founded();
    let greeting = || {
        world
            .admin
            .settings
            .set_text(ROOT, None, sms("de", "{display_name}: {code}"))
    };
    assert_eq!(invalid_fields(greeting().await), ["text"]);
    world.raise_level();
    greeting().await.unwrap();
}
