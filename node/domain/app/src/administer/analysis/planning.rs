//! Explaining what a login would have to prove, and what other rules would have changed for past logins.
//!
//! [`quorate_analysis`] gives the answers. No login is performed and no code is used up.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use quorate_analysis::explain::{Explanation, Rejection};
use quorate_analysis::what_if::{Rerouted, reroute};
use quorate_core::audit::Entry;
use quorate_core::plan::{LoginContext, Mismatch, Plan, Shortfall, Waiver, groups_of};
use quorate_core::reply::{Login, Reply, ReplyKind, reply, text_for_strangers};
use quorate_core::risk::{Location, PlaceTest};
use quorate_core::{
    Attribute, Client, ClientId, Configured, Factor, Reason, Revision, Rule, RuleId, RuleSettings, State, Station,
    Strength, User, UserName, limits as core_limits,
};
use quorate_message::msg;
use tokio::time::Instant;

use super::Analysis;
use crate::administer::AdminError;
use crate::administer::configured::find;
use crate::audit::{AuditError, AuditFilter, AuditQuery, AuditReader};
use crate::clients::fields::{Draft, FieldErrors};
use crate::limits;
use crate::ports::Order;
use crate::users::names::fold_received_name;

/// A login to explain, as typed.
#[derive(Debug, Clone, Default)]
pub struct ExplainSpec {
    /// ID or name.
    pub client: String,
    /// As typed at a login, or an ID.
    pub user: String,
    pub calling_station_id: Option<String>,
    pub nas_identifier: Option<String>,
    /// Names of RADIUS attributes, with values.
    pub attributes: Vec<(String, String)>,
    /// The strength that the client requests.
    pub requested: Option<Strength>,
}

/// What a login would have to prove, and why.
#[derive(Debug, Clone)]
pub struct Explained {
    pub client: Arc<Client>,
    pub name: UserName,
    pub user: Option<Arc<User>>,
    pub groups: Vec<String>,
    /// The user's own IP address.
    pub address: Option<IpAddr>,
    /// The known places that contain that address.
    pub places: Vec<PlaceTest>,
    /// What Calling-Station-Id contains; none if it is missing.
    pub station: Option<Station>,
    /// The rules that were checked, each with the reason why it does not apply.
    pub rules: Vec<(Arc<Rule>, Option<Mismatch>)>,
    pub plan: Plan,
    /// The application's factors, each with the reason why it is waived, and whether the user is able to prove it.
    pub factors: Vec<(Factor, Option<Waiver>, bool)>,
    /// Reasons why the login would be rejected whatever is proven.
    pub refusals: Vec<Rejection>,
    /// Why the login would not be stepped up to the requested strength.
    pub shortfall: Option<Shortfall>,
    /// The most that the user's tokens can prove in this login; none if it would be rejected.
    pub strength: Option<Strength>,
    /// What the accept would carry; if the login would be rejected, what the reject would say.
    pub reply: Reply,
}

