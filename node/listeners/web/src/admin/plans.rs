//! Which factors a login would need, and what other rules would change. These requests change nothing.

use quorate_api::{AskedRule, Explain, Explanation, PlannedFactor, WhatIf, WhatIfAnswer, WhatIfChange};
use quorate_app::{ExplainSpec, Explained, WhatIfError, WhatIfSpec};
use quorate_core::RuleSettings;
use quorate_core::plan::Mismatch;

use super::configured::applications::{api_factor, shape_approval};
use super::configured::{replies, rules};
use super::mirror::Mirror;
use super::{name_of, strings};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

pub(crate) async fn explain(call: Call<Explain>) -> Answer<Explanation> {
    let asked = call.body;
    let explained = call.site.administrator.analysis.explain(&ExplainSpec {
        client: asked.client,
        user: asked.user,
        calling_station_id: asked.calling_station_id,
        nas_identifier: asked.nas_identifier,
        attributes: asked.attributes.into_iter().collect(),
        requested: asked.requested.map(Mirror::internal),
    })?;
    if let Some(user) = &explained.user {
        let may = call.actor.may_read_logins(&call.site.replica.state(), user.id);
        may.map_err(quorate_app::AdminError::from)?;
    }
    Ok(Reply::plain(shape(&explained)))
}

pub(crate) async fn what_if(call: Call<WhatIf>) -> Answer<WhatIfAnswer> {
    let asked = call.body;
    let mut position = 0;
    let rules = asked.rules.into_iter().map(|rule| {
        let mut draft = quorate_app::Draft::from(RuleSettings::after(position));
        rules::read_settings(&call.site, rule, &mut draft);
        position = draft.settings.position;
        draft
    });
    let spec = WhatIfSpec {
        rules: rules.collect(),
        since_ms: asked.since_ms,
        until_ms: asked.until_ms,
        from: asked.after.unwrap_or(0),
    };
    let answer = call
        .site
        .administrator
        .analysis
        .what_if(&call.site.audit, &spec)
        .await?;
    let state = call.site.replica.state();
    let changes = answer.changes.into_iter().map(|(rerouted, logins)| WhatIfChange {
        user: rerouted.user,
        client: name_of(&state, rerouted.client),
        from: rerouted.from,
        to: rerouted.to,
        logins,
    });
    Ok(Reply::plain(WhatIfAnswer {
        changes: changes.collect(),
        logins: answer.logins,
        gone: answer.gone,
        unavailable: answer.unavailable,
        next: answer.next,
    }))
}

impl From<WhatIfError> for Failure {
    fn from(error: WhatIfError) -> Self {
        match error {
            WhatIfError::Admin(error) => error.into(),
            WhatIfError::Audit(error) => error.into(),
        }
    }
}

fn shape(explained: &Explained) -> Explanation {
    let rules = explained.rules.iter().map(|(rule, mismatch)| AskedRule {
        id: rule.id.to_string(),
        name: rule.name.to_string(),
        matched: mismatch.is_none(),
        mismatch: mismatch.map(|mismatch| match mismatch {
            Mismatch::Attribute(kind) => kind.into_str().to_owned(),
            other => other.into_str().to_owned(),
        }),
    });
    let planned = explained.factors.iter();
    let factors = planned.map(|(factor, waiver, provable)| PlannedFactor {
        factor: api_factor(factor),
        waiver: waiver.map(|waiver| waiver.into_str().to_owned()),
        provable: *provable,
    });
    Explanation {
        client: explained.client.name.to_string(),
        user: explained.name.to_string(),
        known: explained.user.is_some(),
        groups: explained.groups.clone(),
        address: explained.address.map(|address| address.to_string()),
        places: strings(explained.places.iter()),
        station: explained.station.map(|station| station.into_str().to_owned()),
        rules: rules.collect(),
        application: explained.plan.application().name.to_string(),
        factors: factors.collect(),
        shortfall: explained.shortfall.map(Mirror::from_internal),
        strength: explained.strength.map(Mirror::from_internal),
        enrols: explained.plan.enrols(),
        approval: explained.plan.application().approval.as_ref().map(shape_approval),
        refusals: strings(explained.refusals.iter().map(|reason| reason.into_str())),
        reply: replies::explained(&explained.reply),
    }
}
