//! Every bound of the core, each with its reason.

/// Verdicts remembered at once, by the request's fingerprint. 30,000 logins a second (the most that one node is
/// designed for) over 120 s, about 130 bytes each. Beyond it a login gets [`crate::Refusal::LimitReached`]: silence,
/// and the NAS tries again.
pub const FINGERPRINTS: usize = 4_000_000;

/// Spent conversations remembered at once. A conversation needs a right password, and one Argon2id costs 30 ms of a
/// core, so 64 cores need 11 minutes to fill it.
pub const CONVERSATIONS: usize = 1_000_000;

/// Spent tickets remembered at once: 1,600 proofs of work a second. Beyond that, tickets expire sooner.
pub const TICKETS: usize = 1_000_000;

/// Tries of a proof of work. With fewer, finding one costs hardly more than checking it; with more, a phone takes
/// minutes.
pub const CAPTCHA_EFFORT: std::ops::RangeInclusive<u32> = 100..=20_000;

/// Bytes of the CAs of a CAPTCHA profile or a client: a chain of several certificates.
pub const CA_PEM_BYTES: usize = 16_384;

/// Pairs of user and source with wrong passwords, remembered at once.
pub const PASSWORD_DELAYS: usize = 1_000_000;

/// Pairs of source and directory name that no user has, with wrong passwords, remembered at once: about 10 MB. Anyone
/// can invent names, so a new pair replaces the oldest one. Displacing one delay takes this many failed logins.
pub const NAME_DELAYS: usize = 100_000;

/// Sources whose delay one unlock ends. A user has a handful of them; an attacker's sources need not be cleared.
pub const DELAYS_CLEARED: usize = 1_000;

/// Administrative requests whose answer is remembered at once, so that a repeated proposal is harmless.
pub const ANSWERS: usize = 100_000;

/// Expired rows removed with each command. A command adds at most two rows that expire, so tables shrink under load,
/// and no command has to clear a backlog.
pub const PRUNED_PER_COMMAND: usize = 8;

/// The shortest time that a fingerprint is remembered, in ms: the longest sum of retries seen in practice is 90 s.
pub const RETENTION_MS_MIN: u64 = 120_000;

/// The longest time that a fingerprint is remembered, in ms: a client cannot claim memory for ever.
pub const RETENTION_MS_MAX: u64 = 900_000;

/// The longest time, in ms, in which a device can send an accepted login again as another request: longer than the
/// retries of any device, and short, because someone else may have seen what was typed.
pub const SAME_LOGIN_MS_MAX: u64 = 120_000;

/// The longest time, in ms, in which an LDAP client can repeat an accepted bind. The code is reusable for that long.
pub const REMEMBER_BIND_MS_MAX: u64 = 300_000;

/// The same after an approval, when the password alone repeats the bind: only enough for the binds of one login.
pub const REMEMBER_APPROVED_BIND_MS_MAX: u64 = 10_000;

/// The longest time, in ms, in which a device can re-authenticate without a new code: a week, to bound the sessions that
/// every node keeps.
pub const REAUTHENTICATION_MS_MAX: u64 = 7 * 86_400_000;

/// Upstreams that one client proxies to. Their realms are compared with every request.
pub const PROXY_TARGETS: usize = 32;

/// Devices that one client accepts by their MAC address. With their groups, they fit into a command and into a form.
pub const MAC_BYPASSES: usize = 4_000;

/// Service accounts of one LDAP client. They are compared with every bind, and most applications have one.
pub const EXEMPT_DNS: usize = 32;

/// The length of a service account's DN: several times that of any usual one.
pub const EXEMPT_DN_BYTES: usize = 1_024;

/// Accepted logins remembered at once by what stays the same in them, about 130 bytes each. Beyond that no more are,
/// and a device that sends one again gets a reject.
pub const SAME_LOGINS: usize = 1_000_000;

/// A verdict that was judged longer ago than this, in ms, is refused, and no reply is sent later than that. Also how
/// far the judging node's clock may be ahead.
pub const JUDGEMENT_MS: u64 = 10_000;

/// The longest time in which a challenge can be answered, in ms; the policy chooses a value up to this.
pub const CHALLENGE_MS_MAX: u64 = 600_000;

/// Further tries at a code in one sign-in. Malformed codes do not count towards a lock, but each spends a conversation.
pub const CODE_RETRIES: u8 = 10;

/// How long a spent conversation is remembered, in ms: longer than any challenge lives, with both clocks at their
/// worst.
pub const CONVERSATION_MEMORY_MS: u64 = CHALLENGE_MS_MAX + 2 * JUDGEMENT_MS;

/// Wrong passwords from one source that cause no delay: users mistype.
pub const FREE_WRONG_PASSWORDS: u32 = 3;

/// The longest delay after a wrong password, in ms: tolerable for a user, too slow for guessing.
pub const PASSWORD_DELAY_MS_MAX: u64 = 60_000;

/// Wrong passwords are forgotten this long after the last one, in ms.
pub const PASSWORD_MEMORY_MS: u64 = 900_000;

/// How long the answer to an administrative request is remembered, in ms.
pub const ANSWER_MEMORY_MS: u64 = 120_000;

/// Changes in one administrative command. A log entry is at most 256 KB, and the smallest change is about 40 bytes.
pub const CHANGES_PER_COMMAND: usize = 4_096;

/// Minimum time between the replacements of two damaged nodes, in ms: long enough for an operator to hear of the first.
pub const REPLACEMENT_INTERVAL_MS: u64 = 3_600_000;

/// Saved views of one administrator: more would not fit above a list.
pub const VIEWS_PER_USER: usize = 20;

