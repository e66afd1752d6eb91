//! All limits of this crate, each with its reason.

use std::time::Duration;

/// Latest time for a reply to a login, counted from the arrival of its packet: the core refuses older verdicts
/// (`quorate_core::limits::JUDGEMENT_MS`), and a NAS has given up by then.
pub const LOGIN_DEADLINE: Duration = Duration::from_secs(10);

/// Size of a binary header of the PROXY protocol. The addresses take 36 bytes; balancers add some hundred of their own.
pub const PROXY_HEADER_BYTES: usize = 4_096;

/// Objects that are named when they keep another one from being deleted: what fits into a sentence.
pub const REFERRERS_NAMED: usize = 5;

/// Sites whose refusal at a portal a node audits within [`REFUSALS_MS`]: under 40,000 records a day in a flood.
pub const REFUSALS: usize = 256;

/// For so long, further refusals of the same site are not audited: one visit is many requests.
pub const REFUSALS_MS: u64 = 600_000;

/// Bytes of a downloaded revocation list: about 300,000 entries with long serial numbers and reasons.
pub const CRL_FILE_BYTES: usize = 16 << 20;
/// How long the downloads of one request may take together. The command line waits 45 seconds for its response.
pub const CRL_FIRST_DOWNLOADS: Duration = Duration::from_secs(25);
/// How long a scheduled download may take: the largest list at about 1 Mbit/s.
pub const CRL_DOWNLOAD_DEADLINE: Duration = Duration::from_secs(150);
/// How long each address of a list's server is tried. Several fit into [`CRL_FIRST_DOWNLOADS`].
pub const CRL_CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause after a failed download, and while a list is about to expire. An expired list stops logins.
pub const CRL_RETRY: Duration = Duration::from_secs(60);
/// How often the leader looks for downloads that are due: the shortest interval of a profile.
pub const CRL_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How far the clock of a CA may be ahead. Kerberos allows half of this.
pub const CRL_CLOCK_SKEW_S: u64 = 600;
/// Downloads at once. Each holds a file in memory.
pub const CRL_DOWNLOADS: usize = 8;
/// Bytes of the text about a failed download. With its arguments, it fits into `CRL_PROBLEM_BYTES` of the core.
pub const CRL_PROBLEM_TEXT_BYTES: usize = 400;

/// Levels of regions below a country. ISO 3166-2 has no more.
pub const REGION_LEVELS: usize = 3;

/// Bytes of the file of an address source, packed or unpacked. Nodes keep it in memory. Free city databases have up to
/// about 130 MB.
pub const ADDRESS_FILE_BYTES: usize = 256 << 20;
/// Networks in an address list or an ASN table: four times as many as a table of the whole internet has.
pub const ADDRESS_FILE_ENTRIES: usize = 2_000_000;
/// Bytes of one of its lines. A longer line is something else, such as a web page.
pub const ADDRESS_LINE_BYTES: usize = 4_096;

/// Bytes outside ASCII in a text file of addresses. They occur only in names and comments.
pub const ADDRESS_NON_ASCII_BYTES: usize = 16 << 20;
/// Lines of titles and headings above the first entry. A page with more text is not a list.
pub const ADDRESS_HEADINGS: usize = 10;
/// Bytes of a copy that go to another node at a time: as many as of a snapshot, so that no heartbeat is late.
pub const ADDRESS_PIECE_BYTES: usize = 256 << 10;
/// How long a download or a copy may take: a city database at about 1 Mbit/s.
pub const ADDRESS_FETCH_DEADLINE: Duration = Duration::from_secs(20 * 60);
/// How long a server may send nothing before the next node tries.
pub const ADDRESS_SERVER_SILENCE: Duration = Duration::from_secs(30);
/// Redirects of a download. The latest release of a GitHub project needs two.
pub const ADDRESS_REDIRECTS: usize = 5;
/// The first and the longest pause after a failed refresh. Publishers limit the downloads per day.
pub const ADDRESS_RETRY: std::ops::RangeInclusive<Duration> = Duration::from_secs(60)..=Duration::from_secs(4 * 3_600);
/// The shortest pause after a download whose content was rejected. Spamhaus allows one download an hour, and MaxMind's
/// free accounts 30 a day.
pub const ADDRESS_RETRY_REJECTED: Duration = Duration::from_secs(3_600);
/// How long into a month `{YYYY-MM}` in a URL still means the previous one, so that the new file has been published.
pub const ADDRESS_MONTH_DELAY_MS: u64 = 2 * 86_400_000;
/// How often nodes compare their copies. An operator who has added a source waits for this.
pub const ADDRESS_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How often the coordinator of a refresh asks whether a node has finished.
pub const ADDRESS_PROGRESS_INTERVAL: Duration = Duration::from_millis(100);
/// How long a node may take to answer about its address data: one piece on a slow link, and [`ADDRESS_CATCH_UP`].
pub const ADDRESS_ANSWER_DEADLINE: Duration = Duration::from_secs(5);
/// How long it waits for the settings that the asking node has: several heartbeats.
pub const ADDRESS_CATCH_UP: Duration = Duration::from_secs(1);
/// How long a request waits for a refresh. This is enough for a list; for a database, the caller polls.
pub const ADDRESS_REFRESH_WAIT: Duration = Duration::from_secs(3);

