//! Logins and synchronisations of users from a directory.

use std::sync::Arc;

use quorate_core::{Client, Command, Directory, DirectorySettings, Factor, Failure, NodeId, Reason, User, UserName};

use crate::administer::AdminError;
use crate::administer::{SyncOrder, SyncReport};
use crate::authenticate::{AccessRequest, Authenticator, Decision, Silence};
use crate::clients::fields::Draft;
use crate::limits;
use crate::testing::{CONNECTION, PASSWORD, ROOT, TWO_STEP, World, directory, new_user, secret, user_with_password};
use crate::users::outages::{Notice, WatchedDirectories};

pub(super) const ALICE: &str = "alice@example.org";
const UNKNOWN_USER: Decision = Decision::Reject(Reason::UnknownUser);
const WRONG_PASSWORD: Decision = Decision::Reject(Reason::WrongPassword);
const DISABLED: Decision = Decision::Reject(Reason::DisabledInDirectory);
const SILENT: Decision = Decision::Silent(Silence::Directory);

const LOOK: SyncOrder = SyncOrder {
    only_look: true,
    allow_leavers: None,
};

fn allowing(leavers: u64) -> SyncOrder {
    SyncOrder {
        allow_leavers: Some(leavers),
        ..SyncOrder::default()
    }
}

/// A directory for `example.org`, and a RADIUS client.
pub(super) struct Office {
    pub world: World,
    pub node: Authenticator,
    directory: Arc<Directory>,
    pub client: Arc<Client>,
}

impl Office {
    pub async fn new() -> Self {
        let world = World::founded();
        let client = world.add_vpn(&[Factor::Password], TWO_STEP).await;
        Self::with_client(world, client).await
    }

    pub async fn with_client(world: World, client: Arc<Client>) -> Self {
        let mut draft = Draft::from(directory("office", "example.org"));
        draft.settings.naming.aliases = draft.errors.read_domains("aliases", &["OFFICE".to_owned()]);
        let created = world.admin.configured.create_directory(ROOT, draft, CONNECTION);
        let directory = created.await.unwrap();
        Self {
            node: world.authenticator(),
            world,
            directory,
            client,
        }
    }

    pub async fn ask(&self, name: &str, password: &str) -> Decision {
        self.ask_at(&self.node, name, password).await
    }

    pub async fn ask_at(&self, node: &Authenticator, name: &str, typed: &str) -> Decision {
        let access = self.world.packet(&self.client, name, typed, None);
        node.authenticate(access).await.decision
    }

    pub async fn sync(&self, order: SyncOrder) -> Result<SyncReport, AdminError> {
        let directories = &self.world.admin.directories;
        directories.sync_directory(&self.directory, order).await
    }

    pub async fn synchronise(&self) -> SyncReport {
        self.sync(SyncOrder::default()).await.unwrap()
    }

    pub async fn change_settings(&self, change: impl FnOnce(&mut DirectorySettings)) {
        let (configured, mut settings) = (&self.world.admin.configured, directory("office", "example.org"));
        change(&mut settings);
        let changed = configured.change_directory(ROOT, self.directory.id, None, settings, CONNECTION);
        changed.await.unwrap();
    }

    /// Creates the users `{stem}1@example.org` and so on.
    async fn hire(&self, stem: &str, count: usize) {
        for number in 1..=count {
            self.world.directories.put(&format!("{stem}{number}"), "pw", None);
        }
        assert_eq!(self.synchronise().await.created, count as u64);
    }

    fn active(&self) -> usize {
        let state = self.world.replica.leader();
        let users = state.people_of(self.directory.id);
        users.filter(|user| user.is_active()).count()
    }

    pub fn user(&self, name: &str) -> Option<Arc<User>> {
        let name = quorate_credentials::fold_name(name).unwrap();
        self.world.replica.leader().user_by_name(&name).cloned()
    }
}

