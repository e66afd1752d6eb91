//! Metrics of this node's state, background work and process.

use std::time::Duration;

use parking_lot::Mutex;
use quorate_app::{AuditGrowth, Clock as _, HashFigures};
use quorate_backup::Schedule;
use quorate_core::State;
use quorate_member::{SystemClock, release};

use super::Scrape;
use crate::report::Process;

pub fn state(scrape: &mut Scrape, state: &State) {
    let help = "The cluster level in force.";
    scrape.gauge("quorate_level", help, state.level().0.into());
    let help = "The log's time, in seconds since 1970; if it is 10 s ahead of the clocks, no login is answered.";
    scrape.gauge("quorate_log_time_seconds", help, (state.stamp().ms / 1_000) as f64);
    let help = "Users in the replicated state.";
    scrape.gauge("quorate_users", help, state.user_count() as f64);
    let help = "Tokens in the replicated state.";
    scrape.gauge("quorate_tokens", help, state.token_count() as f64);
    let help = "Requests whose verdict is remembered, so that a repeated request gets the same one.";
    scrape.gauge("quorate_remembered_verdicts", help, state.fingerprint_count() as f64);
}

pub fn audit(scrape: &mut Scrape, process: &Process, state: &State, free_bytes: Option<u64>) {
    let archive = process.audit.archive_standing();
    let help = "Audit records written since the cluster was founded.";
    scrape.gauge("quorate_audit_records", help, state.audit().next_seq() as f64);
    let help = "Closed audit segments that are retained.";
    scrape.gauge("quorate_audit_segments", help, archive.segments as f64);
    let help = "Closed audit segments that are missing or damaged on this node; it fetches them from other nodes.";
    scrape.gauge("quorate_audit_segments_missing", help, archive.missing as f64);
    let help = "Closed audit segments in this node's index; lower than quorate_audit_segments during indexing.";
    scrape.gauge("quorate_audit_segments_indexed", help, archive.indexed as f64);

    let growth = AuditGrowth::of(state, SystemClock.now_ms());
    let fills_in_ms = free_bytes.and_then(|free| growth.fills_in_ms(free));
    let fills_in_s = fills_in_ms.map_or(f64::INFINITY, |ms| ms as f64 / 1_000.0);
    let help = "Time until the audit fills this node's disk at last week's pace; infinite if it will not.";
    scrape.gauge("quorate_audit_fills_disk_seconds", help, fills_in_s);

    let statistics = process.statistics.standing();
    let help = "Newest audit records that this node's statistics do not count yet.";
    scrape.gauge("quorate_statistics_behind_records", help, statistics.behind as f64);
    let help = "Times that this node has rebuilt its statistics from the audit log since it started.";
    scrape.counter("quorate_statistics_recounts_total", help, statistics.recounts as f64);
}

pub fn hashing(scrape: &mut Scrape, figures: &HashFigures) {
    let refused = figures.refused_lane_total + figures.refused_overload_total;
    let help = "Passwords waiting to be hashed.";
    scrape.gauge("quorate_hash_queue_length", help, figures.waiting as f64);
    let help = "Passwords hashed since this node started.";
    scrape.counter("quorate_password_hashes_total", help, figures.computed_total as f64);
    let help = "Passwords not hashed because the queue, or the share of one user or client, was full.";
    scrape.counter("quorate_hash_queue_refused_total", help, refused as f64);
}

pub fn jobs(scrape: &mut Scrape, process: &Process) {
    // Prometheus sets the label `job` itself.
    let help = "1 if this background job has failed its last round, missed its deadline or stopped, else 0.";
    let failing = scrape.gauges("quorate_job_failing", help, &["name"]);
    let help = "When this background job last had no work left undone; 0 if not since the node started.";
    let success = scrape.gauges("quorate_job_last_success_timestamp_seconds", help, &["name"]);
    for job in process.jobs() {
        let at_s = job.last_success_ms.unwrap_or(0) / 1_000;
        failing
            .with_label_values(&[&job.name])
            .set(job.state.is_failing().into());
        success.with_label_values(&[&job.name]).set(at_s as f64);
    }
}

