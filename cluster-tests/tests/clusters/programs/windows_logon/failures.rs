//! Fifteen failures that recur in other products' credential providers. Numbers 11 to 13 are in `outages.rs`.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, cluster::audit_of};
use quorate_logon::Field::{Code, ConfirmPassword, NewPassword, Password, User};
use quorate_logon::testing::{CONSOLE, FIDO_PROVIDER, PASSWORD_PROVIDER, account, password_of, serialization};
use quorate_logon::{Context, PROVIDER_ID, Scenario, Text, Value, buffer};

use super::machine::{Machine, REMOTE};

const LOGON_FAILURE: u32 = 0xC000_006D;
const PASSWORD_RESTRICTION: u32 = 0xC000_006C;
const PASSWORD_MUST_CHANGE: u32 = 0xC000_0224;

#[test]
fn recurring_failures_are_avoided() {
    super::scenarios![
        f01_nla_asks_only_for_the_factor,
        f02_without_the_filter_nothing_is_enforced,
        f03_a_reconnect_without_a_factor_is_reported,
        f04_an_approval_is_for_one_account_and_attempt,
        f05_allowed_providers_stay_visible,
        f06_an_unlock_is_recognised_by_its_session,
        f07_uac_has_its_own_switches,
        f08_a_wrong_password_is_tried_once,
        f09_an_expired_password_needs_no_second_code,
        f10_every_form_of_a_name_finds_the_right_user,
        f14_providers_are_hidden_only_after_a_test_logon,
        f14_the_emergency_account_always_works,
        f15_the_self_check_names_what_is_not_covered,
    ];
}

fn f01_nla_asks_only_for_the_factor(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let passed = serialization("CORP", &pc.user, &password_of(&pc.user));
    ensure!(pc.agent().takes_remote(PASSWORD_PROVIDER, &passed));
    let tile = pc
        .tile(REMOTE)
        .then(|logon| assert!(logon.take_over(&passed)))
        .asks_for(&[Code])?;
    ensure!(tile.code(&pc.code()).logs_on(&pc.user)?.bytes()? == passed);
    Ok(())
}

fn f02_without_the_filter_nothing_is_enforced(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.enforce()?;
    pc.self_check_says(true, "MFA is enforced")?;
    pc.windows
        .state()
        .registry
        .retain(|(key, _), _| !key.contains("Filters"));
    pc.self_check_says(false, "The filter is not registered")
}

fn f03_a_reconnect_without_a_factor_is_reported(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.tile(REMOTE).password(&pc.user).code(&pc.code()).logs_on(&pc.user)?;
    pc.open_session(REMOTE);
    for (later_s, reported) in [(10, 0), (240, 0), (240, 1), (1, 1), (240, 1), (240, 2)] {
        pc.windows.state().now += later_s;
        pc.agent().session_opened(REMOTE.session);
        ensure!(pc.audit(cluster, "unprotected_logon_reported")?.len() == reported);
    }
    Ok(())
}

fn f04_an_approval_is_for_one_account_and_attempt(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let approved = pc.start().code(&pc.code());
    approved.offered_seed()?;
    approved.enter(&[(User, "boss")]).refuses(Text::WrongPassword)?;
    let rejected = pc.start().code("000000").refuses(Text::WrongCode)?;
    ensure!(rejected.click(Text::Back)?.password("boss").buffer.is_none());
    let used = pc.start().code(&pc.code()).logs_on(&pc.user)?;
    used.enter(&[])
        .asks_for(&[User, Password])?
        .password(&pc.user)
        .asks_for(&[Code])
        .map(drop)
}

fn f05_allowed_providers_stay_visible(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.enforce()?;
    let hidden =
        || [PROVIDER_ID, PASSWORD_PROVIDER, FIDO_PROVIDER].map(|id| pc.agent().hides(Scenario::Logon, false, id));
    ensure!(hidden() == [false, true, true]);
    pc.windows
        .set("AllowedProviders", "{f8a1793b-7873-4046-b2a7-1f318747f427}");
    ensure!(hidden() == [false, true, false]);
    pc.self_check_says(
        true,
        "Hidden providers:\n  - {60B78E88-EAD8-445C-9CFD-0B87F74EA6CD} Password\n\n",
    )?;
    pc.windows
        .set("AllowedProviders", "{60B78E88-EAD8-445C-9CFD-0B87F74EA6CD}");
    pc.self_check_says(false, "Windows' password provider")
}

fn f06_an_unlock_is_recognised_by_its_session(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.windows.set("UnlockLocal", "0");
    pc.windows.set("UnlockRemote", "0");
    pc.start().asks_for(&[Code])?;
    pc.open_session(CONSOLE);
    pc.tile(CONSOLE)
        .enter(&[(Password, &password_of(&pc.user))])
        .logs_on(&pc.user)?;
    ensure!(pc.start_as("boss").buffer.is_none());
    pc.tile(REMOTE).password(&pc.user).asks_for(&[Code])?;
    // Group Policy overrides the local setting.
    pc.windows
        .set_registry(r"SOFTWARE\Policies\Quorate", "UnlockLocal", Value::Number(1));
    let tile = pc
        .tile(Context {
            scenario: Scenario::Unlock,
            ..CONSOLE
        })
        .password(&pc.user)
        .asks_for(&[Code])?;
    ensure!(tile.code(&pc.code()).logs_on(&pc.user)?.bytes()?[0] == 7);
    Ok(())
}