#[tokio::test]
async fn a_person_becomes_a_user_at_the_first_login_with_one_directory_request() {
    let office = Office::new().await;
    let directories = &office.world.directories;
    directories.put("alice", "pw", None);
    assert_eq!(office.ask(ALICE, "no").await, UNKNOWN_USER);
    assert!(office.user(ALICE).is_none());
    directories.asked.lock().clear();

    assert_eq!(office.ask("Alice@Example.ORG", "pw").await, Decision::ACCEPT);
    assert_eq!(*directories.asked.lock(), ["alice"], "asked only once");
    let alice = office.user(ALICE).unwrap();
    let origin = alice.origin.as_ref().unwrap();
    assert_eq!(origin.directory, office.directory.id);
    assert_eq!(*origin.groups, ["staff".into(), "vpn".into()]);

    let revision = office.world.replica.leader().revision();
    assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
    let unchanged = office.world.replica.leader().revision();
    assert_eq!(unchanged, revision, "nothing is written if nothing has changed");
}

#[tokio::test]
async fn a_directorys_answer_is_the_reason_and_its_silence_is_the_nodes_silence() {
    let office = Office::new().await;
    let directories = &office.world.directories;
    directories.put("bob", "pw", None);
    assert_eq!(office.ask("bob@example.org", "pw").await, Decision::ACCEPT);
    directories.put("bob", "pw", Some(Failure::LockedInDirectory));
    assert_eq!(
        office.ask("bob@example.org", "pw").await,
        Decision::Reject(Reason::LockedInDirectory)
    );
    assert_eq!(office.ask("bob@example.org", "no").await, WRONG_PASSWORD);
    *directories.is_down.lock() = true;
    assert_eq!(office.ask("bob@example.org", "pw").await, SILENT);
    office.world.add_user(user_with_password("carol", None)).await;
    let local = office.ask("carol", PASSWORD).await;
    assert_eq!(local, Decision::ACCEPT, "an outage does not affect local users");
}

#[tokio::test]
async fn a_local_user_of_the_same_name_is_not_replaced() {
    let office = Office::new().await;
    office.world.directories.put("dan", "theirs", None);
    office.world.add_user(user_with_password("dan@example.org", None)).await;
    assert_eq!(office.ask("dan@example.org", PASSWORD).await, Decision::ACCEPT);
    assert_eq!(office.ask("dan@example.org", "theirs").await, WRONG_PASSWORD);
    let report = office.synchronise().await;
    assert_eq!((report.seen, report.created, report.refused.len()), (1, 0, 1));
}

#[tokio::test]
async fn a_synchronisation_creates_updates_and_removes_users_but_not_in_an_outage() {
    let office = Office::new().await;
    let directories = &office.world.directories;
    for name in ["erin", "frank", "grace"] {
        directories.put(name, "pw", None);
    }
    let look = office.sync(LOOK).await.unwrap();
    assert_eq!((look.seen, look.created, look.updated, look.gone), (3, 3, 0, 0));
    assert!(office.user("erin@example.org").is_none(), "a preview changes nothing");
    let first = office.synchronise().await;
    assert_eq!((first.created, first.updated), (3, 0));
    let again = office.synchronise().await;
    assert_eq!((again.created, again.updated, again.gone), (0, 0, 0));

    *directories.is_down.lock() = true;
    let failed = office.sync(SyncOrder::default()).await;
    assert!(matches!(failed, Err(AdminError::Directory(_))), "{failed:?}");
    assert!(office.user("erin@example.org").unwrap().is_active());
    *directories.is_down.lock() = false;

    directories.part_with("frank");
    let parted = office.synchronise().await;
    assert_eq!((parted.seen, parted.gone), (2, 1));
    assert!(!office.user("frank@example.org").unwrap().is_active());
    directories.put("frank", "pw", None);
    let back = office.synchronise().await;
    assert_eq!((back.updated, back.gone), (1, 0));
    assert_eq!(office.ask("frank@example.org", "pw").await, Decision::ACCEPT);
}

