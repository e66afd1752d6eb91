//! `directory test`: resolves a name as a login does, has the adapter test each of its steps, and checks that the
//! cluster would accept the person as a user.

use quorate_core::{Actor, Change, Command, Directory, Outcome, Refusal, State, User, UserName};
use quorate_credentials::fold_name;
use quorate_message::{Message, msg};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::UserDirectories;
use crate::limits;
use crate::ports::ExaminedStep;
use crate::users::directory_user::{Identified, identify, is_same_name, newcomer_spelling};
use crate::users::names::is_address;

/// A step's outcome and its sentence.
type Finding = (&'static str, Message);

impl UserDirectories {
    /// Tests every step that a login through the directory needs. A name without a domain is taken to be in this
    /// directory.
    pub async fn examine_directory(
        &self,
        directory: &Directory,
        person: Option<(String, Option<Zeroizing<String>>)>,
    ) -> Vec<ExaminedStep> {
        let Some((typed, password)) = person else {
            return self.directories.examine(directory, None).await;
        };
        let (state, begun) = (self.submitter.state(), Instant::now());
        let name = self.login_name(&state, directory, &typed).await;
        let resolved_in = begun.elapsed();
        let asked = name.clone().ok().map(|name| (name, password));
        let mut steps = self.directories.examine(directory, asked).await;
        if steps.last().is_none_or(|step| step.outcome != "failed") || name.is_err() {
            let begun = Instant::now();
            let found = match name {
                Ok(name) => self.examine_user(&state, directory, &name).await,
                Err(why) => Err(why),
            };
            let (outcome, said) = found.unwrap_or_else(|why| ("failed", why));
            steps.push(ExaminedStep {
                step: "user".to_owned(),
                outcome,
                took_ms: (resolved_in + begun.elapsed()).as_millis() as u64,
                said,
            });
        }
        steps
    }

    /// The name that a login would ask this directory about, or why it would not ask.
    async fn login_name(&self, state: &State, directory: &Directory, typed: &str) -> Result<String, Message> {
        let folded = fold_name(typed).map_err(|problem| msg::tested_name_is_invalid(problem.message()))?;
        let name = match folded.domain.is_empty() {
            true => UserName::new(&directory.domain, &folded.name),
            false => state.in_own_domain(&folded),
        };
        let of_user = |user: &User| match user.origin.as_ref().is_some_and(|it| it.directory == directory.id) {
            true => Ok(user.directory_name().to_owned()),
            false => Err(msg::tested_user_is_elsewhere(typed, &user.name)),
        };
        if let Some(user) = state.user_by_name(&name) {
            return of_user(user);
        }
        let deadline = Instant::now() + limits::DIRECTORY_LOOKUP;
        let identified = match is_address(typed) {
            true => identify(state, &*self.directories, &folded, deadline).await,
            false => Identified::Unknown,
        };
        match identified {
            Identified::Person(found, person) if found.id == directory.id => Ok(person.name),
            Identified::Person(other, _) => Err(msg::tested_user_has_other_directory(typed, &other.name)),
            Identified::User(user) => of_user(&user),
            Identified::Busy => Err(msg::tested_address_lookup_busy(typed)),
            Identified::Unknown if name.domain == directory.domain => {
                let spelling = newcomer_spelling(&*self.directories, directory, &name.name, typed, deadline).await;
                Ok(spelling.to_owned())
            }
            Identified::Unknown => Err(msg::tested_name_has_other_domain(&name.domain, typed)),
        }
    }

    async fn examine_user(&self, state: &State, directory: &Directory, name: &str) -> Result<Finding, Message> {
        let deadline = Instant::now() + limits::LOGIN_DEADLINE;
        let person = self.directories.find(directory, name, deadline).await;
        let person = person.map_err(Message::verbatim)?;
        if !is_same_name(&person.name, name) {
            return Err(msg::tested_entry_has_other_name(&person.name, name));
        }
        let sync = self.submitter.sync_person(state, directory, person);
        let sync = sync.map_err(Message::verbatim)?;
        let (user, origin) = (sync.name.to_string(), sync.origin.clone());
        let actor = Actor::Directory { id: directory.id };
        let command = Command::Administer(self.submitter.atomic_command(actor, vec![Change::SyncPerson(sync)]));
        match quorate_core::decide(state, state.stamp(), &command).map(|decided| decided.outcome) {
            Ok(Outcome::ChangeRefused {
                refusal: Refusal::NameTaken,
                ..
            }) => return Err(msg::tested_user_has_other_entry(&user)),
            Ok(Outcome::ChangeRefused { refusal, .. }) | Err(refusal) => return Err(refusal.message()),
            Ok(_) => {}
        }
        let others = origin.other_names.iter().flatten();
        let names = others.fold(Message::verbatim(user), msg::tested_name_or);
        let said = msg::tested_user_logs_in(names);
        Ok(match origin.groups_known_until {
            None => ("ok", said),
            Some(_) => ("warning", msg::tested_groups_are_cut(said, origin.groups.len())),
        })
    }
}