/// Bytes of a saved view's query: every filter, with names of the usual length, percent-encoded.
pub const VIEW_QUERY_BYTES: usize = 1_024;

/// Tokens of one user: a phone, a spare, a tablet and some old ones.
pub const TOKENS_PER_USER: usize = 16;

/// How long a user has to finish registering a factor, in ms: enough to install an app first.
pub const AWAITED_MS: u64 = 1_800_000;

/// Changes that a user makes to the own account in a day (UTC). Several times what setting up every token takes, and
/// too few to flood the audit.
pub const OWN_CHANGES_PER_DAY: u32 = 200;

/// Messages of one user in a day (UTC) to addresses that the user has typed and not confirmed. Enough for a typing
/// error and a slow provider; too few to earn from premium numbers or to pester a stranger.
pub const UNCONFIRMED_SENDS_PER_DAY: u32 = 5;

/// Such messages get one in so many of a region's daily messages. The rest is kept for logins.
pub const UNCONFIRMED_SHARE: u32 = 10;

/// Wrong guesses after which the code that confirms an address is void: as many as lock a user by default.
pub const GUESSES_PER_FIRST_CODE: u32 = 5;

/// Networks of one client.
pub const NETWORKS_PER_CLIENT: usize = 256;

/// API tokens, join tokens, applications and nodes, each: they are administered by hand.
pub const HAND_MADE: usize = 10_000;

/// Directories: one per domain, administered by hand.
pub const DIRECTORIES: usize = 64;

/// The longest time for which right passwords of a directory's users are remembered, in hours: enough for a long
/// weekend, but a password that was changed in the directory does not stay valid here for ever.
pub const REMEMBER_HOURS_MAX: u16 = 168;

/// How long Active Directory accepts the previous password after a change: one hour by default
/// (`OldPasswordAllowedPeriod`), plus the five minutes by which Kerberos lets the clocks of a domain differ.
pub const PREVIOUS_PASSWORD_MS: u64 = HOUR_MS + 5 * 60 * 1_000;

/// Users whose password Quorate has set in Active Directory within that time, about 200 bytes each. Each of them needed
/// a successful change there.
pub const RECENT_PASSWORDS: usize = 200_000;

/// An hour, in ms.
pub const HOUR_MS: u64 = 3_600_000;

/// Further names of a directory's domain: a NetBIOS name, and a suffix for each acquired company.
pub const DOMAIN_ALIASES: usize = 16;

/// Bytes of a directory's sealed settings: names, filters, and certificates of its CA.
pub const SETTINGS_BYTES: usize = 65_536;

/// Local groups of one user.
pub const GROUPS_PER_USER: usize = 256;

/// Groups that are stored for one user of a directory: twice what Active Directory puts into a ticket.
pub fn directory_groups(level: crate::Level) -> usize {
    match level >= crate::Level::THIRD {
        true => 2_048,
        false => GROUPS_PER_USER,
    }
}

/// Other names of a directory's user: a user principal name, and an address for each domain of the organisation.
pub const OTHER_NAMES: usize = 32;

/// Clients that may share one network and differ by NAS-Identifier or secret; each costs a signature check per packet.
pub const CLIENTS_PER_NETWORK: usize = 64;

/// Secrets of one client: the current one and the one it is rotated to.
pub const SECRETS_PER_CLIENT: usize = 2;

/// Bytes of the issuer that authenticator apps show, and of a label that is set: the QR code has to fit on a screen.
pub const ISSUER_BYTES: usize = 64;

/// Bytes of any name, in UTF-8. A RADIUS attribute holds 253 (RFC 2865, section 5).
pub const NAME_BYTES: usize = 253;

/// Bytes of a sealed field. The largest one is the CA key.
pub const SEALED_BYTES: usize = 4_096;
/// A Tunnel-Password: with its length octet, it fills the 15 blocks that an attribute holds (RFC 2868, section 3.5).
pub const TUNNEL_PASSWORD_BYTES: usize = 239;

/// Bytes of a certificate.
pub const CERTIFICATE_BYTES: usize = 16_384;

/// Certificate authorities in the life of a cluster: one a month for forty years. Each keeps half a kilobyte.
pub const AUTHORITIES: usize = 500;

/// Notices that wait to be sent: two for each row of the largest bulk action. Each takes about 200 bytes.
pub const NOTICES: usize = 100_000;

/// How long a notice waits for a message gateway: an outage over a long weekend, or the time to send a full queue.
pub const NOTICE_MS: u64 = 4 * DAY_MS;

/// Changes of the CA that a machine can miss. Agents verify at most six certificates between a node's and a trusted one.
pub const ENDORSEMENTS: usize = 5;

/// Bytes of a fact from a packet: one RADIUS attribute.
pub const FACT_BYTES: usize = 253;

/// Records in an audit segment, about 2 MB. The segment closes at the same record on every node.
pub const RECORDS_PER_SEGMENT: u64 = 8_192;

/// The maximum size of an audit record, in bytes: three facts from a packet, names, and room for what later records
/// will hold.
pub const RECORD_BYTES: u32 = 16_384;

/// Values in the outline of a connection: more than any has, and with the other settings fewer than [`DIFFERENCES`].
pub const OUTLINE_VALUES: usize = 56;

/// The path of such a value: [`DIFFERENCES`] of them must fit into a record.
pub const OUTLINE_PATH_BYTES: usize = 72;

/// Such a value: a long LDAP filter.
pub const OUTLINE_VALUE_BYTES: usize = 1_024;

/// Settings with old and new values in one audit record: more than any change can touch.
pub const DIFFERENCES: usize = 64;

