//! The objects that a request creates together with its client: an application, a TLS profile and a portal.

use quorate_api::{Application, ClientSettings, Portal, TlsProfile};
use quorate_app::Edit;
use quorate_core::ClientId;
use quorate_message::msg;

use super::Served;
use crate::failure::Failure;
use crate::site::Site;

/// Takes these objects out of a request, and makes the client refer to them.
pub(super) async fn read(site: &Site, asked: &mut ClientSettings, edit: &mut Edit<ClientId>) -> Result<(), Failure> {
    if let Some(new) = asked.new_application.take() {
        check_absent("new_application", "application", asked.application.as_deref())?;
        edit.draft.settings.application = create::<Application>(site, edit, "new_application", *new).await?;
    }
    if let Some(new) = asked.new_portal.take() {
        check_absent("new_portal", "portal", asked.portal.as_deref())?;
        edit.draft.settings.portal = Some(create::<Portal>(site, edit, "new_portal", *new).await?);
    }
    if let Some(new) = asked.new_tls_profile.take() {
        let named = asked.radius.as_ref().and_then(|it| it.eap_profile.as_deref());
        check_absent("new_tls_profile", "radius.eap_profile", named)?;
        let mut options = edit.draft.settings.radius().clone();
        options.eap_profile = Some(create::<TlsProfile>(site, edit, "new_tls_profile", *new).await?);
        edit.draft.settings.set_radius(options);
    }
    Ok(())
}

fn check_absent(field: &str, other: &str, value: Option<&str>) -> Result<(), Failure> {
    match value {
        Some(_) => Err(Failure::field(
            field,
            msg::cannot_be_combined(other),
            msg::set_only_one(),
        )),
        None => Ok(()),
    }
}

/// The same steps as the endpoint of the kind. Errors are reported within `field`.
async fn create<K: Served>(
    site: &Site,
    edit: &mut Edit<ClientId>,
    field: &str,
    mut asked: K::Settings,
) -> Result<K::Id, Failure> {
    let objects = &site.administrator.configured;
    let within_field = |mut failure: Failure| {
        for error in &mut failure.problem.errors {
            error.field = format!("{field}.{}", error.field);
        }
        failure
    };
    let initial = K::initial(&site.replica.state(), &asked);
    let mut new = objects.begin::<K::Id>(edit.actor(), initial);
    K::prepare(site, &mut asked, &mut new).await.map_err(within_field)?;
    K::read(site, asked, &mut new).map_err(within_field)?;
    objects
        .create_with(edit, new)
        .map_err(|error| within_field(error.into()))
}
