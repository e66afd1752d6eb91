//! Who owns an email address.

use quorate_core::tightening::{self, Affected, Tightening};
use quorate_core::{
    Actor, Channel, ClientSettings, DirectoryId, Factor, Level, NodeId, Role, ScopeFilter, ScopeId, ScopeSettings,
    TokenId, TokenKind, User,
};

use super::identities::Identities;
use super::*;
use crate::administer::AdminError;
use crate::administer::{Material, SyncOrder, TokenSpec, UserChange};
use crate::ports::{Contact, Person};
use crate::testing::{CONNECTION, HOME, ROOT, World, directory, new_user, secret};

const BOSS: &str = "boss@example.com";

/// The directory users ann and ben, the local users cem and dan, and the index of a node that keeps running.
struct Office {
    world: World,
    identities: Identities,
}

struct NoPeers;

#[async_trait]
impl PeerHttp for NoPeers {
    async fn send(
        &self,
        _: quorate_pacing::ServiceKind,
        _: &Federation,
        url: &str,
        _: Option<String>,
    ) -> Result<Vec<u8>, String> {
        Err(format!("no route to {url}"))
    }
}

impl Office {
    async fn at(level: Level) -> Self {
        let world = World::founded();
        world.raise_level_to(level);
        let settings = directory("office", "example.org");
        world
            .admin
            .configured
            .create_directory(ROOT, settings, CONNECTION)
            .await
            .unwrap();
        for name in ["cem", "dan"] {
            world.add_user(new_user(name)).await;
        }
        world.directories.put("ann", "password", None);
        world.directories.put("ben", "password", None);
        let identities = Identities::default();
        let office = Self { world, identities };
        office.edit("ann", |_| {}).await;
        office
    }

    fn user(&self, name: &str) -> Arc<User> {
        let find = |name: &str| self.world.admin.users.find_user(name);
        find(name).or_else(|_| find(&format!("{name}@example.org"))).unwrap()
    }

    async fn edit(&self, name: &str, change: impl FnOnce(&mut Person)) {
        self.world.directories.change(name, change);
        let office = self.world.admin.configured.find::<DirectoryId>("office").unwrap();
        let directories = &self.world.admin.directories;
        directories.sync_directory(&office, SyncOrder::default()).await.unwrap();
    }

    async fn set_mail(&self, name: &str, address: &str) {
        self.edit(name, |person| person.mail = address.to_owned()).await;
    }

    async fn set_attribute(&self, name: &str, attribute: &str, value: &str) {
        let change = UserChange {
            attributes: [(attribute.to_owned(), vec![value.to_owned()])].into(),
            ..UserChange::default()
        };
        let users = &self.world.admin.users;
        users.change_user(ROOT, self.user(name).id, None, change).await.unwrap();
    }

    async fn add_address(&self, actor: Actor, name: &str, address: &str, is_confirmed: bool) -> TokenId {
        let spec = TokenSpec {
            kind: TokenKind::Sent {
                channel: Channel::Email,
            },
            material: Material::Address(secret(address)),
            verified: Some(is_confirmed),
            ..TokenSpec::default()
        };
        let created = self
            .world
            .admin
            .tokens
            .create_token(actor, Some(self.user(name).id), spec);
        created.await.unwrap().0.id
    }

    /// An admin for the directory's users, whose scope lists `guest.example`.
    async fn scoped_admin(&self) -> Actor {
        let admin = &self.world.admin;
        let settings = ScopeSettings {
            name: "office".into(),
            directories: [admin.configured.find::<DirectoryId>("office").unwrap().id].into(),
            domains: ["guest.example".into()].into(),
            ..ScopeSettings::default()
        };
        let scope = admin.configured.create::<ScopeId>(ROOT, settings).await.unwrap().id;
        let issued = admin
            .access
            .create_api_token(ROOT, "ops".into(), Role::Admin, Some([scope].into()), None);
        let token = issued.await.unwrap().token;
        Actor::ApiToken {
            id: token.id,
            revision: token.revision,
            source: HOME,
        }
    }

    fn deps(&self) -> Deps {
        self.world.deps(NodeId(1), self.world.directories.clone())
    }

