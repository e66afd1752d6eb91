//! The life of the Windows agent's MSI under wine, against a real cluster.

use std::path::{Path, PathBuf};
use std::{env, fs, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, process, repository, with_cluster};
use quorate_logon::{FILTER_ID, PROVIDER_ID};

use crate::programs::windows_logon::machine_token;

const AGENT: &str = r"C:\Program Files\Quorate\quorate-agent.exe";
const SETTINGS: &str = r"HKLM\SOFTWARE\Quorate";

#[test]
#[ignore = "needs wine: run ops/dev/test-windows"]
fn the_agent_is_installed_upgraded_and_removed() {
    with_cluster(3, |cluster| {
        let (installer, build) = (path("QUORATE_WINDOWS_INSTALLER")?, path("QUORATE_WINDOWS_BUILD")?);
        let folder = path("WINEPREFIX")?.join("drive_c/Program Files/Quorate");
        let nodes: Vec<_> = cluster
            .nodes
            .iter()
            .map(|node| format!("https://{}", node.https))
            .collect();
        let (servers, token) = (format!("SERVERS={}", nodes.join(",")), machine_token(cluster)?);
        let enrolling: [&str; 2] = [&servers, &format!("TOKEN={token}")];
        let classes_load = || wine(&[&build.join("examples/logonui.exe").to_string_lossy()]);

        ensure!(msiexec("/i", &installer, &[&servers]).is_err(), "SERVERS was ignored");
        ensure!(
            msiexec("/i", &installer, &[&servers, "TOKEN=wrong"]).is_err(),
            "a failed enrolment was ignored"
        );
        ensure!(classes_load().is_err(), "a failed installation was not rolled back");

        msiexec("/i", &installer, &enrolling)?;
        classes_load()?;
        ensure_running()?;
        ensure!(fs::read_to_string(folder.join("NOTICES.txt"))?.contains("\nwindows-core "));
        ensure!(
            !registry()?.contains(&simplified(&token)),
            "the token is in the registry"
        );

        // Deployment tools repeat the original command line, which must not enrol the machine again.
        wine(&["reg", "add", SETTINGS, "/v", "EmergencyAccount", "/d", "rescue"])?;
        ensure!(
            msiexec("/i", &package(cluster, "0.0.1")?, &[]).is_err(),
            "a downgrade succeeded"
        );
        let newer = package(cluster, "99.0.0")?;
        fs::write(folder.join("quorate_provider.dll"), "must be replaced")?;
        msiexec("/i", &newer, &enrolling)?;
        classes_load()?;
        ensure_running()?;
        ensure!(
            wine(&["reg", "query", SETTINGS])?.contains("rescue"),
            "a setting was lost"
        );
        let machines = cluster.api()?.get("/api/v1/machines")?;
        ensure!(machines["items"].as_array().map(Vec::len) == Some(1), "{machines}");

        msiexec("/x", &newer, &[])?;
        ensure!(!folder.exists(), "files are left");
        let left = registry()?;
        let ids = [PROVIDER_ID, FILTER_ID].map(|id| format!("{id:032x}"));
        for name in [&ids[0], &ids[1], r"\quorate]", "quorateagent", "quorate agent"] {
            ensure!(!left.contains(name), "{name} is left in the registry");
        }

        // A disk image has the agent without an enrolment.
        msiexec("/i", &installer, &[])?;
        ensure!(
            wine(&[AGENT, "check-in"]).is_err(),
            "the credential survived the removal"
        );
        msiexec("/x", &installer, &[])
    });
}

/// Wine logs hidden properties too, so this checks the tables that Windows obeys.
#[test]
#[ignore = "needs the installer: run ops/dev/test-windows"]
fn the_token_is_marked_as_hidden() -> Result<()> {
    const HIDE_TARGET: u32 = 0x2000;
    let table = |name| {
        let mut command = Command::new("msiinfo");
        command.arg("export").arg(path("QUORATE_WINDOWS_INSTALLER")?).arg(name);
        process::succeed(command)
    };
    ensure!(table("Property")?.contains("MsiHiddenProperties\tTOKEN;"));
    let actions = table("CustomAction")?;
    let enrol = actions.lines().find(|row| row.contains("[TOKEN]"));
    let flags: u32 = enrol
        .and_then(|row| row.split('\t').nth(1))
        .context("no action takes the token")?
        .parse()?;
    ensure!(flags & HIDE_TARGET != 0);
    Ok(())
}

/// The service runs, the cluster accepts the credential, and Windows can find the provider, filter and event source.
fn ensure_running() -> Result<()> {
    ensure!(wine(&["sc", "query", "QuorateAgent"])?.contains("RUNNING"));
    wine(&[AGENT, "check-in"])?;
    let registry = registry()?;
    for key in [
        &format!(r"authentication\credential providers\{{{PROVIDER_ID:032x}}}]"),
        &format!(r"authentication\credential provider filters\{{{FILTER_ID:032x}}}]"),
        r"eventlog\application\quorate]",
    ] {
        ensure!(registry.contains(key), "{key} is missing");
    }
    Ok(())
}

/// The same programs in an installer with another version.
fn package(cluster: &Cluster, version: &str) -> Result<PathBuf> {
    let file = cluster.folder().join(format!("{version}.msi"));
    let mut command = Command::new(repository("ops/windows/package"));
    command.arg(path("QUORATE_WINDOWS_BUILD")?).arg(version).arg(&file);
    process::succeed(command).map(|_| file)
}

fn msiexec(action: &str, installer: &Path, properties: &[&str]) -> Result<()> {
    let file = format!("Z:{}", installer.display()).replace('/', r"\");
    wine(&[&["msiexec", action, &file, "/qn"], properties].concat()).map(drop)
}

/// All of the machine's registry, [`simplified`].
fn registry() -> Result<String> {
    wine(&["reg", "export", "HKLM", r"C:\machine.reg", "/y"])?;
    let utf16 = fs::read(path("WINEPREFIX")?.join("drive_c/machine.reg"))?;
    let units: Vec<_> = utf16.as_chunks().0.iter().copied().map(u16::from_le_bytes).collect();
    Ok(simplified(&String::from_utf16_lossy(&units)))
}

/// In lower case and without hyphens, so that a CLSID reads as one number.
fn simplified(text: &str) -> String {
    text.to_lowercase().replace('-', "")
}

fn wine(arguments: &[&str]) -> Result<String> {
    let mut command = Command::new("wine");
    command.args(arguments);
    process::succeed(command)
}

fn path(variable: &str) -> Result<PathBuf> {
    env::var_os(variable)
        .map(PathBuf::from)
        .with_context(|| format!("{variable} is not set; run ops/dev/test-windows"))
}
