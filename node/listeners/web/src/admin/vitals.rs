//! The reports of all nodes, and the newest logins in the audit, for `quorate status` and `quorate doctor`.

use std::cmp::Reverse;
use std::collections::HashMap;

use data_encoding::HEXLOWER;
use quorate_api::{
    ActiveAlert, BackgroundJob, CertificateExpiry, Expiry, FailingServer, FullListener, NodeTolerance, NodeVitals,
    Nothing, RecentFailure, Tolerance, Vitals,
};
use quorate_app::limits::{AUDIT_LOOK, AUDIT_PAGE_MAX, REPORT_DEADLINE};
use quorate_app::nodes::{Health, NodeAction, Outlook, Resilience, Service, Shortfall, Surveyed};
use quorate_app::{AuditFilter, AuditQuery, LoginResult, Member, Order};
use quorate_core::Verdict;
use quorate_core::audit::{AuditRecord, Entry};
use tokio::time::Instant;

use super::name_of;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::limits;
use crate::site::Site;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<Vitals> {
    let site = &call.site;
    let (survey, resilience) = tokio::join!(site.nodes.survey(call.actor), site.nodes.resilience(REPORT_DEADLINE));
    let survey = survey?;
    let since_ms = site.clock.now_ms().saturating_sub(limits::RECENT_FAILURES_MS);
    let expiring = survey.expiries(&site.administrator.configured);
    let expiries = Vec::from_iter(expiring.iter().map(|(member, it)| Expiry {
        item: it.label(),
        node: member.map(|member| member.id.0),
        expires_ms: it.expires_ms,
        due_ms: it.due_ms(),
    }));
    let has_recipient = survey.reports().filter_map(|(_, it)| it.alerts.has_recipient).max();
    let stored = expiring
        .iter()
        .filter(|(member, it)| member.is_none() && it.kind.is_certificate());
    let certificates = Vec::from_iter(stored.map(|(_, it)| CertificateExpiry {
        certificate: it.label(),
        expires_ms: it.expires_ms,
    }));
    let (state, now_ms) = (site.replica.state(), site.clock.now_ms());
    let nodes = Vec::from_iter(survey.nodes.iter().filter_map(|it| node(it, since_ms)));
    let members = survey.nodes.iter().map(|node| node.member.id);
    let holders = members.filter(|id| survey.may_hold_journal(*id, &state, now_ms));
    let possible_journals = holders.map(|id| id.0).collect();
    drop(state);
    Ok(Reply::plain(Vitals {
        nodes,
        certificates,
        expiries,
        alerts_reach_no_one: has_recipient == Some(false),
        accepted_per_second: rate(site, LoginResult::Accepted).await?,
        rejected_per_second: rate(site, LoginResult::Rejected).await?,
        failures: failures(site, &site.audit.list(rejects(since_ms)).await?.records),
        isolated_failures: isolated_failures(site, since_ms).await?,
        possible_journals,
        resilience: Some(tolerances(&resilience, &survey.status.members)),
    }))
}

fn tolerances(resilience: &Resilience, members: &[Member]) -> quorate_api::Resilience {
    let shape = |tolerated: Result<usize, Shortfall>| match tolerated {
        Ok(failures) => Tolerance::Failures(failures),
        Err(shortfall) => Tolerance::Outage(shortfall.message().to_string()),
    };
    let nodes = members.iter().map(|member| NodeTolerance {
        id: member.id.0,
        if_stopped: shape(resilience.after(NodeAction::Stop, member.id)),
        if_removed: shape(resilience.after(NodeAction::Remove, member.id)),
    });
    let (now, unknown) = match resilience.outlook() {
        Outlook::Survives(failures) => (Ok(failures), None),
        Outlook::Unknown { at_least, why } => (Ok(at_least), Some(why.to_string())),
        Outlook::Stopped(shortfall) => (Err(shortfall), None),
    };
    quorate_api::Resilience {
        now: shape(now),
        unknown,
        nodes: nodes.collect(),
    }
}

