//! An honest user's habits, and the events of one day.

use std::ops::Range;

use super::cities::City;
use super::device::Device;
use super::network::Line;
use super::organisation::Organisation;
use super::{DAY_MS, Dice, Event, EventKind, FIRST_DAY, HOUR_MS, List, MINUTE_MS, Origin, Source};

pub struct User {
    pub id: u64,
    pub city: &'static City,
    /// The main computer comes first.
    pub devices: Vec<Device>,
    office: Source,
    home: Line,
    lease_days: u64,
    carrier: Line,
    /// The company's VPN, if the user connects the main computer to it.
    company_vpn: Option<Source>,
    /// The provider and exit of a commercial VPN, if the user has one.
    own_vpn: Option<(u64, &'static City)>,
    /// The shares of working days in the office, at home and elsewhere.
    workplaces: [u64; 3],
    logins_per_day: f64,
    start_hour: f64,
    works_shifts: bool,
    trips_per_day: f64,
    trip: Option<Trip>,
}

#[derive(Clone, Copy)]
enum Place {
    Office,
    Home,
    /// A customer, a café, a hotel or an airport, with its Wi-Fi.
    Elsewhere(&'static City, Source),
}

struct Trip {
    city: &'static City,
    hotel: Place,
    outbound_ms: Range<u64>,
    return_ms: Range<u64>,
}

impl User {
    pub fn new(dice: &mut Dice, id: u64, organisation: &Organisation) -> Self {
        let office = organisation.office(dice);
        let workplaces = dice.pick([([94, 5, 1], 30), ([50, 47, 3], 45), ([0, 95, 5], 17), ([15, 30, 55], 8)]);
        let is_remote = workplaces[0] == 0;
        let city = if is_remote {
            City::within(dice, office.city.country)
        } else {
            office.city
        };
        let mut devices = vec![Device::computer(dice), Device::phone(dice), Device::computer(dice)];
        devices.truncate(dice.pick([(1, 35), (2, 50), (3, 15)]));
        Self {
            id,
            city,
            devices,
            office: office.source,
            home: Line::fixed(dice, city),
            lease_days: dice.pick([(100_000, 45), (21, 35), (1, 20)]),
            carrier: Line::mobile(dice, city),
            company_vpn: dice.chance(0.35).then_some(organisation.vpn),
            own_vpn: dice.chance(0.04).then(|| (dice.draw(), City::for_business(dice))),
            workplaces,
            logins_per_day: dice.pick([(0.3, 15), (1.0, 45), (2.0, 30), (4.0, 10)]),
            start_hour: dice.between(6.5, 10.0),
            works_shifts: dice.chance(0.04),
            trips_per_day: dice.pick([(1.0 / 30.0, 10), (1.0 / 365.0, 90)]),
            trip: None,
        }
    }

    /// Adds the events of this day.
    pub fn live(&mut self, dice: &mut Dice, day: u64, events: &mut Vec<Event>) {
        self.devices.iter_mut().for_each(|device| device.age_one_day(dice));
        self.trip.take_if(|trip| trip.return_ms.end + DAY_MS < day * DAY_MS);
        if self.trip.is_none() && dice.chance(self.trips_per_day) {
            self.trip = Some(self.travel(dice, day, events));
        }
        if dice.chance(1.0 / 365.0) {
            let at_ms = self.city.time_ms(day, self.working_hour(dice, day));
            events.push(self.event(at_ms, EventKind::NewFactor));
        }
        let works = (day - FIRST_DAY) % 7 < 5 && dice.chance(0.9);
        let places = [Place::Office, Place::Home, Place::elsewhere(dice, self.city)];
        let workplace = dice.pick(places.into_iter().zip(self.workplaces));
        let zone = self
            .trip_at(self.city.time_ms(day, 12.0))
            .map_or(self.city, |trip| trip.city);
        for _ in 0..dice.poisson(self.logins_per_day * if works { 1.0 } else { 0.06 }) {
            let (hour, place) = match works && dice.chance(0.92) {
                true => (self.working_hour(dice, day), workplace),
                false => (dice.between(if works { 18.0 } else { 8.0 }, 24.5), Place::Home),
            };
            let at_ms = zone.time_ms(day, hour);
            match self.trip_at(at_ms) {
                Some(trip) if trip.outbound_ms.contains(&at_ms) || trip.return_ms.contains(&at_ms) => {}
                Some(trip) => self.log_in(dice, at_ms, trip.hotel, events),
                None => self.log_in(dice, at_ms, place, events),
            }
        }
    }

