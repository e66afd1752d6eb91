//! Keeps stored secrets from being sent to a new recipient.
//!
//! A change that leaves out a secret keeps the stored one. If the same change could name another server, an admin who
//! does not know the secret could have it sent there. Each kind of object therefore describes its [`Destination`], and
//! a secret is kept only while the destination gains nothing new.
//!
//! Caveat: this check runs on the node that receives the request, because the log sees only sealed settings.

use quorate_core::{Actor, Configured, DirectoryId, Level, Role};

use super::{ConfiguredObjects, Edit};
use crate::administer::AdminError;
use crate::ports::{Destination, RedirectedSecret};

impl ConfiguredObjects {
    /// Adds an error for each of these secrets, unless the actor may redirect them.
    pub fn check_redirected<Id: Configured>(
        &self,
        edit: &mut Edit<Id>,
        secrets: impl IntoIterator<Item = RedirectedSecret>,
    ) {
        if edit.is_test || !self.may_redirect(edit.actor) {
            let errors = secrets.into_iter().map(RedirectedSecret::error);
            edit.draft.errors.extend(errors.collect());
        }
    }

    /// A directory's servers receive its users' passwords and decide who they are, so only a super admin may add one.
    /// Until the directory has users or an LDAP client, a change is no different from creating it.
    ///
    /// # Errors
    /// [`AdminError::AboveRole`].
    pub fn check_directory_servers(
        &self,
        edit: &Edit<DirectoryId>,
        previous: &Destination,
        next: &Destination,
    ) -> Result<(), AdminError> {
        let state = self.submitter.state();
        let mut bound = state.clients().filter_map(|client| client.ldap.as_ref()?.directory);
        let is_in_use = !edit.is_test && (state.people_of(edit.id).next().is_some() || bound.any(|id| id == edit.id));
        if is_in_use && state.level() >= Level::FOURTH && next.changed_from(previous).is_some() {
            edit.actor.reach(&state, Some(Role::SuperAdmin))?;
        }
        Ok(())
    }

    /// Super admins can export secrets anyway. Below level 3, scripts for earlier releases keep working.
    fn may_redirect(&self, actor: Actor) -> bool {
        let state = self.submitter.state();
        state.level() < Level::THIRD || actor.role(&state) == Some(Role::SuperAdmin)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::administer::fixtures::{create_office, script, synchronised_alice};
    use crate::testing::{ROOT, World};
    use crate::{AccessChange, AdminError};

    #[test]
    fn only_a_new_value_changes_a_destination() {
        let previous = Destination::new([("servers", "a"), ("servers", "b"), ("ca", "one\ntwo\n")]);
        let narrower = Destination::new([("servers", "b"), ("ca", "one\r\ntwo")]);
        assert_eq!(narrower.changed_from(&previous), None);
        assert_eq!(previous.changed_from(&narrower), Some("servers"));
    }

    #[tokio::test]
    async fn only_a_super_admin_adds_a_server_to_a_directory_with_users() {
        let world = World::current();
        let office = create_office(&world, "password").await;
        let script = script(&world, Role::Admin).await;
        let check = |actor, servers: &[&str]| {
            let previous = Destination::new([("servers", "a"), ("servers", "b")]);
            let next = Destination::new(servers.iter().map(|server| ("servers", *server)));
            let edit: Edit<DirectoryId> = Edit::of(actor, office.clone(), None);
            world.admin.configured.check_directory_servers(&edit, &previous, &next)
        };
        assert!(check(script, &["c"]).is_ok(), "it has no users yet");
        synchronised_alice(&world, &office).await;
        assert!(matches!(check(script, &["a", "c"]), Err(AdminError::AboveRole)));
        assert!(check(script, &["b"]).is_ok() && check(ROOT, &["c"]).is_ok());
    }

    #[tokio::test]
    async fn only_a_super_admin_redirects_the_password_of_a_super_admin() {
        let world = World::founded();
        world.raise_level();
        let admin = &world.admin;
        let office = create_office(&world, "password").await;
        let alice = synchronised_alice(&world, &office).await;
        let script = script(&world, Role::Admin).await;
        for (role, actor, is_allowed) in [
            (Role::Admin, script, true),
            (Role::SuperAdmin, script, false),
            (Role::SuperAdmin, ROOT, true),
        ] {
            let access = AccessChange {
                role: Some(role),
                ..AccessChange::default()
            };
            admin.access.change_access(ROOT, alice.id, None, access).await.unwrap();
            let connection = format!("the controllers of {actor:?} for {role:?}");
            let changed = admin
                .configured
                .change_directory(actor, office.id, None, office.settings.clone(), connection.as_bytes())
                .await;
            match is_allowed {
                true => assert!(changed.is_ok(), "{connection}: {changed:?}"),
                false => assert!(matches!(changed, Err(AdminError::AboveRole)), "{changed:?}"),
            }
        }
    }
}