impl Analysis {
    /// Explains a login.
    ///
    /// # Errors
    /// [`AdminError::Invalid`] with every invalid field.
    pub fn explain(&self, spec: &ExplainSpec) -> Result<Explained, AdminError> {
        let state = self.submitter.state();
        let mut errors = FieldErrors::default();
        let client = find::<ClientId>(&self.submitter.state(), &spec.client).ok();
        if client.is_none() {
            errors.add("client", msg::does_not_exist(), msg::use_client_id_or_name());
        }
        let as_typed = client
            .as_ref()
            .and_then(|it| crate::user_named_at(&state, it, &spec.user));
        let is_at_client = client.as_ref().is_some_and(|it| it.entrance.default_domain.is_some());
        let user = match is_at_client && spec.user.parse::<quorate_core::UserId>().is_err() {
            true => as_typed.cloned(),
            false => self.users.find_user_by_any_name(&spec.user).ok(),
        };
        let name = match &user {
            Some(user) => Some(user.name.clone()),
            None => {
                let name = self.users.check_user_name(&mut errors, "user", &spec.user);
                name.zip(client.as_ref())
                    .map(|(name, client)| state.meant_at(client, &name))
            }
        };
        let attributes = attributes(&mut errors, &spec.attributes);
        let (client, name) = errors.finish_with(client.zip(name))?;
        let mut question = LoginContext {
            client: &client,
            user: user.as_deref(),
            name: Some(&name),
            calling_station_id: spec.calling_station_id.as_deref().map(str::as_bytes),
            nas_identifier: spec.nas_identifier.as_deref().map(str::as_bytes),
            attributes: &attributes,
            device: None,
            sso: None,
            requested: spec.requested,
            location: None,
            rating: None,
            now_ms: self.submitter.clock.now_ms(),
            network: None,
        };
        question.location = self.locate(&state, &question);
        let explanation = self.submitter.assessor(&state).explain(&question);
        let Explanation {
            plan,
            factors,
            rejections: mut refusals,
            shortfall,
            strength,
        } = explanation.ok_or(AdminError::NotFound { what: "application" })?;
        let found = |id| state.rule(id).cloned();
        let passed = plan
            .passed()
            .iter()
            .filter_map(|(id, why)| Some((found(*id)?, Some(*why))));
        let groups = user.iter().flat_map(|user| groups_of(user)).map(str::to_owned);
        let blocked = Rejection::For(Reason::NetworkBlocked);
        if self.is_outside_portal_area(&state, &question) && !refusals.contains(&blocked) {
            refusals.push(blocked);
        }
        Ok(Explained {
            reply: reply_to(&state, &plan, &question, refusals.is_empty()),
            rules: passed.chain(plan.rule().cloned().map(|rule| (rule, None))).collect(),
            groups: groups.collect(),
            address: question.address(state.level()),
            places: question.location.map(places_of).unwrap_or_default(),
            station: question.calling_station_id.map(Station::read),
            factors,
            strength: if refusals.is_empty() { strength } else { None },
            refusals,
            shortfall,
            client: client.clone(),
            user: user.clone(),
            name: name.clone(),
            plan,
        })
    }

    /// A portal's geographic profile turns visitors away before any login is planned.
    fn is_outside_portal_area(&self, state: &State, question: &LoginContext<'_>) -> bool {
        let profile = state
            .portal_of(question.client.id)
            .and_then(|portal| portal.geo_profile?.find(state));
        profile
            .zip(question.address(state.level()))
            .is_some_and(|(profile, address)| {
                !profile.enabled || !profile.judge(address, self.geography.locate(address).as_ref()).0
            })
    }

    /// Where the user's address is, according to this node's current data.
    fn locate(&self, state: &State, question: &LoginContext<'_>) -> Option<Location> {
        let address = question.address(state.level())?;
        self.geography.look_up(address).location.if_known()
    }
}

fn places_of(location: Location) -> Vec<PlaceTest> {
    let regions = location.regions.into_iter().flatten().filter(|region| *region != 0);
    let mut places = Vec::from_iter(location.country.map(PlaceTest::Country));
    places.extend(regions.filter_map(|region| Some(PlaceTest::Region(location.country?, region))));
    places.extend(location.asn.map(PlaceTest::Network));
    places
}

fn reply_to(state: &State, plan: &Plan, question: &LoginContext<'_>, is_accepted: bool) -> Reply {
    let login = Login {
        client: question.client,
        application: plan.granting_application(),
        user: question.user,
    };
    match is_accepted {
        true => reply(state, &login, ReplyKind::Accept),
        false => Reply::saying(text_for_strangers(state, question.client, ReplyKind::Reject)),
    }
}

