//! Events: what a command has caused, in the past tense, and the function that applies them.
//!
//! Events are never stored: the log holds commands, and every node decides and evolves for itself. An event about an
//! object carries the object's complete new record, shared with the state; an event about a login carries only what
//! changed.

use std::sync::Arc;

use crate::{GeoProfile, GeoProfileId, Portal, PortalId, SyslogProfile, SyslogProfileId};
use crate::{
    audit::{
        ApprovalEntry, ChangeEntry, Checkpoint, Entry, HeadSignature, LoginEntry, PhoneEntry, RejectsEntry,
        ReportEntry, SendEntry,
    },
    command::{Actor, AuthorityAct, Judged, Leap, Maintain, Resealed},
    ids::{
        ApiTokenId, ApplicationId, ClientId, DeviceId, DirectoryId, Fingerprint, GatewayId, JoinTokenId, NodeId,
        PendingId, ReplyRuleId, Revision, RuleId, Sealed, SessionId, TokenId, UserId,
    },
    ids::{ResetId, ResetProfileId},
    level::Level,
    limits,
    outcome::Verdict,
    plan::Grounds,
    records::{
        ApiToken, Appearance, Application, Channel, Client, Cluster, ConsoleSettings, DefaultLanguage, Device,
        Directory, Dispatch, Gateway, JoinToken, MessageText, Node, Pending, Policy, RememberedPassword, ReplyRule,
        Retention, Rule, SentCode, SessionOffer, SessionRecord, Standing, Token, Used, User,
    },
    records::{Guesses, KeyAct, KeysInUse, Proof, Reset, ResetProfile, WaitingLogin},
    state::{Delay, SendCount, SourceDigest, State},
};

