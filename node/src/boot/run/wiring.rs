//! Gives listeners and monitoring the use cases and the settings that they need.

use std::sync::Arc;

use quorate_adapters::recaptcha::SiteVerify;
use quorate_adapters::revocation_lists::ListDownloader;
use quorate_api::Check;
use quorate_app::expiry::ExpiryKind;
use quorate_app::jobs::Background;
use quorate_app::nodes::Nodes;
use quorate_app::{Clock as _, IssuedJoinToken};
use quorate_console::{Console, setup::Machine};
use quorate_member::{SystemClock, identity};
use quorate_monitoring::alerting;
use quorate_monitoring::certificates::CertificateFile;
use quorate_monitoring::external::GatewayAttempts;
use quorate_monitoring::metrics::Metrics;
use quorate_monitoring::report::{Process, Restart};
use quorate_monitoring::syslog::{self, Reporting};
use quorate_net::{AppLogins, RadiusServer};
use quorate_raft::{Raft, join::Token};
use quorate_web::{Deps, Web};
use zeroize::Zeroizing;

use super::UseCases;
use crate::boot::BootError;
use crate::boot::listeners::Tls;
use crate::boot::merged::Sources;
use crate::boot::stack::Stack;
use crate::config::Config;

/// TLS with the configured certificates, which tasks in `background` keep up to date.
pub(super) fn tls(parts: &UseCases, stack: &Stack, background: &mut Background) -> Result<Tls, BootError> {
    let deps = quorate_https::Deps {
        raft: &stack.raft,
        answers: &stack.answers,
        certificates: &stack.certificates,
        administrator: &parts.administrator,
    };
    Tls::new(quorate_https::start(
        stack.settings.live(Sources::https),
        &deps,
        background,
    )?)
}

/// Sends the audit to the configured syslog servers.
pub(super) fn report(config: &Config, parts: &UseCases, stack: &Stack) -> Result<Reporting, BootError> {
    let deps = syslog::Deps {
        reader: parts.audit.clone(),
        replica: parts.replica.clone(),
        node: parts.node,
        name: config.node.name.clone(),
        targets: stack.settings.live(Sources::syslog),
    };
    Ok(Reporting::start(&config.syslog, deps, stack.data_dir.root())?)
}

/// Starts alerting by the configured rules.
pub(super) fn alert(
    config: &Config,
    parts: &UseCases,
    stack: &Stack,
    process: Arc<Process>,
    background: &mut Background,
) -> Result<alerting::Alerting, BootError> {
    let deps = alerting::Deps {
        name: config.node.name.clone(),
        process,
        raft: stack.raft.clone(),
        identity_provider: parts.identity_provider.clone(),
        settings: stack.settings.live(Sources::alerts),
        former: stack.former.clone(),
    };
    Ok(alerting::start(config.alert_settings(), deps, background)?)
}

/// The parts from which this node's report, alerts and metrics are made.
pub(super) fn process(
    tls: &Tls,
    parts: &UseCases,
    stack: &Stack,
    reporting: &Reporting,
    restart: Restart,
) -> Arc<Process> {
    let Sources { file, keys, .. } = stack.settings.now();
    let (merged, store) = (stack.settings.clone(), tls.store.clone());
    Arc::new(Process {
        started_ms: SystemClock.now_ms(),
        restart,
        replica: parts.replica.clone(),
        isolator: parts.isolator.clone(),
        accounts: parts.accounts.clone(),
        detours: parts.detours.clone(),
        tested_receivers: Default::default(),
        logins: logins(parts),
        authenticator: parts.authenticator.clone(),
        upstreams: parts.realm_proxy.upstreams.clone(),
        audit: parts.audit.clone(),
        statistics: parts.statistics.clone(),
        certificates: certificates(parts, stack),
        https: Box::new(move || store.report(&merged.now().https())),
        settings: stack.settings.live(Sources::compared),
        backups: parts.schedule.clone(),
        alerts: Arc::default(),
        list_downloader: ListDownloader(parts.key_ring.clone()),
        sinks: alerting::Sinks {
            node: file.node.name.clone(),
            own_console: crate::boot::own_console(&file).unwrap_or_default(),
            gateways: parts.gateways.clone(),
            replica: parts.replica.clone(),
            keys,
        },
        onsets: Default::default(),
        syslog: reporting.servers(),
        outside: parts.outside.clone(),
        destinations: super::destinations::live(parts, stack.settings.clone()),
        drain: parts.drain.clone(),
        drops: parts.drops.clone(),
        address_store: parts.address_store.clone(),
    })
}

/// Connects this node's report to the other members.
pub(super) fn nodes(parts: &UseCases, stack: &Stack, process: Arc<Process>) -> Arc<Nodes> {
    Arc::new(Nodes {
        replica: parts.replica.clone(),
        audit: parts.audit.clone(),
        peers: stack.replica.clone(),
        host: process,
        drain: parts.drain.clone(),
        pages: Arc::default(),
    })
}

/// Lists the files of the certificates that this node presents now.
fn certificates(parts: &UseCases, stack: &Stack) -> Arc<dyn Fn() -> Vec<CertificateFile> + Send + Sync> {
    let (merged, administrator) = (stack.settings.clone(), parts.administrator.clone());
    Arc::new(move || {
        let (sources, mut files) = (merged.now(), Vec::new());
        let mut add = |kind, name: &str, path, is_from_acme| {
            let name = name.to_owned();
            files.push(CertificateFile {
                kind,
                name,
                path,
                is_from_acme,
            });
        };
        let https = sources.https();
        let [node, authority] = identity::certificate_files(&https.data_dir);
        add(ExpiryKind::Node, "", node, false);
        add(ExpiryKind::Authority, "", authority, false);
        if let Some(path) = quorate_https::certificate_file(&https) {
            add(ExpiryKind::Https, "", path, https.acme.is_some());
        }
        for (host, path) in quorate_https::portal_files(&https, &administrator) {
            add(ExpiryKind::Portal, &host, path, true);
        }
        for server in &sources.file.syslog {
            if let Some(path) = server.certificate.clone() {
                add(ExpiryKind::SyslogServer, &server.address, path, false);
            }
        }
        files
    })
}

