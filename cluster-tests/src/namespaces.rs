//! Several machines and a router between them, as network namespaces. A machine can be cut off, and its processes
//! notice only that nothing arrives.
//!
//! Each machine has its own subnet behind the router. Traffic between machines is *forwarded* by the router and can be
//! dropped there; the RADIUS clients run on the router itself, so their traffic is *sent* by it and always arrives. A
//! node that is cut off from its peers still hears its clients, which is the case that matters. (Dropping packets on
//! the sender's side would cause an error there instead of silence.) Needs root.

use std::{
    fs::File,
    net::{IpAddr, Ipv4Addr},
    os::fd::AsFd,
    process::Command,
};

use anyhow::{Context, Result};
use rustix::thread::{LinkNameSpaceType, move_into_link_name_space};

use crate::{cluster::Sources, process};

/// The namespaces. They are deleted when this is dropped.
pub struct Network {
    router: String,
    machines: Vec<String>,
}

impl Network {
    /// Creates `count` machines with the addresses [`Network::address`].
    pub fn build(count: usize) -> Result<Self> {
        let stem = format!("q{}", std::process::id());
        let network = Self {
            router: format!("{stem}r"),
            machines: (1..=count).map(|n| format!("{stem}m{n}")).collect(),
        };
        network.add_router()?;
        for at in 0..count {
            network.add_machine(at)?;
        }
        Ok(network)
    }

    /// The address of machine `at`.
    pub fn address(at: usize) -> IpAddr {
        subnet(at, 1)
    }

    /// The namespace of machine `at`.
    pub fn machine(&self, at: usize) -> String {
        self.machines[at].clone()
    }

    /// Addresses of the router, one for each kind of RADIUS client.
    pub const SOURCES: Sources = Sources {
        gateway: IpAddr::V4(Ipv4Addr::new(10, 77, 0, 1)),
        other_gateway: IpAddr::V4(Ipv4Addr::new(10, 77, 0, 3)),
        passcode: IpAddr::V4(Ipv4Addr::new(10, 77, 0, 2)),
    };

    /// Also puts all machines on one Ethernet segment, as floating addresses need. There, machine `at` has the card
    /// `lan` with 192.0.2.`at + 1`, and the router has 192.0.2.254. It carries the clients' traffic.
    pub fn add_segment(&self) -> Result<()> {
        let router = &self.router;
        ip(&format!("-n {router} link add name switch up type bridge"))?;
        ip(&format!("-n {router} address add 192.0.2.254/24 dev switch"))?;
        for (n, machine) in (1..).zip(&self.machines) {
            ip(&format!(
                "-n {router} link add port{n} type veth peer name lan netns {machine}"
            ))?;
            ip(&format!("-n {router} link set port{n} master switch up"))?;
            ip(&format!("-n {machine} address add 192.0.2.{n}/24 dev lan"))?;
            ip(&format!("-n {machine} link set lan up"))?;
            ip(&format!("-n {machine} route add 10.77.0.0/24 via 192.0.2.254"))?;
        }
        Ok(())
    }

    /// Blocks all traffic between machine `at` and the other machines.
    pub fn cut_off(&self, at: usize) -> Result<()> {
        self.nft(&format!("add rule inet cut forward iifname to-m{at} drop"))?;
        self.nft(&format!("add rule inet cut forward oifname to-m{at} drop"))
    }

    /// Blocks traffic from one machine to another; the other direction stays open.
    pub fn cut_one_way(&self, from: usize, to: usize) -> Result<()> {
        let link = format!("iifname to-m{from} oifname to-m{to}");
        self.nft(&format!("add rule inet cut forward {link} drop"))
    }

    /// Blocks everything that machine `at` sends from this UDP port, even to the router.
    pub fn mute(&self, at: usize, port: u16) -> Result<()> {
        let source = format!("iifname to-m{at} udp sport {port}");
        self.nft(&format!("add rule inet cut input {source} drop"))
    }

    /// Blocks the traffic between machines that matches these words of nftables, such as `meta l4proto udp`.
    pub fn block(&self, matching: &str) -> Result<()> {
        self.nft(&format!("add rule inet cut forward {matching} drop"))
    }

