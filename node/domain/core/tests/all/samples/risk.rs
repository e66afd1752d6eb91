//! Samples for risk policies, and a rating with every signal.

use quorate_core::{
    change::{ClearRisk, SetTrip},
    risk::*,
    *,
};

const COUNTRY: Country = Country(*b"PT");

pub fn changes() -> Vec<Change> {
    let policy = RiskPolicySettings {
        name: "staff".into(),
        enforces: true,
        thresholds: Thresholds {
            low: 1,
            moderate: 2,
            high: 3,
        },
        without_token: StepUpFallback::Allow,
        without_prompt: StepUpFallback::Refuse,
        notifies: false,
    };
    let (user, trip) = (
        UserId(4),
        Some(Trip {
            countries: [COUNTRY].into(),
            from_ms: 5,
            until_ms: 6,
        }),
    );
    let others = [
        Change::ClearRisk(ClearRisk { user }),
        Change::SetTrip(SetTrip { user, trip }),
    ];
    [&super::federation::changes_of(RiskPolicyId(7), policy)[..], &others].concat()
}

pub fn rated_login() -> Command {
    use Signal::*;
    #[rustfmt::skip]
    let signals = [
        NoHistory, NoAddress, MissingData, Unfamiliar, NewAddress, NewNetwork(Some(1)), NetworkNewToOrganisation,
        NewCountry(COUNTRY), NewPlace { km: 2 }, NewBrowser, NewDevice, ImpossibleTravel { km: 3, minutes: 4 },
        Listed(ListKind::Relay), UnusualHour, Failures(5), Spraying(6), Recent(Incident::NewFactor),
        AnnouncedTrip(COUNTRY), UsedByColleagues(7), Cleared, StepUpStarted,
    ];
    let (asn, country) = (Some(8), Some(COUNTRY));
    let coordinates = Some(Coordinates {
        latitude: 9,
        longitude: -10,
    });
    let agent = UserAgent {
        digest: 11,
        family: Some(BrowserFamily::Safari),
        version: 12,
        system: Some(System::MacOs),
        system_version: 13,
    };
    let rating = Rating {
        policy: RiskPolicyId(14),
        revision: Revision(15),
        level: RiskLevel::Moderate,
        score: 16,
        signals: signals.map(|signal| ScoredSignal { signal, points: 17 }).into(),
        sighting: Sighting {
            address: Some(SeenAddress {
                site: Site(18),
                asn,
                country,
                coordinates,
            }),
            browser: Some(SeenBrowser {
                agent,
                device: Some(19),
            }),
        },
    };
    let mut judged = super::judged();
    judged.facts.rating = Some(rating.into());
    judged.facts.location = Some(Location {
        country,
        asn,
        regions: Some([20, 21, 0]),
    });
    Command::AcceptSingleFactor(command::AcceptSingleFactor { judged })
}