/// The bytes that the texts of these values share: half a record, which leaves room for labels and names.
pub const DIFFERENCES_TEXT_BYTES: usize = RECORD_BYTES as usize / 2;

/// Segments that one command may drop. If a rule becomes much stricter, several commands are needed, each of which is
/// applied within a millisecond.
pub const SEGMENTS_PRUNED_PER_COMMAND: u64 = 1_024;

/// How often the audit remembers that time was turned back; each takes wrong clocks on most nodes. Beyond that, a
/// search by time may miss records around the oldest one.
pub const TIMES_TURNED_BACK: usize = 256;

/// The smallest maximum age that a retention rule may set, in ms: a day. Segments are dropped whole, and the records of
/// this morning must still be there this evening.
pub const RETENTION_AGE_MS_MIN: u64 = 86_400_000;

/// The smallest maximum size that a retention rule may set, in bytes: about half a segment of logins. Nothing smaller
/// is ever dropped.
pub const RETENTION_BYTES_MIN: u64 = 1 << 20;

/// Bytes of a signature: ECDSA P-256 in DER has at most 72, Ed25519 has 64.
pub const SIGNATURE_BYTES: usize = 128;

/// Bytes of one command; the log entry that holds it is limited to 256 KB.
pub const COMMAND_BYTES: usize = 256 * 1024;

/// Timesteps before and after the current one that a policy may accept. Each step makes two more codes guessable.
pub const TOTP_WINDOW_MAX: u8 = 10;

/// The largest number of wrong codes that a policy may allow before a lock. With more, a six-digit code could be
/// guessed.
pub const CODE_FAILURES_MAX: u32 = 100;

/// The longest lock that a policy may set, in ms: one day. For longer, disable the user.
pub const LOCK_MS_MAX: u64 = 86_400_000;

/// Counters ahead that a policy may accept. Each makes one more code guessable, and 100 accidental presses are many.
pub const HOTP_LOOK_AHEAD_MAX: u8 = 100;

/// Timesteps by which logins adjust a token's clock, one by one: half an hour at 30 s.
pub const DRIFT_MAX: i8 = 60;

/// Timesteps that a token's clock may be off for two consecutive codes to correct it, and for a refused code to show
/// it: an hour at 30 s. A phone that is off by more shows the wrong time on its screen.
pub const CLOCK_OFF_MAX: i8 = 120;

/// Tokens of a user whose clocks a refused code is compared with: a phone, a tablet, and their spares. It is compared
/// as often for users who have fewer, so that the time of a reject says nothing about them.
pub const CLOCKS_COMPARED: usize = 4;

/// Counters that are searched for two consecutive codes. A wrong pair matches once in a thousand million tries.
pub const RESYNC_COUNTERS: u64 = 1_000;

/// Factors that an application may ask for. A record of those already proven has to fit into a State attribute.
pub const FACTORS_PER_APPLICATION: usize = 3;

/// Codes on a recovery sheet: one bit each.
pub const CODES_PER_SHEET: u8 = 32;

/// How often a temporary code may be used: twice an hour for its fourteen days.
pub const TEMPORARY_USES_MAX: u32 = 672;

/// The longest validity of a temporary code, in ms: fourteen days.
pub const TEMPORARY_MS_MAX: u64 = 14 * 86_400_000;

/// Tokens in stock: a large delivery.
pub const STOCK: usize = 200_000;

/// Digits of a code (RFC 4226, section 5.3: at least 6; no one types more than 8).
pub const CODE_DIGITS: std::ops::RangeInclusive<u8> = 6..=8;

/// TOTP periods of tokens in the field, in seconds (RFC 6238 recommends 30).
pub const TOTP_PERIOD_S: std::ops::RangeInclusive<u32> = 15..=300;

/// How long a sent code may be valid, in ms: long enough for a slow provider, and never more than a quarter of an hour.
pub const SENT_CODE_MS: std::ops::RangeInclusive<u64> = 30_000..=900_000;

/// How long a sent code is remembered after it has expired, in ms, so that a user who types it late is not taken for a
/// guesser.
pub const SENT_CODE_MEMORY_MS: u64 = 300_000;

/// How long a code that is sent in advance may be valid, in ms. A month covers a holiday.
pub const ADVANCE_CODE_MS: std::ops::RangeInclusive<u64> = 60_000..=30 * DAY_MS;

/// As [`SENT_CODE_MEMORY_MS`], for a code that was sent in advance: its user may return weeks too late.
pub const ADVANCE_CODE_MEMORY_MS: u64 = 30 * DAY_MS;

/// Digits of a sent code. It is typed from a screen, and few guesses are allowed at a million codes.
pub const SENT_CODE_DIGITS: usize = 6;

/// How long a phone is asked about a login, in ms: longer than a NAS retransmits, and no longer than a user looks for
/// the phone. After that, a question on a lock screen means nothing any more.
pub const QUESTION_MS: u64 = 120_000;

/// The strain at which a user's phones become quiet. A question adds 1: someone who looks for the phone tries a few
/// times, someone who wants to wear its owner down keeps trying.
pub const STRAIN_MAX: u32 = 6;

/// What a denial adds to the strain of its question: one may be a slip of the finger, two are not.
pub const STRAIN_OF_DENIAL: u32 = 2;

/// How long strain lasts, in ms: long enough to change the password, short enough to wait for.
pub const QUIET_MS: u64 = 900_000;

/// How long approvers may be given, in ms. After an hour, no one sits in front of the login any more.
pub const APPROVAL_MS: std::ops::RangeInclusive<u64> = 10_000..=3_600_000;

