//! The replicated queue of notices about changed passwords and factors. The leader sends them.
//!
//! Caveats: a notice is sent twice if the leader fails just after it has sent it. One that a gateway may have accepted is
//! not sent again.

use std::collections::HashMap;
use std::time::Duration;

use minicbor::{Decode, Encode};
use quorate_core::command::{Notice, SettleNotice, WithNotices};
use quorate_core::login::Instruction;
use quorate_core::{Channel, CodeId, Command, Domain, Level, Report, State, TextPurpose, limits as core_limits};
use quorate_message::msg;
use quorate_pacing::Backoff;
use quorate_seal::Field;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::Courier;
use super::notices::log_unsent;
use crate::cluster::jobs;
use crate::limits;
use crate::ports::{AccountChange, Message, SendReason, aad};

/// What is sealed in [`Notice::content`].
#[derive(Encode, Decode)]
struct Content {
    #[n(0)]
    address: String,
    #[n(1)]
    user: String,
    #[n(2)]
    language: String,
    #[n(3)]
    purpose: TextPurpose,
    #[n(4)]
    kinds: Vec<String>,
    #[n(5)]
    at_ms: u64,
    #[n(6)]
    domain: Domain,
    /// Earlier releases have none.
    #[cbor(n(7), default)]
    instructions: Vec<Instruction>,
}

/// For each notice that this node could not send: when it tries again, and the pause before that.
type Retries = HashMap<CodeId, (Instant, Duration)>;

impl Courier {
    /// The command together with these notices. None if there are none, or the log cannot take them.
    pub(super) fn with_notices(&self, command: &Command, messages: &[Message]) -> Option<Command> {
        let state = self.deps.state();
        if messages.is_empty() || state.level() < Level::FOURTH {
            return None;
        }
        if state.notice_count() + messages.len() > core_limits::NOTICES {
            tracing::warn!("too many notices of changed passwords and factors are waiting; the oldest are not sent");
        }
        let noticed = Command::WithNotices(WithNotices {
            command: Box::new(command.clone()),
            notices: messages
                .iter()
                .map(|it| self.seal_notice(it, messages.len() > limits::NOTICES_WITHOUT_PAUSE))
                .collect::<Option<_>>()?,
        });
        (noticed.to_bytes().len() <= limits::NOTICED_COMMAND_BYTES).then_some(noticed)
    }

    /// Sends the notices that wait, while this node leads. Never returns.
    pub(crate) async fn send_notices(self) {
        let mut retries = Retries::new();
        loop {
            let pause = self.send_next(&mut retries).await;
            let has_unsent = retries.keys().any(|id| self.deps.state().notice(*id).is_some());
            if has_unsent && self.deps.replica.leader_id() == Some(self.deps.node) {
                jobs::fail(msg::notices_not_sent());
            }
            jobs::pause(pause.unwrap_or(limits::NOTICE_POLL)).await;
        }
    }

    /// Returns how long to wait before the next one; none if there was nothing to send.
    async fn send_next(&self, retries: &mut Retries) -> Option<Duration> {
        let (id, is_paced) = next_due(&self.deps.state(), retries)?;
        if self.deps.replica.leader_id() != Some(self.deps.node) || self.deps.keys.is_empty() {
            return None;
        }
        // A new leader may not know yet that the previous one has sent it.
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        self.deps.replica.barrier(deadline).await.ok()?;
        // Until it has left the queue, it waits like one that has failed.
        let previous = retries.get(&id).map_or(Duration::ZERO, |(_, pause)| *pause);
        let pause = Backoff::new(limits::NOTICE_RETRY_MIN, limits::NOTICE_RETRY_MAX).after(previous);
        retries.insert(id, (Instant::now() + pause, pause));
        let message = self.open_notice(id)?;
        if is_bulk(id) && !self.has_room_for(&message, 0) {
            log_unsent(&message, "it waits for a gateway's daily limit");
            return Some(limits::NOTICE_PAUSE);
        }
        let report = match is_bulk(id) {
            true => self.clone().send_bulk(message.clone()).await.report,
            false => self.clone().invite(message.clone()).await,
        };
        match report {
            Report::Failed => {
                log_unsent(&message, "no gateway accepted it; it is tried again later");
                return Some(limits::NOTICE_PAUSE);
            }
            Report::Unknown => log_unsent(&message, "no gateway confirmed it"),
            Report::Sent { .. } => {}
        }
        if let Err(error) = self.deps.submit(&Command::SettleNotice(SettleNotice { id })).await {
            tracing::warn!(%error, user = message.user, "a notice may be sent twice");
        }
        Some(if is_paced { limits::NOTICE_PAUSE } else { Duration::ZERO })
    }

