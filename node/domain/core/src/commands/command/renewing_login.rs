//! Holds back the accept of a login whose directory requires a new password, and grants it after the change.
//!
//! A directory's password also opens systems that do not ask Quorate. So it is changed only for a login that would
//! otherwise have been accepted: its codes are used up, its first token is enrolled, and its approvers have agreed.
//! A user who has had a factor cannot change it in a login that asks for none.

use crate::{
    command::verdict::{Subject, reject, verdict_of},
    commands::decide::Decided,
    gate::Admission,
    limits,
    plan::{PlanSummary, Waiver, is_newcomer},
    stored::{
        event::{Event, LoginEvent, SessionEvent, UserEvent},
        records::{NetworkSession, RenewingLogin, User},
    },
    values::{
        ids::{CodeId, Revision, TokenId},
        outcome::{Field, Outcome, Reason, Refusal, Verdict},
    },
};

/// The node evaluates the request again, once its own state has the events.
const CONTINUES: Outcome = Outcome::Queued { code: CodeId(0) };

/// The same decision, unless it is such an accept and cannot lead to a change. An earlier login that has replaced its
/// codes ends now, as it would with the change, so that they are asked for. An isolated node changes no passwords.
pub(super) fn require_full_login(subject: &Subject<'_>, decided: Decided) -> Decided {
    let Some(user) = subject.user.filter(|_| is_held(subject, &decided)) else {
        return decided;
    };
    let (plan, judged) = (&subject.plan, subject.judged);
    if subject.state.isolation().is_some() {
        return reject(judged, Reason::PasswordExpired, Vec::new());
    }
    let station = judged.facts.calling_station_id.as_deref();
    let ended = match (plan.device(), &plan.sso(), station) {
        (Some(device), ..) => SessionEvent::DeviceForgotten(device),
        (_, Some(own), _) if subject.client.sso_portal().is_none() => SessionEvent::SessionEnded(user.id, own.session),
        (_, Some(sso), _) => SessionEvent::SsoSessionEnded(user.id, sso.session),
        (.., Some(station)) if plan.waives(Waiver::Station) => {
            SessionEvent::NetworkSessionEnded((user.id, NetworkSession::id_of(judged.client, station)))
        }
        _ if plan.asks_for_code() || is_newcomer(subject.state, user) => return decided,
        _ => return reject(judged, Reason::PasswordExpired, Vec::new()),
    };
    Decided::new(CONTINUES, vec![Event::Session(ended)])
}

/// The same decision, unless it is such an accept: then its codes are used up, and the login waits for the change.
pub(super) fn hold(subject: &Subject<'_>, decided: Decided) -> Result<Decided, Refusal> {
    let Some(user) = subject.user.filter(|_| is_held(subject, &decided)) else {
        return Ok(decided);
    };
    let (state, mut events) = (subject.state, decided.events);
    let Some(Event::Login(LoginEvent::LoginJudged {
        judged,
        tokens,
        grounds,
        ..
    })) = events.pop()
    else {
        return Err(Refusal::Invalid(Field::Judgement));
    };
    Refusal::LimitReached.unless(state.memory().renewing.len() < limits::RENEWING_LOGINS)?;
    let is_offer = |event: &mut Event| matches!(event, Event::Session(SessionEvent::TrustOffered { .. }));
    let offers_trust = events.extract_if(.., is_offer).count() > 0;
    let login = RenewingLogin {
        user: user.id,
        admitted_ms: subject.now_ms,
        request: judged.fingerprint,
        resent: state.resent_as(&judged),
        epochs: state.epochs(judged.client, user.id).ok_or(Refusal::Stale)?,
        password_revision: user.password_revision,
        application: (judged.application, judged.application_revision),
        tokens: proven_tokens(subject, &tokens, &events),
        method: judged.facts.method,
        rating: judged.facts.rating.clone(),
        risk: grounds.risk,
        approval: approval_of(subject, user),
        approvers: grounds.approvers.into_iter().flatten().collect(),
        offers_trust,
    };
    events.push(Event::Login(LoginEvent::RenewalBegun(
        judged,
        Box::new((login, grounds)),
    )));
    Ok(Decided::new(CONTINUES, events))
}

