//! The cases that users complain about in other products, and the limits that hold for any thresholds.

use quorate_core::risk::{Coordinates, Location, Site, Trip};
use quorate_core::{Revision, RiskPolicyId, RiskPolicySettings};

use super::*;

const ALICE: UserId = UserId(1);
const HOUR_MS: u64 = 3_600_000;
const FIREFOX: &str = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
const SAFARI: &str = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) Version/18.5 Mobile/15E148 Safari/604.1";

struct Organisation {
    model: RiskModel,
    policy: RiskPolicy,
    now_ms: u64,
}

impl Organisation {
    /// Alice has logged in from home every day for a month, and last an hour ago.
    fn new() -> Self {
        let policy = RiskPolicy {
            id: RiskPolicyId(1),
            settings: RiskPolicySettings::default(),
            enabled: true,
            revision: Revision(1),
            epoch: 0,
        };
        let mut site = Organisation {
            model: RiskModel::default(),
            policy,
            now_ms: 0,
        };
        for _ in 0..30 {
            site.now_ms += 24 * HOUR_MS;
            site.learn(home());
        }
        site.now_ms += HOUR_MS;
        site
    }

    fn rate(&self, login: Login) -> Rating {
        rate(
            &self.model,
            &self.policy,
            &Login {
                now_ms: self.now_ms,
                ..login
            },
        )
    }

    fn learn(&mut self, login: Login) {
        self.model.learn(
            login.user.unwrap(),
            &self.rate(login).sighting,
            self.policy.id,
            true,
            self.now_ms,
            self.now_ms,
        );
    }

    fn finds(&self, login: Login, signal: &str) -> bool {
        self.rate(login).has(|it| <&str>::from(it) == signal)
    }

    fn spray_from(&mut self, login: Login) {
        for name in 0..20 {
            self.model
                .note_failed_name(Site::of(login.address.unwrap()), &[name], self.now_ms);
            self.model.note_failure(ALICE, self.now_ms);
        }
    }
}

fn at(address: &str, asn: u32, country: &str, latitude: i16, longitude: i16) -> Login {
    Login {
        user: Some(ALICE),
        address: address.parse().ok(),
        info: AddressInfo {
            location: Location {
                country: country.parse().ok(),
                asn: Some(asn),
                regions: None,
            },
            coordinates: Some(Coordinates { latitude, longitude }),
            ..AddressInfo::default()
        },
        browser: Some(browser(FIREFOX, Some("laptop"))),
        ..Login::default()
    }
}

fn home() -> Login {
    at("2001:db8:1::1", 1, "DE", 5252, 1340)
}

fn lisbon() -> Login {
    at("203.0.113.1", 2, "PT", 3872, -914)
}

fn on_new_device(login: Login) -> Login {
    Login {
        browser: Some(browser(SAFARI, Some("phone"))),
        ..login
    }
}

fn by_radius(login: Login) -> Login {
    Login { browser: None, ..login }
}

fn listed(mut login: Login, kinds: &[ListKind]) -> Login {
    login.info.lists = kinds.iter().copied().collect();
    login
}

#[test]
fn everyday_changes_are_safe() {
    let updated = Login {
        browser: Some(browser(&FIREFOX.replace("140", "141"), Some("laptop"))),
        ..home()
    };
    let privacy_address = at("2001:db8:1::abcd", 1, "DE", 5252, 1340);
    let new_database = at("2001:db8:1::1", 9, "US", 4071, -7400);
    for login in [updated, privacy_address, by_radius(privacy_address), new_database] {
        let rating = Organisation::new().rate(login);
        assert_eq!((rating.level, &*rating.signals), (RiskLevel::Safe, &[][..]));
    }
}

#[test]
fn a_copied_user_agent_or_a_copied_cookie_is_not_safe() {
    for (header, cookie) in [(FIREFOX, "other"), (SAFARI, "laptop")] {
        let login = Login {
            browser: Some(browser(header, Some(cookie))),
            ..home()
        };
        assert_eq!(Organisation::new().rate(login).level, RiskLevel::Low);
    }
}

#[test]
fn novelty_and_travel_are_never_high() {
    let mut site = Organisation::new();
    site.policy.settings.thresholds = Thresholds {
        low: 1,
        moderate: 1,
        high: 1,
    };
    let rating = site.rate(on_new_device(lisbon()));
    assert!(
        rating.has(|it| matches!(
            it,
            Signal::ImpossibleTravel {
                km: 2_300..2_330,
                minutes: 60
            }
        )),
        "{rating:?}"
    );
    assert!(rating.has(|it| it == Signal::NetworkNewToOrganisation) && rating.is_from_new_place());
    assert_eq!(rating.level, RiskLevel::Moderate);
}

#[test]
fn vpns_carriers_and_relays_are_not_travel_in_either_direction() {
    for kind in [ListKind::CompanyVpn, ListKind::Carrier, ListKind::Relay] {
        let (mut site, login) = (Organisation::new(), listed(lisbon(), &[kind, ListKind::Hosting]));
        assert!(!site.finds(login, "impossible_travel"));
        assert!(!site.rate(login).has(|it| it == Signal::Listed(ListKind::Hosting)));
        site.learn(login);
        assert_eq!(site.rate(home()).score, 0);
    }
}

