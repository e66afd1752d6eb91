//! When enforcement starts and ends, what the self-check says about it, and whose factor counts.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::Cluster;
use quorate_logon::testing::{FIDO_PROVIDER, PASSWORD_PROVIDER, account, password_of, serialization};
use quorate_logon::{Scenario, Text, Value};

use super::Machine;

const PROVIDER: &str = "{B2B0BB6B-8CBE-4B83-BD46-5D8843059980}";

#[test]
fn enforcement_has_no_silent_gaps() {
    super::scenarios![
        a_lost_folder_does_not_end_enforcement,
        the_test_logon_needs_an_emergency_account,
        a_provider_that_cannot_load_hides_nothing,
        settings_that_accept_a_password_alone_are_gaps,
        no_remote_credential_reaches_a_hidden_provider,
        an_approval_does_not_follow_a_name_to_another_account,
        a_domain_account_is_not_its_local_namesake,
        a_check_in_makes_windows_wait_for_a_code,
    ];
}

fn is_filtering(pc: &Machine) -> bool {
    pc.agent().hides(Scenario::Logon, false, PASSWORD_PROVIDER)
}

fn a_lost_folder_does_not_end_enforcement(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.enforce()?;
    fs::remove_dir_all(&pc.windows.dir)?;
    ensure!(is_filtering(pc));
    pc.agent().suspend(true)?;
    ensure!(!is_filtering(pc));
    Ok(())
}

fn the_test_logon_needs_an_emergency_account(_: &mut Cluster, pc: &Machine) -> Result<()> {
    for (name, counts) in [("", false), ("missing", false), ("rescue", true)] {
        pc.windows.set("EmergencyAccount", name);
        pc.enforce()?;
        ensure!(is_filtering(pc) == counts, "{name}");
    }
    Ok(())
}

fn a_check_in_makes_windows_wait_for_a_code(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.self_check_says(false, "Set IdleTimeOut")?;
    pc.agent().check_in()?;
    let report = pc.agent().self_check().to_string();
    ensure!(!report.contains("waits for a code"), "{report}");
    Ok(())
}

fn a_provider_that_cannot_load_hides_nothing(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.enforce()?;
    let entry = format!(r"SOFTWARE\Microsoft\Windows\CurrentVersion\Authentication\Credential Providers\{PROVIDER}");
    let passed = serialization("CORP", &pc.user, "secret");
    for disabled in [true, false] {
        pc.windows
            .set_registry(&entry, "Disabled", Value::Number(disabled.into()));
        ensure!(is_filtering(pc) != disabled && pc.agent().takes_remote(PASSWORD_PROVIDER, &passed) != disabled);
    }
    let class = format!(r"SOFTWARE\Classes\CLSID\{PROVIDER}\InprocServer32");
    pc.windows.set_registry(&class, "", Value::Text("renamed.dll".into()));
    pc.self_check_says(false, "its DLL is missing")
}

fn settings_that_accept_a_password_alone_are_gaps(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.enforce()?;
    for (name, value) in [("FailOpen", "1"), ("LogonLocal", "0"), ("LogonRemote", "0")] {
        pc.windows.set(name, value);
        pc.self_check_says(false, name)?;
        pc.windows.set(name, "");
    }
    pc.self_check_says(true, "MFA is enforced")
}

fn no_remote_credential_reaches_a_hidden_provider(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let redirected = || pc.agent().takes_remote(FIDO_PROVIDER, b"another format");
    ensure!(!redirected());
    pc.enforce()?;
    ensure!(redirected());
    pc.windows.set("AllowedProviders", &format!("{FIDO_PROVIDER:032x}"));
    ensure!(!redirected());
    Ok(())
}

fn an_approval_does_not_follow_a_name_to_another_account(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let approve = || pc.start_as(&format!("{}@corp.example", pc.user)).code(&pc.code());
    let (first, second) = (approve(), approve());
    ensure!(first.click(Text::Skip)?.bytes()? == serialization("CORP", &pc.user, &password_of(&pc.user)));
    pc.windows.state().moved_to = Some(account("boss").sid);
    second.click(Text::Skip)?.refuses(Text::WrongPassword).map(drop)
}

/// This scenario must be the last, because the cluster no longer knows the domain `CORP` afterwards.
fn a_domain_account_is_not_its_local_namesake(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    cluster.nodes[0].cli("policy change --local-domain OTHER")?;
    pc.start().refuses(Text::Rejected).map(drop)
}