fn f07_uac_has_its_own_switches(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let tile = pc.tile(Context {
        scenario: Scenario::Elevation,
        ..CONSOLE
    });
    tile.password(&pc.user).asks_for(&[Code])?.code(&pc.code()).bytes()?;
    pc.enforce()?;
    pc.windows.set("ElevationLocal", "0");
    for (scenario, remote, covered) in [
        (Scenario::Elevation, false, false),
        (Scenario::Elevation, true, true),
        (Scenario::Logon, false, true),
    ] {
        ensure!(pc.agent().offers(scenario, remote) == covered);
        ensure!(pc.agent().hides(scenario, remote, PASSWORD_PROVIDER) == covered);
    }
    pc.self_check_says(true, "ElevationLocal is off")
}

fn f08_a_wrong_password_is_tried_once(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let passed = serialization("CORP", &pc.user, "wrong");
    let tile = pc.tile(REMOTE).then(|logon| assert!(logon.take_over(&passed)));
    let tile = tile.refuses(Text::WrongPassword)?.enter(&[]).enter(&[]);
    ensure!(pc.windows.state().wrong_passwords == 1);
    let refused = tile
        .password(&pc.user)
        .code(&pc.code())
        .logs_on(&pc.user)?
        .report(LOGON_FAILURE);
    refused
        .asks_for(&[User, Password])?
        .enter(&[])
        .refuses(Text::WrongPassword)
        .map(drop)
}

fn f09_an_expired_password_needs_no_second_code(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.windows.set("LocalAccounts", &format!("kiosk={}", pc.user));
    pc.open_session(CONSOLE);
    pc.windows.state().new_password = Some("strong");
    let new = |first, second| [(NewPassword, first), (ConfirmPassword, second)];
    for name in [&pc.user, r".\kiosk"] {
        let tile = pc
            .start_as(name)
            .code(&pc.code())
            .logs_on(name)?
            .report(PASSWORD_MUST_CHANGE);
        let tile = tile.enter(&new("one", "two")).refuses(Text::PasswordsDiffer)?;
        let tile = tile
            .enter(&new("weak", "weak"))
            .report(PASSWORD_RESTRICTION)
            .refuses(Text::PasswordRefused)?;
        let (tile, account) = (tile.enter(&new("strong", "strong")), account(name));
        let strings = [&account.domain, &account.user, &password_of(name), "strong"].map(buffer::wide);
        ensure!(tile.bytes()? == *buffer::pack(buffer::CHANGE_PASSWORD, &strings).unwrap_or_default());
        ensure!(tile.report(0).bytes()? == serialization(&account.domain, &account.user, "strong"));
    }
    Ok(())
}

fn f10_every_form_of_a_name_finds_the_right_user(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let user = &pc.user;
    for name in [
        user.to_uppercase(),
        format!(r"corp\{user}"),
        format!("{user}@corp.example"),
    ] {
        pc.start_as(&name).code(&pc.code()).logs_on(user)?;
    }
    let namesakes = [
        format!(r".\{user}"),
        format!(r"MicrosoftAccount\{user}@example.org"),
        format!(r"LAB\{user}"),
    ];
    for name in &namesakes {
        pc.start_as(name).refuses(Text::Unmapped)?;
    }
    pc.windows.set("LocalAccounts", &format!("{user}={user}"));
    pc.windows.set("Domains", "lab={user}");
    namesakes
        .iter()
        .try_for_each(|name| pc.start_as(name).code(&pc.code()).logs_on(name).map(drop))
}

fn f14_providers_are_hidden_only_after_a_test_logon(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let hidden = || pc.agent().hides(Scenario::Logon, false, PASSWORD_PROVIDER);
    pc.windows.set("Enforce", "1");
    pc.start_as(r".\rescue").logs_on(r".\rescue")?.report(0);
    pc.start().code(&pc.code()).logs_on(&pc.user)?.report(LOGON_FAILURE);
    ensure!(!hidden());
    pc.self_check_says(false, "no test logon")?;
    pc.log_on()?;
    for suspended in [true, false] {
        pc.agent().suspend(suspended)?;
        ensure!(hidden() != suspended);
    }
    pc.damage("")?;
    ensure!(hidden(), "damaged files ended the enforcement");
    Ok(())
}

fn f14_the_emergency_account_always_works(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let rescue = || pc.start_as(r"pc\Rescue").logs_on(r".\rescue").map(drop);
    pc.windows.set("EmergencyAccount", "rescue");
    ensure!(pc.start_as(r"CORP\rescue").buffer.is_none());
    pc.tile(CONSOLE)
        .enter(&[(User, r".\rescue"), (Password, "wrong")])
        .refuses(Text::WrongPassword)?;
    rescue()?;
    pc.agent().check_in()?;
    cluster.converged()?;
    ensure!(!audit_of(&cluster.api()?, "kind=emergency_logon_reported")?.is_empty());

    pc.disconnect();
    rescue()?;
    pc.damage("")?;
    pc.start().refuses(Text::Damaged)?;
    rescue()?;
    fs::remove_dir_all(&pc.windows.dir)?;
    pc.start().refuses(Text::NotSetUp)?;
    rescue()?;
    pc.windows.state().no_controller = true;
    pc.windows.set("EmergencyAccount", &account("boss").sid);
    pc.start_as("boss").logs_on("boss").map(drop)
}

fn f15_the_self_check_names_what_is_not_covered(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.enforce()?;
    pc.windows.set("EmergencyAccount", "");
    pc.windows.set("FailOpen", "yes");
    pc.windows.set_registry(
        r"SYSTEM\CurrentControlSet\Control\Lsa",
        "DisableRestrictedAdmin",
        Value::Number(0),
    );
    [
        "Safe Mode",
        "Restricted Admin mode is enabled",
        "runas",
        "PowerShell remoting",
        "Network logons",
        "EmergencyAccount names no",
        "FailOpen has the invalid value",
    ]
    .iter()
    .try_for_each(|words| pc.self_check_says(true, words))
}
