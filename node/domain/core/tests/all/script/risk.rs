//! Risk in scripts. A login states its own rating, because the scoring is not part of the core.

use std::sync::Arc;

use quorate_core::{
    ApplicationRisk, Factor, Place, RiskPolicyId, RiskPolicySettings, State, Thresholds, UserId,
    audit::{AuditRecord, Entry},
    login::Request,
    plan::{self, LoginContext},
    risk::{Incident, Location, Rating, ScoredSignal, SeenAddress, Sighting, Signal, Site, Trip},
};
use strum::IntoEnumIterator;

use super::{
    World, configured, show,
    words::{Words, duration_ms, id},
};

/// `mode=observe low=20 without-token=allow without-prompt=allow`.
pub fn policy(words: &Words) -> RiskPolicySettings {
    RiskPolicySettings {
        name: words.word(1).into(),
        enforces: words.key("mode") != Some("observe"),
        thresholds: Thresholds {
            low: words.number("low", 20) as u8,
            moderate: 50,
            high: 80,
        },
        without_token: words.or("without-token", "refuse").parse().unwrap(),
        without_prompt: words.or("without-prompt", "refuse").parse().unwrap(),
        notifies: true,
    }
}

/// `risk=POLICY switched=0,1 extra=password,sms` of an application.
pub fn switches(words: &Words) -> Option<ApplicationRisk> {
    let extra = words.list("extra", configured::factor);
    Some(ApplicationRisk {
        policy: RiskPolicyId(id(words.key("risk")?)),
        password: extra.contains(&Factor::Password),
        codes: words.list("switched", |index| index.parse().unwrap()),
        extra_codes: extra.iter().filter_map(|it| it.code_kinds()).collect(),
    })
}

/// `in=US-CA asn=3320`.
pub fn location(words: &Words) -> Option<Location> {
    let place = words.key("in").map(|code| Place {
        country: code[..2].into(),
        regions: Vec::from_iter(code.contains('-').then(|| code.into())),
    });
    Location::new(place.as_ref(), words.parsed("asn")).if_known()
}

/// `rated=low`. With `missing=yes`, the only signal is a missing database.
pub fn rating(state: &State, request: &Request, words: &Words) -> Option<Arc<Rating>> {
    let level = words.parsed("rated")?;
    let user = state.user_by_name(request.user.as_ref()?).map(|it| &**it);
    let context = LoginContext::of_request(state.client(request.client)?, user, request, 0);
    let policy = plan::risk_policy(state, &context)?;
    let (signal, points) = if words.has("missing") {
        (Signal::MissingData, 0)
    } else {
        (Signal::NewAddress, 30)
    };
    let address = context.address(state.level()).map(|address| SeenAddress {
        site: Site::of(address),
        asn: None,
        country: None,
        coordinates: None,
    });
    Some(Arc::new(Rating {
        policy: policy.id,
        revision: words.revision("policy-revision").unwrap_or(policy.revision),
        level,
        score: points,
        signals: [ScoredSignal { signal, points }].into(),
        sighting: Sighting { address, browser: None },
    }))
}

impl World {
    /// `to=PT,ES for=3600s`.
    pub fn trip(&self, words: &Words) -> Option<Trip> {
        Some(Trip {
            countries: words.list("to", |code| code.parse().unwrap()),
            from_ms: self.now_ms,
            until_ms: self.now_ms + duration_ms(words.key("for")?),
        })
    }

    /// The level of the last login, and what was done about it.
    pub fn show_risk(&self) -> Option<String> {
        let (_, bytes) = self.state.audit().open_records().last()?;
        let Entry::Login(login) = AuditRecord::from_bytes(bytes).ok()?.entry else {
            return None;
        };
        Some(format!("{:?}: {:?}", login.facts.rating?.level, login.risk?))
    }

    pub fn show_history(&self, user: &str) -> Option<String> {
        let (history, now_ms) = (self.state.risk().history(UserId(id(user)))?, self.now_ms);
        let mut parts = Vec::from_iter(history.addresses.iter().map(|it| {
            let scope = if it.counts_for(RiskPolicyId(0), now_ms) {
                ""
            } else {
                " for one policy"
            };
            format!("{} × {}{scope}", it.logins, it.seen.site)
        }));
        let incidents = Incident::iter().filter(|it| history.incident(*it, now_ms).is_some());
        parts.extend(incidents.map(|it| it.into_str().to_owned()));
        parts.push(format!("{} failures", history.failures(now_ms)));
        parts.extend(history.cleared_until_ms(now_ms).map(|_| "cleared".to_owned()));
        parts.extend(
            history
                .trip
                .as_ref()
                .map(|trip| format!("trip to {:?}", trip.countries)),
        );
        show::joined(parts.into_iter(), "; ")
    }
}
