//! Rules, applied to logins in progress and tried on past logins.

use quorate_core::plan::Waiver;
use quorate_core::{ApplicationId, RuleAction, RuleId, RuleSettings};

use super::*;
use crate::administer::{ExplainSpec, WhatIfError, WhatIfSpec};

fn everybody(application: ApplicationId) -> RuleSettings {
    RuleSettings {
        name: "everybody".into(),
        then: RuleAction::Application(application),
        ..RuleSettings::after(0)
    }
}

#[tokio::test]
async fn a_rule_that_changes_during_a_login_ends_it() {
    let gateway = Gateway::new(INTERACTIVE).await;
    let light = gateway.world.application("light", &[Factor::Password]).await;
    let state = gateway.challenge().await;
    let configured = &gateway.world.admin.configured;
    let rule = configured.create::<RuleId>(ROOT, everybody(light)).await.unwrap();
    let answer = gateway.answer("alice", "123456", &state).await;
    assert_eq!(answer.decision, Decision::Reject(Reason::PlanChanged));
    assert_eq!(gateway.ask("alice", PASSWORD).await, Decision::ACCEPT, "by the rule");
    configured.delete(ROOT, rule.id, None).await.unwrap();
    gateway.challenge().await;
}

#[tokio::test]
async fn changes_by_draft_rules_are_reported_by_user_and_client() {
    let gateway = Gateway::new(INTERACTIVE).await;
    for field in ["wrong", "wronger"] {
        gateway.ask("alice", field).await;
    }
    gateway.ask("mallory", "wrong").await;
    let (admin, audit) = (&gateway.world.admin, gateway.world.audit_reader(Arc::default()));
    let what_if = async |rules: Vec<RuleSettings>| {
        let draft = WhatIfSpec {
            rules: rules.into_iter().map(Into::into).collect(),
            ..WhatIfSpec::default()
        };
        admin.analysis.what_if(&audit, &draft).await
    };
    let nothing = what_if(Vec::new()).await.unwrap();
    assert_eq!((nothing.logins, nothing.changes.len(), nothing.next), (3, 0, None));

    let mut refuse = RuleSettings {
        name: "no alice".into(),
        then: RuleAction::Refuse,
        ..RuleSettings::after(0)
    };
    refuse.when.user = Some("al*".into());
    let told = what_if(vec![refuse.clone()]).await.unwrap();
    let changes: Vec<_> = told.changes.iter().collect();
    assert_eq!(changes.len(), 1, "{changes:?}");
    let (rerouted, logins) = changes[0];
    assert_eq!((rerouted.user.as_str(), *logins), ("alice", 2));
    assert_eq!(
        (rerouted.from.as_str(), rerouted.to.as_str()),
        ("vpn (password, code)", "refused_by_rule")
    );

    // The draft replaces the current rules completely.
    admin.configured.create::<RuleId>(ROOT, refuse.clone()).await.unwrap();
    let same = what_if(vec![refuse]).await.unwrap();
    assert_eq!(same.changes.len(), 0);
    let lifted = what_if(Vec::new()).await.unwrap();
    assert_eq!(lifted.changes.keys().next().unwrap().to, "vpn (password, code)");

    let bad = what_if(vec![everybody(ApplicationId(0))]).await;
    assert!(matches!(bad, Err(WhatIfError::Admin(crate::AdminError::Invalid(_)))));
    assert_eq!(admin.state().rules().count(), 1, "a draft is not stored");
}

#[tokio::test]
async fn explaining_a_login_does_not_perform_one() {
    let gateway = Gateway::new(INTERACTIVE).await;
    let spec = ExplainSpec {
        client: "gateway".to_owned(),
        user: "ALICE".to_owned(),
        ..ExplainSpec::default()
    };
    let before = gateway.world.admin.state().digest();
    let explained = gateway.world.admin.analysis.explain(&spec).unwrap();
    assert_eq!(gateway.world.admin.state().digest(), before);
    let factors: Vec<(Factor, Option<Waiver>, bool)> = explained.factors;
    assert_eq!(
        factors,
        [(Factor::Password, None, true), (Factor::ANY_CODE, None, true)]
    );
    assert!(explained.refusals.is_empty());
    gateway.disable_alice();
    let explained = gateway.world.admin.analysis.explain(&spec).unwrap();
    let refusals = Vec::from_iter(explained.refusals.iter().map(|it| it.into_str()));
    assert_eq!(refusals, ["user_disabled"]);
}