fn node(surveyed: &Surveyed, since_ms: u64) -> Option<NodeVitals> {
    let (member, report) = (&surveyed.member, surveyed.report.as_ref()?);
    let certificates = report.certificates.iter().map(|(purpose, at_ms)| CertificateExpiry {
        certificate: purpose.into_str().to_owned(),
        expires_ms: *at_ms,
    });
    let drops = report.drops.iter().filter(|dropped| dropped.at_ms >= since_ms);
    let drops = drops.take(limits::RECENT_FAILURES).map(|dropped| RecentFailure {
        reason: dropped.cause.into_str().to_owned(),
        from: dropped.source.to_string(),
        count: dropped.count,
        last_ms: dropped.at_ms,
    });
    let jobs = report.jobs().into_iter().map(|job| BackgroundJob {
        problem: job.state.is_failing().then(|| job.state.failure().to_string()),
        name: job.name,
        last_success_ms: job.last_success_ms,
    });
    let full_listeners = report.full_listeners.iter().flatten().map(|it| FullListener {
        listener: it.listener.clone(),
        closed: it.closed,
        refused: it.refused,
    });
    // Their texts may name users.
    let alerts = report.alerts.firing.iter().map(|it| ActiveAlert {
        rule: it.rule.clone(),
        since_ms: it.since_ms,
    });
    Some(NodeVitals {
        id: member.id.0,
        serves: report.serves,
        sealed: report.sealed && !member.witness,
        draining: report.draining,
        lag: member.lag.unwrap_or(0),
        clock_in_time: report.clock_in_time,
        clock_ahead_ms: report.clock_ahead_ms,
        disk_failing: report.disk_failing,
        disk_free_bytes: report.disk_free_bytes,
        pressure: report.pressure.map(|it| quorate_api::Pressure {
            processor_percent: it.processor_percent,
            memory_percent: it.memory_percent,
        }),
        certificates: certificates.collect(),
        jobs: jobs.collect(),
        drops: drops.collect(),
        full_listeners: full_listeners.collect(),
        audit_head: surveyed.head.map(|head| HEXLOWER.encode(&head)),
        failing_servers: report.impaired.iter().flatten().flat_map(failing_servers).collect(),
        alerts: alerts.collect(),
    })
}

fn failing_servers(service: &Service) -> impl Iterator<Item = FailingServer> {
    let detour = service
        .through
        .as_ref()
        .map(|peer| format!("; its requests go through {peer}"));
    service.servers.iter().map(move |server| FailingServer {
        kind: service.kind.clone(),
        name: service.name.clone(),
        server: (server.name != service.name).then(|| server.name.clone()),
        problem: match server.slow_ms.filter(|_| server.health != Health::Down) {
            Some(ms) => format!("slow, at {ms} ms for each request"),
            None => server.problem.clone(),
        } + detour.as_deref().unwrap_or_default(),
        stops_logins: service.stops_logins && server.health == Health::Down,
    })
}

async fn rate(site: &Site, result: LoginResult) -> Result<f64, Failure> {
    let filter = logins(result, site.clock.now_ms().saturating_sub(limits::RATE_WINDOW_MS));
    let end = site.replica.state().audit().next_seq();
    let counted = site.audit.count(filter, end, Instant::now() + AUDIT_LOOK).await;
    Ok(counted?.records as f64 * 1_000.0 / limits::RATE_WINDOW_MS as f64)
}

async fn isolated_failures(site: &Site, since_ms: u64) -> Result<Vec<RecentFailure>, Failure> {
    let Some(isolator) = site.nodes.host.isolator().filter(|_| site.nodes.isolation().is_some()) else {
        return Ok(Vec::new());
    };
    let journal = isolator.journal_records().await;
    let mut records = site.audit.list_journal(journal, rejects(since_ms)).await?.records;
    records.reverse();
    Ok(failures(site, &records))
}

fn rejects(since_ms: u64) -> AuditQuery {
    AuditQuery {
        filter: logins(LoginResult::Rejected, since_ms),
        range: 0..u64::MAX,
        order: Order::NewestFirst,
        limit: AUDIT_PAGE_MAX,
        deadline: Instant::now() + AUDIT_LOOK,
    }
}

/// Takes the newest record first.
fn failures(site: &Site, records: &[AuditRecord]) -> Vec<RecentFailure> {
    let (state, mut groups) = (site.replica.state(), HashMap::new());
    for record in records {
        if let Entry::Login(login) = &record.entry
            && let Verdict::Reject(reason) = login.verdict
        {
            let first = || RecentFailure {
                reason: reason.into_str().to_owned(),
                from: name_of(&state, login.client),
                count: 0,
                last_ms: record.at_ms,
            };
            let key = (reason.into_str(), login.client);
            groups.entry(key).or_insert_with(first).count += 1;
        }
    }
    let mut failures = Vec::from_iter(groups.into_values());
    failures.sort_by_key(|failure| Reverse((failure.count, failure.last_ms)));
    failures.truncate(limits::RECENT_FAILURES);
    failures
}

fn logins(result: LoginResult, since_ms: u64) -> AuditFilter {
    AuditFilter {
        result: Some(result),
        since_ms: Some(since_ms),
        ..AuditFilter::default()
    }
}
