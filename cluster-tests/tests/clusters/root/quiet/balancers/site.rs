//! The machines that the examples assume: nodes at 192.0.2.1 to 3 on the usual ports, and a balancer at 192.0.2.4.
//! Only paths and the name of the network card are changed in the examples' files.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::{net::Ipv4Addr, os::unix::process::CommandExt};

use anyhow::{Context, Result};
use cluster_tests::{Cluster, Node, namespaces::Network, process, repository, rolling};
use rustix::process::{Pid, Signal, kill_process_group};

pub const NODES: usize = 3;

/// The machine after those of the nodes.
pub const BALANCER: usize = NODES;

/// Its programs end when it is dropped.
pub struct Site<'a> {
    /// Has the example's files. Commands run in it.
    pub folder: PathBuf,
    network: &'a Network,
    programs: Vec<Child>,
}

/// Runs `test` on nodes that have the settings of `ops/EXAMPLE/quorate.toml`.
pub fn with_site(example: &str, test: impl FnOnce(&mut Site<'_>, &mut Cluster) -> Result<()> + Send) {
    let network = Network::build(NODES + 1).expect("network namespaces (need root)");
    rolling::with_machines(&network, NODES, |cluster| {
        network.add_segment()?;
        let folder = cluster.folder().join(example);
        install(example, &folder)?;
        for node in &mut cluster.nodes {
            configure(node, &fs::read_to_string(folder.join("quorate.toml"))?)?;
        }
        cluster.nodes.iter().try_for_each(Node::ready)?;
        let log = folder.join("error.log");
        let mut site = Site {
            folder,
            network: &network,
            programs: Vec::new(),
        };
        test(&mut site, cluster).with_context(|| fs::read_to_string(log).unwrap_or_default())
    });
}

fn install(example: &str, folder: &Path) -> Result<()> {
    fs::create_dir(folder)?;
    for file in fs::read_dir(repository("ops").join(example))? {
        let file = file?;
        let mut text = fs::read_to_string(file.path())?.replace("interface eth0", "interface lan");
        for path in ["/run/", "/etc/haproxy/", "/etc/nginx/", "/var/log/nginx/"] {
            text = text.replace(path, &format!("{}/", folder.display()));
        }
        fs::write(folder.join(file.file_name()), text)?;
    }
    Ok(())
}

fn configure(node: &mut Node, settings: &str) -> Result<()> {
    node.kill()?;
    node.radius = (Ipv4Addr::UNSPECIFIED, 1812).into();
    node.https = (Ipv4Addr::UNSPECIFIED, 443).into();
    let mut config: toml::Table = node.config().parse()?;
    for (name, keys) in settings.parse::<toml::Table>()? {
        let section = config.get_mut(&name).and_then(toml::Value::as_table_mut);
        section
            .context("no such section")?
            .extend(keys.as_table().context("not a section")?.clone());
    }
    fs::write(node.config_file(), config.to_string())?;
    node.start()
}

impl Site<'_> {
    /// Runs a line of shell on machine `at`, which must succeed.
    pub fn run(&self, at: usize, line: &str) -> Result<()> {
        process::succeed(self.command(at, line)).map(drop)
    }

    /// Starts a program on machine `at`.
    pub fn start(&mut self, at: usize, line: &str) -> Result<()> {
        let log = self.folder.join("error.log");
        let log = File::options().create(true).append(true).open(log)?;
        let mut command = self.command(at, &format!("exec {line}"));
        command.process_group(0).stdin(Stdio::null());
        command.stdout(log.try_clone()?).stderr(log);
        self.programs.push(command.spawn()?);
        Ok(())
    }

    fn command(&self, at: usize, line: &str) -> Command {
        let mut command = self.network.shell(at, line);
        command.current_dir(&self.folder).env("no_proxy", "*");
        command
    }
}

impl Drop for Site<'_> {
    fn drop(&mut self) {
        for program in &mut self.programs {
            let _ = kill_process_group(Pid::from_child(program), Signal::KILL);
            let _ = program.wait();
        }
    }
}