/// The first networks of an MMDB file, whose records show whether it has regions, coordinates or AS numbers.
pub const MMDB_SAMPLE: usize = 10_000;
/// Networks of an MMDB file: more than a tree in [`ADDRESS_FILE_BYTES`] has, unless damage has made it circular.
pub const MMDB_NETWORKS: usize = 50_000_000;
/// One in so many records of a new MMDB file is checked. Reading all would take many seconds.
pub const MMDB_CHECK_INTERVAL: usize = 64;
/// Coordinates with this accuracy radius stand for a whole country or region, and would look like travel.
pub const VAGUE_RADIUS_KM: u16 = 500;

/// Ranges of the built-in countries that one search reads at most: under a microsecond, for an index of 360 kB.
pub const RANGES_PER_MARK: usize = 64;

/// How long an administrative request may take. As for a login: after that the outcome is *unknown*, and the caller may
/// retry.
pub const ADMINISTRATION_DEADLINE: Duration = Duration::from_secs(10);

/// How long a page waits for a quorum to confirm its session: longer than an election, shorter than users' patience.
pub const SESSION_DEADLINE: Duration = Duration::from_secs(5);

/// How long an answer of the login page can be redeemed, in seconds: one redirect, over a bad link and an election.
pub const LOGIN_ANSWER_S: u64 = 120;

/// The length of its verifier (RFC 7636, section 4.1). An application that finds none must not get by with "".
pub const VERIFIER_CHARS: std::ops::RangeInclusive<usize> = 43..=128;

/// How long a form can be sent, in ms: it may stay open over lunch.
pub const FORM_MS: u64 = 4 * 3_600_000;

/// How long a change in a directory may take: its controllers are tried in turn, and one that received the change is
/// waited for.
pub const DIRECTORY_CHANGE_DEADLINE: Duration = Duration::from_secs(10);

/// The part of a login's time that is reserved for committing the verdict after waiting for a phone, even if the leader
/// changes.
pub const PHONE_RESERVE: Duration = Duration::from_millis(1_500);

/// How long a NAS waits for a phone if no one has said so, and it is not as impatient as the defaults: five seconds and
/// ten tries, as the guide recommends.
pub const USUAL_PATIENCE: Duration = Duration::from_secs(50);

/// Phones that may wait for a question on one node at a time. Each uses a connection, and administrators and API
/// callers need some too; phones behind one proxy use at most half of what one address may have.
pub const PHONES_LISTENING: usize = 64;

/// Logins over the API that may wait on one node for the answer to one question: a request, its repetition, and another
/// attempt by an impatient user. More would use up connections that others need.
pub const LOGINS_PER_QUESTION: usize = 3;

/// The same for RADIUS, which has no connections: some NASes sign every try anew and only hear the reply to the last
/// one.
pub const REQUESTS_PER_QUESTION: usize = 16;

/// How far a phone's clock may be off when it waits for questions. Phones get the time from their network.
pub const PHONE_CLOCK: Duration = Duration::from_secs(60);

/// Bytes of the endpoint of a subscription to Web Push. Those of Windows, the longest, have about 500.
pub const PUSH_ENDPOINT_BYTES: usize = 2_048;

/// Changes of one phone's subscription. Each is a log entry, and a phone needs one in months.
pub const SUBSCRIBING: crate::Rate = crate::Rate {
    burst: 5,
    per_second: 1,
};

/// Logins of one user at a node that need only the single sign-on cookie. Each writes audit records and can displace a
/// session. The burst allows for a browser that reopens all its tabs.
pub const SSO_LOGINS: crate::Rate = crate::Rate {
    burst: 100,
    per_second: 1,
};

/// Users who have such a limit of their own at a time.
pub const SSO_LOGIN_USERS: usize = 100_000;

/// Delay for callers that are not known phones, once they have used up a budget like the one for rejects.
pub const STRANGER_DELAY: Duration = Duration::from_secs(1);

/// How long a phone can be enrolled by default: the user either scans the code from a screen or has to find an email.
pub const PHONE_ENROLMENT_LIFETIME: Duration = Duration::from_secs(24 * 3600);

/// Length in bytes of the secret that a phone enrols with.
pub const PHONE_SECRET_BYTES: usize = 32;

/// How long a passkey ceremony may take: time enough to fetch a phone or a key.
pub const CEREMONY_MS: u64 = 300_000;

/// The length of a passkey's credential ID (WebAuthn, section 7.1).
pub const CREDENTIAL_ID_BYTES: std::ops::RangeInclusive<usize> = 1..=1_023;

/// RSA keys of passkeys have 2,048 to 8,192 bits: shorter ones are weak, longer ones slow.
pub const RSA_MODULUS_BYTES: std::ops::RangeInclusive<usize> = 256..=1_024;

/// The largest map in a passkey's answer, its key, has five members. Each is compared with all before it.
pub const PASSKEY_MAP_MEMBERS: u64 = 16;

