//! One thread that serves ten requests a second, on a virtual clock.

use std::sync::Arc;

use parking_lot::Mutex;

use super::*;
use crate::Patience;

const WORK_MS: u64 = 100;
const TIMEOUT_MS: u64 = 3_000;
const DEADLINE_MS: u64 = 10_000;

/// Those of a node with one hash thread.
const BOUNDS: Bounds = Bounds {
    per_user: 30,
    per_address: 60,
    per_client: 180,
    total: 240,
    is_one_per_user: true,
};

#[derive(Clone, Copy, PartialEq)]
enum Device {
    /// It turns to another node after the timeout.
    Impatient,
    /// It repeats the request after each timeout.
    Repeating,
    /// It waits until the deadline without a word.
    Silent,
}

#[derive(Clone, Copy)]
struct Login {
    sent_ms: u64,
    device: Device,
    source: Source,
}

/// Many users behind one gateway, with and without their own addresses.
const SOURCES: [fn(u64) -> Source; 2] = [
    |_| Source::Shared(0),
    |number| Source::Address((number as u32).to_be_bytes().into()),
];

fn logins(device: Device, source: fn(u64) -> Source, times_ms: impl Iterator<Item = u64>) -> Vec<Login> {
    let login = |(number, sent_ms)| Login {
        sent_ms,
        device,
        source: source(number),
    };
    (1..).zip(times_ms).map(login).collect()
}

/// The logins whose reply came in time.
fn answered(mut logins: Vec<Login>) -> Vec<Login> {
    logins.sort_by_key(|it| it.sent_ms);
    let (start, clock_ms) = (Instant::now(), Arc::new(Mutex::new(0)));
    let at = move |ms| start + Duration::from_millis(ms);
    let (mut queue, mut answered) = (FairQueue::new(BOUNDS), Vec::new());
    let mut arriving = (0..).zip(logins).peekable();
    for now_ms in (0..).step_by(WORK_MS as usize) {
        *clock_ms.lock() = now_ms;
        while let Some((user, login)) = arriving.next_if(|(_, it)| it.sent_ms <= now_ms) {
            let clock_ms = clock_ms.clone();
            let last_copy = move || {
                let now_ms = *clock_ms.lock();
                (login.device == Device::Repeating).then(|| at(now_ms - (now_ms - login.sent_ms) % TIMEOUT_MS))
            };
            let (client, source) = (1, login.source);
            let mut ticket = Ticket::from(Lane { client, source, user });
            ticket.patience = Some(Patience {
                heard: at(login.sent_ms),
                timeout: Duration::from_millis(TIMEOUT_MS),
                last_copy: Some(Arc::new(last_copy)),
            });
            let _ = queue.push(ticket, login, at(now_ms));
        }
        if queue.waiting() == 0 && arriving.peek().is_none() {
            break;
        }
        while let Some((user, login)) = queue.pop(at(now_ms)) {
            let waited_ms = now_ms + WORK_MS - login.sent_ms;
            let is_abandoned = waited_ms > DEADLINE_MS;
            queue.done(user, (!is_abandoned).then_some(Duration::from_millis(WORK_MS)));
            if is_abandoned {
                continue;
            }
            if login.device != Device::Impatient || waited_ms <= TIMEOUT_MS {
                answered.push(login);
            }
            break;
        }
    }
    answered
}

#[test]
fn new_logins_are_answered_while_a_backlog_waits() {
    for source in SOURCES {
        let times_ms = [0; 150].into_iter().chain((3_000..23_000).step_by(200));
        let answered = answered(logins(Device::Impatient, source, times_ms));
        assert_eq!(answered.iter().filter(|it| it.sent_ms > 0).count(), 100);
    }
}

#[test]
fn the_whole_capacity_is_used_in_time_at_twice_and_ten_times_as_much() {
    for source in SOURCES {
        for between_ms in [50, 10] {
            let answered = answered(logins(Device::Impatient, source, (0..60_000).step_by(between_ms)));
            assert!(answered.len() >= 600, "{} every {between_ms} ms", answered.len());
        }
    }
}

#[test]
fn devices_that_keep_waiting_get_all_that_fits_before_the_deadline() {
    for (source, device) in SOURCES.into_iter().zip([Device::Repeating, Device::Silent]) {
        assert_eq!(answered(logins(device, source, [0; 100].into_iter())).len(), 100);
    }
}

#[test]
fn a_repeated_request_gets_its_place_back() {
    let mut all = logins(Device::Repeating, SOURCES[0], [0; 60].into_iter());
    all.extend(logins(Device::Impatient, SOURCES[0], (100..20_000).step_by(100)));
    assert_eq!(
        answered(all).iter().filter(|it| it.device == Device::Repeating).count(),
        60
    );
}

#[test]
fn a_flood_takes_no_turns_from_devices_that_wait_without_a_word() {
    let mut all = logins(Device::Silent, SOURCES[1], [0; 80].into_iter());
    all.extend(logins(Device::Impatient, |_| SOURCES[1](0), (0..20_000).step_by(10)));
    assert_eq!(
        answered(all).iter().filter(|it| it.device == Device::Silent).count(),
        80
    );
}
