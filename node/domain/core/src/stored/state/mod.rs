//! The state: everything the cluster has agreed on, in memory, as persistent maps.
//!
//! A clone costs a few reference counts, so every reader keeps a complete, immutable snapshot while the next batch is
//! applied. Only [`crate::evolve()`] and [`crate::advance`] write; the functions they use are private to the crate.
//!
//! Tables of objects hold `Arc`s, so a write copies pointers along its path and not users. Indexes (names, networks)
//! are derived, not stored in the image, and maintained by the few functions that put and drop objects.

mod account_ends;
mod accounting;
mod advance_codes;
mod approvals;
mod credentials;
mod daily_limits;
mod devices;
mod domains;
mod expiring;
mod fatigue;
mod grants;
mod identifiers;
mod image;
mod invitations;
mod isolations;
mod kept_restrictions;
mod locks;
mod machines;
mod mapped_groups;
mod memory;
mod name_order;
mod network_sessions;
mod networks;
mod notices;
mod other_names;
mod prefetch;
mod proofs;
mod radius_sessions;
mod recent_passwords;
mod renewals;
mod resets;
mod risk;
mod saved_codes;
mod scope_filter;
mod sealed;
mod serial_blocks;
mod sessions;
mod sso;
mod stations;
mod table;
mod tickets;
mod time_jumps;
mod token_counts;
mod turn_back;
mod turn_back_logins;
mod user_index;
mod write;

use std::{net::IpAddr, ops::Bound, sync::Arc};

use imbl::{OrdMap, OrdSet};

pub use self::account_ends::EndStep;
pub use self::credentials::{CredentialRef, CredentialStatus, ListedCredential};
pub use self::identifiers::Identifier;
pub use self::image::{DamagedImage, DecodedRow, StateBuilder};
pub(crate) use self::memory::{
    Delay, Memory, RememberedVerdict, SendCount, SourceDigest, TrustOffer, next_midnight_ms,
};
pub use self::notices::Notice;
pub use self::recent_passwords::RecentPassword;
pub use self::scope_filter::ScopeFilter;
pub use self::sealed::{Resealed, SealedPlace};
pub use self::time_jumps::TimeJump;
pub use self::turn_back::ClockJump;
use self::{devices::Devices, machines::Fleet, name_order::NameOrder, networks::Networks};
pub(crate) use self::{expiring::Expiring, table::Table};
use crate::{
    audit::Chain,
    cluster_settings::ClusterSettings,
    stored::{
        configured::{
            ApplicationId, Client, ClientId, Configured, Directory, DirectoryId, Gateway, ReplyTexts, Stores,
        },
        records::{
            ApiToken, Appearance, Channel, Cluster, ConsoleSettings, DefaultLanguage, Dispatch, Evaluation, JoinToken,
            MessageText, Node, Pending, PhoneAnswer, PhoneVerdict, Policy, RestartTurn, Retention, SentCode,
            TextPurpose, Token, User, UserName,
        },
    },
    values::{
        ids::{
            ApiTokenId, CodeId, ConversationId, Fingerprint, JoinTokenId, LoginDigest, NameDigest, NodeId, PendingId,
            Revision, Stamp, TokenId, UserId,
        },
        level::{Level, LevelRule},
    },
};