/// The least contrast of the accent colour with white: it leaves the 4.5 of WCAG 2.2 AA on tinted backgrounds.
pub const ACCENT_CONTRAST: f64 = 5.4;

/// How often a login is evaluated if the state changes in the meantime. Each time requires an administrative change to
/// the very objects that the login depends on; four in ten seconds are no coincidence. Without a reply, the NAS asks
/// again.
pub const EVALUATIONS_PER_LOGIN: u32 = 4;

/// First pause before a command is proposed again if there is no leader. A failover takes a few hundred milliseconds.
pub const RETRY_PAUSE_MIN: Duration = Duration::from_millis(10);

/// Longest such pause: the most that a login loses after a new leader is elected.
pub const RETRY_PAUSE_MAX: Duration = Duration::from_millis(100);

/// Timeout for the first attempt to propose a command. A leader that fails before it answers never will, and the same
/// command is then proposed to the next leader. The timeout is shorter than the second after which an eager NAS repeats
/// its request, and longer than a commit on a slow disk. It doubles with every attempt, so that retries do not overload
/// a slow cluster.
pub const PROPOSE_FIRST_TRY: Duration = Duration::from_millis(700);
/// Longest such timeout: the time limit for a whole login.
pub const PROPOSE_LONGEST_TRY: Duration = LOGIN_DEADLINE;

/// How long an idle hash thread keeps its 19 MiB: throughout a busy hour, but not overnight.
pub const HASH_MEMORY_KEPT: Duration = Duration::from_secs(5);

/// Passwords of one user from one source that may wait to be hashed, in addition to the one in progress. A user has
/// one; a NAS that retries too eagerly has a few.
pub const HASHES_WAITING_PER_USER: usize = 4;

/// Passwords that may wait per hash thread: at 30 to 40 ms each, the last one is answered shortly before its login's
/// ten seconds have passed.
pub const HASHES_WAITING_PER_THREAD: usize = 240;

/// How many of those may come through one client, so that a flooded gateway leaves room for the others.
pub const HASHES_WAITING_PER_CLIENT_AND_THREAD: usize = 180;

/// How many of a client's may come from one user address: two seconds of work, enough for an office behind one address.
pub const HASHES_WAITING_PER_ADDRESS_AND_THREAD: usize = 60;

/// Rejected logins that one user address may pass on to directories through one client. Each gets a log entry, so the
/// rate is the same as for other rejects.
pub const DIRECTORY_GUESSES: crate::Rate = crate::Rate {
    burst: REJECT_BURST,
    per_second: REJECTS_PER_SECOND,
};

/// Longest time for which the reject of a local user imitates the default directory, however slow that is: it occupies
/// a task.
pub const DIRECTORY_DELAY_MAX: Duration = Duration::from_secs(1);

/// Longest time for which a reject imitates an upstream. Servers delay rejects by one second, and devices repeat a
/// request after three.
pub const REJECT_TIME_MAX: Duration = Duration::from_millis(2_500);

/// How long the answer to an exempt bind or a proxied login waits for its audit record. An election fits into it. After
/// that, the login is counted in the next summary.
pub const RELAYED_RECORD: Duration = Duration::from_secs(2);

/// Burst of rejects that are committed for one client and source: a company's Monday morning through one gateway.
pub const REJECT_BURST: u32 = 500;

/// Sustained rate of rejects that are committed for one client and source, per second: far above what users mistype,
/// and less than 1 GB of log a month.
pub const REJECTS_PER_SECOND: u32 = 10;

/// Refused codes of one client for which a node looks for a phone with a wrong clock. Each costs as much as several
/// logins, so in a flood the others are just wrong codes.
pub const CLOCK_SEARCHES: crate::Rate = crate::Rate {
    burst: 100,
    per_second: 10,
};

/// A full table of rate limits is searched for room at most once in this time, in ms: not for each packet of a flood.
pub const BUCKET_SWEEP_MS: u64 = 100;

/// Pairs of client and source whose budget is tracked. If there are more, idle ones are removed; if none is idle, all
/// new pairs share one budget.
pub const BUDGETS: usize = 16_384;

/// Summaries of local rejects per interval and node; further sources share one per client. Each is a log entry, and a
/// flood from many addresses must not fill the log.
pub const SUMMARIES: usize = 256;

/// How often rejects beyond the budget are summarised in one audit record per client and source.
pub const SUMMARY_INTERVAL: Duration = Duration::from_secs(10);

/// Delay of a local reject before any commit has been measured.
pub const COMMIT_DELAY_FIRST: Duration = Duration::from_millis(5);

/// Longest delay of a local reject, however slow commits are: it occupies a task.
pub const COMMIT_DELAY_MAX: Duration = Duration::from_secs(1);

/// Most bytes that can be typed in a login over the API: as many as RADIUS carries (RFC 2865 section 5.2), so that the
/// same input works both ways.
pub const TYPED_BYTES: usize = 128;

/// Length of an idempotency key in bytes: long enough to rule out collisions, with room for any common format.
pub const IDEMPOTENCY_KEY_BYTES: std::ops::RangeInclusive<usize> = 16..=128;

/// Length of the value by which an application recognises a browser. A shorter one could be guessed.
pub const DEVICE_COOKIE_BYTES: std::ops::RangeInclusive<usize> = 16..=256;

