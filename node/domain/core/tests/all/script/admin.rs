//! Administrative commands in scripts.

use quorate_core::cluster_settings::BackupSchedule;
use quorate_core::{
    Actor, ApiTokenId, Appearance, Change, Channel, ClientId, Command, DeviceId, DirectoryId, Fingerprint, JoinTokenId,
    NextAuthority, NodeId, OauthClientId, Origin, Pin, Pins, Position, Revision, Role, Sealed, TokenId, UserId,
    UserName, change::*, command::*, method,
};

use super::{
    World, configured, passwords, roles, rules, tokens,
    words::{Words, digest, duration_ms, fingerprint, id, sealed},
};

impl World {
    pub fn administer(&mut self, verb: &str, rest: &str) {
        let (line, changes) = if verb == "admin" { ("", rest) } else { (rest, "") };
        let words = Words::parse(line);
        let request = self.fingerprint(&words);
        let node = NodeId(1);
        let actor = self.actor(&words);
        let name = words.plain.first().cloned().unwrap_or_default();
        let command = match verb {
            "genesis" => Command::Genesis(Genesis {
                cluster_id: digest(&words.or("cluster", "cluster")),
                ca_cert: b"certificate"[..].into(),
                ca_key: sealed("ca key"),
                node,
                node_name: words.or("node", "one").into(),
                site: "".into(),
                key_digest: [1; 32],
            }),
            "admin" => self.changes(changes),
            "sync" | "leave" => self.directory_says(verb, &words, request, node),
            "delete-join-token" => Command::DeleteJoinToken(DeleteJoinToken {
                request,
                actor,
                node,
                token: JoinTokenId(id(&name)),
            }),
            "join-token" => Command::IssueJoinToken(IssueJoinToken {
                request,
                actor,
                node,
                id: JoinTokenId(id(&name)),
                secret: sealed("join secret"),
                expires_ms: self.now_ms + duration_ms(&words.or("lifetime", "3600s")),
            }),
            "spend" => Command::SpendJoinToken(SpendJoinToken {
                token: JoinTokenId(id(&name)),
                by: node,
                name: words.or("node", "two").into(),
                site: words.or("site", "").into(),
                key_digest: [words.number("key", 2) as u8; 32],
                witness: words.key("as") == Some("witness"),
                replica: words.key("as") == Some("replica"),
            }),
            "remove-node" => Command::RemoveNode(RemoveNode {
                request,
                actor,
                node,
                removed: NodeId(name.parse().unwrap()),
            }),
            "admit-successor" => Command::AdmitSuccessor(AdmitSuccessor {
                damaged: NodeId(name.parse().unwrap()),
                by: node,
                key_digest: [words.number("key", 2) as u8; 32],
            }),
            "address" => Command::NoteAddress(NoteAddress {
                node: NodeId(name.parse().unwrap()),
                address: words.or("at", "").into(),
                by: node,
            }),
            "replace-dead" => Command::ReplaceDeadNode(ReplaceDeadNode {
                dead: NodeId(name.parse().unwrap()),
                spare: NodeId(words.number("spare", 0)),
                by: node,
            }),
            "authority" => Command::AdministerAuthority(AdministerAuthority {
                request,
                actor,
                node,
                known: words.number("known", 1),
                step: match &name[..] {
                    "prepare" => {
                        let certificate = words.or("certificate", "next").as_bytes().into();
                        AuthorityStep::Prepare(NextAuthority { certificate, key_at: 4 }, sealed("both keys"))
                    }
                    "switch" => AuthorityStep::Switch(sealed("next key"), None),
                    "retire" => AuthorityStep::Retire,
                    _ => AuthorityStep::Certify(words.node()),
                },
            }),
            "complete-replacement" => Command::CompleteReplacement(CompleteReplacement {
                successor: NodeId(name.parse().unwrap()),
                by: node,
            }),
            "summarize" => Command::SummarizeRejects(SummarizeRejects {
                request,
                node,
                client: ClientId(id(&name)),
                source: "192.0.2.1".parse().unwrap(),
                from_ms: self.now_ms - 1_000,
                to_ms: self.now_ms,
                rejects: words.number("rejects", 1),
                refused_place: words.key("place").map(Into::into),
            }),
            other => panic!("no such command in golden scripts: {other}"),
        };
        self.apply_and_say(&command);
    }

