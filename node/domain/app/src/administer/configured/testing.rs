//! Shorthands for tests: an edit and its steps in one call.

use quorate_core::{
    Actor, ApplicationId, Configured, DirectoryId, DirectorySettings, GatewayId, GatewaySettings, PortalId,
    PortalSettings, Revision,
};

use super::{ConfiguredObjects, Edit, Stored, read};
use crate::{AdminError, Draft};

type Saved<Id> = Result<Stored<Id>, AdminError>;

impl ConfiguredObjects {
    /// Starts a change that replaces all settings.
    pub(crate) fn replace<Id: Configured>(
        &self,
        actor: Actor,
        id: Id,
        expected: Option<Revision>,
        settings: Id::Settings,
    ) -> Edit<Id> {
        let mut edit = Edit::of(actor, read(&self.submitter.state(), id).unwrap(), expected);
        edit.draft.settings = settings;
        edit
    }

    pub(crate) async fn change<Id: Configured>(
        &self,
        actor: Actor,
        id: Id,
        expected: Option<Revision>,
        settings: Id::Settings,
    ) -> Saved<Id> {
        self.save(self.replace(actor, id, expected, settings)).await
    }

    pub(crate) async fn create_directory(
        &self,
        actor: Actor,
        draft: impl Into<Draft<DirectorySettings>>,
        connection: &[u8],
    ) -> Saved<DirectoryId> {
        let mut edit = self.begin::<DirectoryId>(actor, draft);
        self.set_directory_connection(&mut edit, connection);
        self.save(edit).await
    }

    pub(crate) async fn change_directory(
        &self,
        actor: Actor,
        id: DirectoryId,
        expected: Option<Revision>,
        settings: DirectorySettings,
        connection: &[u8],
    ) -> Saved<DirectoryId> {
        let mut edit = self.replace(actor, id, expected, settings);
        self.set_directory_connection(&mut edit, connection);
        self.save(edit).await
    }

    pub(crate) async fn create_gateway(
        &self,
        actor: Actor,
        settings: GatewaySettings,
        adapter: &[u8],
    ) -> Saved<GatewayId> {
        let mut edit = self.begin::<GatewayId>(actor, settings);
        self.set_gateway_adapter(&mut edit, Some(adapter))?;
        self.save(edit).await
    }

    pub(crate) async fn change_gateway(
        &self,
        actor: Actor,
        id: GatewayId,
        settings: GatewaySettings,
    ) -> Saved<GatewayId> {
        let mut edit = self.replace(actor, id, None, settings);
        self.set_gateway_adapter(&mut edit, None)?;
        self.save(edit).await
    }

    pub(crate) async fn create_portal(
        &self,
        actor: Actor,
        draft: Draft<PortalSettings>,
        application: Option<ApplicationId>,
    ) -> Saved<PortalId> {
        let mut edit = self.begin::<PortalId>(actor, draft);
        self.complete_portal(&mut edit, application);
        self.save(edit).await
    }
}