/// Buffer size for the digest of such a login, with all fields at their maximum, so that the buffer does not leave
/// copies of the password behind when it grows.
pub const API_LOGIN_BYTES: usize = 4_096;

/// Length of a local password in bytes. RFC 2865 section 5.2 carries 128, and in one-step logins a code of up to eight
/// digits follows in the same field.
pub const PASSWORD_BYTES: std::ops::RangeInclusive<usize> = 1..=120;

/// Length of a RADIUS shared secret in characters. With fewer than six, one captured packet is enough to find it in
/// seconds; RFC 2865 section 3 recommends sixteen; no device accepts more than 128.
pub const SECRET_CHARS: std::ops::RangeInclusive<usize> = 6..=128;

/// Random bytes in a generated shared secret: 120 bits, or 24 characters of base 32.
pub const GENERATED_SECRET_BYTES: usize = 15;

/// Length of a token's seed in bytes. RFC 4226 section 4 requires 16 and recommends 20; SHA-512 uses 64.
pub const SEED_BYTES: std::ops::RangeInclusive<usize> = 16..=64;

/// The same if an administrator allows a short key. Some products still issue 80 bits, or 16 characters of base 32.
pub const SHORT_SEED_BYTES: std::ops::RangeInclusive<usize> = 10..=64;

/// Approximate size of one synchronisation command in bytes: half of a log entry, which leaves room for logins. The
/// last user in it can add [`GROUP_BYTES_PER_USER`].
pub const SYNC_BYTES_PER_COMMAND: usize = 128 * 1024;

/// Size of the groups of one user in a command: 2,048 groups with names of usual length, and less than the other half
/// of a log entry.
pub const GROUP_BYTES_PER_USER: usize = 104 * 1024;

/// Groups in the result of one search: more than an object can name, and few enough for a list of options.
pub const GROUPS_PER_SEARCH: usize = 200;

/// Searches for groups that a node sends to directories at a time. They share their connections with logins.
pub const GROUP_SEARCHES: usize = 2;

/// Time limit for what a login asks a directory before anything is checked. It leaves time for the password check, and
/// a NAS does not give up that soon.
pub const DIRECTORY_LOOKUP: Duration = Duration::from_secs(2);

/// Without a password check, a user is read from the directory again if the last read is older than this.
pub const USER_READ_AFTER: Duration = Duration::from_secs(300);

/// Users for whom a node remembers when it last read them, at 40 bytes each. Beyond that, it starts again with none.
pub const LAST_READS: usize = 1_000_000;

/// Users who may always lose access in one synchronisation without confirmation, whatever their share: a team in a
/// small office.
pub const SYNC_LEAVERS: u64 = 10;

/// The same as a percentage of the directory's users. If a company really loses a fifth of its staff between two
/// synchronisations, someone knows about it; if a filter was mistyped, no one does.
pub const SYNC_LEAVERS_PERCENT: u64 = 20;

/// How often an unavailable directory is reported: a node may ask it a thousand times a second.
pub const OUTAGE_NOTICE_INTERVAL: Duration = Duration::from_secs(60);

/// Directory entries that could not become users and are named in the result of a synchronisation.
pub const SYNC_REFUSALS_SHOWN: usize = 100;

/// Users in one preview of relinking: about 2 MB in a response. The preview says how many are left for the next one.
pub const RELINKS_PER_PREVIEW: usize = 5_000;

/// Default number of codes on a recovery sheet.
pub const RECOVERY_CODES: u8 = 10;

/// Results of one kind that a search lists: what fits on a screen. A longer search text narrows the list.
pub const FINDINGS: usize = 8;

/// Records of a user that are read besides the logins to tell: changes and messages in between, and the earlier use
/// of a code, which is rarely more than a few attempts back.
pub const STORY_LOOK_BACK: usize = 64;

/// Accepted logins on a user's own page: about a week's.
pub const OWN_ACCEPTS: usize = 10;

/// Rejected ones. A few show that someone is trying.
pub const OWN_REJECTS: usize = 5;

/// How long the console shows that a user has reported a login, in ms: a week, which outlasts any holiday weekend.
pub const DISOWNED_MS: u64 = 7 * 86_400_000;

/// Such reports on one page. The audit has all.
pub const DISOWNED: usize = 20;

/// Default lifetime of a temporary code: a working day and the following night.
pub const TEMPORARY_LIFETIME: Duration = Duration::from_secs(24 * 3600);

/// Default lifetime of a registration code: a letter takes a few days. The invitation emails state it.
pub const REGISTRATION_LIFETIME: Duration = Duration::from_secs(7 * 86_400);

/// Default number of times that a temporary code can be used.
pub const TEMPORARY_USES: u32 = 20;

/// Length of a YubiKey's AES key in bytes.
pub const YUBIKEY_KEY_BYTES: usize = 16;
/// Length of a YubiKey's private ID in bytes.
pub const YUBIKEY_PRIVATE_ID_BYTES: usize = 6;

/// Length of a join token's secret in bytes.
pub const JOIN_TOKEN_SECRET_BYTES: usize = 32;

