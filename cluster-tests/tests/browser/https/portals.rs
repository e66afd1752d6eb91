//! What a portal's host serves, to whom, and who is told.

use std::{fs, net::SocketAddr};

use anyhow::{Result, ensure};
use cluster_tests::http::{Client, Request};
use cluster_tests::{Cluster, cluster::audit_of, limits::READY, ports::free, rsyslog::Rsyslog, wait, with_cluster};
use quorate_gateways::{Certificates, tls_in_front_of};

use crate::harness::servers::configure;

/// Addresses in Switzerland and in the United States. They only ever stand in a header.
const SWISS: &str = "129.132.0.1";
const AMERICAN: &str = "129.133.0.1";

#[test]
fn a_portal_serves_neither_console_nor_api() {
    with_cluster(1, |cluster| {
        let (public, inner) = (free(), cluster.nodes[0].https);
        configure(&mut cluster.nodes, &format!("[portals]\nlisten = '{public}'"))?;
        run(cluster, "portal create staff --url https://staff.test")?;
        for (path, at_console, at_portal, at_other_host) in [
            ("/people", 303, 404, 404),
            ("/api/v1/users", 401, 404, 404),
            ("/api/v1/openapi.json", 200, 404, 404),
            ("/metrics", 200, 404, 404),
            ("/assets/console.css", 200, 200, 404),
            ("/readyz", 200, 200, 200),
        ] {
            for (server, host, expected) in [
                (inner, "localhost", at_console),
                (inner, "staff.test", at_portal),
                (inner, "STAFF.test.:8443", at_portal),
                (public, "staff.test", at_portal),
                (public, "localhost", at_other_host),
            ] {
                let found = status(server, host, path, SWISS)?;
                ensure!(found == expected, "{host}{path} at {server}: {found}");
            }
        }
        run(cluster, "portal disable staff")?;
        ensure!(visit(cluster, "staff.test", SWISS)? == 503);
        ensure!(status(inner, "staff.test", "/api/v1/users", SWISS)? == 404);
        Ok(())
    });
}

#[test]
fn each_portal_refuses_by_its_own_profile_and_tells_its_own_syslog() {
    with_cluster(1, |cluster| {
        let settings = "http_proxies = '127.0.0.1'\n[console]\nnetworks = '10.0.0.0/8'";
        configure(&mut cluster.nodes, settings)?;
        let (first, second, certificates) = (Rsyslog::started()?, Rsyslog::started()?, Certificates::new());
        let (front, ca) = (
            tls_in_front_of(first.address.port(), &certificates),
            cluster.folder().join("logs.pem"),
        );
        fs::write(&ca, &certificates.ca_pem)?;
        let (port, ca) = (front.port("tls"), ca.display());
        for line in [
            &format!("syslog-profile create first --address localhost:{port} --server-ca {ca}"),
            &format!("syslog-profile create second --address {} --transport tcp", free()),
            "geo-profile create home --allow ch",
            "geo-profile create abroad --deny CH",
            "portal create a --url https://a.test --geo-profile home --syslog-profile first",
            "portal create b --url https://b.test --geo-profile abroad --syslog-profile second",
            "geo-profile create unrelated --deny FR",
        ] {
            run(cluster, line)?;
        }
        for (from, at_a, at_b) in [
            (SWISS, 200, 403),
            (AMERICAN, 403, 200),
            (AMERICAN, 403, 200),
            ("10.0.0.1", 403, 403),
        ] {
            ensure!(
                (visit(cluster, "a.test", from)?, visit(cluster, "b.test", from)?) == (at_a, at_b),
                "{from}"
            );
        }
        // What the wrong address has held up is not lost.
        run(
            cluster,
            &format!("syslog-profile change second --address {}", second.address),
        )?;
        for (server, client, place) in [(&first, "a", "US"), (&second, "b", "CH")] {
            wait::until_ok("the refusals", READY, || {
                let mut told = server.arrived()?;
                told.retain(|one| one["id"] != "create_portal");
                let has = |place: &str| told.iter().any(|one| one["data"]["place"] == place);
                ensure!(
                    has(place) && has("unknown") && told.iter().all(|one| one["data"]["client"] == client),
                    "{told:?}"
                );
                Ok(())
            })?;
        }
        ensure!(audit_of(&cluster.api()?, "kind=visitor_refused")?.len() == 4);
        run(cluster, "geo-profile disable home")?;
        ensure!(visit(cluster, "a.test", SWISS)? == 403);
        Ok(())
    });
}

#[test]
fn regions_come_from_the_operators_file_and_a_missing_one_lets_no_one_in() {
    with_cluster(1, |cluster| {
        let file = cluster.folder().join("places.mmdb");
        configure(
            &mut cluster.nodes,
            &format!("http_proxies = '127.0.0.1'\n[portals]\ngeo_file = {file:?}"),
        )?;
        run(cluster, "geo-profile create most --deny US-CA")?;
        run(cluster, "portal create a --url https://a.test --geo-profile most")?;
        ensure!(visit(cluster, "a.test", SWISS)? == 403);
        cluster.nodes[0].wait_for_log("cannot read portals.geo_file")?;
        for (region, expected) in [("NY", 200), ("CA", 403)] {
            fs::write(&file, everyone_in(region))?;
            wait::until(region, READY, || {
                (visit(cluster, "a.test", SWISS).ok()? == expected).then_some(())
            })?;
        }
        let tested = run(cluster, "geo-profile test most 192.0.2.1")?;
        ensure!(tested.matches("US-CA").count() == 2, "{tested}");
        Ok(())
    });
}

/// A file in the MaxMind DB format with one node, both of whose halves lead to this region of the United States.
fn everyone_in(region: &str) -> Vec<u8> {
    let parts: [&[u8]; 5] = [
        &[0, 0, 17, 0, 0, 17],
        &[0; 16],
        b"\xe2\x47country\xe1\x48iso_code\x42US\x4csubdivisions\x01\x04\xe1\x48iso_code\x42",
        region.as_bytes(),
        b"\xab\xcd\xefMaxMind.com\xe9\x4anode_count\xc1\x01\x4brecord_size\xa1\x18\x4aip_version\xa1\x04\
          \x4ddatabase_type\x44City\x49languages\x00\x04\x4bdescription\xe0\x4bbuild_epoch\x01\x02\x01\
          \x5bbinary_format_major_version\xa1\x02\x5bbinary_format_minor_version\xa0",
    ];
    parts.concat()
}

fn run(cluster: &Cluster, line: &str) -> Result<String> {
    cluster.nodes[0].cli(line)
}

fn visit(cluster: &Cluster, host: &str, from: &str) -> Result<u16> {
    status(cluster.nodes[0].https, host, "/sign-in", from)
}

fn status(server: SocketAddr, host: &str, path: &str, from: &str) -> Result<u16> {
    let client = Client::unverified(server).with_host(host);
    Ok(client.send(&Request::get(path).header("x-forwarded-for", from))?.status)
}
