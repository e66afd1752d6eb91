//! The console in a real browser, against real nodes.
//!
//! Starting a cluster and a browser takes longer than most scenarios, so all scenarios share one of each.
//! `QUORATE_SCENARIO=audit,forms` runs only those whose name contains one of these words.

mod address_sources;
mod appearance;
mod appliance;
mod audit;
mod demo;
mod enrolment;
mod forms;
mod gateway_secrets;
mod groups;
mod harness;
mod harness_checks;
mod helpdesk;
mod https;
mod imports;
mod invitations;
mod key;
mod lists;
mod machines;
mod manual;
mod operations;
mod overviews;
mod passkey_policy;
mod passkeys;
mod pickers;
mod portal;
mod radius_sessions;
mod readiness;
mod risk_thresholds;
mod role_mappings;
mod scopes_assigned;
mod search;
mod sessions;
mod settings;
mod setup;
mod sign_in;
mod tls_profiles;
mod tour;
mod user;
mod weakest;

#[test]
fn scenarios() {
    harness::play(&[
        // First, because the other scenarios prove nothing if the harness overlooks mistakes.
        harness_checks::SCENARIOS,
        overviews::WHILE_EMPTY,
        sign_in::SCENARIOS,
        sessions::SCENARIOS,
        audit::SCENARIOS,
        helpdesk::SCENARIOS,
        user::SCENARIOS,
        pickers::SCENARIOS,
        forms::SCENARIOS,
        settings::SCENARIOS,
        passkeys::SCENARIOS,
        passkey_policy::SCENARIOS,
        appearance::SCENARIOS,
        appliance::SCENARIOS,
        setup::SCENARIOS,
        https::SCENARIOS,
        imports::SCENARIOS,
        operations::SCENARIOS,
        key::SCENARIOS,
        invitations::SCENARIOS,
        lists::SCENARIOS,
        groups::SCENARIOS,
        scopes_assigned::SCENARIOS,
        role_mappings::SCENARIOS,
        search::SCENARIOS,
        manual::SCENARIOS,
        address_sources::SCENARIOS,
        tls_profiles::SCENARIOS,
        overviews::SCENARIOS,
        weakest::SCENARIOS,
        readiness::SCENARIOS,
        enrolment::SCENARIOS,
        machines::SCENARIOS,
        radius_sessions::SCENARIOS,
        risk_thresholds::SCENARIOS,
    ]);
}

/// On a cluster of its own, so that the pages that it finds do not depend on what other scenarios have left.
#[test]
fn tour() {
    harness::play(&[tour::SCENARIOS]);
}
