//! Limits of codes, invitations, reminders and notices that are sent to users.

use std::time::Duration;

/// How often a node checks whether it has become the leader, which sends reminders.
pub const REMINDER_POLL: Duration = Duration::from_secs(1);

/// The pause between two rounds of reminders.
pub const REMINDER_PAUSE: Duration = Duration::from_secs(60);

/// The pause after a round in which none was due. A round reads all tokens, and reminders are days apart.
pub const REMINDER_IDLE: Duration = Duration::from_secs(1_800);

/// How often an idle leader checks whether a change may have brought a new user to invite. A search reads all users.
pub const NEW_USER_POLL: Duration = Duration::from_secs(5);

/// Reminders and automatic invitations in one round. Exchange Online accepts 30 emails a minute, and login codes need
/// some of them.
pub const REMINDERS_PER_ROUND: usize = 20;

/// How long before an enrolment deadline its alert starts, in ms: time enough to call those who get no email.
pub const DEADLINE_ALERT_BEFORE_MS: u64 = 7 * 86_400_000;

/// How long after the deadline the alert lasts, in ms: over a weekend.
pub const DEADLINE_ALERT_AFTER_MS: u64 = 3 * 86_400_000;

/// Consecutive scheduled emails that fail because of their gateway, and so suggest an outage.
pub const REMINDER_FAILURES: usize = 3;

/// The pause after them, so that an outage does not use up everyone's reminders.
pub const REMINDER_BACKOFF: Duration = Duration::from_secs(3_600);

/// Invitations that are emailed at once. Mail servers limit connections, and login codes need some too.
pub const INVITATIONS_AT_ONCE: usize = 4;

/// How long the gateways may take for an invitation. The administrator waits, and is shown the code after that.
pub const INVITATION_DEADLINE: Duration = Duration::from_secs(10);

/// How long the link in a challenge is valid: enough to fetch the phone from home. It proves nothing.
pub const WELCOME_MS: u64 = 86_400_000;

/// Length of the number prefix, including the plus, by which messages to a region are counted: the country code and one
/// or two more digits.
pub const PREFIX_CHARS: usize = 5;

/// How long all gateways together may take to send a message: a user does not wait longer before asking again.
pub const CARRY_DEADLINE: Duration = Duration::from_secs(60);

/// A gateway that has accepted a message this recently is expected to take the next, so a prompt does not wait for it.
pub const GATEWAY_PROVEN: Duration = Duration::from_secs(60);

/// How long a prompt waits for any other gateway's answer. Refusals are quick, and a device turns to the next node after
/// three seconds.
pub const PROMPT_DELAY: Duration = Duration::from_secs(1);

/// First pause before a message is given to the gateways again that all of them refused for now. It doubles each time.
pub const RESEND_PAUSE_MIN: Duration = Duration::from_secs(1);

/// Longest such pause: the user is waiting.
pub const RESEND_PAUSE_MAX: Duration = Duration::from_secs(30);

/// How long such a message is tried at most: its result can only be recorded while the request for the code is
/// remembered (`quorate_core::limits::DISPATCH_MEMORY_MS`).
pub const RESEND_MAX: Duration = Duration::from_secs(540);

/// How long one proposal for a turn at a gateway may take before another gateway is the better choice. A failover takes
/// a few hundred milliseconds.
pub const TURN_ANSWER: Duration = Duration::from_secs(2);

/// How often a node that waits for a turn asks the log even if it has seen no turn given back: those of dead nodes end
/// by themselves.
pub const TURN_RETRY: Duration = Duration::from_secs(1);

/// How much longer than its message a turn lasts in the log, because the clocks of two leaders may differ by as much as
/// the core accepts in a verdict (`quorate_core::limits::JUDGEMENT_MS`).
pub const TURN_MARGIN: Duration = Duration::from_secs(10);

/// How many notices to users wait to be sent; further ones are dropped and logged. Logins and
/// synchronisations each have a queue of this size. A larger change is a migration, whose notices only cost money.
pub const NOTICES_WAITING: usize = 500;

/// How often all users are searched for accounts that end. The gate refuses them on time in any case.
pub const ACCOUNT_END_POLL: Duration = Duration::from_secs(10);

/// No more idle users are warned while this many notices wait, so that each warning leaves within about an hour.
pub const IDLE_WARNINGS_WAITING: usize = 1_000;

/// Users whom one alert about ending accounts names. The list of users has the rest.
pub const ENDING_USERS_NAMED: usize = 10;

/// The pause after each notice. Providers commonly accept one message per second, and login codes need their share.
pub const NOTICE_PAUSE: Duration = Duration::from_secs(3);

/// Up to this many waiting notices of changed passwords and factors are sent without a pause. More are a bulk action.
pub const NOTICES_WITHOUT_PAUSE: usize = 10;

/// How often the leader looks for notices in the replicated queue. It reads only its own memory.
pub const NOTICE_POLL: Duration = Duration::from_millis(250);

/// The pause before a notice that no gateway accepted is tried again. It doubles each time.
pub const NOTICE_RETRY_MIN: Duration = Duration::from_secs(10);

/// The longest such pause, so that an address that does not exist costs few attempts.
pub const NOTICE_RETRY_MAX: Duration = Duration::from_secs(3_600);

/// Bytes of a command with its notices. It must fit into a log entry; a batch of a bulk action takes about a quarter.
pub const NOTICED_COMMAND_BYTES: usize = 240 * 1024;

/// How long a change to a password or factor waits for this node to catch up, in order to prepare its notices.
pub const NOTICE_BARRIER: Duration = Duration::from_secs(1);

/// Notices of a login from a new place that one node sends to one user in a day: enough for a flight with stopovers.
pub const NEW_PLACE_NOTICES_PER_USER: usize = 3;

/// How many such notices one node sends by SMS in a day. New location data can move many users at once, and each SMS
/// costs money.
pub const NEW_PLACE_SMS_PER_NODE: usize = 200;

/// How much earlier than its arrival a login is looked for in the audit, because the clocks of nodes differ.
pub const NOTIFIED_LOGIN_MARGIN_MS: u64 = 60_000;

/// How many of a user's logins are read from then on: far more than one user completes in that time.
pub const NOTIFIED_LOGIN_CANDIDATES: usize = 500;

/// How often a queued invitation is tried again: after an hour, and then after pauses that double, for five days in all.
pub const INVITATION_RETRIES: u8 = 7;