/// How long they have by default, in ms: enough for an email to arrive and be read.
pub const APPROVAL_MS_DEFAULT: u64 = 600_000;

/// How long after its time limit an approved login can still be completed, in ms: an approval in the last second
/// counts.
pub const APPROVAL_GRACE_MS: u64 = 60_000;

/// The maximum age that a client can set for a sign-in: from one second, which means a sign-in for every request.
pub const MAX_AGE_MS: std::ops::RangeInclusive<u64> = 1_000..=30 * DAY_MS;

/// How much older than its client's maximum age a sign-in may be for its first answer. The user may have a notice to
/// read or a device to confirm, so a maximum age of a second would otherwise admit no one.
pub const FIRST_ANSWER_MS: u64 = 120_000;

/// Approvals that one login can need: four eyes.
pub const APPROVALS_NEEDED: usize = 2;

/// Users who are asked about one login, so that a wrongly chosen group does not get thousands of emails.
pub const APPROVERS: usize = 25;

/// Logins that wait for approval or have just had it, up to 3 kB each.
pub const WAITING_LOGINS: usize = 20_000;

/// Characters of the user's location, as the client reports it, that a phone shows: enough for an IPv6 address, or for
/// a hardware address and a network name.
pub const STATION_CHARS: usize = 64;

/// The largest daily limit of messages to one user that a policy may set: no one logs in so often.
pub const SENDS_PER_USER_MAX: u32 = 1_000;

/// The largest daily limit of messages to one region that a policy may set: more than any operator would pay for
/// without noticing.
pub const SENDS_PER_PREFIX_MAX: u32 = 10_000_000;

/// Sent codes and questions that are valid at once, about 250 bytes each. They live for at most fifteen minutes, and
/// each needs a right password or whatever other factor comes before it.
pub const SENT_CODES: usize = 200_000;

/// Requests for codes remembered at once, about 100 bytes each.
pub const DISPATCHES: usize = 500_000;

/// Message counts remembered at once: one per user who was sent something today, and one per region.
pub const SEND_COUNTS: usize = 2_000_000;

/// Password resets under way. Strangers can begin them, at about 200 bytes each.
pub const RESETS: usize = 100_000;
/// No reset begins while there are so many daily counters, so that strangers leave room for those of logins.
pub const RESET_COUNTS: usize = SEND_COUNTS / 2;
/// How long a code of a reset can be valid, in seconds: as long as that of a login.
pub const RESET_CODE_S: std::ops::RangeInclusive<u32> = 30..=900;
/// Tries at each code of a reset: enough for two slips.
pub const RESET_CODE_TRIES: u8 = 3;
/// Time to think of a password, in seconds.
pub const RESET_PASSWORD_S: u32 = 900;
/// Passwords that may be refused. Active Directory does not say which rule was broken, so users need several tries.
pub const RESET_PASSWORD_TRIES: u8 = 10;
/// How long a reset is kept after its end: for late answers of directories, and browsers that lost their connection.
pub const RESET_MEMORY_MS: u64 = 600_000;
/// PINs per user and day. Even at the upper bound, guessing one takes nine years on average.
pub const RESETS_PER_USER: std::ops::RangeInclusive<u32> = 1..=100;
/// Resets per IP address and day. A whole company may be behind one address, but it must not fill [`RESETS`].
pub const RESETS_PER_ADDRESS: std::ops::RangeInclusive<u32> = 1..=10_000;
/// Attempts beyond the limit of an address that still get a record. After that, a stranger would only fill the audit.
pub const RESET_REFUSALS_RECORDED: u32 = 100;
/// Failed CAPTCHAs of resets that get a record in a day, from all addresses. Failing costs a robot nothing.
pub const FAILED_CAPTCHAS_RECORDED: u32 = 10_000;

/// How long a request for a code is remembered, in ms: as long as the resulting challenge can be answered.
pub const DISPATCH_MEMORY_MS: u64 = CONVERSATION_MEMORY_MS;

/// A day, in ms. Messages are counted per day of replicated time, from midnight UTC.
pub const DAY_MS: u64 = 86_400_000;

/// Bytes of a masked address.
pub const HINT_BYTES: usize = 48;

/// Bytes of a challenge's sealed content: a State attribute holds 253 (RFC 2865, section 5.24), of which sealing takes
/// 44.
pub const CONVERSATION_BYTES: usize = 209;

/// Bytes of input that is kept until a later packet, when it can be judged: what [`CONVERSATION_BYTES`] leaves room
/// for. Two codes of a YubiKey, each behind the longest PIN.
pub const KEPT_BYTES: usize = 112;

/// Bytes of a challenge's text: one Reply-Message (RFC 2865, section 5.18).
pub const PROMPT_BYTES: usize = 253;

/// Bytes of a portal's address that leave room in a challenge for its sentence and the rest of a link.
pub const PROMPT_URL_BYTES: usize = 130;

/// Bytes of a gateway's sealed settings: templates, headers, certificates of a private CA.
pub const GATEWAY_BYTES: usize = 65_536;

/// Gateways: each message may try all of them, one after the other.
pub const GATEWAYS: usize = 64;

/// How many messages a gateway may be allowed to take at a time. Beyond the upper bound, a provider has no limit that a
/// cluster could reach, and every message would still cost two entries in the log.
pub const AT_ONCE: std::ops::RangeInclusive<u16> = 1..=1_000;

/// The longest turn at such a gateway, in ms: the longest attempt that can be configured (two minutes), and a margin
/// for clocks that differ.
pub const TURN_MS_MAX: u64 = 180_000;