/// Longest lifetime of a join token: the machine may still be in the post.
pub const JOIN_TOKEN_LIFETIME_MAX: Duration = Duration::from_secs(7 * 24 * 3600);

/// With less than this left, in ms, a node's certificate needs an operator: its daily renewal has failed for two weeks.
pub const NODE_CERTIFICATE_OVERDUE_MS: u64 = 14 * 86_400_000;

/// How long a rotation of the CA waits for the nodes. They need less than a second; a request has ten.
pub const AUTHORITY_PATIENCE: Duration = Duration::from_secs(7);

/// Pause before the nodes are asked again: a few heartbeats.
pub const AUTHORITY_PAUSE: Duration = Duration::from_millis(200);

/// How long a certificate that is issued by hand waits for a quorum: several elections.
pub const AUTHORITY_QUORUM: Duration = Duration::from_secs(4);

/// Rows of an import, or users in a directory, in one atomic command: about 75 KB for users with a token each, well
/// below the 256 KB of a log entry, which leaves room for logins.
pub const ROWS_PER_COMMAND: usize = 256;

/// Imports in progress on one node: an operator has one, and an interrupted script leaves another.
pub const IMPORTS: usize = 4;

/// Users and tokens of one import together: 500,000 users with up to two tokens each. A node keeps them in memory until
/// they are created. Larger files have to be split.
pub const IMPORT_ROWS: usize = 1_500_000;

/// How long an import is kept after its last request. Rows arrive every few seconds; an operator who reads a report
/// takes longer.
pub const IMPORT_LIFETIME: Duration = Duration::from_secs(1_800);

/// Approximate size of one import command in bytes: less than half of a log entry, which leaves room for logins.
pub const IMPORT_BYTES_PER_COMMAND: usize = 96 * 1024;

/// How long one commit request of an import runs before it reports its progress: well below the request's deadline.
pub const COMMIT_SLICE: Duration = Duration::from_secs(3);

/// Tokens that expire within this many ms are no longer imported: the leader's clock checks them a little later.
pub const IMPORT_END_MS: u64 = 10_000;

/// Rows left out by a commit that are reported by name; the others are only counted.
pub const IMPORT_LEFT_OUT_SHOWN: usize = 100;

/// Users or tokens in one export command, and in one answer: 500 KB for users with everything that belongs to them.
pub const EXPORTED_PER_COMMAND: usize = 500;

/// Tokens or users whose last uses are looked up one by one. For more, reading all uses at once is faster.
pub const USES_READ_SINGLY: usize = 1_000;

/// Rows of one bulk action. The job travels with every step, at 15 bytes a row.
pub const BULK_ROWS: usize = 50_000;

/// Bytes of the name that a job keeps of a row that it deletes: enough to recognise it.
pub const BULK_NAME_BYTES: usize = 80;

/// Bytes of a sealed job at most: its rows and their names, in Base64.
pub const BULK_JOB_BYTES: usize = BULK_ROWS * (BULK_NAME_BYTES + 16) * 4 / 3;

/// Rows of a bulk action in one command: logins wait a few milliseconds behind it.
pub const BULK_BATCH: usize = 200;

/// How long a bulk action works before it reports its progress.
pub const BULK_STEP: Duration = Duration::from_millis(800);

/// How long a bulk action may rest between two steps, in ms: enough to read a long preview, or to hand out codes.
pub const BULK_IDLE_MS: u64 = 3_600_000;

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

/// Consecutive failed reminders that suggest an outage, rather than a wrong address.
pub const REMINDER_FAILURES: usize = 3;

/// The pause after them, so that an outage does not use up everyone's reminders.
pub const REMINDER_BACKOFF: Duration = Duration::from_secs(3_600);

/// Users whose unfinished login a node remembers at least. It keeps at most twice as many, in about 15 MB.
pub const UNFINISHED_LOGINS: usize = 50_000;

/// Users whose open step-ups a node remembers, to audit those that get no answer. One step-up takes under 1 kB.
pub const USERS_WITH_STEP_UPS: usize = 20_000;

/// The open step-ups of one user that a node remembers. More would say nothing new, and let a thief grow the audit log.
pub const STEP_UPS_PER_USER: usize = 4;

/// How often a node looks for step-ups that have expired.
pub const STEP_UP_POLL: Duration = Duration::from_secs(5);

/// How long a page waits for a directory's health. The page must also load quickly during an outage.
pub const DIAGNOSIS_DEADLINE: Duration = Duration::from_millis(200);

/// Records of each kind that are read to find a caller's failed password reset. Strangers can add to them.
pub const RESETS_LOOK_BACK: usize = 256;

/// For how long a login or a failed message can be what a caller is calling about, in ms.
pub const DIAGNOSIS_RECENT_MS: u64 = 30 * 60_000;

/// Invitations that are emailed at once. Mail servers limit connections, and login codes need some too.
pub const INVITATIONS_AT_ONCE: usize = 4;

/// How long the gateways may take for an invitation. The administrator waits, and is shown the code after that.
pub const INVITATION_DEADLINE: Duration = Duration::from_secs(10);

/// How long the link in a challenge is valid: enough to fetch the phone from home. It proves nothing.
pub const WELCOME_MS: u64 = 86_400_000;

