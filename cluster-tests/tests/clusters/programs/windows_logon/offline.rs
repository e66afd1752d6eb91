//! Offline credentials: their use, their limits, and how they end.

use std::thread;

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, otp};
use quorate_logon::Text;
use serde_json::Value;

use super::{Machine, OFFLINE_DAYS, OFFLINE_LOGONS};

#[test]
fn offline_logons_are_limited_and_audited() {
    super::scenarios![
        logons_are_counted_audited_once_and_renewed,
        a_code_works_once_even_on_several_screens,
        setup_needs_a_code_and_can_be_requested_later,
        setting_the_clock_back_does_not_undo_expiry,
        a_wrong_clock_is_named,
        guesses_are_limited,
        a_damaged_file_is_refused_until_an_online_logon,
        a_lost_journal_does_not_hide_later_logons,
        a_disabled_user_loses_the_credential,
        a_lost_token_ends_the_credential,
    ];
}

fn log_on(pc: &Machine, seed: &[u8]) -> Result<()> {
    pc.start().code(&pc.offline_code(seed)).logs_on(&pc.user).map(drop)
}

fn logons_are_counted_audited_once_and_renewed(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let seed = pc.go_offline()?;
    (0..OFFLINE_LOGONS).try_for_each(|_| log_on(pc, &seed))?;
    pc.start().refuses(Text::OfflineExpired)?;
    ensure!(pc.agent().check_in().is_err());
    for _ in 0..2 {
        ensure!(pc.audit(cluster, "offline_logon_reported")?.len() == OFFLINE_LOGONS);
    }
    pc.start().code(&pc.offline_code(&seed)).refuses(Text::WrongCode)?;
    pc.log_on()?;
    pc.disconnect();
    log_on(pc, &seed)
}

fn a_code_works_once_even_on_several_screens(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let code = &pc.offline_code(&pc.go_offline()?);
    let accepted = thread::scope(|scope| {
        let threads = [(); 4]
            .map(|()| pc.start())
            .map(|tile| scope.spawn(|| tile.code(code).buffer.is_some()));
        threads.map(|thread| usize::from(thread.join().expect("no panic")))
    });
    ensure!(accepted.iter().sum::<usize>() == 1);
    pc.connect();
    pc.log_on()?;
    pc.disconnect();
    pc.start().code(code).refuses(Text::WrongCode).map(drop)
}

fn setup_needs_a_code_and_can_be_requested_later(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let tile = pc.start().code(&pc.code());
    let skipped = tile.offered_seed()?;
    tile.code("1").refuses(Text::WrongCode)?.logs_on(&pc.user)?;
    pc.disconnect();
    pc.start().refuses(Text::Unreachable)?;
    pc.connect();
    pc.start().code(&pc.code()).bytes()?;

    let tile = pc.start().click(Text::SetUpOffline)?.code(&pc.code());
    let seed = tile.offered_seed()?;
    ensure!(seed != skipped);
    let confirmation = pc.offline_code(&seed);
    tile.code(&confirmation).bytes()?;
    pc.disconnect();
    pc.start().code(&confirmation).refuses(Text::WrongCode)?;
    pc.start_as("boss").refuses(Text::Unreachable)?;
    log_on(pc, &seed)
}

fn setting_the_clock_back_does_not_undo_expiry(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let seed = pc.go_offline()?;
    pc.windows.state().now += OFFLINE_DAYS * 86_400 - otp::PERIOD_S - 1;
    log_on(pc, &seed)?;
    pc.windows.state().now += 1;
    pc.start().refuses(Text::OfflineExpired)?;
    pc.windows.state().now -= 86_400;
    pc.start().refuses(Text::WrongClock).map(drop)
}

fn a_wrong_clock_is_named(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let code = pc.offline_code(&pc.go_offline()?);
    pc.windows.state().now += 3600;
    pc.start().code(&code).refuses(Text::WrongClock)?;
    pc.connect();
    pc.self_check_says(false, "The clock differs")?;
    pc.log_on()
}

fn guesses_are_limited(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let seed = pc.go_offline()?;
    let open = pc.start();
    for attempt in 0..10 {
        pc.start()
            .code(&otp::wrong_code(&seed, attempt))
            .refuses(Text::WrongCode)?;
    }
    open.code(&pc.offline_code(&seed))
        .refuses(Text::OfflineBlocked)
        .map(drop)
}

fn a_damaged_file_is_refused_until_an_online_logon(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.go_offline()?;
    pc.windows.set("FailOpen", "1");
    pc.damage("user-")?;
    pc.self_check_says(false, "is damaged")?;
    pc.start()
        .refuses(Text::OfflineDamaged)?
        .click(Text::Retry)?
        .refuses(Text::OfflineDamaged)?;
    pc.connect();
    log_on(pc, &pc.go_offline()?)
}

fn a_lost_journal_does_not_hide_later_logons(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let seed = pc.go_offline()?;
    for count in 1..=2 {
        pc.disconnect();
        log_on(pc, &seed)?;
        ensure!(pc.audit(cluster, "offline_logon_reported")?.len() == count);
        pc.damage("journal")?;
    }
    Ok(())
}

fn a_disabled_user_loses_the_credential(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.go_offline()?;
    cluster
        .api()?
        .post(&format!("/api/v1/users/{}/disable", pc.user), &Value::Null)?;
    pc.connect();
    pc.agent().check_in()?;
    pc.disconnect();
    pc.windows.set("FailOpen", "1");
    pc.start().refuses(Text::OfflineBlocked).map(drop)
}

fn a_lost_token_ends_the_credential(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.go_offline()?;
    let (api, replacement) = (cluster.api()?, [5; 20]);
    api.add_totp(&pc.user, &replacement)?;
    ensure!(api.status("DELETE", &format!("/api/v1/tokens/{}", pc.token))? == 204);
    pc.connect();
    pc.start()
        .code(&otp::code(&replacement, otp::timestep()))
        .offered_seed()?;
    pc.disconnect();
    pc.start().refuses(Text::Unreachable).map(drop)
}