#[tokio::test]
async fn directory_attributes_cannot_be_changed_here() {
    let office = Office::new().await;
    office.world.directories.put("heidi", "pw", None);
    office.synchronise().await;
    let heidi = office.user("heidi@example.org").unwrap().id;
    let (admin, password) = (&office.world.admin, Some(secret(PASSWORD)));
    let set = admin.users.set_password(ROOT, heidi, None, password, false).await;
    assert!(matches!(set, Err(AdminError::OfDirectory)), "{set:?}");
    let mut bad = Draft::from(directory("", ""));
    let aliases = ["Example.com".to_owned(), "c\\d".to_owned()];
    bad.settings.domain = bad.errors.read_domain("domain", "a@b");
    bad.settings.naming.aliases = bad.errors.read_domains("aliases", &aliases);
    let Err(AdminError::Invalid(errors)) = admin.configured.create_directory(ROOT, bad, b"").await else {
        panic!("a directory like this was created");
    };
    let fields: Vec<&str> = errors.iter().map(|error| &*error.field).collect();
    assert_eq!(fields, ["domain", "aliases[1]", "settings.base", "name"]);
}

#[tokio::test]
async fn a_domain_has_aliases_and_can_be_the_default() {
    let office = Office::new().await;
    office.world.directories.put("alice", "pw", None);
    assert_eq!(office.ask("OFFICE\\Alice", "pw").await, Decision::ACCEPT);
    let alice = office.user(ALICE).expect("the user has the domain's main name");
    assert_eq!(office.world.admin.users.find_user("alice@office").unwrap().id, alice.id);
    assert!(office.world.admin.users.find_user("alice").is_err());
    assert_eq!(office.ask("alice", "pw").await, UNKNOWN_USER);

    office.change_settings(|it| it.naming.is_default = true).await;
    assert_eq!(office.ask("alice", "pw").await, Decision::ACCEPT);
    assert_eq!(office.world.admin.users.find_user("Alice").unwrap().id, alice.id);
    assert_eq!(office.ask("OFFICE\\alice", "pw").await, UNKNOWN_USER);
}

#[tokio::test]
async fn wrong_passwords_delay_a_name_that_never_logged_in_whether_or_not_it_exists() {
    let office = Office::new().await;
    office.world.raise_level();
    office.world.directories.put("alice", "pw", None);
    let other_node = office.world.authenticator();
    for name in [ALICE, "invented@example.org"] {
        office.world.directories.asked.lock().clear();
        for _ in 0..4 {
            assert_eq!(office.ask(name, "guess").await, UNKNOWN_USER);
        }
        let delayed = office.ask_at(&other_node, name, "pw").await;
        assert_eq!(delayed, Decision::Reject(Reason::PasswordDelayed));
        assert_eq!(office.world.directories.asked.lock().len(), 4);
    }
    office.world.clock.advance_ms(1_000);
    assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
}

#[tokio::test(start_paused = true)]
async fn invented_names_neither_make_guesses_free_nor_block_other_addresses() {
    let office = Office::new().await;
    office.world.raise_level();
    office.world.directories.put("alice", "pw", None);
    let ask = async |address: &str, name: &str, typed: &str| {
        let access = AccessRequest {
            calling_station_id: Some(address.into()),
            ..office.world.packet(&office.client, name, typed, None)
        };
        office.node.authenticate(access).await.decision
    };
    for number in 0..limits::DIRECTORY_GUESSES.burst {
        ask("203.0.113.1", &format!("name{number}@example.org"), "guess").await;
    }
    let over_budget = Decision::Reject(Reason::OverBudget);
    assert_eq!(ask("203.0.113.1", ALICE, "pw").await, over_budget);
    // The flood has also used up the gateway's budget for rejects, and guesses are counted all the same.
    for _ in 0..4 {
        assert_eq!(ask("203.0.113.2", ALICE, "guess").await, UNKNOWN_USER);
    }
    assert_ne!(ask("203.0.113.2", ALICE, "pw").await, Decision::ACCEPT);
    assert_eq!(ask("203.0.113.3", ALICE, "pw").await, Decision::ACCEPT);
}