/// How long the puzzle of a proof of work is valid. A page that is open for half of that gets another.
pub const PUZZLE_MS: u64 = 600_000;

/// Rounds of PBKDF2 in one try of a proof of work: enough that a browser spends its time in native code, as a bot
/// does, and few enough that checking one takes less than a millisecond.
pub const PUZZLE_ROUNDS: std::num::NonZeroU32 = std::num::NonZeroU32::new(1_000).expect("invariant: not zero");

/// Bytes of an answer to a CAPTCHA. Those of reCAPTCHA have a few thousand.
pub const CAPTCHA_ANSWER_BYTES: usize = 16_384;

/// How long reCAPTCHA may take to verify an answer: a user is waiting.
pub const RECAPTCHA_DEADLINE: Duration = Duration::from_secs(10);

/// Answers that a node has reCAPTCHA verify at once. Strangers cause them, and each takes a socket.
pub const RECAPTCHAS_AT_ONCE: usize = 64;

/// Bytes of reCAPTCHA's verdict, which has five short fields.
pub const RECAPTCHA_VERDICT_BYTES: usize = 8_192;

/// How long a synchronisation retries one command: it has to survive a change of leader.
pub const SYNC_COMMAND_DEADLINE: Duration = Duration::from_secs(60);

/// Clients whose opened secrets are cached per node: enough for every client of a large site, at 200 bytes each.
pub const CACHED_CLIENTS: usize = 65_536;

/// How often a node checks whether a key rotation has work for it, and a sealed node whether it was unsealed.
pub const KEY_INTERVAL: Duration = Duration::from_millis(200);

/// Previous keys are accepted at least this long: every healthy node has noticed the switch by then.
pub const KEY_GRACE_MIN: Duration = Duration::from_secs(1);

/// Nothing that is in progress needs a previous key for longer.
pub const KEY_GRACE_MS_MAX: u64 = 3_600_000;

/// How long a node may take to say which keys it has. An operator waits for this, once for each dead node.
pub const KEY_REPORT_PATIENCE: Duration = Duration::from_secs(2);

/// Pause of a rotation that needs an operator, so that it floods neither the log nor a processor.
pub const KEY_STUCK_PAUSE: Duration = Duration::from_secs(60);

/// Sealed bytes after which a command of a rotation is full: some 400 values, which delay a login by about a
/// millisecond. The largest value still fits behind them.
pub const RESEAL_BYTES: usize = 32 << 10;

/// Most audit records in one page of a listing: a few megabytes.
pub const AUDIT_PAGE_MAX: usize = 10_000;

/// Past logins that one request evaluates with draft rules: a few milliseconds of planning.
pub const WHAT_IF_RECORDS: usize = 4_000;

/// Logins that are replayed with a draft risk policy: enough to show a rate of 1 in 10,000, and few enough for a
/// slider.
pub const RISK_REPLAY_LOGINS: u64 = 100_000;

/// Time for such a replay: less than load balancers and the command line wait for a response.
pub const RISK_REPLAY: Duration = Duration::from_secs(4);

/// Users that its result names: a response of about one megabyte.
pub const RISK_REPLAY_USERS: usize = 1_000;

/// How long a listing may search without an index, if its caller does not wait longer: a few dozen segments.
pub const AUDIT_LOOK: Duration = Duration::from_secs(2);

/// The period over which the audit's growth is averaged, in ms: a week has both busy and quiet days.
pub const AUDIT_GROWTH_WINDOW_MS: u64 = 7 * 86_400_000;

/// The shortest such period, in ms, so that an import into a new cluster does not pass for its usual pace.
pub const AUDIT_GROWTH_WINDOW_MIN_MS: u64 = 86_400_000;

/// Disk space for 100 bytes of audit records, with their framing and their index.
pub const AUDIT_ON_DISK_PERCENT: u64 = 125;

/// How often a node checks whether a head has to be signed or records have to be pruned. A segment takes minutes to
/// fill.
pub const AUDIT_KEEPING_INTERVAL: Duration = Duration::from_secs(2);

/// How often a node checks which levels the members know.
pub const LEVEL_INTERVAL: Duration = Duration::from_secs(10);

/// How often a node compares the log's time with the clocks.
pub const TIME_INTERVAL: Duration = Duration::from_secs(1);

/// How long most clocks must agree on an earlier time before the log's time is turned back: a time service corrects the
/// clock of a machine that has just started within seconds.
pub const TIME_PATIENCE: Duration = Duration::from_secs(30);

/// 2026-01-01, which is before this release. A clock that shows an earlier time is wrong, like that of a machine whose
/// battery is empty.
pub const EARLIEST_MS: u64 = 1_767_225_600_000;

/// How often the leader checks for overdue pending changes: they are undone at most this much late.
pub const PENDING_INTERVAL: Duration = Duration::from_millis(500);

/// Buffer size for a login that is forwarded to another node: up to ten attributes of 253 bytes and five short ones, a
/// password of 128 bytes, and the secret of a trusted device.
pub const PASSED_LOGIN_BYTES: usize = 4_096;