/// How long a device is trusted unless the policy says otherwise, in ms: 30 days.
pub const TRUST_MS_DEFAULT: u64 = 30 * DAY_MS;

/// How long a policy may have a device trusted, in ms: an hour to a year. Less is useless, and more is practically for
/// ever.
pub const TRUST_MS: std::ops::RangeInclusive<u64> = 3_600_000..=366 * DAY_MS;

/// Devices that one user trusts at once: a browser or two on each machine that the user works at. A new one replaces
/// the oldest.
pub const DEVICES_PER_USER: usize = 16;

/// Devices that are trusted at once, about 350 bytes each with their indexes. Each needs a login with a code.
pub const DEVICES: usize = 1_000_000;

/// Bytes of a device's name: which browser it is, and on which system.
pub const DEVICE_NAME_BYTES: usize = 128;

/// How long after a login its device may be trusted, in ms: as long as someone looks at the question.
pub const TRUST_OFFER_MS: u64 = 300_000;

/// Offers to trust a device at once, about 100 bytes each. Beyond that no more offers are made, and logins work as
/// before.
pub const TRUST_OFFERS: usize = 500_000;

/// How long after an accepted login its session may begin, in ms: the node that judged it asks at once.
pub const SESSION_OFFER_MS: u64 = 60_000;

/// How long a sign-in link works, in ms: long enough to carry it from a terminal to a browser.
pub const SIGN_IN_LINK_MS: u64 = 900_000;

/// Sessions at once, about 250 bytes each: five for each of 100,000 users. There can be as many SSO sessions.
pub const SESSIONS: usize = 500_000;

/// Offers of a session at once. All but links are taken within moments.
pub const SESSION_OFFERS: usize = 20_000;

/// Sessions, and offers of one, that only the console can take: users must not be able to keep administrators out.
pub const RESERVED_FOR_CONSOLE: usize = 10_000;

/// How long a session at a portal lasts at most, in ms: users come for one job, often from a shared computer.
pub const PORTAL_SESSION_MS: u64 = HOUR_MS;

/// The same at another identity provider, for which a session only carries one answer.
pub const EXTERNAL_MFA_SESSION_MS: u64 = 600_000;

/// Sessions of one user at the console, and as many elsewhere; one more ends the oldest. No one uses more in a day.
pub const SESSIONS_PER_USER: usize = 32;

/// Sent forms that a session remembers. A form that has stayed open while so many newer ones were sent has expired.
pub const FORMS_PER_SESSION: usize = 64;

/// The limits that can be set for sessions, in ms. No one should be signed in for more than a week.
pub const SESSION_MS: std::ops::RangeInclusive<u64> = 1_000..=7 * DAY_MS;

/// The idle timeout of single sign-on at a new portal: a working day, because work in an application is not activity.
pub const DEFAULT_SSO_IDLE_MS: u64 = 8 * HOUR_MS;

/// Portals, and their profiles of each kind. Every request is compared with all portals, and each syslog profile
/// follows the whole audit.
pub const PORTALS: usize = 64;

/// Areas that a geographic profile allows, or denies: all countries, and as many networks.
pub const AREAS: usize = 512;

/// The CAs of a syslog profile: a few certificates as PEM.
pub const SYSLOG_CA_BYTES: usize = 16 * 1024;

/// The sealed URL of a webhook. Web servers commonly reject longer ones.
pub const WEBHOOK_URL_BYTES: usize = 4_096;

/// Public addresses of the console: one for each node, and those of balancers.
pub const CONSOLE_URLS: usize = 16;

/// The length of a host name (RFC 1035, section 2.3.4).
pub const HOST_BYTES: usize = 253;

/// Return addresses of a client: one for each site that shares its sign-in.
pub const RETURN_URLS: usize = 32;

/// The length of a return address. It travels inside other addresses, which servers cut off at 8 KiB.
pub const RETURN_URL_BYTES: usize = 512;

/// The minimum password length that a policy may set, in characters: less than four is no password, and no one types
/// more than 64.
pub const PASSWORD_CHARS_MIN: std::ops::RangeInclusive<u8> = 4..=64;

/// The length from which a policy may treat a password as a passphrase. A shorter text is often a single word.
pub const PASSPHRASE_CHARS_MIN: std::ops::RangeInclusive<u8> = 15..=64;

/// Previous passwords per user that a policy may have remembered. Each costs an Argon2id, 30 to 40 ms, whenever a
/// password is set, and 100 bytes for as long as the user exists.
pub const PASSWORD_HISTORY_MAX: u8 = 24;

/// The maximum password age that a policy may set, in days: ten years are practically for ever.
pub const PASSWORD_AGE_DAYS: std::ops::RangeInclusive<u16> = 1..=3_650;

/// New passwords that may be tried in one login: each is compared with all that are remembered.
pub const NEW_PASSWORDS_PER_LOGIN: u8 = 5;

/// How many characters at the end of a field may be its code: from the shortest possible code to a YubiKey's behind the
/// longest PIN.
pub const CUT_LENGTH: std::ops::RangeInclusive<u8> = 6..=56;

/// Digits of a PIN. Someone who holds the token could guess fewer; more would be written on it.
pub const PIN_DIGITS: std::ops::RangeInclusive<u8> = 4..=12;

/// How often the code of a first token is asked for in one login: more tries do not correct a wrong clock.
pub const FIRST_CODES_PER_LOGIN: u8 = 5;

/// Rules: each is checked for every login that no earlier rule matched, by the judging node and by every node that
/// applies the verdict.
pub const RULES: usize = 256;

/// Default distance between the positions of two rules: leaves room for others between them.
pub const RULE_STEP: u32 = 10;