fn attributes(errors: &mut FieldErrors, typed: &[(String, String)]) -> Vec<Attribute> {
    let mut attributes = Vec::new();
    for (name, text) in typed {
        let field = format!("attributes.{name}");
        let Some(kind) = errors.read_attribute(&field, name) else {
            continue;
        };
        match kind.value(text) {
            Some(value) => attributes.push(Attribute { kind, value }),
            None => errors.add(field, msg::has_invalid_value(), msg::use_attribute_value()),
        }
    }
    attributes
}

/// Draft rules to try on past logins.
#[derive(Debug, Clone, Default)]
pub struct WhatIfSpec {
    /// The complete set of rules.
    pub rules: Vec<Draft<RuleSettings>>,
    pub since_ms: Option<u64>,
    pub until_ms: Option<u64>,
    /// The number of the first audit record to read.
    pub from: u64,
}

/// What the draft would change, for a part of the audit.
#[derive(Debug, Clone, Default)]
pub struct WhatIf {
    /// Number of logins for each kind of change.
    pub changes: BTreeMap<Rerouted, u64>,
    /// Logins that were evaluated.
    pub logins: u64,
    /// Logins whose user or client no longer exists.
    pub gone: u64,
    /// Records that are currently missing on this node.
    pub unavailable: u64,
    /// Where to continue; `None` after the last record.
    pub next: Option<u64>,
}

/// Why a draft cannot be tried.
#[derive(Debug, thiserror::Error)]
pub enum WhatIfError {
    #[error(transparent)]
    Admin(#[from] AdminError),
    #[error(transparent)]
    Audit(#[from] AuditError),
}

impl Analysis {
    /// Plans recorded logins with the current rules and with a draft, against the current state, and reports the
    /// differences. Reads a limited number of records; continue from [`WhatIf::next`].
    ///
    /// # Errors
    /// [`WhatIfError`].
    pub async fn what_if(&self, audit: &AuditReader, spec: &WhatIfSpec) -> Result<WhatIf, WhatIfError> {
        let state = self.submitter.state();
        let draft = draft(&state, spec.rules.clone())?;
        let page = audit
            .list(AuditQuery {
                filter: AuditFilter {
                    since_ms: spec.since_ms,
                    until_ms: spec.until_ms,
                    ..AuditFilter::default()
                },
                range: spec.from..u64::MAX,
                order: Order::OldestFirst,
                limit: limits::WHAT_IF_RECORDS,
                deadline: Instant::now() + limits::AUDIT_LOOK,
            })
            .await?;
        let mut answer = WhatIf {
            unavailable: page.unavailable,
            next: (!page.left.is_empty()).then_some(page.left.start),
            ..WhatIf::default()
        };
        let now_ms = self.submitter.clock.now_ms();
        for record in &page.records {
            let Entry::Login(login) = &record.entry else { continue };
            answer.logins += 1;
            let typed = fold_received_name(&login.facts.user_name).ok();
            match reroute(&state, &draft, login, typed, now_ms, |it| self.locate(&state, it)) {
                None => answer.gone += 1,
                Some(rerouted) if rerouted.from == rerouted.to => {}
                Some(rerouted) => *answer.changes.entry(rerouted).or_default() += 1,
            }
        }
        Ok(answer)
    }
}

fn draft(state: &State, drafts: Vec<Draft<RuleSettings>>) -> Result<Vec<Arc<Rule>>, AdminError> {
    let mut errors = FieldErrors::default();
    let max = core_limits::RULES;
    errors.check_count("rules", drafts.len(), max);
    let mut rules = Vec::new();
    for (place, draft) in drafts.into_iter().enumerate().take(max) {
        match draft.check(state) {
            Ok(settings) => rules.push(Arc::new(Rule {
                id: RuleId(place as u64),
                settings,
                enabled: true,
                revision: Revision::default(),
                epoch: 0,
            })),
            Err(found) => errors.extend_under(&format!("rules[{place}]."), found),
        }
    }
    errors.finish()?;
    rules.sort_by_key(|rule| (rule.position, rule.id));
    Ok(rules)
}
