//! Passes verdicts and incidents on to the risk model, in the log entry that causes them.

use crate::{
    audit::{ChangeEntry, ChangeKind, Object},
    plan::LoginContext,
    risk::{Incident, RiskAction, RiskModel, Site},
    stored::{
        configured::{ApplicationSettings, Configured, RiskPolicy, RiskPolicyId},
        records::{CodeKinds, Evaluation, Standing, Token},
        state::State,
    },
    values::{
        ids::{TokenId, UserId},
        outcome::{Reason, Verdict},
    },
};

impl State {
    /// What is known about past logins.
    pub fn risk(&self) -> &RiskModel {
        &self.memory.risk
    }

    /// The policy that rates the logins of an application; none if it has none, or that is disabled.
    pub fn risk_policy_of(&self, application: &ApplicationSettings) -> Option<&RiskPolicy> {
        let policy = self.risk_policy(application.risk.as_ref()?.policy)?;
        policy.enabled.then_some(policy)
    }

    pub(crate) fn learn_from_verdict(
        &mut self,
        judged: &Evaluation,
        tokens: &[TokenId],
        verdict: Verdict,
        action: Option<RiskAction>,
    ) {
        if RiskPolicyId::count(self) == 0 {
            return;
        }
        // A machine can name any user and any address, and so could have their other logins refused.
        if !self.is_machine_client(judged.client) {
            self.count_failures(judged, verdict);
        }
        let (Some(rating), Some(action), Some((user, _))) = (&judged.facts.rating, action, judged.user) else {
            return;
        };
        let now_ms = self.stamp.ms;
        if rating.sighting.address.is_none() {
            self.memory.risk.note_missing_address(judged.client, now_ms);
        }
        // Without a code, the accept rests on nothing but what the machine says.
        let is_claim = tokens.is_empty() && self.is_machine_client(judged.client);
        if verdict == Verdict::Accept && !is_claim && rating.teaches(action, !tokens.is_empty()) {
            let (has_token, deletion_ms) = (self.has_held_token(tokens), self.deletion_time_ms(now_ms));
            self.memory
                .risk
                .learn(user, &rating.sighting, rating.policy, has_token, now_ms, deletion_ms);
        }
    }

    /// Whether one of these tokens is of a kind that only its user holds.
    pub(crate) fn has_held_token(&self, tokens: &[TokenId]) -> bool {
        let mut tokens = tokens.iter().filter_map(|id| self.token(*id));
        tokens.any(|token| CodeKinds::HELD.contains(token.kind.code_kind()))
    }

    /// Failures count at every application, because passwords can be guessed at any of them.
    fn count_failures(&mut self, judged: &Evaluation, verdict: Verdict) {
        let (now_ms, user) = (self.stamp.ms, judged.user.map(|(id, _)| id));
        if let (Verdict::Reject(Reason::WrongPassword | Reason::WrongCode), Some(user)) = (verdict, user) {
            self.memory.risk.note_failure(user, now_ms);
        }
        let id = user.map(|id| id.0.to_be_bytes());
        let name = id.as_ref().map_or(&*judged.facts.user_name, |id| id);
        match (verdict, self.site_of(judged)) {
            (Verdict::Accept, Some(site)) => self.memory.risk.forget_failed_name(site, name),
            (Verdict::Reject(Reason::WrongPassword | Reason::UnknownUser), Some(site)) => {
                self.memory.risk.note_failed_name(site, name, now_ms);
            }
            _ => {}
        }
    }

    fn site_of(&self, judged: &Evaluation) -> Option<Site> {
        if let Some(rating) = &judged.facts.rating {
            return Some(rating.sighting.address?.site);
        }
        let context = LoginContext::of_verdict(self.client(judged.client)?, None, judged, self.stamp.ms);
        context.address(self.level).map(Site::of)
    }

    pub(crate) fn learn_from_change(&mut self, entry: &ChangeEntry) {
        let incident = match entry.kind {
            ChangeKind::DisownLogin => Incident::Reported,
            ChangeKind::ResetDone | ChangeKind::SetPassword | ChangeKind::DirectoryPasswordSet => {
                Incident::PasswordReset
            }
            _ => return,
        };
        if let Object::User(user) = entry.object {
            self.note_incident(user, incident);
        }
    }

    /// Called before the token is stored.
    pub(crate) fn learn_from_token(&mut self, token: &Token) {
        let holder = |token: &Token| (token.standing == Standing::Enabled).then_some(token.user);
        if let Some(user) = holder(token)
            && self.token(token.id).and_then(|it| holder(it)) != Some(user)
        {
            self.note_incident(user, Incident::NewFactor);
        }
    }

    pub(crate) fn note_incident(&mut self, user: UserId, incident: Incident) {
        self.memory.risk.note_incident(user, incident, self.stamp.ms);
    }
}