/// Groups that a rule or a client may name. With [`RULES`] and [`directory_groups`] that is ten million comparisons
/// per verdict in the very worst case: some tens of milliseconds.
pub const GROUPS_PER_RULE: usize = 16;

/// Networks that a rule may name, or that a client may trust or block.
pub const NETWORKS_PER_RULE: usize = 256;

/// Attributes that a rule may test: one of each.
pub const ATTRIBUTES_PER_RULE: usize = 8;

/// Reply rules that apply to more than one user: each is compared with every accepted login.
pub const REPLY_RULES: usize = 1_000;

/// Reply rules for single users, about 300 bytes each: a fixed address for every user of a large site. They are found
/// by the user, so a login does not notice how many there are.
pub const REPLY_RULES_OF_USERS: usize = 200_000;

/// Clients, and applications, that a reply rule may name: for more, there are applications and groups.
pub const NAMED_PER_REPLY_RULE: usize = 64;

/// Attributes of one reply rule: a downloadable access list has one for each of its lines.
pub const ATTRIBUTES_PER_REPLY_RULE: usize = 128;

/// Bytes of a value in a reply rule, as typed: 253 octets in hexadecimal, after `0x`.
pub const REPLY_VALUE_BYTES: usize = 508;

/// Attributes that rules may add to one reply. Receivers such as FreeRADIUS drop packets with more than 200, and texts
/// and Proxy-States count, too.
pub const ATTRIBUTES_PER_REPLY: usize = 180;

/// Octets of all attributes in a reply: what a packet holds (RFC 2865, section 3: 4,096) besides its header and its
/// signature.
pub const REPLY_BYTES: usize = 4_058;

/// Pending changes at once: each is checked against every other change, and no one keeps more than a handful in mind.
pub const PENDING: usize = 16;

/// Bytes of the previous values that a pending configuration keeps. They are one row in every snapshot.
pub const UNDO_BYTES: usize = 16 * COMMAND_BYTES;

/// How long a change may wait for its confirmation, in ms: from a second, which is for programs, to a day. To observe
/// logins for longer, confirm the change and undo it later.
pub const CONFIRM_WITHIN_MS: std::ops::RangeInclusive<u64> = 1_000..=DAY_MS;

/// Texts of messages that operators can set: 64 languages in each of three channels. With [`TEXT_BYTES`] this is less
/// than a MB in total.
pub const TEXTS: usize = 192;

/// Bytes of one text. An email with a code has a few hundred, and ten text messages hold 1,340 characters.
pub const TEXT_BYTES: usize = 4_096;

/// Bytes of an email's subject. Once encoded, it has to fit into a line (RFC 5322 section 2.1.1: 998).
pub const SUBJECT_BYTES: usize = 512;

/// The name in the head of every page has to fit beside the menu of a phone.
pub const BRAND_BYTES: usize = 64;

/// A logo travels in one command, and is in every snapshot.
pub const LOGO_BYTES: usize = COMMAND_BYTES / 2;

/// The languages that pages are translated into.
pub const PAGE_LANGUAGES: [&str; 6] = ["en", "de", "fr", "it", "es", "tr"];

/// Bytes of a language tag: RFC 5646 section 4.4.1 recommends room for 35.
pub const LANGUAGE_BYTES: usize = 35;

/// Rows in a leaf of a large table before it is split in sixteen: a search reads half of them, and a change copies all.
/// With fewer, most leaves would hold a single row.
pub(crate) const TABLE_LEAF_ROWS: usize = 24;

/// Users in one run of the list by name before it is halved. A new name copies up to 4 KiB, and a million users need
/// only a few thousand runs.
pub(crate) const NAME_RUN_USERS: usize = 500;

/// Scheduled reminders of one invitation. A user who ignores five needs a call, not a sixth.
pub const REMINDERS: std::ops::RangeInclusive<u8> = 0..=5;

/// Days between reminders. An invitation lasts a week, and an expired one is never renewed automatically.
pub const REMINDER_DAYS: std::ops::RangeInclusive<u8> = 1..=6;

/// How long a changed address in a directory may be kept waiting, in ms. Its owner needs time to read the notice, and
/// more than a month would only lock users out.
pub const ADDRESS_WAIT_MS: std::ops::RangeInclusive<u64> = 1_000..=30 * DAY_MS;

/// Country codes have one to three digits (E.164).
pub const COUNTRY_CODES: std::ops::RangeInclusive<u16> = 1..=999;

/// How many plans the search for the weakest ways in makes at most. This is a few seconds of one processor; users who
/// are left over are counted in its report.
pub const WEAKEST_PLANS: u64 = 1_000_000;

/// The values of a user's attributes, from the directory and again locally. Every node keeps them in memory.
pub const USER_ATTRIBUTES: usize = 32;
pub const USER_ATTRIBUTE_NAME_BYTES: usize = 40;

/// The attribute rules of a client. With the longest texts, they still fit into one command.
pub const ATTRIBUTE_RULES: usize = 100;

/// The other clients that may introspect the tokens of one client: the APIs behind one app.
pub const INTROSPECTING_CLIENTS: usize = 32;

/// The certificates or the key set of one peer: about a dozen keys.
pub const PEER_KEYS_BYTES: usize = 16 * 1024;

/// The secrets of a client that are valid at the same time, during rotations.
pub const OAUTH_SECRETS: usize = 4;

/// More programs than one site connects to the API.
pub const OAUTH_CLIENTS: usize = 1_000;

/// More endpoints than the API has.
pub const OAUTH_ENDPOINTS: usize = 500;