pub(super) fn logins(parts: &UseCases) -> AppLogins {
    let (authenticator, secrets) = (parts.authenticator.clone(), parts.secrets.clone());
    AppLogins::new(authenticator, secrets, parts.isolator.clone(), Arc::new(SystemClock))
}

pub(super) fn web(
    config: &Config,
    parts: &UseCases,
    stack: &Stack,
    metrics: &Metrics,
    nodes: Arc<Nodes>,
    staff: quorate_web::StaffPool,
) -> Result<Web, BootError> {
    let attempts = GatewayAttempts::register(&metrics.registry, parts.outside.clone())?;
    let (source, schedule) = (parts.backups.clone(), parts.schedule.clone());
    let raft = stack.raft.clone();
    let deps = Deps {
        administrator: parts.administrator.clone(),
        authenticator: parts.authenticator.clone(),
        keys: parts.keys.clone(),
        phones: parts.phones.clone(),
        identity_provider: parts.identity_provider.clone(),
        nodes,
        replica: parts.replica.clone(),
        archive: stack.archive.clone(),
        signer: stack.certificates.clone(),
        statistics: parts.statistics.clone(),
        clock: Arc::new(SystemClock),
        staff,
        node: parts.node,
        registry: metrics.registry.clone(),
        refresh: Box::new(move || attempts.refresh()),
        extra_checks: vec![Box::new(move || certificate_check(&raft))],
        scrape_from: config.metrics.networks.clone(),
        join_address: parts.join_address.clone(),
        write_join_token: Box::new(join_token_text),
        certifier: stack.certificates.clone(),
        write_backup: Box::new(move |to, is_unconfirmed| source.write(to, is_unconfirmed)),
        backup_status: Box::new(move || schedule.as_ref()?.status()),
    };
    Ok(Web::new(deps)?)
}

/// Whether this node is cut off by its certificate.
fn certificate_check(raft: &Raft) -> Check {
    let ok = !raft.status().distrusted;
    let detail = match ok {
        true => "no mismatch with the other nodes",
        false => {
            "this node and another node have certificates from different CAs; one of them has missed a CA \
             rotation, and needs a new certificate; see `quorate certificate --help`"
        }
    };
    Check {
        name: "certificate".into(),
        ok,
        detail: detail.into(),
        took_ms: 0,
    }
}

pub(super) fn console(
    parts: &UseCases,
    stack: &Stack,
    web: &Web,
    tls: &Tls,
    nodes: Arc<Nodes>,
    setup: Option<Arc<dyn Machine>>,
    staff: quorate_web::StaffPool,
) -> Console {
    let certificates = tls.store.clone();
    Console {
        services: Arc::new(quorate_ui::Services {
            recaptcha: Arc::new(SiteVerify::new(parts.key_ring.clone())),
            administrator: parts.administrator.clone(),
            sessions: parts.sessions.clone(),
            identity_provider: parts.identity_provider.clone(),
            audit: parts.audit.clone(),
            statistics: parts.statistics.clone(),
            clock: Arc::new(SystemClock),
            bundle: &quorate_ui_bundle::BUNDLE,
        }),
        api: web.inside(),
        staff,
        nodes,
        presets: crate::boot::presets::all(),
        directory_defaults: quorate_adapters::directories::defaults(),
        gateway_defaults: quorate_delivery::Gateway::defaults(),
        setup,
        prober: Arc::new(quorate_setup::TlsProber {
            cluster_id: data_encoding::HEXLOWER.encode(&stack.data_dir.identity().cluster_id),
            serves: Box::new(move |name, fingerprint| certificates.serves(name, fingerprint)),
        }),
        imports: crate::boot::imports::connect(stack),
        node: parts.node,
    }
}

/// Writes a join token in the format that consensus reads.
fn join_token_text(issued: &IssuedJoinToken, witness: bool) -> Zeroizing<String> {
    let token = Token {
        id: issued.id.0,
        secret: issued.secret.clone(),
        ca_fingerprint: issued.ca_fingerprint,
        expires_ms: issued.expires_ms,
        witness: false,
    };
    let token = if witness { token.for_witness() } else { token };
    token.to_text()
}

pub(super) async fn serve_radius(
    config: &Config,
    parts: &UseCases,
    stack: &Stack,
    metrics: &Metrics,
) -> Result<RadiusServer, BootError> {
    let counts = quorate_net::Metrics::register(&metrics.registry)?;
    let radius = quorate_net::Config {
        receive_buffer_bytes: config.radius.receive_buffer_bytes as usize,
        proxies: config.radius.proxies.clone(),
        in_flight_max: config.limits.pending_requests as usize,
        drain: parts.drain.clone(),
        drops: parts.drops.clone(),
        radsec: Some(parts.radsec.clone()),
        realm_proxy: Some(parts.realm_proxy.clone()),
        accounting: Some(parts.radius_accounting.clone()),
        accounting_listen: config.radius.accounting_listen.clone(),
        ..quorate_net::Config::listening_on(config.radius.listen.clone())
    };
    let eap = super::eap::start(parts, stack, metrics, &counts)?;
    Ok(logins(parts).with_eap(eap).serve(radius, counts).await?)
}