#[test]
fn a_flight_a_trip_or_colleagues_explain_the_distance() {
    let explanations: [fn(&mut Organisation); 3] = [
        |site| site.now_ms += 3 * HOUR_MS,
        |site| {
            let trip = Trip {
                countries: ["PT".parse().unwrap()].into(),
                from_ms: 0,
                until_ms: u64::MAX,
            };
            site.model.set_trip(ALICE, Some(trip), site.now_ms);
        },
        |site| {
            (2..5).for_each(|id| {
                site.learn(Login {
                    user: Some(UserId(id)),
                    ..lisbon()
                })
            })
        },
    ];
    for explain in explanations {
        let mut site = Organisation::new();
        explain(&mut site);
        assert!(!site.finds(lisbon(), "impossible_travel"));
        assert_ne!(site.rate(on_new_device(lisbon())).level, RiskLevel::Safe);
    }
}

#[test]
fn a_login_without_a_history_or_an_address_is_never_safe_and_never_high() {
    let gaps: [fn(&mut Login); 2] = [|it| it.user = None, |it| it.address = None];
    for (threshold, login, complete) in [
        (100, home(), RiskLevel::Safe),
        (1, listed(home(), &[ListKind::Hostile]), RiskLevel::High),
    ] {
        let mut site = Organisation::new();
        site.policy.settings.thresholds = Thresholds {
            low: threshold,
            moderate: threshold,
            high: threshold,
        };
        assert_eq!(site.rate(login).level, complete);
        for gap in gaps {
            let mut login = login;
            gap(&mut login);
            assert!(matches!(site.rate(login).level, RiskLevel::Low | RiskLevel::Moderate));
        }
    }
}

#[test]
fn a_missing_source_rules_out_safe_and_keeps_the_evidence_of_the_others() {
    let site = Organisation::new();
    let incomplete = |mut login: Login| {
        login.info.is_incomplete = true;
        site.rate(login)
    };
    assert_eq!(incomplete(home()).level, RiskLevel::Low);
    assert_eq!(incomplete(listed(home(), &[ListKind::Hostile])).level, RiskLevel::High);
    for login in [lisbon(), listed(lisbon(), &[ListKind::Hosting])] {
        assert_eq!(incomplete(login).score, site.rate(login).score);
    }
}

#[test]
fn missing_as_numbers_do_not_make_a_network_new() {
    let mut login = home();
    login.address = "198.18.0.1".parse().ok();
    (login.info.location.asn, login.info.is_incomplete, login.info.lacks_asn) = (None, true, true);
    assert_eq!(Organisation::new().rate(login).score, points::NEW_ADDRESS);
}

#[test]
fn no_list_gets_the_company_vpn_refused() {
    let login = listed(lisbon(), &[ListKind::CompanyVpn, ListKind::Hostile]);
    assert_eq!(Organisation::new().rate(login).level, RiskLevel::Safe);
}

#[test]
fn failures_of_others_do_not_affect_a_known_device() {
    let mut site = Organisation::new();
    site.spray_from(home());
    site.model.note_incident(ALICE, Incident::DeniedPush, site.now_ms);
    assert_eq!([home(), by_radius(home())].map(|it| site.rate(it).score), [0, 0]);
    let stranger = on_new_device(home());
    assert!(
        ["spraying", "failures", "recent"]
            .iter()
            .all(|it| site.finds(stranger, it))
    );
    assert_eq!(site.rate(stranger).level, RiskLevel::High);
    site.model.clear(ALICE, site.now_ms);
    assert_eq!(site.rate(stranger).level, RiskLevel::Moderate);
}

#[test]
fn typing_mistakes_in_an_office_are_not_spraying() {
    let mut site = Organisation::new();
    (2..40).for_each(|id| {
        site.learn(Login {
            user: Some(UserId(id)),
            ..home()
        })
    });
    site.spray_from(home());
    site.spray_from(lisbon());
    let found = Vec::from_iter(site.model.spraying(site.now_ms).map(|it| it.site.to_string()));
    assert_eq!(found, ["203.0.113.1"]);
    assert_eq!(site.model.spraying(site.now_ms + HOUR_MS).count(), 0);
}

#[test]
fn after_a_report_each_device_passes_one_step_up() {
    let (mut site, intruder) = (Organisation::new(), on_new_device(home()));
    site.learn(intruder);
    site.model.note_incident(ALICE, Incident::Reported, site.now_ms);
    assert_eq!(site.rate(home()).level, RiskLevel::Low);
    site.learn(home());
    site.now_ms += 30 * 24 * HOUR_MS;
    assert_eq!(
        [home(), intruder].map(|it| site.rate(it).level),
        [RiskLevel::Safe, RiskLevel::Low]
    );
}

#[test]
fn a_password_at_a_lenient_application_teaches_no_other_policy() {
    let (mut site, intruder) = (Organisation::new(), on_new_device(home()));
    site.model.learn(
        ALICE,
        &site.rate(intruder).sighting,
        RiskPolicyId(2),
        false,
        site.now_ms,
        site.now_ms,
    );
    assert!(site.finds(intruder, "new_device"));
}

#[test]
fn a_step_up_that_has_started_is_not_dropped() {
    assert_eq!(
        Organisation::new()
            .rate(Login {
                is_step_up: true,
                ..home()
            })
            .level,
        RiskLevel::Low
    );
}

#[test]
fn the_night_is_an_unusual_hour_and_old_logins_expire() {
    let mut site = Organisation::new();
    site.now_ms += 12 * HOUR_MS;
    assert!(site.finds(home(), "unusual_hour"));
    site.now_ms += limits::RISK_HISTORY_MS;
    assert!(site.finds(home(), "no_history"));
}

#[test]
fn user_agents_have_names_and_versions() {
    let agent = user_agent(SAFARI);
    assert_eq!(
        (&*agent.to_string(), agent.version, agent.system_version),
        ("Safari, iPhone", 18, 18)
    );
    assert_eq!(user_agent("curl/8.5.0").to_string(), "");
    assert_eq!(user_agent("Firefox/99999999999ü").version, 0);
}