/// The lifetime of access tokens and ID tokens. An ID token cannot be revoked, so the default is short.
pub const ACCESS_TOKEN_MS: std::ops::RangeInclusive<u64> = 10_000..=DAY_MS;
pub const DEFAULT_ACCESS_TOKEN_MS: u64 = 600_000;

/// The lifetime of a grant that outlasts its session.
pub const OFFLINE_GRANT_MS: std::ops::RangeInclusive<u64> = 0..=366 * DAY_MS;

/// Grants have their own table, so that they cannot take the room of sessions.
pub const GRANTS: usize = 1_000_000;
pub const GRANTS_PER_USER: usize = 64;

/// For this long, an authorization code that is presented again is rejected without revoking its tokens. OpenID's tests
/// expect a revocation after 30 seconds.
pub const CODE_RETRY_MS: u64 = 25_000;

/// For this long, a refresh token that is presented again gets the same successor. It covers a client's timeout and an
/// election.
pub const REFRESH_RETRY_MS: u64 = 60_000;

/// How many refreshes a delayed request can fall behind within that time without being taken for theft.
pub const REPLACED_TOKENS: usize = 8;

/// Devices that wait for a user. A random code hits one of them with a chance of at most 1 in 250,000.
pub const DEVICE_REQUESTS: usize = 100_000;
pub const DEVICE_REQUEST_MS: u64 = 600_000;

/// How long a back-channel logout stays queued. Nodes report a failure long before that.
pub const BACKCHANNEL_LOGOUT_MS: u64 = DAY_MS;

/// How long a browser has to visit the SAML clients of a session that has ended.
pub const SAML_LOGOUT_MS: u64 = 600_000;

/// The detail in an audit record of the identity provider: enough for a URL and a sentence.
pub const FEDERATION_DETAIL_BYTES: usize = 768;

/// The highest score of a login. Scores are points, not probabilities.
pub const RISK_SCORE_MAX: u8 = 100;

/// Signals in one rating: more than there are kinds of them.
pub const RISK_SIGNALS: usize = 32;

/// Addresses in a user's history. Together with [`RISK_BROWSERS`], they fill 1 kB.
pub const RISK_ADDRESSES: usize = 15;

/// Browsers in a user's history.
pub const RISK_BROWSERS: usize = 7;

/// How long an unused address or browser stays familiar: longer than a semester break.
pub const RISK_HISTORY_MS: u64 = 180 * DAY_MS;

/// How long a reported login, a denied push, a reset or a new factor counts as recent: a long weekend.
pub const RISK_INCIDENT_MS: u64 = 3 * DAY_MS;

/// The window in which failures are counted, for a user and for an address.
pub const RISK_FAILURES_MS: u64 = 3_600_000;

/// How long a user's logins are not rated High after the helpdesk has cleared a false alarm.
pub const RISK_CLEARED_MS: u64 = DAY_MS;

/// Names that must fail from one address before it counts as spraying: more than one user mistypes.
pub const SPRAYED_NAMES_MIN: usize = 10;

/// Failed names that are remembered for one address, at four bytes each.
pub const SPRAYED_NAMES_MAX: usize = 200;

/// Addresses whose failed names are remembered: 16 MB at most. The oldest one makes room for a new one.
pub const SPRAYING_ADDRESSES: usize = 20_000;

/// Countries of one trip. They are part of the user's history.
pub const TRIP_COUNTRIES: usize = 5;

/// How far in the future a trip may end. It has to end before the history expires.
pub const TRIP_MS: u64 = 120 * DAY_MS;

/// Two databases and several lists of each kind, for IPv4 and IPv6. Every login is looked up in all of them.
pub const ADDRESS_SOURCES: usize = 32;

/// Entries in the settings of an address list. They are searched one by one; longer lists belong in a file.
pub const ADDRESS_ENTRIES: usize = 200;

/// Up to a year between two refreshes of an address source; 0 turns the schedule off.
pub const ADDRESS_REFRESH_HOURS: std::ops::RangeInclusive<u32> = 0..=366 * 24;

/// The revocation lists that a TLS profile stores as PEM: about 2,000 entries. They share one command with its
/// certificates. Larger ones are stored in blocks.
pub const CRL_PEM_BYTES: usize = 160 * 1024;

/// The revocation lists that a TLS profile stores in blocks: more than it can have CAs.
pub const CRLS: usize = 32;

/// Serial numbers in one block, which then fills half a command.
pub const BLOCK_SERIALS: usize = 16_384;

/// The blocks of one list: a million entries, which is more than the largest file can have.
pub const CRL_BLOCKS: usize = 64;

/// Serial numbers in all blocks. They take 64 MiB in memory and in every snapshot.
pub const STORED_SERIALS: usize = 8 << 20;

/// How long a new block is kept without a list that refers to it: much longer than a request can take.
pub const UNUSED_BLOCK_MS: u64 = 10 * 60_000;

/// Bytes of the extension with a list's distribution point: an LDAP URL and several others.
pub const CRL_SCOPE_BYTES: usize = 2_048;

/// Bytes of the URL of a revocation list. It contains the name of a CA, percent-encoded.
pub const CRL_URL_BYTES: usize = 512;

/// Bytes of the encoded message about a failed download.
pub const CRL_PROBLEM_BYTES: usize = 2_048;

/// Seconds between two downloads of a revocation list. Many lists are valid for only a day.
pub const CRL_REFRESH_S: std::ops::RangeInclusive<u32> = 1..=86_400;

/// Often enough for a CA that publishes its next list an hour before the previous one expires.
pub const DEFAULT_CRL_REFRESH_S: u32 = 900;

/// The servers of an upstream. A device gives up long before more of them have been tried.
pub const SERVERS_PER_UPSTREAM: usize = 8;