#[tokio::test]
async fn with_a_default_directory_a_reject_costs_the_same_hashes_for_every_name() {
    let office = Office::new().await;
    office.world.raise_level();
    office.change_settings(|it| it.naming.is_default = true).await;
    office.world.add_user(user_with_password("local", None)).await;
    office.hire("known", 1).await;
    office.world.directories.put("new", "pw", None);
    let hashes = async |name: &str, typed: &str| {
        let before = office.world.hashes.figures().computed_total;
        office.ask(name, typed).await;
        office.world.hashes.figures().computed_total - before
    };
    assert_eq!(hashes("known1", "pw").await, 0, "an accept costs nothing extra");
    assert_eq!(
        hashes("other@example.org", "guess").await,
        0,
        "the domain says where the name belongs"
    );
    for name in ["local", "known1", "new", "invented"] {
        // The fifth guess is delayed, and no directory is asked about it.
        for guess in 1..=5 {
            assert_eq!(hashes(name, "guess").await, 1, "guess {guess} at {name}");
        }
    }
    assert!(!office.world.directories.asked.lock().contains(&"local".to_owned()));
}

#[tokio::test]
async fn with_a_default_directory_a_full_hash_queue_gives_silence_for_every_name() {
    let office = Office::new().await;
    office.world.raise_level();
    office.change_settings(|it| it.naming.is_default = true).await;
    office.world.add_user(user_with_password("local", None)).await;
    office.hire("known", 1).await;
    let (node, silent) = (
        office.world.overloaded_authenticator(),
        Decision::Silent(Silence::Overloaded),
    );
    tokio::time::pause();
    let begun = tokio::time::Instant::now();
    assert_eq!(office.ask_at(&node, "local", "guess").await, silent);
    assert!(begun.elapsed() >= limits::COMMIT_DELAY_FIRST, "by the paused clock");
    for name in ["known1", "invented"] {
        assert_eq!(office.ask_at(&node, name, "guess").await, silent, "{name}");
    }
}

fn remembered(office: &Office) -> usize {
    let commands = office.world.replica.take_commands();
    let remembering = |command: &&Command| matches!(command, Command::RememberPassword(_));
    commands.iter().filter(remembering).count()
}

#[tokio::test]
async fn remembered_passwords_are_used_in_outages_until_they_expire() {
    let office = Office::new().await;
    let (directories, clock) = (&office.world.directories, &office.world.clock);
    let down = |is: bool| *directories.is_down.lock() = is;
    directories.put("alice", "pw", None);
    assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
    down(true);
    assert_eq!(office.ask(ALICE, "pw").await, SILENT, "not configured yet");
    down(false);
    office.change_settings(|it| it.memory.hours = 8).await;
    remembered(&office);
    for _ in 0..3 {
        assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
    }
    assert_eq!(remembered(&office), 1, "written once");
    down(true);
    assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
    assert_eq!(office.ask(ALICE, "no").await, WRONG_PASSWORD);
    assert_eq!(office.ask("bob@example.org", "pw").await, SILENT, "no login yet");
    clock.advance_ms(8 * 3_600_000);
    assert_eq!(office.ask(ALICE, "pw").await, SILENT, "too long ago");

    // Another accepted password replaces the remembered one.
    down(false);
    directories.put("alice", "new", None);
    assert_eq!(office.ask(ALICE, "new").await, Decision::ACCEPT);
    directories.put("alice", "newer", None);
    assert_eq!(office.ask(ALICE, "newer").await, Decision::ACCEPT);
    assert_eq!(remembered(&office), 2);
    clock.advance_ms(2 * 3_600_000);
    assert_eq!(office.ask(ALICE, "newer").await, Decision::ACCEPT);
    assert_eq!(remembered(&office), 1, "written again after a quarter of the lifetime");
    down(true);
    assert_eq!(office.ask(ALICE, "new").await, WRONG_PASSWORD);
    assert_eq!(office.ask(ALICE, "newer").await, Decision::ACCEPT);
    let (admin, id) = (&office.world.admin, office.directory.id);
    admin.directories.forget_passwords(ROOT, id, None).await.unwrap();
    assert_eq!(office.ask(ALICE, "newer").await, SILENT, "forgotten");
}