    /// `sync hq alice uid=7 groups=a,b active=no mobile=+49171 sends=sms,voice language=tr`, `leave hq alice`: what a
    /// directory says.
    fn directory_says(&self, verb: &str, words: &Words, request: Fingerprint, node: NodeId) -> Command {
        let directory = DirectoryId(id(&words.plain[0]));
        let name = words.plain[1].as_str();
        let domain = self.state.directory(directory).map_or("", |found| &found.domain);
        let number = words.or("mobile", "");
        let address = |label: &str| SyncedAddress {
            channel: label.parse::<Channel>().unwrap(),
            id: TokenId(id(&format!("{name}-{label}-{number}"))),
            address: sealed(&number),
            hint: number.as_str().into(),
        };
        let change = match verb {
            "sync" => Change::SyncPerson(SyncPerson {
                id: UserId(id(&words.or("id", name))),
                name: UserName::new(domain, name),
                display_name: words.or("display", "").into(),
                origin: Origin {
                    directory: DirectoryId(id(&words.or("of", &words.plain[0]))),
                    unique_id: words.or("uid", name).into(),
                    mail: words.or("mail", "").into(),
                    mobile: words.or("mobile", "").into(),
                    language: words.or("language", "").into(),
                    groups: words.list("groups", super::role_mappings::group),
                    active: words.key("active") != Some("no"),
                    position: words.key("dn").map(|own| Position::new(own, words.key("manager"))),
                    groups_known_until: words.revision("known"),
                    password: words.parsed("stamp").map(|set_ms| quorate_core::PasswordStamp {
                        set_ms,
                        must_change: words.has("must-change"),
                    }),
                    sid: words.key("sid").map(Into::into),
                    ..Origin::default()
                },
                addresses: words.list("sends", address),
            }),
            _ => Change::LeaveDirectory(LeaveDirectory {
                user: UserId(id(name)),
                expected: None,
            }),
        };
        Command::Administer(Administer {
            request,
            actor: Actor::Directory { id: directory },
            node,
            changes: vec![change],
        })
    }

    /// `remember hq alice pw [judged-at=REVISION]`: the directory has accepted this password.
    pub fn remember(&mut self, words: &Words) {
        let (directory, user) = (DirectoryId(id(&words.plain[0])), UserId(id(&words.plain[1])));
        let current = self.state.directory(directory).map(|found| found.revision);
        let command = Command::RememberPassword(RememberPassword {
            user,
            password_revision: self.state.user(user).map_or(Revision(0), |user| user.password_revision),
            directory,
            directory_revision: words.revision("judged-at").or(current).unwrap_or_default(),
            verifier: sealed(&words.plain[2]),
        });
        self.apply_and_say(&command);
    }

    /// `password-changed alice [to=PASSWORD at=MS] [voids=yes] [stamp=MS]`: the password has changed in the user's directory.
    pub fn password_changed(&mut self, words: &Words) {
        self.apply_and_say(&Command::NotePasswordChange(NotePasswordChange {
            user: UserId(id(&words.plain[0])),
            password: words.key("to").map(|password| RecentPassword {
                verifier: sealed(password),
                set_ms: words.or("at", "0").parse().unwrap(),
            }),
            voids_proofs: words.has("voids"),
            set_ms: words.parsed("stamp"),
        }));
    }

    /// `by=API_TOKEN`, `by=alice/desk`, or `by=agent:NAME [checked-at=REVISION]`.
    pub(super) fn actor(&self, words: &Words) -> Actor {
        match words.key("by") {
            None => Actor::Root { uid: 0 },
            Some(session) if session.contains('/') => super::sessions::actor(session),
            Some(agent) if agent.starts_with("agent:") => {
                let id = OauthClientId(id(agent.trim_start_matches("agent:")));
                let current = self.state.oauth_client(id).map_or(Revision(0), |agent| agent.revision);
                Actor::Agent {
                    id,
                    revision: words.revision("checked-at").unwrap_or(current),
                    source: "192.0.2.9".parse().unwrap(),
                }
            }
            Some(token) => {
                let id = ApiTokenId(id(token));
                let revision = self.state.api_token(id).map_or(Revision(0), |token| token.revision);
                Actor::ApiToken {
                    id,
                    revision,
                    source: "192.0.2.9".parse().unwrap(),
                }
            }
        }
    }

