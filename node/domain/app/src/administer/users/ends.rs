//! Accounts that end (ADR 84): the leader's job that warns and disables users, and the alerts for administrators.

use std::collections::BTreeMap;

use quorate_core::change::AdvanceEnd;
use quorate_core::limits::{DAY_MS, END_NOTICE_MS};
use quorate_core::{Actor, Change, EndStep, State, User};
use quorate_message::{Message, msg, utc};

use super::Users;
use crate::cluster::jobs;
use crate::users::mailbox;
use crate::{AdminError, limits};

impl Users {
    /// Warns and disables the users whose accounts end, while this node leads. Never returns.
    pub async fn end_accounts(self) {
        loop {
            jobs::pause(limits::ACCOUNT_END_POLL).await;
            // A sealed node could not address the warnings.
            if self.submitter.replica.leader_id() != Some(self.submitter.node) || self.submitter.keys.is_empty() {
                continue;
            }
            if let Err(error) = self.advance_ends().await {
                jobs::fail(error.job_failure());
                tracing::warn!(%error, "accounts that end were not warned or disabled; this is tried again");
            }
        }
    }

    /// One round. If the log refuses it, because a user has logged in meanwhile, the next round does the rest.
    pub(crate) async fn advance_ends(&self) -> Result<(), AdminError> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let changes = crate::run_blocking(move || due_changes(&state, now_ms)).await;
        let changes = changes.map_err(|_| AdminError::Overloaded)?;
        if !changes.is_empty() {
            let (actor, patience) = (Actor::Root { uid: 0 }, limits::ADMINISTRATION_DEADLINE);
            self.submitter.propose_changes(actor, changes, patience).await?;
        }
        Ok(())
    }

    /// The subject and text of an alert for each day on which accounts will soon end, and for each such API token.
    /// Reads all users.
    #[must_use]
    pub fn upcoming_ends(&self) -> Vec<(String, Message)> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let mut days = BTreeMap::<u64, Vec<&User>>::new();
        for user in state.users_by_id() {
            if let Some(ends_ms) = state.upcoming_end_ms(user, now_ms) {
                days.entry(ends_ms / DAY_MS).or_default().push(user);
            }
        }
        let of_users = days
            .iter()
            .map(|(day, users)| alert_of_day(&state, day * DAY_MS, users, now_ms));
        let of_tokens = state.api_tokens().filter(|it| it.works_at(now_ms)).filter_map(|token| {
            let ends_ms = token.ends_ms.filter(|ends_ms| ends_ms - now_ms <= END_NOTICE_MS)?;
            let text = msg::alert_api_token_ending(&token.name, utc(ends_ms));
            Some((format!("API token {}", token.name), text))
        });
        of_users.chain(of_tokens).collect()
    }
}

fn due_changes(state: &State, now_ms: u64) -> Vec<Change> {
    let has_backlog = state.notice_count() >= limits::IDLE_WARNINGS_WAITING;
    let steps = state
        .users_by_id()
        .filter_map(|user| Some((state.due_end_step(user, now_ms)?, user.id)));
    let mut due = Vec::from_iter(steps.filter(|(step, _)| !(has_backlog && matches!(step, EndStep::AnnounceIdle(_)))));
    due.sort_unstable();
    due.truncate(limits::BULK_BATCH);
    Vec::from_iter(
        due.into_iter()
            .map(|(step, user)| Change::AdvanceEnd(AdvanceEnd { user, step })),
    )
}

fn alert_of_day(state: &State, day_ms: u64, users: &[&User], now_ms: u64) -> (String, Message) {
    let time = utc(day_ms);
    let date = time.split(' ').next().unwrap_or_default();
    let has_address = |user: &User| {
        mailbox::listed(state, user, now_ms).is_some() || mailbox::tokens(state, user, now_ms).next().is_some()
    };
    let unreachable = Vec::from_iter(
        users
            .iter()
            .copied()
            .filter(|it| !(state.can_email(it) && has_address(it))),
    );
    let text = match unreachable.is_empty() {
        true => msg::alert_accounts_ending(date, names(users)),
        false => msg::alert_accounts_ending_unwarned(date, names(users), names(&unreachable)),
    };
    (format!("users on {date}"), text)
}

fn names(users: &[&User]) -> String {
    let mut shown = Vec::from_iter(
        users
            .iter()
            .take(limits::ENDING_USERS_NAMED)
            .map(|it| it.name.to_string()),
    );
    shown.sort();
    match users.len() - shown.len() {
        0 => shown.join(", "),
        more => format!("{} (+{more})", shown.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::{Channel, GatewaySettings, Role, TokenKind};

    use crate::testing::{ROOT, World, new_user, secret};
    use crate::{Clock as _, Material, NewUser, TokenSpec};

    #[tokio::test(start_paused = true)]
    async fn users_and_administrators_are_warned_before_the_end() {
        let world = World::current();
        let (admin, ends_ms) = (&world.admin, Some(world.clock.now_ms() + 60_000));
        let alice = world
            .add_user(NewUser {
                ends_ms,
                ..new_user("alice")
            })
            .await;
        world
            .add_user(NewUser {
                ends_ms,
                ..new_user("bob")
            })
            .await;
        let address = TokenSpec {
            kind: TokenKind::Sent {
                channel: Channel::Email,
            },
            material: Material::Address(secret("alice@example.org")),
            ..TokenSpec::default()
        };
        world.add_token(alice.id, address).await;
        let gateway = GatewaySettings {
            name: "mail".into(),
            ..GatewaySettings::default()
        };
        admin.configured.create_gateway(ROOT, gateway, b"smtp").await.unwrap();
        let issued = admin
            .access
            .create_api_token(ROOT, "job".into(), Role::Admin, None, ends_ms);
        let bearer = issued.await.unwrap().text;
        let is_accepted = || admin.access.authenticate_bearer(&bearer, [127, 0, 0, 1].into()).is_ok();

        for _ in 0..2 {
            admin.users.advance_ends().await.unwrap();
            assert_eq!(admin.state().notice_count(), 1);
        }
        let alerts = admin.users.upcoming_ends();
        assert_eq!(
            alerts[0].1.to_string(),
            "These accounts end on 2027-01-15 (UTC): alice, bob. These users cannot be warned by email: bob."
        );
        assert_eq!(alerts[1].0, "API token job");
        assert!(is_accepted());

        world.clock.advance_ms(60_000);
        assert!(!is_accepted());
        admin.users.advance_ends().await.unwrap();
        assert!(!admin.state().user(alice.id).unwrap().enabled);
        assert!(admin.users.upcoming_ends().is_empty());
    }
}