    /// Whether the user owns the value. A node that has just loaded a snapshot must agree.
    #[track_caller]
    fn owns(&self, name: &str, field: &str, value: &str) -> bool {
        let (deps, state, user) = (self.deps(), self.world.admin.state(), self.user(name));
        let owns = self.identities.rival(&deps, &state, &user, (field, value)).is_none();
        let loaded = State::from_rows(state.rows()).unwrap();
        assert_eq!(
            Identities::default()
                .rival(&deps, &loaded, &user, (field, value))
                .is_none(),
            owns
        );
        owns
    }

    /// Which of these users own [`BOSS`].
    #[track_caller]
    fn owners<const N: usize>(&self, names: [&str; N]) -> [bool; N] {
        names.map(|name| self.owns(name, "email", BOSS))
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_holder_keeps_an_address_until_giving_it_up() {
    let office = Office::at(Level::CURRENT).await;
    office.set_mail("ben", BOSS).await;
    assert_eq!(office.owners(["ben"]), [true]);
    for spelling in [BOSS, "Boss@Example.COM", "bo\u{17f}s@example.com"] {
        office.set_mail("ann", spelling).await;
        assert!(!office.owns("ann", "email", spelling) && office.owns("ben", "email", BOSS));
    }
    office.edit("ben", |ben| ben.mobile = "+491711111111".into()).await;
    office.set_mail("ben", "BOSS@example.com").await;
    office
        .world
        .admin
        .users
        .disable_user(ROOT, office.user("ben").id, None)
        .await
        .unwrap();
    assert_eq!(office.owners(["ann", "ben"]), [false, true]);
    office.set_mail("ben", "ben@example.com").await;
    assert_eq!(office.owners(["ann"]), [true]);
    office.set_mail("ben", BOSS).await;
    assert_eq!(office.owners(["ann", "ben"]), [true, false]);
    office
        .world
        .admin
        .users
        .delete_user(ROOT, office.user("ann").id, None)
        .await
        .unwrap();
    assert_eq!(office.owners(["ben"]), [true]);
}

#[tokio::test(start_paused = true)]
async fn a_sealed_address_counts_once_it_is_confirmed() {
    let office = Office::at(Level::CURRENT).await;
    let add = async |name: &str, is_confirmed| office.add_address(ROOT, name, "Boss@example.com", is_confirmed).await;
    let tokens = &office.world.admin.tokens;
    add("dan", false).await;
    // Disabling an address does not confirm it.
    tokens.disable_token(ROOT, add("dan", false).await, None).await.unwrap();
    let token = add("cem", true).await;
    office.set_mail("ann", BOSS).await;
    add("dan", true).await;
    tokens.disable_token(ROOT, token, None).await.unwrap();
    assert_eq!(office.owners(["ann", "cem", "dan"]), [false, true, false]);
    tokens.delete_token(ROOT, token, None).await.unwrap();
    assert_eq!(office.owners(["ann", "dan"]), [true, false]);
}

#[tokio::test(start_paused = true)]
async fn names_and_other_names_belong_to_their_users() {
    let office = Office::at(Level::CURRENT).await;
    office.edit("ben", |ben| ben.other_names = vec![BOSS.to_owned()]).await;
    office.set_mail("ann", BOSS).await;
    assert_eq!(office.owners(["ann"]), [false]);
    office.set_mail("ann", "eve@example.org").await;
    office.world.directories.put("eve", "password", None);
    office.set_mail("eve", "eve@example.org").await;
    assert!(!office.owns("ann", "email", "eve@example.org") && office.owns("eve", "email", "eve@example.org"));
}

#[tokio::test(start_paused = true)]
async fn an_administrator_settles_an_address_that_was_shared_before_the_upgrade() {
    let office = Office::at(Level::THIRD).await;
    office.set_mail("ann", BOSS).await;
    office.set_attribute("cem", "email", BOSS).await;
    let portal = office.world.add_portal("login", None).await.id;
    let application = office.world.application("wiki", &[Factor::Password]).await;
    let wiki = ClientSettings {
        portal: Some(portal),
        return_urls: Some(["https://wiki.example.com/back".into()].into()),
        ..ClientSettings::of_pages("wiki", "web", application)
    };
    let wiki = office.world.add_api_client(wiki).await;
    let sessions = Arc::new(office.world.sessions_at(NodeId(1)));
    let provider = IdentityProvider::new(&office.deps(), sessions, Arc::new(NoPeers), None);
    let email = || provider.proxied_email(&mut provider.exchange(HOME), &wiki, &office.user("ann"));
    let state = office.world.admin.state();
    let affected = Affected {
        clients: vec!["wiki".into()],
        users: ["cem", "ann"].map(|name| office.user(name).name.clone()).into(),
    };
    let pending = tightening::pending(&state, &|| provider.affected_by_ownership(&state));
    assert!(pending.contains(&(Tightening::SharedIdentity, affected)), "{pending:?}");
    assert_eq!(email(), Ok(BOSS.to_owned()));

    office.world.raise_level();
    assert_eq!(email().unwrap_err().problem, Some(FederationProblem::SharedIdentity));
    office
        .edit("ann", |ann| {
            ann.attributes = vec![(String::from("owns"), BOSS.to_owned())]
        })
        .await;
    assert_eq!(office.owners(["ann", "cem"]), [false, false]);
    office.set_attribute("cem", "owns", BOSS).await;
    assert_eq!(office.owners(["ann", "cem"]), [false, true]);
}

#[tokio::test(start_paused = true)]
async fn an_administrator_can_take_an_address_from_the_user_whose_name_it_is() {
    let (office, address) = (Office::at(Level::CURRENT).await, "ann@example.org");
    office.set_mail("ben", address).await;
    let owners = || ["ann", "ben"].map(|name| office.owns(name, "email", address));
    assert_eq!(owners(), [true, false]);
    office.set_attribute("ben", "owns", address).await;
    assert_eq!(owners(), [false, true]);
}

#[tokio::test(start_paused = true)]
async fn a_new_local_name_displaces_no_owner() {
    let office = Office::at(Level::CURRENT).await;
    office.set_attribute("cem", "email", BOSS).await;
    office.world.add_user(new_user(BOSS)).await;
    office.add_address(ROOT, BOSS, BOSS, true).await;
    office.set_mail("ann", BOSS).await;
    assert_eq!(office.owners(["cem", BOSS, "ann"]), [true, false, false]);
    office.set_attribute("cem", "email", "cem@example.com").await;
    assert_eq!(office.owners([BOSS, "ann"]), [true, false]);

    office.set_attribute("ben", "upn", "10001").await;
    let rename = UserChange {
        name: Some("10001".into()),
        ..UserChange::default()
    };
    let users = &office.world.admin.users;
    users
        .change_user(ROOT, office.user("dan").id, None, rename)
        .await
        .unwrap();
    assert!(office.owns("ben", "upn", "10001") && !office.owns("10001", "upn", "10001"));
}

#[tokio::test(start_paused = true)]
async fn scoped_staff_assert_addresses_only_in_their_domains() {
    let office = Office::at(Level::CURRENT).await;
    let actor = office.scoped_admin().await;
    office.set_mail("ann", "").await;
    let email = || office.world.sessions_at(NodeId(1)).email_of(&office.user("ann"));
    office.add_address(actor, "ann", BOSS, true).await;
    office.set_mail("ben", BOSS).await;
    assert_eq!((email(), office.owners(["ben"])), (None, [true]));
    office.add_address(actor, "ann", "ann@guest.example", true).await;
    assert_eq!(email().as_deref(), Some("ann@guest.example"));

    let state = office.world.admin.state();
    let filter = ScopeFilter::of(&state, actor).unwrap();
    for address in ["", "a@guest.example", "a@Example.org"] {
        assert!(filter.may_write_address(&state, address), "{address}");
    }
    let change = UserChange {
        contact: Contact {
            mobile: None,
            mail: Some(BOSS.to_owned()),
        },
        ..UserChange::default()
    };
    let scoped = office.world.admin.filtered(filter);
    let written = scoped
        .users
        .change_user(actor, office.user("ann").id, None, change)
        .await;
    assert!(matches!(written, Err(AdminError::Invalid(_))), "{written:?}");
}