/// Everything the cluster has agreed on, at one instant.
#[derive(Debug, Clone, Default)]
pub struct State {
    level: Level,
    stamp: Stamp,
    time_history: Arc<time_jumps::TimeHistory>,
    revision: Revision,
    policy: Policy,
    retention: Retention,
    console: ConsoleSettings,
    cluster: Option<Arc<Cluster>>,
    users: Table<UserId, Arc<User>>,
    tokens: Table<TokenId, Arc<Token>>,
    /// Behind one pointer, so that the cost of a clone does not grow with the number of kinds.
    stores: Arc<Stores>,
    api_tokens: OrdMap<ApiTokenId, Arc<ApiToken>>,
    join_tokens: OrdMap<JoinTokenId, Arc<JoinToken>>,
    nodes: OrdMap<NodeId, Arc<Node>>,
    restart_turn: Option<RestartTurn>,
    memory: Memory,
    audit: Chain,
    /// For lists. A single name is found much faster by its digest.
    name_order: NameOrder,
    name_digests: Table<NameDigest, UserId>,
    /// Digests of the other names of directory users. Several users can list the same one.
    other_names: OrdSet<([u8; 16], UserId)>,
    acquisitions: identifiers::Acquisitions,
    api_token_names: OrdMap<Box<str>, ApiTokenId>,
    networks: Networks,
    stock: OrdSet<TokenId>,
    token_counts: token_counts::TokenCounts,
    /// Keyed by directory and the user's ID there.
    people: OrdMap<(DirectoryId, Box<str>), UserId>,
    kept: Arc<kept_restrictions::KeptTable>,
    /// Users who are super admins and can log in.
    super_admins: OrdSet<UserId>,
    /// The users who may use the console.
    administrators: OrdSet<UserId>,
    user_index: Arc<user_index::UserIndex>,
    mapped_groups: mapped_groups::MappedGroups,
    pending: OrdMap<PendingId, Arc<Pending>>,
    texts: OrdMap<(Channel, Box<str>), Arc<MessageText>>,
    default_language: DefaultLanguage,
    appearance: Arc<Appearance>,
    cluster_settings: Arc<ClusterSettings>,
    devices: Devices,
    fleet: Arc<Fleet>,
    serial_blocks: serial_blocks::SerialBlocks,
    isolations: Arc<isolations::Isolations>,
    forked: Option<Arc<isolations::Forked>>,
    /// Never set in the replicated state.
    filter: Option<Arc<ScopeFilter>>,
}

impl State {
    /// The state before the first command.
    pub fn new() -> Self {
        Self::default()
    }

    /// The feature level in force.
    pub fn level(&self) -> Level {
        self.level
    }

    /// Replicated time: of the last command applied, or of an earlier one if that was later.
    pub fn stamp(&self) -> Stamp {
        self.stamp
    }

    /// The revision of the last administrative command.
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// The revision of the next administrative command.
    pub(crate) fn next_revision(&self) -> Revision {
        Revision(self.revision.0.saturating_add(1))
    }

    /// What applies to every login.
    pub fn policy(&self) -> &Policy {
        &self.policy
    }

    /// The latest turn to restart. That of a node that is no longer a member has ended.
    pub fn restart_turn(&self) -> RestartTurn {
        let turn = self.restart_turn.unwrap_or_default();
        let holder = turn.holder.filter(|holder| self.nodes.contains_key(holder));
        RestartTurn { holder, ..turn }
    }

    /// How much of the audit is kept.
    pub fn retention(&self) -> &Retention {
        &self.retention
    }

    /// How the pages look.
    pub fn appearance(&self) -> &Arc<Appearance> {
        &self.appearance
    }

    /// What every node uses unless its own file says otherwise.
    pub fn cluster_settings(&self) -> &ClusterSettings {
        &self.cluster_settings
    }

    /// The cluster's identity; none before the cluster is founded.
    pub fn cluster(&self) -> Option<&Arc<Cluster>> {
        self.cluster.as_ref()
    }

    /// The audit chain: its head and the records of the open segment.
    pub fn audit(&self) -> &Chain {
        &self.audit
    }

    /// A user by ID.
    pub fn user(&self, id: UserId) -> Option<&Arc<User>> {
        self.shows_user(id).then(|| self.users.get(&id))?
    }

    /// A user by canonical name.
    pub fn user_by_name(&self, name: &UserName) -> Option<&Arc<User>> {
        self.user(*self.name_digests.get(&NameDigest(name.digest()))?)
    }

