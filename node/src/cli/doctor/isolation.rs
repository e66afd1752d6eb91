//! What a node needs at its own site to serve in isolation. Quorate cannot tell where a server is, so this stays a
//! warning for as long as logins may depend on one.

use quorate_api::{ClusterStatus, ConfiguredObject, Directory, Gateway, Upstream, endpoints};
use quorate_cli::{
    api::Api,
    exit::{Done, Exit},
};
use quorate_message::utc;

use super::checks;
use super::finding::{Finding, bad, good, warning};

const STATUS: &str = "quorate isolation status";

pub async fn check(api: &Api, status: &ClusterStatus) -> Vec<Finding> {
    let own = status.isolation.iter().map(|it| match &it.stopped_text {
        Some(why) => bad(checks::ISOLATION, format!("isolated, and not serving: {why}"), STATUS),
        None => {
            let found = format!("isolated, and serving until {} UTC", utc(it.until_ms));
            warning(checks::ISOLATION, found, STATUS)
        }
    });
    let others = status.possibly_isolated.iter().map(|it| {
        let found = format!("{} may be serving in isolation until {} UTC", it.name, utc(it.until_ms));
        warning(checks::ISOLATION, found, STATUS)
    });
    let needs = needs(api).await.unwrap_or_else(|failure| {
        vec![warning(
            checks::ISOLATION,
            format!("not checked: {}", failure.message),
            STATUS,
        )]
    });
    own.chain(others).chain(needs).collect()
}

async fn needs(api: &Api) -> Done<Vec<Finding>> {
    let allowances = match api.ask(endpoints::SHOW_ISOLATION, &[]).await {
        // The node runs an earlier release.
        Err(failure) if failure.exit == Exit::NotFound => return Ok(Vec::new()),
        status => status?.allowances,
    };
    if allowances.is_empty() {
        return Ok(Vec::new());
    }
    let nodes = Vec::from_iter(allowances.iter().map(|it| it.name.as_str())).join(", ");
    let servers = [
        ("directory server", enabled::<Directory>(api, |it| it.enabled).await?),
        ("message gateway", enabled::<Gateway>(api, |it| it.enabled).await?),
        ("upstream server", enabled::<Upstream>(api, |it| it.enabled).await?),
    ];
    Ok(findings(&nodes, &servers))
}

async fn enabled<K: ConfiguredObject>(api: &Api, is_enabled: fn(&K) -> bool) -> Done<Vec<String>> {
    let (all, _) = api.list(K::LIST, &[], usize::MAX).await?;
    Ok(Vec::from_iter(
        all.iter().filter(|it| is_enabled(it)).map(|it| it.name().to_owned()),
    ))
}

/// `servers` has each kind of server, with the names of the objects that use one.
fn findings(nodes: &str, servers: &[(&str, Vec<String>)]) -> Vec<Finding> {
    let mut findings = vec![good(checks::ISOLATION, format!("allowed at {nodes}"))];
    for (server, names) in servers.iter().filter(|(_, names)| !names.is_empty()) {
        let found = format!("a site needs its own {server} for logins that use {}", names.join(", "));
        let advice = format!("check that {nodes} can reach such servers when cut off, or these logins get no answer");
        findings.push(warning(checks::ISOLATION, found, advice));
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_servers_that_are_in_use_are_a_warning() {
        let servers = [
            ("directory server", vec!["office".into()]),
            ("message gateway", Vec::new()),
        ];
        let found = findings("n3", &servers);
        assert_eq!(Vec::from_iter(found.iter().map(|it| it.warning)), [false, true]);
        let text = crate::cli::doctor::text(&found);
        assert!(
            text.contains("its own directory server") && text.contains("office"),
            "{text}"
        );
    }
}
