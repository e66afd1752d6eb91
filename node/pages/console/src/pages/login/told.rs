//! A login in a sentence.

use std::sync::Arc;

use quorate_app::{FactorOutcome, LoginStory};
use quorate_core::{ClientId, ClientKind, Reason, State, Token, Verdict};
use quorate_ui::words;

use crate::pages::ratings;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/login/told.html")]
pub(crate) struct Told {
    pub(super) tone: Tone,
    /// Why it ended so.
    pub(crate) sentence: Text,
    /// When and where it was.
    pub(crate) place: Text,
    pub(crate) address: String,
    /// The risk rating with its signals.
    pub(crate) rating: Option<ratings::Summary>,
    clear_button: Html,
    /// What to do, and who can.
    remedy: Option<(Text, Text)>,
    is_on_own_page: bool,
}

impl Told {
    pub(super) fn of(visit: &Visit, story: &LoginStory) -> Self {
        let (state, login) = (visit.state(), &story.login);
        let (tone, sentence, remedy) = match login.verdict {
            Verdict::Accept => (Tone::Good, t("The login was accepted."), None),
            Verdict::Reject(reason) => {
                let usual = words::reason(reason);
                let sentence = [usual.sentence].into_iter().chain(detail(visit, story, reason));
                let remedy = present_remedy(visit, story, reason).unwrap_or((usual.remedy, usual.who));
                (Tone::Bad, Text::Joined(sentence.collect(), " "), Some(remedy))
            }
        };
        let place = [Text::Ago(story.at_ms), client_name(&state, login.client)];
        let machine = quorate_web::machine_of_login(&state, login).map(|(name, _)| name.text());
        let station = login.facts.calling_station_id.as_deref().map(super::received);
        let is_alarm = login.verdict == Verdict::Reject(Reason::HighRisk) && !is_cleared(visit, story);
        let alarmed_user = login.user.filter(|user| is_alarm && state.user(*user).is_some());
        Self {
            tone,
            sentence,
            place: Text::Joined(place.into_iter().chain(machine).chain(station).collect(), " · "),
            address: super::address(story.seq, login.user),
            rating: ratings::Summary::of(login),
            clear_button: Html::all(
                alarmed_user.and_then(|user| Some(ratings::clear_button(visit, user)?.class("small"))),
            ),
            remedy,
            is_on_own_page: visit.path().starts_with("/logins/"),
        }
    }
}

/// What is known about this login beyond its reason.
fn detail(visit: &Visit, story: &LoginStory, reason: Reason) -> Option<Text> {
    let (state, login) = (visit.state(), &story.login);
    if let Some(earlier) = story.earlier {
        let sentence = match earlier.client {
            Some(client) => {
                t("The token was last accepted at {time} for {client}.").with("client", client_name(&state, client))
            }
            None => t("The token was last used at {time}, for verification or to identify a caller."),
        };
        return Some(sentence.with("time", moment(visit, earlier.at_ms)));
    }
    if let Some(ahead_s) = login.clock_s {
        return Some(words::clock_off(ahead_s));
    }
    if login.after_restore {
        let sentence = t("After a restore, codes are treated as already used for a few minutes.");
        return Some(sentence);
    }
    if (reason == Reason::Locked || reason.is_wrong_code()) && has_passwordless_lock(visit, story) {
        return Some(match state.is_machine_client(login.client) {
            true => t("Machines have a separate lockout. Other logins are not affected."),
            false => t("Passwordless pages have a separate lockout. Anyone who knows the user name can trigger it."),
        });
    }
    let rule = state.rule(login.rule.filter(|_| reason == Reason::RefusedByRule)?)?;
    Some(t("The rule is “{rule}”.").with("rule", &rule.name))
}

/// The remedy for the account's current state, so that no one is told to unlock someone who is not locked.
fn present_remedy(visit: &Visit, story: &LoginStory, reason: Reason) -> Option<(Text, Text)> {
    let state = visit.state();
    let user = state.user(story.login.user?)?;
    let is_locked = user.locked_at(visit.reader.now_ms) || has_passwordless_lock(visit, story);
    if is_locked && reason.is_wrong_code() {
        let locked = words::reason(Reason::Locked);
        return Some((locked.remedy, locked.who));
    }
    let is_unverified = |token: &Arc<Token>| token.standing.waits_for_code() && token.kind.is_device();
    if reason == Reason::NoToken && state.tokens_of(user.id).any(is_unverified) {
        let remedy = t("Open the user’s new token and verify it with its current code.");
        return Some((remedy, t("The helpdesk")));
    }
    let has_passed = match reason {
        Reason::Locked => !is_locked,
        Reason::UserDisabled => user.enabled,
        Reason::AccountEnded => user.enabled && !state.has_account_ended(user, visit.reader.now_ms),
        Reason::HighRisk => is_cleared(visit, story),
        _ => false,
    };
    has_passed.then(|| (t("This no longer applies. Log in again."), t("The user")))
}

/// Whether the user's logins cannot be rated High now, because a false alarm was cleared.
fn is_cleared(visit: &Visit, story: &LoginStory) -> bool {
    let state = visit.state();
    let history = story.login.user.and_then(|user| state.risk().history(user));
    history.is_some_and(|it| it.cleared_until_ms(visit.reader.now_ms).is_some())
}

/// Whether the login was at a machine or on a page that asked for no password, and these are locked for the user now.
fn has_passwordless_lock(visit: &Visit, story: &LoginStory) -> bool {
    let (state, login) = (visit.state(), &story.login);
    let user = login.user.and_then(|id| state.user(id));
    let kind = state.client_kind(login.client);
    let (machine, now_ms) = (
        state.machine_of(login.client, login.facts.nas_identifier.as_deref()),
        visit.reader.now_ms,
    );
    if user
        .zip(machine)
        .is_some_and(|(user, it)| user.lock_at_machine(it, now_ms).is_some())
    {
        return true;
    }
    user.zip(kind.filter(|kind| kind.has_pages() || *kind == ClientKind::Machine))
        .is_some_and(|(user, kind)| user.guess_lock_at(kind, now_ms).is_some())
        && story.password(&state) == FactorOutcome::NotAsked
}

/// Hour and minute, and the day unless it is today.
fn moment(visit: &Visit, at_ms: u64) -> Text {
    let day = |ms| visit.reader.format(ms, "%F");
    match day(at_ms) == day(visit.reader.now_ms) {
        true => Text::Clock(at_ms),
        false => Text::Joined(vec![Text::Clock(at_ms), Text::Date(at_ms)], ", "),
    }
}

pub(super) fn client_name(state: &State, client: ClientId) -> Text {
    let name = state.client(client).map(|client| client.name.text());
    name.unwrap_or(t("a deleted client"))
}
