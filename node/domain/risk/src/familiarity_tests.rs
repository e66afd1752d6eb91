//! Compares the score with `freeman_rba_score` of the reference notebook (github.com/das-group/rba-algorithm, commit
//! 28fec46), which was given the same logins.

use quorate_core::risk::{AddressInfo, Location, RiskModel};
use quorate_core::{RiskPolicyId, UserId};

use crate::{Login, subject::Subject};

const POLICY: RiskPolicyId = RiskPolicyId(1);

/// The last byte of an address, its AS number and its country.
type Address = (u8, u32, &'static str);

const OFFICE: Address = (1, 10, "DE");
const HOME: Address = (2, 20, "DE");
const NEIGHBOUR: Address = (3, 20, "DE");
const OTHER_ISP: Address = (4, 30, "DE");
const HOTEL: Address = (5, 40, "PT");
const ABROAD: Address = (6, 50, "US");

const CHROME: &str = "Windows NT 10.0 Chrome/140";
const UPDATED: &str = "Windows NT 10.0 Chrome/141";
const FIREFOX: &str = "Windows NT 10.0 Firefox/140";
const PHONE: &str = "Android 10 Chrome/140";
const TABLET: &str = "iPad OS 18 Version/18 Safari/604";

/// Users with their numbers of logins. These are powers of two, which the model does not round.
const HISTORY: [(u64, Address, &str, usize); 7] = [
    (1, OFFICE, CHROME, 1024),
    (1, HOME, PHONE, 256),
    (1, HOTEL, FIREFOX, 2),
    (2, OFFICE, CHROME, 512),
    (2, OTHER_ISP, UPDATED, 512),
    (3, OFFICE, FIREFOX, 4096),
    (4, OTHER_ISP, PHONE, 64),
];

#[test]
fn scores_agree_with_the_reference_notebook() {
    let model = model();
    for (user, address, agent, expected) in [
        (1, OFFICE, Some(CHROME), 0.61913),
        (1, HOME, Some(PHONE), 0.16636),
        (1, HOME, Some(UPDATED), 0.97527),
        (1, NEIGHBOUR, Some(CHROME), 0.40223),
        (1, OTHER_ISP, Some(FIREFOX), 10.109),
        (1, HOTEL, Some(PHONE), 0.0436),
        (1, ABROAD, Some(CHROME), 2.2961),
        (1, ABROAD, Some(TABLET), 20.175),
        (2, HOME, Some(PHONE), 1.7977),
        (2, OFFICE, Some(TABLET), 10.138),
        (1, HOME, None, 0.61025),
        (1, HOTEL, None, 0.15994),
        (2, NEIGHBOUR, None, 1.7671),
    ] {
        let found = score(&model, &login(user, address, agent));
        // The notebook's allowance for unseen values is 7 and 8 logins here, beside 6,466 real ones.
        assert!((found / expected - 1.0).abs() < 0.003, "{found} instead of {expected}");
    }
}

/// The notebook gives 6.3 to the busiest user and 404 to the quietest.
#[test]
fn the_number_of_logins_at_most_halves_or_doubles_the_score() {
    let model = model();
    let scores = [3, 4].map(|user| score(&model, &login(user, ABROAD, Some(TABLET))));
    assert_eq!(scores, [8.0, 32.0]);
}

fn score(model: &RiskModel, login: &Login) -> f64 {
    super::score(&Subject::new(model, POLICY, login))
}

fn model() -> RiskModel {
    let mut model = RiskModel::default();
    for (user, address, agent, logins) in HISTORY {
        let sighting = Subject::new(&model, POLICY, &login(user, address, Some(agent))).sighting;
        (0..logins).for_each(|_| model.learn(UserId(user), &sighting, POLICY, true, 0, 0));
    }
    model
}

fn login(user: u64, (host, asn, country): Address, agent: Option<&str>) -> Login {
    let location = Location {
        country: country.parse().ok(),
        asn: Some(asn),
        regions: None,
    };
    Login {
        user: Some(UserId(user)),
        address: Some([192, 0, 2, host].into()),
        info: AddressInfo {
            location,
            ..AddressInfo::default()
        },
        browser: agent.map(|header| crate::browser(header, None)),
        ..Login::default()
    }
}