pub fn expiries(scrape: &mut Scrape, process: &Process) {
    let help = "When this certificate of this node, or of a configured object, expires.";
    let expiry = scrape.gauges("quorate_certificate_expiry_timestamp_seconds", help, &["certificate"]);
    let help = "When this certificate, revocation list or metadata file starts to need attention.";
    let due = scrape.gauges("quorate_renewal_due_timestamp_seconds", help, &["item"]);
    for item in process.expiries() {
        let label = [item.label()];
        due.with_label_values(&label).set((item.due_ms() / 1_000) as f64);
        if item.kind.is_certificate() {
            expiry.with_label_values(&label).set((item.expires_ms / 1_000) as f64);
        }
    }
}

pub fn backups(scrape: &mut Scrape, schedule: &Schedule) {
    let Some(status) = schedule.status() else { return };
    let (last_s, bytes) = (status.last_ms.unwrap_or(0) / 1_000, status.last_bytes.unwrap_or(0));
    let help = "Unix time of this node's newest verified backup; 0 if there is none.";
    scrape.gauge("quorate_backup_last_success_timestamp_seconds", help, last_s as f64);
    let help = "Size of this node's newest verified backup.";
    scrape.gauge("quorate_backup_size_bytes", help, bytes as f64);
    let help = "Scheduled backups that failed since this node started.";
    scrape.counter("quorate_backup_failures_total", help, schedule.failures() as f64);
}

/// The last processor time, memory and number of open files that could be read. Reading /proc fails when the process
/// has no file descriptors left, and zeros would then end the alert about that.
static LAST_READ: Mutex<(f64, u64, usize)> = Mutex::new((0.0, 0, 0));

/// Includes the metrics that every Prometheus client library exports, under their usual names.
pub fn process(scrape: &mut Scrape, uptime: Duration) {
    let (version, level) = (release().version, release().level.to_string());
    let help = "1, with the version of this node and the highest level it knows.";
    let build = scrape.gauges("quorate_build_info", help, &["version", "level"]);
    build.with_label_values(&[&*version, &level]).set(1.0);
    let help = "Time since this process started.";
    scrape.gauge("quorate_uptime_seconds", help, uptime.as_secs_f64());

    let (cpu, resident, open_files) = &mut *LAST_READ.lock();
    *cpu = cpu_seconds().unwrap_or(*cpu);
    *resident = resident_bytes().unwrap_or(*resident);
    *open_files = std::fs::read_dir("/proc/self/fd").map_or(*open_files, Iterator::count);
    let help = "Total user and system CPU time spent in seconds.";
    scrape.counter("process_cpu_seconds_total", help, *cpu);
    let help = "Resident memory size in bytes.";
    scrape.gauge("process_resident_memory_bytes", help, *resident as f64);
    let help = "Number of open file descriptors.";
    scrape.gauge("process_open_fds", help, *open_files as f64);
}

/// Fields 14 and 15 of /proc/self/stat (proc(5)), converted from clock ticks.
fn cpu_seconds() -> Option<f64> {
    let stat = std::fs::read_to_string("/proc/self/stat").ok()?;
    // The second field is the program's name in parentheses and may contain anything; counting starts after it.
    let fields: Vec<&str> = stat.rsplit_once(')')?.1.split_whitespace().collect();
    let ticks: u64 = fields.get(11)?.parse::<u64>().ok()? + fields.get(12)?.parse::<u64>().ok()?;
    Some(ticks as f64 / rustix::param::clock_ticks_per_second() as f64)
}

/// Second field of /proc/self/statm (proc(5)), converted from pages.
fn resident_bytes() -> Option<u64> {
    let statm = std::fs::read_to_string("/proc/self/statm").ok()?;
    let pages: u64 = statm.split_whitespace().nth(1)?.parse().ok()?;
    Some(pages * rustix::param::page_size() as u64)
}
