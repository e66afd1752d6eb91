//! Logins of computers by EAP-TLS, and MAC authentication bypass.
//!
//! Neither is a user's login: nothing is used up or remembered, so the log has no verdict, only an audit record. A quorum
//! confirms this node's state first, so that an acknowledged change of the client counts.

use quorate_core::audit::{RelayedEntry, RelayedKind};
use quorate_core::gate::{Admission, Basis, admit};
use quorate_core::login::Credential;
use quorate_core::plan::LoginContext;
use quorate_core::reply::{self, Reply, ReplyKind, text_for_strangers};
use quorate_core::{Client, Failure, MacAddress, Reason, State, Station, User, Verdict};
use quorate_credentials::fold_text;

use crate::authenticate::evaluate::silence_of;
use crate::authenticate::reply::Asked;
use crate::authenticate::{AccessRequest, Answer, Authenticator, Decision, Silence};
use crate::clients::received::received_text;
use crate::cluster::isolation::barrier_for;
use crate::limits;
use crate::ports::DirectoryRefused;
use crate::users::directory_user::read_account;
use crate::users::names::user_named_at;

type Outcome = Result<(Admission, Reply), Reason>;

impl AccessRequest {
    /// The name of the computer in a verified certificate, if the client allows computers: a DNS name from
    /// `host/pc1.corp.example`, or an account's name from `PC1$@corp.example`.
    #[must_use]
    pub fn computer_name(&self) -> Option<&str> {
        self.client.radius().computer_directory?;
        self.network.as_ref()?.certificate.as_ref()?;
        let name = str::from_utf8(&self.user_name).ok()?.split('@').next()?;
        let name = name.strip_prefix("host/").or(name.ends_with('$').then_some(name));
        name.filter(|_| matches!(self.credential, Credential::Absent))
    }
}

impl Authenticator {
    /// Which kind of equipment logs in, if it is not a user.
    pub(in crate::authenticate) fn equipment_of(&self, access: &AccessRequest, asked: &Asked) -> Option<RelayedKind> {
        if !access.client.radius().admits_equipment() {
            return None;
        }
        let is_computer = access.computer_name().is_some();
        let is_bypass = || self.is_bypass(access, asked).then_some(RelayedKind::MacBypass);
        is_computer.then_some(RelayedKind::Computer).or_else(is_bypass)
    }

    /// Whether a network device asks about the MAC address that it has seen. Its password proves nothing and is ignored.
    fn is_bypass(&self, access: &AccessRequest, asked: &Asked) -> bool {
        let state = self.deps.state();
        let is_eap = access.network.as_ref().is_some_and(|it| it.method.is_eap())
            || matches!(access.credential, Credential::Refused(it) if it != Failure::ChapUsed);
        let is_seen = |named| self.context_of(&state, asked, &access.client, None).bypass_address() == Some(named);
        access.client.radius().mac_bypass.is_some()
            && (!is_eap && access.state.is_none())
            && MacAddress::read(&access.user_name).is_some_and(is_seen)
            // The device would take the accept for that user's.
            && user_named_at(&state, &access.client, &received_text(&access.user_name)).is_none()
    }

    pub(in crate::authenticate) async fn authenticate_equipment(
        &self,
        kind: RelayedKind,
        access: &AccessRequest,
        asked: &Asked,
    ) -> Result<Answer, Silence> {
        let deadline = access.received + limits::LOGIN_DEADLINE;
        let confirmed = barrier_for(&*self.deps.replica, access.client.id, self.deps.now_ms(), deadline);
        confirmed.await.map_err(silence_of)?;
        let outcome = match access.computer_name() {
            Some(name) => self.check_computer(access, asked, name).await?,
            None => self.check_bypass(asked),
        };
        let entry = RelayedEntry {
            kind,
            verdict: outcome
                .as_ref()
                .map_or_else(|reason| Verdict::Reject(*reason), |_| Verdict::Accept),
            node: self.deps.node,
            client: access.client.id,
            source: access.source.to_canonical(),
            name: received_text(&access.user_name).into(),
            user: None,
            station: access.calling_station_id.as_deref().map(|it| received_text(it).into()),
            logins: None,
        };
        self.record_relayed(entry).await?;
        let (decision, reply) = match outcome {
            Ok((admission, reply)) => (Decision::Accept(admission), reply),
            Err(reason) => {
                let text = text_for_strangers(&self.deps.state(), &access.client, ReplyKind::Reject);
                (Decision::Reject(reason), Reply::saying(text))
            }
        };
        Ok(Answer {
            reply,
            ..Answer::new(decision, None)
        })
    }