    /// Users in the order of their names, starting after `after`.
    pub fn users_after(&self, after: Option<&UserName>) -> impl Iterator<Item = &Arc<User>> + use<'_> {
        self.name_order.after(&self.users, after).filter_map(|id| self.user(id))
    }

    /// Users in the order of their IDs, which is much faster than that of their names.
    pub fn users_by_id(&self) -> impl Iterator<Item = &Arc<User>> + '_ {
        self.prepare_scan();
        let shown = self.users.iter().filter(|(id, _)| self.shows_user(**id));
        shown.map(|(_, user)| user)
    }

    /// The same, starting after `after`. Its cost depends only on how many are taken.
    pub fn users_after_id(&self, after: Option<UserId>) -> impl Iterator<Item = &Arc<User>> + '_ {
        let users = self.users.range(after.unwrap_or_default()..=UserId(u64::MAX));
        let shown = users.filter(move |(id, _)| Some(**id) != after && self.shows_user(**id));
        shown.map(|(_, user)| user)
    }

    /// How many users there are.
    pub fn user_count(&self) -> usize {
        self.filter().map_or(self.users.len(), |_| self.users_by_id().count())
    }

    /// The users who may use the console, in the order of their IDs.
    pub fn administrators(&self) -> impl Iterator<Item = &Arc<User>> + '_ {
        self.administrators.iter().filter_map(|id| self.user(*id))
    }

    /// Whether anyone may use the console.
    pub fn has_administrator(&self) -> bool {
        !self.administrators.is_empty()
    }

    /// A token by ID.
    pub fn token(&self, id: TokenId) -> Option<&Arc<Token>> {
        self.tokens.get(&id).filter(|token| self.shows_token(token))
    }

    /// The tokens of a user, oldest first.
    pub fn tokens_of(&self, user: UserId) -> impl Iterator<Item = &Arc<Token>> + '_ {
        let ids = self.user(user).into_iter().flat_map(|user| user.tokens.iter());
        ids.filter_map(|id| self.token(*id))
    }

    /// Whether the user has a static code, which is the same kind of factor as a password.
    pub(crate) fn has_static_code(&self, user: UserId) -> bool {
        self.tokens_of(user)
            .any(|it| it.kind.code_kind() == crate::CodeKind::Static)
    }

    /// Tokens in stock, in the order of their IDs, starting after `after`.
    pub fn stock_after(&self, after: Option<TokenId>) -> impl Iterator<Item = &Arc<Token>> + '_ {
        let start = after.map_or(Bound::Unbounded, Bound::Excluded);
        self.stock
            .range((start, Bound::Unbounded))
            .filter_map(|id| self.token(*id))
    }

    /// How many tokens are in stock.
    pub fn stock_count(&self) -> usize {
        self.filter()
            .map_or(self.stock.len(), |_| self.stock_after(None).count())
    }

    /// Tokens in the order of their IDs, starting after `after`.
    pub fn tokens_after(&self, after: Option<TokenId>) -> impl Iterator<Item = &Arc<Token>> + '_ {
        self.prepare_scan();
        let tokens = self.tokens.range(after.unwrap_or_default()..=TokenId(u64::MAX));
        tokens
            .map(|(_, token)| token)
            .filter(move |token| Some(token.id) != after && self.shows_token(token))
    }

    /// How many tokens there are.
    pub fn token_count(&self) -> usize {
        self.filter()
            .map_or(self.tokens.len(), |_| self.tokens_after(None).count())
    }

    /// How many clients there are.
    pub fn client_count(&self) -> usize {
        ClientId::count(self)
    }

    /// Clients that may have sent a packet from this address: longest prefix first, then by ID. Includes disabled ones.
    pub fn client_candidates(&self, address: IpAddr) -> impl Iterator<Item = &Arc<Client>> + '_ {
        self.networks.candidates(address).filter_map(|id| self.client(id))
    }

    /// The policy, with an application's own values.
    pub(crate) fn policy_in(&self, client: ClientId, application: ApplicationId, user: &User) -> Policy {
        let own = self.application(application).map(|application| application.own);
        let kind = self.client_kind(client);
        let own = own.zip(kind).map(|(own, kind)| self.own_rules(own, kind, user));
        own.unwrap_or_default().over(self.policy())
    }

    /// The widest window for time-based codes, of the policy or of an application.
    pub(crate) fn widest_totp_window(&self) -> u8 {
        let own = self.applications().filter_map(|it| it.own.totp_window);
        own.fold(self.policy.totp_window, u8::max)
    }

    /// The texts that users see through a client.
    pub fn replies(&self, client: &Client) -> Option<&ReplyTexts> {
        Some(&self.application(client.application)?.replies)
    }

    /// The directory whose users are in this domain, by any of its names.
    pub fn directory_of_domain(&self, domain: &str) -> Option<&Arc<Directory>> {
        self.directories().find(|directory| directory.is_called(domain))
    }

    /// The user's directory; none for a local user.
    pub(crate) fn directory_of(&self, user: &User) -> Option<&Arc<Directory>> {
        self.directory(user.origin.as_ref()?.directory)
    }

    /// The user's directory, if it can be asked.
    pub fn enabled_directory_of(&self, user: &User) -> Option<&Arc<Directory>> {
        self.directory_of(user).filter(|directory| directory.enabled)
    }

    /// The user name that is meant by a folded input. A further name of a domain is replaced by the domain's own name.
    /// A name without a domain that no local user has means a user of the default directory.
    pub fn meant(&self, name: &UserName) -> UserName {
        let name = self.in_own_domain(name);
        match self.directories().find(|directory| directory.is_default()) {
            Some(directory) if name.domain.is_empty() && self.user_by_name(&name).is_none() => {
                UserName::new(&directory.domain, &name.name)
            }
            _ => name,
        }
    }

    /// The user name, with the domain's own name in place of a further one. The local domain has none.
    pub fn in_own_domain(&self, name: &UserName) -> UserName {
        if self.policy.local_domains.contains(&name.domain) {
            return UserName::new("", &name.name);
        }
        match self.directory_of_domain(&name.domain) {
            Some(directory) if directory.domain != name.domain => UserName::new(&directory.domain, &name.name),
            Some(_) | None => name.clone(),
        }
    }

    /// When the remembered password of a user was accepted, as long as it may be used.
    pub(crate) fn recalled_ms(&self, user: &User, now_ms: u64) -> Option<u64> {
        Some(self.directory_of(user)?.recalled(user, now_ms)?.at_ms)
    }

    /// The users with a name in this domain, including local users without a directory.
    pub fn users_of_domain<'a>(&'a self, domain: &'a str) -> impl Iterator<Item = &'a Arc<User>> + 'a {
        let users = self.users_after(Some(&UserName::new(domain, "")));
        users.take_while(move |user| *user.name.domain == *domain)
    }

    /// What authenticator apps show above the codes of new tokens.
    pub fn issuer(&self) -> String {
        let own = self.policy().issuer.as_deref();
        own.map_or_else(|| self.appearance().issuer(), str::to_owned)
    }

    /// Whether a plan can depend on the location of an address.
    pub fn has_place_rules(&self) -> bool {
        self.rules().any(|rule| rule.enabled && !rule.when.places.is_empty())
    }

    /// The user with this ID in the directory.
    pub fn person(&self, directory: DirectoryId, unique_id: &str) -> Option<&Arc<User>> {
        if unique_id.is_empty() {
            return None;
        }
        self.user(*self.people.get(&(directory, unique_id.into()))?)
    }

    /// Users of a directory, in the order of their IDs there.
    pub fn people_of(&self, directory: DirectoryId) -> impl Iterator<Item = &Arc<User>> + '_ {
        let rows = self.people.range((directory, Box::default())..);
        rows.take_while(move |((of, _), _)| *of == directory)
            .filter_map(|(_, id)| self.user(*id))
    }

    /// A bearer token by ID.
    pub fn api_token(&self, id: ApiTokenId) -> Option<&Arc<ApiToken>> {
        self.api_tokens.get(&id)
    }

    /// Bearer tokens in the order of their names.
    pub fn api_tokens(&self) -> impl Iterator<Item = &Arc<ApiToken>> + '_ {
        self.api_token_names.values().filter_map(|id| self.api_token(*id))
    }

    /// How many users and bearer tokens have the permissions of a super admin.
    pub fn super_admin_count(&self) -> usize {
        let tokens = self.api_tokens.values();
        self.super_admins.len() + tokens.filter(|token| token.is_active_super_admin()).count()
    }

    /// A join token by ID.
    pub fn join_token(&self, id: JoinTokenId) -> Option<&Arc<JoinToken>> {
        self.join_tokens.get(&id)
    }

    /// Join tokens in the order of their IDs.
    pub fn join_tokens(&self) -> impl Iterator<Item = &Arc<JoinToken>> + '_ {
        self.join_tokens.values()
    }

    /// An admitted node.
    pub fn node(&self, id: NodeId) -> Option<&Arc<Node>> {
        self.nodes.get(&id)
    }

    /// Whether this node may hold secrets: it is known, and no witness.
    pub fn is_full_node(&self, id: NodeId) -> bool {
        self.node(id).is_some_and(|node| !node.witness)
    }

    /// Whether this node is admitted, and must not vote or lead.
    pub fn is_replica(&self, id: NodeId) -> bool {
        self.node(id).is_some_and(|node| node.replica)
    }

    /// Whether this node is a replica that gets few heartbeats and probes. Before level 5, it may expect more.
    pub fn is_paced(&self, id: NodeId) -> bool {
        self.is_replica(id) && self.level.has(LevelRule::PacedReplicas)
    }

    /// Admitted nodes in the order of their numbers; removed ones are not among them.
    pub fn nodes(&self) -> impl Iterator<Item = &Arc<Node>> + '_ {
        self.nodes.values()
    }

    /// The unused code that was sent to a token last; it may have expired.
    pub fn sent_code(&self, token: TokenId) -> Option<&Arc<SentCode>> {
        self.memory.sent_codes.find(&token)
    }

    /// What a phone's answer to a question means; none while it may still answer.
    pub fn phone_says(&self, phone: TokenId, question: CodeId, now_ms: u64) -> Option<PhoneVerdict> {
        let sent = self.sent_code(phone).filter(|sent| sent.id == question);
        let (Some(sent), Some(token)) = (sent, self.token(phone)) else {
            return Some(PhoneVerdict::Nothing);
        };
        let asked = sent.question.as_ref()?;
        let is_over = sent.expires_ms <= now_ms || asked.is_void(self, token.user);
        match asked.answer {
            Some(PhoneAnswer::Denied | PhoneAnswer::WrongNumber | PhoneAnswer::Reported) => Some(PhoneVerdict::No),
            _ if is_over || asked.is_answered_elsewhere => Some(PhoneVerdict::Nothing),
            Some(PhoneAnswer::Approved) => Some(PhoneVerdict::Yes),
            None => None,
        }
    }

    /// Whether another phone has answered this phone's question, and this one can still report the login as fraud.
    pub fn may_still_report(&self, phone: &Token, now_ms: u64) -> bool {
        let Some(sent) = self.sent_code(phone.id).filter(|sent| now_ms < sent.expires_ms) else {
            return false;
        };
        let is_open = |it: &crate::PhoneQuestion| it.answer.is_none() && !it.is_void(self, phone.user);
        sent.question
            .as_ref()
            .is_some_and(|it| it.is_answered_elsewhere && is_open(it))
    }

    /// The status of a request to send a code, while it is remembered.
    pub fn dispatch(&self, request: Fingerprint) -> Option<&Dispatch> {
        self.memory.dispatches.find(&request)
    }

    /// Whether this gateway takes another message, as of this state.
    pub fn has_turn(&self, gateway: &Gateway) -> bool {
        let held = || self.memory.turns_at(gateway.id, self.stamp.ms);
        gateway.at_once.is_none_or(|at_once| held() < at_once.into())
    }

    /// Whether a conversation already has its verdict, as long as that is remembered.
    pub fn is_spent(&self, conversation: ConversationId) -> bool {
        self.memory().conversations.find(&conversation).is_some()
    }

    /// The accept of this login, if its device sends it again as another request.
    pub(crate) fn accepted_login(&self, judged: &Evaluation, now_ms: u64) -> Option<&RememberedVerdict> {
        self.memory.logins.find_at(&self.login_key(judged)?, now_ms)
    }

    /// Under what an accepted login is remembered. An LDAP bind is not found again after a new password, a change to
    /// its application, or while its token is suspended.
    fn login_key(&self, judged: &Evaluation) -> Option<LoginDigest> {
        let login = judged.login?;
        if self.client(judged.client).is_none_or(|client| client.ldap.is_none()) {
            return Some(login);
        }
        let mut terms = crate::values::codec::to_bytes(&judged.password_revision);
        if self.level >= Level::FOURTH {
            let has_suspension = |(user, _)| crate::method::has_suspension(self.tokens_of(user), self.stamp.ms);
            let application = (judged.application, judged.application_revision);
            terms.extend(crate::values::codec::to_bytes(&(
                application,
                judged.user.is_some_and(has_suspension),
            )));
        }
        Some(LoginDigest(crate::values::digest::digest_16(
            b"bind",
            &[&login.0, &terms],
        )))
    }

    /// Whether anything is remembered about this request.
    pub fn remembers_request(&self, request: Fingerprint) -> bool {
        self.memory.verdicts.find(&request).is_some() || self.dispatch(request).is_some()
    }

    /// Whether an accept of this login is remembered.
    pub fn remembers_login(&self, login: LoginDigest) -> bool {
        let is_stored = |key| self.memory.logins.find(&key).is_some();
        is_stored(login) || is_stored(Self::bind_marker(login))
    }

    /// A bind is stored under a key that is known only once it is evaluated. This second row shows beforehand which
    /// application key its digest was made with, so that it is recognised across a rotation.
    fn bind_marker(login: LoginDigest) -> LoginDigest {
        LoginDigest(crate::values::digest::digest_16(b"bind marker", &[&login.0]))
    }

    /// A pending change.
    pub fn pending_change(&self, id: PendingId) -> Option<&Arc<Pending>> {
        self.pending.get(&id)
    }

    /// The pending changes, in no particular order.
    pub fn pending(&self) -> impl Iterator<Item = &Arc<Pending>> + '_ {
        self.pending.values()
    }

    /// The text that an operator has set, if any.
    pub fn text(&self, purpose: TextPurpose, channel: Channel, language: &str) -> Option<&Arc<MessageText>> {
        self.texts.get(&(channel, purpose.key(language)))
    }

    /// All texts that operators have set, by channel and language.
    pub fn texts(&self) -> impl Iterator<Item = &Arc<MessageText>> + '_ {
        self.texts.values()
    }

    /// The language of messages to users whose own language has no text.
    pub fn default_language(&self) -> &DefaultLanguage {
        &self.default_language
    }

    /// How many request fingerprints are remembered.
    pub fn fingerprint_count(&self) -> usize {
        self.memory.verdicts.len()
    }

    pub(crate) fn memory(&self) -> &Memory {
        &self.memory
    }

    pub(crate) fn api_token_by_name(&self, name: &str) -> Option<&Arc<ApiToken>> {
        self.api_token(*self.api_token_names.get(name)?)
    }

    pub(crate) fn stores(&self) -> &Stores {
        &self.stores
    }

    /// A network of these settings that has no room for another RADIUS client.
    pub fn crowded_network<'a>(
        &self,
        settings: &'a crate::ClientSettings,
        client: ClientId,
    ) -> Option<&'a crate::Cidr> {
        let mut networks = settings.radius_networks().iter();
        networks.find(|network| !self.networks.has_room(network, client))
    }

    /// Whether a user has to wait after wrong passwords from a source that is not a client.
    pub fn own_password_delayed(&self, user: UserId, source: std::net::IpAddr, now_ms: u64) -> bool {
        let delay = self.memory.delays.find(&(user, SourceDigest::of_own(source)));
        delay.is_some_and(|delay| now_ms < delay.until_ms)
    }

    /// Whether wrong passwords of this user are remembered, from any source.
    pub(crate) fn has_wrong_passwords(&self, user: UserId) -> bool {
        self.memory.delays_of(user).next().is_some()
    }

    /// Whether wrong passwords are remembered for any name that no user had.
    pub(crate) fn has_name_delays(&self) -> bool {
        self.memory.name_delays.len() > 0
    }

    /// Whether the source of a login has to wait after wrong passwords. Those from before a directory user's first
    /// login count too, or a right guess among parallel ones would be accepted.
    pub(crate) fn password_delayed(&self, user: UserId, judged: &Evaluation, now_ms: u64) -> bool {
        let delay = self.memory.delays.find(&(user, self.password_source(user, judged)));
        let by_name = |user: &Arc<User>| user.origin.is_some() && self.name_delayed(&user.name, judged, now_ms);
        delay.is_some_and(|delay| now_ms < delay.until_ms)
            || (self.has_name_delays() && self.user(user).is_some_and(by_name))
    }

    /// Whether the source of a login has to wait after wrong passwords for a name that no user had.
    pub(crate) fn name_delayed(&self, name: &UserName, judged: &Evaluation, now_ms: u64) -> bool {
        let source = SourceDigest::of(judged, self.level).with_name(name);
        let delay = self.memory.name_delays.find(&source);
        delay.is_some_and(|delay| now_ms < delay.until_ms)
    }
}