    /// Changes separated by ` ; `. `by=` and `request=` may be in any of them.
    pub fn changes(&mut self, text: &str) -> Command {
        let lines: Vec<Words> = text.split(" ; ").map(Words::parse).collect();
        let next = self.next_request();
        let request = lines.iter().find_map(|words| words.key("request")).unwrap_or(&next);
        let by = lines.iter().find(|words| words.has("by")).unwrap_or(&lines[0]);
        Command::Administer(Administer {
            request: fingerprint(request),
            actor: self.actor(by),
            node: NodeId(1),
            changes: lines.iter().map(|words| change(self, words)).collect(),
        })
    }
}

pub(super) fn change(world: &World, words: &Words) -> Change {
    let (verb, name, expected) = (words.word(0), words.word(1), words.revision("expected"));
    let (user, token, directory) = (UserId(id(name)), TokenId(id(name)), DirectoryId(id(name)));
    let password = words.key("password").map(sealed);
    let display_name: Box<str> = words.or("display", "").into();
    let renamed: Box<str> = words.or("name", name).into();
    let user_name = || UserName::new(&words.or("domain", ""), &renamed);
    let ends_ms = || words.key("ends").map(|left| world.now_ms + duration_ms(left));
    match verb {
        "create-user" => Change::CreateUser(CreateUser {
            id: user,
            name: user_name(),
            display_name,
            password,
            must_change_password: words.has("must-change"),
            foreign_password: words.has("foreign"),
            chooses_password: words.has("chooses").then_some(true),
        }),
        "change-user" => Change::ChangeUser(ChangeUser {
            user,
            expected,
            name: user_name(),
            display_name,
        }),
        "set-view" => Change::SetView(SetView {
            user,
            list: words.or("list", "people").into(),
            name: renamed,
            query: words.key("query").map(Into::into),
        }),
        "set-pin" => Change::SetPin(SetPin {
            user,
            expected,
            pin: words.key("pin").map(|pin| Pin {
                verifier: Sealed::from(method::verifiers([7; 16], [pin.as_bytes()])),
                digits: pin.len() as u8,
            }),
        }),
        "set-password" => Change::SetPassword(SetPassword {
            user,
            expected,
            password,
            must_change_password: words.has("must-change"),
        }),
        "require-password-change" => Change::RequirePasswordChange(RequirePasswordChange {
            user,
            expected,
            required: words.key("required") != Some("no"),
        }),
        "disable-user" => Change::DisableUser(DisableUser { user, expected }),
        "enable-user" => Change::EnableUser(EnableUser { user, expected }),
        "set-end-date" => Change::SetEndDate(SetEndDate {
            user,
            expected,
            ends_ms: ends_ms(),
        }),
        "advance-end" => {
            let due = world
                .state
                .user(user)
                .and_then(|it| world.state.due_end_step(it, world.now_ms));
            let step = due.unwrap_or(quorate_core::EndStep::DisableAtDate);
            Change::AdvanceEnd(AdvanceEnd { user, step })
        }
        "unlock-user" => Change::UnlockUser(UnlockUser { user, expected }),
        "allow-enrolment" => Change::AllowEnrolment(AllowEnrolment { user, expected }),
        "delete-user" => Change::DeleteUser(DeleteUser { user, expected }),
        "lift-restrictions" => Change::LiftRestrictions(LiftRestrictions { user }),
        "create-token" => Change::CreateToken(tokens::create(words, name, world.now_ms)),
        "replace-token" => Change::ReplaceToken(ReplaceToken {
            lost: TokenId(id(&words.or("lost", ""))),
            new: tokens::create(words, name, world.now_ms),
        }),
        "invite-new-user" => Change::InviteNewUser(quorate_core::change::InviteNewUser {
            code: tokens::create(words, name, world.now_ms),
        }),
        "identify" => tokens::identify(world, words, user),
        "verify-token" => tokens::verify(world, words, token),
        "resync-token" => tokens::resync(world, words, token),
        "assign-token" => Change::AssignToken(AssignToken {
            token,
            expected: None,
            user: tokens::owner(words),
        }),
        "queue-invitation" => Change::QueueInvitation(quorate_core::change::QueueInvitation {
            token,
            is_reminder: words.key("reminder").is_some(),
            failures: 0,
        }),
        "send-reminder" => Change::SendReminder(SendReminder {
            token,
            expected: expected.unwrap_or_default(),
            used: quorate_core::Used::Times {
                uses: words.number("used", 0) as u32,
            },
            secret: match world
                .state
                .token(token)
                .filter(|it| world.state.is_unsent_invitation(it))
            {
                Some(unsent) => unsent.secret.clone(),
                None => Sealed::from(vec![1]),
            },
            expires_ms: world.now_ms + duration_ms(&words.or("lasts", "3600s")),
        }),
        "lose-token" => Change::LoseToken(LoseToken { token, expected }),
        "change-token" => Change::ChangeToken(ChangeToken {
            token,
            expected,
            name: renamed,
            expires_ms: words.key("lasts").map(|lasts| world.now_ms + duration_ms(lasts)),
            valid_from_ms: words.key("from").map(|from| world.now_ms + duration_ms(from)),
        }),
        "disable-token" => Change::DisableToken(DisableToken { token, expected }),
        "enable-token" => Change::EnableToken(EnableToken { token, expected }),
        "delete-token" => Change::DeleteToken(DeleteToken { token, expected }),
        "export-user" => Change::ExportUser(ExportUser { user }),
        "export-password" => Change::ExportPassword(ExportPassword { user }),
        "export-evidence" => Change::ExportEvidence(quorate_core::change::ExportEvidence {
            since_ms: 0,
            until_ms: super::START_MS,
        }),
        "export-token" => Change::ExportToken(ExportToken { token }),
        "ask-directory" => Change::AskDirectory(AskDirectory {
            user,
            expected,
            what: match words.key("for") {
                Some("contact") => DirectoryWrite::Contact,
                _ => DirectoryWrite::Password,
            },
            stage: match words.key("stage") {
                Some("done") => AskStage::Done,
                Some("refused") => AskStage::Refused,
                Some("unknown") => AskStage::Unknown,
                _ => AskStage::Ordered,
            },
        }),
        "revoke-device" => Change::RevokeDevice(RevokeDevice {
            device: DeviceId(id(name)),
        }),
        "clear-risk" => Change::ClearRisk(ClearRisk { user }),
        "set-trip" => Change::SetTrip(SetTrip {
            user,
            trip: world.trip(words),
        }),
        "revoke-devices" => Change::RevokeDevices(RevokeDevices { user, expected }),
        "machine" => super::machines::change(name, words, world.now_ms),
        "disconnect" => Change::DisconnectSession(DisconnectSession {
            session: super::accounting::facts(words).id(),
        }),
        "end-sessions" => Change::EndSessions(EndSessions {
            user,
            session: words.key("session").map(|name| quorate_core::SessionId(id(name))),
        }),
        "forget-passwords" => Change::ForgetPasswords(ForgetPasswords { directory, expected }),
        "confirm-reference" => super::references::confirmation(&world.state, name),
        "relink-user" => Change::RelinkUser(RelinkUser {
            user,
            expected,
            unique_id: words.or("uid", "").into(),
        }),
        "leave-directory" => Change::LeaveDirectory(LeaveDirectory { user, expected }),
        "set-policy" => Change::SetPolicy(SetPolicy {
            issuer: words.key("issuer").map(Into::into),
            expected,
            max_code_failures: words.number("failures", 5) as u32,
            lock_ms: duration_ms(&words.or("lock", "900s")),
            totp_window: words.number("window", 1) as u8,
            challenge_ms: duration_ms(&words.or("challenge", "120s")),
            hotp_look_ahead: words.number("ahead", 10) as u8,
            sent_code_ms: duration_ms(&words.or("sent", "300s")),
            sends_per_user: words.number("per-user", 20) as u32,
            sends_per_prefix: words.number("per-prefix", 10_000) as u32,
            pins: words.or("pins", "if_set").parse::<Pins>().unwrap(),
            passwords: passwords::rules(words),
            local_domains: words.list::<Box<str>>("local", |name| name.into()).into(),
            invites_at_sign_in: words.has("invites"),
            password_enrolment: words.key("password-enrols").map(|word| word == "yes"),
            protects_admins: words.key("protect-admins").map(|word| word == "yes"),
            address_wait_ms: words.key("address-wait").map(duration_ms),
            idle_limit_ms: words.key("idle").map(duration_ms),
            default_country: words.parsed("country"),
            keeps_nt_hashes: words.has("nt-hashes"),
            advance_code_ms: words.key("advance").map(duration_ms),
            mutes_notices: words.has("mute"),
            mutes_alerts: words.has("mute-alerts"),
            reminders: words.parsed("reminders").map(|count| quorate_core::Reminders {
                count,
                interval_days: 1,
            }),
        }),
        "create-api-token" => Change::CreateApiToken(CreateApiToken {
            id: ApiTokenId(id(name)),
            name: renamed,
            verifier: sealed("digest"),
            role: roles::role(words).unwrap_or(Role::Admin),
            client: words.key("client").map(|name| ClientId(id(name))),
            metrics: words.has("metrics"),
            ends_ms: ends_ms(),
            scopes: super::scopes::held(words),
        }),
        "delete-api-token" => Change::DeleteApiToken(DeleteApiToken {
            token: ApiTokenId(id(name)),
            expected,
        }),
        "confirm-credentials" => Change::ConfirmCredentials(ConfirmCredentials { user, expected }),
        "set-access" => roles::access(words, user, expected),
        "set-role-rule" => roles::rule(words, expected),
        "set-local" => rules::local(world, words, user, expected),
        "set-text" => Change::SetText(SetText {
            purpose: words.or("purpose", "login").parse().unwrap(),
            channel: name.parse::<Channel>().unwrap(),
            language: words.plain[2].as_str().into(),
            expected,
            subject: words.or("subject", "").into(),
            text: words.or("text", "Code {code}").into(),
        }),
        "remove-text" => Change::RemoveText(RemoveText {
            purpose: words.or("purpose", "login").parse().unwrap(),
            channel: name.parse::<Channel>().unwrap(),
            language: words.plain[2].as_str().into(),
            expected,
        }),
        "set-appearance" => Change::SetAppearance(SetAppearance {
            appearance: Appearance {
                helpdesk: words.key("helpdesk").map(Into::into),
                name: Some(name.into()),
                logo: words.key("logo").map(|logo| logo.as_bytes().into()),
                accent: None,
                languages: words
                    .has("languages")
                    .then(|| words.list("languages", |tag| tag.into())),
                default_language: words.key("default").map(Into::into),
                revision: expected.unwrap_or_default(),
            },
        }),
        "set-default-language" => Change::SetDefaultLanguage(SetDefaultLanguage {
            expected,
            language: name.into(),
        }),
        "keep-backups" => Change::SetClusterSetting(SetClusterSetting::Backup(BackupSchedule {
            revision: expected.unwrap_or_default(),
            keep: name.parse().unwrap(),
            ..BackupSchedule::default()
        })),
        "local-reads" => Change::SetClusterSetting(SetClusterSetting::Sites(quorate_core::cluster_settings::Sites {
            revision: expected.unwrap_or_default(),
            preferred: Vec::new(),
            local_reads: name.parse().ok(),
        })),
        "set-console" => super::sessions::set_console(words, expected),
        "set-retention" => Change::SetRetention(SetRetention {
            expected,
            max_age_ms: words.key("age").map(duration_ms),
            max_bytes: words.parsed("bytes"),
        }),
        _ => configured::change(world, words),
    }
}