    fn check_bypass(&self, asked: &Asked) -> Outcome {
        let state = self.deps.state();
        let client = state.client(asked.client.id).ok_or(Reason::ClientDisabled)?;
        let context = self.context_of(&state, asked, client, None);
        let listed = context.bypass_address().and_then(|it| client.radius().bypass_of(it));
        let stand_in = listed.map(|it| it.stand_in());
        let context = LoginContext {
            user: stand_in.as_ref(),
            name: stand_in.as_ref().map(|it| &it.name),
            ..context
        };
        let admission = admit(&state, Basis::MacBypass(&context), context.now_ms)?;
        Ok((admission, self.attributes(&state, &context, reply::reply_to_bypass)))
    }

    async fn check_computer(&self, access: &AccessRequest, asked: &Asked, name: &str) -> Result<Outcome, Silence> {
        self.require_clock()?;
        let deadline = access.received + limits::LOGIN_DEADLINE;
        let id = access.client.radius().computer_directory;
        if let Some(id) = id {
            // Computers are not stored, so each of them may be new in the base.
            self.follow_base(id, deadline).await?;
        }
        let state = self.deps.state();
        let directory = id.and_then(|id| state.directory(id));
        let Some(directory) = directory.filter(|it| it.enabled) else {
            return Ok(Err(Reason::DisabledInDirectory));
        };
        // The same CA may issue certificates to computers of the same name in another domain.
        let realm = received_text(&access.user_name)
            .split_once('@')
            .map(|(_, realm)| fold_text(realm));
        if realm.is_some_and(|realm| !directory.is_called(&realm)) {
            return Ok(Err(Reason::UnknownComputer));
        }
        let account = match self.deps.directories.find_computer(directory, name, deadline).await {
            Ok(account) => account,
            Err(DirectoryRefused::Unavailable(_) | DirectoryRefused::Down(_)) => return Err(Silence::Directory),
            Err(_) => return Ok(Err(Reason::UnknownComputer)),
        };
        // The other names in the searches select no computers, so those need no confirmation here.
        if self.base_binding(directory).is_some_and(|base| base.is_recreated()) {
            return Ok(Err(Reason::DisabledInDirectory));
        }
        if account.is_locked {
            return Ok(Err(Reason::LockedInDirectory));
        }
        let Ok((account_name, origin)) = read_account(&state, directory, &account) else {
            return Ok(Err(Reason::UnknownComputer));
        };
        let needs_whole_state = state.level().has(quorate_core::LevelRule::UnknownComputerState);
        if origin.active && origin.is_state_unknown && (needs_whole_state || account.hides_account_control) {
            return Err(Silence::Directory);
        }
        Ok(self.admit_computer(access, asked, name, &User::of_computer(account_name, origin)))
    }

    fn admit_computer(&self, access: &AccessRequest, asked: &Asked, name: &str, computer: &User) -> Outcome {
        let state = self.deps.state();
        let client = state.client(asked.client.id).ok_or(Reason::ClientDisabled)?;
        let context = LoginContext {
            network: access.network.as_ref(),
            ..self.context_of(&state, asked, client, Some(computer))
        };
        let admission = admit(&state, Basis::Computer(&context), context.now_ms)?;
        let outer = access.network.as_ref().and_then(|it| it.outer_name.as_ref());
        if outer.is_some_and(|outer| !may_call_itself(&state, client, &outer.name, [name, &computer.name.name])) {
            return Err(Reason::OuterNameMismatch);
        }
        Ok((admission, self.attributes(&state, &context, reply::reply)))
    }
}

/// Whether a computer with these names may use this outer name. Some devices grant rights by it, so it must not be one
/// that a user or another computer could have.
fn may_call_itself(state: &State, client: &Client, outer: &str, [name, account]: [&str; 2]) -> bool {
    let folded = outer.to_lowercase();
    let bare = folded.split('@').next().and_then(|it| it.rsplit('\\').next());
    let bare = bare.unwrap_or_default();
    let short = account.trim_end_matches('$');
    let is_own = match bare.strip_prefix("host/") {
        Some(host) if name.ends_with('$') => host.split('.').next() == Some(short),
        Some(host) => host == short || host.eq_ignore_ascii_case(name),
        None => bare == account || folded.eq_ignore_ascii_case(name),
    };
    let is_address = matches!(Station::read(outer.as_bytes()), Station::Address(_) | Station::Mac);
    let is_anonymous = ["", "anonymous"].contains(&bare) || is_address;
    (is_own || (is_anonymous && !client.radius().requires_own_outer_name))
        && !outer.contains('\0')
        && user_named_at(state, client, outer).is_none()
}
