//! What a risk policy would have done with past logins. This request changes nothing.

use quorate_analysis::risk_replay::{self, ReplayedLogin, RiskReplay};
use quorate_api::{RiskAffectedUser, RiskExample, RiskOutcomes, RiskScoreCount, RiskWhatIf, RiskWhatIfAnswer};
use quorate_app::{Draft, RiskReplaySpec};
use quorate_core::{RiskPolicyId, State};

use super::configured::risk_policies;
use super::{ratings, user_name};
use crate::call::{Answer, Call, Reply};

pub(crate) async fn replay(call: Call<RiskWhatIf>) -> Answer<RiskWhatIfAnswer> {
    let policy = call.object::<RiskPolicyId>()?;
    let (site, asked) = (&call.site, call.body);
    let mut draft = Draft::from(policy.settings.clone());
    risk_policies::read_settings(asked.draft, &mut draft);
    let spec = RiskReplaySpec {
        policy: policy.id,
        draft,
        since_ms: asked.since_ms,
        until_ms: asked.until_ms,
        limit: asked.limit,
    };
    let found = site.administrator.analysis.replay_risk(&site.audit, spec).await?;
    Ok(Reply::plain(shape(&site.replica.state(), &found)))
}

fn shape(state: &State, found: &RiskReplay) -> RiskWhatIfAnswer {
    let scores = found.scores.iter().map(|(&score, &counts)| RiskScoreCount {
        score,
        outcomes: outcomes(counts),
    });
    let users = found.most_affected().into_iter().map(|(&id, user)| RiskAffectedUser {
        id: id.to_string(),
        name: user_name(state, id),
        outcomes: outcomes(user.outcomes),
        example: example(&user.example),
    });
    RiskWhatIfAnswer {
        total: outcomes(found.total),
        levels: found.levels.iter().map(|(it, n)| (it.into_str().into(), *n)).collect(),
        actions: found.actions.iter().map(|(it, n)| (it.into_str().into(), *n)).collect(),
        scores: scores.collect(),
        affected_users: found.users.len() as u64,
        users: users.collect(),
        unrated: found.unrated,
        failed: found.failed,
        gone: found.gone,
        beyond_limit: found.beyond_limit,
        unavailable: found.unavailable,
    }
}

fn outcomes(counts: risk_replay::RiskOutcomes) -> RiskOutcomes {
    RiskOutcomes {
        unchanged: counts.unchanged,
        stepped_up: counts.stepped_up,
        refused: counts.refused,
    }
}

fn example(login: &ReplayedLogin) -> RiskExample {
    RiskExample {
        seq: login.seq,
        score: login.rating.score,
        action: login.action.into_str().to_owned(),
        signals: ratings::signals(&login.rating),
    }
}
