use minicbor::{Decode, Encode};

use crate::{
    gate::Remembered,
    limits,
    login::QrOffer,
    stored::{
        configured::{ApplicationId, ClientId},
        records::{Evaluation, Station, User},
        state::State,
    },
    values::{ids::UserId, level::Level},
};

/// The question to a user's phone: is this login yours? Contains what the phone shows.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct PhoneQuestion {
    /// The client that the user logs in through; 0 if the question is about a call to the helpdesk.
    #[n(0)]
    pub client: ClientId,
    /// The application that the user logs in to.
    #[n(1)]
    pub application: ApplicationId,
    /// The user's location, as the client reports it: the address in Calling-Station-Id, else the printable part of it.
    /// Empty if it reports none.
    #[n(2)]
    pub station: Box<str>,
    /// When it was asked, in ms since 1970.
    #[n(3)]
    pub asked_ms: u64,
    /// Whether the login shows a number that has to be entered on the phone.
    #[n(4)]
    pub is_numbered: bool,
    /// Sum of the epochs of client and user: a disable or a lock voids the question permanently.
    #[n(5)]
    pub epochs: u32,
    /// The phone's answer. It can be given only once.
    #[n(6)]
    pub answer: Option<PhoneAnswer>,
    /// Whether the phone has asked for it, by scanning the login's QR code.
    #[cbor(n(7), skip_if = "crate::values::codec::is_false")]
    pub is_scanned: bool,
    /// The machine that has caused it, if that has limits of its own.
    #[n(8)]
    pub machine: Option<crate::machine::MachineId>,
    /// Whether another of the user's phones was asked too, and has answered first. This one can still report the login.
    #[cbor(n(9), skip_if = "crate::values::codec::is_false")]
    pub is_answered_elsewhere: bool,
}

/// A phone's answer to a question.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum PhoneAnswer {
    /// The login is the user's.
    #[n(0)]
    Approved,
    /// The login is not the user's.
    #[n(1)]
    Denied,
    /// The login was approved by someone who did not see the number that it shows.
    #[n(2)]
    WrongNumber,
    /// The login is not the user's, and the user wants the helpdesk to know.
    #[n(34)]
    Reported,
}

/// What a phone's answer, or its silence, means for the login.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PhoneVerdict {
    /// The login is the user's.
    Yes,
    /// The login is not the user's.
    No,
    /// There will be no answer: the question has expired, another login has asked the phone since, or the answer was
    /// already used.
    Nothing,
}

impl PhoneQuestion {
    /// Are you calling the helpdesk? Numbered, so that the user cannot approve someone else's call by habit.
    pub(crate) fn about_call(user: &User, now_ms: u64) -> Self {
        PhoneQuestion {
            client: ClientId(0),
            application: ApplicationId(0),
            station: "".into(),
            asked_ms: now_ms,
            is_numbered: true,
            epochs: user.epoch,
            answer: None,
            is_scanned: false,
            machine: None,
            is_answered_elsewhere: false,
        }
    }

    /// Not numbered: anyone who has scanned the code has seen the page.
    pub(crate) fn about_scan(offer: &QrOffer, epochs: u32, now_ms: u64) -> Self {
        PhoneQuestion {
            client: offer.client,
            application: offer.application,
            station: offer.station.clone(),
            asked_ms: now_ms,
            is_numbered: false,
            epochs,
            answer: None,
            is_scanned: true,
            machine: None,
            is_answered_elsewhere: false,
        }
    }

    /// Whether anyone who knows the password could have caused it.
    pub(crate) fn is_unbidden(&self) -> bool {
        !self.is_scanned && !self.is_about_call()
    }

    /// The location that a phone shows: an address without its port, or else the printable characters.
    pub(crate) fn station(calling_station_id: Option<&[u8]>, level: Level) -> Box<str> {
        let station = calling_station_id.unwrap_or_default();
        if level >= Level::SECOND
            && let Station::Address(address) = Station::read(station)
        {
            return address.to_string().into();
        }
        let printable = station.iter().copied().filter(u8::is_ascii_graphic);
        printable.take(limits::STATION_CHARS).map(char::from).collect()
    }

    pub(crate) fn is_about_call(&self) -> bool {
        (self.client, self.application) == (ClientId(0), ApplicationId(0))
    }

    /// Whether its user or its client was disabled, locked, deleted or signed out since.
    pub(crate) fn is_void(&self, state: &State, user: UserId) -> bool {
        Remembered::Question(user, self).ends_ms(state).is_none()
    }

    pub(crate) fn of(judged: &Evaluation, epochs: u32, is_numbered: bool, now_ms: u64, level: Level) -> Self {
        PhoneQuestion {
            client: judged.client,
            application: judged.application,
            station: Self::station(judged.facts.calling_station_id.as_deref(), level),
            asked_ms: now_ms,
            is_numbered,
            epochs,
            answer: None,
            is_scanned: false,
            machine: None,
            is_answered_elsewhere: false,
        }
    }
}
