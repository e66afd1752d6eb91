//! Whether all nodes have the same address data, and the data that the configuration needs. These are only warnings,
//! because logins continue without it.

use quorate_api::{address_sources::*, endpoints};
use quorate_cli::api::Api;

use super::checks;
use super::finding::{Finding, good, warning};

pub async fn check(api: &Api) -> Vec<Finding> {
    match api.ask(endpoints::SHOW_ADDRESS_DATA, &[]).await {
        Ok(data) => findings(&data),
        Err(failure) => vec![warning(
            checks::ADDRESSES,
            format!("not checked: {}", failure.message),
            "quorate address-source list",
        )],
    }
}

fn findings(data: &AddressData) -> Vec<Finding> {
    let mut found = Vec::from_iter(data.sources.iter().flat_map(source));
    found.extend(geo_files(&data.nodes));
    found.extend(gaps(data));
    found.extend(data.clients_without_address.iter().map(|client| {
        let advice = "have a RADIUS client send the user's IP address, not a MAC address, in Calling-Station-Id; \
                      if the client cannot, give it an application without a risk policy";
        warning(
            checks::ADDRESSES,
            format!("client {client} sent rated logins without the user's IP address"),
            advice,
        )
    }));
    found
}

fn source(source: &AddressSource) -> Vec<Finding> {
    let (name, Some(status)) = (&source.name, &source.status) else {
        return Vec::new();
    };
    let mut problems = Vec::from_iter(status.warning.iter().map(|warning| warning.text.clone()));
    for copy in &status.nodes {
        let node = &copy.node;
        match copy.state {
            AddressCopyState::Missing => problems.push(format!("{node} has no data, so it rates no login Safe")),
            AddressCopyState::Different => problems.push(format!("{node} has older data than other nodes")),
            // Another check reports nodes that are down.
            AddressCopyState::Current | AddressCopyState::NoAnswer => {}
        }
        problems.extend(copy.problem.iter().map(|it| format!("on {node}: {}", it.text)));
    }
    if problems.is_empty() && status.nodes.iter().any(|it| it.state == AddressCopyState::Current) {
        return vec![good(
            checks::ADDRESSES,
            format!("{name}: the same on all nodes that answer"),
        )];
    }
    let advice = match status.state {
        AddressSourceState::Updating => format!("wait for the refresh of {name}, which is running"),
        _ => format!("fix the cause, then run: quorate address-source refresh {name}"),
    };
    Vec::from_iter(
        problems
            .iter()
            .map(|it| warning(checks::ADDRESSES, format!("{name}: {it}"), &advice)),
    )
}

fn geo_files(nodes: &[NodeAddressData]) -> Vec<Finding> {
    let advice = "give all nodes the same valid portals.geo_file, or use an address source instead";
    let unreadable = nodes.iter().filter_map(|it| {
        let problem = it.geo_file_problem.as_ref()?;
        Some(format!("{} cannot read its geo_file: {problem}", it.node))
    });
    let different = nodes.iter().filter(|it| it.geo_file_sha256 != nodes[0].geo_file_sha256);
    let different = different.map(|it| format!("{} and {} do not use the same geo_file", nodes[0].node, it.node));
    Vec::from_iter(
        unreadable
            .chain(different)
            .map(|text| warning(checks::ADDRESSES, text, advice)),
    )
}

fn gaps(data: &AddressData) -> impl Iterator<Item = Finding> {
    let gap = |has: fn(AddressCoverage) -> bool, what: &str, effect: &str, advice: &str| {
        let nodes = Vec::from_iter(data.nodes.iter().filter(|it| !has(it.available)).map(|it| &*it.node));
        let text = format!("no {what} on {}, so {effect}", nodes.join(", "));
        (has(data.needed) && !nodes.is_empty()).then(|| warning(checks::ADDRESSES, text, advice))
    };
    let gaps = [
        gap(
            |it| it.asns,
            "ASN data",
            "networks are not recognised",
            "add an ASN database: quorate address-source create --help",
        ),
        gap(
            |it| it.coordinates,
            "coordinates",
            "impossible travel is not detected",
            "add a city database: quorate address-source create --help",
        ),
        gap(
            |it| it.regions,
            "region data",
            "regions in rules never match",
            "add a location database with ISO region codes, such as GeoLite2 City",
        ),
    ];
    gaps.into_iter().flatten()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn nodes_that_differ_and_data_that_is_needed_are_warnings() {
        let has = |asns| json!({"asns": asns, "coordinates": false, "regions": false});
        let copies = json!([{"node": "a", "state": "current"}, {"node": "b", "state": "different"}]);
        let data = json!({
            "sources": [{
                "id": "", "name": "tor", "kind": "tor", "file": "/tor", "url_host": "", "refresh_hours": 1,
                "entries": [], "proxy": "", "ca_pem": "", "enabled": true, "revision": 1,
                "status": {"state": "different", "nodes": copies},
            }],
            "needed": has(true),
            "nodes": [
                {"node": "a", "available": has(true), "geo_file_sha256": "00"},
                {"node": "b", "available": has(false), "geo_file_problem": "not found"},
            ],
            "clients_without_address": ["wifi"],
        });
        let found = findings(&serde_json::from_value(data).unwrap());
        assert!(found.iter().all(|finding| finding.ok && finding.warning));
        let expected = [
            "tor: b has older data than other nodes",
            "b cannot read its geo_file: not found",
            "a and b do not use the same geo_file",
            "no ASN data on b, so networks are not recognised",
            "client wifi sent rated logins without the user's IP address",
        ];
        assert_eq!(
            Vec::from_iter(found.iter().map(|it| json!(it)["found"].take())),
            expected
        );
    }
}