/// Something that has happened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// The cluster was founded by its first node.
    ClusterFounded {
        /// The cluster's identity and certificate authority.
        cluster: Cluster,
        /// The first node.
        node: Node,
    },
    /// A login got its verdict: the verdict is remembered, the conversation is spent, and the audit has a record.
    LoginJudged {
        /// What it was judged by.
        judged: Judged,
        /// The tokens whose codes were right when they were judged.
        tokens: Box<[TokenId]>,
        /// The verdict.
        verdict: Verdict,
        /// Why these factors were required.
        grounds: Grounds,
    },
    /// A code was accepted and is used up.
    CodeConsumed {
        /// The token.
        token: TokenId,
        /// What the token has used from now on.
        used: Used,
    },
    /// A right code reset the count of wrong ones.
    CodeFailuresForgotten {
        /// The user.
        user: UserId,
    },
    /// A wrong code was counted.
    WrongCodeCounted {
        /// The user.
        user: UserId,
        /// The new count.
        failures: u32,
    },
    /// The count of wrong codes on pages without a password has changed.
    GuessesCounted(UserId, Option<Guesses>),
    /// A code was refused because the clock of the user's phone is off.
    ClockNoticed {
        /// The token.
        token: TokenId,
        /// How many timesteps its clock is ahead.
        steps: i8,
    },
    /// A wrong code locked the user's second factor.
    UserLocked {
        /// The user.
        user: UserId,
        /// End of the lock, in ms since 1970.
        until_ms: u64,
    },
    /// A wrong password was counted.
    WrongPasswordCounted {
        /// The user.
        user: UserId,
        /// The source of the password.
        source: PasswordSource,
        /// The new count, and how long the source has to wait.
        delay: PasswordDelay,
    },
    /// A wrong password was counted for a name in a directory's domain that no user has.
    WrongPasswordCountedForName {
        /// The name and the source of the password.
        source: PasswordSource,
        /// The new count, and how long the source has to wait.
        delay: PasswordDelay,
    },
    /// A right password reset the count of wrong ones from its source.
    PasswordDelayForgotten {
        /// The user.
        user: UserId,
        /// The source of the password.
        source: PasswordSource,
    },
    /// All password delays of a user were ended.
    PasswordDelaysForgotten {
        /// The user.
        user: UserId,
    },
    /// Rejects beyond a budget were added to the audit.
    RejectsSummarized(RejectsEntry),
    /// A user was created or changed. Carries the new record, as all `…Saved` events do.
    UserSaved(Arc<User>),
    /// A directory was created or changed.
    DirectorySaved(Directory),
    /// A directory was deleted.
    DirectoryDeleted(DirectoryId),
    /// A user and the user's tokens were deleted.
    UserDeleted(UserId),
    /// A token was created or changed.
    TokenSaved(Arc<Token>),
    /// A token was deleted.
    TokenDeleted(TokenId),
    /// A client was created or changed.
    ClientSaved(Arc<Client>),
    /// A client was deleted.
    ClientDeleted(ClientId),
    /// An application was created or changed.
    ApplicationSaved(Application),
    /// An application was deleted.
    ApplicationDeleted(ApplicationId),
    /// The policy was changed.
    PolicySet(Policy),
    /// A bearer token was created or changed.
    ApiTokenSaved(ApiToken),
    /// A bearer token was deleted.
    ApiTokenDeleted(ApiTokenId),
    /// A change was added to the audit.
    ChangeRecorded(ChangeEntry),
    /// A request was answered; a repeated proposal gets the same answer for a while.
    RequestAnswered {
        /// The request.
        request: Fingerprint,
        /// The revision given to everything it changed.
        revision: Revision,
    },
    /// As `RequestAnswered`, but remembered for as long as a challenge can be answered.
    AnswerKept {
        /// The request.
        request: Fingerprint,
        /// The revision given to everything it changed.
        revision: Revision,
    },
    /// A join token was issued.
    JoinTokenIssued {
        /// Who did it.
        actor: Actor,
        /// The node that received the request.
        node: NodeId,
        /// The join token.
        token: JoinToken,
    },
    /// An expired join token was deleted.
    JoinTokenForgotten(JoinTokenId),
    /// An administrator deleted a join token.
    JoinTokenDeleted {
        /// Who did it.
        actor: Actor,
        /// The node that received the request.
        node: NodeId,
        /// The token.
        token: JoinTokenId,
    },
    /// A node was admitted, and its join token is spent.
    NodeAdmitted {
        /// The node.
        node: Node,
        /// The join token.
        token: JoinToken,
        /// The cluster record, so that the number is never reused.
        cluster: Cluster,
        /// The node that it contacted.
        by: NodeId,
    },
    /// A node was removed for good.
    NodeRemoved {
        /// Who did it.
        actor: Actor,
        /// The node that received the request.
        node: NodeId,
        /// The node that was removed.
        removed: NodeId,
        /// The cluster record, which lists the removed node.
        cluster: Cluster,
    },
    /// An administrator has done something with the certificate authority.
    AuthorityAdministered {
        /// Who did it.
        actor: Actor,
        /// The node that received the request.
        node: NodeId,
        /// What was done.
        act: AuthorityAct,
        /// The cluster record afterwards.
        cluster: Cluster,
    },
    /// A damaged node got a successor.
    SuccessorAdmitted {
        /// The successor.
        node: Node,
        /// The cluster record, so that the number is never reused.
        cluster: Cluster,
        /// The damaged node.
        damaged: NodeId,
        /// The leader.
        by: NodeId,
    },
    /// A successor has taken the place of a damaged node, which was removed for good.
    ReplacementCompleted {
        /// The node that was replaced.
        damaged: NodeId,
        /// Its successor.
        successor: NodeId,
        /// The cluster record, which lists the removed node.
        cluster: Cluster,
        /// The leader.
        by: NodeId,
    },
    /// The retention rule was changed.
    RetentionSet(Retention),
    /// The oldest records of the audit were dropped.
    AuditPruned {
        /// The node that proposed it.
        node: NodeId,
        /// Where the audit begins from now on.
        checkpoint: Checkpoint,
    },
    /// A node signed a head of the audit.
    HeadSigned {
        /// The node.
        node: NodeId,
        /// The number of records that the head covers.
        records: u64,
        /// The signature.
        signature: HeadSignature,
    },
    /// A code became the only valid code of a token; the node that made it sends it.
    CodeQueued {
        /// The code.
        code: SentCode,
        /// The status of its request.
        dispatch: Dispatch,
        /// The counts that the message belongs to.
        counts: SendCounts,
        /// The audit record.
        entry: SendEntry,
    },
    /// Something that a user or a visitor did counts towards these limits of the day.
    OwnActCounted(SendCounts),
    /// All sessions of a user have ended, because someone else may have one of them.
    SessionsEnded(UserId),
    /// A user chose where codes are sent first, or used another kind of code.
    PreferenceNoted {
        /// The user.
        user: UserId,
        /// The preferred token, if any.
        preferred: Option<TokenId>,
    },
    /// The gateways reported the result of a message.
    MessageReported {
        /// The request that asked for the code.
        request: Fingerprint,
        /// The new status of the request.
        dispatch: Dispatch,
        /// The audit record.
        entry: ReportEntry,
    },
    /// A gateway was created or changed.
    GatewaySaved(Gateway),
    /// A gateway was deleted.
    GatewayDeleted(GatewayId),
    /// A CAPTCHA profile was created or changed.
    CaptchaSaved(crate::Captcha),
    /// A CAPTCHA profile was deleted.
    CaptchaDeleted(crate::CaptchaId),
    /// A ticket was used up.
    TicketSpent(crate::command::SpendTicket),
    /// A node sends a message through a gateway that takes only so many at a time.
    TurnTaken {
        /// The gateway.
        gateway: GatewayId,
        /// The turn.
        turn: u64,
        /// The node.
        node: NodeId,
        /// When the turn ends by itself, in ms since 1970.
        until_ms: u64,
    },
    /// That message is no longer on its way.
    TurnEnded {
        /// The gateway.
        gateway: GatewayId,
        /// The turn.
        turn: u64,
    },
    /// A rule was created or changed.
    RuleSaved(Arc<Rule>),
    /// A rule was deleted.
    RuleDeleted(RuleId),
    /// A reset profile was created or changed.
    ResetProfileSaved(Arc<ResetProfile>),
    /// A reset profile was deleted.
    ResetProfileDeleted(ResetProfileId),
    /// A password reset has begun, or taken a step.
    ResetSaved(ResetId, Reset),
    /// A reply rule was created or changed.
    ReplyRuleSaved(Arc<ReplyRule>),
    /// A reply rule was deleted.
    ReplyRuleDeleted(ReplyRuleId),
    /// A portal was created or changed.
    PortalSaved(Arc<Portal>),
    /// A portal was deleted.
    PortalDeleted(PortalId),
    /// A geographic profile was created or changed.
    GeoProfileSaved(Arc<GeoProfile>),
    /// A geographic profile was deleted.
    GeoProfileDeleted(GeoProfileId),
    /// A syslog profile was created or changed.
    SyslogProfileSaved(Arc<SyslogProfile>),
    /// A syslog profile was deleted.
    SyslogProfileDeleted(SyslogProfileId),
    /// A change is pending until it is confirmed.
    PendingSaved(Arc<Pending>),
    /// A pending change was confirmed or taken back.
    PendingSettled(PendingId),
    /// A revision was assigned without an administrative request.
    RevisionSpent(Revision),
    /// A password that a directory has accepted is remembered from now on.
    PasswordRemembered {
        /// The user.
        user: UserId,
        /// The verifier, and when the password was accepted.
        remembered: RememberedPassword,
    },
    /// A remembered password was forgotten.
    PasswordForgotten {
        /// The user.
        user: UserId,
    },
    /// A text of messages was set.
    TextSaved(Arc<MessageText>),
    /// A text was removed: the built-in one, if any, applies again.
    TextRemoved {
        /// The channel.
        channel: Channel,
        /// The language.
        language: Box<str>,
    },
    /// The language for people whose own language has no text was set.
    DefaultLanguageSet(DefaultLanguage),
    /// The appearance was changed.
    AppearanceSet(Arc<Appearance>),
    /// A browser that has just logged in with a code may be trusted, once, within the next minutes.
    TrustOffered {
        /// The login.
        login: Fingerprint,
        /// The user.
        user: UserId,
        /// The client of the login.
        client: ClientId,
        /// What the login has proven; none below the level that stores it.
        proof: Option<Proof>,
    },
    /// A browser was trusted as a device; this uses up the offer.
    DeviceTrusted {
        /// The login that the offer came from.
        login: Fingerprint,
        /// The new device.
        device: Device,
    },
    /// The settings of the console were changed.
    ConsoleSet(ConsoleSettings),
    /// The login with this fingerprint, or the sign-in link with this digest, can start one session.
    SessionOffered(Fingerprint, SessionOffer),
    /// A session was begun or changed; its offer is used up.
    SessionSaved(SessionRecord),
    /// A session was ended.
    SessionEnded(UserId, SessionId),
    /// Every session has ended, and every sign-in link is void.
    AllSessionsEnded,
    /// No browser is trusted any more.
    AllTrustEnded,
    /// A rotation of the application key has advanced.
    KeysSet(KeysInUse),
    /// A value was sealed anew.
    Resealed(Resealed),
    /// Something was done with the application key.
    KeyActRecorded {
        /// On whose behalf; none for a node that acts by itself.
        actor: Option<Actor>,
        /// The node that did it.
        node: NodeId,
        /// What was done.
        act: KeyAct,
    },
    /// A trusted device replaced the codes of a login.
    DeviceUsed(DeviceId),
    /// A device was removed to make room for another one.
    DeviceForgotten(DeviceId),
    /// An administrator revoked a device; this also voids every remembered accept of its user.
    DeviceRevoked {
        /// The device.
        device: DeviceId,
        /// The user.
        user: UserId,
    },
    /// Another product's password hash was replaced by a verifier of our own.
    PasswordRehashed {
        /// The user.
        user: UserId,
        /// The verifier of the same password.
        verifier: Sealed,
    },
    /// A phone answered whether a login is its user's.
    PhoneAnswered(PhoneEntry),
    /// A phone has another subscription to Web Push, or none, in this secret.
    WakeUpSet(TokenId, Sealed),
    /// This user's login has proven its factors, and waits for approval.
    LoginHeldBack(Judged, UserId),
    /// A login has begun to wait, or its approval has advanced.
    WaitingLoginSaved(Box<WaitingLogin>),
    /// A step of an approval was added to the audit.
    ApprovalRecorded(ApprovalEntry),
    /// The feature level was raised.
    LevelRaised {
        /// Who did it; none if a leader did so by itself.
        actor: Option<Actor>,
        /// The node that received the request.
        node: NodeId,
        /// The new level.
        to: Level,
    },
    /// The log's time was turned back.
    TimeTurnedBack {
        /// The node that proposed it.
        node: NodeId,
        /// The time that was wrong, in ms since 1970.
        from_ms: u64,
        /// The time from now on, in ms since 1970.
        to_ms: u64,
        /// Where the time had jumped ahead, if that is known.
        leap: Option<Leap>,
    },
    /// A step of a machine's maintenance was taken.
    Maintained(Maintain),
    /// A backup of everything is being taken.
    BackupTaken {
        /// Who takes it; none if the node does so itself.
        actor: Option<Actor>,
        /// The node.
        node: NodeId,
    },
}