    /// A local hour. Logins are most frequent at the start of work.
    pub fn working_hour(&self, dice: &mut Dice, day: u64) -> f64 {
        let shift = if self.works_shifts {
            ((day - FIRST_DAY) / 7 + self.id) % 3
        } else {
            0
        };
        let span = dice.pick([(1.0, 40), (9.0, 60)]);
        self.start_hour + 8.0 * shift as f64 + dice.between(-0.5, span)
    }

    fn trip_at(&self, at_ms: u64) -> Option<&Trip> {
        let trip = self.trip.as_ref()?;
        (trip.outbound_ms.start..trip.return_ms.end)
            .contains(&at_ms)
            .then_some(trip)
    }

    /// Plans a trip that starts tomorrow, with some logins at the airports just before and after the flights.
    fn travel(&self, dice: &mut Dice, day: u64, events: &mut Vec<Event>) -> Trip {
        let is_domestic = dice.chance(0.5);
        let city = if is_domestic {
            City::within(dice, self.city.country)
        } else {
            City::for_business(dice)
        };
        let flights = [(self.city, city, day + 1), (city, self.city, day + 4 + dice.below(6))];
        let [outbound_ms, return_ms] = flights.map(|(from, to, day)| {
            let leaves_ms = from.time_ms(day, dice.between(7.0, 20.0));
            let lands_ms = leaves_ms + from.flight_ms(to);
            for (airport, at_ms) in [(from, leaves_ms - 30 * MINUTE_MS), (to, lands_ms + 15 * MINUTE_MS)] {
                if dice.chance(0.3) {
                    let place = Place::elsewhere(dice, airport);
                    self.log_in(dice, at_ms, place, events);
                }
            }
            leaves_ms - HOUR_MS..lands_ms + HOUR_MS
        });
        let hotel = Place::elsewhere(dice, city);
        Trip {
            city,
            hotel,
            outbound_ms,
            return_ms,
        }
    }

    /// Adds a login and the mistakes before it.
    fn log_in(&self, dice: &mut Dice, at_ms: u64, place: Place, events: &mut Vec<Event>) {
        let weights = match place {
            Place::Office => [88, 12, 0],
            Place::Home => [65, 20, 15],
            Place::Elsewhere(..) => [60, 40, 0],
        };
        let device = dice.pick((0..self.devices.len()).zip(weights));
        let origin = Origin {
            source: self.source(dice, at_ms, place, device),
            agent: self.devices[device].agent(at_ms / DAY_MS),
            cookie: self.devices[device].cookie(dice),
        };
        if dice.chance(0.005) {
            events.push(self.event(at_ms - 5 * MINUTE_MS, EventKind::WrongName(origin)));
        }
        let mistakes = dice.pick([(0, 930), (1, 50), (2, 12), (3, 5), (5, 3)]);
        events.extend((1..=mistakes).map(|n| self.event(at_ms - n * 20_000, EventKind::WrongPassword(origin))));
        if mistakes >= 3 && dice.chance(0.3) {
            events.push(self.event(at_ms - 10_000, EventKind::PasswordReset));
        }
        events.push(self.event(at_ms, EventKind::Login(origin)));
    }

    fn source(&self, dice: &mut Dice, at_ms: u64, place: Place, device: usize) -> Source {
        let (is_main, day) = (device == 0, at_ms / DAY_MS);
        let interface = Dice::keyed(&[self.id, device as u64, day]).draw();
        let device = &self.devices[device];
        // The chances that a computer and a phone use the mobile network here.
        let (city, wifi, mobile) = match place {
            Place::Office if is_main => return self.office,
            Place::Office => (self.city, self.office, [0.0, 0.6]),
            Place::Home => (
                self.city,
                self.home.source((day + self.id % 21) / self.lease_days, interface),
                [0.01, 0.25],
            ),
            Place::Elsewhere(city, wifi) => (city, wifi, [0.4, 0.8]),
        };
        if let Some(vpn) = self.company_vpn.filter(|_| is_main && dice.chance(0.6)) {
            vpn
        } else if let Some((provider, exit)) = self.own_vpn.filter(|_| dice.chance(0.4)) {
            List::Vpn.source(dice, provider, exit)
        } else if device.uses_private_relay {
            let provider = dice.draw();
            List::PrivateRelay.source(dice, provider, city)
        } else if dice.chance(mobile[usize::from(device.is_phone())]) {
            self.carrier.source(at_ms / (6 * HOUR_MS), interface)
        } else {
            wifi
        }
    }

    fn event(&self, at_ms: u64, kind: EventKind) -> Event {
        Event {
            at_ms,
            user: self.id,
            kind,
        }
    }
}

impl Place {
    fn elsewhere(dice: &mut Dice, city: &'static City) -> Place {
        Place::Elsewhere(city, Line::shared(dice, city))
    }
}
