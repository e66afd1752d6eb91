use quorate_core::{ClientSettings, Configured, Factor, GatewaySettings, RadiusMethod, RadiusOptions};
use quorate_message::msg;

use super::{Edit, Stored};
use crate::testing::{CONNECTION, ROOT, World, directory};

fn edit<Id: Configured>(object: &Stored<Id>, is_preview: bool) -> Edit<Id> {
    let mut edit = Edit::of(ROOT, object.clone(), None);
    edit.is_preview = is_preview;
    edit
}

#[tokio::test]
async fn a_preview_cannot_confirm_a_guessed_secret() {
    let world = World::founded();
    let objects = &world.admin.configured;
    let office = objects.create_directory(ROOT, directory("office", "example.org"), CONNECTION);
    let office = office.await.unwrap();
    let settings = GatewaySettings {
        name: "mail".into(),
        ..GatewaySettings::default()
    };
    let gateway = objects.create_gateway(ROOT, settings, b"smtp").await.unwrap();

    for (is_preview, keeps_secrets, is_unchanged) in [(false, false, true), (true, false, false), (true, true, true)] {
        let mut of_office = edit(&office, is_preview);
        of_office.keeps_secrets = keeps_secrets;
        objects.set_directory_connection(&mut of_office, CONNECTION);
        assert_eq!(of_office.draft.settings.adapter == office.adapter, is_unchanged);

        let mut of_gateway = edit(&gateway, is_preview);
        let guess = (!keeps_secrets).then_some(&b"smtp"[..]);
        objects.set_gateway_adapter(&mut of_gateway, guess).unwrap();
        assert_eq!(of_gateway.draft.settings.adapter == gateway.adapter, is_unchanged);
    }
}

#[tokio::test]
async fn a_client_is_warned_about_a_directory_that_cannot_check_mschap() {
    let world = World::founded();
    let objects = &world.admin.configured;
    objects
        .create_directory(ROOT, directory("office", "example.org"), CONNECTION)
        .await
        .unwrap();
    let mut client = ClientSettings {
        application: world.application("vpn", &[Factor::Password]).await,
        ..ClientSettings::default()
    };
    client.set_radius(RadiusOptions {
        methods: [RadiusMethod::Mschapv2].into(),
        ..RadiusOptions::default()
    });
    let weak = || msg::method_is_weak("MS-CHAPv2");
    assert_eq!(objects.client_warnings(&client), [weak()]);
    *world.directories.lacks_mschap.lock() = true;
    assert_eq!(
        objects.client_warnings(&client),
        [msg::mschap_fails_for_directory("office"), weak()]
    );
}
