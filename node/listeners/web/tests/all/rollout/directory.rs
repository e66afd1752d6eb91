//! A read-only directory in memory, in which everyone has the same password.

use std::time::Duration;

use async_trait::async_trait;
use quorate_app::{
    Allowed, ChosenBy, Claim, Contact, Directories, DirectoryRefused, DirectoryStatus, ExaminedStep, ListedGroup,
    NotChanged, People, Person,
};
use quorate_chap::{MsChapV2, Success};
use quorate_core::{Directory, Origin};
use quorate_message::FieldError;
use tokio::sync::mpsc;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::employee::Employee;

pub const PASSWORD: &str = "seven green lanterns";

type Found<T = Person> = Result<T, DirectoryRefused>;

pub struct Office(Vec<Person>);

impl Office {
    pub fn of(employees: &[Employee]) -> Self {
        Self(employees.iter().map(entry).collect())
    }

    fn named(&self, name: &str) -> Found {
        self.0
            .iter()
            .find(|it| it.name == name)
            .cloned()
            .ok_or(DirectoryRefused::NotFound)
    }
}

#[async_trait]
impl Directories for Office {
    fn people(&self, _: &Directory) -> mpsc::Receiver<People> {
        let (sender, receiver) = mpsc::channel(2);
        sender.try_send(People::Page(self.0.clone())).unwrap();
        sender.try_send(People::End).unwrap();
        receiver
    }

    async fn authenticate(&self, _: &Directory, name: &str, password: &Zeroizing<String>, _: Instant) -> Found {
        match password.as_str() {
            PASSWORD => self.named(name),
            _ => Err(DirectoryRefused::Wrong),
        }
    }

    async fn find(&self, _: &Directory, name: &str, _: Instant) -> Found {
        self.named(name)
    }

    async fn find_by_id(&self, _: &Directory, origin: &Origin, _: Instant) -> Found {
        self.named(&origin.unique_id)
    }

    async fn find_computer(&self, _: &Directory, _: &str, _: Instant) -> Found {
        Err(DirectoryRefused::NotFound)
    }

    async fn identify(&self, _: &Directory, _: Option<&str>, _: &str, _: Instant) -> Found<Claim> {
        Ok(Claim::None)
    }

    fn reads_groups(&self, _: &Directory) -> bool {
        true
    }

    fn max_age(&self, _: &Directory) -> Duration {
        Duration::from_secs(24 * 3_600)
    }

    fn sync_interval(&self, _: &Directory) -> Option<Duration> {
        None
    }

    fn check(&self, _: &[u8]) -> Vec<FieldError> {
        Vec::new()
    }

    fn can_check_mschap(&self, _: &Directory) -> bool {
        false
    }

    async fn check_mschap(&self, _: &Directory, _: &str, _: &MsChapV2, _: Instant) -> Found<(Person, Success)> {
        Err(DirectoryRefused::Wrong)
    }

    fn allowed(&self, _: &Directory) -> Allowed {
        Allowed::default()
    }

    async fn set_password(
        &self,
        _: &Directory,
        _: &str,
        _: ChosenBy<'_>,
        _: &Zeroizing<String>,
        _: Instant,
    ) -> Result<Option<u64>, NotChanged> {
        Err(NotChanged::NotPossible("read-only".to_owned()))
    }

    async fn write_contact(&self, _: &Directory, _: &str, _: &Contact, _: Instant) -> Result<(), NotChanged> {
        Err(NotChanged::NotPossible("read-only".to_owned()))
    }

    fn accepts_previous_password(&self, _: &Directory) -> bool {
        false
    }

    fn default_country(&self, _: &Directory) -> String {
        String::new()
    }

    async fn examine(&self, _: &Directory, _: Option<(String, Option<Zeroizing<String>>)>) -> Vec<ExaminedStep> {
        Vec::new()
    }

    fn standing(&self, _: &Directory) -> DirectoryStatus {
        DirectoryStatus::default()
    }
}

fn entry(employee: &Employee) -> Person {
    let (name, _) = employee.name.split_once('@').unwrap();
    Person {
        name: name.to_owned(),
        unique_id: name.to_owned(),
        mail: employee.address(),
        groups: vec![ListedGroup {
            name: employee.group.to_owned(),
            dn: format!("cn={},o=a", employee.group),
            unique_id: String::new(),
            only_restricts: false,
            second_id: None,
        }],
        active: true,
        other_names: Vec::new(),
        display_name: String::new(),
        mobile: String::new(),
        language: String::new(),
        attributes: Vec::new(),
        password_set_ms: None,
        must_change_password: false,
        unchanged_since_ms: None,
        sid: None,
        position: None,
        are_groups_cut: false,
        addresses: Vec::new(),
        is_state_unknown: false,
        hides_account_control: false,
        may_be_excluded: false,
        is_closed_by_service: false,
        is_locked: false,
        is_outside_hours: false,
        is_referred: false,
        may_have_namesake: false,
    }
}