/// Length of the number prefix, including the plus, by which messages to a region are counted: the country code and one
/// or two more digits.
pub const PREFIX_CHARS: usize = 5;

/// Networks that one list may grow to while its ranges are expanded: more than any setting accepts.
pub const TYPED_NETWORKS: usize = 1_024;

/// Characters of an invalid entry that an error quotes: the longest IPv6 range has 79.
pub const QUOTED_ENTRY_CHARS: usize = 80;

/// Characters of a search that are used: the longest email address has 254.
pub const SEARCH_CHARS: usize = 254;

/// How long all gateways together may take to send a message: a user does not wait longer before asking again.
pub const CARRY_DEADLINE: Duration = Duration::from_secs(60);

/// Users that are listed by name if a change would lock them out: enough to recognise who is affected.
pub const LOCKOUTS_NAMED: usize = 50;
/// User names with fewer characters may be part of a password: one or two letters occur in half of all passwords.
pub const NAME_CHARS_BARRED: usize = 3;

/// Digits and special characters that can be added to a common password without making it uncommon: a year and two
/// more.
pub const COMMON_PASSWORD_EXTRAS: usize = 6;

/// The different characters that a passphrase must have. Any four ordinary words have more.
pub const PASSPHRASE_DIFFERENT_CHARS: usize = 8;

/// The part of a login's time that is reserved when a directory does not answer but a password is remembered: for a
/// queued Argon2id and the verdict.
pub const RECALL_RESERVE: Duration = Duration::from_secs(3);

/// How long a login's background task tries to replace an imported password hash. The next login tries again.
pub const REHASH_DEADLINE: Duration = Duration::from_secs(10);

/// How long a login waits for its password to be remembered; after that it continues without.
pub const REMEMBER_PATIENCE: Duration = Duration::from_secs(2);

/// Users whose remembered password a node keeps track of: 16 bytes each. For any others, one more Argon2id per login.
pub const REMEMBERED_USERS: usize = 100_000;

/// Groups in one answer of the statistics: a year by day and client for 25 clients, about 1 MB of JSON.
pub const LOGIN_GROUPS: usize = 10_000;

/// Failures in an hour below which there is no rise: one user with a new phone makes a few.
pub const RISE_FAILURES: u64 = 10;
/// Percentage points by which the share of failures must exceed the usual one: more than a Monday morning does.
pub const RISE_POINTS: u64 = 20;
/// Hours over which the usual share is taken: every day of the week once.
pub const RISE_USUAL_HOURS: u64 = 7 * 24;
/// Earlier logins that a usual share needs: with fewer, a single typo moves it by more than five points.
pub const RISE_HISTORY_LOGINS: u64 = 20;
/// Hours that these logins must reach back: the trials of a cluster's first day are not usual.
pub const RISE_HISTORY_HOURS: u64 = 24;
/// The share of failures that is reported without a usual one: the default of the alert `failure_rate`.
pub const RISE_PERCENT_WITHOUT_HISTORY: u64 = 50;
/// Hours for which a rise is shown: the morning shift sees that of the night.
pub const RISE_SHOWN_HOURS: u64 = 24;
/// Changes that are named with a rise: as many as are read at a glance.
pub const RISE_CHANGES: usize = 5;

/// How far a member may be behind while another one restarts: each login would then wait that long for it.
pub const HEALTH_CATCH_UP: Duration = Duration::from_secs(1);
/// Time for asking the members about their health, one after the other: six round trips between continents.
pub const HEALTH_DEADLINE: Duration = Duration::from_secs(3);
/// Size of an upgrade file, in bytes: several times today's. The node that gets it from the browser holds it in memory.
pub const UPGRADE_BYTES: usize = 128 << 20;
/// Bytes of it that go to another node at a time: as many as of a snapshot, so that no heartbeat is late.
pub const UPGRADE_PIECE_BYTES: usize = 256 << 10;

/// How long an order for a node waits for its audit record: enough for a commit, but not for a missing quorum.
pub const ORDER_RECORD: Duration = Duration::from_secs(2);

/// How long a member's report is waited for: [`REPORT_CATCH_UP`] and a busy machine. The round trip is added to it.
pub const REPORT_DEADLINE: Duration = Duration::from_millis(500);
/// A link with this round trip is called slow, in microseconds: well above the 300 ms that Quorate is tested with.
pub const SLOW_LINK_US: u64 = 350_000;

/// A link that loses this many packets in a thousand is called lossy: one login in five then waits for a
/// retransmission.
pub const LOSSY_LINK_PERMILLE: u16 = 50;

/// How long a member waits for the entries that the asking node has applied: about one heartbeat.
pub const REPORT_CATCH_UP: Duration = Duration::from_millis(150);
/// How long a removal waits until the new membership is committed: a hand-over, or the three seconds after which a
/// removed node is told to stop. It is shorter than a request may take, so that the answer can say what was recorded.
pub const REMOVAL_DEADLINE: Duration = Duration::from_secs(6);
/// How long a leader tries to hand over at an administrator's request: several elections.
pub const HAND_OVER_DEADLINE: Duration = Duration::from_secs(5);