/// The realms of an upstream, which are compared with every request that could be proxied.
pub const REALMS_PER_UPSTREAM: usize = 100;

/// The reply attributes that an upstream may set. A VLAN takes three.
pub const ATTRIBUTES_PER_UPSTREAM: usize = 32;

/// How long to wait for one server of an upstream, in ms. The maximum leaves it time to wait for a push.
pub const UPSTREAM_TIMEOUT_MS: std::ops::RangeInclusive<u32> = 100..=120_000;

/// Accounting reports in one command. The largest report has about 1.5 KB, so a batch fits into [`COMMAND_BYTES`].
pub const ACCOUNTING_REPORTS: usize = 128;

/// RADIUS sessions that are kept, typically 700 bytes each with their indexes.
pub const RADIUS_SESSIONS: usize = 200_000;

/// RADIUS sessions of one client. Accounting-On reads all of them in one command.
pub const RADIUS_SESSIONS_PER_CLIENT: usize = 50_000;

/// How long an active session is kept without a report, in ms. Some devices send an update only once a day.
pub const SILENT_SESSION_MS: u64 = 3 * DAY_MS;

/// For how long after the end of a session a report counts as a retransmission, in ms.
pub const LATE_REPORT_MS: u64 = 60_000;

/// How long a session is kept after its end, in ms, to recognise reports that were queued on the device.
pub const ENDED_SESSION_MS: u64 = 600_000;

/// How long a session is kept after a disconnect, in ms, so that an administrator can see the result.
pub const DISCONNECTED_SESSION_MS: u64 = DAY_MS;

/// The pauses between unanswered Disconnect-Requests, in ms. Together they outlast a short network outage.
pub const DISCONNECT_PAUSES_MS: [u64; 5] = [2_000, 10_000, 60_000, 300_000, 900_000];

/// Network sessions of one user: several devices, each at a few clients.
pub const NETWORK_SESSIONS_PER_USER: usize = 16;

/// Network sessions in all: three devices for everyone at a large university. A session with PEAP takes about 500 bytes.
pub const NETWORK_SESSIONS: usize = 300_000;

/// Bytes of a sealed TLS session. With EAP-TLS, it contains the device's certificate chain.
pub const TLS_SESSION_BYTES: usize = 6_144;

/// Bytes of an upstream's State that fit into our own.
pub const UPSTREAM_STATE_BYTES: usize = 100;

/// Password delays that the MAC addresses of one user share at a client. More would allow more guesses, and with fewer,
/// a device with an outdated password would often delay the user's other devices.
pub const STATION_DELAYS: u8 = 16;

/// MAC addresses that have a password delay of their own, because their user has logged in from them. As many as there
/// are network sessions.
pub const KNOWN_STATIONS: usize = NETWORK_SESSIONS;

/// How long after its last login a MAC address is known, in ms: longer than most holidays.
pub const KNOWN_STATION_MS: u64 = 30 * DAY_MS;

/// Rows that tell which user is behind an outer EAP name. A login writes up to two.
pub const OUTER_NAMES: usize = 2 * RADIUS_SESSIONS;

/// How long such a row is kept, in ms. A device that roams with cached keys starts new sessions without a login.
pub const OUTER_NAME_MS: u64 = DAY_MS;

/// Wrong codes that are remembered at once. If one is displaced, it counts once more.
pub const WRONG_CODES: usize = 100_000;

/// How long a wrong code is remembered after it was last sent, in ms. A device that was off for a weekend sends it again.
pub const WRONG_CODE_MS: u64 = 7 * DAY_MS;

/// Machines in all: one for everyone in a very large organisation. Each takes about 200 bytes.
pub const MACHINES: usize = 500_000;

/// Bytes of a machine's name. Together with its ID, it has to fit into a NAS-Identifier.
pub const MACHINE_NAME_BYTES: usize = 200;

/// How often a check-in without news is written to the log, in ms.
pub const MACHINE_CONTACT_MS: u64 = HOUR_MS;

/// How many machines have limits of their own for one user's wrong codes, messages and push requests: a laptop, a
/// desktop and a server. All machines together are limited too, so that stealing more of them gains nothing.
pub const MACHINE_BUDGETS: u32 = 3;

/// Logons and changes that one machine can report in a day, so that it cannot push other records out of the audit.
pub const MACHINE_REPORTS_PER_DAY: u32 = 1_000;

/// Days of offline logon. A disabled user can log on for this long to a machine that stays offline.
pub const OFFLINE_DAYS: std::ops::RangeInclusive<u32> = 1..=365;

/// Offline logons between two online ones. Unlocks count too, so a long trip needs many.
pub const OFFLINE_LOGONS: std::ops::RangeInclusive<u32> = 1..=10_000;

/// Hours between scheduled backups. Backups that are more than a year apart are hardly useful.
pub const BACKUP_HOURS: u32 = 8_760;

/// Scheduled backups that a node keeps. More would make their directory hard to survey.
pub const BACKUPS_KEPT: u32 = 1_000;

/// HTTPS names, push services or preferred sites. Let's Encrypt puts this many names into a certificate.
pub const NAMES_PER_SETTING: usize = 100;

/// Users who are named as examples of one cause in a readiness report: enough to recognise who is affected.
pub(crate) const READINESS_USERS_NAMED: usize = 3;

/// For how long after a directory's new user has appeared a new email address still gets the automatic invitation, in
/// ms. Mailboxes are often created a few days after their accounts.
pub(crate) const NEW_USER_ADDRESS_MS: u64 = 7 * 24 * HOUR_MS;