#[tokio::test]
async fn remembered_passwords_do_not_help_users_without_access() {
    let office = Office::new().await;
    office.change_settings(|it| it.memory.hours = 24).await;
    let directories = &office.world.directories;
    let down = |is: bool| *directories.is_down.lock() = is;
    office.hire("p", 3).await;
    for name in ["p1", "p2", "p3"] {
        assert_eq!(office.ask(&format!("{name}@example.org"), "pw").await, Decision::ACCEPT);
    }
    let p1 = office.user("p1@example.org").unwrap().id;
    office.world.admin.users.disable_user(ROOT, p1, None).await.unwrap();
    directories.part_with("p2");
    office.synchronise().await;
    // The account is disabled in the directory, and a login shows this before any synchronisation does.
    directories.put("p3", "pw", Some(Failure::DisabledInDirectory));
    assert_eq!(office.ask("p3@example.org", "pw").await, DISABLED);
    down(true);
    assert_eq!(office.ask("p1@example.org", "pw").await, SILENT);
    assert_eq!(office.ask("p2@example.org", "pw").await, DISABLED);
    assert_eq!(office.ask("p3@example.org", "pw").await, SILENT);
    office.world.admin.users.enable_user(ROOT, p1, None).await.unwrap();
    // Disabling the user has deleted the remembered password.
    assert_eq!(office.ask("p1@example.org", "pw").await, SILENT);
}

#[tokio::test]
async fn an_incomplete_list_removes_no_one() {
    let office = Office::new().await;
    office.hire("p", 8).await;
    let directories = &office.world.directories;
    for after in [0, 1, 7] {
        *directories.breaks_off_after.lock() = Some(after);
        let failed = office.sync(SyncOrder::default()).await;
        assert!(matches!(failed, Err(AdminError::Directory(_))), "{failed:?}");
        assert!(
            office.sync(allowing(8)).await.is_err(),
            "whatever the allowed number is"
        );
        assert_eq!(office.active(), 8);
    }
    *directories.breaks_off_after.lock() = None;
    directories.part_with("p3");
    assert_eq!(office.synchronise().await.gone, 1);
}

#[tokio::test]
async fn a_synchronisation_that_would_remove_many_users_needs_confirmation() {
    let office = Office::new().await;
    office.hire("p", 60).await;
    let directories = &office.world.directories;
    // A fifth may lose access: 12 of 60, one of them because the account is disabled.
    (1..=11).for_each(|number| directories.part_with(&format!("p{number}")));
    directories.change("p12", |person| person.active = false);
    let parted = office.synchronise().await;
    assert_eq!((parted.gone, parted.gone_allowed, parted.updated), (12, 12, 0));
    assert!(!office.user("p12@example.org").unwrap().is_active());

    (13..=22).for_each(|number| directories.part_with(&format!("p{number}")));
    directories.put("new", "pw", None);
    directories.change("p23", |person| person.active = false);
    let refused = office.sync(SyncOrder::default()).await.unwrap_err();
    let AdminError::TooManyLeave { leaving, of, allowed } = &refused else {
        panic!("{refused:?}")
    };
    assert_eq!((*leaving, *of, *allowed), (11, 48, 10));
    assert!(refused.to_string().contains("11 of 48"), "{refused}");
    assert_eq!(office.active(), 49, "no one lost access, and the new user was created");
    let look = office.sync(LOOK).await.unwrap();
    assert_eq!((look.gone, look.gone_allowed), (11, 10), "a preview reports it");

    assert!(office.sync(allowing(10)).await.is_err(), "one fewer than needed");
    assert_eq!(office.sync(allowing(11)).await.unwrap().gone, 11);
    assert_eq!(office.active(), 38);
}

#[tokio::test]
async fn an_empty_directory_removes_no_one() {
    let office = Office::new().await;
    office.hire("p", 2).await;
    office.world.directories.part_with("p1");
    office.world.directories.part_with("p2");
    let refused = office.sync(SyncOrder::default()).await;
    let Err(AdminError::TooManyLeave { leaving, allowed, .. }) = refused else {
        panic!("{refused:?}")
    };
    assert_eq!((leaving, allowed), (2, 0));
    assert_eq!(office.sync(allowing(2)).await.unwrap().gone, 2);
}