/// How often the leader compares the members' addresses with those in the state: more often than a node can restart.
pub const ADDRESS_CHECK: Duration = Duration::from_millis(500);

/// How often the leader looks for dead voters and their spares: seldom enough to cost nothing.
pub const SPARE_CHECK: Duration = Duration::from_millis(500);
/// How long a learner must have kept up to count as a spare. Any other learner has become a voter by then.
pub const SPARE_STEADY: Duration = Duration::from_secs(5);
/// Entries that a spare may lack: as many as consensus allows a learner that becomes a voter.
pub const SPARE_LAG_ENTRIES: u64 = 100;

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

/// How long the report of the weakest ways in is reused if no administrator changes anything. Enrolments by users and
/// the passing of time change the answer too, but not the state's revision.
pub const WEAKEST_REPORT_AGE: Duration = Duration::from_secs(60);

/// How long a request for that report waits: enough for a few searches over a million users, and less than the command
/// line waits for an answer.
pub const WEAKEST_REPORT_WAIT: Duration = Duration::from_secs(30);

/// How long the dashboard waits for that report before it shows the previous one: too short to notice.
pub const WEAKEST_DASHBOARD_WAIT: Duration = Duration::from_millis(200);

/// How long a preview waits for the ways in that a change would weaken: enough for one search over a million users.
pub const WEAKEST_PREVIEW_WAIT: Duration = Duration::from_secs(10);

/// How long the answer to a change waits for the same. The change is already made, and scripts make many in a row.
pub const WEAKEST_CHANGE_WAIT: Duration = Duration::from_secs(1);

/// The records after a login that its story shows. The audit log has the rest.
pub const STORY_LOOK_AHEAD: usize = 5;

/// How long before a certificate of a TLS profile expires its page warns: enough time to order a new one.
pub const TLS_EXPIRY_WARNING_S: u64 = 30 * 86_400;

/// A client gets a warning if its device waits less than this for a push approval, in ms. Users need about that long to
/// find and unlock their phone.
pub(crate) const PUSH_TIMEOUT_ADVISED_MS: u64 = 30_000;

/// Local users whose passwords are examined for a client's warnings. Its page must stay fast with a million users.
pub(crate) const NT_HASH_SAMPLE: usize = 1_000;

/// Accounting reports that wait for the log: less than a second's worth. Devices send the others again.
pub const ACCOUNTING_QUEUE: usize = 4_096;

/// The pause after each batch of accounting reports, which leaves the log to logins.
pub const ACCOUNTING_PAUSE: Duration = Duration::from_millis(20);

/// Requests of one machine to one node: enough for an AD FS farm at which a hundred users wait for their phones.
pub const MACHINE_REQUESTS: crate::Rate = crate::Rate {
    burst: 200,
    per_second: 50,
};

/// How long an agent's request waits for a quorum. The agent has three seconds for all nodes.
pub const AGENT_QUORUM: Duration = Duration::from_millis(1_500);

/// Bytes of an agent's version that are kept: a version number and a product name.
pub const AGENT_VERSION_BYTES: usize = 64;

/// Lifetime of a machine token. Tokens stay in deployment scripts, which should be renewed at least once a year.
pub const MACHINE_TOKEN_LIFETIME_S_MAX: u64 = 366 * 86_400;

/// Bytes of the large pages that a node holds for each audience: about 2,000 long forms.
pub const HELD_PAGES_BYTES: usize = 16 << 20;

/// Bytes of one held page of the console. It must fit into one answer between nodes.
pub const HELD_STAFF_PAGE_BYTES: usize = 3 << 20;

/// Bytes of one held page that anyone can cause, and then have sent between nodes. One with a QR code has about 4 KiB.
pub const HELD_PUBLIC_PAGE_BYTES: usize = 32 << 10;

/// How long a held page is safe from being replaced by newer ones: its browser must be able to follow the redirect.
pub const HELD_PAGE_GRACE: Duration = Duration::from_secs(30);

/// Time to fetch a held page from another node: enough for the largest one at 5 Mbit/s.
pub const HELD_PAGE_DEADLINE: Duration = Duration::from_secs(5);

/// How long Back and reload show the result of a form, in ms: as long as any challenge can be answered.
pub const KEPT_PAGE_MS: u64 = quorate_core::limits::CHALLENGE_MS_MAX;

/// Bytes of the changes of one configuration file. They are one command, whose log entry also needs room for its header.
pub const STAGED_BYTES: usize = quorate_core::limits::COMMAND_BYTES - 1024;

/// A name, path or URL in the cluster's settings. S3 allows keys of this length.
pub const SETTING_BYTES: usize = 1_024;

/// Up to this many users, every page computes who can log in again. That takes a few milliseconds for each client.
pub const READINESS_FRESH_USERS: usize = 2_000;

/// With more users, a report is reused for this long if the configuration is unchanged.
pub const READINESS_AGE: Duration = Duration::from_secs(10);

/// How long a page waits for a newer report before it shows the previous one: too short to notice.
pub const READINESS_REFRESH_WAIT: Duration = Duration::from_millis(100);

/// How long a page waits if there is no report for the current configuration.
pub const READINESS_WAIT: Duration = Duration::from_secs(10);