/// Checks that the directory may be asked to change the password now.
pub(super) fn check_order(subject: &Subject<'_>, user: &User) -> Result<(), Reason> {
    let (login, _) = admit_again(subject, user)?;
    if login.password_revision != user.password_revision {
        return Err(Reason::PasswordChanged);
    }
    // The rest of its time is for the directory's answer.
    let is_in_time = subject.now_ms < login.admitted_ms.saturating_add(limits::CHALLENGE_MS_MAX);
    is_in_time.then_some(()).ok_or(Reason::ConversationExpired)
}

/// The verdict after the directory has changed the password.
pub(super) fn complete(subject: &Subject<'_>, user: &User) -> Decided {
    let (login, admission) = match admit_again(subject, user) {
        Ok(admitted) => admitted,
        Err(reason) => return reject(subject.judged, reason, Vec::new()),
    };
    let tokens: Box<[TokenId]> = login.tokens.iter().map(|(id, _)| *id).collect();
    let mut events = Vec::from_iter(subject.trust_offer(user, &tokens).filter(|_| login.offers_trust));
    let mut judged = subject.judged.clone();
    judged.facts.method = login.method;
    judged.facts.rating.clone_from(&login.rating);
    let grounds = PlanSummary {
        risk: login.risk,
        approvers: std::array::from_fn(|place| login.approvers.get(place).copied()),
        ..subject.plan.grounds()
    };
    let verdict = verdict_of(Ok(admission));
    events.push(Event::Login(LoginEvent::LoginJudged {
        judged,
        tokens: tokens[..].into(),
        verdict,
        grounds,
    }));
    Decided::judged(verdict, events)
}

fn is_held(subject: &Subject<'_>, decided: &Decided) -> bool {
    subject.judged.needs_renewal && decided.outcome.verdict() == Some(Verdict::Accept)
}

/// A first token takes the place of its registration code, which the enrolment deletes.
fn proven_tokens(subject: &Subject<'_>, tokens: &[TokenId], events: &[Event]) -> Box<[(TokenId, Revision)]> {
    let enrolled = events.iter().find_map(|event| match event {
        Event::User(UserEvent::TokenSaved(token)) if subject.plan.enrols() => Some((token.id, token.revision)),
        _ => None,
    });
    let proven = tokens.iter().filter_map(|id| subject.state.token(*id));
    match enrolled {
        Some(token) => [token].into(),
        None => proven.map(|token| (token.id, token.revision)).collect(),
    }
}

/// The user's last request for approval at this client, if the application needs one.
fn approval_of(subject: &Subject<'_>, user: &User) -> Option<CodeId> {
    let waiting = subject.state.waiting_login(user.id, subject.client.id)?;
    subject.plan.application().approval.is_some().then_some(waiting.id)
}

/// The login that waits in this conversation, if the gate still admits what it has proven.
fn admit_again<'a>(subject: &Subject<'a>, user: &User) -> Result<(&'a RenewingLogin, Admission), Reason> {
    let (state, judged) = (subject.state, subject.judged);
    let login = state
        .renewing_login(user.id, judged.client, subject.now_ms)
        .filter(|it| Some(it.conversation()) == judged.conversation && it.approval == approval_of(subject, user))
        .ok_or(Reason::Voided)?;
    if login.application != (judged.application, judged.application_revision) || subject.plan.enrols() {
        return Err(Reason::PlanChanged);
    }
    let unchanged = |&(id, revision): &(TokenId, Revision)| state.token(id).filter(|it| it.revision == revision);
    let tokens: Option<Vec<_>> = login.tokens.iter().map(unchanged).collect();
    Ok((login, subject.admit(user, &tokens.ok_or(Reason::Voided)?)?))
}