    fn seal_notice(&self, message: &Message, is_one_of_many: bool) -> Option<Notice> {
        let SendReason::AccountChanged(change) = &message.occasion else {
            return None;
        };
        let content = Content {
            address: message.address.to_string(),
            user: message.user.clone(),
            language: message.language.clone(),
            purpose: change.purpose,
            kinds: change.kinds.iter().map(|kind| kind.into_str().to_owned()).collect(),
            at_ms: change.at_ms,
            instructions: change.instructions.clone(),
            domain: message.domain,
        };
        let plain = Zeroizing::new(minicbor::to_vec(content).ok()?);
        let is_announcement = matches!(change.purpose, TextPurpose::AccountEnding | TextPurpose::AccountIdle);
        let id = CodeId(message.id.0 & !1 | u64::from(is_one_of_many || is_announcement));
        Some(Notice {
            id,
            content: self.deps.seal(aad(Field::Notice, id.0), &plain).into(),
        })
    }

    fn open_notice(&self, id: CodeId) -> Option<Message> {
        let state = self.deps.state();
        let opened = self
            .deps
            .keys
            .open(aad(Field::Notice, id.0), state.notice(id)?.as_bytes());
        let plain = opened.inspect_err(|error| tracing::warn!(%error, "a notice cannot be decrypted"));
        let content: Content = minicbor::decode(&plain.ok()?).ok()?;
        Some(Message {
            id,
            channel: Channel::Email,
            address: content.address.into(),
            code: Zeroizing::default(),
            lifetime_ms: 0,
            user: content.user,
            domain: content.domain,
            occasion: SendReason::AccountChanged(AccountChange {
                purpose: content.purpose,
                kinds: content.kinds.iter().filter_map(|kind| kind.parse().ok()).collect(),
                at_ms: content.at_ms,
                instructions: content.instructions,
            }),
            application: String::new(),
            client: String::new(),
            language: content.language,
        })
    }
}

/// The next notice to send, and whether so many wait that they are paced. The newest is then first. Those of a bulk action
/// are last: a user whose factor has changed must hear of it at once.
fn next_due(state: &State, retries: &mut Retries) -> Option<(CodeId, bool)> {
    retries.retain(|id, _| state.notice(*id).is_some());
    let now = Instant::now();
    let due = state
        .notices()
        .filter(|id| retries.get(id).is_none_or(|(at, _)| *at <= now));
    let is_paced = state.notice_count() - retries.len() > limits::NOTICES_WITHOUT_PAUSE;
    let next = match is_paced {
        true => due.rev().min_by_key(|id| is_bulk(*id)),
        false => due.min_by_key(|id| is_bulk(*id)),
    };
    Some((next?, is_paced))
}

/// How many notices wait for the daily limits of the gateways, or soon will.
pub(crate) fn bulk_notices(state: &State) -> usize {
    state.notices().filter(|id| is_bulk(*id)).count()
}

/// The last bit of the ID says so, because the content is sealed. In the notices of earlier releases, it is random.
fn is_bulk(id: CodeId) -> bool {
    id.0 & 1 == 1
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use quorate_core::{GatewaySettings, NodeId, TokenKind};

    use super::*;
    use crate::testing::{ROOT, World, new_user, secret};
    use crate::{Material, TokenSpec};

    #[tokio::test(start_paused = true)]
    async fn a_notice_outlasts_its_node_and_a_failing_gateway() {
        let world = World::current();
        let gateway = GatewaySettings {
            name: "mail".into(),
            ..GatewaySettings::default()
        };
        world
            .admin
            .configured
            .create_gateway(ROOT, gateway, b"smtp")
            .await
            .unwrap();
        let address = TokenSpec {
            kind: TokenKind::Sent {
                channel: Channel::Email,
            },
            material: Material::Address(secret("alice@example.org")),
            verified: Some(true),
            ..TokenSpec::default()
        };
        world
            .add_token(world.add_user(new_user("alice")).await.id, address)
            .await;
        assert_eq!(world.admin.state().notice_count(), 1);

        let mut deps = world.deps(NodeId(1), Arc::new(crate::ports::NoDirectories));
        let failing = Arc::new(crate::testing::TestNotifier::default());
        failing.fail();
        let working = std::mem::replace(&mut deps.notifier, failing.clone());
        let (first, mut retries) = (Courier::new(&deps), Retries::new());
        first.send_next(&mut retries).await;
        assert_eq!(first.send_next(&mut retries).await, None, "it pauses");
        tokio::time::advance(limits::NOTICE_RETRY_MIN).await;
        first.send_next(&mut retries).await;
        assert_eq!(failing.take().await.len(), 2);

        deps.notifier = working;
        Courier::new(&deps).send_next(&mut Retries::new()).await;
        let sent = world.letters.take().await;
        assert_eq!(
            Vec::from_iter(sent.iter().map(|it| it.address.as_str())),
            ["alice@example.org"]
        );
        assert_eq!(world.admin.state().notice_count(), 0);
    }
}