#[tokio::test]
async fn people_who_cannot_be_users_are_reported_and_do_not_affect_others() {
    let office = Office::new().await;
    let directories = &office.world.directories;
    office.hire("p", 3).await;
    // Another spelling of an existing name, an invalid name, and a rename to the name of a local user.
    directories.put("q", "pw", None);
    directories.put("twin of q", "pw", None);
    directories.change("twin of q", |person| person.name = "Q".to_owned());
    directories.put("odd", "pw", None);
    directories.change("odd", |person| person.name = "a@b@c".to_owned());
    office.world.add_user(new_user("ivan@example.org")).await;
    directories.change("p2", |person| person.name = "ivan".to_owned());
    directories.change("p3", |person| person.mail = "p3@example.org".to_owned());

    let report = office.synchronise().await;
    assert_eq!((report.seen, report.created, report.updated, report.gone), (6, 1, 1, 0));
    let refused: Vec<&str> = report.refused.iter().map(|(name, _)| &**name).collect();
    assert_eq!(refused, ["a@b@c", "ivan", "Q"], "{:?}", report.refused);
    let p3 = office.user("p3@example.org").unwrap();
    assert_eq!(&*p3.origin.as_ref().unwrap().mail, "p3@example.org");
    assert!(office.user("p2@example.org").unwrap().is_active(), "unchanged");
}

#[tokio::test]
async fn an_outage_is_reported_once_whatever_the_number_of_logins() {
    let office = Office::new().await;
    let told: Arc<parking_lot::Mutex<Vec<Notice>>> = Arc::default();
    let tell = Arc::clone(&told);
    let watched = WatchedDirectories::telling(office.world.directories.clone(), move |_, notice| {
        tell.lock().push(notice);
    });
    let node = Authenticator::new(office.world.deps(NodeId(1), Arc::new(watched)));
    let office = Office { node, ..office };
    let directories = &office.world.directories;
    directories.put("judy", "pw", None);
    assert_eq!(office.ask("judy@example.org", "pw").await, Decision::ACCEPT);
    *directories.is_down.lock() = true;
    for _ in 0..100 {
        assert_eq!(office.ask("judy@example.org", "pw").await, SILENT);
    }
    *directories.is_down.lock() = false;
    assert_eq!(office.ask("judy@example.org", "pw").await, Decision::ACCEPT);
    let down = Notice::CannotBeAsked {
        why: "no controller answers".to_owned(),
        logins: 1,
    };
    assert_eq!(*told.lock(), [down, Notice::AnswersAgain { logins: 99 }]);
}

#[tokio::test]
async fn a_reassigned_name_gives_no_access_to_its_former_holders_account() {
    let office = Office::new().await;
    let directories = &office.world.directories;
    directories.put("alice", "pw", None);
    assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
    directories.change("alice", |person| person.unique_id = "somebody new".to_owned());
    assert_eq!(office.ask(ALICE, "pw").await, DISABLED);
    let report = office.sync(allowing(1)).await.unwrap();
    assert_eq!((report.gone, report.refused.len()), (1, 1), "{report:?}");
    let state = office.world.replica.leader();
    let former = state.user_by_name(&UserName::new("example.org", "alice")).unwrap();
    assert!(!former.is_active());
}

#[tokio::test]
async fn a_referred_entry_cannot_take_over_the_unique_id_of_an_earlier_one() {
    let office = Office::new().await;
    let alice = office.world.directories.put("alice", "pw", None);
    office.world.directories.put("zoe", "pw", None);
    office.world.directories.change("zoe", |zoe| {
        (zoe.unique_id, zoe.is_referred) = (alice.unique_id, true);
    });
    for _ in 0..2 {
        let why = "an earlier entry has the same unique ID".to_owned();
        assert_eq!(office.synchronise().await.refused, [("zoe".to_owned(), why)]);
        assert!(office.user(ALICE).is_some_and(|user| user.is_active()));
        assert!(office.user("zoe@example.org").is_none());
    }
}