    /// Puts machine `at` behind a NAT device that lets no connection in. Each call gives the device another outer
    /// address, with a `number` from 1, and makes it silently forget its connections.
    pub fn translate(&self, at: usize, number: u8) -> Result<()> {
        let link = format!("to-m{at}");
        let commands = [
            "add table ip nat ; flush table ip nat".to_owned(),
            "add chain ip nat filter { type filter hook forward priority 1 ; }".to_owned(),
            "add chain ip nat source { type nat hook postrouting priority 100 ; }".to_owned(),
            format!("add rule ip nat filter iifname {link} tcp flags == syn ct mark set {number}"),
            format!("add rule ip nat filter iifname {link} ct mark != {number} drop"),
            format!("add rule ip nat filter oifname {link} ct mark != {number} drop"),
            format!("add rule ip nat source iifname {link} snat to 10.77.200.{number}"),
        ];
        self.nft(&commands.join(" ; "))
    }

    /// Removes all blocks.
    pub fn reconnect(&self) -> Result<()> {
        self.nft("flush table inet cut")
    }

    /// A command that runs a line of shell on machine `at`.
    pub fn shell(&self, at: usize, line: &str) -> Command {
        shell(&self.machines[at], line)
    }

    /// Runs `work` on the router, where the RADIUS clients are.
    pub fn at_router<T: Send>(&self, work: impl FnOnce() -> Result<T> + Send) -> Result<T> {
        in_namespace(&self.router, work)
    }

    /// Runs `work` on machine `at`.
    pub fn at_machine<T: Send>(&self, at: usize, work: impl FnOnce() -> Result<T> + Send) -> Result<T> {
        in_namespace(&self.machines[at], work)
    }

    fn add_router(&self) -> Result<()> {
        let (router, sources) = (&self.router, Self::SOURCES);
        ip(&format!("netns add {router}")).context("network namespaces need root")?;
        ip(&format!("-n {router} link set lo up"))?;
        for source in [sources.gateway, sources.other_gateway, sources.passcode] {
            ip(&format!("-n {router} address add {source}/32 dev lo"))?;
        }
        process::succeed(shell(router, "echo 1 >/proc/sys/net/ipv4/ip_forward"))?;
        self.nft("add table inet cut")?;
        for hook in ["forward", "input"] {
            let chain = format!("{{ type filter hook {hook} priority 0 ; }}");
            self.nft(&format!("add chain inet cut {hook} {chain}"))?;
        }
        Ok(())
    }

    fn add_machine(&self, at: usize) -> Result<()> {
        let (router, machine, link) = (&self.router, &self.machines[at], format!("to-m{at}"));
        let (gateway, address) = (subnet(at, 254), subnet(at, 1));
        let lines = [
            format!("netns add {machine}"),
            format!("-n {machine} link set lo up"),
            format!("-n {router} link add {link} type veth peer name eth0 netns {machine}"),
            format!("-n {router} address add {gateway}/24 dev {link}"),
            format!("-n {machine} address add {address}/24 dev eth0"),
            format!("-n {router} link set {link} up"),
            format!("-n {machine} link set eth0 up"),
            format!("-n {machine} route add default via {gateway}"),
        ];
        lines.iter().try_for_each(|line| ip(line))
    }

    fn nft(&self, line: &str) -> Result<()> {
        ip(&format!("netns exec {} nft {line}", self.router))
    }
}

impl Drop for Network {
    fn drop(&mut self) {
        for namespace in self.machines.iter().chain([&self.router]) {
            let _ = ip(&format!("netns del {namespace}"));
        }
    }
}

/// Runs `work` on a separate thread, since a thread's sockets belong to the namespace it is in.
fn in_namespace<T: Send>(namespace: &str, work: impl FnOnce() -> Result<T> + Send) -> Result<T> {
    std::thread::scope(|scope| {
        let standing = scope.spawn(|| {
            let namespace = File::open(format!("/run/netns/{namespace}"))?;
            move_into_link_name_space(namespace.as_fd(), Some(LinkNameSpaceType::Network))
                .context("cannot enter a network namespace")?;
            work()
        });
        standing.join().expect("the work in a namespace does not panic")
    })
}

fn subnet(at: usize, host: u8) -> IpAddr {
    let machine = u8::try_from(at + 1).expect("invariant: a handful of machines");
    Ipv4Addr::new(10, 77, machine, host).into()
}

fn ip(line: &str) -> Result<()> {
    process::succeed(ip_command(line)).map(drop)
}

fn shell(namespace: &str, line: &str) -> Command {
    let mut command = ip_command(&format!("netns exec {namespace} sh -c"));
    command.arg(line);
    command
}

fn ip_command(line: &str) -> Command {
    let mut command = Command::new("ip");
    command.env("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
    command.args(line.split(' '));
    command
}