/// The daily message counts that one message belongs to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SendCounts(pub(crate) Box<[SendCount]>);

/// The source of wrong passwords, as a digest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PasswordSource(pub(crate) SourceDigest);

impl PasswordSource {
    /// The source of a login.
    pub(crate) fn of(judged: &Judged, level: Level) -> Self {
        PasswordSource(SourceDigest::of(judged, level))
    }
}

/// How many wrong passwords there were, and until when the source has to wait.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PasswordDelay(pub(crate) Delay);

/// Applies an event to the state.
pub fn evolve(state: &mut State, event: &Event) {
    match event {
        Event::ClusterFounded { cluster, node } => {
            state.put_cluster(cluster.clone());
            state.put_node(node.clone());
            state.append_audit(Entry::Founded { node: node.id });
        }
        Event::LoginJudged {
            judged,
            tokens,
            verdict,
            grounds,
        } => {
            state.remember_verdict(judged, *verdict);

            // A password alone uses nothing up, so it can be judged again.
            if *verdict == Verdict::Accept && !tokens.is_empty() {
                state.remember_login(judged);
            }
            if judged.client == ClientId::RESET {
                state.note_reset_login(judged, *verdict);
            }
            state.append_audit(Entry::Login(login_entry(judged, tokens, *verdict, *grounds)));
        }
        Event::CodeConsumed { token, used } => {
            state.with_token(*token, |token| token.used = *used);
            state.drop_sent_code(*token);
        }
        Event::CodeFailuresForgotten { user } => state.with_user(*user, |user| {
            user.code_failures = 0;
            user.locked_until_ms = None;
        }),
        Event::WrongCodeCounted { user, failures } => {
            state.with_user(*user, |user| user.code_failures = *failures);
        }
        Event::GuessesCounted(user, guesses) => state.with_user(*user, |user| user.guesses = guesses.map(Box::new)),
        Event::ClockNoticed { token, steps } => state.with_token(*token, |token| {
            if let Used::Time { off, .. } = &mut token.used {
                *off = Some(*steps);
            }
        }),
        Event::UserLocked { user, until_ms } => state.with_user(*user, |user| {
            user.code_failures = 0;
            user.locked_until_ms = Some(*until_ms);
            user.epoch = user.epoch.wrapping_add(1);
        }),
        Event::WrongPasswordCounted { user, source, delay } => {
            state.count_wrong_password(*user, source.0, delay.0);
        }
        Event::WrongPasswordCountedForName { source, delay } => {
            let now_ms = state.stamp().ms;
            state.memory_mut().delay_name(source.0, delay.0, now_ms);
        }
        Event::PasswordDelayForgotten { user, source } => {
            state.memory_mut().delays.remove(&(*user, source.0));
        }
        Event::PasswordDelaysForgotten { user } => {
            state.memory_mut().forget_delays(*user);
            state.forget_strain(*user);
        }
        Event::RejectsSummarized(entry) => state.append_audit(Entry::RejectsSummarized(entry.clone())),
        // Any change to a user can revoke the devices that were trusted before it.
        Event::UserSaved(user) => {
            if state.user(user.id).is_some_and(|former| user.ends_trust(former)) {
                state.devices_mut().remove_of(user.id);
            }
            if state.user(user.id).is_some_and(|former| user.ends_sessions(former)) {
                state.end_sessions(user.id, None);
            }
            state.put_user(user.clone());
        }
        Event::DirectorySaved(directory) => {
            if !directory.enabled {
                state.end_sessions_of(directory.id);
            }
            state.put_directory(directory.clone());
        }
        Event::DirectoryDeleted(directory) => state.drop_directory(*directory),
        Event::UserDeleted(user) => state.drop_user(*user),
        // Any administrative change to a token voids the code that was sent to its address.
        Event::TokenSaved(token) => {
            state.withdraw_from_sessions(token.id, (token.standing == Standing::Enabled).then_some(token.user));
            state.put_token(token.clone());
            state.drop_sent_code(token.id);
        }
        Event::TokenDeleted(token) => {
            state.withdraw_from_sessions(*token, None);
            state.drop_token(*token);
            state.drop_sent_code(*token);
        }
        Event::ClientSaved(client) => state.put_client(client.clone()),
        Event::ClientDeleted(client) => state.drop_client(*client),
        Event::ApplicationSaved(application) => state.put_application(application.clone()),
        Event::ApplicationDeleted(application) => state.drop_application(*application),
        Event::PolicySet(policy) => state.put_policy(policy.clone()),
        Event::ApiTokenSaved(token) => state.put_api_token(token.clone()),
        Event::ApiTokenDeleted(token) => state.drop_api_token(*token),
        Event::ChangeRecorded(entry) => state.append_audit(Entry::Changed(entry.clone())),
        Event::RequestAnswered { request, revision } => state.answer(*request, *revision, limits::ANSWER_MEMORY_MS),
        Event::AnswerKept { request, revision } => state.answer(*request, *revision, limits::CONVERSATION_MEMORY_MS),
        Event::JoinTokenIssued { actor, node, token } => {
            state.put_join_token(token.clone());
            state.append_audit(Entry::JoinTokenIssued {
                actor: *actor,
                node: *node,
                token: token.id,
                expires_ms: token.expires_ms,
            });
        }
        Event::JoinTokenForgotten(token) => state.drop_join_token(*token),
        &Event::JoinTokenDeleted { actor, node, token } => {
            state.drop_join_token(token);
            state.append_audit(Entry::JoinTokenDeleted { actor, node, token });
        }
        Event::NodeAdmitted {
            node,
            token,
            cluster,
            by,
        } => {
            state.put_cluster(cluster.clone());
            state.put_join_token(token.clone());
            state.put_node(node.clone());
            let name = node.name.clone();
            state.append_audit(Entry::NodeAdmitted {
                node: node.id,
                name,
                token: token.id,
                by: *by,
            });
        }
        Event::NodeRemoved {
            actor,
            node,
            removed,
            cluster,
        } => {
            state.put_cluster(cluster.clone());
            state.drop_node(*removed);
            state.audit_mut().drop_signatures_of(*removed);
            state.append_audit(Entry::NodeRemoved {
                actor: *actor,
                node: *node,
                removed: *removed,
            });
        }
        Event::AuthorityAdministered {
            actor,
            node,
            act,
            cluster,
        } => {
            state.put_cluster(cluster.clone());
            state.append_audit(Entry::Authority {
                actor: *actor,
                node: *node,
                act: *act,
            });
        }
        Event::SuccessorAdmitted {
            node,
            cluster,
            damaged,
            by,
        } => {
            state.put_cluster(cluster.clone());
            state.put_node(node.clone());
            state.append_audit(Entry::SuccessorAdmitted {
                node: node.id,
                damaged: *damaged,
                by: *by,
            });
        }
        Event::ReplacementCompleted {
            damaged,
            successor,
            cluster,
            by,
        } => {
            state.put_cluster(cluster.clone());
            state.drop_node(*damaged);
            state.audit_mut().drop_signatures_of(*damaged);
            state.append_audit(Entry::ReplacementCompleted {
                damaged: *damaged,
                successor: *successor,
                by: *by,
            });
        }
        Event::RetentionSet(retention) => state.put_retention(*retention),
        Event::AuditPruned { node, checkpoint } => {
            state.audit_mut().prune(*checkpoint);
            state.append_audit(Entry::AuditPruned {
                node: *node,
                first_seq: checkpoint.first_seq(),
                head: checkpoint.head,
            });
        }
        Event::HeadSigned {
            node,
            records,
            signature,
        } => state.audit_mut().sign(*records, *node, signature.clone()),
        Event::CodeQueued {
            code,
            dispatch,
            counts,
            entry,
        } => {
            state.queue_code(code.clone(), *dispatch, &counts.0);
            state.note_strain(dispatch.user, dispatch.token);
            state.append_audit(Entry::CodeQueued(entry.clone()));
        }
        Event::OwnActCounted(counts) => {
            let now_ms = state.stamp().ms;
            state.memory_mut().count(&counts.0, now_ms);
        }
        Event::SessionsEnded(user) => state.end_sessions(*user, None),
        Event::PreferenceNoted { user, preferred } => state.with_user(*user, |user| user.preferred = *preferred),
        Event::MessageReported {
            request,
            dispatch,
            entry,
        } => {
            state.report(*request, *dispatch);
            state.append_audit(Entry::MessageReported(entry.clone()));
        }
        Event::WakeUpSet(phone, secret) => state.with_token(*phone, |phone| phone.secret = secret.clone()),
        Event::LoginHeldBack(judged, user) => state.hold_back(judged, *user),
        Event::WaitingLoginSaved(waiting) => state.memory_mut().put_waiting((**waiting).clone()),
        Event::ApprovalRecorded(entry) => state.append_audit(Entry::Approval(entry.clone())),
        Event::PhoneAnswered(entry) => {
            state.answer_question(entry.token, entry.answer);
            state.note_strain(entry.user, entry.token);
            state.append_audit(Entry::PhoneAnswered(entry.clone()));
        }
        Event::GatewaySaved(gateway) => state.put_gateway(gateway.clone()),
        Event::GatewayDeleted(gateway) => state.drop_gateway(*gateway),
        Event::CaptchaSaved(captcha) => state.put_captcha(captcha.clone()),
        Event::CaptchaDeleted(captcha) => state.drop_captcha(*captcha),
        Event::TicketSpent(spent) => state.spend_ticket(spent),
        Event::TurnTaken {
            gateway,
            turn,
            node,
            until_ms,
        } => state.memory_mut().take_turn((*gateway, *turn), *node, *until_ms),
        Event::TurnEnded { gateway, turn } => state.memory_mut().turns.remove(&(*gateway, *turn)),
        Event::RuleSaved(rule) => state.put_rule(rule.clone()),
        Event::RuleDeleted(rule) => state.drop_rule(*rule),
        Event::ResetProfileSaved(profile) => state.put_reset_profile(profile.clone()),
        Event::ResetProfileDeleted(profile) => state.drop_reset_profile(*profile),
        Event::ResetSaved(id, reset) => state.put_reset(*id, *reset),
        Event::PortalSaved(saved) => {
            if !saved.enabled {
                state.end_sessions_at(saved);
            }
            state.portals_mut().portals.put(saved.clone());
        }
        Event::PortalDeleted(id) => state.portals_mut().portals.remove(*id),
        Event::GeoProfileSaved(saved) => state.portals_mut().geo_profiles.put(saved.clone()),
        Event::GeoProfileDeleted(id) => state.portals_mut().geo_profiles.remove(*id),
        Event::SyslogProfileSaved(saved) => state.portals_mut().syslog_profiles.put(saved.clone()),
        Event::SyslogProfileDeleted(id) => state.portals_mut().syslog_profiles.remove(*id),
        Event::ReplyRuleSaved(rule) => state.reply_rules_mut().put(rule.clone()),
        Event::ReplyRuleDeleted(rule) => state.reply_rules_mut().remove(*rule),
        Event::PendingSaved(pending) => state.put_pending(pending.clone()),
        Event::PendingSettled(pending) => state.drop_pending(*pending),
        Event::RevisionSpent(revision) => state.spend(*revision),
        Event::PasswordRemembered { user, remembered } => {
            state.with_user(*user, |user| user.remembered = Some(Box::new(remembered.clone())));
        }
        Event::PasswordForgotten { user } => state.with_user(*user, |user| user.remembered = None),
        Event::TextSaved(text) => state.put_text(text.clone()),
        Event::TextRemoved { channel, language } => state.drop_text(*channel, language),
        Event::DefaultLanguageSet(default) => state.put_default_language(default.clone()),
        Event::AppearanceSet(appearance) => state.put_appearance(appearance.clone()),
        Event::TrustOffered {
            login,
            user,
            client,
            proof,
        } => state.offer_trust(*login, *user, *client, proof.clone()),
        Event::DeviceTrusted { login, device } => {
            state.memory_mut().offers.remove(login);
            state.devices_mut().put(Arc::new(device.clone()));
        }
        Event::ConsoleSet(settings) => state.put_console(settings.clone()),
        Event::SessionOffered(key, offer) => state.offer_session(*key, offer.clone()),
        Event::SessionSaved(session) => state.put_session(session.clone()),
        Event::SessionEnded(user, session) => state.memory_mut().sessions.remove(&(*user, *session)),
        Event::AllSessionsEnded => state.end_all_sessions(),
        Event::AllTrustEnded => state.forget_devices(),
        Event::KeysSet(keys) => state.put_keys(keys.clone()),
        Event::Resealed(value) => state.reseal(value),
        &Event::KeyActRecorded { actor, node, act } => state.append_audit(Entry::Key { actor, node, act }),
        Event::DeviceUsed(device) => state.note_use(*device),
        Event::DeviceForgotten(device) => state.devices_mut().remove(*device),
        Event::DeviceRevoked { device, user } => {
            state.devices_mut().remove(*device);
            state.with_user(*user, |user| user.epoch = user.epoch.wrapping_add(1));
        }
        Event::PasswordRehashed { user, verifier } => state.with_user(*user, |user| {
            user.password = Some(verifier.clone());
            user.foreign_password = false;
        }),
        Event::LevelRaised { actor, node, to } => {
            state.set_level(*to);
            state.append_audit(Entry::LevelRaised {
                actor: *actor,
                node: *node,
                to: *to,
            });
        }
        Event::TimeTurnedBack {
            node,
            from_ms,
            to_ms,
            leap,
        } => {
            state.turn_back(*to_ms, *leap);
            state.audit_mut().turn_back();
            state.append_audit(Entry::TimeTurnedBack {
                node: *node,
                from_ms: *from_ms,
                to_ms: *to_ms,
            });
        }
        Event::Maintained(maintain) => {
            if let Some(turn) = maintain.turn() {
                state.put_restart_turn(turn);
            }
            state.append_audit(Entry::Maintained(*maintain));
        }
        Event::BackupTaken { actor, node } => state.append_audit(Entry::BackupTaken {
            actor: *actor,
            node: *node,
        }),
    }
}

fn login_entry(judged: &Judged, tokens: &[TokenId], verdict: Verdict, grounds: Grounds) -> LoginEntry {
    LoginEntry {
        verdict,
        user: judged.user.map(|(id, _)| id),
        client: judged.client,
        application: judged.application,
        tokens: tokens.into(),
        fingerprint: judged.fingerprint,
        received_ms: judged.received_ms,
        facts: judged.facts.clone(),
        rule: grounds.rule,
        waiver: grounds.waiver,
        recalled: judged.recalled_ms.is_some(),
        device: grounds.device,
        clock_s: grounds.clock_s,
        after_restore: grounds.after_restore,
        approvers: grounds.approvers[0].map(|_| grounds.approvers.into_iter().flatten().collect()),
    }
}
