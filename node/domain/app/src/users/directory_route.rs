//! Sends each request to a directory on this node's own route, or on a [detour](crate::detours) through a peer.

use std::collections::VecDeque;
use std::sync::Arc;

use async_trait::async_trait;
use minicbor::{Decode, Encode};
use quorate_chap::{MsChapV2, Success};
use quorate_core::{Directory, Origin};
use quorate_message::Message;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};
use zeroize::Zeroizing;

use crate::detours::{Connector, Detours, Extent, Outside, OwnRoute, Passed, RouteHealth, Ticket, Wiped, encoded_len};
use crate::limits;
use crate::ports::{
    ChosenBy, Claim, Contact, Directories, DirectoryRefused, EntryQuery, FoundGroups, GroupQuery, ListedGroup,
    NotChanged, People, Person,
};

const NO_RESULT: &str = "the node that reaches the directory for this one did not answer";

/// A method of [`Directories`] with its arguments. Nodes of different releases exchange it.
#[derive(Encode, Decode)]
pub(super) enum Call {
    #[n(0)]
    Authenticate(#[n(0)] String, #[n(1)] Wiped),
    /// See [`Call::check_mschap`].
    #[n(1)]
    CheckMsChap(#[n(0)] String, #[n(1)] Wiped),
    #[n(2)]
    Find(#[n(0)] String),
    #[n(3)]
    FindUncached(#[n(0)] String),
    #[n(4)]
    FindById(#[n(0)] Box<Origin>),
    #[n(5)]
    FindComputer(#[n(0)] String),
    #[n(6)]
    Identify(#[n(0)] Option<String>, #[n(1)] String),
    #[n(7)]
    SearchGroups(#[n(0)] GroupQuery),
    #[n(8)]
    Locate(#[n(0)] EntryQuery),
    #[n(9)]
    SetPassword(#[n(0)] String, #[n(1)] Chooser, #[n(2)] Wiped),
    #[n(10)]
    WriteContact(#[n(0)] String, #[n(1)] Contact),
    /// The start of a listing, or the rest of one.
    #[n(11)]
    People(#[n(0)] Option<Ticket>),
}

/// See [`ChosenBy`].
#[derive(Encode, Decode)]
pub(super) enum Chooser {
    #[n(0)]
    Owner(#[n(0)] Wiped),
    #[n(1)]
    Recovery,
    #[n(2)]
    Administrator,
}

/// The result of a [`Call`].
#[derive(Encode, Decode)]
pub(super) enum Reply {
    #[n(0)]
    Refused(#[n(0)] DirectoryRefused),
    #[n(1)]
    Person(#[n(0)] Box<Person>),
    /// With the parts of a [`Success`], one after the other.
    #[n(2)]
    Keys(#[n(0)] Box<Person>, #[n(1)] Wiped),
    #[n(3)]
    Claim(#[n(0)] Claim),
    #[n(4)]
    Groups(#[n(0)] FoundGroups),
    #[n(5)]
    Entries(#[n(0)] Vec<ListedGroup>),
    #[n(6)]
    Changed(#[n(0)] Option<u64>),
    #[n(7)]
    NotChanged(#[n(0)] NotChanged),
    /// With a ticket if more follows.
    #[n(8)]
    People(#[n(0)] People, #[n(1)] Option<Ticket>),
}

/// The directories, and the way to them.
pub(super) struct DirectoryRoute {
    pub own: Arc<dyn Directories>,
    /// None on a node that never has peers.
    pub detours: Option<Arc<Detours>>,
}

impl DirectoryRoute {
    /// [`DirectoryRefused::Down`] means that no peer reaches the directory either.
    pub async fn call(&self, directory: &Directory, call: Call, deadline: Instant) -> Reply {
        let Some(detours) = self.detours_of(directory) else {
            return self.call_here(directory, &call, deadline).await;
        };
        let service = self.service_of(detours, directory, &call);
        let to = (Connector::Directories, service);
        let (asked, reply) = match detours.pass_on(to, &call, deadline).await {
            Passed::Done(peer, reply) => (Some(peer), reply),
            Passed::Lost => return Reply::lost(),
            Passed::Kept => (
                None,
                detours.watch(service, self.call_here(directory, &call, deadline)).await,
            ),
        };
        let why = match &reply {
            Reply::Refused(DirectoryRefused::Down(why)) => why.clone(),
            Reply::Refused(DirectoryRefused::Unavailable(_))
            | Reply::NotChanged(NotChanged::Unavailable(_) | NotChanged::Unknown(_)) => {
                detours.suspect(service);
                return reply;
            }
            Reply::Refused(DirectoryRefused::NotFound) | Reply::Claim(Claim::None)
                if asked.is_none() && self.misses_referred_server(directory) =>
            {
                return ask_peer_instead(detours, to, &call, deadline).await.unwrap_or(reply);
            }
            Reply::Refused(_) if asked.is_none() && self.misses_referred_server(directory) => {
                // An unknown name waits for this, so the time would otherwise show that the user exists.
                let _ = detours
                    .peers_after_failure(service, (None, Extent::Part), deadline)
                    .await;
                return reply;
            }
            _ => return reply,
        };
        let has_controller = self
            .own
            .standing(directory)
            .controllers
            .iter()
            .any(|(_, is_up, _)| *is_up);
        let is_referral = asked.is_none() && has_controller && self.misses_referred_server(directory);
        let extent = if is_referral { Extent::Part } else { Extent::Whole };
        // A remembered password or a stored account must not stand in for a directory that a peer can ask.
        let unavailable = Reply::Refused(DirectoryRefused::Unavailable(why));
        let Ok(peers) = detours.peers_after_failure(service, (asked, extent), deadline).await else {
            return unavailable;
        };
        let is_outage = match asked {
            None => peers.is_empty(),
            // A detour also ends because the own route is good again.
            Some(asked) => peers.contains(&asked) || detours.is_down_everywhere(service),
        };
        if is_outage {
            return reply;
        }
        // The password may have arrived, and a second attempt would count towards the directory's lockout.
        if matches!(call, Call::Authenticate(..) | Call::CheckMsChap(..)) {
            return unavailable;
        }
        match detours.pass_on(to, &call, deadline).await {
            // The peer had only the rest of the time, so its failure proves no outage.
            Passed::Done(_, Reply::Refused(DirectoryRefused::Down(_))) | Passed::Lost | Passed::Kept => unavailable,
            Passed::Done(_, reply) => reply,
        }
    }

    /// See [`Directories::people`].
    pub fn people(&self, directory: &Directory) -> mpsc::Receiver<People> {
        let Some(detours) = self.detours_of(directory).cloned() else {
            return self.own.people(directory);
        };
        let ((pages, read), own, directory) = (mpsc::channel(1), self.own.clone(), directory.clone());
        tokio::spawn(async move {
            let to = (Connector::Directories, Outside::Directory(directory.id));
            let soon = || Instant::now() + limits::LISTING_PART;
            // The node may have had no logins that would have shown a fault.
            detours.compare_now(to.1).await;
            let mut passed = detours.pass_on(to, &Call::People(None), soon()).await;
            if matches!(passed, Passed::Kept) {
                let mut listing = own.people(&directory);
                while let Some(part) = listing.recv().await
                    && pages.send(part).await.is_ok()
                {}
                return;
            }
            while let Passed::Done(peer, Reply::People(part, rest)) = passed {
                if pages.send(part).await.is_err() || rest.is_none() {
                    return;
                }
                passed = detours.pass_to(peer, to, &Call::People(rest), soon()).await;
            }
            let _ = pages.send(People::Failed(Message::verbatim(NO_RESULT))).await;
        });
        read
    }

    /// A peer knows only the saved settings, and not those of a draft.
    fn detours_of(&self, directory: &Directory) -> Option<&Arc<Detours>> {
        let detours = self.detours.as_ref()?;
        let state = detours.state();
        let saved = state.directory(directory.id)?;
        let is_saved = std::ptr::eq(&**saved, directory) || saved.adapter == directory.adapter;
        (is_saved && saved.revision == directory.revision).then_some(detours)
    }

    fn misses_referred_server(&self, directory: &Directory) -> bool {
        self.own.standing(directory).referred.iter().any(|(_, is_up, _)| !is_up)
    }

    fn service_of(&self, detours: &Detours, directory: &Directory, call: &Call) -> Outside {
        let (ldap, netlogon) = (Outside::Directory(directory.id), Outside::Netlogon(directory.id));
        if !matches!(call, Call::CheckMsChap(..)) || self.own.standing(directory).netlogon.is_empty() {
            return ldap;
        }
        // The check needs LDAP too, so what is known about that route applies.
        if detours.peers_for(netlogon).is_empty() && !detours.peers_for(ldap).is_empty() {
            detours.suspect(netlogon);
            return ldap;
        }
        netlogon
    }

    async fn call_here(&self, directory: &Directory, call: &Call, deadline: Instant) -> Reply {
        let own = &self.own;
        let person = |found: Result<Person, _>| found.map_or_else(Reply::Refused, |it| Reply::Person(Box::new(it)));
        let unanswered = || Reply::Refused(DirectoryRefused::Unavailable("the search has failed".to_owned()));
        match call {
            Call::Authenticate(name, password) => {
                person(own.authenticate(directory, name, &password.text(), deadline).await)
            }
            Call::CheckMsChap(name, response) => {
                let Some(response) = read_response(&response.0) else {
                    return Reply::lost();
                };
                match own.check_mschap(directory, name, &response, deadline).await {
                    Ok((person, keys)) => {
                        let keys = [&keys.authenticator_response[..], &keys.send_key, &keys.receive_key];
                        Reply::Keys(Box::new(person), Wiped(Zeroizing::new(keys.concat())))
                    }
                    Err(refused) => Reply::Refused(refused),
                }
            }
            Call::Find(name) => person(own.find(directory, name, deadline).await),
            Call::FindUncached(name) => person(own.find_uncached(directory, name, deadline).await),
            Call::FindById(origin) => person(own.find_by_id(directory, origin, deadline).await),
            Call::FindComputer(name) => person(own.find_computer(directory, name, deadline).await),
            Call::Identify(name, address) => {
                let claim = own.identify(directory, name.as_deref(), address, deadline).await;
                claim.map_or_else(Reply::Refused, Reply::Claim)
            }
            Call::SearchGroups(query) => {
                let found = own.search_groups(directory, query, deadline).await;
                found.map_or_else(unanswered, Reply::Groups)
            }
            Call::Locate(query) => {
                let found = own.locate(directory, query, deadline).await;
                found.map_or_else(unanswered, Reply::Entries)
            }
            Call::SetPassword(name, chooser, new) => {
                let old;
                let by = match chooser {
                    Chooser::Owner(password) => {
                        old = password.text();
                        ChosenBy::Owner(&old)
                    }
                    Chooser::Recovery => ChosenBy::Recovery,
                    Chooser::Administrator => ChosenBy::Administrator,
                };
                let set = own.set_password(directory, name, by, &new.text(), deadline).await;
                set.map_or_else(Reply::NotChanged, Reply::Changed)
            }
            Call::WriteContact(name, contact) => {
                let written = own.write_contact(directory, name, contact, deadline).await;
                written.map_or_else(Reply::NotChanged, |()| Reply::Changed(None))
            }
            Call::People(ticket) => {
                let part = timeout_at(deadline, self.list_here(directory, *ticket)).await;
                part.ok().flatten().unwrap_or_else(Reply::lost)
            }
        }
    }

    /// The next part of a listing for a peer.
    async fn list_here(&self, directory: &Directory, ticket: Option<Ticket>) -> Option<Reply> {
        let parked = &self.detours.as_ref()?.parked;
        let (mut listing, mut unsent): (mpsc::Receiver<People>, VecDeque<Person>) = match ticket {
            Some(ticket) => parked.take(ticket)?,
            None => (self.own.people(directory), VecDeque::new()),
        };
        if unsent.is_empty() {
            match listing.recv().await? {
                People::Page(page) => unsent = page.into(),
                end => return Some(Reply::People(end, None)),
            }
        }
        let (mut part, mut bytes) = (Vec::new(), 0);
        while bytes < limits::DETOUR_PART_BYTES
            && let Some(person) = unsent.pop_front()
        {
            bytes += encoded_len(&person);
            part.push(person);
        }
        let rest = parked.put((listing, unsent), limits::LISTING_PART)?;
        Some(Reply::People(People::Page(part), Some(rest)))
    }
}

/// For a name that may be at a server that only a peer reaches. No entry was found, so no password was sent. None if
/// no peer reaches more servers.
async fn ask_peer_instead(
    detours: &Detours,
    to: (Connector, Outside),
    call: &Call,
    deadline: Instant,
) -> Option<Reply> {
    if detours
        .peers_after_failure(to.1, (None, Extent::Part), deadline)
        .await
        .is_err()
    {
        return Some(Reply::lost());
    }
    match detours.pass_on(to, call, deadline).await {
        Passed::Kept => None,
        // The peer had only the rest of the time, so its failure proves no outage.
        Passed::Done(_, Reply::Refused(DirectoryRefused::Down(_))) | Passed::Lost => Some(Reply::lost()),
        Passed::Done(_, reply) => Some(reply),
    }
}

#[async_trait]
impl OwnRoute for DirectoryRoute {
    async fn probe(&self, service: Outside) -> Option<RouteHealth> {
        let (directory, deadline) = (self.directory_of(service)?, Instant::now() + service.pace().patience);
        let with_netlogon = matches!(service, Outside::Netlogon(_));
        self.own.probe(&directory, with_netlogon, deadline).await
    }

    async fn perform(&self, service: Outside, work: &[u8], deadline: Instant) -> Option<Wiped> {
        let (directory, call) = (self.directory_of(service)?, minicbor::decode(work).ok()?);
        Some(Wiped::encoded(&self.call_here(&directory, &call, deadline).await))
    }
}

impl DirectoryRoute {
    fn directory_of(&self, service: Outside) -> Option<Arc<Directory>> {
        let (Outside::Directory(id) | Outside::Netlogon(id)) = service else {
            return None;
        };
        self.detours.as_ref()?.state().directory(id).cloned()
    }
}

impl Call {
    /// The response's parts of fixed length come first.
    pub fn check_mschap(name: &str, response: &MsChapV2) -> Self {
        let parts = [
            &response.authenticator_challenge[..],
            &response.peer_challenge,
            &response.nt_response,
            &response.user_name,
        ];
        Self::CheckMsChap(name.to_owned(), Wiped(Zeroizing::new(parts.concat())))
    }
}

fn read_response(bytes: &[u8]) -> Option<MsChapV2> {
    let (authenticator_challenge, rest) = bytes.split_first_chunk()?;
    let (peer_challenge, rest) = rest.split_first_chunk()?;
    let (nt_response, user_name) = rest.split_first_chunk()?;
    Some(MsChapV2 {
        authenticator_challenge: *authenticator_challenge,
        peer_challenge: *peer_challenge,
        nt_response: *nt_response,
        user_name: Zeroizing::new(user_name.to_vec()),
    })
}

fn read_keys(bytes: &[u8]) -> Option<Success> {
    let (authenticator_response, rest) = bytes.split_first_chunk()?;
    let (send_key, receive_key) = rest.split_first_chunk()?;
    Some(Success {
        authenticator_response: *authenticator_response,
        send_key: *send_key,
        receive_key: receive_key.try_into().ok()?,
    })
}

impl Reply {
    fn lost() -> Self {
        Self::Refused(DirectoryRefused::Unavailable(NO_RESULT.to_owned()))
    }

    pub fn into_person(self) -> Result<Person, DirectoryRefused> {
        match self {
            Self::Person(person) => Ok(*person),
            other => Err(other.into_refusal()),
        }
    }

    pub fn into_keys(self) -> Result<(Person, Success), DirectoryRefused> {
        match self {
            Self::Keys(person, keys) => match read_keys(&keys.0) {
                Some(keys) => Ok((*person, keys)),
                None => Err(Self::lost().into_refusal()),
            },
            other => Err(other.into_refusal()),
        }
    }

    /// Without a result, the change may have been made.
    pub fn into_change(self) -> Result<Option<u64>, NotChanged> {
        match self {
            Self::Changed(set_ms) => Ok(set_ms),
            Self::NotChanged(why) => Err(why),
            _ => Err(NotChanged::Unknown(NO_RESULT.to_owned())),
        }
    }

    pub fn into_refusal(self) -> DirectoryRefused {
        match self {
            Self::Refused(refused) => refused,
            _ => DirectoryRefused::Unavailable(NO_RESULT.to_owned()),
        }
    }
}
