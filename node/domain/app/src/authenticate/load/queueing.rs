//! How a login waits for slow work: in whose lane, for how long, and whether it goes first.

use std::hash::BuildHasher;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use quorate_core::login::OpenedState;
use quorate_core::{Client, Station, UserId, site_of};
use quorate_queue::{Lane, LastCopy, Patience, Precedence, Source, Ticket};
use tokio::time::Instant;

use crate::authenticate::{AccessRequest, Authenticator, Login, WaitingNas, state_text};

impl Authenticator {
    /// Whether a request answers a challenge that has followed a verified factor. Overload drops others first.
    #[must_use]
    pub fn follows_verified_factor(&self, access: &AccessRequest) -> bool {
        let Some(sealed) = access.state.as_deref().map(state_text::read) else {
            return false;
        };
        let verified = self.verified_user(&self.open_state(&self.deps.state(), access, &sealed));
        // Someone with one stolen factor can answer the same challenge again and again.
        verified.is_some_and(|user| self.answers_in_overload.lock().take(user, self.deps.now_ms()))
    }

    /// The ticket for work that a listener does itself, such as a TLS handshake.
    pub fn ticket_of(
        &self,
        (client, sender): (&Client, IpAddr),
        (user_name, station): (&[u8], Option<&[u8]>),
        received: Instant,
        nas: Option<Arc<dyn WaitingNas>>,
    ) -> Ticket {
        let lane = Lane {
            client: client.id.0,
            source: self.source(sender, station),
            user: self.lanes.hash_one(user_name),
        };
        Ticket {
            patience: Some(patience(client, received, nas)),
            ..lane.into()
        }
    }

    pub(in crate::authenticate) fn ticket(&self, login: &Login) -> Ticket {
        let verified = login.opened.as_ref().and_then(|it| self.verified_user(it));
        Ticket {
            lane: self.lane(login),
            // A browser waits for as long as it takes.
            patience: login
                .seen_browser
                .is_none()
                .then(|| patience(&login.client, login.received, login.nas.clone())),
            precedence: verified.map_or(Precedence::New, |user| Precedence::Verified(user.0)),
        }
    }

    pub(in crate::authenticate) fn lane(&self, login: &Login) -> Lane {
        let request = &login.request;
        Lane {
            client: request.client.0,
            source: self.source(request.source, request.calling_station_id.as_deref()),
            user: match &request.user {
                Some(name) => self.lanes.hash_one(self.deps.state().meant(name)),
                None => self.lanes.hash_one(&request.user_name),
            },
        }
    }

    fn source(&self, sender: IpAddr, station: Option<&[u8]>) -> Source {
        match station.map(Station::read) {
            Some(Station::Address(address)) => Source::Address(site_of(address)),
            Some(_) | None => Source::Shared(self.lanes.hash_one((site_of(sender), station))),
        }
    }

    fn verified_user(&self, opened: &OpenedState) -> Option<UserId> {
        let OpenedState::Conversation(conversation) = opened else {
            return None;
        };
        // An old challenge proves nothing any more, and someone could have collected many.
        conversation
            .user()
            .filter(|_| self.deps.now_ms() < conversation.expires_ms())
    }
}

fn patience(client: &Client, received: Instant, nas: Option<Arc<dyn WaitingNas>>) -> Patience {
    Patience {
        heard: received,
        timeout: Duration::from_millis(client.retry_timeout_ms.into()),
        last_copy: nas.map(|nas| Arc::new(move || nas.last_copy()) as LastCopy),
    }
}
