//! Counts what processes call, with one bpftrace for each. Other processes of the same program get no probes.

use std::io::{self, BufRead, BufReader};
use std::process::{Child, ChildStdout, Command, Stdio};

use anyhow::{Context, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};

/// The functions through which Rust gets memory from mimalloc, each with the argument that has the size.
const ALLOCATORS: [(&str, &str); 3] = [
    ("mi_malloc_aligned", "arg0"),
    ("mi_zalloc_aligned", "arg0"),
    ("mi_realloc_aligned", "arg1"),
];

/// bpftrace prints this only after it has attached every probe.
const ANNOUNCE: &str = r#"interval:ms:20 /!@ready/ { @ready = 1; printf("ready\n"); }"#;

#[derive(Clone, Copy)]
pub enum Event {
    SystemCall,
    Allocation,
}

#[derive(Default)]
pub struct Counted {
    pub calls: u64,
    /// Only allocations have a size.
    pub bytes: u64,
}

pub struct Probes(Vec<Tracer>);

impl Probes {
    /// Returns once counting has begun.
    pub fn attach(event: Event, pids: &[u32]) -> Result<Self> {
        let tracers = pids.iter().map(|pid| Tracer::spawn(event, *pid));
        let mut tracers = tracers.collect::<Result<Vec<_>>>()?;
        tracers.iter_mut().try_for_each(Tracer::wait_until_ready)?;
        Ok(Self(tracers))
    }

    /// The sum over all processes.
    pub fn stop(mut self) -> Result<Counted> {
        for tracer in &self.0 {
            kill_process(Pid::from_child(&tracer.process), Signal::INT)?;
        }
        let mut sum = Counted::default();
        for tracer in &mut self.0 {
            let output = io::read_to_string(&mut tracer.output)?;
            sum.calls += value(&output, "@calls: ")?;
            sum.bytes += value(&output, "@bytes: ")?;
        }
        Ok(sum)
    }
}

struct Tracer {
    process: Child,
    output: BufReader<ChildStdout>,
}

impl Tracer {
    fn spawn(event: Event, pid: u32) -> Result<Self> {
        let mut process = Command::new("bpftrace")
            .args(["-q", "-B", "line", "-p", &pid.to_string(), "-e", &script(event, pid)?])
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .context("install bpftrace")?;
        let output = BufReader::new(process.stdout.take().context("no output")?);
        Ok(Self { process, output })
    }

    fn wait_until_ready(&mut self) -> Result<()> {
        if self.output.read_line(&mut String::new())? == 0 {
            let errors = io::read_to_string(self.process.stderr.take().context("no error output")?)?;
            bail!("bpftrace failed: {}", errors.trim());
        }
        Ok(())
    }
}

impl Drop for Tracer {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn script(event: Event, pid: u32) -> Result<String> {
    let count =
        |probe: &str, size: &str| format!(" {probe} /pid == {pid}/ {{ @calls = count(); @bytes = sum({size}); }}");
    let probes = match event {
        Event::SystemCall => count("tracepoint:raw_syscalls:sys_enter", "0"),
        Event::Allocation => {
            let program = format!("/proc/{pid}/exe");
            require_symbols(&program)?;
            ALLOCATORS
                .map(|(function, size)| count(&format!("uprobe:{program}:{function}"), size))
                .concat()
        }
    };
    Ok(format!("{ANNOUNCE}{probes}"))
}

/// bpftrace would silently skip a function that it cannot find.
fn require_symbols(program: &str) -> Result<()> {
    let listed = Command::new("nm").args(["-gp", program]).output();
    let symbols = String::from_utf8(listed.context("install binutils")?.stdout)?;
    for (function, _) in ALLOCATORS {
        ensure!(
            symbols.contains(&format!(" {function}\n")),
            "it has no symbol {function}; use a program that is not stripped"
        );
    }
    Ok(())
}

fn value(output: &str, label: &str) -> Result<u64> {
    let value = output
        .lines()
        .find_map(|line| line.strip_prefix(label)?.parse::<u64>().ok());
    value.with_context(|| format!("bpftrace counted nothing: {output:?}"))
}
